//! `kubectl version`. Models kubectl/pkg/cmd/version/version.go.

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::Flag;
use super::script::{Ctx, Env, Flow, How, Next};
use super::task::{Local, Task};
use orrery_api::rpc::{Answer, Call};
use orrery_api::{HttpRequest, Str, Value, discovery};
use orrery_manifest as manifest;

pub const COMMAND: Command = Command {
    path: "version",
    usage: "[flags]",
    about: "Show the versions of the client and of the server",
    flags: &[&[
        Flag::switch("client", "Show only the client version."),
        Flag::text("output", "Output format: yaml or json.").short('o'),
    ]],
    required: &[],
    start,
};

/// The field order of JSON output.
const ORDER: &[&str] = &[
    "clientVersion",
    "kustomizeVersion",
    "serverVersion",
    "major",
    "minor",
    "emulationMajor",
    "emulationMinor",
    "minCompatibilityMajor",
    "minCompatibilityMinor",
    "gitVersion",
    "gitCommit",
    "gitTreeState",
    "buildDate",
];

const VERSION: &str = "1.36.2";
/// The version of the bundled kustomize.
const KUSTOMIZE: &str = "v5.8.1";

/// The task of `kubectl version` without `--client`.
#[derive(Clone, Debug)]
pub struct Version {
    format: Str,
}

fn start(invocation: &Invocation, _: &Env) -> Result<Task, Error> {
    if !invocation.args.is_empty() {
        let args = invocation.args.join(" ");
        return Err(Error::plain(format!("extra arguments: [{args}]")));
    }
    let format = invocation.flags.text("output");
    if !matches!(format, "" | "json" | "yaml") {
        return Err(Error::plain("--output must be 'yaml' or 'json'"));
    }
    if invocation.flags.is_on("client") {
        return Ok(Local::print(written(format, None), Next::Exit(0)));
    }
    Ok(Task::from(Version { format: format.into() }))
}

impl Version {
    /// Fetches the server version and prints both versions.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let request = HttpRequest::get("/version");
        let answer = match ctx.ask(Call::Http(request.into()), How::default())? {
            Ok(Answer::Http(answer)) => answer,
            Ok(_) => return Err(Error::plain("unexpected response from the server").into()),
            Err(error) => {
                ctx.print(written(&self.format, None));
                return Err(error.into());
            }
        };
        let server = manifest::parse_json(&answer.body).unwrap_or_default();
        ctx.print(written(&self.format, Some(server)));
        Ok(Next::Exit(0))
    }
}

/// Formats the client version and, if given, the server version.
fn written(format: &str, server: Option<Value>) -> String {
    if format.is_empty() {
        let own = format!("Client Version: v{VERSION}\nKustomize Version: {KUSTOMIZE}\n");
        let server = server.map(|it| format!("Server Version: {}\n", it.at("gitVersion").text()));
        return own + &server.unwrap_or_default();
    }
    let mut client = discovery::version(VERSION);
    client.make_map().retain(|key, _| !key.starts_with("emul") && !key.starts_with("minComp"));
    let mut all = Value::map([("clientVersion", client), ("kustomizeVersion", KUSTOMIZE.into())]);
    if let Some(server) = server {
        *all.entry("serverVersion") = server;
    }
    match format {
        "json" => all.to_json_pretty_from(ORDER).lines().map(half_indented).collect(),
        _ => manifest::to_yaml(&all),
    }
}

/// Converts a line from four-space to two-space indentation and appends a newline.
fn half_indented(line: &str) -> String {
    let rest = line.trim_start();
    " ".repeat((line.len() - rest.len()) / 2) + rest + "\n"
}
