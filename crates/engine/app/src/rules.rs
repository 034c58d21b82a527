//! The hosts and paths of an Ingress or an HTTPRoute, and the Services that they lead to.

use orrery_api::types::Service;
use orrery_api::{Key, Object, Resource, Str, Value};

use crate::pattern::example;
use crate::{Breakage, BrokenReference, Location, ObjectRef, Objects};

pub(crate) const GATEWAY_GROUP: &str = "gateway.networking.k8s.io";
/// The most hosts of an HTTPRoute, as in the Gateway API.
const HOSTNAMES_MAX: usize = 16;
const FORCE_TLS: &str = "nginx.ingress.kubernetes.io/force-ssl-redirect";
const REWRITE: &str = "nginx.ingress.kubernetes.io/rewrite-target";
pub const USE_REGEX: &str = "nginx.ingress.kubernetes.io/use-regex";

/// One host and path of an entry.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Rule {
    /// As written, so it may start with `*.`. It is empty if any host matches.
    pub host: Str,
    /// As written. It is empty for an Ingress's default backend and for a Service.
    pub path: Str,
    /// A path that matches, with the query that the match needs. It is empty for a default backend
    /// that gets no request, because every host has a rule for `/`.
    pub request_path: Str,
    /// True if the path is written as a pattern, and ingress-nginx would take it literally. The
    /// request's path is then one that the pattern was meant to match.
    pub is_pattern_unread: bool,
    /// The headers that the match needs.
    pub headers: Vec<(Str, Str)>,
    /// The method that the match needs; empty if any will do.
    pub method: Str,
    pub is_tls: bool,
    /// Each Service with its port number, which is 0 if it is unknown.
    pub backends: Vec<(Key, u16)>,
    /// The path of the rule's field in its entry.
    pub field: Str,
}

impl Rule {
    /// Returns the path of the field `path` in an Ingress.
    pub fn path_field(&self) -> String {
        format!("{}.path", self.field.trim_end_matches(".backend"))
    }

    /// Returns the host and the path, with `*` for any host.
    pub fn label(&self) -> String {
        format!("{}{}", if self.host.is_empty() { "*" } else { &self.host }, self.path)
    }
}

struct Reader<'a> {
    objects: &'a dyn Objects,
    entry: &'a Object,
    rules: Vec<Rule>,
    broken: Vec<BrokenReference>,
}

/// Returns every host and path of an Ingress, with its default backend, or of an HTTPRoute.
pub fn rules_of(objects: &dyn Objects, entry: &Object) -> Vec<Rule> {
    read(objects, entry).rules
}

/// Returns the backends of an Ingress or an HTTPRoute whose Service or port does not exist.
pub fn broken_backends(objects: &dyn Objects, entry: &Object) -> Vec<BrokenReference> {
    read(objects, entry).broken
}

fn read<'a>(objects: &'a dyn Objects, entry: &'a Object) -> Reader<'a> {
    let mut reader = Reader { objects, entry, rules: Vec::new(), broken: Vec::new() };
    let info = entry.resource().info();
    if entry.resource() == Resource::INGRESSES {
        reader.read_ingress();
    } else if info.group == GATEWAY_GROUP && info.kind == "HTTPRoute" {
        reader.read_route();
    }
    reader
}

/// Returns whether a host pattern, which may be empty or a wildcard, includes a host.
fn covers(pattern: &str, host: &str) -> bool {
    pattern.is_empty()
        || pattern == host
        || pattern.strip_prefix('*').is_some_and(|suffix| host.ends_with(suffix))
}

/// Returns a text that an HTTPRoute's match of a path, a header or a query parameter accepts.
fn accepted_by(condition: &Value) -> Str {
    let value = condition.at("value").text();
    match condition.at("type").text() {
        "RegularExpression" => example(value).into(),
        _ => value.into(),
    }
}

/// Returns the part before the `*` of a path such as `/books*`, which a cloud's balancer takes for
/// a prefix.
pub fn glob_prefix(path: &str) -> Option<&str> {
    path.strip_suffix('*').filter(|it| !it.contains(['*', '(']) && !it.ends_with(['.', ']']))
}

fn absolute(path: &str) -> String {
    format!("/{}", path.strip_prefix('/').unwrap_or(path))
}

impl<'a> Reader<'a> {
    fn read_ingress(&mut self) {
        let spec = self.entry.part("spec");
        for (at, rule) in spec.at("rules").items().iter().enumerate() {
            let host = rule.at("host").text();
            let is_tls = self.uses_tls(host);
            let uses_regex = self.uses_regex(host);
            for (index, item) in rule.at("http").at("paths").items().iter().enumerate() {
                let field = format!("spec.rules[{at}].http.paths[{index}].backend");
                let path = absolute(item.at("path").text());
                let backends = self.ingress_backend(item.at("backend"), &field);
                let is_pattern_unread = !uses_regex && path.contains(['*', '(']);
                let request_path = match glob_prefix(&path) {
                    Some(prefix) if !uses_regex => prefix.to_owned(),
                    _ if uses_regex || is_pattern_unread => example(&path),
                    _ => path.clone(),
                };
                self.rules.push(Rule {
                    host: host.into(),
                    request_path: absolute(&request_path).into(),
                    is_pattern_unread,
                    path: path.into(),
                    is_tls,
                    backends,
                    field: field.into(),
                    ..Rule::default()
                });
            }
        }
        if !spec.at("defaultBackend").is_null() {
            let field = Str::new_static("spec.defaultBackend");
            let backends = self.ingress_backend(spec.at("defaultBackend"), &field);
            let mut rule = Rule { backends, field, ..Rule::default() };
            if let Some(host) = self.host_of_default_backend() {
                rule.host = host.into();
                rule.request_path = "/".into();
                rule.is_tls = self.uses_tls(host);
            }
            self.rules.push(rule);
        }
    }

    /// Returns a host whose `/` reaches the default backend. If an Ingress has rules, ingress-nginx
    /// uses its default backend only for their hosts.
    fn host_of_default_backend(&self) -> Option<&'a str> {
        let written = self.entry.part("spec").at("rules").items();
        if written.is_empty() {
            return Some("");
        }
        let mut hosts = written.iter().map(|it| it.at("host").text());
        hosts.find(|host| !self.rules.iter().any(|it| it.host == *host && it.request_path == "/"))
    }

    /// Returns whether ingress-nginx reads the paths of a host as regular expressions. It does so
    /// for all of them if any Ingress of the host asks for it.
    fn uses_regex(&self, host: &str) -> bool {
        let asks = |ingress: &Object| {
            let mut rules = ingress.part("spec").at("rules").items().iter();
            let has_host = rules.any(|it| it.at("host").text() == host);
            let rewrites = ingress.meta().annotation(REWRITE).is_some_and(|it| !it.is_empty());
            has_host && (rewrites || ingress.meta().annotation(USE_REGEX) == Some("true"))
        };
        asks(self.entry) || self.objects.list(Resource::INGRESSES, "").into_iter().any(asks)
    }

    /// Returns whether users reach a host by HTTPS. ingress-nginx redirects them there if any
    /// Ingress of the host has `tls`, whichever hosts that lists.
    fn uses_tls(&self, host: &str) -> bool {
        let has_tls = |ingress: &Object| !ingress.part("spec").at("tls").is_empty();
        let secures_host = |other: &Object| {
            let mut rules = other.part("spec").at("rules").items().iter();
            has_tls(other) && rules.any(|it| it.at("host").text() == host)
        };
        let neighbors = || self.objects.list(Resource::INGRESSES, self.entry.namespace());
        has_tls(self.entry)
            || self.entry.meta().annotations.get(FORCE_TLS).is_some_and(|it| it == "true")
            || !host.is_empty() && neighbors().into_iter().any(secures_host)
    }

    fn ingress_backend(&mut self, backend: &Value, field: &str) -> Vec<(Key, u16)> {
        let service = backend.at("service");
        let Some(name) = service.at("name").as_str() else { return Vec::new() };
        let port = service.at("port");
        let port = port.at(if port.at("name").text().is_empty() { "number" } else { "name" });
        let key = Key::new(self.entry.namespace(), name);
        vec![self.backend(key, port, &format!("{field}.service"))]
    }

    /// Resolves a port's name or number, and records it if the Service or the port is missing.
    fn backend(&mut self, key: Key, port: &Value, field: &str) -> (Key, u16) {
        let mut number = port.as_int().unwrap_or(0);
        let mut report = |part: &str, breakage| {
            let location = Location::new(self.entry, &format!("{field}.{part}"));
            self.broken.push(BrokenReference { location, breakage });
        };
        let id = ObjectRef { resource: Resource::SERVICES, key };
        if let Some(service) =
            self.objects.get(id.resource, &id.key).and_then(Object::get::<Service>)
        {
            let mut ports = service.spec.ports.iter();
            match ports.find(|it| i64::from(it.port) == number || port.as_str() == Some(&it.name)) {
                Some(found) => number = found.port.into(),
                None if service.spec.kind == "ExternalName" => {}
                None => {
                    let written = port.as_str().map_or_else(|| number.to_string(), str::to_owned);
                    report("port", Breakage::MissingPort(id.key.clone(), written.into()));
                }
            }
        } else {
            report("name", Breakage::MissingObject(id.clone()));
        }
        (id.key, u16::try_from(number).unwrap_or(0))
    }

    fn key_of(&self, reference: &Value) -> Key {
        let namespace = reference.at("namespace").as_str().unwrap_or(self.entry.namespace());
        Key::new(namespace, reference.at("name").text())
    }

    /// Returns the listeners of the Gateways that the route names.
    fn listeners(&self) -> Vec<&'a Value> {
        let gateways = self.objects.in_all_versions(GATEWAY_GROUP, "gateways");
        let mut found = Vec::new();
        for parent in self.entry.part("spec").at("parentRefs").items() {
            let Some(gateway) = gateways.iter().find_map(|it| it.get(&self.key_of(parent))) else {
                continue;
            };
            let allows =
                |field, value: &Value| parent.at(field).is_null() || parent.at(field) == value;
            found.extend(gateway.part("spec").at("listeners").items().iter().filter(|it| {
                it.at("protocol").text().starts_with("HTTP")
                    && allows("sectionName", it.at("name"))
                    && allows("port", it.at("port"))
            }));
        }
        found
    }

    /// Returns each host of the route, and whether only HTTPS listeners serve it.
    fn route_hosts(&self) -> Vec<(&'a str, bool)> {
        let listeners = self.listeners();
        let written = self.entry.part("spec").at("hostnames").items();
        let mut names: Vec<&str> = written.iter().map(Value::text).collect();
        if names.is_empty() {
            names.extend(listeners.iter().map(|it| it.at("hostname").text()));
        }
        if names.is_empty() {
            names.push("");
        }
        let mut hosts = Vec::new();
        for name in names.into_iter().take(HOSTNAMES_MAX) {
            let has = |protocol: &str| {
                let mut serving =
                    listeners.iter().filter(|it| covers(it.at("hostname").text(), name));
                serving.any(|it| it.at("protocol").text() == protocol)
            };
            let host = (name, has("HTTPS") && !has("HTTP"));
            if !hosts.contains(&host) {
                hosts.push(host);
            }
        }
        hosts
    }

    fn read_route(&mut self) {
        let hosts = self.route_hosts();
        for (at, rule) in self.entry.part("spec").at("rules").items().iter().enumerate() {
            let field = format!("spec.rules[{at}]");
            let mut backends = Vec::new();
            for (index, backend) in rule.at("backendRefs").items().iter().enumerate() {
                if matches!(backend.at("kind").text(), "" | "Service") {
                    let field = format!("{field}.backendRefs[{index}]");
                    backends.push(self.backend(self.key_of(backend), backend.at("port"), &field));
                }
            }
            let matches = match rule.at("matches").items() {
                [] => std::slice::from_ref(Value::null()),
                some => some,
            };
            for (host, is_tls) in &hosts {
                self.rules.extend(matches.iter().map(|it| Rule {
                    host: (*host).into(),
                    is_tls: *is_tls,
                    backends: backends.clone(),
                    field: field.as_str().into(),
                    ..rule_of_match(it)
                }));
            }
        }
    }
}

fn rule_of_match(condition: &Value) -> Rule {
    let mut request_path = absolute(&accepted_by(condition.at("path")));
    for (at, parameter) in condition.at("queryParams").items().iter().enumerate() {
        request_path.push(if at == 0 { '?' } else { '&' });
        request_path += &format!("{}={}", parameter.at("name").text(), accepted_by(parameter));
    }
    let headers = condition.at("headers").items().iter();
    Rule {
        path: condition.at("path").at("value").as_str().unwrap_or("/").into(),
        request_path: request_path.into(),
        headers: headers.map(|it| (it.at("name").text().into(), accepted_by(it))).collect(),
        method: condition.at("method").text().into(),
        ..Rule::default()
    }
}
