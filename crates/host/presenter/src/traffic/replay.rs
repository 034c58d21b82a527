//! Replays the active branch with a change to a manifest, as a new branch.
//!
//! Each command is issued again at its time. The change gives pods other names, so generated names
//! in command lines are replaced by their counterparts.
//!
//! A link keeps the branch, but not its name or its comparison.

use std::collections::VecDeque;

use orrery_api::{Object, Str};
use orrery_cluster::steady::Cause;
use orrery_cluster::{BranchId, Cluster, Command, IssuedCommand, Session, split_names};
use orrery_diagnosis::request::Examination;
use orrery_protocol::host::{Change, Notice};
use orrery_sim::{Duration, Time};
use orrery_terminal::ShellAction;
use orrery_view::Bilingual;
use orrery_view::editor::FileView;

use super::FailureState;
use crate::context::Refresh;
use crate::playhead::Playhead;
use crate::work::Work;

/// The most events that one slice handles.
const SLICE: u64 = 128;

#[derive(Default)]
pub(crate) struct Replays {
    pub running: Option<Box<Replay>>,
    /// The replays with a fix that have ended, one for each of their branches.
    pub results: Vec<ReplayResult>,
}

pub(crate) struct Replay {
    commands: VecDeque<IssuedCommand>,
    from: Time,
    /// The head of the old branch.
    until: Time,
    /// A copy that seeks to that head, for its count of failures.
    old: Session,
    /// The generated names that have been replaced, each with its counterpart.
    names: Vec<(Str, Str)>,
    /// Whether time plays on afterwards.
    resumes: bool,
    /// `None` if the change is no fix of a failure.
    fix: Option<AppliedFix>,
    /// Once the old head is reached: the number of a failure that remains, and its examination.
    remaining: Option<(u64, Examination)>,
}

pub(crate) struct AppliedFix {
    pub name: &'static str,
    pub workload: String,
    /// The cause that it is meant to remove.
    cause: Option<Cause>,
}

/// What a replay with a fix has changed.
pub(crate) struct ReplayResult {
    pub branch: BranchId,
    /// The number of the branch's commands when the replay ended.
    commands: usize,
    pub fix: AppliedFix,
    /// The failed requests without the fix, and with it.
    pub before: u64,
    pub after: u64,
    pub next: Option<RemainingFailure>,
}

pub(crate) struct RemainingFailure {
    pub number: u64,
    pub has_same_cause: bool,
    /// The cause in English and Korean.
    pub cause: Bilingual,
}

impl ReplayResult {
    /// Returns whether its branch is shown, and the user has not acted on it since.
    pub(crate) fn is_current(&self, session: &Session) -> bool {
        self.branch == session.active() && self.commands == session.commands().len()
    }
}

/// A change to a workload.
pub(crate) struct Edit {
    pub workload: Object,
    pub manifest: Box<EditManifest>,
    /// The command line that makes the change to a workload without a manifest.
    pub command: String,
}

/// Returns a manifest with the change, if it defines the workload.
type EditManifest = dyn Fn(&str) -> Option<String>;

impl Edit {
    pub(crate) fn edit_drafts(&self, drafts: Vec<FileView>, out: &mut Vec<Change>) {
        for FileView { name, text } in drafts {
            out.extend((self.manifest)(&text).map(|text| Change::Edited(FileView { name, text })));
        }
    }
}

fn failed(session: &Session) -> u64 {
    session.cluster().steady_traffic().history.failed
}

fn line_of(issued: &IssuedCommand) -> Option<&str> {
    if let Command::Type { line } = &*issued.command { Some(line) } else { None }
}

/// Returns the index of the first command that the fix changes, and the commands from there on.
fn with_fix(commands: &[IssuedCommand], fix: &Edit) -> Option<(usize, Vec<IssuedCommand>)> {
    // Creation times are whole seconds.
    let created = fix.workload.meta().creation_timestamp?.time() + Duration::from_secs(1);
    let before = &commands[..commands.partition_point(|it| it.at.time <= created)];
    let mut all = commands.to_vec();
    let mut first = None;
    for (at, issued) in all.iter_mut().enumerate() {
        if let Command::Write { name, text } = &*issued.command.clone()
            && let Some(text) = (fix.manifest)(text)
        {
            let mut lines = before.iter().skip(at).filter_map(line_of);
            first = first.or(lines.any(|line| line.contains(name.as_str())).then_some(at));
            issued.command = Command::Write { name: name.clone(), text }.into();
        }
    }
    if first.is_none() {
        // No manifest created the workload, so a patch follows the last line that can have.
        first = before.iter().rposition(|it| line_of(it).is_some());
        let command = Command::Type { line: fix.command.clone() }.into();
        all.insert(first? + 1, IssuedCommand { command, context: None, at: all[first?].at });
        // If that line sought a free shell, the selected one is taken.
        let seeks_shell = |it: &&IssuedCommand| *it.command == Command::Shell(ShellAction::Free);
        if let Some(free) = all[..first?].last().filter(seeks_shell).cloned() {
            all.insert(first? + 1, free);
        }
    }
    Some((first?, all.split_off(first?)))
}

impl Replay {
    /// Returns the progress in percent.
    pub(crate) fn percent(&self, now: Time) -> u8 {
        let done = now.clamp(self.from, self.until).since(self.from).as_micros();
        (done * 100 / self.until.since(self.from).as_micros().max(1)) as u8
    }

    /// Works for one slice. Returns whether the replay has ended.
    fn go_on(&mut self, session: &mut Session) -> bool {
        if let Some((_, examination)) = &mut self.remaining {
            return examination.go_on();
        }
        if !self.play(session) {
            return false;
        }
        let history = &session.cluster().steady_traffic().history;
        let Some(fix) = self.fix.as_ref().filter(|_| history.failed > 0) else { return true };
        let other = history.failures.iter().rev().position(|it| Some(it.cause) != fix.cause);
        let number = history.failed - other.unwrap_or(0) as u64;
        self.remaining = Some((number, Examination::start(session, number)));
        false
    }

    fn result(self, session: &Session) -> Option<ReplayResult> {
        let fix = self.fix?;
        let next = self.remaining.and_then(|(number, examination)| {
            let findings = examination.finish()?;
            let (view, ..) = super::failure::view(session, number, &findings, false);
            let has_same_cause = Some(findings.failure.cause) == fix.cause;
            Some(RemainingFailure { number, has_same_cause, cause: view.cause })
        });
        Some(ReplayResult {
            branch: session.active(),
            commands: session.commands().len(),
            fix,
            before: failed(&self.old),
            after: failed(session),
            next,
        })
    }

    /// Plays for one slice. Returns whether the replay has reached the old head.
    fn play(&mut self, session: &mut Session) -> bool {
        if !self.old.seek_on(SLICE) || !session.seek_on(SLICE) {
            return false;
        }
        let next = self.commands.front().map_or(self.until, |issued| issued.at.time);
        let is_first = session.active() == self.old.active();
        if !is_first && session.play(next, SLICE) == SLICE {
            return false;
        }
        let Some(issued) = self.commands.pop_front() else { return true };
        let command = match &*issued.command {
            Command::Type { line } => {
                Command::Type { line: self.rename(line, &issued, session.cluster()) }
            }
            other => other.clone(),
        };
        session.execute(command);
        false
    }

    fn rename(&mut self, line: &str, issued: &IssuedCommand, cluster: &Cluster) -> String {
        for old in issued.context.iter().flat_map(|context| &context.objects) {
            if self.names.iter().all(|(known, _)| *known != old.name) {
                let taken: Vec<&str> = self.names.iter().map(|(_, new)| new.as_str()).collect();
                let new = cluster.counterpart(&old.name, Some(old), &taken);
                self.names.extend(new.map(|new| (old.name.clone(), new)));
            }
        }
        let new =
            |part: &str| self.names.iter().find(|(old, _)| old == part).map(|it| it.1.clone());
        split_names(line).map(|part| new(part).unwrap_or_else(|| part.into()).to_string()).collect()
    }
}

impl Replays {
    /// Starts replaying the branch with the fix of the selected failure, and returns that fix.
    pub(crate) fn start_with_fix(
        &mut self,
        failure: &FailureState,
        playhead: Playhead<'_>,
    ) -> Option<Edit> {
        let selected = failure.selected.as_ref()?;
        let fix = selected.fix.clone()?;
        let workload = fix.workload.name().to_owned();
        let applied = AppliedFix { name: fix.name(), workload, cause: selected.cause };
        let edit = Edit {
            workload: fix.workload.clone(),
            command: fix.command(),
            manifest: Box::new(move |text| fix.edit(text)),
        };
        self.start(&edit, Some(applied), playhead).then_some(edit)
    }

    /// Starts replaying the branch with a change. Returns false if no command made the workload.
    pub(crate) fn start(
        &mut self,
        edit: &Edit,
        fix: Option<AppliedFix>,
        playhead: Playhead<'_>,
    ) -> bool {
        let Playhead { session, work, .. } = playhead;
        let Some((first, commands)) = with_fix(session.commands(), edit) else { return false };
        let start = commands[0].at;
        let mut old = session.clone();
        old.seek_head();
        let undone = old.branches()[old.active()].issued_by(start).saturating_sub(first);
        session.seek_exact(old.active(), start, undone);
        self.running = Some(Box::new(Replay {
            commands: commands.into(),
            from: start.time,
            until: old.head().time,
            old,
            names: Vec::new(),
            resumes: fix.is_none() && *work == Work::Play,
            fix,
            remaining: None,
        }));
        *work = Work::Idle;
        true
    }

    /// Replays for one slice. Returns whether the replay has ended.
    pub(crate) fn run(&mut self, playhead: Playhead<'_>) -> bool {
        let Playhead { session, work, refresh, out, .. } = playhead;
        refresh.request(Refresh::Due);
        let Some(replay) = self.running.take_if(|it| it.go_on(session)) else { return false };
        out.push(Change::Notice(Notice::Replayed(failed(&replay.old), failed(session))));
        if replay.resumes {
            *work = Work::Play;
        }
        refresh.request(Refresh::All);
        self.results.extend(replay.result(session));
        true
    }
}
