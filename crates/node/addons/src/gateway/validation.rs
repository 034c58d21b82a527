//! Validation of listeners and of HTTPRoute rules: what NGINX Gateway Fabric refuses to configure.
//!
//! Models internal/mode/static/state/graph (gateway_listener.go, httproute.go, common_filter.go).

use super::attachment::{is_granted, referenced};
use super::conditions::Condition;
use crate::Caches;
use orrery_api::{Key, Object, Resource, Str, Value, quote};

const FILTERS: &str =
    "ResponseHeaderModifier RequestHeaderModifier ExtensionRef RequestRedirect URLRewrite";
/// The ports that the controller listens on itself.
const PROTECTED_PORTS: [(i64, &str); 2] = [(9113, "MetricsPort"), (8081, "HealthPort")];

/// Returns the error for a field that is set to none of the space-separated `supported` values.
fn unsupported(path: &str, value: &Value, supported: &str) -> Option<String> {
    let (text, shown) = match value {
        Value::Int(number) => (number.to_string(), number.to_string()),
        _ => (value.as_str()?.to_owned(), quote(value.text()).to_string()),
    };
    let all = format!("\"{}\"", supported.replace(' ', "\", \""));
    (!supported.split(' ').any(|it| it == text))
        .then(|| format!("{path}: Unsupported value: {shown}: supported values: {all}"))
}

/// Returns the errors in the matches of rule `at`, for which the rule is dropped.
pub(super) fn match_errors(at: usize, rule: &Value) -> Vec<String> {
    let mut errors = Vec::new();
    for (index, one) in rule.at("matches").items().iter().enumerate() {
        let path = format!("spec.rules[{at}].matches[{index}]");
        errors.extend(unsupported(
            &format!("{path}.path.type"),
            one.at("path").at("type"),
            "Exact PathPrefix",
        ));
        for field in ["headers", "queryParams"] {
            for (index, item) in one.at(field).items().iter().enumerate() {
                errors.extend(unsupported(
                    &format!("{path}.{field}[{index}].type"),
                    item.at("type"),
                    "Exact",
                ));
            }
        }
        let methods = "DELETE GET HEAD OPTIONS PATCH POST PUT";
        errors.extend(unsupported(&format!("{path}.method"), one.at("method"), methods));
    }
    errors
}

/// Returns the errors in the filters of rule `at`, for which the rule responds with 500.
pub(super) fn filter_errors(at: usize, rule: &Value) -> Vec<String> {
    let mut errors = Vec::new();
    for (index, filter) in rule.at("filters").items().iter().enumerate() {
        let path = format!("spec.rules[{at}].filters[{index}]");
        let kind = filter.at("type");
        errors.extend(unsupported(&format!("{path}.type"), kind, FILTERS));
        let mut fields = filter.as_map().into_iter().flat_map(|fields| fields.iter());
        if !fields.any(|(name, _)| name.eq_ignore_ascii_case(kind.text())) {
            errors.push(format!("{path}: Required value: cannot be nil"));
        }
        for (field, supported) in [("scheme", "http https"), ("statusCode", "301 302")] {
            let value = filter.at("requestRedirect").at(field);
            errors.extend(unsupported(
                &format!("{path}.requestRedirect.{field}"),
                value,
                supported,
            ));
        }
    }
    errors
}

/// Returns the condition of a route that has invalid rules.
pub(super) fn rules_condition(route: &Object) -> Option<Condition> {
    let rules = route.part("spec").at("rules").items().iter().enumerate();
    let by_rule: Vec<_> =
        rules.map(|(at, it)| [match_errors(at, it), filter_errors(at, it)].concat()).collect();
    let errors = match &by_rule.concat()[..] {
        [] => return None,
        [error] => error.clone(),
        errors => format!("[{}]", errors.join(", ")),
    };
    let (kind, is_partial, prefix) = match by_rule.iter().any(Vec::is_empty) {
        true => ("PartiallyInvalid", true, "Dropped Rule(s)"),
        false => ("Accepted", false, "All rules are invalid"),
    };
    let message = format!("{prefix}: {errors}").into();
    Some(Condition { kind, is_true: is_partial, reason: "UnsupportedValue", message })
}

/// Returns the Secret of a listener's certificate.
pub(super) fn certificate_secret(gateway: &Object, listener: &Value) -> Option<Key> {
    Some(referenced(gateway, listener.at("tls").at("certificateRefs").items().first()?))
}

/// Returns the failure conditions of a listener; empty if it is valid.
pub(super) fn validate_listener(
    gateway: &Object,
    at: usize,
    listener: &Value,
    caches: &Caches,
) -> Vec<Condition> {
    let path = format!("spec.listeners[{at}]");
    let Err((reason, message)) = check_listener(gateway, &path, listener, caches) else {
        return Vec::new();
    };
    let message = Str::from(message);
    let refused =
        |kind, reason| Condition { kind, is_true: false, reason, message: message.clone() };
    let mut all = vec![refused("Accepted", reason), refused("Programmed", "Invalid")];
    match reason {
        "InvalidCertificateRef" | "RefNotPermitted" => all.push(refused("ResolvedRefs", reason)),
        "InvalidRouteKinds" => all[0].kind = "ResolvedRefs",
        "ProtocolConflict" => {
            all.push(Condition { kind: "Conflicted", is_true: true, reason, message })
        }
        _ => {}
    }
    all
}

/// Checks a listener. An error is the reason and message of its conditions.
fn check_listener(
    gateway: &Object,
    path: &str,
    listener: &Value,
    caches: &Caches,
) -> Result<(), (&'static str, String)> {
    let protocol = listener.at("protocol");
    let port = listener.at("port").as_int().unwrap_or(0);
    if let Some(error) = unsupported(&format!("{path}.protocol"), protocol, "HTTP HTTPS") {
        return Err(("UnsupportedProtocol", error));
    }
    let mut kinds =
        listener.at("allowedRoutes").at("kinds").items().iter().map(|it| it.at("kind").text());
    if let Some(kind) = kinds.find(|kind| !matches!(*kind, "HTTPRoute" | "GRPCRoute")) {
        let protocol = protocol.text();
        let group = super::GROUP.0;
        return Err((
            "InvalidRouteKinds",
            format!("Unsupported route kind for protocol {protocol} \"{group}/{kind}\""),
        ));
    }
    if let Some((_, name)) = PROTECTED_PORTS.iter().find(|it| it.0 == port) {
        return Err((
            "UnsupportedValue",
            format!("port: Invalid value: {port}: port is already in use as {name}"),
        ));
    }
    let mut all = gateway.part("spec").at("listeners").items().iter();
    if all.any(|it| it.at("port") == listener.at("port") && it.at("protocol") != protocol) {
        let message = format!(
            "Multiple listeners for the same port {port} specify incompatible protocols; ensure only one protocol per port"
        );
        return Err(("ProtocolConflict", message));
    }
    match protocol.text() {
        "HTTPS" => check_tls(gateway, path, listener, caches),
        _ if listener.at("tls").is_null() => Ok(()),
        _ => Err((
            "UnsupportedValue",
            "tls: Forbidden: tls is not supported for HTTP listener".into(),
        )),
    }
}

fn check_tls(
    gateway: &Object,
    path: &str,
    listener: &Value,
    caches: &Caches,
) -> Result<(), (&'static str, String)> {
    let tls = listener.at("tls");
    if let Some(error) = unsupported("tls.mode", tls.at("mode"), "Terminate") {
        return Err(("UnsupportedValue", error));
    }
    if !tls.at("options").is_empty() {
        return Err((
            "UnsupportedValue",
            "tls.options: Forbidden: options are not supported".into(),
        ));
    }
    let Some(key) = certificate_secret(gateway, listener) else {
        let error = "Required value: certificateRefs must be defined for TLS mode terminate";
        return Err(("InvalidCertificateRef", format!("{path}.tls.certificateRefs: {error}")));
    };
    if !is_granted(gateway, ("Secret", &key), caches) {
        return Err((
            "RefNotPermitted",
            format!("Certificate ref to secret {key} not permitted by any ReferenceGrant"),
        ));
    }
    let kind =
        caches.get(Resource::SECRETS, &key).map(|secret| secret.to_value().at("type").clone());
    let error = match kind.as_ref().map(Value::text) {
        Some("kubernetes.io/tls") => return Ok(()),
        Some(kind) => format!("secret type must be \"kubernetes.io/tls\" not \"{kind}\""),
        None => "secret does not exist".to_owned(),
    };
    Err((
        "InvalidCertificateRef",
        format!("{path}.tls.certificateRefs[0]: Invalid value: \"{key}\": {error}"),
    ))
}
