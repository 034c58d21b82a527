//! The Service health check server: reports to load balancers whether a node has local endpoints.
//!
//! Models pkg/proxy/healthcheck.

use super::Portal;
use orrery_api::HttpResponse;
use orrery_sim::VecSet;

const JSON: &str = "application/json";

/// Returns the response on a Service's `healthCheckNodePort`, or `None` if none of `portals` uses
/// `port`.
pub(crate) fn respond(port: u16, portals: &[Portal]) -> Option<HttpResponse> {
    let uses_port = |portal: &&Portal| portal.port.health_check_port == port;
    let service = &portals.iter().find(uses_port)?.port.service;
    let endpoints = portals.iter().filter(uses_port).flat_map(|portal| &portal.endpoints);
    let local = endpoints.filter(|endpoint| endpoint.is_ready && endpoint.is_local);
    let count = local.map(|endpoint| endpoint.ip).collect::<VecSet<_>>().len();
    let namespace = service.namespace();
    let name = service.name();
    let body = format!(
        "{{\n\t\"service\": {{\n\t\t\"namespace\": \"{namespace}\",\n\t\t\"name\": \"{name}\"\n\t}},\n\
         \t\"localEndpoints\": {count},\n\t\"serviceProxyHealthy\": true\n}}"
    );
    Some(HttpResponse::new(if count == 0 { 503 } else { 200 }, JSON, body))
}
