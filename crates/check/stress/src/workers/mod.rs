//! The workers of an input without Nodes: with the zones, names and labels that pods ask for.

mod size;

use orrery_api::Value;
use orrery_cluster::{Machine, ZONE_LABEL};
use orrery_diagnosis::shell::word;
use orrery_finding_texts::stress as texts;
use orrery_load::input::{Input, Item, Notes};
use orrery_load::words::push_new;
use orrery_report::Options;
use orrery_sim::VecMap;

const HOSTNAME: &str = "kubernetes.io/hostname";
pub(crate) const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";

/// Returns the workers, and the commands that label them: a kubelet may not set every label itself.
pub(crate) fn for_input(
    input: &Input,
    options: &Options,
    notes: &mut Notes,
) -> (Vec<Machine>, Vec<String>) {
    let mut wanted: VecMap<&str, Vec<&str>> = VecMap::default();
    for (key, value) in input.items.iter().flat_map(required_labels) {
        let is_name = || {
            value.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "-.".contains(c))
        };
        if key != CONTROL_PLANE && (key != HOSTNAME || is_name()) {
            push_new(wanted.entry(key).or_default(), value);
        }
    }
    let pools = wanted.iter().filter(|(key, _)| ![ZONE_LABEL, HOSTNAME].contains(key));
    let pools = pools.map(|(_, values)| values.len()).max().unwrap_or(1);
    let count = options.workers.unwrap_or_else(|| size::count(input, pools, options, notes));
    let [cpu, memory] = size::of_worker(input, count, pools, options, notes);
    let zones = options.zones.min(count) as usize;
    let count = count as usize;
    let zone_names = (0..zones).map(|at| format!("zone-{}", char::from(b'a' + at as u8)));
    let zone_names = with_names(zone_names.collect(), wanted.remove(ZONE_LABEL));
    let names =
        with_names((1..=count).map(|at| format!("node-{at}")).collect(), wanted.remove(HOSTNAME));
    let mut commands = Vec::new();
    for (key, values) in wanted.iter() {
        // Each value is in every zone, if there are enough workers for that.
        let turn =
            |at: usize| if values.len() <= count / zones { at / zones } else { at } % values.len();
        for (index, value) in values.iter().enumerate().take(count) {
            let nodes: Vec<&str> =
                (0..count).filter(|at| turn(*at) == index).map(|at| &*names[at]).collect();
            let label = format!("{key}={value}");
            commands.push(format!("kubectl label node {} {}", nodes.join(" "), word(&label)));
            notes.add(texts::node_label(&label));
        }
    }
    let worker = |(at, name): (usize, String)| {
        let labels = vec![(ZONE_LABEL.into(), zone_names[at % zones].as_str().into())];
        Machine {
            cpu: cpu.as_str().into(),
            memory: memory.as_str().into(),
            labels,
            ..Machine::new(name)
        }
    };
    (names.into_iter().enumerate().map(worker).collect(), commands)
}

/// Puts the wanted names in place of those that nothing asks for.
fn with_names(mut names: Vec<String>, wanted: Option<Vec<&str>>) -> Vec<String> {
    let wanted = wanted.unwrap_or_default();
    for name in wanted.iter().filter(|it| !it.is_empty()) {
        let free = names.iter().position(|it| !wanted.contains(&it.as_str()));
        if let Some(free) = free.filter(|_| names.iter().all(|it| it != name)) {
            names[free] = (*name).to_owned();
        }
    }
    names
}

/// Returns the node labels that a workload or a volume needs, beyond those that every node has.
pub(crate) fn required_labels(item: &Item) -> Vec<(&str, &str)> {
    let pod = item.pod_spec();
    let selector = pod.at("nodeSelector").as_map().into_iter().flat_map(|it| it.iter());
    let mut labels: Vec<(&str, &str)> =
        selector.map(|(key, it)| (key.as_str(), it.text())).collect();
    labels.extend(pod.at("nodeName").as_str().map(|name| (HOSTNAME, name)));
    let of_pod = pod.at_path(&[
        "affinity",
        "nodeAffinity",
        "requiredDuringSchedulingIgnoredDuringExecution",
    ]);
    let of_volume = item.spec().at("nodeAffinity").at("required");
    let terms = [of_pod, of_volume].map(|it| it.at("nodeSelectorTerms").items().first());
    let is_common = |value: &str| matches!(value, "linux" | "amd64");
    for rule in terms.into_iter().flatten().flat_map(|it| it.at("matchExpressions").items()) {
        let key = rule.at("key").text();
        let values = rule.at("values").items().iter().map(Value::text);
        match rule.at("operator").text() {
            "In" if values.clone().any(is_common) => {}
            "In" if [ZONE_LABEL, HOSTNAME].contains(&key) => {
                labels.extend(values.map(|it| (key, it)))
            }
            "In" => labels.extend(values.take(1).map(|it| (key, it))),
            "Exists" if key == CONTROL_PLANE || !key.contains("kubernetes.io/") => {
                labels.push((key, "true"))
            }
            _ => {}
        }
    }
    let keys =
        pod.at("topologySpreadConstraints").items().iter().map(|it| it.at("topologyKey").text());
    labels.extend(
        keys.filter(|it| ![ZONE_LABEL, HOSTNAME].contains(it)).map(|key| (key, "placeholder")),
    );
    labels.retain(|(_, value)| !is_common(value));
    labels
}
