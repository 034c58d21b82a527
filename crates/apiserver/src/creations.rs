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

impl Creations {
    /// Returns the generator for a write, and counts the write if it `creates` an object.
    pub(crate) fn rng_for(&mut self, call: &Call, creates: bool, rng: &Rng) -> Rng {
        let name = match call {
            Call::Create { body, .. } if call.name().is_empty() => match body {
                Payload::Object(object) => &object.meta().generate_name,
                Payload::Text(value) => value.at_path(&["metadata", "generateName"]).text(),
            },
            _ => call.name(),
        };
        let resource = call.resource();
        let rng = rng.shared().keyed(resource.info().plural, call.namespace()).split(name);
        // Events have unique names, and there are too many to count.
        if !creates || resource == Resource::EVENTS {
            return rng;
        }
        let counter = rng.split("counter").below(COUNTERS) as u32;
        let count = self.0.get(&counter).copied().unwrap_or(0);
        self.0.insert(counter, count.wrapping_add(1));
        rng.nth("creation", count.into())
    }
}
