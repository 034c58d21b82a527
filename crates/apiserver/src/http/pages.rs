//! Non-resource URLs: health, discovery, OpenAPI, `/version` and `/metrics`.
//!
//! Models the index of apiserver/pkg/server/routes and the handlers installed with it.

use super::call::not_allowed;
use super::form::Form;
use super::health;
use super::media::Shape;
use super::metrics::Load;
use super::{Apiserver, discovery, openapi};
use crate::read::no_such_part;
use crate::{Phase, custom};
use orrery_api::discovery as served;
use orrery_api::{HttpRequest, HttpResponse, Key, Object, Resource, Status, Value};
use orrery_sim::{SharedSort, Time};

impl Apiserver {
    /// Serves a non-resource URL. Only GET and HEAD are allowed, but an unknown path is a 404 for
    /// any method.
    pub(crate) fn page(
        &self,
        http: &HttpRequest,
        form: &Form,
        now: Time,
    ) -> Result<HttpResponse, Status> {
        let page = self.page_at(http, form, now);
        let is_read = matches!(http.method.as_str(), "GET" | "HEAD");
        if is_read || page.code == 404 { Ok(page) } else { Err(not_allowed()) }
    }

    fn page_at(&self, http: &HttpRequest, form: &Form, now: Time) -> HttpResponse {
        let segments = http.segments();
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        let parameters = http.parameters();
        if let Some(page) = health::page(&segments, &self.checks(now), &parameters) {
            return page;
        }
        let lists = matches!(segments.first(), Some(&("api" | "apis")));
        let document = lists.then(|| {
            let (served, stale) = (self.served(), self.stale());
            discovery::document(&segments, form.shape, &self.address(), (&served, &stale))
        });
        if let Some(document) = document.flatten() {
            let written = form.written(200, document);
            // The content type lets clients detect that they got aggregated discovery.
            let one_for_all = form.shape == Shape::Discovery && segments.len() == 1;
            let media_type = if one_for_all { DISCOVERY } else { written.media_type };
            return HttpResponse { media_type, ..written };
        }
        match segments[..] {
            [] => form.written(200, index()),
            ["version"] => {
                let text = served::version(&self.settings.version).to_json_pretty();
                HttpResponse::new(200, "application/json", text)
            }
            ["metrics"] => self.metrics(),
            ["openapi", "v2"] => form.written(200, openapi::v2().to_owned()),
            ["openapi", "v3"] => form.written(200, openapi::index(&custom::schemas(&self.cache))),
            ["openapi", "v3", ref rest @ ..] => {
                match openapi::v3(&rest.join("/"), &custom::schemas(&self.cache)) {
                    Some(document) => form.written(200, document),
                    None => nowhere(),
                }
            }
            ["api", ..] => form.refused(no_such_part()),
            ["apis", group, ..] if discovery::has_group(group) => form.refused(no_such_part()),
            _ => nowhere(),
        }
    }

    /// Returns the advertised server address: the first endpoint of the `kubernetes` Service.
    fn address(&self) -> String {
        let slice = self.cache.get(Resource::ENDPOINTSLICES, &Key::new("default", "kubernetes"));
        let slice = slice.map(Object::to_value).unwrap_or_default();
        let endpoint = slice.at("endpoints").items().first().cloned().unwrap_or_default();
        let address = endpoint.at("addresses").items().first().map_or("", Value::text);
        format!("{address}:6443")
    }

    fn checks(&self, now: Time) -> [(&'static str, bool); 5] {
        let loaded = self.phase != Phase::Loading;
        [
            ("ping", true),
            ("log", true),
            ("etcd", self.is_connected(now) || !loaded),
            ("informer-sync", loaded),
            ("poststarthook/rbac/bootstrap-roles", self.has_begun),
        ]
    }

    fn metrics(&self) -> HttpResponse {
        let writes = self.jobs.values().filter(|job| job.request.call.is_write()).count();
        let load = Load {
            watches: self.watchers.len(),
            inflight: (self.jobs.len() - writes, writes),
            revision: self.cache.revision(),
        };
        let objects = Resource::all().filter_map(|resource| {
            Some((resource, self.cache.collection(resource).map(|all| all.len())?))
        });
        self.counts.page(load, objects).into()
    }
}

/// The media type of aggregated discovery.
const DISCOVERY: &str = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/// Returns the JSON list of paths served at `/`.
fn index() -> String {
    let mut paths: Vec<String> = ["/healthz", "/livez", "/metrics", "/readyz", "/version"]
        .into_iter()
        .chain(["/api", "/apis", "/openapi/v2", "/openapi/v3"])
        .map(str::to_owned)
        .collect();
    paths.extend(discovery::group_versions().into_iter().map(|version| match version.as_str() {
        "v1" => "/api/v1".to_owned(),
        version => format!("/apis/{version}"),
    }));
    paths.shared_sort();
    let paths: Vec<String> = paths.iter().map(|path| format!("\"{path}\"")).collect();
    format!("{{\"paths\":[{}]}}", paths.join(","))
}

fn nowhere() -> HttpResponse {
    HttpResponse::new(404, "text/plain; charset=utf-8", "404 page not found\n")
}
