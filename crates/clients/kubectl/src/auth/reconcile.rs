//! `kubectl auth reconcile`: updates roles and bindings to grant at least the permissions in the
//! manifests.
//!
//! Models kubectl/pkg/cmd/auth/reconcile.go and component-helpers/auth/rbac/reconciliation.
//! Invariant: permissions are removed only on request.

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::manifests::Manifest;
use crate::options::{self, DryRun};
use crate::output::{self, Format};
use crate::resources::{self, FindOptions, Target};
use crate::rules;
use crate::step::{self, CommandEnv, Ctx, Flow, Next, RequestOptions};
use crate::task::Task;
use crate::walk::Walk;
use orrery_api::rbac::{self, Operation, Plan};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload};
use orrery_api::{Key, Resource, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "auth reconcile",
    usage: "-f FILENAME",
    about: "Reconcile roles and bindings with manifests",
    flags: &[
        options::FILES,
        options::DRY_RUN,
        output::FLAGS,
        &[
            Flag::switch("remove-extra-permissions", "Remove rules that are not in the files."),
            Flag::switch("remove-extra-subjects", "Remove subjects that are not in the files."),
        ],
    ],
    required: &[],
    start,
};

/// The state of a running `kubectl auth reconcile`.
#[derive(Clone, Debug)]
pub struct Reconcile {
    walk: Walk,
    format: Format,
    dry_run: bool,
    /// `--remove-extra-permissions` and `--remove-extra-subjects`.
    remove_extra: (bool, bool),
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if !flags.is_given("filename") && !flags.is_given("kustomize") {
        return Err(Error::plain("must specify one of -f and -k"));
    }
    if !invocation.args.is_empty() {
        return Err(Error::plain("no arguments are allowed"));
    }
    let dry_run = DryRun::of(flags)?;
    if dry_run == DryRun::Server {
        let text = "--dry-run=server for command reconcile is not supported yet";
        return Err(Error::plain(text));
    }
    // The manifests are used as they are: a missing namespace is not defaulted.
    let find_options = FindOptions { is_local: true, ..FindOptions::default() };
    Ok(Task::from(Reconcile {
        walk: Walk::of(resources::find(invocation, env, find_options)?),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run: dry_run == DryRun::Client,
        remove_extra: (
            flags.is_on("remove-extra-permissions"),
            flags.is_on("remove-extra-subjects"),
        ),
    }))
}

impl Reconcile {
    /// Reconciles the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(target) = self.walk.next_target() else {
            self.walk.finish()?;
            return Ok(Next::Exit(0));
        };
        let outcome = match target {
            Ok(Target::File(manifest)) => self.reconcile(ctx, &manifest)?,
            Ok(_) => Ok(()),
            Err(error) => Err(error),
        };
        self.walk.collect_error(outcome);
        Ok(Next::Again)
    }

    fn reconcile(&self, ctx: &mut Ctx<'_>, manifest: &Manifest) -> Flow<Result<(), Error>> {
        let resource = manifest.resource;
        let (field, remove_extra) = match resource {
            Resource::ROLES | Resource::CLUSTERROLES => ("rules", self.remove_extra.0),
            Resource::ROLEBINDINGS | Resource::CLUSTERROLEBINDINGS => {
                ("subjects", self.remove_extra.1)
            }
            // Other kinds are ignored.
            _ => return Ok(Ok(())),
        };
        let call = Call::Get { resource, key: manifest.key.clone(), part: Part::Main };
        let existing = match ctx
            .request(call, RequestOptions::default())?
            .and_then(|it| step::response_value(&it))
        {
            Ok(existing) => Some(existing),
            Err(error) if error.is_not_found() => None,
            Err(error) => return Ok(Err(error)),
        };
        let mut plan = rbac::plan(&manifest.value, existing.as_ref(), field, remove_extra);
        let is_protected = existing.is_some_and(|it| rbac::is_protected(&it));
        if !self.dry_run && !is_protected {
            match execute_plan(ctx, manifest, &plan)? {
                Ok(Some(object)) => plan.object = object,
                Ok(None) => {}
                Err(error) => return Ok(Err(error)),
            }
        }
        self.report(ctx, manifest, &plan, is_protected)?;
        Ok(Ok(()))
    }

    /// Prints the result of a reconciliation. Models printResults.
    fn report(
        &self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        plan: &Plan,
        is_protected: bool,
    ) -> Flow<()> {
        match self.format.is_human() {
            true => {
                let suffix = if self.dry_run { " (dry run)" } else { "" };
                let named = output::name_link(manifest.resource, &manifest.key);
                ctx.println(named.with(format!(" reconciled{suffix}")));
            }
            false => ctx.print(self.format.print_typed(&plan.object)?),
        }
        let operation = match plan.operation {
            Operation::Nothing => return Ok(()),
            Operation::Create => "create",
            Operation::Update => "update",
            Operation::Recreate => "recreate",
        };
        let caveat = match is_protected {
            true => ", but object opted out (rbac.authorization.kubernetes.io/autoupdate: false)",
            false => "",
        };
        ctx.notify(format!("\treconciliation required {operation}{caveat}"));
        let is_role = matches!(manifest.resource, Resource::ROLES | Resource::CLUSTERROLES);
        let field = if is_role { "rules" } else { "subjects" };
        let remove_extra = if is_role { self.remove_extra.0 } else { self.remove_extra.1 };
        let lists = [("missing", "added", &plan.missing), ("extra", "removed", &plan.extra)];
        for (which, done, list) in lists {
            if list.is_empty() || which == "extra" && !remove_extra {
                continue;
            }
            ctx.notify(format!("\t{which} {field} {done}:"));
            let format_item = if is_role { rules::go_rule } else { rules::go_subject };
            list.iter().for_each(|item| ctx.notify(format!("\t\t{}", format_item(item))));
        }
        Ok(())
    }
}

/// Executes a plan. Models the reconciliation clients, which create a missing namespace before the
/// object.
fn execute_plan(
    ctx: &mut Ctx<'_>,
    manifest: &Manifest,
    plan: &Plan,
) -> Flow<Result<Option<Value>, Error>> {
    let resource = manifest.resource;
    let key = manifest.key.clone();
    let request_options = RequestOptions::default();
    let body = Payload::Text(plan.object.clone());
    let call = match plan.operation {
        Operation::Nothing => return Ok(Ok(None)),
        Operation::Update => Call::Update { resource, key, part: Part::Main, body },
        Operation::Create | Operation::Recreate => {
            if plan.operation == Operation::Recreate {
                let call = Call::Delete { resource, key, options: DeleteOptions::default() };
                if let Err(error) = ctx.request(call, request_options)? {
                    return Ok(Err(error));
                }
            }
            let namespace = manifest.key.namespace();
            if resource.info().namespaced
                && let Err(error) = ensure_namespace(ctx, namespace)?
            {
                return Ok(Err(error));
            }
            Call::Create { resource, namespace: namespace.into(), body }
        }
    };
    Ok(ctx
        .request(call, request_options)?
        .and_then(|response| step::response_value(&response))
        .map(Some))
}

/// Creates the namespace if it is missing. Models tryEnsureNamespace, and the client's rejection of
/// empty names.
fn ensure_namespace(ctx: &mut Ctx<'_>, name: &str) -> Flow<Result<(), Error>> {
    if name.is_empty() {
        return Ok(Err(Error::plain("resource name may not be empty")));
    }
    let resource = Resource::NAMESPACES;
    let key = Key::new("", name);
    let call = Call::Get { resource, key, part: Part::Main };
    match ctx.request(call, RequestOptions::default())? {
        Err(error) if error.is_not_found() => {}
        other => return Ok(other.map(drop)),
    }
    let namespace = Value::map([
        ("apiVersion", Value::from("v1")),
        ("kind", "Namespace".into()),
        ("metadata", Value::map([("name", name.into())])),
    ]);
    let call =
        Call::Create { resource, namespace: Default::default(), body: Payload::Text(namespace) };
    Ok(ctx.request(call, RequestOptions::default())?.map(drop))
}
