//! Image-specific programs: servers and their clients, interpreters and load generators.
//!
//! Based on the real programs, as far as they are commonly used in containers.

use super::apache_bench::ApacheBench;
use super::capabilities::NET_RAW;
use super::databases::{DatabaseClient, entrypoint};
use super::images::{self, ImageBase, base_name};
use super::listeners::Handler;
use super::load::Load;
use super::load_test::LoadTest;
use super::servers::{self, option, serve};
use super::view::View;
use super::{
    agnhost, assumed, calico, coredns, flannel, interfaces, interpreters, nginx, packages,
    processes, proxies, startup,
};
use orrery_api::Str;
use orrery_sim::{Duration, Printout, declined};
use orrery_userland::files::{Files, absolute_path};
use orrery_userland::net::{ClientEnv, NetRequest, Reach};
use orrery_userland::shell::{DEV_TCP, Shell};
use orrery_userland::{ProgramState, Stream, World};

/// Default time from SIGTERM to exit.
const TERM_DELAY: Duration = Duration::from_millis(150);

/// Returns the argument that follows `flag`.
pub(super) fn flag_value<'a>(args: &[&'a str], flag: &str) -> Option<&'a str> {
    args.iter().skip_while(|arg| **arg != flag).nth(1).copied()
}

pub(super) fn done(code: i32, out: impl Into<Printout>) -> ProgramState {
    ProgramState::Exited { output: vec![(Stream::Out, out.into())], code }
}

pub(super) fn failed(code: i32, err: impl Into<Printout>) -> ProgramState {
    ProgramState::Exited { output: vec![(Stream::Err, err.into())], code }
}

pub(super) fn not_simulated(what: &str) -> ProgramState {
    failed(1, declined!("{what}: this is not part of the simulation\n"))
}

pub(super) fn runs(code: i32) -> ProgramState {
    ProgramState::Running { end: None, on_term: Some((TERM_DELAY, code)) }
}

impl View<'_> {
    /// Returns an environment variable of the container.
    pub(super) fn env_var(&self, name: &str) -> Option<&Str> {
        let env = &self.container().config.env;
        env.iter().rev().find(|(known, _)| known == name).map(|(_, value)| value)
    }

    /// Writes a server's startup messages to the container log.
    pub(super) fn log_startup(&mut self, name: &'static str) {
        let config = self.container().config.clone();
        let version = match name {
            "nginx" => nginx::version(&config.image),
            _ => config.image.tag.to_string(),
        };
        let lines = startup::lines(name, &version, (self.now, &config.place.address));
        for (after, stream, text) in lines {
            let at = self.now + after;
            self.container_mut().log(at, stream, &text);
        }
    }
}

/// Splits `argv` into the program's base name and its arguments.
fn split_argv(argv: &[Str]) -> (&str, Vec<&str>) {
    (base_name(&argv[0]), argv[1..].iter().map(Str::as_str).collect())
}

/// Returns whether an argument of `nc` makes it listen.
fn is_listen_flag(arg: &&str) -> bool {
    arg.starts_with('-') && !arg.starts_with("--") && arg.contains('l')
}

/// Starts a program that reads interactive input.
pub(crate) fn start_interactive(
    view: &mut View<'_>,
    id: u32,
    argv: &[Str],
    shell: &Shell,
) -> ProgramState {
    let (name, args) = split_argv(argv);
    // What is typed at `nc` is not sent.
    if name == "nc" && !args.iter().any(is_listen_flag) {
        return start(view, id, argv, Some(""), shell);
    }
    let client = DatabaseClient::product(view, name, &args, shell)
        .filter(|_| view.process_env().has_terminal);
    client.map_or(ProgramState::NeedsStdin, |client| client.start_interactive(view, id))
}

/// Returns whether a program is run as itself in any image, rather than as an unknown program.
pub(crate) fn is_implemented(name: &str) -> bool {
    const IN_NO_BASE: &str = "agnhost dumb-init flanneld fortio hey http-echo k6 kube-proxy locust \
        mongo php siege tini vegeta wrk";
    images::is_tool(name) || IN_NO_BASE.split(' ').any(|known| known == name)
}

/// Starts a program as process `id`.
// long: one arm for each program.
pub(crate) fn start(
    view: &mut View<'_>,
    id: u32,
    argv: &[Str],
    input: Option<&str>,
    shell: &Shell,
) -> ProgramState {
    let (name, args) = split_argv(argv);
    let config = view.container().config.clone();
    let is_main = view.attachment.channel == 0;
    if argv[0] == DEV_TCP {
        let args = [&["-vz"], &args[..]].concat();
        let reach = Reach::parse("nc", &args).map(|reach| NetRequest::Reach(reach.into()));
        return reach.map_or(ProgramState::NotFound, |request| view.call(id, request));
    }
    if !view.has_installed(&argv[0], is_main) {
        return ProgramState::NotFound;
    }
    if is_main && let Some(failure) = view.hidden_program_failure() {
        return failure;
    }
    if let Some(line) = hosts_entry(view, name, &args) {
        return done(0, line);
    }
    // BusyBox's ping needs a raw socket; the others use an unprivileged one.
    let is_busybox = config.image.base() == Some(ImageBase::Busybox);
    if name == "ping" && is_busybox && !config.is_capable(NET_RAW) {
        return failed(1, "ping: permission denied (are you root?)\n");
    }
    if name == "nc" && args.iter().any(is_listen_flag) {
        return super::netcat::listen(view, &args, input);
    }
    if let Some(request) = NetRequest::of_command(argv, ClientEnv::of(view, shell, input)) {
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
    let known = config.image.known();
    let rest = &argv[1..];
    let like = known.map_or("", |image| image.like());
    match name {
        "docker-entrypoint.sh" if config.image.base().is_some() && !rest.is_empty() => {
            let is_wrapper = |arg: &&Str| base_name(arg) == name;
            match &rest[rest.iter().take_while(is_wrapper).count()..] {
                [] => done(0, ""),
                command => start(view, id, command, input, shell),
            }
        }
        "ab" => match ApacheBench::parse(&args, view.now) {
            Ok(load) => view.start_load(id, load),
            Err(start) => start,
        },
        "flanneld" => flannel::start_flanneld(view, &args),
        "install-conf" => flannel::install_conf(view, &args),
        "nginx" | "nginx-debug" if like == "nginx" => nginx::start(view, rest),
        "coredns" if known.is_some() => coredns::start(view, &args),
        "kube-proxy" => proxies::start(view, &args),
        "httpd" if like == "httpd" && args.contains(&"-DFOREGROUND") => {
            start(view, id, &[Str::new_static("httpd-foreground")], input, shell)
        }
        "httpd" if config.image.base().is_some() => busybox_httpd(view, rest),
        "hey" | "fortio" if name == "hey" || args.first() == Some(&"load") => {
            match LoadTest::parse(name, &args, view.now) {
                Ok(test) => view.begin_load(id, Load::Test(test)),
                Err(start) => start,
            }
        }
        "fortio" | "k6" | "locust" | "siege" | "vegeta" | "wrk"
            if is_main && (config.image.is_assumed() || !config.ports.is_empty()) =>
        {
            start_unknown(view, argv)
        }
        "fortio" if args.first() != Some(&"server") => not_simulated(&argv.join(" ")),
        "k6" | "locust" | "siege" | "vegeta" | "wrk" => not_simulated(name),
        "stress" => stress(view, id, &args),
        "ip" => interfaces::ip(view, &args),
        "ifconfig" => interfaces::ifconfig(view, &args),
        "route" => interfaces::route(view, &args),
        "netstat" => interfaces::netstat(view, &args),
        "ss" => interfaces::ss(view, &args),
        "sysctl" => super::sysctl::sysctl(view, &args),
        "mount" => super::mounts::list(view, &args),
        "top" => processes::top(view, &args),
        "pidof" | "pgrep" | "pkill" | "killall" => {
            orrery_userland::pgrep::find(&view.processes(), name, &args)
        }
        "hello" if like == "hello-world" => done(0, startup::hello_world()),
        "http-echo" => {
            let text = option(rest, "-text").unwrap_or("hello-world").to_owned() + "\n";
            serve(view, option(rest, "-listen").unwrap_or("5678"), Handler::Text(text.into()))
        }
        "agnhost" | "agnhost-2" => {
            agnhost::local::start(view, argv).unwrap_or_else(|| agnhost::start(view, rest))
        }
        "nnp" if like == "nonewprivs" => agnhost::local::effective_uid(view, true),
        "server" if like == "liveness" => agnhost::start(view, &[Str::new_static("liveness")]),
        "python" | "python3" | "perl" | "ruby" | "node" | "php" => {
            interpreters::start(view, name, argv)
        }
        _ if packages::MANAGERS.contains(&name) => packages::run(view, name, &args),
        _ => entrypoint::run(view, argv, shell).unwrap_or_else(|| start_unknown(view, argv)),
    }
}

/// Starts a program that has no implementation of its own: a server of the catalog, or an unknown
/// program whose behavior is assumed.
pub(super) fn start_unknown(view: &mut View<'_>, argv: &[Str]) -> ProgramState {
    let name = base_name(&argv[0]);
    let config = view.container().config.clone();
    let known = config.image.known();
    let is_main = view.attachment.channel == 0;
    if let Some(image) = known.filter(|image| image.is_own_program(name))
        && let Some(timing) = image.server()
        // In an init container, a configurable program is given a setup task.
        && !(image.is_configurable() && config.expected.runs_to_completion)
    {
        return servers::start(view, image, timing, &argv[1..]);
    }
    match (config.image.base(), is_main) {
        (Some(_), _) if matches!(name, "chroot" | "dpkg" | "git" | "vi") => not_simulated(name),
        (_, true)
            if view.process_env().has_terminal && !config.expected.names(name) && name != "app" =>
        {
            not_simulated(name)
        }
        (_, true) if known.is_some_and(|image| image.like() == "calico") => calico::start(view),
        (_, true) => assumed::start(view),
        (_, false) if config.expected.names(name) => {
            failed(0, declined!("{name}: not simulated; assumed to succeed\n"))
        }
        (_, false) => not_simulated(name),
    }
}

/// Returns the output of `getent hosts NAME` if `/etc/hosts` has the name. IPv6 comes first.
fn hosts_entry(view: &View<'_>, program: &str, args: &[&str]) -> Option<String> {
    let ("getent", ["hosts", name]) = (program, args) else { return None };
    let text = view.entry("/etc/hosts").ok()?.kind.read().ok()?;
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let lines = lines.filter(|line| line.split_whitespace().any(|field| field == *name));
    let (ip, names) = lines.min_by_key(|line| !line.contains(':'))?.split_once([' ', '\t'])?;
    Some(format!("{ip:<15} {}\n", names.trim().replace('\t', " ")))
}

/// Runs BusyBox's `httpd [-f] [-p [IP:]PORT] [-h DIR]`.
fn busybox_httpd(view: &mut View<'_>, args: &[Str]) -> ProgramState {
    let cwd = view.container().config.directory.clone();
    let dir = absolute_path(&cwd, option(args, "-h").unwrap_or("."));
    let address = option(args, "-p").unwrap_or("80");
    let is_foreground = args.iter().any(|arg| arg.starts_with('-') && arg.contains('f'));
    match serve(view, address, Handler::StaticFiles(dir.into(), "busybox")) {
        // It has no SIGTERM handler.
        ProgramState::Running { end, .. } if is_foreground => {
            ProgramState::Running { end, on_term: None }
        }
        ProgramState::Running { .. } => done(0, ""),
        failed => failed,
    }
}

/// Runs `stress --vm N --vm-bytes SIZE`.
fn stress(view: &mut View<'_>, id: u32, args: &[&str]) -> ProgramState {
    let value = |flag| flag_value(args, flag);
    let super::usage::Stress { busy, bytes: requested } = super::usage::Stress::read(args);
    view.container_mut().stress.push((id, busy));
    let ends = value("--timeout").or(value("-t"));
    let ends = ends.and_then(orrery_userland::shell::parse_duration).map(|after| (after, 0));
    match view.container().config.memory {
        Some(limit) if requested > limit => ProgramState::OutOfMemory,
        _ => ProgramState::Running { end: ends, on_term: Some((TERM_DELAY, 143)) },
    }
}
