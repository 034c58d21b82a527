//! The writes since some record, with their objects, also where etcd has compacted those away.

use std::collections::BTreeMap;

use orrery_api::Object;
use orrery_cluster::{BranchId, Cluster, Session};
use orrery_sim::RecordId;

use crate::close_up::writes::{self, Write};
use crate::records::cluster_at;

/// Maximum number of writes that are read.
const WRITES_MAX: usize = 3000;
/// Maximum number of replays for one update. Each recovers at least five minutes.
const REPLAYS_MAX: usize = 4;

pub(super) struct Change<'a> {
    pub write: Write<'a>,
    pub before: Option<Object>,
    pub after: Option<Object>,
}

#[derive(Default)]
pub(super) struct History {
    branch: BranchId,
    known: BTreeMap<RecordId, [Option<Object>; 2]>,
}

impl History {
    /// Returns the writes from `first` up to the moment shown, oldest first.
    pub(super) fn since<'a>(&mut self, session: &'a Session, first: RecordId) -> Vec<Change<'a>> {
        let mut known = std::mem::take(&mut self.known);
        if std::mem::replace(&mut self.branch, session.active()) != session.active() {
            known.clear();
        }
        let mut past: Option<Cluster> = None;
        let mut replays = 0..REPLAYS_MAX;
        let mut all = Vec::new();
        for write in writes::since(session, first).take(WRITES_MAX) {
            let read =
                |cluster: &Cluster| Some(write.objects(cluster)?.map(Option::<&Object>::cloned));
            let mut objects = known.remove(&write.record);
            objects = objects.or_else(|| read(past.as_ref().unwrap_or(session.cluster())));
            if objects.is_none() && replays.next().is_some() {
                past = Some(cluster_at(session, write.position + 1));
                objects = past.as_ref().and_then(read);
            }
            // Remembering a loss spares the next update its replay.
            let objects = objects.unwrap_or_default();
            self.known.insert(write.record, objects.clone());
            let [before, after] = objects;
            all.push(Change { write, before, after });
        }
        all.reverse();
        all
    }
}
