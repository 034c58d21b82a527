//! Admission webhooks: selects the webhooks for a request and evaluates their results.
//!
//! Models apiserver/pkg/admission/plugin/webhook and pkg/util/webhook/client.go.
//! [`super::webhook_calls`] makes the calls. Invariant: a webhook is called once per request,
//! however often the write is replanned.

use super::matching::{Attributes, in_rules, is_selected};
use super::policy::{conditions_hold, scope};
use crate::plan::{Callee, Ctx, Question, Refusal};
use orrery_api::{Cause, Key, Object, Resource, Status, Str, Value, quote};
use orrery_cel::Val;
use orrery_sim::Duration;

/// The default `timeoutSeconds`.
const TIMEOUT_SECS: i64 = 10;
/// The DNS server of the apiserver hosts, as shown in lookup errors.
const NAMESERVER: &str = "192.168.1.1:53";

/// The state of a webhook that matches a request.
enum Known {
    Question(Question),
    /// A failure, with its position in the order of results (0 if no call was made) and its
    /// message.
    Failure(usize, String),
    Passes,
}

/// Returns whether any webhook configuration exists.
pub fn are_any(ctx: &Ctx<'_>) -> bool {
    [Resource::MUTATINGWEBHOOKCONFIGURATIONS, Resource::VALIDATINGWEBHOOKCONFIGURATIONS]
        .into_iter()
        .any(|all| ctx.cache.collection(all).is_some_and(|all| !all.is_empty()))
}

/// Runs the webhooks of all `configurations` on a request: mutating ones serially, validating ones
/// in parallel.
pub fn ask(
    configurations: Resource,
    attributes: Attributes<'_>,
    ctx: &Ctx<'_>,
) -> Result<(), Refusal> {
    let all = ctx.cache.collection(configurations).filter(|all| !all.is_empty());
    let (Some(all), false) = (all, attributes.is_exempt()) else { return Ok(()) };
    let one_by_one = configurations == Resource::MUTATINGWEBHOOKCONFIGURATIONS;
    let (mut questions, mut failures) = (Vec::new(), Vec::new());
    for configuration in all.iter() {
        let value = configuration.to_value();
        for webhook in value.at("webhooks").items() {
            if !is_meant(webhook, attributes, ctx)? {
                continue;
            }
            match known(configuration, webhook, ctx) {
                Known::Question(question) => questions.push(question),
                Known::Failure(after, why) if webhook.at("failurePolicy").text() != "Ignore" => {
                    failures.push((after, why));
                }
                Known::Failure(..) | Known::Passes => {}
            }
            if one_by_one {
                decide(&mut questions, &mut failures)?;
            }
        }
    }
    decide(&mut questions, &mut failures)
}

/// Requests the outstanding calls, if any; otherwise rejects with the earliest failure.
fn decide(
    questions: &mut Vec<Question>,
    failures: &mut Vec<(usize, String)>,
) -> Result<(), Refusal> {
    if !questions.is_empty() {
        return Err(Refusal::Ask(std::mem::take(questions)));
    }
    let Some((_, why)) = failures.drain(..).min_by_key(|(after, _)| *after) else {
        return Ok(());
    };
    let cause =
        Cause { reason: Str::default(), message: why.as_str().into(), field: Str::default() };
    Err(Status { causes: [cause].into(), ..Status::internal_error(&why) }.into())
}

/// Returns whether a webhook matches a request. Models ShouldCallHook.
fn is_meant(webhook: &Value, a: Attributes<'_>, ctx: &Ctx<'_>) -> Result<bool, Refusal> {
    if !is_selected(webhook, a, ctx) {
        return Ok(false);
    }
    let policy = webhook.at("matchPolicy").text();
    let Some(resource) = in_rules(webhook.at("rules").items(), policy, a, ctx) else {
        return Ok(false);
    };
    let conditions = webhook.at("matchConditions");
    if conditions.items().is_empty() {
        return Ok(true);
    }
    match conditions_hold(conditions, &mut scope(a, resource, Val::Null, ctx)) {
        Ok(holds) => Ok(holds),
        Err(_) if webhook.at("failurePolicy").text() == "Ignore" => Ok(false),
        Err(why) => Err(Status::forbidden(a.resource, &a.name(), &why).into()),
    }
}

/// Returns a webhook's result if it was already called, and otherwise the call to make.
fn known(configuration: &Object, webhook: &Value, ctx: &Ctx<'_>) -> Known {
    let (resource, name) = (configuration.resource(), webhook.at("name").text());
    let id = Str::from(format!("{}/{}/{name}", resource.info().plural, configuration.name()));
    let seconds = webhook.at("timeoutSeconds").as_int().unwrap_or(TIMEOUT_SECS).max(1);
    let client = webhook.at("clientConfig");
    let (url, path) = url(client);
    let failure = |after, why: &str| {
        let post = format!("Post {}", quote(&format!("{url}?timeout={seconds}s")));
        let head = format!("failed calling webhook {}", quote(name));
        Known::Failure(after, format!("{head}: failed to call webhook: {post}: {why}"))
    };
    if let Some(at) = ctx.answered.iter().position(|(own, _)| *own == id) {
        return match &ctx.answered[at].1 {
            Ok(()) => Known::Passes,
            Err(why) => failure(at + 1, why),
        };
    }
    match callee(client, ctx) {
        Ok((callee, host)) => {
            let timeout = Duration::from_secs(seconds.unsigned_abs());
            Known::Question(Question { webhook: id, callee, host, path, timeout })
        }
        Err(why) => failure(0, &why),
    }
}

/// Returns a webhook's URL and the path in it.
fn url(client: &Value) -> (String, String) {
    let service = client.at("service");
    let (start, path) = if service.is_null() {
        let (scheme, rest) = client.at("url").text().split_once("://").unwrap_or_default();
        let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        (format!("{scheme}://{host}"), path)
    } else {
        let port = service.at("port").as_int().unwrap_or(443);
        let (name, namespace) = (service.at("name").text(), service.at("namespace").text());
        (format!("https://{name}.{namespace}.svc:{port}"), service.at("path").text())
    };
    let steps: Vec<&str> = path.split('/').filter(|step| !matches!(*step, "" | ".")).collect();
    let path = format!("/{}", steps.join("/"));
    (format!("{start}{path}"), path)
}

/// Resolves a webhook's `clientConfig` to a backend and address, or returns the error.
fn callee(client: &Value, ctx: &Ctx<'_>) -> Result<(Callee, String), String> {
    let service = client.at("service");
    if !service.is_null() {
        let port = service.at("port").as_int().unwrap_or(443);
        return service_at(service.at("namespace").text(), service.at("name").text(), port, ctx);
    }
    let rest = client.at("url").text().split_once("://").map_or("", |(_, rest)| rest);
    let whole = rest.split('/').next().unwrap_or_default();
    let (host, port) = match whole.rsplit_once(':') {
        Some((host, port)) if !port.contains(']') => (host, port),
        _ => (whole, "443"),
    };
    dial(host, port, ctx)
}

/// Resolves an address to a pod or Service in the cluster; nothing else is reachable.
fn dial(host: &str, port: &str, ctx: &Ctx<'_>) -> Result<(Callee, String), String> {
    let host = if host.eq_ignore_ascii_case("localhost") { "[::1]" } else { host };
    let bare = host.trim_start_matches('[').trim_end_matches(']');
    if bare.parse::<std::net::IpAddr>().is_err() {
        return Err(format!("dial tcp: lookup {host} on {NAMESERVER}: no such host"));
    }
    let all = |resource| ctx.cache.collection(resource).into_iter().flat_map(|all| all.iter());
    let address = format!("{host}:{port}");
    let is_at = |object: &&Object, path: &[&str]| object.to_value().at_path(path).text() == bare;
    if let Some(pod) = all(Resource::PODS).find(|pod| is_at(pod, &["status", "podIP"])) {
        return Ok((Callee::Pod(pod.key(), port.into()), address));
    }
    let services = all(Resource::SERVICES);
    let service = services.into_iter().find(|service| is_at(service, &["spec", "clusterIP"]));
    let found = service.and_then(|service| Some((service, port.parse().ok()?)));
    let found = found.and_then(|(service, port)| {
        service_at(service.namespace(), service.name(), port, ctx).ok()
    });
    found.ok_or_else(|| format!("dial tcp {address}: connect: connection refused"))
}

/// Resolves a Service port to a backend at the Service's ClusterIP. Models ResolveCluster of
/// apiserver/pkg/util/proxy.
fn service_at(
    namespace: &str,
    name: &str,
    port: i64,
    ctx: &Ctx<'_>,
) -> Result<(Callee, String), String> {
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
    let Some(found) = ports.find(|own| own.at("port").as_int() == Some(port)) else {
        return Err(format!("no service port {port} found for service {}", quote(name)));
    };
    let address = if address.contains(':') { format!("[{address}]") } else { address.to_owned() };
    Ok((Callee::Service(key, found.at("name").text().into()), format!("{address}:{port}")))
}
