//! Finds the Services, their backend pods and the NetworkPolicies that apply to them.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::names::id_of;
use orrery_api::labels::Selector;
use orrery_api::types::{self, EndpointSlice, LabelSelector, Service, ServicePort};
use orrery_api::{Codec, Collection, Key, Object, Resource, Value};
use orrery_cluster::Cluster;
use orrery_images as images;
use orrery_network_policy::{View, Way};
use orrery_sim::{SharedSort, VecMap};
use orrery_view::network::{IngressPolicy, NoEndpoints, ServiceSheet};
use orrery_view::picture::Picture;
use orrery_view::pod::{PodDisplayState, PodId, PodView};
use orrery_view::subject::ObjectId;

/// A Service with its backends.
#[derive(Clone, Debug)]
pub(super) struct ServiceBackends {
    /// What the close-up says of it, but for the command that tests it.
    pub sheet: ServiceSheet,
    /// The backend pods, sorted by name.
    pub pods: Vec<PodView>,
}

impl ServiceBackends {
    pub(super) fn is_users(&self) -> bool {
        is_users(&self.sheet.id)
    }
}

/// Returns whether a Service is other than `default/kubernetes` and those in `kube-system`.
fn is_users(id: &ObjectId) -> bool {
    id.namespace != "kube-system" && (id.namespace != "default" || id.name != "kubernetes")
}

/// The resources whose changes can change the result of `all`.
pub(super) const INPUTS: [Resource; 5] = [
    Resource::SERVICES,
    Resource::ENDPOINTSLICES,
    Resource::PODS,
    Resource::NETWORKPOLICIES,
    Resource::NAMESPACES,
];

/// Returns all Services: first the user's, and of those first the ones in `default`.
pub(super) fn all(cluster: &Cluster, picture: &Picture) -> Vec<ServiceBackends> {
    let none = Collection::default();
    let of = |resource| cluster.collection(resource).unwrap_or(&none);
    let mut slices: VecMap<Key, Vec<&Object>> = VecMap::new();
    for slice in of(Resource::ENDPOINTSLICES).iter() {
        if let Some(name) = slice.meta().labels.get("kubernetes.io/service-name") {
            slices.entry(Key::new(slice.namespace(), name)).or_default().push(slice);
        }
    }
    let view =
        View { policies: of(Resource::NETWORKPOLICIES), namespaces: of(Resource::NAMESPACES) };
    let backends = of(Resource::SERVICES).iter().filter_map(|object| {
        let service = object.get::<Service>()?;
        let id = id_of(object);
        let slices = slices.get(&object.key()).map_or(&[][..], Vec::as_slice);
        let mut pods: Vec<PodView> = slices.iter().flat_map(|it| pods_of(it, picture)).collect();
        pods.shared_sort_by(|one, other| one.name.cmp(&other.name));
        pods.dedup_by(|one, other| one.id == other.id);
        let first = pods.first().map(|pod| Key::new(&pod.namespace, &pod.name));
        let first = first.and_then(|key| of(Resource::PODS).get(&key));
        let (ready, endpoints) = count_endpoints(slices);
        let is_alias = service.spec.kind == "ExternalName";
        let balancers = service.status.load_balancer.ingress.iter();
        let external = balancers.flat_map(|it| [it.at("ip").text(), it.at("hostname").text()]);
        let node_ports = service.spec.ports.iter().filter_map(|it| it.node_port.try_into().ok());
        let port = service.spec.ports.first().and_then(|it| it.port.try_into().ok()).unwrap_or(80);
        let sheet = ServiceSheet {
            port,
            kind: service.spec.kind.clone(),
            address: match is_alias {
                true => service.spec.external_name.clone(),
                false => service.spec.cluster_ip.clone(),
            },
            external: external.filter(|it| !it.is_empty()).map(SmolStr::from).collect(),
            ports: service.spec.ports.iter().map(port_text).collect(),
            node_ports: node_ports.filter(|port| *port != 0).collect(),
            selector: Selector::from_map(&service.spec.selector).to_smolstr(),
            endpoints,
            ready,
            slot: pods.first().map(|pod| pod.owner.slot),
            no_endpoints: (endpoints == 0 && !is_alias)
                .then(|| no_endpoints_reason(object, service, of(Resource::PODS))),
            policies: first.map(|pod| ingress_policies(&view, pod)).unwrap_or_default(),
            send_command: String::new(),
            only_connects: !is_users(&id) || crate::traffic::lacks_http(cluster, object),
            id,
        };
        Some(ServiceBackends { sheet, pods })
    });
    let mut backends: Vec<ServiceBackends> = backends.collect();
    backends.shared_sort_by_key(|it| {
        (!it.is_users(), it.sheet.id.is_system(), it.sheet.id.namespace != "default")
    });
    backends
}

/// Counts the ready addresses in a Service's EndpointSlices, and all of them.
fn count_endpoints(slices: &[&Object]) -> (usize, usize) {
    let slices = slices.iter().filter_map(|slice| slice.get::<EndpointSlice>());
    let endpoints = slices.flat_map(|slice| slice.body.endpoints.iter());
    let addresses: std::collections::BTreeMap<_, bool> =
        endpoints.map(|it| (it.addresses.first(), it.conditions.ready != Some(false))).collect();
    (addresses.values().filter(|is_ready| **is_ready).count(), addresses.len())
}

fn port_text(port: &ServicePort) -> SmolStr {
    let mut text = format!("{} → {}", port.port, port.target_port);
    if port.protocol != "TCP" {
        text += &format!(" {}", port.protocol);
    }
    if port.node_port != 0 {
        text += &format!(", nodePort {}", port.node_port);
    }
    text.into()
}

/// Returns the ready user pods that back no Service and have busybox's programs, including `wget`.
pub(super) fn idle_clients(
    cluster: &Cluster,
    picture: &Picture,
    backends: &[ServiceBackends],
) -> Vec<PodView> {
    let is_backend = |pod: &PodView| {
        backends.iter().flat_map(|service| &service.pods).any(|other| other.id == pod.id)
    };
    let mut clients: Vec<PodView> = { picture.pods.values() }
        .filter(|pod| pod.look == PodDisplayState::Ready && !pod.is_system() && !is_backend(pod))
        .filter(|pod| has_wget(cluster, pod) == Some(true))
        .cloned()
        .collect();
    clients.shared_sort_by(|one, other| one.name.cmp(&other.name));
    clients
}

fn has_wget(cluster: &Cluster, pod: &PodView) -> Option<bool> {
    let object = cluster.collection(Resource::PODS)?.get(&Key::new(&pod.namespace, &pod.name))?;
    let image = &object.get::<types::Pod>()?.spec.containers.first()?.image;
    Some(images::flavour(image) == images::flavour("busybox"))
}

fn pods_of(slice: &Object, picture: &Picture) -> Vec<PodView> {
    let Some(slice) = slice.get::<EndpointSlice>() else { return Vec::new() };
    let targets = slice.body.endpoints.iter().filter_map(|it| it.target_ref.as_ref());
    targets.filter_map(|it| picture.pods.get(&PodId(it.uid.to_smolstr()))).cloned().collect()
}

fn no_endpoints_reason(object: &Object, service: &Service, pods: &Collection) -> NoEndpoints {
    let selector = &service.spec.selector;
    if selector.is_empty() {
        return NoEndpoints::NoSelector;
    }
    let selector = Selector::from_map(selector);
    let mut candidates = pods.in_namespace(object.namespace());
    match candidates.any(|pod| selector.matches(&pod.meta().labels)) {
        true => NoEndpoints::PodsNotRunning,
        false => NoEndpoints::NoMatchingPods(selector.to_smolstr()),
    }
}

/// Returns the NetworkPolicies that isolate a pod for ingress, with the peers that each allows.
fn ingress_policies(view: &View<'_>, pod: &Object) -> Vec<IngressPolicy> {
    let to_view = |policy: &Object| {
        let rules = policy.part("spec").at("ingress").items();
        let peers = rules.iter().flat_map(|rule| rule.at("from").items());
        IngressPolicy {
            policy: id_of(policy),
            allowed_peers: peers.map(peer).collect(),
            allows_all: rules.iter().any(|rule| rule.at("from").items().is_empty()),
        }
    };
    view.isolating_policies(Way::Into, pod).map(to_view).collect()
}

/// Formats a NetworkPolicy peer: `app=web`, `team=a/app=web` or `10.0.0.0/8`.
fn peer(peer: &Value) -> SmolStr {
    let labels = |name: &str| match peer.at(name) {
        Value::Null => None,
        selector => Some(Selector::from(&LabelSelector::load(selector)).to_smolstr()),
    };
    let or_wildcard = |labels: SmolStr| if labels.is_empty() { "*".into() } else { labels };
    match (peer.at("ipBlock").at("cidr").text(), labels("namespaceSelector"), labels("podSelector"))
    {
        ("", Some(namespace), Some(pod)) => {
            format_smolstr!("{}/{}", or_wildcard(namespace), or_wildcard(pod))
        }
        ("", Some(namespace), None) => format_smolstr!("{}/*", or_wildcard(namespace)),
        ("", None, pod) => or_wildcard(pod.unwrap_or_default()),
        (range, ..) => range.into(),
    }
}
