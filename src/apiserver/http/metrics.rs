//! `/metrics`: what the server counts, in Prometheus' text format.
//!
//! Models apiserver/pkg/endpoints/metrics. Only what is really counted is shown; times are not, as
//! the simulation decides them beforehand.

use crate::api::Resource;
use crate::api::prometheus::Page;
use crate::apiserver::What;
use crate::sim::Map;

/// How often each kind of request was answered with each code.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// By verb, resource, part and code.
    answered: Map<(&'static str, Resource, u8, u16), u64>,
    /// The same for paths that are no resources, by verb and code.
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

/// The parts in the order of their numbers.
const PARTS: [&str; 4] = ["", "status", "scale", "finalize"];

impl Counts {
    /// Counts a request that was answered.
    pub fn count(&mut self, what: &What, code: u16) {
        if what.path.is_some() {
            *self.pages.entry_or((what.verb, code), || 0) += 1;
            return;
        }
        let key = (what.verb, what.resource, what.part as u8, code);
        *self.answered.entry_or(key, || 0) += 1;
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
        let help = "Requests that were answered, by verb, resource and code.";
        let mut requests = page.counter("apiserver_request_total", help);
        for ((verb, resource, part, code), count) in &self.answered {
            let (code, verb) = (code.to_string(), verb.to_uppercase());
            let labels = [
                ("code", &*code),
                ("group", resource.info().group),
                ("resource", resource.info().plural),
                ("subresource", PARTS.get(usize::from(*part)).copied().unwrap_or_default()),
                ("verb", &verb),
            ];
            requests.add(&labels, count);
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
