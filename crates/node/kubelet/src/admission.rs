//! Kubelet pod admission: decides whether the node accepts a pod that is bound to it.
//!
//! Models pkg/kubelet/lifecycle/predicate.go with pkg/scheduler AdmissionCheck: free resources,
//! node labels and name, host ports and NoExecute taints. Only the first failure is reported.
//!
//! Invariant: pure.

use super::container::all_containers;
use orrery_api::Str;
use orrery_api::resources::pod_requests;
use orrery_api::types::{ContainerPort, Node, ObjectMeta, PodSpec, ResourceList, Taint};
use orrery_userland::glob;

/// A pod's total resource requests.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Requests {
    cpu_milli: i64,
    memory: i64,
}

/// The reason and message of a failed admission.
pub(crate) type Rejection = (Str, String);

/// Checks whether the node admits `pod` in addition to the `others` already on it.
pub(crate) fn check(
    pod: &PodSpec,
    node: (&ObjectMeta, &Node),
    others: &[&PodSpec],
) -> Result<(), Rejection> {
    if pod.other("os").is_some_and(|os| os.at("name").text() != "linux") {
        let message = "Failed to admit pod as the OS field doesn't match node OS";
        return Err(("PodOSNotSupported".into(), message.to_owned()));
    }
    fits(pod, &node.1.status.allocatable, others)?;
    let predicate = |holds: bool, name: &'static str, message: &str| match holds {
        true => Ok(()),
        false => Err((name.into(), format!("Predicate {name} failed: {message}"))),
    };
    let message = "node(s) didn't match Pod's node affinity/selector";
    predicate(pod.selects_node(&node.0.name, &node.0.labels), "NodeAffinity", message)?;
    let is_named = pod.node_name.is_empty() || pod.node_name == node.0.name;
    predicate(is_named, "NodeName", "node(s) didn't match the requested node name")?;
    let message = "node(s) didn't have free ports for the requested pod ports";
    predicate(ports_free(pod, others), "NodePorts", message)?;
    let tolerates = |taint: &Taint| {
        taint.effect != "NoExecute" || pod.tolerations.iter().any(|t| t.tolerates(taint))
    };
    let is_tolerable = node.1.spec.taints.iter().all(tolerates);
    predicate(is_tolerable, "TaintToleration", "node(s) had untolerated taint(s)")
}

impl Requests {
    /// Returns whether the CPU or memory request (the resizable ones) exceeds that of `other`.
    pub(crate) fn exceeds(self, other: Self) -> bool {
        self.cpu_milli > other.cpu_milli || self.memory > other.memory
    }

    pub(crate) fn of(spec: &PodSpec) -> Self {
        Self::read(&pod_requests(spec))
    }

    fn read(list: &ResourceList) -> Self {
        let value = |name: &str| list.get(name).map_or(0, |quantity| quantity.value());
        Self {
            cpu_milli: list.get("cpu").map_or(0, |quantity| quantity.milli_value()),
            memory: value("memory"),
        }
    }
}

/// Models noderesources Fits.
fn fits(pod: &PodSpec, allocatable: &ResourceList, others: &[&PodSpec]) -> Result<(), Rejection> {
    let reject = |resource: &str, requested: i64, used: i64, capacity: i64| {
        let message = format!(
            "Node didn't have enough resource: {resource}, requested: {requested}, used: {used}, \
             capacity: {capacity}"
        );
        Err((format!("OutOf{resource}").into(), message))
    };
    let count = others.len() as i64;
    let pods = allocatable.get("pods").map_or(0, |quantity| quantity.value());
    if count + 1 > pods {
        return reject("pods", 1, count, pods);
    }
    let wanted = pod_requests(pod);
    let taken: Vec<ResourceList> =
        others.iter().filter(|_| !wanted.is_empty()).map(|other| pod_requests(other)).collect();
    const STANDARD: [&str; 3] = ["cpu", "memory", "ephemeral-storage"];
    // An extended resource that the node does not have at all is left to others.
    let extended = wanted.iter().map(|(name, _)| name.as_str());
    let extended = extended.filter(|it| !STANDARD.contains(it) && allocatable.get(it).is_some());
    for name in STANDARD.into_iter().chain(extended) {
        let amount = |list: &ResourceList| {
            list.get(name).map_or(0, |it| if name == "cpu" { it.milli_value() } else { it.value() })
        };
        let used = taken.iter().map(amount).fold(0, i64::saturating_add);
        let wanted = amount(&wanted);
        let capacity = amount(allocatable);
        if wanted > 0 && wanted > capacity.saturating_sub(used) {
            return reject(name, wanted, used, capacity);
        }
    }
    Ok(())
}

/// Returns whether the pod's host ports are free. Models nodeports Fits.
fn ports_free(pod: &PodSpec, others: &[&PodSpec]) -> bool {
    let is_wildcard = |port: &ContainerPort| matches!(port.host_ip.as_str(), "" | "0.0.0.0");
    host_ports(pod).all(|wanted| {
        !others.iter().flat_map(|other| host_ports(other)).any(|taken| {
            (taken.host_port, &taken.protocol) == (wanted.host_port, &wanted.protocol)
                && (taken.host_ip == wanted.host_ip || is_wildcard(taken) || is_wildcard(wanted))
        })
    })
}

fn host_ports(spec: &PodSpec) -> impl Iterator<Item = &ContainerPort> {
    let ports = all_containers(spec).flat_map(|container| container.ports.iter());
    ports.filter(|port| port.host_port > 0)
}

/// Rejects a pod with a sysctl that is neither safe nor `allowed`. Models pkg/kubelet/sysctl.
pub(crate) fn sysctl_rejection(pod: &PodSpec, allowed: &[Str]) -> Option<Rejection> {
    const SAFE_IPV4: &str = "ip_local_port_range ip_local_reserved_ports \
        ip_unprivileged_port_start ping_group_range tcp_fin_timeout tcp_keepalive_intvl \
        tcp_keepalive_probes tcp_keepalive_time tcp_rmem tcp_syncookies tcp_wmem";
    let sysctls = pod.other("securityContext")?.at("sysctls").items().iter();
    let name = sysctls.map(|sysctl| sysctl.at("name").text().replace('/', ".")).find(|name| {
        let ipv4 = name.strip_prefix("net.ipv4.");
        name != "kernel.shm_rmid_forced"
            && !SAFE_IPV4.split(' ').any(|safe| ipv4 == Some(safe))
            && !allowed.iter().any(|pattern| glob::matches(pattern, name))
    })?;
    Some(("SysctlForbidden".into(), format!("forbidden sysctl: \"{name}\" not allowlisted")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::types::{
        Container, ContainerSettings, NodeSpec, NodeStatus, ResourceRequirements, Toleration,
    };
    use orrery_api::{Codec, Quantity, StrMap, Value};

    fn amounts(entries: &[(&str, &str)]) -> ResourceList {
        entries.iter().map(|(name, q)| (Str::from(*name), Quantity::parse(q).unwrap())).collect()
    }

    fn pod(cpu: &str, memory: &str) -> PodSpec {
        let resources = ResourceRequirements {
            requests: amounts(&[("cpu", cpu), ("memory", memory)]),
            ..ResourceRequirements::default()
        };
        let settings = ContainerSettings { resources, ..ContainerSettings::default() };
        let container = Container { rest: settings.into(), ..Container::default() };
        PodSpec { containers: [container].into(), ..PodSpec::default() }
    }

    fn node() -> (ObjectMeta, Node) {
        let allocatable = amounts(&[("cpu", "4"), ("memory", "8Gi"), ("pods", "3")]);
        let taint = Taint { key: "maint".into(), effect: "NoExecute".into(), ..Taint::default() };
        let labels = StrMap::default().with("kubernetes.io/hostname", "node-1").with("zone", "a");
        let meta = ObjectMeta { name: "node-1".into(), labels, ..ObjectMeta::default() };
        let spec = NodeSpec { taints: [taint].into(), ..NodeSpec::default() };
        let status = NodeStatus { allocatable, ..NodeStatus::default() };
        (meta, Node { spec: spec.into(), status: status.into() })
    }

    fn tolerant(mut pod: PodSpec) -> PodSpec {
        let toleration = Toleration { operator: "Exists".into(), ..Toleration::default() };
        pod.tolerations = [toleration].into();
        pod
    }

    #[track_caller]
    fn assert_rejected(pod: &PodSpec, others: &[PodSpec], reason: &str, message: &str) {
        let (meta, node) = node();
        let others: Vec<_> = others.iter().collect();
        let rejection = check(pod, (&meta, &node), &others).unwrap_err();
        assert_eq!((rejection.0.as_str(), rejection.1.as_str()), (reason, message));
    }

    #[test]
    fn insufficient_resources_are_reported_with_amounts() {
        let big = tolerant(pod("3", "1Gi"));
        assert_rejected(
            &tolerant(pod("1500m", "1Gi")),
            std::slice::from_ref(&big),
            "OutOfcpu",
            "Node didn't have enough resource: cpu, requested: 1500, used: 3000, capacity: 4000",
        );
        assert_rejected(
            &tolerant(pod("1", "8Gi")),
            std::slice::from_ref(&big),
            "OutOfmemory",
            "Node didn't have enough resource: memory, requested: 8589934592, used: 1073741824, \
             capacity: 8589934592",
        );
        let small = tolerant(pod("100m", "1Mi"));
        assert_rejected(
            &small,
            &[small.clone(), small.clone(), small.clone()],
            "OutOfpods",
            "Node didn't have enough resource: pods, requested: 1, used: 3, capacity: 3",
        );
        let (meta, node) = node();
        assert_eq!(check(&small, (&meta, &node), &[&big]), Ok(()));
    }

    #[test]
    fn failed_predicates_are_reported_by_name() {
        let mut with_selector = tolerant(pod("1", "1Mi"));
        with_selector.node_selector = StrMap::default().with("disk", "ssd");
        let message =
            "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector";
        assert_rejected(&with_selector, &[], "NodeAffinity", message);
        let message = "Predicate TaintToleration failed: node(s) had untolerated taint(s)";
        assert_rejected(&pod("1", "1Mi"), &[], "TaintToleration", message);
        let mut listening = tolerant(pod("1", "1Mi"));
        let port = Value::map([
            ("containerPort", Value::Int(80)),
            ("hostPort", Value::Int(8080)),
            ("protocol", "TCP".into()),
        ]);
        let ports = [Codec::load(&port)].into();
        let mut container = listening.containers[0].clone();
        container.ports = ports;
        listening.containers = [container].into();
        let message = "Predicate NodePorts failed: node(s) didn't have free ports for the \
                       requested pod ports";
        assert_rejected(&listening.clone(), &[listening], "NodePorts", message);
    }

    #[test]
    fn required_terms_are_alternatives() {
        let check = |terms: &str, expected| {
            let value = |text: &str| text.split(',').map(Value::from).collect::<Vec<_>>();
            let term = |text: &str| {
                let [key, operator, values] = text.split(' ').collect::<Vec<_>>()[..] else {
                    panic!("a term has three tokens")
                };
                let requirement = Value::map([
                    ("key", key.into()),
                    ("operator", operator.into()),
                    ("values", value(values).into()),
                ]);
                let list = if key == "metadata.name" { "matchFields" } else { "matchExpressions" };
                Value::map([(list, Value::from(vec![requirement]))])
            };
            let terms: Vec<Value> = terms.split('|').map(term).collect();
            let required = Value::map([("nodeSelectorTerms", Value::from(terms))]);
            let required = [("requiredDuringSchedulingIgnoredDuringExecution", required)];
            let affinity = Value::map([("nodeAffinity", Value::map(required))]);
            let spec = PodSpec::load(&Value::map([("affinity", affinity)]));
            let (meta, _) = node();
            assert_eq!(spec.selects_node(&meta.name, &meta.labels), expected);
        };
        check("zone In a,b", true);
        check("zone NotIn a", false);
        check("disk In ssd|zone Exists x", true);
        check("metadata.name In node-1", true);
        check("metadata.name In node-2", false);
        check("zone Nonsense a", false);
    }
}
