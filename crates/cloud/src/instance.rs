//! Instances: virtual machines billed by the hour.

use super::bill::Money;
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// The region of all instances.
pub const REGION: &str = "region-1";
/// The base and the step of instance IDs.
const NUMBERS: (u32, u32) = (7100, 38);
/// The price per CPU and hour, memory included.
const PER_CPU: Money = Money::cents(4);

/// The specification of an instance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Rented {
    pub cpus: u32,
    /// Memory in bytes.
    pub memory: i64,
    pub zone: Str,
    pub internal: Str,
    pub external: Str,
}

impl Rented {
    /// Returns the instance type, such as `standard-2`.
    pub fn kind(&self) -> Str {
        format!("standard-{}", self.cpus).into()
    }
}

/// The node group of a cluster's workers, which the autoscaler resizes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Group {
    /// The provisioned workers.
    pub members: Vec<(Str, Rented)>,
    pub least: usize,
    /// The further workers that the quota allows, in provisioning order.
    pub offers: Vec<(Str, Rented)>,
}

/// A provisioned instance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Instance {
    /// The instance ID, such as `i-7138`.
    pub id: Str,
    pub rented: Rented,
    /// The time it was last started; `None` while it is stopped.
    running: Option<Time>,
    /// The total run time before the last start.
    ran: Duration,
}

impl Instance {
    /// Creates the `number`th instance of the cloud, counted from 1, in the running state.
    pub fn new(number: u32, rented: Rented, now: Time) -> Self {
        let (first, step) = NUMBERS;
        let id = format!("i-{}", first + step * number).into();
        Self { id, rented, running: Some(now), ran: Duration::ZERO }
    }

    /// Returns the Node's `spec.providerID`.
    pub fn provider_id(&self) -> Str {
        format!("example://{}", self.id).into()
    }

    pub fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Starts or stops the instance. Returns whether its state changed.
    pub(super) fn switch(&mut self, on: bool, now: Time) -> bool {
        match self.running {
            None if on => self.running = Some(now),
            Some(since) if !on => {
                self.ran += now.since(since);
                self.running = None;
            }
            _ => return false,
        }
        true
    }

    /// Returns the current price per hour; zero while it is stopped.
    pub fn price(&self) -> Money {
        PER_CPU * u64::from(self.rented.cpus) * u64::from(self.is_running())
    }

    /// Returns the cost so far. Time spent stopped is free.
    pub(super) fn cost(&self, now: Time) -> Money {
        let runs = self.running.map_or(Duration::ZERO, |since| now.since(since));
        (PER_CPU * u64::from(self.rented.cpus)).over(self.ran + runs)
    }
}
