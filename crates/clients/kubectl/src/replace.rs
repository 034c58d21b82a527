//! `kubectl replace -f FILE`: overwrites existing objects with their manifests.
//!
//! Models kubectl/pkg/cmd/replace/replace.go. Invariant: without `--force`, a missing object is not
//! created.

use super::command::{Invocation, Subcommand};
use super::delete;
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::last_applied;
use super::manifests::{Manifest, create_body};
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::raw::Raw;
use super::resources::{self, FindOptions, Target};
use super::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use super::until;
use super::walk::Walk;
use orrery_api::rpc::{Call, DeleteOptions, FieldValidation, Part, Payload};
use orrery_api::{Value, quote};
use orrery_sim::Duration;

pub const COMMAND: Subcommand = Subcommand {
    path: "replace",
    usage: "-f FILENAME",
    about: "Replace objects from manifests",
    flags: &[
        options::FILES,
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-replace")],
        output::FLAGS,
        &[
            Flag::text("cascade", "How dependents are deleted.")
                .kind(FlagKind::Optional("background"))
                .default("background"),
            Flag::switch("force", "Delete it and create it again."),
            Flag::int("grace-period", "-1", "Seconds allowed for graceful termination."),
            Flag::text("raw", "An API path to PUT the file to."),
            Flag::text("subresource", "The subresource: status or scale."),
            Flag::text("timeout", "How long to wait for a deletion.")
                .kind(FlagKind::Duration)
                .default("0s"),
            Flag::switch("wait", "Wait for the deletion."),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `kubectl replace`.
#[derive(Clone, Debug)]
pub struct Replace {
    walk: Walk,
    format: Format,
    dry_run: DryRun,
    validation: FieldValidation,
    save_config: bool,
    part: Part,
    /// The options for deleting each object first; `None` without `--force`.
    force_delete: Option<DeleteOptions>,
    timeout: Duration,
    /// The manifests whose objects `--force` has deleted, and how many of those are gone.
    deleted: (Vec<Manifest>, usize),
    /// The number of those that have been created again.
    recreated: usize,
}

const DEFAULT_DELETE_TIMEOUT: Duration = Duration::from_secs(300);

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !options::has_file_input(flags) {
        return Err(Error::plain("must specify one of -f and -k"));
    }
    let force = flags.is_on("force");
    let mut warnings = Vec::new();
    let propagation = delete::parse_cascade(flags.text("cascade"), &mut warnings)?;
    let grace = flags.int("grace-period");
    let timeout = flags.duration("timeout");
    let checks = [
        (
            !flags.text("raw").is_empty() && flags.list("filename").len() != 1,
            "--raw can only use a single local file or stdin",
        ),
        (grace >= 0 && !force, "--grace-period must have --force specified"),
        (!timeout.is_zero() && !force, "--timeout must have --force specified"),
        (
            force && DryRun::of(flags)? != DryRun::None,
            "--dry-run can not be used when --force is set",
        ),
    ];
    if let Some((_, message)) = checks.iter().find(|(failed, _)| *failed) {
        return Err(Error::plain(*message));
    }
    if !flags.text("raw").is_empty() {
        return Raw::file("PUT", invocation, env);
    }
    let validation = options::validation(flags)?;
    let find_options = FindOptions { validation: Some(validation), ..FindOptions::default() };
    Ok(Task::from(Replace {
        walk: Walk::of(resources::find(invocation, env, find_options)?),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run: DryRun::of(flags)?,
        validation,
        save_config: flags.is_on("save-config"),
        part: options::subresource(flags).map_err(|other| {
            let hint = "Must be one of [status scale resize]";
            Error::plain(format!("invalid subresource value: \"{other}\". {hint}"))
        })?,
        force_delete: force.then(|| DeleteOptions {
            propagation: Some(propagation),
            grace_period_seconds: (grace >= 0).then_some(grace),
            ..DeleteOptions::default()
        }),
        timeout: if timeout.is_zero() { DEFAULT_DELETE_TIMEOUT } else { timeout },
        deleted: (Vec::new(), 0),
        recreated: 0,
    }))
}

impl Replace {
    /// Replaces the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(target) = self.walk.next_target() else { return self.finish(ctx) };
        let outcome = match target {
            Ok(Target::File(manifest)) => match self.force_delete.clone() {
                Some(options) => self.delete(ctx, &manifest, options)?,
                None => self.replace(ctx, &manifest)?,
            },
            Ok(_) => Ok(()),
            Err(error) => Err(error),
        };
        self.walk.collect_error(outcome);
        Ok(Next::Again)
    }

    /// Waits until every deleted object is gone, and only then creates them. Models forceReplace.
    fn finish(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let (deleted, gone) = &self.deleted;
        let outcome = if let Some(Manifest { resource, key, .. }) = deleted.get(*gone) {
            let until = ctx.now() + self.timeout;
            until::wait(ctx, *resource, key, until, &|it| Ok(it.is_none()))??;
            self.deleted.1 += 1;
            Ok(())
        } else if let Some(manifest) = deleted.get(self.recreated) {
            self.recreated += 1;
            self.create(ctx, manifest)?
        } else {
            self.walk.finish()?;
            return Ok(Next::Exit(0));
        };
        self.walk.collect_error(outcome);
        Ok(Next::Again)
    }

    fn body(&self, manifest: &Manifest) -> Value {
        match self.save_config {
            true => last_applied::annotated(&manifest.value),
            false => manifest.value.clone(),
        }
    }

    fn replace(&self, ctx: &mut Ctx<'_>, manifest: &Manifest) -> Flow<Result<(), Error>> {
        let mut value = self.body(manifest);
        let resource = manifest.resource;
        let key = manifest.key.clone();
        if self.dry_run != DryRun::Client {
            // Without a `resourceVersion` in the file, the current version is replaced. A missing
            // object is left for the server to report, because it checks the request body first.
            let current = ctx.get(resource, &key)?;
            let version = value.entry_path(&["metadata", "resourceVersion"]);
            if let Ok(current) = &current
                && version.is_null()
            {
                *version = current.revision.to_string().into();
            }
            let body = Payload::Text(value);
            let call = Call::Update { resource, key: key.clone(), part: self.part, body };
            let request_options =
                RequestOptions { validation: self.validation, ..self.dry_run.request_options() };
            value = match ctx
                .request(call, request_options)?
                .and_then(|response| step::response_value(&response))
            {
                Ok(replaced) => replaced,
                Err(error) => return Ok(Err(error.with_source("replacing", &manifest.source))),
            };
        }
        self.report(ctx, manifest, value)?;
        Ok(Ok(()))
    }

    fn delete(
        &mut self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        options: DeleteOptions,
    ) -> Flow<Result<(), Error>> {
        let resource = manifest.resource;
        let key = manifest.key.clone();
        let call = Call::Delete { resource, key: key.clone(), options };
        match ctx.request(call, RequestOptions::default())? {
            Ok(_) => {
                let info = resource.info();
                let from = delete::namespace_suffix(&key);
                let kind = info.with_group(info.singular);
                let name = quote(key.name());
                ctx.println(format!("{kind} {name} deleted{from}"));
            }
            Err(error) if error.is_not_found() => {}
            Err(error) => return Ok(Err(error.with_source("deleting", &manifest.source))),
        }
        self.deleted.0.push(manifest.clone());
        Ok(Ok(()))
    }

    fn create(&self, ctx: &mut Ctx<'_>, manifest: &Manifest) -> Flow<Result<(), Error>> {
        let resource = manifest.resource;
        let namespace = manifest.key.namespace().into();
        let body = create_body(self.body(manifest));
        let call = Call::Create { resource, namespace, body };
        let request_options =
            RequestOptions { validation: self.validation, ..RequestOptions::default() };
        match ctx
            .request(call, request_options)?
            .and_then(|response| step::response_value(&response))
        {
            Ok(created) => self.report(ctx, manifest, created).map(Ok),
            Err(error) => Ok(Err(error.with_source("replacing", &manifest.source))),
        }
    }

    fn report(&self, ctx: &mut Ctx<'_>, manifest: &Manifest, object: Value) -> Flow<()> {
        if self.format.is_human() {
            let named = output::name_link(manifest.resource, &manifest.key);
            ctx.println(named.with(format!(" replaced{}", self.dry_run.suffix())));
            return Ok(());
        }
        ctx.print(self.format.print(&[object])?);
        Ok(())
    }
}
