//! `kubectl apply view-last-applied`: prints the last-applied annotation.
//!
//! Models kubectl/pkg/cmd/apply/apply_view_last_applied.go.

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::last_applied::LAST_APPLIED;
use crate::options;
use crate::resources::{self, FindOptions};
use crate::step::{CommandEnv, Ctx, Flow, Next};
use crate::task::Task;
use crate::walk::Walk;
use orrery_manifest as manifest;

pub const COMMAND: Subcommand = Subcommand {
    path: "apply view-last-applied",
    usage: "(TYPE [NAME | -l label] | TYPE/NAME | -f FILENAME)",
    about: "Show the last-applied annotation of objects",
    flags: &[
        options::FILES,
        options::SELECTOR,
        &[
            Flag::switch("all", "All objects of the type."),
            Flag::text("output", "Output format: yaml or json.").short('o').default("yaml"),
        ],
    ],
    required: &[],
    start,
};

#[derive(Clone, Debug)]
pub struct ViewLastApplied {
    walk: Walk,
    as_json: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let as_json = match flags.text("output") {
        "json" => true,
        "yaml" => false,
        other => {
            let text = format!(
                "Unexpected -o output mode: {other}, the flag 'output' must be one of yaml|json"
            );
            return Err(invocation.usage(text));
        }
    };
    let find_options = FindOptions { all: flags.is_on("all"), ..FindOptions::default() };
    let targets = resources::find(invocation, env, find_options)?;
    Ok(Task::from(ViewLastApplied { walk: Walk::of(targets), as_json }))
}

impl ViewLastApplied {
    /// Prints the annotation of the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.next_object(ctx)? else { return Ok(Next::Exit(0)) };
        let (resource, key) = object?;
        let object = ctx.get(resource, &key)??;
        if let Some(text) = object.meta().annotation(LAST_APPLIED) {
            let value = manifest::parse_json(text).map_err(|e| Error::plain(e.to_string()))?;
            ctx.print(match self.as_json {
                true => half_indented(&value.to_json_pretty()),
                false => manifest::to_yaml(&value),
            });
        }
        Ok(Next::Again)
    }
}

/// Converts four-space indentation to two spaces.
fn half_indented(text: &str) -> String {
    let line = |line: &str| {
        let rest = line.trim_start();
        " ".repeat((line.len() - rest.len()) / 2) + rest + "\n"
    };
    text.lines().map(line).collect()
}
