//! Post-start hooks: create the system namespaces, RBAC roles, PriorityClasses, APIServices and the
//! `kubernetes` Service.
//!
//! Models the apiserver's post-start hooks and
//! pkg/controlplane/controller/{systemnamespaces,kubernetesservice}. Every apiserver runs them;
//! they are idempotent.

mod api_services;
pub(crate) mod flow;
mod identity;
mod kubernetes_service;
mod roles;

pub(crate) use identity::ServerIdentity;
pub(crate) use roles::node_rules;

use super::{Apiserver, Out, Record, Timer};
use orrery_api::rpc::{Call, Payload};
use orrery_api::{Key, Object, Resource, Str, Timestamp, Value};
use orrery_sim::Duration;
use orrery_validation::SYSTEM_PRIORITY_CLASSES;

const NAMESPACES: [&str; 4] = ["default", "kube-system", "kube-public", "kube-node-lease"];

/// The ConfigMap that records since when the use of legacy Secret-based tokens is tracked.
const TOKEN_TRACKING: &str = "kube-apiserver-legacy-service-account-token-tracking";

/// The descriptions of `SYSTEM_PRIORITY_CLASSES`, in the same order.
const DESCRIPTIONS: [&str; 2] = [
    "Used for system critical pods that must run in the cluster, but can be moved to another node \
     if necessary.",
    "Used for system critical pods that must not be moved from their current node.",
];

/// The reconcile interval. Models EndpointInterval.
const INTERVAL: Duration = Duration::from_secs(10);
/// The reconcile interval during startup.
const STARTUP_INTERVAL: Duration = Duration::from_millis(100);
/// The interval at which an outage of etcd is checked for its end.
const OUTAGE_INTERVAL: Duration = Duration::from_secs(1);

impl Apiserver {
    /// Creates the missing bootstrap objects and schedules the next run.
    pub(super) fn bootstrap(&mut self, out: &mut Out) {
        self.check_store(out);
        if self.store.outage.is_some() || self.store.terminated_at.is_some() {
            return out.timer(OUTAGE_INTERVAL, Timer::Bootstrap);
        }
        if !self.is_connected(out.now()) {
            return out.timer(STARTUP_INTERVAL, Timer::Bootstrap);
        }
        for name in NAMESPACES {
            let namespace = || Value::map([("metadata", named(name))]);
            self.ensure(Resource::NAMESPACES, "", name, &namespace, out);
        }
        if self.cache.get(Resource::NAMESPACES, &Key::new("", "default")).is_none() {
            return out.timer(STARTUP_INTERVAL, Timer::Bootstrap);
        }
        let was_bootstrapped = self.is_bootstrapped;
        // These objects are restored only once per start, unlike the flow control objects below.
        if !self.is_bootstrapped {
            let missing =
                api_services::all().iter().filter(|it| self.ensure_object(it, out)).count();
            let outdated = roles::all().iter().filter(|it| self.reconcile_role(it, out)).count();
            let absent = self.ensure_addons(out);
            self.is_bootstrapped = missing + outdated + absent == 0;
            if self.is_bootstrapped {
                out.record(Record::Bootstrapped);
            }
        }
        flow::all().iter().for_each(|object| _ = self.ensure_object(object, out));
        out.timer(if self.is_bootstrapped { INTERVAL } else { STARTUP_INTERVAL }, Timer::Bootstrap);
        self.ensure_kubernetes_service(out);
        self.reconcile_endpoints(was_bootstrapped, out);
        self.renew_identity(out);
        self.discover_aggregated(out);
        for ((name, value), description) in SYSTEM_PRIORITY_CLASSES.into_iter().zip(DESCRIPTIONS) {
            let class = || {
                Value::map([
                    ("metadata", named(name)),
                    ("description", description.into()),
                    ("value", value.into()),
                ])
            };
            self.ensure(Resource::PRIORITYCLASSES, "", name, &class, out);
        }
        let settings = self.settings.clone();
        let network = || {
            let cidrs = Value::from(vec![settings.options.services.to_string().into()]);
            Value::map([
                ("metadata", named("kubernetes")),
                ("spec", Value::map([("cidrs", cidrs)])),
            ])
        };
        self.ensure(Resource::SERVICECIDRS, "", "kubernetes", &network, out);
        // Models pkg/controlplane/controller/legacytokentracking.
        let now = Timestamp::at(out.now());
        let tracking = || {
            let since = Value::map([("since", Value::from(&now.to_string()[..10]))]);
            Value::map([("metadata", named(TOKEN_TRACKING)), ("data", since)])
        };
        self.ensure(Resource::CONFIGMAPS, "kube-system", TOKEN_TRACKING, &tracking, out);
    }

    /// Creates the missing addons and returns how many it requested. The last addon is created
    /// after all others and marks completion: while it exists, deleted addons are not recreated.
    fn ensure_addons(&mut self, out: &mut Out) -> usize {
        let settings = self.settings.clone();
        let Some((last, rest)) = settings.addons.split_last() else { return 0 };
        let key = |value: &Value| {
            let meta = value.at("metadata");
            let api_version = value.at("apiVersion").text();
            let kind = value.at("kind").text();
            let key = Key::new(meta.at("namespace").text(), meta.at("name").text());
            Some((Resource::of_kind(api_version, kind)?, key))
        };
        let exists = |server: &Self, value: &Value| {
            key(value).is_none_or(|(resource, key)| server.cache.get(resource, &key).is_some())
        };
        if exists(self, last) {
            return 0;
        }
        let missing: Vec<&Value> = rest.iter().filter(|value| !exists(self, value)).collect();
        let to_create = if missing.is_empty() { vec![last] } else { missing };
        for value in &to_create {
            if let Some((resource, key)) = key(value) {
                self.ensure(resource, key.namespace(), key.name(), &|| (*value).clone(), out);
            }
        }
        to_create.len()
    }

    /// Creates an object if it is missing, and returns whether it was missing.
    fn ensure_object(&mut self, object: &Object, out: &mut Out) -> bool {
        let resource = object.resource();
        let is_missing = self.cache.get(resource, &object.key()).is_none();
        if is_missing {
            let namespace = object.meta().namespace.clone();
            let body = Payload::Object(object.clone());
            self.loopback_request(Call::Create { resource, namespace, body }, out);
        }
        is_missing
    }

    fn ensure(
        &mut self,
        resource: Resource,
        namespace: &str,
        name: &str,
        build: &dyn Fn() -> Value,
        out: &mut Out,
    ) {
        let key = Key::new(namespace, name);
        if self.cache.get(resource, &key).is_some() {
            return;
        }
        let mut value = build();
        *value.entry("apiVersion") = resource.api_version().into();
        *value.entry("kind") = resource.info().kind.into();
        let body = Payload::Text(value);
        let namespace = Str::from(namespace);
        self.loopback_request(Call::Create { resource, namespace, body }, out);
    }
}

/// Returns metadata with only a name.
fn named(name: &str) -> Value {
    Value::map([("name", Value::from(name))])
}

/// Parses a comma-separated list, as used in this directory's tables.
fn comma_list(list: &str) -> Value {
    list.split(',').map(Value::from).collect()
}

/// Splits `namespace/name`; a bare name has an empty namespace.
fn split_name(name: &str) -> (&str, &str) {
    name.split_once('/').unwrap_or(("", name))
}
