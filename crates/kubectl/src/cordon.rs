//! `kubectl cordon` and `kubectl uncordon`: mark nodes unschedulable or schedulable.
//!
//! Models kubectl/pkg/cmd/drain/drain.go RunCordonOrUncordon.

use super::change::{Change, Edit, Edited};
use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::Tables;
use super::options::{self, DryRun};
use super::output::Format;
use super::resources::{self, Finding, Targets};
use super::script::Env;
use super::task::Task;
use orrery_api::Value;
use orrery_api::rpc::Patch;

pub const CORDON: Command = Command {
    path: "cordon",
    usage: "NODE",
    about: "Mark nodes as unschedulable",
    flags: FLAGS,
    required: &[],
    start: |invocation, env| start(invocation, env, true),
};

pub const UNCORDON: Command = Command {
    path: "uncordon",
    about: "Mark nodes as schedulable",
    start: |invocation, env| start(invocation, env, false),
    ..CORDON
};

const FLAGS: Tables = &[options::DRY_RUN, options::SELECTOR];

/// The edit that sets or clears `spec.unschedulable`.
#[derive(Clone, Copy, Debug)]
pub struct Cordon {
    closes: bool,
}

fn start(invocation: &Invocation, env: &Env, closes: bool) -> Result<Task, Error> {
    let targets = nodes(invocation, env)?;
    let (edit, dry_run) = (Edit::Cordon(Cordon { closes }), DryRun::of(&invocation.flags)?);
    Ok(Change::new(targets, edit, Format::Human, dry_run).task())
}

/// Resolves the nodes named by the arguments or `--selector`.
pub fn nodes(invocation: &Invocation, env: &Env) -> Result<Targets, Error> {
    let selects = invocation.flags.is_given("selector");
    if invocation.args.is_empty() && !selects {
        let path = invocation.command.path;
        return Err(invocation.usage(format!("USAGE: {path} NODE [flags]")));
    }
    if !invocation.args.is_empty() && selects {
        let text = "cannot specify both a node name and a --selector option";
        return Err(invocation.usage(text));
    }
    let node = std::iter::once("nodes".to_owned());
    let args = node.chain(invocation.args.iter().map(|arg| bare(arg).to_owned())).collect();
    let invocation = Invocation { args, ..invocation.clone() };
    resources::find(&invocation, env, Finding::default())
}

/// Strips an optional `node/` prefix from a node name.
fn bare(arg: &str) -> &str {
    ["node/", "nodes/", "no/"].iter().find_map(|kind| arg.strip_prefix(kind)).unwrap_or(arg)
}

impl Cordon {
    /// The edit that cordons a node.
    pub const CLOSES: Self = Self { closes: true };

    /// Computes the patch for one node.
    pub fn edit(self, node: &Value) -> Result<Edited, Error> {
        let is_closed = node.at_path(&["spec", "unschedulable"]).as_bool().unwrap_or(false);
        let done = if self.closes { "cordoned" } else { "uncordoned" };
        if is_closed == self.closes {
            let verb = format!("already {done}");
            return Ok(Edited { verb, ..Edited::default() });
        }
        let wanted = if self.closes { Value::Bool(true) } else { Value::Null };
        let spec = Value::map([("unschedulable", wanted)]);
        let patch = Some(Patch::Strategic(Value::map([("spec", spec)])));
        Ok(Edited { patch, verb: done.to_owned(), ..Edited::default() })
    }
}
