//! `kubectl config get-contexts`. Models kubectl/pkg/cmd/config/get_contexts.go.

use super::NamedEntry;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::{CommandEnv, Next};
use crate::task::{Local, Task};
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;

pub const COMMAND: Subcommand = Subcommand {
    path: "config get-contexts",
    usage: "[(-o|--output=)name)]",
    about: "List the contexts in the kubeconfig",
    flags: &[&[
        Flag::text("output", "Output format: name, or nothing for a table.").short('o'),
        Flag::switch("no-headers", "Do not print headers."),
    ]],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let format = invocation.flags.text("output");
    if !matches!(format, "" | "name") {
        return Err(Error::plain(format!(
            "--output {format} is not available in kubectl config get-contexts; resetting to \
             default output format"
        )));
    }
    let is_requested = |context: &&NamedEntry| {
        invocation.args.is_empty() || invocation.args.iter().any(|name| context.name == *name)
    };
    let contexts: Vec<&NamedEntry> = env.config.contexts.iter().filter(is_requested).collect();
    if format == "name" {
        let lines: String = contexts.iter().map(|context| format!("{}\n", context.name)).collect();
        return Ok(Local::print(lines, Next::Exit(0)));
    }
    let mut writer = TabWriter::table();
    if !invocation.flags.is_on("no-headers") {
        let headers = ["CURRENT", "NAME", "CLUSTER", "AUTHINFO", "NAMESPACE"];
        writer.line(headers.map(Text::from).to_vec());
    }
    for context in contexts {
        let mark = if context.name == env.config.current_context { "*" } else { "" };
        let [cluster, user, namespace] =
            ["cluster", "user", "namespace"].map(|field| Text::from(context.text(field)));
        writer.line(vec![mark.into(), (&context.name).into(), cluster, user, namespace]);
    }
    let missing = |name: &&String| env.config.context(name).is_none();
    match invocation.args.iter().find(missing) {
        Some(name) => {
            let message = format!("error: context {name} not found\n");
            Ok(Local::print_and_fail(writer.take(), message))
        }
        None => Ok(Local::print(writer.take(), Next::Exit(0))),
    }
}
