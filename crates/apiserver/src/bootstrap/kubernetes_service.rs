//! The `kubernetes` Service, through which pods reach the API; its endpoints are all apiservers.
//!
//! Models pkg/controlplane/controller/kubernetesservice and pkg/controlplane/reconcilers.

use crate::{Apiserver, Out};
use orrery_api::{Resource, Str, Value};

impl Apiserver {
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
