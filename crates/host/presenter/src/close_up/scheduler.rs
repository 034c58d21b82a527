//! The scheduler's queue, and its latest decision about a user's pod.

use orrery_cluster::{Record, Session};
use orrery_scheduler as scheduler;
use orrery_sim::RecordId;
use orrery_view::close_up::{Inside, Placement, Queue};
use orrery_view::subject::is_system_namespace;

use super::newest_first;
use crate::inspector::decision;

/// The scheduler's names for the parts of its queue, in the order of [`Queue::counts`].
const QUEUES: [&str; 3] = ["Active", "Backoff", "Unschedulable"];

pub(super) fn needs(record: &Record, _: &Session) -> bool {
    matches!(record, Record::Scheduler(_, scheduler::Record::Decided(it))
        if !is_system_namespace(it.pod.namespace()))
}

pub(super) fn inside(session: &Session, ids: &[RecordId]) -> (bool, Inside) {
    let cluster = session.cluster();
    let work = (0..cluster.topology().masters()).find_map(|at| cluster.scheduler(at)?.work());
    let mut queue = Queue::default();
    for pod in work.iter().flat_map(|it| it.waiting()) {
        if let Some(at) = QUEUES.iter().position(|it| *it == pod.sub_queue().name()) {
            queue.counts[at] += 1;
        }
    }
    let placement = newest_first(session, ids).find_map(|(_, record)| {
        let Record::Scheduler(_, scheduler::Record::Decided(it)) = &record.payload else {
            return None;
        };
        Some(Placement {
            pod: it.pod.name().into(),
            evaluated: it.evaluated,
            feasible: it.feasible,
            decision: decision::table(it),
        })
    });
    (work.is_some(), Inside::Scheduler(queue, placement))
}
