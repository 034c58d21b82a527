//! The randomness of object creation: generated names, UIDs, cluster IPs and node ports.
//!
//! Invariant: they depend on the cluster's seed, the object's name or `generateName`, and how often
//! that was created before. Other objects, timing and the choice of apiserver do not affect them.

use orrery_api::Resource;
use orrery_api::rpc::{Call, Payload};
use orrery_sim::{Map, Rng};

/// The number of counters. Names that share one still get distinct results.
const COUNTERS: u64 = 1 << 20;

/// How often each name or `generateName` has been created.
#[derive(Clone, Debug, Default)]
pub struct Creations(Map<u32, u32>);

/// Returns the generator for a write that creates nothing.
pub(crate) fn rng_for(call: &Call, rng: &Rng) -> Rng {
    let name = match call {
        Call::Create { body, .. } if call.name().is_empty() => match body {
            Payload::Object(object) => &object.meta().generate_name,
            Payload::Text(value) => value.at_path(&["metadata", "generateName"]).text(),
        },
        _ => call.name(),
    };
    rng.shared().keyed(call.resource().info().plural, call.namespace()).split(name)
}

impl Creations {
    /// Returns the generator for a write that creates an object, and counts that write.
    pub(crate) fn count(&mut self, call: &Call, rng: &Rng) -> Rng {
        let rng = rng_for(call, rng);
        // Events have unique names, and there are too many to count.
        if call.resource() == Resource::EVENTS {
            return rng;
        }
        let counter = rng.split("counter").below(COUNTERS) as u32;
        let count = self.0.get(&counter).copied().unwrap_or(0);
        self.0.insert(counter, count.wrapping_add(1));
        rng.nth("creation", count.into())
    }
}
