//! Service account tokens: TokenRequest, TokenReview and authentication.
//!
//! Models pkg/serviceaccount and pkg/registry/core/serviceaccount/storage/token.go.
//!
//! Departure: the token in a Secret has the claims of a bound token with a distant expiry, not
//! those of a legacy token.

use super::cache::WatchCache;
use orrery_api::rpc::Subject;
use orrery_api::token::{self, ISSUER};
use orrery_api::types::{Pod, Uid};
use orrery_api::{
    Cause, Key, List, Object, Reason, Resource, Status, Str, Timestamp, Value, quote,
};
use orrery_manifest as manifest;
use orrery_sim::{Duration, Rng, Time};

const EXPIRATION_SECS: i64 = 3600;
const EXPIRATION_SECS_MIN: i64 = 600;
const EXPIRATION_SECS_MAX: i64 = 1 << 32;
/// The seconds for which a token outlives its expiry, or the deletion timestamp of an object.
const LEEWAY_SECS: i64 = 60;

/// Handles a TokenRequest for the service account `key`.
pub(crate) fn create_token(
    cache: &WatchCache,
    key: &Key,
    request: &Value,
    now: Time,
    rng: &mut Rng,
) -> Result<Value, Status> {
    let account = cache.get(Resource::SERVICEACCOUNTS, key);
    let account =
        account.ok_or_else(|| Status::not_found(Resource::SERVICEACCOUNTS, key.name()))?;
    let bound = bound_object(cache, account, request)?;
    let mut references: Vec<(&str, Value)> =
        bound.iter().map(|it| (it.resource().info().singular, reference(it))).collect();
    let node = bound.and_then(Object::get::<Pod>).map(|pod| &pod.spec.node_name);
    if let Some(name) = node.filter(|name| !name.is_empty()) {
        let node = cache.get(Resource::NODES, &Key::new("", name)).map(reference);
        references.push(("node", node.unwrap_or(Value::map([("name", name.clone().into())]))));
    }
    issue((account, references), request, now, rng)
}

/// Returns the object of `boundObjectRef`, which must exist with that UID. Models TokenREST Create.
fn bound_object<'a>(
    cache: &'a WatchCache,
    account: &Object,
    request: &Value,
) -> Result<Option<&'a Object>, Status> {
    let bound = request.at_path(&["spec", "boundObjectRef"]);
    let version = bound.at("apiVersion").text();
    let (group, version) = version.split_once('/').unwrap_or(("", version));
    let (resource, namespace) = match (group, bound.at("kind").text()) {
        _ if bound.is_null() => return Ok(None),
        ("", "Node") => (Resource::NODES, ""),
        ("", "Pod") => (Resource::PODS, account.namespace()),
        ("", "Secret") => (Resource::SECRETS, account.namespace()),
        (_, kind) => {
            let text =
                format!("cannot bind token to object of type {group}/{version}, Kind={kind}");
            return Err(Status::new(400, Reason::BadRequest, text));
        }
    };
    let name = bound.at("name").text();
    let uid = bound.at("uid").text();
    let object = cache.get(resource, &Key::new(namespace, name));
    let object = object.ok_or_else(|| Status::not_found(resource, name))?;
    if object.get::<Pod>().is_some_and(|pod| pod.spec.service_account_name != account.name()) {
        let text = format!(
            "cannot bind token for serviceaccount {} to pod running with different serviceaccount \
             name.",
            quote(account.name())
        );
        return Err(Status::new(400, Reason::BadRequest, text));
    }
    if uid.is_empty() || object.uid().to_string() == uid {
        return Ok(Some(object));
    }
    let kind = resource.info().kind;
    let name = quote(name);
    let text = format!(
        "Operation cannot be fulfilled on {kind} {name}: the UID in the bound object reference \
         ({uid}) does not match the UID in record. The object might have been deleted and then \
         recreated"
    );
    Err(Status::new(409, Reason::Conflict, text))
}

/// Issues a token for a service account and returns the TokenRequest with its status.
fn issue(
    (account, bound): (&Object, Vec<(&str, Value)>),
    request: &Value,
    now: Time,
    rng: &mut Rng,
) -> Result<Value, Status> {
    let spec = request.at("spec");
    let secs = spec.at("expirationSeconds").as_int().unwrap_or(EXPIRATION_SECS);
    let detail = match secs {
        ..EXPIRATION_SECS_MIN => "may not specify a duration less than 10 minutes",
        _ if secs > EXPIRATION_SECS_MAX => "may not specify a duration larger than 2^32 seconds",
        _ => "",
    };
    if !detail.is_empty() {
        let cause = Cause {
            reason: "FieldValueInvalid".into(),
            message: format!("Invalid value: {secs}: {detail}").into(),
            field: "spec.expirationSeconds".into(),
        };
        let text = format!("TokenRequest.authentication.k8s.io \"\" is invalid: {cause}");
        let status = Status::new(422, Reason::Invalid, text);
        let kind = Str::new_static("TokenRequest");
        return Err(Status { kind, causes: [cause].into(), ..status });
    }
    let requested = spec.at("audiences").items();
    let audiences: Value = if requested.is_empty() {
        vec![ISSUER.into()].into()
    } else {
        requested.iter().cloned().collect()
    };
    let issued = Timestamp::at(now);
    let expires = Timestamp::at(now + Duration::from_secs(secs.unsigned_abs()));
    let id = Uid::random(rng.next_u64(), rng.next_u64());
    let mut claims = claims(account, &audiences, (issued, expires), id);
    for (kind, reference) in bound {
        *claims.entry_path(&["kubernetes.io", kind]) = reference;
    }
    let token = token::signed(&claims);
    Ok(Value::map([
        ("apiVersion", "authentication.k8s.io/v1".into()),
        ("kind", "TokenRequest".into()),
        (
            "metadata",
            Value::map([
                ("creationTimestamp", issued.to_string().into()),
                ("name", account.name().into()),
                ("namespace", account.namespace().into()),
            ]),
        ),
        (
            "spec",
            Value::map([
                ("audiences", audiences),
                ("boundObjectRef", spec.at("boundObjectRef").clone()),
                ("expirationSeconds", secs.into()),
            ]),
        ),
        (
            "status",
            Value::map([
                ("expirationTimestamp", expires.to_string().into()),
                ("token", token.into()),
            ]),
        ),
    ]))
}

fn reference(object: &Object) -> Value {
    Value::map([("name", Value::from(object.name())), ("uid", object.uid().to_string().into())])
}

fn claims(
    account: &Object,
    audiences: &Value,
    (issued, expires): (Timestamp, Timestamp),
    id: Uid,
) -> Value {
    let account_ref = reference(account);
    let namespace = account.namespace();
    let name = account.name();
    Value::map([
        ("aud", audiences.clone()),
        ("exp", expires.0.into()),
        ("iat", issued.0.into()),
        ("iss", ISSUER.into()),
        ("jti", id.to_string().into()),
        (
            "kubernetes.io",
            Value::map([("namespace", Value::from(namespace)), ("serviceaccount", account_ref)]),
        ),
        ("nbf", issued.0.into()),
        ("sub", format!("system:serviceaccount:{namespace}:{name}").into()),
    ])
}

/// Returns a token's claims and account, or why it is invalid; the reason is empty for text that is
/// no token of this cluster. Models pkg/serviceaccount/claims.go Validate.
fn validate<'a>(
    cache: &'a WatchCache,
    token: &str,
    now: Time,
) -> Result<(Value, &'a Object), String> {
    let claims = token::read(token).and_then(|json| manifest::parse_json(&json).ok());
    let claims = claims.ok_or("")?;
    let horizon = Timestamp::at(now).0 - LEEWAY_SECS;
    if claims.at("exp").as_int().unwrap_or(0) < horizon {
        return Err("service account token has expired".to_owned());
    }
    let private_claims = claims.at("kubernetes.io");
    let claim = |resource: Resource| private_claims.at(resource.info().singular);
    let find = |resource: Resource| {
        let namespace = private_claims.at("namespace").text();
        let namespace = if resource.info().namespaced { namespace } else { "" };
        cache.get(resource, &Key::new(namespace, claim(resource).at("name").text()))
    };
    let other_uid = |it: &Object| {
        claim(it.resource()).at("uid").as_str().filter(|uid| it.uid() != Uid::of(uid))
    };
    let is_deleted = |it: &Object| it.meta().deletion_timestamp.is_some_and(|at| at.0 < horizon);
    let account = find(Resource::SERVICEACCOUNTS).ok_or_else(|| {
        let name = claim(Resource::SERVICEACCOUNTS).at("name").text();
        Status::not_found(Resource::SERVICEACCOUNTS, name).message.to_string()
    })?;
    if let Some(uid) = other_uid(account) {
        return Err(format!(
            "service account UID ({}) does not match claim ({uid})",
            account.uid()
        ));
    }
    if is_deleted(account) {
        return Err(format!("service account {} has been deleted", account.key()));
    }
    // The node in a pod's token is only information.
    let host = if claim(Resource::PODS).is_null() { Resource::NODES } else { Resource::PODS };
    for resource in [Resource::SECRETS, host].into_iter().filter(|it| !claim(*it).is_null()) {
        const INVALIDATED: &str = "service account token has been invalidated";
        let object = find(resource).ok_or(INVALIDATED)?;
        let kind = resource.info().singular;
        if let Some(uid) = other_uid(object) {
            return Err(format!(
                "{kind} UID ({}) does not match service account {kind} ref claim ({uid})",
                object.uid()
            ));
        }
        if is_deleted(object) {
            return Err(INVALIDATED.to_owned());
        }
    }
    Ok((claims, account))
}

fn subject(claims: &Value, account: &Object) -> Subject {
    let all = "system:serviceaccounts";
    let groups = [all.into(), format!("{all}:{}", account.namespace()).into()];
    Subject { user: claims.at("sub").text().into(), groups: List::from(groups) }
}

/// Authenticates a token whose audience is the apiserver. Models the service account authenticator.
pub(crate) fn authenticate(cache: &WatchCache, token: &str, now: Time) -> Option<Subject> {
    let (claims, account) = validate(cache, token, now).ok()?;
    claims.at("aud").items().contains(&ISSUER.into()).then(|| subject(&claims, account))
}

/// Handles a TokenReview, for any audience. Models pkg/registry/authentication/tokenreview.
pub(crate) fn review(cache: &WatchCache, token: &str, now: Time) -> Value {
    let (claims, account) = match validate(cache, token, now) {
        Ok(valid) => valid,
        Err(reason) => return rejection(&reason),
    };
    let user = subject(&claims, account);
    let groups = user.groups.iter().cloned().chain([Str::new_static("system:authenticated")]);
    let user = Value::map([
        ("extra", extra(&claims)),
        ("groups", groups.map(Value::Str).collect()),
        ("uid", account.uid().to_string().into()),
        ("username", user.user.into()),
    ]);
    Value::map([
        ("audiences", claims.at("aud").clone()),
        ("authenticated", true.into()),
        ("user", user),
    ])
}

/// Narrows the result of [`review`] to the `wanted` audiences, by default the apiserver's.
pub(crate) fn for_audiences(mut status: Value, wanted: &[Value]) -> Value {
    let own = [ISSUER.into()];
    let wanted = if wanted.is_empty() { &own } else { wanted };
    let given = status.at("audiences");
    let common: Value = wanted.iter().filter(|it| given.items().contains(it)).cloned().collect();
    if given.is_null() {
        return status;
    }
    if common.is_empty() {
        let [given, wanted] = [given.items(), wanted]
            .map(|all| all.iter().map(Value::to_json).collect::<Vec<_>>().join(" "));
        return rejection(&format!(
            "token audiences [{given}] is invalid for the target audiences [{wanted}]"
        ));
    }
    *status.entry("audiences") = common;
    status
}

fn rejection(reason: &str) -> Value {
    let error = match reason {
        "" => "invalid bearer token".to_owned(),
        _ => format!("[invalid bearer token, {reason}]"),
    };
    Value::map([("error", error.into()), ("user", Value::map::<&str, 0>([]))])
}

/// Returns the `extra` of a token's user: the token's ID, and its pod and node.
fn extra(claims: &Value) -> Value {
    let mut extra = Value::map::<&str, 0>([]);
    let mut add = |key: &str, text: String| {
        *extra.entry(&format!("authentication.kubernetes.io/{key}")) = vec![text.into()].into();
    };
    if let Some(id) = claims.at("jti").as_str() {
        add("credential-id", format!("JTI={id}"));
    }
    for (kind, field) in [("node", "name"), ("node", "uid"), ("pod", "name"), ("pod", "uid")] {
        if let Some(text) = claims.at_path(&["kubernetes.io", kind, field]).as_str() {
            add(&format!("{kind}-{field}"), text.to_owned());
        }
    }
    extra
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::types::ObjectMeta;

    fn account() -> Object {
        let value = Value::map([(
            "metadata",
            Value::map([("name", Value::from("bot")), ("namespace", "default".into())]),
        )]);
        let account = Object::load(Resource::SERVICEACCOUNTS, &value);
        account.with_meta(|meta: &mut ObjectMeta| meta.uid = Uid::random(1, 2))
    }

    #[test]
    fn token_authenticates_its_account_until_it_expires() {
        let account = account();
        let now = Time::from_secs(1_000);
        let mut cache = WatchCache::default();
        cache.insert(account.clone());
        let request = Value::map([("spec", Value::map([("expirationSeconds", Value::Int(600))]))]);
        let response = issue((&account, vec![]), &request, now, &mut Rng::new(1)).unwrap();
        let token = response.at_path(&["status", "token"]).text();
        assert_eq!(token.split('.').count(), 3);
        let expires = response.at_path(&["status", "expirationTimestamp"]).text();
        let secs = orrery_api::parse_rfc3339(expires).unwrap() / 1_000_000;
        assert_eq!(secs, Timestamp::at(now).0 + 600);
        let user_at =
            |token: &str, secs| authenticate(&cache, token, Time::from_secs(secs)).map(|s| s.user);
        assert_eq!(user_at(token, 1_001).as_deref(), Some("system:serviceaccount:default:bot"));
        assert!(user_at(token, 1_660).is_some());
        assert_eq!(user_at(token, 1_661), None);
        assert_eq!(user_at(&token.replace('a', "b"), 1_001), None);
        assert_eq!(user_at("jane", 1_001), None);
        let review = review(&cache, token, Time::from_secs(1_001));
        assert_eq!(review.at("authenticated").as_bool(), Some(true));
    }

    #[test]
    fn too_short_expiration_is_rejected() {
        let request = Value::map([("spec", Value::map([("expirationSeconds", Value::Int(60))]))]);
        let error = issue((&account(), vec![]), &request, Time::from_secs(0), &mut Rng::new(1))
            .unwrap_err();
        assert_eq!(
            error.message,
            "TokenRequest.authentication.k8s.io \"\" is invalid: spec.expirationSeconds: Invalid \
             value: 60: may not specify a duration less than 10 minutes"
        );
    }
}
