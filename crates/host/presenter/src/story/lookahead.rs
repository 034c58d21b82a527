//! Finds a story's outline, by running a copy of the session from the command on.

use orrery_api::Object;
use orrery_cluster::{Cluster, Session};
use orrery_sim::{Duration, Time};
use orrery_terminal::RunState;
use orrery_view::story::Actor;
use orrery_view::subject::{ObjectId, Part};
use orrery_view::walkthrough::Step;

use super::pod::FollowedPod;
use super::{handle_event, is_line, steps};
use crate::inspector::trace::{CommandTrace, TracedWrite};
use crate::lookup;
use crate::names::{key, resource_of};

/// Maximum number of events in one slice, and in all.
const SLICE: u64 = 128;
const EVENTS_MAX: u64 = 60_000;
/// The time after the latest write in which a pod is expected.
const POD_WAIT: Duration = Duration::from_secs(5);
/// Maximum length of a chain of owners.
const OWNERS_MAX: usize = 4;

pub(super) struct Lookahead {
    session: Session,
    trace: CommandTrace,
    /// The number of the trace's writes that have happened, and the time of the latest.
    written: usize,
    written_at: Time,
    last_position: u64,
    pod: Option<FollowedPod>,
}

impl Lookahead {
    /// Starts at a command; `None` unless it is a command line.
    pub(super) fn new(session: &Session, command: usize) -> Option<Self> {
        let at = session.commands().get(command).filter(|it| is_line(&it.command))?.at;
        let mut session = session.clone();
        let mut trace = CommandTrace::new(&session, command)?;
        trace.update(&session);
        session.seek_event(at.position);
        let last_position = at.position + EVENTS_MAX;
        Some(Self { session, trace, written: 0, written_at: at.time, last_position, pod: None })
    }

    /// Runs one slice. Returns the outline once it is known, which is empty if there is none.
    /// `accepts_short` asks for one even if the command merely stored objects.
    pub(super) fn run_slice(&mut self, accepts_short: bool) -> Option<Vec<Step>> {
        if !self.session.seek_on(SLICE) || (0..SLICE).all(|_| self.advance()) {
            return None;
        }
        Some(match self.pod.take() {
            Some(pod) => pod.finish(&self.session),
            None => self.without_pod(accepts_short).unwrap_or_default(),
        })
    }

    /// Handles one event. Returns whether the story goes on.
    fn advance(&mut self) -> bool {
        let first = self.session.cluster().next_record();
        let is_too_long = self.session.cluster().moment().position >= self.last_position;
        if is_too_long || !handle_event(&mut self.session) {
            return false;
        }
        if let Some(pod) = &mut self.pod {
            return pod.follow(&self.session, first);
        }
        self.trace.update(&self.session);
        let cluster = self.session.cluster();
        let has_happened = |write: &&TracedWrite| write.outcome < cluster.next_record();
        while let Some(write) = self.trace.writes.get(self.written).filter(has_happened) {
            self.written += 1;
            self.written_at = cluster.now();
            if self.pod.is_none() && write.is_creation && write.object.kind == "Pod" {
                self.pod = self.follow(&write.object);
            }
        }
        cluster.now() < self.written_at + POD_WAIT
    }

    fn follow(&self, pod: &ObjectId) -> Option<FollowedPod> {
        let (workload, steps) = self.steps_to(pod)?;
        Some(FollowedPod::new(stored(self.session.cluster(), pod)?, workload, steps))
    }

    /// Returns the owner of `id` that the command wrote, and the steps from there down to `id`.
    fn steps_to(&self, id: &ObjectId) -> Option<(Object, Vec<Step>)> {
        let cluster = self.session.cluster();
        let owner = |id: &ObjectId| {
            let object = stored(cluster, id)?;
            let owner = object.meta().controller()?;
            Some(ObjectId::new(&owner.kind, &id.namespace, &owner.name))
        };
        let owners = std::iter::successors(Some(id.clone()), owner).take(OWNERS_MAX);
        let writes = &self.trace.writes[..self.written];
        let mut chain: Vec<&TracedWrite> =
            owners.filter_map(|id| writes.iter().find(|it| it.object == id)).collect();
        chain.reverse();
        let first = chain.first().filter(|it| matches!(it.writer, Actor::Client(_)))?;
        let workload = stored(cluster, &first.object)?;
        let mut all = vec![steps::sent(first, &self.trace.program)];
        for write in &chain {
            all.push(steps::written(&self.session, write, &workload)?);
        }
        Some((workload, all))
    }

    /// Returns the outline of a command that created no pod.
    fn without_pod(&self, accepts_short: bool) -> Option<Vec<Step>> {
        let writes = &self.trace.writes[..self.written];
        // A client may retry after a conflict.
        if let Some((write, reason)) = &self.trace.refusal
            && writes.iter().all(|it| it.object != write.object)
        {
            let refusal = steps::refused(&self.session, write, reason)?;
            return Some(vec![steps::sent(write, &self.trace.program), refusal]);
        }
        let stuck = writes.iter().rev().find_map(|write| self.until_fault(write));
        // What a failed command did store is not its story.
        let run = self.session.runs().newest_first().next();
        let accepts_short = accepts_short && run.is_some_and(|it| it.state == RunState::Exited(0));
        stuck.or_else(|| Some(self.steps_to(&writes.first().filter(|_| accepts_short)?.object)?.1))
    }

    /// Returns the steps that lead to a new workload which cannot create its pods.
    fn until_fault(&self, write: &TracedWrite) -> Option<Vec<Step>> {
        let object = stored(self.session.cluster(), &write.object)?;
        if !write.is_creation || object.to_value().at("spec").at("template").is_null() {
            return None;
        }
        let (workload, mut all) = self.steps_to(&write.object)?;
        steps::severity(&self.session, &workload)?;
        let controllers = steps::leader(self.session.cluster(), Part::Controllers);
        all.push(steps::fault(&self.session, &workload, controllers));
        Some(all)
    }
}

/// Returns an object as etcd has it, which is what the map shows.
pub(super) fn stored(cluster: &Cluster, id: &ObjectId) -> Option<Object> {
    lookup::stored(cluster.store()?.keys(), resource_of(&id.kind)?, &key(id)).cloned()
}
