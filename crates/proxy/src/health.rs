//! The Service health check server: reports to load balancers whether a node has local endpoints.
//!
//! Models pkg/proxy/healthcheck.

use super::Portal;
use orrery_api::HttpResponse;
use orrery_sim::VecSet;

const JSON: &str = "application/json";

/// Returns the response on a Service's `healthCheckNodePort`, or `None` if none of `portals` uses
/// `port`.
pub fn answer(port: u16, portals: &[Portal]) -> Option<HttpResponse> {
    let own = |portal: &&Portal| portal.port.health_check_port == port;
    let service = &portals.iter().find(own)?.port.service;
    let endpoints = portals.iter().filter(own).flat_map(|portal| &portal.endpoints);
    let here = endpoints.filter(|endpoint| endpoint.is_ready && endpoint.is_local);
    let count = here.map(|endpoint| endpoint.ip).collect::<VecSet<_>>().len();
    let (namespace, name) = (service.namespace(), service.name());
    let body = format!(
        "{{\n\t\"service\": {{\n\t\t\"namespace\": \"{namespace}\",\n\t\t\"name\": \"{name}\"\n\t}},\n\
         \t\"localEndpoints\": {count},\n\t\"serviceProxyHealthy\": true\n}}"
    );
    Some(HttpResponse::new(if count == 0 { 503 } else { 200 }, JSON, body))
}
