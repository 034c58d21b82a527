//! `kubectl rollout restart`, `pause` and `resume`.
//!
//! Models kubectl/pkg/cmd/rollout/rollout_{restart,pause,resume}.go and
//! polymorphichelpers/object{restarter,pauser,resumer}.go.

use super::{nothing_left, walk};
use crate::command::{Command, Invocation};
use crate::error::Error;
use crate::flags::Tables;
use crate::output::{self, Format};
use crate::script::{Ctx, Env, Flow, How, Next, Stop};
use crate::task::Task;
use crate::walk::Walk;
use crate::{options, revisions, script};
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::{Key, Resource, Timestamp, Value, quote};

pub const RESTART: Command = Command {
    path: "rollout restart",
    usage: "RESOURCE",
    about: "Restart the pods of a workload",
    flags: FLAGS,
    required: &[],
    start: |invocation, env| start(invocation, env, What::Restart),
};

pub const PAUSE: Command = Command {
    path: "rollout pause",
    about: "Mark a deployment as paused",
    start: |invocation, env| start(invocation, env, What::Pause),
    ..RESTART
};

pub const RESUME: Command = Command {
    path: "rollout resume",
    about: "Resume a paused deployment",
    start: |invocation, env| start(invocation, env, What::Resume),
    ..RESTART
};

const FLAGS: Tables = &[
    options::FILES,
    options::SELECTOR,
    &[options::field_manager("kubectl-rollout")],
    output::FLAGS,
];
/// The pod template annotation whose change triggers the new rollout.
const RESTARTED: &str = "kubectl.kubernetes.io/restartedAt";

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum What {
    Restart,
    Pause,
    Resume,
}

/// The state of a running `rollout restart`, `pause` or `resume`.
#[derive(Clone, Debug)]
pub struct RolloutChange {
    walk: Walk,
    what: What,
    format: Format,
}

fn start(invocation: &Invocation, env: &Env, what: What) -> Result<Task, Error> {
    let format = Format::of(&invocation.flags, output::OPERATION_FORMATS)?;
    Ok(Task::from(RolloutChange { walk: walk(invocation, env)?, what, format }))
}

impl RolloutChange {
    /// Patches the next target.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.object(ctx)? else {
            return nothing_left(&mut self.walk, ctx);
        };
        let done = object
            .map_err(Stop::Failed)
            .and_then(|(resource, key)| self.change(ctx, resource, &key));
        self.walk.outlive(done)?;
        Ok(Next::Again)
    }

    fn change(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<()> {
        let object = ctx.get(resource, key)??.to_value();
        let paused = object.at_path(&["spec", "paused"]).as_bool() == Some(true);
        let named = output::named(resource, key);
        let (verb, change) = match self.what {
            _ if !self.is_possible(resource) => {
                return Err(self.refusal(resource, key).into());
            }
            What::Restart if paused => {
                let text = "can't restart paused deployment (run rollout resume first)";
                let name = format!("{} {}", resource.qualified(), quote(key.name()));
                return Err(Error::plain(format!("error: {name} {text}")).into());
            }
            What::Pause if paused => {
                let text = format!(
                    "error: {} {} is already paused",
                    resource.qualified(),
                    quote(key.name())
                );
                return Err(Error::plain(text).into());
            }
            What::Resume if !paused => {
                let text =
                    format!("error: {} {} is not paused", resource.qualified(), quote(key.name()));
                return Err(Error::plain(text).into());
            }
            What::Restart => {
                let now = Timestamp::at(ctx.now()).to_string();
                let annotation = ["spec", "template", "metadata", "annotations", RESTARTED];
                if object.at_path(&annotation).text() == now {
                    let name = key.name();
                    return Err(Error::plain(format!(
                        "failed to create patch for {name}: if restart has already been triggered \
                         within the past second, please wait before attempting to trigger another"
                    ))
                    .into());
                }
                ("restarted", restarted(now))
            }
            What::Pause => ("paused", spec("paused", Value::Bool(true))),
            What::Resume => ("resumed", spec("paused", Value::Null)),
        };
        let call = Call::Patch {
            resource,
            key: key.clone(),
            part: Part::Main,
            patch: Patch::Strategic(change),
        };
        let answer = ctx.ask(call, How::default())?;
        let after = answer
            .and_then(|answer| script::value(&answer))
            .map_err(|error| error.because("failed to patch: "))?;
        match self.format.is_human() {
            true => ctx.say(named.with(" ").with(verb)),
            false => ctx.print(self.format.print(&[after])?),
        }
        Ok(())
    }

    fn is_possible(&self, resource: Resource) -> bool {
        match self.what {
            What::Restart => revisions::are_kept(resource),
            What::Pause | What::Resume => resource == Resource::DEPLOYMENTS,
        }
    }

    fn refusal(&self, resource: Resource, key: &Key) -> Error {
        let what = match self.what {
            What::Restart => "restarting",
            What::Pause => "pausing",
            What::Resume => "resuming",
        };
        let (name, kind) = (resource.qualified(), quote(key.name()));
        Error::plain(format!("error: {name} {kind} {what} is not supported"))
    }
}

fn spec(field: &'static str, value: Value) -> Value {
    Value::map([("spec", Value::map([(field, value)]))])
}

fn restarted(at: String) -> Value {
    let annotations = Value::map([(RESTARTED, at.into())]);
    let metadata = Value::map([("annotations", annotations)]);
    spec("template", Value::map([("metadata", metadata)]))
}
