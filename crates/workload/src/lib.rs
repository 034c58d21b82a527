//! What runs in containers.
//!
//! Models nothing of Kubernetes: it stands for the programs in images. What a server or a `sleep`
//! does is known from its manifest alone ([`Program::known`]), so that a pod nobody looks into
//! costs nothing. Everything else runs [`Inside`], as do those as soon as somebody looks.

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

/// What is known of a program from its start on.
#[derive(Clone, PartialEq, Debug)]
pub struct Program {
    /// After how long it answers.
    pub ready_after: Duration,
    /// After how long it ends by itself, and with what code.
    pub end: Option<(Duration, i32)>,
    /// After how long it ends when told to with SIGTERM, and with what code; a first process that
    /// does not deal with the signal ignores it.
    pub on_term: Option<(Duration, i32)>,
    /// Where it answers.
    pub serves: Serves,
    /// Whether what it does is found out by running it.
    pub is_inside: bool,
}

/// Where a program answers requests.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Serves {
    /// Nowhere.
    Nothing,
    /// On these ports. Of pages it has only the first.
    Pages(&'static [u16]),
    /// On these ports, whatever is asked.
    Ports(&'static [u16]),
    /// Wherever its manifest says so: a program nobody knows.
    Anything,
}

/// How long a program takes to end once it has been told to, unless it is known to take longer.
const TERM: Duration = Duration::from_millis(150);
/// How long a program that nobody knows takes until it answers.
const START: Duration = Duration::from_millis(500);
/// Models what a shell says of a process that SIGTERM ended.
const TERMINATED: i32 = 128 + 15;

impl Program {
    /// What a container of a pod will do, if that is known from the manifest alone.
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
        // What prepares something for others ends by itself.
        let is_errand = words.get(1).is_some_and(|word| word == "initialize");
        if is_errand || is_open("stdin") || is_open("tty") {
            return None;
        }
        let reference = Reference::parse(&container.image).ok()?;
        let has_own = !container.command.is_empty() || !container.args.is_empty();
        let server = Server::find(&reference);
        // What a server without pages is told changes nothing here.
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
            // A program of an image that nobody knows runs as long as it is left alone.
            let is_known = Image::find(&container.image).is_some();
            let is_common = words.first().is_some_and(|word| {
                let word = word.rsplit('/').next().unwrap_or_default();
                images::has("debian", word, false) || images::has("busybox", word, false)
            });
            return (!is_known && !is_common).then(Self::unknown);
        };
        // What is mounted into its settings may keep it from starting, and so may rights.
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

    /// A program of which is found out what it does by running it.
    pub fn inside() -> Self {
        Self { is_inside: true, on_term: None, ..Self::silent() }
    }

    /// A program that runs until it is stopped from outside.
    pub fn process() -> Self {
        Self { on_term: Some((TERM, 0)), ..Self::unknown() }
    }

    /// Whether somebody listens at a port so long after the start. Of a program nobody knows it is
    /// known by its manifest alone, which declares `declared`.
    pub fn listens(&self, port: u16, elapsed: Duration, declared: &[u16]) -> bool {
        elapsed >= self.ready_after
            && match &self.serves {
                Serves::Nothing => false,
                Serves::Pages(ports) | Serves::Ports(ports) => ports.contains(&port),
                Serves::Anything => declared.contains(&port),
            }
    }

    /// The code with which a path is answered.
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

/// The words that a container runs: what it is given, or what its image has for that.
pub fn words(container: &Container, env: &[(Str, Str)]) -> Vec<Str> {
    let expand = |word: &Str| Str::from(expanded(word, env));
    let (command, args) = (&container.command, &container.args);
    let given: Vec<Str> = command.iter().chain(args.iter()).map(expand).collect();
    let image = Image::find(&container.image);
    // Of an image that nobody knows the name of its program is not known either.
    let server = Reference::parse(&container.image).ok();
    let server = server.as_ref().and_then(Server::find);
    let program = [server.map_or("app", Server::program)];
    let own = image.map_or(&program[..], |image| image.command);
    let own = || own.iter().copied().map(Str::new_static);
    // Arguments alone go to the image's own program, unless they are a command.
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

/// A text with `$(NAME)` put in. Models third_party/forked/golang/expansion Expand.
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

/// Where the programs of an image begin when nothing else is asked for.
pub fn directory(image: &str) -> &'static str {
    match Reference::parse(image).as_ref().map(short_name) {
        Ok("httpd") => "/usr/local/apache2",
        Ok("redis") => "/data",
        _ => "/",
    }
}

/// Who runs the programs of an image when nobody else is asked for.
pub fn user(image: &str) -> u32 {
    Image::find(image).map_or(0, |image| image.user)
}

/// An official image's own name, or a repository without Docker Hub's.
fn short_name(reference: &Reference) -> &str {
    let hub = reference.domain == "docker.io";
    match reference.official() {
        Some(name) => name,
        None if hub => &reference.path,
        None => reference.path.rsplit('/').next().unwrap_or_default(),
    }
}

/// Reads a list of words from a manifest.
pub fn listed(value: &Value) -> Vec<Str> {
    value.items().iter().map(Str::load).collect()
}

/// Whether an init container stays beside the others once it has started.
/// Models pkg/api/v1/pod/util.go IsRestartableInitContainer.
pub fn is_sidecar(container: &Container) -> bool {
    container.restart_policy.as_deref() == Some("Always")
}

#[cfg(test)]
mod tests;
