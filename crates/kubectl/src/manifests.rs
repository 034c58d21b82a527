//! `-f` and `-k`: finds and parses manifests, and resolves each object's resource and namespace.
//!
//! Models cli-runtime/pkg/resource visitor.go, mapper.go and kubectl's check of the fields that
//! every object needs. Validation of field values is left to the server.

use super::error::Error;
use super::flags::Flags;
use super::kustomize;
use super::script::Env;
use orrery_api::labels::Selector;
use orrery_api::rpc::{FieldValidation, Payload};
use orrery_api::{Codec, Key, Resource, Str, StrMap, Value, decode, quote};
use orrery_manifest as manifest;
use orrery_programs::shell::matching;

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

/// Options for [`read`].
#[derive(Clone, Copy, Debug)]
pub struct Reading<'a> {
    /// The field validation mode; `None` skips validation.
    pub validation: Option<FieldValidation>,
    /// If true, namespaces are neither defaulted nor checked.
    pub is_local: bool,
    /// The label selector that objects must match.
    pub selector: &'a Selector,
}

/// Builds the body of a create request, dropping any `resourceVersion`. Models Helper.Create of
/// cli-runtime/pkg/resource/helper.go.
pub fn unborn(mut object: Value) -> Payload {
    if !object.at_path(&["metadata", "resourceVersion"]).is_null() {
        object.entry("metadata").make_map().remove("resourceVersion");
    }
    Payload::Text(object)
}

/// Maximum nesting depth of lists.
const NESTED_MAX: usize = 8;
const EXTENSIONS: [&str; 3] = [".json", ".yaml", ".yml"];

/// Reads the objects of `-f` or `-k` in order, with a result per object. Also returns whether the
/// input implies a single item. Fails only if the files themselves cannot be loaded.
pub fn read(
    flags: &Flags,
    env: &Env,
    reading: Reading<'_>,
) -> Result<(Vec<Result<Manifest, Error>>, bool), Error> {
    let folder = flags.text("kustomize");
    if !folder.is_empty() {
        return read_kustomization(folder, flags, env, reading);
    }
    let (mut sources, mut errors) = (Vec::new(), Vec::new());
    for name in flags.list("filename") {
        match find(name, env, flags.is_on("recursive")) {
            Ok(found) => sources.extend(found),
            Err(error) => errors.push(error),
        }
    }
    if let Some(error) = Error::all(errors) {
        return Err(error);
    }
    let single = sources.len() == 1 && sources.iter().all(|(name, _)| name != "STDIN");
    let mut objects = Vec::new();
    for (source, text) in &sources {
        read_text(source, text, env, reading, &mut objects);
    }
    Ok((objects, single))
}

/// Builds the kustomization in `dir` and reads its objects.
fn read_kustomization(
    folder: &str,
    flags: &Flags,
    env: &Env,
    reading: Reading<'_>,
) -> Result<(Vec<Result<Manifest, Error>>, bool), Error> {
    if !flags.list("filename").is_empty() {
        return Err(Error::plain("only one of -f or -k can be specified"));
    }
    if flags.is_on("recursive") {
        return Err(Error::plain("the -k flag can't be used with -f or -R"));
    }
    let text = kustomize::build(env, folder, false)?;
    let mut objects = Vec::new();
    read_text(folder, &text, env, reading, &mut objects);
    Ok((objects, true))
}

/// Expands a file, directory or glob pattern into file names and contents. Models
/// ExpandPathsToFileVisitors.
fn find(name: &str, env: &Env, is_recursive: bool) -> Result<Vec<(Str, Str)>, Error> {
    if name == "-" {
        let text = env.stdin.clone().unwrap_or_default();
        return Ok(vec![(Str::new_static("STDIN"), text)]);
    }
    if name.starts_with("http://") || name.starts_with("https://") {
        let text = format!("unable to read URL {}, the simulation has no internet", quote(name));
        return Err(Error::plain(text));
    }
    let names = match env.files.has(name) {
        true => vec![name.to_owned()],
        false => matching(&env.files, &env.files.here, name),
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
        let is_meant = |path: &str| {
            (is_recursive || !path.contains('/'))
                && EXTENSIONS.iter().any(|ending| path.ends_with(ending))
        };
        let files = env.files.below(&name).into_iter().filter(|(path, _)| is_meant(path));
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
    env: &Env,
    reading: Reading<'_>,
    objects: &mut Vec<Result<Manifest, Error>>,
) {
    let (documents, error) = manifest::read(text);
    for document in documents {
        let before = objects.len();
        object(&document.value, (source, env), reading, 0, objects);
        for object in &mut objects[before..] {
            if !reading.is_local
                && let Ok(manifest) = object
                && let Err(error) = manifest.place(env)
            {
                *object = Err(error);
            }
        }
    }
    if let Some(error) = error {
        let text = format!("error parsing {source}: {}", error.message);
        objects.push(Err(Error::plain(text)));
    }
}

/// Reads one object, or the items of a list.
fn object(
    value: &Value,
    (source, env): (&str, &Env),
    reading: Reading<'_>,
    nested: usize,
    objects: &mut Vec<Result<Manifest, Error>>,
) {
    if let Err(error) = check(value, source, reading.validation) {
        return objects.push(Err(error));
    }
    let (api_version, kind) = (value.at("apiVersion").text(), value.at("kind").text());
    if matches!(value.at("items"), Value::List(_)) && nested < NESTED_MAX {
        for item in value.at("items").items() {
            let item = item_of(item, api_version, kind);
            object(&item, (source, env), reading, nested + 1, objects);
        }
        return;
    }
    let meta = value.at("metadata");
    let (name, namespace) = (meta.at("name").text(), meta.at("namespace").text());
    let Some(resource) = resource_of(api_version, kind, env) else {
        if nested > 0 {
            let (kind, version) = (quote(kind), quote(api_version));
            return objects.push(Err(env.unknown(Error::plain(format!(
                "unable to recognize no matches for kind {kind} in version {version}"
            )))));
        }
        let [name, namespace, source, kind, version] =
            [name, namespace, source, kind, api_version].map(quote);
        return objects.push(Err(env.unknown(Error::plain(format!(
            "resource mapping not found for name: {name} namespace: {namespace} from {source}: no \
             matches for kind {kind} in version {version}\nensure CRDs are installed first"
        )))));
    };
    if reading.selector.matches(&StrMap::load(meta.at("labels"))) {
        let (key, value) = (Key::new(namespace, name), value.clone());
        objects.push(Ok(Manifest { resource, key, value, source: source.into() }));
    }
}

/// Fills in a list item's missing `kind` and `apiVersion` from a typed list such as `PodList`.
/// Models UnstructuredList decoding, apis/meta/v1/unstructured/helpers.go decodeToList.
fn item_of(item: &Value, api_version: &str, list: &str) -> Value {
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
fn resource_of(api_version: &str, kind: &str, env: &Env) -> Option<Resource> {
    let exact = Resource::of_kind(api_version, kind);
    let is_it = |r: &Resource| r.info().kind == kind && r.api_version() == api_version;
    let exact = exact.or_else(|| env.custom().map(|served| served.resource).find(is_it));
    exact.or_else(|| {
        let is_small = |resource: &Resource| resource.info().kind.to_lowercase() == kind;
        Resource::all().find(|r| is_small(r) && r.api_version() == api_version)
    })
}

/// Checks that a value decodes as an object. Models ParamVerifyingSchema and the decoder that
/// follows it.
fn check(value: &Value, source: &str, validation: Option<FieldValidation>) -> Result<(), Error> {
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
            let what = match &missing[..] {
                [one] => one.clone(),
                many => format!("[{}]", many.join(", ")),
            };
            return Err(Error::plain(format!(
                "error validating {source}: error validating data: {what}; if you choose to \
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
    match decode::examine(Resource::CONFIGMAPS.ty(), &metadata).mistake() {
        Some(mistake) => {
            let text = format!("unable to decode {source}: {}", mistake.text);
            Err(Error::plain(text))
        }
        None => Ok(()),
    }
}

impl Manifest {
    /// Defaults, checks or clears the object's namespace. Models SetNamespace, RequireNamespace and
    /// FilterNamespace.
    fn place(&mut self, env: &Env) -> Result<(), Error> {
        let globals = &env.globals;
        let own = self.key.namespace();
        if !self.resource.info().namespaced {
            if !own.is_empty() {
                self.value.entry("metadata").make_map().remove("namespace");
            }
            self.key = Key::new("", self.key.name());
            return Ok(());
        }
        if own.is_empty() {
            *self.value.entry_path(&["metadata", "namespace"]) = globals.namespace.clone().into();
            self.key = Key::new(&globals.namespace, self.key.name());
        } else if globals.namespace_given && own != globals.namespace {
            return Err(Error::plain(format!(
                "the namespace from the provided object {} does not match the namespace {}. You \
                 must pass '--namespace={own}' to perform this operation.",
                quote(own),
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
        let (plural, kind) = (info.plural, info.kind);
        let (name, namespace) = (quote(self.key.name()), quote(self.key.namespace()));
        format!(
            "Resource: \"{group_version}, Resource={plural}\", GroupVersionKind: \
             \"{group_version}, Kind={kind}\"\nName: {name}, Namespace: {namespace}"
        )
    }
}
