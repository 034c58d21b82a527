//! `kubectl diff`: shows the changes that applying manifests would make.
//!
//! Models kubectl/pkg/cmd/diff/diff.go and diff(1), which it runs. Invariant: nothing is persisted.

use super::apply;
use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::last_applied;
use super::manifests::{Manifest, create_body};
use super::options;
use super::output;
use super::resources::{self, FindOptions, Target};
use super::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::{Resource, Timestamp, Value};
use orrery_diff::unified as unified_diff;
use orrery_manifest as manifest;

pub const COMMAND: Subcommand = Subcommand {
    path: "diff",
    usage: "-f FILENAME",
    about: "Show what applying files would change",
    flags: &[
        options::FILES,
        options::SELECTOR,
        &[options::field_manager("kubectl-client-side-apply")],
        &[
            Flag::switch("server-side", "Use server-side apply."),
            Flag::switch("force-conflicts", "With --server-side, override conflicts."),
            Flag::switch("show-managed-fields", "Keep managedFields."),
            Flag::switch("show-secrets", "Show the values of secrets."),
            Flag::int("concurrency", "1", "The number of objects to diff in parallel."),
            Flag::switch("prune", "Show also what pruning would delete."),
            Flag::text("prune-allowlist", "With --prune, a kind as group/version/kind.")
                .kind(FlagKind::Repeated),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `kubectl diff`.
#[derive(Clone, Debug)]
pub struct Diff {
    walk: Walk,
    server_side: Option<bool>,
    show_managed_fields: bool,
    show_secrets: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !invocation.args.is_empty() {
        return Err(invocation.unexpected());
    }
    if !options::has_file_input(flags) {
        return Err(Error::plain("must specify one of -f and -k"));
    }
    let server_side = flags.is_on("server-side").then(|| flags.is_on("force-conflicts"));
    if server_side.is_none() && flags.is_on("force-conflicts") {
        return Err(Error::plain("--force-conflicts only works with --server-side"));
    }
    let targets = resources::find(invocation, env, FindOptions::default())?;
    Ok(Task::from(Diff {
        walk: Walk::of(targets),
        server_side,
        show_managed_fields: flags.is_on("show-managed-fields"),
        show_secrets: flags.is_on("show-secrets"),
    }))
}

impl Diff {
    /// Diffs all manifests, and exits with 1 if there are differences.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let mut text = String::new();
        while let Some(target) = self.walk.next_target() {
            let Target::File(manifest) = target? else { continue };
            let live = match ctx.get(manifest.resource, &manifest.key)? {
                Ok(object) => Some(object.to_value()),
                Err(error) if error.is_not_found() => None,
                Err(error) => return Err(error.into()),
            };
            let merged = self.merged(ctx, &manifest, live.as_ref())?;
            let mut old = live.unwrap_or_default();
            let mut new = merged;
            if !self.show_managed_fields {
                (old, new) = (without_managed_fields(&old), output::without_managed_fields(&new));
            }
            if Resource::SECRETS == manifest.resource && !self.show_secrets {
                mask(&mut old, &mut new);
            }
            let yaml = |value: &Value| match value {
                Value::Null => String::new(),
                value => manifest::to_yaml(value),
            };
            text += &format_diff(&file_name(&manifest), &yaml(&old), &yaml(&new), ctx);
        }
        let code = i32::from(!text.is_empty());
        ctx.print(text);
        Ok(Next::Exit(code))
    }

    /// Returns the object as it would be after apply, using a server-side dry run.
    fn merged(&self, ctx: &mut Ctx<'_>, manifest: &Manifest, live: Option<&Value>) -> Flow<Value> {
        let resource = manifest.resource;
        let key = manifest.key.clone();
        let call = match (self.server_side, live) {
            (Some(forced), _) => {
                let patch = Patch::Apply(manifest.value.clone(), forced);
                Call::Patch { resource, key, part: Part::Main, patch }
            }
            (None, None) => Call::Create {
                resource,
                namespace: key.namespace().into(),
                body: create_body(manifest.value.clone()),
            },
            (None, Some(live)) => {
                let desired = last_applied::without_annotation(&manifest.value);
                let change = apply::three_way_patch(manifest, &desired, live, true);
                let change = change.map_err(Error::plain)?;
                if change.is_empty() {
                    return Ok(live.clone());
                }
                Call::Patch {
                    resource,
                    key,
                    part: Part::Main,
                    patch: apply::patch_of(resource, change),
                }
            }
        };
        let response =
            ctx.request(call, RequestOptions { dry_run: true, ..RequestOptions::default() })?;
        Ok(response.and_then(|response| step::response_value(&response))?)
    }
}

fn without_managed_fields(value: &Value) -> Value {
    if value.is_null() { Value::Null } else { output::without_managed_fields(value) }
}

/// Returns the name of the compared files, such as `apps.v1.Deployment.default.web`.
fn file_name(manifest: &Manifest) -> String {
    let info = manifest.resource.info();
    let dot = if info.group.is_empty() { "" } else { "." };
    let group = info.group;
    let version = info.version;
    let kind = info.kind;
    let namespace = manifest.key.namespace();
    let name = manifest.key.name();
    format!("{group}{dot}{version}.{kind}.{namespace}.{name}")
}

/// Returns the diff(1) output for two texts; empty if they are equal.
fn format_diff(name: &str, old: &str, new: &str, ctx: &Ctx<'_>) -> String {
    if old == new {
        return String::new();
    }
    let time = Timestamp::at(ctx.now()).to_string().replace('T', " ").replace('Z', "");
    let old_name = format!("/tmp/LIVE-0/{name}");
    let new_name = format!("/tmp/MERGED-0/{name}");
    let hunks = match (old, new) {
        ("", new) => {
            let lines: String = new.lines().map(|line| format!("+{line}\n")).collect();
            format!("@@ -0,0 +1,{} @@\n{lines}", new.lines().count())
        }
        _ => unified_diff(old.trim_end(), new.trim_end()),
    };
    format!(
        "diff -u -N {old_name} {new_name}\n--- {old_name}\t{time}.000000000 +0000\n+++ \
         {new_name}\t{time}.000000000 +0000\n{hunks}"
    )
}

/// Masks Secret data, showing only whether each value changes. Models Masker.
fn mask(old: &mut Value, new: &mut Value) {
    let before = old.at("data").clone();
    let after = new.at("data").clone();
    let hide = |value: &mut Value, other: &Value, changed: &str| {
        let keys = value.at("data").as_map().cloned().unwrap_or_default();
        for (key, current) in keys.iter() {
            let masked = match other.at(key) {
                Value::Null => "***",
                same if same == current => "***",
                _ => changed,
            };
            *value.entry_path(&["data", key]) = masked.into();
        }
    };
    hide(old, &after, "*** (before)");
    hide(new, &before, "*** (after)");
}
