//! Container workloads: simulates the programs in container images.
//!
//! The behavior of a plain server or `sleep` is predicted from the pod spec alone
//! ([`Program::known`]), so a pod that is never inspected costs nothing. Every other program runs
//! in [`PodProcesses`], and so does a predicted one once its pod is inspected.

mod apache_bench;
mod call;
mod container;
mod container_config;
mod coredns;
mod databases;
mod disk;
mod flannel;
mod http;
mod images;
mod interfaces;
mod launch;
mod nginx;
mod pod_processes;
mod processes;
pub mod proxies;
mod reference;
mod servers;
mod startup;
pub mod usage;
mod view;

pub use call::Call;
pub use container::LogEntry;
pub use container_config::{ContainerConfig, Mount};
pub use coredns::server as name_server;
pub use disk::{Disk, Disks, MACHINE, Untouched, disk_of_volume};
pub use http::visit;
pub use images::{ResolvedImage, flavour};
pub use pod_processes::{Ended, Foreseen, Outcome, PodProcesses, is_shell};
pub use reference::Reference;
pub use servers::server_images;
pub use view::View;

use self::images::Image;
use self::servers::Server;
use orrery_api::types::{Container, PodSpec};
use orrery_api::{Codec, Str, Value};
use orrery_programs::shell;
use orrery_sim::Duration;

/// The predicted behavior of a container's main process, relative to its start.
#[derive(Clone, PartialEq, Debug)]
pub struct Program {
    /// Time until it accepts connections.
    pub ready_after: Duration,
    /// Time until it exits on its own, and the exit code. `None` if it runs forever.
    pub end: Option<(Duration, i32)>,
    /// Time from SIGTERM to exit, and the exit code. `None` if it has no handler, in which case PID
    /// 1 ignores the signal.
    pub on_term: Option<(Duration, i32)>,
    /// The ports it serves.
    pub serves: Serves,
    /// True if its behavior cannot be predicted and it must run in [`PodProcesses`].
    pub is_inside: bool,
}

/// The ports a program serves.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Serves {
    /// No ports.
    Nothing,
    /// These ports, with only the index page; other paths return 404.
    Pages(&'static [u16]),
    /// These ports, with 200 for every path.
    Ports(&'static [u16]),
    /// The ports declared in the container spec. Used for unknown programs.
    Anything,
}

/// Default time from SIGTERM to exit.
const TERM_DELAY: Duration = Duration::from_millis(150);
/// Time until an unknown program accepts connections.
const READY_DELAY: Duration = Duration::from_millis(500);
/// Models the exit code a shell reports for a process killed by SIGTERM.
const SIGTERM_EXIT_CODE: i32 = 128 + 15;

impl Program {
    /// Predicts a container's behavior from the pod spec. Returns `None` if it must be run.
    pub fn known(container: &Container, pod: &PodSpec) -> Option<Self> {
        let command_line = argv(container, &[]);
        if let [program, duration] = &command_line[..]
            && program == "sleep"
            && images::has(&container.image, program, true)
        {
            let end = |duration| Self { end: Some((duration, 0)), on_term: None, ..Self::silent() };
            return shell::parse_duration(duration).map(end);
        }
        let is_enabled = |name| container.other(name).and_then(Value::as_bool) == Some(true);
        // An `initialize` command is a setup step that exits on its own.
        let is_setup_step = command_line.get(1).is_some_and(|arg| arg == "initialize");
        if is_setup_step || is_enabled("stdin") || is_enabled("tty") {
            return None;
        }
        let reference = Reference::parse(&container.image).ok()?;
        let overrides_command = !container.command.is_empty() || !container.args.is_empty();
        let server = Server::find(&reference);
        // These servers may exit on a bad configuration, which only a run can detect. For other
        // servers without pages, the arguments do not change the prediction.
        if server.is_some_and(|server| server.validates_config)
            || proxies::is_unusual(&command_line)
        {
            return None;
        }
        let is_server = |server: &&Server| match server.has_pages {
            true => !overrides_command,
            false => {
                let program = command_line.first().is_some_and(|arg| server.is_program(arg));
                program || container.command.is_empty()
            }
        };
        let Some(server) = server.filter(is_server) else {
            // An unknown program in an unknown image runs until it is stopped.
            let is_known = Image::find(&container.image).is_some();
            let is_common = command_line.first().is_some_and(|arg| {
                let arg = arg.rsplit('/').next().unwrap_or_default();
                images::has("debian", arg, false) || images::has("busybox", arg, false)
            });
            return (!is_known && !is_common).then(Self::unknown);
        };
        // A mount over its configuration or a security context may keep the server from starting.
        let is_plain = |mount: &Value| {
            !mount.at("mountPath").text().starts_with("/etc") && mount.at("subPath").is_null()
        };
        let all = pod.init_containers.iter().filter(|it| is_sidecar(it));
        let mut all = all.chain(pod.containers.iter());
        let is_alone = all.all(|it| it.image != container.image || it.name == container.name);
        let has_default_setup = container.volume_mounts.iter().all(is_plain)
            && container.other("securityContext").is_none()
            && pod.other("securityContext").is_none_or(Value::is_empty);
        let env = container.other("env").map_or(&[][..], Value::items);
        let has = |name: &&str| env.iter().any(|entry| entry.at("name").text() == *name);
        let has_required_env =
            server.required_env.is_empty() || server.required_env.iter().any(has);
        let port = env.iter().find(|entry| entry.at("name").text() == "PGPORT");
        if server.port_override(&command_line, port.map(|entry| entry.at("value").text())).is_some()
        {
            return None;
        }
        (is_alone && has_required_env && (has_default_setup || !server.has_pages))
            .then(|| Self::server(server))
    }

    /// Returns a program whose behavior is determined by running it.
    pub fn inside() -> Self {
        Self { is_inside: true, on_term: None, ..Self::silent() }
    }

    /// Returns a program that runs until it is stopped.
    pub fn process() -> Self {
        Self { on_term: Some((TERM_DELAY, 0)), ..Self::unknown() }
    }

    /// Returns whether the program listens on `port` at `elapsed` after its start. An unknown
    /// program listens on the ports `declared` in its spec.
    pub fn listens(&self, port: u16, elapsed: Duration, declared: &[u16]) -> bool {
        elapsed >= self.ready_after
            && match &self.serves {
                Serves::Nothing => false,
                Serves::Pages(ports) | Serves::Ports(ports) => ports.contains(&port),
                Serves::Anything => declared.contains(&port),
            }
    }

    /// Returns the HTTP status code for a request path.
    pub fn status_of(&self, path: &str) -> u16 {
        let is_index = matches!(path, "" | "/" | "/index.html");
        if is_index || !matches!(self.serves, Serves::Pages(_)) { 200 } else { 404 }
    }

    fn server(server: &Server) -> Self {
        let listen = if server.has_pages { Serves::Pages } else { Serves::Ports };
        Self {
            ready_after: Duration::from_millis(server.ready_ms.into()),
            on_term: Some((Duration::from_millis(server.term_ms.into()), server.term_code)),
            serves: listen(server.ports),
            ..Self::unknown()
        }
    }

    fn silent() -> Self {
        Self { serves: Serves::Nothing, ready_after: Duration::ZERO, ..Self::unknown() }
    }

    fn unknown() -> Self {
        Self {
            ready_after: READY_DELAY,
            end: None,
            on_term: Some((TERM_DELAY, SIGTERM_EXIT_CODE)),
            serves: Serves::Anything,
            is_inside: false,
        }
    }
}

/// Returns a container's argv: its `command` and `args`, or the image's defaults.
pub fn argv(container: &Container, env: &[(Str, Str)]) -> Vec<Str> {
    let expand = |arg: &Str| Str::from(expanded(arg, env));
    let (command, args) = (&container.command, &container.args);
    let specified: Vec<Str> = command.iter().chain(args.iter()).map(expand).collect();
    let image = Image::find(&container.image);
    // The entrypoint of an unknown image is unknown too, so it is called `app`.
    let server = Reference::parse(&container.image).ok();
    let server = server.as_ref().and_then(Server::find);
    let program = [server.map_or("app", Server::program)];
    let entrypoint = image.map_or(&program[..], |image| image.command);
    let entrypoint = || entrypoint.iter().copied().map(Str::new_static);
    // Without `command`, `args` go to the image's entrypoint unless they start with a program.
    let uses_entrypoint = command.is_empty()
        && (specified.is_empty()
            || image.is_some_and(|image| image.has_entrypoint)
            || specified[0].starts_with('-'));
    match (uses_entrypoint, specified.is_empty()) {
        (true, true) => entrypoint().collect(),
        (true, false) => entrypoint().take(1).chain(specified).collect(),
        _ => specified,
    }
}

/// Expands `$(NAME)` references. Models third_party/forked/golang/expansion Expand.
pub fn expanded(text: &str, vars: &[(Str, Str)]) -> String {
    let (mut out, mut rest) = (String::new(), text);
    while let Some(at) = rest.find('$') {
        out.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        if let Some(after) = rest.strip_prefix('$') {
            out.push('$');
            rest = after;
            continue;
        }
        let name = rest.strip_prefix('(').and_then(|inner| inner.split_once(')'));
        let Some((name, after)) = name else {
            out.push('$');
            continue;
        };
        match vars.iter().rev().find(|(vars, _)| vars == name) {
            Some((_, value)) => out.push_str(value),
            None => out.push_str(&format!("$({name})")),
        }
        rest = after;
    }
    out + rest
}

/// Returns an image's default working directory.
pub fn directory(image: &str) -> &'static str {
    match Reference::parse(image).as_ref().map(short_name) {
        Ok("httpd") => "/usr/local/apache2",
        Ok("redis") => "/data",
        _ => "/",
    }
}

/// Returns an image's default UID.
pub fn user(image: &str) -> u32 {
    Image::find(image).map_or(0, |image| image.user)
}

/// Returns the bare name of an official image, the full path of another Docker Hub image, or the
/// last path component for other registries.
fn short_name(reference: &Reference) -> &str {
    let hub = reference.domain == "docker.io";
    match reference.official() {
        Some(name) => name,
        None if hub => &reference.path,
        None => reference.path.rsplit('/').next().unwrap_or_default(),
    }
}

/// Reads a list of strings from a manifest value.
pub fn listed(value: &Value) -> Vec<Str> {
    value.items().iter().map(Str::load).collect()
}

/// Returns whether an init container is a sidecar. Models pkg/api/v1/pod/util.go
/// IsRestartableInitContainer.
pub fn is_sidecar(container: &Container) -> bool {
    container.restart_policy.as_deref() == Some("Always")
}

#[cfg(test)]
mod tests;
