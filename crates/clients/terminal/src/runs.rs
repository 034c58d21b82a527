//! What became of each line that was entered: where it ran, what it did, and how it ended.
//!
//! Invariant: nothing here is a record, so none of it changes a session's hash.

use std::sync::Arc;

use orrery_api::Str;
use orrery_cli_runtime::results::Results;
use orrery_sim::{Log, RecordId, Time};

/// Maximum number of runs kept, and of records whose shell is known.
const KEPT: u64 = 10_000;
/// The number of the latest runs whose results keep their objects.
const KEPT_WITH_OBJECTS: u64 = 64;

/// How far a line has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RunState {
    Waiting,
    /// Ctrl+C, a closed shell or a full queue discarded it before it ran.
    Discarded,
    Running,
    /// It has no exit code of its own: it went to a program or to the background, or is the start
    /// of a longer command.
    HandedOn,
    Interrupted,
    Exited(i32),
}

/// A line that was entered.
#[derive(Clone, Debug)]
pub struct Run {
    pub line: Str,
    /// The record of the command that entered it.
    pub entered: RecordId,
    pub state: RunState,
    pub start: Option<RunStart>,
    /// The input during which it stopped running.
    pub ended_by: Option<RecordId>,
    /// What the programs of its shell did until the next line started.
    pub results: Arc<Results>,
}

impl Run {
    /// Returns the file of a line that does nothing but apply it.
    #[doc(hidden)]
    pub fn applied_file(&self) -> Option<&str> {
        let [file] = self.results.files() else { return None };
        let is_one_command = !self.line.contains([';', '&', '|', '\n']);
        (is_one_command && file.command == "apply" && file.is_plain).then_some(&file.name)
    }
}

/// Where and when a line started.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RunStart {
    /// The number of its shell.
    pub shell: u8,
    /// Its number on that shell's screen.
    pub command: u64,
    pub time: Time,
    /// The input during which it started.
    pub trigger: RecordId,
}

/// The latest runs, numbered in the order in which they were entered.
#[derive(Clone, Debug, Default)]
pub struct Runs {
    all: Log<Run>,
    /// The records that a shell's programs wrote or reacted to, while there were several shells.
    shells: Log<(RecordId, u8)>,
}

impl Runs {
    pub fn get(&self, number: u64) -> Option<&Run> {
        self.all.get(number)
    }

    /// Returns the number that the next line will get.
    pub fn end(&self) -> u64 {
        self.all.end()
    }

    pub fn newest_first(&self) -> impl Iterator<Item = &Run> {
        self.all.iter().rev()
    }

    /// Returns the run of the command with this record.
    pub fn entered_by(&self, record: RecordId) -> Option<&Run> {
        let number = self.all.partition_point(|run| run.entered < record);
        self.get(number).filter(|run| run.entered == record)
    }

    /// Returns the shell whose program wrote a record or reacted to it, if there were several.
    pub fn shell_of(&self, record: RecordId) -> Option<u8> {
        let found = self.shells.get(self.shells.partition_point(|(id, _)| *id < record));
        found.filter(|(id, _)| *id == record).map(|(_, shell)| *shell)
    }

    pub(crate) fn attribute(&mut self, record: RecordId, shell: u8) {
        if self.shells.last().is_none_or(|(last, _)| *last < record) {
            self.shells.push((record, shell));
            self.shells.cut_front(self.shells.end().saturating_sub(KEPT));
        }
    }

    pub(crate) fn enter(&mut self, line: Str, entered: RecordId) -> u64 {
        let number = self.end();
        let state = RunState::Waiting;
        self.all.push(Run {
            line,
            entered,
            state,
            start: None,
            ended_by: None,
            results: Arc::default(),
        });
        self.all.cut_front(self.end().saturating_sub(KEPT));
        number
    }

    /// Starts a run, unless an earlier line of its text has.
    pub(crate) fn start(&mut self, number: u64, start: RunStart) {
        if let Some(run) = self.all.get_mut(number).filter(|run| run.start.is_none()) {
            run.start = Some(start);
            run.state = RunState::Running;
        }
        if let Some(old) = number.checked_sub(KEPT_WITH_OBJECTS).and_then(|it| self.results_mut(it))
        {
            old.forget_objects();
        }
    }

    pub(crate) fn results_mut(&mut self, number: u64) -> Option<&mut Results> {
        Some(Arc::make_mut(&mut self.all.get_mut(number)?.results))
    }

    /// Ends a run, unless it has ended before.
    pub(crate) fn finish(&mut self, number: u64, state: RunState, by: RecordId) {
        if let Some(run) = self.all.get_mut(number).filter(|run| run.ended_by.is_none()) {
            run.state = state;
            run.ended_by = Some(by);
        }
    }
}
