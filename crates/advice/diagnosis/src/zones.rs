//! Diagnosis of pods that ask for zones in a cluster that has none.

use orrery_api::{Object, Resource, Value};
use orrery_finding_texts::application;
use orrery_rules::references::has_text;

use super::lacks::{Need, pod_spec};
use super::{Context, Diagnosis, node_labels, shell, texts};

/// The label that names a node's zone.
pub const ZONE: &str = orrery_cluster::ZONE_LABEL;
/// The zones of a manifest that names none.
const DEFAULT_ZONES: [&str; 3] = ["zone-a", "zone-b", "zone-c"];

/// Diagnoses a pod that the scheduler has refused because no node has a zone.
pub(crate) fn required(ctx: Context<'_>, pod: &Object) -> Option<Diagnosis> {
    let value = pod.to_value();
    let spec = value.at("spec");
    let named = named_zones(spec);
    if !is_required(spec) || has_zones(ctx) {
        return None;
    }
    let remedy = label_nodes(ctx, &named).and_then(|line| ctx.run(texts::ADD_ZONES, line));
    Some(ctx.diagnosis(texts::no_zones(ZONE)).remedy(remedy))
}

/// Diagnoses a workload whose pods run, although their rules about zones match no node.
pub(crate) fn ignored(ctx: Context<'_>, workload: &Object) -> Option<Diagnosis> {
    let value = workload.to_value();
    let spec = value.at_path(&["spec", "template", "spec"]);
    if !has_rule(spec)
        || value.at("status").at("readyReplicas").as_int() < Some(2)
        || has_zones(ctx)
    {
        return None;
    }
    let restart = recreate_pods(workload);
    let remedy = label_nodes(ctx, &[])
        .and_then(|line| ctx.run(texts::ADD_ZONES, format!("{line} && {restart}")));
    let warning = remedy.as_ref().map(|_| ctx.format(texts::ZONES_OUTAGE));
    let found = ctx.diagnosis(texts::zones_ignored(ZONE));
    Some(found.effect(warning.unwrap_or_default()).remedy(remedy))
}

/// Returns the zones that the documents ask for. `live` are those of them that the cluster has.
pub(crate) fn need(ctx: Context<'_>, documents: &[Value], live: &[&Object]) -> Option<Need> {
    let prefers = |it: &Value| {
        matches!(it.at("kind").text(), "Deployment" | "StatefulSet")
            && it.at("spec").at("replicas").as_int() >= Some(2)
            && has_rule(pod_spec(it))
            && !is_required(pod_spec(it))
    };
    let requires = documents.iter().any(|it| is_required(pod_spec(it)));
    if !requires && !documents.iter().any(prefers) || has_zones(ctx) {
        return None;
    }
    let mut named = Vec::new();
    for zone in documents.iter().flat_map(|it| named_zones(pod_spec(it))) {
        super::push_new(&mut named, zone);
    }
    let mut lines = vec![label_nodes(ctx, &named)?];
    lines.extend(live.iter().filter(|it| prefers(&it.to_value())).map(|it| recreate_pods(it)));
    let label = if lines.len() > 1 { application::ZONES_AND_OUTAGE } else { application::ZONES };
    let mut faults = Vec::from_iter(requires.then(|| ctx.diagnosis(texts::no_zones(ZONE))));
    faults.push(ctx.diagnosis(texts::zones_ignored(ZONE)));
    Some(Need::new(ctx.format(label), lines.join(" && "), faults))
}

fn is_required(spec: &Value) -> bool {
    let is_hard = |it: &Value| {
        it.at("topologyKey").text() == ZONE && it.at("whenUnsatisfiable").text() == "DoNotSchedule"
    };
    !named_zones(spec).is_empty()
        || spec.at("topologySpreadConstraints").items().iter().any(is_hard)
}

fn has_rule(spec: &Value) -> bool {
    ["topologySpreadConstraints", "affinity"]
        .iter()
        .any(|it| has_text(spec.at(it), &|text| text == ZONE))
}

/// Returns the commands that scale a workload to zero and back. A rolling restart would count the
/// old pods too, and could leave a zone empty.
fn recreate_pods(workload: &Object) -> String {
    let replicas = workload.to_value().at("spec").at("replicas").as_int().unwrap_or(1);
    [0, replicas]
        .map(|it| shell::kubectl("scale", workload, &format!("--replicas={it}")))
        .join(" && ")
}

fn has_zones(ctx: Context<'_>) -> bool {
    ctx.list(Resource::NODES, "").any(|node| node.meta().labels.contains_key(ZONE))
}

/// Returns the zones that a pod's node selector or required node affinity names.
fn named_zones(spec: &Value) -> Vec<&str> {
    let required = "requiredDuringSchedulingIgnoredDuringExecution";
    let terms = spec.at_path(&["affinity", "nodeAffinity", required, "nodeSelectorTerms"]).items();
    let expressions = terms.iter().flat_map(|term| term.at("matchExpressions").items());
    let about_zones =
        expressions.filter(|it| it.at("key").text() == ZONE && it.at("operator").text() == "In");
    let values = about_zones.flat_map(|it| it.at("values").items());
    values.chain([spec.at("nodeSelector").at(ZONE)]).filter_map(Value::as_str).collect()
}

/// Returns the command line that deals the workers out to zones.
fn label_nodes(ctx: Context<'_>, named: &[&str]) -> Option<String> {
    let workers = node_labels::workers(ctx)?;
    let zones = if named.is_empty() { &DEFAULT_ZONES } else { named };
    let label = |(first, zone): (usize, &&str)| {
        let names: Vec<&str> =
            workers.iter().skip(first).step_by(zones.len()).map(|it| it.name()).collect();
        format!("kubectl label node {} {}", names.join(" "), shell::word(&format!("{ZONE}={zone}")))
    };
    let labels: Vec<String> = zones.iter().take(workers.len()).enumerate().map(label).collect();
    node_labels::while_cordoned(&workers, &labels.join(" && "))
}
