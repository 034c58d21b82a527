//! Replays a session that another engine version saved, and so converts it to this version.
//!
//! Event counts and generated names mean nothing across versions. Each command is issued again at
//! its time, after the command line that it followed has ended, and with stale names replaced.
//!
//! A stale name becomes that of an object with the same prefix, kind and namespace: on the same
//! node if possible, and closest in order of creation. Sessions of 0.1.0 have no `context`, so they
//! get the oldest running object, and the newest Service for a stale cluster IP or node port.
//!
//! Invariant: the result is an ordinary session, which saves and replays like any other.

mod endless;
mod outside;

use std::time::Duration;

use super::{Action, VERSION};
use orrery_api::Str;
use orrery_cluster::{
    BranchId, Cluster, Command, Config, Context, DrillAction, Moment, Packages, Session, Time,
    split_names,
};

/// The only version whose sessions have no `context` directives.
const WITHOUT_CONTEXTS: &str = "0.1.0";
/// The longest wait for a command line that is known to have ended.
const WAIT_MAX: Duration = Duration::from_secs(600);
/// Without contexts, a running line counts as one that had ended if it ends this soon. The limits
/// are for the next line, and for anything else.
const GUESS_BEFORE_LINE: Duration = Duration::from_secs(2);
const GUESS_BEFORE_OTHER: Duration = Duration::from_millis(20);
/// After a delayed command, the gap to the next one is preserved up to this length.
const GAP_MAX: Duration = Duration::from_secs(1);

/// Gives the set-up of an earlier version's session the behavior that its commands rely on. The
/// script's own directives are read afterwards, and take precedence.
pub(super) fn keep_old_behavior(script: &str, config: &mut Config) {
    let Some(minor) = other_minor_version(script) else { return };
    // Up to 0.6, no calls were assumed, and traffic came from inside the cluster.
    config.assumes_calls = minor > 6;
    config.has_outside_users = minor > 6;
    config.lenient_etcd = minor < 10;
    if minor < 10 && config.version != Config::bare(1, 0).version {
        config.packages = Packages::Newest;
    }
}

/// Returns `N` if a script is a session of a version `0.N` other than this one.
fn other_minor_version(script: &str) -> Option<u32> {
    let version = script.lines().next()?.strip_prefix("# Orrery ")?.trim_end();
    let (minor, _) = version.strip_prefix("0.")?.split_once('.')?;
    minor.parse().ok().filter(|_| version != VERSION)
}

/// What the runner must do before it offers the same step again.
pub(super) enum Pending {
    Seek,
    Play(Time),
    /// Play until the terminal is idle, but not past this time.
    Idle(Time),
}

/// The state of a conversion.
#[derive(Clone, Debug)]
pub(super) struct Migration {
    has_contexts: bool,
    /// Whether a line with an open quote was an error, as it was before version 0.8.
    refuses_open_quotes: bool,
    /// Whether the commands in [`endless`] were errors.
    refuses_endless: bool,
    /// Whether the session may need the profile of [`outside`].
    takes_names_as_outside: bool,
    /// One entry per branch of the session.
    branches: Vec<SavedBranch>,
    /// The number of the current step's phases that are done.
    phase: u8,
    /// Whether a `drill any` does not record its fault.
    pub redraws_drill: bool,
}

/// A branch as the other version saved it.
#[derive(Clone, Debug, Default)]
struct SavedBranch {
    /// The saved moment of each command.
    commands: Vec<Moment>,
    head: Option<Moment>,
    /// Each stale name with its replacement, and the index of the first command that used it.
    names: Vec<(Str, Str, usize)>,
}

impl Migration {
    /// `has_tasks` marks an attempt at a lesson, whose checks would refuse an added profile.
    pub(crate) fn new(version: &str, has_tasks: bool) -> Self {
        let has_contexts = version != WITHOUT_CONTEXTS;
        let branches = vec![SavedBranch::default()];
        let refuses_open_quotes = matches!(version.as_bytes(), [b'0', b'.', b'0'..=b'7', b'.', ..]);
        let refuses_endless = refuses_open_quotes || version.starts_with("0.8.");
        Self {
            has_contexts,
            refuses_open_quotes,
            refuses_endless,
            takes_names_as_outside: outside::takes_names_as_outside(version) && !has_tasks,
            branches,
            phase: 0,
            redraws_drill: false,
        }
    }

    /// Advances an `at`, `branch` or `here` step. Returns `Ok(None)` when it is complete, and an
    /// error if the session has too many commands for another branch.
    pub(crate) fn advance(
        &mut self,
        session: &mut Session,
        action: &Action,
        context: &Context,
    ) -> Result<Option<Pending>, ()> {
        // A `back` in a hand-edited script can add branches.
        self.branches.resize(session.branches().len(), SavedBranch::default());
        let last = self.branches.len() - 1;
        let phase = self.phase;
        self.phase += 1;
        match (action, phase) {
            (Action::At { .. }, 0) if session.active() != last => session.switch(last),
            (Action::At { .. }, 0) => session.seek_head(),
            (Action::At { moment, .. }, 1) => {
                let issued = self.branches[last].commands.len();
                return Ok(Some(Pending::Idle(self.time_of(session, last, issued, *moment))));
            }
            (Action::At { moment, .. }, 2) => {
                self.keep_names_outside(session, *moment);
                let issued = self.branches[last].commands.len();
                return Ok(Some(Pending::Play(self.time_of(session, last, issued, *moment))));
            }
            (Action::At { command, .. }, 3) => {
                return Ok(Some(Pending::Idle(self.deadline(session, command.as_ref(), context))));
            }
            (Action::At { moment, command }, _) => {
                self.keep_names_outside(session, *moment);
                self.branches[last].head = Some(*moment);
                if let Some(command) = command {
                    let command = self.convert(command, session.cluster(), context);
                    self.branches[last].commands.push(*moment);
                    session.execute(command);
                }
                return self.complete();
            }
            (
                Action::Branch { parent: branch, moment, undone }
                | Action::Stand { branch, moment, undone, .. },
                0,
            ) => self.seek(session, *branch, *moment, *undone),
            (Action::Branch { parent, .. }, 1) => {
                self.phase = 0;
                self.fork(session, *parent)?;
                self.phase = 2;
            }
            _ => return self.complete(),
        }
        Ok(Some(Pending::Seek))
    }

    /// Loads the profile of [`outside`] if it is needed, as if the session had done so before the
    /// step at `next`.
    fn keep_names_outside(&mut self, session: &mut Session, next: Moment) {
        let Some(branch) = self.branches.last_mut() else { return };
        let Some(previous) = branch.commands.last().copied() else { return };
        let position = previous.position.saturating_add(1);
        let has_room = (previous.time, position) < (next.time, next.position);
        if !self.takes_names_as_outside || !has_room {
            return;
        }
        if let Some(command) = outside::profile(session.cluster()) {
            let time = session.cluster().now().max(previous.time).min(next.time);
            branch.commands.push(Moment { time, position });
            session.execute(command);
        }
    }

    fn complete(&mut self) -> Result<Option<Pending>, ()> {
        self.phase = 0;
        Ok(None)
    }

    /// Converts a saved time that follows the first `issued` commands of a branch.
    fn time_of(&self, session: &Session, branch: BranchId, issued: usize, saved: Moment) -> Time {
        let previous = issued.checked_sub(1).and_then(|index| {
            let now = session.branches()[branch].commands().get(index)?.at.time;
            let gap =
                saved.time.since(self.branches[branch].commands.get(index)?.time.min(saved.time));
            Some(now + gap.min(GAP_MAX))
        });
        previous.map_or(saved.time, |earliest| earliest.max(saved.time))
    }

    /// Returns until when `command` waits for the running command line.
    fn deadline(&self, session: &Session, command: Option<&Command>, context: &Context) -> Time {
        let now = session.cluster().now();
        let limit = match command {
            _ if is_idle(session.cluster()) || context.is_busy => return now,
            _ if self.has_contexts => return now + WAIT_MAX,
            Some(Command::Interrupt) => return now,
            Some(Command::Type { .. }) => now + GUESS_BEFORE_LINE,
            _ => now + GUESS_BEFORE_OTHER,
        };
        let mut trial = session.cluster().clone();
        while !is_idle(&trial) && trial.step(limit, &mut ()) {}
        if is_idle(&trial) { limit } else { now }
    }

    /// Starts a seek to a saved moment, without the last `undone` commands of that moment.
    pub(crate) fn seek(
        &self,
        session: &mut Session,
        branch: BranchId,
        saved: Moment,
        undone: usize,
    ) {
        let (Some(old), Some(new)) = (self.branches.get(branch), session.branches().get(branch))
        else {
            return;
        };
        let is_issued = |at: &&Moment| (at.time, at.position) <= (saved.time, saved.position);
        let issued = old.commands.iter().take_while(is_issued).count().saturating_sub(undone);
        let time = self.time_of(session, branch, issued, saved);
        let moment = match new.commands().get(issued) {
            Some(next) if next.at.time <= time => next.at,
            None if old.head == Some(saved) => new.head(),
            _ => Moment { position: u64::MAX, time },
        };
        let undone = new.issued_by(moment).saturating_sub(issued);
        session.seek_exact(branch, moment, undone);
    }

    /// Starts a branch at the session's current moment on `parent`.
    fn fork(&mut self, session: &mut Session, parent: BranchId) -> Result<(), ()> {
        let here = session.cluster().moment();
        let shared = session.done().len();
        let issued = session.branches().get(parent).ok_or(())?.issued_by(here);
        if !session.note_branch(parent, here, issued.saturating_sub(shared)) {
            return Err(());
        }
        let mut branch = SavedBranch { head: None, ..self.branches[parent].clone() };
        branch.commands.truncate(shared);
        branch.names.retain(|(.., command)| *command < shared);
        self.branches.push(branch);
        session.switch(self.branches.len() - 1);
        Ok(())
    }

    /// Replaces the stale names in a command. A command line names them in a comment.
    fn convert(&mut self, command: &Command, cluster: &Cluster, context: &Context) -> Command {
        let branch = self.branches.len() - 1;
        let context = self.has_contexts.then_some(context);
        match command {
            // `eval` gives the old error, where the quote would swallow the lines that follow.
            Command::Type { line }
                if self.refuses_open_quotes
                    && cluster.terminal().selected().takes_command_next()
                    && orrery_terminal::has_open_quote(line) =>
            {
                Command::Type { line: format!("eval '{}'", line.replace('\'', "'\\''")) }
            }
            Command::Type { line } => {
                let (mut new, mut stale) = self.rebind(line, branch, cluster, context);
                if self.refuses_endless && !cluster.terminal().selected().is_continued() {
                    new = endless::bounded(&new);
                }
                if !self.has_contexts {
                    for (old, address) in self.rebind_addresses(line, cluster) {
                        new = new.replace(old, &address);
                        stale.push(old);
                    }
                }
                let note = format!("# was {} when this session was saved", stale.join(", "));
                // A line that continues on the next one cannot take a comment.
                let is_open = |quote: char| new.matches(quote).count() % 2 == 1;
                let continues = new.ends_with('\\') || is_open('"') || is_open('\'');
                let line = match new.contains('\n') {
                    _ if stale.is_empty() || continues => new,
                    true => format!("{note}\n{new}"),
                    false => format!("{new} {note}"),
                };
                Command::Type { line }
            }
            Command::Write { name, text }
                if name.starts_with("kubectl-edit-")
                    && let Some(editing) = cluster.terminal().editing() =>
            {
                let (text, _) = self.rebind(text, branch, cluster, None);
                let opened = cluster.terminal().file(editing).map_or("", Str::as_str);
                Command::Write { name: editing.to_string(), text: refresh_edit(&text, opened) }
            }
            Command::Finish { prefix, code } => {
                let (prefix, _) = self.rebind(prefix, branch, cluster, context);
                Command::Finish { prefix, code: *code }
            }
            other => {
                self.redraws_drill |= *other == Command::Drill { deed: DrillAction::Any };
                other.clone()
            }
        }
    }

    /// Returns the stale cluster IPs and node ports in a line, each with its replacement. Version
    /// 0.1.0 allocated them differently.
    fn rebind_addresses<'a>(&mut self, line: &'a str, cluster: &Cluster) -> Vec<(&'a str, Str)> {
        let Some(branch) = self.branches.last_mut() else { return Vec::new() };
        let mut stale: Vec<(&str, Str)> = Vec::new();
        for old in line.split(|c: char| !c.is_ascii_digit() && c != '.') {
            let is_address =
                old.len() >= 5 && (old.contains('.') || line.contains(&format!(":{old}")));
            // In kubectl's own arguments, an address is one that the user chose.
            if !is_address || line.contains("kubectl ") && !line.contains(" -- ") {
                continue;
            }
            if branch.names.iter().all(|(known, ..)| known != old) {
                let taken: Vec<&str> = branch.names.iter().map(|(_, new, _)| &**new).collect();
                let new = cluster.address_counterpart(old, &taken);
                branch.names.extend(new.map(|new| (old.into(), new, branch.commands.len())));
            }
            let new = branch.names.iter().find(|(known, ..)| known == old);
            let new = new.filter(|_| stale.iter().all(|(known, _)| *known != old));
            stale.extend(new.map(|(_, new, _)| (old, new.clone())));
        }
        stale
    }

    /// Returns `text` with its stale names replaced, and those names. With a `context`, only the
    /// names that it lists are looked up.
    pub(crate) fn rebind<'a>(
        &mut self,
        text: &'a str,
        branch: BranchId,
        cluster: &Cluster,
        context: Option<&Context>,
    ) -> (String, Vec<&'a str>) {
        let mut out = String::new();
        let mut stale = Vec::new();
        let Some(branch) = self.branches.get_mut(branch) else { return (text.to_owned(), stale) };
        for part in split_names(text) {
            let recorded = context.map(|it| it.objects.iter().find(|object| object.name == part));
            if recorded != Some(None) && branch.names.iter().all(|(old, ..)| old != part) {
                let taken: Vec<&str> = branch.names.iter().map(|(_, new, _)| &**new).collect();
                let new = cluster.counterpart(part, recorded.flatten(), &taken);
                branch.names.extend(new.map(|new| (part.into(), new, branch.commands.len())));
            }
            let new = branch.names.iter().find(|(old, ..)| old == part).map(|(_, new, _)| &**new);
            out += new.unwrap_or(part);
            if new.is_some() && !stale.contains(&part) {
                stale.push(part);
            }
        }
        (out, stale)
    }
}

/// Replaces the values that the cluster assigned in a saved `kubectl edit` with those of the object
/// that is `opened` now. The API server would reject a change to them.
fn refresh_edit(saved: &str, opened: &str) -> String {
    const ASSIGNED: [&str; 6] = [
        "clusterIP: ",
        "creationTimestamp: ",
        "nodeName: ",
        "resourceVersion: ",
        "uid: ",
        "name: kube-api-access-",
    ];
    fn values<'a>(text: &'a str, key: &'a str) -> impl Iterator<Item = &'a str> {
        text.lines().filter_map(move |line| line.trim_start_matches([' ', '-']).strip_prefix(key))
    }
    let pairs = ASSIGNED.into_iter().flat_map(|key| values(saved, key).zip(values(opened, key)));
    let pairs: Vec<(&str, &str)> = pairs.filter(|(old, _)| old.len() > 2).collect();
    let refresh = |line: &str| {
        let known = pairs.iter().find_map(|(old, new)| Some((line.strip_suffix(old)?, new)));
        known.map_or_else(|| format!("{line}\n"), |(start, new)| format!("{start}{new}\n"))
    };
    saved.lines().map(refresh).collect()
}

/// Returns whether the terminal waits for the user, at a prompt or in the editor.
pub(super) fn is_idle(cluster: &Cluster) -> bool {
    !cluster.terminal().is_working() || cluster.terminal().editing().is_some()
}
