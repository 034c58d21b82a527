//! The CertificateSigningRequest controllers: auto-approve kubelet client requests, sign approved
//! requests and delete old ones.
//!
//! Models pkg/controller/certificates/{approver,signer,cleaner}. One controller here replaces
//! upstream's six, which all use the same service account.

mod x509;

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{
    Access, Call, DeleteOptions, Part, Payload, ResponseBody, Review, Subject as Who,
};
use orrery_api::{Key, Object, Resource, Status, Timestamp, Value, base64, parse_rfc3339, quote};
use orrery_client::Delta;
use orrery_pki::SigningRequest;
use orrery_sim::{Duration, Fingerprint, Rng, SharedSort, Time};

const CSRS: Resource = Resource::CERTIFICATESIGNINGREQUESTS;

const CLIENT: &str = "kubernetes.io/kube-apiserver-client";
const KUBELET_CLIENT: &str = "kubernetes.io/kube-apiserver-client-kubelet";
const KUBELET_SERVING: &str = "kubernetes.io/kubelet-serving";
const LEGACY_UNKNOWN: &str = "kubernetes.io/legacy-unknown";

/// Maximum certificate lifetime. Models --cluster-signing-duration.
const MAX_DURATION: Duration = Duration::from_secs(365 * 24 * 3600);
/// Minimum certificate lifetime.
const MIN_DURATION: Duration = Duration::from_secs(10 * 60);

const HOUR: Duration = Duration::from_secs(3600);
const DAY: Duration = Duration::from_secs(24 * 3600);

/// The combined approver, signer and cleaner (stateless).
#[derive(Clone, Debug)]
pub(crate) struct Certificates;

/// The requests in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Progress {
    /// One SubjectAccessReview per matching recognizer.
    Reviews,
    /// Updating or deleting the CSR.
    WritingCsr,
}

impl Controller for Certificates {
    type Key = Key;
    type Progress = Progress;

    const PROFILE: Profile = Profile::named("certificatesigningrequest-signing-controller");

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![CSRS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        queue.add(delta.object().key());
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        let reviews = match resume {
            Some((Progress::WritingCsr, replies)) => {
                return match replies.object() {
                    Err(status) if !status.is_not_found() => Next::refused(status),
                    _ => Next::Done,
                };
            }
            Some((Progress::Reviews, replies)) => Some(replies),
            None => None,
        };
        let Some(object) = ctx.caches.of(CSRS).get(key) else { return Next::Done };
        let status = object.part("status");
        let is_pending = status.at("conditions").is_empty();
        let left = time_left(object, is_pending, ctx.now);
        if left == Some(Duration::ZERO) {
            let resource = CSRS;
            let key = key.clone();
            let options = DeleteOptions::default();
            return Next::Call(vec![Call::Delete { resource, key, options }], Progress::WritingCsr);
        }
        let next = if is_pending {
            approve(object, reviews)
        } else if has_condition(status, "Approved") && status.at("certificate").is_null() {
            sign(object, ctx.now)
        } else {
            Next::Done
        };
        match (next, left) {
            (Next::Done, Some(left)) => Next::Requeue(left),
            (next, _) => next,
        }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(CSRS, key.clone())
    }
}

/// Returns the time until a CSR is deleted; `None` if it has no deadline. Models cleaner.go, which
/// checks all CSRs hourly; here each is requeued for its own deadline.
fn time_left(object: &Object, is_pending: bool, now: Time) -> Option<Duration> {
    let status = object.part("status");
    let mut conditions = status.at("conditions").items().iter();
    let decided = conditions.find(|condition| match condition.at("type").text() {
        "Approved" => !status.at("certificate").is_null(),
        kind => matches!(kind, "Denied" | "Failed"),
    });
    let since = match decided {
        Some(condition) => parse_rfc3339(condition.at("lastUpdateTime").text())
            .map(|micros| Timestamp(micros.div_euclid(1_000_000))),
        None => object.meta().creation_timestamp.filter(|_| is_pending),
    };
    let age_max = if is_pending { DAY } else { HOUR };
    Some((since?.time() + age_max).since(now))
}

/// Approves a kubelet client CSR if a SubjectAccessReview allows it. Models sarapprove.go.
fn approve(object: &Object, reviews: Option<Replies>) -> Next<Progress> {
    let spec = object.part("spec");
    let recognizers = recognizers(spec);
    let Some(replies) = reviews else {
        let review_call =
            |(subresource, _): &(&'static str, _)| Call::Review(review(spec, subresource));
        let calls: Vec<Call> = recognizers.iter().map(review_call).collect();
        return if calls.is_empty() { Next::Done } else { Next::Call(calls, Progress::Reviews) };
    };
    if let Some(status) = replies.first_error(|_| true) {
        return Next::refused(status);
    }
    let allows = |reply: Result<&ResponseBody, &Status>| match reply {
        Ok(ResponseBody::Value(review_status)) => {
            review_status.at("allowed").as_bool() == Some(true)
        }
        _ => false,
    };
    let allowed = recognizers.iter().zip(replies.iter()).find(|(_, reply)| allows(*reply));
    let Some(((_, message), _)) = allowed else {
        // The key is retried, because the permission may be granted later.
        let tried: Vec<&str> = recognizers.iter().map(|(subresource, _)| *subresource).collect();
        let name = quote(object.name());
        let tried = tried.join(" ");
        let error = "but subject access review was not approved";
        return Next::Failed(format!("recognized csr {name} as [{tried}] {error}").into());
    };
    let mut value = object.to_value();
    add_condition(&mut value, "Approved", "AutoApproved", message);
    Next::Call(vec![update(object, &value, Part::Approval)], Progress::WritingCsr)
}

/// Signs a CSR, or marks it Failed if validation fails. Models signer.go.
fn sign(object: &Object, now: Time) -> Next<Progress> {
    let spec = object.part("spec");
    let signer = spec.at("signerName").text();
    let is_ours = [CLIENT, KUBELET_CLIENT, KUBELET_SERVING, LEGACY_UNKNOWN].contains(&signer);
    if !is_ours || has_condition(object.part("status"), "Failed") {
        return Next::Done;
    }
    let Some(request) = SigningRequest::of_field(spec.at("request").text()) else {
        return Next::Failed(format!("unable to parse csr {}", quote(object.name())).into());
    };
    let usages: Vec<&str> = spec.at("usages").items().iter().map(Value::text).collect();
    let mut value = object.to_value();
    if let Err(error) = validate_csr(&request, &usages, signer) {
        add_condition(&mut value, "Failed", "SignerValidationFailure", &error);
    } else {
        let requested = spec.at("expirationSeconds").as_int();
        let requested = requested.map(|secs| Duration::from_secs(secs.max(0).unsigned_abs()));
        let duration =
            requested.map_or(MAX_DURATION, |requested| requested.clamp(MIN_DURATION, MAX_DURATION));
        let serial = Fingerprint::of_str(&object.uid().to_string());
        let certificate = x509::sign(&request, serial, &usages, now, duration);
        *value.entry_path(&["status", "certificate"]) =
            base64::encode(certificate.as_bytes()).into();
    }
    Next::Call(vec![update(object, &value, Part::Status)], Progress::WritingCsr)
}

fn has_condition(status: &Value, condition: &str) -> bool {
    let mut conditions = status.at("conditions").items().iter();
    conditions
        .any(|entry| entry.at("type").text() == condition && entry.at("status").text() != "False")
}

fn add_condition(value: &mut Value, kind: &str, reason: &str, message: &str) {
    let condition = Value::map([
        ("message", Value::from(message)),
        ("reason", reason.into()),
        ("status", "True".into()),
        ("type", kind.into()),
    ]);
    value.entry_path(&["status", "conditions"]).make_list().push(condition);
}

fn update(object: &Object, value: &Value, part: Part) -> Call {
    let resource = CSRS;
    let key = object.key();
    let body = Payload::Object(Object::load(resource, value));
    Call::Update { resource, key, part, body }
}

/// Returns the subresource and approval message of each recognizer that matches a kubelet client
/// CSR. Models recognizers.
fn recognizers(spec: &Value) -> Vec<(&'static str, &'static str)> {
    let usages: Vec<&str> = spec.at("usages").items().iter().map(Value::text).collect();
    let is_kubelet = spec.at("signerName").text() == KUBELET_CLIENT;
    let request = SigningRequest::of_field(spec.at("request").text());
    let Some(request) = request.filter(|_| is_kubelet) else { return Vec::new() };
    if validate_csr(&request, &usages, KUBELET_CLIENT).is_err() {
        return Vec::new();
    }
    let self_message = "Auto approving self kubelet client certificate after SubjectAccessReview.";
    let node_message = "Auto approving kubelet client certificate after SubjectAccessReview.";
    let mut recognizers = vec![("selfnodeclient", self_message), ("nodeclient", node_message)];
    if spec.at("username").text() != request.common_name() {
        recognizers.remove(0);
    }
    recognizers
}

fn review(spec: &Value, subresource: &'static str) -> Review {
    let groups = spec.at("groups").items().iter().map(|group| group.text().into());
    let user_info = Who { user: spec.at("username").text().into(), groups: groups.collect() };
    let info = CSRS.info();
    let access = Access {
        verb: "create".into(),
        group: info.group.into(),
        resource: info.plural.into(),
        subresource: subresource.into(),
        ..Access::default()
    };
    Review::Access(user_info, access)
}

/// Validates a CSR against a signer's rules. Models validAPIServerClientUsages,
/// ValidateKubeletClientCSR and ValidateKubeletServingCSR.
fn validate_csr(request: &SigningRequest, usages: &[&str], signer: &str) -> Result<(), String> {
    const NAMES: [(u8, &str); 4] = [(2, "DNS"), (1, "Email"), (7, "IP"), (6, "URI")];
    let (required_usage, is_serving) = match signer {
        CLIENT => {
            let valid = ["digital signature", "key encipherment", "client auth"];
            if let Some(usage) = usages.iter().find(|usage| !valid.contains(usage)) {
                return Err(format!("invalid usage for client certificate: {usage}"));
            }
            return match usages.contains(&"client auth") {
                true => Ok(()),
                false => {
                    Err("missing required usage for client certificate: client auth".to_owned())
                }
            };
        }
        KUBELET_CLIENT => ("client auth", false),
        KUBELET_SERVING => ("server auth", true),
        _ => return Ok(()),
    };
    if request.attribute(SigningRequest::ORGANIZATION) != ["system:nodes"] {
        return Err("subject organization is not system:nodes".to_owned());
    }
    let has_dns_or_ip = request.names.iter().any(|(kind, _)| matches!(kind, 2 | 7));
    if is_serving && !has_dns_or_ip {
        return Err("DNS or IP subjectAltName is required".to_owned());
    }
    let mut forbidden = NAMES.iter().filter(|(kind, _)| !is_serving || matches!(kind, 1 | 6));
    if let Some((_, name)) =
        forbidden.find(|(kind, _)| request.names.iter().any(|(name_kind, _)| name_kind == kind))
    {
        return Err(format!("{name} subjectAltNames are not allowed"));
    }
    if !request.common_name().starts_with("system:node:") {
        return Err("subject common name does not begin with system:node:".to_owned());
    }
    let mut allowed_usages = [required_usage, "digital signature", "key encipherment"];
    allowed_usages.shared_sort();
    // Key encipherment is optional, since not all key types support it.
    let has_required =
        allowed_usages.iter().all(|usage| *usage == "key encipherment" || usages.contains(usage));
    match has_required && usages.iter().all(|usage| allowed_usages.contains(usage)) {
        true => Ok(()),
        false => Err(format!("usages did not match [{}]", allowed_usages.join(" "))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_testkit::json;

    /// A serving CSR from node-1's kubelet, with its DNS name and IP address.
    const SERVING: &str = "-----BEGIN CERTIFICATE REQUEST-----
MIIBGTCBwAIBADA0MRUwEwYDVQQKDAxzeXN0ZW06bm9kZXMxGzAZBgNVBAMMEnN5
c3RlbTpub2RlOm5vZGUtMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABNOxi7Qu
Cp+njjiYsOnBDGBHZCynxLL42+p697tfE/evlGSpBUeJlsh1aKLDRRuQL3pEeTcf
sFF9WsguSg7pu2agKjAoBgkqhkiG9w0BCQ4xGzAZMBcGA1UdEQQQMA6CBm5vZGUt
MYcEwKgBZTAKBggqhkjOPQQDAgNIADBFAiBg3HrMqo+KowdvWIEn1BOqsagYkBEK
aeXwGM52LN7LCQIhALd23e8FSZAWT4qF4TGcTpG/oDjCbcQ0zUbxioiIpyG2
-----END CERTIFICATE REQUEST-----
";

    #[test]
    fn signers_validate_requests() {
        let request = SigningRequest::parse(SERVING).expect("a request");
        let names = [(2, b"node-1".to_vec()), (7, vec![192, 168, 1, 101])];
        assert_eq!((request.common_name(), &request.names[..]), ("system:node:node-1", &names[..]));
        let serving = ["digital signature", "server auth"];
        assert_eq!(validate_csr(&request, &serving, KUBELET_SERVING), Ok(()));
        let assert_rejected = |usages: &[&str], signer: &str, error: &str| {
            assert_eq!(validate_csr(&request, usages, signer), Err(error.to_owned()), "{signer}");
        };
        assert_rejected(&serving, KUBELET_CLIENT, "DNS subjectAltNames are not allowed");
        assert_rejected(&serving, CLIENT, "invalid usage for client certificate: server auth");
        let error = "usages did not match [digital signature key encipherment server auth]";
        assert_rejected(&["client auth"], KUBELET_SERVING, error);
        assert!(SigningRequest::parse("-----BEGIN CERTIFICATE REQUEST-----MIIB").is_none());
        for end in 0..SERVING.len() {
            let cut = format!("{}\n-----END CERTIFICATE REQUEST-----", &SERVING[..end]);
            _ = SigningRequest::parse(&cut);
        }
    }

    #[test]
    fn approved_requests_are_signed() {
        let mut world = World::new();
        world.run(4000);
        let text = base64::encode(SERVING.as_bytes());
        let text = format!(
            r#"{{"metadata":{{"name":"one"}},"spec":{{"request":"{text}","signerName":"{LEGACY_UNKNOWN}",
                "usages":["server auth"]}},"status":{{"conditions":[{{"type":"Approved",
                "status":"True","lastUpdateTime":"2026-01-05T09:00:00Z"}}]}}}}"#
        );
        world.create(Object::load(CSRS, &json(&text)));
        world.run(2000);
        let key = Key::new("", "one");
        let signed = world.stored(CSRS, &key).expect("the request");
        let certificate = signed.part("status").at("certificate").text();
        let pem = base64::decode(certificate).expect("base64");
        assert!(pem.starts_with(b"-----BEGIN CERTIFICATE-----\nMII"));
    }
}
