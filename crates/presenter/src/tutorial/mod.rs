//! Connects a tutorial's runner: the reader's actions, the set-up, and its share of each frame.

mod blocks;
mod pods;

use orrery_cluster::{Command, Config, Session};
use orrery_i18n::blocks as texts;
use orrery_i18n::in_both;
use orrery_protocol::host::{Change, Slice};
use orrery_sim::Duration;
use orrery_tutorial::runner::{Runner, Setup, SetupError, setup_of};
use orrery_ui_model::intent::Intent;
use orrery_view::Bilingual;
use orrery_view::tutorial::{TutorialAction, TutorialChange, TutorialPage};

use super::presenter::Presenter;
use super::work::Work;

/// Maximum number of events per slice while time passes fast.
const SLICE: u64 = 128;
/// Maximum number of intents that wait for the set-up.
const DEFERRED_MAX: usize = 1000;

#[derive(Default)]
enum SetupState {
    #[default]
    Ready,
    Running(Box<Setup>),
    Failed(Bilingual),
}

#[derive(Default)]
pub(crate) struct Tutorial {
    runner: Runner,
    setup: SetupState,
    /// The set-up that the page shown asks for; may be empty.
    page_setup: String,
    /// The commands that arrived during the set-up.
    deferred: Vec<Intent>,
    shown: blocks::Shown,
    pods: pods::Creations,
}

impl Tutorial {
    /// Returns the tutorial's `progress` lines. Without them, a reload repeats the set-up.
    pub(crate) fn save(&self, session: &Session) -> Vec<String> {
        if self.is_ready() { self.runner.save(session) } else { Vec::new() }
    }

    fn is_ready(&self) -> bool {
        matches!(self.setup, SetupState::Ready)
    }

    fn wants_other_setup(&self) -> bool {
        !self.page_setup.is_empty() && self.page_setup != self.runner.setup()
    }
}

impl Presenter {
    pub(super) fn is_setting_up(&self) -> bool {
        self.derived.tutorial.as_ref().is_some_and(|it| matches!(it.setup, SetupState::Running(_)))
    }

    pub(super) fn restore_tutorial(&mut self, progress: &[String]) {
        let runner = Runner::restore(progress, &self.session);
        self.derived.tutorial =
            runner.map(|runner| Tutorial { runner, ..Tutorial::default() }.into());
    }

    /// Cancels the waiting blocks if an intent `moves` in time. Returns the intent, unless it must
    /// wait for the set-up.
    pub(super) fn interrupt_tutorial(&mut self, intent: Intent, moves: bool) -> Option<Intent> {
        let Some(tutorial) = &mut self.derived.tutorial else { return Some(intent) };
        if moves {
            tutorial.runner.cancel();
        }
        let waits = matches!(tutorial.setup, SetupState::Running(_)) && intent.is_command();
        if waits && tutorial.deferred.len() < DEFERRED_MAX {
            tutorial.deferred.push(intent);
            return None;
        }
        Some(intent)
    }

    pub(super) fn act_in_tutorial(&mut self, action: TutorialAction) {
        let mut tutorial = self.derived.tutorial.take().unwrap_or_default();
        self.session.settle();
        let issued = self.session.done().len();
        match action {
            TutorialAction::Page(page) => self.show_page(&mut tutorial, page),
            TutorialAction::Reset => {
                self.clear_blocks(&mut tutorial);
                self.start_setup(&mut tutorial);
            }
            TutorialAction::Rewind(block) => {
                if tutorial.runner.rewind(block, &mut self.session) {
                    self.leave_step();
                    self.start_seek();
                }
            }
            TutorialAction::Stop(block) => tutorial.runner.stop(block, &mut self.session),
            TutorialAction::Run { block, text } => {
                tutorial.runner.run(block, text, &mut self.session);
                self.play_blocks(&mut tutorial);
            }
            TutorialAction::Choose { block, choice } => {
                if !tutorial.runner.answer(block, choice, &self.session)
                    && let Some(line) = tutorial.shown.remedy(block, choice)
                {
                    tutorial.runner.run_hint(block, line, &mut self.session);
                }
                self.play_blocks(&mut tutorial);
            }
            TutorialAction::Input { block, line } => {
                tutorial.runner.input(block, line, &mut self.session);
                self.allow_downloads(issued);
                self.play_blocks(&mut tutorial);
            }
        }
        self.derived.tutorial = Some(tutorial);
    }

    fn show_page(&mut self, tutorial: &mut Tutorial, page: TutorialPage) {
        tutorial.page_setup = setup_of(&page);
        tutorial.runner.show(page);
        self.clear_blocks(tutorial);
        if matches!(tutorial.setup, SetupState::Failed(_)) {
            tutorial.runner.start_over("");
            self.start_setup(tutorial);
        } else if tutorial.wants_other_setup() && !tutorial.runner.has_run() {
            self.start_setup(tutorial);
        }
    }

    fn clear_blocks(&mut self, tutorial: &mut Tutorial) {
        tutorial.shown = blocks::Shown::default();
        self.out.push(Change::Tutorial(TutorialChange::Cleared));
    }

    /// Lets time play for the blocks that the reader has started.
    fn play_blocks(&mut self, tutorial: &mut Tutorial) {
        tutorial.runner.wake();
        if let SetupState::Failed(error) = &tutorial.setup {
            tutorial.runner.cancel();
            tutorial.shown = blocks::Shown::default();
            self.out.push(Change::Tutorial(TutorialChange::Error(error.clone())));
        } else if tutorial.runner.has_work() && self.work != Work::Boot {
            self.derived.step_from = None;
            self.derived.is_at_event = false;
            self.work = Work::Play;
        }
    }

    /// Starts over with the page's set-up, or else with that of its course.
    fn start_setup(&mut self, tutorial: &mut Tutorial) {
        let is_own = !tutorial.page_setup.is_empty();
        let script = if is_own { &tutorial.page_setup } else { tutorial.runner.setup() }.to_owned();
        tutorial.runner.start_over(&script);
        let config = Config::clone(self.session.cluster().config());
        match Setup::new(&script, config.seed) {
            Ok(setup) => tutorial.setup = SetupState::Running(Box::new(setup)),
            Err(error) => self.fail_setup(tutorial, &error),
        }
        // A session that is saved meanwhile must not bring the old cluster back.
        if !self.session.commands().is_empty() {
            self.switch_session(Session::new(config));
        }
    }

    fn fail_setup(&mut self, tutorial: &mut Tutorial, error: &SetupError) {
        tutorial.setup = SetupState::Failed(in_both(texts::bad_setup(error.line, &error.message)));
        self.play_blocks(tutorial);
    }

    /// Runs one slice of the set-up, and returns whether one was under way.
    pub(super) fn continue_setup(&mut self) -> bool {
        let state = self.derived.tutorial.as_mut().map(|it| &mut it.setup);
        let Some(SetupState::Running(setup)) = state else { return false };
        let result = setup.go_on();
        let Some(mut tutorial) = self.derived.tutorial.take_if(|_| result != Ok(false)) else {
            return true;
        };
        if let Err(error) = result {
            self.fail_setup(&mut tutorial, &error);
        } else if let SetupState::Running(setup) = std::mem::take(&mut tutorial.setup) {
            self.switch_session(setup.into_session());
            self.out.push(Change::Seed(self.session.cluster().config().seed));
            tutorial.pods = pods::Creations::default();
            self.play_blocks(&mut tutorial);
        }
        self.derived.deferred.append(&mut tutorial.deferred);
        self.derived.tutorial = Some(tutorial);
        self.dirty = true;
        true
    }

    /// Gives the runner its turn, and runs a slice if the runner decides how time passes.
    pub(super) fn run_tutorial(&mut self, budget: Duration) -> Option<Slice> {
        let tutorial = self.derived.tutorial.as_mut().filter(|it| it.is_ready())?;
        let had_work = tutorial.runner.has_work();
        if had_work && self.work == Work::Boot {
            if !self.work.run_slice(&mut self.session, budget).busy {
                self.work = Work::Play;
            }
            return Some(Slice { busy: true, ..Slice::default() });
        }
        if self.work != Work::Play || self.session.is_seeking() {
            return None;
        }
        let issued = self.session.done().len();
        if tutorial.runner.advance(&mut self.session) && had_work {
            tutorial.shown.invalidate();
            self.dirty = true;
        }
        let next_turn = tutorial.runner.next_turn(&self.session);
        let is_hurrying = tutorial.runner.is_hurrying();
        self.allow_downloads(issued);
        if is_hurrying {
            self.session.play(next_turn, SLICE);
            return Some(Slice { busy: true, simulated: budget, ..Slice::default() });
        }
        let until_turn = next_turn.since(self.session.cluster().now());
        had_work.then(|| self.run_slice(budget.min(until_turn)))
    }

    /// Lets the lines after the first `issued` commands ask for downloads, as typed lines may.
    fn allow_downloads(&mut self, issued: usize) {
        for given in self.session.done().iter().skip(issued) {
            if let Command::Type { line } = &*given.command {
                // A shell on a machine receives a command line by line.
                for part in line.lines().chain([line.as_str()]) {
                    self.derived.consent.allow(part);
                }
            }
        }
    }
}
