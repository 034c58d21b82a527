//! Instances: virtual machines billed by the hour.

use super::bill::Money;
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// The region of all instances.
pub const REGION: &str = "region-1";
/// The base and the step of instance IDs.
const ID_SEQUENCE: (u32, u32) = (7100, 38);
/// The price per CPU and hour, memory included.
const PER_CPU: Money = Money::cents(4);

/// The specification of an instance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InstanceSpec {
    pub cpus: u32,
    /// Memory in bytes.
    pub memory: i64,
    pub zone: Str,
    pub internal_ip: Str,
    pub external_ip: Str,
}

impl InstanceSpec {
    /// Returns the instance type, such as `standard-2`.
    pub fn instance_type(&self) -> Str {
        format!("standard-{}", self.cpus).into()
    }
}

/// The node group of a cluster's workers, which the autoscaler resizes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NodeGroup {
    /// The provisioned workers.
    pub members: Vec<(Str, InstanceSpec)>,
    pub min_size: usize,
    /// The further workers that the quota allows, in provisioning order.
    pub available: Vec<(Str, InstanceSpec)>,
}

/// A provisioned instance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Instance {
    /// The instance ID, such as `i-7138`.
    pub id: Str,
    pub spec: InstanceSpec,
    /// The time it was last started; `None` while it is stopped.
    running_since: Option<Time>,
    /// The total run time before the last start.
    past_uptime: Duration,
}

impl Instance {
    /// Creates the `number`th instance of the cloud, counted from 1, in the running state.
    pub fn new(number: u32, spec: InstanceSpec, now: Time) -> Self {
        let (first, step) = ID_SEQUENCE;
        let id = format!("i-{}", first + step * number).into();
        Self { id, spec, running_since: Some(now), past_uptime: Duration::ZERO }
    }

    /// Returns the Node's `spec.providerID`.
    pub fn provider_id(&self) -> Str {
        format!("example://{}", self.id).into()
    }

    pub fn is_running(&self) -> bool {
        self.running_since.is_some()
    }

    /// Starts or stops the instance. Returns whether its state changed.
    pub(super) fn set_running(&mut self, on: bool, now: Time) -> bool {
        match self.running_since {
            None if on => self.running_since = Some(now),
            Some(since) if !on => {
                self.past_uptime += now.since(since);
                self.running_since = None;
            }
            _ => return false,
        }
        true
    }

    /// Returns the current price per hour; zero while it is stopped.
    pub fn price(&self) -> Money {
        PER_CPU * u64::from(self.spec.cpus) * u64::from(self.is_running())
    }

    /// Returns the cost so far. Time spent stopped is free.
    pub(super) fn cost(&self, now: Time) -> Money {
        let uptime = self.running_since.map_or(Duration::ZERO, |since| now.since(since));
        (PER_CPU * u64::from(self.spec.cpus)).over(self.past_uptime + uptime)
    }
}
