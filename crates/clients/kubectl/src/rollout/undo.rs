//! `kubectl rollout undo`: rolls a workload back to an earlier revision.
//!
//! Models kubectl/pkg/cmd/rollout/rollout_undo.go and polymorphichelpers/rollback.go.

use super::{has_kind_visitor, history, quoted_group_kind, walk};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::last_applied;
use crate::options::{self, DryRun};
use crate::output::{self, Format};
use crate::revisions;
use crate::step::{CommandEnv, Ctx, Flow, Next, Stop};
use crate::task::Task;
use crate::walk::Walk;
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::{Key, Object, Resource, Value, quote};
use orrery_sim::SharedSort;

pub const COMMAND: Subcommand = Subcommand {
    path: "rollout undo",
    usage: "(TYPE NAME | TYPE/NAME) [flags]",
    about: "Go back to an earlier revision of a workload",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::DRY_RUN,
        output::FLAGS,
        &[Flag::int("to-revision", "0", "The revision to restore; 0 for the previous one.")],
    ],
    required: &[],
    start,
};

/// The state of a running `rollout undo`.
#[derive(Clone, Debug)]
pub struct RolloutUndo {
    walk: Walk,
    revision: i64,
    format: Format,
    dry_run: DryRun,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let revision = invocation.flags.int("to-revision");
    let dry_run = DryRun::of(&invocation.flags)?;
    let format = Format::of(&invocation.flags, output::OPERATION_FORMATS)?;
    Ok(Task::from(RolloutUndo { walk: walk(invocation, env)?, revision, format, dry_run }))
}

impl RolloutUndo {
    /// Rolls back the next target.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.next_object(ctx)? else {
            self.walk.finish()?;
            return Ok(Next::Exit(0));
        };
        let result =
            object.map_err(Stop::Failed).and_then(|(resource, key)| self.undo(ctx, resource, &key));
        self.walk.continue_on_error(result)?;
        Ok(Next::Again)
    }

    fn undo(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<()> {
        let object = ctx.get(resource, key)??;
        if !revisions::has_history(resource) {
            return Err(no_rollbacker_error(resource).into());
        }
        if object.meta().annotation(last_applied::LAST_APPLIED).is_some() {
            ctx.warn(format!(
                "resource {}/{} was previously managed with 'kubectl apply'. Rolling back will not \
                 update the {} annotation, which may cause unexpected behavior on future 'kubectl \
                 apply' operations. Consider using 'kubectl apply' with your previous configuration \
                 file instead.",
                resource.info().plural,
                key.name(),
                last_applied::LAST_APPLIED,
            ));
        }
        let sets = revisions::of(ctx, &object)??;
        let set = self.target_revision(&object, &sets)?;
        let object_name = output::name_link(resource, key);
        if self.dry_run == DryRun::Client {
            ctx.print(object_name.with(" ").with(history::describe_template(set, false)));
            ctx.println(self.dry_run.suffix());
            return Ok(());
        }
        if object.to_value().at_path(&["spec", "paused"]).as_bool() == Some(true) {
            let name = quote(key.name());
            return Err(Error::plain(format!(
                "you cannot rollback a paused deployment; resume it first with 'kubectl rollout \
                 resume deployment/{}' and try again",
                name.trim_matches('"')
            ))
            .into());
        }
        if revisions::template(set) == revisions::template(&object) {
            let number = revisions::number(set);
            ctx.println(object_name.with(format!(
                " skipped rollback (current template already matches revision {number})"
            )));
            return Ok(());
        }
        let call = Call::Patch {
            resource,
            key: key.clone(),
            part: Part::Main,
            patch: match resource {
                Resource::DEPLOYMENTS => Patch::Json(deployment_patch(&object, set)),
                // A ControllerRevision's `data` is the patch that restores it.
                _ => Patch::Strategic(set.to_value().at("data").clone()),
            },
        };
        ctx.request(call, self.dry_run.request_options())??;
        if !self.format.is_human() {
            ctx.print(self.format.print(&[object.to_value()])?);
            return Ok(());
        }
        ctx.println(object_name.with(format!(" rolled back{}", self.dry_run.suffix())));
        Ok(())
    }

    /// Returns the revision to roll back to. Models deploymentRevision.
    fn target_revision<'a>(
        &self,
        object: &Object,
        sets: &'a [Object],
    ) -> Result<&'a Object, Error> {
        let mut by_number: Vec<&Object> = sets.iter().collect();
        by_number.shared_sort_by_key(|set| std::cmp::Reverse(revisions::number(set)));
        if self.revision != 0 {
            let found = by_number.iter().find(|set| revisions::number(set) == self.revision);
            let revision = self.revision;
            return found.copied().ok_or_else(|| {
                Error::plain(format!("unable to find specified revision {revision} in history"))
            });
        }
        by_number.get(1).copied().ok_or_else(|| {
            if object.resource() != Resource::DEPLOYMENTS {
                return Error::plain("no last revision to roll back to");
            }
            let name = quote(object.name());
            Error::plain(format!("no rollout history found for deployment {name}"))
        })
    }
}

/// Returns the error for a kind that has no rollout history.
fn no_rollbacker_error(resource: Resource) -> Error {
    let kind = resource.info().kind;
    Error::plain(match has_kind_visitor(resource) {
        true => format!("no rollbacker has been implemented for {}", quoted_group_kind(resource)),
        false => format!(
            "error retrieving rollbacker for {}, no visitor method exists for \
                     {{{} {kind}}}",
            quote(kind),
            resource.info().group
        ),
    })
}

/// Builds the JSON patch that restores a ReplicaSet's template and annotations on its Deployment.
/// Models getDeploymentPatch.
fn deployment_patch(object: &Object, set: &Object) -> Value {
    // Annotations that keep the Deployment's value instead of taking the ReplicaSet's.
    const PRESERVED_ANNOTATIONS: [&str; 6] = [
        "kubectl.kubernetes.io/last-applied-configuration",
        "deployment.kubernetes.io/revision",
        "deployment.kubernetes.io/revision-history",
        "deployment.kubernetes.io/desired-replicas",
        "deployment.kubernetes.io/max-replicas",
        "deprecated.deployment.rollback.to",
    ];
    let mut annotations = orrery_api::Fields::new();
    for key in PRESERVED_ANNOTATIONS {
        if let Some(value) = object.meta().annotation(key) {
            annotations.insert(key, value.into());
        }
    }
    for (key, value) in set.meta().annotations.iter() {
        if !PRESERVED_ANNOTATIONS.contains(&key.as_str()) {
            annotations.insert(key.clone(), value.clone().into());
        }
    }
    let replace = |path: &str, value: Value| {
        Value::map([("op", "replace".into()), ("path", path.into()), ("value", value)])
    };
    vec![
        replace("/spec/template", revisions::template(set)),
        replace("/metadata/annotations", annotations.into()),
    ]
    .into()
}
