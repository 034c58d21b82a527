//! What travelled in a step of a lesson with tasks, whose time runs on while the beats play.

use std::sync::Arc;

use orrery_cluster::{BranchId, Session};
use orrery_sim::SharedSort;
use orrery_terminal::RunState;
use orrery_view::Bilingual;
use orrery_view::beat::{Beat, BeatKind, Motion};
use orrery_view::subject::{Location, Part};
use orrery_view::walkthrough::Step;

use super::live::path;
use crate::names::id_of;
use crate::narrator::{Act, Action, Narrator, Outline};

/// Maximum number of the narrator's steps that are played.
const STEPS_MAX: usize = 6;

/// The learner in the place of a program.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Role {
    pub place: Part,
    /// Whether the step's commands are the learner's, and not the lesson's.
    pub is_acting: bool,
}

/// The motion of the step shown.
#[derive(Default)]
pub(crate) struct StepMotion {
    inputs: Option<Inputs>,
    motion: Arc<Motion>,
}

/// What a motion was made from.
#[derive(PartialEq)]
struct Inputs {
    branch: BranchId,
    since: u64,
    role: Option<Role>,
    /// The time of the latest act up to the moment shown, and the sum of the threads' versions.
    latest: (Option<orrery_sim::Time>, u64),
    /// The number of objects that the learner's watches have printed.
    watched: usize,
}

impl StepMotion {
    /// Returns what travelled from the position `since` on.
    pub(crate) fn update(
        &mut self,
        narrator: &Narrator,
        session: &Session,
        since: u64,
        role: Option<Role>,
    ) -> Arc<Motion> {
        let position = session.cluster().moment().position;
        let latest = narrator.latest_at(position).map(|(_, time)| time);
        let versions = narrator.threads().map(|it| it.version).sum();
        let watched = watched(session).count();
        let inputs =
            Inputs { branch: session.active(), since, role, latest: (latest, versions), watched };
        if self.inputs.as_ref() != Some(&inputs) {
            self.inputs = Some(inputs);
            let mut steps = steps(narrator, session, since, role);
            add_watch_events(&mut steps, session, role);
            steps.retain(|it| !it.beats.is_empty());
            self.motion = Arc::new(motion(&steps));
        }
        self.motion.clone()
    }
}

fn steps(narrator: &Narrator, session: &Session, since: u64, role: Option<Role>) -> Vec<Step> {
    let cluster = session.cluster();
    let position = cluster.moment().position;
    let mut steps: Vec<Step> = Vec::new();
    for thread in narrator.threads() {
        if thread.latest().is_some_and(|it| it.place.position <= since) {
            continue;
        }
        let outline = Outline::new(thread, position);
        let mut own = outline.steps(cluster, false);
        for (step, scene) in own.iter_mut().rev().zip(outline.scenes.iter().rev()) {
            if !is_seen(&scene.act) {
                step.beats.clear();
            }
            role.into_iter().for_each(|role| role.take_over(step, &scene.act));
        }
        steps.extend(own);
    }
    steps.retain(|it| since < it.position && it.position <= position && !it.beats.is_empty());
    steps.shared_sort_by_key(|it| it.position);
    steps.truncate(STEPS_MAX);
    steps
}

/// Returns whether the map draws what an act is about, or the learner did it.
fn is_seen(act: &Act) -> bool {
    let id = &act.object.id;
    let is_plumbing = matches!(id.kind.as_str(), "ConfigMap" | "ServiceAccount" | "Endpoints");
    act.is_by_user() || act.failover().is_some() || !id.is_system() && !is_plumbing
}

impl Role {
    /// Moves a step to the learner's place if it is their job, and does not only make work for it.
    /// The other controllers of that process are left out, since they would seem to be the learner.
    fn take_over(self, step: &mut Step, act: &Act) {
        step.beats.retain(|it| it.kind == BeatKind::Missed || !self.is_at(it));
        let is_job = match self.place {
            Part::Scheduler => matches!(act.action, Action::Scheduled(_)),
            _ => self.is_acting && matches!(act.object.id.kind.as_str(), "Pod" | "EndpointSlice"),
        };
        if is_job && act.is_by_user() {
            step.beats.iter_mut().for_each(|it| it.program = self.location());
        }
    }

    fn location(self) -> Location {
        Location::part("", self.place)
    }

    fn is_at(self, beat: &Beat) -> bool {
        matches!(beat.program, Location::Part(_, part) if part == self.place)
    }
}

/// Returns the objects that a command which still runs, such as `kubectl get --watch`, has printed.
fn watched(session: &Session) -> impl Iterator<Item = &orrery_api::Object> {
    let runs = session.cluster().terminal().runs().newest_first();
    let running = runs.filter(|it| it.state == RunState::Running);
    running.flat_map(|it| it.results.reads()).filter(|it| it.command == "get").map(|it| &it.object)
}

/// Adds the events of the learner's own watch. In a program's place, they miss nothing then.
fn add_watch_events(steps: &mut [Step], session: &Session, role: Option<Role>) {
    let is_watched = |beat: &Beat| watched(session).any(|it| beat.row == Some(id_of(it)));
    let is_received = |beat: &Beat| role.is_some_and(|it| it.is_at(beat)) && is_watched(beat);
    let program = role.map_or(Location::Terminal, Role::location);
    for step in steps {
        let write = step.beats.iter().rfind(|it| it.kind == BeatKind::Write && is_watched(it));
        let event =
            write.map(|it| Beat { kind: BeatKind::Watch, program: program.clone(), ..it.clone() });
        step.beats.retain(|it| it.kind != BeatKind::Missed || !is_received(it));
        step.beats.extend(event);
    }
}

/// Returns the beats to play, and then the numbered path with its watch events and its reasons.
fn motion(steps: &[Step]) -> Motion {
    let beats = || steps.iter().flat_map(|it| &it.beats);
    let events = beats().filter(|it| it.kind == BeatKind::Watch);
    let events = events.map(|it| Beat { label: Bilingual::default(), ..it.clone() });
    let reasons = beats().filter(|it| matches!(it.kind, BeatKind::Conclusion | BeatKind::Refused));
    let path = path(steps);
    Motion {
        queue: beats().map(|it| Beat { is_repeat: true, ..it.clone() }).collect(),
        done: events.chain(reasons.cloned()).collect(),
        key: path.last().map(|(number, _)| *number),
        path,
        ..Motion::default()
    }
}
