//! CoreDNS in its container: loading and reloading the Corefile.
//!
//! Models coremain/run.go and plugin/reload. Invariant: a running CoreDNS keeps its last valid
//! Corefile; one that starts with an invalid Corefile exits.

use std::sync::Arc;

use super::http::plain;
use super::launch::failed;
use super::listeners::{Handler, Listener};
use super::view::View;
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_dns::{Corefile, SUPPORT, Server};
use orrery_sim::budget::BYTES_MAX;
use orrery_sim::support::Table;
use orrery_sim::{Duration, Time};
use orrery_userland::files::{FileKind, Files, absolute_path};
use orrery_userland::getopt::{Flags, Style};
use orrery_userland::{ExitStatus, ProgramState, Stream, glob};

/// Time from start until it logs its zones, and until it serves.
const LOG_DELAY: Duration = Duration::from_millis(600);
const READY_DELAY: Duration = Duration::from_millis(700);
const RELOAD_LINE: &str = "[INFO] plugin/reload: Running configuration\n";

/// The state of a running CoreDNS.
#[derive(Clone, PartialEq, Debug)]
pub struct CoreDns {
    server: Arc<Server>,
    path: Str,
    /// The port of the server blocks that name none.
    default_port: u16,
    /// The Corefile and the files that it names, as last read.
    text: String,
    /// The pod's files version at which the files still matched `text`.
    seen_version: u64,
}

/// Returns the path, text and modification time of each file that a path or glob names.
fn read_files(view: &View<'_>, pattern: &str) -> Vec<(Str, Str, Time)> {
    let pattern = absolute_path(&view.container().config.directory, pattern);
    let (dir, name) = pattern.rsplit_once('/').unwrap_or_default();
    let mut names = vec![Str::from(name)];
    if glob::is_pattern(name) {
        let all = view.list(dir).unwrap_or_default().into_iter().map(|(name, _)| name);
        names = all.filter(|it| glob::matches(name, it)).collect();
    }
    let read = |name: &Str| {
        let path = format!("{dir}/{name}");
        let entry = view.entry(&path).ok()?;
        let FileKind::Text(text) = entry.kind else { return None };
        Some((path.into(), text, entry.modified))
    };
    names.iter().filter_map(read).collect()
}

/// Loads a Corefile. Returns the result, the text of all files read, and their last change.
fn load(view: &View<'_>, path: &str, port: u16) -> (Result<Server, String>, String, Time) {
    let mut all = String::new();
    let mut changed = Time::default();
    let mut read = |pattern: &str| {
        let files = read_files(view, pattern).into_iter().map(|(path, text, modified)| {
            all.push_str(if all.len() < BYTES_MAX { &text } else { "" });
            changed = modified.max(changed);
            (path, with_variables(view, &text))
        });
        files.collect::<Vec<_>>()
    };
    let corefile = match read(path).pop() {
        Some((_, text)) => Corefile::load(path, &text, port, &mut read),
        None => Err(format!("loading Caddyfile via flag: open {path}: no such file or directory")),
    };
    (corefile.map(Server::new), all, changed)
}

/// Replaces each `{$NAME}` with the value of that environment variable.
fn with_variables(view: &View<'_>, text: &str) -> Str {
    let env = &view.container().config.env;
    let mut parts = text.split("{$");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for (name, rest) in parts.map(|part| part.split_once('}').unwrap_or((part, ""))) {
        let value = env.iter().find(|(known, _)| known == name && out.len() < BYTES_MAX);
        out.extend([value.map_or("", |(_, value)| value), rest]);
    }
    out.into()
}

fn loop_error(view: &View<'_>, server: &Server) -> Option<String> {
    server.loop_error(view.container().config.place.address.parse().ok()?)
}

/// Replaces the container's listeners with those of the server.
fn listen(view: &mut View<'_>, state: &CoreDns, since: Time) {
    let dns = state.server.zones().map(|(_, port)| (*port, Handler::Dns(state.clone())));
    let http = state.server.http_ports().map(|port| (port, Handler::Other("coredns")));
    let listeners = &mut view.container_mut().listeners;
    listeners.clear();
    for (port, handler) in dns.chain(http) {
        if listeners.iter().all(|listener| listener.port != port) {
            listeners.push(Listener::new(port, since, handler));
        }
    }
}

pub(crate) fn start(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    let tables = [Table::of(SUPPORT, "coredns")];
    let args = match Flags::new("coredns", &tables, Style::LongOnly).parse(args) {
        Ok(args) => args,
        Err(error) => return failed(error.code, error.message + "\n"),
    };
    let path = args.value("conf").unwrap_or("Corefile");
    let default_port = args.value("dns.port").and_then(|port| port.parse().ok()).unwrap_or(53);
    let (server, text) = match load(view, path, default_port) {
        (Ok(server), text, _) => (Arc::new(server), text),
        (Err(error), ..) => return failed(1, error + "\n"),
    };
    if let Some((_, port)) = server.zones().find(|(_, port)| view.listener(*port).is_some()) {
        return failed(1, format!("listen tcp :{port}: bind: address already in use\n"));
    }
    let mut log = server.warnings().to_owned();
    if !args.has("quiet") {
        log.extend(server.zones().map(|(zone, port)| format!("{zone}:{port}\n")));
        log += if server.reloads() { RELOAD_LINE } else { "" };
        let tag = view.container().config.image.tag.trim_start_matches('v');
        let version = if tag.starts_with("1.") { tag } else { "1.13.1" };
        log += &format!("CoreDNS-{version}\nlinux/amd64, go1.25.2\n");
    }
    let now = view.now;
    let fatal = loop_error(view, &server);
    view.container_mut().log(now + LOG_DELAY, Stream::Out, &(log + fatal.as_deref().unwrap_or("")));
    if fatal.is_some() {
        return ProgramState::Running { end: Some((READY_DELAY, 1)), on_term: None };
    }
    let on_term = Some((server.lameduck(), 0));
    let state = CoreDns { server, path: path.into(), default_port, text, seen_version: 0 };
    listen(view, &state, now + READY_DELAY);
    ProgramState::Running { end: None, on_term }
}

/// Returns the state of the pod's CoreDNS, and attaches the view to its container.
fn attach<'v>(view: &'v mut View<'_>) -> Option<&'v CoreDns> {
    let (at, _) = view.listeners().find(|(_, it)| matches!(it.handler, Handler::Dns(_)))?;
    view.attachment.env_id = at as u16;
    view.container().listeners.iter().find_map(|listener| match &listener.handler {
        Handler::Dns(state) => Some(state),
        _ => None,
    })
}

/// Returns the pod's CoreDNS server, if any, after applying a Corefile reload that is due.
pub fn server(view: &mut View<'_>) -> Option<Arc<Server>> {
    reload(view);
    attach(view).map(|state| state.server.clone())
}

/// Applies a change of the Corefile, or sets a timer if the `reload` plugin has yet to notice it.
pub(crate) fn reload(view: &mut View<'_>) -> Option<()> {
    let seen_version = attach(view)?.seen_version;
    let version = view.version();
    let now = view.now;
    let mut state = attach(view).filter(|_| seen_version != version)?.clone();
    let interval = state.server.reload_interval()?;
    let (loaded, text, changed) = load(view, &state.path, state.default_port);
    let due = changed + interval;
    if text != state.text && due > now {
        view.container_mut().changes_at = Some(due);
        return None;
    }
    if text != state.text {
        let outcome = match loaded {
            Ok(server) => {
                let fatal = loop_error(view, &server);
                if fatal.is_some() {
                    let status = ExitStatus { code: 1, is_oom_killed: false };
                    view.container_mut().exit = Some((now, status));
                }
                state.server = Arc::new(server);
                let warnings = state.server.warnings();
                let fatal = fatal.unwrap_or_default();
                format!("{warnings}[INFO] Reloading complete\n{fatal}")
            }
            Err(error) => format!(
                "[ERROR] Restart failed: {error}\n[ERROR] plugin/reload: Corefile changed but \
                 reload failed: {error}\n"
            ),
        };
        view.container_mut().log(due, Stream::Out, &format!("[INFO] Reloading\n{outcome}"));
    }
    (state.text, state.seen_version) = (text, version);
    listen(view, &state, now);
    Some(())
}

/// Writes to the log of the pod's CoreDNS, if it has one.
pub fn log(view: &mut View<'_>, text: &str) -> Option<()> {
    let now = view.now;
    attach(view)?;
    view.container_mut().log(now, Stream::Out, text);
    Some(())
}

/// Responds on the port of `health`, `ready` or `prometheus`.
pub(crate) fn respond(request: &HttpRequest) -> HttpResponse {
    match request.path.as_str() {
        "/health" | "/ready" => plain(200, "OK"),
        "/metrics" => plain(200, "# The metrics of CoreDNS are not simulated.\n").declined(),
        _ => plain(404, "404 page not found\n"),
    }
}
