//! `kubectl create`: creates objects from manifests or from command-line arguments.
//!
//! Models kubectl/pkg/cmd/create/create.go. Each kind with a subcommand has its own file; shared
//! code is in [`generator`]. Invariant: existing objects are never modified.

pub mod configmap;
pub mod data;
pub mod deployment;
pub mod disruption_budget;
pub mod generator;
pub mod hash;
pub mod ingress;
pub mod job;
pub mod namespace;
pub mod priority_class;
pub mod resource_quota;
pub mod role;
pub mod role_binding;
pub mod secret;
pub mod service;
pub mod service_account;
pub mod token;
pub(crate) mod unstored;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::last_applied;
use super::manifests::{Manifest, create_body};
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::raw::Raw;
use super::resources::Targets;
use super::resources::{self, FindOptions, Target};
use super::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use orrery_api::rpc::{Call, FieldValidation};
use orrery_api::{List, Str, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "create",
    usage: "-f FILENAME",
    about: "Create objects from manifests",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        options::RECORD,
        output::FLAGS,
        &[
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
            Flag::switch("edit", "Edit before creating; not part of the simulation."),
            Flag::switch("windows-line-endings", "With --edit, end lines as Windows does."),
            Flag::text("raw", "An API path to POST the file to."),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `kubectl create`.
#[derive(Clone, Debug)]
pub struct Create {
    targets: List<Result<Target, Error>>,
    next: usize,
    count: usize,
    errors: Vec<Error>,
    format: Format,
    dry_run: DryRun,
    validation: FieldValidation,
    save_config: bool,
    /// The change-cause annotation from `--record`.
    cause: Option<Str>,
    /// The error prefix for generated objects, which have no source file to name.
    error_prefix: Option<&'static str>,
    /// Warnings to print before the first object.
    warnings: Vec<String>,
    /// True once an object has been printed, so that the next one needs a separator.
    printed: bool,
    /// Created objects to report at the end, in reverse order; `None` to report each one
    /// immediately.
    deferred: Option<Vec<(Manifest, Value)>>,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !flags.is_given("filename") && !flags.is_given("kustomize") {
        if !invocation.args.is_empty() {
            return Err(invocation.unexpected());
        }
        return Err(Error::plain("must specify one of -f and -k"));
    }
    if !invocation.args.is_empty() {
        return Err(invocation.unexpected());
    }
    if !flags.text("raw").is_empty() {
        return Raw::file("POST", invocation, env);
    }
    let validation = options::validation(flags)?;
    let find_options = FindOptions { validation: Some(validation), ..FindOptions::default() };
    let Targets { list, .. } = resources::find(invocation, env, find_options)?;
    let create = Create {
        targets: list,
        next: 0,
        count: 0,
        errors: Vec::new(),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run: DryRun::of(flags)?,
        validation,
        save_config: flags.is_on("save-config"),
        cause: invocation.change_cause(),
        error_prefix: None,
        warnings: Vec::new(),
        printed: false,
        deferred: None,
    };
    Ok(Task::from(create))
}

impl Create {
    /// Creates the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        for warning in std::mem::take(&mut self.warnings) {
            ctx.notify(format!("Warning: {warning}"));
        }
        let targets = self.targets.clone();
        let should_stop = self.deferred.is_some() && !self.errors.is_empty();
        let Some(target) = targets.get(self.next).filter(|_| !should_stop) else {
            let mut deferred = self.deferred.take().unwrap_or_default();
            while let Some((manifest, object)) = deferred.pop() {
                self.report(ctx, &manifest, object)?;
                // This separator is in addition to the one that `report` prints before the next
                // object.
                if matches!(self.format, Format::Yaml(_)) && !deferred.is_empty() {
                    ctx.print("---\n");
                }
            }
            return self.finish();
        };
        self.next += 1;
        let outcome = match target {
            Ok(Target::File(manifest)) => self.create(ctx, manifest)?,
            Ok(_) => Ok(()),
            Err(error) => Err(error.clone()),
        };
        self.errors.extend(outcome.err());
        Ok(Next::Again)
    }

    fn finish(&mut self) -> Flow<Next> {
        if self.count == 0 && self.errors.is_empty() {
            return Err(Error::plain("no objects passed to create").into());
        }
        match Error::aggregate_manifests(std::mem::take(&mut self.errors)) {
            Some(error) => Err(error.into()),
            None => Ok(Next::Exit(0)),
        }
    }

    fn create(&mut self, ctx: &mut Ctx<'_>, manifest: &Manifest) -> Flow<Result<(), Error>> {
        self.count += 1;
        // The last-applied annotation is set with `--save-config`, and refreshed if the manifest
        // has one.
        const LAST_APPLIED_PATH: [&str; 3] =
            ["metadata", "annotations", last_applied::LAST_APPLIED];
        let mut value =
            match self.save_config || !manifest.value.at_path(&LAST_APPLIED_PATH).is_null() {
                true => last_applied::annotated(&manifest.value),
                false => manifest.value.clone(),
            };
        last_applied::record_change_cause(&mut value, self.cause.as_ref());
        if self.dry_run == DryRun::Client {
            return self.report(ctx, manifest, value).map(Ok);
        }
        let call = Call::Create {
            resource: manifest.resource,
            namespace: manifest.key.namespace().into(),
            body: create_body(value),
        };
        let request_options =
            RequestOptions { validation: self.validation, ..self.dry_run.request_options() };
        match ctx
            .request(call, request_options)?
            .and_then(|response| step::response_value(&response))
        {
            Ok(created) => self.report(ctx, manifest, created).map(Ok),
            Err(error) => Ok(Err(match self.error_prefix {
                Some(error_prefix) => error.with_prefix(error_prefix),
                None => error.with_source("creating", &manifest.source),
            })),
        }
    }

    fn report(&mut self, ctx: &mut Ctx<'_>, manifest: &Manifest, object: Value) -> Flow<()> {
        if let Some(deferred) = &mut self.deferred {
            deferred.push((manifest.clone(), object));
            return Ok(());
        }
        if self.format.is_human() {
            let key = manifest.key_of(&object);
            let named = match object.at("kind").text() {
                // The response to a Binding.
                "Status" => "status/<unknown>".into(),
                _ => output::name_link(manifest.resource, &key),
            };
            ctx.println(named.with(format!(" created{}", self.dry_run.suffix())));
            return Ok(());
        }
        if std::mem::replace(&mut self.printed, true) && matches!(self.format, Format::Yaml(_)) {
            ctx.print("---\n");
        }
        // Generated objects print in Go struct order; those from files print in alphabetical order.
        ctx.print(match manifest.source.is_empty() {
            true => self.format.print_typed(&object)?,
            false => self.format.print(&[object])?,
        });
        Ok(())
    }
}
