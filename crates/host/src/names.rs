//! Conversions between engine and page identifiers: hosts, addresses, objects and times.

use smol_str::SmolStr;

use orrery_api::types::ObjectReference;
use orrery_api::{Key, Resource};
use orrery_apiserver::PREFIX;
use orrery_cluster::{Cluster, Component, Places};
use orrery_sim::{Address, Duration, HostId, Time};
use orrery_view::subject::{ObjectId, Part, Place, Subject};

pub fn object_id(resource: Resource, key: &Key) -> ObjectId {
    ObjectId::new(resource.info().kind, key.namespace(), key.name())
}

/// Returns the id of the object that `reference` points to.
pub fn referred(reference: &ObjectReference) -> ObjectId {
    // An Event may give a Node's namespace as either empty or `default`.
    let resource = Resource::of_kind(&reference.api_version, &reference.kind);
    let namespaced = resource.is_none_or(|resource| resource.info().namespaced);
    let namespace = if namespaced { reference.namespace.as_str() } else { "" };
    ObjectId::new(&reference.kind, namespace, &reference.name)
}

/// Returns the resource for a kind name.
pub fn resource_of(kind: &str) -> Option<Resource> {
    Resource::all().find(|resource| resource.info().kind == kind)
}

/// Returns the etcd key of an object.
pub fn store_key(id: &ObjectId) -> Option<SmolStr> {
    let resource = resource_of(&id.kind)?;
    let key = Key::new(&id.namespace, &id.name);
    Some(orrery_apiserver::key_of(resource, &key))
}

/// Returns the id of the object at an etcd key.
pub fn stored_at(key: &str) -> Option<ObjectId> {
    let rest = key.strip_prefix(PREFIX)?;
    Resource::all().find_map(|resource| {
        let name = rest.strip_prefix(resource.info().storage)?.strip_prefix('/')?;
        Some(object_id(resource, &Key::parse(name)))
    })
}

/// Returns the location of a component on the cluster diagram.
pub fn place_of(component: Component, places: &Places) -> Place {
    let part = |host: HostId, part: Part| Place::Part(places.name(host).clone(), part);
    match component {
        Component::Etcd(at) => part(places.master(at), Part::Etcd),
        Component::Apiserver(at) => part(places.master(at), Part::Apiserver),
        Component::Scheduler(at) => part(places.master(at), Part::Scheduler),
        Component::ControllerManager(at) => part(places.master(at), Part::Controllers),
        Component::Kubelet(host) | Component::Proxy(host) | Component::Addons(host) => {
            part(host, Part::Kubelet)
        }
        Component::StandIns | Component::LoadBalancer => Place::Balancer,
        Component::Terminal | Component::Outside => Place::Terminal,
    }
}

/// Returns the location of an address on the cluster diagram.
pub fn place_at(address: Address, places: &Places) -> Place {
    match places.component(address) {
        Some(component) => place_of(component, places),
        None => Place::Part(places.name(address.host).clone(), Part::Kubelet),
    }
}

/// Returns the component at a location; `None` if the user cannot stop anything there.
pub fn component_at(place: &Place, places: &Places) -> Option<Component> {
    let Place::Part(host, part) = place else { return None };
    let host = places.host(host)?;
    let master = u8::try_from(host.0).ok().filter(|_| places.is_master(host));
    match part {
        Part::Etcd => master.map(Component::Etcd),
        Part::Apiserver => master.map(Component::Apiserver),
        Part::Scheduler => master.map(Component::Scheduler),
        Part::Controllers => master.map(Component::ControllerManager),
        Part::Kubelet => Some(Component::Kubelet(host)),
    }
}

/// Returns the subject that clicking a record selects: its object, or else its reporter.
pub fn subject(about: Option<(Resource, Key)>, place: Option<&Place>) -> Option<Subject> {
    match about {
        Some((resource, key)) if !key.name().is_empty() => Some(object_id(resource, &key).into()),
        _ => place.cloned().map(Subject::Place),
    }
}

/// Converts a time to the duration since the simulation started.
pub fn instant(cluster: &Cluster, time: Time) -> Duration {
    time.since(cluster.config().start)
}
