//! A disk that is rented by the hour and belongs to a zone.

use super::bill::Money;
use orrery_api::Str;
use orrery_sim::Time;

/// How many gibibytes a customer may have in all.
pub const QUOTA: u64 = 2048;
/// What a gibibyte costs an hour.
const PER_GIB: Money = Money::hundredths_of_a_cent(1);

/// What a storage driver asks for when it makes or enlarges a disk.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Blank {
    /// The name of the volume or snapshot that the disk holds.
    pub name: Str,
    /// Its size.
    pub bytes: u64,
    /// Its zone. A disk without one is the driver's own, and no cloud knows of it.
    pub zone: Option<Str>,
    /// The disk of which it is a copy.
    pub source: Option<Str>,
}

/// A disk of the cloud.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Disk {
    /// Its size in gibibytes.
    pub gib: u64,
    /// The zone whose machines reach it.
    pub zone: Str,
    /// Since when it has this size.
    pub(super) since: Time,
}

impl Disk {
    /// What it costs an hour.
    pub fn price(&self) -> Money {
        PER_GIB * self.gib
    }

    /// What it has cost at this size.
    pub(super) fn cost(&self, now: Time) -> Money {
        self.price().over(now.since(self.since))
    }
}
