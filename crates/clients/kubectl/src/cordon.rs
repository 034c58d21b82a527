//! `kubectl cordon` and `kubectl uncordon`: mark nodes unschedulable or schedulable.
//!
//! Models kubectl/pkg/cmd/drain/drain.go RunCordonOrUncordon.

use super::change::{Change, Edit, EditResult};
use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::FlagTables;
use super::options::{self, DryRun};
use super::output::Format;
use super::resources::{self, FindOptions, Targets};
use super::step::CommandEnv;
use super::task::Task;
use orrery_api::rpc::Patch;
use orrery_api::{Resource, Value, quote};

pub const CORDON: Subcommand = Subcommand {
    path: "cordon",
    usage: "NODE",
    about: "Mark nodes as unschedulable",
    flags: FLAGS,
    required: &[],
    start: |invocation, env| start(invocation, env, true),
};

pub const UNCORDON: Subcommand = Subcommand {
    path: "uncordon",
    about: "Mark nodes as schedulable",
    start: |invocation, env| start(invocation, env, false),
    ..CORDON
};

const FLAGS: FlagTables = &[options::DRY_RUN, options::SELECTOR];

/// The edit that sets or clears `spec.unschedulable`.
#[derive(Clone, Copy, Debug)]
pub struct Cordon {
    unschedulable: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv, unschedulable: bool) -> Result<Task, Error> {
    let targets = nodes(invocation, env)?;
    let edit = Edit::Cordon(Cordon { unschedulable });
    let dry_run = DryRun::of(&invocation.flags)?;
    Ok(Change::new(targets, edit, Format::Human, dry_run).task())
}

/// Resolves the nodes named by the arguments or `--selector`.
pub fn nodes(invocation: &Invocation, env: &CommandEnv) -> Result<Targets, Error> {
    let has_selector = invocation.flags.is_given("selector");
    if invocation.args.is_empty() && !has_selector {
        let path = invocation.command.path;
        return Err(invocation.usage(format!("USAGE: {path} NODE [flags]")));
    }
    if !invocation.args.is_empty() && has_selector {
        let text = "cannot specify both a node name and a --selector option";
        return Err(invocation.usage(text));
    }
    let mut args = vec!["nodes".to_owned()];
    for arg in &invocation.args {
        args.push(node_name(arg, env)?.to_owned());
    }
    let invocation = Invocation { args, ..invocation.clone() };
    resources::find(&invocation, env, FindOptions::default())
}

/// Returns the name in `NAME` or `node/NAME`.
fn node_name<'a>(arg: &'a str, env: &CommandEnv) -> Result<&'a str, Error> {
    let Some((kind, name)) = arg.split_once('/') else { return Ok(arg) };
    let resource = env.resource(kind)?;
    if resource == Resource::NODES {
        return Ok(name);
    }
    let info = resource.info();
    let found = format!("{}/{}, Resource={}", info.group, info.version, info.plural);
    Err(Error::plain(format!("expected resource of type node, got {}", quote(&found))))
}

impl Cordon {
    /// The edit that cordons a node.
    pub const UNSCHEDULABLE: Self = Self { unschedulable: true };

    /// Computes the patch for one node.
    pub fn edit(self, node: &Value) -> Result<EditResult, Error> {
        let is_cordoned = node.at_path(&["spec", "unschedulable"]).as_bool().unwrap_or(false);
        let done = if self.unschedulable { "cordoned" } else { "uncordoned" };
        if is_cordoned == self.unschedulable {
            let verb = format!("already {done}");
            return Ok(EditResult { verb, ..EditResult::default() });
        }
        let desired = if self.unschedulable { Value::Bool(true) } else { Value::Null };
        let spec = Value::map([("unschedulable", desired)]);
        let patch = Some(Patch::Strategic(Value::map([("spec", spec)])));
        Ok(EditResult { patch, verb: done.to_owned(), ..EditResult::default() })
    }
}
