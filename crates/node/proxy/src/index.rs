//! Indexes of Services by IP address and node port, and of EndpointSlices by Service.
//!
//! Models informer indexes. Invariant: a lookup returns the same result as a scan of all objects
//! applied so far.

use std::net::Ipv4Addr;

use super::ServicePort;
use orrery_api::types::EndpointSlice;
use orrery_api::{Collection, Key, Object};
use orrery_client::Delta;
use orrery_sim::{Map, Set};

const SERVICE_NAME: &str = "kubernetes.io/service-name";

/// Services by address or node port, and EndpointSlices by Service.
#[derive(Clone, Default, Debug)]
pub(crate) struct ServiceIndex {
    services: Map<Frontend, Set<Key>>,
    slices: Map<Key, Set<Key>>,
}

/// An IP address or node port of a Service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Frontend {
    Address(Ipv4Addr),
    NodePort(u16),
}

impl ServiceIndex {
    /// Builds the index of the given objects.
    pub(crate) fn of(services: &Collection, slices: &Collection) -> Self {
        let mut index = Self::default();
        for object in services.iter().chain(slices.iter()) {
            index.apply(&Delta { before: None, after: Some(object.clone()) });
        }
        index
    }

    /// Applies a change to a Service or EndpointSlice.
    pub(crate) fn apply(&mut self, delta: &Delta) {
        let key = delta.object().key();
        match delta.object().get::<EndpointSlice>() {
            Some(_) => {
                let [old, new] =
                    [&delta.before, &delta.after].map(|o| o.as_ref().and_then(service_key));
                reindex(&mut self.slices, &key, old, new);
            }
            None => {
                let [old, new] = [&delta.before, &delta.after].map(|o| frontends(o.as_ref()));
                reindex(&mut self.services, &key, old, new);
            }
        }
    }

    /// Returns the Services at `address` and those at `node_port`, which the caller sets if the
    /// address is the node's.
    pub(crate) fn services_at(&self, address: Ipv4Addr, node_port: Option<u16>) -> Vec<Key> {
        let frontends = [Some(Frontend::Address(address)), node_port.map(Frontend::NodePort)];
        let found =
            frontends.into_iter().flatten().filter_map(|frontend| self.services.get(&frontend));
        found.flat_map(|keys| keys.keys().cloned()).collect()
    }

    /// Returns the EndpointSlices of `service` in `slices`.
    pub(crate) fn slices_of<'a>(&self, service: &Key, slices: &'a Collection) -> Vec<&'a Object> {
        let keys = self.slices.get(service).into_iter().flat_map(Set::keys);
        keys.filter_map(|key| slices.get(key)).collect()
    }
}

/// Returns the Service that an EndpointSlice belongs to, by its service-name label.
pub(crate) fn service_key(slice: &Object) -> Option<Key> {
    let name = slice.meta().labels.get(SERVICE_NAME)?;
    Some(Key::new(slice.namespace(), name))
}

fn frontends(service: Option<&Object>) -> Vec<Frontend> {
    let ports = service.map(ServicePort::all_of).unwrap_or_default();
    let frontends = ports.iter().flat_map(|port| {
        let ips = [port.cluster_ip].into_iter().chain(port.external_ips.iter().copied());
        let ips = ips.chain(port.balancer_ips.iter().copied()).map(Frontend::Address);
        ips.chain((port.node_port != 0).then_some(Frontend::NodePort(port.node_port)))
    });
    frontends.collect()
}

fn reindex<K: Ord + Clone + PartialEq>(
    entries: &mut Map<K, Set<Key>>,
    key: &Key,
    old: impl IntoIterator<Item = K>,
    new: impl IntoIterator<Item = K>,
) {
    let old: Vec<K> = old.into_iter().collect();
    let new: Vec<K> = new.into_iter().collect();
    if old == new {
        return;
    }
    for index_key in old {
        let keys = entries.entry_or(index_key.clone(), Set::new);
        keys.remove(key);
        if keys.is_empty() {
            entries.remove(&index_key);
        }
    }
    for index_key in new {
        entries.entry_or(index_key, Set::new).add(key.clone());
    }
}
