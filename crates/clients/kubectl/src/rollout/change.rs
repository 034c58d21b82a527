//! `kubectl rollout restart`, `pause` and `resume`.
//!
//! Models kubectl/pkg/cmd/rollout/rollout_{restart,pause,resume}.go and
//! polymorphichelpers/object{restarter,pauser,resumer}.go.

use super::{finish, walk};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::FlagTables;
use crate::output::{self, Format};
use crate::step::{CommandEnv, Ctx, Flow, Next, RequestOptions, Stop};
use crate::task::Task;
use crate::walk::Walk;
use crate::{options, revisions, step};
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::{Key, Resource, Timestamp, Value, quote};

pub const RESTART: Subcommand = Subcommand {
    path: "rollout restart",
    usage: "RESOURCE",
    about: "Restart the pods of a workload",
    flags: FLAGS,
    required: &[],
    start: |invocation, env| start(invocation, env, RolloutAction::Restart),
};

pub const PAUSE: Subcommand = Subcommand {
    path: "rollout pause",
    about: "Mark a deployment as paused",
    start: |invocation, env| start(invocation, env, RolloutAction::Pause),
    ..RESTART
};

pub const RESUME: Subcommand = Subcommand {
    path: "rollout resume",
    about: "Resume a paused deployment",
    start: |invocation, env| start(invocation, env, RolloutAction::Resume),
    ..RESTART
};

const FLAGS: FlagTables = &[
    options::FILES,
    options::SELECTOR,
    &[options::field_manager("kubectl-rollout")],
    output::FLAGS,
];
/// The pod template annotation whose change triggers the new rollout.
const RESTARTED_AT: &str = "kubectl.kubernetes.io/restartedAt";

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum RolloutAction {
    Restart,
    Pause,
    Resume,
}

/// The state of a running `rollout restart`, `pause` or `resume`.
#[derive(Clone, Debug)]
pub struct RolloutChange {
    walk: Walk,
    action: RolloutAction,
    format: Format,
}

fn start(invocation: &Invocation, env: &CommandEnv, action: RolloutAction) -> Result<Task, Error> {
    let format = Format::of(&invocation.flags, output::OPERATION_FORMATS)?;
    Ok(Task::from(RolloutChange { walk: walk(invocation, env)?, action, format }))
}

impl RolloutChange {
    /// Patches the next target.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.next_object(ctx)? else {
            return finish(&mut self.walk, ctx);
        };
        let result = object
            .map_err(Stop::Failed)
            .and_then(|(resource, key)| self.change(ctx, resource, &key));
        self.walk.continue_on_error(result)?;
        Ok(Next::Again)
    }

    fn change(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<()> {
        let object = ctx.get(resource, key)??.to_value();
        let paused = object.at_path(&["spec", "paused"]).as_bool() == Some(true);
        let object_name = output::name_link(resource, key);
        let (verb, change) = match self.action {
            _ if !self.is_supported(resource) => {
                return Err(self.unsupported_error(resource, key).into());
            }
            RolloutAction::Restart if paused => {
                let text = "can't restart paused deployment (run rollout resume first)";
                let name = format!("{} {}", resource.qualified(), quote(key.name()));
                return Err(Error::plain(format!("error: {name} {text}")).into());
            }
            RolloutAction::Pause if paused => {
                let text = format!(
                    "error: {} {} is already paused",
                    resource.qualified(),
                    quote(key.name())
                );
                return Err(Error::plain(text).into());
            }
            RolloutAction::Resume if !paused => {
                let text =
                    format!("error: {} {} is not paused", resource.qualified(), quote(key.name()));
                return Err(Error::plain(text).into());
            }
            RolloutAction::Restart => {
                let now = Timestamp::at(ctx.now()).to_string();
                let annotation = ["spec", "template", "metadata", "annotations", RESTARTED_AT];
                if object.at_path(&annotation).text() == now {
                    let name = key.name();
                    return Err(Error::plain(format!(
                        "failed to create patch for {name}: if restart has already been triggered \
                         within the past second, please wait before attempting to trigger another"
                    ))
                    .into());
                }
                ("restarted", restart_patch(now))
            }
            RolloutAction::Pause => ("paused", spec_patch("paused", Value::Bool(true))),
            RolloutAction::Resume => ("resumed", spec_patch("paused", Value::Null)),
        };
        let call = Call::Patch {
            resource,
            key: key.clone(),
            part: Part::Main,
            patch: Patch::Strategic(change),
        };
        let response = ctx.request(call, RequestOptions::default())?;
        let after = response
            .and_then(|response| step::response_value(&response))
            .map_err(|error| error.with_prefix("failed to patch: "))?;
        match self.format.is_human() {
            true => ctx.println(object_name.with(" ").with(verb)),
            false => ctx.print(self.format.print(&[after])?),
        }
        Ok(())
    }

    fn is_supported(&self, resource: Resource) -> bool {
        match self.action {
            RolloutAction::Restart => revisions::has_history(resource),
            RolloutAction::Pause | RolloutAction::Resume => resource == Resource::DEPLOYMENTS,
        }
    }

    fn unsupported_error(&self, resource: Resource, key: &Key) -> Error {
        let action = match self.action {
            RolloutAction::Restart => "restarting",
            RolloutAction::Pause => "pausing",
            RolloutAction::Resume => "resuming",
        };
        let qualified = resource.qualified();
        let quoted_name = quote(key.name());
        Error::plain(format!("error: {qualified} {quoted_name} {action} is not supported"))
    }
}

fn spec_patch(field: &'static str, value: Value) -> Value {
    Value::map([("spec", Value::map([(field, value)]))])
}

fn restart_patch(at: String) -> Value {
    let annotations = Value::map([(RESTARTED_AT, at.into())]);
    let metadata = Value::map([("annotations", annotations)]);
    spec_patch("template", Value::map([("metadata", metadata)]))
}
