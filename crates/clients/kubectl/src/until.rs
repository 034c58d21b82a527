//! UntilWithSync: waits until one object meets a condition.
//!
//! Models client-go/tools/watch UntilWithSync as kubectl uses it: list, watch, and start over if
//! the watch closes. Invariant: no change between the list and the watch is missed.

use super::error::Error;
use super::step::{Ctx, Flow, InboundEvent, RequestOptions};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Selection, WatchEvent};
use orrery_api::{Key, Object, Resource};
use orrery_sim::Time;

/// A predicate on an object (`None` if it does not exist). An error means that it can never hold.
pub type ConditionFn<'a> = &'a dyn Fn(Option<&Object>) -> Result<bool, Error>;

/// Waits until `is_met` holds. Returns `Some` of the object at that point (`Some(None)` if it does
/// not exist), or `None` if `deadline` passes first.
pub fn wait(
    ctx: &mut Ctx<'_>,
    resource: Resource,
    key: &Key,
    deadline: Time,
    is_met: ConditionFn<'_>,
) -> Flow<Result<Option<Option<Object>>, Error>> {
    let selection = Selection {
        namespace: key.namespace().into(),
        fields: FieldSelector::equal("metadata.name", key.name()),
        ..Selection::all(resource)
    };
    loop {
        let (objects, revision) = match ctx.list(selection.clone())? {
            Ok(listed) => listed,
            Err(error) => return Ok(Err(error)),
        };
        let found = objects.iter().next();
        match is_met(found) {
            Ok(true) => return Ok(Ok(Some(found.cloned()))),
            Ok(false) => {}
            Err(error) => return Ok(Err(error)),
        }
        if let Err(error) = ctx.watch(selection.clone(), revision, RequestOptions::default())? {
            return Ok(Err(error));
        }
        loop {
            match ctx.events(Some(deadline))? {
                InboundEvent::Events(events) => {
                    for event in events.iter() {
                        let object = match event {
                            WatchEvent::Bookmark(_) => continue,
                            WatchEvent::Deleted(_) => None,
                            other => other.change().map(|change| change.object()),
                        };
                        match is_met(object) {
                            Ok(true) => return Ok(Ok(Some(object.cloned()))),
                            Ok(false) => {}
                            Err(error) => return Ok(Err(error)),
                        }
                    }
                }
                InboundEvent::Closed => break,
                InboundEvent::TimedOut => return Ok(Ok(None)),
                InboundEvent::Text(..) | InboundEvent::StreamEnded => {}
            }
        }
    }
}
