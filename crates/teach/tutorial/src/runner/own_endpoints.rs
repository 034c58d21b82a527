//! Replaces the author's way into a Service, a node port or a load balancer, with the reader's.

use orrery_api::{Object, Resource};
use orrery_cluster::Cluster;
use orrery_view::tutorial::Block;
use regex_lite::Captures;

use super::settling::objects;
use crate::text::patterns;

patterns! {
    ENDPOINT = r"( |//)(localhost|\d+\.\d+\.\d+\.\d+)(?::(\d+))?([ /;]|$)";
    /// A call of a name that has the author's address in it, which an Ingress matches.
    WILDCARD_CALL = concat!(
        r"curl ((?:-[a-zIL]+ )*(?:http://)?)",
        r"((?:[a-z][\w-]*\.)*(\d+\.\d+\.\d+\.\d+)\.(?:nip|sslip)\.io)",
    );
    /// A row of `kubectl get services`: the name, the external IP and the ports.
    ROW = r"([\w-]+) +(?:NodePort|LoadBalancer) +[\d.]+ +(\S+) +(\d\S+)";
}

/// Returns the command with the reader's endpoints for those that the page's tables show.
pub(super) fn adapt(command: &str, cluster: &Cluster, blocks: &[Block]) -> String {
    let replace = |found: &Captures| {
        let port = found.get(3).map(|it| it.as_str());
        let lines = blocks.iter().rev().flat_map(|block| block.text.lines());
        let tables = lines.filter(|it| it.contains("NodePort") || it.contains("LoadBalancer"));
        let mut rows = tables.filter_map(|line| ROW.captures(line));
        match rows.find_map(|row| own_endpoint(&found[2], port, &row, cluster)) {
            Some(own) => format!("{}{own}{}", &found[1], &found[4]),
            None => found[0].to_owned(),
        }
    };
    let direct = WILDCARD_CALL.replace_all(command, "curl -H Host:${2} ${1}${3}");
    let adapted = ENDPOINT.replace_all(&direct, replace);
    if adapted == direct { command.to_owned() } else { adapted.into_owned() }
}

fn own_endpoint(
    host: &str,
    port: Option<&str>,
    row: &Captures,
    cluster: &Cluster,
) -> Option<String> {
    let mut named = objects(cluster, Resource::SERVICES).filter(|it| it.name() == &row[1]);
    let service = named.next().filter(|_| named.next().is_none())?;
    let mut pairs = row[3].split([',', '/']).filter_map(|it| it.split_once(':'));
    if let Some((inner, _)) = pairs.clone().find(|(_, outer)| Some(*outer) == port) {
        // A node port on a cluster IP fails for the author too.
        if host != &row[2] && row[0].split(' ').any(|cell| cell == host) {
            return None;
        }
        let own = node_port(service, inner.parse().ok()?)?;
        return Some(format!("{}:{own}", node_address(host, cluster)?));
    }
    if is_loopback(host)
        || host != &row[2]
        || !pairs.any(|(inner, _)| inner == port.unwrap_or("80"))
    {
        return None;
    }
    let body = service.body_value();
    let ingress = body.at_path(&["status", "loadBalancer", "ingress"]).items().first()?;
    let address = ingress.at("ip").as_str()?;
    Some(port.map_or(address.to_owned(), |port| format!("{address}:{port}")))
}

/// Such an address can also mean a forwarded port or the container itself, so it stays.
fn is_loopback(host: &str) -> bool {
    matches!(host, "localhost" | "127.0.0.1")
}

fn node_port(service: &Object, port: i64) -> Option<i64> {
    let body = service.body_value();
    let mut ports = body.at_path(&["spec", "ports"]).items().iter();
    ports.find(|it| it.at("port").as_int() == Some(port))?.at("nodePort").as_int()
}

/// Returns `host` if it means something here, or else the address of the last node.
fn node_address(host: &str, cluster: &Cluster) -> Option<String> {
    let address = |node: &Object| {
        let body = node.body_value();
        let first = body.at_path(&["status", "addresses"]).items().first()?;
        Some(first.at("address").text().to_owned())
    };
    let mut all: Vec<String> = objects(cluster, Resource::NODES).filter_map(address).collect();
    let is_known = is_loopback(host) || all.iter().any(|it| it == host);
    if is_known { Some(host.to_owned()) } else { all.pop() }
}
