//! Manifests of kinds that the server acts on and does not store: Bindings and reviews.
//!
//! No built-in [`Resource`] stands for them, so they are posted as plain HTTP.

use crate::error::Error;
use crate::raw::status_error;
use orrery_api::rpc::{Call, Payload, ResponseBody};
use orrery_api::{HttpRequest, Resource, discovery};
use orrery_manifest::parse_json;

/// Returns the resource of such a kind.
pub(crate) fn resource_of(api_version: &str, kind: &str) -> Option<Resource> {
    let is_match = |it: &discovery::Entry| it.kind == kind && it.group_version() == api_version;
    let entry = discovery::all().into_iter().find(|it| it.verbs == ["create"] && is_match(it))?;
    Some(Resource::custom((entry.group, entry.version), (kind, entry.plural), entry.namespaced))
}

/// Returns the HTTP call that stands for `call`, if that creates such a kind.
pub(crate) fn post(call: &Call, dry_run: bool) -> Option<Call> {
    let Call::Create { resource, namespace, body: Payload::Text(value) } = call else {
        return None;
    };
    resource.is_custom().then(|| resource_of(&resource.api_version(), resource.info().kind))??;
    let target = resource.path(namespace) + if dry_run { "?dryRun=All" } else { "" };
    Some(Call::Http(HttpRequest::post(&target, value.to_json()).into()))
}

/// Decodes the response to [`post`].
pub(crate) fn decode(response: ResponseBody) -> Result<ResponseBody, Error> {
    match response {
        ResponseBody::Http(http) if http.code >= 400 => Err(status_error(&http)),
        ResponseBody::Http(http) => {
            Ok(ResponseBody::Value(parse_json(&http.body).unwrap_or_default()))
        }
        other => Ok(other),
    }
}
