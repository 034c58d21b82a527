//! The route controller: maintains a cloud route to the pod CIDR of every node.
//!
//! Models route/route_controller.go.

use super::everything;
use crate::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::types::Node;
use orrery_api::{Key, Resource, Str, Timestamp, Typed, Value};
use orrery_client::Delta;
use orrery_cloud::{Delivery, Order};
use orrery_sim::{Duration, Rng, Time, VecMap};

/// Interval at which routes are reconciled with nodes.
const PERIOD: Duration = Duration::from_secs(10);

#[derive(Clone, Debug)]
pub struct Routes {
    /// Whether the flags enable cloud routes.
    is_on: bool,
    /// The destination CIDR of each existing route, by target node name.
    known: VecMap<Str, Str>,
    /// The time at which creation of each node's route started.
    begun: VecMap<Key, Time>,
}

impl Routes {
    /// Creates the controller for a newly started container.
    pub fn begin(place: &Place, _: Rng) -> Self {
        let says = |flag: &str| place.flag(flag).unwrap_or_default();
        Self {
            is_on: says("--allocate-node-cidrs=") == "true"
                && says("--configure-cloud-routes=") != "false",
            known: VecMap::new(),
            begun: VecMap::new(),
        }
    }

    /// Stores the routes listed by the cloud and enqueues the nodes that are out of sync.
    fn compare(&mut self, routes: Vec<(Str, Str)>, work: &mut Work<'_>) {
        self.known = routes.into_iter().collect();
        let nodes = work.caches.all(Resource::NODES);
        let gone = self.known.keys().map(|name| Key::new("", name));
        let gone = gone.filter(|key| nodes.get(key).is_none());
        let needs_one = |node: &Typed<Node>| {
            !node.spec.pod_cidr.is_empty() && (!self.has_route(node) || !is_told(node, true))
        };
        let typed = nodes.iter().filter_map(|node| node.typed::<Node>());
        let all: Vec<Key> = gone.chain(typed.filter(needs_one).map(|node| node.key())).collect();
        all.into_iter().for_each(|key| work.add(Resource::NODES, key));
    }

    fn has_route(&self, node: &Typed<Node>) -> bool {
        self.known.get(node.name()).is_some_and(|range| *range == node.spec.pod_cidr)
    }

    /// Requests a route for a node, or updates its condition if the route exists.
    fn make(&mut self, node: &Typed<Node>, work: &mut Work<'_>) {
        if self.has_route(node) {
            return tell(node, true, work);
        }
        self.begun.insert(node.key(), work.now);
        work.order(Order::Route { to: node.name().into(), range: node.spec.pod_cidr.clone() });
    }
}

impl Program for Routes {
    fn source(&self) -> Str {
        Str::new_static("route_controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::NODES)]
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Tasks<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Tasks<'_>) {
        if self.is_on {
            let (resource, key) = everything();
            tasks.add(resource, key);
        }
    }

    fn look_after(&mut self, subject: &Subject, work: &mut Work<'_>) {
        let (key, delivered) = (&subject.1, work.delivered.take());
        if *subject == everything() {
            return match delivered {
                None => work.order(Order::Routes),
                Some(routes) => {
                    if let Ok(Delivery::Routes(routes)) = routes {
                        self.compare(routes, work);
                    }
                    work.again_after(PERIOD);
                }
            };
        }
        let node = work.caches.typed::<Node>(key);
        match (node, delivered) {
            (None, None) if self.known.remove(key.name()).is_some() => {
                work.order(Order::Unroute(key.name().into()));
            }
            (None, _) => _ = self.begun.remove(key),
            (Some(node), None) => self.make(&node, work),
            (Some(node), Some(Ok(_))) => {
                self.known.insert(node.name().into(), node.spec.pod_cidr.clone());
                tell(&node, true, work);
            }
            (Some(node), Some(Err(why))) => {
                let took =
                    self.begun.remove(key).map_or(0, |since| work.now.since(since).as_millis());
                let (uid, range, name) = (node.uid(), &node.spec.pod_cidr, node.name());
                let message = format!(
                    "Could not create route {uid} {range} for node {name} after {took}ms: {why}"
                );
                work.warning(node.object(), "FailedToCreateRoute", message);
                tell(&node, false, work);
            }
        }
    }
}

/// Returns whether a node's NetworkUnavailable condition agrees with `has_route`.
fn is_told(node: &Node, has_route: bool) -> bool {
    let status = if has_route { "False" } else { "True" };
    node.condition("NetworkUnavailable").is_some_and(|condition| condition.status == status)
}

/// Sets a node's NetworkUnavailable condition unless it is up to date.
fn tell(node: &Typed<Node>, has_route: bool, work: &mut Work<'_>) {
    if is_told(node, has_route) {
        return;
    }
    let (status, reason, message) = match has_route {
        true => ("False", "RouteCreated", "RouteController created a route"),
        false => ("True", "NoRouteCreated", "RouteController failed to create a route"),
    };
    let now = Value::from(Timestamp::at(work.now).to_string());
    let condition = Value::map([
        ("type", Value::from("NetworkUnavailable")),
        ("status", status.into()),
        ("reason", reason.into()),
        ("message", message.into()),
        ("lastHeartbeatTime", now.clone()),
        ("lastTransitionTime", now),
    ]);
    let status = Value::map([("conditions", vec![condition].into())]);
    let patch = Patch::Strategic(Value::map([("status", status)]));
    let (resource, key) = (Resource::NODES, node.key());
    work.ask(Call::Patch { resource, key, part: Part::Status, patch });
}
