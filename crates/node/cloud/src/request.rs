//! The cloud API: requests from a cluster, and their responses.

use std::net::Ipv4Addr;

use super::{Balancer, BalancerSpec, Cloud, Disk, DiskSpec, Instance, NodeGroup, balancer, disk};
use orrery_api::{Str, Uid};
use orrery_sim::{Duration, Time};

/// The kinds of calls into which the user can inject failures.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum CallKind {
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

impl CallKind {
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
pub enum CloudRequest {
    /// Looks up an instance by provider ID or, if that is empty, by name.
    GetInstance {
        /// The provider ID.
        id: Str,
        name: Str,
    },
    ListRoutes,
    /// Routes a pod CIDR to an instance.
    CreateRoute {
        /// The instance name.
        to: Str,
        /// The pod CIDR.
        range: Str,
    },
    /// Deletes the route to the named instance.
    DeleteRoute(Str),
    /// Looks up the load balancer of the Service with this UID.
    GetLoadBalancer(Uid),
    /// Creates or updates the load balancer of a Service.
    EnsureLoadBalancer(Uid, BalancerSpec),
    /// Replaces the backend nodes of a Service's load balancer.
    UpdateLoadBalancer(Uid, Vec<Str>),
    /// Deletes the load balancer of a Service.
    DeleteLoadBalancer(Uid),
    GetNodeGroup,
    /// Provisions these workers.
    ProvisionInstances(Vec<Str>),
    /// Terminates the named instance.
    TerminateInstance(Str),
    CreateDisk(DiskSpec),
    /// Resizes the disk of this volume to this many bytes.
    ExpandDisk(Str, u64),
    /// Deletes the disk of this volume.
    DeleteDisk(Str),
}

/// A successful response of the cloud API.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CloudReply {
    /// The instance, if it exists.
    Instance(Option<Instance>),
    /// Each route's instance name and pod CIDR.
    Routes(Vec<(Str, Str)>),
    /// The load balancer's address, if it exists.
    Balancer(Option<Ipv4Addr>),
    NodeGroup(NodeGroup),
    /// The names of the newly provisioned instances.
    Provisioned(Vec<Str>),
    /// Success without a payload.
    Done,
}

impl CloudRequest {
    /// Returns the latency of the call. The recorded provider took one second to create or delete a
    /// load balancer.
    pub fn latency(&self) -> Duration {
        Duration::from_millis(match self {
            Self::EnsureLoadBalancer(..)
            | Self::DeleteLoadBalancer(_)
            | Self::ProvisionInstances(_)
            | Self::TerminateInstance(_) => 1000,
            Self::GetNodeGroup
            | Self::CreateDisk(_)
            | Self::ExpandDisk(..)
            | Self::DeleteDisk(_) => 5,
            Self::CreateRoute { .. } | Self::DeleteRoute(_) | Self::UpdateLoadBalancer(..) => 100,
            Self::GetInstance { .. } | Self::ListRoutes | Self::GetLoadBalancer(_) => 20,
        })
    }

    pub fn is_read_only(&self) -> bool {
        matches!(
            self,
            Self::GetInstance { .. }
                | Self::ListRoutes
                | Self::GetLoadBalancer(_)
                | Self::GetNodeGroup
        )
    }

    fn kind(&self) -> Option<CallKind> {
        match self {
            Self::EnsureLoadBalancer(..) | Self::UpdateLoadBalancer(..) => {
                Some(CallKind::Balancers)
            }
            Self::DeleteLoadBalancer(_) => Some(CallKind::Deletes),
            Self::CreateRoute { .. } => Some(CallKind::Routes),
            Self::ProvisionInstances(_) => Some(CallKind::Instances),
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
    pub fn handle(&mut self, request: CloudRequest, now: Time) -> Result<CloudReply, Str> {
        if let Some(error) = request.kind().and_then(|kind| self.failing.get(&kind)) {
            return Err(error.clone());
        }
        Ok(match request {
            CloudRequest::GetInstance { id, name } => {
                let found = match id.is_empty() {
                    true => self.instances.get(&name),
                    false => self.instances.values().find(|it| it.provider_id() == id),
                };
                CloudReply::Instance(found.cloned())
            }
            CloudRequest::ListRoutes => {
                let all = self.routes.iter().map(|(to, range)| (to.clone(), range.clone()));
                CloudReply::Routes(all.collect())
            }
            CloudRequest::CreateRoute { to, range } => {
                self.is_routed = true;
                self.routes.insert(to, range);
                CloudReply::Done
            }
            CloudRequest::DeleteRoute(to) => {
                self.routes.remove(&to);
                CloudReply::Done
            }
            CloudRequest::GetLoadBalancer(service) => {
                CloudReply::Balancer(self.balancers.get(&service).map(|balancer| balancer.ip))
            }
            CloudRequest::EnsureLoadBalancer(service, spec) => {
                let (ip, since) = match self.balancers.get(&service) {
                    Some(existing) => (existing.ip, existing.since),
                    None => (balancer::free_address(|ip| self.balancer_at(ip).is_some())?, now),
                };
                self.balancers.insert(service, Balancer { ip, spec, since });
                CloudReply::Balancer(Some(ip))
            }
            CloudRequest::UpdateLoadBalancer(service, nodes) => {
                if let Some(balancer) = self.balancers.get_mut(&service) {
                    balancer.spec.nodes = nodes;
                }
                CloudReply::Done
            }
            CloudRequest::DeleteLoadBalancer(service) => {
                if let Some(balancer) = self.balancers.remove(&service) {
                    self.spent += Balancer::PRICE.over(now.since(balancer.since));
                }
                CloudReply::Done
            }
            CloudRequest::GetNodeGroup => CloudReply::NodeGroup(self.node_group()),
            CloudRequest::ProvisionInstances(names) => self.provision_workers(&names, now),
            CloudRequest::TerminateInstance(name) => {
                self.terminate(&name, now);
                CloudReply::Done
            }
            CloudRequest::CreateDisk(DiskSpec { name, bytes, zone, .. }) => {
                self.ensure_disk(name, bytes, zone, now)?
            }
            CloudRequest::ExpandDisk(name, bytes) => self.ensure_disk(name, bytes, None, now)?,
            CloudRequest::DeleteDisk(name) => {
                self.spent +=
                    self.disks.remove(&name).map(|disk| disk.cost(now)).unwrap_or_default();
                CloudReply::Done
            }
        })
    }

    /// Provisions the available workers that are listed in `names`.
    fn provision_workers(&mut self, names: &[Str], now: Time) -> CloudReply {
        let new: Vec<_> =
            self.available_workers().filter(|it| names.contains(&it.0)).cloned().collect();
        new.iter()
            .for_each(|(name, instance_spec)| self.provision(name, instance_spec.clone(), now));
        CloudReply::Provisioned(new.into_iter().map(|(name, _)| name).collect())
    }

    fn node_group(&self) -> NodeGroup {
        let is_provisioned = |(name, _): &(Str, _)| self.instances.contains_key(name);
        let (members, available) = self.workers.iter().cloned().partition(is_provisioned);
        NodeGroup { members, min_size: self.min_size, available }
    }

    /// Creates a disk in a zone, or resizes an existing one.
    fn ensure_disk(
        &mut self,
        name: Str,
        bytes: u64,
        zone: Option<Str>,
        now: Time,
    ) -> Result<CloudReply, Str> {
        let existing = self.disks.get(&name).map(|disk| disk.zone.clone());
        let Some(zone) = zone.or(existing) else { return Ok(CloudReply::Done) };
        if let Some(error) = self.failure(CallKind::Disks) {
            return Err(error.clone());
        }
        let others = self.disks.iter().filter(|(other, _)| **other != name);
        let gib = bytes.div_ceil(1 << 30);
        let used = others.map(|(_, disk)| disk.gib).sum::<u64>();
        if used + gib > disk::QUOTA {
            return Err(format!(
                "quota exceeded: {used} of {} GiB are in use; ask for less, or delete a claim",
                disk::QUOTA
            )
            .into());
        }
        let before = self.disks.insert(name, Disk { gib, zone, since: now });
        self.spent += before.map(|disk| disk.cost(now)).unwrap_or_default();
        Ok(CloudReply::Done)
    }
}
