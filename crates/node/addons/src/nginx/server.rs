//! The nginx in the controller's pod: takes a request through server selection, redirects, access
//! control and load balancing, in the order of nginx's phases.
//!
//! Models the nginx.conf template of ingress-nginx.

use super::access::{Access, RateLimits, credentials};
use super::balancer::{Balancer, expand, session};
use super::headers;
use super::locations::{Location, hosts};
use super::settings::{Config, Settings, annotation, is_on, list, path_option};
use crate::flags::Flags;
use crate::hosts::{HostIndex, host_name};
use crate::http::{error_page, not_simulated, redirect, request_uri, with_query};
use crate::response::AccessLog;
use crate::{Caches, HttpReply, RoutingVerdict, ServeContext, Upstream};
use orrery_api::types::{Service, ServicePort};
use orrery_api::{HttpRequest, HttpResponse, Key, Object, Resource, Str, Typed, Value};
use orrery_sim::{Duration, Rng, SharedSort};

/// The number of connection attempts for a request. Models `proxy-next-upstream-tries`.
const TRIES: usize = 3;

#[derive(Clone, Debug)]
pub(super) struct Nginx {
    pub flags: Flags,
    pub config: Config,
    /// The controller's Ingresses by [`server_names`].
    pub hosts: HostIndex,
    balancer: Balancer,
    limits: RateLimits,
    request_ids: Rng,
}

/// Returns the host names that an Ingress answers for: those of its rules, their aliases, and those
/// that redirect to them.
pub(super) fn server_names(ingress: &Object) -> Vec<Str> {
    let mut names = hosts(ingress);
    if is_on(ingress, "from-to-www-redirect") {
        names.extend(hosts(ingress).iter().map(|host| toggle_www(host)));
    }
    names.extend(list(annotation(ingress, "server-alias")).map(Str::from));
    names
}

fn toggle_www(host: &str) -> Str {
    host.strip_prefix("www.").map_or_else(|| format!("www.{host}").into(), Str::from)
}

fn rule_name(location: &Location) -> Str {
    match location.ingress.name() {
        "" => Str::new_static("--default-backend-service"),
        _ => format!("Ingress {}", location.ingress).into(),
    }
}

impl Nginx {
    pub(super) fn new(flags: Flags, rng: Rng) -> Self {
        let (config, hosts, limits) = Default::default();
        let request_ids = rng.keyed("request IDs", "");
        Self { flags, config, hosts, limits, request_ids, balancer: Balancer::new(rng) }
    }

    /// Returns the controller's Ingresses that answer for a server name, oldest first.
    pub(super) fn ingresses<'a>(&self, server: &str, caches: &'a Caches) -> Vec<&'a Object> {
        let keys = self.hosts.keys(server);
        let mut all: Vec<_> = keys.filter_map(|key| caches.get(Resource::INGRESSES, key)).collect();
        all.shared_sort_by_key(|ingress| (ingress.meta().creation_timestamp, ingress.key()));
        all
    }

    /// Returns the host of the rules that serve a host name; empty for the default server. The flag
    /// is true if the name only redirects to that host.
    pub(super) fn server(&self, host: &str, caches: &Caches) -> (Str, bool) {
        let name = self.hosts.matching(host, 1).into_iter().next().unwrap_or_default();
        let ingresses = self.ingresses(&name, caches);
        let has_rule = ingresses.iter().any(|ingress| hosts(ingress).contains(&name));
        let Some(ingress) = ingresses.first().filter(|_| !has_rule) else { return (name, false) };
        match list(annotation(ingress, "server-alias")).any(|alias| alias == name) {
            true => (hosts(ingress).swap_remove(0), false),
            false => (toggle_www(&name), true),
        }
    }

    pub(super) fn serve(&mut self, request: &HttpRequest, ctx: &mut ServeContext<'_>) -> HttpReply {
        let host = host_name(request.header("host"));
        let config = self.config.clone();
        let global = Settings { ingress: None, config: &config };
        ctx.client = headers::real_ip(request, &config).unwrap_or(ctx.peer);
        headers::filter_response(global, ctx);
        let (server, only_redirects) = self.server(&host, ctx.caches);
        let ingresses = self.ingresses(&server, ctx.caches);
        if let Some(ingress) = ingresses.first().filter(|_| only_redirects) {
            let scheme = headers::scheme(request, ctx.port, global);
            let uri = request_uri(request);
            let to = format!("{scheme}://{server}{}", uri.strip_suffix('/').unwrap_or(&uri));
            return redirect(
                redirect_code(global),
                format!("Ingress {}", ingress.key()).into(),
                to,
            );
        }
        let health_path = self.flags.text("health-check-path", "/healthz");
        if server.is_empty() && request.path.starts_with(health_path.as_str()) {
            let response = HttpResponse::new(200, "text/html", "");
            return HttpReply::Respond(response, RoutingVerdict::ServedLocally);
        }
        let (canaries, primaries): (Vec<&Object>, Vec<&Object>) =
            ingresses.iter().partition(|ingress| is_on(ingress, "canary"));
        if let Some(reply) =
            primaries.iter().find_map(|ingress| server_rules(ingress, request, ctx))
        {
            return reply;
        }
        let all: Vec<_> = primaries.iter().flat_map(|it| Location::of(it, &server)).collect();
        if let Some(location) = all.iter().find(|location| location.has_unsimulated_regex()) {
            return not_simulated(rule_name(location), &[path_option(location)]);
        }
        let fallback = self.flags.get("default-backend-service").map(|key| Key::parse(&key));
        let found = Location::find(all, &request.path).or(fallback.map(Location::default_backend));
        let id = match request.header("x-request-id") {
            "" => {
                format!("{:016x}{:016x}", self.request_ids.next_u64(), self.request_ids.next_u64())
            }
            id => id.to_owned(),
        };
        let ingress =
            found.as_ref().and_then(|it| ctx.caches.get(Resource::INGRESSES, &it.ingress));
        let settings = Settings { ingress, config: &config };
        if is_logged(settings, server.is_empty() && ingress.is_none()) {
            let user = credentials(request).0;
            ctx.filter.log = Some(AccessLog::new(request, &user, ctx.client, ctx.now));
        }
        let Some(location) = found else {
            log_upstream([None, None], &id, ctx);
            return error_page(
                404,
                match ingresses.is_empty() {
                    true => RoutingVerdict::NoHost("Ingress", host.into()),
                    false => RoutingVerdict::NoPath("Ingress", host.into(), request.path.clone()),
                },
            );
        };
        log_upstream([Some(&location), None], &id, ctx);
        let has_tls =
            !server.is_empty() && primaries.iter().any(|it| !it.part("spec").at("tls").is_empty());
        let access = Access { rule: &rule_name(&location), settings, request };
        if let Some(reply) = self.intercept(access, has_tls, ctx) {
            return reply;
        }
        let canary = self.canary(&location, (&canaries, &server), access);
        log_upstream([Some(&location), canary.as_ref()], &id, ctx);
        self.proxy_pass((&location, canary.as_ref().unwrap_or(&location)), access, &id, ctx)
    }

    /// Returns the response of a location that does not let a request reach its backend.
    fn intercept(
        &mut self,
        access: Access<'_>,
        has_tls: bool,
        ctx: &mut ServeContext<'_>,
    ) -> Option<HttpReply> {
        let Access { rule, settings, request } = access;
        let (decisive, others) = settings.unsimulated();
        ctx.filter.warn(&others);
        let is_preflight = headers::allow_origin(request, settings, &mut ctx.filter)
            && request.method == "OPTIONS";
        let preflight = || {
            let response = HttpResponse::new(204, "", "");
            is_preflight.then_some(HttpReply::Respond(response, RoutingVerdict::ServedLocally))
        };
        access
            .check_size()
            .or_else(preflight)
            .or_else(|| location_redirect(access, has_tls, ctx))
            .or_else(|| (!decisive.is_empty()).then(|| not_simulated(rule.clone(), &decisive)))
            .or_else(|| access.check_rate(&mut self.limits, ctx))
            .or_else(|| access.check_client(ctx))
    }

    /// Returns the location of the canary that takes a request, if one does.
    fn canary(
        &mut self,
        primary: &Location,
        (canaries, server): (&[&Object], &str),
        Access { settings, request, .. }: Access<'_>,
    ) -> Option<Location> {
        if session(primary, request, settings).is_some() {
            return None;
        }
        canaries.iter().find_map(|canary| {
            let found =
                Location::of(canary, server).into_iter().find(|it| it.path == primary.path)?;
            let is_pinned = session(&found, request, settings).is_some();
            (is_pinned || self.balancer.selects_canary(canary, request)).then_some(found)
        })
    }

    /// Proxies a request that matched `location` to the Service of `backend`.
    fn proxy_pass(
        &mut self,
        (location, backend): (&Location, &Location),
        Access { settings, request, .. }: Access<'_>,
        id: &str,
        ctx: &mut ServeContext<'_>,
    ) -> HttpReply {
        let rewritten = location.rewritten(&request.path);
        if !rewritten.starts_with('/') {
            return redirect(302, rule_name(location), with_query(&rewritten, request));
        }
        let rule = rule_name(backend);
        let mut service = backend.service.clone();
        let mut found = self.upstream(backend, (request, id), settings, ctx);
        if found.is_err() && !settings.get("default-backend").is_empty() {
            service = Key::new(backend.ingress.namespace(), settings.get("default-backend"));
            let fallback = Location::default_backend(service.clone());
            found = self.upstream(&fallback, (request, id), settings, ctx).or(found);
        }
        let mut upstream = match found {
            Ok(upstream) => upstream,
            Err(RoutingVerdict::NotSimulated(rule, option)) => {
                return not_simulated(rule, &[option.into()]);
            }
            Err(verdict) => return error_page(503, verdict),
        };
        let seconds = |name, default| Duration::from_secs(settings.number(name, default).into());
        upstream.timeouts =
            (seconds("proxy-connect-timeout", 5), seconds("proxy-read-timeout", 60));
        upstream.is_tls = match settings.get("backend-protocol").to_ascii_lowercase().as_str() {
            "auto_http" => ctx.port == headers::HTTPS_PORT,
            protocol => protocol == "https",
        };
        let mut sent = headers::for_backend(request, id, settings, ctx);
        let (path, query) = rewritten.split_once('?').unwrap_or((&rewritten, ""));
        sent.path = path.into();
        if !query.is_empty() {
            sent.query = format!("{query}&{}", request.query).trim_end_matches('&').into();
        }
        let target = format!("{}{path}", upstream.address()).into();
        HttpReply::Proxy(upstream, sent, RoutingVerdict::Routed(rule, service, target))
    }

    /// Picks the address of a location's Service, or returns why there is none.
    fn upstream(
        &mut self,
        location: &Location,
        request: (&HttpRequest, &str),
        settings: Settings<'_>,
        ctx: &mut ServeContext<'_>,
    ) -> Result<Upstream, RoutingVerdict> {
        let rule = rule_name(location);
        let key = &location.service;
        let Some(service) = ctx.caches.typed::<Service>(key) else {
            return Err(RoutingVerdict::NoService(rule, key.clone()));
        };
        let port = service_port(&service, &location.port);
        let number = port.map(|port| port.port.into()).or(location.port.at("number").as_int());
        let number = number.and_then(|number| u16::try_from(number).ok()).unwrap_or_default();
        if service.spec.kind == "ExternalName"
            && !self.flags.is_on("disable-svc-external-name", false)
        {
            return Ok(Upstream::new(service.spec.external_name.clone(), number));
        }
        if settings.is_on("service-upstream", false) && service.spec.cluster_ip != "None" {
            return Ok(Upstream::new(service.spec.cluster_ip.clone(), number));
        }
        // The Lua balancer reads the endpoints once a second.
        let endpoints =
            port.map(|port| ctx.caches.polled_endpoints(key, port, ctx.now)).unwrap_or_default();
        if endpoints.is_empty() {
            return Err(RoutingVerdict::NoEndpoints(rule, key.clone()));
        }
        let picked = self.balancer.pick((location, &endpoints), request, settings, ctx);
        let (ip, port) =
            picked.map_err(|option| RoutingVerdict::NotSimulated(rule, option.into()))?;
        let next = endpoints.iter().cycle().skip_while(|it| **it != (ip, port)).skip(1);
        let fallbacks =
            next.take(TRIES - 1).map(|(ip, port)| (ip.to_string().into(), *port)).collect();
        Ok(Upstream { fallbacks, ..Upstream::new(ip.to_string(), port) })
    }
}

/// Returns the Service port that a backend names; the first if it names none.
fn service_port<'a>(service: &'a Typed<Service>, port: &Value) -> Option<&'a ServicePort> {
    service.spec.ports.iter().find(|it| match port.at("name").text() {
        "" => port.is_null() || Some(i64::from(it.port)) == port.at("number").as_int(),
        name => it.name == name,
    })
}

/// Returns whether requests to a location appear in the access log.
fn is_logged(settings: Settings<'_>, is_default_backend: bool) -> bool {
    let is_on = |key| settings.config.is_on(key, false);
    (!is_default_backend || is_on("enable-access-log-for-default-backend"))
        && !is_on("disable-access-log")
        && !is_on("disable-http-access-log")
        && settings.is_on("enable-access-log", true)
}

/// Sets the names of the primary and the canary upstream in the access log.
fn log_upstream([primary, canary]: [Option<&Location>; 2], id: &str, ctx: &mut ServeContext<'_>) {
    let name = |location: &Location| {
        let service = &location.service;
        let port = &location.port;
        let number = port.at("number").as_int().map(|it| it.to_string()).unwrap_or_default();
        format!("{}-{}-{}{number}", service.namespace(), service.name(), port.at("name").text())
    };
    if let Some(log) = &mut ctx.filter.log {
        let primary = primary.filter(|location| !location.port.is_null()).map(name);
        let primary = primary.as_deref().unwrap_or("upstream-default-backend");
        log.upstream =
            Some((format!("[{primary}] [{}]", canary.map(name).unwrap_or_default()), id.into()));
    }
}

fn redirect_code(settings: Settings<'_>) -> u16 {
    let code = settings.config.get("http-redirect-code").parse().ok();
    code.filter(|code| matches!(code, 301 | 302 | 307)).unwrap_or(308)
}

/// Returns the response of an Ingress's annotations that apply to all locations of its hosts.
fn server_rules(
    ingress: &Object,
    request: &HttpRequest,
    ctx: &ServeContext<'_>,
) -> Option<HttpReply> {
    let rule = || Str::from(format!("Ingress {}", ingress.key()));
    let mut decisive =
        Settings { ingress: Some(ingress), config: &Config::default() }.unsimulated().0;
    decisive.retain(|option| option.contains("/server-snippet") || option.contains("/auth-tls-"));
    if !decisive.is_empty() {
        return Some(not_simulated(rule(), &decisive));
    }
    let root = Some(annotation(ingress, "app-root"))
        .filter(|it| it.starts_with('/') && request.path == "/")?;
    let origin = expand("$scheme://$http_host", request, ctx).unwrap_or_default();
    Some(redirect(302, rule(), origin + root))
}

/// Returns the redirect that a location's annotations ask for, or the one to HTTPS.
fn location_redirect(
    access: Access<'_>,
    has_tls: bool,
    ctx: &ServeContext<'_>,
) -> Option<HttpReply> {
    let Access { rule, settings, request } = access;
    for (name, default, highest) in
        [("temporal-redirect", 302, 307), ("permanent-redirect", 301, 308)]
    {
        if !settings.get(name).is_empty() {
            let code = settings.get(&format!("{name}-code")).parse().ok();
            let code = code.filter(|code| (300..=highest).contains(code)).unwrap_or(default);
            return Some(match expand(settings.get(name), request, ctx) {
                Ok(to) => redirect(code, rule.clone(), to),
                Err(option) => not_simulated(rule.clone(), &[option]),
            });
        }
    }
    let needs_tls = has_tls && settings.is_on("ssl-redirect", true)
        || settings.is_on("force-ssl-redirect", false);
    let is_exempt = request.path.starts_with("/.well-known/acme-challenge");
    if !needs_tls || is_exempt || headers::scheme(request, ctx.port, settings) != "http" {
        return None;
    }
    let host = headers::forwarded("x-forwarded-host", request.header("host"), request, settings);
    let uri = request_uri(request);
    let trimmed =
        uri.strip_suffix('/').filter(|_| !settings.is_on("preserve-trailing-slash", false));
    let to = format!("https://{}{}", host_name(host), trimmed.unwrap_or(&uri));
    Some(redirect(redirect_code(settings), rule.clone(), to))
}
