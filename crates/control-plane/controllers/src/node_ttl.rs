//! The TTL controller: annotates each node with how long its kubelet may cache Secrets and
//! ConfigMaps. The TTL grows with the cluster size.
//!
//! Models pkg/controller/ttl/ttl_controller.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::ownership::metadata_patch;
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::types::Node;
use orrery_api::{Key, Object, Resource, Str};
use orrery_client::Delta;
use orrery_sim::Rng;

const ANNOTATION: &str = "node.alpha.kubernetes.io/ttl";

/// Minimum node count, maximum node count and TTL in seconds for each step. Below the minimum the
/// previous step applies, above the maximum the next. Models ttlBoundaries.
const TTL_BOUNDARIES: [(usize, usize, u32); 6] = [
    (0, 100, 0),
    (90, 500, 15),
    (450, 1000, 30),
    (900, 2000, 60),
    (1800, 10_000, 300),
    (9000, usize::MAX, 600),
];

/// The TTL controller. `step` is the current index into `TTL_BOUNDARIES`.
#[derive(Clone, Debug)]
pub(crate) struct NodeTtl {
    step: usize,
}

/// The patch of a node's annotation is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PatchingTtl;

impl Controller for NodeTtl {
    type Key = Key;
    type Progress = PatchingTtl;

    const PROFILE: Profile = Profile::named("ttl-controller");

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self { step: 0 }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::NODES]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let step = step_after(self.step, caches.objects::<Node>().len());
        if step != self.step {
            self.step = step;
            caches.objects::<Node>().iter().for_each(|node| queue.add(node.key()));
        } else if let Some(node) = &delta.after
            && !self.has_current_ttl(node)
        {
            queue.add(node.key());
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(PatchingTtl, Replies)>,
    ) -> Next<PatchingTtl> {
        if let Some((PatchingTtl, replies)) = resume {
            return match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            };
        }
        let node = ctx.caches.of(Resource::NODES).get(key);
        let Some(node) = node.filter(|node| !self.has_current_ttl(node)) else { return Next::Done };
        let ttl = self.ttl();
        let call = metadata_patch(node, |meta| {
            meta.annotations = meta.annotations.with(ANNOTATION, ttl);
        });
        Next::Call(vec![call], PatchingTtl)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::NODES, key.clone())
    }
}

impl NodeTtl {
    fn ttl(&self) -> Str {
        TTL_BOUNDARIES[self.step].2.to_string().into()
    }

    fn has_current_ttl(&self, node: &Object) -> bool {
        node.meta().annotations.get(ANNOTATION) == Some(&self.ttl())
    }
}

/// Returns the step for a cluster of `nodes` nodes, given the current `step`.
fn step_after(mut step: usize, nodes: usize) -> usize {
    while nodes > TTL_BOUNDARIES[step].1 {
        step += 1;
    }
    while nodes < TTL_BOUNDARIES[step].0 {
        step -= 1;
    }
    step
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;

    #[test]
    fn steps_have_hysteresis() {
        let check = |before, nodes, expected| assert_eq!(step_after(before, nodes), expected);
        check(0, 100, 0);
        check(0, 101, 1);
        check(1, 95, 1);
        check(1, 89, 0);
        check(0, 5000, 4);
        check(4, 3, 0);
    }

    #[test]
    fn every_node_is_annotated() {
        let mut world = World::new();
        world.run(3000);
        world.add_node("node-1");
        world.run(1000);
        let node = world.get::<Node>("node-1").unwrap();
        assert_eq!(node.meta().annotation(ANNOTATION), Some("0"));
    }
}
