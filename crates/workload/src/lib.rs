//! Container workloads: simulates the programs in container images.
//!
//! The behavior of a plain server or `sleep` is predicted from the pod spec alone
//! ([`Program::known`]), so a pod that is never inspected costs nothing. Every other program runs
//! in [`PodProcesses`], and so does a predicted one once its pod is inspected.

mod call;
mod databases;
mod disk;
mod flannel;
mod images;
mod inside;
mod interfaces;
mod known;
mod load;
mod names;
mod nginx;
mod pages;
mod processes;
pub mod proxies;
mod reference;
mod room;
mod scene;
mod servers;
mod startup;
pub mod usage;
mod view;

pub use call::Call;
pub use disk::{Disk, Disks, MACHINE, Untouched, disk_of_volume};
pub use images::{Named, flavour};
pub use inside::{Ended, Foreseen, Inside, Outcome, is_shell};
pub use names::server as name_server;
pub use pages::visit;
pub use reference::Reference;
pub use room::Said;
pub use scene::{Mount, Scene};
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
const TERM: Duration = Duration::from_millis(150);
/// Time until an unknown program accepts connections.
const START: Duration = Duration::from_millis(500);
/// Models the exit code a shell reports for a process killed by SIGTERM.
const TERMINATED: i32 = 128 + 15;

impl Program {
    /// Predicts a container's behavior from the pod spec. Returns `None` if it must be run.
    pub fn known(container: &Container, pod: &PodSpec) -> Option<Self> {
        let words = words(container, &[]);
        if let [program, length] = &words[..]
            && program == "sleep"
            && images::has(&container.image, program, true)
        {
            let end = |length| Self { end: Some((length, 0)), on_term: None, ..Self::silent() };
            return shell::duration(length).map(end);
        }
        let is_open = |name| container.other(name).and_then(Value::as_bool) == Some(true);
        // An `initialize` command is a setup step that exits on its own.
        let is_errand = words.get(1).is_some_and(|word| word == "initialize");
        if is_errand || is_open("stdin") || is_open("tty") {
            return None;
        }
        let reference = Reference::parse(&container.image).ok()?;
        let has_own = !container.command.is_empty() || !container.args.is_empty();
        let server = Server::find(&reference);
        // These servers may exit on a bad configuration, which only a run can detect. For other
        // servers without pages, the arguments do not change the prediction.
        if server.is_some_and(|server| server.reads_settings) || proxies::is_unusual(&words) {
            return None;
        }
        let is_server = |server: &&Server| match server.has_pages {
            true => !has_own,
            false => {
                let program = words.first().is_some_and(|word| server.is_program(word));
                program || container.command.is_empty()
            }
        };
        let Some(server) = server.filter(is_server) else {
            // An unknown program in an unknown image runs until it is stopped.
            let is_known = Image::find(&container.image).is_some();
            let is_common = words.first().is_some_and(|word| {
                let word = word.rsplit('/').next().unwrap_or_default();
                images::has("debian", word, false) || images::has("busybox", word, false)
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
        let is_usual = container.volume_mounts.iter().all(is_plain)
            && container.other("securityContext").is_none()
            && pod.other("securityContext").is_none_or(Value::is_empty);
        let given = container.other("env").map_or(&[][..], Value::items);
        let has = |name: &&str| given.iter().any(|entry| entry.at("name").text() == *name);
        let is_given = server.needs.is_empty() || server.needs.iter().any(has);
        let port = given.iter().find(|entry| entry.at("name").text() == "PGPORT");
        if server.other_port(&words, port.map(|entry| entry.at("value").text())).is_some() {
            return None;
        }
        (is_alone && is_given && (is_usual || !server.has_pages)).then(|| Self::server(server))
    }

    /// Returns a program whose behavior is determined by running it.
    pub fn inside() -> Self {
        Self { is_inside: true, on_term: None, ..Self::silent() }
    }

    /// Returns a program that runs until it is stopped.
    pub fn process() -> Self {
        Self { on_term: Some((TERM, 0)), ..Self::unknown() }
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
        let is_first = matches!(path, "" | "/" | "/index.html");
        if is_first || !matches!(self.serves, Serves::Pages(_)) { 200 } else { 404 }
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
            ready_after: START,
            end: None,
            on_term: Some((TERM, TERMINATED)),
            serves: Serves::Anything,
            is_inside: false,
        }
    }
}

/// Returns a container's argv: its `command` and `args`, or the image's defaults.
pub fn words(container: &Container, env: &[(Str, Str)]) -> Vec<Str> {
    let expand = |word: &Str| Str::from(expanded(word, env));
    let (command, args) = (&container.command, &container.args);
    let given: Vec<Str> = command.iter().chain(args.iter()).map(expand).collect();
    let image = Image::find(&container.image);
    // The entrypoint of an unknown image is unknown too, so it is called `app`.
    let server = Reference::parse(&container.image).ok();
    let server = server.as_ref().and_then(Server::find);
    let program = [server.map_or("app", Server::program)];
    let own = image.map_or(&program[..], |image| image.command);
    let own = || own.iter().copied().map(Str::new_static);
    // Without `command`, `args` go to the image's entrypoint unless they start with a program.
    let is_own = command.is_empty()
        && (given.is_empty()
            || image.is_some_and(|image| image.is_fixed)
            || given[0].starts_with('-'));
    match (is_own, given.is_empty()) {
        (true, true) => own().collect(),
        (true, false) => own().take(1).chain(given).collect(),
        _ => given,
    }
}

/// Expands `$(NAME)` references. Models third_party/forked/golang/expansion Expand.
pub fn expanded(text: &str, known: &[(Str, Str)]) -> String {
    let (mut out, mut rest) = (String::new(), text);
    while let Some(at) = rest.find('$') {
        out.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        if let Some(behind) = rest.strip_prefix('$') {
            out.push('$');
            rest = behind;
            continue;
        }
        let name = rest.strip_prefix('(').and_then(|inner| inner.split_once(')'));
        let Some((name, behind)) = name else {
            out.push('$');
            continue;
        };
        match known.iter().rev().find(|(known, _)| known == name) {
            Some((_, value)) => out.push_str(value),
            None => out.push_str(&format!("$({name})")),
        }
        rest = behind;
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
