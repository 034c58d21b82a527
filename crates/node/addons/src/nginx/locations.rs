//! nginx location matching: maps a request path to an Ingress backend and rewrites it.
//!
//! Models internal/ingress/controller (createServers, updateServerLocations) and its nginx.conf
//! template: exact paths win over prefixes and longer over shorter. If any path of the host is a
//! regular expression, all are treated as such and the longest that matches wins.

use regex_lite::Regex;

use super::settings::annotation;
use orrery_api::{Key, Object, Str, Value};

/// A path of a host, with its backend.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Location {
    /// The Ingress that defines it.
    pub ingress: Key,
    pub path: Str,
    kind: Str,
    target: Str,
    is_regex: bool,
    /// The backend Service.
    pub service: Key,
    /// The Service port, by name or number.
    pub port: Value,
}

/// Returns the hosts in an Ingress's rules; the empty string is the default server.
pub(super) fn hosts(ingress: &Object) -> Vec<Str> {
    let rules = ingress.part("spec").at("rules").items();
    match rules {
        [] => vec![Str::default()],
        rules => rules.iter().map(|rule| rule.at("host").text().into()).collect(),
    }
}

impl Location {
    /// Returns the locations that an Ingress adds to a host.
    pub(super) fn of(ingress: &Object, host: &str) -> Vec<Self> {
        let spec = ingress.part("spec");
        let target = Str::from(annotation(ingress, "rewrite-target"));
        let is_regex = super::settings::is_on(ingress, "use-regex");
        let location = |path: &str, kind: &str, backend: &Value| {
            let service = backend.at("service");
            let name = service.at("name").text();
            let path = if path.is_empty() { "/" } else { path };
            (!name.is_empty()).then(|| Self {
                ingress: ingress.key(),
                path: path.into(),
                kind: kind.into(),
                is_regex: is_regex || !target.is_empty() && target != path,
                target: target.clone(),
                service: Key::new(ingress.namespace(), name),
                port: service.at("port").clone(),
            })
        };
        let rules = spec.at("rules").items().iter().filter(|rule| rule.at("host").text() == host);
        let paths = rules.flat_map(|rule| rule.at_path(&["http", "paths"]).items());
        let mut all: Vec<Self> = paths
            .filter_map(|path| {
                location(path.at("path").text(), path.at("pathType").text(), path.at("backend"))
            })
            .collect();
        // Requests that match no path go to the Ingress's default backend.
        if !all.iter().any(|it| it.path == "/") {
            all.extend(location("/", "Default", spec.at("defaultBackend")));
        }
        all
    }

    /// Returns the location that best matches a path.
    pub(super) fn find(all: Vec<Self>, path: &str) -> Option<Self> {
        let enforce_regex = all.iter().any(|location| location.is_regex);
        let matching = all.into_iter().filter(|location| location.matches(path, enforce_regex));
        // On a tie the first location wins, which belongs to the older Ingress.
        let rank = |it: &Self| (!enforce_regex && it.kind == "Exact", it.path.len());
        matching.reduce(|best, other| if rank(&other) > rank(&best) { other } else { best })
    }

    fn matches(&self, path: &str, is_regex: bool) -> bool {
        let pattern = self.path.as_str();
        match self.kind.as_str() {
            _ if is_regex => {
                regex(&format!("^{pattern}")).is_some_and(|regex| regex.is_match(path))
            }
            "Exact" => path == pattern,
            "Prefix" => {
                let rest = path.strip_prefix(pattern.trim_end_matches('/'));
                rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            }
            _ => path.starts_with(pattern),
        }
    }

    /// Creates the location of a default backend, which no Ingress defines.
    pub(super) fn default_backend(service: Key) -> Self {
        let (ingress, kind, target) = Default::default();
        Self {
            ingress,
            path: "/".into(),
            kind,
            target,
            is_regex: false,
            service,
            port: Value::Null,
        }
    }

    /// Returns whether a rule defines the location, rather than `spec.defaultBackend`.
    pub(super) fn is_rule(&self) -> bool {
        self.kind != "Default"
    }

    /// Returns whether the path is a regular expression that cannot be compiled here, such as one
    /// with a lookahead.
    pub(super) fn has_unsimulated_regex(&self) -> bool {
        self.is_regex && regex(&self.path).is_none()
    }

    /// Returns the path to send to the backend, after `rewrite-target`.
    pub(super) fn rewritten(&self, path: &str) -> Str {
        let needs_rewrite = !self.target.is_empty() && self.target != self.path;
        let regex = if needs_rewrite { regex(&self.path) } else { None };
        let Some(found) = regex.as_ref().and_then(|regex| regex.captures(path)) else {
            return path.into();
        };
        let mut target = String::new();
        found.expand(&braced(&self.target), &mut target);
        let is_complete = target.starts_with('/') || target.contains("://");
        if is_complete { target.into() } else { format!("/{target}").into() }
    }
}

/// Compiles a case-insensitive regular expression. An invalid one yields `None` and matches
/// nothing.
pub(super) fn regex(text: &str) -> Option<Regex> {
    Regex::new(&format!("(?i){text}")).ok()
}

/// Rewrites `$1` as `${1}`, so that following characters are not parsed as part of the group name.
fn braced(target: &str) -> String {
    let mut out = String::new();
    let mut chars = target.chars().peekable();
    while let Some(c) = chars.next() {
        match chars.next_if(|next| c == '$' && next.is_ascii_digit()) {
            Some(digit) => out.push_str(&format!("${{{digit}}}")),
            None if c == '$' => out.push_str("$$"),
            None => out.push(c),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Resource;
    use orrery_api::types::ObjectMeta;

    /// Builds an Ingress for `a.b` with these paths (path, type, Service) and a rewrite target.
    fn ingress(paths: &[(&str, &str, &str)], target: &str) -> Object {
        let path = |(path, kind, service): &(&str, &str, &str)| {
            let port = Value::map([("number", Value::Int(80))]);
            let service = Value::map([("name", Value::from(*service)), ("port", port)]);
            Value::map([
                ("path", Value::from(*path)),
                ("pathType", Value::from(*kind)),
                ("backend", Value::map([("service", service)])),
            ])
        };
        let paths = Value::List(paths.iter().map(path).collect::<Vec<_>>().into());
        let http = Value::map([("paths", paths)]);
        let rule = Value::map([("host", Value::from("a.b")), ("http", http)]);
        let rules = Value::List(vec![rule].into());
        let spec = Value::map([("rules", rules)]);
        let object = Object::load(Resource::INGRESSES, &Value::map([("spec", spec)]));
        object.with_meta(|meta: &mut ObjectMeta| {
            let name = "nginx.ingress.kubernetes.io/rewrite-target";
            meta.annotations = meta.annotations.with(name, target);
        })
    }

    #[test]
    fn paths_match_locations_as_in_nginx() {
        let check = |paths: &[(&str, &str, &str)], target, path: &str, expected: &str| {
            let found = Location::find(Location::of(&ingress(paths, target), "a.b"), path);
            let found = found.map(|it| format!("{}{}", it.service.name(), it.rewritten(path)));
            assert_eq!(found.unwrap_or_default(), expected, "{path} in {paths:?}");
        };
        let plain =
            &[("/", "Prefix", "web"), ("/api", "Prefix", "api"), ("/api/v1", "Exact", "old")];
        check(plain, "", "/", "web/");
        check(plain, "", "/api", "api/api");
        check(plain, "", "/api/x", "api/api/x");
        check(plain, "", "/apix", "web/apix");
        check(plain, "", "/api/v1", "old/api/v1");
        check(plain, "", "/api/v1/", "api/api/v1/");
        check(&[("/a", "ImplementationSpecific", "a")], "", "/abc", "a/abc");
        check(&[("/a", "Exact", "a")], "", "/a/", "");
        check(&[("/a", "Prefix", "a")], "/", "/a/b", "a/");
        let groups = &[("/a(/|$)(.*)", "ImplementationSpecific", "a")];
        check(groups, "/$2", "/a/b/c", "a/b/c");
        check(groups, "/$2", "/a", "a/");
        check(groups, "/$2x", "/a/b", "a/bx");
        check(groups, "/$2", "/ab", "");
        check(&[("/(", "Prefix", "a")], "/", "/(", "");
    }
}
