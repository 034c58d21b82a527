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
mod form;
mod health;
mod media;
mod metrics;
mod objects;
mod openapi;
mod options;
mod pages;
mod parameters;
mod path;
mod review;
mod status;
#[cfg(test)]
mod tests;
mod write;

use std::sync::Arc;

use super::Apiserver;
use orrery_api::rpc::Request;
use orrery_api::{HttpRequest, List, Served, Status};

pub use call::not_allowed;
pub use form::Form;
pub use metrics::Counts;
pub use parameters::selectable;
pub use status::failure;

/// The destination of an HTTP request.
#[derive(Clone, Debug)]
pub enum Meant {
    /// A resource request.
    Call(Arc<Request>),
    /// A non-resource URL, such as `/healthz`.
    Page,
}

/// Parses `http`, which arrived in `request`, into its route and response format. `custom` lists
/// the resources that CRDs serve.
pub fn read(
    request: &Request,
    http: &HttpRequest,
    custom: impl Fn() -> List<Served>,
) -> (Form, Result<Meant, Status>) {
    let mut parameters = http.parameters();
    let mut segments = http.segments();
    path::watch_by_path(&mut segments, &mut parameters);
    let place = path::Place::of(&segments, custom);
    let refused = |status| (Form::default(), Err(status));
    if let Err(status) = options::timeout(&parameters) {
        return refused(status);
    }
    let mut form = match Form::wanted(place.as_ref(), http, &parameters) {
        Ok(form) => form,
        Err(status) => return refused(status),
    };
    let meant = match place {
        Some(place) => call::of(&place, (request, http, &parameters), &mut form)
            .map(|request| Meant::Call(Arc::new(request))),
        None => Ok(Meant::Page),
    };
    (form, meant)
}
