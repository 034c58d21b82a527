//! `/metrics`: the server's metrics in the Prometheus text format.
//!
//! Models apiserver/pkg/endpoints/metrics. Only values that are really measured are exposed.
//! Durations are in simulated time: the wait for a seat, for webhooks and for etcd.

use crate::RequestInfo;
use orrery_api::Resource;
use orrery_sim::{Duration, Map, VecMap};
use orrery_telemetry::prometheus::{Histogram, Page};

/// The bucket bounds of `apiserver_request_duration_seconds`.
const DURATION_BUCKETS: [f64; 23] = [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1.0, 1.25, 1.5, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0,
    10.0, 15.0, 20.0, 30.0, 45.0, 60.0,
];

/// Request counters and latency histograms.
#[derive(Clone, Debug, Default)]
pub(crate) struct RequestMetrics {
    /// Resource requests by resource, verb and subresource.
    requests: Map<RequestKey, Requests>,
    /// Non-resource requests by verb and status code.
    non_resource_requests: Map<(&'static str, u16), u64>,
}

/// The completed requests of one resource, verb and subresource.
#[derive(Clone, Debug, Default)]
struct Requests {
    by_code: VecMap<u16, u64>,
    /// The latency, across all status codes.
    durations: Histogram<23>,
}

/// The server's current gauge values.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Gauges {
    /// The number of open watches.
    pub watches: usize,
    /// The number of in-flight requests: read-only, then mutating.
    pub inflight: (usize, usize),
    /// The revision that the watch cache has reached.
    pub revision: u64,
}

/// A request's resource, verb and subresource.
type RequestKey = (Resource, &'static str, &'static str);

/// Returns the `verb` label for an API verb: usually its HTTP method.
fn verb_label(verb: &'static str) -> &'static str {
    match verb {
        "create" => "post",
        "update" => "put",
        "deletecollection" => "delete",
        other => other,
    }
}

/// Returns the labels for a request key, using `verb` as the verb label.
fn labels((resource, _, subresource): RequestKey, verb: &str) -> [(&str, &str); 5] {
    let info = resource.info();
    [
        ("group", info.group),
        ("resource", info.plural),
        ("subresource", subresource),
        ("verb", verb),
        ("version", info.version),
    ]
}

impl RequestMetrics {
    /// Records a completed request and its duration.
    pub(crate) fn record(&mut self, request: &RequestInfo, code: u16, duration: Duration) {
        if request.path.is_some() {
            *self.non_resource_requests.entry_or((request.verb, code), || 0) += 1;
            return;
        }
        let key = (request.resource, verb_label(request.verb), request.part.name());
        let requests = self.requests.entry_or(key, Requests::default);
        *requests.by_code.entry(code).or_default() += 1;
        requests.durations.observe(&DURATION_BUCKETS, duration.as_secs_f64());
    }

    /// Renders the metrics, including the object count of each resource.
    pub(crate) fn render(
        &self,
        gauges: Gauges,
        objects: impl Iterator<Item = (Resource, usize)>,
    ) -> Page {
        let mut page = Page::default();
        let help = "In-flight requests, by request kind.";
        let mut inflight = page.gauge("apiserver_current_inflight_requests", help);
        inflight.add(&[("request_kind", "mutating")], gauges.inflight.1);
        inflight.add(&[("request_kind", "readOnly")], gauges.inflight.0);
        page.gauge("apiserver_longrunning_requests", "Watches that are open.")
            .add(&[("verb", "WATCH")], gauges.watches);
        let help = "How long requests took, by verb and resource.";
        let mut times = page.histogram("apiserver_request_duration_seconds", help);
        for (key, Requests { durations, .. }) in &self.requests {
            times.add_histogram(&labels(*key, &key.1.to_uppercase()), &DURATION_BUCKETS, durations);
        }
        let help = "Completed requests, by verb, resource and code.";
        let mut requests = page.counter("apiserver_request_total", help);
        for (key, Requests { by_code, .. }) in &self.requests {
            for (code, count) in by_code {
                let code = code.to_string();
                let verb = key.1.to_uppercase();
                requests.add(&[&[("code", &*code)], &labels(*key, &verb)[..]].concat(), count);
            }
        }
        for ((verb, code), count) in &self.non_resource_requests {
            requests.add(&[("code", &code.to_string()), ("verb", &verb.to_uppercase())], count);
        }
        let mut stored = page.gauge("apiserver_resource_objects", "Objects in the watch cache.");
        for (resource, count) in objects {
            let info = resource.info();
            stored.add(&[("group", info.group), ("resource", info.plural)], count);
        }
        let help = "Current resource version of the watch cache.";
        page.gauge("apiserver_watch_cache_resource_version", help).add(&[], gauges.revision);
        page
    }
}
