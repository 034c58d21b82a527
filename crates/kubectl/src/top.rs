//! `kubectl top`: prints the CPU and memory usage of nodes and pods from metrics-server.
//!
//! Models kubectl/pkg/cmd/top.

use std::sync::Arc;

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::Flag;
use super::options;
use super::raw;
use super::script::{Ctx, Env, Flow, How, Next};
use super::task::Task;
use orrery_api::labels::Selector;
use orrery_api::rpc::{Answer, Call, Selection};
use orrery_api::types::Node;
use orrery_api::{HttpRequest, Object, Quantity, Resource, Str, Value};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;
use orrery_manifest as manifest;
use orrery_sim::SharedSort;

pub const NODE: Command = Command {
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

pub const POD: Command = Command {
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

const API: &str = "/apis/metrics.k8s.io/v1beta1";

/// The task of `kubectl top node` and `kubectl top pod`.
#[derive(Clone, Debug)]
pub struct Top {
    is_node: bool,
    name: Str,
    selector: Str,
    everywhere: bool,
    headed: bool,
    /// The sort column: `cpu`, `memory`, or empty to sort by name.
    sort: Str,
    /// If true, node percentages are relative to capacity instead of allocatable.
    of_capacity: bool,
    containers: bool,
    sum: bool,
}

/// A table row: the name columns, CPU in millicores and memory in bytes.
struct Row {
    names: Vec<Str>,
    cpu: i64,
    memory: i64,
}

fn start(invocation: &Invocation, _: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let is_node = invocation.command.path == NODE.path;
    let (kind, selector) = if is_node { ("node", "--selector") } else { ("pod", "selector") };
    if invocation.args.len() > 1 {
        return Err(invocation.usage(format!("{kind} [NAME | -l label]")));
    }
    if !invocation.args.is_empty() && !flags.text("selector").is_empty() {
        return Err(Error::plain(format!("only one of NAME or {selector} can be provided")));
    }
    let sort = flags.text("sort-by");
    if !matches!(sort, "" | "cpu" | "memory") {
        return Err(Error::plain("--sort-by accepts only cpu or memory"));
    }
    let is_on = |name: &str, of_node: bool| of_node == is_node && flags.is_on(name);
    Ok(Task::from(Top {
        is_node,
        name: invocation.args.first().map(|name| Str::from(name.as_str())).unwrap_or_default(),
        selector: flags.text("selector").into(),
        everywhere: is_on("all-namespaces", false),
        headed: !flags.is_on("no-headers"),
        sort: sort.into(),
        of_capacity: is_on("show-capacity", true),
        containers: is_on("containers", false),
        sum: is_on("sum", false),
    }))
}

/// Parses a usage map into millicores and bytes.
fn amounts(usage: &Value) -> (i64, i64) {
    let amount = |name: &str| Quantity::parse(usage.at(name).text()).unwrap_or_default();
    (amount("cpu").milli_value(), amount("memory").value())
}

impl Top {
    /// Fetches and prints the metrics.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let namespace = ctx.env().globals.namespace.clone();
        let mut path = match (self.is_node, self.everywhere) {
            (true, _) => format!("{API}/nodes"),
            (false, true) => format!("{API}/pods"),
            (false, false) => format!("{API}/namespaces/{namespace}/pods"),
        };
        if !self.name.is_empty() {
            path = format!("{path}/{}", self.name);
        }
        if !self.selector.is_empty() {
            path = format!("{path}?labelSelector={}", self.selector);
        }
        let call = Call::Http(Arc::new(HttpRequest::get(&path)));
        let answer = match ctx.ask(call, How::default())?? {
            Answer::Http(answer) => answer,
            _ => return Err(Error::plain("unexpected response from the server").into()),
        };
        let found = manifest::parse_json(&answer.body).unwrap_or_default();
        if answer.code == 503 || answer.code == 404 && found.at("kind").text() != "Status" {
            return Err(Error::plain("Metrics API not available").into());
        }
        if answer.code >= 400 {
            return Err(raw::refusal(&answer).into());
        }
        let items = match found.at("items") {
            Value::Null => vec![found],
            items => items.items().to_vec(),
        };
        if items.is_empty() {
            return self.nothing(ctx, &namespace);
        }
        let mut rows: Vec<Row> = items.iter().flat_map(|item| self.rows(item)).collect();
        match self.sort.as_str() {
            "cpu" => rows.shared_sort_by(|a, b| (b.cpu, &a.names).cmp(&(a.cpu, &b.names))),
            "memory" => rows.shared_sort_by(|a, b| (b.memory, &a.names).cmp(&(a.memory, &b.names))),
            _ => rows.shared_sort_by(|a, b| a.names.cmp(&b.names)),
        }
        let text = match self.is_node {
            true => {
                let (nodes, _) = ctx.list(Selection::all(Resource::NODES))??;
                self.nodes(&rows, &nodes.iter().cloned().collect::<Vec<_>>())
            }
            false => self.pods(&rows),
        };
        ctx.print(text);
        Ok(Next::Exit(0))
    }

    /// Reports an empty metrics list. Models verifyEmptyMetrics.
    fn nothing(&self, ctx: &mut Ctx<'_>, namespace: &Str) -> Flow<Next> {
        if self.is_node {
            return Err(Error::plain("metrics not available yet").into());
        }
        let selection = Selection {
            namespace: if self.everywhere { Str::default() } else { namespace.clone() },
            labels: Selector::parse(&self.selector).unwrap_or_default(),
            ..Selection::all(Resource::PODS)
        };
        let (pods, _) = ctx.list(selection)??;
        if !pods.is_empty() {
            return Err(Error::plain("metrics not available yet").into());
        }
        ctx.complain(match self.everywhere {
            true => "No resources found".to_owned(),
            false => format!("No resources found in {namespace} namespace."),
        });
        Ok(Next::Exit(0))
    }

    fn rows(&self, item: &Value) -> Vec<Row> {
        let meta = item.at("metadata");
        let name = Str::from(meta.at("name").text());
        let namespace = self.everywhere.then(|| Str::from(meta.at("namespace").text()));
        let names = |more: Option<Str>| -> Vec<Str> {
            namespace.clone().into_iter().chain([name.clone()]).chain(more).collect()
        };
        if self.is_node {
            let (cpu, memory) = amounts(item.at("usage"));
            return vec![Row { names: names(None), cpu, memory }];
        }
        let containers = item.at("containers").items().iter().map(|container| {
            let (cpu, memory) = amounts(container.at("usage"));
            Row { names: names(Some(container.at("name").text().into())), cpu, memory }
        });
        if self.containers {
            return containers.collect();
        }
        let (cpu, memory) =
            containers.fold((0, 0), |sum, row| (sum.0 + row.cpu, sum.1 + row.memory));
        vec![Row { names: names(None), cpu, memory }]
    }

    fn pods(&self, rows: &[Row]) -> Text {
        let mut writer = TabWriter::table();
        let mut line = |cells: Vec<String>| {
            writer.line(cells.into_iter().chain([String::new()]).map(Text::from).collect());
        };
        let namespace = self.everywhere.then_some("NAMESPACE");
        let pod = self.containers.then_some("POD");
        if self.headed {
            let headings = ["NAME", "CPU(cores)", "MEMORY(bytes)"];
            line(namespace.into_iter().chain(pod).chain(headings).map(str::to_owned).collect());
        }
        let numbers = |cpu: i64, memory: i64| [format!("{cpu}m"), format!("{}Mi", memory >> 20)];
        for row in rows {
            let names = row.names.iter().map(Str::to_string);
            line(names.chain(numbers(row.cpu, row.memory)).collect());
        }
        if self.sum {
            let before = vec![String::new(); rows.first().map_or(1, |row| row.names.len())];
            let rule = || "_".repeat(8);
            line(before.iter().cloned().chain([rule(), rule()]).collect());
            let total = rows.iter().fold((0, 0), |sum, row| (sum.0 + row.cpu, sum.1 + row.memory));
            line(before.into_iter().chain(numbers(total.0, total.1)).collect());
        }
        writer.take()
    }

    fn nodes(&self, rows: &[Row], nodes: &[Object]) -> Text {
        let mut writer = TabWriter::table();
        let mut line = |cells: Vec<String>| {
            writer.line(cells.into_iter().chain([String::new()]).map(Text::from).collect());
        };
        if self.headed {
            let headings = ["NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"];
            line(headings.map(str::to_owned).to_vec());
        }
        for Row { names, cpu, memory } in rows {
            let node =
                nodes.iter().find(|node| names.first().is_some_and(|name| name == node.name()));
            let status = node.and_then(|node| node.get::<Node>()).map(|node| node.status.clone());
            let status = status.unwrap_or_default();
            let all = if self.of_capacity { &status.capacity } else { &status.allocatable };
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
