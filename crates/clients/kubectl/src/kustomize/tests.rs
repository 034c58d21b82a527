//! Tests of whole builds. The expected values are those of kustomize v5.8.

use super::{Loader, target};
use orrery_api::Value;
use orrery_cli_runtime::files::Files;

const POD: &str = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n";
const MERGE: &str = "{path: patch.yaml}";
const JSON: &str = "{target: {name: web}, patch: '- {op: add, path: /status, value: {}}'}";

/// Builds a Pod with the further lines `pod`. `patch.yaml` is the same Pod with the lines `patch`.
fn built(pod: &str, patch: &str, kustomization: &str) -> Value {
    build(&format!("{POD}{pod}"), &format!("{POD}{patch}"), kustomization).unwrap()
}

fn build(object: &str, patch: &str, kustomization: &str) -> Result<Value, orrery_sim::Printout> {
    let mut files = Files::default();
    for (name, text) in [
        ("object.yaml", object),
        ("patch.yaml", patch),
        ("kustomization.yaml", &format!("resources: [object.yaml]\n{kustomization}")),
    ] {
        files.put(name, text.into()).unwrap();
    }
    let loader = Loader::open(&files, ".", false).unwrap();
    target::build(&loader, &mut Vec::new()).map(|mut all| all.remove(0))
}

#[track_caller]
fn check(found: &Value, expected: &str) {
    assert_eq!(found.to_json(), orrery_manifest::read(expected).0[0].value.to_json());
}

#[test]
fn a_merge_drops_the_blank_fields_that_it_visits() {
    let pod = "
spec:
  affinity: null
  volumes:
  containers:
  - name: a
    env:
  tolerations:
  - key:
";
    let kept = "{affinity: ~, volumes: ~, containers: [{name: a, env: ~}], tolerations: [key: ~]}";
    let dropped = "{affinity: ~, containers: [name: a], tolerations: [key: ~]}";
    check(built(pod, "", "").at("spec"), kept);
    check(built(pod, "", &format!("patches: [{MERGE}]")).at("spec"), dropped);
    check(built(pod, "", &format!("patches: [{JSON}, {MERGE}]")).at("spec"), kept);
}

#[test]
fn some_nulls_become_strings_or_lists() {
    let pod = "  annotations: {a: , b: null, c: ~, d: 1.10}
spec: {hostname: , os: null, volumes: null}";
    let pod = built(pod, "", "images: [{name: a, newTag: b}]");
    check(pod.at("metadata").at("annotations"), "{a: '', b: 'null', c: '~', d: '1.10'}");
    check(pod.at("spec"), "{hostname: '', os: null, volumes: []}");
}

#[test]
fn folded_strings_change_as_in_go_yaml() {
    for (written, expected) in [
        (">\n  a\n    b\n  c\n\n  d\n", "a\n\n  b\nc\nd\n"),
        (">+\n  a\n\n", "a\n\n\n"),
        (">2\n    a\n  b\n\n  c\n", "  a\nb c\n"),
        (">-\n  a \n    b\n", "a \n  b"),
        ("|\n  no final newline", "no final newline"),
        ("|\n  a\n    b\n", "a\n  b\n"),
    ] {
        assert_eq!(built(&format!("text: {written}"), "", "").at("text").text(), expected);
    }
}

#[test]
fn a_style_follows_its_item_and_outlasts_its_value() {
    let pod = "spec:\n  containers:\n  - name: a\n    image: >\n      old\n";
    let patch = "
spec:
  containers:
  - name: b
    image: |
      p
       q
  - name: a
    image: |
      p
       q
";
    check(
        built(pod, patch, &format!("patches: [{MERGE}]")).at("spec"),
        r#"containers: [{name: b, image: "p\n q\n"}, {name: a, image: "p\n\n q\n"}]"#,
    );
}

#[test]
fn a_kind_that_is_newer_than_the_schema_gets_a_namespace() {
    for (kind, expected) in
        [("ValidatingAdmissionPolicy", "shop"), ("ValidatingWebhookConfiguration", "")]
    {
        let version = "admissionregistration.k8s.io/v1";
        let object = format!("apiVersion: {version}\nkind: {kind}\nmetadata: {{name: a}}");
        let object = build(&object, "", "namespace: shop").unwrap();
        assert_eq!(object.at("metadata").at("namespace").text(), expected);
    }
}

#[test]
fn a_subject_with_a_blank_namespace_is_refused() {
    let binding = "apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: a}
subjects: [{kind: ServiceAccount, name: a, namespace: null}]";
    assert!(
        build(binding, "", "")
            .unwrap_err()
            .as_str()
            .starts_with("Invalid Input: namespace is blank")
    );
}

#[test]
fn a_text_may_end_anywhere() {
    let text =
        "a: &x !!str 'b''c' # c\nd: [*x, {e: \"\\u00e9\\\n f\"}]\n? g\n: - >+2 # h\n    i\n\n...";
    for end in 0..=text.len() {
        let object = format!("{POD}{}", &text[..end]);
        let is_valid = build(&format!("{object}\n"), "", "").is_ok();
        assert_eq!(build(&object, "", "").is_ok(), is_valid, "{object}");
    }
}

#[test]
fn a_patched_scalar_keeps_its_quotes() {
    let pod = "spec: {a: '1', b: 'x', c: x, d: {e: '1'}}";
    let patch = "spec: {a: 2, b: 1.10, c: 2, d: {$patch: replace, e: 2}}";
    let pod = built(pod, patch, &format!("patches: [{MERGE}]"));
    check(pod.at("spec"), "{a: '2', b: '1.10', c: 2, d: {e: 2}}");
}

#[test]
fn a_merge_key_does_not_override_an_earlier_key() {
    let pod = built("base: &base {a: 1, b: 1}\nspec: {a: 2, <<: *base}", "", "");
    check(pod.at("spec"), "{a: 2, b: 1}");
}
