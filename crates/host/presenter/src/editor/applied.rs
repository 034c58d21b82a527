//! The editor's files as they were last applied, from which the test of a change starts.
//!
//! Invariant: a text that the API server refused, in whole or in part, never counts as applied.

use orrery_api::Value;
use orrery_cluster::{Command, IssuedCommand, Session};
use orrery_protocol::host::Change;
use orrery_terminal::RunState;
use orrery_terminal::results::Cause;
use orrery_view::editor::FileView;

use crate::command_events::applied_file;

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

/// A kubectl command that reads a file.
struct FileUse<'a> {
    name: &'a str,
    /// Whether it leaves the objects as *Apply* would.
    is_apply: bool,
}

/// Returns the files that a command line applies or deletes, in their order.
fn file_uses(line: &str) -> Vec<FileUse<'_>> {
    if let Some(name) = applied_file(line) {
        return vec![FileUse { name: name.trim_start_matches("./"), is_apply: true }];
    }
    let mut uses = Vec::new();
    for command in line.split(['&', ';', '\n']).filter(|it| !it.contains("--dry-run")) {
        let words: Vec<&str> = command.split_whitespace().collect();
        let ["kubectl" | "k", arguments @ ..] = &words[..] else { continue };
        if !arguments.iter().any(|it| matches!(*it, "apply" | "create" | "replace" | "delete")) {
            continue;
        }
        // Another flag may choose a namespace, or only some of the objects.
        let is_plain = arguments.iter().all(|it| *it == "-f" || !it.starts_with('-'));
        let is_apply = is_plain && !arguments.contains(&"delete");
        for pair in arguments.windows(2).filter(|it| it[0] == "-f") {
            let name = pair[1].trim_matches(['\'', '"']).trim_start_matches("./");
            uses.push(FileUse { name, is_apply });
        }
    }
    uses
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
    let commands = session.done();
    let mut runs = terminal.runs().newest_first();
    let mut seen = Vec::new();
    let mut files = Vec::new();
    for (at, issued) in commands.iter().enumerate().rev() {
        let Command::Type { line } = &*issued.command else { continue };
        let uses = file_uses(line);
        if uses.iter().all(|it| seen.contains(&it.name)) {
            continue;
        }
        let Some(run) = runs.find(|it| it.line.as_str() == line) else { break };
        // A kind that the cluster lacks leaves the rest of its file as it would be with it.
        let mut failures = run.results.failures().iter();
        let is_refused = failures.any(|it| !matches!(it.cause, Cause::UnknownKind { .. }));
        if run.results.changed() == 0 && (is_refused || run.state != RunState::Exited(0)) {
            continue;
        }
        for FileUse { name, is_apply } in uses.into_iter().rev() {
            if is_apply && !is_refused && !seen.contains(&name) {
                files.extend(last_written(&commands[..at], name));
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
