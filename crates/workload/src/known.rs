//! Image-specific programs: servers and their clients, interpreters and load generators.
//!
//! Based on the real programs, as far as they are commonly used in containers.

use std::sync::Arc;

use super::databases::Client;
use super::load::Load;
use super::names::Names;
use super::nginx::{self, Site};
use super::servers::Server;
use super::view::View;
use super::{flannel, interfaces, names, pages, processes, proxies, startup};
use orrery_api::Str;
use orrery_programs::files::{Files, whole};
use orrery_programs::net::Want;
use orrery_programs::shell::Shell;
use orrery_programs::{Start, Stream, World};
use orrery_sim::{Duration, Time};

/// A listening socket.
#[derive(Clone, PartialEq, Debug)]
pub struct Listener {
    pub port: u16,
    /// The time from which it accepts connections.
    pub since: Time,
    pub serves: Serves,
}

/// The source of a listener's responses.
#[derive(Clone, PartialEq, Debug)]
pub enum Serves {
    /// An nginx `server` block.
    Site(Arc<Site>),
    /// Static files: the document root and the server's name.
    Folder(Str, &'static str),
    /// A fixed response body.
    Text(Str),
    /// DNS, served by CoreDNS.
    Names(Names),
    /// Any other server, by name.
    Other(&'static str),
}

/// Default time from SIGTERM to exit.
const TERM: Duration = Duration::from_millis(150);
/// Run time of a one-liner with long output, such as the pi Job of the Kubernetes docs.
const LINE: Duration = Duration::from_secs(5);

/// Returns the argument that follows `flag`.
pub(super) fn behind<'a>(args: &[&'a str], flag: &str) -> Option<&'a str> {
    args.iter().skip_while(|arg| **arg != flag).nth(1).copied()
}

pub(super) fn done(code: i32, out: impl Into<String>) -> Start {
    Start::Done { said: vec![(Stream::Out, out.into())], code }
}

pub(super) fn failed(code: i32, err: impl Into<String>) -> Start {
    Start::Done { said: vec![(Stream::Err, err.into())], code }
}

pub(super) fn not_simulated(what: &str) -> Start {
    failed(1, format!("{what}: this is not part of the simulation\n"))
}

pub(super) fn runs(code: i32) -> Start {
    Start::Runs { end: None, on_term: Some((TERM, code)) }
}

impl View<'_> {
    /// Returns the pod's active listener on `port`, with the index of its container.
    pub fn listener(&self, port: u16) -> Option<(usize, &Listener)> {
        let rooms =
            self.rooms.iter().enumerate().filter_map(|(at, room)| Some((at, room.as_ref()?)));
        let mut all = rooms.flat_map(|(at, room)| room.listeners.iter().map(move |it| (at, it)));
        all.find(|(_, listener)| listener.port == port && listener.since <= self.now)
    }

    pub(super) fn listen(&mut self, port: u16, after: Duration, serves: Serves) {
        let since = self.now + after;
        self.room_mut().listeners.push(Listener { port, since, serves });
    }

    /// Returns an environment variable of the container.
    pub(super) fn variable(&self, name: &str) -> Option<&Str> {
        let env = &self.room().scene.env;
        env.iter().rev().find(|(known, _)| known == name).map(|(_, value)| value)
    }

    /// Writes a server's startup messages to the container log.
    pub(super) fn announce(&mut self, name: &'static str, is_given: bool) {
        let scene = self.room().scene.clone();
        let version = match name {
            "nginx" => pages::version(&scene.image),
            _ => scene.image.tag.to_string(),
        };
        let lines = startup::lines(name, &version, (self.now, &scene.place.address), is_given);
        for (after, stream, text) in lines {
            let at = self.now + after;
            self.room_mut().log(at, stream, &text);
        }
    }
}

/// Splits `argv` into the program's base name and its arguments.
fn called(words: &[Str]) -> (&str, Vec<&str>) {
    let name = words[0].rsplit('/').next().unwrap_or_default();
    (name, words[1..].iter().map(Str::as_str).collect())
}

/// Starts a program that reads interactive input.
pub fn start_typed(view: &mut View<'_>, id: u32, words: &[Str], shell: &Shell) -> Start {
    let (name, args) = called(words);
    let client = Client::of(view, name, &args, shell).filter(|_| view.place().has_terminal);
    client.map_or(Start::Reads, |client| client.start_typed(view, id))
}

/// Starts a program as process `id`.
// long: one arm for each program.
pub fn start(
    view: &mut View<'_>,
    id: u32,
    words: &[Str],
    input: Option<&str>,
    shell: &Shell,
) -> Start {
    let (name, args) = called(words);
    let image = view.room().scene.image.clone();
    // An unknown image is assumed to contain the container's command.
    let is_first = view.seat.channel == 0;
    if !image.has(&words[0], is_first) {
        return Start::Missing;
    }
    if let Some(want) = Want::read(words) {
        return want.map_or_else(|start| start, |want| view.call(id, want));
    }
    let is_by_hand = !is_first || view.place().has_terminal;
    // A version query must not start the server.
    if matches!(args[..], ["--version" | "-V" | "-v"]) && name != "nginx" && is_by_hand {
        return not_simulated(&format!("{name} {}", args[0]));
    }
    if let Some(client) = Client::of(view, name, &args, shell) {
        return client.start(view, id, input);
    }
    match name {
        "ab" => match Load::read(&args, view.now) {
            Ok(load) => view.start_load(id, load),
            Err(start) => start,
        },
        "flanneld" => flannel::agent(view, &args),
        "install-conf" => flannel::install_conf(view, &args),
        "nginx" => start_nginx(view, &args),
        "coredns" => names::start(view, &args),
        "kube-proxy" => proxies::start(view, &args),
        "httpd" if args.contains(&"-f") => {
            let port = behind(&args, "-p").and_then(|port| port.rsplit(':').next()?.parse().ok());
            let port = port.unwrap_or(80);
            let here = view.room().scene.directory.clone();
            let folder = whole(&here, behind(&args, "-h").unwrap_or("."));
            match serve(view, port, Serves::Folder(folder.into(), "httpd")) {
                // BusyBox httpd has no SIGTERM handler.
                Start::Runs { end, .. } => Start::Runs { end, on_term: None },
                failed => failed,
            }
        }
        "httpd" => done(0, ""),
        "stress" => stress(view, &args),
        "ip" => interfaces::ip(view, &args),
        "ifconfig" => interfaces::ifconfig(view, &args),
        "route" => interfaces::route(view, &args),
        "netstat" => interfaces::netstat(view, &args),
        "ss" => interfaces::ss(view, &args),
        "top" => processes::top(view, &args),
        "pidof" | "pgrep" => processes::find(view, name, &args),
        "killall" => failed(1, format!("{}: no process found\n", args.last().unwrap_or(&""))),
        "hello" => done(0, startup::greeting()),
        "http-echo" => {
            let value = |flag: &str| {
                args.iter().find_map(|arg| arg.trim_start_matches('-').strip_prefix(flag))
            };
            let port =
                value("listen=").and_then(|it| it.rsplit(':').next()?.parse().ok()).unwrap_or(5678);
            let text = value("text=").unwrap_or("hello-world").to_owned() + "\n";
            serve(view, port, Serves::Text(text.into()))
        }
        // This step copies configuration for the containers that start after it.
        "gateway" if args.first() == Some(&"initialize") => done(0, ""),
        "agnhost" => {
            let port = args.iter().find_map(|arg| arg.strip_prefix("--http-port="));
            let port = port.or(args.iter().find_map(|arg| arg.strip_prefix("--port=")));
            let port = port.and_then(|port| port.parse().ok()).unwrap_or(8080);
            match args.first() {
                Some(&("netexec" | "serve-hostname")) => {
                    serve(view, port, Serves::Other("agnhost"))
                }
                _ => runs(0),
            }
        }
        "python" | "python3" | "perl" | "ruby" | "node" | "php" => interpret(view, words, &args),
        "apk" | "apt" | "apt-get" | "dpkg" | "pip" | "git" | "vi" | "kubectl" => {
            not_simulated(name)
        }
        "iptables" | "npm" | "tcpdump" | "traceroute" if is_by_hand => not_simulated(name),
        _ => other(view, name, &words[1..]),
    }
}

/// Starts a well-known server by program name. An unknown program listens on the container's
/// declared ports.
fn other(view: &mut View<'_>, name: &str, args: &[Str]) -> Start {
    let Some(server) = Server::of(&view.room().scene.image, name) else {
        let ports = view.room().scene.ports.clone();
        for port in ports {
            view.listen(port, Duration::from_millis(500), Serves::Other("app"));
        }
        return runs(143);
    };
    let is_given =
        server.needs.is_empty() || server.needs.iter().any(|name| view.variable(name).is_some());
    view.announce(server.name(), is_given);
    if !is_given {
        return failed(1, "");
    }
    let mut ports = server.ports.to_vec();
    if let Some(port) = server.other_port(args, view.variable("PGPORT").map(Str::as_str)) {
        ports[0] = port;
    }
    if let Some(taken) = ports.iter().find(|port| view.listener(**port).is_some()) {
        return failed(1, format!("{name}: bind to port {taken}: Address already in use\n"));
    }
    view.room_mut().arguments = args.to_vec();
    let ready = Duration::from_millis(server.ready_ms.into());
    for port in ports {
        let serves = match server.has_pages {
            true => Serves::Folder(pages::root(server.name()).into(), server.name()),
            false => Serves::Other(server.name()),
        };
        view.listen(port, ready, serves);
    }
    let term = Duration::from_millis(server.term_ms.into());
    Start::Runs { end: None, on_term: Some((term, server.term_code)) }
}

fn serve(view: &mut View<'_>, port: u16, serves: Serves) -> Start {
    if view.listener(port).is_some() {
        return failed(1, "bind: Address already in use\n");
    }
    view.listen(port, Duration::ZERO, serves);
    runs(143)
}

fn start_nginx(view: &mut View<'_>, args: &[&str]) -> Start {
    const TEST: &str = "/etc/nginx/nginx.conf";
    let sites = nginx::sites(view);
    if args.contains(&"-v") {
        let version = pages::version(&view.room().scene.image);
        return failed(0, format!("nginx version: nginx/{version}\n"));
    }
    if args.contains(&"-s") {
        return done(0, "");
    }
    if args.contains(&"-t") {
        return match sites {
            Ok(_) => failed(
                0,
                format!(
                    "nginx: the configuration file {TEST} syntax is ok\nnginx: configuration file {TEST} \
                 test is successful\n"
                ),
            ),
            Err(why) => failed(
                1,
                format!("nginx: [emerg] {why}\nnginx: configuration file {TEST} test failed\n"),
            ),
        };
    }
    let time = startup::slashed(view.now);
    let emergency = |why: &str| failed(1, format!("{time} [emerg] 1#1: {why}\n"));
    let sites = match sites {
        Ok(sites) => sites,
        Err(why) => return emergency(&why),
    };
    if let Err(fault) = view.make_folder("/var/cache/nginx/client_temp") {
        let number = match fault {
            orrery_programs::files::Fault::ReadOnly => 30,
            orrery_programs::files::Fault::Exists => 0,
            _ => 13,
        };
        if number != 0 {
            let why = fault.text();
            return emergency(&format!(
                "mkdir() \"/var/cache/nginx/client_temp\" failed ({number}: {why})"
            ));
        }
    }
    if let Some(site) = sites.iter().find(|site| view.listener(site.port).is_some()) {
        return cannot_bind(view, site.port);
    }
    // Without `daemon off`, nginx daemonizes and the foreground process exits.
    let stays = args.iter().any(|arg| arg.contains("daemon off"));
    if !stays {
        return done(0, "");
    }
    view.announce("nginx", true);
    for site in sites {
        view.listen(site.port, Duration::from_millis(50), Serves::Site(site.into()));
    }
    Start::Runs { end: None, on_term: Some((Duration::from_millis(60), 0)) }
}

/// Fails as nginx does when its port is in use: five attempts, half a second apart.
fn cannot_bind(view: &mut View<'_>, port: u16) -> Start {
    const TRIES: u32 = 5;
    const PAUSE: Duration = Duration::from_millis(500);
    let why = format!("bind() to 0.0.0.0:{port} failed (98: Address already in use)");
    for tried in 0..=TRIES {
        let at = view.now + PAUSE * tried;
        let why = if tried == TRIES { "still could not bind()" } else { &why };
        let line = format!("{} [emerg] 1#1: {why}\n", startup::slashed(at));
        view.room_mut().log(at, Stream::Err, &line);
    }
    Start::Runs { end: Some((PAUSE * TRIES, 1)), on_term: Some((Duration::ZERO, 0)) }
}

/// Runs `stress --vm N --vm-bytes SIZE`.
fn stress(view: &View<'_>, args: &[&str]) -> Start {
    let value = |flag| behind(args, flag);
    let asked = super::usage::Stress::read(args).bytes;
    let ends = value("--timeout").or(value("-t"));
    let ends = ends.and_then(orrery_programs::shell::duration).map(|after| (after, 0));
    match view.room().scene.memory {
        Some(limit) if asked > limit => Start::Starves,
        _ => Start::Runs { end: ends, on_term: Some((TERM, 143)) },
    }
}

/// Runs an interpreter: a one-liner prints and exits, and a script runs as a server.
fn interpret(view: &mut View<'_>, words: &[Str], args: &[&str]) -> Start {
    if let Some(at) = args.iter().position(|arg| *arg == "http.server") {
        let port = args.get(at + 1).and_then(|port| port.parse().ok()).unwrap_or(8000);
        let here = view.room().scene.directory.clone();
        return serve(view, port, Serves::Folder(here, "python"));
    }
    let is_line = |arg: &&str| {
        let flags =
            arg.strip_prefix('-').filter(|flags| flags.len() < 7 && !flags.starts_with('-'));
        flags.is_some_and(|flags| flags.ends_with(['c', 'e', 'p', 'r']))
    };
    if !args.iter().any(is_line) {
        return match args.is_empty() {
            true => done(0, ""),
            false => other(view, &words[0], &words[1..]),
        };
    }
    let text = startup::line_output(words);
    if text.len() < 200 {
        return done(0, text);
    }
    view.print(Stream::Out, &text);
    Start::Runs { end: Some((LINE, 0)), on_term: None }
}
