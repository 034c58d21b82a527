//! Image-specific programs: servers and their clients, interpreters and load generators.
//!
//! Based on the real programs, as far as they are commonly used in containers.

use std::sync::Arc;

use super::apache_bench::ApacheBench;
use super::coredns::CoreDns;
use super::databases::DatabaseClient;
use super::nginx::{self, ServerBlock};
use super::servers::Server;
use super::view::View;
use super::{coredns, flannel, http, interfaces, processes, proxies, startup};
use orrery_api::Str;
use orrery_programs::files::{Files, absolute_path};
use orrery_programs::net::NetRequest;
use orrery_programs::shell::Shell;
use orrery_programs::{ProgramState, Stream, World};
use orrery_sim::{Duration, Time};

/// A listening socket.
#[derive(Clone, PartialEq, Debug)]
pub struct Listener {
    pub port: u16,
    /// The time from which it accepts connections.
    pub since: Time,
    pub handler: Handler,
}

/// The source of a listener's responses.
#[derive(Clone, PartialEq, Debug)]
pub enum Handler {
    /// An nginx `server` block.
    Nginx(Arc<ServerBlock>),
    /// Static files: the document root and the server's name.
    StaticFiles(Str, &'static str),
    /// A fixed response body.
    Text(Str),
    /// DNS, served by CoreDNS.
    Dns(CoreDns),
    /// Any other server, by name.
    Other(&'static str),
}

/// Default time from SIGTERM to exit.
const TERM_DELAY: Duration = Duration::from_millis(150);
/// Run time of a one-liner with long output, such as the pi Job of the Kubernetes docs.
const ONE_LINER_TIME: Duration = Duration::from_secs(5);

/// Returns the argument that follows `flag`.
pub(super) fn flag_value<'a>(args: &[&'a str], flag: &str) -> Option<&'a str> {
    args.iter().skip_while(|arg| **arg != flag).nth(1).copied()
}

pub(super) fn done(code: i32, out: impl Into<String>) -> ProgramState {
    ProgramState::Exited { output: vec![(Stream::Out, out.into())], code }
}

pub(super) fn failed(code: i32, err: impl Into<String>) -> ProgramState {
    ProgramState::Exited { output: vec![(Stream::Err, err.into())], code }
}

pub(super) fn not_simulated(what: &str) -> ProgramState {
    failed(1, format!("{what}: this is not part of the simulation\n"))
}

pub(super) fn runs(code: i32) -> ProgramState {
    ProgramState::Running { end: None, on_term: Some((TERM_DELAY, code)) }
}

impl View<'_> {
    /// Returns the pod's active listener on `port`, with the index of its container.
    pub fn listener(&self, port: u16) -> Option<(usize, &Listener)> {
        let containers = self
            .containers
            .iter()
            .enumerate()
            .filter_map(|(at, container)| Some((at, container.as_ref()?)));
        let mut all = containers
            .flat_map(|(at, container)| container.listeners.iter().map(move |it| (at, it)));
        all.find(|(_, listener)| listener.port == port && listener.since <= self.now)
    }

    pub(super) fn listen(&mut self, port: u16, after: Duration, handler: Handler) {
        let since = self.now + after;
        self.container_mut().listeners.push(Listener { port, since, handler });
    }

    /// Returns an environment variable of the container.
    pub(super) fn env_var(&self, name: &str) -> Option<&Str> {
        let env = &self.container().config.env;
        env.iter().rev().find(|(known, _)| known == name).map(|(_, value)| value)
    }

    /// Writes a server's startup messages to the container log.
    pub(super) fn log_startup(&mut self, name: &'static str, has_required_env: bool) {
        let config = self.container().config.clone();
        let version = match name {
            "nginx" => http::version(&config.image),
            _ => config.image.tag.to_string(),
        };
        let lines =
            startup::lines(name, &version, (self.now, &config.place.address), has_required_env);
        for (after, stream, text) in lines {
            let at = self.now + after;
            self.container_mut().log(at, stream, &text);
        }
    }
}

/// Splits `argv` into the program's base name and its arguments.
fn split_argv(argv: &[Str]) -> (&str, Vec<&str>) {
    let name = argv[0].rsplit('/').next().unwrap_or_default();
    (name, argv[1..].iter().map(Str::as_str).collect())
}

/// Starts a program that reads interactive input.
pub fn start_interactive(
    view: &mut View<'_>,
    id: u32,
    argv: &[Str],
    shell: &Shell,
) -> ProgramState {
    let (name, args) = split_argv(argv);
    let client = DatabaseClient::product(view, name, &args, shell)
        .filter(|_| view.process_env().has_terminal);
    client.map_or(ProgramState::NeedsStdin, |client| client.start_interactive(view, id))
}

/// Starts a program as process `id`.
// long: one arm for each program.
pub fn start(
    view: &mut View<'_>,
    id: u32,
    argv: &[Str],
    input: Option<&str>,
    shell: &Shell,
) -> ProgramState {
    let (name, args) = split_argv(argv);
    let image = view.container().config.image.clone();
    // An unknown image is assumed to contain the container's command.
    let is_main = view.attachment.channel == 0;
    if !image.has(&argv[0], is_main) {
        return ProgramState::NotFound;
    }
    if let Some(request) = NetRequest::parse(argv) {
        return request.map_or_else(|start| start, |request| view.call(id, request));
    }
    let is_interactive = !is_main || view.process_env().has_terminal;
    // A version query must not start the server.
    if matches!(args[..], ["--version" | "-V" | "-v"]) && name != "nginx" && is_interactive {
        return not_simulated(&format!("{name} {}", args[0]));
    }
    if let Some(client) = DatabaseClient::product(view, name, &args, shell) {
        return client.start(view, id, input);
    }
    match name {
        "ab" => match ApacheBench::parse(&args, view.now) {
            Ok(load) => view.start_load(id, load),
            Err(start) => start,
        },
        "flanneld" => flannel::start_flanneld(view, &args),
        "install-conf" => flannel::install_conf(view, &args),
        "nginx" => start_nginx(view, &args),
        "coredns" => coredns::start(view, &args),
        "kube-proxy" => proxies::start(view, &args),
        "httpd" if args.contains(&"-f") => {
            let port =
                flag_value(&args, "-p").and_then(|port| port.rsplit(':').next()?.parse().ok());
            let port = port.unwrap_or(80);
            let cwd = view.container().config.directory.clone();
            let dir = absolute_path(&cwd, flag_value(&args, "-h").unwrap_or("."));
            match serve(view, port, Handler::StaticFiles(dir.into(), "httpd")) {
                // BusyBox httpd has no SIGTERM handler.
                ProgramState::Running { end, .. } => ProgramState::Running { end, on_term: None },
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
        "hello" => done(0, startup::hello_world()),
        "http-echo" => {
            let value = |flag: &str| {
                args.iter().find_map(|arg| arg.trim_start_matches('-').strip_prefix(flag))
            };
            let port =
                value("listen=").and_then(|it| it.rsplit(':').next()?.parse().ok()).unwrap_or(5678);
            let text = value("text=").unwrap_or("hello-world").to_owned() + "\n";
            serve(view, port, Handler::Text(text.into()))
        }
        // This step copies configuration for the containers that start after it.
        "gateway" if args.first() == Some(&"initialize") => done(0, ""),
        "agnhost" => {
            let port = args.iter().find_map(|arg| arg.strip_prefix("--http-port="));
            let port = port.or(args.iter().find_map(|arg| arg.strip_prefix("--port=")));
            let port = port.and_then(|port| port.parse().ok()).unwrap_or(8080);
            match args.first() {
                Some(&("netexec" | "serve-hostname")) => {
                    serve(view, port, Handler::Other("agnhost"))
                }
                _ => runs(0),
            }
        }
        "python" | "python3" | "perl" | "ruby" | "node" | "php" => interpret(view, argv, &args),
        "apk" | "apt" | "apt-get" | "dpkg" | "pip" | "git" | "vi" | "kubectl" => {
            not_simulated(name)
        }
        "iptables" | "npm" | "tcpdump" | "traceroute" if is_interactive => not_simulated(name),
        _ => start_server(view, name, &argv[1..]),
    }
}

/// Starts a well-known server by program name. An unknown program listens on the container's
/// declared ports.
fn start_server(view: &mut View<'_>, name: &str, args: &[Str]) -> ProgramState {
    let Some(server) = Server::of(&view.container().config.image, name) else {
        let ports = view.container().config.ports.clone();
        for port in ports {
            view.listen(port, Duration::from_millis(500), Handler::Other("app"));
        }
        return runs(143);
    };
    let has_required_env = server.required_env.is_empty()
        || server.required_env.iter().any(|name| view.env_var(name).is_some());
    view.log_startup(server.name(), has_required_env);
    if !has_required_env {
        return failed(1, "");
    }
    let mut ports = server.ports.to_vec();
    if let Some(port) = server.port_override(args, view.env_var("PGPORT").map(Str::as_str)) {
        ports[0] = port;
    }
    if let Some(taken) = ports.iter().find(|port| view.listener(**port).is_some()) {
        return failed(1, format!("{name}: bind to port {taken}: Address already in use\n"));
    }
    view.container_mut().server_args = args.to_vec();
    let ready = Duration::from_millis(server.ready_ms.into());
    for port in ports {
        let handler = match server.has_pages {
            true => Handler::StaticFiles(http::root(server.name()).into(), server.name()),
            false => Handler::Other(server.name()),
        };
        view.listen(port, ready, handler);
    }
    let term = Duration::from_millis(server.term_ms.into());
    ProgramState::Running { end: None, on_term: Some((term, server.term_code)) }
}

fn serve(view: &mut View<'_>, port: u16, handler: Handler) -> ProgramState {
    if view.listener(port).is_some() {
        return failed(1, "bind: Address already in use\n");
    }
    view.listen(port, Duration::ZERO, handler);
    runs(143)
}

fn start_nginx(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    const CONFIG: &str = "/etc/nginx/nginx.conf";
    let sites = nginx::servers(view);
    if args.contains(&"-v") {
        let version = http::version(&view.container().config.image);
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
                    "nginx: the configuration file {CONFIG} syntax is ok\nnginx: configuration file {CONFIG} \
                 test is successful\n"
                ),
            ),
            Err(reason) => failed(
                1,
                format!(
                    "nginx: [emerg] {reason}\nnginx: configuration file {CONFIG} test failed\n"
                ),
            ),
        };
    }
    let time = startup::slash_timestamp(view.now);
    let emergency = |reason: &str| failed(1, format!("{time} [emerg] 1#1: {reason}\n"));
    let sites = match sites {
        Ok(sites) => sites,
        Err(reason) => return emergency(&reason),
    };
    if let Err(error) = view.create_dir("/var/cache/nginx/client_temp") {
        let errno = match error {
            orrery_programs::files::FsError::ReadOnly => 30,
            orrery_programs::files::FsError::Exists => 0,
            _ => 13,
        };
        if errno != 0 {
            let reason = error.message();
            return emergency(&format!(
                "mkdir() \"/var/cache/nginx/client_temp\" failed ({errno}: {reason})"
            ));
        }
    }
    if let Some(site) = sites.iter().find(|site| view.listener(site.port).is_some()) {
        return cannot_bind(view, site.port);
    }
    // Without `daemon off`, nginx daemonizes and the foreground process exits.
    let is_foreground = args.iter().any(|arg| arg.contains("daemon off"));
    if !is_foreground {
        return done(0, "");
    }
    view.log_startup("nginx", true);
    for site in sites {
        view.listen(site.port, Duration::from_millis(50), Handler::Nginx(site.into()));
    }
    ProgramState::Running { end: None, on_term: Some((Duration::from_millis(60), 0)) }
}

/// Fails as nginx does when its port is in use: five attempts, half a second apart.
fn cannot_bind(view: &mut View<'_>, port: u16) -> ProgramState {
    const TRIES: u32 = 5;
    const PAUSE: Duration = Duration::from_millis(500);
    let reason = format!("bind() to 0.0.0.0:{port} failed (98: Address already in use)");
    for tried in 0..=TRIES {
        let at = view.now + PAUSE * tried;
        let reason = if tried == TRIES { "still could not bind()" } else { &reason };
        let line = format!("{} [emerg] 1#1: {reason}\n", startup::slash_timestamp(at));
        view.container_mut().log(at, Stream::Err, &line);
    }
    ProgramState::Running { end: Some((PAUSE * TRIES, 1)), on_term: Some((Duration::ZERO, 0)) }
}

/// Runs `stress --vm N --vm-bytes SIZE`.
fn stress(view: &View<'_>, args: &[&str]) -> ProgramState {
    let value = |flag| flag_value(args, flag);
    let requested = super::usage::Stress::read(args).bytes;
    let ends = value("--timeout").or(value("-t"));
    let ends = ends.and_then(orrery_programs::shell::parse_duration).map(|after| (after, 0));
    match view.container().config.memory {
        Some(limit) if requested > limit => ProgramState::OutOfMemory,
        _ => ProgramState::Running { end: ends, on_term: Some((TERM_DELAY, 143)) },
    }
}

/// Runs an interpreter: a one-liner prints and exits, and a script runs as a server.
fn interpret(view: &mut View<'_>, argv: &[Str], args: &[&str]) -> ProgramState {
    if let Some(at) = args.iter().position(|arg| *arg == "http.server") {
        let port = args.get(at + 1).and_then(|port| port.parse().ok()).unwrap_or(8000);
        let cwd = view.container().config.directory.clone();
        return serve(view, port, Handler::StaticFiles(cwd, "python"));
    }
    let is_eval_flag = |arg: &&str| {
        let flags =
            arg.strip_prefix('-').filter(|flags| flags.len() < 7 && !flags.starts_with('-'));
        flags.is_some_and(|flags| flags.ends_with(['c', 'e', 'p', 'r']))
    };
    if !args.iter().any(is_eval_flag) {
        return match args.is_empty() {
            true => done(0, ""),
            false => start_server(view, &argv[0], &argv[1..]),
        };
    }
    let text = match startup::one_liner_output(argv) {
        Ok(text) => text,
        Err(error) => return done(1, error),
    };
    if text.len() < 200 {
        return done(0, text);
    }
    view.print(Stream::Out, &text);
    ProgramState::Running { end: Some((ONE_LINER_TIME, 0)), on_term: None }
}
