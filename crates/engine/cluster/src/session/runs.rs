//! The results of a branch's command lines, which stay known after a rewind.

use std::sync::Arc;

use orrery_terminal::{Run, Runs};
use orrery_timeline::Timeline;

use super::Session;
use crate::{Command, Record};

/// Returns the run of a command of the session, if it is a line and among `runs`.
pub fn run_of<'a>(
    command: &Arc<Command>,
    runs: &'a Runs,
    records: &Timeline<Record>,
) -> Option<&'a Run> {
    let Command::Type { line } = &**command else { return None };
    runs.newest_first().filter(|run| run.line == *line).find(|run| {
        let entered = records.get(run.entered).map(|record| &record.payload);
        matches!(entered, Some(Record::Command(it)) if Arc::ptr_eq(it, command))
    })
}

impl Session {
    /// Returns the terminal's runs as of the furthest moment played on the active branch.
    #[doc(hidden)]
    pub fn runs(&self) -> &Runs {
        match &self.branches[self.active].furthest_runs {
            Some((runs, next)) if *next > self.cluster.next_record() => runs,
            _ => self.cluster.terminal().runs(),
        }
    }

    /// Returns the run of one of the active branch's commands, as of that same moment.
    #[doc(hidden)]
    pub fn run_of(&self, command: &Arc<Command>) -> Option<&Run> {
        run_of(command, self.runs(), self.timeline())
    }

    /// Remembers the runs before the session leaves the present moment.
    pub(super) fn keep_runs(&mut self) {
        let next = self.cluster.next_record();
        let furthest = &mut self.branches[self.active].furthest_runs;
        if furthest.as_ref().is_none_or(|(_, known)| *known < next) {
            *furthest = Some((self.cluster.terminal().runs().clone(), next));
        }
    }
}
