//! `kubectl exec`: runs a command in a container. Models kubectl/pkg/cmd/exec/exec.go and
//! client-go/tools/remotecommand.
//!
//! Commands normally go through the API server and the kubelet. etcdctl and etcdutl in an etcd
//! container instead run as local programs ([`orrery_etcdctl`]): the pod is looked up through the
//! API server, but their output comes directly from its host.

pub use orrery_cli_runtime::Exec;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::logs;
use super::step::{CommandEnv, Ctx, Flow, InboundEvent, Next};
use super::task::Task;
use orrery_api::{Connect, ExecOptions, Key, Resource, Str, channel};
use orrery_manifest as manifest;
use orrery_sim::declined;

pub const COMMAND: Subcommand = Subcommand {
    path: "exec",
    usage: "(POD | TYPE/NAME) [-c CONTAINER] [flags] -- COMMAND [args...]",
    about: "Execute a command in a container",
    flags: &[&[
        Flag::text("container", "The container name; defaults to the first one.").short('c'),
        Flag::text("filename", "The file that names the pod.").short('f').kind(FlagKind::List),
        Flag::switch("stdin", "Pass stdin to the container.").short('i'),
        Flag::switch("tty", "Stdin is a terminal.").short('t'),
        Flag::switch("quiet", "Only print the command's output.").short('q'),
        Flag::text("pod-running-timeout", "How long to wait until the pod runs.")
            .kind(FlagKind::Duration)
            .default("1m0s"),
    ]],
    required: &[],
    start,
};

/// The state of a running `kubectl exec`.
#[derive(Clone, Debug)]
pub struct ExecTask {
    /// `--pod-running-timeout`.
    pod_wait: orrery_sim::Duration,
    resource: Resource,
    key: Key,
    container: String,
    command: Vec<String>,
    stdin: bool,
    tty: bool,
    /// Whether the remote command has started.
    is_running: bool,
}

/// The programs in the etcd image.
const ETCD_PROGRAMS: [&str; 2] = ["etcdctl", "etcdutl"];

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let args = &invocation.args;
    let before = invocation.args_before_dash;
    let command_start = before.unwrap_or(args.len());
    if before.is_none() && args.len() > 1 {
        let text = "exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] \
                    instead";
        return Err(invocation.usage(text));
    }
    if flags.is_given("filename") && args.is_empty() {
        return Err(Error::plain("you must specify at least one command for the container"));
    }
    let Some(pod) = args.first().filter(|pod| command_start > 0 && !pod.is_empty()) else {
        return Err(Error::plain(match flags.is_given("filename") {
            true => declined!("kubectl exec --filename is not simulated"),
            false => "pod, type/name or --filename must be specified".into(),
        }));
    };
    let command = args[command_start..].to_vec();
    if command.is_empty() {
        let text = "you must specify at least one command for the container";
        return Err(Error::plain(text));
    }
    let (resource, key) = logs::target(pod, env)?;
    let stdin = flags.is_on("stdin");
    let tty = flags.is_on("tty");
    let container = flags.text("container").to_owned();
    let pod_wait = flags.duration("pod-running-timeout");
    Ok(Task::from(ExecTask {
        pod_wait,
        resource,
        key,
        container,
        command,
        stdin,
        tty,
        is_running: false,
    }))
}

/// Returns whether `args` starts an interactive shell.
fn is_shell(args: &[String]) -> bool {
    const SHELLS: [&str; 2] = ["sh", "bash"];
    matches!(args, [arg] if SHELLS.iter().any(|shell| arg.ends_with(shell)))
}

impl ExecTask {
    /// Starts the command in the container on the first step, then streams its output.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if self.is_running {
            return stream_output(ctx);
        }
        let pod = super::pod_choice::to_attach(ctx, self.resource, &self.key, self.pod_wait)?;
        let key = pod.key();
        let value = pod.to_value();
        let name = logs::container(ctx, &value, &key, &self.container)?;
        let program = self.command[0].rsplit('/').next().unwrap_or_default();
        if name == "etcd" && ETCD_PROGRAMS.contains(&program) {
            let host = value.at_path(&["spec", "nodeName"]).text().into();
            ctx.exec(Exec { host: Some(host), args: self.command.clone(), stdin: self.stdin });
            return Ok(Next::Exit(0));
        }
        let input = ctx.env().stdin.clone().filter(|_| self.stdin);
        if self.tty && input.is_some() {
            ctx.eprintln(NO_TERMINAL);
        }
        let has_tty = self.tty && input.is_none();
        // Without a TTY only a shell reads from the terminal; other commands get EOF.
        let is_interactive = self.stdin && input.is_none() && (self.tty || is_shell(&self.command));
        let options = ExecOptions {
            container: name.as_str().into(),
            command: self.command.iter().map(|arg| Str::from(arg.as_str())).collect(),
            stdin: input.is_some() || is_interactive,
            stdout: true,
            stderr: !self.tty,
            tty: is_interactive || has_tty,
            input,
        };
        match ctx.connect(&key, Connect::Exec(options))? {
            Ok(_) => self.is_running = true,
            Err(error) => return Err(error.into()),
        }
        Ok(Next::Again)
    }
}

const NO_TERMINAL: &str = "Unable to use a TTY - input is not a terminal or the right kind of file";

/// The result of reading one message from a remote command's stream.
pub enum StreamEvent {
    /// No output.
    Idle,
    /// Output, which has been printed.
    Output,
    /// The command's exit code.
    Exited(i32),
}

/// Prints the next output, or exits with the remote command's exit code.
fn stream_output(ctx: &mut Ctx<'_>) -> Flow<Next> {
    Ok(match read_stream(ctx)? {
        StreamEvent::Idle | StreamEvent::Output => Next::Again,
        StreamEvent::Exited(code) => Next::Exit(code),
    })
}

/// Reads and prints the next message of a remote command. Models client-go/tools/remotecommand v5.
pub fn read_stream(ctx: &mut Ctx<'_>) -> Flow<StreamEvent> {
    match ctx.events(None)? {
        InboundEvent::Text(_, text) => {
            let mut chars = text.chars();
            match chars.next() {
                Some(channel::STDOUT) => ctx.print(chars.as_str()),
                Some(channel::STDERR) => ctx.eprint(chars.as_str()),
                Some(channel::ERROR) => {
                    return decode_exit_code(ctx, chars.as_str()).map(StreamEvent::Exited);
                }
                _ => return Ok(StreamEvent::Idle),
            }
            Ok(StreamEvent::Output)
        }
        InboundEvent::StreamEnded | InboundEvent::Closed => {
            Err(Error::plain("error reading from error stream: EOF").into())
        }
        InboundEvent::Events(_) | InboundEvent::TimedOut => Ok(StreamEvent::Idle),
    }
}

/// Decodes the exit code from the `Status` on the error channel. Models errorDecoderV4.
fn decode_exit_code(ctx: &mut Ctx<'_>, text: &str) -> Flow<i32> {
    let status = manifest::parse_json(text).unwrap_or_default();
    if status.at("status").text() == "Success" {
        return Ok(0);
    }
    if status.at("reason").text() != "NonZeroExitCode" {
        return Err(Error::plain(status.at("message").text()).into());
    }
    let causes = status.at_path(&["details", "causes"]).items();
    let code = causes.first().and_then(|cause| cause.at("message").text().parse().ok());
    let code = code.unwrap_or(1);
    ctx.eprintln(format!("command terminated with exit code {code}"));
    Ok(code)
}
