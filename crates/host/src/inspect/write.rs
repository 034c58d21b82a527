//! The create request of an object: its user, and the admission plugins that mutated it.

use std::sync::Arc;

use orrery_api::Object;
use orrery_apiserver::{self as apiserver, Stored};
use orrery_cluster::Record;
use orrery_etcd::mvcc::KeyValue;
use orrery_sim::RecordId;
use orrery_view::inspector::WriteView;

use super::Source;

/// Maximum number of records scanned after the write; the response follows it closely.
const SEARCH_MAX: u64 = 2_000;

/// Returns the request that created `object`, if the timeline still has its records.
pub fn of(source: Source<'_>, kv: &Arc<KeyValue<Stored>>, object: &Object) -> Option<WriteView> {
    let records = source.session.timeline();
    let RecordId(written) = records.writes(kv.create_revision).next()?.record;
    let answered = (written..written + SEARCH_MAX).map_while(|id| records.get(RecordId(id)));
    for record in answered {
        let Record::Apiserver(_, answered) = &record.payload else { continue };
        let apiserver::Record::Answered(answered) = answered else { continue };
        let apiserver::Answered { user, what, code: 201, stages, .. } = &**answered else {
            continue;
        };
        // With `generateName`, the request has no name.
        let is_named = what.key.name().is_empty() || what.key == object.key();
        let is_it = what.resource.stored() == object.resource()
            && what.key.namespace() == object.namespace();
        if is_it && is_named {
            let changed_by = stages.iter().flat_map(|stages| stages.changed_by.iter());
            return Some(WriteView {
                user: user.clone(),
                changed_by: changed_by.map(|name| (*name).into()).collect(),
                revision: kv.create_revision,
            });
        }
    }
    None
}
