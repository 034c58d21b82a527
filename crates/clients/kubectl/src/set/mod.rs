//! `kubectl set image`, `resources`, `serviceaccount` and `selector`: patch one part of a pod
//! template or Service.
//!
//! Models kubectl/pkg/cmd/set. Invariant: only `pod_spec_path` locates a workload's pod spec, and
//! an unchanged template is not sent (except by `set serviceaccount`).

pub mod env;
pub mod subject;

use super::change::{Change, Edit, EditResult};
use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagTables};
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::pairs;
use super::resources::{self, FindOptions};
use super::step::{CommandEnv, Ctx, Flow};
use super::task::Task;
use orrery_api::rpc::Patch;
use orrery_api::{Fields, Quantity, Resource, Str, Value, patch, quote};
use orrery_userland::glob;

pub const IMAGE: Subcommand = Subcommand {
    path: "set image",
    usage: "(-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... \
            CONTAINER_NAME_N=CONTAINER_IMAGE_N",
    about: "Change the images of a template",
    flags: &[
        COMMON_FLAGS[0],
        COMMON_FLAGS[1],
        COMMON_FLAGS[2],
        COMMON_FLAGS[3],
        COMMON_FLAGS[4],
        options::RECORD,
        &[ALL, options::LOCAL],
    ],
    required: &[],
    start: image,
};

pub const RESOURCES: Subcommand = Subcommand {
    path: "set resources",
    usage: "(-f FILENAME | TYPE NAME)  ([--limits=LIMITS & --requests=REQUESTS]",
    about: "Change the resource requests and limits of a template",
    flags: &[
        COMMON_FLAGS[0],
        COMMON_FLAGS[1],
        COMMON_FLAGS[2],
        COMMON_FLAGS[3],
        COMMON_FLAGS[4],
        options::RECORD,
        &[
            ALL,
            options::LOCAL,
            CONTAINERS,
            Flag::text("limits", "Resource limits, such as cpu=1,memory=1Gi."),
            Flag::text("requests", "Resource requests, such as cpu=1,memory=1Gi."),
        ],
    ],
    required: &[],
    start: start_resources,
};

pub const SERVICE_ACCOUNT: Subcommand = Subcommand {
    path: "set serviceaccount",
    usage: "(-f FILENAME | TYPE NAME) SERVICE_ACCOUNT",
    about: "Change the service account of a template",
    flags: FLAGS_WITHOUT_SELECTOR,
    required: &[],
    start: start_service_account,
};

pub const SELECTOR: Subcommand = Subcommand {
    path: "set selector",
    usage: "(-f FILENAME | TYPE NAME) EXPRESSIONS [--resource-version=version]",
    about: "Change the selector of a service",
    flags: &[
        options::FILES_RECURSIVE,
        FLAGS_WITHOUT_SELECTOR[1],
        FLAGS_WITHOUT_SELECTOR[2],
        FLAGS_WITHOUT_SELECTOR[3],
        FLAGS_WITHOUT_SELECTOR[4],
        &[
            ALL,
            options::LOCAL,
            Flag::text("resource-version", "Update only at this resource version."),
        ],
    ],
    required: &[],
    start: selector,
};

const COMMON_FLAGS: FlagTables = &[
    options::FILES,
    options::SELECTOR,
    options::DRY_RUN,
    &[options::field_manager("kubectl-set")],
    output::FLAGS,
];
const FLAGS_WITHOUT_SELECTOR: FlagTables = &[
    options::FILES,
    options::DRY_RUN,
    COMMON_FLAGS[3],
    output::FLAGS,
    options::RECORD,
    &[ALL, options::LOCAL],
];
const ALL: Flag = Flag::switch("all", "All objects of the type.");
const CONTAINERS: Flag =
    Flag::text("containers", "Which containers, by name or pattern.").short('c').default("*");

/// The edit that a `kubectl set` subcommand makes.
#[derive(Clone, Debug)]
pub enum SetEdit {
    /// Pairs of container name and image.
    Image(Vec<(Str, Str)>),
    /// Environment variable changes for the matching containers.
    Env(env::EnvEdit),
    /// A container name pattern, and the limits and requests to merge.
    Resources(Str, Value),
    /// The service account name.
    ServiceAccount(Str),
    /// A Service selector: the match labels, and the formatted match expressions, which Services
    /// reject.
    Selector(Value, Str),
    /// The subjects to add to a binding.
    Subjects(Vec<Value>),
}

fn start_edit(
    invocation: &Invocation,
    env: &CommandEnv,
    args: Vec<String>,
    edit: SetEdit,
) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let dry_run = DryRun::of(flags)?;
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    let cause = invocation.change_cause();
    let invocation = Invocation { args, ..invocation.clone() };
    let is_local = options::is_local(flags)?;
    let find_options = FindOptions { all: flags.is_on("all"), is_local, ..FindOptions::default() };
    let targets = resources::find(&invocation, env, find_options)?;
    Ok(Change::new(targets, Edit::Set(edit), format, dry_run)
        .locally(is_local)
        .caused_by(cause)
        .task())
}

fn image(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let (args, pairs) = pairs::split(&invocation.args, "image")?;
    if args.is_empty() && !options::has_file_input(&invocation.flags) {
        return Err(Error::plain(resources::NO_RESOURCES_MESSAGE));
    }
    let images = pairs::parse(&pairs, "image")?.set;
    start_edit(invocation, env, args, SetEdit::Image(images))
}

fn start_resources(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if invocation.args.is_empty() && !options::has_file_input(flags) {
        return Err(Error::plain(resources::NO_RESOURCES_MESSAGE));
    }
    let mut change = Fields::new();
    for (flag, field) in [("limits", "limits"), ("requests", "requests")] {
        if flags.is_given(flag) {
            change.insert(field, parse_resource_list(flags.text(flag))?);
        }
    }
    if change.is_empty() {
        return Err(Error::plain(
            "you must specify an update to requests or limits (in the form of \
             --requests/--limits)",
        ));
    }
    let containers = flags.text("containers").into();
    let edit = SetEdit::Resources(containers, change.into());
    start_edit(invocation, env, invocation.args.clone(), edit)
}

/// Parses a resource list such as `cpu=1,memory=1Gi`.
fn parse_resource_list(text: &str) -> Result<Value, Error> {
    let mut fields = Fields::new();
    for part in text.split(',') {
        let Some((name, amount)) = part.split_once('=') else {
            return Err(Error::plain(format!(
                "Invalid argument syntax {part}, expected <resource>=<value>"
            )));
        };
        Quantity::parse(amount).ok_or_else(|| {
            Error::plain(
                "quantities must match the regular expression \
                 '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
            )
        })?;
        fields.insert(name, amount.into());
    }
    Ok(fields.into())
}

fn start_service_account(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let Some((name, args)) = invocation.args.split_last() else {
        return Err(Error::plain("serviceaccount is required"));
    };
    start_edit(invocation, env, args.to_vec(), SetEdit::ServiceAccount(name.as_str().into()))
}

fn selector(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let Some((text, args)) = invocation.args.split_last() else {
        return Err(Error::plain("one selector is required"));
    };
    let selector = crate::label_selector::parse(text)?;
    let format = |it: &Value| {
        let values: Vec<&str> = it.at("values").items().iter().map(Value::text).collect();
        format!("{{{} {} [{}]}}", it.at("key").text(), it.at("operator").text(), values.join(" "))
    };
    let expressions: Vec<_> = selector.at("matchExpressions").items().iter().map(format).collect();
    let labels = selector.at("matchLabels").as_map().cloned().unwrap_or_default();
    let edit = SetEdit::Selector(labels.into(), expressions.join(" ").into());
    start_edit(invocation, env, args.to_vec(), edit)
}

impl SetEdit {
    /// Fetches the objects that the edit depends on.
    pub fn prepare(&mut self, ctx: &mut Ctx<'_>, namespace: &str) -> Flow<()> {
        match self {
            Self::Env(edit) => edit.prepare(ctx, namespace),
            _ => Ok(()),
        }
    }

    /// Computes the patch for one object.
    pub fn edit(&self, resource: Resource, before: &Value) -> Result<EditResult, Error> {
        match self {
            Self::Selector(map, expressions) => {
                return set_selector(resource, before, (map, expressions));
            }
            Self::Subjects(added) => return subject::edit(resource, before, added),
            _ => {}
        }
        let path = pod_spec_path(resource).ok_or_else(|| {
            let info = resource.info();
            Error::plain(format!(
                "{} the object is not a pod or does not have a pod template: *{}.{}",
                object_name(resource, before),
                info.version,
                info.kind
            ))
        })?;
        let mut after = before.clone();
        let spec = after.entry_path(path);
        let mut lines = Vec::new();
        let mut errors = Vec::new();
        let verb = match self {
            Self::Image(images) => {
                errors = set_images(spec, images);
                "image updated"
            }
            Self::Env(edit) => {
                lines = edit.edit(resource, before, spec)?;
                "env updated"
            }
            Self::Resources(pattern, change) => {
                let mut found = false;
                for container in matching_containers(spec, pattern) {
                    let resources = container.entry("resources");
                    *resources = patch::apply_merge(resources, change);
                    found = true;
                }
                if !found {
                    let text = format!("error: unable to find container named {pattern}");
                    return Err(Error::plain(text));
                }
                "resource requirements updated"
            }
            Self::ServiceAccount(name) => {
                *spec.entry("serviceAccountName") = name.clone().into();
                "serviceaccount updated"
            }
            Self::Selector(..) | Self::Subjects(_) => "",
        };
        let change = patch::two_way(resource, before, &after)
            .map_err(|error| Error::plain(error.to_string()))?;
        // `set serviceaccount` sends its patch even if nothing changed.
        let is_same = change.as_map().is_none_or(Fields::is_empty);
        if is_same && !matches!(self, Self::ServiceAccount(_)) {
            return Ok(EditResult { lines, errors, ..EditResult::default() });
        }
        let patch = Some(Patch::Strategic(change));
        Ok(EditResult { patch, verb: verb.to_owned(), lines, errors, ..EditResult::default() })
    }

    /// Returns the prefix for the server's error when the patch fails.
    pub fn error_prefix(&self) -> &'static str {
        match self {
            Self::Image(_) => "failed to patch image update to pod template: ",
            Self::Env(_) => "failed to patch env update to pod template: ",
            Self::Resources(..) => "failed to patch resources update to pod template ",
            Self::ServiceAccount(_) => "failed to patch ServiceAccountName ",
            Self::Subjects(_) => "failed to patch subjects to rolebinding: ",
            Self::Selector(..) => "",
        }
    }
}

/// Returns `plural/name`, as errors refer to an object.
fn object_name(resource: Resource, object: &Value) -> String {
    format!("{}/{}", resource.info().plural, object.at_path(&["metadata", "name"]).text())
}

fn set_selector(
    resource: Resource,
    before: &Value,
    (map, expressions): (&Value, &str),
) -> Result<EditResult, Error> {
    if resource != Resource::SERVICES {
        return Err(Error::plain("setting a selector is only supported for Services"));
    }
    if !expressions.is_empty() {
        let text = format!("match expression [{expressions}] not supported on this object");
        return Err(Error::plain(text));
    }
    let mut after = before.clone();
    *after.entry_path(&["spec", "selector"]) = map.clone();
    let patch = Some(Patch::Merge(patch::create_merge(before, &after)));
    Ok(EditResult { patch, verb: "selector updated".to_owned(), ..EditResult::default() })
}

/// Returns the path of the pod spec, or `None` if the kind has none.
fn pod_spec_path(resource: Resource) -> Option<&'static [&'static str]> {
    match resource.info().kind {
        "Pod" => Some(&["spec"]),
        "CronJob" => Some(&["spec", "jobTemplate", "spec", "template", "spec"]),
        "Deployment"
        | "ReplicaSet"
        | "ReplicationController"
        | "StatefulSet"
        | "DaemonSet"
        | "Job" => Some(&["spec", "template", "spec"]),
        _ => None,
    }
}

/// Sets the images of the named containers. Returns an error for each name that matches none.
fn set_images(spec: &mut Value, images: &[(Str, Str)]) -> Vec<Error> {
    let mut errors = Vec::new();
    for (name, image) in images {
        let mut found = false;
        for field in ["initContainers", "containers"] {
            if spec.at(field).is_null() {
                continue;
            }
            for container in spec.entry(field).make_list() {
                if name == "*" || container.at("name").text() == name {
                    *container.entry("image") = image.clone().into();
                    found = true;
                }
            }
        }
        if !found {
            let text = format!("error: unable to find container named {}", quote(name));
            errors.push(Error::plain(text));
        }
    }
    errors
}

/// Returns the containers whose names match a glob, init containers last.
fn matching_containers<'a>(
    spec: &'a mut Value,
    pattern: &'a str,
) -> impl Iterator<Item = &'a mut Value> {
    let mut regular = None;
    let mut init = None;
    for (field, value) in spec.make_map().iter_mut() {
        match (field.as_str(), value) {
            ("containers", value) => regular = Some(value.make_list()),
            ("initContainers", value) => init = Some(value.make_list()),
            _ => {}
        }
    }
    let containers = regular.into_iter().chain(init).flat_map(|list| list.iter_mut());
    containers.filter(move |container| glob::matches(pattern, container.at("name").text()))
}
