//! What has just happened, while time runs on: the narrator reads the session itself.

use std::collections::BTreeSet;
use std::sync::Arc;

use orrery_api::{Resource, Timestamp};
use orrery_cluster::{Cluster, Session};
use orrery_diagnosis::ObjectRef;
use orrery_i18n::{Bilingual, in_each};
use orrery_sim::{Duration, RecordId, Time};
use orrery_tutorial::runner::own_purpose;
use orrery_view::beat::{Beat, BeatKind, Motion};
use orrery_view::story::{Narration, Sentence};
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::walkthrough::Step;

use super::exercise::{Role, StepMotion};
use crate::lookup::all_served;
use crate::names::{addon_name, id_of_ref, instant, is_addon_workload};
use crate::narrator::{self, Action, Narrator, Outline, Root};

/// The time for which the map lights the path of what has happened.
pub(crate) const FRESH: Duration = Duration::from_secs(10);
/// Maximum number of records that are read at once.
const READ_MAX: u64 = 2000;
/// The number of unread records from which the narrator skips them.
const BACKLOG_MAX: u64 = 400_000;
/// The age up to which the last command is told in a session or a branch that is new to the page.
const CATCH_UP: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(crate) struct Live {
    narrator: Option<Narrator>,
    latest: Option<Latest>,
    /// The story that has played unasked, and need not be told again.
    pub played: Option<Subject>,
    step_motion: StepMotion,
}

/// The latest story at the moment shown.
pub(crate) struct Latest {
    /// What it was made from: the thread's first record and version, and the position if that is
    /// before the thread's end.
    inputs: (RecordId, u64, Option<u64>),
    pub narration: Arc<Narration>,
    /// How it began, and what says most about the rest.
    pub headline: Bilingual<[Sentence; 2]>,
    /// The sentence of a failure that it has not got past.
    pub failure: Option<Bilingual<Sentence>>,
    /// The pod whose failure that is. Another story may have fixed or replaced it.
    pub failed_pod: Option<FailedPod>,
    /// The add-ons that it installs, if it tells of nothing else.
    pub addons: Vec<String>,
    /// Whether its workload had no ready pod when it began.
    pub began_short: bool,
    /// Whether it began with a fault or a repair.
    pub is_of_fault: bool,
    /// Whether the cluster began it by itself, without a failure.
    pub is_unprompted: bool,
    /// Whether it ends at a component that is not there.
    pub is_stalled: bool,
    /// The time of its latest act.
    pub at: Time,
    /// The position at which it began.
    pub begin: u64,
}

pub(crate) struct FailedPod {
    pub id: ObjectId,
    pub has_started: bool,
}

impl Live {
    /// Reads some of the new records. Returns whether more are waiting.
    pub(crate) fn read(&mut self, session: &Session) -> bool {
        let is_usable =
            |it: &Narrator| it.is_valid_for(session) && it.backlog(session) < BACKLOG_MAX;
        if !self.narrator.as_ref().is_some_and(is_usable) {
            self.restart(session, first_to_read(session));
        }
        let Some(narrator) = &mut self.narrator else { return false };
        narrator.read(session, READ_MAX);
        narrator.backlog(session) > 0
    }

    /// Forgets everything, while there is nothing that may be told.
    pub(crate) fn stop(&mut self) {
        self.narrator = None;
        self.latest = None;
    }

    /// Makes sure that the narrator reads from a record on, such as the first of a link's story.
    pub(crate) fn include(&mut self, session: &Session, first: RecordId) {
        if first != RecordId::NONE && self.narrator.as_ref().is_none_or(|it| it.first() > first) {
            self.restart(session, first);
        }
    }

    /// Makes sure of the same for a lesson's step that began at this position, unless it is long.
    pub(crate) fn include_step(&mut self, session: &Session, since: u64) {
        let first = session.timeline().first_at(since);
        if session.cluster().next_record().0.saturating_sub(first.0) < BACKLOG_MAX {
            self.narrator.take_if(|it| !it.is_valid_for(session));
            self.include(session, first);
        }
    }

    /// Returns what has travelled in that step.
    pub(crate) fn step_motion(
        &mut self,
        session: &Session,
        since: u64,
        role: Option<Role>,
    ) -> Arc<Motion> {
        let narrator = self.narrator.as_ref();
        narrator.map_or_default(|it| self.step_motion.update(it, session, since, role))
    }

    fn restart(&mut self, session: &Session, first: RecordId) {
        self.narrator = Some(Narrator::new(session, first));
        self.latest = None;
    }

    pub(crate) const fn latest(&self) -> Option<&Latest> {
        self.latest.as_ref()
    }

    /// Brings [`Self::latest`] to the moment shown.
    pub(crate) fn update(&mut self, session: &Session) {
        let cluster = session.cluster();
        let position = cluster.moment().position;
        let found = self.narrator.as_ref().and_then(|it| it.latest_at(position));
        // A command that the session has yet to apply may have this position too.
        let found = found.filter(|(thread, _)| thread.begin.record < cluster.next_record());
        // A story is told as the user's, and a lab's scripts are not.
        let found = found.filter(|(thread, _)| own_purpose(&thread.line).is_none());
        let Some((thread, at)) = found else { return self.latest = None };
        let is_over = thread.latest().is_none_or(|act| act.place.position <= position);
        let inputs = (thread.begin.record, thread.version, (!is_over).then_some(position));
        if self.latest.as_ref().is_some_and(|it| it.inputs == inputs) {
            return;
        }
        let outline = Outline::new(thread, position);
        let subject = thread.subject.clone();
        let addons = installed_addons(&outline, cluster);
        // An add-on is one chip, so its hidden objects are listed only if something went wrong.
        let is_listed = addons.is_empty() || outline.open_failure().is_some();
        let steps = if is_listed { outline.steps(cluster, false) } else { Vec::new() };
        let failure =
            outline.open_failure().map(|scene| in_each(|lang| narrator::sentence(scene, lang)));
        let first_count = steps.iter().find_map(|it| it.story()?.census.as_ref());
        let began_short = first_count.is_some_and(|it| it.ready == 0 && it.wanted > 0);
        let key = outline.key_scene().and_then(|key| {
            let at = outline.scenes.iter().position(|it| std::ptr::eq(it, key))?;
            Some(at + usize::from(outline.has_prologue()))
        });
        self.latest = Some(Latest {
            inputs,
            narration: Arc::new(Narration { subject, steps, key, at: instant(cluster, at) }),
            headline: in_each(|lang| narrator::headline(&outline, lang)),
            failure,
            failed_pod: failed_pod(&outline),
            addons,
            began_short,
            is_of_fault: matches!(thread.root, Root::Command(_)),
            is_unprompted: thread.root == Root::Incident
                && outline.scenes.first().is_some_and(|it| !it.act.is_failure()),
            is_stalled: outline.open_failure().is_some_and(|it| it.act.action == Action::Stalled),
            at,
            begin: thread.begin.position,
        });
    }
}

impl Latest {
    pub(crate) fn is_fresh(&self, now: Time) -> bool {
        now < self.at + FRESH
    }

    /// Returns the beat that stands for each step on the map, with the step's number.
    pub(crate) fn path(&self) -> Motion {
        let Narration { steps, key, .. } = &*self.narration;
        Motion {
            path: path(steps),
            key: key.map(|at| at + 1),
            controller: key.and_then(|at| steps.get(at)?.story()?.controller.clone()),
            ..Motion::default()
        }
    }
}

/// Returns the beat that stands for each step, with the step's number.
pub(super) fn path(steps: &[Step]) -> Vec<(usize, Beat)> {
    let is_outcome = |it: &&Beat| {
        matches!(
            it.kind,
            BeatKind::Write
                | BeatKind::Refused
                | BeatKind::Missed
                | BeatKind::Call
                | BeatKind::Stuck
                | BeatKind::Connect
                | BeatKind::Lease
        )
    };
    let outcomes = steps.iter().map(|it| it.beats.iter().rfind(is_outcome).cloned());
    (1..).zip(outcomes).filter_map(|(number, beat)| Some((number, beat?))).collect()
}

fn failed_pod(outline: &Outline<'_>) -> Option<FailedPod> {
    let act = &outline.open_failure()?.act;
    let has_started = !matches!(
        act.action,
        Action::Unschedulable(_) | Action::PullFailed(_) | Action::NotStarted(_)
    );
    let is_pods = !has_started || act.is_about_pod() && act.is_by_kubelet();
    is_pods.then(|| FailedPod { id: act.object.id.clone(), has_started })
}

fn installed_addons(outline: &Outline<'_>, cluster: &Cluster) -> Vec<String> {
    let installs = outline.scenes.iter().map(|it| &it.act).any(|it| {
        it.is_by_user() && it.action == Action::Created && is_addon_workload(&it.object.id)
    });
    if !installs || outline.key_scene().is_some_and(|it| !it.act.object.id.is_system()) {
        return Vec::new();
    }
    // A scene keeps only the first of the objects that a line has created.
    let since = Timestamp::at(outline.thread.begin.time);
    let kinds = [Resource::DEPLOYMENTS, Resource::DAEMONSETS, Resource::STATEFULSETS];
    let workloads = kinds.into_iter().flat_map(|it| all_served(cluster, it));
    let created = workloads.filter(|it| it.meta().creation_timestamp >= Some(since));
    let ids = created.map(|it| id_of_ref(&ObjectRef::of(it))).filter(is_addon_workload);
    let names: BTreeSet<String> = ids.map(|it| addon_name(&it).to_owned()).collect();
    names.into_iter().collect()
}

fn first_to_read(session: &Session) -> RecordId {
    let cluster = session.cluster();
    let recent = session.done().last().filter(|it| cluster.now() < it.at.time + CATCH_UP);
    let first = recent.map(|it| session.timeline().first_at(it.at.position));
    let is_near = |first: &RecordId| cluster.next_record().0.saturating_sub(first.0) < BACKLOG_MAX;
    first.filter(is_near).unwrap_or(cluster.next_record())
}
