//! Runs whole pages without a reader, for `orrery tutorial check`.

use std::collections::BTreeMap;

use orrery_cluster::{Command, Session};
use orrery_diagnosis::assumed_probes;
use orrery_diagnosis::hints::{self, HintKind, RunHint};
use orrery_i18n::{Lang, blocks as texts};
use orrery_terminal::{DownloadError, HINT_PREFIX};
use orrery_view::tutorial::TutorialPage;

use super::{Outcome, Runner, Setup, SetupError, lines};
use crate::ShellCommand;

const SEED: u64 = 7;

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
}

/// A cluster on which pages run one after the other.
pub struct Checker {
    session: Session,
    runner: Runner,
    /// The hints of each run, by its number, as they were when it ended.
    hints: BTreeMap<u64, Vec<RunHint>>,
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

    /// Runs every block that has a button. `download` returns the text at an address.
    pub fn run_page(
        &mut self,
        page: &TutorialPage,
        download: &dyn Fn(&str) -> Result<String, String>,
    ) -> Vec<BlockReport> {
        self.runner.entries.clear();
        self.runner.keeps_all_entries = true;
        self.runner.show(page.clone());
        let blocks = self.runner.runnable();
        for block in &blocks {
            self.runner.enqueue(*block, None, true);
        }
        let mut assumed = BTreeMap::new();
        while let Some(key) = self.runner.jobs.front().map(|job| job.key) {
            self.runner.advance(&mut self.session);
            self.collect_hints();
            if self.runner.jobs.front().is_none_or(|job| job.key != key) {
                for image in assumed_probes::images(self.session.cluster(), &|_| true) {
                    assumed.entry(image).or_insert(key);
                }
            }
            if let Some(url) = self.session.cluster().terminal().awaited_download() {
                let outcome = download(url).map_err(|_| DownloadError::Offline);
                self.session.execute(Command::Download { url: url.to_string(), outcome });
            }
            self.session.play(self.runner.next_turn(&self.session), u64::MAX);
        }
        self.runner.collect(&mut self.session);
        for at in self.runner.open_entries(&self.session) {
            let is_endless = lines::is_endless(&self.runner.entries[at].text);
            let outcome = if is_endless { Outcome::Stopped } else { Outcome::TimedOut };
            self.runner.interrupt(at, outcome, &mut self.session);
        }
        self.collect_hints();
        blocks.into_iter().map(|block| self.report(block, &assumed)).collect()
    }

    fn collect_hints(&mut self) {
        let cluster = self.session.cluster();
        for entry in self.runner.entries.iter().filter(|entry| entry.end.is_some()) {
            if let Some((number, run)) = entry.run.zip(entry.terminal_run(&self.session)) {
                self.hints.entry(number).or_insert_with(|| hints::unprinted(cluster, run));
            }
        }
    }

    /// `assumed` has the key of the block after which each unknown image was first probed.
    fn report(&self, block: usize, assumed: &BTreeMap<String, u64>) -> BlockReport {
        let entries = self.runner.entries_of(block, &self.session).into_iter();
        let mut warnings = Vec::new();
        let commands = entries.map(|entry| {
            let mut reading = entry.read(&self.session);
            for hint in entry.run.and_then(|it| self.hints.get(&it)).into_iter().flatten() {
                let text = &hint.text[Lang::En];
                if hint.kind != HintKind::Assumption {
                    reading.hints.extend([HINT_PREFIX, text, "\n"]);
                } else if !warnings.contains(text) {
                    warnings.push(text.clone());
                }
            }
            // A command that lost its shell was stopped too, but must not pass.
            let may_stop = lines::is_endless(&entry.text) || lines::is_exit(&entry.text);
            let outcome = reading.outcome.filter(|it| may_stop || *it != Outcome::Stopped);
            CommandReport {
                line: entry.line,
                text: entry.text.clone(),
                outcome: outcome.unwrap_or(Outcome::TimedOut),
                output: reading.output + &reading.hints,
            }
        });
        let commands = commands.collect();
        let doubtful = self.runner.plans[block].doubtful().to_vec();
        let own = assumed.iter().filter(|(_, key)| **key == self.runner.keys[block]);
        warnings.extend(own.map(|(image, _)| texts::assumed_probes(image).text(Lang::En)));
        BlockReport { block, commands, doubtful, warnings }
    }
}
