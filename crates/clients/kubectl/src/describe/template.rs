//! `kubectl describe`: the Pod Template section of a workload.
//!
//! Models kubectl/pkg/describe DescribePodTemplate.

use super::prefix_writer::PrefixWriter;
use super::{containers, volumes};
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Value};
use orrery_sim::SharedSort;

pub fn describe(template: &Value, writer: &mut PrefixWriter) {
    writer.line(0, "Pod Template:");
    let meta = template.at("metadata");
    let spec = template.at("spec");
    writer.pairs("  Labels", meta.at("labels"));
    if !meta.at("annotations").is_empty() {
        writer.annotations("  Annotations", meta.at("annotations"));
    }
    writer.field_if_set(0, "  Service Account", spec.at("serviceAccountName").text());
    let init_containers = spec.at("initContainers").items();
    if !init_containers.is_empty() {
        containers::describe("Init Containers", init_containers, None, "  ", writer);
    }
    containers::describe("Containers", spec.at("containers").items(), None, "  ", writer);
    volumes::describe(spec.at("volumes").items(), "  ", writer);
    spread_constraints(spec, "  ", writer);
    writer.field_if_set(0, "  Priority Class Name", spec.at("priorityClassName").text());
    writer.pairs("  Node-Selectors", spec.at("nodeSelector"));
    writer.lines("  Tolerations", &tolerations(spec.at("tolerations").items()));
}

/// Formats tolerations, one per line, sorted by key. Models printTolerationsMultilineWithIndent.
pub fn tolerations(tolerations: &[Value]) -> Vec<String> {
    let mut sorted: Vec<&Value> = tolerations.iter().collect();
    sorted.shared_sort_by_key(|toleration| toleration.at("key").text().to_owned());
    let line = |toleration: &&Value| {
        let key = toleration.at("key").text();
        let value = toleration.at("value").text();
        let effect = toleration.at("effect").text();
        let mut line = key.to_owned();
        if !value.is_empty() {
            line += &format!("={value}");
        }
        if !effect.is_empty() {
            line += &format!(":{effect}");
        }
        if toleration.at("operator").text() == "Exists" && value.is_empty() {
            line += if line.is_empty() { "op=Exists" } else { " op=Exists" };
        }
        if let Some(seconds) = toleration.at("tolerationSeconds").as_int() {
            line += &format!(" for {seconds}s");
        }
        line
    };
    sorted.iter().map(line).collect()
}

/// Writes the topology spread constraints, if any. Models describeTopologySpreadConstraints.
pub fn spread_constraints(spec: &Value, space: &str, writer: &mut PrefixWriter) {
    let mut constraints: Vec<&Value> =
        spec.at("topologySpreadConstraints").items().iter().collect();
    constraints.shared_sort_by_key(|constraint| constraint.at("topologyKey").text().to_owned());
    let line = |constraint: &&Value| {
        let key = constraint.at("topologyKey").text();
        let when = constraint.at("whenUnsatisfiable").text();
        let skew = constraint.at("maxSkew").as_int().unwrap_or(0);
        let mut line = format!("{key}:{when} when max skew {skew} is exceeded");
        if !constraint.at("labelSelector").is_null() {
            line += &format!(" for selector {}", selector(constraint.at("labelSelector")));
        }
        line
    };
    let lines: Vec<String> = constraints.iter().map(line).collect();
    if !lines.is_empty() {
        writer.lines(&format!("{space}Topology Spread Constraints"), &lines);
    }
}

/// Formats a label selector. Models FormatLabelSelector.
pub fn selector(value: &Value) -> String {
    let selector = Selector::from(&LabelSelector::load(value)).to_string();
    if selector.is_empty() { "<none>".to_owned() } else { selector }
}
