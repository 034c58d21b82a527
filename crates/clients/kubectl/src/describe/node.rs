//! `kubectl describe` for Nodes, including their pods and allocated resources.
//!
//! Models kubectl/pkg/describe describeNode.

use super::prefix_writer::{PrefixWriter, format_time, is_true, or_none, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::labels::FieldSelector;
use orrery_api::resources::{pod_limits, pod_requests};
use orrery_api::rpc::Selection;
use orrery_api::types::{Pod, ResourceList};
use orrery_api::{Key, Object, Quantity, Resource, Value, age};
use orrery_sim::SharedSort;

const ROLE_LABEL_PREFIX: &str = "node-role.kubernetes.io/";
const NODE_LEASE_NAMESPACE: &str = "kube-node-lease";

pub(super) fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let node = object.to_value();
    let spec = node.at("spec");
    let status = node.at("status");
    writer.field(0, "Name", object.name());
    let labels = object.meta().labels.iter();
    let roles: Vec<&str> =
        labels.filter_map(|(key, _)| key.strip_prefix(ROLE_LABEL_PREFIX)).collect();
    writer.field(0, "Roles", or_none(&roles.join(",")));
    writer.labels_and_annotations(&node);
    writer.time(0, "CreationTimestamp", node.at_path(&["metadata", "creationTimestamp"]));
    taints(spec.at("taints").items(), writer);
    writer.field(0, "Unschedulable", is_true(spec.at("unschedulable")));
    lease(ctx, object.name(), writer)?;
    conditions(status.at("conditions").items(), writer);
    let addresses = status.at("addresses").items();
    writer.line(0, "Addresses:");
    for address in addresses {
        writer.field(1, address.at("type").text(), address.at("address").text());
    }
    for (title, field) in [("Capacity", "capacity"), ("Allocatable", "allocatable")] {
        if let Some(amounts) = status.at(field).as_map().filter(|map| !map.is_empty()) {
            writer.line(0, format!("{title}:"));
            for (name, amount) in amounts.iter() {
                writer.field(1, name, scalar(amount));
            }
        }
    }
    describe_system_info(status.at("nodeInfo"), writer);
    writer.field_if_set(0, "PodCIDR", spec.at("podCIDR").text());
    writer.field_if_set(0, "PodCIDRs", &super::prefix_writer::joined(spec.at("podCIDRs"), ","));
    writer.field_if_set(0, "ProviderID", spec.at("providerID").text());
    pods(ctx, object, &node, writer)
}

fn taints(taints: &[Value], writer: &mut PrefixWriter) {
    let mut lines: Vec<String> = taints
        .iter()
        .map(|taint| {
            let [key, value, effect] = ["key", "value", "effect"].map(|f| taint.at(f).text());
            let equals = if value.is_empty() { "" } else { "=" };
            format!("{key}{equals}{value}:{effect}")
        })
        .collect();
    // printTaintsMultiline sorts by effect, then by key.
    lines.shared_sort_by_key(|line| {
        let (rest, effect) = line.rsplit_once(':').unwrap_or((line, ""));
        (effect.to_owned(), rest.to_owned())
    });
    writer.lines("Taints", &lines);
}

fn lease(ctx: &mut Ctx<'_>, name: &str, writer: &mut PrefixWriter) -> Flow<()> {
    let lease = ctx.get(Resource::LEASES, &Key::new(NODE_LEASE_NAMESPACE, name))?;
    let lease = match lease {
        Ok(lease) => lease.to_value(),
        Err(error) => {
            let message = error.message();
            writer.field(0, "Lease", format!("Failed to get lease: {}", message.as_str()));
            return Ok(());
        }
    };
    let spec = lease.at("spec");
    let time = |field: &str| match spec.at(field) {
        Value::Null => "<unset>".to_owned(),
        time => format_time(time),
    };
    let holder = spec.at("holderIdentity").text();
    writer.line(0, "Lease:");
    writer.field(1, "HolderIdentity", if holder.is_empty() { "<unset>" } else { holder });
    writer.field(1, "AcquireTime", time("acquireTime"));
    writer.field(1, "RenewTime", time("renewTime"));
    Ok(())
}

fn conditions(conditions: &[Value], writer: &mut PrefixWriter) {
    if conditions.is_empty() {
        return;
    }
    writer.line(
        0,
        "Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage",
    );
    writer.line(1, "----\t------\t-----------------\t------------------\t------\t-------");
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition.at(field).text());
        let [heartbeat, changed] = ["lastHeartbeatTime", "lastTransitionTime"]
            .map(|field| format_time(condition.at(field)));
        writer
            .line(1, format!("{kind} \t{status} \t{heartbeat} \t{changed} \t{reason} \t{message}"));
    }
}

fn describe_system_info(info: &Value, writer: &mut PrefixWriter) {
    const FIELDS: [(&str, &str); 9] = [
        ("Machine ID", "machineID"),
        ("System UUID", "systemUUID"),
        ("Boot ID", "bootID"),
        ("Kernel Version", "kernelVersion"),
        ("OS Image", "osImage"),
        ("Operating System", "operatingSystem"),
        ("Architecture", "architecture"),
        ("Container Runtime Version", "containerRuntimeVersion"),
        ("Kubelet Version", "kubeletVersion"),
    ];
    writer.line(0, "System Info:");
    for (title, field) in FIELDS {
        writer.field(1, title, info.at(field).text());
    }
}

/// Writes the node's non-terminated pods and their resource totals. Models describeNodeResource.
fn pods(ctx: &mut Ctx<'_>, object: &Object, node: &Value, writer: &mut PrefixWriter) -> Flow<()> {
    let fields =
        format!("spec.nodeName={},status.phase!=Succeeded,status.phase!=Failed", object.name());
    let selection = Selection {
        fields: FieldSelector::parse(&fields).unwrap_or_default(),
        ..Selection::all(Resource::PODS)
    };
    let Ok((pods, _)) = ctx.list(selection)? else {
        writer.field(0, "Pods", "not authorized");
        return Ok(());
    };
    let mut amounts = node.at_path(&["status", "allocatable"]);
    if amounts.is_empty() {
        amounts = node.at_path(&["status", "capacity"]);
    }
    let allocatable = |name: &str| quantity(amounts.at(name));
    writer.field(0, "Non-terminated Pods", format!("({} in total)", pods.len()));
    writer.line(
        1,
        "Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge",
    );
    writer.line(
        1,
        "---------\t----\t\t------------\t----------\t---------------\t-------------\t---",
    );
    let mut totals = ResourceTotals::default();
    for pod in pods.iter() {
        let Some(typed) = pod.get::<Pod>() else { continue };
        let requests = pod_requests(&typed.spec);
        let limits = pod_limits(&typed.spec);
        let cell = |list: &ResourceList, name: &str| {
            let amount = list.get(name).unwrap_or(ZERO);
            format!("{amount} ({}%)", percent(name, amount, allocatable(name)))
        };
        let cells = [
            cell(&requests, "cpu"),
            cell(&limits, "cpu"),
            cell(&requests, "memory"),
            cell(&limits, "memory"),
        ];
        let age = age::since(pod.meta().creation_timestamp, ctx.now());
        let namespace = pod.namespace();
        let name = pod.name();
        writer.line(1, format!("{namespace}\t{name}\t\t{}\t{age}", cells.join("\t")));
        totals.add(&requests, &limits);
    }
    describe_allocated(amounts, &totals, writer);
    Ok(())
}

fn describe_allocated(amounts: &Value, totals: &ResourceTotals, writer: &mut PrefixWriter) {
    writer.line(
        0,
        "Allocated resources:\n  (Total limits may be over 100 percent, i.e., overcommitted.)",
    );
    writer.line(1, "Resource\tRequests\tLimits");
    writer.line(1, "--------\t--------\t------");
    let names = amounts.as_map().into_iter().flat_map(|map| map.iter()).map(|(name, _)| name);
    // Huge pages and extended resources follow the three resources that are always shown.
    let is_extra = |name: &&str| {
        !matches!(*name, "cpu" | "memory" | "ephemeral-storage" | "pods")
            && (name.starts_with("hugepages-") || name.contains('/'))
    };
    let rest = names.map(|name| name.as_str()).filter(is_extra);
    for name in ["cpu", "memory", "ephemeral-storage"].into_iter().chain(rest) {
        let request = totals.request(name);
        let limit = totals.limit(name);
        if name.contains('/') {
            writer.line(1, format!("{name}\t{request}\t{limit}"));
            continue;
        }
        let allocatable = quantity(amounts.at(name));
        let requests = percent(name, request, allocatable);
        let limits = percent(name, limit, allocatable);
        writer.line(1, format!("{name}\t{request} ({requests}%)\t{limit} ({limits}%)"));
    }
}

const ZERO: Quantity = Quantity::new(0, orrery_api::Format::DecimalSi);

/// The summed requests and limits of a node's pods.
#[derive(Default)]
struct ResourceTotals {
    requests: Vec<(String, Quantity)>,
    limits: Vec<(String, Quantity)>,
}

impl ResourceTotals {
    fn add(&mut self, requests: &ResourceList, limits: &ResourceList) {
        for (totals, list) in [(&mut self.requests, requests), (&mut self.limits, limits)] {
            for (name, amount) in list.iter() {
                match totals.iter_mut().find(|(key, _)| key == name.as_str()) {
                    Some((_, sum)) => *sum = sum.plus(amount),
                    None => totals.push((name.to_string(), amount)),
                }
            }
        }
    }

    fn request(&self, name: &str) -> Quantity {
        total_of(&self.requests, name)
    }

    fn limit(&self, name: &str) -> Quantity {
        total_of(&self.limits, name)
    }
}

fn total_of(totals: &[(String, Quantity)], name: &str) -> Quantity {
    totals.iter().find(|(key, _)| key == name).map_or(ZERO, |(_, sum)| *sum)
}

fn quantity(value: &Value) -> Quantity {
    Quantity::parse(&scalar(value)).unwrap_or(ZERO)
}

/// Returns `amount` as a percentage of `allocatable`, truncated.
fn percent(name: &str, amount: Quantity, allocatable: Quantity) -> i128 {
    let scaled = |quantity: Quantity| match name {
        "cpu" => quantity.milli_value(),
        _ => quantity.value(),
    };
    match scaled(allocatable) {
        0 => 0,
        allocatable => i128::from(scaled(amount)) * 100 / i128::from(allocatable),
    }
}
