//! Replaces the author's generated names and addresses in a command with the reader's.

use std::net::Ipv4Addr;

use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_cluster::{Cluster, Session};
use orrery_sim::SharedSort;
use orrery_view::tutorial::Block;

use super::entry::Entry;
use super::settling::objects;
use super::steps::NODE_LOGIN;
use super::{lines, own_endpoints};
use crate::text::{patterns, words};
use crate::{own_names, placeholder};

patterns! {
    TOKEN_PLACEHOLDER = "(?i)token|토큰";
    TOKEN = r"eyJ[\w-]+\.[\w-]+\.[\w-]+";
}

/// Returns the command with what a reader would copy from the earlier commands: the token that was
/// printed last, or the node of the pod that was named last.
pub(super) fn recall(command: &str, entries: &[Entry], session: &Session) -> Option<String> {
    let mut past = entries.iter().rev().filter(|it| it.at.is_past(session));
    if command == NODE_LOGIN {
        let pod = past.find_map(|entry| {
            let mut pods = objects(session.cluster(), Resource::PODS);
            pods.find(|pod| words(&entry.text).any(|word| word == pod.name()))
        })?;
        let node = &pod.get::<Pod>()?.spec.node_name;
        return (!node.is_empty()).then(|| format!("ssh {node}"));
    }
    let blank = placeholder(command).filter(|blank| TOKEN_PLACEHOLDER.is_match(blank))?;
    let before = command.split(blank).next()?.trim_end_matches(['=', ' ']);
    if !before.ends_with("--token") || before.contains("kubeadm") {
        return None;
    }
    let mut outputs = past.filter_map(|it| Some(&it.past_end(session)?.reading.output));
    let mut tokens = TOKEN.find_iter(outputs.find(|output| TOKEN.is_match(output))?);
    let token = tokens.next().filter(|_| tokens.next().is_none())?;
    Some(command.replace(blank, token.as_str()))
}

/// Returns a command of the block `at` for this cluster, if that differs from the author's.
pub(super) fn adapt(
    command: &str,
    cluster: &Cluster,
    blocks: &[Block],
    at: usize,
) -> Option<String> {
    let so_far = blocks.get(..=at)?;
    let names_slices = |word: &str| Resource::named(word) == Some(Resource::ENDPOINTSLICES);
    let kinds: &[Resource] = match lines::words(command).any(names_slices) {
        true => &[Resource::ENDPOINTSLICES],
        false => &[Resource::PODS, Resource::REPLICASETS, Resource::JOBS],
    };
    let all = kinds.iter().flat_map(|kind| objects(cluster, *kind));
    let mut all: Vec<_> = all.collect();
    all.retain(|it| !it.meta().is_deleting() || command.contains(it.name()));
    all.shared_sort_by_key(|it| (it.meta().creation_timestamp, revision(it)));
    let names: Vec<&str> = all.iter().map(|it| it.name()).collect();
    let named = own_names(command, &names, so_far);
    if !lines::calls_network(command) {
        return named;
    }
    let is_separator = |c: char| !c.is_ascii_alphanumeric() && c != '.';
    let mut adapted = String::new();
    let entered = own_endpoints::adapt(named.as_deref().unwrap_or(command), cluster, so_far);
    for piece in entered.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        adapted += own_address(word, cluster, &names, blocks).as_deref().unwrap_or(word);
        adapted += &piece[word.len()..];
    }
    (adapted != command).then_some(adapted)
}

/// Returns a ReplicaSet's revision, which orders those of the same second.
fn revision(object: &Object) -> Option<u64> {
    object.meta().annotations.get("deployment.kubernetes.io/revision")?.parse().ok()
}

fn is_address(word: &str) -> bool {
    word.parse::<Ipv4Addr>().is_ok()
}

fn own_address(word: &str, cluster: &Cluster, names: &[&str], blocks: &[Block]) -> Option<String> {
    if !is_address(word) {
        return None;
    }
    let mut owners = blocks.iter().flat_map(|block| owners(word, &block.text));
    let (resource, name) = owners.next()?;
    if owners.any(|other| other != (resource, name)) {
        return None;
    }
    let renamed = own_names(&format!("kubectl get pod {name}"), names, blocks);
    let renamed = renamed.filter(|_| resource == Resource::PODS);
    let name = renamed.as_deref().and_then(|it| it.rsplit(' ').next()).unwrap_or(name);
    let mut found = objects(cluster, resource).filter(|it| it.name() == name);
    let object = found.next().filter(|_| found.next().is_none())?;
    let path = if resource == Resource::PODS { ["status", "podIP"] } else { ["spec", "clusterIP"] };
    Some(object.body_value().at_path(&path).text().to_owned()).filter(|it| is_address(it))
}

/// Returns the pods and Services that have an address in the output of `get` or `describe`.
fn owners<'a>(address: &str, output: &'a str) -> Vec<(Resource, &'a str)> {
    let mut owners = Vec::new();
    let mut described = None;
    for line in output.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        match words[..] {
            ["Name:", name] if line.starts_with('N') => described = Some((Resource::PODS, name)),
            ["Selector:", ..] => described = described.map(|(_, name)| (Resource::SERVICES, name)),
            ["IP:", found] if found == address => owners.extend(described),
            _ if words.iter().find(|word| is_address(word)) == Some(&address) => {
                owners.extend(words.windows(3).find_map(|cells| {
                    let resource = match cells[1] {
                        "ClusterIP" | "NodePort" | "LoadBalancer" => Resource::SERVICES,
                        ready if ready.contains('/') && cells[2] == "Running" => Resource::PODS,
                        _ => return None,
                    };
                    Some((resource, cells[0].rsplit('/').next()?))
                }));
            }
            _ => {}
        }
    }
    owners
}
