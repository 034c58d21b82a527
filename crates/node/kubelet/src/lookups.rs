//! One-off GETs of objects that the kubelet does not watch: claims, their volumes and their
//! attachments.
//!
//! Models pkg/kubelet/volumemanager/populator, which fetches them on demand.

use super::configmap_secret::ObjectRef;
use super::node_context::{NodeContext, Out, Token};
use orrery_api::rpc::{Call, Part, Response, ResponseBody};
use orrery_api::{Object, Status};
use orrery_sim::{Time, VecMap};

/// The maximum number of cached lookups.
const LOOKUPS_MAX: usize = 256;

/// Pending and completed lookups, by ID.
#[derive(Clone, Default, Debug)]
pub(crate) struct Lookups {
    all: VecMap<u32, Lookup>,
    last_id: u32,
}

#[derive(Clone, Debug)]
struct Lookup {
    object_ref: ObjectRef,
    /// The response and its arrival time; `None` while the request is in flight.
    result: Option<(Time, Result<Object, Status>)>,
}

impl Lookups {
    /// Drops the cached result for an object.
    pub(crate) fn invalidate(&mut self, object_ref: &ObjectRef) {
        self.all.retain(|_, lookup| lookup.object_ref != *object_ref);
    }

    /// Handles the response to a lookup. `response` is `None` if the connection was lost.
    pub(crate) fn on_response(&mut self, number: u32, response: Option<&Response>, now: Time) {
        let result = response.map(|response| match &response.result {
            Ok(ResponseBody::Object(object)) => Ok(object.clone()),
            Ok(_) => Err(Status::unavailable("no object in the response")),
            Err(status) => Err(status.clone()),
        });
        match (self.all.get_mut(&number), result) {
            (Some(lookup), Some(result)) => lookup.result = Some((now, result)),
            _ => _ = self.all.remove(&number),
        }
    }
}

impl NodeContext {
    /// Returns an object as read at `since` or later. Otherwise sends a GET, unless one is in
    /// flight, and returns `None`.
    pub(crate) fn lookup(
        &mut self,
        object_ref: ObjectRef,
        since: Time,
        out: &mut Out,
    ) -> Option<Result<Object, Status>> {
        let cached = self.lookups.all.iter().find(|(_, lookup)| lookup.object_ref == object_ref);
        match cached {
            Some((_, Lookup { result: None, .. })) => return None,
            Some((_, Lookup { result: Some((at, result)), .. })) if *at >= since => {
                return Some(result.clone());
            }
            Some((number, _)) => {
                let number = *number;
                self.lookups.all.remove(&number);
            }
            None => {}
        }
        if self.lookups.all.len() >= LOOKUPS_MAX {
            self.lookups.all.pop_first();
        }
        self.lookups.last_id += 1;
        let number = self.lookups.last_id;
        let (resource, key) = object_ref.clone();
        self.lookups.all.insert(number, Lookup { object_ref, result: None });
        self.client.call(out, Call::Get { resource, key, part: Part::Main }, Token::Lookup(number));
        None
    }
}
