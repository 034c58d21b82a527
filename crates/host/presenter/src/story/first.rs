//! Decides which Apply plays its story unasked: the first that makes a pod, and after an example
//! the first that makes one from the user's own manifest.

use orrery_cluster::{Command, Session};
use orrery_ui_model::intent::Intent;
use orrery_view::library::Library;

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct FirstApply {
    /// Whether the user has given a command in this session.
    has_begun: bool,
    has_played: bool,
    has_played_own: bool,
    /// The latest command, if it is an Apply.
    sent: Option<Sent>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Sent {
    /// The number of commands before it.
    after: usize,
    is_example: bool,
}

impl FirstApply {
    /// Notes an intent that is about to be handled.
    pub(crate) fn note(&mut self, intent: &Intent, session: &Session, library: &Library) {
        if !intent.is_command() {
            return;
        }
        // Whoever opens a session with commands of its own is no longer new.
        if !self.has_begun && session.commands().iter().any(|it| is_line(&it.command)) {
            self.has_played = true;
            self.has_played_own = true;
        }
        self.has_begun = true;
        self.sent = match intent {
            Intent::Apply { file, text } => {
                let example = library.named(file.trim_end_matches(".yaml"));
                let is_example = example.is_some_and(|it| it.text == *text);
                Some(Sent { after: session.done().len(), is_example })
            }
            _ => None,
        };
    }

    /// Returns the index of the Apply that was just sent, if its story is due should it make a pod.
    pub(crate) fn due(self, session: &Session) -> Option<u32> {
        let sent = self.sent?;
        let has_played = if sent.is_example { self.has_played } else { self.has_played_own };
        let command = session.done().iter().rposition(|it| is_line(&it.command))?;
        (!has_played && command >= sent.after).then_some(command as u32)
    }

    /// Notes that the story of that Apply plays, or that the user has skipped it beforehand.
    pub(crate) fn note_played(&mut self) {
        if let Some(sent) = self.sent.take() {
            self.has_played = true;
            self.has_played_own |= !sent.is_example;
        }
    }
}

const fn is_line(command: &Command) -> bool {
    matches!(command, Command::Type { .. })
}
