//! `kubectl replace -f FILE`: overwrites existing objects with their manifests.
//!
//! Models kubectl/pkg/cmd/replace/replace.go. Invariant: without `--force`, a missing object is not
//! created.

use super::command::{Command, Invocation};
use super::delete;
use super::error::Error;
use super::flags::{Flag, Kind};
use super::last_applied;
use super::manifests::{Manifest, unborn};
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::raw::Raw;
use super::resources::{self, Finding, Target};
use super::script::{self, Ctx, Env, Flow, How, Next};
use super::task::Task;
use super::until;
use super::walk::Walk;
use orrery_api::rpc::{Call, DeleteOptions, FieldValidation, Part, Payload};
use orrery_api::{Value, quote};
use orrery_sim::Duration;

pub const COMMAND: Command = Command {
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
                .kind(Kind::Optional("background"))
                .default("background"),
            Flag::switch("force", "Delete it and create it again."),
            Flag::int("grace-period", "-1", "Seconds allowed for graceful termination."),
            Flag::text("raw", "An API path to PUT the file to."),
            Flag::text("subresource", "The subresource: status or scale."),
            Flag::text("timeout", "How long to wait for a deletion.")
                .kind(Kind::Duration)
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
    saves: bool,
    /// The options for deleting each object first; `None` without `--force`.
    forced: Option<DeleteOptions>,
    timeout: Duration,
}

const DELETION_MAX: Duration = Duration::from_secs(300);

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !options::are_described(flags) {
        return Err(Error::plain("must specify one of -f and -k"));
    }
    let forces = flags.is_on("force");
    let mut complaints = Vec::new();
    let propagation = delete::cascade(flags.text("cascade"), &mut complaints)?;
    let (grace, timeout) = (flags.int("grace-period"), flags.duration("timeout"));
    let forbidden = [
        (
            !flags.text("raw").is_empty() && flags.list("filename").len() != 1,
            "--raw can only use a single local file or stdin",
        ),
        (grace >= 0 && !forces, "--grace-period must have --force specified"),
        (!timeout.is_zero() && !forces, "--timeout must have --force specified"),
        (
            forces && DryRun::of(flags)? != DryRun::None,
            "--dry-run can not be used when --force is set",
        ),
    ];
    if let Some((_, why)) = forbidden.iter().find(|(is_so, _)| *is_so) {
        return Err(Error::plain(*why));
    }
    if !flags.text("raw").is_empty() {
        return Raw::file("PUT", invocation, env);
    }
    let validation = options::validation(flags)?;
    let finding = Finding { validation: Some(validation), ..Finding::default() };
    Ok(Task::from(Replace {
        walk: Walk::of(resources::find(invocation, env, finding)?),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run: DryRun::of(flags)?,
        validation,
        saves: flags.is_on("save-config"),
        forced: forces.then(|| DeleteOptions {
            propagation: Some(propagation),
            grace_period_seconds: (grace >= 0).then_some(grace),
            ..DeleteOptions::default()
        }),
        timeout: if timeout.is_zero() { DELETION_MAX } else { timeout },
    }))
}

impl Replace {
    /// Replaces the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(target) = self.walk.target() else {
            self.walk.end()?;
            return Ok(Next::Exit(0));
        };
        let outcome = match target {
            Ok(Target::File(manifest)) => self.replace(ctx, &manifest)?,
            Ok(_) => Ok(()),
            Err(error) => Err(error),
        };
        self.walk.note(outcome);
        Ok(Next::Again)
    }

    fn replace(&self, ctx: &mut Ctx<'_>, manifest: &Manifest) -> Flow<Result<(), Error>> {
        let mut value = match self.saves {
            true => last_applied::annotated(&manifest.value),
            false => manifest.value.clone(),
        };
        let (resource, key) = (manifest.resource, manifest.key.clone());
        if let Some(options) = &self.forced {
            return self.recreate(ctx, manifest, options, value);
        }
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
            let call = Call::Update { resource, key: key.clone(), part: Part::Main, body };
            let how = How { validation: self.validation, ..self.dry_run.how() };
            value = match ctx.ask(call, how)?.and_then(|answer| script::value(&answer)) {
                Ok(replaced) => replaced,
                Err(error) => return Ok(Err(error.when("replacing", &manifest.source))),
            };
        }
        self.report(ctx, manifest, value)?;
        Ok(Ok(()))
    }

    /// Deletes the object, waits until it is gone, and creates it again. Models forceReplace.
    fn recreate(
        &self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        options: &DeleteOptions,
        value: Value,
    ) -> Flow<Result<(), Error>> {
        let (resource, key) = (manifest.resource, manifest.key.clone());
        let call = Call::Delete { resource, key: key.clone(), options: options.clone() };
        match ctx.ask(call, How::default())? {
            Ok(_) => {
                let (info, from) = (resource.info(), delete::place(&key));
                let (kind, name) = (info.with_group(info.singular), quote(key.name()));
                ctx.say(format!("{kind} {name} deleted{from}"));
                let until = ctx.now() + self.timeout;
                if let Err(error) = until::wait(ctx, resource, &key, until, &|it| Ok(it.is_none()))?
                {
                    return Ok(Err(error));
                }
            }
            Err(error) if error.is_not_found() => {}
            Err(error) => return Ok(Err(error.when("deleting", &manifest.source))),
        }
        let (namespace, body) = (key.namespace().into(), unborn(value));
        let call = Call::Create { resource, namespace, body };
        let how = How { validation: self.validation, ..How::default() };
        match ctx.ask(call, how)?.and_then(|answer| script::value(&answer)) {
            Ok(created) => self.report(ctx, manifest, created).map(Ok),
            Err(error) => Ok(Err(error.when("replacing", &manifest.source))),
        }
    }

    fn report(&self, ctx: &mut Ctx<'_>, manifest: &Manifest, object: Value) -> Flow<()> {
        if self.format.is_human() {
            let named = output::named(manifest.resource, &manifest.key);
            ctx.say(named.with(format!(" replaced{}", self.dry_run.suffix())));
            return Ok(());
        }
        ctx.print(self.format.print(&[object])?);
        Ok(())
    }
}
