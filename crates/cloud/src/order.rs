//! What a cluster asks of its cloud, and what it hears.

use std::net::Ipv4Addr;

use super::{Balancer, Blank, Cloud, Disk, Group, Instance, Wanted, balancer, disk};
use orrery_api::{Str, Uid};
use orrery_sim::{Duration, Time};

/// Kinds of calls that a person can have fail.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Calls {
    /// That make and change balancers.
    Balancers,
    /// That delete balancers.
    Deletes,
    /// That make routes.
    Routes,
    /// That rent machines.
    Instances,
    /// That make and enlarge disks.
    Disks,
}

impl Calls {
    /// All of them, each with its word in the command `cloud fail`.
    pub const ALL: [(&str, Self); 5] = [
        ("instances", Self::Instances),
        ("balancers", Self::Balancers),
        ("deletes", Self::Deletes),
        ("routes", Self::Routes),
        ("disks", Self::Disks),
    ];
}

/// Something that a cluster asks of its cloud.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Order {
    /// The machine with this provider id or, when that is empty, with this name.
    Find {
        /// Its provider id.
        id: Str,
        /// Its name.
        name: Str,
    },
    /// All routes.
    Routes,
    /// A range of pod addresses is to lie behind a machine.
    Route {
        /// The name of the machine.
        to: Str,
        /// The range.
        range: Str,
    },
    /// No range lies behind the machine of this name any longer.
    Unroute(Str),
    /// The balancer for the Service with this identity.
    Seek(Uid),
    /// A balancer for a Service, made or changed.
    Balance(Uid, Wanted),
    /// Other machines are behind the balancer for a Service.
    Redirect(Uid, Vec<Str>),
    /// The Service needs no balancer any longer.
    Unbalance(Uid),
    /// The group of workers.
    Group,
    /// These workers are to be rented.
    Grow(Vec<Str>),
    /// The machine of this name is not needed any longer.
    GiveBack(Str),
    /// A disk.
    Disk(Blank),
    /// The disk of this volume is to have so many bytes.
    Enlarge(Str, u64),
    /// The disk of this volume is not needed any longer.
    DeleteDisk(Str),
}

/// What came of an order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Delivery {
    /// The machine that was looked for, if the cloud has it.
    Instance(Option<Instance>),
    /// The machines that have routes, and the ranges behind them.
    Routes(Vec<(Str, Str)>),
    /// The address of the balancer, if there is one.
    Balancer(Option<Ipv4Addr>),
    /// The group of workers.
    Group(Group),
    /// The machines that have been rented.
    Rented(Vec<Str>),
    /// It is done.
    Done,
}

impl Order {
    /// How long the cloud takes. Making and deleting balancers took the one in the recordings a
    /// second.
    pub fn takes(&self) -> Duration {
        Duration::from_millis(match self {
            Self::Balance(..) | Self::Unbalance(_) | Self::Grow(_) | Self::GiveBack(_) => 1000,
            Self::Group | Self::Disk(_) | Self::Enlarge(..) | Self::DeleteDisk(_) => 5,
            Self::Route { .. } | Self::Unroute(_) | Self::Redirect(..) => 100,
            Self::Find { .. } | Self::Routes | Self::Seek(_) => 20,
        })
    }

    /// Whether it only asks what there is.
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
    /// Does what a cluster asks for.
    ///
    /// # Errors
    ///
    /// Why it does not.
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

    /// Makes a disk in a zone, or gives one that is there another size.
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
