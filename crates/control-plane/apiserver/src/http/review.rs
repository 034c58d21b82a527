//! Access and token reviews: objects that are evaluated on create and never stored.
//!
//! Models pkg/registry/authorization and pkg/registry/authentication.

use crate::tokens;
use orrery_api::rpc::{Access, Review, Subject};
use orrery_api::{Status, Str, Value};

/// Parses a review of `kind` submitted by `requester`; `None` if `kind` is not a review.
pub(super) fn parse(
    kind: &str,
    body: &Value,
    requester: &Subject,
) -> Option<Result<Review, Status>> {
    let spec = body.at("spec");
    Some(match kind {
        "SelfSubjectAccessReview" => {
            access(spec).map(|access| Review::Access(requester.clone(), access))
        }
        "SubjectAccessReview" | "LocalSubjectAccessReview" => {
            access(spec).map(|access| Review::Access(subject(spec), access))
        }
        "SelfSubjectRulesReview" => {
            Ok(Review::Rules(requester.clone(), Str::from(spec.at("namespace").text())))
        }
        "SelfSubjectReview" => Ok(Review::Who(requester.clone())),
        "TokenReview" => match spec.at("token").text() {
            "" => {
                let text = "token is required for TokenReview in authentication";
                Err(Status::bad_request(text))
            }
            token => Ok(Review::Token(token.into())),
        },
        _ => return None,
    })
}

/// Returns the submitted review with its status filled in from `result`.
pub(super) fn with_status(kind: &str, body: &Value, result: Value) -> Value {
    let status = match kind {
        "SelfSubjectReview" => Value::map([("userInfo", result)]),
        "SelfSubjectRulesReview" => {
            let rules = result.at("rules").items();
            let is_path = |rule: &&Value| !rule.at("nonResourceURLs").is_null();
            let paths: Value = rules.iter().filter(is_path).cloned().collect();
            let resources: Value = rules.iter().filter(|rule| !is_path(rule)).cloned().collect();
            Value::map([
                ("incomplete", false.into()),
                ("nonResourceRules", paths),
                ("resourceRules", resources),
            ])
        }
        "TokenReview" => {
            tokens::for_audiences(result, body.at_path(&["spec", "audiences"]).items())
        }
        _ => result,
    };
    let mut review = body.clone();
    review.entry("metadata").make_map();
    *review.entry("status") = status;
    review
}

fn access(spec: &Value) -> Result<Access, Status> {
    let resource = spec.at("resourceAttributes");
    let path = spec.at("nonResourceAttributes");
    if resource.is_null() == path.is_null() {
        let text = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
        return Err(Status::bad_request(text));
    }
    let at = |value: &Value, field: &str| Str::from(value.at(field).text());
    if !path.is_null() {
        let verb = at(path, "verb");
        let path = at(path, "path");
        return Ok(Access { verb, path, ..Access::default() });
    }
    Ok(Access {
        verb: at(resource, "verb"),
        group: at(resource, "group"),
        resource: at(resource, "resource"),
        subresource: at(resource, "subresource"),
        name: at(resource, "name"),
        namespace: at(resource, "namespace"),
        path: Str::default(),
    })
}

fn subject(spec: &Value) -> Subject {
    let groups = spec.at("groups").items().iter().map(|group| Str::from(group.text()));
    Subject { user: spec.at("user").text().into(), groups: groups.collect() }
}
