//! CoreDNS in its container: loading and reloading the Corefile.
//!
//! Models coremain/run.go and plugin/reload. Invariant: a running CoreDNS keeps its last valid
//! Corefile; one that starts with an invalid Corefile exits.

use std::sync::Arc;

use super::known::{Serves, behind, failed};
use super::view::View;
use orrery_api::Str;
use orrery_dns::{Corefile, Server};
use orrery_programs::files::{Files, Kind};
use orrery_programs::{Start, Stream};
use orrery_sim::Duration;

const PORT: u16 = 53;
/// The health, readiness and metrics ports.
const OTHERS: [u16; 3] = [8080, 8181, 9153];
/// Time from start until it serves.
const READY: Duration = Duration::from_millis(700);
/// Time from SIGTERM to exit: the health plugin's lameduck period.
const TERM: Duration = Duration::from_secs(5);
/// Time until a Corefile change is noticed. Models defaultInterval of plugin/reload.
const RELOAD: Duration = Duration::from_secs(30);

/// The state of a running CoreDNS.
#[derive(Clone, PartialEq, Debug)]
pub struct Names {
    server: Arc<Server>,
    path: Str,
    /// The Corefile as last read.
    text: Str,
    /// The pod's files version at which the Corefile still matched `text`.
    seen: u64,
}

fn text_of(view: &View<'_>, path: &str) -> Option<(Str, orrery_sim::Time)> {
    let entry = view.entry(path).ok()?;
    match entry.kind {
        Kind::Text(text) => Some((text, entry.changed)),
        _ => None,
    }
}

pub fn start(view: &mut View<'_>, args: &[&str]) -> Start {
    let path = behind(args, "-conf").unwrap_or("Corefile");
    let Some((text, _)) = text_of(view, path) else {
        let why = format!("open {path}: no such file or directory");
        return failed(1, format!("loading Caddyfile via flag: {why}\n"));
    };
    let server = match Corefile::parse(&text) {
        Ok(corefile) => Arc::new(Server::new(corefile)),
        Err(why) => return failed(1, why + "\n"),
    };
    if view.listener(PORT).is_some() {
        return failed(1, format!("listen tcp :{PORT}: bind: address already in use\n"));
    }
    view.announce("coredns", true);
    view.listen(PORT, READY, Serves::Names(Names { server, path: path.into(), text, seen: 0 }));
    for port in OTHERS {
        view.listen(port, READY, Serves::Other("coredns"));
    }
    Start::Runs { end: None, on_term: Some((TERM, 0)) }
}

/// Returns the pod's CoreDNS server, if any, after applying a Corefile reload that is due.
pub fn server(view: &mut View<'_>) -> Option<Arc<Server>> {
    let (at, listener) = view.listener(PORT)?;
    let Serves::Names(names) = &listener.serves else { return None };
    let version = view.version();
    if names.seen == version {
        return Some(names.server.clone());
    }
    let mut names = names.clone();
    view.seat.place = at as u16;
    let file = text_of(view, &names.path).filter(|(text, _)| *text != names.text);
    if file.is_none() {
        names.seen = version;
    }
    let due = file.filter(|(_, changed)| *changed + RELOAD <= view.now);
    if let Some((text, changed)) = due.filter(|_| names.server.reloads()) {
        let at = changed + RELOAD;
        let said = match Corefile::parse(&text) {
            Ok(corefile) => {
                names.server = Arc::new(Server::new(corefile));
                "[INFO] Reloading\n[INFO] Reloading complete\n".to_owned()
            }
            Err(why) => format!(
                "[INFO] Reloading\n[ERROR] Restart failed: {why}\n[ERROR] plugin/reload: Corefile \
                 changed but reload failed: {why}\n"
            ),
        };
        names.text = text;
        view.room_mut().log(at, Stream::Out, &said);
    }
    let server = names.server.clone();
    let mut listeners = view.room_mut().listeners.iter_mut();
    listeners.find(|listener| listener.port == PORT)?.serves = Serves::Names(names);
    Some(server)
}
