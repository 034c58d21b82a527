//! Runs whole pages without a reader, for `orrery tutorial check`.
//!
//! A failing command that only reads is repeated, within 20 simulated minutes for the whole page.
//! The mark `fails` does not excuse a command that is not simulated, needs an editor or lacks its
//! download.

mod lab;

use std::collections::BTreeMap;
use std::time::Duration;

use orrery_cluster::{Command, Session};
use orrery_diagnosis::assumed_probes;
use orrery_i18n::{Lang, blocks as texts};
use orrery_terminal::{DownloadError, HINT_PREFIX};
use orrery_view::tutorial::TutorialPage;

use super::{Offer, Outcome, Refusal, Remedy, Runner, Setup, SetupError, lines};
use crate::names::workload_of;
use crate::{Comparison, ShellCommand};

pub use lab::{PartReport, Shortfall};

const SEED: u64 = 7;
/// The events of one turn from which a loop counts as spinning, and is stopped.
const TURN_EVENTS_MAX: u64 = 4000;

/// What the commands of a block did.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BlockReport {
    /// The block's index in its page.
    pub block: usize,
    pub commands: Vec<CommandReport>,
    /// The lines that did not run, although they are not plainly output.
    pub doubtful: Vec<ShellCommand>,
    /// The assumptions behind what its commands wrote or showed, and those that first applied
    /// while it ran.
    pub warnings: Vec<String>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CommandReport {
    /// The line in the block, from 0.
    pub line: usize,
    /// The command as it ran; empty for saving a file.
    pub text: String,
    pub outcome: Outcome,
    /// The output, followed by the terminal's hints.
    pub output: String,
    pub comparison: Comparison,
    /// What was added or replaced so that it could succeed.
    pub remedies: Vec<Remedy>,
    /// The names of the objects and files that it has not found.
    pub missing: Vec<String>,
    /// What the simulation could not do for it.
    pub refusal: Option<Refusal>,
}

/// What lies around a page. Each function returns a text, if there is one.
pub struct Supplies<'a> {
    /// Takes an address.
    pub download: &'a dyn Fn(&str) -> Option<String>,
    /// Takes a path of the page's listing.
    pub read: &'a dyn Fn(&str) -> Option<String>,
    /// Is told of each address that neither `download` nor the page answers.
    pub report_missing: &'a dyn Fn(&str),
}

/// A cluster on which pages run one after the other.
pub struct Checker {
    session: Session,
    runner: Runner,
    /// The hints of each run, by its number, as they were when it ended.
    hints: BTreeMap<u64, Vec<Offer>>,
}

impl Checker {
    /// Creates the cluster of a set-up script, such as [`setup_of`](super::setup_of) returns.
    pub fn new(script: &str) -> Result<Self, SetupError> {
        let mut setup = Setup::new(script, SEED)?;
        while !setup.go_on()? {}
        let mut runner = Runner::default();
        runner.start_over(script);
        Ok(Self { session: setup.into_session(), runner, hints: BTreeMap::new() })
    }

    /// Runs every block that has a button.
    pub fn run_page(&mut self, page: &TutorialPage, supplies: &Supplies<'_>) -> Vec<BlockReport> {
        self.runner.keeps_all_entries = true;
        self.runner.show(page.clone());
        let blocks = self.runner.expected();
        self.run_blocks(&blocks, supplies)
    }

    /// Runs blocks of the page shown. In a lab, commands without an end go on afterwards.
    fn run_blocks(&mut self, blocks: &[usize], supplies: &Supplies<'_>) -> Vec<BlockReport> {
        for block in blocks {
            self.runner.enqueue(*block, None, None, true);
        }
        let assumed = self.drive(supplies);
        self.finish_deletions();
        let is_lab = self.runner.lab.is_some();
        self.end_commands(|text| !is_lab || !lines::is_endless(text));
        blocks.iter().map(|block| self.report(*block, &assumed)).collect()
    }

    /// Interrupts the running commands whose text passes a test.
    fn end_commands(&mut self, test: impl Fn(&str) -> bool) {
        for at in self.runner.open_entries(&self.session) {
            let text = &self.runner.entries[at].text;
            let outcome =
                if lines::is_endless(text) { Outcome::Stopped } else { Outcome::TimedOut };
            if test(text) {
                self.runner.interrupt(at, outcome, &mut self.session);
            }
        }
        self.runner.review(&self.session);
        self.collect_hints();
    }

    /// Lets the runner work until it is idle. Returns the unknown images that were probed, each
    /// with the key of the block after which that was first so.
    fn drive(&mut self, supplies: &Supplies<'_>) -> BTreeMap<String, u64> {
        let mut assumed = BTreeMap::new();
        while self.runner.has_work() {
            let key = self.runner.jobs.front().map(|job| job.key);
            self.runner.advance(&mut self.session);
            self.collect_hints();
            if let Some(key) = key
                && self.runner.jobs.front().is_none_or(|job| job.key != key)
            {
                for image in assumed_probes::images(self.session.cluster(), &|_| true) {
                    assumed.entry(image).or_insert(key);
                }
            }
            if let Some(url) = self.session.cluster().terminal().awaited_download() {
                let text = (supplies.download)(url).or_else(|| self.runner.sample(url));
                let outcome = text
                    .ok_or(DownloadError::Offline)
                    .inspect_err(|_| (supplies.report_missing)(url));
                self.session.execute(Command::Download { url: url.to_string(), outcome });
            }
            for path in self.runner.wanted_files() {
                self.runner.supply(&path, (supplies.read)(&path));
                self.runner.wake();
            }
            let next_turn = self.runner.next_turn(&self.session);
            if self.session.play(next_turn, TURN_EVENTS_MAX) == TURN_EVENTS_MAX {
                self.stop_spinning();
            }
            if let Some(session) = self.session.on_wanted_cluster() {
                self.session = session;
            }
        }
        assumed
    }

    /// Returns the sentence that says so, if a limit has kept one of the author's files from the
    /// last page.
    pub fn files_left_out(&self) -> Option<String> {
        self.runner.files.limit_note().map(|it| it.text(Lang::En))
    }

    /// Gives the deletions that ran beside later commands the rest of their time.
    fn finish_deletions(&mut self) {
        loop {
            self.runner.collect(&mut self.session);
            let open = self.runner.open_entries(&self.session);
            let is_deleting = open.into_iter().map(|at| &self.runner.entries[at]).any(|it| {
                it.text.contains(" delete ") && it.age(&self.session) < lines::patience(&it.text)
            });
            let until = self.session.cluster().now() + Duration::from_secs(1);
            if !is_deleting || self.session.play(until, TURN_EVENTS_MAX) == TURN_EVENTS_MAX {
                return;
            }
        }
    }

    /// Stops the loops that never sleep, whose calls take so little time that they would not end.
    fn stop_spinning(&mut self) {
        for at in self.runner.open_entries(&self.session) {
            let text = &self.runner.entries[at].text;
            if lines::has(text, &["while", "until"])
                && !lines::has(text, &["sleep"])
                && !lines::is_for_host(text)
            {
                let outcome =
                    if lines::is_endless(text) { Outcome::Stopped } else { Outcome::TimedOut };
                self.runner.interrupt(at, outcome, &mut self.session);
            }
        }
    }

    fn collect_hints(&mut self) {
        for entry in self.runner.entries.iter().filter(|entry| entry.review.is_some()) {
            if let Some(number) = entry.run {
                self.hints
                    .entry(number)
                    .or_insert_with(|| self.runner.offers_of(entry, &self.session));
            }
        }
    }

    /// `assumed` has the key of the block after which each unknown image was first probed.
    fn report(&self, block: usize, assumed: &BTreeMap<String, u64>) -> BlockReport {
        let entries = self.runner.shown_entries(block, &self.session).into_iter();
        let mut warnings = Vec::new();
        let commands = entries.map(|entry| {
            let mut reading = entry.read(&self.session);
            for hint in entry.run.and_then(|it| self.hints.get(&it)).into_iter().flatten() {
                let text = &hint.text[Lang::En];
                let is_alternative = self.runner.alternative_to(entry, &self.session).is_some();
                if !hint.is_assumption && !is_alternative {
                    if !reading.hints.contains(text.as_str()) {
                        reading.hints.extend([HINT_PREFIX, text, "\n"]);
                    }
                } else if !warnings.contains(text) {
                    warnings.push(text.clone());
                }
            }
            let review = entry.review.as_ref();
            let failures = entry.terminal_run(&self.session).map(|run| run.results.failures());
            let lacks = failures.unwrap_or_default().iter().filter_map(|it| missing_name(&it.text));
            let absent = review.and_then(|it| match &it.comparison {
                Comparison::Contradicts { shown, .. } => {
                    shown.split(' ').next()?.rsplit('/').next()
                }
                _ => None,
            });
            let lacks = lacks.chain(absent).map(|name| workload_of(name).unwrap_or(name));
            // A command that lost its shell was stopped too, but must not pass.
            let may_stop = lines::may_stop(&entry.text);
            let outcome =
                review.map(|it| it.outcome).filter(|it| may_stop || *it != Outcome::Stopped);
            let unended = if may_stop { Outcome::Stopped } else { Outcome::TimedOut };
            CommandReport {
                line: entry.line,
                text: entry.text.clone(),
                outcome: outcome.unwrap_or(unended),
                output: reading.output + &reading.hints,
                comparison: review.map(|it| it.comparison.clone()).unwrap_or_default(),
                remedies: entry.remedies.clone(),
                missing: lacks.map(str::to_owned).collect(),
                refusal: entry.terminal_run(&self.session).and_then(|it| Refusal::of(&it.results)),
            }
        });
        let commands = commands.collect();
        let doubtful = self.runner.plans[block].doubtful().to_vec();
        let own = assumed.iter().filter(|(_, key)| **key == self.runner.keys[block]);
        warnings.extend(own.map(|(image, _)| texts::assumed_probes(image).text(Lang::En)));
        BlockReport { block, commands, doubtful, warnings }
    }
}

/// Returns the name of the object or the file that one of kubectl's errors misses.
fn missing_name(error: &str) -> Option<&str> {
    let (before, _) =
        error.split_once("\" not found").or_else(|| error.split_once("\" does not exist"))?;
    before.rsplit('"').next()
}
