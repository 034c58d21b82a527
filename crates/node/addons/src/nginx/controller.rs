//! The ingress-nginx controller: selects Ingresses by class, configures nginx and updates their
//! status.
//!
//! Models internal/ingress/{controller,status} and controller/store.

use std::net::Ipv4Addr;

use super::admission;
use super::headers::HTTPS_PORT;
use super::server::{Nginx, server_names};
use super::settings::{Config, list};
use crate::caches::single_object;
use crate::flags::Flags;
use crate::hosts::HostIndex;
use crate::{
    Addon, Caches, Enqueuer, Handshake, HttpReply, ProgramContext, ReconcileContext, ServeContext,
    WorkItem,
};
use orrery_api::rpc::{Call, Part, Payload, Selection};
use orrery_api::types::{Node, Service};
use orrery_api::{Collection, HttpRequest, Key, Object, Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::{Duration, Map, Rng, Time};

/// The controller together with the nginx in its pod.
#[derive(Clone, Debug)]
pub(crate) struct IngressController {
    node: Key,
    nginx: Nginx,
    /// The Service whose address is published in Ingresses; `None` publishes the node's address.
    publish: Option<Key>,
    config_map: Option<Key>,
    webhook_port: Option<u16>,
    status_interval: Duration,
    /// The last synced revision of each Ingress.
    seen: Map<Key, u64>,
    /// The status update that each outdated Ingress waits for.
    status_due: Map<Key, Time>,
    started_at: Option<Time>,
}

/// Returns whether a controller with these flags takes an Ingress. Models store GetIngressClass.
pub(crate) fn takes(flags: &Flags, ingress: &Object, classes: &Collection) -> bool {
    let class = flags.text("ingress-class", "nginx");
    let named = ingress.part("spec").at("ingressClassName").text();
    let has_class = match ingress.meta().annotation("kubernetes.io/ingress.class") {
        _ if !named.is_empty() => classes.get(&Key::new("", named)).is_some_and(|it| {
            let controller = flags.text("controller-class", "k8s.io/ingress-nginx");
            it.part("spec").at("controller").text() == controller
                || named == class && flags.is_on("ingress-class-by-name", false)
        }),
        Some(annotated) => annotated == class,
        None => flags.is_on("watch-ingress-without-class", false),
    };
    has_class && flags.get("watch-namespace").is_none_or(|it| it == ingress.namespace())
}

impl IngressController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, rng: Rng) -> Self {
        let mut flags = ctx.flags();
        let webhook = flags.get("validating-webhook");
        Self {
            node: Key::new("", &ctx.node()),
            publish: flags.get("publish-service").map(|key| Key::parse(&key)),
            config_map: flags.get("configmap").map(|key| Key::parse(&key)),
            webhook_port: webhook.and_then(|address| address.rsplit(':').next()?.parse().ok()),
            status_interval: Duration::from_secs(
                flags.number("status-update-interval", 60u32).max(5).into(),
            ),
            nginx: Nginx::new(flags, rng),
            seen: Map::new(),
            status_due: Map::new(),
            started_at: None,
        }
    }

    fn is_ours(&self, ingress: &Object, caches: &Caches) -> bool {
        takes(&self.nginx.flags, ingress, caches.all(Resource::INGRESSCLASSES))
    }

    /// Returns the addresses to publish in Ingress status. Models runningAddresses.
    fn addresses(&self, caches: &Caches) -> Vec<Value> {
        let entry = |address: &str| {
            let field = if address.parse::<Ipv4Addr>().is_ok() { "ip" } else { "hostname" };
            Value::map([(field, Value::from(address))])
        };
        if let Some(addresses) = self.nginx.flags.get("publish-status-address") {
            return list(&addresses).map(entry).collect();
        }
        let Some(key) = &self.publish else {
            let node = caches.typed::<Node>(&self.node);
            let node_address = |kind: &str| {
                let address = node.as_ref()?.status.addresses.iter().find(|it| it.kind == kind)?;
                Some(entry(&address.address))
            };
            let is_internal = self.nginx.flags.is_on("report-node-internal-ip-address", false);
            let external = node_address("ExternalIP").filter(|_| !is_internal);
            return external.or_else(|| node_address("InternalIP")).into_iter().collect();
        };
        let Some(service) = caches.typed::<Service>(key) else { return Vec::new() };
        let external = service.spec.external_ips.iter().map(|it| entry(it));
        let balancers = service.status.load_balancer.ingress.iter();
        match service.spec.kind.as_str() {
            "LoadBalancer" => {
                balancers.map(|it| entry(it.at("ip").text())).chain(external).collect()
            }
            "NodePort" if !service.spec.external_ips.is_empty() => external.collect(),
            _ => vec![entry(&service.spec.cluster_ip)],
        }
    }

    /// Updates the addresses of an Ingress, or requeues it for the next round of status updates.
    fn publish(&mut self, ingress: &Object, work: &mut ReconcileContext<'_>) {
        let resource = Resource::INGRESSES;
        let key = ingress.key();
        let addresses = self.addresses(work.caches);
        let due = self.status_due.remove(&key);
        let current = ingress.part("status").at_path(&["loadBalancer", "ingress"]);
        if current.items() == addresses || !self.nginx.flags.is_on("update-status", true) {
            return;
        }
        let started_at = self.started_at.unwrap_or(work.now);
        let rounds =
            work.now.since(started_at).as_micros().div_ceil(self.status_interval.as_micros());
        let due = due.unwrap_or(started_at + self.status_interval * rounds as u32);
        if work.now < due {
            self.status_due.insert(key, due);
            return work.requeue_after(due.since(work.now));
        }
        let mut value = ingress.to_value();
        *value.entry_path(&["status", "loadBalancer", "ingress"]) = addresses.into();
        work.request(Call::Update {
            resource,
            key,
            part: Part::Status,
            body: Payload::Text(value),
        });
    }

    fn load_config(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = caches.all(Resource::CONFIGMAPS).iter().next();
        self.nginx.config = object.map(Config::read).unwrap_or_default();
        tasks.add_all(Resource::CONFIGMAPS, caches);
    }
}

impl Addon for IngressController {
    fn source(&self) -> Str {
        Str::new_static("nginx-ingress-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        let resources = [
            Resource::INGRESSES,
            Resource::INGRESSCLASSES,
            Resource::SERVICES,
            Resource::ENDPOINTSLICES,
            Resource::SECRETS,
        ];
        let mut all: Vec<Selection> = resources.into_iter().map(Selection::all).collect();
        all.push(single_object(Resource::NODES, &self.node));
        all.extend(self.config_map.iter().map(|key| single_object(Resource::CONFIGMAPS, key)));
        all
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        match object.resource() {
            Resource::INGRESSES => {
                if let Some(before) = &delta.before {
                    self.nginx.hosts.update(&before.key(), server_names(before), false);
                }
                if let Some(after) = delta.after.as_ref().filter(|it| self.is_ours(it, caches)) {
                    self.nginx.hosts.update(&after.key(), server_names(after), true);
                }
                tasks.add(Resource::INGRESSES, object.key());
            }
            Resource::INGRESSCLASSES => self.on_synced(caches, tasks),
            Resource::CONFIGMAPS => self.load_config(caches, tasks),
            Resource::SERVICES if self.publish.as_ref() == Some(&object.key()) => {
                tasks.add_all(Resource::INGRESSES, caches);
            }
            _ => {}
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        self.load_config(caches, tasks);
        self.nginx.hosts = HostIndex::default();
        for ingress in caches.all(Resource::INGRESSES).iter() {
            if self.is_ours(ingress, caches) {
                self.nginx.hosts.update(&ingress.key(), server_names(ingress), true);
            }
        }
        tasks.add_all(Resource::INGRESSES, caches);
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        self.started_at.get_or_insert(work.now);
        let object = work.caches.get(*resource, key);
        if let Some(config) = object.filter(|_| *resource == Resource::CONFIGMAPS) {
            return work.warn_of_options(config, &self.nginx.config.unsimulated);
        }
        let Some(ingress) = object.filter(|it| self.is_ours(it, work.caches)) else {
            self.seen.remove(key);
            self.status_due.remove(key);
            return;
        };
        if self.seen.insert(key.clone(), ingress.revision) != Some(ingress.revision) {
            if !self.nginx.flags.is_on("disable-sync-events", false) {
                work.normal(ingress, "Sync", "Scheduled for sync");
            }
            work.warn_of_unsimulated(ingress);
        }
        self.publish(ingress, work);
    }

    fn startup_error(&self) -> Option<(String, i32)> {
        self.nginx.flags.error.clone()
    }

    fn serves_port(&self, port: u16, _: &Caches) -> bool {
        matches!(port, 80 | HTTPS_PORT) || self.webhook_port == Some(port)
    }

    fn handshake(&self, host: &str, port: u16, caches: &Caches) -> Handshake {
        if port == 80 {
            return Handshake::Plain;
        }
        let (server, _) = self.nginx.server(host, caches);
        Handshake::Tls(self.nginx.ingresses(&server, caches).into_iter().find_map(|ingress| {
            let all = ingress.part("spec").at("tls").items();
            let lists_host =
                |tls: &&Value| tls.at("hosts").items().iter().any(|it| it.text() == server);
            let name = all.iter().find(lists_host).or(all.first())?.at("secretName").text();
            caches.secret_data(&Key::new(ingress.namespace(), name), "tls.crt")
        }))
    }

    fn serve(&mut self, request: &HttpRequest, ctx: &mut ServeContext<'_>) -> HttpReply {
        if self.webhook_port != Some(ctx.port) {
            return self.nginx.serve(request, ctx);
        }
        admission::review(request, &|ingress| match self.is_ours(ingress, ctx.caches)
            && !ingress.meta().is_deleting()
        {
            true => admission::check(ingress, &self.nginx, ctx.caches),
            false => Ok(()),
        })
    }
}
