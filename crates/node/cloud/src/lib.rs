//! A simulated cloud provider: instances, load balancers with public addresses, disks, and routes
//! between instances.
//!
//! A cluster uses it like a real one: its cloud-controller-manager sends a [`CloudRequest`] and
//! receives the response after a delay. The user inspects the cloud and injects faults with the
//! `cloud` command ([`tool`]).
//!
//! Invariants: the crate is pure; the cloud never acts on its own, and knows nothing of Kubernetes
//! but the names it is given.

mod balancer;
mod bill;
mod disk;
mod instance;
mod request;
pub mod tool;

use std::net::Ipv4Addr;

use orrery_api::{Str, Uid};
use orrery_sim::{SharedSort, Time, VecMap};

pub use balancer::{Balancer, BalancerSpec, Port};
pub use bill::Money;
pub use disk::{Disk, DiskSpec};
pub use instance::{Instance, InstanceSpec, NodeGroup, REGION};
pub use request::{CallKind, CloudReply, CloudRequest};

/// One cloud account and its resources.
#[derive(Clone, Debug, Default)]
pub struct Cloud {
    /// Instances by name.
    instances: VecMap<Str, Instance>,
    /// The workers that the quota allows, provisioned or not, in provisioning order.
    workers: Vec<(Str, InstanceSpec)>,
    /// The minimum size of the node group.
    min_size: usize,
    /// Disks by volume name.
    disks: VecMap<Str, Disk>,
    /// The number of instances ever provisioned.
    provisioned_count: u32,
    /// Load balancers by Service UID.
    balancers: VecMap<Uid, Balancer>,
    /// Pod CIDRs by instance name.
    routes: VecMap<Str, Str>,
    /// True once a route has been created. Until then the pod network works without routes.
    is_routed: bool,
    /// Injected faults: the error that each kind of call returns.
    failing: VecMap<CallKind, Str>,
    /// The total cost of deleted resources.
    spent: bill::Money,
}

impl Cloud {
    /// Creates a cloud whose node group may have these workers, and at least `min_size` of them.
    pub fn new(workers: Vec<(Str, InstanceSpec)>, min_size: usize) -> Self {
        Self { workers, min_size, ..Self::default() }
    }

    /// Removes a name from the node group because an unmanaged node uses it.
    pub fn exclude_worker(&mut self, name: &str) {
        self.workers.retain(|(worker, _)| worker != name);
    }

    /// Returns the workers that can still be provisioned.
    pub fn available_workers(&self) -> impl Iterator<Item = &(Str, InstanceSpec)> {
        self.workers.iter().filter(|(name, _)| !self.instances.contains_key(name))
    }

    /// Returns the error injected for this kind of call, if any.
    pub fn failure(&self, kind: CallKind) -> Option<&Str> {
        self.failing.get(&kind)
    }

    /// Returns the instances, ordered by name.
    pub fn instances(&self) -> impl Iterator<Item = (&Str, &Instance)> {
        self.instances.iter()
    }

    /// Returns the disks, ordered by volume name.
    pub fn disks(&self) -> impl Iterator<Item = (&Str, &Disk)> {
        self.disks.iter()
    }

    /// Returns the load balancers, ordered by address.
    pub fn balancers(&self) -> Vec<&Balancer> {
        let mut all: Vec<_> = self.balancers.values().collect();
        all.shared_sort_by_key(|balancer| balancer.ip);
        all
    }

    /// Returns the pod CIDR routed to an instance.
    pub fn route_to(&self, name: &str) -> Option<&Str> {
        self.routes.get(name)
    }
    /// Returns whether other machines cannot reach an instance's pods because its route is missing.
    pub fn lacks_route(&self, name: &str) -> bool {
        self.is_routed && self.instances.contains_key(name) && !self.routes.contains_key(name)
    }

    /// Provisions an instance. An existing instance of that name is left unchanged.
    pub fn provision(&mut self, name: &Str, spec: InstanceSpec, now: Time) {
        if !self.instances.contains_key(name) {
            self.provisioned_count += 1;
            let instance = Instance::new(self.provisioned_count, spec, now);
            self.instances.insert(name.clone(), instance);
        }
    }

    pub fn instance(&self, name: &str) -> Option<&Instance> {
        self.instances.get(name)
    }

    /// Starts or stops an instance. Returns whether its state changed.
    pub fn set_running(&mut self, name: &str, on: bool, now: Time) -> bool {
        self.instances.get_mut(name).is_some_and(|instance| instance.set_running(on, now))
    }

    /// Terminates an instance, with its boot disk.
    pub fn terminate(&mut self, name: &str, now: Time) {
        if let Some(instance) = self.instances.remove(name) {
            self.spent += instance.cost(now);
        }
    }

    /// Returns the load balancer with this address.
    pub fn balancer_at(&self, ip: Ipv4Addr) -> Option<&Balancer> {
        self.balancers.values().find(|balancer| balancer.ip == ip)
    }
}
