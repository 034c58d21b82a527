//! `kubectl cluster-info dump`: prints cluster state and container logs for debugging.
//!
//! Models kubectl/pkg/cmd/clusterinfo/clusterinfo_dump.go. Output always goes to stdout;
//! `--output-directory` is not simulated.

use std::collections::VecDeque;

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind};
use crate::options;
use crate::output::{self, Format};
use crate::step::{CommandEnv, Ctx, Flow, Next};
use crate::task::Task;
use orrery_api::rpc::Selection;
use orrery_api::{Connect, Key, LogOptions, Object, Resource, Str, Value};
use orrery_sim::declined;

pub const COMMAND: Subcommand = Subcommand {
    path: "cluster-info dump",
    usage: "[flags]",
    about: "Dump the state of the cluster for debugging",
    flags: &[
        options::ALL_NAMESPACES,
        output::FLAGS,
        &[
            Flag::text("namespaces", "The namespaces to dump.").kind(FlagKind::List),
            Flag::text("output-directory", "Where to write the files; not simulated."),
            Flag::text("pod-running-timeout", "How long to wait until a pod runs.")
                .kind(FlagKind::Duration)
                .default("20s"),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `kubectl cluster-info dump`.
#[derive(Clone, Debug)]
pub struct Dump {
    format: Format,
    pending: VecDeque<DumpSection>,
}

/// A pending section of the dump.
#[derive(Clone, Debug)]
enum DumpSection {
    /// A placeholder that expands to the sections of every namespace.
    AllNamespaces,
    /// All objects of a resource in a namespace.
    List(Resource, Str),
    /// The log of a pod's container.
    Log(Key, Str),
}

/// The resources dumped for each namespace.
const NAMESPACED_RESOURCES: [Resource; 7] = [
    Resource::EVENTS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::SERVICES,
    Resource::DAEMONSETS,
    Resource::DEPLOYMENTS,
    Resource::REPLICASETS,
    Resource::PODS,
];

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let mut output_flags = flags.clone();
    if flags.text("output").is_empty() {
        output_flags.put("output", "json".to_owned());
    }
    let format = Format::of(&output_flags, output::OPERATION_FORMATS)?;
    if !matches!(flags.text("output-directory"), "" | "-") {
        let text =
            declined!("--output-directory is not part of this simulation: leave it out and use >");
        return Err(Error::plain(text));
    }
    let mut pending = VecDeque::from([DumpSection::List(Resource::NODES, Str::default())]);
    let current_namespace = env.globals.namespace.clone();
    match flags.list("namespaces") {
        _ if flags.is_on("all-namespaces") => pending.push_back(DumpSection::AllNamespaces),
        [] => pending.extend(
            ["kube-system".into(), current_namespace].into_iter().flat_map(namespace_sections),
        ),
        namespaces => pending
            .extend(namespaces.iter().flat_map(|name| namespace_sections(name.as_str().into()))),
    }
    Ok(Task::from(Dump { format, pending }))
}

fn namespace_sections(namespace: Str) -> impl Iterator<Item = DumpSection> {
    NAMESPACED_RESOURCES
        .into_iter()
        .map(move |resource| DumpSection::List(resource, namespace.clone()))
}

impl Dump {
    /// Fetches and prints the next section.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        match self.pending.pop_front() {
            None => return Ok(Next::Exit(0)),
            Some(DumpSection::AllNamespaces) => {
                let (namespaces, _) = ctx.list(Selection::all(Resource::NAMESPACES))??;
                self.pending
                    .extend(namespaces.iter().flat_map(|it| namespace_sections(it.name().into())));
            }
            Some(DumpSection::List(resource, namespace)) => self.list(ctx, resource, namespace)?,
            Some(DumpSection::Log(pod, container)) => log(ctx, &pod, container)?,
        }
        Ok(Next::Again)
    }

    fn list(&mut self, ctx: &mut Ctx<'_>, resource: Resource, namespace: Str) -> Flow<()> {
        let (objects, revision) =
            ctx.list(Selection { namespace, ..Selection::all(resource) })??;
        let is_name_format = self.format == Format::Name;
        // Items of a typed Go list have no `apiVersion` or `kind`.
        let item = |object: &Object| {
            let mut value = object.to_value();
            value
                .make_map()
                .retain(|field, _| is_name_format || !matches!(field, "apiVersion" | "kind"));
            value
        };
        let list = Value::map([
            ("apiVersion", resource.api_version().into()),
            ("items", objects.iter().map(item).collect()),
            ("kind", format!("{}List", resource.info().kind).into()),
            ("metadata", Value::map([("resourceVersion", revision.to_string().into())])),
        ]);
        ctx.print(self.format.print_typed(&list)?);
        if resource == Resource::PODS {
            let pods: Vec<DumpSection> = objects.iter().flat_map(log_sections).collect();
            pods.into_iter().rev().for_each(|log| self.pending.push_front(log));
        }
        Ok(())
    }
}

/// Returns the log sections of a pod, init containers first.
fn log_sections(pod: &Object) -> Vec<DumpSection> {
    let value = pod.to_value();
    let lists = ["initContainers", "containers"];
    let all = lists.iter().flat_map(|list| value.at_path(&["spec", list]).items());
    all.map(|container| DumpSection::Log(pod.key(), container.at("name").text().into())).collect()
}

fn log(ctx: &mut Ctx<'_>, pod: &Key, container: Str) -> Flow<()> {
    let title = format!("logs for container {container} of pod {}/{}", pod.namespace(), pod.name());
    let options = LogOptions { container, ..LogOptions::default() };
    let text = match ctx.connect(pod, Connect::Log(options))? {
        Ok(response) => response.body.to_string(),
        Err(error) => format!("Request log error: {}\n", error.message().as_str()),
    };
    ctx.print(format!("==== START {title} ====\n{text}==== END {title} ====\n"));
    Ok(())
}
