//! Branches for lessons: copies on which checks run, and a clean start for the next step.

use super::Session;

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
