//! The Secrets that the ServiceAccount admission plugin lets a pod use. Models the validation in
//! plugin/pkg/admission/serviceaccount/admission.go.

use crate::node_authorizer::references_secrets;
use orrery_api::{Object, Value};
use orrery_validation::warnings::ENFORCE_MOUNTABLE_SECRETS;

/// Returns why a mirror pod is refused. It must not give its node access to any credentials.
pub(super) fn mirror_refusal(spec: &Value) -> Option<&'static str> {
    let volumes = spec.at("volumes").items().iter();
    let mut sources = volumes.flat_map(|volume| volume.at_path(&["projected", "sources"]).items());
    if !spec.at("serviceAccountName").is_empty() {
        Some("a mirror pod may not reference service accounts")
    } else if references_secrets(spec) {
        Some("a mirror pod may not reference secrets")
    } else if sources.any(|source| !source.at("serviceAccountToken").is_null()) {
        Some("a mirror pod may not use ServiceAccountToken volume projections")
    } else {
        None
    }
}

/// Returns why a new pod is refused, if its account limits it to the Secrets that it lists.
pub(super) fn refusal(spec: &Value, account: &Object) -> Option<String> {
    if !is_enforced(account) {
        return None;
    }
    for volume in spec.at("volumes").items() {
        let source = volume.at("secret");
        let name = source.at("secretName").text();
        if !source.is_null() && !lists(account, "secrets", name) {
            return Some(not_listed("volume with", name, account));
        }
    }
    let in_containers = in_environment(spec.at("initContainers"), "init container", account)
        .or_else(|| in_environment(spec.at("containers"), "container", account));
    in_containers.or_else(|| {
        let names = spec.at("imagePullSecrets").items().iter().map(|it| it.at("name").text());
        let (at, name) =
            names.enumerate().find(|(_, name)| !lists(account, "imagePullSecrets", name))?;
        Some(format!(
            "imagePullSecrets[{at}].name=\"{name}\" is not allowed because service account {} does \
             not reference that imagePullSecret",
            account.name()
        ))
    })
}

/// Returns why a pod's ephemeral containers are refused.
pub(super) fn ephemeral_refusal(spec: &Value, account: &Object) -> Option<String> {
    if !is_enforced(account) {
        return None;
    }
    in_environment(spec.at("ephemeralContainers"), "ephemeral container", account)
}

fn is_enforced(account: &Object) -> bool {
    // These are the spellings that Go's strconv.ParseBool takes as true.
    let value = account.meta().annotation(ENFORCE_MOUNTABLE_SECRETS);
    matches!(value, Some("1" | "t" | "T" | "true" | "True" | "TRUE"))
}

/// Describes the first variable of `containers` that comes from a Secret the account does not list.
fn in_environment(containers: &Value, noun: &str, account: &Object) -> Option<String> {
    let is_unlisted = |reference: &Value| {
        !reference.is_null() && !lists(account, "secrets", reference.at("name").text())
    };
    for container in containers.items() {
        let refuse = |source: &str, reference: &Value| {
            let user = format!("{noun} {} with {source} referencing", container.at("name").text());
            Some(not_listed(&user, reference.at("name").text(), account))
        };
        for variable in container.at("env").items() {
            let reference = variable.at_path(&["valueFrom", "secretKeyRef"]);
            if is_unlisted(reference) {
                return refuse(&format!("envVar {}", variable.at("name").text()), reference);
            }
        }
        for source in container.at("envFrom").items() {
            if is_unlisted(source.at("secretRef")) {
                return refuse("envFrom", source.at("secretRef"));
            }
        }
    }
    None
}

fn lists(account: &Object, list: &str, secret: &str) -> bool {
    account.part(list).items().iter().any(|listed| listed.at("name").text() == secret)
}

fn not_listed(user: &str, secret: &str, account: &Object) -> String {
    format!(
        "{user} secret.secretName=\"{secret}\" is not allowed because service account {} does not \
         reference that secret",
        account.name()
    )
}
