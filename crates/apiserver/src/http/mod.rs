//! The API over HTTP: requests as HTTP carries them become typed calls, and answers become
//! documents.
//!
//! Models apiserver/pkg/endpoints with its handlers, negotiation and response writers. A request is
//! read ([`read()`]) into what it means and the [`Form`] its answer is wanted in; what it means
//! goes the way of every other request; what comes of it is written in that form
//! ([`Form::answer`]).
//!
//! Invariant: everything here is a function of its arguments. No request panics, and what cannot
//! be answered is refused by a `Status`.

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

/// What a request over HTTP means.
#[derive(Clone, Debug)]
pub enum Meant {
    /// A call to the API.
    Call(Arc<Request>),
    /// What is at a path of the server that is no resource.
    Page,
}

/// What `http` means, which comes as `request`, and the form its answer is wanted in. `custom`
/// tells what definitions serve.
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
