//! `/metrics`: what the server counts, in Prometheus' text format.
//!
//! Models apiserver/pkg/endpoints/metrics. Only what is really counted is shown. Times are
//! simulated ones: what a request has waited for its turn, for webhooks and for the store.

use crate::What;
use orrery_api::Resource;
use orrery_api::prometheus::{Histogram, Page};
use orrery_sim::{Duration, Map};

/// The bounds of `apiserver_request_duration_seconds`.
const SECONDS: [f64; 23] = [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1.0, 1.25, 1.5, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0,
    10.0, 15.0, 20.0, 30.0, 45.0, 60.0,
];

/// How often each kind of request was answered with each code.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// By verb, resource, part and code.
    answered: Map<(Kind, u16), u64>,
    /// How long they took, whatever the code.
    took: Map<Kind, Histogram<23>>,
    /// Requests for paths that are no resources, by verb and code.
    pages: Map<(&'static str, u16), u64>,
}

/// What the server is doing at the moment.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// Watches that are open.
    pub watches: usize,
    /// Requests under way that read, and that write.
    pub inflight: (usize, usize),
    /// The revision up to which the cache knows everything.
    pub revision: u64,
}

/// A kind of request: its resource, verb and part.
type Kind = (Resource, &'static str, &'static str);

/// What a verb of the API is called here: mostly by its method of HTTP.
fn method(verb: &'static str) -> &'static str {
    match verb {
        "create" => "post",
        "update" => "put",
        "deletecollection" => "delete",
        other => other,
    }
}

/// The labels that tell kinds of requests apart, with the verb as it is written.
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
    /// Counts a request that was answered after so long.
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

    /// The page, with how many objects there are of each resource.
    pub fn page(&self, load: Load, objects: impl Iterator<Item = (Resource, usize)>) -> Page {
        let mut page = Page::default();
        let help = "Requests under way, by whether they write.";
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
        let help = "Requests that were answered, by verb, resource and code.";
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
        let help = "The revision up to which the watch cache knows everything.";
        page.gauge("apiserver_watch_cache_resource_version", help).add(&[], load.revision);
        page
    }
}
