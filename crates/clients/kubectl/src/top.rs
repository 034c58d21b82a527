//! `kubectl top`: prints the CPU and memory usage of nodes and pods from metrics-server.
//!
//! Models kubectl/pkg/cmd/top.

use std::sync::Arc;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::options;
use super::raw;
use super::step::{CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, ResponseBody, Selection};
use orrery_api::types::Node;
use orrery_api::{HttpRequest, Object, Quantity, Resource, Str, Value};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;
use orrery_manifest as manifest;
use orrery_sim::SharedSort;

pub const NODE: Subcommand = Subcommand {
    path: "top node",
    usage: "[NAME | -l label]",
    about: "Show the CPU and memory usage of nodes",
    flags: &[
        options::SELECTOR,
        &[
            Flag::switch("no-headers", "Do not print headers."),
            Flag::switch("show-capacity", "Compare with capacity instead of allocatable."),
            Flag::switch("show-swap", "Show swap usage."),
            Flag::text("sort-by", "Sort by cpu or memory."),
            Flag::switch("use-protocol-buffers", "Request metrics as protobuf.").default("true"),
        ],
    ],
    required: &[],
    start,
};

pub const POD: Subcommand = Subcommand {
    path: "top pod",
    usage: "[NAME | -l label]",
    about: "Show the CPU and memory usage of pods",
    flags: &[
        options::SELECTOR,
        options::FIELD_SELECTOR,
        options::ALL_NAMESPACES,
        &[
            Flag::switch("containers", "Show each container."),
            Flag::switch("no-headers", "Do not print headers."),
            Flag::switch("show-swap", "Show swap usage."),
            Flag::text("sort-by", "Sort by cpu or memory."),
            Flag::switch("sum", "Show the sum."),
            Flag::switch("use-protocol-buffers", "Request metrics as protobuf.").default("true"),
        ],
    ],
    required: &[],
    start,
};

const METRICS_API_PATH: &str = "/apis/metrics.k8s.io/v1beta1";

/// The task of `kubectl top node` and `kubectl top pod`.
#[derive(Clone, Debug)]
pub struct Top {
    is_node: bool,
    name: Str,
    selector: Str,
    all_namespaces: bool,
    show_headers: bool,
    /// The sort column: `cpu`, `memory`, or empty to sort by name.
    sort_by: Str,
    /// If true, node percentages are relative to capacity instead of allocatable.
    show_capacity: bool,
    containers: bool,
    sum: bool,
}

/// A table row: the name columns, CPU in millicores and memory in bytes.
struct UsageRow {
    names: Vec<Str>,
    cpu: i64,
    memory: i64,
}

fn start(invocation: &Invocation, _: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let is_node = invocation.command.path == NODE.path;
    let (kind, selector) = if is_node { ("node", "--selector") } else { ("pod", "selector") };
    if invocation.args.len() > 1 {
        return Err(invocation.usage(format!("{kind} [NAME | -l label]")));
    }
    if !invocation.args.is_empty() && !flags.text("selector").is_empty() {
        return Err(Error::plain(format!("only one of NAME or {selector} can be provided")));
    }
    let sort_by = flags.text("sort-by");
    if !matches!(sort_by, "" | "cpu" | "memory") {
        return Err(Error::plain("--sort-by accepts only cpu or memory"));
    }
    let is_on = |name: &str, for_nodes: bool| for_nodes == is_node && flags.is_on(name);
    Ok(Task::from(Top {
        is_node,
        name: invocation.args.first().map(|name| Str::from(name.as_str())).unwrap_or_default(),
        selector: flags.text("selector").into(),
        all_namespaces: is_on("all-namespaces", false),
        show_headers: !flags.is_on("no-headers"),
        sort_by: sort_by.into(),
        show_capacity: is_on("show-capacity", true),
        containers: is_on("containers", false),
        sum: is_on("sum", false),
    }))
}

/// Parses a usage map into millicores and bytes.
fn parse_usage(usage: &Value) -> (i64, i64) {
    let amount = |name: &str| Quantity::parse(usage.at(name).text()).unwrap_or_default();
    (amount("cpu").milli_value(), amount("memory").value())
}

impl Top {
    /// Fetches and prints the metrics.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let namespace = ctx.env().globals.namespace.clone();
        let mut path = match (self.is_node, self.all_namespaces) {
            (true, _) => format!("{METRICS_API_PATH}/nodes"),
            (false, true) => format!("{METRICS_API_PATH}/pods"),
            (false, false) => format!("{METRICS_API_PATH}/namespaces/{namespace}/pods"),
        };
        if !self.name.is_empty() {
            path = format!("{path}/{}", self.name);
        }
        if !self.selector.is_empty() {
            path = format!("{path}?labelSelector={}", self.selector);
        }
        let call = Call::Http(Arc::new(HttpRequest::get(&path)));
        let response = match ctx.request(call, RequestOptions::default())?? {
            ResponseBody::Http(response) => response,
            _ => return Err(Error::plain("unexpected response from the server").into()),
        };
        let body = manifest::parse_json(&response.body).unwrap_or_default();
        if response.code == 503 || response.code == 404 && body.at("kind").text() != "Status" {
            return Err(crate::error::Unknown::MetricsApi
                .error("Metrics API not available".into())
                .into());
        }
        if response.code >= 400 {
            return Err(raw::status_error(&response).into());
        }
        let items = match body.at("items") {
            Value::Null => vec![body],
            items => items.items().to_vec(),
        };
        if items.is_empty() {
            return self.report_empty(ctx, &namespace);
        }
        let mut rows: Vec<UsageRow> = items.iter().flat_map(|item| self.rows(item)).collect();
        match self.sort_by.as_str() {
            "cpu" => rows.shared_sort_by(|a, b| (b.cpu, &a.names).cmp(&(a.cpu, &b.names))),
            "memory" => rows.shared_sort_by(|a, b| (b.memory, &a.names).cmp(&(a.memory, &b.names))),
            _ => rows.shared_sort_by(|a, b| a.names.cmp(&b.names)),
        }
        let text = match self.is_node {
            true => {
                let (nodes, _) = ctx.list(Selection::all(Resource::NODES))??;
                self.node_table(&rows, &nodes.iter().cloned().collect::<Vec<_>>())
            }
            false => self.pod_table(&rows),
        };
        ctx.print(text);
        Ok(Next::Exit(0))
    }

    /// Reports an empty metrics list. Models verifyEmptyMetrics.
    fn report_empty(&self, ctx: &mut Ctx<'_>, namespace: &Str) -> Flow<Next> {
        if self.is_node {
            return Err(Error::plain("metrics not available yet").into());
        }
        let selection = Selection {
            namespace: if self.all_namespaces { Str::default() } else { namespace.clone() },
            labels: Selector::parse(&self.selector).unwrap_or_default(),
            ..Selection::all(Resource::PODS)
        };
        let (pods, _) = ctx.list(selection)??;
        if !pods.is_empty() {
            return Err(Error::plain("metrics not available yet").into());
        }
        ctx.notify(match self.all_namespaces {
            true => "No resources found".to_owned(),
            false => format!("No resources found in {namespace} namespace."),
        });
        Ok(Next::Exit(0))
    }

    fn rows(&self, item: &Value) -> Vec<UsageRow> {
        let meta = item.at("metadata");
        let name = Str::from(meta.at("name").text());
        let namespace = self.all_namespaces.then(|| Str::from(meta.at("namespace").text()));
        let names = |container_name: Option<Str>| -> Vec<Str> {
            namespace.clone().into_iter().chain([name.clone()]).chain(container_name).collect()
        };
        if self.is_node {
            let (cpu, memory) = parse_usage(item.at("usage"));
            return vec![UsageRow { names: names(None), cpu, memory }];
        }
        let containers = item.at("containers").items().iter().map(|container| {
            let (cpu, memory) = parse_usage(container.at("usage"));
            UsageRow { names: names(Some(container.at("name").text().into())), cpu, memory }
        });
        if self.containers {
            return containers.collect();
        }
        let (cpu, memory) =
            containers.fold((0, 0), |sum, row| (sum.0 + row.cpu, sum.1 + row.memory));
        vec![UsageRow { names: names(None), cpu, memory }]
    }

    fn pod_table(&self, rows: &[UsageRow]) -> Text {
        let mut writer = TabWriter::table();
        let mut line = |cells: Vec<String>| {
            writer.line(cells.into_iter().chain([String::new()]).map(Text::from).collect());
        };
        let namespace = self.all_namespaces.then_some("NAMESPACE");
        let pod = self.containers.then_some("POD");
        if self.show_headers {
            let headers = ["NAME", "CPU(cores)", "MEMORY(bytes)"];
            line(namespace.into_iter().chain(pod).chain(headers).map(str::to_owned).collect());
        }
        let numbers = |cpu: i64, memory: i64| [format!("{cpu}m"), format!("{}Mi", memory >> 20)];
        for row in rows {
            let names = row.names.iter().map(Str::to_string);
            line(names.chain(numbers(row.cpu, row.memory)).collect());
        }
        if self.sum {
            let padding = vec![String::new(); rows.first().map_or(1, |row| row.names.len())];
            let separator = || "_".repeat(8);
            line(padding.iter().cloned().chain([separator(), separator()]).collect());
            let total = rows.iter().fold((0, 0), |sum, row| (sum.0 + row.cpu, sum.1 + row.memory));
            line(padding.into_iter().chain(numbers(total.0, total.1)).collect());
        }
        writer.take()
    }

    fn node_table(&self, rows: &[UsageRow], nodes: &[Object]) -> Text {
        let mut writer = TabWriter::table();
        let mut line = |cells: Vec<String>| {
            writer.line(cells.into_iter().chain([String::new()]).map(Text::from).collect());
        };
        if self.show_headers {
            let headers = ["NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"];
            line(headers.map(str::to_owned).to_vec());
        }
        for UsageRow { names, cpu, memory } in rows {
            let node =
                nodes.iter().find(|node| names.first().is_some_and(|name| name == node.name()));
            let status = node.and_then(|node| node.get::<Node>()).map(|node| node.status.clone());
            let status = status.unwrap_or_default();
            let all = if self.show_capacity { &status.capacity } else { &status.allocatable };
            let amount = |name: &str| all.get(name).unwrap_or_default();
            let percent = |used: i64, all: i64| match all {
                0 => "<unknown>".to_owned(),
                all => format!("{}%", used.saturating_mul(100) / all),
            };
            line(vec![
                names.first().map(Str::to_string).unwrap_or_default(),
                format!("{cpu}m"),
                percent(*cpu, amount("cpu").milli_value()),
                format!("{}Mi", memory >> 20),
                percent(*memory, amount("memory").value()),
            ]);
        }
        writer.take()
    }
}
