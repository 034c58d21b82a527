//! CoreDNS in its container: loading and reloading the Corefile.
//!
//! Models coremain/run.go and plugin/reload. Invariant: a running CoreDNS keeps its last valid
//! Corefile; one that starts with an invalid Corefile exits.

use std::sync::Arc;

use super::launch::{failed, flag_value};
use super::listeners::Handler;
use super::view::View;
use orrery_api::Str;
use orrery_dns::{Corefile, Server};
use orrery_programs::files::{FileKind, Files};
use orrery_programs::{ProgramState, Stream};
use orrery_sim::Duration;

const DNS_PORT: u16 = 53;
/// The health, readiness and metrics ports.
const HTTP_PORTS: [u16; 3] = [8080, 8181, 9153];
/// Time from start until it serves.
const READY_DELAY: Duration = Duration::from_millis(700);
/// Time from SIGTERM to exit: the health plugin's lameduck period.
const TERM_DELAY: Duration = Duration::from_secs(5);
/// Time until a Corefile change is noticed. Models defaultInterval of plugin/reload.
const RELOAD_INTERVAL: Duration = Duration::from_secs(30);

/// The state of a running CoreDNS.
#[derive(Clone, PartialEq, Debug)]
pub struct CoreDns {
    server: Arc<Server>,
    path: Str,
    /// The Corefile as last read.
    text: Str,
    /// The pod's files version at which the Corefile still matched `text`.
    seen_version: u64,
}

fn read_file(view: &View<'_>, path: &str) -> Option<(Str, orrery_sim::Time)> {
    let entry = view.entry(path).ok()?;
    match entry.kind {
        FileKind::Text(text) => Some((text, entry.modified)),
        _ => None,
    }
}

pub fn start(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    let path = flag_value(args, "-conf").unwrap_or("Corefile");
    let Some((text, _)) = read_file(view, path) else {
        let error = format!("open {path}: no such file or directory");
        return failed(1, format!("loading Caddyfile via flag: {error}\n"));
    };
    let server = match Corefile::parse(&text) {
        Ok(corefile) => Arc::new(Server::new(corefile)),
        Err(error) => return failed(1, error + "\n"),
    };
    if view.listener(DNS_PORT).is_some() {
        return failed(1, format!("listen tcp :{DNS_PORT}: bind: address already in use\n"));
    }
    view.log_startup("coredns");
    view.listen(
        DNS_PORT,
        READY_DELAY,
        Handler::Dns(CoreDns { server, path: path.into(), text, seen_version: 0 }),
    );
    for port in HTTP_PORTS {
        view.listen(port, READY_DELAY, Handler::Other("coredns"));
    }
    ProgramState::Running { end: None, on_term: Some((TERM_DELAY, 0)) }
}

/// Returns the pod's CoreDNS server, if any, after applying a Corefile reload that is due.
pub fn server(view: &mut View<'_>) -> Option<Arc<Server>> {
    let (at, listener) = view.listener(DNS_PORT)?;
    let Handler::Dns(state) = &listener.handler else { return None };
    let version = view.version();
    if state.seen_version == version {
        return Some(state.server.clone());
    }
    let mut state = state.clone();
    view.attachment.env_id = at as u16;
    let file = read_file(view, &state.path).filter(|(text, _)| *text != state.text);
    if file.is_none() {
        state.seen_version = version;
    }
    let due = file.filter(|(_, changed)| *changed + RELOAD_INTERVAL <= view.now);
    if let Some((text, changed)) = due.filter(|_| state.server.reloads()) {
        let at = changed + RELOAD_INTERVAL;
        let message = match Corefile::parse(&text) {
            Ok(corefile) => {
                state.server = Arc::new(Server::new(corefile));
                "[INFO] Reloading\n[INFO] Reloading complete\n".to_owned()
            }
            Err(error) => format!(
                "[INFO] Reloading\n[ERROR] Restart failed: {error}\n[ERROR] plugin/reload: Corefile \
                 changed but reload failed: {error}\n"
            ),
        };
        state.text = text;
        view.container_mut().log(at, Stream::Out, &message);
    }
    let server = state.server.clone();
    let mut listeners = view.container_mut().listeners.iter_mut();
    listeners.find(|listener| listener.port == DNS_PORT)?.handler = Handler::Dns(state);
    Some(server)
}
