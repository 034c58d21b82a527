//! Non-resource URLs: health, discovery, OpenAPI, `/version` and `/metrics`.
//!
//! Models the index of apiserver/pkg/server/routes and the handlers installed with it.

use super::call::not_allowed;
use super::metrics::Gauges;
use super::negotiation::Representation;
use super::response::ResponseFormat;
use super::{Apiserver, discovery, oidc, openapi};
use crate::custom;
use crate::read::resource_not_found;
use orrery_api::discovery as served;
use orrery_api::{HttpRequest, HttpResponse, Key, Object, Resource, Status, Value};
use orrery_sim::SharedSort;

impl Apiserver {
    /// Serves a non-resource URL. Only GET and HEAD are allowed, but an unknown path is a 404 for
    /// any method.
    pub(crate) fn serve_non_resource(
        &self,
        http: &HttpRequest,
        format: &ResponseFormat,
    ) -> Result<HttpResponse, Status> {
        let non_resource_response = self.route_non_resource(http, format);
        let is_read = matches!(http.method.as_str(), "GET" | "HEAD");
        if is_read || non_resource_response.code == 404 {
            Ok(non_resource_response)
        } else {
            Err(not_allowed())
        }
    }

    fn route_non_resource(&self, http: &HttpRequest, format: &ResponseFormat) -> HttpResponse {
        let segments = http.segments();
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        let parameters = http.parameters();
        if let Some(response) = self.serve_health(&segments, &parameters) {
            return response;
        }
        let is_discovery = matches!(segments.first(), Some(&("api" | "apis")));
        let document = is_discovery.then(|| {
            let served = self.served();
            let stale = self.stale_group_versions();
            discovery::document(
                &segments,
                format.representation,
                &self.address(),
                (&served, &stale),
            )
        });
        if let Some(document) = document.flatten() {
            let encoded = format.encode_json(200, document);
            // The content type lets clients detect that they got aggregated discovery.
            let is_aggregated =
                format.representation == Representation::Discovery && segments.len() == 1;
            let media_type = if is_aggregated { DISCOVERY } else { encoded.media_type };
            return HttpResponse { media_type, ..encoded };
        }
        match segments[..] {
            [] => format.encode_json(200, index()),
            ["version"] => {
                let text = served::version(&self.settings.version).to_json_pretty();
                HttpResponse::new(200, "application/json", text)
            }
            ["metrics"] => self.metrics(),
            [".well-known", "openid-configuration"] => oidc::configuration(&self.address()),
            ["openid", "v1", "jwks"] => oidc::key_set(),
            ["openapi", "v2"] => compact(openapi::v2(&custom::schemas(&self.cache))),
            ["openapi", "v3"] => compact(openapi::index(&custom::schemas(&self.cache))),
            ["openapi", "v3", ref rest @ ..] => {
                let document = openapi::v3(&rest.join("/"), &custom::schemas(&self.cache));
                document.map_or_else(not_found, compact)
            }
            ["api", ..] => format.encode_failure(resource_not_found()),
            ["apis", group, ..] if discovery::has_group(group) => {
                format.encode_failure(resource_not_found())
            }
            _ => not_found(),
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

    fn metrics(&self) -> HttpResponse {
        let writes = self.inflight.values().filter(|job| job.request.call.is_write()).count();
        let gauges = Gauges {
            watches: self.watchers.len(),
            inflight: (self.inflight.len() - writes, writes),
            revision: self.cache.revision(),
        };
        let objects = Resource::all().filter_map(|resource| {
            Some((resource, self.cache.collection(resource).map(|all| all.len())?))
        });
        self.request_counts.render(gauges, objects).into()
    }
}

/// The media type of aggregated discovery.
const DISCOVERY: &str = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/// Returns the JSON list of paths served at `/`.
fn index() -> String {
    let mut paths: Vec<String> = ["/healthz", "/livez", "/metrics", "/readyz", "/version"]
        .into_iter()
        .chain(["/api", "/apis", "/openapi/v2", "/openapi/v3"])
        .chain(["/.well-known/openid-configuration", "/openid/v1/jwks"])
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

/// Returns a response with an OpenAPI document, which is not indented even for curl or a browser.
fn compact(document: String) -> HttpResponse {
    HttpResponse::new(200, "application/json", document)
}

fn not_found() -> HttpResponse {
    HttpResponse::new(404, "text/plain; charset=utf-8", "404 page not found\n")
}
