//! `kubectl version`. Models kubectl/pkg/cmd/version/version.go.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::step::{CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::{Local, Task};
use orrery_api::rpc::{Call, ResponseBody};
use orrery_api::{HttpRequest, Str, Value, discovery};
use orrery_manifest as manifest;

pub const COMMAND: Subcommand = Subcommand {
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
const FIELD_ORDER: &[&str] = &[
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

const CLIENT_VERSION: &str = "1.36.2";
/// The version of the bundled kustomize.
const KUSTOMIZE_VERSION: &str = "v5.8.1";

/// The task of `kubectl version` without `--client`.
#[derive(Clone, Debug)]
pub struct Version {
    format: Str,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    if !invocation.args.is_empty() {
        let args = invocation.args.join(" ");
        return Err(Error::plain(format!("extra arguments: [{args}]")));
    }
    let format = invocation.flags.text("output");
    if !matches!(format, "" | "json" | "yaml") {
        return Err(Error::plain("--output must be 'yaml' or 'json'"));
    }
    if invocation.flags.is_on("client") {
        return Ok(Local::print(format_versions(format, env, None), Next::Exit(0)));
    }
    Ok(Task::from(Version { format: format.into() }))
}

impl Version {
    /// Fetches the server version and prints both versions.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let request = HttpRequest::get("/version");
        let response = match ctx.request(Call::Http(request.into()), RequestOptions::default())? {
            Ok(ResponseBody::Http(response)) => response,
            Ok(_) => return Err(Error::plain("unexpected response from the server").into()),
            Err(error) => {
                ctx.print(format_versions(&self.format, ctx.env(), None));
                return Err(error.into());
            }
        };
        let server = manifest::parse_json(&response.body).unwrap_or_default();
        ctx.print(format_versions(&self.format, ctx.env(), Some(server)));
        Ok(Next::Exit(0))
    }
}

/// Returns the version of the machine's kubectl package, if it has one.
fn installed_version(env: &CommandEnv) -> Option<&str> {
    let (_, package) = env.files.get("/var/lib/dpkg/status")?.split_once("Package: kubectl\n")?;
    let version = package.lines().find_map(|line| line.strip_prefix("Version: "))?;
    version.split('-').next()
}

/// Formats the client version and, if given, the server version.
fn format_versions(format: &str, env: &CommandEnv, server: Option<Value>) -> String {
    let version = installed_version(env).unwrap_or(CLIENT_VERSION);
    if format.is_empty() {
        let client_lines =
            format!("Client Version: v{version}\nKustomize Version: {KUSTOMIZE_VERSION}\n");
        let server = server.map(|it| format!("Server Version: {}\n", it.at("gitVersion").text()));
        return client_lines + &server.unwrap_or_default();
    }
    let mut client = discovery::version(version);
    client.make_map().retain(|key, _| !key.starts_with("emul") && !key.starts_with("minComp"));
    let mut all =
        Value::map([("clientVersion", client), ("kustomizeVersion", KUSTOMIZE_VERSION.into())]);
    if let Some(server) = server {
        *all.entry("serverVersion") = server;
    }
    match format {
        "json" => all.to_json_pretty_from(FIELD_ORDER).lines().map(half_indented).collect(),
        _ => manifest::to_yaml(&all),
    }
}

/// Converts a line from four-space to two-space indentation and appends a newline.
fn half_indented(line: &str) -> String {
    let rest = line.trim_start();
    " ".repeat((line.len() - rest.len()) / 2) + rest + "\n"
}
