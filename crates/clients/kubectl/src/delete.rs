//! `kubectl delete`: deletes objects and waits until they are gone.
//!
//! Models kubectl/pkg/cmd/delete/delete.go and kubectl/pkg/cmd/wait IsDeleted. All deletions are
//! sent before waiting starts. Invariant: an object recreated under the same name is not waited
//! for.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::options::{self, DryRun};
use super::raw::Raw;
use super::resources::{self, FindOptions, Target};
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use super::until;
use super::walk::Walk;
use crate::output;
use orrery_api::rpc::{Call, DeleteOptions, Propagation, ResponseBody};
use orrery_api::{Key, Object, Resource, Uid, quote};
use orrery_sim::Duration;

pub const COMMAND: Subcommand = Subcommand {
    path: "delete",
    usage: "([-f FILENAME] | [-k DIRECTORY] | TYPE [(NAME | -l label | --all)])",
    about: "Delete objects, named or described by files or selectors",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::FIELD_SELECTOR,
        options::ALL_NAMESPACES,
        options::DRY_RUN,
        &[
            Flag::switch("all", "All objects of the type."),
            Flag::text("cascade", "How to delete dependents: background, orphan, foreground.")
                .kind(FlagKind::Optional("background"))
                .default("background"),
            Flag::switch("force", "Delete immediately, skipping graceful termination."),
            Flag::int("grace-period", "-1", "Seconds allowed for graceful termination."),
            Flag::switch("ignore-not-found", "Do not fail if an object does not exist."),
            Flag::switch("interactive", "Prompt first; not part of the simulation.").short('i'),
            Flag::switch("now", "Same as --grace-period=1."),
            Flag::text("output", "Output format: name, or nothing.").short('o'),
            Flag::text("raw", "A path to delete."),
            Flag::text("timeout", "How long to wait; 0 means forever.")
                .kind(FlagKind::Duration)
                .default("0s"),
            Flag::switch("wait", "Wait until the objects are gone.").default("true"),
        ],
    ],
    required: &[],
    start,
};

/// The timeout used for `--timeout=0`: one week, effectively forever.
const WAIT_MAX: Duration = Duration::from_secs(7 * 24 * 3600);

/// The state of a running `kubectl delete`.
#[derive(Clone, Debug)]
pub struct Delete {
    walk: Walk,
    /// Objects still to delete, each with its source file; the next one is last.
    pending: Vec<(Resource, Key, String)>,
    count: usize,
    /// Deleted objects still to wait for, in order of deletion.
    waiting: Vec<(Resource, Key, Uid)>,
    options: DeleteOptions,
    dry_run: DryRun,
    names_only: bool,
    ignore_not_found: bool,
    waits: bool,
    timeout: Duration,
    verb: &'static str,
    /// Whether deleting a cluster-scoped object should still warn that `--namespace` has no effect.
    warn_cluster_scope: bool,
    warnings: Vec<String>,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !flags.text("raw").is_empty() {
        return Raw::delete(flags.text("raw"));
    }
    let all = flags.is_on("all");
    let mut warnings = Vec::new();
    let propagation = parse_cascade(flags.text("cascade"), &mut warnings)?;
    let now = flags.is_on("now");
    let force = flags.is_on("force");
    let mut grace = flags.int("grace-period");
    if now && grace != -1 {
        return Err(Error::plain("--now and --grace-period cannot be specified together"));
    }
    let output = flags.text("output");
    if !matches!(output, "" | "name") {
        return Err(Error::plain(format!(
            "unexpected -o output mode: {output}. We only support '-o name'"
        )));
    }
    if now {
        grace = 1;
    }
    let mut waits = flags.is_on("wait");
    if force && grace < 0 {
        grace = 0;
    }
    if force && grace > 0 {
        let text = "--force and --grace-period greater than 0 cannot be specified together";
        return Err(Error::plain(text));
    }
    if grace == 0 && !force {
        // Immediate deletion requires `--force`; without it the grace period becomes one second.
        (grace, waits) = (1, waits);
    } else if grace == 0 {
        warnings.push(
            "Warning: Immediate deletion does not wait for confirmation that the running resource \
             has been terminated. The resource may continue to run on the cluster indefinitely."
                .to_owned(),
        );
    }
    let dry_run = DryRun::of(flags)?;
    let targets = resources::find(invocation, env, FindOptions { all, ..FindOptions::default() })?;
    let selects = all || !targets.raw_selectors.0.is_empty() || !targets.raw_selectors.1.is_empty();
    let timeout = flags.duration("timeout");
    let grace_period_seconds = (grace >= 0).then_some(grace);
    let delete = Delete {
        pending: Vec::new(),
        count: 0,
        waiting: Vec::new(),
        options: DeleteOptions {
            grace_period_seconds,
            propagation: Some(propagation),
            ..DeleteOptions::default()
        },
        dry_run,
        names_only: output == "name",
        ignore_not_found: flags.is_on("ignore-not-found") || selects,
        waits: waits && dry_run == DryRun::None,
        timeout: if timeout.is_zero() { WAIT_MAX } else { timeout },
        verb: if grace == 0 { "force deleted" } else { "deleted" },
        warn_cluster_scope: env.globals.namespace_given && !flags.is_on("all-namespaces"),
        warnings,
        walk: Walk::of(targets),
    };
    Ok(Task::from(delete))
}

/// Returns the ` from NAME namespace` suffix of a deletion message; empty if cluster-scoped.
pub fn namespace_suffix(key: &Key) -> String {
    match key.namespace() {
        "" => String::new(),
        namespace => format!(" from {namespace} namespace"),
    }
}

/// Parses `--cascade`, adding a warning for the deprecated boolean values.
pub fn parse_cascade(text: &str, warnings: &mut Vec<String>) -> Result<Propagation, Error> {
    let mut warn_deprecated = |replacement: &str| {
        warnings.push(format!(
            "warning: --cascade={text} is deprecated (boolean value) and can be replaced with \
             --cascade={replacement}."
        ));
    };
    match text {
        "background" => Ok(Propagation::Background),
        "foreground" => Ok(Propagation::Foreground),
        "orphan" => Ok(Propagation::Orphan),
        "true" => {
            warn_deprecated("background");
            Ok(Propagation::Background)
        }
        "false" => {
            warn_deprecated("orphan");
            Ok(Propagation::Orphan)
        }
        other => Err(Error::plain(format!(
            "invalid cascade value ({other}). Must be \"background\", \"foreground\", or \"orphan\""
        ))),
    }
}

impl Delete {
    /// Resolves, deletes or waits for the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        for warning in std::mem::take(&mut self.warnings) {
            ctx.notify(warning);
        }
        if let Some((resource, key, source)) = self.pending.pop() {
            let result = self.delete(ctx, resource, &key, &source)?;
            self.walk.collect_error(result);
            return Ok(Next::Again);
        }
        if let Some(target) = self.walk.next_target() {
            let result = self.find(ctx, target)?;
            self.walk.collect_error(result);
            return Ok(Next::Again);
        }
        if self.walk.errors.is_empty()
            && self.waits
            && let Some((resource, key, uid)) = self.waiting.first().cloned()
        {
            self.waiting.remove(0);
            let result = self.wait(ctx, resource, &key, uid)?;
            if let Err(error) = result {
                return Err(error.into());
            }
            return Ok(Next::Again);
        }
        self.walk.finish()?;
        if self.count == 0 && !self.has_only_named_targets() {
            ctx.println("No resources found");
        }
        Ok(Next::Exit(0))
    }

    /// Returns whether no target is a selection. Then "No resources found" is not printed.
    fn has_only_named_targets(&self) -> bool {
        let is_selected =
            |target: &Result<Target, Error>| matches!(target, Ok(Target::Selected(_)));
        !self.walk.targets.list.iter().any(is_selected)
    }

    fn find(
        &mut self,
        ctx: &mut Ctx<'_>,
        target: Result<Target, Error>,
    ) -> Flow<Result<(), Error>> {
        match target {
            Err(error) => return Ok(Err(error)),
            Ok(Target::Named(resource, key)) => {
                self.pending.push((resource, key, String::new()));
            }
            Ok(Target::File(manifest)) => {
                let key = manifest.key.clone();
                let source = manifest.source.to_string();
                self.pending.push((manifest.resource, key, source));
            }
            Ok(Target::Selected(selection)) => {
                let resource = selection.resource;
                let objects = match self.walk.targets.list(ctx, &selection)? {
                    Ok((objects, _)) => objects,
                    Err(error) => return Ok(Err(error)),
                };
                let keys = objects.iter().rev().map(|object| object.key());
                self.pending.extend(keys.map(|key| (resource, key, String::new())));
            }
        }
        Ok(Ok(()))
    }

    fn delete(
        &mut self,
        ctx: &mut Ctx<'_>,
        resource: Resource,
        key: &Key,
        source: &str,
    ) -> Flow<Result<(), Error>> {
        if self.warn_cluster_scope && !resource.info().namespaced {
            self.warn_cluster_scope = false;
            let text = "deleting cluster-scoped resources, not scoped to the provided namespace";
            ctx.notify(format!("Warning: {text}"));
        }
        if self.dry_run == DryRun::Client {
            // A client-side dry run does not check that the object exists.
            self.report(ctx, resource, key);
            return Ok(Ok(()));
        }
        let call = Call::Delete { resource, key: key.clone(), options: self.options.clone() };
        match ctx.request(call, self.dry_run.request_options())? {
            Ok(response) => {
                self.report(ctx, resource, key);
                if let ResponseBody::Object(object) = response {
                    self.waiting.push((resource, key.clone(), object.uid()));
                }
                Ok(Ok(()))
            }
            Err(error) if error.is_not_found() && self.ignore_not_found => Ok(Ok(())),
            Err(error) => Ok(Err(error.with_source("deleting", source))),
        }
    }

    fn report(&mut self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) {
        self.count += 1;
        if self.names_only {
            ctx.println(output::name_link(resource, key));
            return;
        }
        let info = resource.info();
        let suffix = self.dry_run.suffix();
        let verb = self.verb;
        let kind = info.with_group(info.singular);
        let name = quote(key.name());
        let from = namespace_suffix(key);
        ctx.println(format!("{kind} {name} {verb}{from}{suffix}"));
    }

    /// Waits until the object is gone. Models IsDeleted.
    fn wait(
        &self,
        ctx: &mut Ctx<'_>,
        resource: Resource,
        key: &Key,
        uid: Uid,
    ) -> Flow<Result<(), Error>> {
        let until = ctx.now() + self.timeout;
        let is_gone = |object: Option<&Object>| Ok(object.is_none_or(|object| object.uid() != uid));
        Ok(match until::wait(ctx, resource, key, until, &is_gone)? {
            Ok(Some(_)) => Ok(()),
            Ok(None) => {
                let plural = resource.info().plural;
                let name = key.name();
                Err(Error::plain(format!("timed out waiting for the condition on {plural}/{name}")))
            }
            // A user without permission to read the object cannot confirm the deletion, so it is
            // assumed.
            Err(error) if error.is_forbidden() => Ok(()),
            Err(error) => Err(error),
        })
    }
}
