//! `kubectl api-resources`: lists the resources the API server serves.
//!
//! Models kubectl/pkg/cmd/apiresources/apiresources.go. Built-in resources are compiled into the
//! client; custom resources come from discovery.

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::{Flag, Kind};
use super::output::Format;
use super::script::{Env, Next};
use super::task::{Local, Task};
use orrery_api::discovery::{self, Entry};
use orrery_api::{Served, Str, Value};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;
use orrery_sim::SharedSort;

pub const COMMAND: Command = Command {
    path: "api-resources",
    usage: "[flags]",
    about: "Show the API resources the server supports",
    flags: &[&[
        Flag::text("api-group", "Only those of this group."),
        Flag::switch("cached", "Use cached discovery results."),
        Flag::text("categories", "Only those in these categories.").kind(Kind::List),
        Flag::switch("namespaced", "Only namespaced resources; if false, cluster-scoped ones.")
            .default("true"),
        Flag::switch("no-headers", "Do not print headers."),
        Flag::text("output", "Output format: wide, name, json, yaml or kyaml.").short('o'),
        Flag::switch("show-managed-fields", "Keep managedFields when printing yaml or json."),
        Flag::text("sort-by", "The order: name or kind."),
        Flag::text("verbs", "Only those that support all of these verbs.").kind(Kind::List),
    ]],
    required: &[],
    start,
};

/// The supported output formats.
const FORMATS: &str = "json,kyaml,name,wide,yaml";
/// The field order of Go's APIResource and APIResourceList.
const ORDER: &[&str] = &[
    "name",
    "singularName",
    "namespaced",
    "group",
    "version",
    "kind",
    "apiVersion",
    "groupVersion",
    "resources",
    "verbs",
    "shortNames",
    "categories",
];

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !invocation.args.is_empty() {
        return Err(invocation.unexpected_args());
    }
    let format = flags.text("output");
    let printed = match format {
        "" | "wide" | "name" => None,
        _ => Some(Format::of(flags, FORMATS)?),
    };
    let all_in =
        |wanted: &[String], known: &[String]| wanted.iter().all(|word| known.contains(word));
    if env.served.is_none() {
        return Err(env.unknown(Error::plain("API discovery has not run")));
    }
    let is_meant = |line: &Line| {
        let group = flags.text("api-group");
        // Only the newest version of a resource is listed.
        line.group_version != "autoscaling/v1"
            && (!flags.is_given("api-group") || group == line.group)
            && (!flags.is_given("namespaced") || flags.is_on("namespaced") == line.namespaced)
            && all_in(flags.list("verbs"), &line.verbs)
            && all_in(flags.list("categories"), &line.categories)
    };
    let mut resources = listed(env);
    resources.retain(is_meant);
    match flags.text("sort-by") {
        "" => resources.shared_sort_by_key(|r| (r.group.clone(), r.plural.clone())),
        "name" => resources.shared_sort_by_key(|r| r.plural.clone()),
        "kind" => resources.shared_sort_by_key(|r| r.kind.clone()),
        _ => return Err(Error::plain("--sort-by accepts only name or kind")),
    }
    if let Some(format) = printed {
        return Ok(Local::print(format.print_ordered(&list(&resources), ORDER)?, Next::Exit(0)));
    }
    if format == "name" {
        let names: String = resources.iter().map(|r| r.qualified.clone() + "\n").collect();
        return Ok(Local::print(names, Next::Exit(0)));
    }
    let mut writer = TabWriter::table();
    let wide = format == "wide";
    if !flags.is_on("no-headers") {
        let mut headings = vec!["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND"];
        headings.extend(wide.then_some(["VERBS", "CATEGORIES"]).into_iter().flatten());
        writer.line(headings.into_iter().map(Text::from).collect());
    }
    for line in resources {
        let mut cells = vec![
            Text::from(line.plural),
            line.short_names.join(",").into(),
            line.group_version.into(),
            line.namespaced.to_string().into(),
            line.kind.into(),
        ];
        if wide {
            cells.extend([Text::from(line.verbs.join(",")), line.categories.join(",").into()]);
        }
        writer.line(cells);
    }
    Ok(Local::print(writer.take(), Next::Exit(0)))
}

/// Builds an APIResourceList. Models the flat list of RunAPIResources.
fn list(resources: &[Line]) -> Value {
    let texts = |texts: &[String]| -> Value { texts.iter().map(|t| t.as_str().into()).collect() };
    let item = |line: &Line| {
        let version = line.group_version.rsplit('/').next().unwrap_or_default();
        let mut item = Value::map([
            ("kind", Value::from(line.kind.as_str())),
            ("name", line.plural.as_str().into()),
            ("namespaced", line.namespaced.into()),
            ("singularName", line.singular.as_str().into()),
            ("verbs", texts(&line.verbs)),
            ("version", version.into()),
        ]);
        let others = [("shortNames", &line.short_names), ("categories", &line.categories)];
        for (field, all) in others.into_iter().filter(|(_, all)| !all.is_empty()) {
            *item.entry(field) = texts(all);
        }
        if !line.group.is_empty() {
            *item.entry("group") = line.group.as_str().into();
        }
        item
    };
    Value::map([
        ("apiVersion", "v1".into()),
        ("groupVersion", "".into()),
        ("kind", "APIResourceList".into()),
        ("resources", resources.iter().map(item).collect()),
    ])
}

/// Returns all served resources; a custom resource appears only in its first version.
fn listed(env: &Env) -> Vec<Line> {
    let known = discovery::all();
    let mut lines: Vec<Line> =
        known.iter().map(Line::from).chain(env.custom().map(Line::from)).collect();
    let mut seen: Vec<String> = Vec::new();
    lines.retain(|line| {
        let is_first = !seen.contains(&line.qualified);
        seen.push(line.qualified.clone());
        is_first || !line.is_custom
    });
    lines
}

/// One row of the output.
struct Line {
    qualified: String,
    group: String,
    group_version: String,
    plural: String,
    singular: String,
    short_names: Vec<String>,
    namespaced: bool,
    kind: String,
    verbs: Vec<String>,
    categories: Vec<String>,
    is_custom: bool,
}

fn owned(texts: &[&str]) -> Vec<String> {
    texts.iter().map(|text| (*text).to_owned()).collect()
}

impl From<&Entry> for Line {
    fn from(entry: &Entry) -> Self {
        Self {
            qualified: entry.qualified(),
            group: entry.group.into(),
            group_version: entry.group_version(),
            plural: entry.plural.into(),
            singular: entry.singular.into(),
            short_names: owned(entry.short_names),
            namespaced: entry.namespaced,
            kind: entry.kind.into(),
            verbs: owned(entry.verbs),
            categories: owned(entry.categories),
            is_custom: false,
        }
    }
}

impl From<&Served> for Line {
    fn from(served: &Served) -> Self {
        let info = served.resource.info();
        let texts = |texts: &[Str]| texts.iter().map(|text| text.to_string()).collect();
        Self {
            qualified: served.resource.qualified(),
            group: info.group.into(),
            group_version: served.resource.api_version(),
            plural: info.plural.into(),
            singular: served.singular.to_string(),
            short_names: texts(&served.short_names),
            namespaced: info.namespaced,
            kind: info.kind.into(),
            verbs: owned(info.verbs),
            categories: texts(&served.categories),
            is_custom: true,
        }
    }
}
