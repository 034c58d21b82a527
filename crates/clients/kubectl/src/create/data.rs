//! `--from-literal`, `--from-file` and `--from-env-file`: the data of ConfigMaps and Secrets.
//!
//! Models ParseLiteralSource, ParseFileSource and AddFromEnvFile of kubectl. Invariant: duplicate
//! keys are rejected.

use super::hash;
use crate::error::Error;
use crate::flags::{Flag, FlagKind, Flags};
use crate::set::env::validate_env_name;
use crate::step::CommandEnv;
use orrery_api::{Fields, Str, quote};

/// The flags shared by `create configmap` and `create secret generic`.
pub const FLAGS: &[Flag] = &[
    hash::FLAG,
    Flag::text("from-env-file", "Files with lines key=value.").kind(FlagKind::List),
    Flag::text("from-file", "Files to add, one key per file.").kind(FlagKind::List),
    Flag::text("from-literal", "A key and its value.").kind(FlagKind::Repeated),
    Flag::switch("save-config", "Save the configuration for kubectl apply."),
];

/// The kind of object being built, which determines the error messages.
#[derive(Clone, Copy, Debug)]
pub enum DataKind<'a> {
    /// A ConfigMap with this name.
    ConfigMap(&'a str),
    Secret,
}

/// Collects the data from the `--from-*` flags.
pub fn read(flags: &Flags, env: &CommandEnv, kind: DataKind<'_>) -> Result<Fields, Error> {
    let has_file_or_literal =
        ["from-file", "from-literal"].iter().any(|flag| !flags.list(flag).is_empty());
    if has_file_or_literal && !flags.list("from-env-file").is_empty() {
        let text = "from-env-file cannot be combined with from-file or from-literal";
        return Err(Error::plain(text));
    }
    let mut data = Fields::new();
    for literal in flags.list("from-literal") {
        let (key, value) =
            literal.split_once('=').filter(|(key, _)| !key.is_empty()).ok_or_else(|| {
                Error::plain(format!("invalid literal source {literal}, expected key=value"))
            })?;
        // Only a file can become a ConfigMap's `binaryData`.
        let is_text = matches!(kind, DataKind::ConfigMap(_));
        let value = if is_text { orrery_api::bytes::lossy(value) } else { value.into() };
        add(kind, &mut data, key, value.as_ref().into())?;
    }
    for source in flags.list("from-file") {
        if let Some(files) = read_dir(env, source)? {
            for (name, text) in files {
                add(kind, &mut data, &name, text)?;
            }
            continue;
        }
        let (key, path) = parse_file_source(source)?;
        let text = read_file(env, path)?;
        add(kind, &mut data, key, text)?;
    }
    for path in flags.list("from-env-file") {
        if env.files.is_dir(path) {
            return Err(Error::plain("env config file cannot be a directory"));
        }
        let text = read_file(env, path)?;
        let pairs = crate::env_file::pairs(&text).map_err(|line| {
            let number = line.number;
            let bytes = line.bytes();
            Error::plain(format!(
                "env file {path} contains invalid utf8 bytes at line {number}: {bytes}"
            ))
        })?;
        for (key, value) in pairs {
            validate_env_name(key)?;
            add(kind, &mut data, key, value.into())?;
        }
    }
    Ok(data)
}

/// Returns the files directly inside `source`, or `None` if it is not a directory.
fn read_dir(env: &CommandEnv, source: &str) -> Result<Option<Vec<(String, Str)>>, Error> {
    let (key, path) = source.split_once('=').map_or((None, source), |(key, it)| (Some(key), it));
    let files =
        || env.files.read_recursive(path).into_iter().filter(|(name, _)| !name.contains('/'));
    match (env.files.is_dir(path), key) {
        (false, _) => Ok(None),
        (true, None) => Ok(Some(files().collect())),
        (true, Some(_)) => Err(Error::plain("cannot give a key name for a directory path")),
    }
}

/// Parses `key=path`, or a plain path whose base name is the key. Models ParseFileSource.
fn parse_file_source(source: &str) -> Result<(&str, &str), Error> {
    match source.split_once('=') {
        None => Ok((source.rsplit('/').next().unwrap_or(source), source)),
        Some(("", path)) => Err(Error::plain(format!("key name for file path {path} missing"))),
        Some((key, "")) => Err(Error::plain(format!("file path for key name {key} missing"))),
        Some((_, path)) if path.contains('=') => {
            Err(Error::plain("key names or file paths cannot contain '='"))
        }
        Some((key, path)) => Ok((key, path)),
    }
}

pub fn read_file(env: &CommandEnv, path: &str) -> Result<Str, Error> {
    let text = env.files.get(path).cloned();
    let missing = || Error::plain(format!("error reading {path}: no such file or directory"));
    text.ok_or_else(missing)
}

fn add(kind: DataKind<'_>, data: &mut Fields, key: &str, value: Str) -> Result<(), Error> {
    let quoted = quote(key);
    if let Some(reason) = key_error(key) {
        return Err(Error::plain(match kind {
            DataKind::ConfigMap(_) => {
                format!("{quoted} is not a valid key name for a ConfigMap: {reason}")
            }
            DataKind::Secret => format!("{quoted} is not valid key name for a Secret {reason}"),
        }));
    }
    if data.contains_key(key) {
        return Err(Error::plain(match kind {
            DataKind::ConfigMap(name) => format!(
                "cannot add key {quoted}, another key by that name already exists in Data for \
                 ConfigMap {}",
                quote(name)
            ),
            DataKind::Secret => {
                format!("cannot add key {key}, another key by that name already exists")
            }
        }));
    }
    data.insert(key, value.into());
    Ok(())
}

/// Returns the validation error for a key, if any. Models IsConfigMapKey.
fn key_error(key: &str) -> Option<&'static str> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    match key {
        "." => Some("must not be '.'"),
        ".." => Some("must not be '..'"),
        _ if key.starts_with("..") => Some("must not start with '..'"),
        _ if key.is_empty() || !key.chars().all(allowed) => Some(
            "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. \
             'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is \
             '[-._a-zA-Z0-9]+')",
        ),
        _ => None,
    }
}
