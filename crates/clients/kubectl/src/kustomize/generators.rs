//! `configMapGenerator` and `secretGenerator`: generate objects from literals and files.
//!
//! Models kustomize/api/internal/generators and api/kv.

use super::loader::Loader;
use super::resource::Resource;
use orrery_api::{Fields, Str, Value, base64, quote};
use orrery_sim::{Printout, wrap};

/// The line length of base64-encoded Secret data, in characters.
const BASE64_LINE_LEN: usize = 70;

/// Runs a kustomization's generators, ConfigMaps first.
pub(super) fn run(kustomization: &Value, loader: &Loader<'_>) -> Result<Vec<Resource>, Printout> {
    let lists = [("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret")];
    let all = lists.iter().flat_map(|(list, kind)| {
        kustomization.at(list).items().iter().map(move |args| (*kind, args))
    });
    all.map(|(kind, args)| generate(kind, args, kustomization.at("generatorOptions"), loader))
        .collect()
}

pub(super) fn generate(
    kind: &str,
    args: &Value,
    global_options: &Value,
    loader: &Loader<'_>,
) -> Result<Resource, Printout> {
    let name = args.at("name");
    let options = args.at("options");
    if name.text().is_empty() {
        return Err("a configmap must have a name".into());
    }
    let is_on = |option: &str| {
        [options, global_options].iter().any(|options| options.at(option).as_bool() == Some(true))
    };
    let mut meta = Fields::new();
    for (field, value) in [("name", name.clone()), ("namespace", args.at("namespace").clone())] {
        if !value.is_empty() {
            meta.insert(field, value);
        }
    }
    for field in ["labels", "annotations"] {
        let both =
            [global_options, options].into_iter().filter_map(|options| options.at(field).as_map());
        let all: Fields =
            both.flat_map(Fields::iter).map(|(k, v)| (k.clone(), v.clone())).collect();
        if !all.is_empty() {
            meta.insert(field, all.into());
        }
    }
    let mut object =
        Value::map([("apiVersion", "v1".into()), ("kind", kind.into()), ("metadata", meta.into())]);
    let data = data(args, loader)?;
    if kind == "Secret" {
        let secret_type = args.at("type").text();
        *object.entry("type") = if secret_type.is_empty() { "Opaque" } else { secret_type }.into();
        let encoded =
            data.iter().map(|(key, value)| (key.clone(), encode_base64(value.text()).into()));
        *object.entry("data") = encoded.collect::<Fields>().into();
    } else {
        for (key, value) in data.iter() {
            match std::str::from_utf8(&orrery_api::bytes::from_text(value.text())) {
                Ok(text) => *object.entry_path(&["data", key]) = text.into(),
                Err(_) => {
                    *object.entry_path(&["binaryData", key]) = encode_base64(value.text()).into()
                }
            }
        }
    }
    if is_on("immutable") {
        *object.entry("immutable") = true.into();
    }
    let mut resource = Resource::from(object);
    resource.behavior = Some(args.at("behavior").text().into());
    resource.needs_hash_suffix = !is_on("disableNameSuffixHash");
    Ok(resource)
}

/// Encodes `text` as base64, splitting long output into lines.
fn encode_base64(text: &str) -> String {
    let text = base64::encode_text(text);
    if text.len() < BASE64_LINE_LEN {
        return text;
    }
    let lines = text.as_bytes().chunks(BASE64_LINE_LEN).map(String::from_utf8_lossy);
    lines.map(|line| format!("{line}\n")).collect()
}

/// Loads a generator's key-value pairs from env files, literals and whole files, in that order.
fn data(args: &Value, loader: &Loader<'_>) -> Result<Fields, Printout> {
    let list = |field: &str| args.at(field).items().iter().map(Value::text).collect::<Vec<_>>();
    let mut envs = list("envs");
    envs.extend(Some(args.at("env").text()).filter(|env| !env.is_empty()));
    let literals = list("literals");
    let files = list("files");
    let wrap_error = |source_kind: &str, all: &[&str], error: Printout| {
        wrap!(error, "loading KV pairs: {source_kind} [{}]: {error}", all.join(" "))
    };
    let mut pairs: Vec<(Str, Str)> = Vec::new();
    for env in &envs {
        let text =
            loader.read(env).map_err(|error| wrap_error("env source files:", &envs, error))?;
        let found = crate::env_file::pairs(&text).map_err(|line| {
            let error = format!("line {} has invalid utf8 bytes : {}", line.bytes(), line.text);
            wrap_error("env source files:", &envs, error.into())
        })?;
        for (key, value) in found {
            pairs.extend((!key.is_empty()).then(|| (key.into(), value.into())));
        }
    }
    for literal in &literals {
        let pair = literal.split_once('=').filter(|(key, _)| !key.is_empty()).ok_or_else(|| {
            let error = format!("invalid literal source {literal}, expected key=value");
            wrap_error("literal sources", &literals, error.into())
        })?;
        pairs.push((pair.0.into(), unquoted(pair.1).into()));
    }
    for file in &files {
        let read = parse_file_source(file)
            .map_err(Printout::from)
            .and_then(|(key, path)| Ok((key.into(), loader.read(path)?)));
        pairs.push(read.map_err(|error| wrap_error("file sources:", &files, error))?);
    }
    let mut data = Fields::new();
    for (key, value) in pairs {
        if data.contains_key(&key) {
            let name = args.at("name").text();
            return Err(format!("configmap {name} illegally repeats the key `{key}`").into());
        }
        data.insert(key, value.into());
    }
    Ok(data)
}

fn unquoted(text: &str) -> &str {
    let inner = |quote_char: char| text.strip_prefix(quote_char)?.strip_suffix(quote_char);
    inner('"').or_else(|| inner('\'')).unwrap_or(text)
}

/// Parses `key=path`, or a path whose base name is the key. Models ParseFileSource.
fn parse_file_source(text: &str) -> Result<(&str, &str), String> {
    match text.split_once('=') {
        None => Ok((text.trim_end_matches('/').rsplit('/').next().unwrap_or(text), text)),
        Some((_, path)) if path.contains('=') => {
            Err(format!("source {} key name or file path contains '='", quote(text)))
        }
        Some(("", path)) => {
            let path = quote(path);
            let text = quote(text);
            Err(format!("missing key name for file path {path} in source {text}"))
        }
        Some((key, "")) => {
            let key = quote(key);
            let text = quote(text);
            Err(format!("missing file path for key name {key} in source {text}"))
        }
        Some(pair) => Ok(pair),
    }
}
