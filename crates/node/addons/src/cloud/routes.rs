//! The route controller: maintains a cloud route to the pod CIDR of every node.
//!
//! Models route/route_controller.go.

use super::periodic_item;
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::types::Node;
use orrery_api::{Key, Resource, Str, Timestamp, Typed, Value};
use orrery_client::Delta;
use orrery_cloud::{CloudReply, CloudRequest};
use orrery_sim::{Duration, Rng, Time, VecMap};

/// Interval at which routes are reconciled with nodes.
const PERIOD: Duration = Duration::from_secs(10);

#[derive(Clone, Debug)]
pub(crate) struct RouteController {
    /// Whether the flags enable cloud routes.
    is_enabled: bool,
    /// The destination CIDR of each existing route, by target node name.
    cidrs: VecMap<Str, Str>,
    /// The time at which creation of each node's route started.
    create_started: VecMap<Key, Time>,
}

impl RouteController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        let flag_value = |flag: &str| ctx.flag(flag).unwrap_or_default();
        Self {
            is_enabled: flag_value("--allocate-node-cidrs=") == "true"
                && flag_value("--configure-cloud-routes=") != "false",
            cidrs: VecMap::new(),
            create_started: VecMap::new(),
        }
    }

    /// Stores the routes listed by the cloud and enqueues the nodes that are out of sync.
    fn on_routes_listed(&mut self, routes: Vec<(Str, Str)>, work: &mut ReconcileContext<'_>) {
        self.cidrs = routes.into_iter().collect();
        let nodes = work.caches.all(Resource::NODES);
        let gone = self.cidrs.keys().map(|name| Key::new("", name));
        let gone = gone.filter(|key| nodes.get(key).is_none());
        let needs_sync = |node: &Typed<Node>| {
            !node.spec.pod_cidr.is_empty()
                && (!self.has_route(node) || !is_condition_current(node, true))
        };
        let typed = nodes.iter().filter_map(|node| node.typed::<Node>());
        let all: Vec<Key> = gone.chain(typed.filter(needs_sync).map(|node| node.key())).collect();
        all.into_iter().for_each(|key| work.add(Resource::NODES, key));
    }

    fn has_route(&self, node: &Typed<Node>) -> bool {
        self.cidrs.get(node.name()).is_some_and(|range| *range == node.spec.pod_cidr)
    }

    /// Requests a route for a node, or updates its condition if the route exists.
    fn ensure_route(&mut self, node: &Typed<Node>, work: &mut ReconcileContext<'_>) {
        if self.has_route(node) {
            return update_network_condition(node, true, work);
        }
        self.create_started.insert(node.key(), work.now);
        work.cloud_request(CloudRequest::CreateRoute {
            to: node.name().into(),
            range: node.spec.pod_cidr.clone(),
        });
    }
}

impl Addon for RouteController {
    fn source(&self) -> Str {
        Str::new_static("route_controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::NODES)]
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Enqueuer<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Enqueuer<'_>) {
        if self.is_enabled {
            let (resource, key) = periodic_item();
            tasks.add(resource, key);
        }
    }

    fn reconcile(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        let key = &item.1;
        let cloud_result = work.cloud_result.take();
        if *item == periodic_item() {
            return match cloud_result {
                None => work.cloud_request(CloudRequest::ListRoutes),
                Some(routes) => {
                    if let Ok(CloudReply::Routes(routes)) = routes {
                        self.on_routes_listed(routes, work);
                    }
                    work.requeue_after(PERIOD);
                }
            };
        }
        let node = work.caches.typed::<Node>(key);
        match (node, cloud_result) {
            (None, None) if self.cidrs.remove(key.name()).is_some() => {
                work.cloud_request(CloudRequest::DeleteRoute(key.name().into()));
            }
            (None, _) => _ = self.create_started.remove(key),
            (Some(node), None) => self.ensure_route(&node, work),
            (Some(node), Some(Ok(_))) => {
                self.cidrs.insert(node.name().into(), node.spec.pod_cidr.clone());
                update_network_condition(&node, true, work);
            }
            (Some(node), Some(Err(error))) => {
                let took = self
                    .create_started
                    .remove(key)
                    .map_or(0, |since| work.now.since(since).as_millis());
                let uid = node.uid();
                let range = &node.spec.pod_cidr;
                let name = node.name();
                let message = format!(
                    "Could not create route {uid} {range} for node {name} after {took}ms: {error}"
                );
                work.warning(node.object(), "FailedToCreateRoute", message);
                update_network_condition(&node, false, work);
            }
        }
    }
}

/// Returns whether a node's NetworkUnavailable condition agrees with `has_route`.
fn is_condition_current(node: &Node, has_route: bool) -> bool {
    let status = if has_route { "False" } else { "True" };
    node.condition("NetworkUnavailable").is_some_and(|condition| condition.status == status)
}

/// Sets a node's NetworkUnavailable condition unless it is up to date.
fn update_network_condition(node: &Typed<Node>, has_route: bool, work: &mut ReconcileContext<'_>) {
    if is_condition_current(node, has_route) {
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
    let resource = Resource::NODES;
    let key = node.key();
    work.request(Call::Patch { resource, key, part: Part::Status, patch });
}
