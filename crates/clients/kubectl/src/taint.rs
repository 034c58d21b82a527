//! `kubectl taint`: adds and removes node taints. Models kubectl/pkg/cmd/taint.

use super::change::{Change, Edit, EditResult};
use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::label::{LABEL_VALUE, is_label_value};
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::resources::{self, FindOptions};
use super::step::CommandEnv;
use super::task::Task;
use orrery_api::rpc::Patch;
use orrery_api::{Resource, Str, Value, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "taint",
    usage: "NODE NAME KEY_1=VAL_1:TAINT_EFFECT_1 ... KEY_N=VAL_N:TAINT_EFFECT_N",
    about: "Set the taints of nodes",
    flags: &[
        options::SELECTOR,
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-taint")],
        output::FLAGS,
        &[
            Flag::switch("all", "All nodes."),
            Flag::switch("overwrite", "Overwrite existing taints."),
        ],
    ],
    required: &[],
    start,
};

/// The taints to add and to remove.
#[derive(Clone, Debug)]
pub struct TaintEdit {
    set: Vec<TaintSpec>,
    removed: Vec<TaintSpec>,
    overwrite: bool,
}

/// A taint from the command line. An empty effect matches every taint with the key.
#[derive(Clone, PartialEq, Eq, Debug)]
struct TaintSpec {
    key: Str,
    value: Str,
    effect: Str,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let is_taint = |arg: &String| arg.contains(['=', ':']) || arg.ends_with('-');
    let at = invocation.args.iter().position(is_taint).unwrap_or(invocation.args.len());
    let (resource_args, specs) = invocation.args.split_at(at);
    if resource_args.is_empty() {
        let text = "one or more resources must be specified as <resource> <name>";
        return Err(Error::plain(text));
    }
    if let Some(late) = specs.iter().find(|arg| !is_taint(arg)) {
        let text = format!("all resources must be specified before taint changes: {late}");
        return Err(Error::plain(text));
    }
    let kind = resources::resource(resource_args[0].split('/').next().unwrap_or_default());
    // Unlike the other commands, this one prints no `error:` before an unknown type.
    let kind = kind.map_err(|error| Error::Bare(error.message()))?;
    if kind != Resource::NODES {
        let given = &resource_args[0];
        return Err(Error::plain(format!(
            "invalid resource type {given}, only node types are supported"
        )));
    }
    if specs.is_empty() {
        return Err(Error::plain("at least one taint update is required"));
    }
    let mut taints =
        TaintEdit { set: Vec::new(), removed: Vec::new(), overwrite: flags.is_on("overwrite") };
    for spec in specs {
        match spec.strip_suffix('-') {
            Some(removed) => taints.removed.push(parse_taint(invocation, removed, false)?),
            None => {
                let taint = parse_taint(invocation, spec, true)?;
                let is_same =
                    |other: &&TaintSpec| (&other.key, &other.effect) == (&taint.key, &taint.effect);
                if taints.set.iter().any(|other| is_same(&other)) {
                    let TaintSpec { key, value, effect } = &taint;
                    return Err(invocation.usage(format!(
                        "duplicated taints with the same key and effect: {{{key} {value} {effect} \
                         <nil>}}"
                    )));
                }
                taints.set.push(taint);
            }
        }
    }
    let conflicts = |spec: &&TaintSpec| {
        let is_same = |set: &TaintSpec| {
            set.key == spec.key && (spec.effect.is_empty() || set.effect == spec.effect)
        };
        taints.set.iter().any(is_same)
    };
    let conflicts: Vec<String> = taints
        .removed
        .iter()
        .filter(conflicts)
        .map(|TaintSpec { key, effect, .. }| format!("{key}={effect}"))
        .collect();
    if !conflicts.is_empty() {
        return Err(Error::plain(format!(
            "can not both modify and remove the following taint(s) in the same command: {}",
            conflicts.join(", ")
        )));
    }
    let is_named = resource_args.len() > 1 || resource_args[0].contains('/');
    if !is_named && !flags.is_on("all") && flags.text("selector").is_empty() {
        let text = "at least one resource name must be specified since 'all' parameter is not set";
        return Err(Error::plain(text));
    }
    let args = resource_args.to_vec();
    let invocation = Invocation { args, ..invocation.clone() };
    let find_options = FindOptions { all: flags.is_on("all"), ..FindOptions::default() };
    let targets = resources::find(&invocation, env, find_options)?;
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    Ok(Change::new(targets, Edit::Taint(taints), format, DryRun::of(flags)?).task())
}

/// Parses `key=value:effect`. Models parseTaint.
fn parse_taint(
    invocation: &Invocation,
    spec: &str,
    needs_effect: bool,
) -> Result<TaintSpec, Error> {
    let usage_error = |reason: String| invocation.usage(reason);
    let parts: Vec<&str> = spec.split(':').collect();
    let (pair, effect) = match parts[..] {
        [pair] => (pair, ""),
        [pair, effect] => (pair, effect),
        _ => return Err(usage_error(format!("invalid taint spec: {spec}"))),
    };
    let is_valid_effect = ["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect);
    if parts.len() == 2 && !is_valid_effect {
        let text = format!("invalid taint effect: {effect}, unsupported taint effect");
        return Err(usage_error(text));
    }
    let pieces: Vec<&str> = pair.split('=').collect();
    let (key, value) = match pieces[..] {
        // Without an effect, the whole argument is the key.
        _ if parts.len() == 1 => (pair, ""),
        [key] => (key, ""),
        [key, value] => (key, value),
        _ => return Err(usage_error(format!("invalid taint spec: {spec}"))),
    };
    if let Some(reason) = key_error(key) {
        return Err(usage_error(format!("invalid taint spec: {spec}, {reason}")));
    }
    if !is_label_value(value) {
        return Err(usage_error(format!("invalid taint spec: {spec}, {LABEL_VALUE}")));
    }
    if needs_effect && effect.is_empty() {
        return Err(usage_error(format!("invalid taint spec: {spec}")));
    }
    Ok(TaintSpec { key: key.into(), value: value.into(), effect: effect.into() })
}

/// Returns the validation error for a key, if any. Models IsQualifiedName.
fn key_error(key: &str) -> Option<String> {
    let name = key.split_once('/').map_or(key, |(_, name)| name);
    let is_valid_end = |c: Option<char>| c.is_some_and(|c| c.is_ascii_alphanumeric());
    let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    let is_name = is_valid_end(name.chars().next())
        && is_valid_end(name.chars().last())
        && name.chars().all(allowed);
    let mut errors = Vec::new();
    if name.is_empty() {
        errors.push("name part must be non-empty");
    } else if name.len() > 63 {
        errors.push("name part must be no more than 63 characters");
    }
    if !is_name {
        errors.push(
            "name part must consist of alphanumeric characters, '-', '_' or '.', and must start \
             and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', \
             regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')",
        );
    }
    (!errors.is_empty()).then(|| errors.join("; "))
}

impl TaintSpec {
    fn matches(&self, taint: &Value) -> bool {
        taint.at("key").text() == self.key
            && (self.effect.is_empty() || taint.at("effect").text() == self.effect)
    }

    fn to_value(&self) -> Value {
        let mut value =
            Value::map([("key", self.key.clone().into()), ("effect", self.effect.clone().into())]);
        if !self.value.is_empty() {
            *value.entry("value") = self.value.clone().into();
        }
        value
    }
}

/// Formats the taint for error messages.
impl std::fmt::Display for TaintSpec {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { key, value, effect } = self;
        let equals = if value.is_empty() { "" } else { "=" };
        let colon = if effect.is_empty() { "" } else { ":" };
        write!(f, "{key}{equals}{value}{colon}{effect}")
    }
}

impl TaintEdit {
    /// Computes the patch for one node. Models reorganizeTaints.
    pub fn edit(&self, node: &Value) -> Result<EditResult, Error> {
        let old = node.at_path(&["spec", "taints"]).items();
        let exists = |spec: &&TaintSpec| old.iter().any(|taint| spec.matches(taint));
        let clashes: Vec<&str> =
            self.set.iter().filter(exists).map(|spec| spec.key.as_str()).collect();
        if !self.overwrite && !clashes.is_empty() {
            let name = node.at_path(&["metadata", "name"]).text();
            let keys = clashes.join(",");
            return Err(Error::plain(format!(
                "node {name} already has {keys} taint(s) with same effect(s) and --overwrite is \
                 false"
            )));
        }
        let mut new: Vec<Value> = self.set.iter().map(TaintSpec::to_value).collect();
        let replaced = |taint: &&Value| self.set.iter().any(|spec| spec.matches(taint));
        new.extend(old.iter().filter(|taint| !replaced(taint)).cloned());
        let added = new.len() != old.len();
        let mut missing = Vec::new();
        let before = new.len();
        for spec in &self.removed {
            let len = new.len();
            new.retain(|taint| !spec.matches(taint));
            if new.len() == len {
                missing.push(Error::plain(format!("taint {} not found", quote(&spec.to_string()))));
            }
        }
        if let Some(error) = Error::aggregate(missing) {
            return Err(error);
        }
        let removed = new.len() != before;
        let verb = match (added, removed) {
            _ if self.overwrite => "modified",
            (true, true) => "modified",
            (true, false) => "tainted",
            (false, _) => "untainted",
        };
        let taints = if new.is_empty() { Value::Null } else { new.into() };
        let patch = Value::map([("spec", Value::map([("taints", taints)]))]);
        let patch = Some(Patch::Merge(patch));
        let verb = verb.to_owned();
        Ok(EditResult { patch, verb, ..EditResult::default() })
    }
}
