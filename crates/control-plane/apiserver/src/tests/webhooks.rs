//! Admission webhook tests: which requests an unreachable webhook blocks.

use crate::testkit::{TestServer, request};
use orrery_api::rpc::*;
use orrery_api::{Key, Resource};

const REFUSED: &str = "dial tcp 127.0.0.1:18444: connect: connection refused";
const MAP: &str = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, labels: {a: b}}}";

/// Returns a configuration with one webhook on ConfigMap creation, with `from` replaced by `to`.
fn configuration(kind: &str, from: &str, to: &str) -> String {
    let text = "
apiVersion: admissionregistration.k8s.io/v1
kind: KIND
metadata: {name: deny}
webhooks:
- name: deny.example.com
  clientConfig: {url: 'https://127.0.0.1:18444/'}
  rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
  failurePolicy: Fail
  sideEffects: None
  timeoutSeconds: 2
  admissionReviewVersions: [v1]
";
    assert!(text.contains(from), "{from}");
    text.replace("KIND", kind).replacen(from, to, 1)
}

fn failed(url: &str, reason: &str) -> String {
    format!(
        "Internal error occurred: failed calling webhook \"deny.example.com\": failed to call \
         webhook: Post \"{url}?timeout=2s\": {reason}"
    )
}

/// Asserts the error from creating a ConfigMap under a configuration with `from` replaced by `to`.
#[track_caller]
fn check(from: &str, to: &str, expected: Option<String>) {
    for kind in ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"] {
        let mut server = TestServer::new();
        server.create(&configuration(kind, from, to)).expect("valid config");
        let error = server.create(MAP).err();
        assert_eq!(error.as_ref().map(|status| status.message.to_string()), expected, "{to}");
        assert!(error.is_none_or(|status| status.code == 500), "{to}");
    }
}

#[test]
fn unreachable_webhook_denies_unless_failure_policy_is_ignore() {
    let refused = || Some(failed("https://127.0.0.1:18444/", REFUSED));
    check("failurePolicy: Fail", "failurePolicy: Fail", refused());
    check("failurePolicy: Fail", "failurePolicy: Ignore", None);
}

#[test]
fn webhook_is_called_only_for_matching_requests() {
    let refused = || Some(failed("https://127.0.0.1:18444/", REFUSED));
    let rule = "apiVersions: [v1], operations: [CREATE], resources: [configmaps]";
    let is_for = |rest: &str| check(rule, rest, refused());
    let is_not_for = |rest: &str| check(rule, rest, None);
    is_for("apiVersions: ['*'], operations: ['*'], resources: ['*/*']");
    is_for("apiVersions: [v1], operations: [CREATE], resources: ['*'], scope: Namespaced");
    is_not_for("apiVersions: [v1], operations: [CREATE], resources: ['*/*'], scope: Cluster");
    is_not_for("apiVersions: [v1], operations: [UPDATE, DELETE], resources: [configmaps]");
    is_not_for("apiVersions: [v2], operations: [CREATE], resources: [configmaps]");
    is_not_for("apiVersions: [v1], operations: [CREATE], resources: [configmaps/status]");
    let more = |rest: &str| format!("sideEffects: None\n  {rest}");
    let selects = |rest: &str, expected| check("sideEffects: None", &more(rest), expected);
    let name_label = "kubernetes.io/metadata.name";
    selects(&format!("namespaceSelector: {{matchLabels: {{{name_label}: default}}}}"), refused());
    selects(&format!("namespaceSelector: {{matchLabels: {{{name_label}: other}}}}"), None);
    selects("objectSelector: {matchLabels: {a: b}}", refused());
    selects("objectSelector: {matchLabels: {a: c}}", None);
    let condition = |text: &str| format!("matchConditions: [{{name: c, expression: \"{text}\"}}]");
    selects(&condition("object.metadata.name == 'a'"), refused());
    selects(&condition("request.operation == 'DELETE'"), None);
}

#[test]
fn match_condition_error_denies_the_request() {
    let mut server = TestServer::new();
    let condition = "matchConditions: [{name: c, expression: \"object.data.x == 'a'\"}]";
    let more = format!("sideEffects: None\n  {condition}");
    let kind = "ValidatingWebhookConfiguration";
    server.create(&configuration(kind, "sideEffects: None", &more)).unwrap();
    let error = server.create(MAP).unwrap_err();
    assert_eq!(
        error.message,
        "configmaps \"a\" is forbidden: expression 'object.data.x == 'a'' resulted in error: no \
         such key: data"
    );
}

#[test]
fn webhook_is_called_at_its_client_config() {
    let client = "url: 'https://127.0.0.1:18444/'";
    let url = |url: &str, at: &str, reason: &str| {
        check(client, &format!("url: '{url}'"), Some(failed(at, reason)));
    };
    url("https://127.0.0.1:18444", "https://127.0.0.1:18444/", REFUSED);
    url("https://127.0.0.1:18444/a/", "https://127.0.0.1:18444/a", REFUSED);
    url(
        "https://10.1.1.1",
        "https://10.1.1.1/",
        "dial tcp 10.1.1.1:443: connect: connection refused",
    );
    url(
        "https://localhost:8443/a",
        "https://localhost:8443/a",
        "dial tcp [::1]:8443: connect: connection refused",
    );
    url(
        "https://hooks.example.com/a",
        "https://hooks.example.com/a",
        "dial tcp: lookup hooks.example.com on 192.168.1.1:53: no such host",
    );
    let service = |rest: &str, at: &str, reason: &str| {
        let text = format!("service: {{namespace: default{rest}}}");
        check(client, &text, Some(failed(at, reason)));
    };
    service(
        ", name: hook, path: /validate",
        "https://hook.default.svc:443/validate",
        "service \"hook\" not found",
    );
    service(
        ", name: kubernetes, port: 8443",
        "https://kubernetes.default.svc:8443/",
        "no service port 8443 found for service \"kubernetes\"",
    );
}

#[test]
fn service_without_endpoints_refuses_at_its_cluster_ip() {
    let mut server = TestServer::new();
    let service = "{apiVersion: v1, kind: Service, metadata: {name: hook}, spec: {selector: {a: \
                   b}, clusterIP: 10.96.7.7, ports: [{port: 443}]}}";
    server.create(service).unwrap();
    let kind = "ValidatingWebhookConfiguration";
    let url = "url: 'https://127.0.0.1:18444/'";
    let to = "service: {name: hook, namespace: default}";
    server.create(&configuration(kind, url, to)).unwrap();
    let error = server.create(MAP).unwrap_err();
    let reason = "dial tcp 10.96.7.7:443: connect: connection refused";
    assert_eq!(error.message, failed("https://hook.default.svc:443/", reason));
}

#[test]
fn webhooks_see_updates_deletes_and_subresources_but_not_webhook_configs() {
    let mut server = TestServer::new();
    let map = server.create(MAP).unwrap();
    let rule = "operations: [CREATE], resources: [configmaps]";
    let kind = "ValidatingWebhookConfiguration";
    let all = "operations: [UPDATE, DELETE], resources: ['*/*']";
    let all = configuration(kind, rule, all).replace("apiGroups: ['']", "apiGroups: ['*']");
    server.create(&all).unwrap();
    let reason = failed("https://127.0.0.1:18444/", REFUSED);
    let resource = Resource::CONFIGMAPS;
    let key = Key::new("default", "a");
    let patch = Patch::Merge(orrery_testkit::document("{data: {a: b}}"));
    let change = Call::Patch { resource, key: key.clone(), part: Part::Main, patch };
    assert_eq!(server.call(change).unwrap_err().message, reason);
    let options = DeleteOptions::default();
    let delete = Call::Delete { resource, key, options: options.clone() };
    assert_eq!(server.call(delete).unwrap_err().message, reason);
    // Typed writes from components also go through webhooks.
    let body = Payload::Object(map.clone());
    let typed = Call::Update { resource, key: map.key(), part: Part::Status, body };
    assert_eq!(server.request(request(typed)).result.unwrap_err().message, reason);
    // Webhook configurations are exempt; otherwise a broken one could never be deleted.
    let resource = Resource::VALIDATINGWEBHOOKCONFIGURATIONS;
    let key = Key::new("", "deny");
    server.call(Call::Delete { resource, key, options }).unwrap();
}
