//! MetalLB's IP allocator: tracks assigned addresses and enforces the rules for sharing them.
//!
//! Models internal/allocator. Invariant: Services share an address only if all have the same
//! non-empty sharing key and no port is used twice.

use std::net::Ipv4Addr;

use super::pools::Pool;
use orrery_api::types::Service;
use orrery_api::{Key, Str, Typed};
use orrery_sim::Map;

/// The addresses assigned to Services.
#[derive(Clone, Default, Debug)]
pub(super) struct Allocations {
    by_service: Map<Key, Allocation>,
    by_address: Map<Ipv4Addr, Vec<Key>>,
}

/// The address and requirements of one Service.
#[derive(Clone, Debug)]
struct Allocation {
    ip: Ipv4Addr,
    requirements: Requirements,
}

/// The properties of a Service that determine whether it can share an address.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Requirements {
    /// Protocols and ports.
    ports: Vec<(Str, i32)>,
    /// The sharing key (`allow-shared-ip`); empty if the Service does not share.
    sharing: Str,
    /// The backend key: the pod selector if `externalTrafficPolicy` is Local, otherwise empty.
    backend: Str,
}

impl Requirements {
    pub(super) fn of(service: &Typed<Service>) -> Self {
        let ports = service.spec.ports.iter();
        let local =
            service.spec.other("externalTrafficPolicy").is_some_and(|it| it.text() == "Local");
        let labels = service.spec.selector.iter().map(|(key, value)| format!("{key}={value}"));
        let selector = labels.collect::<Vec<_>>().join(",");
        Self {
            ports: ports.map(|port| (port.protocol.clone(), port.port)).collect(),
            sharing: super::controller::annotation(service, "allow-shared-ip"),
            backend: if local { selector.into() } else { Str::default() },
        }
    }

    /// Returns the reason why the two Services cannot share `ip`, if any.
    fn conflict(&self, other: &Self, ip: Ipv4Addr) -> Option<String> {
        if other.sharing.is_empty() {
            return Some("existing service does not allow sharing".into());
        }
        if self.sharing.is_empty() {
            return Some("new service does not allow sharing".into());
        }
        for (what, new, old) in
            [("sharing", &self.sharing, &other.sharing), ("backend", &self.backend, &other.backend)]
        {
            if new != old {
                return Some(format!(
                    "{what} key \"{new}\" does not match existing sharing key \"{old}\""
                ));
            }
        }
        let taken = self.ports.iter().find(|port| other.ports.contains(port));
        taken.map(|(protocol, port)| {
            let protocol = protocol.to_lowercase();
            format!("port {protocol}/{port} is already in use on \"{ip}\"")
        })
    }
}

impl Allocations {
    /// Assigns a specific address to a Service and returns the pool's name, or the reason why it is
    /// not allowed.
    pub(super) fn assign(
        &mut self,
        key: &Key,
        ip: Ipv4Addr,
        requirements: Requirements,
        pools: &[Pool],
    ) -> Result<Str, String> {
        let pool = pools.iter().find(|pool| pool.contains(ip));
        let pool = pool.ok_or_else(|| format!("[\"{ip}\"] is not allowed in config"))?;
        let others = self.by_address.get(&ip).into_iter().flatten().filter(|other| *other != key);
        for other in others.filter_map(|other| self.by_service.get(other)) {
            if let Some(reason) = requirements.conflict(&other.requirements, ip) {
                return Err(format!(
                    "can't change sharing key for \"{key}\", address also in use: {reason}"
                ));
            }
        }
        self.release(key);
        self.by_service.insert(key.clone(), Allocation { ip, requirements });
        self.by_address.entry_or(ip, Vec::new).push(key.clone());
        Ok(pool.name.clone())
    }

    /// Assigns a Service the first address of a pool that it can use.
    pub(super) fn assign_any(
        &mut self,
        key: &Key,
        requirements: &Requirements,
        pool: &Pool,
    ) -> Option<Ipv4Addr> {
        let pools = std::slice::from_ref(pool);
        let mut free = pool.addresses().filter(|ip| {
            let holders = self.by_address.get(ip).into_iter().flatten();
            let mut holders = holders.filter_map(|holder| self.by_service.get(holder));
            holders.all(|holder| requirements.conflict(&holder.requirements, *ip).is_none())
        });
        let ip = free.next()?;
        self.assign(key, ip, requirements.clone(), pools).ok()?;
        Some(ip)
    }

    /// Releases a Service's address. Returns whether it had one.
    pub(super) fn release(&mut self, key: &Key) -> bool {
        let Some(Allocation { ip, .. }) = self.by_service.remove(key) else { return false };
        if let Some(holders) = self.by_address.get_mut(&ip) {
            holders.retain(|holder| holder != key);
            if holders.is_empty() {
                self.by_address.remove(&ip);
            }
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::{Object, Resource};
    use orrery_testkit::document;

    /// Builds a Service with one port and this sharing key.
    fn service(name: &str, port: u16, sharing: &str) -> Typed<Service> {
        let text = format!(
            "metadata: {{name: {name}, namespace: a, annotations: {{metallb.io/allow-shared-ip: \
             \"{sharing}\"}}}}\nspec: {{type: LoadBalancer, ports: [{{port: {port}, protocol: TCP}}]}}"
        );
        Object::load(Resource::SERVICES, &document(&text)).typed().expect("a Service")
    }

    #[test]
    fn addresses_are_shared_only_with_matching_sharing_keys() {
        let pool = document("metadata: {name: p}\nspec: {addresses: [10.0.0.1-10.0.0.2]}");
        let pool = Pool::read(&Object::load(super::super::pools(), &pool));
        let mut all = Allocations::default();
        let mut allocate = |service: &Typed<Service>| {
            let ip = all.assign_any(&service.key(), &Requirements::of(service), &pool);
            ip.map(|ip| ip.to_string()).unwrap_or_default()
        };
        assert_eq!(allocate(&service("web", 80, "x")), "10.0.0.1");
        assert_eq!(
            allocate(&service("api", 81, "x")),
            "10.0.0.1",
            "same sharing key, different port"
        );
        assert_eq!(allocate(&service("old", 80, "x")), "10.0.0.2", "the port is taken");
        assert_eq!(allocate(&service("own", 90, "")), "", "it has no sharing key");
        let exclusive = service("own", 90, "");
        let pools = std::slice::from_ref(&pool);
        let mut assign = |ip: &str| {
            let ip = ip.parse().expect("an address");
            all.assign(&exclusive.key(), ip, Requirements::of(&exclusive), pools)
                .unwrap_or_else(Str::from)
        };
        assert!(assign("10.0.0.1").contains("new service does not allow sharing"));
        assert_eq!(assign("10.0.0.3"), "[\"10.0.0.3\"] is not allowed in config");
        assert!(all.release(&Key::new("a", "old")) && !all.release(&Key::new("a", "old")));
        assert_eq!(
            all.assign_any(&exclusive.key(), &Requirements::of(&exclusive), &pool),
            "10.0.0.2".parse().ok()
        );
    }
}
