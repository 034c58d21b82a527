//! Which location of nginx a path falls into, and where that leads.
//!
//! Models internal/ingress/controller (createServers, updateServerLocations) and the template of
//! its nginx.conf: exact paths before prefixes and longer ones before shorter, unless some path of
//! the host is an expression; then all are, and the longest that fits is taken.

use regex_lite::Regex;

use orrery_api::{Key, Object, Str, Value};

/// A path of a host, and where it leads.
#[derive(Clone, PartialEq, Debug)]
pub struct Location {
    /// The Ingress that has it.
    pub ingress: Key,
    path: Str,
    kind: Str,
    target: Str,
    is_regex: bool,
    /// The Service.
    pub service: Key,
    /// Its port, by name or number.
    pub port: Value,
}

/// What an annotation of ingress-nginx says.
pub fn annotation<'a>(ingress: &'a Object, name: &str) -> &'a str {
    let name = format!("nginx.ingress.kubernetes.io/{name}");
    ingress.meta().annotation(&name).unwrap_or_default()
}

/// The hosts for which an Ingress has rules; the empty one stands for all others.
pub fn hosts(ingress: &Object) -> Vec<Str> {
    let rules = ingress.part("spec").at("rules").items();
    match rules {
        [] => vec![Str::default()],
        rules => rules.iter().map(|rule| rule.at("host").text().into()).collect(),
    }
}

impl Location {
    /// The locations that an Ingress adds to a host.
    pub fn of(ingress: &Object, host: &str) -> Vec<Self> {
        let spec = ingress.part("spec");
        let target = Str::from(annotation(ingress, "rewrite-target"));
        let is_regex = annotation(ingress, "use-regex") == "true";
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
        // What no path fits goes to the backend that the Ingress has for that.
        if !all.iter().any(|it| it.path == "/") {
            all.extend(location("/", "Default", spec.at("defaultBackend")));
        }
        all
    }

    /// The location of a host that a path falls into.
    pub fn find(all: Vec<Self>, path: &str) -> Option<Self> {
        let enforces = all.iter().any(|location| location.is_regex);
        let fitting = all.into_iter().filter(|location| location.fits(path, enforces));
        // Of equal ones the first counts: the Ingress that is older.
        let rank = |it: &Self| (!enforces && it.kind == "Exact", it.path.len());
        fitting.reduce(|best, other| if rank(&other) > rank(&best) { other } else { best })
    }

    fn fits(&self, path: &str, is_regex: bool) -> bool {
        let own = self.path.as_str();
        match self.kind.as_str() {
            _ if is_regex => regex(&format!("^{own}")).is_some_and(|regex| regex.is_match(path)),
            "Exact" => path == own,
            "Prefix" => {
                let rest = path.strip_prefix(own.trim_end_matches('/'));
                rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            }
            _ => path.starts_with(own),
        }
    }

    /// Whether it is for the same path as another.
    pub fn is_beside(&self, other: &Self) -> bool {
        self.path == other.path
    }

    /// The path that the Service is asked for.
    pub fn rewritten(&self, path: &str) -> Str {
        let is_asked = !self.target.is_empty() && self.target != self.path;
        let regex = if is_asked { regex(&self.path) } else { None };
        let Some(found) = regex.as_ref().and_then(|regex| regex.captures(path)) else {
            return path.into();
        };
        let mut target = String::new();
        found.expand(&braced(&self.target), &mut target);
        if target.starts_with('/') { target.into() } else { format!("/{target}").into() }
    }
}

/// Paths are compared without regard to capitals. One that makes no sense fits nothing.
fn regex(text: &str) -> Option<Regex> {
    Regex::new(&format!("(?i){text}")).ok()
}

/// `$1` as `${1}`, so that what follows is not taken for a part of the name.
fn braced(target: &str) -> String {
    let mut out = String::new();
    let mut letters = target.chars().peekable();
    while let Some(c) = letters.next() {
        match letters.next_if(|next| c == '$' && next.is_ascii_digit()) {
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

    /// An Ingress with these paths (path, type, Service) for `a.b`, and a target.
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
    fn paths_fall_into_locations_as_in_nginx() {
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
