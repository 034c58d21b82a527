//! Admission webhooks: selects the webhooks for a request and evaluates their results.
//!
//! Models apiserver/pkg/admission/plugin/webhook and pkg/util/webhook/client.go.
//! [`super::webhook_calls`] makes the calls. Invariant: a webhook is called once per request,
//! however often the write is replanned.

use super::matching::{Attributes, match_rules, matches_selectors};
use super::policy::{match_conditions, scope};
use crate::plan::{PlanError, WebhookBackend, WebhookCall, WriteContext};
use orrery_api::{Cause, Key, Object, Resource, Status, Str, Value, quote};
use orrery_cel::Val;
use orrery_sim::Duration;

/// The default `timeoutSeconds`.
const TIMEOUT_SECS: i64 = 10;
/// The DNS server of the apiserver hosts, as shown in lookup errors.
const NAMESERVER: &str = "192.168.1.1:53";

/// The state of a webhook that matches a request.
enum WebhookState {
    NeedsCall(WebhookCall),
    /// A failure, with its position in the order of results (0 if no call was made) and its
    /// message.
    Failed(usize, String),
    Allowed,
}

/// Returns whether any webhook configuration exists.
pub fn any_configured(ctx: &WriteContext<'_>) -> bool {
    [Resource::MUTATINGWEBHOOKCONFIGURATIONS, Resource::VALIDATINGWEBHOOKCONFIGURATIONS]
        .into_iter()
        .any(|all| ctx.cache.collection(all).is_some_and(|all| !all.is_empty()))
}

/// Runs the webhooks of all `configurations` on a request: mutating ones serially, validating ones
/// in parallel.
pub fn dispatch(
    configurations: Resource,
    attributes: Attributes<'_>,
    ctx: &WriteContext<'_>,
) -> Result<(), PlanError> {
    let all = ctx.cache.collection(configurations).filter(|all| !all.is_empty());
    let (Some(all), false) = (all, attributes.is_exempt()) else { return Ok(()) };
    let is_serial = configurations == Resource::MUTATINGWEBHOOKCONFIGURATIONS;
    let (mut calls, mut failures) = (Vec::new(), Vec::new());
    for configuration in all.iter() {
        let value = configuration.to_value();
        for webhook in value.at("webhooks").items() {
            if !should_call_hook(webhook, attributes, ctx)? {
                continue;
            }
            match webhook_state(configuration, webhook, ctx) {
                WebhookState::NeedsCall(call) => calls.push(call),
                WebhookState::Failed(order, message)
                    if webhook.at("failurePolicy").text() != "Ignore" =>
                {
                    failures.push((order, message));
                }
                WebhookState::Failed(..) | WebhookState::Allowed => {}
            }
            if is_serial {
                check_results(&mut calls, &mut failures)?;
            }
        }
    }
    check_results(&mut calls, &mut failures)
}

/// Requests the outstanding calls, if any; otherwise rejects with the earliest failure.
fn check_results(
    calls: &mut Vec<WebhookCall>,
    failures: &mut Vec<(usize, String)>,
) -> Result<(), PlanError> {
    if !calls.is_empty() {
        return Err(PlanError::NeedsWebhooks(std::mem::take(calls)));
    }
    let Some((_, message)) = failures.drain(..).min_by_key(|(order, _)| *order) else {
        return Ok(());
    };
    let cause =
        Cause { reason: Str::default(), message: message.as_str().into(), field: Str::default() };
    Err(Status { causes: [cause].into(), ..Status::internal_error(&message) }.into())
}

/// Returns whether a webhook matches a request. Models ShouldCallHook.
fn should_call_hook(
    webhook: &Value,
    a: Attributes<'_>,
    ctx: &WriteContext<'_>,
) -> Result<bool, PlanError> {
    if !matches_selectors(webhook, a, ctx) {
        return Ok(false);
    }
    let policy = webhook.at("matchPolicy").text();
    let Some(resource) = match_rules(webhook.at("rules").items(), policy, a, ctx) else {
        return Ok(false);
    };
    let conditions = webhook.at("matchConditions");
    if conditions.items().is_empty() {
        return Ok(true);
    }
    match match_conditions(conditions, &mut scope(a, resource, Val::Null, ctx)) {
        Ok(is_match) => Ok(is_match),
        Err(_) if webhook.at("failurePolicy").text() == "Ignore" => Ok(false),
        Err(message) => Err(Status::forbidden(a.resource, &a.name(), &message).into()),
    }
}

/// Returns a webhook's result if it was already called, and otherwise the call to make.
fn webhook_state(configuration: &Object, webhook: &Value, ctx: &WriteContext<'_>) -> WebhookState {
    let (resource, name) = (configuration.resource(), webhook.at("name").text());
    let id = Str::from(format!("{}/{}/{name}", resource.info().plural, configuration.name()));
    let seconds = webhook.at("timeoutSeconds").as_int().unwrap_or(TIMEOUT_SECS).max(1);
    let client = webhook.at("clientConfig");
    let (url, path) = url(client);
    let failure = |order, message: &str| {
        let post = format!("Post {}", quote(&format!("{url}?timeout={seconds}s")));
        let prefix = format!("failed calling webhook {}", quote(name));
        WebhookState::Failed(order, format!("{prefix}: failed to call webhook: {post}: {message}"))
    };
    if let Some(at) = ctx.webhook_results.iter().position(|(other, _)| *other == id) {
        return match &ctx.webhook_results[at].1 {
            Ok(()) => WebhookState::Allowed,
            Err(message) => failure(at + 1, message),
        };
    }
    match resolve_backend(client, ctx) {
        Ok((backend, host)) => {
            let timeout = Duration::from_secs(seconds.unsigned_abs());
            WebhookState::NeedsCall(WebhookCall { webhook: id, backend, host, path, timeout })
        }
        Err(message) => failure(0, &message),
    }
}

/// Returns a webhook's URL and the path in it.
fn url(client: &Value) -> (String, String) {
    let service = client.at("service");
    let (origin, path) = if service.is_null() {
        let (scheme, rest) = client.at("url").text().split_once("://").unwrap_or_default();
        let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        (format!("{scheme}://{host}"), path)
    } else {
        let port = service.at("port").as_int().unwrap_or(443);
        let (name, namespace) = (service.at("name").text(), service.at("namespace").text());
        (format!("https://{name}.{namespace}.svc:{port}"), service.at("path").text())
    };
    let segments: Vec<&str> =
        path.split('/').filter(|segment| !matches!(*segment, "" | ".")).collect();
    let path = format!("/{}", segments.join("/"));
    (format!("{origin}{path}"), path)
}

/// Resolves a webhook's `clientConfig` to a backend and address, or returns the error.
fn resolve_backend(
    client: &Value,
    ctx: &WriteContext<'_>,
) -> Result<(WebhookBackend, String), String> {
    let service = client.at("service");
    if !service.is_null() {
        let port = service.at("port").as_int().unwrap_or(443);
        return resolve_service(
            service.at("namespace").text(),
            service.at("name").text(),
            port,
            ctx,
        );
    }
    let rest = client.at("url").text().split_once("://").map_or("", |(_, rest)| rest);
    let authority = rest.split('/').next().unwrap_or_default();
    let (host, port) = match authority.rsplit_once(':') {
        Some((host, port)) if !port.contains(']') => (host, port),
        _ => (authority, "443"),
    };
    dial(host, port, ctx)
}

/// Resolves an address to a pod or Service in the cluster; nothing else is reachable.
fn dial(
    host: &str,
    port: &str,
    ctx: &WriteContext<'_>,
) -> Result<(WebhookBackend, String), String> {
    let host = if host.eq_ignore_ascii_case("localhost") { "[::1]" } else { host };
    let bare = host.trim_start_matches('[').trim_end_matches(']');
    if bare.parse::<std::net::IpAddr>().is_err() {
        return Err(format!("dial tcp: lookup {host} on {NAMESERVER}: no such host"));
    }
    let all = |resource| ctx.cache.collection(resource).into_iter().flat_map(|all| all.iter());
    let address = format!("{host}:{port}");
    let is_at = |object: &&Object, path: &[&str]| object.to_value().at_path(path).text() == bare;
    if let Some(pod) = all(Resource::PODS).find(|pod| is_at(pod, &["status", "podIP"])) {
        return Ok((WebhookBackend::Pod(pod.key(), port.into()), address));
    }
    let services = all(Resource::SERVICES);
    let service = services.into_iter().find(|service| is_at(service, &["spec", "clusterIP"]));
    let found = service.and_then(|service| Some((service, port.parse().ok()?)));
    let found = found.and_then(|(service, port)| {
        resolve_service(service.namespace(), service.name(), port, ctx).ok()
    });
    found.ok_or_else(|| format!("dial tcp {address}: connect: connection refused"))
}

/// Resolves a Service port to a backend at the Service's ClusterIP. Models ResolveCluster of
/// apiserver/pkg/util/proxy.
fn resolve_service(
    namespace: &str,
    name: &str,
    port: i64,
    ctx: &WriteContext<'_>,
) -> Result<(WebhookBackend, String), String> {
    let key = Key::new(namespace, name);
    let Some(service) = ctx.cache.get(Resource::SERVICES, &key).map(Object::to_value) else {
        return Err(format!("service {} not found", quote(name)));
    };
    let spec = service.at("spec");
    let address = spec.at("clusterIP").text();
    if spec.at("type").text() == "ExternalName" {
        return dial(spec.at("externalName").text(), &port.to_string(), ctx);
    }
    if address == "None" {
        return Err("cannot route to service with ClusterIP \"None\"".into());
    }
    let mut ports = spec.at("ports").items().iter();
    let Some(found) = ports.find(|candidate| candidate.at("port").as_int() == Some(port)) else {
        return Err(format!("no service port {port} found for service {}", quote(name)));
    };
    let address = if address.contains(':') { format!("[{address}]") } else { address.to_owned() };
    Ok((WebhookBackend::Service(key, found.at("name").text().into()), format!("{address}:{port}")))
}
