//! ClusterIP and NodePort allocation for Services.
//!
//! Models pkg/registry/core/service/{ipallocator,portallocator}. Each allocation is an etcd key
//! created in the transaction that writes the Service, so two apiservers cannot allocate the same
//! address.

mod yielding;

use super::Range;
use super::plan::{PlanError, TxnExtras, WriteContext};
use super::storage::{PREFIX, Stored, key_of, put};
use orrery_api::types::{ObjectMeta, Service, Uid};
use orrery_api::{
    Body, Cause, Collection, Fields, Key, Object, Resource, Status, Str, StrMap, Timestamp, Value,
    quote,
};
use orrery_etcd::mvcc::{self, KeyRange, Op};
use orrery_sim::{SharedSort, VecSet};

/// The first placeholder port returned by a dry run.
const DRY_RUN_PORT: i64 = 32_769;

/// The etcd key prefix for node port allocations.
const NODE_PORTS_KEY: &str = "ranges/servicenodeports";

/// Allocates a Service's ClusterIP and node ports, and returns the operations to add to its
/// transaction. `old` is the Service being replaced.
pub(crate) fn allocate(
    resource: Resource,
    object: &mut Value,
    old: Option<&Value>,
    ctx: &mut WriteContext<'_>,
) -> Result<TxnExtras, PlanError> {
    if resource != Resource::SERVICES {
        return Ok(TxnExtras::default());
    }
    let name = Str::from(object.at_path(&["metadata", "name"]).text());
    let owner: Str = format!("{}/{name}", object.at_path(&["metadata", "namespace"]).text()).into();
    let before = old.map_or(Value::Null, |old| old.at("spec").clone());
    let yields = !object.at_path(&["metadata", "annotations", yielding::ANNOTATION]).is_null();
    let in_use = Allocations { yields, ..Allocations::of(ctx, &owner) };
    let mut extra = TxnExtras::default();
    let spec = object.entry("spec");
    let allocated = init_ip_families(spec)
        .and_then(|()| allocate_address(spec, &before, &in_use, ctx, &owner, &mut extra))
        .and_then(|()| allocate_ports(spec, &before, &in_use, ctx))
        .and_then(|ports| allocate_health_check((spec, &before), ports, &in_use, ctx));
    let ports = allocated.map_err(|(field, message)| {
        if field.is_empty() {
            return PlanError::from(Status::internal_error(&message));
        }
        let reason = "FieldValueInvalid".into();
        let cause = Cause { reason, message: message.into(), field: field.into() };
        PlanError::from(Status::invalid(resource, &name, [cause].into()))
    })?;
    let old_ports = node_ports(&before);
    let taken_over = in_use.displace_yielding(&ports, ctx, &mut extra);
    for port in ports.iter().filter(|port| !old_ports.contains(port)) {
        claim_port(&mut extra, &port.to_string(), &owner);
    }
    extra.guards.retain(|(key, _)| taken_over.iter().all(|it| *key != port_key(&it.to_string())));
    for port in old_ports.iter().filter(|port| !ports.contains(port)) {
        extra.ops.push(release_port(&port.to_string()));
    }
    Ok(extra)
}

/// An allocation failure, as (field path, message). An internal error has no path.
type AllocationError = (String, String);

/// Defaults and validates the IP families of a Service; the cluster is IPv4-only. Models
/// pkg/registry/core/service/storage/alloc.go initIPFamilyFields.
fn init_ip_families(spec: &mut Value) -> Result<(), AllocationError> {
    if spec.at("type").text() == "ExternalName" {
        return Ok(());
    }
    let is_ipv6 = |family: &Value| family.text() == "IPv6";
    // No controller manages the endpoints of a headless Service without a selector, so any family
    // is allowed.
    let is_headless_selectorless =
        spec.at("clusterIP").text() == "None" && spec.at("selector").is_empty();
    let policy = Str::from(spec.at("ipFamilyPolicy").text());
    if !is_headless_selectorless
        && let Some(at) = spec.at("ipFamilies").items().iter().position(is_ipv6)
    {
        let reason = "not configured on this cluster";
        let field = format!("spec.ipFamilies[{at}]");
        return Err((field, format!("Invalid value: \"IPv6\": {reason}")));
    }
    if !is_headless_selectorless && policy == "RequireDualStack" {
        let reason = "this cluster is not configured for dual-stack services";
        let message = format!("Invalid value: \"RequireDualStack\": {reason}");
        return Err(("spec.ipFamilyPolicy".into(), message));
    }
    let is_dual = is_headless_selectorless && policy != "SingleStack";
    if policy.is_empty() {
        let default = if is_headless_selectorless { "RequireDualStack" } else { "SingleStack" };
        *spec.entry("ipFamilyPolicy") = default.into();
    }
    if spec.at("ipFamilies").items().is_empty() {
        let families: &[&str] = if is_dual { &["IPv4", "IPv6"] } else { &["IPv4"] };
        *spec.entry("ipFamilies") = families.iter().map(|family| Value::from(*family)).collect();
    }
    Ok(())
}

/// Allocates a ClusterIP, unless the Service already has one or needs none.
fn allocate_address(
    spec: &mut Value,
    before: &Value,
    in_use: &Allocations,
    ctx: &mut WriteContext<'_>,
    owner: &Str,
    extra: &mut TxnExtras,
) -> Result<(), AllocationError> {
    if spec.at("type").text() != "ExternalName" && spec.at("clusterIP").text().is_empty() {
        let name = quote(owner.rsplit('/').next().unwrap_or_default());
        let full = || {
            (
                String::new(),
                format!("failed to allocate a serviceIP for Service {name}: range is full"),
            )
        };
        let address = ranges(ctx)
            .into_iter()
            .find_map(|range| in_use.free_address(range, ctx))
            .ok_or_else(full)?;
        *spec.entry("clusterIP") = address.clone().into();
        *spec.entry("clusterIPs") = vec![address.into()].into();
    }
    let address = Str::from(spec.at("clusterIP").text());
    // An existing ClusterIP is kept; validation enforces its immutability.
    let has_ip = !matches!(before.at("clusterIP").text(), "" | "None");
    if has_ip && spec.at("type").text() == "ExternalName" {
        let key = address_key(before.at("clusterIP").text());
        extra.ops.push(Op::Delete { range: KeyRange::one(key) });
    }
    if address.is_empty() || address == "None" || !before.at("clusterIP").is_empty() {
        return Ok(());
    }
    let is_end = |range: &Range| [0, range.size() - 1].map(|at| range.at(at)).contains(&address);
    if address.parse().is_ok_and(|ip| !ranges(ctx).iter().any(|it| it.has(ip) && !is_end(it))) {
        let list = quoted_list(&address);
        let reason = match ctx.dry_run {
            true => format!(
                "the provided IP ({address}) is not in the valid range. The range of valid IPs is \
                 {}",
                ctx.cache.options.services
            ),
            false => "the provided network does not match the current range".to_owned(),
        };
        let reason = format!("failed to allocate IP {address}: {reason}");
        return Err(("spec.clusterIPs".into(), format!("Invalid value: {list}: {reason}")));
    }
    let is_recorded = ctx
        .cache
        .get(Resource::IPADDRESSES, &Key::new("", &address))
        .is_some_and(|it| it.part("spec").at_path(&["parentRef", "resource"]).text() != "services");
    if in_use.has_address(&address) || is_recorded {
        let list = quoted_list(&address);
        let reason = format!("failed to allocate IP {address}: provided IP is already allocated");
        return Err(("spec.clusterIPs".into(), format!("Invalid value: {list}: {reason}")));
    }
    let key = address_key(&address);
    extra.guards.push((key.clone(), 0));
    extra.ops.push(put(key, &ip_address(&address, owner, ctx), 0));
    Ok(())
}

/// Builds the IPAddress object that records an address's owner. Models ipallocator createIPAddress.
fn ip_address(address: &str, owner: &str, ctx: &mut WriteContext<'_>) -> Object {
    let (namespace, name) = owner.split_once('/').unwrap_or(("", owner));
    let labels = StrMap::default()
        .with("ipaddress.kubernetes.io/ip-family", "IPv4")
        .with("ipaddress.kubernetes.io/managed-by", "ipallocator.k8s.io");
    let mut rng = (ctx.rng)().keyed("IPAddress", address);
    let meta = ObjectMeta {
        name: address.into(),
        uid: Uid::random(rng.next_u64(), rng.next_u64()),
        creation_timestamp: Some(Timestamp::at(ctx.now)),
        labels,
        ..ObjectMeta::default()
    };
    let parent = Value::map([
        ("name", Value::from(name)),
        ("namespace", namespace.into()),
        ("resource", "services".into()),
    ]);
    let spec = Value::map([("parentRef", parent)]);
    let fields = Fields::from_iter([(Str::new_static("spec"), spec)]);
    Object::new(meta, Body::Other(Resource::IPADDRESSES, fields.into()))
}

fn address_key(address: &str) -> mvcc::Key {
    key_of(Resource::IPADDRESSES, &Key::new("", address))
}

/// Returns the ServiceCIDR ranges, the default one first. Falls back to
/// `--service-cluster-ip-range` if there is no ServiceCIDR.
fn ranges(ctx: &WriteContext<'_>) -> Vec<Range> {
    let mut all: Vec<&Object> = ctx
        .cache
        .collection(Resource::SERVICECIDRS)
        .into_iter()
        .flat_map(|all| all.iter())
        .collect();
    all.retain(|cidr| !cidr.meta().is_deleting());
    all.shared_sort_by_key(|cidr| cidr.name() != "kubernetes");
    let cidrs = all.iter().flat_map(|cidr| cidr.part("spec").at("cidrs").items());
    let flag = all.is_empty().then_some(ctx.cache.options.services);
    cidrs.filter_map(|text| Range::parse(text.text())).chain(flag).collect()
}

/// Allocates a Service's node ports and returns all of them. On create, ports with the same number
/// share a node port, whatever their protocols. Models pkg/registry/core/service/storage/alloc.go
/// initNodePorts and updateNodePorts.
fn allocate_ports(
    spec: &mut Value,
    before: &Value,
    in_use: &Allocations,
    ctx: &mut WriteContext<'_>,
) -> Result<Vec<i64>, AllocationError> {
    let wants_ports = matches!(spec.at("type").text(), "NodePort" | "LoadBalancer")
        && spec.at("allocateLoadBalancerNodePorts").as_bool() != Some(false);
    let mut ports: Vec<i64> = Vec::new();
    if spec.at("ports").items().is_empty() {
        return Ok(ports);
    }
    let is_new = before.is_null();
    let old_ports = node_ports(before);
    let numbers =
        |port: &Value| ["port", "nodePort"].map(|name| port.at(name).as_int().unwrap_or(0));
    let requested: Vec<[i64; 2]> = spec.at("ports").items().iter().map(numbers).collect();
    let mut chosen: Vec<[i64; 2]> = Vec::new();
    for (at, port) in spec.entry("ports").make_list().iter_mut().enumerate() {
        let [number, requested_port] = requested[at];
        if requested_port == 0 && !wants_ports {
            continue;
        }
        let node_port_in = |ports: &[[i64; 2]]| {
            let is_same_port = |[other, node_port]: &&[i64; 2]| *other == number && *node_port != 0;
            ports
                .iter()
                .find(|port| is_new && is_same_port(port))
                .map_or(0, |[_, node_port]| *node_port)
        };
        let shared = node_port_in(&chosen);
        let candidate = match (requested_port, shared) {
            (0, 0) => node_port_in(&requested),
            (0, shared) => shared,
            (requested_port, _) => requested_port,
        };
        let node_port = match candidate {
            0 => in_use.next_port(&ports, ctx).ok_or_else(|| range_is_full("nodePort"))?,
            candidate if candidate == shared || old_ports.contains(&candidate) => candidate,
            // On update, several ports may request the same node port, one per protocol.
            candidate if !is_new && ports.contains(&candidate) => candidate,
            candidate if in_use.yields && in_use.has_port(candidate) => {
                let old =
                    before.at("ports").items().get(at).and_then(|it| it.at("nodePort").as_int());
                old.or_else(|| in_use.next_port(&ports, ctx))
                    .ok_or_else(|| range_is_full("nodePort"))?
            }
            candidate => {
                in_use.check(candidate, &ports, ctx).map_err(|reason| {
                    let text = format!("Invalid value: {candidate}: {reason}");
                    (format!("spec.ports[{at}].nodePort"), text)
                })?;
                candidate
            }
        };
        *port.entry("nodePort") = node_port.into();
        chosen.push([number, node_port]);
        if !ports.contains(&node_port) {
            ports.push(node_port);
        }
    }
    Ok(ports)
}

/// Allocates `healthCheckNodePort` if the Service needs one, and returns all of its node ports.
/// Models allocHealthCheckNodePort.
fn allocate_health_check(
    (spec, before): (&mut Value, &Value),
    mut ports: Vec<i64>,
    in_use: &Allocations,
    ctx: &mut WriteContext<'_>,
) -> Result<Vec<i64>, AllocationError> {
    let is_needed = spec.at("type").text() == "LoadBalancer"
        && spec.at("externalTrafficPolicy").text() == "Local";
    match spec.at("healthCheckNodePort").as_int().unwrap_or(0) {
        0 if is_needed => {
            let port = in_use.next_port(&ports, ctx);
            let port = port.ok_or_else(|| range_is_full("HealthCheck NodePort 0"))?;
            *spec.entry("healthCheckNodePort") = port.into();
        }
        port if is_needed && before.at("healthCheckNodePort").is_empty() => {
            in_use.check(port, &ports, ctx).map_err(|reason| {
                let text =
                    format!("failed to allocate requested HealthCheck NodePort {port}: {reason}");
                (String::new(), text)
            })?
        }
        _ => {}
    }
    ports.extend(spec.at("healthCheckNodePort").as_int().filter(|port| *port != 0));
    Ok(ports)
}

fn range_is_full(what: &str) -> AllocationError {
    (String::new(), format!("failed to allocate a {what}: range is full"))
}

/// Returns a Service's node ports, including the health check port.
fn node_ports(spec: &Value) -> Vec<i64> {
    let ports = spec.at("ports").items().iter().map(|port| port.at("nodePort"));
    let all = ports.chain([spec.at("healthCheckNodePort")]).filter_map(Value::as_int);
    all.filter(|port| *port != 0).collect::<VecSet<_>>().into_iter().collect()
}

/// Returns the operations that release the allocations of `object`, for the transaction that
/// deletes it.
pub(crate) fn release(object: &Object) -> TxnExtras {
    let mut extra = TxnExtras::default();
    let Some(service) = object.get::<Service>() else { return extra };
    let address = &service.spec.cluster_ip;
    if !address.is_empty() && address != "None" {
        extra.ops.push(Op::Delete { range: KeyRange::one(address_key(address)) });
    }
    let ports = node_ports(object.to_value().at("spec"));
    extra.ops.extend(ports.iter().map(|port| release_port(&port.to_string())));
    extra
}

/// The addresses and node ports allocated to other Services.
struct Allocations {
    services: Collection,
    /// The Service being written.
    owner: Key,
    /// Whether that Service gives way to others.
    yields: bool,
}

impl Allocations {
    fn of(ctx: &WriteContext<'_>, owner: &str) -> Self {
        let services = ctx.cache.collection(Resource::SERVICES).cloned().unwrap_or_default();
        Self { services, owner: Key::parse(owner), yields: false }
    }

    /// Returns whether another Service satisfies `test`.
    fn any(&self, test: &dyn Fn(&Service) -> bool) -> bool {
        let mut all = self.services.iter();
        all.any(|object| object.get().is_some_and(test) && object.key() != self.owner)
    }

    fn has_address(&self, address: &Str) -> bool {
        self.any(&|service| service.spec.cluster_ip == *address)
    }

    fn has_port(&self, port: i64) -> bool {
        port != 0
            && self.any(&|service| {
                service.spec.ports.iter().any(|other| i64::from(other.node_port) == port)
                    || service.spec.other("healthCheckNodePort").and_then(Value::as_int)
                        == Some(port)
            })
    }

    /// Picks a free address. The lowest ones are reserved for explicit requests until the rest run
    /// out. Models ipallocator calculateRangeOffset.
    fn free_address(&self, range: Range, ctx: &mut WriteContext<'_>) -> Option<Str> {
        let reserved = if range.size() <= 16 { 1 } else { (range.size() / 16).clamp(16, 256) };
        // The last address is the broadcast address.
        let dynamic = range.size() - reserved - 1;
        let start = (ctx.rng)().split("cluster IP").below(dynamic.into()) as u32;
        let offsets = (0..dynamic).map(|n| reserved + (start + n) % dynamic).chain(1..reserved);
        offsets.map(|offset| range.at(offset)).find(|address| !self.has_address(address))
    }

    /// Checks that `port` is in range, unallocated and not in `pending`. A dry run skips the range
    /// check.
    fn check(&self, port: i64, pending: &[i64], ctx: &WriteContext<'_>) -> Result<(), String> {
        let (first, last) = ctx.cache.options.node_ports;
        if !ctx.dry_run && !(first..=last).contains(&port) {
            return Err(format!(
                "provided port is not in the valid range. The range of valid ports is \
                 {first}-{last}"
            ));
        }
        match self.has_port(port) && !self.is_yielded(port) || pending.contains(&port) {
            true => Err("provided port is already allocated".to_owned()),
            false => Ok(()),
        }
    }

    /// Picks a node port outside `pending` for a port that requests none.
    fn next_port(&self, pending: &[i64], ctx: &mut WriteContext<'_>) -> Option<i64> {
        match ctx.dry_run {
            // Models PortAllocationOperation AllocateNext, which returns a placeholder in a dry
            // run.
            true => Some(pending.iter().max().map_or(DRY_RUN_PORT, |port| port + 1)),
            false => self.free_port(pending, ctx),
        }
    }

    /// Picks a free node port, if one is left.
    fn free_port(&self, pending: &[i64], ctx: &mut WriteContext<'_>) -> Option<i64> {
        let free = |port: &i64| !self.has_port(*port) && !pending.contains(port);
        let (first, last) = ctx.cache.options.node_ports;
        // The lowest ports are reserved for explicit requests until the rest run out.
        let reserved = if last - first < 16 { 0 } else { ((last - first + 1) / 32).clamp(16, 128) };
        let dynamic = last - first + 1 - reserved;
        let start =
            (ctx.rng)().nth("node port", pending.len() as u64).below(dynamic.unsigned_abs()) as i64;
        let upper = (0..dynamic).map(|n| reserved + (start + n) % dynamic);
        let all = upper.chain(0..reserved).map(|offset| first + offset);
        all.into_iter().find(free)
    }
}

fn claim_port(extra: &mut TxnExtras, port: &str, owner: &Str) {
    let key = port_key(port);
    extra.guards.push((key.clone(), 0));
    extra.ops.push(Op::Put { key, value: Stored::Text(owner.clone()), lease: 0 });
}

fn release_port(port: &str) -> Op<Stored> {
    Op::Delete { range: KeyRange::one(port_key(port)) }
}

fn port_key(port: &str) -> mvcc::Key {
    [PREFIX, NODE_PORTS_KEY, "/", port].concat().into()
}

fn quoted_list(address: &str) -> String {
    format!("[{}]", quote(address))
}
