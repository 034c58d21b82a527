//! Billing: hourly prices and accumulated costs.

use std::fmt;
use std::ops::{AddAssign, Mul};

use super::{Balancer, Cloud};
use orrery_sim::{Duration, Time};

/// An amount of money, in millionths of a cent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Money(u64);

impl Money {
    pub const fn cents(count: u64) -> Self {
        Self(count * 1_000_000)
    }

    pub const fn hundredths_of_a_cent(count: u64) -> Self {
        Self(count * 10_000)
    }

    /// Returns the cost of `time` at this hourly price.
    pub fn over(self, time: Duration) -> Self {
        let cost = u128::from(self.0) * time.as_millis() / 3_600_000;
        Self(u64::try_from(cost).unwrap_or(u64::MAX))
    }
}

impl AddAssign for Money {
    fn add_assign(&mut self, other: Self) {
        self.0 = self.0.saturating_add(other.0);
    }
}

impl Mul<u64> for Money {
    type Output = Self;

    fn mul(self, count: u64) -> Self {
        Self(self.0.saturating_mul(count))
    }
}

impl std::iter::Sum for Money {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        all.fold(Self::default(), |sum, one| Self(sum.0.saturating_add(one.0)))
    }
}

/// Formats as dollars, to a hundredth of a cent.
impl fmt::Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = self.0 / 10_000;
        write!(f, "${}.{:04}", parts / 10_000, parts % 10_000)
    }
}

impl Cloud {
    /// Returns each billed resource with its hourly price and its cost so far.
    fn items(&self, now: Time) -> Vec<(String, Money, Money)> {
        let instances = self
            .instances
            .iter()
            .map(|(name, it)| (format!("instance {name}"), it.price(), it.cost(now)));
        let balancers = self.balancers().into_iter().map(|it| {
            let cost = Balancer::PRICE.over(now.since(it.since));
            (format!("balancer {}", it.spec.service), Balancer::PRICE, cost)
        });
        let disks =
            self.disks.iter().map(|(name, it)| (format!("disk {name}"), it.price(), it.cost(now)));
        let deleted = ("deleted".to_owned(), Money::default(), self.spent);
        instances.chain(balancers).chain(disks).chain([deleted]).collect()
    }

    /// Returns the total hourly price and the total cost so far.
    pub fn total(&self, now: Time) -> (Money, Money) {
        let all = self.items(now);
        (all.iter().map(|item| item.1).sum(), all.iter().map(|item| item.2).sum())
    }
}

/// Returns the bill as a table: a heading, each resource, deleted resources, and the total.
pub(crate) fn rows(cloud: &Cloud, now: Time) -> Vec<Vec<String>> {
    let mut all = cloud.items(now);
    let (price, cost) = cloud.total(now);
    all.push(("total".to_owned(), price, cost));
    let heading = ["ITEM", "PER HOUR", "SO FAR"].map(str::to_owned).to_vec();
    let row = |(item, price, cost): (String, Money, Money)| {
        vec![item, price.to_string(), cost.to_string()]
    };
    std::iter::once(heading).chain(all.into_iter().map(row)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prices_are_by_the_hour() {
        let check = |cents: u64, secs: u64, expected: &str| {
            let cost = Money::cents(cents).over(Duration::from_secs(secs));
            assert_eq!(cost.to_string(), expected);
        };
        check(8, 3600, "$0.0800");
        check(8, 1800, "$0.0400");
        check(8, 60, "$0.0013");
        check(2500, 3600 * 24 * 365, "$219000.0000");
    }
}
