//! Authentication and impersonation of requests.
//!
//! Models apiserver/pkg/authentication and the impersonation filter. The client certificate
//! identity arrives with the request; this module handles the HTTP headers.

use std::sync::Arc;

use super::cache::WatchCache;
use super::{authorization, bootstrap_tokens, tokens};
use orrery_api::rpc::{BEARER, Call, Request, Review, Subject};
use orrery_api::{HttpRequest, List, Reason, Status, Str, Value, quote};
use orrery_sim::Time;

/// Replaces the connection's identity in `request` with the bearer token from the `Authorization`
/// header, if the header is set.
pub(crate) fn with_header_credentials(request: &Arc<Request>, http: &HttpRequest) -> Arc<Request> {
    let credentials = http.header("authorization");
    if credentials.is_empty() {
        return request.clone();
    }
    // Any scheme other than Bearer leaves the request unauthenticated.
    let user = if credentials.starts_with(BEARER) { credentials.into() } else { Str::default() };
    Arc::new(Request { user, groups: List::default(), ..(**request).clone() })
}

/// Returns `request` with `subject`, the owner of its token, as the user. Self reviews are
/// rewritten to that user too.
pub(crate) fn with_subject(request: &Request, subject: &Subject) -> Request {
    let resolve =
        |named: &Subject| if named.user == request.user { subject.clone() } else { named.clone() };
    let call = match &request.call {
        Call::Review(review) => Call::Review(match review {
            Review::Access(reviewed, access) => Review::Access(resolve(reviewed), access.clone()),
            Review::Rules(reviewed, namespace) => {
                Review::Rules(resolve(reviewed), namespace.clone())
            }
            Review::Who(reviewed) => Review::Who(resolve(reviewed)),
            Review::Token(token) => Review::Token(token.clone()),
        }),
        call => call.clone(),
    };
    let Subject { user, groups } = subject.clone();
    Request { user, groups, call, ..request.clone() }
}

/// Applies the `User-Agent` and impersonation headers to `request`. Fails with 401 if it is
/// unauthenticated.
pub(crate) fn identify(
    cache: &WatchCache,
    request: &Request,
    http: &HttpRequest,
) -> Result<Request, Status> {
    let mut identified = request.clone();
    if let Some(agent) = http.headers_named("user-agent").next() {
        identified.agent = agent.into();
    }
    if identified.user.is_empty() {
        return Err(unauthorized());
    }
    let user = http.header("impersonate-user");
    let groups: Vec<Str> = http.headers_named("impersonate-group").map(Str::from).collect();
    if user.is_empty() {
        if groups.is_empty() {
            return Ok((*impersonate(cache, &Arc::new(identified))?).clone());
        }
        let text = "requested [{Group}] without impersonating a user";
        return Err(Status::internal_error(text));
    }
    identified.acts_as = Some(Subject { user: user.into(), groups: groups.into() });
    Ok((*impersonate(cache, &Arc::new(identified))?).clone())
}

/// Returns the `UserInfo` of whoever sent a request, before any impersonation. `received` is the
/// request as it arrived.
pub(crate) fn caller(cache: &WatchCache, received: &Arc<Request>, now: Time) -> Value {
    let presented = match &received.call {
        Call::Http(http) => with_header_credentials(received, http),
        _ => received.clone(),
    };
    let mut subject = authorization::subject(&Request { acts_as: None, ..(*presented).clone() });
    if let Some(token) = presented.user.strip_prefix(BEARER) {
        let review = tokens::review(cache, token, now);
        match bootstrap_tokens::authenticate(cache, token, now) {
            Some(joining) => subject = joining,
            None => return review.at("user").clone(),
        }
    }
    authorization::review(cache, &Review::Who(subject), now)
}

/// Returns the `UserInfo` as which `request` is handled.
pub(crate) fn user_info(
    cache: &WatchCache,
    (received, request): (&Arc<Request>, &Request),
    now: Time,
) -> Value {
    match request.acts_as {
        Some(_) => authorization::review(cache, &Review::Who(authorization::subject(request)), now),
        None => caller(cache, received, now),
    }
}

fn unauthorized() -> Status {
    Status::new(401, Reason::Unauthorized, "Unauthorized")
}

/// Switches `request` to the impersonated user, if the caller is authorized to impersonate. Models
/// WithImpersonation.
pub(crate) fn impersonate(
    cache: &WatchCache,
    request: &Arc<Request>,
) -> Result<Arc<Request>, Status> {
    let Some(Subject { user, groups }) = &request.acts_as else { return Ok(request.clone()) };
    if request.user.is_empty() {
        return Err(unauthorized());
    }
    let account = user.strip_prefix("system:serviceaccount:").and_then(|it| it.split_once(':'));
    let target = match account {
        Some((namespace, name)) => ("serviceaccounts", namespace, name),
        None => ("users", "", user.as_str()),
    };
    let target_groups = groups.iter().map(|group| ("groups", "", group.as_str()));
    for (resource, namespace, name) in [target].into_iter().chain(target_groups) {
        if !authorization::can_impersonate(cache, request, (resource, namespace, name)) {
            let caller = quote(&request.user);
            let name = quote(name);
            let scope = match namespace {
                "" => "at the cluster scope".to_owned(),
                namespace => format!("in the namespace {}", quote(namespace)),
            };
            let text = format!(
                "{resource} {name} is forbidden: User {caller} cannot impersonate resource \
                 \"{resource}\" in API group \"\" {scope}"
            );
            return Err(Status::new(403, Reason::Forbidden, text));
        }
    }
    let user = user.clone();
    let groups = groups.clone();
    Ok(Arc::new(Request { user, groups, ..(**request).clone() }))
}
