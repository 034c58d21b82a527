//! `/metrics`: the server's metrics in the Prometheus text format.
//!
//! Models apiserver/pkg/endpoints/metrics. Only values that are really measured are exposed.
//! Durations are in simulated time: the wait for a seat, for webhooks and for etcd.

use crate::What;
use orrery_api::Resource;
use orrery_api::prometheus::{Histogram, Page};
use orrery_sim::{Duration, Map};

/// The bucket bounds of `apiserver_request_duration_seconds`.
const SECONDS: [f64; 23] = [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1.0, 1.25, 1.5, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0,
    10.0, 15.0, 20.0, 30.0, 45.0, 60.0,
];

/// Request counters and latency histograms.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// Resource requests by resource, verb, subresource and status code.
    answered: Map<(Kind, u16), u64>,
    /// Latency of resource requests, across all status codes.
    took: Map<Kind, Histogram<23>>,
    /// Non-resource requests by verb and status code.
    pages: Map<(&'static str, u16), u64>,
}

/// The server's current gauge values.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// The number of open watches.
    pub watches: usize,
    /// The number of in-flight requests: read-only, then mutating.
    pub inflight: (usize, usize),
    /// The revision that the watch cache has reached.
    pub revision: u64,
}

/// A request's resource, verb and subresource.
type Kind = (Resource, &'static str, &'static str);

/// Returns the `verb` label for an API verb: usually its HTTP method.
fn method(verb: &'static str) -> &'static str {
    match verb {
        "create" => "post",
        "update" => "put",
        "deletecollection" => "delete",
        other => other,
    }
}

/// Returns the labels for a request key, using `verb` as the verb label.
fn labels((resource, _, part): Kind, verb: &str) -> [(&str, &str); 5] {
    let info = resource.info();
    [
        ("group", info.group),
        ("resource", info.plural),
        ("subresource", part),
        ("verb", verb),
        ("version", info.version),
    ]
}

impl Counts {
    /// Records a completed request and its duration.
    pub fn count(&mut self, what: &What, code: u16, took: Duration) {
        if what.path.is_some() {
            *self.pages.entry_or((what.verb, code), || 0) += 1;
            return;
        }
        let kind = (what.resource, method(what.verb), what.part.name());
        *self.answered.entry_or((kind, code), || 0) += 1;
        let histogram = self.took.entry_or(kind, Histogram::default);
        histogram.observe(&SECONDS, took.as_secs_f64());
    }

    /// Renders the metrics, including the object count of each resource.
    pub fn page(&self, load: Load, objects: impl Iterator<Item = (Resource, usize)>) -> Page {
        let mut page = Page::default();
        let help = "In-flight requests, by request kind.";
        let mut inflight = page.gauge("apiserver_current_inflight_requests", help);
        inflight.add(&[("request_kind", "mutating")], load.inflight.1);
        inflight.add(&[("request_kind", "readOnly")], load.inflight.0);
        page.gauge("apiserver_longrunning_requests", "Watches that are open.")
            .add(&[("verb", "WATCH")], load.watches);
        let help = "How long requests took, by verb and resource.";
        let mut times = page.histogram("apiserver_request_duration_seconds", help);
        for (kind, took) in &self.took {
            times.add_histogram(&labels(*kind, &kind.1.to_uppercase()), &SECONDS, took);
        }
        let help = "Completed requests, by verb, resource and code.";
        let mut requests = page.counter("apiserver_request_total", help);
        for ((kind, code), count) in &self.answered {
            let (code, verb) = (code.to_string(), kind.1.to_uppercase());
            requests.add(&[&[("code", &*code)], &labels(*kind, &verb)[..]].concat(), count);
        }
        for ((verb, code), count) in &self.pages {
            requests.add(&[("code", &code.to_string()), ("verb", &verb.to_uppercase())], count);
        }
        let mut stored = page.gauge("apiserver_resource_objects", "Objects in the watch cache.");
        for (resource, count) in objects {
            let info = resource.info();
            stored.add(&[("group", info.group), ("resource", info.plural)], count);
        }
        let help = "Current resource version of the watch cache.";
        page.gauge("apiserver_watch_cache_resource_version", help).add(&[], load.revision);
        page
    }
}
