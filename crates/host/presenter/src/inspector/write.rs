//! The create request of an object: its user, and the admission plugins that mutated it.

use std::sync::Arc;

use orrery_api::Object;
use orrery_apiserver::{self as apiserver, Stored};
use orrery_cluster::Record;
use orrery_etcd::mvcc::KeyValue;
use orrery_sim::RecordId;
use orrery_view::inspector::WriteView;

use super::InspectContext;

/// Maximum number of records scanned after the write; the response follows it closely.
const SEARCH_MAX: u64 = 2_000;

/// Returns the request that created `object`, if the timeline still has its records.
pub(super) fn of(
    ctx: InspectContext<'_>,
    kv: &Arc<KeyValue<Stored>>,
    object: &Object,
) -> Option<WriteView> {
    let records = ctx.session.timeline();
    let RecordId(written) = records.writes(kv.create_revision).next()?.record;
    let response = (written..written + SEARCH_MAX).map_while(|id| records.get(RecordId(id)));
    for record in response {
        let Record::Apiserver(_, response) = &record.payload else { continue };
        let apiserver::Record::Answered(response) = response else { continue };
        let apiserver::CompletedRequest { user, what: request, code: 201, stages, .. } =
            &**response
        else {
            continue;
        };
        // With `generateName`, the request has no name.
        let is_named = request.key.name().is_empty() || request.key == object.key();
        let is_same_scope = request.resource.stored() == object.resource()
            && request.key.namespace() == object.namespace();
        if is_same_scope && is_named {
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
