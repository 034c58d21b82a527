//! Emits what the page tells: the open story, what has just happened, its motion, and the caption.

use std::sync::Arc;

use orrery_protocol::host::Change;
use orrery_view::beat::Motion;
use orrery_view::caption::Caption;
use orrery_view::flight::StepView;
use orrery_view::network::NetworkView;
use orrery_view::story::{Narration, StoryView};
use orrery_view::subject::Subject;

use super::Presenter;
use crate::caption::Situation;
use crate::context::context;
use crate::raft::sandbox::is_sandbox;
use crate::story::exercise::Role;
use crate::story::live::Latest;
use crate::walkthrough::ShownStep;
use crate::work::Work;

/// The views that the page has.
#[derive(Default)]
pub(crate) struct Told {
    story: Option<Arc<StoryView>>,
    narration: Option<Arc<Narration>>,
    motion: Arc<Motion>,
    caption: Arc<Caption>,
    /// These two only go into the caption.
    pub event: StepView,
    pub network: Arc<NetworkView>,
}

impl Told {
    /// Returns the changes that remove them. The next session sends its own caption.
    pub(super) fn removals(self) -> impl Iterator<Item = Change> {
        let removals = [
            self.story.map(|_| Change::Story(None)),
            self.narration.map(|_| Change::Narration(None)),
            (*self.motion != Motion::default()).then(|| Change::Motion(Arc::default())),
        ];
        removals.into_iter().flatten()
    }
}

/// Stores a view, and emits it if it is new.
fn emit<T: PartialEq + Clone>(
    sent: &mut T,
    view: T,
    change: fn(T) -> Change,
    out: &mut Vec<Change>,
) {
    if *sent != view {
        sent.clone_from(&view);
        out.push(change(view));
    }
}

impl Presenter {
    /// Returns whether a drill or a challenge is open, whose cause no story may name.
    pub(super) fn has_puzzle(&self) -> bool {
        self.hides_causes() || orrery_diagnosis::is_drill_unsolved(self.session.cluster())
    }

    /// Lets the narrator read some new records. Returns whether more are waiting.
    ///
    /// A narrated lesson has its beats already, and a large cluster's caption its counts.
    pub(super) fn narrate(&mut self) -> bool {
        let since = self.step_since();
        let is_silent = self.work == Work::Boot
            || self.has_lesson() && since.is_none()
            || self.pictures.loads().is_some()
            || is_sandbox(&self.session);
        if is_silent {
            self.derived.live.stop();
            return false;
        }
        if self.session.is_seeking() {
            return false;
        }
        since.into_iter().for_each(|since| self.derived.live.include_step(&self.session, since));
        self.derived.live.read(&self.session)
    }

    /// Returns the position from which a lesson with tasks shows what travelled.
    fn step_since(&self) -> Option<u64> {
        self.derived.interactive().filter(|_| !self.has_puzzle())?.told_since(&self.session)
    }

    fn step_motion(&mut self) -> Option<Arc<Motion>> {
        let since = self.step_since().filter(|_| !self.raft.is_open)?;
        let player = self.derived.interactive()?;
        let is_acting = player.watched_since().is_none();
        let role = player.replaced_program().map(|place| Role { place, is_acting });
        Some(self.derived.live.step_motion(&self.session, since, role))
    }

    /// Returns whether a lesson's step has drawn its path, which messages in flight would cover.
    pub(super) fn has_step_path(&self) -> bool {
        !self.derived.told.motion.queue.is_empty()
    }

    pub(super) fn emit_story(&mut self) {
        let view = self.walkthrough().view().filter(|it| !it.steps.is_empty());
        emit(&mut self.derived.told.story, view, Change::Story, &mut self.out);
    }

    /// Returns what has just happened, unless steps or a drill leave no room for it.
    fn latest(&self) -> Option<&Latest> {
        let is_free = self.derived.told.story.is_none() && !self.raft.is_open;
        let latest = self.derived.live.latest().filter(|_| is_free && !self.has_puzzle())?;
        if !self.has_lesson() {
            return Some(latest);
        }
        // A failure could be the answer to a task, and other objects would be beside the point.
        let key = latest.narration.key.and_then(|at| latest.narration.steps.get(at)?.story());
        let is_of_pods = key?.objects.first().is_some_and(|it| it.kind == "Pod" && !it.is_system());
        (latest.begin >= self.step_since()? && is_of_pods && latest.failure.is_none())
            .then_some(latest)
    }

    /// Adds what the map marks while it lights the path of what has just happened: the pods that
    /// have changed, and the actor whom the caption names.
    pub(super) fn mark_fresh(&self, view: &mut StepView) {
        let Some(narration) = self.fresh().map(|it| &it.narration) else { return };
        let contents = narration.steps.iter().filter_map(|step| step.story());
        let pods = contents.filter_map(|it| it.objects.first()).filter(|it| it.kind == "Pod");
        for pod in pods.map(|id| Subject::Object(id.clone())) {
            view.changed.extend((!view.changed.contains(&pod)).then_some(pod));
        }
        let key = narration.key.and_then(|at| narration.steps.get(at));
        view.parts.extend(key.and_then(|step| step.locations.first()).cloned());
    }

    fn fresh(&self) -> Option<&Latest> {
        let now = self.session.cluster().now();
        let is_stepping = !self.derived.told.event.parts.is_empty();
        // A lesson's step chooses its own highlights.
        let latest = self.latest().filter(|_| !self.has_lesson());
        latest.filter(|it| it.is_fresh(now) && !is_stepping && !self.has_played(it))
    }

    fn has_played(&self, latest: &Latest) -> bool {
        self.derived.live.played.as_ref() == Some(&latest.narration.subject)
    }

    /// Emits what has just happened, the motion and the caption.
    pub(super) fn emit_telling(&mut self, step: Option<&ShownStep>) {
        // A moment on the way of a seek is nothing to speak of.
        if self.session.is_seeking() {
            return;
        }
        let listed = self.latest().filter(|it| !self.has_played(it) && !self.has_lesson());
        let narration = listed.map(|it| it.narration.clone());
        let of_lesson = step.is_none().then(|| self.step_motion()).flatten();
        let path = || self.fresh().map(Latest::path).unwrap_or_default();
        let motion =
            of_lesson.unwrap_or_else(|| Arc::new(step.map_or_else(path, ShownStep::motion)));
        let caption = Arc::new(self.caption(step));
        if !motion.queue.is_empty() && !self.has_step_path() {
            self.out.push(Change::Flights(Vec::new()));
        }
        let told = &mut self.derived.told;
        emit(&mut told.narration, narration, Change::Narration, &mut self.out);
        emit(&mut told.motion, motion, Change::Motion, &mut self.out);
        emit(&mut told.caption, caption, Change::Caption, &mut self.out);
    }

    fn caption(&mut self, step: Option<&ShownStep>) -> Caption {
        if let Some(caption) = self.situation(step).chosen() {
            return caption;
        }
        let is_diagnosed = !self.has_lesson() && self.pictures.loads().is_none();
        let running = (self.work == Work::Play).then_some(self.frame);
        let problem = is_diagnosed.then(|| self.panels.worst_problem(&self.session, running));
        self.situation(step).of_cluster(problem.flatten().as_ref())
    }

    fn situation<'a>(&'a self, step: Option<&'a ShownStep>) -> Situation<'a> {
        let cx = context!(self);
        let latest = self.latest();
        Situation {
            cx,
            step,
            event: &self.derived.told.event,
            is_in_raft: self.raft.is_open,
            has_lesson: self.has_lesson(),
            hides_faults: cx.poses_task || self.has_puzzle(),
            app: self.app.shown(),
            network: self.network.open.then_some(&self.derived.told.network),
            overview: self.large_map.shown(),
            rollouts: self.traffic.rollouts(),
            markers: self.derived.history.markers(&self.session),
            command: self.derived.stored.command.as_deref(),
            latest,
            has_played: latest.is_some_and(|it| self.has_played(it)),
        }
    }
}
