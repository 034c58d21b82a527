//! nginx: its start, its `server` and `location` blocks, TLS and `proxy_pass`.
//!
//! A directive that would change a response and is not simulated is reported in the container log.

mod last_response;
mod proxy;
mod request;
mod settings;
mod syntax;
mod tls;

use std::net::Ipv4Addr;

pub(crate) use self::last_response::LastResponse;
pub(crate) use self::proxy::{NO_PROCESS, ServerCalls, complete_call, send_relayed};
pub(crate) use self::request::respond;
use self::settings::ACCESS_LOG;
pub(crate) use self::settings::AccessLog;
use self::syntax::Directive;
use super::capabilities::SETGID_SETUID;
use super::images::{ResolvedImage, base_name};
use super::launch::{done, failed};
use super::listeners::{BindError, Handler, Listener, Protocol, is_loopback};
use super::servers::{option, port_of};
use super::startup::slash_timestamp;
use super::view::View;
use crate::Cause;
use orrery_api::Str;
use orrery_sim::{Duration, Printout, declined, wrap};
use orrery_userland::files::{FileKind, Files, FsError};
use orrery_userland::{BYTES_MAX, ExitStatus, ProgramState, Stream, variable_reference};

const CONFIG: &str = "/etc/nginx/nginx.conf";
const ERROR_LOG: &str = "/var/log/nginx/error.log";
/// The latest releases of the minor versions that still get patches.
const CURRENT_RELEASES: [&str; 2] = ["1.28.0", "1.29.3"];
/// The UID and GID of the user `nginx`.
const WORKER_USER: u32 = 101;

/// A loaded configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Site {
    main: Directive,
    /// The addresses of the upstream hosts, which nginx resolves once, when it starts.
    addresses: Vec<(String, Ipv4Addr)>,
    /// The hosts that are not resolved yet, last first, each with its error message.
    unresolved: Vec<(String, String)>,
    /// The certificates by their configured path, which nginx reads once too.
    certificates: Vec<(String, Str)>,
}

impl Site {
    fn http(&self) -> impl Iterator<Item = &Directive> {
        self.main.all("http")
    }

    fn servers(&self) -> impl Iterator<Item = &Directive> {
        self.http().flat_map(|http| http.all("server"))
    }
}

/// Returns the port of a `listen` directive.
fn listen_port(listen: &Directive) -> Option<u16> {
    let address = listen.arg(1);
    let is_host_only = address.parse::<Ipv4Addr>().is_ok() || address == "localhost";
    if is_host_only { Some(80) } else { port_of(address) }
}

/// Returns the nginx version in an image.
pub(crate) fn version(image: &ResolvedImage) -> String {
    let version = image.tag.split('-').next().unwrap_or_default();
    let is_match = |release: &&&str| {
        release.strip_prefix(version).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let finished = image.known().map_or(&[][..], |image| image.list("last-patches"));
    match finished.iter().chain(&CURRENT_RELEASES).rfind(is_match) {
        Some(release) => (*release).to_owned(),
        None if version.starts_with(|c: char| c.is_ascii_digit()) => version.to_owned(),
        None => CURRENT_RELEASES[1].to_owned(),
    }
}

/// Runs `nginx [-c FILE] [-g DIRECTIVES] [-s SIGNAL] [-t] [-v]`.
pub(crate) fn start(view: &mut View<'_>, args: &[Str]) -> ProgramState {
    let has = |flag: &str| args.iter().any(|arg| arg == flag);
    if has("-v") || has("-V") {
        let version = version(&view.container().config.image);
        return failed(0, format!("nginx version: nginx/{version}\n"));
    }
    if view.attachment.channel == 0 {
        render_templates(view);
    }
    let path = option(args, "-c").unwrap_or(CONFIG);
    let main =
        syntax::load(view, path).and_then(check_listens).and_then(|main| tls::check(view, main));
    let cause = if main.is_ok() { Cause::CannotSetUp } else { Cause::InvalidConfig };
    if has("-t") || has("-T") {
        let file = format!("configuration file {path}");
        return match main {
            Ok(_) => failed(
                0,
                format!("nginx: the {file} syntax is ok\nnginx: {file} test is successful\n"),
            ),
            Err(reason) => {
                view.state(cause);
                failed(1, wrap!(reason, "nginx: [emerg] {reason}\nnginx: {file} test failed\n"))
            }
        };
    }
    let signal = option(args, "-s");
    let main =
        main.and_then(|main| if signal.is_some() { Ok(main) } else { create_files(view, main) });
    let site = match main {
        Ok(main) => Site::new(main),
        Err(reason) => {
            view.state(cause);
            return failed(1, log_line(view, "emerg", &reason));
        }
    };
    let is_foreground = args.iter().any(|arg| arg.contains("daemon off"))
        || site.main.all("daemon").any(|daemon| daemon.arg(1) == "off");
    match signal {
        Some("stop" | "quit") => exit(view, Duration::ZERO, 0),
        Some("reload") | None => proxy::resolve_upstreams(view, site),
        Some(_) => {}
    }
    match is_foreground && signal.is_none() {
        true => ProgramState::Running { end: None, on_term: Some((Duration::from_millis(60), 0)) },
        // nginx daemonizes, and the foreground process exits.
        false => done(0, ""),
    }
}

/// Reloads the configuration, as on SIGHUP. The old one stays if the new one is invalid.
pub(crate) fn reload(view: &mut View<'_>) {
    log(view, "notice", "signal 1 (SIGHUP) received, reconfiguring");
    match syntax::load(view, CONFIG).and_then(check_listens).and_then(|it| tls::check(view, it)) {
        Ok(main) => proxy::resolve_upstreams(view, Site::new(main)),
        Err(reason) => log(view, "emerg", &reason),
    }
}

/// Returns the name and version that nginx gives in its `Server` header and its error pages.
pub(crate) fn server_name(view: &View<'_>) -> String {
    format!("nginx/{}", version(&view.container().config.image))
}

/// Substitutes variables in `/etc/nginx/templates`, as the image's entrypoint script does.
fn render_templates(view: &mut View<'_>) {
    const DIR: &str = "/etc/nginx/templates";
    for (name, _) in view.list(DIR).unwrap_or_default() {
        let Some(target) = name.strip_suffix(".template") else { continue };
        let Ok(text) = view.entry(&format!("{DIR}/{name}")).and_then(|it| it.kind.read()) else {
            continue;
        };
        let mut pieces = text.split('$');
        let mut out = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let found = variable_reference(piece)
                .and_then(|(name, rest)| Some((view.env_var(name)?, rest)));
            match found.filter(|_| out.len() <= BYTES_MAX) {
                Some((value, rest)) => out.extend([value.as_str(), rest]),
                None => out.extend(["$", piece]),
            }
        }
        // The script skips the templates if it cannot write the result.
        let path = format!("/etc/nginx/conf.d/{}", base_name(target));
        _ = view.write(&path, FileKind::Text(out.into()));
    }
}

fn check_listens(main: Directive) -> Result<Directive, Printout> {
    const OPTIONS: &str = "bind default default_server deferred http2 proxy_protocol reuseport ssl";
    for listen in main.descendants().into_iter().filter(|it| it.name() == "listen") {
        let address = listen.arg(1);
        let position = &listen.position;
        let mut options = listen.args.iter().skip(2);
        if let Some(invalid) = options.find(|it| !syntax::lists(OPTIONS, it) && !it.contains('=')) {
            return Err(format!("invalid parameter \"{invalid}\" {position}").into());
        }
        if listen_port(listen).is_none() {
            return Err(format!(
                "host not found in \"{address}\" of the \"listen\" directive {position}"
            )
            .into());
        }
    }
    Ok(main)
}

/// Creates the temporary directory, the logs and the PID file, which fails without the permissions.
fn create_files(view: &mut View<'_>, main: Directive) -> Result<Directive, Printout> {
    let setting = |name: &str| main.descendants().into_iter().find(|it| it.name() == name);
    let temp =
        setting("client_body_temp_path").map_or("/var/cache/nginx/client_temp", |it| it.arg(1));
    let pid = setting("pid").map_or("/run/nginx.pid", |it| it.arg(1));
    let error = |call: String, error: FsError| {
        let errno = match error {
            FsError::NotPermitted => 1,
            FsError::NotFound => 2,
            FsError::ReadOnly => 30,
            _ => 13,
        };
        wrap!(error, "{call} failed ({errno}: {error})")
    };
    match view.create_dir(temp) {
        Ok(()) | Err(FsError::Exists) => {}
        Err(other) => return Err(error(format!("mkdir() \"{temp}\""), other)),
    }
    if view.container().config.place.uid == 0 {
        let chown = view.set_owner(temp, WORKER_USER, 0);
        chown.map_err(|it| error(format!("chown(\"{temp}\", {WORKER_USER})"), it))?;
    }
    let logs = main.descendants().into_iter().filter(|it| it.name() == "access_log");
    let logs =
        logs.map(|it| it.arg(1)).filter(|it| it.starts_with('/') && !it.starts_with("/dev/"));
    for path in logs.chain([ACCESS_LOG, ERROR_LOG]) {
        if view.is_mounted(path) || ![ACCESS_LOG, ERROR_LOG].contains(&path) {
            view.append(path, "").map_err(|it| error(format!("open() \"{path}\""), it))?;
        }
    }
    // `/var/run` is a symlink to `/run`, so a volume on either makes the file writable.
    let text = || FileKind::Text(Str::new_static("1\n"));
    let other = pid.strip_prefix("/var").map_or(format!("/var{pid}"), str::to_owned);
    let written =
        view.write(pid, text()).or_else(|first| view.write(&other, text()).or(Err(first)));
    written.map_err(|it| error(format!("open() \"{pid}\""), it))?;
    Ok(main)
}

/// Formats a line of the error log.
fn log_line(view: &View<'_>, level: &str, text: impl Into<Printout>) -> Printout {
    let text: Printout = text.into();
    wrap!(text, "{} [{level}] 1#1: {text}\n", slash_timestamp(view.now))
}

fn log(view: &mut View<'_>, level: &str, text: impl Into<Printout>) {
    let line = log_line(view, level, text);
    let now = view.now;
    view.container_mut().log_error(now, &line);
}

/// Schedules the exit of the container, whose main process nginx is.
fn exit(view: &mut View<'_>, after: Duration, code: i32) {
    view.container_mut().exit = Some((view.now + after, ExitStatus { code, is_oom_killed: false }));
}

fn is_serving(view: &View<'_>) -> bool {
    view.container().listeners.iter().any(|it| matches!(it.handler, Handler::Nginx(_)))
}

/// Opens the ports of a configuration whose upstream hosts are resolved, replacing those of the
/// previous one.
fn listen(view: &mut View<'_>, site: Site) {
    let site = Site { certificates: tls::read_certificates(view, &site.main), ..site };
    let is_reload = is_serving(view);
    let site = std::sync::Arc::new(site);
    view.container_mut().listeners.retain(|it| !matches!(it.handler, Handler::Nginx(_)));
    let since = view.now + Duration::from_millis(if is_reload { 0 } else { 50 });
    let on = |port| Listener::new(port, since, Handler::Nginx(site.clone()));
    let mut listeners = Vec::new();
    for server in site.servers() {
        listeners.extend(server.all("listen").next().is_none().then(|| on(80)));
        listeners.extend(server.all("listen").filter_map(|listen| {
            let is_tls = listen.args.iter().any(|arg| arg == "ssl");
            let protocol = if is_tls { Protocol::Https } else { Protocol::Http };
            Some(Listener {
                is_loopback: is_loopback(listen.arg(1)),
                protocol,
                ..on(listen_port(listen)?)
            })
        }));
    }
    if let Some((port, error)) =
        listeners.iter().find_map(|it| Some((it.port, view.check_bind(it.port).err()?)))
    {
        return cannot_bind(view, port, error);
    }
    if !is_reload {
        view.log_startup("nginx");
    }
    let all = site.main.descendants();
    for directive in all.iter().filter(|it| !request::is_simulated(it)) {
        let name = directive.name();
        let position = &directive.position;
        log(view, "warn", declined!("directive \"{name}\" is not simulated as written {position}"));
    }
    let config = &view.container().config;
    if config.place.uid == 0 && !config.is_capable(SETGID_SETUID) {
        // The master process keeps running without workers.
        return log(
            view,
            "emerg",
            format!("setgid({WORKER_USER}) failed (1: Operation not permitted)"),
        );
    }
    view.container_mut().listeners.extend(listeners);
}

/// Fails as nginx does. If the port is in use, it makes five attempts, half a second apart.
fn cannot_bind(view: &mut View<'_>, port: u16, error: BindError) {
    const PAUSE: Duration = Duration::from_millis(500);
    let (errno, message) = error.errno();
    let reason = format!("bind() to 0.0.0.0:{port} failed ({errno}: {message})");
    let retries = if error == BindError::InUse { 5 } else { 0 };
    for tried in 0..=retries {
        let at = view.now + PAUSE * tried;
        let reason = if tried == 5 { "still could not bind()" } else { &reason };
        let line = format!("{} [emerg] 1#1: {reason}\n", slash_timestamp(at));
        view.state(Cause::CannotSetUp);
        view.container_mut().log(at, Stream::Err, &line);
    }
    if view.attachment.channel == 0 {
        exit(view, PAUSE * retries, 1);
    }
}
