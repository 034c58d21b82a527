//! Connects a tutorial's runner: the reader's actions, the set-up, and its share of each frame.

mod blocks;
mod lab;
mod pods;

use orrery_cluster::{Command, Config, Session};
use orrery_i18n::blocks as texts;
use orrery_i18n::in_both;
use orrery_player::{learner_line, learner_of};
use orrery_protocol::host::{Change, Slice};
use orrery_scenario::Workspace;
use orrery_sim::Duration;
use orrery_tutorial::lab::Loader;
use orrery_tutorial::runner::{Runner, Setup, SetupError, setup_of};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::Bilingual;
use orrery_view::tutorial::{Source, TutorialAction, TutorialChange, TutorialPage};

use super::context::Refresh;
use super::downloads::Consent;
use super::playhead::{Playhead, moves};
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
    /// The commands that arrived during the set-up, or that wait for the author's files.
    deferred: Vec<Intent>,
    /// The files that the page has been asked for, and has not supplied.
    requested: Vec<String>,
    /// The lab whose files are being read.
    loading: Option<(Loader, Source)>,
    shown: blocks::Shown,
    sent_lab: Option<lab::Sent>,
    pods: pods::Creations,
    /// The name in the hand-in that was opened, or else empty.
    learner: String,
}

impl Tutorial {
    /// Returns the tutorial's `progress` lines. Without them, a reload repeats the set-up.
    pub(crate) fn save(&self, session: &Session) -> Vec<String> {
        if !self.is_ready() {
            return Vec::new();
        }
        let learner = (!self.learner.is_empty()).then(|| learner_line(&self.learner));
        self.runner.save(session).into_iter().chain(learner).collect()
    }

    fn is_ready(&self) -> bool {
        matches!(self.setup, SetupState::Ready)
    }

    fn wants_other_setup(&self) -> bool {
        !self.page_setup.is_empty() && self.page_setup != self.runner.setup()
    }

    pub(crate) fn is_setting_up(&self) -> bool {
        matches!(self.setup, SetupState::Running(_))
    }

    pub(crate) fn restore(workspace: &Workspace, session: &Session) -> Option<Box<Self>> {
        let runner = Runner::restore(&workspace.progress, session)?;
        Some(Box::new(Self { runner, learner: learner_of(workspace), ..Self::default() }))
    }

    /// Returns the change that opens the text of a restored tutorial, if the session names it.
    pub(crate) fn opening(&self) -> Option<Change> {
        let source = self.runner.source()?.clone();
        Some(Change::Tutorial(TutorialChange::Source(Some(source))))
    }

    /// Returns the changes that remove the tutorial from the page.
    pub(crate) fn removals() -> [Change; 2] {
        [TutorialChange::Cleared, TutorialChange::Source(None)].map(Change::Tutorial)
    }

    /// Asks the page for the files that commands have come to wait for.
    pub(crate) fn request_files(&mut self, out: &mut Vec<Change>) {
        let mut wanted = self.runner.wanted_files();
        wanted.extend(self.loading.iter().flat_map(|(loader, _)| loader.wanted()));
        wanted.retain(|path| !self.requested.contains(path));
        if !wanted.is_empty() {
            self.requested.extend(wanted.clone());
            out.push(Change::Tutorial(TutorialChange::Wanted(wanted)));
        }
    }

    /// Returns the commands that have waited, unless they must wait on.
    pub(crate) fn take_deferred(&mut self) -> Vec<Intent> {
        let waits = self.is_setting_up() || !self.requested.is_empty();
        if waits { Vec::new() } else { std::mem::take(&mut self.deferred) }
    }

    /// Cancels the waiting blocks if an intent moves in time. Returns whether the intent is kept
    /// for the end of the set-up, or until the files that its line reads are there.
    pub(crate) fn intercept(&mut self, intent: &Intent, session: &mut Session) -> bool {
        if moves(intent) {
            self.runner.cancel();
        }
        let has_files = match intent {
            Intent::Type(line) | Intent::Shell(_, ShellInput::Type(line)) if self.is_ready() => {
                self.runner.write_files_for(line, session)
            }
            _ => true,
        };
        let must_wait = self.is_setting_up() && intent.is_command() || !has_files;
        let waits = must_wait && self.deferred.len() < DEFERRED_MAX;
        self.deferred.extend(waits.then(|| intent.clone()));
        waits
    }

    /// Performs the reader's action. Returns the session to switch to, if the tutorial starts over.
    pub(crate) fn act(
        &mut self,
        action: TutorialAction,
        mut playhead: Playhead<'_>,
        consent: &mut Consent,
    ) -> Option<Session> {
        playhead.session.settle();
        self.shown.invalidate();
        match action {
            TutorialAction::Page(page) => return self.show_page(page, playhead),
            TutorialAction::Lab(action) => return self.act_in_lab(action, playhead),
            TutorialAction::Reset => {
                self.clear_blocks(playhead.out);
                return self.start_setup(playhead);
            }
            TutorialAction::Rewind(block) => {
                if self.runner.rewind(block, playhead.session) {
                    playhead.follow_seek();
                }
            }
            TutorialAction::Stop(block) => self.runner.stop(block, playhead.session),
            TutorialAction::Run { block, text } => {
                self.runner.run(block, text, None, playhead.session);
                self.play_blocks(playhead);
            }
            TutorialAction::Save { block, text, applies } => {
                self.runner.run(block, text, Some(applies), playhead.session);
                self.play_blocks(playhead);
            }
            TutorialAction::RunAll => {
                self.runner.run_all(playhead.session);
                self.play_blocks(playhead);
            }
            TutorialAction::Visit { block, url } => {
                self.runner.visit(block, &url);
                self.play_blocks(playhead);
            }
            TutorialAction::Place { block, host } => self.runner.place(block, host),
            TutorialAction::Fill { blank, value } => self.runner.fill(blank, value),
            TutorialAction::Supply { path, text } => {
                self.requested.retain(|it| *it != path);
                if let Some((loader, _)) = &mut self.loading {
                    loader.supply(&path, text);
                    return self.load_lab(playhead);
                }
                self.runner.supply(&path, text);
                self.runner.wake();
            }
            // The presenter drops the tutorial.
            TutorialAction::Close => {}
            TutorialAction::Choose { block, choice } => {
                if !self.runner.answer(block, choice, playhead.session)
                    && let Some(offer) = self.shown.remedy(block, choice)
                {
                    self.runner.take(block, &offer, playhead.session);
                }
                self.play_blocks(playhead);
            }
            TutorialAction::Input { block, line } => {
                let issued = playhead.session.done().len();
                self.runner.input(block, line, playhead.session);
                allow_downloads(playhead.session, issued, consent);
                self.play_blocks(playhead);
            }
        }
        None
    }

    fn show_page(&mut self, page: TutorialPage, playhead: Playhead<'_>) -> Option<Session> {
        self.loading = None;
        self.page_setup = setup_of(&page);
        self.runner.show(page);
        self.runner.review(playhead.session);
        self.requested.clear();
        self.clear_blocks(playhead.out);
        if matches!(self.setup, SetupState::Failed(_)) {
            self.runner.start_over("");
        } else if !self.wants_other_setup() || self.runner.has_run() {
            return None;
        }
        self.start_setup(playhead)
    }

    fn clear_blocks(&mut self, out: &mut Vec<Change>) {
        self.shown = blocks::Shown::default();
        self.sent_lab = None;
        out.push(Change::Tutorial(TutorialChange::Cleared));
    }

    /// Lets time play for the blocks that the reader has started, or reports a failed set-up.
    pub(crate) fn play_blocks(&mut self, mut playhead: Playhead<'_>) {
        self.runner.wake();
        if let SetupState::Failed(error) = &self.setup {
            self.runner.cancel();
            self.shown = blocks::Shown::default();
            playhead.out.push(Change::Tutorial(TutorialChange::Error(error.clone())));
        } else if self.runner.has_work() && *playhead.work != Work::Boot {
            playhead.stepping.is_at_event = false;
            playhead.begin(Work::Play);
        }
    }

    /// Starts over with the page's set-up, or else with that of its course.
    fn start_setup(&mut self, playhead: Playhead<'_>) -> Option<Session> {
        let is_own = !self.page_setup.is_empty();
        let script = if is_own { &self.page_setup } else { self.runner.setup() }.to_owned();
        self.runner.start_over(&script);
        let config = Config::clone(playhead.session.cluster().config());
        let is_used = !playhead.session.commands().is_empty();
        match Setup::new(&script, config.seed) {
            Ok(setup) => self.setup = SetupState::Running(Box::new(setup)),
            Err(error) => {
                self.fail_setup(&error);
                self.play_blocks(playhead);
            }
        }
        // A session that is saved meanwhile must not bring the old cluster back.
        is_used.then(|| Session::new(config))
    }

    fn fail_setup(&mut self, error: &SetupError) {
        self.setup = SetupState::Failed(in_both(texts::bad_setup(error.line, &error.message)));
    }

    /// Runs one slice of a running set-up. Returns its session once it has succeeded.
    pub(crate) fn continue_setup(&mut self) -> Option<Session> {
        let SetupState::Running(mut setup) = std::mem::take(&mut self.setup) else { return None };
        match setup.go_on() {
            Ok(false) => self.setup = SetupState::Running(setup),
            Ok(true) => {
                self.pods = pods::Creations::default();
                return Some(setup.into_session());
            }
            Err(error) => self.fail_setup(&error),
        }
        None
    }

    /// Gives the runner its turn, and runs a slice if the runner decides how time passes.
    pub(crate) fn run(
        &mut self,
        budget: Duration,
        mut playhead: Playhead<'_>,
        consent: &mut Consent,
    ) -> Option<Slice> {
        let had_work = self.runner.has_work();
        if self.is_ready() && had_work && *playhead.work == Work::Boot {
            if !playhead.run_slice(budget).busy {
                *playhead.work = Work::Play;
            }
            return Some(Slice { busy: true, ..Slice::default() });
        }
        let session = &mut *playhead.session;
        if !self.is_ready() || *playhead.work != Work::Play || session.is_seeking() {
            return None;
        }
        let issued = session.done().len();
        if self.runner.advance(session) && had_work {
            self.shown.invalidate();
            playhead.refresh.request(Refresh::Due);
        }
        self.runner.answer_download(session);
        let next_turn = self.runner.next_turn(session);
        allow_downloads(session, issued, consent);
        self.request_files(playhead.out);
        if self.runner.is_hurrying() {
            session.play(next_turn, SLICE);
            return Some(Slice { busy: true, simulated: budget, ..Slice::default() });
        }
        let until_turn = next_turn.since(session.cluster().now());
        had_work.then(|| playhead.run_slice(budget.min(until_turn)))
    }
}

/// Lets the lines after the first `issued` commands ask for downloads, as typed lines may.
fn allow_downloads(session: &Session, issued: usize, consent: &mut Consent) {
    for given in session.done().iter().skip(issued) {
        if let Command::Type { line } = &*given.command {
            // A shell on a machine receives a command line by line.
            for part in line.lines().chain([line.as_str()]) {
                consent.allow(part);
            }
        }
    }
}
