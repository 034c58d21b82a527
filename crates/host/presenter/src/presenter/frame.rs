//! One frame: which feature gets each slice of work, and which views are then updated.

use orrery_protocol::host::{Change, Notice, Slice};
use orrery_sim::Duration;
use orrery_view::clock::{BranchId, ClockView, StepSize};
use orrery_view::flight::StepView;
use orrery_view::picture::PictureChange;
use orrery_view::walkthrough::{StepContent, current_step};

use super::Presenter;
use crate::console::Hints;
use crate::context::{Refresh, UPDATE_CYCLE, UpdateSlot, context};
use crate::document::parse_subject;
use crate::map::overview::LargeMap;
use crate::names::instant;
use crate::playhead::playhead;
use crate::raft::playback::Due;
use crate::traffic::drawn_stream;
use crate::walkthrough::ShownStep;
use crate::work::Work;
use crate::{branches, flight};

/// Number of frames between updates of message positions, on frames that no `UpdateSlot` uses. The
/// page animates messages in between.
const FLIGHT_UPDATE_FRAMES: u64 = 3;

impl Presenter {
    pub(super) fn run_slice(&mut self, budget: Duration) -> Slice {
        if self.memory.has_grown() {
            self.documents.cancel(&mut self.out);
            self.work = Work::Idle;
            self.refresh.request(Refresh::Due);
            self.out.push(Change::Notice(Notice::MemoryIsLow));
        }
        if let Some(slice) = self.prepare() {
            return slice;
        }
        self.follow_kind();
        if self.wanted_download().is_some() {
            return Slice { simulated: budget, ..Slice::default() };
        }
        let before = (self.work, self.session.cluster().moment());
        let slice = self
            .serve_js_api()
            .or_else(|| {
                let tutorial = self.derived.tutorial.as_mut()?;
                tutorial.run(budget, playhead!(self), &mut self.derived.consent)
            })
            .or_else(|| self.player().run_playback(budget))
            .or_else(|| self.walkthrough().advance(budget))
            .or_else(|| self.wait_for_answer(budget))
            .or_else(|| self.play_raft_steps(budget))
            .unwrap_or_else(|| playhead!(self).run_slice(budget));
        self.js_api.update_watches(&self.session);
        let seeks = self.send_deferred()
            | self.js_api.is_busy()
            | self.derived.compare.catch_up(context!(self))
            | self.examine_failure()
            | self.panels.try_remedies(&|name| self.documents.library.named(name))
            | self.player().evaluate_task();
        let is_narrating = self.narrate();
        let worked = before != (self.work, self.session.cluster().moment());
        if worked || is_narrating {
            self.refresh.request(if before.0 == self.work { Refresh::Due } else { Refresh::All });
        }
        // A slice's results are read in the next frame and emitted over several more.
        let is_behind = self.activity.is_behind(&self.session) || self.console.is_behind();
        let reads = worked || is_narrating || is_behind;
        Slice { busy: slice.busy || seeks, is_catching_up: reads, ..slice }
    }

    /// Works on a request of the JavaScript API; `None` if there is none, or a boot, a step or a
    /// seek must end first.
    fn serve_js_api(&mut self) -> Option<Slice> {
        if !self.js_api.is_busy() || !matches!(self.work, Work::Idle | Work::Play) {
            return None;
        }
        self.js_api.run_slice(&mut self.session);
        self.derived.stepping.from = None;
        self.refresh.request(if self.js_api.is_busy() { Refresh::Due } else { Refresh::All });
        Some(Slice { busy: true, ..Slice::default() })
    }

    /// Runs a slice of the work that time waits for, if there is any.
    fn prepare(&mut self) -> Option<Slice> {
        let busy = Slice { busy: true, ..Slice::default() };
        if let Some(loader) = &self.documents.loader {
            // The learner reads the lesson's text meanwhile, so long frames delay nothing.
            let is_loading = loader.lesson.is_some();
            let document = self.documents.run(&mut self.out);
            // Only the progress changes until loading ends.
            if !self.is_loading() {
                self.refresh.request(Refresh::Due);
            }
            document.into_iter().for_each(|document| self.finish_load(document));
            return Some(Slice { is_loading, ..busy });
        }
        if self.derived.replays.running.is_some() {
            if self.derived.replays.run(playhead!(self)) {
                // The page gets the branches again, with the name of the fix.
                self.derived.branches = 0;
            }
            return Some(busy);
        }
        if let Some(tutorial) = self.derived.tutorial.take_if(|it| it.is_setting_up()) {
            self.continue_setup(tutorial);
            return Some(busy);
        }
        self.walkthrough().continue_story().then_some(Slice { is_loading: true, ..busy })
    }

    /// Plays by steps instead of in real time where that applies. A lesson with tasks, a tutorial
    /// and a walkthrough keep their own pace.
    pub(super) fn choose_raft_pace(&mut self) {
        let applies = self.raft.is_open
            && self.raft.plays_by_steps
            && self.step_size != StepSize::Walkthrough
            && self.derived.interactive().is_none()
            && self.derived.tutorial.is_none();
        self.derived.raft_playback.take_over(applies, &mut self.work);
    }

    /// Lets `budget` pass without simulating, while a member's request waits for the user.
    fn wait_for_answer(&self, budget: Duration) -> Option<Slice> {
        let is_at_play = self.work == Work::Play && self.session.is_at_head();
        let is_waiting = is_at_play && crate::raft::manual::awaits_answer(self.session.cluster());
        is_waiting.then(|| Slice { simulated: budget, ..Slice::default() })
    }

    /// Plays by steps for `budget`; `None` if that is off, or other work is under way.
    fn play_raft_steps(&mut self, budget: Duration) -> Option<Slice> {
        self.choose_raft_pace();
        if self.work != Work::Idle {
            return None;
        }
        if self.derived.raft_playback.needs_sentence() {
            let event = self.step_view().deed;
            self.derived.raft_playback.fit(event.as_ref(), self.session.cluster());
        }
        let (due, simulated) =
            self.derived.raft_playback.advance(budget, self.session.cluster())?;
        match due {
            Due::Wait => {}
            Due::Step => self.step(self.step_size, false),
            Due::End => self.refresh.request(Refresh::Due),
        }
        Some(Slice { simulated, busy: self.work.is_step(), ..Slice::default() })
    }

    fn examine_failure(&mut self) -> bool {
        let selected = self.derived.inspector.selected();
        let is_working = self.derived.failure.examine(context!(self), selected, &mut self.out);
        if is_working.is_none() {
            self.select(None);
        }
        is_working != Some(false)
    }

    /// Tells the player of the moment that is shown. A seek passes other steps on its way.
    fn update_player(&mut self) {
        let is_due = self.refresh != Refresh::None && !self.session.is_seeking();
        let Some(player) = self.derived.player.as_mut().filter(|_| is_due) else { return };
        if let Some(steps) = self.derived.walkthrough.lesson_steps(&self.session) {
            let cursor = self.derived.walkthrough.cursor(&self.session);
            player.follow_reader(current_step(&steps, cursor).unwrap_or(0));
        }
        player.follow_fields(&self.session);
    }

    /// Returns the view changes since the last frame.
    pub(super) fn end_frame(&mut self) -> Vec<Change> {
        self.frame += 1;
        self.update_player();
        let player = self.derived.player.as_mut().and_then(|player| player.take_view());
        if let Some(view) = &player {
            self.pod_cards.follow_step(context!(self), &view.step.focus.zoom);
        }
        let dirty = self.refresh != Refresh::None;
        if dirty {
            self.emit_changes();
        } else if self.is_loading() {
            self.out.push(Change::Clock(self.clock()));
        }
        if dirty || self.console.is_behind() {
            let hints = match self.derived.interactive() {
                Some(player) if player.is_exam() => Hints::None,
                Some(_) => Hints::Slips,
                None if self.panels.lists_needs => Hints::Unlisted,
                None => Hints::All,
            };
            let console = self.console.update(&self.session, hints);
            self.out.extend(console.into_iter().map(Change::Console));
        }
        let cx = context!(self);
        let has_story = self.derived.walkthrough.story.is_some();
        // A story only visits the past, so the blocks keep their output.
        if let Some(tutorial) = self.derived.tutorial.as_mut().filter(|_| dirty && !has_story) {
            tutorial.emit(cx, &self.derived.history, &mut self.out);
        }
        self.presses.report(cx, has_story, self.raft.is_open, &mut self.out);
        let read = self.activity.is_behind(&self.session);
        if read {
            self.activity.update(&self.session);
        }
        if (dirty || read) && self.is_due(UpdateSlot::Activity) {
            self.out.push(Change::Stream(self.activity.window(&self.session)));
        }
        self.out.extend(player.map(|view| Change::Player(Some(view.into()))));
        self.derived.compare.emit(cx, &mut self.out);
        let download = self.wanted_download();
        if download != self.download {
            self.download.clone_from(&download);
            self.out.push(Change::Download(download));
        }
        self.out.extend(self.documents.update());
        self.out.extend(self.js_api.take_replies().into_iter().map(Change::JsApi));
        self.refresh = Refresh::None;
        std::mem::take(&mut self.out)
    }

    fn emit_changes(&mut self) {
        let step = self.walkthrough().shown();
        self.emit_story();
        self.emit_picture();
        if self.is_due(UpdateSlot::Caption) {
            self.narrate();
            self.derived.live.update(&self.session);
        }
        let cx = context!(self);
        self.pod_cards.emit(cx, &mut self.out);
        self.emit_component(step.as_ref());
        if self.is_due(UpdateSlot::Stored) && self.work != Work::Boot {
            self.derived.stored.hide_causes(self.hides_causes());
            self.derived.stored.update(&self.session, &self.pictures, &self.console, &mut self.out);
        }
        self.emit_step(step.as_ref());
        self.emit_masters();
        let cx = context!(self);
        let cluster = self.session.cluster();
        if self.is_due(UpdateSlot::Clock) {
            self.out.push(Change::Clock(self.clock()));
        }
        self.out.extend(self.console.update_editing(&self.session));
        self.derived.history.update(&self.session);
        if self.is_due(UpdateSlot::Lanes) {
            let mut replays = self.derived.replays.results.iter();
            let is_replay = replays.any(|it| it.branch == self.session.active());
            let lanes = self.derived.history.view(&self.session, is_replay);
            self.out.push(Change::Lanes(self.pod_cards.mark(lanes)));
        }
        if self.derived.branches != self.session.branches().len() {
            self.derived.branches = self.session.branches().len();
            let branches = branches::all(&self.session, &self.derived.replays.results);
            self.out.push(Change::Branches(branches));
        }
        // A replay passes through times at which the application did not exist.
        let is_replaying = self.derived.replays.running.is_some();
        if let Some(file) = self.edited.as_ref().filter(|_| !is_replaying) {
            self.derived.reviewer.recheck(cx, file, &mut self.out);
        }
        self.out.extend(self.derived.applied.update(&self.session));
        let has_lesson = self.has_lesson();
        if self.raft.is_open {
            let raft = self.derived.raft.update(cx, self.raft, has_lesson);
            self.out.push(Change::Raft(raft.into()));
        }
        if self.network.open && self.is_due(UpdateSlot::Network) {
            self.derived.told.network = self.network.update(cx, &mut self.derived.inspector).into();
            self.out.push(Change::Network(self.derived.told.network.clone()));
        }
        let stream = drawn_stream(cluster, self.derived.interactive());
        let has_old_rates = self.traffic.emit(cx, stream, &mut self.out);
        if !is_replaying {
            self.app.emit(cx, stream, has_old_rates, has_lesson, &mut self.out);
        }
        self.inspect();
        if self.is_due(UpdateSlot::Caption) {
            self.emit_telling(step.as_ref());
        }
    }

    /// Emits the messages in flight, and what the last step has changed.
    fn emit_step(&mut self, shown: Option<&ShownStep>) {
        let is_narrated = shown.is_some_and(|it| matches!(it.step.content, StepContent::Lesson(_)));
        if context!(self).is_full_update() || self.frame % FLIGHT_UPDATE_FRAMES == 1 {
            // The large map draws no messages, and unrelated ones would distract from a step.
            let has_step = shown.is_some() || self.has_step_path();
            let is_hidden = self.pictures.loads().is_some() || has_step && !self.raft.is_open;
            self.out.push(Change::Flights(match self.work {
                _ if is_hidden => Vec::new(),
                Work::Play => flight::while_playing(&self.session, self.speed),
                _ => flight::while_paused(self.session.cluster()),
            }));
        }
        // In the Raft view, a step's sentence stays until the next step is found.
        if self.is_due(UpdateSlot::Step) && !(self.raft.is_open && self.work.is_step()) {
            // The Raft view describes single events even between the steps of a lesson.
            let by_events = self.raft.is_open && self.step_size != StepSize::Walkthrough;
            let mut update = match (shown, &self.derived.player) {
                _ if by_events => self.step_view(),
                (_, Some(player)) if is_narrated => player.highlights(parse_subject),
                (Some(shown), _) => shown.highlights(),
                (None, _) => self.step_view(),
            };
            self.derived.told.event.clone_from(&update);
            if update.changed.is_empty() {
                self.mark_fresh(&mut update);
            }
            self.out.push(Change::Step(update));
        }
    }

    fn emit_component(&mut self, step: Option<&ShownStep>) {
        let of_story = step.and_then(|it| it.step.story()?.objects.first()).cloned();
        let of_lesson = || {
            let shown = self.derived.player.as_ref()?.highlights(parse_subject).changed;
            shown.first()?.object().cloned()
        };
        let selected = || self.derived.inspector.selected()?.object().cloned();
        let about = self.component.is_open().then(|| of_story.or_else(of_lesson).or_else(selected));
        let before = self.derived.player.as_ref().and_then(|it| it.commands_before());
        self.out.extend(self.component.update(context!(self), about.flatten().as_ref(), before));
    }

    fn emit_masters(&mut self) {
        if self.is_due(UpdateSlot::Masters) {
            let cx = context!(self);
            self.derived.masters.emit(cx, self.derived.walkthrough.entry(), &mut self.out);
            if self.wants_duties {
                self.derived.masters.emit_duties(cx, &mut self.out);
            }
        }
    }

    fn emit_picture(&mut self) {
        if LargeMap::is_picture_due(context!(self)) {
            // Even a sample includes the open node and the selected object.
            let selected = self.derived.inspector.selected().and_then(|it| it.object());
            self.pictures.focus(self.large_map.query.node.clone(), selected.cloned());
            self.throttle.add(self.pictures.update(self.session.cluster()));
            self.large_map.emit(context!(self), selected, &mut self.out);
            if self.session.is_at_head() {
                self.derived.history.sample_ready_pods(&self.session, &self.pictures);
            }
        }
        let update = match context!(self).is_full_update() {
            true => self.throttle.take_all(),
            false => self.throttle.take_batch(),
        };
        let is_status = |it: &PictureChange| match it {
            PictureChange::Object(_) | PictureChange::Worker(_) => true,
            // No workload reports the status of a bare pod.
            PictureChange::Pod(pod) => pod.controller.is_none(),
            _ => false,
        };
        let is_stale = self.refresh == Refresh::All || update.iter().any(is_status);
        if self.pictures.loads().is_none() && is_stale {
            self.panels.forget_diagnoses();
            // The page reads its panels at each tick, and they must count what the map counts.
            let is_count =
                |it: &PictureChange| matches!(it, PictureChange::Object(it) if it.ready.is_some());
            if update.iter().any(is_count) {
                self.out.push(Change::Clock(self.clock()));
            }
        }
        self.out.extend(update.into_iter().map(Change::Picture));
    }

    pub(super) fn inspect(&mut self) {
        self.derived.inspector.is_in_challenge = self.hides_causes();
        let view =
            self.derived.inspector.update(&self.session, &self.pictures, &self.derived.history);
        self.out.extend(view.map(Change::Inspector));
        if self.is_due(UpdateSlot::Clock) {
            let summary =
                self.derived.inspector.update_summary(self.session.cluster(), &self.pictures);
            self.out.extend(summary.map(Change::Summary));
        }
    }

    /// Returns the caption and the highlights outside a walkthrough.
    fn step_view(&self) -> StepView {
        let stepping = &self.derived.stepping;
        match self.derived.interactive() {
            Some(player)
                if stepping.from.is_none() && self.work == Work::Idle && !self.raft.is_open =>
            {
                player.highlights(parse_subject)
            }
            _ => stepping.view(context!(self), self.step_size, self.raft.is_open),
        }
    }

    pub(crate) fn clock(&self) -> ClockView {
        let cluster = self.session.cluster();
        let here = cluster.moment();
        let head = self.session.head();
        ClockView {
            position: here.position,
            position_end: head.position,
            step: self.derived.walkthrough.chosen,
            time: instant(cluster, here.time),
            time_end: instant(cluster, head.time),
            playing: self.is_running(),
            speed: self.speed,
            grain: self.step_size,
            branch: BranchId(self.session.active() as u32),
            seeking_percent: match (&self.documents.loader, &self.derived.replays.running) {
                (Some(loader), _) => Some(loader.percent()),
                (_, Some(replay)) => Some(replay.percent(here.time)),
                _ => self.work.percent(&self.session),
            },
            booting: self.work == Work::Boot
                || self.derived.tutorial.as_ref().is_some_and(|it| it.is_setting_up()),
        }
    }

    /// Returns whether this frame updates the view of `slot`.
    fn is_due(&self, slot: UpdateSlot) -> bool {
        context!(self).is_full_update() || self.frame % UPDATE_CYCLE == slot as u64
    }
}
