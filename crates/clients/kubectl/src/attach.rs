//! `kubectl attach`: streams the output of a container's main process and forwards stdin to it.
//!
//! Models kubectl/pkg/cmd/attach/attach.go.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::exec::StreamEvent;
use super::flags::{Flag, FlagKind, Flags};
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use super::{exec, logs};
use orrery_api::{Connect, ExecOptions, Key, LogOptions, Object, Resource, Str};

pub const COMMAND: Subcommand = Subcommand {
    path: "attach",
    usage: "(POD | TYPE/NAME) -c CONTAINER",
    about: "Attach to a running container",
    flags: &[&[
        Flag::text("container", "The container name; defaults to the first one.").short('c'),
        Flag::text("detach-keys", "The key sequence that detaches.").default("ctrl-p,ctrl-q"),
        Flag::text("pod-running-timeout", "How long to wait until the pod runs.")
            .kind(FlagKind::Duration)
            .default("1m0s"),
        Flag::switch("quiet", "Only print the container's output.").short('q'),
        Flag::switch("stdin", "Pass stdin to the container.").short('i'),
        Flag::switch("tty", "Stdin is a terminal.").short('t'),
    ]],
    required: &[],
    start,
};

/// The state of a running `kubectl attach`.
#[derive(Clone, Debug)]
pub struct Attach {
    /// `--pod-running-timeout`.
    pod_wait: orrery_sim::Duration,
    resource: Resource,
    key: Key,
    container: String,
    options: AttachOptions,
    /// The session, once attached.
    session: Option<AttachSession>,
}

/// Stream options for attaching to a container.
#[derive(Clone, Copy, Debug)]
pub struct AttachOptions {
    stdin: bool,
    tty: bool,
    /// Whether to suppress kubectl's own messages.
    pub quiet: bool,
}

/// An open attach session.
#[derive(Clone, Debug)]
pub struct AttachSession {
    /// The reattach hint printed when the session ends; empty if there is none.
    reattach_message: Str,
}

const RECORDING_NOTICE: &str = "All commands and output from this session will be recorded in container logs, \
                        including credentials and sensitive information passed through the \
                        command prompt.";

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let (resource, key) = match &invocation.args[..] {
        [] => return Err(Error::plain("at least 1 argument is required for attach")),
        [name] => logs::target(name, env)?,
        [kind, name] => logs::target(&format!("{kind}/{name}"), env)?,
        args => {
            let count = args.len();
            let args = args.join(" ");
            return Err(Error::plain(format!(
                "expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw {count}: [{args}]"
            )));
        }
    };
    let container = invocation.flags.text("container").to_owned();
    let options = AttachOptions::of(&invocation.flags);
    Ok(Task::from(Attach {
        pod_wait: invocation.flags.duration("pod-running-timeout"),
        resource,
        key,
        container,
        options,
        session: None,
    }))
}

impl Attach {
    /// Attaches to the container on the first step, then streams its output.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some(session) = &self.session {
            return session.print_next_output(ctx);
        }
        let pod = super::pod_choice::to_attach(ctx, self.resource, &self.key, self.pod_wait)?;
        let key = pod.key();
        let value = pod.to_value();
        let phase = value.at_path(&["status", "phase"]).text();
        if matches!(phase, "Succeeded" | "Failed") {
            return Err(Error::plain(format!(
                "cannot attach a container in a completed pod; current phase is {phase}"
            ))
            .into());
        }
        let name = logs::container(ctx, &value, &key, &self.container)?;
        self.session = Some(self.options.attach(ctx, &pod, name.as_str().into())??);
        Ok(Next::Again)
    }
}

impl AttachOptions {
    /// Reads the options from the flags of `attach`, `run` or `debug`.
    pub fn of(flags: &Flags) -> Self {
        Self { stdin: flags.is_on("stdin"), tty: flags.is_on("tty"), quiet: flags.is_on("quiet") }
    }

    /// Attaches to a running container.
    pub fn attach(
        self,
        ctx: &mut Ctx<'_>,
        pod: &Object,
        container: Str,
    ) -> Flow<Result<AttachSession, Error>> {
        let key = pod.key();
        let value = pod.to_value();
        let find = |list: &str| {
            let mut all = value.at_path(&["spec", list]).items().iter();
            all.find(|it| it.at("name").text() == container.as_str())
        };
        let is_ephemeral = find("ephemeralContainers").is_some();
        let found = find("containers").or_else(|| find("ephemeralContainers"));
        let has_tty = found.is_some_and(|it| it.at("tty").as_bool() == Some(true));
        if self.tty && !has_tty && !self.quiet {
            ctx.notify(format!(
                "error: Unable to use a TTY - container {container} did not allocate one"
            ));
        }
        let input = ctx.env().stdin.clone().filter(|_| self.stdin);
        if !self.quiet {
            ctx.notify(RECORDING_NOTICE);
            ctx.notify("If you don't see a command prompt, try pressing enter.");
        }
        let is_interactive = self.stdin && input.is_none();
        let reattach_message = match is_interactive && has_tty && !self.quiet {
            true => reattach_message(&key, &container, is_ephemeral),
            false => Str::default(),
        };
        let options = ExecOptions {
            container,
            stdin: self.stdin,
            stdout: true,
            stderr: !has_tty,
            tty: is_interactive,
            input,
            ..ExecOptions::default()
        };
        Ok(ctx.connect(&key, Connect::Attach(options))?.map(|_| AttachSession { reattach_message }))
    }
}

/// Builds the hint on how to resume a session. Models reattachMessage.
fn reattach_message(pod: &Key, container: &str, is_ephemeral: bool) -> Str {
    let name = pod.name();
    let namespace = pod.namespace();
    let command = format!("'kubectl attach {name} -c {container} -n {namespace} -i -t'");
    let text = match is_ephemeral {
        true => format!(
            "Session ended, the ephemeral container will not be restarted but may be reattached \
             using {command} if it is still running"
        ),
        false => format!("Session ended, resume using {command} command"),
    };
    text.into()
}

impl AttachSession {
    /// Prints the reattach hint, if the session was interactive.
    pub fn end(&self, ctx: &mut Ctx<'_>) {
        if !self.reattach_message.is_empty() {
            ctx.println(self.reattach_message.as_str());
        }
    }

    /// Prints the next output, or exits with the process's exit code.
    pub fn print_next_output(&self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let StreamEvent::Exited(code) = exec::read_stream(ctx)? else { return Ok(Next::Again) };
        self.end(ctx);
        Ok(Next::Exit(code))
    }
}

/// Prints the logs of a terminated container.
pub fn print_logs(ctx: &mut Ctx<'_>, pod: &Key, container: Str) -> Flow<()> {
    let options = LogOptions { container, ..LogOptions::default() };
    let response = ctx.connect(pod, Connect::Log(options))??;
    ctx.print(response.body.as_str());
    Ok(())
}
