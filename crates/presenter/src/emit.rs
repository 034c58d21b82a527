//! The view changes of one frame: which views are updated, and in which order.

use orrery_protocol::host::Change;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, Speed, StepSize};
use orrery_view::flight::StepView;
use orrery_view::picture::PictureChange;

use super::context::context;
use super::overview::LargeMap;
use super::presenter::{Presenter, UpdateSlot};
use super::raft::steps::{self as raft_steps, RaftStep};
use super::work::Work;
use super::{branches, flight, steps};

/// Number of frames between updates of message positions, on frames that no `UpdateSlot` uses. The
/// page animates messages in between.
const FLIGHT_UPDATE_FRAMES: u64 = 3;

impl Presenter {
    /// Emits the view changes since the last frame.
    pub(super) fn emit_changes(&mut self) {
        let step = self.current_step();
        let playing = self.work == Work::Play;
        self.emit_picture();
        self.pod_details.emit(context!(self), &mut self.out);
        if self.is_due(UpdateSlot::Stored) && self.work != Work::Boot {
            self.derived.stored.hide_causes(self.hides_causes());
            self.derived.stored.update(&self.session, &self.pictures, &self.console, &mut self.out);
        }
        let cluster = self.session.cluster();
        if self.is_full_update() || self.frame % FLIGHT_UPDATE_FRAMES == 1 {
            let flights = if self.pictures.loads().is_some() {
                // The large map draws no messages.
                Vec::new()
            } else if playing {
                flight::while_playing(cluster, self.session.timeline(), self.speed)
            } else {
                flight::while_paused(cluster)
            };
            let flights = match &step {
                Some(step) => self.step_flights(step, flights),
                None => flights,
            };
            self.out.push(Change::Flights(flights));
        }
        // In the Raft view, a step's sentence stays until the next step is found.
        if self.is_due(UpdateSlot::Step) && !(self.sandbox.open && self.work.is_step()) {
            // The Raft view describes single events even between the steps of a lesson.
            let by_events = self.sandbox.open && self.step_size != StepSize::Walkthrough;
            let update = step.as_ref().filter(|_| !by_events).map(Self::step_highlights);
            self.out.push(Change::Step(update.unwrap_or_else(|| self.step_view())));
        }
        if self.is_due(UpdateSlot::Clock) {
            self.out.push(Change::Clock(self.clock()));
        }
        self.out.extend(self.console.update_editing(&self.session));
        self.derived.history.update(&self.session);
        if self.is_due(UpdateSlot::Lanes) {
            let mut lanes = self.derived.history.view(&self.session);
            // A replay covers the time of the previous branch with failures of its own.
            if self.derived.replays.iter().any(|it| it.branch == self.session.active()) {
                std::sync::Arc::make_mut(&mut lanes).ghost = None;
            }
            self.out.push(Change::Lanes(self.pod_details.mark(lanes)));
        }
        if self.derived.branches != self.session.branches().len() {
            self.derived.branches = self.session.branches().len();
            self.out.push(Change::Branches(branches::all(&self.session, &self.derived.replays)));
        }
        if let Some(file) = self.edited.as_ref().filter(|_| self.derived.replay.is_none()) {
            self.derived.reviewer.recheck(context!(self), file, &mut self.out);
        }
        self.out.extend(self.derived.applied.update(&self.session));
        self.emit_sandbox();
        if self.network.open && self.is_due(UpdateSlot::Network) {
            let hides_causes = self.hides_causes();
            let inspector = &mut self.derived.inspector;
            let picture = self.pictures.current();
            let view = self.network.update(&self.session, picture, inspector, hides_causes);
            self.out.push(Change::Network(view.into()));
        }
        self.emit_traffic();
        self.emit_app();
        self.inspect();
    }

    /// Notifies the page if the wanted download has changed.
    pub(super) fn emit_download(&mut self) {
        let wanted = self.wanted_download();
        if wanted != self.download {
            self.download.clone_from(&wanted);
            self.out.push(Change::Download(wanted));
        }
    }

    fn emit_picture(&mut self) {
        if LargeMap::is_picture_due(context!(self), self.speed) {
            // Even a sample includes the open node and the selected object.
            let selected = self.derived.inspector.selected().and_then(|it| it.object());
            self.pictures.focus(self.large_map.query.node.clone(), selected.cloned());
            self.throttle.add(self.pictures.update(self.session.cluster()));
            self.large_map.emit(context!(self), selected, &mut self.out);
            if self.session.is_at_head() {
                self.derived.history.sample_ready_pods(&self.session, &self.pictures);
            }
        }
        let update = match self.is_full_update() {
            true => self.throttle.take_all(),
            false => self.throttle.take_batch(),
        };
        let is_status = |it: &PictureChange| match it {
            PictureChange::Object(_) | PictureChange::Worker(_) => true,
            // No workload reports the status of a bare pod.
            PictureChange::Pod(pod) => pod.controller.is_none(),
            _ => false,
        };
        let is_stale = self.needs_full_update || update.iter().any(is_status);
        if self.pictures.loads().is_none() && is_stale {
            self.panels.forget_diagnoses();
        }
        self.out.extend(update.into_iter().map(Change::Picture));
    }

    fn emit_sandbox(&mut self) {
        if self.sandbox.open {
            let running = (self.work == Work::Play).then_some(self.speed);
            self.out.push(Change::Raft(self.sandbox.update(&self.session, running).into()));
        }
    }

    /// Notes whether an intent goes to one event, or merely lets time pass.
    pub(super) fn follow_caption(&mut self, intent: &Intent) {
        let moves = matches!(intent, Intent::Play | Intent::Seek(_) | Intent::SkipAhead(_));
        self.derived.folds_repeats &= !moves && !intent.is_command();
        match intent {
            Intent::Step { .. } | Intent::Seek(SeekTo::Position(_)) => {
                self.derived.is_at_event = true
            }
            Intent::Play | Intent::Seek(_) | Intent::SkipAhead(_) => {
                self.derived.is_at_event = false
            }
            _ => self.derived.is_at_event &= !intent.is_command(),
        }
    }

    fn step_view(&self) -> StepView {
        let mut step = self.last_step();
        if !self.sandbox.open || self.work == Work::Boot {
            return step;
        }
        // Explaining an event replays it, which takes a large cluster too long.
        let explained = match self.work {
            Work::Idle if step.deed.is_some() && self.pictures.loads().is_some() => None,
            Work::Idle if step != StepView::default() => {
                raft_steps::explain_last(&self.session, self.derived.folds_repeats)
            }
            _ => Some(raft_steps::leadership(self.session.cluster())),
        };
        step.deed = explained.map(RaftStep::into_event).or(step.deed);
        step
    }

    fn last_step(&self) -> StepView {
        let (session, records) = (&self.session, self.session.timeline());
        match (self.derived.step_from, self.work) {
            (None, Work::Idle) if self.derived.player.is_some() && !self.sandbox.open => self
                .derived
                .player
                .as_ref()
                .map(|player| player.highlights(super::document::parse_subject))
                .unwrap_or_default(),
            (Some(from), _) => steps::step(from, self.step_size, records, session.cluster()),
            (None, Work::Play) if self.speed <= Speed::REAL => {
                steps::latest(records, session.cluster())
            }
            (None, Work::Play | Work::Boot) => StepView::default(),
            // The last boot event is not a step that the user took.
            (None, Work::Idle) if session.is_at_head() && session.commands().is_empty() => {
                StepView::default()
            }
            (None, _) if !self.derived.is_at_event && !self.sandbox.open => {
                steps::latest(records, session.cluster())
            }
            (None, _) => steps::last(records, session.cluster()),
        }
    }
}
