//! The headers that ingress-nginx adds to requests and responses.
//!
//! Models its nginx.conf template and lua_ingress.lua.

use std::net::Ipv4Addr;

use super::settings::{Config, Settings, list};
use crate::ServeContext;
use crate::http::{forwarded_for, set_header};
use crate::response::ResponseFilter;
use orrery_api::HttpRequest;

/// nginx's HTTPS port.
pub(super) const HTTPS_PORT: u16 = 443;
const CORS_METHODS: &str = "GET, PUT, POST, DELETE, PATCH, OPTIONS";
const CORS_HEADERS: &str = "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,\
    Cache-Control,Content-Type,Range,Authorization";

/// Returns a header that an outer proxy set, if the ConfigMap trusts those; otherwise `own`.
pub(super) fn forwarded<'a>(
    name: &str,
    own: &'a str,
    request: &'a HttpRequest,
    settings: Settings<'_>,
) -> &'a str {
    let is_trusted = settings.config.is_on("use-forwarded-headers", false);
    Some(request.header(name)).filter(|value| is_trusted && !value.is_empty()).unwrap_or(own)
}

/// Returns the first address in `X-Forwarded-For`, if the ConfigMap trusts that header.
pub(super) fn real_ip(request: &HttpRequest, config: &Config) -> Option<Ipv4Addr> {
    let is_trusted =
        config.is_on("use-forwarded-headers", false) || config.is_on("enable-real-ip", false);
    list(request.header("x-forwarded-for")).next()?.parse().ok().filter(|_| is_trusted)
}

/// Returns the scheme that the client used.
pub(super) fn scheme<'a>(request: &'a HttpRequest, port: u16, settings: Settings<'_>) -> &'a str {
    let own = if port == HTTPS_PORT { "https" } else { "http" };
    forwarded("x-forwarded-proto", own, request, settings)
}

/// Returns the request as the backend receives it, apart from its path.
pub(super) fn for_backend(
    request: &HttpRequest,
    id: &str,
    settings: Settings<'_>,
    ctx: &ServeContext<'_>,
) -> HttpRequest {
    let scheme = scheme(request, ctx.port, settings);
    let port = ctx.port.to_string();
    let host = forwarded("x-forwarded-host", request.header("host"), request, settings);
    let client = ctx.client.to_string();
    let keeps_chain = ["use-forwarded-headers", "compute-full-forwarded-for"]
        .iter()
        .all(|key| settings.config.is_on(key, false));
    let chain =
        if keeps_chain { forwarded_for(request, &ctx.peer.to_string()) } else { client.clone() };
    let mut sent = request.clone();
    for (name, value) in [
        ("host", settings.get_or("upstream-vhost", host)),
        ("x-request-id", id),
        ("x-real-ip", &client),
        ("x-forwarded-for", &chain),
        ("x-forwarded-host", host),
        ("x-forwarded-port", forwarded("x-forwarded-port", &port, request, settings)),
        ("x-forwarded-proto", scheme),
        ("x-forwarded-scheme", scheme),
        ("x-scheme", scheme),
        ("x-original-forwarded-for", request.header("x-forwarded-for")),
        (
            "x-forwarded-prefix",
            settings.get_or("x-forwarded-prefix", request.header("x-forwarded-prefix")),
        ),
    ] {
        set_header(&mut sent, name, value);
    }
    if !settings.get("auth-type").is_empty() {
        set_header(&mut sent, "authorization", "");
    }
    sent
}

/// Hides the backend's headers and adds HSTS, as the ConfigMap says.
pub(super) fn filter_response(settings: Settings<'_>, ctx: &mut ServeContext<'_>) {
    let config = settings.config;
    ctx.filter.removed.extend(list(config.get("hide-headers")).map(Into::into));
    if !config.is_on("allow-backend-server-header", false) {
        ctx.filter.removed.push("Server".into());
    }
    if ctx.port == HTTPS_PORT && config.is_on("hsts", true) {
        let part = |key, default, text| if config.is_on(key, default) { text } else { "" };
        let value = format!(
            "max-age={}{}{}",
            Settings { ingress: None, config }.get_or("hsts-max-age", "31536000"),
            part("hsts-include-subdomains", true, "; includeSubDomains"),
            part("hsts-preload", false, "; preload"),
        );
        ctx.filter.set("Strict-Transport-Security", &value);
    }
}

/// Adds the CORS headers if the request's origin is allowed, and returns whether it is.
pub(super) fn allow_origin(
    request: &HttpRequest,
    settings: Settings<'_>,
    filter: &mut ResponseFilter,
) -> bool {
    let sent = request.header("origin");
    let origin = list(settings.get_or("cors-allow-origin", "*")).find_map(|allowed| {
        let is_match = match allowed.split_once('*') {
            Some(("", "")) => return Some("*"),
            Some((scheme, domain)) => {
                let label = sent.strip_prefix(scheme).and_then(|rest| rest.strip_suffix(domain));
                label.is_some_and(|label| !label.contains('.'))
            }
            None => allowed.eq_ignore_ascii_case(sent),
        };
        is_match.then_some(sent)
    });
    let Some(origin) = origin.filter(|_| settings.is_on("enable-cors", false)) else {
        return false;
    };
    for (name, value) in [
        ("Allow-Origin", origin),
        (
            "Allow-Credentials",
            if settings.is_on("cors-allow-credentials", true) { "true" } else { "" },
        ),
        ("Allow-Methods", settings.get_or("cors-allow-methods", CORS_METHODS)),
        ("Allow-Headers", settings.get_or("cors-allow-headers", CORS_HEADERS)),
        ("Expose-Headers", settings.get("cors-expose-headers")),
        ("Max-Age", settings.get_or("cors-max-age", "1728000")),
    ] {
        if !value.is_empty() {
            filter.set(&format!("Access-Control-{name}"), value);
        }
    }
    true
}

/// Returns the value of a cookie; empty if absent.
pub(super) fn cookie<'a>(request: &'a HttpRequest, name: &str) -> &'a str {
    let mut all = request.headers_named("cookie").flat_map(|header| header.split(';'));
    all.find_map(|it| it.trim().strip_prefix(name)?.strip_prefix('=')).unwrap_or_default()
}
