//! IPAddressPools, parsed from their objects.
//!
//! Models internal/config.

use std::net::Ipv4Addr;

use crate::Caches;
use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, Service};
use orrery_api::{Codec, Key, Object, Resource, Str, StrMap, Typed, Value};
use orrery_cidr::Cidr;

/// An IPAddressPool.
#[derive(Clone, Debug)]
pub(super) struct Pool {
    pub name: Str,
    pub labels: StrMap,
    /// The first and last address of each range.
    ranges: Vec<(u32, u32)>,
    avoid_buggy_ips: bool,
    auto_assign: bool,
    service_allocation: Option<ServiceAllocation>,
}

/// `spec.serviceAllocation`: the Services that a pool is reserved for.
#[derive(Clone, Debug)]
struct ServiceAllocation {
    priority: i64,
    namespaces: Vec<Str>,
    namespace_selectors: Vec<Selector>,
    service_selectors: Vec<Selector>,
}

/// Parses a list of label selectors.
pub(super) fn selectors(value: &Value) -> Vec<Selector> {
    value.items().iter().map(|one| Selector::from(&LabelSelector::load(one))).collect()
}

impl Pool {
    /// Parses all cached pools, in name order.
    pub(super) fn all(caches: &Caches) -> Vec<Self> {
        caches.all(super::pools()).iter().map(Self::read).collect()
    }

    /// Parses an IPAddressPool object.
    pub(super) fn read(object: &Object) -> Self {
        let value = object.to_value();
        let spec = value.at("spec");
        let ranges = spec.at("addresses").items().iter().filter_map(|it| range(it.text()));
        let allocation = spec.at("serviceAllocation");
        let service_allocation = ServiceAllocation {
            // A pool without a priority sorts after all that have one.
            priority: allocation.at("priority").as_int().filter(|at| *at > 0).unwrap_or(i64::MAX),
            namespaces: allocation
                .at("namespaces")
                .items()
                .iter()
                .map(|it| it.text().into())
                .collect(),
            namespace_selectors: selectors(allocation.at("namespaceSelectors")),
            service_selectors: selectors(allocation.at("serviceSelectors")),
        };
        Self {
            name: object.name().into(),
            labels: object.meta().labels.clone(),
            ranges: ranges.collect(),
            avoid_buggy_ips: spec.at("avoidBuggyIPs").as_bool() == Some(true),
            auto_assign: spec.at("autoAssign").as_bool() != Some(false),
            service_allocation: (!allocation.is_null()).then_some(service_allocation),
        }
    }

    /// Returns whether an address belongs to the pool.
    pub(super) fn contains(&self, ip: Ipv4Addr) -> bool {
        let number = ip.to_bits();
        let is_buggy = self.avoid_buggy_ips && matches!(number & 0xff, 0 | 0xff);
        !is_buggy && self.ranges.iter().any(|(first, last)| (*first..=*last).contains(&number))
    }

    /// Returns the pool's addresses in order.
    pub(super) fn addresses(&self) -> impl Iterator<Item = Ipv4Addr> {
        let all = self.ranges.iter().flat_map(|(first, last)| *first..=*last);
        all.map(Ipv4Addr::from_bits).filter(|ip| self.contains(*ip))
    }

    /// Returns the pool's priority for a Service that names no pool, lowest first; `None` if the
    /// Service cannot use it. Reserved pools come before unrestricted ones.
    pub(super) fn priority_for(&self, service: &Typed<Service>, caches: &Caches) -> Option<i64> {
        let priority = self.service_allocation.as_ref().map(|it| it.priority.min(i64::MAX - 1));
        (self.auto_assign && self.admits(service, caches)).then_some(priority.unwrap_or(i64::MAX))
    }

    /// Returns whether `serviceAllocation` lets a Service use the pool.
    pub(super) fn admits(&self, service: &Typed<Service>, caches: &Caches) -> bool {
        let Some(allocation) = &self.service_allocation else { return true };
        let namespace = caches.get(Resource::NAMESPACES, &Key::new("", service.namespace()));
        let is_named = allocation.namespaces.iter().any(|name| name == service.namespace());
        let is_selected = namespace.is_some_and(|namespace| {
            allocation.namespace_selectors.iter().any(|it| it.matches(&namespace.meta().labels))
        });
        let any_namespace =
            allocation.namespaces.is_empty() && allocation.namespace_selectors.is_empty();
        let labels = &service.meta().labels;
        let matches_service = allocation.service_selectors.is_empty()
            || allocation.service_selectors.iter().any(|selector| selector.matches(labels));
        (any_namespace || is_named || is_selected) && matches_service
    }
}

/// Returns the error for the first invalid IPv4 range of an IPAddressPool.
pub(super) fn invalid_range(pool: &Object) -> Option<String> {
    let mut all = pool.part("spec").at("addresses").items().iter().map(Value::text);
    let text = all.find(|text| range(text).is_none() && !text.contains(':'))?;
    Some(format!("invalid CIDR \"{text}\" in pool \"{}\"", pool.name()))
}

/// Parses `a-b` or `a/n` into its first and last address.
fn range(text: &str) -> Option<(u32, u32)> {
    let number = |text: &str| text.trim().parse().ok().map(Ipv4Addr::to_bits);
    if let Some((first, last)) = text.split_once('-') {
        let first = number(first)?;
        let last = number(last)?;
        return (first <= last).then_some((first, last));
    }
    Some(Cidr::parse(text)?.bounds())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_dashed_and_cidr_ranges() {
        let check = |text: &str, expected: Option<(&str, &str)>| {
            let found = range(text).map(|(a, b)| (Ipv4Addr::from_bits(a), Ipv4Addr::from_bits(b)));
            let found = found.map(|(a, b)| (a.to_string(), b.to_string()));
            let found = found.as_ref().map(|(a, b)| (a.as_str(), b.as_str()));
            assert_eq!(found, expected, "{text}");
        };
        check("192.168.1.240-192.168.1.250", Some(("192.168.1.240", "192.168.1.250")));
        check("192.168.1.240 - 192.168.1.250", Some(("192.168.1.240", "192.168.1.250")));
        check("192.168.10.7/24", Some(("192.168.10.0", "192.168.10.255")));
        check("192.168.10.7/32", Some(("192.168.10.7", "192.168.10.7")));
        check("0.0.0.0/0", Some(("0.0.0.0", "255.255.255.255")));
        check("192.168.1.250-192.168.1.240", None);
        check("192.168.1.240", None);
        check("192.168.1.0/33", None);
        check("fd00::/120", None);
    }
}
