//! Copies of a session: for a lesson's checks, for a clean start of its next step, and on the
//! cluster that kind has asked for.

use super::{IssuedCommand, Session};
use crate::Command;

impl Session {
    /// Returns a copy that ends at the present moment and has a new shell. It cannot be rewound or
    /// saved, because no command stands for that shell.
    #[must_use]
    #[doc(hidden)]
    pub fn scratch_copy(&self) -> Self {
        let mut copy = self.clone();
        copy.fork();
        std::sync::Arc::make_mut(&mut copy.cluster.terminal).restart_shell();
        copy
    }

    /// Returns the session that these commands give on the cluster that `kind create cluster` has
    /// asked for in the last line. Until then, they must only have used the terminal.
    #[doc(hidden)]
    pub fn on_wanted_cluster(&self) -> Option<Self> {
        let wanted = self.cluster.wanted.as_ref()?;
        let is_of_terminal = |issued: &IssuedCommand| {
            use Command::{Download, Interrupt, Profile, Shell, Type, Write};
            matches!(
                *issued.command,
                Type { .. }
                    | Write { .. }
                    | Download { .. }
                    | Profile { .. }
                    | Shell(_)
                    | Interrupt
            )
        };
        let is_current = wanted.runs == self.cluster.terminal().runs().end() && self.is_at_head();
        if !is_current || self.branches.len() > 1 || !self.commands().iter().all(is_of_terminal) {
            return None;
        }
        let mut session = Self::new(wanted.config.clone());
        for IssuedCommand { at, command, .. } in self.commands() {
            session.play(at.time, u64::MAX);
            session.execute(Command::clone(command));
        }
        Some(session)
    }

    /// Starts a new branch at the present moment, unless that is the head of its branch.
    #[doc(hidden)]
    pub fn fork(&mut self) {
        self.settle();
        if !self.is_at_head() {
            self.branch_off();
        }
    }

    /// Discards what follows the present moment on the active branch. If that would invalidate
    /// other branches or its own start, it forks instead.
    #[doc(hidden)]
    pub fn truncate(&mut self) {
        let old = self.active;
        let count = self.branches.len();
        self.fork();
        let Some(mut cut) = self.branches.get(count).cloned() else { return };
        let before = &self.branches[old];
        let is_own =
            before.parent.is_none_or(|(_, start)| start <= cut.head) && before.shared <= cut.shared;
        if old + 1 == count && is_own {
            (cut.parent, cut.shared) = (before.parent, before.shared);
            self.branches.truncate(old);
            self.branches.push(cut);
            self.active = old;
        }
    }
}
