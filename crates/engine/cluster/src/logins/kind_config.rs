//! kind's configuration file, as the machines and the network of a cluster.
//!
//! Models kind's v1alpha4 `Cluster`. Departure: two or more masters get Orrery's load balancer.

use std::net::Ipv4Addr;

use orrery_api::{Str, Value};
use orrery_cidr::Cidr;

use crate::{Config, Machine, Style};

const MASTERS_MAX: usize = 5;
const WORKERS_MAX: usize = 20;
/// Docker's network for kind's nodes.
const NODE_RANGE: Cidr = Cidr::new(Ipv4Addr::new(172, 18, 0, 0), 16);
const CLUSTER_FIELDS: [&str; 5] = ["kind", "apiVersion", "name", "nodes", "networking"];
const NETWORK_FIELDS: [&str; 3] = ["podSubnet", "serviceSubnet", "disableDefaultCNI"];
const NODE_FIELDS: [&str; 3] = ["role", "labels", "extraPortMappings"];
const PATCHES: &str = "kubeadmConfigPatches";

/// The reason why a configuration gives no cluster.
pub(super) enum Error {
    /// kind refuses it, in these words.
    Invalid(String),
    /// This part of it is not simulated.
    NotSimulated(&'static str),
}

/// Returns the cluster `name` that a file describes, with the seed and the clock of `running`.
pub(super) fn cluster_of(file: &Value, name: &str, running: &Config) -> Result<Config, Error> {
    if changes_api(file) {
        return Err(Error::NotSimulated("The control plane's settings"));
    }
    let mut config =
        Config { start: running.start, ..Config::new(running.seed, 0, Style::Kubeadm) };
    let only_node = [Value::Null];
    let nodes = Some(file.at("nodes").items()).filter(|it| !it.is_empty()).unwrap_or(&only_node);
    for (node, number) in nodes.iter().zip(2..) {
        let role = node.at("role").as_str().unwrap_or("control-plane");
        let peers = match role {
            "control-plane" => &mut config.master_machines,
            "worker" => &mut config.workers,
            _ => return Err(Error::Invalid(format!("\"{role}\" is not a valid node role"))),
        };
        let suffix = if peers.is_empty() { String::new() } else { (peers.len() + 1).to_string() };
        peers.push(Machine {
            ip: Ipv4Addr::from_bits(NODE_RANGE.address().to_bits() + number).to_string().into(),
            labels: labels(node),
            ports: node.at("extraPortMappings").items().iter().filter_map(port_mapping).collect(),
            ..Machine::new(format!("{name}-{role}{suffix}"))
        });
    }
    if config.master_machines.is_empty() {
        return Err(Error::Invalid("must have at least one control-plane node".into()));
    }
    if config.master_machines.len() > MASTERS_MAX || config.workers.len() > WORKERS_MAX {
        return Err(Error::NotSimulated("More than 5 masters or 20 workers"));
    }
    config.named = config.master_machines.iter().map(|it| it.name.clone()).collect();
    config.masters = config.named.len() as u8;
    config.taints_masters = nodes.len() > 1;
    set_network(&mut config, file.at("networking")).ok_or(Error::NotSimulated("The subnets"))?;
    Ok(config)
}

/// Returns whether two clusters have the same nodes and network.
pub(super) fn is_same(one: &Config, other: &Config) -> bool {
    one.master_machines == other.master_machines
        && one.workers == other.workers
        && (one.pod_range, one.service_range) == (other.pod_range, other.service_range)
        && one.has_network == other.has_network
}

/// Returns the names of the fields that [`cluster_of`] leaves out.
pub(super) fn ignored_fields(file: &Value) -> Vec<&str> {
    let mut names = other_fields(file, &CLUSTER_FIELDS);
    names.extend(other_fields(file.at("networking"), &NETWORK_FIELDS));
    for node in file.at("nodes").items() {
        let only_labels = patches(node).all(|it| has_only_labels(&it));
        let others = other_fields(node, &NODE_FIELDS).into_iter();
        for name in others.filter(|it| *it != PATCHES || !only_labels) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
    }
    names
}

fn other_fields<'a>(value: &'a Value, known: &[&str]) -> Vec<&'a str> {
    let names = value.as_map().into_iter().flat_map(|it| it.iter()).map(|(name, _)| name.as_str());
    names.filter(|name| !known.contains(name)).collect()
}

/// Returns whether the file changes how the API behaves, so that the commands after it would test
/// another cluster than their author's.
fn changes_api(file: &Value) -> bool {
    let mut all = file.at("nodes").items().iter().chain([file]).flat_map(patches);
    all.any(|patch| patch.at("kind").text() == "ClusterConfiguration")
        || !file.at("featureGates").is_empty()
        || !file.at("runtimeConfig").is_empty()
}

fn patches(owner: &Value) -> impl Iterator<Item = Value> {
    let texts = owner.at(PATCHES).items().iter();
    texts.flat_map(|text| orrery_manifest::read(text.text()).0).map(|document| document.value)
}

/// Returns the kubelet's flags in a patch, which are a map or, since kubeadm's v1beta4, a list.
fn kubelet_flags(patch: &Value) -> Vec<(&str, &str)> {
    let flags = patch.at("nodeRegistration").at("kubeletExtraArgs");
    let listed = flags.items().iter().map(|it| (it.at("name").text(), it.at("value").text()));
    let mapped = flags.as_map().into_iter().flat_map(|it| it.iter());
    mapped.map(|(name, value)| (name.as_str(), value.text())).chain(listed).collect()
}

fn has_only_labels(patch: &Value) -> bool {
    other_fields(patch, &["kind", "apiVersion", "nodeRegistration"]).is_empty()
        && other_fields(patch.at("nodeRegistration"), &["kubeletExtraArgs"]).is_empty()
        && kubelet_flags(patch).iter().all(|(name, _)| *name == "node-labels")
}

fn labels(node: &Value) -> Vec<(Str, Str)> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_json().into(), Str::from);
    let own = node.at("labels").as_map().into_iter().flat_map(|it| it.iter());
    let mut labels: Vec<(Str, Str)> = own.map(|(key, value)| (key.clone(), text(value))).collect();
    for patch in patches(node) {
        let flags = kubelet_flags(&patch).into_iter().filter(|(name, _)| *name == "node-labels");
        let pairs = flags.flat_map(|(_, list)| list.split(',')).filter_map(|it| it.split_once('='));
        labels.extend(pairs.map(|(key, value)| (key.into(), value.into())));
    }
    labels
}

/// Returns the workstation's port and the node's, unless the first is left to chance.
fn port_mapping(mapping: &Value) -> Option<(u16, u16)> {
    let port = |name: &str| u16::try_from(mapping.at(name).as_int()?).ok().filter(|it| *it > 0);
    Some((port("hostPort")?, port("containerPort")?))
}

/// Returns `None` unless the subnets are IPv4, lie apart, and have room for every node.
fn set_network(config: &mut Config, networking: &Value) -> Option<()> {
    let range = |name: &str, usual: Cidr| match networking.at(name).as_str() {
        Some(text) => Cidr::parse(text).filter(|it| (12..=24).contains(&it.prefix_len())),
        None => Some(usual),
    };
    let pods = range("podSubnet", Config::POD_RANGE)?;
    let services = range("serviceSubnet", Config::SERVICE_RANGE)?;
    config.pod_range = pods;
    config.service_range = services;
    config.has_network = networking.at("disableDefaultCNI").as_bool() != Some(true);
    let nodes = config.workers.len() + usize::from(config.masters);
    let pairs = [(pods, services), (pods, NODE_RANGE), (services, NODE_RANGE)];
    let lie_apart = pairs.iter().all(|(one, other)| !one.overlaps(*other));
    (lie_apart && nodes <= 1 << (24 - pods.prefix_len())).then_some(())
}
