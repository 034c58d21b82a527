//! The node IPAM controller: assigns a pod CIDR to each node if CIDR allocation is enabled.
//!
//! Models pkg/controller/nodeipam/ipam/range_allocator.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::types::Node;
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::{Map, Rng};

const NO_CIDRS_REMAINING: &str = "CIDR allocation failed; there are no remaining CIDRs left to allocate in \
                         the accepted range";

/// The range allocator.
#[derive(Clone, Debug)]
pub(crate) struct NodeIpam {
    /// The cluster CIDR; `None` if allocation is disabled.
    cluster: Option<Blocks>,
    /// The node that holds each allocated range.
    allocated: Map<u16, Str>,
    /// The next range to try. Allocation is round-robin, so released ranges are not reused first.
    next: u16,
}

/// A run of consecutive `/24` blocks, each numbered by its first three octets.
#[derive(Clone, Copy, Debug)]
struct Blocks {
    first: u32,
    count: u16,
}

impl Blocks {
    /// Parses a CIDR, or the first two octets of a `/16`. A node's range must fit into it.
    fn parse(text: &str) -> Option<Self> {
        let (address, length) = text.split_once('/').unwrap_or((text, "16"));
        let mut octets = address.split('.').chain(["0"]).take(3);
        let first =
            octets.try_fold(0, |sum, it| Some(sum << 8 | u32::from(it.parse::<u8>().ok()?)))?;
        let bits = 24_u32.checked_sub(length.parse().ok()?)?;
        Some(Self { first: first >> bits << bits, count: 1 << bits.min(15) })
    }
}

/// The patch that assigns `range` to a node is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PatchingCidr {
    range: u16,
}

impl Controller for NodeIpam {
    type Key = Key;
    type Progress = PatchingCidr;

    const PROFILE: Profile =
        Profile { source: "cidrAllocator", workers: 30, ..Profile::named("node-ipam-controller") };

    fn new(config: &Config, _rng: Rng) -> Self {
        let cluster = config.node_cidrs.as_deref().and_then(Blocks::parse);
        Self { cluster, allocated: Map::new(), next: 0 }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::NODES]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        if self.cluster.is_none() {
            return;
        }
        let range = |node: &Object| self.range_of(node);
        let before = delta.before.as_ref();
        let after = delta.after.as_ref();
        match (before.and_then(range), after) {
            (Some(range), None) => _ = self.allocated.remove(&range),
            (before, Some(node)) => match self.range_of(node) {
                Some(range) if before.is_none() => {
                    self.allocated.insert(range, node.meta().name.clone());
                }
                Some(_) => {}
                None => queue.add(node.key()),
            },
            (None, None) => {}
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(PatchingCidr, Replies)>,
    ) -> Next<PatchingCidr> {
        if let Some((PatchingCidr { range }, replies)) = resume {
            let Err(status) = replies.object() else { return Next::Done };
            self.allocated.remove(&range);
            return if status.is_not_found() { Next::Done } else { Next::refused(status) };
        }
        let node = ctx.caches.of(Resource::NODES).get(key);
        let Some(node) = node.filter(|node| self.range_of(node).is_none()) else {
            return Next::Done;
        };
        let Some((cluster, range)) = self.cluster.zip(self.allocate(&node.meta().name)) else {
            let message = format!("Node {} status is now: CIDRNotAvailable", node.name());
            ctx.normal(node, "CIDRNotAvailable", message);
            return Next::Failed(Str::new_static(NO_CIDRS_REMAINING));
        };
        let [_, a, b, c] = (cluster.first + u32::from(range)).to_be_bytes();
        let cidr: Value = format!("{a}.{b}.{c}.0/24").into();
        let spec = [("podCIDR", cidr.clone()), ("podCIDRs", Value::from(vec![cidr]))];
        let call = Call::Patch {
            resource: Resource::NODES,
            key: key.clone(),
            part: Part::Main,
            patch: Patch::Merge(Value::map([("spec", Value::map(spec))])),
        };
        Next::Call(vec![call], PatchingCidr { range })
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::NODES, key.clone())
    }
}

impl NodeIpam {
    /// Returns the index of a node's pod CIDR among the `/24` blocks of the cluster CIDR.
    fn range_of(&self, node: &Object) -> Option<u16> {
        let cidr = &node.get::<Node>()?.spec.pod_cidr;
        let (cluster, own) = self.cluster.zip(Blocks::parse(cidr).filter(|it| it.count == 1))?;
        u16::try_from(own.first.checked_sub(cluster.first)?).ok().filter(|it| *it < cluster.count)
    }

    /// Allocates the next free range to `node`, or returns the one it already holds.
    fn allocate(&mut self, node: &Str) -> Option<u16> {
        if let Some((range, _)) = self.allocated.iter().find(|(_, holder)| *holder == node) {
            return Some(*range);
        }
        let count = self.cluster?.count;
        let mut ranges = (self.next..count).chain(0..self.next);
        let range = ranges.find(|range| !self.allocated.contains_key(range))?;
        self.allocated.insert(range, node.clone());
        self.next = (range + 1) % count;
        Some(range)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;

    #[test]
    fn allocates_ranges_in_order() {
        let config = Config { node_cidrs: Some("10.244".into()), ..Config::default() };
        let mut world = World::with_config(config);
        world.run(3000);
        let cidr = |world: &World, name: &str| {
            let node = world.get::<Node>(name).unwrap();
            (node.spec.pod_cidr.clone(), node.spec.pod_cidrs[0].clone())
        };
        for (name, expected) in
            [("a", "10.244.0.0/24"), ("b", "10.244.1.0/24"), ("c", "10.244.2.0/24")]
        {
            world.add_node(name);
            world.run(1000);
            assert_eq!(cidr(&world, name), (expected.into(), expected.into()));
        }
        world.delete::<Node>("b", &Default::default());
        world.run(1000);
        world.add_node("d");
        world.run(1000);
        assert_eq!(cidr(&world, "d").0, "10.244.3.0/24");
    }

    #[test]
    fn released_range_is_reused_after_exhaustion() {
        let config = Config { node_cidrs: Some("10.244".into()), ..Config::default() };
        let mut ipam = NodeIpam::new(&config, Rng::new(1));
        let names: Vec<Str> = (0..256).map(|n| n.to_string().into()).collect();
        let all = names.iter().map(|name| ipam.allocate(name).unwrap());
        assert!(all.eq(0..256));
        assert_eq!(ipam.allocate(&"late".into()), None);
        ipam.allocated.remove(&7);
        assert_eq!(ipam.allocate(&"late".into()), Some(7));
    }
}
