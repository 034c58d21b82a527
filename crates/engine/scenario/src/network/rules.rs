//! Compares kube-proxy's iptables and nftables rules with recordings.

use super::{Difference, Files, compare, objects};
use orrery_api::{Object, Value};
use orrery_cidr::Cidr;
use orrery_manifest::parse_json;
use orrery_proxy::{Node, Portal, iptables, nftables};
use orrery_sim::SharedSort;

/// The `kubernetes` Service, whose endpoint is a master.
const KUBERNETES: &str = "
apiVersion: v1
kind: Service
metadata: {name: kubernetes}
spec:
  clusterIP: 10.96.0.1
  ports: [{name: https, port: 443, targetPort: 6443}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: kubernetes
  labels: {kubernetes.io/service-name: kubernetes}
addressType: IPv4
endpoints: [{addresses: [192.168.1.11], conditions: {ready: true}}]
ports: [{name: https, port: 6443, protocol: TCP}]
";
const SERVICE_NAME: &str = "kubernetes.io/service-name";
/// The `nat` chains that hold per-Service rules in arbitrary order. In `filter`, all chains are
/// unordered.
const UNORDERED: [&str; 2] = ["KUBE-SERVICES", "KUBE-NODEPORTS"];

/// Compares the rules of a recorded case with the simulated ones, file by file. Fails if the case
/// cannot be read.
pub fn rules(files: Files) -> Result<Vec<Difference>, String> {
    let json = |name: &str| match files(name) {
        Some(text) => parse_json(&text).map_err(|error| format!("{name}: {error}")),
        None => Ok(Value::Null),
    };
    let node = node(&json("case.json")?)?;
    let manifests = files("manifests.yaml").unwrap_or_default();
    let portals = portals(&manifests, &json("service-status.json")?, &node);
    let tables = iptables::Tables::new(&node, &portals);
    let nft = nftables::Table::new(&node, &portals);
    let listed = |chain| tables.nat.list(chain).unwrap_or_default();
    let ours = [
        ("iptables-nat.txt", tables.nat.to_string()),
        ("iptables-filter.txt", tables.filter.to_string()),
        ("iptables-L-KUBE-SERVICES.txt", listed(Some("KUBE-SERVICES"))),
        ("iptables-nat-L-n.txt", listed(None)),
        ("nft.txt", nft.to_string()),
    ];
    let recorded = ours.iter().filter_map(|(name, found)| Some((*name, files(name)?, found)));
    let recorded: Vec<_> = recorded.collect();
    if recorded.is_empty() {
        return Err("no rules were recorded".to_owned());
    }
    let differences = recorded.iter().filter_map(|(name, expected, found)| {
        let sorted = if *name == "nft.txt" { sorted_table } else { sorted_chains };
        compare(name, &sorted(expected), &sorted(found))
    });
    Ok(differences.collect())
}

fn node(case: &Value) -> Result<Node, String> {
    let ip = case.at("nodeIP").text();
    Ok(Node {
        name: case.at("node").text().into(),
        ip: ip.parse().map_err(|_| format!("case.json: nodeIP is {ip:?}"))?,
        zone: case.at("zone").text().into(),
        pods: Cidr::parse(case.at("clusterCIDR").text()),
        services: Cidr::new([10, 96, 0, 0].into(), 12),
    })
}

fn portals(manifests: &str, statuses: &Value, node: &Node) -> Vec<Portal> {
    let all: Vec<Object> = objects(KUBERNETES).into_iter().chain(objects(manifests)).collect();
    let slices = |service: &Object| {
        let belongs_to_service = |slice: &&Object| {
            let name = slice.meta().labels.get(SERVICE_NAME);
            name.is_some_and(|name| name == service.name())
                && slice.namespace() == service.namespace()
        };
        all.iter().filter(belongs_to_service).collect::<Vec<_>>()
    };
    let portals = |service: &Object| {
        let status = statuses.at(service.name()).at("status");
        let mut value = service.to_value();
        if !status.is_null() {
            *value.entry("status") = status.clone();
        }
        Portal::all_of(&Object::load(service.resource(), &value), &slices(service), node)
    };
    all.iter().flat_map(portals).collect()
}

/// Returns the lines of `iptables-save` or `iptables -L` without counters, sorted where their order
/// is arbitrary.
fn sorted_chains(text: &str) -> Vec<String> {
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let line = |line: &str| match line.starts_with(':') {
        true => line.split(" [").next().unwrap_or_default().to_owned(),
        false => line.trim_end().to_owned(),
    };
    let is_filter = text.contains("*filter\n");
    let mut chain = String::new();
    let mut keyed: Vec<(String, bool, String)> = Vec::new();
    for line in lines.map(line) {
        let mut tokens = line.split(' ');
        if let ("-A" | "Chain", Some(name)) = (tokens.next().unwrap_or_default(), tokens.next()) {
            name.clone_into(&mut chain);
        }
        // The node port rule must stay last in its chain, as its comment states.
        let is_unordered = (is_filter && line.starts_with('-')
            || UNORDERED.contains(&chain.as_str()))
            && !line.contains("this must be the last rule")
            && !line.starts_with("Chain ")
            && !line.starts_with("target ");
        keyed.push((chain.clone(), is_unordered, line));
    }
    for run in keyed.chunk_by_mut(|a, b| a.1 && b.1 && a.0 == b.0) {
        run.shared_sort();
    }
    keyed.into_iter().map(|(_, _, line)| line).collect()
}

/// Returns the lines of an nftables table, with sets and chains sorted by name and their elements
/// sorted.
fn sorted_table(text: &str) -> Vec<String> {
    let text = text.replace(",\n\t\t\t     ", ", ");
    let mut blocks: Vec<Vec<String>> = vec![Vec::new()];
    for line in text.lines().filter(|line| !line.is_empty() && *line != "}") {
        if line.starts_with('\t') && !line.starts_with("\t\t") && line.ends_with('{') {
            blocks.push(Vec::new());
        }
        let elements = line.trim_start().strip_prefix("elements = { ");
        let block = blocks.last_mut().expect("blocks is never empty");
        match elements.and_then(|elements| elements.strip_suffix(" }")) {
            Some(elements) => {
                let mut elements: Vec<String> = elements.split(", ").map(str::to_owned).collect();
                elements.shared_sort();
                block.extend(elements);
            }
            None => block.push(line.to_owned()),
        }
    }
    blocks.shared_sort();
    blocks.concat()
}
