//! The validating webhook of ingress-nginx.
//!
//! Models internal/admission/controller, and CheckIngress in internal/ingress/controller.

use super::locations::{Location, hosts};
use super::server::Nginx;
use super::settings::{annotation, is_on};
use crate::{Caches, HttpReply, RoutingVerdict};
use orrery_api::{HttpRequest, HttpResponse, Object, Resource, Value};

/// Responds to an AdmissionReview with the result of `check` for its Ingress.
pub(super) fn review(
    request: &HttpRequest,
    check: &dyn Fn(&Object) -> Result<(), String>,
) -> HttpReply {
    let review = orrery_manifest::parse_json(&request.body).unwrap_or_default();
    let result = check(&Object::load(Resource::INGRESSES, review.at("request").at("object")));
    let uid = review.at("request").at("uid").clone();
    let mut response = Value::map([("uid", uid), ("allowed", result.is_ok().into())]);
    if let Err(message) = result {
        *response.entry("status") = Value::map([
            ("status", "Failure".into()),
            ("message", message.into()),
            ("reason", "BadRequest".into()),
            ("code", Value::Int(400)),
        ]);
    }
    let body = Value::map([
        ("kind", "AdmissionReview".into()),
        ("apiVersion", "admission.k8s.io/v1".into()),
        ("response", response),
    ]);
    let response = HttpResponse::new(200, "application/json", body.to_json());
    HttpReply::Respond(response, RoutingVerdict::ServedLocally)
}

/// Checks an Ingress of the controller's class.
pub(super) fn check(ingress: &Object, nginx: &Nginx, caches: &Caches) -> Result<(), String> {
    let rules = ingress.part("spec").at("rules").items().iter();
    let paths = rules.flat_map(|rule| rule.at("http").at("paths").items());
    let invalid = paths.filter_map(|path| {
        let kind = path.at("pathType").text();
        let path = path.at("path").text();
        let is_plain = path.chars().all(|c| c.is_ascii_alphanumeric() || "._-/".contains(c));
        (!is_plain && kind != "ImplementationSpecific")
            .then(|| format!("path {path} cannot be used with pathType {kind}"))
    });
    let invalid = invalid.collect::<Vec<_>>().join("\n");
    if !invalid.is_empty() && nginx.config.is_on("strict-validate-path-type", true) {
        return Err(format!("ingress contains invalid paths: {invalid}"));
    }
    let snippet = ingress.meta().annotations.iter().find(|(key, _)| key.ends_with("-snippet"));
    if let Some((key, _)) =
        snippet.filter(|_| !nginx.config.is_on("allow-snippet-annotations", false))
    {
        return Err(format!(
            "{key} annotation cannot be used. Snippet directives are disabled by the Ingress \
             administrator"
        ));
    }
    hosts(ingress).iter().try_for_each(|host| check_overlap(ingress, host, nginx, caches))
}

/// Refuses a path that another Ingress defines for the host, unless just one of them is a canary.
fn check_overlap(
    ingress: &Object,
    host: &str,
    nginx: &Nginx,
    caches: &Caches,
) -> Result<(), String> {
    let ours = Location::of(ingress, host);
    for other in nginx.ingresses(host, caches).into_iter().filter(|it| it.key() != ingress.key()) {
        let both = [ingress, other];
        let collide = both.iter().all(|it| is_on(it, "canary"))
            || both.iter().all(|it| annotation(it, "canary").is_empty());
        let theirs = Location::of(other, host);
        let is_taken = |it: &&Location| {
            it.is_rule() && theirs.iter().any(|other| other.is_rule() && other.path == it.path)
        };
        if let Some(Location { path, .. }) = ours.iter().find(is_taken).filter(|_| collide) {
            let host = if host.is_empty() { "_" } else { host };
            let other = other.key();
            return Err(format!(
                "host \"{host}\" and path \"{path}\" is already defined in ingress {other}"
            ));
        }
    }
    Ok(())
}
