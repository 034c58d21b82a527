//! What a pipeline, the network or a key would add to a unit costs a change only that part.

use std::fs;
use std::path::Path;

use super::command::directory;
use super::since::{BUMP, CHART, ONE, committed, findings, quick};
use super::*;

const INGRESS: &str = "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}
spec:
  rules:
  - host: shop.${DOMAIN}
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}\n";

/// Returns the exit code and the report of a change to the one file of a folder.
fn change(name: &str, old: &str, new: &str) -> (i32, String) {
    let dir = directory(name, &[("old/web.yaml", old), ("new/web.yaml", new)]);
    let (code, report) = quick(&dir, "new --from old --fail-on broken");
    (code, report.to_json())
}

fn untested(dir: &Path, args: &str) -> String {
    quick(dir, args).1.at("notTested").to_json()
}

#[test]
fn a_variable_gets_a_sample_and_hides_no_fault() {
    let old = spoiled(&[("replicas: 3", "replicas: ${REPLICAS:=3}")]) + INGRESS;
    let (code, report) = change("variable-bump", &old, &old.replace(BUMP.0, BUMP.1));
    assert!(code == 0 && report.contains("fills them in"), "{report}");
    let (code, report) = change("variable-port", &old, &old.replace("number: 80", "number: 81"));
    assert!(code == 1 && report.contains("has no port 81"), "{report}");
    let old = old.replace(":=3", "");
    let (code, report) = change("variable-number", &old, &old.replace(BUMP.0, BUMP.1));
    assert!(code == 2 && report.contains("a variable in `${REPLICAS}`"), "{report}");
}

#[test]
fn a_secret_may_lack_only_a_file_that_git_ignores_with_git() {
    let needs = format!(
        "{PRE_STOP}        env: [{{name: A, valueFrom: {{secretKeyRef: {{name: login, key: a}}}}}}]\n"
    );
    let index = |file: &str| {
        format!("resources: [web.yaml]\nsecretGenerator: [{{name: login, envs: [{file}]}}]\n")
    };
    let web = spoiled(&[(PRE_STOP, &needs)]);
    let files =
        [("kustomization.yaml", &*index("a.env")), ("web.yaml", &web), (".gitignore", "local/\n")];
    let dir = committed("ignored-secret", &files);
    fs::write(dir.join("web.yaml"), web.replace("name: login", "name: lgoin")).unwrap();
    assert_eq!(findings(&dir, "--since HEAD"), ["near-miss:web"]);
    fs::write(dir.join("web.yaml"), web.replace(ONE.0, ONE.1)).unwrap();
    fs::write(dir.join("kustomization.yaml"), index("local/b.env")).unwrap();
    assert_eq!(untested(&dir, "--since HEAD"), "[]");
    assert_eq!(findings(&dir, "--since HEAD"), ["single-replica:web"]);
    fs::write(dir.join("kustomization.yaml"), index("b.env")).unwrap();
    assert!(untested(&dir, "--since HEAD").contains("b.env"));
}

#[test]
fn an_edit_to_the_literals_of_a_placeholder_does_not_pass_with_git() {
    let index = "resources: [web.yaml]
secretGenerator: [{name: login, envs: [local/a.env], literals: [host=db]}]\n";
    let files = [("kustomization.yaml", index), ("web.yaml", STURDY), (".gitignore", "local/\n")];
    let dir = committed("unused-literals", &files);
    fs::write(dir.join("web.yaml"), STURDY.replace(BUMP.0, BUMP.1)).unwrap();
    assert_eq!(untested(&dir, "--since HEAD"), "[]");
    fs::write(dir.join("kustomization.yaml"), index.replace("=db", "=bd")).unwrap();
    assert!(untested(&dir, "--since HEAD").contains("does not use its `literals`"));
}

#[test]
fn a_replacement_from_a_remote_base_costs_only_itself() {
    let index = "resources: [web.yaml, 'https://example.com/base']
replacements:
- {source: {kind: Deployment, name: remote}, targets: [{select: {kind: Job}}]}\n";
    let files = [("kustomization.yaml", index), ("web.yaml", &spoiled(&[ONE]))];
    let dir = directory("remote-replacement", &files);
    assert_eq!(findings(&dir, "."), ["single-replica:web"]);
    assert!(untested(&dir, ".").contains("`replacements`"));
}

#[test]
fn a_missing_subchart_hides_no_error_of_the_chart_with_git() {
    let index = format!("{CHART}dependencies: [{{name: redis, version: 1.0.0}}]\n");
    let dir = committed("own-error", &[("Chart.yaml", &index), ("templates/web.yaml", STURDY)]);
    fs::write(dir.join("templates/a.yaml"), "{{ include \"web.lables\" . }}").unwrap();
    let said = untested(&dir, "--since HEAD");
    assert!(said.find("web.lables").unwrap() < said.find("is missing in charts").unwrap());
    let job = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}
spec: {template: {spec: {containers: [{name: a, image: 'acme/a:1'}]}}}\n";
    fs::write(dir.join("templates/a.yaml"), job).unwrap();
    assert_eq!(findings(&dir, "--since HEAD"), ["apply-refused:job/a"]);
}
