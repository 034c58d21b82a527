//! The HTTP API: decodes HTTP requests into typed calls and encodes their responses.
//!
//! Models apiserver/pkg/endpoints with its handlers, negotiation and response writers. [`parse()`]
//! turns a request into a [`Route`] and the negotiated [`ResponseFormat`]. The call then takes the
//! same path as any other request, and [`ResponseFormat::reply`] encodes the result.
//!
//! Invariant: everything here is a function of its arguments. No request panics; one that cannot be
//! served is rejected with a `Status`.

mod body;
mod call;
mod connect;
mod delete;
mod discovery;
mod duplicates;
mod health;
mod metrics;
mod negotiation;
mod non_resource;
mod objects;
mod oidc;
mod openapi;
mod options;
mod parameters;
mod request_info;
mod response;
mod review;
mod status;
#[cfg(test)]
mod tests;
mod write;

use std::sync::Arc;

use super::Apiserver;
use orrery_api::rpc::Request;
use orrery_api::{HttpRequest, List, Served, Status};

pub(crate) use call::not_allowed;
pub(crate) use metrics::RequestMetrics;
pub(crate) use parameters::{convert_field_selector, validate_field_selector};
pub(crate) use response::ResponseFormat;
pub(crate) use status::failure;

/// The destination of an HTTP request.
#[derive(Clone, Debug)]
pub(crate) enum Route {
    /// A resource request.
    Call(Arc<Request>),
    /// A non-resource URL, such as `/healthz`.
    NonResource,
}

/// Parses `http`, which arrived in `request`, into its route and response format. `custom` lists
/// the resources that CRDs serve.
pub(crate) fn parse(
    request: &Request,
    http: &HttpRequest,
    custom: impl Fn() -> List<Served>,
) -> (ResponseFormat, Result<Route, Status>) {
    let mut parameters = http.parameters();
    let mut segments = http.segments();
    request_info::rewrite_watch_path(&mut segments, &mut parameters);
    let info = request_info::RequestInfo::parse(&segments, custom);
    let reject = |status| (ResponseFormat::default(), Err(status));
    if let Err(status) = options::validate_timeout(&parameters) {
        return reject(status);
    }
    let mut format = match ResponseFormat::negotiate(info.as_ref(), http, &parameters) {
        Ok(format) => format,
        Err(status) => return reject(status),
    };
    let route = match info {
        Some(info) => call::build_request(&info, (request, http, &parameters), &mut format)
            .map(|request| Route::Call(Arc::new(request))),
        None => Ok(Route::NonResource),
    };
    (format, route)
}
