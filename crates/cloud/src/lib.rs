//! The cloud beneath a cluster: machines for rent, balancers with public addresses, disks, and
//! routes between the machines.
//!
//! A cluster reaches it as it would reach a real one: its cloud-controller-manager sends an
//! [`Order`] and hears after a while what came of it. A person looks at the cloud, and breaks it,
//! with the command `cloud` ([`tool`]).
//!
//! Invariants: pure; the cloud does nothing by itself, and of Kubernetes it knows only the names
//! that it is told.

mod balancer;
mod bill;
mod disk;
mod instance;
mod order;
pub mod tool;

use std::net::Ipv4Addr;

use orrery_api::{Str, Uid};
use orrery_sim::{SharedSort, Time, VecMap};

pub use balancer::{Balancer, Port, Wanted};
pub use bill::Money;
pub use disk::{Blank, Disk};
pub use instance::{Group, Instance, REGION, Rented};
pub use order::{Calls, Delivery, Order};

/// A cloud and what its customer has there.
#[derive(Clone, Debug, Default)]
pub struct Cloud {
    /// By their names.
    instances: VecMap<Str, Instance>,
    /// The workers that the customer's quota allows, rented or not, in the order in which they are
    /// rented out.
    workers: Vec<(Str, Rented)>,
    /// How many of them the group keeps at least.
    least: usize,
    /// By the names of their volumes.
    disks: VecMap<Str, Disk>,
    /// How many machines have ever been rented.
    rented: u32,
    /// By the identity of the Service that each is for.
    balancers: VecMap<Uid, Balancer>,
    /// Which pod network lies behind which machine, by the names of the machines.
    routes: VecMap<Str, Str>,
    /// Whether routes have ever been made. Until then the pod network does without them.
    is_routed: bool,
    /// The calls that it answers with an error, and that error.
    failing: VecMap<Calls, Str>,
    /// What has been spent on things that are gone.
    spent: bill::Money,
}

impl Cloud {
    /// A cloud whose customer may have these workers, and wants so many at least.
    pub fn new(workers: Vec<(Str, Rented)>, least: usize) -> Self {
        Self { workers, least, ..Self::default() }
    }

    /// Takes a name out of the group, for a machine that is not the cloud's has it.
    pub fn disown(&mut self, name: &str) {
        self.workers.retain(|(worker, _)| worker != name);
    }

    /// The workers that can still be rented.
    pub fn offers(&self) -> impl Iterator<Item = &(Str, Rented)> {
        self.workers.iter().filter(|(name, _)| !self.instances.contains_key(name))
    }

    /// The error with which such calls are answered, if they fail.
    pub fn failure(&self, calls: Calls) -> Option<&Str> {
        self.failing.get(&calls)
    }

    /// The machines that are rented, by name.
    pub fn instances(&self) -> impl Iterator<Item = (&Str, &Instance)> {
        self.instances.iter()
    }

    /// The disks, by the names of their volumes.
    pub fn disks(&self) -> impl Iterator<Item = (&Str, &Disk)> {
        self.disks.iter()
    }

    /// The balancers, in the order of their addresses.
    pub fn balancers(&self) -> Vec<&Balancer> {
        let mut all: Vec<_> = self.balancers.values().collect();
        all.shared_sort_by_key(|balancer| balancer.ip);
        all
    }

    /// The range of pod addresses that lies behind a machine.
    pub fn route_to(&self, name: &str) -> Option<&Str> {
        self.routes.get(name)
    }
    /// Whether packets of other machines cannot reach the pods of one of the cloud's.
    pub fn lacks_route(&self, name: &str) -> bool {
        self.is_routed && self.instances.contains_key(name) && !self.routes.contains_key(name)
    }

    /// Rents a machine. One of that name that is there already stays as it is.
    pub fn rent(&mut self, name: &Str, rented: Rented, now: Time) {
        if !self.instances.contains_key(name) {
            self.rented += 1;
            let instance = Instance::new(self.rented, rented, now);
            self.instances.insert(name.clone(), instance);
        }
    }

    /// The machine of this name, if it is rented here.
    pub fn instance(&self, name: &str) -> Option<&Instance> {
        self.instances.get(name)
    }

    /// Switches a machine on or off; says whether that changed anything.
    pub fn switch(&mut self, name: &str, on: bool, now: Time) -> bool {
        self.instances.get_mut(name).is_some_and(|instance| instance.switch(on, now))
    }

    /// Gives a machine back, with its disk.
    pub fn give_back(&mut self, name: &str, now: Time) {
        if let Some(instance) = self.instances.remove(name) {
            self.spent += instance.cost(now);
        }
    }

    /// The balancer that has this address.
    pub fn balancer_at(&self, ip: Ipv4Addr) -> Option<&Balancer> {
        self.balancers.values().find(|balancer| balancer.ip == ip)
    }
}
