//! Topology hints: the zones and nodes whose traffic should be routed to an endpoint.
//!
//! Models staging/src/k8s.io/endpointslice: trafficdist for `spec.trafficDistribution`, and
//! topologycache for the annotation, which distributes endpoints over zones in proportion to CPU.
//! Where Go iterates zones in map order, this sorts them by name.

use super::endpoints::Family;
use super::packing::{Plan, with_endpoints};
use crate::Caches;
use orrery_api::types::{Endpoint, EndpointSlice, Node, Service};
use orrery_api::{Key, Object, Str, Typed, Value};
use orrery_sim::{Map, VecMap};

/// The fraction by which the load on a zone's endpoints may exceed an even share.
const OVERLOAD_THRESHOLD: f64 = 0.2;
const ZONE: &str = "topology.kubernetes.io/zone";

/// The number of endpoints per zone.
type Counts = VecMap<Str, usize>;

/// An event about Topology Aware Hints: whether it is a warning, and its message.
pub(super) type HintEvent = (bool, String);

/// The endpoints allocated per zone, for each Service that enables hints by annotation.
#[derive(Clone, Default, Debug)]
pub(super) struct TopologyCache(Map<Key, VecMap<Family, Counts>>);

impl TopologyCache {
    /// Sets the hints that the Service requests on the slices of one family. Models the end of
    /// reconcileByAddressType.
    pub(super) fn apply_hints(
        &mut self,
        caches: &Caches,
        service: &Typed<Service>,
        (family, existing): (Family, &[Typed<EndpointSlice>]),
        plan: &mut Plan,
    ) -> Vec<HintEvent> {
        let mut events = Vec::new();
        let mut emit = |is_warning, text: &str| {
            events.push((is_warning, format!("{text}, addressType: {}", family.as_str())));
        };
        let key = service.key();
        if hints_enabled(service) {
            match add_hints(&ratios(caches), existing, plan) {
                Ok(counts) => {
                    if !self.0.contains_key(&key) {
                        emit(false, "Topology Aware Hints has been enabled");
                    }
                    self.0.entry_or(key, VecMap::new).insert(family, counts);
                }
                Err(reason) => {
                    emit(true, &reason);
                    self.forget(&key);
                    rewrite(plan, existing, &|_| Some(Value::Null));
                }
            }
            return events;
        }
        if self.0.contains_key(&key) {
            emit(true, "Topology Aware Hints has been disabled");
            self.forget(&key);
        }
        let distribution = service.spec.rest.get("trafficDistribution").map_or("", Value::text);
        match distribution {
            "PreferClose" | "PreferSameZone" => {
                rewrite(plan, existing, &|endpoint| prefer_close_hints(endpoint, false));
            }
            "PreferSameNode" => {
                rewrite(plan, existing, &|endpoint| prefer_close_hints(endpoint, true))
            }
            _ => rewrite(plan, existing, &|_| Some(Value::Null)),
        }
        events
    }

    /// Removes the cached hints of a Service.
    pub(super) fn forget(&mut self, service: &Key) {
        self.0.remove(service);
    }

    /// Returns the Services with too few endpoints in some zone, given the current nodes. Models
    /// GetOverloadedServices.
    pub(super) fn overloaded(&self, caches: &Caches) -> Vec<Key> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let ratios = ratios(caches);
        let is_overloaded = |counts: &Counts| {
            let total = counts.values().sum::<usize>() as f64;
            let too_few = |(zone, ratio): (&Str, &f64)| {
                let minimum = (total * ratio * (1.0 / (1.0 + OVERLOAD_THRESHOLD))).ceil();
                counts.get(zone).is_none_or(|count| (*count as f64) < minimum)
            };
            !counts.is_empty() && (ratios.is_empty() || ratios.iter().any(too_few))
        };
        let hinted = self.0.iter().filter(|(_, families)| families.values().any(is_overloaded));
        hinted.map(|(service, _)| service.clone()).collect()
    }
}

/// Returns whether a node change may affect the zones' CPU ratios.
pub(super) fn affects_zone_ratios(before: Option<&Object>, after: Option<&Object>) -> bool {
    let topology = |node: &Object| {
        let is_ready = node.get::<Node>().is_some_and(Node::is_ready);
        (is_ready, node.meta().labels.get(ZONE).cloned())
    };
    before.map(topology) != after.map(topology)
}

/// Returns whether an annotation enables hints; the deprecated one takes precedence. Models
/// hintsEnabled.
fn hints_enabled(service: &Typed<Service>) -> bool {
    let of = |name| service.meta().annotation(name);
    let mode = of("service.kubernetes.io/topology-aware-hints");
    let mode = mode.or_else(|| of("service.kubernetes.io/topology-mode"));
    matches!(mode, Some("Auto" | "auto"))
}

/// Returns each zone's fraction of the allocatable CPU of ready worker nodes. Empty if a node lacks
/// a zone or CPU, or if all nodes are in one zone. Models SetNodes.
fn ratios(caches: &Caches) -> VecMap<Str, f64> {
    let mut zones: VecMap<Str, i64> = VecMap::new();
    let roles = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];
    for object in caches.objects::<Node>().iter() {
        let labels = &object.meta().labels;
        let Some(node) = object.get::<Node>().filter(|node| node.is_ready()) else { continue };
        if roles.iter().any(|role| labels.contains_key(role)) {
            continue;
        }
        let cpu = node.status.allocatable.get("cpu").unwrap_or_default().milli_value();
        let zone = labels.get(ZONE).filter(|zone| !zone.is_empty() && cpu > 0);
        let Some(zone) = zone else { return VecMap::new() };
        *zones.entry(zone.clone()).or_default() += cpu;
    }
    if zones.len() < 2 {
        return VecMap::new();
    }
    let total = zones.values().sum::<i64>() as f64;
    zones.into_iter().map(|(zone, cpu)| (zone, cpu as f64 / total)).collect()
}

fn is_ready(endpoint: &Endpoint) -> bool {
    endpoint.conditions.ready == Some(true)
}

fn hints(endpoint: &Endpoint) -> &Value {
    endpoint.rest.get("hints").unwrap_or(Value::null())
}

fn set_hints(endpoint: &mut Endpoint, hints: Value) {
    match hints {
        Value::Null => _ = endpoint.rest.remove("hints"),
        hints => endpoint.rest.insert("hints", hints),
    }
}

/// Builds `[{name: …}]`.
fn name_list(name: &Str) -> Value {
    Value::from(vec![Value::map([("name", name.clone().into())])])
}

/// Returns hints for an endpoint's own zone and, if `with_node`, its node; `None` for an unready
/// endpoint, which keeps its hints. Models preferCloseHeuristic.
fn prefer_close_hints(endpoint: &Endpoint, with_node: bool) -> Option<Value> {
    if !is_ready(endpoint) {
        return None;
    }
    let node =
        endpoint.node_name.as_ref().filter(|_| with_node).map(|node| ("forNodes", name_list(node)));
    let zone = endpoint.zone.as_ref().map(|zone| ("forZones", name_list(zone)));
    let hints: Vec<(Str, Value)> =
        node.into_iter().chain(zone).map(|(key, value)| (Str::new_static(key), value)).collect();
    if hints.is_empty() {
        return Some(Value::Null);
    }
    Some(hints.into_iter().collect::<orrery_api::Fields>().into())
}

/// Sets the desired hints in the planned slices, and plans updates for unchanged slices whose hints
/// differ.
fn rewrite(
    plan: &mut Plan,
    existing: &[Typed<EndpointSlice>],
    wanted: &dyn Fn(&Endpoint) -> Option<Value>,
) {
    let differs =
        |endpoint: &Endpoint| wanted(endpoint).is_some_and(|desired| desired != *hints(endpoint));
    let is_stale = |slice: &Typed<EndpointSlice>| slice.body.endpoints.iter().any(differs);
    let stale = plan.unchanged(existing).filter(|slice| is_stale(slice));
    let stale: Vec<Typed<EndpointSlice>> = stale.cloned().collect();
    plan.update.extend(stale);
    for slice in plan.create.iter_mut().chain(&mut plan.update).filter(|slice| is_stale(slice)) {
        let mut endpoints = slice.body.endpoints.to_vec();
        for endpoint in &mut endpoints {
            if let Some(wanted) = wanted(endpoint) {
                set_hints(endpoint, wanted);
            }
        }
        *slice = with_endpoints(slice, endpoints);
    }
}

/// The maximum and desired number of endpoints for a zone.
struct Allocation {
    maximum: usize,
    desired: f64,
}

/// Computes the allocation of `count` endpoints for each zone. Models getAllocations.
fn allocations(ratios: &VecMap<Str, f64>, count: usize) -> Result<VecMap<Str, Allocation>, String> {
    let zones = ratios.len();
    if zones == 0 {
        const REASON: &str = "Insufficient Node information: allocatable CPU or zone not specified on \
                           one or more nodes";
        return Err(REASON.to_owned());
    }
    if zones > count {
        return Err(format!("Insufficient number of endpoints ({count} endpoints, {zones} zones)"));
    }
    let minimum =
        |ratio: f64| (ratio * count as f64 * (1.0 / (1.0 + OVERLOAD_THRESHOLD))).ceil() as usize;
    let total: usize = ratios.values().map(|ratio| minimum(*ratio)).sum();
    let Some(spare) = count.checked_sub(total) else {
        return Err(format!(
            "Unable to allocate minimum required endpoints to each zone without exceeding overload \
             threshold ({count} endpoints, {zones} zones)"
        ));
    };
    let allocation = |(zone, ratio): (&Str, &f64)| {
        let minimum = minimum(*ratio);
        let desired = (ratio * count as f64).max(minimum as f64);
        (zone.clone(), Allocation { maximum: minimum + spare, desired })
    };
    Ok(ratios.iter().map(allocation).collect())
}

/// Distributes endpoints over zones by CPU ratio. Returns the count per zone, or the reason why
/// hints cannot be set. Models AddHints.
fn add_hints(
    ratios: &VecMap<Str, f64>,
    existing: &[Typed<EndpointSlice>],
    plan: &mut Plan,
) -> Result<Counts, String> {
    let all = plan.create.iter().chain(&plan.update).chain(plan.unchanged(existing));
    let count = all.flat_map(|slice| slice.body.endpoints.iter()).filter(|e| is_ready(e)).count();
    let allocations = allocations(ratios, count)?;
    let mut counts = Counts::new();
    let mut stale = Vec::new();
    for slice in plan.unchanged(existing) {
        match hinted(slice, &counts, &allocations) {
            Some(more) => {
                more.into_iter().for_each(|(zone, n)| *counts.entry(zone).or_default() += n);
            }
            None => stale.push(slice.clone()),
        }
    }
    plan.update.extend(stale);
    let written = || plan.create.iter().chain(&plan.update);
    for endpoint in written().flat_map(|s| s.body.endpoints.iter()).filter(|e| is_ready(e)) {
        let Some(zone) = endpoint.zone.as_ref().filter(|zone| !zone.is_empty()) else {
            return Err("One or more endpoints do not have a zone specified".to_owned());
        };
        *counts.entry(zone.clone()).or_default() += 1;
    }
    let (mut givers, mut receivers) = giving_and_receiving_zones(&allocations, &counts);
    for slice in plan.create.iter_mut().chain(&mut plan.update) {
        let mut endpoints = slice.body.endpoints.to_vec();
        for endpoint in endpoints.iter_mut().filter(|endpoint| is_ready(endpoint)) {
            let Some(own_zone) = endpoint.zone.clone() else { continue };
            let mut zone = own_zone.clone();
            if givers.contains_key(&own_zone)
                && let Some(receiver) = receivers.iter().next().map(|(zone, _)| zone.clone())
            {
                decrement(&mut givers, &own_zone);
                decrement(&mut receivers, &receiver);
                decrement(&mut counts, &own_zone);
                *counts.entry(receiver.clone()).or_default() += 1;
                zone = receiver;
            }
            set_hints(endpoint, Value::map([("forZones", name_list(&zone))]));
        }
        *slice = with_endpoints(slice, endpoints);
    }
    Ok(counts)
}

fn decrement(counts: &mut Counts, zone: &Str) {
    if let Some(count) = counts.get_mut(zone) {
        *count -= 1;
        if *count == 0 {
            counts.remove(zone);
        }
    }
}

/// Counts a slice's endpoints by hinted zone; `None` if the slice must be rewritten because an
/// endpoint has no hint or a zone exceeds its allocation. Models getHintsByZone.
fn hinted(
    slice: &Typed<EndpointSlice>,
    counts: &Counts,
    allocations: &VecMap<Str, Allocation>,
) -> Option<Counts> {
    let mut hinted = Counts::new();
    for endpoint in slice.body.endpoints.iter().filter(|endpoint| is_ready(endpoint)) {
        let zones = hints(endpoint).at("forZones").items();
        if zones.is_empty() {
            return None;
        }
        for zone in zones.iter().map(|zone| Str::from(zone.at("name").text())) {
            *hinted.entry(zone).or_default() += 1;
        }
    }
    let fits = |(zone, more): (&Str, &usize)| {
        let current = counts.get(zone).copied().unwrap_or(0);
        allocations.get(zone).is_some_and(|allocation| current + more <= allocation.maximum)
    };
    hinted.iter().all(fits).then_some(hinted)
}

/// Returns how many endpoints each zone gives away, and how many each receives. Models
/// getGivingAndReceivingZones.
fn giving_and_receiving_zones(
    allocations: &VecMap<Str, Allocation>,
    counts: &Counts,
) -> (Counts, Counts) {
    let mut spare = VecMap::new();
    let mut lacking = VecMap::new();
    for (zone, allocation) in allocations {
        let surplus = counts.get(zone).copied().unwrap_or(0) as f64 - allocation.desired;
        let list = if surplus > 0.0 { &mut spare } else { &mut lacking };
        list.insert(zone.clone(), surplus.abs());
    }
    let mut givers = Counts::new();
    let mut receivers = Counts::new();
    while let (Some((giver, spared)), Some((receiver, lacked))) =
        (largest(&spare), largest(&lacking))
    {
        if (spared < 1.0 && lacked < 1.0) || spared < 0.5 || lacked < 0.5 {
            break;
        }
        for (zone, left, moved) in
            [(giver, &mut spare, &mut givers), (receiver, &mut lacking, &mut receivers)]
        {
            *left.entry(zone.clone()).or_default() -= 1.0;
            *moved.entry(zone).or_default() += 1;
        }
    }
    (givers, receivers)
}

/// Returns the first zone with the largest positive amount.
fn largest(amounts: &VecMap<Str, f64>) -> Option<(Str, f64)> {
    let mut largest: Option<(&Str, f64)> = None;
    for (zone, amount) in amounts {
        if *amount > largest.map_or(0.0, |(_, largest)| largest) {
            largest = Some((zone, *amount));
        }
    }
    largest.map(|(zone, amount)| (zone.clone(), amount))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(zones: &[(&str, usize)]) -> Counts {
        zones.iter().map(|(zone, count)| (Str::from(*zone), *count)).collect()
    }

    #[test]
    fn zones_give_away_surplus_endpoints() {
        let check =
            |cpu: &[(&str, f64)], current: &[(&str, usize)], given: &[(&str, usize)], taken| {
                let ratios = cpu.iter().map(|(zone, ratio)| (Str::from(*zone), *ratio)).collect();
                let allocations =
                    allocations(&ratios, current.iter().map(|(_, count)| count).sum()).unwrap();
                let expected = (counts(given), counts(taken));
                assert_eq!(
                    giving_and_receiving_zones(&allocations, &counts(current)),
                    expected,
                    "{current:?}"
                );
            };
        let halves = [("a", 0.5), ("b", 0.5)];
        check(&halves, &[("a", 2), ("b", 2)], &[], &[]);
        check(&halves, &[("a", 4), ("b", 0)], &[("a", 2)], &[("b", 2)]);
        // A surplus of half an endpoint is not moved.
        check(&[("a", 0.35), ("b", 0.65)], &[("a", 4), ("b", 6)], &[], &[]);
        let thirds = [("a", 0.25), ("b", 0.25), ("c", 0.5)];
        check(&thirds, &[("a", 4), ("b", 4), ("c", 0)], &[("a", 2), ("b", 2)], &[("c", 4)]);
    }

    #[test]
    fn allocation_requires_enough_endpoints() {
        let ratios = |zones: &[(&str, f64)]| -> VecMap<Str, f64> {
            zones.iter().map(|(zone, ratio)| (Str::from(*zone), *ratio)).collect()
        };
        let reason = |zones: &[(&str, f64)], count| allocations(&ratios(zones), count).err();
        assert!(reason(&[], 3).unwrap().starts_with("Insufficient Node information"));
        let halves = [("a", 0.5), ("b", 0.5)];
        let too_few = "Insufficient number of endpoints (1 endpoints, 2 zones)";
        assert_eq!(reason(&halves, 1).as_deref(), Some(too_few));
        assert_eq!(reason(&halves, 2), None);
        let uneven = reason(&[("a", 0.45), ("b", 0.45), ("c", 0.1)], 3).unwrap();
        assert!(uneven.starts_with("Unable to allocate minimum required endpoints"), "{uneven}");
    }
}
