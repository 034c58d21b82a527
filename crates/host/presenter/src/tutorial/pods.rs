//! Finds the command behind each pod's creation.

use std::collections::VecDeque;

use orrery_cluster::{BranchId, Record, Session};
use orrery_etcd::{self as etcd, KeyChange};
use orrery_sim::RecordId;
use orrery_terminal::Run;

use crate::inspector::InspectContext;
use crate::inspector::causes::command_behind;
use crate::names::id_from_store_key;

/// Maximum number of pods whose commands are kept. These are the newest.
const PODS_MAX: usize = 500;

struct Creation {
    pod: String,
    write: RecordId,
    command: RecordId,
}

/// The pods that commands have made on one branch, oldest first.
#[derive(Default)]
pub(super) struct Creations {
    branch: BranchId,
    /// The first record that has not been read.
    next: u64,
    all: VecDeque<Creation>,
}

impl Creations {
    pub(super) fn update(&mut self, ctx: InspectContext<'_>) {
        if self.branch != ctx.session.active() {
            *self = Self { branch: ctx.session.active(), ..Self::default() };
        }
        let records = ctx.session.timeline();
        let end = ctx.session.cluster().next_record();
        let writes = records.writes_before(end).map(|write| write.record);
        let pods = writes.take_while(|write| write.0 >= self.next).filter_map(|write| {
            let Record::Etcd(_, etcd::Record::Written { key, change: KeyChange::Created, .. }) =
                &records.get(write)?.payload
            else {
                return None;
            };
            Some((write, id_from_store_key(key).filter(|id| id.kind == "Pod")?.name))
        });
        for (write, pod) in Vec::from_iter(pods.take(PODS_MAX)).into_iter().rev() {
            if let Some(command) = command_behind(ctx, write) {
                self.all.push_back(Creation { pod: pod.into(), write, command });
            }
        }
        self.all.drain(..self.all.len().saturating_sub(PODS_MAX));
        self.next = self.next.max(end.0);
    }

    /// Returns the names of the pods that these runs have made by the moment shown.
    pub(super) fn made_by(&self, runs: &[&Run], session: &Session) -> Vec<String> {
        let past = self.all.iter().filter(|it| it.write < session.cluster().next_record());
        let own = past.filter(|it| runs.iter().any(|run| run.entered == it.command));
        own.map(|it| it.pod.clone()).collect()
    }
}
