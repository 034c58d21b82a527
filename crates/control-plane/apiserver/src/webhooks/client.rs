//! Webhook clients: turns a `clientConfig` into a call, and finds the result of that call.
//!
//! Models apiserver/pkg/util/webhook/client.go.

use crate::cache::WatchCache;
use crate::plan::{WebhookBackend, WebhookCall, WebhookResult};
use orrery_api::{Key, Object, Resource, Str, Uid, Value, quote};
use orrery_sim::{Duration, Rng};

/// The DNS server of the apiserver hosts, as shown in lookup errors.
const NAMESERVER: &str = "192.168.1.1:53";

/// A webhook's endpoint.
#[derive(Clone, Copy)]
pub(crate) struct Client<'a> {
    /// The `clientConfig`.
    pub config: &'a Value,
    pub timeout_secs: u64,
}

/// The state of a call.
pub(crate) enum CallState<'a> {
    Needed(WebhookCall),
    /// The position in the order of results (0 if no call was made), and the response or the error.
    Done(usize, Result<&'a Value, String>),
}

impl Client<'_> {
    /// Returns the result of the call `id`, or else the call, with the body that `review` builds.
    pub(crate) fn call<'r>(
        self,
        id: Str,
        review: &dyn Fn() -> Value,
        (cache, results): (&WatchCache, &'r [WebhookResult]),
    ) -> CallState<'r> {
        let (url, path) = url(self.config);
        let failure = |message: &String| {
            format!("Post {}: {message}", quote(&format!("{url}?timeout={}s", self.timeout_secs)))
        };
        if let Some(at) = results.iter().position(|(other, _)| *other == id) {
            return CallState::Done(at + 1, results[at].1.as_ref().map_err(failure));
        }
        match resolve_backend(self.config, cache) {
            Ok((backend, host)) => {
                let mut review = review();
                let mut rng = Rng::new(cache.revision()).split(&id);
                let uid = Uid::random(rng.next_u64(), rng.next_u64());
                *review.entry_path(&["request", "uid"]) = uid.to_string().into();
                let body = review.to_json();
                let timeout = Duration::from_secs(self.timeout_secs);
                let ca_bundle = self.config.at("caBundle").text().into();
                CallState::Needed(WebhookCall { id, backend, host, path, ca_bundle, body, timeout })
            }
            Err(message) => CallState::Done(0, Err(failure(&message))),
        }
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
        let name = service.at("name").text();
        let namespace = service.at("namespace").text();
        (format!("https://{name}.{namespace}.svc:{port}"), service.at("path").text())
    };
    let segments: Vec<&str> =
        path.split('/').filter(|segment| !matches!(*segment, "" | ".")).collect();
    let path = format!("/{}", segments.join("/"));
    (format!("{origin}{path}"), path)
}

/// Resolves a webhook's `clientConfig` to a backend and address, or returns the error.
fn resolve_backend(client: &Value, cache: &WatchCache) -> Result<(WebhookBackend, String), String> {
    let service = client.at("service");
    if !service.is_null() {
        let port = service.at("port").as_int().unwrap_or(443);
        return resolve_service(
            service.at("namespace").text(),
            service.at("name").text(),
            port,
            cache,
        );
    }
    let rest = client.at("url").text().split_once("://").map_or("", |(_, rest)| rest);
    let authority = rest.split('/').next().unwrap_or_default();
    let (host, port) = match authority.rsplit_once(':') {
        Some((host, port)) if !port.contains(']') => (host, port),
        _ => (authority, "443"),
    };
    dial(host, port, cache)
}

/// Resolves an address to a pod or Service in the cluster; nothing else is reachable.
fn dial(host: &str, port: &str, cache: &WatchCache) -> Result<(WebhookBackend, String), String> {
    let host = if host.eq_ignore_ascii_case("localhost") { "[::1]" } else { host };
    let bare = host.trim_start_matches('[').trim_end_matches(']');
    if bare.parse::<std::net::IpAddr>().is_err() {
        return Err(format!("dial tcp: lookup {host} on {NAMESERVER}: no such host"));
    }
    let all = |resource| cache.collection(resource).into_iter().flat_map(|all| all.iter());
    let address = format!("{host}:{port}");
    let is_at = |object: &&Object, path: &[&str]| object.to_value().at_path(path).text() == bare;
    if let Some(pod) = all(Resource::PODS).find(|pod| is_at(pod, &["status", "podIP"])) {
        return Ok((WebhookBackend::Pod(pod.key(), port.into()), address));
    }
    let services = all(Resource::SERVICES);
    let service = services.into_iter().find(|service| is_at(service, &["spec", "clusterIP"]));
    let found = service.and_then(|service| Some((service, port.parse().ok()?)));
    let found = found.and_then(|(service, port)| {
        resolve_service(service.namespace(), service.name(), port, cache).ok()
    });
    found.ok_or_else(|| format!("dial tcp {address}: connect: connection refused"))
}

/// Resolves a Service port to a backend at the Service's ClusterIP. Models ResolveCluster of
/// apiserver/pkg/util/proxy.
fn resolve_service(
    namespace: &str,
    name: &str,
    port: i64,
    cache: &WatchCache,
) -> Result<(WebhookBackend, String), String> {
    let key = Key::new(namespace, name);
    let Some(service) = cache.get(Resource::SERVICES, &key).map(Object::to_value) else {
        return Err(format!("service {} not found", quote(name)));
    };
    let spec = service.at("spec");
    let address = spec.at("clusterIP").text();
    if spec.at("type").text() == "ExternalName" {
        return dial(spec.at("externalName").text(), &port.to_string(), cache);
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
