//! The nginx beside the Gateway controller: responds to a request that matched a route's rule.
//!
//! Models internal/mode/static/nginx/config.

use super::attachment::resolve_backend;
use super::conditions::Condition;
use super::route::MatchedRule;
use super::validation::filter_errors;
use crate::hosts::host_name;
use crate::http::{error_page, forwarded_for, not_simulated, set_header};
use crate::{HttpReply, RoutingVerdict, ServeContext, Upstream, unsimulated};
use orrery_api::types::Service;
use orrery_api::{HttpRequest, Key};
use orrery_sim::support::Table;
use orrery_sim::{Map, Rng};

/// The state of load balancing.
#[derive(Clone, Debug)]
pub(super) struct Proxy {
    /// The round-robin counter of each Service.
    round_robin: Map<Key, usize>,
    rng: Rng,
}

impl Proxy {
    pub(super) fn new(rng: Rng) -> Self {
        Self { round_robin: Map::new(), rng }
    }

    /// Redirects or proxies a request that arrived with `scheme`.
    pub(super) fn serve(
        &mut self,
        found: MatchedRule<'_>,
        scheme: &str,
        request: &HttpRequest,
        ctx: &mut ServeContext<'_>,
    ) -> HttpReply {
        let invalid = |reason| error_page(500, RoutingVerdict::InvalidRule(found.name(), reason));
        if let Some(error) = filter_errors(found.at, found.rule).first() {
            return invalid(error.into());
        }
        let fields =
            unsimulated::fields(Table::of(super::SUPPORT, "HTTPRoute"), "rules", found.rule);
        if fields.iter().any(|field| field.contains(".filters.") || field.contains(".matches.")) {
            return not_simulated(found.name(), &fields);
        }
        ctx.filter.warn(&fields);
        found.filter_response(&mut ctx.filter);
        let host = host_name(request.header("host"));
        if let Some(redirect) = found.redirect((scheme, &host, ctx.port), request) {
            return redirect;
        }
        let (at, reference) = match found.backend(|total| self.rng.below(total)) {
            Ok(backend) => backend,
            Err(verdict) => return error_page(500, verdict),
        };
        let key = match resolve_backend(found.route, (found.at, at), reference, ctx.caches) {
            Ok(key) => key,
            Err(Condition { message, .. }) => return invalid(message),
        };
        let service = ctx.caches.typed::<Service>(&key);
        let wanted = reference.at("port").as_int();
        let mut ports = service.iter().flat_map(|service| service.spec.ports.iter());
        let port = ports.find(|port| Some(i64::from(port.port)) == wanted);
        let endpoints = port.map(|port| ctx.caches.endpoints(&key, port)).unwrap_or_default();
        if endpoints.is_empty() {
            return error_page(503, RoutingVerdict::NoEndpoints(found.name(), key));
        }
        let counter = self.round_robin.entry_or(key.clone(), || 0);
        *counter = counter.wrapping_add(1);
        let (ip, port) = endpoints[*counter % endpoints.len()];
        let mut sent = request.clone();
        let client = ctx.client.to_string();
        for (name, value) in [
            ("x-forwarded-for", forwarded_for(request, &client).as_str()),
            ("x-real-ip", &client),
            ("x-forwarded-proto", scheme),
            ("x-forwarded-host", &host),
            ("x-forwarded-port", &ctx.port.to_string()),
        ] {
            set_header(&mut sent, name, value);
        }
        let sent = found.apply_filters(&sent);
        let verdict =
            RoutingVerdict::Routed(found.name(), key, format!("{ip}:{port}{}", sent.path).into());
        HttpReply::Proxy(Upstream::new(ip.to_string(), port), sent, verdict)
    }
}
