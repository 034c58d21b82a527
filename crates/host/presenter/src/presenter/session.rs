//! Replaces the session: with a document, a new cluster, the Raft sandbox, a tutorial's set-up, or
//! that of an engine in a worker.

use orrery_cluster::Session;
use orrery_player::Player;
use orrery_protocol::host::{Change, Notice};
use orrery_protocol::worker::Handover;
use orrery_ui_model::intent::Intent;
use orrery_view::document::preset_script;
use orrery_view::document::{NewCluster, OpenError};
use orrery_view::picture::{self, Picture};
use orrery_view::player::PlayerAction;
use orrery_view::raft::SandboxMembers;
use orrery_view::subject::Subject;
use orrery_view::tutorial::{Source, TutorialAction};

use super::Presenter;
use crate::context::Refresh;
use crate::document::open::Document;
use crate::document::{new_cluster, parse_subject};
use crate::playhead::playhead;
use crate::raft::sandbox::{self, StashedCluster, is_sandbox};
use crate::tutorial::Tutorial;
use crate::work::{Work, is_up};

/// The error of a request of the JavaScript API whose session is gone.
const REPLACED: &str = "the session was replaced before the request ended";

impl Presenter {
    /// Displays a session, which boots if it is new, and discards what belonged to the last one.
    fn display(&mut self, session: Session) {
        let is_new = session.commands().is_empty() && session.is_at_head();
        self.work = if is_new && !is_up(session.cluster()) { Work::Boot } else { Work::Idle };
        self.session = session;
        self.out.extend(std::mem::take(&mut self.derived).removals());
        // These outlive a session, because they hold the page's settings or what it shows.
        self.pictures.switch_session();
        self.out.extend(self.pod_cards.reset());
        self.out.extend(self.component.close());
        self.activity.reset();
        self.console.reset();
        self.out.extend(self.presses.abandon());
        self.js_api.abandon(REPLACED);
        self.app.reset();
        self.traffic.reset();
        self.select(None);
        self.refresh = Refresh::All;
    }

    fn stash(&mut self) {
        self.sandbox.stash(&self.session, &mut self.derived.history, self.work == Work::Play);
    }

    /// Switches to `session`, stashing the user's cluster if the new one is standalone etcd.
    fn switch_session(&mut self, session: Session) {
        if !is_sandbox(&session) {
            self.sandbox.stashed = None;
        } else if !is_sandbox(&self.session) {
            self.stash();
        }
        self.display(session);
    }

    /// Displays the stashed session and stashes the displayed one. A document is loaded first.
    fn swap_with_stashed(&mut self) {
        if let Some(StashedCluster::Document(document)) = &self.sandbox.stashed {
            if !self.is_loading() {
                self.open(document.clone());
                self.documents.loader.iter_mut().for_each(|it| it.purpose.is_stashed = true);
            }
        } else if let Some(StashedCluster::Session(session, history)) = self.sandbox.stashed.take()
        {
            self.stash();
            self.display(*session);
            self.derived.history = history;
            if !is_sandbox(&self.session) {
                self.out.push(Change::Seed(self.seed()));
            }
        }
    }

    pub(super) fn open(&mut self, text: String) {
        let text = Source::of_link(&text).map_or(text, |source| source.script());
        let text = preset_script(&text).unwrap_or(text);
        self.documents.open(text, self.seed(), &mut self.out);
    }

    /// Displays or stashes the session of a loaded document.
    pub(super) fn finish_load(&mut self, document: Document) {
        let Document { session, history, workspace, purpose, is_saved_session, .. } = document;
        let seed = session.cluster().config().seed;
        if purpose.is_stashed || purpose.stash_result && !is_sandbox(&session) {
            self.sandbox.stashed = Some(StashedCluster::Session(Box::new(session), history));
        } else {
            self.switch_session(session);
            self.derived.history = history;
            self.derived.tutorial = Tutorial::restore(&workspace, &self.session);
            self.out.extend(self.derived.tutorial.as_ref().and_then(|it| it.opening()));
            self.open_lesson(document.player, parse_subject(&workspace.selected), is_saved_session);
            if let Some(is_exam) = purpose.is_exam {
                self.player().act(PlayerAction::SetExam(is_exam));
            }
        }
        if purpose.is_stashed {
            // The editor keeps its files, so the page is not told of a new document.
            return self.swap_with_stashed();
        }
        if !workspace.aside.is_empty() {
            self.sandbox.restore(workspace.aside);
            // Outside the Raft view, the sandbox must not stand in for the cluster.
            if is_sandbox(&self.session) && !self.raft.is_open && !self.has_lesson() {
                self.swap_with_stashed();
            }
        }
        self.out.extend([Change::Seed(seed), Change::Opened(document.opened)]);
        self.out.extend(document.missed_goal.map(|it| Change::Notice(Notice::Text(it.into()))));
        if let Some(imported) = purpose.imported {
            self.out.push(Change::Notice(Notice::Imported(imported)));
            self.work = Work::Play;
        }
    }

    /// Starts a handwritten lesson at its first step, and a saved session where it was.
    fn open_lesson(&mut self, player: Option<Player>, selected: Option<Subject>, is_saved: bool) {
        match player {
            // A session that selects nothing was saved after its narrated lesson was closed.
            Some(player) if player.is_narrated() && is_saved && selected.is_none() => {}
            Some(player) if player.is_narrated() => {
                let mut outline = player.outline(&self.session);
                self.derived.walkthrough.lesson_entry = outline.as_mut().and_then(|steps| {
                    crate::story::lesson::add_beats(&self.session, steps, &player.focuses())
                });
                let start = outline.as_ref().and_then(|it| Some(it.first()?.seek_target()));
                self.derived.walkthrough.lesson = outline;
                self.derived.player = Some(Box::new(player));
                self.select(selected.filter(|_| is_saved));
                if let Some(start) = start.filter(|_| !is_saved) {
                    self.walkthrough().seek(start);
                    // Later steps may share the first one's moment.
                    self.derived.walkthrough.chosen = Some(0);
                }
            }
            Some(player) => {
                self.select(selected);
                self.player().start(player);
            }
            None => {
                self.select(selected);
                if !is_saved {
                    self.player().follow_drill();
                }
            }
        }
    }

    pub(super) fn new_cluster(&mut self, options: &NewCluster) {
        let seed = options.seed.unwrap_or(self.seed());
        let config = match new_cluster::config(options, seed) {
            Ok(config) => config,
            Err(why) => {
                return self.out.push(Change::Opened(OpenError::InvalidCluster(why).into()));
            }
        };
        if let Some(script) = new_cluster::script(options, config.clone()) {
            return self.open(script);
        }
        self.out.push(Change::Seed(seed));
        self.documents.loader = None;
        self.switch_session(Session::new(config));
        // Even machines without Kubernetes boot.
        self.work = Work::Boot;
    }

    /// Handles the Raft view opening or closing.
    pub(super) fn set_raft_open(&mut self, is_open: bool) {
        self.raft.is_open = is_open;
        let was_swapping = self.documents.loader.take_if(|it| it.purpose.is_stashed).is_some();
        // A lesson or a tutorial keeps its cluster across views.
        if self.is_guided() {
            return;
        }
        if !is_open {
            let plays_on = self.sandbox.close(&self.session, was_swapping);
            self.set_members(SandboxMembers::Cluster);
            if plays_on && self.work == Work::Idle && !self.is_loading() {
                self.work = Work::Play;
            }
        } else if !self.is_loading() && self.sandbox.resumes(&self.session) {
            self.swap_with_stashed();
        }
    }

    pub(super) fn is_guided(&self) -> bool {
        self.has_lesson() || self.derived.tutorial.is_some()
    }

    pub(super) fn prefer_sandbox(&mut self) {
        if !self.is_guided() && !self.is_loading() && self.sandbox.is_wanted(&self.session) {
            self.set_members(SandboxMembers::Alone(3));
        }
    }

    /// Switches to the user's cluster or to standalone members. A sandbox of that size continues.
    pub(super) fn set_members(&mut self, selection: SandboxMembers) {
        self.documents.loader.take_if(|it| it.purpose.is_stashed);
        match selection {
            SandboxMembers::Cluster if !is_sandbox(&self.session) => {}
            SandboxMembers::Cluster if self.sandbox.stashed.is_some() => self.swap_with_stashed(),
            SandboxMembers::Cluster => {
                // The user opened a standalone etcd document and has no cluster yet.
                self.stash();
                let sandbox = self.sandbox.stashed.take();
                self.new_cluster(&NewCluster::default());
                self.sandbox.stashed = sandbox;
            }
            SandboxMembers::Alone(members) => {
                let members = members.clamp(1, SandboxMembers::MEMBERS_MAX);
                let displayed = sandbox::members(self.session.cluster().config());
                if let Some(loader) = &mut self.documents.loader {
                    loader.purpose.stash_result = true;
                } else if self.sandbox.stashed_members(&self.session) == Some(members) {
                    return self.swap_with_stashed();
                } else if displayed == Some(members) && !self.has_lesson() {
                    return;
                }
                self.switch_session(sandbox::new_session(members));
            }
        }
    }

    pub(super) fn act_in_tutorial(&mut self, action: TutorialAction) {
        if let TutorialAction::Rewind(_) = action {
            self.derived.walkthrough.chosen = None;
        }
        if action == TutorialAction::Close {
            self.derived.tutorial = None;
            return self.out.extend(Tutorial::removals());
        }
        // A tutorial outlives the sessions that it starts.
        let mut tutorial = self.derived.tutorial.take().unwrap_or_default();
        if let Some(session) = tutorial.act(action, playhead!(self), &mut self.derived.consent) {
            self.switch_session(session);
        }
        self.derived.deferred.append(&mut tutorial.take_deferred());
        self.refresh.request(Refresh::Due);
        self.derived.tutorial = Some(tutorial);
    }

    /// Moves to the cluster that `kind create cluster` has asked for, and goes on there.
    pub(super) fn follow_kind(&mut self) {
        self.derived.is_driven |= self.js_api.is_busy();
        if self.has_lesson() || self.derived.is_driven {
            return;
        }
        let Some(session) = self.session.on_wanted_cluster() else { return };
        let tutorial = self.derived.tutorial.take();
        let consent = std::mem::take(&mut self.derived.consent);
        let deferred = std::mem::take(&mut self.derived.deferred);
        self.switch_session(session);
        self.derived.tutorial = tutorial;
        self.derived.consent = consent;
        self.derived.deferred = deferred;
        self.work = Work::Play;
    }

    /// Runs one slice of a tutorial's set-up.
    pub(super) fn continue_setup(&mut self, mut tutorial: Box<Tutorial>) {
        if let Some(session) = tutorial.continue_setup() {
            self.switch_session(session);
            self.out.push(Change::Seed(self.seed()));
        }
        if !tutorial.is_setting_up() {
            tutorial.play_lab(playhead!(self));
            self.derived.deferred.append(&mut tutorial.take_deferred());
            self.refresh.request(Refresh::Due);
        }
        self.derived.tutorial = Some(tutorial);
    }

    pub(crate) fn handover(&mut self) -> Handover {
        let settings = vec![
            Intent::SetSpeed(self.speed),
            Intent::SetGrain(self.step_size),
            Intent::Motion(self.has_motion),
        ];
        self.documents.handover(self.seed(), settings)
    }

    /// Returns the changes that remove this engine's cluster from the page, and the intents that
    /// give another engine its view settings.
    pub(crate) fn stop(mut self) -> (Vec<Change>, Vec<Intent>) {
        // Queued removals are no longer in the picture.
        let mut removals = self.throttle.take_all();
        removals.extend(picture::diff(self.pictures.current(), &Picture::default()));
        let mut changes: Vec<Change> = self.derived.removals().collect();
        changes.extend([Change::Download(None), Change::Overview(None)]);
        changes.extend(self.pod_cards.reset());
        changes.extend(self.component.close());
        changes.extend([Change::Traffic(Default::default()), Change::Rollouts(Default::default())]);
        changes.push(Change::Requests(Default::default()));
        changes.extend(removals.into_iter().map(Change::Picture));
        changes.extend(self.console.removals().into_iter().map(Change::Console));
        changes.extend(self.presses.abandon());
        changes.extend(self.js_api.close(REPLACED).into_iter().map(Change::JsApi));
        let mut settings = vec![
            Intent::Stream(self.activity.query),
            Intent::Network(self.network.open),
            Intent::App(self.app.query),
            Intent::Rules(self.network.rules_of),
            Intent::Service(self.network.chosen),
            Intent::Fold(self.raft.skips_heartbeats),
            Intent::ShowRepeats(self.raft.shows_repeats),
            Intent::PlayBySteps(self.raft.plays_by_steps),
            Intent::Motion(self.has_motion),
            Intent::Overview(self.large_map.query),
        ];
        settings.extend(self.raft.is_open.then_some(Intent::Bench(true)));
        settings.extend(self.edited.map(|it| Intent::Check { file: it.name, text: it.text }));
        settings.extend(self.pod_cards.is_wanted.then_some(Intent::PodCards(true)));
        settings.extend(self.wants_duties.then_some(Intent::Duties(true)));
        settings.extend(self.pod_cards.wants_env.then_some(Intent::PodEnv(true)));
        (changes, settings)
    }
}
