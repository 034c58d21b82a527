//! Judges a command that has ended against the page, and tries it again if nobody else will.
//!
//! Invariant: only a remedy that completes the surroundings is taken without the reader, and the
//! entry names it.

use std::time::Duration;

use orrery_api::{Object, Resource};
use orrery_cluster::{Cluster, Session};
use orrery_terminal::results::Results;
use orrery_terminal::{Run, RunState};

use super::entry::{Entry, Outcome, Reading, Role};
use super::offers::Offer;
use super::settling::{has_autoscaler, objects};
use super::steps::Step;
use super::{Runner, lines};
use crate::ShellCommand;
use crate::comparison::{Comparison, compare, shows_error};

/// The seconds before each repeat of a command that only reads. An autoscaler needs the last three.
const PAUSES: [u64; 9] = [3, 7, 20, 30, 30, 40, 90, 90, 90];
const REPEATS_WITHOUT_AUTOSCALER: usize = 6;
/// The simulated time that the repeats of one page may take.
const REPEAT_TIME_MAX: Duration = Duration::from_secs(1200);
/// A command that took longer has waited by itself.
const QUICK: Duration = Duration::from_secs(15);
/// The most tries of one command.
const TRIES_MAX: usize = 16;

#[derive(Clone, Debug)]
pub(super) struct Review {
    pub outcome: Outcome,
    pub comparison: Comparison,
    pub is_on_workstation: bool,
    /// The ways on from a failure, besides the terminal's hints.
    pub offers: Vec<Offer>,
}

impl Review {
    pub(super) fn has_failed(&self) -> bool {
        matches!(self.outcome, Outcome::Failed(_) | Outcome::Contradicted | Outcome::NotSimulated)
    }

    fn is_early(&self) -> bool {
        matches!(self.comparison, Comparison::Differs { is_early: true, .. })
    }
}

/// What to do about a step that has ended.
pub(super) enum Retry {
    No,
    /// The decision needs more of the author's files.
    Undecided,
    /// These steps follow after a pause.
    After(Duration, Vec<Step>),
}

fn judge(
    text: &str,
    reading: &Reading,
    run: Option<&Run>,
    page: Option<&ShellCommand>,
) -> (Outcome, Comparison) {
    let none = Results::default();
    let results = run.map_or(&none, |run| &*run.results);
    let has_succeeded = run.is_some_and(|it| it.state == RunState::Exited(0));
    let shown = page.map_or("", |it| &it.output);
    let first_lines = results.failures().iter().filter_map(|it| it.text.lines().next());
    let errors: Vec<&str> = first_lines.filter(|it| reading.output.contains(it)).collect();
    let is_answer = errors.is_empty()
        && lines::has(text, &["kubectl", "k"])
        && lines::has(text, &["can-i", "diff"]);
    let outcome = match reading.outcome.unwrap_or(Outcome::Stopped) {
        Outcome::Failed(1) if is_answer && !reading.output.is_empty() => Outcome::Done,
        // A step such as `apt-get update` was assumed to succeed, and the page shows this result.
        Outcome::NotSimulated
            if has_succeeded
                && !shown.trim().is_empty()
                && compare(shown, &reading.output, false) == Comparison::Agrees =>
        {
            Outcome::Done
        }
        // A pipe has the exit code of its last program.
        Outcome::Done
            if !errors.is_empty()
                && text.contains(['|', ';', '('])
                && !lines::handles_errors(text) =>
        {
            Outcome::Failed(1)
        }
        other => other,
    };
    if let Outcome::Failed(_) = outcome {
        let mut last_lines = reading.output.lines().rev().filter(|it| !it.is_empty()).take(2);
        let is_shown = match errors[..] {
            [] => last_lines.any(|line| shows_error(shown, line)),
            _ => errors.iter().all(|error| shows_error(shown, error)),
        };
        return if is_shown {
            (Outcome::Done, Comparison::ShownError)
        } else {
            (outcome, Comparison::Agrees)
        };
    }
    if outcome != Outcome::Done || shown.is_empty() || page.is_some_and(|it| it.shares_output) {
        return (outcome, Comparison::Agrees);
    }
    let has_read = results.reads().iter().any(|it| it.is_shown());
    let may_refuse = errors.is_empty() && (!results.writes().is_empty() || has_read);
    match compare(shown, &reading.output, may_refuse) {
        found @ Comparison::Contradicts { .. } => (Outcome::Contradicted, found),
        other => (outcome, other),
    }
}

/// Returns whether what a command has missed could still appear by itself.
fn may_appear(entry: &Entry, results: &Results, cluster: &Cluster) -> bool {
    let owners = [
        Resource::CRONJOBS,
        Resource::DEPLOYMENTS,
        Resource::JOBS,
        Resource::STATEFULSETS,
        Resource::PODS,
    ];
    let own = || {
        owners
            .iter()
            .flat_map(|it| objects(cluster, *it))
            .filter(|it| it.namespace() != "kube-system")
    };
    let Some(failure) = results.failures().first() else { return own().next().is_some() };
    match failure.text.split_once("\" not found") {
        _ if failure.text.contains("\nSee '") => false,
        _ if lines::has(&entry.text, &["top"]) => failure.text.contains("metrics"),
        Some((before, _)) => {
            let (kind, name) = before.rsplit_once(" \"").unwrap_or_default();
            let is_generated = ["pods", "jobs.batch", "claims"].iter().any(|it| kind.ends_with(it));
            let makes_it =
                |it: &Object| matches!(it.resource(), Resource::CRONJOBS | Resource::STATEFULSETS);
            is_generated && own().any(|it| makes_it(it) && name.contains(it.name()))
        }
        None => {
            own().next().is_some()
                && (lines::has(&entry.text, &["logs", "wait"]) || entry.text.contains("jsonpath"))
        }
    }
}

impl Runner {
    /// Returns the author's command behind an entry of this page.
    pub(super) fn command_of(&self, entry: &Entry) -> Option<&ShellCommand> {
        self.plans[self.block_of(entry.key)?].commands().get(entry.index?)
    }

    /// Judges the page's entries that have ended and have no review yet.
    pub fn review(&mut self, session: &Session) {
        for at in 0..self.entries.len() {
            let entry = &self.entries[at];
            let Some(end) = entry.end.as_ref().filter(|_| entry.review.is_none()) else { continue };
            let Some(block) = self.block_of(entry.key) else { continue };
            let none = Results::default();
            let run = entry.terminal_run(session);
            let results = run.map_or(&none, |run| &*run.results);
            let (outcome, comparison) =
                judge(&entry.text, &end.reading, run, self.command_of(entry));
            let shell = entry.shell(session).filter(|_| !entry.is_in_container);
            let is_on_workstation = shell.is_some_and(|it| it.login().is_none());
            let mut review = Review { outcome, comparison, is_on_workstation, offers: Vec::new() };
            if entry.role == Role::Own && (review.has_failed() || review.is_early()) {
                review.offers = self.ways_on(block, entry, results, session);
            }
            self.entries[at].review = Some(review);
        }
    }

    /// Decides whether the last entry, which `step` has left, is tried again. While a reader
    /// watches, it is only if the page shows a state that the cluster has yet to reach.
    pub(super) fn retry(&mut self, step: &Step, is_alone: bool, session: &Session) -> Retry {
        let Some(entry) = self.entries.last().filter(|it| it.role == Role::Own).cloned() else {
            return Retry::No;
        };
        let Some(block) = self.block_of(entry.key) else { return Retry::No };
        let Some(review) = entry.review.as_ref().filter(|it| it.has_failed() || it.is_early())
        else {
            return Retry::No;
        };
        if step.tries >= TRIES_MAX || self.outlines[block].marks.fails {
            return Retry::No;
        }
        let awaits_state = review.is_early() || review.outcome == Outcome::Contradicted;
        if !is_alone && !awaits_state {
            return Retry::No;
        }
        let again = Step { tries: step.tries + 1, ..step.clone() };
        // A lab brings its own surroundings.
        let takes_remedies = is_alone && self.lab.is_none();
        let offers = if takes_remedies { self.offers_of(&entry, session) } else { Vec::new() };
        for offer in offers {
            let Some(remedy) = offer.remedy.as_ref().filter(|it| !step.remedies.contains(it))
            else {
                continue;
            };
            match self.completes_surroundings(&offer, remedy, session) {
                None => return Retry::Undecided,
                Some(true) => return Retry::After(Duration::ZERO, self.steps_of(&offer, again)),
                Some(false) => {}
            }
        }
        let cluster = session.cluster();
        let repeats_max =
            if has_autoscaler(cluster) { PAUSES.len() } else { REPEATS_WITHOUT_AUTOSCALER };
        let Some(results) = entry.terminal_run(session).map(|run| &run.results) else {
            return Retry::No;
        };
        let repeats = step.repeats < repeats_max
            && self.repeat_time < REPEAT_TIME_MAX
            && review.outcome != Outcome::NotSimulated
            && entry.age(session) < QUICK
            && results.writes().is_empty()
            && lines::only_reads(&entry.text)
            && may_appear(&entry, results, cluster);
        if !repeats {
            return Retry::No;
        }
        let pause = Duration::from_secs(PAUSES[step.repeats]);
        self.repeat_time += pause;
        Retry::After(pause, vec![Step { repeats: step.repeats + 1, ..again }])
    }
}
