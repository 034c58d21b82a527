//! The cloud API: requests from a cluster, and their responses.

use std::net::Ipv4Addr;

use super::{Balancer, Blank, Cloud, Disk, Group, Instance, Wanted, balancer, disk};
use orrery_api::{Str, Uid};
use orrery_sim::{Duration, Time};

/// The kinds of calls into which the user can inject failures.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Calls {
    /// Creating and updating load balancers.
    Balancers,
    /// Deleting load balancers.
    Deletes,
    /// Creating routes.
    Routes,
    /// Provisioning instances.
    Instances,
    /// Creating and expanding disks.
    Disks,
}

impl Calls {
    /// Every kind with its keyword in `cloud fail`.
    pub const ALL: [(&str, Self); 5] = [
        ("instances", Self::Instances),
        ("balancers", Self::Balancers),
        ("deletes", Self::Deletes),
        ("routes", Self::Routes),
        ("disks", Self::Disks),
    ];
}

/// A request to the cloud API.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Order {
    /// Looks up an instance by provider ID or, if that is empty, by name.
    Find {
        /// The provider ID.
        id: Str,
        name: Str,
    },
    Routes,
    /// Routes a pod CIDR to an instance.
    Route {
        /// The instance name.
        to: Str,
        /// The pod CIDR.
        range: Str,
    },
    /// Deletes the route to the named instance.
    Unroute(Str),
    /// Looks up the load balancer of the Service with this UID.
    Seek(Uid),
    /// Creates or updates the load balancer of a Service.
    Balance(Uid, Wanted),
    /// Replaces the backend nodes of a Service's load balancer.
    Redirect(Uid, Vec<Str>),
    /// Deletes the load balancer of a Service.
    Unbalance(Uid),
    Group,
    /// Provisions these workers.
    Grow(Vec<Str>),
    /// Terminates the named instance.
    GiveBack(Str),
    Disk(Blank),
    /// Resizes the disk of this volume to this many bytes.
    Enlarge(Str, u64),
    /// Deletes the disk of this volume.
    DeleteDisk(Str),
}

/// A successful response of the cloud API.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Delivery {
    /// The instance, if it exists.
    Instance(Option<Instance>),
    /// Each route's instance name and pod CIDR.
    Routes(Vec<(Str, Str)>),
    /// The load balancer's address, if it exists.
    Balancer(Option<Ipv4Addr>),
    Group(Group),
    /// The names of the newly provisioned instances.
    Rented(Vec<Str>),
    /// Success without a payload.
    Done,
}

impl Order {
    /// Returns the latency of the call. The recorded provider took one second to create or delete a
    /// load balancer.
    pub fn takes(&self) -> Duration {
        Duration::from_millis(match self {
            Self::Balance(..) | Self::Unbalance(_) | Self::Grow(_) | Self::GiveBack(_) => 1000,
            Self::Group | Self::Disk(_) | Self::Enlarge(..) | Self::DeleteDisk(_) => 5,
            Self::Route { .. } | Self::Unroute(_) | Self::Redirect(..) => 100,
            Self::Find { .. } | Self::Routes | Self::Seek(_) => 20,
        })
    }

    pub fn is_question(&self) -> bool {
        matches!(self, Self::Find { .. } | Self::Routes | Self::Seek(_) | Self::Group)
    }

    fn calls(&self) -> Option<Calls> {
        match self {
            Self::Balance(..) | Self::Redirect(..) => Some(Calls::Balancers),
            Self::Unbalance(_) => Some(Calls::Deletes),
            Self::Route { .. } => Some(Calls::Routes),
            Self::Grow(_) => Some(Calls::Instances),
            _ => None,
        }
    }
}

impl Cloud {
    /// Executes a request.
    ///
    /// # Errors
    ///
    /// Returns an injected failure or a quota error.
    pub fn deliver(&mut self, order: Order, now: Time) -> Result<Delivery, Str> {
        if let Some(error) = order.calls().and_then(|calls| self.failing.get(&calls)) {
            return Err(error.clone());
        }
        Ok(match order {
            Order::Find { id, name } => {
                let found = match id.is_empty() {
                    true => self.instances.get(&name),
                    false => self.instances.values().find(|it| it.provider_id() == id),
                };
                Delivery::Instance(found.cloned())
            }
            Order::Routes => {
                let all = self.routes.iter().map(|(to, range)| (to.clone(), range.clone()));
                Delivery::Routes(all.collect())
            }
            Order::Route { to, range } => {
                self.is_routed = true;
                self.routes.insert(to, range);
                Delivery::Done
            }
            Order::Unroute(to) => {
                self.routes.remove(&to);
                Delivery::Done
            }
            Order::Seek(service) => {
                Delivery::Balancer(self.balancers.get(&service).map(|balancer| balancer.ip))
            }
            Order::Balance(service, wanted) => {
                let (ip, since) = match self.balancers.get(&service) {
                    Some(known) => (known.ip, known.since),
                    None => (balancer::free_address(|ip| self.balancer_at(ip).is_some())?, now),
                };
                self.balancers.insert(service, Balancer { ip, wanted, since });
                Delivery::Balancer(Some(ip))
            }
            Order::Redirect(service, nodes) => {
                if let Some(balancer) = self.balancers.get_mut(&service) {
                    balancer.wanted.nodes = nodes;
                }
                Delivery::Done
            }
            Order::Unbalance(service) => {
                if let Some(balancer) = self.balancers.remove(&service) {
                    self.spent += Balancer::PRICE.over(now.since(balancer.since));
                }
                Delivery::Done
            }
            Order::Group => Delivery::Group(self.group()),
            Order::Grow(names) => {
                let new: Vec<_> =
                    self.offers().filter(|it| names.contains(&it.0)).cloned().collect();
                new.iter().for_each(|(name, rented)| self.rent(name, rented.clone(), now));
                Delivery::Rented(new.into_iter().map(|(name, _)| name).collect())
            }
            Order::GiveBack(name) => {
                self.give_back(&name, now);
                Delivery::Done
            }
            Order::Disk(Blank { name, bytes, zone, .. }) => {
                self.size_disk(name, bytes, zone, now)?
            }
            Order::Enlarge(name, bytes) => self.size_disk(name, bytes, None, now)?,
            Order::DeleteDisk(name) => {
                self.spent +=
                    self.disks.remove(&name).map(|disk| disk.cost(now)).unwrap_or_default();
                Delivery::Done
            }
        })
    }

    fn group(&self) -> Group {
        let is_rented = |(name, _): &(Str, _)| self.instances.contains_key(name);
        let (members, offers) = self.workers.iter().cloned().partition(is_rented);
        Group { members, least: self.least, offers }
    }

    /// Creates a disk in a zone, or resizes an existing one.
    fn size_disk(
        &mut self,
        name: Str,
        bytes: u64,
        zone: Option<Str>,
        now: Time,
    ) -> Result<Delivery, Str> {
        let known = self.disks.get(&name).map(|disk| disk.zone.clone());
        let Some(zone) = zone.or(known) else { return Ok(Delivery::Done) };
        if let Some(error) = self.failure(Calls::Disks) {
            return Err(error.clone());
        }
        let others = self.disks.iter().filter(|(other, _)| **other != name);
        let (gib, used) = (bytes.div_ceil(1 << 30), others.map(|(_, disk)| disk.gib).sum::<u64>());
        if used + gib > disk::QUOTA {
            return Err(format!(
                "quota exceeded: {used} of {} GiB are in use; ask for less, or delete a claim",
                disk::QUOTA
            )
            .into());
        }
        let before = self.disks.insert(name, Disk { gib, zone, since: now });
        self.spent += before.map(|disk| disk.cost(now)).unwrap_or_default();
        Ok(Delivery::Done)
    }
}
