//! The editor's files as they were last applied, from which the test of a change starts.
//!
//! Invariant: a text that the API server refused, in whole or in part, never counts as applied.

use orrery_api::Value;
use orrery_cluster::{Command, IssuedCommand, Session};
use orrery_protocol::host::Change;
use orrery_terminal::RunState;
use orrery_terminal::results::{Cause, FileUse};
use orrery_view::editor::FileView;

/// The number of the latest command lines whose end is watched for.
const WATCHED_RUNS: usize = 32;

#[derive(Default)]
pub(crate) struct AppliedFiles {
    position: Option<Position>,
    /// The last result of `last_applied`.
    files: Option<Vec<FileView>>,
}

/// What the applied files depend on.
#[derive(PartialEq)]
struct Position {
    branch: usize,
    commands: usize,
    ended_runs: usize,
}

impl AppliedFiles {
    /// Returns the files if they have changed.
    pub(crate) fn update(&mut self, session: &Session) -> Option<Change> {
        let runs = session.cluster().terminal().runs().newest_first().take(WATCHED_RUNS);
        let position = Some(Position {
            branch: session.active(),
            commands: session.done().len(),
            ended_runs: runs.filter(|it| it.ended_by.is_some()).count(),
        });
        if self.position == position {
            return None;
        }
        self.position = position;
        let files = last_applied(session);
        if self.files.as_ref() == Some(&files) {
            return None;
        }
        Some(Change::Applied(without_overridden(self.files.insert(files))))
    }
}

pub(super) fn last_written(commands: &[IssuedCommand], file: &str) -> Option<FileView> {
    commands.iter().rev().find_map(|issued| match &*issued.command {
        Command::Write { name, text } if name == file => {
            Some(FileView { name: file.into(), text: text.clone() })
        }
        _ => None,
    })
}

/// Returns each file with the text that it had at its last apply, the latest first.
fn last_applied(session: &Session) -> Vec<FileView> {
    let terminal = session.cluster().terminal();
    let mut commands = session.done();
    let mut seen: Vec<&str> = Vec::new();
    let mut files = Vec::new();
    for run in terminal.runs().newest_first() {
        let is_its = |it: &IssuedCommand| match &*it.command {
            Command::Type { line } => run.line.as_str() == line,
            _ => false,
        };
        let Some(at) = commands.iter().rposition(is_its) else { continue };
        commands = &commands[..at];
        // A kind that the cluster lacks leaves the rest of its file as it would be with it.
        let mut failures = run.results.failures().iter();
        let is_refused = failures.any(|it| !matches!(it.cause, Cause::UnknownKind { .. }));
        if run.results.changed() == 0 && (is_refused || run.state != RunState::Exited(0)) {
            continue;
        }
        for FileUse { command, name, is_plain } in run.results.files().iter().rev() {
            let is_applied = *command != "delete" && *is_plain && !is_refused;
            if is_applied && !seen.contains(&name.as_str()) {
                files.extend(last_written(commands, name));
            }
            seen.push(name);
        }
    }
    files
}

/// Leaves out each file with an object that a later file defines differently, and puts the others
/// into the order in which they were applied.
fn without_overridden(latest_first: &[FileView]) -> Vec<FileView> {
    const IDENTITY: [&[&str]; 3] = [&["metadata", "name"], &["kind"], &["metadata", "namespace"]];
    if latest_first.len() < 2 {
        return latest_first.to_vec();
    }
    let mut later: Vec<Value> = Vec::new();
    let mut files = Vec::new();
    for file in latest_first {
        let mut documents = orrery_manifest::read(&file.text).0;
        documents.retain(|it| !it.is_profile() && it.value.at("items").is_null());
        let is_overridden = |object: &Value| {
            let is_same =
                |it: &&Value| IDENTITY.iter().all(|at| it.at_path(at) == object.at_path(at));
            later.iter().find(is_same).is_some_and(|it| it != object)
        };
        if !documents.iter().any(|it| is_overridden(&it.value)) {
            files.insert(0, file.clone());
        }
        later.extend(documents.into_iter().map(|it| it.value));
    }
    files
}
