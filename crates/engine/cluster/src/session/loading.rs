//! Loads a saved session's commands and branches without replaying them.

use std::sync::Arc;

use super::{Branch, BranchId, Command, Context, IssuedCommand, RECORD_BYTES_MAX, Session, stored};
use orrery_timeline::{Moment, Timeline};

/// Maximum number of commands in a loaded session, counting shared ones once per branch.
const LOADED_COMMANDS_MAX: usize = 1_000_000;

impl Session {
    /// Extends the last branch to `moment` and appends `command` there, without replaying.
    #[doc(hidden)]
    pub fn note(&mut self, moment: Moment, command: Option<Command>) {
        self.note_with_context(moment, command, Context::default());
    }

    /// Does the same as [`Session::note`], and keeps the command's recorded context.
    #[doc(hidden)]
    pub fn note_with_context(
        &mut self,
        moment: Moment,
        command: Option<Command>,
        context: Context,
    ) {
        let branch = self.branches.last_mut().expect("there are branches");
        if moment.time >= branch.head.time {
            (branch.head, branch.is_busy_at_head) = (moment, context.is_busy);
        }
        if let Some(command) = command {
            let at = branch.head;
            let command = Arc::new(command);
            let context = stored(context);
            branch.commands.push(IssuedCommand { at, command, context });
        }
    }

    /// Adds a branch that forks from `parent` at `moment`, without the last `undone` commands of
    /// that moment. Returns `false` if `parent` does not exist or the command limit would be
    /// exceeded.
    #[doc(hidden)]
    pub fn note_branch(&mut self, parent: BranchId, moment: Moment, undone: usize) -> bool {
        let Some(old) = self.branches.get(parent) else { return false };
        let shared = old.issued_by(moment).saturating_sub(undone);
        let total: usize = self.branches.iter().map(|branch| branch.commands.len()).sum();
        if total + shared > LOADED_COMMANDS_MAX {
            return false;
        }
        self.branches.push(Branch {
            last_active: 0,
            parent: Some((parent, moment)),
            shared,
            commands: old.commands[..shared].to_vec(),
            timeline: Timeline::new(RECORD_BYTES_MAX),
            checkpoints: Vec::new(),
            head: moment,
            is_busy_at_head: false,
            furthest_runs: None,
        });
        true
    }
}
