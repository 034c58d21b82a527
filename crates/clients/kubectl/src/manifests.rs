//! `-f` and `-k`: finds and parses manifests, and resolves each object's resource and namespace.
//!
//! Models cli-runtime/pkg/resource visitor.go, mapper.go and kubectl's check of the fields that
//! every object needs. Validation of field values is left to the server.

use super::command::{self, ResolvedCommand};
use super::create::unstored;
use super::error::{Error, Unknown};
use super::flags::Flags;
use super::kustomize;
use super::step::CommandEnv;
use orrery_api::labels::Selector;
use orrery_api::rpc::{FieldValidation, Payload};
use orrery_api::{Codec, Key, Resource, Str, StrMap, Value, decode, quote};
use orrery_manifest as manifest;
use orrery_sim::{Printout, declined};
use orrery_userland::shell::expand_glob;

/// An object read from a file.
#[derive(Clone, PartialEq, Debug)]
pub struct Manifest {
    pub resource: Resource,
    /// The namespace and name. The name may be empty.
    pub key: Key,
    /// The object, with its namespace filled in.
    pub value: Value,
    /// The name of the file.
    pub source: Str,
}

/// An address of `-f`, with its text or the error to print.
pub type Download = (Str, Result<Str, Printout>);

/// Options for [`read`].
#[derive(Clone, Copy, Debug)]
pub struct ReadOptions<'a> {
    /// The field validation mode; `None` skips validation.
    pub validation: Option<FieldValidation>,
    /// If true, namespaces are neither defaulted nor checked.
    pub is_local: bool,
    /// The label selector that objects must match.
    pub selector: &'a Selector,
}

/// Builds the body of a create request, dropping any `resourceVersion`. Models Helper.Create of
/// cli-runtime/pkg/resource/helper.go.
pub fn create_body(mut object: Value) -> Payload {
    if !object.at_path(&["metadata", "resourceVersion"]).is_null() {
        object.entry("metadata").make_map().remove("resourceVersion");
    }
    Payload::Text(object)
}

/// Maximum nesting depth of lists.
const MAX_LIST_DEPTH: usize = 8;
const EXTENSIONS: [&str; 3] = [".json", ".yaml", ".yml"];

/// Reads the objects of `-f` or `-k` in order, with a result per object. Also returns whether the
/// input implies a single item. Fails only if the files themselves cannot be loaded.
pub fn read(
    flags: &Flags,
    env: &CommandEnv,
    read_options: ReadOptions<'_>,
) -> Result<(Vec<Result<Manifest, Error>>, bool), Error> {
    let dir = flags.text("kustomize");
    if !dir.is_empty() {
        return read_kustomization(dir, flags, env, read_options);
    }
    let mut sources = Vec::new();
    let mut errors = Vec::new();
    for name in flags.list("filename") {
        match expand_path(name, env, flags.is_on("recursive")) {
            Ok(found) => sources.extend(found),
            Err(error) => errors.push(error),
        }
    }
    if let Some(error) = Error::aggregate(errors) {
        return Err(error);
    }
    let single = sources.len() == 1 && sources.iter().all(|(name, _)| name != "STDIN");
    let mut objects = Vec::new();
    for (source, text) in &sources {
        read_text(source, text, env, read_options, &mut objects);
    }
    Ok((objects, single))
}

/// Returns whether a value of `-f` is an address rather than a path.
pub fn is_url(name: &str) -> bool {
    name.starts_with("http://") || name.starts_with("https://")
}

fn flags_of(args: &[String]) -> Option<Flags> {
    match command::find(args) {
        Ok(ResolvedCommand::Command(invocation)) => Some(invocation.flags),
        _ => None,
    }
}

/// Returns the values of `-f` in the arguments of kubectl.
pub fn names(args: &[String]) -> Vec<String> {
    flags_of(args).map(|flags| flags.list("filename").to_vec()).unwrap_or_default()
}

/// Returns the name and text of each file that `-f` selects and that can be read.
pub(super) fn texts(args: &[String], env: &CommandEnv) -> Vec<(Str, Str)> {
    let Some(flags) = flags_of(args) else { return Vec::new() };
    let expand = |name: &String| expand_path(name, env, flags.is_given("recursive")).ok();
    flags.list("filename").iter().filter_map(expand).flatten().collect()
}

/// Builds the kustomization in `dir` and reads its objects.
fn read_kustomization(
    dir: &str,
    flags: &Flags,
    env: &CommandEnv,
    read_options: ReadOptions<'_>,
) -> Result<(Vec<Result<Manifest, Error>>, bool), Error> {
    if !flags.list("filename").is_empty() {
        return Err(Error::plain("only one of -f or -k can be specified"));
    }
    if flags.is_on("recursive") {
        return Err(Error::plain("the -k flag can't be used with -f or -R"));
    }
    let text = kustomize::build(env, dir, false)?;
    let mut objects = Vec::new();
    read_text(dir, &text, env, read_options, &mut objects);
    Ok((objects, true))
}

/// Expands a file, directory or glob pattern into file names and contents. Models
/// ExpandPathsToFileVisitors.
fn expand_path(name: &str, env: &CommandEnv, is_recursive: bool) -> Result<Vec<(Str, Str)>, Error> {
    if name == "-" {
        let text = env.stdin.clone().unwrap_or_default();
        return Ok(vec![(Str::new_static("STDIN"), text)]);
    }
    if is_url(name) {
        return match env.downloads.iter().find(|(url, _)| url == name) {
            Some((url, Ok(text))) => Ok(vec![(url.clone(), text.clone())]),
            Some((_, Err(message))) => Err(Error::plain(message)),
            None => Err(Error::plain(declined!(
                "unable to read URL {}, the simulation has no internet",
                quote(name)
            ))),
        };
    }
    let names = match env.files.has(name) {
        true => vec![name.to_owned()],
        false => expand_glob(&env.files, &env.files.cwd, name)
            .map_err(|limit| Error::plain(limit.printout()))?,
    };
    if names.is_empty() {
        return Err(Error::plain(format!("the path {} does not exist", quote(name))));
    }
    let mut found = Vec::new();
    for name in names {
        if let Some(text) = env.files.get(&name) {
            found.push((name.into(), text.clone()));
            continue;
        }
        let start = name.strip_prefix("./").unwrap_or(&name).trim_end_matches('/');
        let start = if matches!(start, "" | ".") { String::new() } else { format!("{start}/") };
        let is_manifest = |path: &str| {
            (is_recursive || !path.contains('/'))
                && EXTENSIONS.iter().any(|extension| path.ends_with(extension))
        };
        let files =
            env.files.read_recursive(&name).into_iter().filter(|(path, _)| is_manifest(path));
        let before = found.len();
        found.extend(files.map(|(path, text)| (format!("{start}{path}").into(), text)));
        if found.len() == before {
            return Err(Error::plain(format!(
                "error reading [{name}]: recognized file extensions are [.json .yaml .yml]"
            )));
        }
    }
    Ok(found)
}

fn read_text(
    source: &str,
    text: &str,
    env: &CommandEnv,
    read_options: ReadOptions<'_>,
    objects: &mut Vec<Result<Manifest, Error>>,
) {
    let (mut documents, error) = manifest::read_lossy(text);
    // A link or an embed has one file for its manifests and their profiles. A hint says so.
    if !documents.iter().all(manifest::Document::is_profile) {
        documents.retain(|it| !it.is_profile());
    }
    for document in documents {
        read_document(source, &document.value, env, read_options, objects);
    }
    if let Some(error) = error {
        let text = format!("error parsing {source}: {}", error.message);
        objects.push(Err(Error::plain(text)));
    }
}

/// Reads the objects of one document, and resolves their namespaces.
pub(crate) fn read_document(
    source: &str,
    document: &Value,
    env: &CommandEnv,
    read_options: ReadOptions<'_>,
    objects: &mut Vec<Result<Manifest, Error>>,
) {
    let before = objects.len();
    read_object(document, (source, env), read_options, 0, objects);
    for object in &mut objects[before..] {
        if !read_options.is_local
            && let Ok(manifest) = object
            && let Err(error) = manifest.resolve_namespace(env)
        {
            *object = Err(error);
        }
    }
}

/// Reads one object, or the items of a list.
fn read_object(
    value: &Value,
    (source, env): (&str, &CommandEnv),
    read_options: ReadOptions<'_>,
    depth: usize,
    objects: &mut Vec<Result<Manifest, Error>>,
) {
    if let Err(error) = validate(value, source, read_options.validation) {
        return objects.push(Err(error));
    }
    let api_version = value.at("apiVersion").text();
    let kind = value.at("kind").text();
    if matches!(value.at("items"), Value::List(_)) && depth < MAX_LIST_DEPTH {
        for item in value.at("items").items() {
            let item = typed_item(item, api_version, kind);
            read_object(&item, (source, env), read_options, depth + 1, objects);
        }
        return;
    }
    let meta = value.at("metadata");
    let name = meta.at("name").text();
    let namespace = meta.at("namespace").text();
    // Without a server, nothing needs the real resource of a kind.
    let unmapped = || {
        let api = api_version.split_once('/').unwrap_or(("", api_version));
        Resource::custom(api, (kind, &(kind.to_lowercase() + "s")), true)
    };
    let resource = resource_of(api_version, kind, env);
    let Some(resource) = resource.or_else(|| read_options.is_local.then(unmapped)) else {
        let unknown = Unknown::Kind { api_version: api_version.into(), kind: kind.into() };
        if depth > 0 {
            let kind = quote(kind);
            let version = quote(api_version);
            return objects.push(Err(env.needs_discovery(unknown.error(format!(
                "unable to recognize no matches for kind {kind} in version {version}"
            )))));
        }
        let [name, namespace, source, kind, version] =
            [name, namespace, source, kind, api_version].map(quote);
        return objects.push(Err(env.needs_discovery(unknown.error(format!(
            "resource mapping not found for name: {name} namespace: {namespace} from {source}: no \
             matches for kind {kind} in version {version}\nensure CRDs are installed first"
        )))));
    };
    if read_options.selector.matches(&StrMap::load(meta.at("labels"))) {
        let key = Key::new(namespace, name);
        let value = value.clone();
        objects.push(Ok(Manifest { resource, key, value, source: source.into() }));
    }
}

/// Fills in a list item's missing `kind` and `apiVersion` from a typed list such as `PodList`.
/// Models UnstructuredList decoding, apis/meta/v1/unstructured/helpers.go decodeToList.
fn typed_item(item: &Value, api_version: &str, list: &str) -> Value {
    let mut item = item.clone();
    if let Some(kind) = list.strip_suffix("List").filter(|kind| !kind.is_empty())
        && item.at("kind").text().is_empty()
        && item.at("apiVersion").text().is_empty()
    {
        *item.entry("kind") = kind.into();
        *item.entry("apiVersion") = api_version.into();
    }
    item
}

/// Maps a kind to its resource. Built-in kinds also match in lowercase.
fn resource_of(api_version: &str, kind: &str, env: &CommandEnv) -> Option<Resource> {
    let exact = Resource::of_kind(api_version, kind);
    let is_match = |r: &Resource| r.info().kind == kind && r.api_version() == api_version;
    let exact =
        exact.or_else(|| env.custom_resources().map(|served| served.resource).find(is_match));
    exact
        .or_else(|| {
            let is_lowercase_match =
                |resource: &Resource| resource.info().kind.to_lowercase() == kind;
            Resource::all().find(|r| is_lowercase_match(r) && r.api_version() == api_version)
        })
        .or_else(|| unstored::resource_of(api_version, kind))
}

/// Checks that a value decodes as an object. Models ParamVerifyingSchema and the decoder that
/// follows it.
fn validate(value: &Value, source: &str, validation: Option<FieldValidation>) -> Result<(), Error> {
    let source = quote(source);
    if validation.is_some_and(|validation| validation != FieldValidation::Ignore) {
        let mut missing = Vec::new();
        for field in ["apiVersion", "kind"] {
            match value.at(field) {
                _ if value.as_map().is_none() => {}
                Value::Null => missing.push(format!("{field} not set")),
                Value::Str(_) => {}
                _ => missing.push(format!("{field} isn't string type")),
            }
        }
        if value.as_map().is_none() {
            missing.push("invalid object to validate".into());
        }
        if !missing.is_empty() {
            let details = match &missing[..] {
                [one] => one.clone(),
                many => format!("[{}]", many.join(", ")),
            };
            return Err(Error::plain(format!(
                "error validating {source}: error validating data: {details}; if you choose to \
                 ignore these errors, turn validation off with --validate=false"
            )));
        }
    }
    let other = match value {
        Value::Map(_) | Value::Null => None,
        Value::Str(_) => Some("string"),
        Value::List(_) => Some("array"),
        Value::Bool(_) => Some("bool"),
        _ => Some("number"),
    };
    if let Some(other) = other {
        return Err(Error::plain(format!(
            "unable to decode {source}: json: cannot unmarshal {other} into Go value of type \
             unstructured.detector"
        )));
    }
    if value.at("kind").text().is_empty() {
        let json = value.to_json();
        return Err(Error::plain(format!(
            "unable to decode {source}: Object 'Kind' is missing in '{json}'"
        )));
    }
    // The client decodes only the metadata, which is the same for every kind.
    let metadata = Value::map([("metadata", value.at("metadata").clone())]);
    match decode::examine(Resource::CONFIGMAPS.ty(), &metadata).error() {
        Some(error) => {
            let text = format!("unable to decode {source}: {}", error.text);
            Err(Error::plain(text))
        }
        None => Ok(()),
    }
}

impl Manifest {
    /// Defaults, checks or clears the object's namespace. Models SetNamespace, RequireNamespace and
    /// FilterNamespace.
    fn resolve_namespace(&mut self, env: &CommandEnv) -> Result<(), Error> {
        let globals = &env.globals;
        let object_namespace = self.key.namespace();
        if !self.resource.info().namespaced {
            if !object_namespace.is_empty() {
                self.value.entry("metadata").make_map().remove("namespace");
            }
            self.key = Key::new("", self.key.name());
            return Ok(());
        }
        if object_namespace.is_empty() {
            *self.value.entry_path(&["metadata", "namespace"]) = globals.namespace.clone().into();
            self.key = Key::new(&globals.namespace, self.key.name());
        } else if globals.namespace_given && object_namespace != globals.namespace {
            return Err(Error::plain(format!(
                "the namespace from the provided object {} does not match the namespace {}. You \
                 must pass '--namespace={object_namespace}' to perform this operation.",
                quote(object_namespace),
                quote(&globals.namespace),
            )));
        }
        Ok(())
    }

    /// Returns the key of `object`, which was created from this manifest. The server may have
    /// generated its name.
    pub fn key_of(&self, object: &Value) -> Key {
        match object.at_path(&["metadata", "name"]).text() {
            "" => self.key.clone(),
            name => Key::new(self.key.namespace(), name),
        }
    }

    /// Formats the resource, kind, name and namespace for error messages. Models resource.Info
    /// String.
    pub fn describe(&self) -> String {
        let info = self.resource.info();
        let version = self.resource.api_version();
        let group_version =
            if info.group.is_empty() { format!("/{}", info.version) } else { version };
        let plural = info.plural;
        let kind = info.kind;
        let name = quote(self.key.name());
        let namespace = quote(self.key.namespace());
        format!(
            "Resource: \"{group_version}, Resource={plural}\", GroupVersionKind: \
             \"{group_version}, Kind={kind}\"\nName: {name}, Namespace: {namespace}"
        )
    }
}
