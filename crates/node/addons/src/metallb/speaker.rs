//! The MetalLB speaker: announces the addresses for which its node is elected.
//!
//! Models speaker/main.go and internal/layer2. Upstream announces by ARP, which the node network
//! simulates as a claim on the address.
//!
//! Departure: a failed peer is detected through the API, which is slower than upstream's gossip.

use std::net::Ipv4Addr;

use super::election::{Advertisement, elected};
use super::pools::Pool;
use super::{advertisements, assigned_ip, in_pod_namespace, is_ours, pools};
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::Selection;
use orrery_api::types::{Node, Pod, Service};
use orrery_api::{Key, Object, Resource, Str, Uid};
use orrery_client::Delta;
use orrery_sim::{Map, Rng};

#[derive(Clone, Debug)]
pub(crate) struct Speaker {
    pod: Object,
    node: Str,
    /// The `loadBalancerClass` of the Services that it announces.
    class: Str,
    /// Whether nodes that are excluded from load balancers announce too.
    ignores_exclusion: bool,
    /// UID of the controller that owns all speaker pods.
    owner: Uid,
    pools: Vec<Pool>,
    advertisements: Vec<Advertisement>,
    /// Services that have an address, with that address if this node announces it.
    services: Map<Key, Option<Ipv4Addr>>,
}

impl Speaker {
    /// Creates the speaker for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        let flags = ctx.flags();
        Self {
            class: flags.text("lb-class", ""),
            ignores_exclusion: flags.is_on("ignore-exclude-lb", false),
            pod: ctx.pod.clone(),
            node: ctx.node(),
            owner: ctx.pod.meta().controller().map(|owner| owner.uid).unwrap_or_default(),
            pools: Vec::new(),
            advertisements: Vec::new(),
            services: Map::new(),
        }
    }

    /// Enqueues all Services with an address, since another node may now be elected.
    fn enqueue_all(&self, tasks: &mut Enqueuer<'_>) {
        self.services.keys().for_each(|key| tasks.add(Resource::SERVICES, key.clone()));
    }

    fn reload_config(&mut self, caches: &Caches) {
        self.pools = Pool::all(caches);
        self.advertisements = Advertisement::all(caches);
    }
}

impl Addon for Speaker {
    fn source(&self) -> Str {
        Str::new_static("metallb-speaker")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![
            Selection::all(Resource::SERVICES),
            Selection::all(Resource::ENDPOINTSLICES),
            Selection::all(Resource::NODES),
            in_pod_namespace(Resource::PODS, &self.pod),
            in_pod_namespace(pools(), &self.pod),
            in_pod_namespace(advertisements(), &self.pod),
        ]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        match object.resource() {
            Resource::SERVICES => tasks.add(Resource::SERVICES, object.key()),
            Resource::ENDPOINTSLICES => {
                let service = object.meta().label("kubernetes.io/service-name");
                let key = service.map(|name| Key::new(object.namespace(), name));
                if let Some(key) = key.filter(|key| self.services.contains_key(key)) {
                    tasks.add(Resource::SERVICES, key);
                }
            }
            Resource::NODES if has_changed(delta, |node| node.get().map(is_network_available)) => {
                self.enqueue_all(tasks);
            }
            Resource::PODS if has_changed(delta, |pod| pod.get().map(Pod::is_ready)) => {
                self.enqueue_all(tasks);
            }
            Resource::NODES | Resource::PODS => {}
            _ => {
                self.reload_config(caches);
                self.enqueue_all(tasks);
                if object.resource() == advertisements() {
                    tasks.add(advertisements(), object.key());
                }
            }
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        self.reload_config(caches);
        tasks.add_all(Resource::SERVICES, caches);
        tasks.add_all(advertisements(), caches);
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        if *resource != Resource::SERVICES {
            return work
                .caches
                .get(*resource, key)
                .into_iter()
                .for_each(|it| work.warn_of_unsimulated(it));
        }
        let service =
            work.caches.typed::<Service>(key).filter(|service| is_ours(service, &self.class));
        let found = service.and_then(|service| assigned_ip(&service).map(|ip| (service, ip)));
        let before = self.services.get(key).copied().flatten();
        let config = (&self.pools[..], &self.advertisements[..]);
        let ours = found.as_ref().filter(|(service, ip)| {
            let elected =
                elected((service, *ip), config, (self.owner, self.ignores_exclusion), work.caches);
            elected.as_ref() == Some(&self.node)
        });
        let now = ours.map(|(_, ip)| *ip);
        if let Some(ip) = before.filter(|_| now != before) {
            work.claim(ip, false);
        }
        if let Some((service, ip)) = ours {
            if now != before {
                work.claim(*ip, true);
            }
            let node = &self.node;
            let message = format!("announcing from node \"{node}\" with protocol \"layer2\"");
            work.normal(service.object(), "nodeAssigned", message);
        }
        match found {
            Some(_) => _ = self.services.insert(key.clone(), now),
            None => _ = self.services.remove(key),
        }
    }
}

/// Returns whether an object's labels or the value selected by `field` changed.
fn has_changed<T: PartialEq>(delta: &Delta, field: impl Fn(&Object) -> T) -> bool {
    let of = |object: &Option<Object>| {
        object.as_ref().map(|object| (object.meta().labels.clone(), field(object)))
    };
    of(&delta.before) != of(&delta.after)
}

/// Returns whether a node does not have the condition NetworkUnavailable=True.
fn is_network_available(node: &Node) -> bool {
    let is_unavailable =
        |kind: &str, status: &str| kind == "NetworkUnavailable" && status == "True";
    !node.status.conditions.iter().any(|it| is_unavailable(&it.kind, &it.status))
}
