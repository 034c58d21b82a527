//! The node labels that pods select and that no node has, and the commands that add them.

use orrery_api::types::{Node, PodSpec};
use orrery_api::{Codec, Object, Resource, Value};
use orrery_finding_texts::application;

use super::lacks::{Need, pod_spec};
use super::{Context, ZONE, node, pairs, shell, texts};

/// Maximum number of workers that one command line labels.
const WORKERS_MAX: usize = 100;

/// The labels that would let a node run a pod.
type Labels = Vec<(String, String)>;

/// Returns the workers, unless they are too many to label.
pub(crate) fn workers(ctx: Context<'_>) -> Option<Vec<&Object>> {
    let all = ctx.list(Resource::NODES, "").filter(|it| !node::is_master(it));
    let workers: Vec<&Object> = all.take(WORKERS_MAX + 1).collect();
    (workers.len() <= WORKERS_MAX).then_some(workers)
}

/// Returns `line` between a cordon and an uncordon, without which the first node that it labels
/// would get every pod. Returns `None` if no node takes pods.
pub(crate) fn while_cordoned(nodes: &[&Object], line: &str) -> Option<String> {
    let open = nodes.iter().filter(|it| it.get::<Node>().is_some_and(|it| !it.spec.unschedulable));
    let open = open.map(|it| it.name()).collect::<Vec<&str>>().join(" ");
    (!open.is_empty())
        .then(|| format!("kubectl cordon {open} && {line} && kubectl uncordon {open}"))
}

/// Returns the labels that the documents lack. No label is overwritten, so selectors that
/// contradict each other get different nodes.
pub(crate) fn needs(ctx: Context<'_>, documents: &[Value]) -> Vec<Need> {
    let Some(workers) = workers(ctx) else { return Vec::new() };
    let mut wanted: Vec<(Labels, PodSpec)> = Vec::new();
    for value in documents.iter().map(pod_spec) {
        let labels = selected(value);
        if labels.is_empty() || wanted.iter().any(|(known, _)| *known == labels) {
            continue;
        }
        let spec = PodSpec::load(value);
        let fits = |node: &Object| {
            spec.selects_node(node.name(), &node.meta().labels)
                || labels.iter().all(|(key, value)| node.meta().label(key) == Some(value))
        };
        if !ctx.list(Resource::NODES, "").any(fits) {
            wanted.push((labels, spec));
        }
    }
    let has_rival = |own: &&Labels| wanted.iter().any(|(other, _)| contradict(own, other));
    let rivals: Vec<&Labels> = wanted.iter().map(|(labels, _)| labels).filter(has_rival).collect();
    let need_of = |(labels, spec): &(Labels, PodSpec)| {
        let mut nodes = match rivals.iter().position(|it| *it == labels) {
            Some(at) => workers.iter().copied().skip(at).step_by(rivals.len()).collect(),
            None => workers.clone(),
        };
        nodes.retain(|node| {
            labels.iter().all(|(key, value)| node.meta().label(key).is_none_or(|it| it == value))
        });
        need(ctx, labels, spec, &nodes)
    };
    wanted.iter().filter_map(need_of).collect()
}

fn need(ctx: Context<'_>, labels: &Labels, spec: &PodSpec, nodes: &[&Object]) -> Option<Need> {
    let names: Vec<&str> = nodes.iter().map(|it| it.name()).collect();
    let labels: Vec<String> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
    let words: Vec<String> = labels.iter().map(|it| shell::word(it)).collect();
    let line = format!("kubectl label node {} {}", names.join(" "), words.join(" "));
    let mut faults = vec![texts::node_selector(&labels.join(",")), texts::no_eligible_node()];
    faults.push(texts::node_selector(&pairs(&spec.node_selector)));
    faults.extend((labels.len() > spec.node_selector.len()).then(texts::node_affinity));
    Some(Need::new(
        ctx.format(application::node_labels(&labels.join(","))),
        while_cordoned(nodes, &line)?,
        faults.into_iter().map(|it| ctx.diagnosis(it)).collect(),
    ))
}

fn contradict(one: &Labels, other: &Labels) -> bool {
    one.iter().any(|(key, value)| other.iter().any(|it| it.0 == *key && it.1 != *value))
}

/// Returns the labels of a node selector and of the first required affinity term, except zones.
fn selected(spec: &Value) -> Labels {
    let mut labels = Labels::new();
    if let Some(selector) = spec.at("nodeSelector").as_map() {
        let pairs = selector.iter();
        labels.extend(pairs.filter_map(|(key, it)| Some((key.to_string(), it.as_str()?.into()))));
    }
    let required = "requiredDuringSchedulingIgnoredDuringExecution";
    let terms = spec.at_path(&["affinity", "nodeAffinity", required, "nodeSelectorTerms"]).items();
    for rule in terms.iter().take(1).flat_map(|term| term.at("matchExpressions").items()) {
        if matches!(rule.at("operator").text(), "In" | "Exists") {
            let value = rule.at("values").items().first().map_or("", Value::text);
            labels.push((rule.at("key").text().into(), value.into()));
        }
    }
    // A key with a leading dash would be read as a flag.
    labels.retain(|(key, _)| key != ZONE && !key.starts_with('-'));
    labels
}
