//! A machine that is rented by the hour.

use super::bill::Money;
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// The region in which all machines stand.
pub const REGION: &str = "region-1";
/// What the machine numbers of this cloud begin with, and how far they are apart.
const NUMBERS: (u32, u32) = (7100, 38);
/// What a processor costs an hour, with the memory that comes with it.
const PER_CPU: Money = Money::cents(4);

/// What is asked for when a machine is rented.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Rented {
    /// Its processors.
    pub cpus: u32,
    /// Its memory in bytes.
    pub memory: i64,
    /// The zone in which it stands.
    pub zone: Str,
    /// Its address on the network of the machines.
    pub internal: Str,
    /// Its address on the internet.
    pub external: Str,
}

impl Rented {
    /// Its type, which tells its size.
    pub fn kind(&self) -> Str {
        format!("standard-{}", self.cpus).into()
    }
}

/// The workers of a cluster, which an autoscaler makes more or fewer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Group {
    /// Those that are rented.
    pub members: Vec<(Str, Rented)>,
    /// How many there are at least.
    pub least: usize,
    /// Those that the quota allows beside them, in the order in which they are rented out.
    pub offers: Vec<(Str, Rented)>,
}

/// A machine of the cloud.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Instance {
    /// Its number, such as `i-7138`.
    pub id: Str,
    /// What was asked for.
    pub rented: Rented,
    /// Since when it runs, if it does.
    running: Option<Time>,
    /// How long it ran before that.
    ran: Duration,
}

impl Instance {
    /// The `number`th machine that is rented here, counted from 1; it is switched on.
    pub fn new(number: u32, rented: Rented, now: Time) -> Self {
        let (first, step) = NUMBERS;
        let id = format!("i-{}", first + step * number).into();
        Self { id, rented, running: Some(now), ran: Duration::ZERO }
    }

    /// By what Kubernetes knows it.
    pub fn provider_id(&self) -> Str {
        format!("example://{}", self.id).into()
    }

    /// Whether it is switched on.
    pub fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Switches it on or off; says whether that changed anything.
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

    /// What it costs an hour now.
    pub fn price(&self) -> Money {
        PER_CPU * u64::from(self.rented.cpus) * u64::from(self.is_running())
    }

    /// What it has cost until now: a machine that is switched off costs nothing.
    pub(super) fn cost(&self, now: Time) -> Money {
        let runs = self.running.map_or(Duration::ZERO, |since| now.since(since));
        (PER_CPU * u64::from(self.rented.cpus)).over(self.ran + runs)
    }
}
