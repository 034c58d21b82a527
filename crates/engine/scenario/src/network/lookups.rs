//! Compares CoreDNS responses and the output of DNS tools with recordings.

use std::net::Ipv4Addr;

use super::{Difference, Files, compare, objects};
use orrery_api::labels::Selector;
use orrery_api::types::Service;
use orrery_api::{Collection, Object, Resource, Value};
use orrery_controllers as controllers;
use orrery_dns::{Corefile, DnsResponse, KUBEADM, Kind, Question, Resolver, Server, View, tools};
use orrery_sim::SharedSort;

/// The result of comparing a DNS recording with the simulation.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Lookups {
    /// Number of lookups compared.
    pub lookups: usize,
    /// Number of commands compared.
    pub commands: usize,
    /// The lookups that differ.
    pub wrong_lookups: Vec<Difference>,
    /// The commands whose output differs.
    pub wrong_commands: Vec<Difference>,
}

/// Compares recorded lookups and commands with simulated ones.
pub fn lookups(files: Files) -> Result<Lookups, String> {
    let recorded = files("answers.txt").ok_or("there is no answers.txt")?;
    let cluster = DnsFixture::new(files)?;
    let mut score = Lookups::default();
    for block in recorded.split("## ").filter(|block| !block.trim().is_empty()) {
        let (head, text) = block.split_once('\n').unwrap_or((block, ""));
        let (name, kind) = head.trim().rsplit_once(' ').unwrap_or((head, "A"));
        let kind = Kind::parse(kind).ok_or_else(|| format!("answers.txt: {head}"))?;
        let question = Question::new(name, kind);
        let found = tools::format_dig_response(&question, &cluster.resolve(&question));
        score.lookups += 1;
        score.wrong_lookups.extend(compare(head, &sections(text), &sections(&found)));
    }
    for name in ["busybox-nslookup.txt", "bind-tools.txt"] {
        for (line, text) in commands(&files(name).unwrap_or_default()) {
            let Some(found) = cluster.run(&line) else { continue };
            score.commands += 1;
            score.wrong_commands.extend(compare(&line, &sorted(&text), &sorted(&found)));
        }
    }
    Ok(score)
}

struct DnsFixture {
    server: Server,
    services: Collection,
    slices: Collection,
    namespaces: Collection,
    /// The address of the DNS server's pod.
    server_ip: Ipv4Addr,
    resolver: Resolver,
}

impl DnsFixture {
    fn new(files: Files) -> Result<Self, String> {
        let text = |name: &str| files(name).unwrap_or_default();
        let corefile = files("Corefile").unwrap_or_else(|| KUBEADM.to_owned());
        let table = text("pods.txt");
        let rows: Vec<Vec<&str>> = table.lines().map(|line| line.split(' ').collect()).collect();
        let server_ip = rows.last().and_then(|row| row.get(1)?.parse().ok());
        let all = [objects(&text("cluster.yaml")), objects(&text("objects.yaml"))].concat();
        let of = |resource| all.iter().filter(move |object| object.resource() == resource);
        let pods: Vec<Object> = of(Resource::PODS).map(|pod| run(pod, &rows)).collect();
        let slices = of(Resource::SERVICES).flat_map(|service| slices(service, &pods));
        Ok(Self {
            server: Server::new(Corefile::parse(&corefile)?),
            services: of(Resource::SERVICES).cloned().collect(),
            slices: slices.collect(),
            namespaces: of(Resource::NAMESPACES).cloned().collect(),
            server_ip: server_ip.unwrap_or(Ipv4Addr::UNSPECIFIED),
            resolver: Resolver::parse(&text("resolv.conf")),
        })
    }

    fn resolve(&self, question: &Question) -> DnsResponse {
        let server_ip = self.server_ip;
        let Self { services, slices, namespaces, .. } = self;
        self.server
            .resolve(question, View { services, slices, namespaces, own: server_ip, serial: 0 })
    }

    /// Runs a recorded command line; `None` if it is not a DNS tool.
    fn run(&self, line: &str) -> Option<String> {
        let mut tokens = line.split_whitespace();
        let mut name = tokens.next()?;
        let is_busybox = name == "busybox";
        if is_busybox {
            name = tokens.next()?;
        }
        let args: Vec<&str> = tokens.collect();
        let call = tools::Call { args: &args, resolver: &self.resolver };
        let query = &mut |question: &Question| Some(self.resolve(question));
        let (text, exit) = match name {
            "nslookup" if is_busybox => tools::nslookup_of_busybox(call, query),
            "nslookup" => tools::nslookup_of_bind(call, query),
            "host" => tools::host(call, query),
            "getent" => tools::getent(call, query),
            "dig" => tools::dig(call, query),
            _ => return None,
        };
        Some(format!("{text}(exit {exit})\n"))
    }
}

/// Returns a pod with its recorded IP and readiness in its status.
fn run(pod: &Object, rows: &[Vec<&str>]) -> Object {
    let recorded = rows.iter().find(|row| row.len() == 3 && row[0] == pod.name());
    let mut value = pod.to_value();
    let ip = match value.at("status").at("podIP").text() {
        "" => recorded.map(|row| row[1].to_owned()),
        ip => Some(ip.to_owned()),
    };
    let ips = ip.into_iter().map(|ip| Value::map([("ip", ip.into())])).collect();
    *value.entry_path(&["status", "podIPs"]) = ips;
    let is_ready = recorded.is_none_or(|row| row[2] == "true");
    let ready =
        [("type", "Ready".into()), ("status", if is_ready { "True" } else { "False" }.into())];
    *value.entry_path(&["status", "conditions"]) = vec![Value::map(ready)].into();
    Object::load(pod.resource(), &value)
}

/// Returns the EndpointSlices that the controller would create for a Service's pods.
fn slices(service: &Object, pods: &[Object]) -> Vec<Object> {
    let Some(service) = service.typed::<Service>() else { return Vec::new() };
    let selector = Selector::from_map(&service.spec.selector);
    if selector.is_everything() {
        return Vec::new();
    }
    let is_selected = |pod: &&Object| {
        pod.namespace() == service.namespace() && selector.matches(&pod.meta().labels)
    };
    controllers::slices(&service, &pods.iter().filter(is_selected).collect::<Vec<_>>())
}

/// Normalizes a DNS response: collapses whitespace, sorts the records of each section, and masks
/// the query ID and the cluster zone's serial.
fn sections(text: &str) -> Vec<String> {
    let line = |line: &str| {
        let mut tokens: Vec<&str> = line.split_whitespace().collect();
        if let Some(at) = tokens.iter().position(|token| *token == "id:") {
            tokens.truncate(at);
        }
        if tokens.first() == Some(&"cluster.local.") && tokens.get(3) == Some(&"SOA") {
            tokens[6] = "SERIAL";
        }
        tokens.join(" ")
    };
    let mut lines: Vec<String> = text.lines().map(line).filter(|line| !line.is_empty()).collect();
    for records in lines.chunk_by_mut(|a, b| !a.starts_with(";;") && !b.starts_with(";;")) {
        records.shared_sort();
    }
    lines
}

/// Splits a transcript into commands and their outputs.
fn commands(text: &str) -> Vec<(String, String)> {
    let blocks = text.split("$ ").skip(1);
    let command = |block: &str| {
        let (line, text) = block.split_once('\n').unwrap_or((block, ""));
        (line.trim().to_owned(), text.to_owned())
    };
    blocks.map(command).collect()
}

/// Returns an output's lines sorted, since responses arrive in arbitrary order.
fn sorted(text: &str) -> Vec<String> {
    let end = text.find("(exit ").map_or(text.len(), |at| at + text[at..].find(')').unwrap_or(0));
    let mut lines: Vec<String> =
        text[..end].lines().map(|line| line.trim_end().to_owned()).collect();
    lines.shared_sort();
    lines
}
