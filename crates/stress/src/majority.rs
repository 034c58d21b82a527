//! The workloads that work only while a majority of their pods do.

use orrery_api::{Resource, Value};
use orrery_images::Reference;
use orrery_load::input::{Input, Item};
use orrery_rules::references::has_text;

/// The last part of the name of each image whose replicas vote, and what its arguments or variables
/// have if they do.
const VOTERS: [(&str, &[&str]); 14] = [
    ("zookeeper", &[]),
    ("cp-zookeeper", &[]),
    ("kubernetes-zookeeper", &[]),
    ("clickhouse-keeper", &[]),
    ("etcd", &[]),
    ("cockroach", &["--join"]),
    ("consul", &["bootstrap", "expect"]),
    ("kafka", &["process_roles", "broker,controller"]),
    ("kafka", &["process_roles", "controller,broker"]),
    ("mongo", &["--replset"]),
    ("mongodb", &["--replset"]),
    ("rqlite", &["bootstrap-expect"]),
    ("vault", &["vault_raft_node_id"]),
    ("openbao", &["bao_raft_node_id"]),
];

/// Returns whether a profile or a well-known image says that a workload needs a majority.
pub(crate) fn is_needed(input: &Input, workload: &Item) -> bool {
    let mut containers = workload.containers().iter().zip(&workload.behaviors);
    input.replicas(workload) > 1
        && containers.any(|(container, behavior)| match behavior.stated("needs-majority") {
            Some(_) => behavior.needs_majority(),
            // Members find each other by their stable names.
            None => workload.resource == Resource::STATEFULSETS && votes(container),
        })
}

fn votes(container: &Value) -> bool {
    let Ok(image) = Reference::parse(container.at("image").text()) else { return false };
    let mut entries = VOTERS.iter().filter(|(name, _)| image.path.rsplit('/').next() == Some(name));
    let has = |word: &&str| {
        let has_it = |text: &str| text.to_lowercase().contains(word);
        ["command", "args", "env"].iter().any(|field| has_text(container.at(field), &has_it))
    };
    entries.any(|(_, words)| words.iter().all(has))
}
