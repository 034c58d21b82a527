//! `kubectl apply -f FILE`: creates or updates objects to match manifests, keeping fields that
//! others have set.
//!
//! Models kubectl/pkg/cmd/apply/{apply,patcher}.go: each object is fetched and gets a three-way
//! patch computed from the last applied configuration, the manifest and the live object. Invariant:
//! an object with an empty patch is not written.

mod prune;
#[doc(hidden)]
pub mod requests;
mod server_side;
pub mod set_last_applied;
pub mod view_last_applied;

use crate::command::{Invocation, Subcommand};
use crate::delete;
use crate::error::Error;
use crate::flags::{Flag, FlagKind, Flags};
use crate::last_applied::{self, LAST_APPLIED};
use crate::manifests::{Manifest, create_body};
use crate::options::{self, DryRun};
use crate::output::{self, Format};
use crate::resources::{self, FindOptions, Target, Targets};
use crate::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use crate::task::Task;
use orrery_api::rpc::{Call, DeleteOptions, FieldValidation, Part, Patch};
use orrery_api::{List, Object, Resource, Value, patch};
use orrery_manifest as manifest;
use orrery_sim::Duration;

pub const COMMAND: Subcommand = Subcommand {
    path: "apply",
    usage: "(-f FILENAME | -k DIRECTORY)",
    about: "Create or update objects to match manifests",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-client-side-apply")],
        options::RECORD,
        output::FLAGS,
        &[
            Flag::switch("overwrite", "Overwrite what others have changed.").default("true"),
            Flag::switch("force", "Delete and recreate objects that cannot be patched."),
            Flag::switch("server-side", "Merge on the server, which tracks field managers."),
            Flag::switch("force-conflicts", "With --server-side, take over conflicting fields."),
            Flag::switch("prune", "Delete applied objects that are no longer in the files."),
            Flag::switch("all", "With --prune, consider all applied objects."),
            Flag::text("prune-allowlist", "With --prune, a kind as group/version/kind.")
                .kind(FlagKind::Repeated),
            Flag::switch("openapi-patch", "Use the server's schema.").default("true"),
            Flag::switch("wait", "Wait for deletions to finish."),
            Flag::text("cascade", "How dependents are deleted.")
                .kind(FlagKind::Optional("background"))
                .default("background"),
            Flag::int("grace-period", "-1", "Seconds allowed for graceful termination."),
            Flag::text("subresource", "With --server-side, the subresource to apply."),
            Flag::text("timeout", "How long to wait for a deletion.")
                .kind(FlagKind::Duration)
                .default("0s"),
        ],
    ],
    required: &[],
    start,
};

/// Maximum number of patch attempts on conflict. Retries after the first wait for `BACKOFF_PERIOD`.
/// Models maxPatchRetry and backOffPeriod.
const MAX_PATCH_ATTEMPTS: u32 = 5;
const BACKOFF_PERIOD: Duration = Duration::from_secs(1);

/// The state of a running `kubectl apply`.
#[derive(Clone, Debug)]
pub struct Apply {
    targets: List<Result<Target, Error>>,
    next: usize,
    /// The applied objects, collected for formats that print them together at the end.
    applied: Vec<Value>,
    count: usize,
    errors: Vec<Error>,
    format: Format,
    dry_run: DryRun,
    validation: FieldValidation,
    overwrite: bool,
    force: bool,
    /// `Some(force_conflicts)` for server-side apply; `None` for client-side apply.
    server_side: Option<bool>,
    subresource: Part,
    /// `None` without `--prune`.
    prune: Option<prune::Pruner>,
    /// Warnings to print before the first object.
    warnings: Vec<String>,
    /// The options for deletions by `--force` and `--prune`.
    delete_options: DeleteOptions,
}

fn check_combinations(flags: &crate::flags::Flags, dry_run: DryRun) -> Result<(), Error> {
    let checks = [
        (
            flags.is_on("force") && dry_run == DryRun::Server,
            "--dry-run=server cannot be used with --force",
        ),
        (
            !flags.text("subresource").is_empty() && !flags.is_on("server-side"),
            "--subresource can only be specified for --server-side",
        ),
        (flags.is_on("force") && flags.is_on("prune"), "--force cannot be used with --prune"),
        (
            flags.is_on("prune") && flags.is_on("server-side"),
            "--prune is in alpha and doesn't currently work on objects created by server-side \
             apply",
        ),
        (
            flags.is_on("all") && !flags.text("selector").is_empty(),
            "cannot set --all and --selector at the same time",
        ),
    ];
    if let Some((_, message)) = checks.iter().find(|(failed, _)| *failed) {
        return Err(Error::plain(*message));
    }
    Ok(())
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !invocation.args.is_empty() {
        return Err(invocation.unexpected());
    }
    if !options::has_file_input(flags) {
        return Err(Error::plain("must specify one of -f and -k"));
    }
    let dry_run = DryRun::of(flags)?;
    let mut warnings = Vec::new();
    let cascade = flags.text("cascade");
    let grace = flags.int("grace-period");
    let propagation = delete::parse_cascade(cascade, &mut warnings)?;
    check_combinations(flags, dry_run)?;
    let server_side = server_side(flags, dry_run)?;
    let prune = flags.is_on("prune").then(|| prune::Pruner::of(flags, env)).transpose()?;
    let validation = options::validation(flags)?;
    let find_options = FindOptions { validation: Some(validation), ..FindOptions::default() };
    let Targets { list, .. } = resources::find(invocation, env, find_options)?;
    let cause = invocation.change_cause();
    let with_cause = |target: &Result<Target, Error>| {
        let mut target = target.clone();
        if let Ok(Target::File(manifest)) = &mut target {
            last_applied::record_change_cause(&mut manifest.value, cause.as_ref());
        }
        target
    };
    let unknown = |_| Error::plain("the server could not find the requested resource");
    let subresource = options::subresource(flags).map_err(unknown)?;
    let apply = Apply {
        targets: list.iter().map(with_cause).collect(),
        next: 0,
        applied: Vec::new(),
        count: 0,
        errors: Vec::new(),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run,
        validation,
        overwrite: flags.is_on("overwrite"),
        force: flags.is_on("force"),
        server_side,
        subresource,
        prune,
        delete_options: DeleteOptions {
            propagation: Some(propagation),
            grace_period_seconds: (grace >= 0).then_some(grace),
            ..DeleteOptions::default()
        },
        warnings,
    };
    Ok(Task::from(apply))
}

/// Parses `--server-side`. Returns `Some(force_conflicts)` if it is set.
fn server_side(flags: &Flags, dry_run: DryRun) -> Result<Option<bool>, Error> {
    let enabled = flags.is_on("server-side");
    let force_conflicts = flags.is_on("force-conflicts");
    let message = match (enabled, force_conflicts) {
        (false, true) => "--force-conflicts only works with --server-side",
        (true, _) if flags.is_on("force") => "--force cannot be used with --server-side",
        (true, _) if dry_run == DryRun::Client => {
            "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server \
             instead?)"
        }
        _ => return Ok(enabled.then_some(force_conflicts)),
    };
    Err(Error::plain(message))
}

impl Apply {
    /// Applies the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        for warning in std::mem::take(&mut self.warnings) {
            ctx.notify(warning);
        }
        let targets = self.targets.clone();
        let Some(target) = targets.get(self.next) else { return self.finish(ctx) };
        self.next += 1;
        let outcome = match target {
            Ok(Target::File(manifest)) if let Some(force_conflicts) = self.server_side => {
                self.apply_on_server(ctx, manifest, force_conflicts)?
            }
            Ok(Target::File(manifest)) => self.apply(ctx, manifest)?,
            Ok(_) => Ok(()),
            Err(error) => Err(error.clone()),
        };
        self.errors.extend(outcome.err());
        Ok(Next::Again)
    }

    fn finish(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        match &self.applied[..] {
            [] if self.count == 0 && self.errors.is_empty() => {
                return Err(Error::plain("no objects passed to apply").into());
            }
            [] => {}
            [one] => ctx.print(self.format.print(std::slice::from_ref(one))?),
            many => ctx.print(self.format.print(&[output::list(many.iter().cloned())])?),
        }
        if let Some(prune) = self.prune.take().filter(|_| self.errors.is_empty()) {
            prune.run(ctx, self.dry_run, &self.delete_options)?;
        }
        // Read errors come first, because all files are read before any object is applied.
        let (read_errors, errors) =
            Error::partition_manifest_errors(std::mem::take(&mut self.errors));
        match Error::aggregate(read_errors.into_iter().chain(errors).collect()) {
            Some(error) => Err(error.into()),
            None => Ok(Next::Exit(0)),
        }
    }

    fn apply(&mut self, ctx: &mut Ctx<'_>, manifest: &Manifest) -> Flow<Result<(), Error>> {
        let modified = last_applied::annotated(&manifest.value);
        let current = if manifest.key.name().is_empty() {
            let base = manifest.value.at_path(&["metadata", "generateName"]).text();
            if !base.is_empty() {
                let text = format!("from {base}: cannot use generate name with apply");
                return Ok(Err(Error::plain(text)));
            }
            let operation = manifest.describe();
            let operation =
                format!("retrieving current configuration of:\n{operation}\nfrom server for:");
            let text = "resource name may not be empty";
            return Ok(Err(Error::plain(text).with_source(&operation, &manifest.source)));
        } else {
            ctx.get(manifest.resource, &manifest.key)?
        };
        match current {
            Ok(current) => self.patch_existing(ctx, manifest, &modified, current),
            Err(error) if error.is_not_found() => self.create(ctx, manifest, modified, "created"),
            Err(error) => {
                let operation = manifest.describe();
                let operation =
                    format!("retrieving current configuration of:\n{operation}\nfrom server for:");
                Ok(Err(error.with_source(&operation, &manifest.source)))
            }
        }
    }

    fn request_options(&self) -> RequestOptions {
        RequestOptions { validation: self.validation, ..self.dry_run.request_options() }
    }

    fn create(
        &mut self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        modified: Value,
        operation: &str,
    ) -> Flow<Result<(), Error>> {
        if self.dry_run == DryRun::Client {
            self.report(ctx, manifest, operation, modified)?;
            return Ok(Ok(()));
        }
        let call = Call::Create {
            resource: manifest.resource,
            namespace: manifest.key.namespace().into(),
            body: create_body(modified),
        };
        match ctx
            .request(call, self.request_options())?
            .and_then(|response| step::response_value(&response))
        {
            Ok(created) => self.report(ctx, manifest, operation, created).map(Ok),
            Err(error) => Ok(Err(error.with_source("creating", &manifest.source))),
        }
    }

    /// Patches an existing object, retrying on conflict.
    fn patch_existing(
        &mut self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        modified: &Value,
        mut object: Object,
    ) -> Flow<Result<(), Error>> {
        let mut current = object.to_value();
        if current.at_path(&["metadata", "annotations", LAST_APPLIED]).is_null() {
            self.warn_missing_annotation(ctx, manifest);
        }
        for attempt in 1.. {
            let diff = match three_way_patch(manifest, modified, &current, self.overwrite) {
                Ok(diff) => diff,
                Err(error) => {
                    let operation = manifest.describe();
                    let operation = format!("creating patch with:\n{operation}\nfor:");
                    return Ok(Err(Error::plain(error).with_source(&operation, &manifest.source)));
                }
            };
            if diff.as_map().is_none_or(|fields| fields.is_empty()) {
                if self.dry_run == DryRun::None {
                    ctx.note_unchanged(object);
                }
                return self.report(ctx, manifest, "unchanged", current).map(Ok);
            }
            if self.dry_run == DryRun::Client {
                let patched = match manifest.resource.is_custom() {
                    true => patch::apply_merge(&current, &diff),
                    false => patch::apply_strategic(manifest.resource, &current, &diff)
                        .unwrap_or(current),
                };
                return self.report(ctx, manifest, "configured", patched).map(Ok);
            }
            let call = Call::Patch {
                resource: manifest.resource,
                key: manifest.key.clone(),
                part: Part::Main,
                patch: patch_of(manifest.resource, diff.clone()),
            };
            match ctx
                .request(call, self.request_options())?
                .and_then(|response| step::response_value(&response))
            {
                Ok(patched) => return self.report(ctx, manifest, "configured", patched).map(Ok),
                Err(error) if error.is_conflict() && attempt < MAX_PATCH_ATTEMPTS => {
                    if attempt > 1 {
                        ctx.pause(BACKOFF_PERIOD)?;
                    }
                    object = match ctx.get(manifest.resource, &manifest.key)? {
                        Ok(object) => object,
                        Err(error) => return Ok(Err(error)),
                    };
                    current = object.to_value();
                }
                Err(error) if self.force && (error.is_conflict() || error.is_invalid()) => {
                    return self.delete_and_create(ctx, manifest, modified);
                }
                Err(error) => {
                    let json = diff.to_json();
                    let operation = manifest.describe();
                    let operation = format!("applying patch:\n{json}\nto:\n{operation}\nfor:");
                    let error = error.with_source("patching", &manifest.source);
                    return Ok(Err(error.with_source(&operation, &manifest.source)));
                }
            }
        }
        unreachable!("the last attempt returns")
    }

    /// Deletes the object, waits until it is gone, and creates it again (`--force`).
    fn delete_and_create(
        &mut self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        modified: &Value,
    ) -> Flow<Result<(), Error>> {
        let resource = manifest.resource;
        let key = manifest.key.clone();
        let options = self.delete_options.clone();
        let call = Call::Delete { resource, key: key.clone(), options };
        if let Err(error) = ctx.request(call, self.request_options())? {
            return Ok(Err(error));
        }
        while self.dry_run == DryRun::None && ctx.get(resource, &key)?.is_ok() {
            ctx.pause(BACKOFF_PERIOD)?;
        }
        self.create(ctx, manifest, modified.clone(), "configured")
    }

    fn warn_missing_annotation(&self, ctx: &mut Ctx<'_>, manifest: &Manifest) {
        let info = manifest.resource.info();
        let name = manifest.key.name();
        let plural = info.plural;
        ctx.notify(format!(
            "Warning: resource {plural}/{name} is missing the {LAST_APPLIED} annotation which is \
             required by kubectl apply. kubectl apply should only be used on resources created \
             declaratively by either kubectl create --save-config or kubectl apply. The missing \
             annotation will be patched automatically."
        ));
    }

    /// Prints the status line, or saves the object to print at the end.
    fn report(
        &mut self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        operation: &str,
        object: Value,
    ) -> Flow<()> {
        self.count += 1;
        if let Some(prune) = &mut self.prune {
            prune.visit(manifest, &object);
        }
        if self.format.is_human() {
            let named = output::name_link(manifest.resource, &manifest.key);
            ctx.println(named.with(format!(" {operation}{}", self.dry_run.suffix())));
        } else if self.format == Format::Name {
            ctx.println(output::name_link(manifest.resource, &manifest.key));
        } else {
            self.applied.push(object);
        }
        Ok(())
    }
}

/// Wraps a diff as a strategic merge patch, or as a JSON merge patch for custom resources, which
/// have no merge keys.
pub fn patch_of(resource: Resource, diff: Value) -> Patch {
    if resource.is_custom() { Patch::Merge(diff) } else { Patch::Strategic(diff) }
}

/// Computes the three-way patch that brings `current` to the manifest. Models Patcher
/// buildStrategicMerge and buildMergePatch.
pub fn three_way_patch(
    manifest: &Manifest,
    modified: &Value,
    current: &Value,
    overwrite: bool,
) -> Result<Value, String> {
    let last = current.at_path(&["metadata", "annotations", LAST_APPLIED]);
    let original = match last.as_str() {
        Some(text) => manifest::parse_json(text).map_err(|error| error.to_string())?,
        None => Value::map::<&str, 0>([]),
    };
    if manifest.resource.is_custom() {
        return Ok(patch::three_way_merge(&original, modified, current));
    }
    patch::three_way(manifest.resource, &original, modified, current, overwrite)
        .map_err(|error| error.to_string())
}
