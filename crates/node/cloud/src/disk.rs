//! Zonal block disks, billed by the hour.

use super::bill::Money;
use orrery_api::Str;
use orrery_sim::Time;

/// The account's total disk quota in GiB.
pub(crate) const QUOTA: u64 = 2048;
/// The price per GiB and hour.
const PER_GIB: Money = Money::hundredths_of_a_cent(1);

/// A storage driver's request to create or expand a disk.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct DiskSpec {
    /// The name of the volume or snapshot that the disk holds.
    pub name: Str,
    pub bytes: u64,
    /// The zone. A disk without one is local to the driver, and the cloud ignores it.
    pub zone: Option<Str>,
    /// The disk to clone.
    pub source: Option<Str>,
}

/// A provisioned disk.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Disk {
    /// The size in GiB.
    pub gib: u64,
    /// The zone whose instances can attach it.
    pub zone: Str,
    /// The time it was created or last resized.
    pub(super) since: Time,
}

impl Disk {
    /// Returns the price per hour.
    pub fn price(&self) -> Money {
        PER_GIB * self.gib
    }

    /// Returns the cost accrued at the current size.
    pub(super) fn cost(&self, now: Time) -> Money {
        self.price().over(now.since(self.since))
    }
}
