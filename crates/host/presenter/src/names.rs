//! Conversions between engine and page identifiers: hosts, addresses, objects and times.

use smol_str::SmolStr;

use orrery_api::types::ObjectReference;
use orrery_api::{Key, Object, Resource};
use orrery_apiserver::PREFIX;
use orrery_app::ObjectRef;
use orrery_cluster::{Cluster, Component, Hop, Topology};
use orrery_sim::{Address, Duration, HostId, Time};
use orrery_view::subject::{Location, ObjectId, Part};

use super::map::picture::{Keys, objects_with_prefix};

pub(crate) use orrery_diagnosis::resource_of;

pub(crate) fn object_id(resource: Resource, key: &Key) -> ObjectId {
    ObjectId::new(resource.info().kind, key.namespace(), key.name())
}

pub(crate) fn id_of(object: &Object) -> ObjectId {
    object_id(object.resource(), &object.key())
}

pub(crate) fn id_of_ref(object: &ObjectRef) -> ObjectId {
    object_id(object.resource, &object.key)
}

pub(crate) fn key(id: &ObjectId) -> Key {
    Key::new(&id.namespace, &id.name)
}

/// Returns the id of the object that `reference` points to.
pub(crate) fn referenced_id(reference: &ObjectReference) -> ObjectId {
    // An Event may give a Node's namespace as either empty or `default`.
    let resource = Resource::of_kind(&reference.api_version, &reference.kind);
    let namespaced = resource.is_none_or(|resource| resource.info().namespaced);
    let namespace = if namespaced { reference.namespace.as_str() } else { "" };
    ObjectId::new(&reference.kind, namespace, &reference.name)
}

/// Returns the resource of a kind that is built in, or that a CRD among `keys` defines.
pub(crate) fn resource_in(keys: &Keys, kind: &str) -> Option<Resource> {
    resource_of(kind).or_else(|| custom_resources(keys).find(|it| it.info().kind == kind))
}

/// Returns the resources that the CRDs among `keys` define, each in its storage version.
pub(crate) fn custom_resources(keys: &Keys) -> impl Iterator<Item = Resource> {
    objects_with_prefix(keys, Resource::CUSTOMRESOURCEDEFINITIONS, "").filter_map(|definition| {
        let mut versions = definition.part("spec").at("versions").items().iter();
        let stored = versions.find(|it| it.at("storage").as_bool() == Some(true))?;
        Some(Resource::defined(&definition.to_value(), stored.at("name").text()))
    })
}

/// Returns the etcd key of an object.
pub(crate) fn store_key(keys: &Keys, id: &ObjectId) -> Option<SmolStr> {
    Some(orrery_apiserver::key_of(resource_in(keys, &id.kind)?, &key(id)))
}

/// Returns the id of the built-in object at an etcd key.
pub(crate) fn id_from_store_key(key: &str) -> Option<ObjectId> {
    id_among(Resource::all(), key)
}

/// Returns the id of the custom resource at an etcd key.
pub(crate) fn custom_id(keys: &Keys, key: &str) -> Option<ObjectId> {
    id_among(custom_resources(keys), key)
}

fn id_among(mut resources: impl Iterator<Item = Resource>, key: &str) -> Option<ObjectId> {
    let rest = key.strip_prefix(PREFIX)?;
    resources.find_map(|resource| {
        let name = rest.strip_prefix(resource.info().storage)?.strip_prefix('/')?;
        Some(object_id(resource, &Key::parse(name)))
    })
}

/// Returns the location of a component on the cluster diagram.
pub(crate) fn component_location(component: Component, topology: &Topology) -> Location {
    let part = |host: HostId, part: Part| Location::Part(topology.name(host).clone(), part);
    match component {
        Component::Etcd(at) => part(topology.master(at), Part::Etcd),
        Component::Apiserver(at) => part(topology.master(at), Part::Apiserver),
        Component::Scheduler(at) => part(topology.master(at), Part::Scheduler),
        Component::ControllerManager(at) => part(topology.master(at), Part::Controllers),
        Component::Kubelet(host) => part(host, Part::Kubelet),
        Component::Proxy(host) => part(host, Part::Proxy),
        Component::Addons(host) => part(host, Part::Host),
        Component::StandIns | Component::LoadBalancer => Location::Balancer,
        Component::Terminal | Component::Outside => Location::Terminal,
    }
}

/// Returns the location of an address on the cluster diagram.
pub(crate) fn address_location(address: Address, topology: &Topology) -> Location {
    match topology.component(address) {
        Some(component) => component_location(component, topology),
        None => Location::Part(topology.name(address.host).clone(), Part::Host),
    }
}

/// Returns the location of a hop of a packet that `host` sent: kube-proxy for one of its rules.
pub(crate) fn hop_location(host: HostId, hop: &Hop, topology: &Topology) -> Location {
    match hop {
        _ if host == topology.user_host() => Location::Terminal,
        Hop::Rule(_) => Location::part(topology.name(host), Part::Proxy),
        _ => Location::part(topology.name(host), Part::Host),
    }
}

/// Returns the component at a location; `None` if it is no process of the simulation.
pub(crate) fn component_at(location: &Location, topology: &Topology) -> Option<Component> {
    let Location::Part(host, part) = location else { return None };
    let host = topology.host(host)?;
    let master = u8::try_from(host.0).ok().filter(|_| topology.is_master(host));
    match part {
        Part::Etcd => master.map(Component::Etcd),
        Part::Apiserver => master.map(Component::Apiserver),
        Part::Scheduler => master.map(Component::Scheduler),
        Part::Controllers => master.map(Component::ControllerManager),
        Part::Kubelet => Some(Component::Kubelet(host)),
        Part::Proxy => Some(Component::Proxy(host)),
        Part::Runtime | Part::Host => None,
    }
}

/// Converts a time to the duration since the simulation started.
pub(crate) fn instant(cluster: &Cluster, time: Time) -> Duration {
    time.since(cluster.config().start)
}

/// Formats a rule's Service and port. The port is 0 if it is not known.
pub(crate) fn backend_label(service: &Key, port: u16) -> String {
    if port == 0 { service.name().to_owned() } else { format!("{}:{port}", service.name()) }
}

/// Returns whether an object is a workload of a system namespace.
pub(crate) fn is_addon_workload(id: &ObjectId) -> bool {
    id.is_system() && matches!(id.kind.as_str(), "Deployment" | "DaemonSet" | "StatefulSet")
}

/// Returns the name of the add-on to which such a workload belongs.
pub(crate) fn addon_name(workload: &ObjectId) -> &str {
    match workload.namespace.as_str() {
        "kube-system" => &workload.name,
        own => own.strip_suffix("-system").unwrap_or(own),
    }
}
