//! API aggregation: proxies requests to the Service that an APIService references.
//!
//! Models kube-aggregator's handler_proxy.go. Requests are authorized here; the aggregated server
//! trusts that decision.

mod discovery;
mod typed_calls;

use std::sync::Arc;

pub(crate) use discovery::AggregatedApis;

use super::authorization;
use super::cache::WatchCache;
use orrery_api::rpc::{Access, Call, Request};
use orrery_api::{Connect, HttpRequest, Key, Object, ProxyOptions, Resource, Status, Str};

/// The user that sends requests to aggregated servers.
const PROXY_USER: &str = "system:apiserver";
/// The error message for an unavailable API.
const UNAVAILABLE: &str = "the server is currently unable to handle the request";

/// Builds the proxy request if `http` targets an aggregated API. Fails if the user is not
/// authorized or the APIService is unavailable.
pub(crate) fn proxy_request(
    cache: &WatchCache,
    request: &Request,
    http: &HttpRequest,
) -> Option<Result<Request, Status>> {
    let segments = http.segments();
    let ["apis", group, version, rest @ ..] =
        &segments.iter().map(String::as_str).collect::<Vec<_>>()[..]
    else {
        return None;
    };
    let api = cache.get(Resource::APISERVICES, &api_service_key(group, version))?;
    let call = proxy_call(api, http)?;
    Some(match authorization::authorize_aggregated(cache, request, &access(http, group, rest)) {
        Some(status) => Err(status),
        None if !discovery::is_available(api) => Err(Status::unavailable(UNAVAILABLE)),
        None => Ok(Request::new(Str::new_static(PROXY_USER), request.agent.clone(), call)),
    })
}

/// Returns the key of the APIService for a group and version.
fn api_service_key(group: &str, version: &str) -> Key {
    Key::new("", &format!("{version}.{group}"))
}

/// Builds the call that proxies `http` to an APIService's Service, or returns `None` for a local
/// APIService.
fn proxy_call(api: &Object, http: &HttpRequest) -> Option<Call> {
    let service = Some(api.part("spec").at("service")).filter(|service| !service.is_null())?;
    let port = service.at("port").as_int().unwrap_or(443).to_string();
    let options =
        ProxyOptions { port: port.into(), from: Str::default(), request: Arc::new(http.clone()) };
    Some(Call::Connect {
        resource: Resource::SERVICES,
        key: Key::new(service.at("namespace").text(), service.at("name").text()),
        how: Arc::new(Connect::Proxy(options)),
    })
}

/// Returns the authorization attributes of a request to an aggregated API. Models requestinfo.go.
fn access(http: &HttpRequest, group: &str, rest: &[&str]) -> Access {
    let (namespace, rest) = match rest {
        ["namespaces", namespace, rest @ ..] if !rest.is_empty() => (*namespace, rest),
        rest => ("", rest),
    };
    let segment = |at: usize| Str::from(rest.get(at).copied().unwrap_or_default());
    let verb = match (http.method.as_str(), rest.len()) {
        ("GET" | "HEAD", 0 | 1) => "list",
        ("GET" | "HEAD", _) => "get",
        ("POST", _) => "create",
        ("PUT", _) => "update",
        ("PATCH", _) => "patch",
        _ => "delete",
    };
    let is_non_resource = rest.is_empty();
    Access {
        verb: if is_non_resource { "get".into() } else { verb.into() },
        group: if is_non_resource { Str::default() } else { group.into() },
        resource: segment(0),
        subresource: segment(2),
        name: segment(1),
        namespace: namespace.into(),
        path: if is_non_resource { http.path.clone() } else { Str::default() },
    }
}
