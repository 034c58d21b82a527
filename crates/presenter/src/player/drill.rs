//! Troubleshooting drills in the player: one task on the user's own cluster.
//!
//! Invariant: the drill's script is the same for every fault, so a saved session does not name it.

use super::{Origin, Player};
use crate::host::EngineHost;
use crate::panels::machine;
use orrery_cluster::{Command, DrillAction, Session};
use orrery_i18n::Lang;
use orrery_protocol::host::Change;
use orrery_scenario::Script;
use orrery_widgets::panel::Block;

const SCRIPT: &str = include_str!("drill.case");

impl EngineHost {
    /// Opens the player for a drill that has just begun, or closes it for one that has ended or
    /// whose fault was revealed. An open lesson stays.
    pub(crate) fn follow_drill(&mut self) {
        if self.player.as_ref().is_some_and(|player| !player.is_drill()) {
            return;
        }
        self.out.extend(self.player.take().map(|_| Change::Player(None)));
        if self.session.cluster().exercise().is_some_and(|drill| !drill.is_revealed) {
            let origin = Origin { is_challenge: true, source: SCRIPT.into(), ..Origin::default() };
            self.start_player(Player::new(origin, Script::parse(SCRIPT).0));
        }
    }
}

impl Player {
    /// Returns whether this is a drill: a challenge that is not one of the library's.
    pub(super) fn is_drill(&self) -> bool {
        self.origin.is_challenge && self.origin.id.is_empty()
    }

    /// Describes the fault at the start of the drill, in English and Korean.
    pub(super) fn describe_fault(&self, session: &Session) -> [String; 2] {
        let mut copy = session.clone();
        self.records[0].start.seek(&mut copy);
        copy.execute(Command::Drill { deed: DrillAction::Reveal });
        [Lang::En, Lang::Ko].map(|lang| match machine::drill(copy.cluster(), lang).as_deref() {
            Some([Block::Headline(head)]) => {
                let message = head.message.lines().map(|line| format!("\n    {line}"));
                format!("\n{}\n{}{}", head.title, head.text, message.collect::<String>())
            }
            _ => String::new(),
        })
    }
}
