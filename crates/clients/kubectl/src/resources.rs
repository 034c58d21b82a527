//! The resource builder: resolves a command's targets by type and name, by type and selector, or
//! from files.
//!
//! Models cli-runtime/pkg/resource/builder.go, including its errors.

use super::command::Invocation;
use super::error::Error;
use super::manifests::{self, Manifest, ReadOptions};
use super::options;
use super::step::{CommandEnv, Ctx, Flow};
use orrery_api::labels::{FieldSelector, Selector};
use orrery_api::rpc::{FieldValidation, Selection};
use orrery_api::{Collection, Key, List, Reason, Resource, Status, Str, quote};

/// Object references, as resource and key.
pub type Keys = Vec<(Resource, Key)>;

/// Options for [`find`].
#[derive(Clone, Copy, Debug, Default)]
pub struct FindOptions {
    /// If true, a type without names selects all objects of that type.
    pub type_means_all: bool,
    /// True if `--all` was given.
    pub all: bool,
    /// The validation mode for files; `None` skips validation.
    pub validation: Option<FieldValidation>,
    /// If true, only files are accepted and their namespaces are left unchanged.
    pub is_local: bool,
    /// If true, `--selector` does not filter targets, as in `kubectl expose`.
    pub ignore_selector: bool,
}

/// An object or set of objects that a command operates on.
#[derive(Clone, PartialEq, Debug)]
pub enum Target {
    /// An object read from a file.
    File(Manifest),
    /// An object named on the command line.
    Named(Resource, Key),
    /// All objects that match a selection.
    Selected(Selection),
}

/// The resolved targets of a command.
#[derive(Clone, Debug)]
pub struct Targets {
    /// The targets in order, with an error for each one that could not be resolved.
    pub list: List<Result<Target, Error>>,
    /// True if the input implies one object, which is then printed without a `List` wrapper.
    pub single: bool,
    /// The unparsed label and field selectors, for error messages.
    pub raw_selectors: (Str, Str),
}

/// The error message for a command without targets.
pub const NO_RESOURCES_MESSAGE: &str =
    "You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'";

const LOCAL_NEEDS_FILES_MESSAGE: &str =
    "you must specify resources by --filename when --local is set.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'";

/// Resolves a command's targets without contacting the server.
pub fn find(
    invocation: &Invocation,
    env: &CommandEnv,
    find_options: FindOptions,
) -> Result<Targets, Error> {
    let flags = &invocation.flags;
    let labels = if find_options.ignore_selector { "" } else { flags.text("selector") };
    let fields = flags.text("field-selector");
    let has_selector = !labels.is_empty() || !fields.is_empty();
    if find_options.all && has_selector {
        let text = "setting 'all' parameter but found a non empty selector. ";
        return Err(Error::plain(text));
    }
    let args = parse_args(&invocation.args, env)?;
    let raw_selectors = (Str::from(labels), Str::from(fields));
    let list = |list: Vec<Result<Target, Error>>, single| {
        Ok(Targets { list: list.into(), single, raw_selectors: raw_selectors.clone() })
    };
    if options::has_file_input(flags) {
        args.ensure_empty(find_options.is_local)?;
        let (targets, single) = file_targets(invocation, env, labels, &find_options)?;
        return list(targets, single);
    }
    if find_options.is_local {
        return Err(Error::plain(LOCAL_NEEDS_FILES_MESSAGE));
    }
    let all_namespaces = flags.is_on("all-namespaces");
    let namespace = if all_namespaces { Str::default() } else { env.globals.namespace.clone() };
    let selects_all =
        find_options.all || matches!(&args, ResourceArgs::Types(_) if find_options.type_means_all);
    match args {
        ResourceArgs::Types(types) if has_selector || selects_all => {
            let resources = distinct_resources(env, &types)?;
            let targets = select(&resources, &namespace, &raw_selectors);
            list(targets, false)
        }
        ResourceArgs::None if has_selector || find_options.all => {
            Err(Error::plain("at least one resource must be specified to use a selector"))
        }
        ResourceArgs::Tuples(_) if has_selector || find_options.all => Err(Error::plain(
            "selectors and the all flag cannot be used when passing resource/name arguments",
        )),
        ResourceArgs::Names(..) if has_selector || find_options.all => {
            Err(Error::plain("name cannot be provided when a selector is specified"))
        }
        ResourceArgs::Tuples(tuples) => {
            let single = tuples.len() == 1;
            let named = |(kind, name): &(String, String)| {
                target(env, (kind, name), &namespace, all_namespaces)
            };
            let targets = tuples.iter().map(named).collect::<Result<Vec<_>, _>>()?;
            list(targets.into_iter().map(Ok).collect(), single)
        }
        ResourceArgs::Names(kind, names) => {
            let single = names.len() == 1;
            let named = |name: &String| target(env, (&kind, name), &namespace, all_namespaces);
            let targets = names.iter().map(named).collect::<Result<Vec<_>, _>>()?;
            list(targets.into_iter().map(Ok).collect(), single)
        }
        ResourceArgs::Types(types) => {
            distinct_resources(env, &types)?;
            Err(Error::plain("resource(s) were provided, but no name was specified"))
        }
        ResourceArgs::None => Err(Error::plain(NO_RESOURCES_MESSAGE)),
    }
}

/// Reads the command's file input, filtered by the selector `labels`. Also returns whether it is a
/// single object.
fn file_targets(
    invocation: &Invocation,
    env: &CommandEnv,
    labels: &str,
    find_options: &FindOptions,
) -> Result<(Vec<Result<Target, Error>>, bool), Error> {
    let selector = Selector::parse(labels).map_err(|error| {
        let labels = quote(labels);
        Error::plain(format!("the provided selector {labels} is not valid: {error}"))
    })?;
    let validation = find_options.validation;
    let is_local = find_options.is_local;
    let reading = ReadOptions { validation, is_local, selector: &selector };
    let (objects, single) = manifests::read(&invocation.flags, env, reading)?;
    require_discovery(&objects)?;
    Ok((objects.into_iter().map(file_target).collect(), single))
}

/// Converts a manifest, or the error from reading it, into a target.
fn file_target(object: Result<Manifest, Error>) -> Result<Target, Error> {
    object.map(Target::File).map_err(|error| Error::Manifest(Box::new(error)))
}

/// Fails early on an unknown kind, so that discovery runs before the kind is reported as missing.
fn require_discovery(objects: &[Result<Manifest, Error>]) -> Result<(), Error> {
    let mut errors = objects.iter().filter_map(|object| object.as_ref().err());
    match errors.find(|error| matches!(error, Error::NeedsDiscovery(_))) {
        Some(unknown) => Err(unknown.clone()),
        None => Ok(()),
    }
}

/// Parsed resource arguments.
#[derive(Clone, PartialEq, Eq, Debug)]
enum ResourceArgs {
    None,
    /// `pods,services`.
    Types(Vec<String>),
    /// `pod a b`.
    Names(String, Vec<String>),
    /// `pod/a service/b`.
    Tuples(Vec<(String, String)>),
}

impl ResourceArgs {
    fn ensure_empty(&self, is_local: bool) -> Result<(), Error> {
        match self {
            Self::None => Ok(()),
            _ if is_local => Err(Error::plain(LOCAL_NEEDS_FILES_MESSAGE)),
            Self::Types(_) | Self::Names(..) => Err(Error::plain(
                "when paths, URLs, or stdin is provided as input, you may not specify resource \
                 arguments as well",
            )),
            Self::Tuples(_) => Err(Error::plain(
                "resource/name arguments cannot be provided when a path is specified",
            )),
        }
    }
}

/// Parses resource arguments. Models ResourceTypeOrNameArgs.
fn parse_args(args: &[String], env: &CommandEnv) -> Result<ResourceArgs, Error> {
    let Some(first) = args.first() else { return Ok(ResourceArgs::None) };
    let types = split_unique(first);
    let several = types.len() > 1 && args.len() > 1;
    let args: Vec<String> = if several {
        let names = &args[1..];
        types.iter().flat_map(|kind| names.iter().map(move |n| format!("{kind}/{n}"))).collect()
    } else {
        args.to_vec()
    };
    let slashes = args.iter().filter(|arg| arg.contains('/')).count();
    if slashes == args.len() {
        return Ok(ResourceArgs::Tuples(
            args.iter().map(|arg| tuple(arg)).collect::<Result<_, _>>()?,
        ));
    }
    if slashes > 0 {
        return Err(Error::plain(
            "there is no need to specify a resource type as a separate argument when passing \
             arguments in resource/name form (e.g. 'kubectl get resource/<resource_name>' instead \
             of 'kubectl get resource resource/<resource_name>'",
        ));
    }
    if args.len() == 1 {
        let mut all = Vec::new();
        for kind in &types {
            all.extend(expand_category(env, kind)?);
        }
        return Ok(ResourceArgs::Types(all));
    }
    if expand_category(env, &args[0])?.len() > 1 {
        return Err(Error::plain("you must specify only one resource"));
    }
    Ok(ResourceArgs::Names(args[0].clone(), args[1..].to_vec()))
}

/// Resolves a single `kind/name` argument.
pub fn resolve_one(env: &CommandEnv, text: &str) -> Result<(Resource, Key), Error> {
    if !text.contains('/') {
        env.resource(text)?;
        return Err(Error::plain("resource(s) were provided, but no name was specified"));
    }
    let (kind, name) = tuple(text)?;
    Ok((env.resource(&kind)?, Key::new(&env.globals.namespace, &name)))
}

fn tuple(arg: &str) -> Result<(String, String), Error> {
    let parts: Vec<_> = arg.split('/').collect();
    match parts[..] {
        [kind, name] if !kind.is_empty() && !name.is_empty() && !kind.contains(',') => {
            Ok((kind.to_owned(), name.to_owned()))
        }
        [_, _] => Err(Error::plain(
            "arguments in resource/name form must have a single resource and name",
        )),
        _ => Err(Error::plain("arguments in resource/name form may not have more than one slash")),
    }
}

/// Splits at commas and removes duplicates.
fn split_unique(arg: &str) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    for part in arg.split(',') {
        if !parts.iter().any(|other| other == part) {
            parts.push(part.to_owned());
        }
    }
    parts
}

/// Expands a category such as `all` into its resources. Any other name is returned unchanged.
fn expand_category(env: &CommandEnv, name: &str) -> Result<Vec<String>, Error> {
    let in_category = |resource: &Resource| resource.info().categories.contains(&name);
    let mut members: Vec<_> =
        Resource::all().filter(in_category).map(|resource| resource.qualified()).collect();
    if !members.is_empty() && env.discovered.is_none() {
        return Err(env.needs_discovery(Error::no_resource(name)));
    }
    let custom =
        env.preferred_resources().filter(|s| s.categories.iter().any(|category| category == name));
    for served in custom.map(|served| served.resource.qualified()) {
        if !members.contains(&served) {
            members.push(served);
        }
    }
    Ok(if members.is_empty() { vec![name.to_owned()] } else { members })
}

/// Looks up a built-in resource by a user-supplied name.
pub fn resource(name: &str) -> Result<Resource, Error> {
    Resource::named(name).ok_or_else(|| Error::no_resource(name))
}

fn distinct_resources(env: &CommandEnv, names: &[String]) -> Result<Vec<Resource>, Error> {
    let mut resources: Vec<Resource> = Vec::new();
    for name in names {
        let resource = env.resource(name)?;
        if !resources.contains(&resource) {
            resources.push(resource);
        }
    }
    Ok(resources)
}

fn target(
    env: &CommandEnv,
    (kind, name): (&str, &str),
    namespace: &str,
    all_namespaces: bool,
) -> Result<Target, Error> {
    let resource = env.resource(kind)?;
    if name.is_empty() {
        return Err(Error::plain("resource name may not be empty"));
    }
    if !resource.info().namespaced {
        return Ok(Target::Named(resource, Key::new("", name)));
    }
    if all_namespaces {
        return Err(Error::plain("a resource cannot be retrieved by name across all namespaces"));
    }
    Ok(Target::Named(resource, Key::new(namespace, name)))
}

/// Returns one selection per resource. An invalid selector yields the server's error, once per
/// resource.
fn select(
    resources: &[Resource],
    namespace: &str,
    raw_selectors: &(Str, Str),
) -> Vec<Result<Target, Error>> {
    let labels = Selector::parse(&raw_selectors.0);
    let fields = field_selector(&raw_selectors.1);
    let to_target = |resource: &Resource| match (&labels, &fields) {
        (Ok(labels), Ok(fields)) => {
            let namespaced = resource.info().namespaced;
            Ok(Target::Selected(Selection {
                namespace: if namespaced { namespace.into() } else { Str::default() },
                labels: labels.clone(),
                fields: fields.clone(),
                ..Selection::all(*resource)
            }))
        }
        (Err(error), _) | (_, Err(error)) => {
            let status = Status::bad_request(error.as_str());
            Err(enhance_list_error(status.into(), *resource, raw_selectors))
        }
    };
    resources.iter().map(to_target).collect()
}

fn field_selector(text: &str) -> Result<FieldSelector, String> {
    FieldSelector::parse(text)
        .map_err(|term| format!("invalid selector: '{text}'; can't understand '{term}'"))
}

/// Adds the resource and selectors to a BadRequest or NotFound list error. Models EnhanceListError.
pub fn enhance_list_error(error: Error, resource: Resource, raw_selectors: &(Str, Str)) -> Error {
    let Error::Api(mut status) = error else { return error };
    if !matches!(status.reason, Reason::BadRequest | Reason::NotFound) {
        return Error::Api(status);
    }
    let info = resource.info();
    let group_version = match info.group {
        "" => format!("/{}", info.version),
        _ => resource.api_version(),
    };
    let gvr = quote(&format!("{group_version}, Resource={}", info.plural));
    let message = &status.message;
    let labels = quote(&raw_selectors.0);
    let fields = quote(&raw_selectors.1);
    status.message = if raw_selectors.0.is_empty() && raw_selectors.1.is_empty() {
        format!("Unable to list {gvr}: {message}").into()
    } else {
        format!(
            "Unable to find {gvr} that match label selector {labels}, field selector {fields}: \
             {message}"
        )
        .into()
    };
    Error::Api(status)
}

impl Target {
    /// Returns the resource of a target that was resolved.
    pub fn resource(target: &Result<Self, Error>) -> Option<Resource> {
        target.as_ref().ok().map(Self::of)
    }

    /// Returns the target's resource.
    pub fn of(&self) -> Resource {
        match self {
            Self::File(manifest) => manifest.resource,
            Self::Named(resource, _) => *resource,
            Self::Selected(selection) => selection.resource,
        }
    }
}

impl Targets {
    /// Returns the objects of `target` in reverse order, ready to be popped.
    pub fn keys(&self, ctx: &mut Ctx<'_>, target: &Target) -> Flow<Result<Keys, Error>> {
        Ok(match target {
            Target::File(manifest) => Ok(vec![(manifest.resource, manifest.key.clone())]),
            Target::Named(resource, key) => Ok(vec![(*resource, key.clone())]),
            Target::Selected(selection) => self.list(ctx, selection)?.map(|(objects, _)| {
                objects.iter().rev().map(|object| (selection.resource, object.key())).collect()
            }),
        })
    }

    /// Lists the objects that match `selection`.
    pub fn list(
        &self,
        ctx: &mut Ctx<'_>,
        selection: &Selection,
    ) -> Flow<Result<(Collection, u64), Error>> {
        let response = ctx.list(selection.clone())?;
        Ok(response
            .map_err(|error| enhance_list_error(error, selection.resource, &self.raw_selectors)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn env() -> CommandEnv {
        CommandEnv {
            files: Default::default(),
            stdin: None,
            downloads: Vec::new(),
            config: Default::default(),
            config_files: Default::default(),
            search_path: Str::default(),
            globals: Default::default(),
            field_manager: Str::default(),
            curl_fetch: None,
            ports_in_use: Vec::new(),
            discovered: Some(List::default()),
            warning: Default::default(),
        }
    }

    #[track_caller]
    fn check(line: &str, expected: Result<ResourceArgs, &str>) {
        let args: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
        let found = parse_args(&args, &env()).map_err(|error| error.message().into_string());
        assert_eq!(
            found.as_ref().map_err(String::as_str),
            expected.as_ref().map_err(|e| *e),
            "{line}"
        );
    }

    fn strings(args: &[&str]) -> Vec<String> {
        args.iter().map(|arg| arg.to_string()).collect()
    }

    #[test]
    fn parses_types_names_and_tuples() {
        check("", Ok(ResourceArgs::None));
        check("pods,svc,pods", Ok(ResourceArgs::Types(strings(&["pods", "svc"]))));
        check("pod a b", Ok(ResourceArgs::Names("pod".into(), strings(&["a", "b"]))));
        let tuple = |kind: &str, name: &str| (kind.to_owned(), name.to_owned());
        check("pod/a svc/b", Ok(ResourceArgs::Tuples(vec![tuple("pod", "a"), tuple("svc", "b")])));
        check("pod,svc a", Ok(ResourceArgs::Tuples(vec![tuple("pod", "a"), tuple("svc", "a")])));
        check("pod/", Err("arguments in resource/name form must have a single resource and name"));
        check("a/b/c", Err("arguments in resource/name form may not have more than one slash"));
        let Ok(ResourceArgs::Types(all)) = parse_args(&strings(&["all"]), &env()) else {
            panic!("types")
        };
        assert!(all.starts_with(&strings(&["pods"])) && all.contains(&"deployments.apps".into()));
    }
}
