//! The hints for a node, or a resource of a node, that this cluster does not have.

use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Value};
use orrery_cluster::Cluster;
use orrery_finding_texts::hints as texts;
use orrery_lang::{Lang, Message};
use orrery_scheduler::node_info::HOSTNAME;

use super::{Role, RunHint};
use crate::{Context, lacks, shell};

/// Maximum number of nodes that are named.
const NAMES_MAX: usize = 8;

/// Returns the hint for a node that a command did not find. It offers one that exists.
pub(super) fn unknown(ctx: Context<'_>, typed: &str, name: &str) -> Option<RunHint> {
    let own = counterpart(ctx, name).filter(|_| is_unknown(ctx, name))?;
    let line = replace_name(typed, name, own);
    Some(if line == typed {
        hint(ctx, name, &texts::LIST_NODES.into(), "kubectl get nodes".into())
    } else {
        let role = Role::Renames { authors: name.to_owned(), own: own.to_owned() };
        hint(ctx, name, &texts::use_node(own), line).in_role(role)
    })
}

/// Returns the hint for a static pod that is named after another cluster's node.
pub(super) fn in_pod_name(ctx: Context<'_>, typed: &str, name: &str) -> Option<RunHint> {
    let mut pods =
        ["kube-system", "default"].into_iter().flat_map(|it| ctx.list(Resource::PODS, it));
    let own = pods.find(|pod| {
        let node = pod.get::<Pod>().map_or("", |it| &it.spec.node_name);
        let component = pod.name().strip_suffix(node).filter(|_| !node.is_empty());
        component.and_then(|it| name.strip_prefix(it)).is_some_and(|it| is_unknown(ctx, it))
    })?;
    let text = texts::static_pod(name, own.name());
    let line = replace_name(typed, name, own.name());
    Some(RunHint::new(&text, &texts::use_node(own.name()), line).in_role(Role::Corrects))
}

/// Returns the machine of this name, or else the one with the role and the number that it suggests.
pub fn machine_like<'a>(cluster: &'a Cluster, name: &'a str) -> Option<&'a str> {
    let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: false };
    cluster.topology().host(name).map(|_| name).or_else(|| counterpart(ctx, name))
}

/// Returns the hint for a pod, workload or volume that asks only for unknown nodes.
pub(super) fn in_object(ctx: Context<'_>, object: &Object) -> Option<RunHint> {
    let document = object.to_value();
    let kind = object.resource().info().kind;
    let spec =
        if kind == "PersistentVolume" { document.at("spec") } else { lacks::pod_spec(&document) };
    let names = required_nodes(spec);
    let name = *names.first().filter(|_| names.iter().all(|name| is_unknown(ctx, name)))?;
    let own = counterpart(ctx, name)?;
    // A Job's generated selector and a volume's claim would not survive a replacement.
    if kind == "Job" || !spec.at("claimRef").is_null() {
        return Some(hint(ctx, name, &texts::LIST_NODES.into(), "kubectl get nodes".into()));
    }
    let get = shell::kubectl("get", object, "-o yaml");
    let edit = shell::word(&format!(r"s/(nodeName:|hostname:| -) {name}$/\1 {own}/"));
    let line = format!("{get} | sed -E {edit} | kubectl replace -f -");
    let found = if matches!(kind, "Deployment" | "DaemonSet" | "CronJob") {
        hint(ctx, name, &texts::use_node(own), line)
    } else {
        hint(ctx, name, &texts::recreate_on(own), line + " --force --grace-period=0")
    };
    Some(found.in_role(Role::Prepares))
}

/// Returns the hint for a pod that requests an extended resource which no node has.
pub(super) fn extended_resource(ctx: Context<'_>, pod: &Pod) -> Option<RunHint> {
    let has = |node: &Object, name: &str| {
        !node.body_value().at_path(&["status", "capacity", name]).is_null()
    };
    let mut limits = pod.spec.containers.iter().flat_map(|it| it.resources.limits.iter());
    let (name, amount) = limits.find(|(name, _)| {
        name.contains('/') && !ctx.list(Resource::NODES, "").any(|node| has(node, name))
    })?;
    let topology = ctx.cluster.topology();
    let node = topology.name(topology.workers().next()?);
    let patch = shell::word(&format!(r#"{{"status":{{"capacity":{{"{name}":"{amount}"}}}}}}"#));
    let line = format!("kubectl patch node {node} --subresource=status -p {patch}");
    let hint = RunHint::new(&texts::no_extended_resource(name), &texts::advertise_on(node), line);
    Some(hint.in_role(Role::Prepares))
}

/// Returns the node names in `nodeName`, the node selector and the required affinity of a spec.
fn required_nodes(spec: &Value) -> Vec<&str> {
    let of_pod = ["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"];
    let selectors = [spec.at_path(&of_pod), spec.at("nodeAffinity").at("required")];
    let terms = selectors.into_iter().flat_map(|it| it.at("nodeSelectorTerms").items());
    terms
        .flat_map(|term| term.at("matchExpressions").items())
        .filter(|it| it.at("key").text() == HOSTNAME && it.at("operator").text() == "In")
        .flat_map(|it| it.at("values").items())
        .chain([spec.at("nodeName"), spec.at("nodeSelector").at(HOSTNAME)])
        .map(Value::text)
        .filter(|name| !name.is_empty())
        .collect()
}

fn is_name_character(c: char) -> bool {
    c.is_ascii_alphanumeric() || "-._".contains(c)
}

fn is_unknown(ctx: Context<'_>, name: &str) -> bool {
    let has_name = |node: &Object| node.name() == name || node.meta().label(HOSTNAME) == Some(name);
    name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.chars().all(is_name_character)
        && ctx.cluster.topology().host(name).is_none()
        && !ctx.list(Resource::NODES, "").any(has_name)
}

fn is_master_name(name: &str) -> bool {
    let mut words = name.split(|c: char| !c.is_ascii_alphabetic());
    !name.starts_with("minikube")
        && words
            .any(|it| matches!(it, "m" | "cp") || it.contains("master") || it.contains("control"))
}

/// Returns the machine with the role and the number that a name suggests.
fn counterpart<'a>(ctx: Context<'a>, name: &str) -> Option<&'a str> {
    let topology = ctx.cluster.topology();
    let plain = name.replace("k8s", "");
    let number = plain.rsplit(|c: char| !c.is_ascii_digit()).find_map(|it| it.parse().ok());
    let count = number.unwrap_or(1usize).max(1);
    let worker = topology.workers().take(count).last().filter(|_| !is_master_name(name));
    let master = || topology.hosts().filter(|it| topology.is_master(*it)).take(count).last();
    ctx.list(Resource::NODES, "").next()?;
    Some(topology.name(worker.or_else(master)?))
}

/// Replaces a name wherever it is a whole word, except as the first one, which is the program.
pub(super) fn replace_name(line: &str, old: &str, new: &str) -> String {
    let mut result = String::new();
    for piece in line.split_inclusive(|c| !is_name_character(c)) {
        match piece.strip_prefix(old).filter(|rest| !rest.starts_with(is_name_character)) {
            Some(rest) if !result.is_empty() => result.extend([new, rest]),
            _ => result.push_str(piece),
        }
    }
    result
}

fn hint(ctx: Context<'_>, name: &str, label: &Message, line: String) -> RunHint {
    let mut nodes: Vec<&str> =
        ctx.list(Resource::NODES, "").map(Object::name).take(NAMES_MAX + 1).collect();
    if let Some(last) = nodes.get_mut(NAMES_MAX) {
        *last = "…";
    }
    let directive = if is_master_name(name) { "master" } else { "node" };
    RunHint::new(&texts::unknown_node(name, &nodes.join(", "), directive), label, line)
}
