//! Builds a tutorial's cluster from its set-up script, in slices.

use std::fmt;

use orrery_cluster::Session;
use orrery_scenario::{Action, Script, ScriptRunner, Step, step_failure};
use orrery_terminal::RunState;
use orrery_view::tutorial::TutorialPage;

use crate::{Plan, plan};

/// Maximum number of events per slice.
const SLICE: u64 = 128;

/// The reason why a set-up gives no cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SetupError {
    /// The line of the set-up, from 1.
    pub line: usize,
    pub message: String,
}

impl fmt::Display for SetupError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {} of the set-up: {}", self.line, self.message)
    }
}

impl std::error::Error for SetupError {}

/// Returns a page's set-up script, followed by its blocks that are marked `setup`.
pub fn setup_of(page: &TutorialPage) -> String {
    let blocks = page.blocks.iter().zip(plan(&page.blocks));
    let marked = blocks.filter(|(_, plan)| matches!(plan, Plan::Setup)).map(|(it, _)| &it.text);
    let parts = std::iter::once(&page.setup).chain(marked).filter(|it| !it.trim().is_empty());
    parts.flat_map(|part| [part.trim_start_matches('\u{feff}').trim_end(), "\n"]).collect()
}

/// Returns the argument of a script's last directive of this name.
pub(super) fn argument_of(directive: &str, script: &str) -> Option<String> {
    let steps = Script::parse(&format!("cluster teaching\n{script}")).0.steps;
    steps.iter().rev().filter(|step| step.line > 1).find_map(|step| {
        let mut words = step.source.split_whitespace();
        words.next().filter(|first| *first == directive)?;
        words.next().map(str::to_owned)
    })
}

/// The directive with which a set-up lists the author's files. The script's runner never sees it.
const LISTING: &str = "files ";

/// Returns the paths that a set-up lists.
pub(super) fn listed_files(script: &str) -> Vec<&str> {
    script
        .lines()
        .filter_map(|line| line.strip_prefix(LISTING))
        .flat_map(str::split_whitespace)
        .collect()
}

/// A set-up that is under way.
pub struct Setup {
    runner: ScriptRunner,
    steps: Vec<Step>,
    next: usize,
}

/// The number of lines that precede the author's script.
const PREAMBLE: usize = 2;

impl Setup {
    /// Starts a script, by default on the teaching cluster with this seed.
    pub fn new(text: &str, seed: u64) -> Result<Self, SetupError> {
        let lines = text.trim_start_matches('\u{feff}').lines();
        let text: String = lines
            .flat_map(|line| [if line.starts_with(LISTING) { "" } else { line }, "\n"])
            .collect();
        let cluster = if argument_of("cluster", &text).is_some() { "" } else { "cluster teaching" };
        let (script, errors) = Script::parse(&format!("seed {seed}\n{cluster}\n{text}"));
        if let Some(error) = errors.into_iter().next() {
            let line = error.line.saturating_sub(PREAMBLE);
            return Err(SetupError { line, message: error.message });
        }
        Ok(Self { runner: ScriptRunner::switched_on(&script), steps: script.steps, next: 0 })
    }

    /// Runs one slice, and returns whether the cluster is ready.
    pub fn go_on(&mut self) -> Result<bool, SetupError> {
        if !self.runner.go_on(SLICE) {
            return Ok(false);
        }
        if let Some(step) = self.steps[..self.next].last().filter(|step| step.line > PREAMBLE)
            && let Some(message) = self.failure(step)
        {
            return Err(SetupError { line: step.line - PREAMBLE, message });
        }
        let Some(step) = self.steps.get(self.next) else { return Ok(!self.runner.catch_up()) };
        self.next += usize::from(self.runner.begin(step));
        Ok(false)
    }

    fn failure(&self, step: &Step) -> Option<String> {
        let played = self.runner.played(step);
        if !matches!(step.action, Action::Run { expected: None, .. }) {
            return step_failure(step, &played.verdict);
        }
        let run = self.runner.session().runs().newest_first().next()?;
        let has_failed = matches!(run.state, RunState::Exited(1..) | RunState::Interrupted);
        let output = played.output.unwrap_or_default();
        has_failed.then(|| format!("{}\n{output}", step.source).trim_end().to_owned())
    }

    pub fn into_session(self) -> Session {
        self.runner.into_session()
    }
}
