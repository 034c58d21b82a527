//! Diagnosis of pods that ask for zones in a cluster that has none.

use orrery_api::types::Node;
use orrery_api::{Object, Resource, Value};

use super::{Context, Diagnosis, node, shell, texts};

/// The label that names a node's zone.
pub const ZONE: &str = "topology.kubernetes.io/zone";
/// The zones of a manifest that names none.
const DEFAULT_ZONES: [&str; 3] = ["zone-a", "zone-b", "zone-c"];
/// Maximum number of workers that one command line labels.
const WORKERS_MAX: usize = 100;

/// Diagnoses a pod that the scheduler has refused because no node has a zone.
pub(crate) fn required(ctx: Context<'_>, pod: &Object) -> Option<Diagnosis> {
    let value = pod.to_value();
    let spec = value.at("spec");
    let is_hard = |it: &Value| {
        it.at("topologyKey").text() == ZONE && it.at("whenUnsatisfiable").text() == "DoNotSchedule"
    };
    let named = named_zones(spec);
    let is_required =
        !named.is_empty() || spec.at("topologySpreadConstraints").items().iter().any(is_hard);
    if !is_required || has_zones(ctx) {
        return None;
    }
    let remedy = label_nodes(ctx, &named).and_then(|line| ctx.run(texts::ADD_ZONES, line));
    Some(ctx.diagnosis(texts::no_zones(ZONE)).remedy(remedy))
}

/// Diagnoses a workload whose pods run, although their rules about zones match no node.
pub(crate) fn ignored(ctx: Context<'_>, workload: &Object) -> Option<Diagnosis> {
    let value = workload.to_value();
    let spec = value.at_path(&["spec", "template", "spec"]);
    let has_rule = ["topologySpreadConstraints", "affinity"]
        .iter()
        .any(|it| spec.at(it).to_json().contains(ZONE));
    if !has_rule || value.at("status").at("readyReplicas").as_int() < Some(2) || has_zones(ctx) {
        return None;
    }
    // A rolling restart would count the old pods too, and could leave a zone empty.
    let replicas = value.at("spec").at("replicas").as_int().unwrap_or(1);
    let restart = [0, replicas]
        .map(|it| shell::kubectl("scale", workload, &format!("--replicas={it}")))
        .join(" && ");
    let remedy = label_nodes(ctx, &[])
        .and_then(|line| ctx.run(texts::ADD_ZONES, format!("{line} && {restart}")));
    let warning = remedy.as_ref().map(|_| ctx.format(texts::ZONES_OUTAGE));
    let found = ctx.diagnosis(texts::zones_ignored(ZONE));
    Some(found.effect(warning.unwrap_or_default()).remedy(remedy))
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

/// Returns the command line that deals the workers out to zones. They are cordoned meanwhile,
/// because the scheduler would take the first labeled node for the only zone.
fn label_nodes(ctx: Context<'_>, named: &[&str]) -> Option<String> {
    let is_worker = |it: &&Object| !node::is_master(it);
    let workers: Vec<&Object> = ctx.list(Resource::NODES, "").filter(is_worker).collect();
    let open =
        workers.iter().filter(|it| it.get::<Node>().is_some_and(|it| !it.spec.unschedulable));
    let open = open.map(|it| it.name()).collect::<Vec<&str>>().join(" ");
    let zones = if named.is_empty() { &DEFAULT_ZONES } else { named };
    let label = |(first, zone): (usize, &&str)| {
        let names: Vec<&str> =
            workers.iter().skip(first).step_by(zones.len()).map(|it| it.name()).collect();
        format!("kubectl label node {} {}", names.join(" "), shell::word(&format!("{ZONE}={zone}")))
    };
    let labels: Vec<String> = zones.iter().take(workers.len()).enumerate().map(label).collect();
    (!open.is_empty() && workers.len() <= WORKERS_MAX).then(|| {
        format!("kubectl cordon {open} && {} && kubectl uncordon {open}", labels.join(" && "))
    })
}
