//! Access control: request size, rate limits, source ranges and basic authentication.
//!
//! Models the nginx modules limit_req, access and auth_basic as ingress-nginx configures them.

use std::net::Ipv4Addr;

use super::password;
use super::settings::{Settings, list};
use crate::caches::decoded;
use crate::http::{error_page, not_simulated};
use crate::{Caches, HttpReply, RoutingVerdict, ServeContext};
use orrery_api::{HttpRequest, Key, Resource, Str, base64};
use orrery_cidr::Cidr;
use orrery_sim::{Map, Time};

/// Maximum number of rate limit buckets. A full table is emptied.
const BUCKETS_MAX: usize = 4096;

/// The leaky buckets of rate limits, by rule, annotation and client: the time of the last accepted
/// request, and the excess in thousandths of a request.
#[derive(Clone, Default, Debug)]
pub(super) struct RateLimits(Map<Str, (Time, u64)>);

/// A request to a location.
#[derive(Clone, Copy)]
pub(super) struct Access<'a> {
    pub rule: &'a Str,
    pub settings: Settings<'a>,
    pub request: &'a HttpRequest,
}

impl Access<'_> {
    fn deny(self, code: u16, option: &'static str) -> HttpReply {
        error_page(code, RoutingVerdict::Denied(self.rule.clone(), option))
    }

    /// Refuses a body that is larger than `proxy-body-size`.
    pub(super) fn check_size(self) -> Option<HttpReply> {
        let size = self.settings.get("proxy-body-size").to_ascii_lowercase();
        let unit = size.chars().last().and_then(|unit| "kmg".find(unit));
        let digits = &size[..size.len() - usize::from(unit.is_some())];
        let shift = unit.map_or(0, |unit| 10 * (unit + 1));
        let limit = digits.parse::<u32>().map_or(1 << 20, |number| u64::from(number) << shift);
        (limit > 0 && orrery_api::bytes::len(&self.request.body) as u64 > limit)
            .then(|| self.deny(413, "proxy-body-size"))
    }

    /// Counts the request, and refuses it if its client exceeds `limit-rps` or `limit-rpm`.
    pub(super) fn check_rate(
        self,
        limits: &mut RateLimits,
        ctx: &ServeContext<'_>,
    ) -> Option<HttpReply> {
        let settings = self.settings;
        let exempt = settings.get_or("limit-allowlist", settings.get("limit-whitelist"));
        if contains(exempt, ctx.client) == Ok(true) {
            return None;
        }
        if limits.0.len() >= BUCKETS_MAX {
            limits.0 = Map::new();
        }
        for (option, seconds) in [("limit-rps", 1), ("limit-rpm", 60)] {
            let rate = u64::from(settings.number(option, 0));
            if rate == 0 {
                continue;
            }
            let key = Str::from(format!("{} {option} {}", self.rule, ctx.client));
            let excess = limits.0.get(&key).map_or(0, |(since, excess)| {
                let leaked = rate.saturating_mul(ctx.now.since(*since).as_millis() as u64);
                (excess + 1000).saturating_sub(leaked / seconds)
            });
            if excess.div_ceil(1000)
                > rate * u64::from(settings.number("limit-burst-multiplier", 5))
            {
                let code = settings.config.get("limit-req-status-code").parse().unwrap_or(503);
                return Some(self.deny(code, option));
            }
            limits.0.insert(key, (ctx.now, excess));
        }
        None
    }

    /// Refuses a client that the source ranges or the password file keep out. Invalid settings deny
    /// the whole location.
    pub(super) fn check_client(self, ctx: &mut ServeContext<'_>) -> Option<HttpReply> {
        self.judge(ctx).unwrap_or_else(|reason| {
            Some(error_page(503, RoutingVerdict::InvalidRule(self.rule.clone(), reason.into())))
        })
    }

    fn judge(self, ctx: &mut ServeContext<'_>) -> Result<Option<HttpReply>, String> {
        let settings = self.settings;
        let allowed =
            settings.get_or("allowlist-source-range", settings.get("whitelist-source-range"));
        let is_allowed = contains(allowed, ctx.client)?;
        let refusal = match contains(settings.get("denylist-source-range"), ctx.client)? {
            true => Some("denylist-source-range"),
            false => (!is_allowed && !allowed.is_empty()).then_some("allowlist-source-range"),
        };
        let users = self.users(ctx.caches)?;
        let takes_any = settings.get("satisfy") == "any";
        let is_decided =
            if takes_any { is_allowed && refusal.is_none() } else { refusal.is_some() };
        let Some(users) = users.filter(|_| !is_decided) else {
            return Ok(refusal.map(|option| self.deny(403, option)));
        };
        let (user, password) = credentials(self.request);
        let mut entries = users.lines().map(|line| line.trim().split(':'));
        let hash = entries.find_map(|mut it| (it.next()? == user).then(|| it.next())?);
        Ok(match hash.map_or(Some(false), |hash| password::verify(&password, hash)) {
            Some(true) => None,
            Some(false) => {
                let challenge = format!("Basic realm=\"{}\"", settings.get("auth-realm"));
                ctx.filter.set("WWW-Authenticate", &challenge);
                Some(self.deny(401, "auth-type"))
            }
            None => {
                let option = "a password hash other than MD5 (htpasswd -m) or {PLAIN}".to_owned();
                Some(not_simulated(self.rule.clone(), &[option]))
            }
        })
    }

    /// Returns the htpasswd file, if the location asks for a password.
    fn users(self, caches: &Caches) -> Result<Option<String>, String> {
        let settings = self.settings;
        let ingress = settings.ingress.filter(|_| !settings.get("auth-type").is_empty());
        let Some(ingress) = ingress else { return Ok(None) };
        let name = settings.get("auth-secret");
        let (namespace, name) = name.split_once('/').unwrap_or((ingress.namespace(), name));
        let may_cross = settings.config.is_on("allow-cross-namespace-resources", false);
        if namespace != ingress.namespace() && !may_cross {
            return Err("cross namespace usage of secrets is not allowed".into());
        }
        let key = Key::new(namespace, name);
        let secret = caches.get(Resource::SECRETS, &key);
        let secret = secret.ok_or_else(|| format!("auth-secret {key} does not exist"))?.to_value();
        if settings.get("auth-secret-type") != "auth-map" {
            let missing = || format!("the secret {key} does not contain a key with value auth");
            return decoded(secret.at("data").at("auth")).map(Some).ok_or_else(missing);
        }
        let entries = secret.at("data").as_map().into_iter().flat_map(|data| data.iter());
        Ok(Some(
            entries
                .filter_map(|(user, hash)| Some(format!("{user}:{}\n", decoded(hash)?)))
                .collect(),
        ))
    }
}

/// Returns the user name and password of a request; empty if it has none.
pub(super) fn credentials(request: &HttpRequest) -> (String, String) {
    let encoded = request.header("authorization").strip_prefix("Basic ").unwrap_or_default();
    let text = String::from_utf8(base64::decode(encoded).unwrap_or_default()).unwrap_or_default();
    let (user, password) = text.split_once(':').unwrap_or_default();
    (user.to_owned(), password.to_owned())
}

/// Returns whether a list of addresses and ranges contains an address, or an error if it is
/// invalid.
fn contains(ranges: &str, ip: Ipv4Addr) -> Result<bool, String> {
    let mut is_found = false;
    for text in list(ranges).filter(|text| !text.contains(':')) {
        let range = Cidr::parse(text).or_else(|| Some(Cidr::new(text.parse().ok()?, 32)));
        is_found |=
            range.ok_or_else(|| format!("{text} is not an IP address or network"))?.contains(ip);
    }
    Ok(is_found)
}
