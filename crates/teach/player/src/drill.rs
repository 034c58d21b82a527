//! Troubleshooting drills in the player: one task on the user's own cluster.
//!
//! Invariant: the drill's script is the same for every fault, so a saved session does not name it.

use super::{Origin, Player};
use orrery_cluster::Session;
use orrery_diagnosis::machine::drill_fault;
use orrery_i18n::in_each;
use orrery_scenario::Script;
use orrery_view::Bilingual;

const SCRIPT: &str = include_str!("drill.case");

impl Player {
    /// Creates the player for a drill that has just begun.
    pub fn for_drill() -> Self {
        let origin = Origin { is_challenge: true, source: SCRIPT.into(), ..Origin::default() };
        Self::new(origin, Script::parse(SCRIPT).0)
    }

    /// Returns whether this is a drill: a challenge that is not one of the library's.
    pub fn is_drill(&self) -> bool {
        self.origin.is_challenge && self.origin.id.is_empty()
    }

    /// Describes the fault at the start of the drill, in English and Korean.
    pub(super) fn describe_fault(&self, session: &Session) -> Bilingual {
        let mut copy = session.clone();
        self.records[0].start.seek(&mut copy);
        in_each(|lang| {
            drill_fault(copy.cluster(), lang).map_or_else(String::new, |fault| {
                let message = fault.message.lines().map(|line| format!("\n    {line}"));
                format!("\n{}\n{}{}", fault.title, fault.text, message.collect::<String>())
            })
        })
    }
}
