//! Load balancing: canaries, session affinity, consistent hashing and round robin.
//!
//! Models rootfs/etc/nginx/lua/balancer. Departure: keys map to endpoints by rendezvous hashing
//! instead of a hash ring.

use std::net::Ipv4Addr;

use super::headers::{HTTPS_PORT, cookie};
use super::locations::{Location, regex};
use super::password::md5_hex;
use super::settings::{Settings, annotation};
use crate::ServeContext;
use crate::hosts::host_name;
use crate::http::request_uri;
use orrery_api::{HttpRequest, Key, Object, Timestamp};
use orrery_sim::{Duration, Map, Rng};

type Endpoint = (Ipv4Addr, u16);

#[derive(Clone, Debug)]
pub(super) struct Balancer {
    /// The round-robin counter of each Service.
    round_robin: Map<Key, usize>,
    rng: Rng,
}

impl Balancer {
    pub(super) fn new(rng: Rng) -> Self {
        Self { round_robin: Map::new(), rng }
    }

    /// Returns whether a canary's annotations select a request. Models
    /// route_to_alternative_balancer.
    pub(super) fn selects_canary(&mut self, canary: &Object, request: &HttpRequest) -> bool {
        let get = |name| annotation(canary, name);
        let sent = request.header(&get("canary-by-header").to_ascii_lowercase());
        let by_header = match (get("canary-by-header-value"), get("canary-by-header-pattern")) {
            _ if sent.is_empty() => "",
            ("", "") => sent,
            ("", pattern)
                if regex(&format!("(?-i){pattern}")).is_some_and(|it| it.is_match(sent)) =>
            {
                "always"
            }
            (value, _) if sent == value => "always",
            _ => "",
        };
        let choices = [by_header, cookie(request, get("canary-by-cookie"))];
        if let Some(choice) = choices.into_iter().find(|it| matches!(*it, "always" | "never")) {
            return choice == "always";
        }
        let number = |name| get(name).parse::<u64>().ok();
        let total = number("canary-weight-total").filter(|total| *total > 0).unwrap_or(100);
        self.rng.below(total) < number("canary-weight").unwrap_or(0)
    }

    /// Picks one of `endpoints`, which is not empty, and sets the affinity cookie of a new session.
    /// Fails with the name of a variable that is not simulated.
    pub(super) fn pick(
        &mut self,
        (location, endpoints): (&Location, &[Endpoint]),
        (request, id): (&HttpRequest, &str),
        settings: Settings<'_>,
        ctx: &mut ServeContext<'_>,
    ) -> Result<Endpoint, String> {
        let name = |endpoint: &Endpoint| format!("{}:{}", endpoint.0, endpoint.1);
        let by_hash = |key: &str| {
            let best = endpoints.iter().max_by_key(|it| md5_hex(&format!("{key} {}", name(it))));
            best.copied().unwrap_or(endpoints[0])
        };
        if settings.get("affinity") == "cookie" {
            let session = session(location, request, settings);
            let is_persistent = settings.get("affinity-mode") == "persistent";
            let pinned = endpoints.iter().find(|it| session == Some(&md5_hex(&name(it))));
            if let Some(found) = pinned.copied().or(session.filter(|_| !is_persistent).map(by_hash))
            {
                return Ok(found);
            }
            let found = by_hash(id);
            let key = if is_persistent { md5_hex(&name(&found)) } else { id.to_owned() };
            let cookie = session_cookie(&key, location, settings, ctx);
            ctx.filter.added.push(("Set-Cookie".into(), cookie.into()));
            return Ok(found);
        }
        match settings.get("upstream-hash-by") {
            "" => {
                let counter = self.round_robin.entry_or(location.service.clone(), || 0);
                *counter = counter.wrapping_add(1);
                Ok(endpoints[*counter % endpoints.len()])
            }
            template => Ok(by_hash(&md5_hex(&expand(template, request, ctx)?))),
        }
    }
}

/// Returns the session key in a request's affinity cookie, if that was set for this backend.
pub(super) fn session<'a>(
    location: &Location,
    request: &'a HttpRequest,
    settings: Settings<'_>,
) -> Option<&'a str> {
    let value = cookie(request, settings.get_or("session-cookie-name", "INGRESSCOOKIE"));
    let (key, backend) = value.split_once('|')?;
    (settings.get("affinity") == "cookie" && backend == md5_hex(location.service.as_str()))
        .then_some(key)
}

fn session_cookie(
    key: &str,
    location: &Location,
    settings: Settings<'_>,
    ctx: &ServeContext<'_>,
) -> String {
    let name = settings.get_or("session-cookie-name", "INGRESSCOOKIE");
    let mut text = format!("{name}={key}|{}", md5_hex(location.service.as_str()));
    let expires = settings.get("session-cookie-expires").parse::<u32>().map(|seconds| {
        let date = Timestamp::at(ctx.now + Duration::from_secs(seconds.into())).rfc1123();
        date.replace("+0000", "GMT")
    });
    for (attribute, value) in [
        ("Expires", expires.as_deref().unwrap_or_default()),
        ("Max-Age", settings.get("session-cookie-max-age")),
        ("Domain", settings.get("session-cookie-domain")),
        ("Path", settings.get_or("session-cookie-path", &location.path)),
        ("SameSite", settings.get("session-cookie-samesite")),
    ] {
        if !value.is_empty() {
            text += &format!("; {attribute}={value}");
        }
    }
    if ctx.port == HTTPS_PORT || settings.is_on("session-cookie-secure", false) {
        text += "; Secure";
    }
    text + "; HttpOnly"
}

/// Replaces the nginx variables in a text. Fails with the name of one that is not simulated.
pub(super) fn expand(
    template: &str,
    request: &HttpRequest,
    ctx: &ServeContext<'_>,
) -> Result<String, String> {
    let mut parts = template.split('$');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let part = part.trim_start_matches('{');
        let end = part.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(part.len());
        let (name, rest) = part.split_at(end);
        let value = match (name, name.split_once('_').unwrap_or_default()) {
            ("request_uri", _) => request_uri(request),
            ("uri", _) => request.path.to_string(),
            ("args" | "query_string", _) => request.query.to_string(),
            ("host", _) => host_name(request.header("host")),
            ("scheme", _) => if ctx.port == HTTPS_PORT { "https" } else { "http" }.to_owned(),
            ("remote_addr" | "binary_remote_addr", _) => ctx.client.to_string(),
            (_, ("http", header)) => request.header(&header.replace('_', "-")).to_owned(),
            (_, ("cookie", name)) => cookie(request, name).to_owned(),
            (_, ("arg", name)) => {
                request.parameters().into_iter().find(|it| it.0 == name).unwrap_or_default().1
            }
            _ => return Err(format!("the variable ${name}")),
        };
        if text.len() + value.len() > crate::PROXY_PATH_BYTES_MAX {
            return Err("a value of this length".to_owned());
        }
        text = text + &value + rest.strip_prefix('}').unwrap_or(rest);
    }
    Ok(text)
}
