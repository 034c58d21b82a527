//! Node status: builds the initial Node object and its conditions, addresses, capacity and images.
//!
//! Models pkg/kubelet/kubelet_node_status.go initialNode and pkg/kubelet/nodestatus/setters.go.
//!
//! Invariant: pure.

use super::config::Config;
use super::cri::Runtime;
use super::options::{Options, Threshold};
use orrery_api::types::{
    Node, NodeAddress, NodeCondition, NodeSpec, NodeStatus, NodeSystemInfo, ObjectMeta,
    ResourceList, Taint,
};
use orrery_api::{Format, Object, Quantity, Str, StrMap, Timestamp, Value};
use orrery_sim::{Fingerprint, Time};

/// The kubelet's listening port.
const PORT: i64 = 10_250;

/// The event reason for a condition transition.
pub(crate) type Transition = &'static str;

/// Builds the Node object to register.
pub(crate) fn initial_node(
    config: &Config,
    runtime: &Runtime,
    now: Time,
) -> (Object, Vec<Transition>) {
    let mut transitions = Vec::new();
    let status = status(&NodeStatus::default(), config, runtime, now, &mut transitions);
    let meta = ObjectMeta {
        name: config.name.clone(),
        labels: labels(config),
        annotations: config
            .annotations
            .with("volumes.kubernetes.io/controller-managed-attach-detach", "true"),
        ..ObjectMeta::default()
    };
    let taint = Taint {
        key: "node.cloudprovider.kubernetes.io/uninitialized".into(),
        value: "true".into(),
        effect: "NoSchedule".into(),
        ..Taint::default()
    };
    let taints = config.taints.iter().cloned().chain(config.is_external.then_some(taint));
    let spec = NodeSpec { taints: taints.collect(), ..NodeSpec::default() };
    let node = Node { spec: spec.into(), status: status.into() };
    (Object::new(meta, node), transitions)
}

/// Returns the kubelet's default labels merged with the configured ones.
pub(crate) fn labels(config: &Config) -> StrMap {
    let defaults = [
        ("beta.kubernetes.io/arch", "amd64"),
        ("beta.kubernetes.io/os", "linux"),
        ("kubernetes.io/arch", "amd64"),
        ("kubernetes.io/hostname", config.name.as_str()),
        ("kubernetes.io/os", "linux"),
    ];
    defaults.iter().fold(config.labels.clone(), |labels, (key, value)| labels.with(*key, *value))
}

/// Computes the node status at `now` from the `old` one, and appends its condition transitions.
pub(crate) fn status(
    old: &NodeStatus,
    config: &Config,
    runtime: &Runtime,
    now: Time,
    transitions: &mut Vec<Transition>,
) -> NodeStatus {
    let mut status = old.clone();
    let address = |(kind, address): (&'static str, &Str)| NodeAddress {
        kind: kind.into(),
        address: address.clone(),
        ..NodeAddress::default()
    };
    let addresses = [("InternalIP", &config.address), ("Hostname", &config.name)];
    match config.is_external {
        false => status.addresses = addresses.map(address).into(),
        true if status.addresses.is_empty() => status.addresses = [address(addresses[1])].into(),
        true => {}
    }
    // Extended resources are advertised by whoever patches the status.
    let extended = old.capacity.iter().filter(|(name, _)| config.capacity.get(name).is_none());
    let capacity = extended.chain(config.capacity.iter());
    status.capacity = capacity.map(|(name, amount)| (name.clone(), amount)).collect();
    status.allocatable = allocatable(&status.capacity, &config.options);
    status.images = runtime.images.list().into();
    status.node_info = Some(system_info(config, runtime).into());
    let endpoint = Value::map([("Port", Value::Int(PORT))]);
    status.rest.insert("daemonEndpoints", Value::map([("kubeletEndpoint", endpoint)]));
    match runtime.in_use.is_empty() {
        true => _ = status.rest.remove("volumesInUse"),
        false => {
            let all: Vec<Value> = runtime.in_use.iter().map(|it| it.clone().into()).collect();
            status.rest.insert("volumesInUse", all.into());
        }
    }
    status.conditions = conditions(
        old,
        (runtime.not_ready_reason(now), runtime.short_until.map(|until| until.is_some())),
        now,
        transitions,
    );
    status
}

/// Returns whether two statuses are equal apart from heartbeat times. Models nodeStatusHasChanged.
pub(crate) fn is_same(a: &NodeStatus, b: &NodeStatus) -> bool {
    let without_heartbeats = |status: &NodeStatus| {
        let without = |condition: &NodeCondition| NodeCondition {
            last_heartbeat_time: None,
            ..condition.clone()
        };
        let conditions = status.conditions.iter().map(without).collect();
        NodeStatus { conditions, ..status.clone() }
    };
    without_heartbeats(a) == without_heartbeats(b)
}

/// Returns capacity minus the reservations and eviction thresholds. Models
/// cm/node_container_manager_linux.go GetNodeAllocatableAbsolute.
pub(crate) fn allocatable(capacity: &ResourceList, options: &Options) -> ResourceList {
    let subtract_reserved = |(name, quantity): (&Str, Quantity)| {
        let (threshold, format) = match name.as_str() {
            "memory" => (options.memory_available, Format::BinarySi),
            "ephemeral-storage" => (options.nodefs_available, Format::DecimalSi),
            _ => (Threshold::OFF, Format::DecimalSi),
        };
        let mut left = match threshold.of(quantity.value()).value() {
            0 => quantity,
            threshold => Quantity::new(quantity.value().saturating_sub(threshold), format),
        };
        if let Some(reserved) = options.reserved.get(name) {
            left = left.minus(reserved);
        }
        (name.clone(), if left.is_negative() { Quantity::new(0, format) } else { left })
    };
    capacity.iter().map(subtract_reserved).collect()
}

fn system_info(config: &Config, runtime: &Runtime) -> NodeSystemInfo {
    let number = |what: &str| {
        let mut hash = Fingerprint::new();
        hash.str(&config.name);
        hash.str(what);
        let high = hash.finish();
        hash.u64(high);
        (high, hash.finish())
    };
    let uuid = |what: &str| {
        let (high, low) = number(what);
        orrery_api::Uid::random(high, low).to_string().into()
    };
    let (high, low) = number("machine");
    NodeSystemInfo {
        machine_id: format!("{high:016x}{low:016x}").into(),
        system_uuid: uuid("system"),
        // The boot ID changes with every boot.
        boot_id: uuid(&format!("boot {}", runtime.boots())),
        kubelet_version: format!("v{}", config.version).into(),
        container_runtime_version: format!(
            "{}://{}",
            runtime.engine.name(),
            runtime.engine.version()
        )
        .into(),
        ..versions()
    }
}

/// Returns the system info that all nodes have in common.
pub(crate) fn versions() -> NodeSystemInfo {
    NodeSystemInfo {
        architecture: "amd64".into(),
        container_runtime_version: "containerd://2.1.0".into(),
        kernel_version: "6.1.0".into(),
        kubelet_version: "v1.36.2".into(),
        operating_system: "linux".into(),
        os_image: "Debian GNU/Linux 12 (bookworm)".into(),
        ..NodeSystemInfo::default()
    }
}

/// Computes the kubelet's conditions and preserves those of other components. `has_pressure` holds
/// memory pressure, then disk pressure.
pub(crate) fn conditions(
    old: &NodeStatus,
    (not_ready_reason, has_pressure): (Option<&'static str>, [bool; 2]),
    now: Time,
    transitions: &mut Vec<Transition>,
) -> orrery_api::List<NodeCondition> {
    const NO_PRESSURE: [(&str, &str, &str, &str); 3] = [
        (
            "MemoryPressure",
            "KubeletHasSufficientMemory",
            "kubelet has sufficient memory available",
            "NodeHasSufficientMemory",
        ),
        (
            "DiskPressure",
            "KubeletHasNoDiskPressure",
            "kubelet has no disk pressure",
            "NodeHasNoDiskPressure",
        ),
        (
            "PIDPressure",
            "KubeletHasSufficientPID",
            "kubelet has sufficient PID available",
            "NodeHasSufficientPID",
        ),
    ];
    const MEMORY_PRESSURE: (&str, &str, &str) = (
        "KubeletHasInsufficientMemory",
        "kubelet has insufficient memory available",
        "NodeHasInsufficientMemory",
    );
    let mut owned = Vec::with_capacity(4);
    for (kind, reason, message, event) in NO_PRESSURE {
        let (value, (reason, message, event)) = match kind {
            "MemoryPressure" if has_pressure[0] => ("True", MEMORY_PRESSURE),
            "DiskPressure" if has_pressure[1] => (
                "True",
                ("KubeletHasDiskPressure", "kubelet has disk pressure", "NodeHasDiskPressure"),
            ),
            _ => ("False", (reason, message, event)),
        };
        let (condition, changed) = condition(old, (kind, value, reason, message), now);
        owned.push(condition);
        transitions.extend(changed.then_some(event));
    }
    let ready = match not_ready_reason {
        None => ("Ready", "True", "KubeletReady", "kubelet is posting ready status"),
        Some(detail) => ("Ready", "False", "KubeletNotReady", detail),
    };
    let (condition, changed) = condition(old, ready, now);
    owned.push(condition);
    // A new node that starts out not ready emits no `NodeNotReady` event.
    let had_ready_condition = old.conditions.iter().any(|condition| condition.kind == "Ready");
    let event = if not_ready_reason.is_none() { "NodeReady" } else { "NodeNotReady" };
    transitions
        .extend((changed && (had_ready_condition || not_ready_reason.is_none())).then_some(event));
    let is_owned = |condition: &NodeCondition| owned.iter().any(|o| o.kind == condition.kind);
    let foreign = old.conditions.iter().filter(|condition| !is_owned(condition)).cloned();
    foreign.collect::<Vec<_>>().into_iter().chain(owned).collect()
}

fn condition(
    old: &NodeStatus,
    (kind, value, reason, message): (&'static str, &'static str, &'static str, &'static str),
    now: Time,
) -> (NodeCondition, bool) {
    let before = old.conditions.iter().find(|condition| condition.kind == kind);
    let unchanged = before.filter(|condition| condition.status == value);
    let now = Some(Timestamp::at(now));
    let condition = NodeCondition {
        kind: kind.into(),
        status: value.into(),
        reason: reason.into(),
        message: Str::new_static(message),
        last_heartbeat_time: now,
        last_transition_time: unchanged.map_or(now, |condition| condition.last_transition_time),
        ..NodeCondition::default()
    };
    (condition, unchanged.is_none())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sync::NETWORK_NOT_READY;
    use orrery_sim::Duration;

    fn at(secs: u64) -> Time {
        Time::from_secs(1000 + secs)
    }

    #[test]
    fn conditions_report_transitions_and_preserve_foreign_ones() {
        let foreign =
            NodeCondition { kind: "NetworkUnavailable".into(), ..NodeCondition::default() };
        let old = NodeStatus { conditions: [foreign].into(), ..NodeStatus::default() };
        let mut transitions = Vec::new();
        let first =
            conditions(&old, (Some(NETWORK_NOT_READY), [false; 2]), at(0), &mut transitions);
        let pressure = ["NodeHasSufficientMemory", "NodeHasNoDiskPressure", "NodeHasSufficientPID"];
        assert_eq!(transitions, pressure);
        assert_eq!(first.len(), 5);
        assert_eq!(first[4].message, NETWORK_NOT_READY);
        let old = NodeStatus { conditions: first, ..NodeStatus::default() };
        transitions.clear();
        let second = conditions(&old, (None, [false; 2]), at(5), &mut transitions);
        assert_eq!(transitions, ["NodeReady"]);
        assert_eq!(second[4].last_transition_time, Some(Timestamp::at(at(5))));
        assert_eq!(second[1].last_transition_time, Some(Timestamp::at(at(0))));
        let new = NodeStatus { conditions: second, ..NodeStatus::default() };
        transitions.clear();
        let third = conditions(&new, (None, [false; 2]), at(15), &mut transitions);
        assert!(transitions.is_empty());
        let later = NodeStatus { conditions: third, ..NodeStatus::default() };
        assert!(is_same(&new, &later) && !is_same(&old, &new) && new != later);
    }

    #[test]
    fn allocatable_excludes_eviction_thresholds() {
        let amounts = [("cpu", "4"), ("memory", "8Gi"), ("ephemeral-storage", "100Gi")];
        let capacity = amounts.map(|(name, q)| (name.into(), Quantity::parse(q).unwrap()));
        let allocatable = allocatable(&capacity.into_iter().collect(), &Options::default());
        let text = |name| allocatable.get(name).unwrap().to_string();
        assert_eq!(text("cpu"), "4");
        assert_eq!(text("memory"), "8092Mi");
        assert_eq!(text("ephemeral-storage"), "96636764160");
    }

    #[test]
    fn boot_id_changes_on_reboot() {
        let config = crate::tests::config("node-1");
        let mut runtime = Runtime::new([10, 244, 1]);
        runtime.set_up_network(at(0) + Duration::from_secs(3));
        let (node, _) = initial_node(&config, &runtime, at(0));
        let info = |node: &Object| node.get::<Node>().unwrap().status.node_info.clone().unwrap();
        runtime.power_off(at(1));
        let (rebooted, _) = initial_node(&config, &runtime, at(1));
        assert_ne!(info(&node).boot_id, info(&rebooted).boot_id);
        assert_eq!(info(&node).machine_id, info(&rebooted).machine_id);
        assert_eq!(node.meta().label("kubernetes.io/hostname"), Some("node-1"));
    }
}
