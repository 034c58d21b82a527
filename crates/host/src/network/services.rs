//! Finds the user's Services, their backend pods and the NetworkPolicies that apply to them.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_api::labels::Selector;
use orrery_api::types::{self, EndpointSlice, LabelSelector, Service};
use orrery_api::{Codec, Collection, Key, Object, Resource, Value};
use orrery_cluster::Cluster;
use orrery_cni::{View, Way};
use orrery_kubelet::workload;
use orrery_sim::{SharedSort, VecMap};
use orrery_view::network::{Deserted, Guard};
use orrery_view::picture::Picture;
use orrery_view::pod::{PodId, PodLook, PodView};
use orrery_view::subject::ObjectId;

/// A Service with its backends.
#[derive(Clone, Debug)]
pub struct Served {
    pub id: ObjectId,
    /// The cluster IP (the string "None" for a headless Service), or the external name.
    pub ip: SmolStr,
    /// The first port.
    pub port: u16,
    /// The backend pods, sorted by name.
    pub pods: Vec<Pod>,
    /// The reason that there are no backends.
    pub deserted: Option<Deserted>,
    /// The NetworkPolicies that restrict ingress to the first backend.
    pub guards: Vec<Guard>,
}

/// A pod and its IP.
pub type Pod = (PodView, SmolStr);

/// The versions of the `INPUT_RESOURCES` collections.
pub type Seen = [u64; 5];

const READ: [Resource; 5] = [
    Resource::SERVICES,
    Resource::ENDPOINTSLICES,
    Resource::PODS,
    Resource::NETWORKPOLICIES,
    Resource::NAMESPACES,
];

/// Returns a value that changes whenever the result of `all` may change.
pub fn seen(cluster: &Cluster) -> Seen {
    READ.map(|resource| cluster.collection(resource).map_or(0, Collection::version))
}

/// Returns all Services except `default/kubernetes` and those in `kube-system`.
pub fn all(cluster: &Cluster, picture: &Picture) -> Vec<Served> {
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
    let is_own = |service: &&Object| {
        let key = (service.namespace(), service.name());
        service.namespace() != "kube-system" && key != ("default", "kubernetes")
    };
    let services = of(Resource::SERVICES).iter().filter(is_own);
    let served = services.filter_map(|object| {
        let service = object.get::<Service>()?;
        let id = ObjectId::new("Service", object.namespace(), object.name());
        let slices = slices.get(&object.key()).map_or(&[][..], Vec::as_slice);
        let mut pods: Vec<Pod> = slices.iter().flat_map(|it| pods_of(it, picture)).collect();
        pods.shared_sort_by(|one, other| one.0.name.cmp(&other.0.name));
        pods.dedup_by(|one, other| one.0.id == other.0.id);
        let first = pods.first().map(|(pod, _)| Key::new(&pod.namespace, &pod.name));
        let first = first.and_then(|key| of(Resource::PODS).get(&key));
        Some(Served {
            deserted: pods.is_empty().then(|| why_deserted(object, service, of(Resource::PODS))),
            guards: first.map(|pod| guards(&view, pod)).unwrap_or_default(),
            ip: match service.spec.kind.as_str() {
                "ExternalName" => service.spec.external_name.clone(),
                _ => service.spec.cluster_ip.clone(),
            },
            port: service
                .spec
                .ports
                .first()
                .and_then(|port| port.port.try_into().ok())
                .unwrap_or(80),
            id,
            pods,
        })
    });
    served.collect()
}

/// Returns the ready user pods that back no Service and have busybox's programs, including `wget`.
pub fn idle(cluster: &Cluster, picture: &Picture, served: &[Served]) -> Vec<Pod> {
    let is_served = |pod: &PodView| {
        served.iter().flat_map(|service| &service.pods).any(|(other, _)| other.id == pod.id)
    };
    let mut idle: Vec<Pod> = { picture.pods.values() }
        .filter(|pod| pod.look == PodLook::Ready && !pod.is_of_system() && !is_served(pod))
        .filter_map(|pod| with_wget(cluster, pod))
        .collect();
    idle.shared_sort_by(|one, other| one.0.name.cmp(&other.0.name));
    idle
}

/// Returns a pod with its IP if its first container has `wget`.
fn with_wget(cluster: &Cluster, pod: &PodView) -> Option<Pod> {
    let object = cluster.collection(Resource::PODS)?.get(&Key::new(&pod.namespace, &pod.name))?;
    let known = object.get::<types::Pod>()?;
    let image = &known.spec.containers.first()?.image;
    let has_wget = workload::flavour(image) == workload::flavour("busybox");
    has_wget.then(|| (pod.clone(), known.status.pod_ip.clone()))
}

/// Returns the pods of an EndpointSlice with their IPs.
fn pods_of(slice: &Object, picture: &Picture) -> Vec<Pod> {
    let Some(slice) = slice.get::<EndpointSlice>() else { return Vec::new() };
    let pods = slice.body.endpoints.iter().filter_map(|endpoint| {
        let uid = PodId(endpoint.target_ref.as_ref()?.uid.to_smolstr());
        Some((picture.pods.get(&uid)?.clone(), endpoint.addresses.first()?.clone()))
    });
    pods.collect()
}

fn why_deserted(object: &Object, service: &Service, pods: &Collection) -> Deserted {
    let selector = &service.spec.selector;
    if selector.is_empty() {
        return Deserted::SelectsNothing;
    }
    let labels = selector.iter().map(|(key, value)| format!("{key}={value}"));
    let labels = labels.collect::<Vec<_>>().join(",");
    let selector = Selector::from_map(selector);
    let mut own = pods.in_namespace(object.namespace());
    match own.any(|pod| selector.matches(&pod.meta().labels)) {
        true => Deserted::Waits,
        false => Deserted::NoPods(labels.into()),
    }
}

/// Returns the NetworkPolicies that isolate a pod for ingress, with the peers that each allows.
fn guards(view: &View<'_>, pod: &Object) -> Vec<Guard> {
    let guard = |policy: &Object| {
        let rules = policy.part("spec").at("ingress").items();
        let peers = rules.iter().flat_map(|rule| rule.at("from").items());
        Guard {
            policy: ObjectId::new("NetworkPolicy", policy.namespace(), policy.name()),
            lets_in: peers.map(peer).collect(),
            is_open: rules.iter().any(|rule| rule.at("from").items().is_empty()),
        }
    };
    view.closing(Way::Into, pod).map(guard).collect()
}

/// Formats a NetworkPolicy peer: `app=web`, `team=a/app=web` or `10.0.0.0/8`.
fn peer(peer: &Value) -> SmolStr {
    let labels = |name: &str| match peer.at(name) {
        Value::Null => None,
        selector => Some(Selector::from(&LabelSelector::load(selector)).to_smolstr()),
    };
    let wide = |labels: SmolStr| if labels.is_empty() { "*".into() } else { labels };
    match (peer.at("ipBlock").at("cidr").text(), labels("namespaceSelector"), labels("podSelector"))
    {
        ("", Some(space), Some(pod)) => format_smolstr!("{}/{}", wide(space), wide(pod)),
        ("", Some(space), None) => format_smolstr!("{}/*", wide(space)),
        ("", None, pod) => wide(pod.unwrap_or_default()),
        (range, ..) => range.into(),
    }
}
