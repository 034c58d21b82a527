//! `kubectl api-resources`: lists the resources the API server serves.
//!
//! Models kubectl/pkg/cmd/apiresources/apiresources.go. Built-in resources are compiled into the
//! client; custom resources come from discovery.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::output::Format;
use super::step::{CommandEnv, Next};
use super::task::{Local, Task};
use orrery_api::discovery::{self, Entry};
use orrery_api::{Served, Str, Value};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;
use orrery_sim::SharedSort;

pub const COMMAND: Subcommand = Subcommand {
    path: "api-resources",
    usage: "[flags]",
    about: "Show the API resources the server supports",
    flags: &[&[
        Flag::text("api-group", "Only those of this group."),
        Flag::switch("cached", "Use cached discovery results."),
        Flag::text("categories", "Only those in these categories.").kind(FlagKind::List),
        Flag::switch("namespaced", "Only namespaced resources; if false, cluster-scoped ones.")
            .default("true"),
        Flag::switch("no-headers", "Do not print headers."),
        Flag::text("output", "Output format: wide, name, json, yaml or kyaml.").short('o'),
        Flag::switch("show-managed-fields", "Keep managedFields when printing yaml or json."),
        Flag::text("sort-by", "The order: name or kind."),
        Flag::text("verbs", "Only those that support all of these verbs.").kind(FlagKind::List),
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

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !invocation.args.is_empty() {
        return Err(invocation.unexpected_args());
    }
    let format = flags.text("output");
    let structured_format = match format {
        "" | "wide" | "name" => None,
        _ => Some(Format::of(flags, FORMATS)?),
    };
    let all_in = |wanted: &[String], available: &[String]| {
        wanted.iter().all(|item| available.contains(item))
    };
    if env.discovered.is_none() {
        return Err(env.needs_discovery(Error::plain("API discovery has not run")));
    }
    let matches_filters = |resource: &ApiResource| {
        let group = flags.text("api-group");
        // Only the newest version of a resource is listed.
        resource.group_version != "autoscaling/v1"
            && (!flags.is_given("api-group") || group == resource.group)
            && (!flags.is_given("namespaced") || flags.is_on("namespaced") == resource.namespaced)
            && all_in(flags.list("verbs"), &resource.verbs)
            && all_in(flags.list("categories"), &resource.categories)
    };
    let mut resources = served_resources(env);
    resources.retain(matches_filters);
    match flags.text("sort-by") {
        "" => resources.shared_sort_by_key(|r| (r.group.clone(), r.plural.clone())),
        "name" => resources.shared_sort_by_key(|r| r.plural.clone()),
        "kind" => resources.shared_sort_by_key(|r| r.kind.clone()),
        _ => return Err(Error::plain("--sort-by accepts only name or kind")),
    }
    if let Some(format) = structured_format {
        return Ok(Local::print(
            format.print_ordered(&resource_list(&resources), ORDER)?,
            Next::Exit(0),
        ));
    }
    if format == "name" {
        let names: String = resources.iter().map(|r| r.qualified.clone() + "\n").collect();
        return Ok(Local::print(names, Next::Exit(0)));
    }
    let mut writer = TabWriter::table();
    let wide = format == "wide";
    if !flags.is_on("no-headers") {
        let mut headers = vec!["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND"];
        headers.extend(wide.then_some(["VERBS", "CATEGORIES"]).into_iter().flatten());
        writer.line(headers.into_iter().map(Text::from).collect());
    }
    for resource in resources {
        let mut cells = vec![
            Text::from(resource.plural),
            resource.short_names.join(",").into(),
            resource.group_version.into(),
            resource.namespaced.to_string().into(),
            resource.kind.into(),
        ];
        if wide {
            cells.extend([
                Text::from(resource.verbs.join(",")),
                resource.categories.join(",").into(),
            ]);
        }
        writer.line(cells);
    }
    Ok(Local::print(writer.take(), Next::Exit(0)))
}

/// Builds an APIResourceList. Models the flat list of RunAPIResources.
fn resource_list(resources: &[ApiResource]) -> Value {
    let texts = |texts: &[String]| -> Value { texts.iter().map(|t| t.as_str().into()).collect() };
    let item = |resource: &ApiResource| {
        let version = resource.group_version.rsplit('/').next().unwrap_or_default();
        let mut item = Value::map([
            ("kind", Value::from(resource.kind.as_str())),
            ("name", resource.plural.as_str().into()),
            ("namespaced", resource.namespaced.into()),
            ("singularName", resource.singular.as_str().into()),
            ("verbs", texts(&resource.verbs)),
            ("version", version.into()),
        ]);
        let others = [("shortNames", &resource.short_names), ("categories", &resource.categories)];
        for (field, all) in others.into_iter().filter(|(_, all)| !all.is_empty()) {
            *item.entry(field) = texts(all);
        }
        if !resource.group.is_empty() {
            *item.entry("group") = resource.group.as_str().into();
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
fn served_resources(env: &CommandEnv) -> Vec<ApiResource> {
    let builtin = discovery::all();
    let mut resources: Vec<ApiResource> = builtin
        .iter()
        .map(ApiResource::from)
        .chain(env.preferred_resources().map(ApiResource::from))
        .collect();
    let mut seen: Vec<String> = Vec::new();
    resources.retain(|resource| {
        let is_first = !seen.contains(&resource.qualified);
        seen.push(resource.qualified.clone());
        is_first || !resource.is_custom
    });
    resources
}

/// One row of the output.
struct ApiResource {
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

fn to_strings(texts: &[&str]) -> Vec<String> {
    texts.iter().map(|text| (*text).to_owned()).collect()
}

impl From<&Entry> for ApiResource {
    fn from(entry: &Entry) -> Self {
        Self {
            qualified: entry.qualified(),
            group: entry.group.into(),
            group_version: entry.group_version(),
            plural: entry.plural.into(),
            singular: entry.singular.into(),
            short_names: to_strings(entry.short_names),
            namespaced: entry.namespaced,
            kind: entry.kind.into(),
            verbs: to_strings(entry.verbs),
            categories: to_strings(entry.categories),
            is_custom: false,
        }
    }
}

impl From<&Served> for ApiResource {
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
            verbs: to_strings(info.verbs),
            categories: texts(&served.categories),
            is_custom: true,
        }
    }
}
