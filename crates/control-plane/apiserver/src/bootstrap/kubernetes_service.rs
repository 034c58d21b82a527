//! The `kubernetes` Service, through which pods reach the API; its endpoints are the apiservers
//! that are alive.
//!
//! Models pkg/controlplane/controller/kubernetesservice and pkg/controlplane/reconcilers.
//!
//! Departure: an apiserver counts as alive by its identity Lease, and has no key in `masterleases`.

use crate::{Apiserver, Out};
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::{Key, Object, Resource, Str, Value};

impl Apiserver {
    /// Makes the endpoints this apiserver and the others that are alive. While it is starting, and
    /// the others may be too, it removes none.
    pub(super) fn reconcile_endpoints(&mut self, may_remove: bool, out: &mut Out) {
        let own = self.settings.host.1.clone();
        let Some(listed) = self.listed_endpoints() else { return };
        let is_wanted = |ip: &&Str| {
            **ip == own || !may_remove && listed.contains(ip) || self.has_live_lease(ip, out.now())
        };
        let wanted: Vec<Str> = self.settings.advertised.iter().filter(is_wanted).cloned().collect();
        if wanted != listed && !wanted.is_empty() {
            self.write_endpoints(&wanted, out);
        }
    }

    /// Removes this apiserver from the endpoints, unless it is the last.
    pub(crate) fn remove_own_endpoint(&mut self, out: &mut Out) {
        self.delete_identity(out);
        let mut others = self.listed_endpoints().unwrap_or_default();
        others.retain(|ip| *ip != self.settings.host.1);
        if !others.is_empty() {
            self.write_endpoints(&others, out);
        }
    }

    /// Returns the addresses in the Endpoints, unless this is the cluster's only apiserver.
    fn listed_endpoints(&self) -> Option<Vec<Str>> {
        if self.settings.advertised.len() < 2 {
            return None;
        }
        let value = self.cache.get(Resource::ENDPOINTS, &service_key())?.to_value();
        let subsets = value.at("subsets").items().iter();
        let addresses = subsets.flat_map(|subset| subset.at("addresses").items());
        Some(addresses.map(|address| address.at("ip").text().into()).collect())
    }

    fn write_endpoints(&mut self, addresses: &[Str], out: &mut Out) {
        for (resource, field, wanted) in [
            (Resource::ENDPOINTS, "subsets", legacy_endpoints(addresses)),
            (Resource::ENDPOINTSLICES, "endpoints", endpoint_slice(addresses)),
        ] {
            let key = service_key();
            let Some(existing) = self.cache.get(resource, &key) else { continue };
            let mut value = existing.to_value();
            *value.entry(field) = wanted.at(field).clone();
            let body = Payload::Object(Object::load(resource, &value));
            self.loopback_request(Call::Update { resource, key, part: Part::Main, body }, out);
        }
    }

    /// Creates the Service, its EndpointSlice and its Endpoints if they are missing.
    pub(super) fn ensure_kubernetes_service(&mut self, out: &mut Out) {
        let settings = self.settings.clone();
        let service = || {
            Value::map([
                ("metadata", api_metadata("kubernetes", &[("component", "apiserver")])),
                // The Service gets the first usable address of the Service CIDR.
                ("spec", api_spec(&settings.options.services.at(1))),
            ])
        };
        self.ensure(Resource::SERVICES, "default", "kubernetes", &service, out);
        let slice = || endpoint_slice(&settings.advertised);
        self.ensure(Resource::ENDPOINTSLICES, "default", "kubernetes", &slice, out);
        let endpoints = || legacy_endpoints(&settings.advertised);
        self.ensure(Resource::ENDPOINTS, "default", "kubernetes", &endpoints, out);
    }
}

fn service_key() -> Key {
    Key::new("default", "kubernetes")
}

fn endpoint_slice(addresses: &[Str]) -> Value {
    let labels = labels_of(&[("kubernetes.io/service-name", "kubernetes")]);
    let endpoints = addresses.iter().map(|address| {
        Value::map([
            ("addresses", Value::from(vec![address.clone().into()])),
            ("conditions", Value::map([("ready", true.into())])),
        ])
    });
    Value::map([
        ("metadata", Value::map([("name", Value::from("kubernetes")), ("labels", labels)])),
        ("addressType", "IPv4".into()),
        ("endpoints", endpoints.collect()),
        ("ports", vec![port("https", 6443)].into()),
    ])
}

fn legacy_endpoints(addresses: &[Str]) -> Value {
    const SKIP: &str = "endpointslice.kubernetes.io/skip-mirror";
    let addresses = addresses.iter().map(|address| Value::map([("ip", address.clone().into())]));
    let subset = Value::map([
        ("addresses", addresses.collect()),
        ("ports", vec![port("https", 6443)].into()),
    ]);
    let metadata =
        Value::map([("name", "kubernetes".into()), ("labels", labels_of(&[(SKIP, "true")]))]);
    Value::map([("metadata", metadata), ("subsets", vec![subset].into())])
}

fn api_metadata(name: &str, labels: &[(&str, &str)]) -> Value {
    let mut all = labels_of(labels);
    *all.entry("provider") = "kubernetes".into();
    Value::map([("name", name.into()), ("labels", all)])
}

fn labels_of(labels: &[(&str, &str)]) -> Value {
    let mut all = Value::map::<&str, 0>([]);
    for (key, value) in labels {
        *all.entry(key) = (*value).into();
    }
    all
}

fn api_spec(address: &str) -> Value {
    let mut port = port("https", 443);
    *port.entry("targetPort") = 6443.into();
    Value::map([
        ("clusterIP", Value::from(address)),
        ("clusterIPs", vec![address.into()].into()),
        ("ports", vec![port].into()),
        ("type", "ClusterIP".into()),
    ])
}

fn port(name: &str, number: i64) -> Value {
    Value::map([("name", name.into()), ("port", number.into()), ("protocol", "TCP".into())])
}
