//! The access log lines of HTTP probes.
//!
//! The kubelet skips probes whose result cannot change, so a web server's lines for them are
//! written when its pod advances. Departure: a probe that nginx forwards or logs to a file leaves
//! no line.

use std::sync::Arc;

use super::http::{Reply, serve};
use super::listeners::Handler;
use super::view::View;
use orrery_api::HttpRequest;
use orrery_sim::{Duration, Time};

/// The number of periods that one probe catches up on. Older lines would not fit into the log.
const BACKLOG_MAX: u32 = 2500;

/// The schedule of an HTTP probe.
#[derive(Clone, PartialEq, Debug)]
pub struct HttpProbe {
    pub port: u16,
    pub request: Arc<HttpRequest>,
    /// The time of its next request.
    pub next: Time,
    pub period: Duration,
    /// True for a startup probe, which holds back the others until it has succeeded.
    pub is_startup: bool,
}

/// Makes the requests of the current container's probes that are due by `until`.
pub(crate) fn catch_up(view: &mut View<'_>, until: Time) {
    let mut probes = std::mem::take(&mut view.container_mut().probes);
    for probe in &mut probes {
        let due = until.since(probe.next).as_micros() / probe.period.as_micros().max(1);
        let due = u32::try_from(due).unwrap_or(u32::MAX);
        probe.next += probe.period.saturating_mul(due.saturating_sub(BACKLOG_MAX));
    }
    let bridge = view.container().config.probe_client();
    while let Some(at) = (0..probes.len()).min_by_key(|at| probes[*at].next)
        && probes[at].next <= until
    {
        let probe = &probes[at];
        view.now = probe.next;
        let is_active = probe.is_startup || probes.iter().all(|it| !it.is_startup);
        let is_logged = is_active && is_logged(view, probe);
        let reply = is_logged.then(|| serve(view, probe.port, &probe.request, &bridge)).flatten();
        let has_failed = !matches!(reply, Some(Reply::Ready(response)) if response.code < 400);
        let is_down = view.listener_for(probe.port, "").is_none();
        if probe.is_startup && !is_down && !(is_logged && has_failed) {
            probes.remove(at);
        } else {
            let probe = &mut probes[at];
            probe.next += probe.period;
        }
    }
    view.container_mut().probes = probes;
}

/// Returns whether the current container answers a probe by itself, and logs it to stdout.
fn is_logged(view: &View<'_>, probe: &HttpProbe) -> bool {
    let listener = view.listener_for(probe.port, "");
    let own = listener.filter(|(at, _)| *at == usize::from(view.attachment.env_id));
    // The kubelet skips no probe of such a container.
    let own = own.filter(|_| !view.container().notices_probes());
    own.is_some_and(|(_, listener)| match &listener.handler {
        Handler::Nginx(site) => site.logs_probe(view, probe.port, &probe.request),
        Handler::StaticFiles(_, server) => *server == "httpd",
        _ => false,
    })
}
