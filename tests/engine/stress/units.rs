//! The units that `orrery.yaml`, Argo CD and Flux declare, and the commands that render them.

use std::fs;

use super::command::{QUICK, check, directory};
use super::since::{CHART, ONE, committed, findings, quick, template};
use super::*;
use orrery::api::Value;

fn names(report: &Value) -> Vec<&str> {
    assert_eq!(report.at("notTested").to_json(), "[]");
    report.at("findings").items().iter().map(|it| it.at("name").text()).collect()
}

/// Returns the report of a chart and a folder, beside one more file.
fn report_with(name: &str, file: (&str, &str)) -> Value {
    let files = [
        ("chart/Chart.yaml", CHART),
        ("chart/values.yaml", "replicas: 3\n"),
        ("chart/templates/web.yaml", &template()),
        ("small.yaml", "replicas: 1\n"),
        ("apps/cart/all.yaml", &spoiled(&[ONE]).replace("web", "cart")),
        (".git/HEAD", ""),
        file,
    ];
    quick(&directory(name, &files), ".").1
}

#[test]
fn a_unit_has_its_namespace_and_values() {
    for values in ["values: [small.yaml]", "set: {replicas: 1}", "set: [replicas=1]"] {
        let settings = format!(
            "units:\n- {{path: chart, namespace: a, {values}}}\n- {{path: apps/cart, namespace: b}}\n"
        );
        let report = report_with("declared", ("orrery.yaml", &settings));
        assert_eq!(names(&report), ["single-replica:b/cart", "single-replica:a/web"]);
    }
}

#[test]
fn argo_cd_and_flux_declare_units() {
    let argo = "\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web}
spec:
  destination: {namespace: a}
  source: {path: chart, helm: {valueFiles: [../small.yaml]}}
---
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: apps}
spec:
  generators: [{git: {directories: [{path: apps/*}]}}]
  template:
    spec:
      destination: {namespace: '{{.path.basename}}'}
      source: {path: '{{.path.path}}'}
";
    let flux = "\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: a}
spec:
  chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository}}}
  values: {replicas: 1}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps}
spec: {path: ./apps, targetNamespace: cart}
";
    for objects in [argo, flux] {
        let report = report_with("gitops", ("cluster/all.yaml", objects));
        assert_eq!(names(&report), ["single-replica:cart/cart", "single-replica:a/web"]);
    }
    let typo = format!("{argo}---\n{}", argo.replace("path: chart", "path: chrat"));
    let report = report_with("gitops", ("cluster/all.yaml", &typo));
    assert!(report.at("notTested").to_json().contains("reads `chrat`"));
}

#[test]
fn a_kustomization_renders_its_local_chart() {
    let index = "helmGlobals: {chartHome: ..}\nhelmCharts: [{name: chart, valuesInline: {replicas: 1}}]\nnamespace: a\n";
    let report = report_with("local-chart", ("prod/kustomization.yaml", index));
    assert_eq!(names(&report), ["single-replica:default/cart", "single-replica:a/web"]);
}

#[test]
fn a_missing_subchart_costs_only_itself() {
    let index = format!("{CHART}dependencies: [{{name: db, version: 1.0.0}}]\n");
    let report = report_with("subchart", ("chart/Chart.yaml", &index));
    assert_eq!(report.at("rows").items().len(), 2);
    assert!(report.at("notTested").to_json().contains("helm dependency build chart"));
}

#[test]
fn an_invalid_unit_names_its_line() {
    for (entry, error) in [
        ("{namespace: a}", "needs a path"),
        ("{path: ., command: helm template .}", "no shell"),
        ("{path: ., set: {a: b}}", "for a Helm chart"),
        ("{path: ., command: [a], values: [b]}", "add it to the arguments"),
        ("{path: ., command: [a], timeout: 1h}", "at most 600s"),
        ("{path: ., namspace: a}", "did you mean \"namespace\""),
    ] {
        let dir = directory("invalid-unit", &[("orrery.yaml", &format!("units:\n- {entry}\n"))]);
        let (code, output) = check(&dir, QUICK, "");
        assert!(
            code == 2 && output.starts_with("orrery.yaml:2: ") && output.contains(error),
            "{output}"
        );
    }
}

#[test]
fn units_share_the_sentence_of_one_cause() {
    let overlay = "resources: [../base]\n";
    let files = [
        ("base/kustomization.yaml", "resources: [gone.yaml]\n"),
        ("a/kustomization.yaml", overlay),
        ("b/kustomization.yaml", overlay),
    ];
    let (_, output) = check(&directory("one-cause", &files), QUICK, "");
    assert!(
        output.starts_with("Orrery cannot render `a, b`: lstat base/gone.yaml: no such"),
        "{output}"
    );
}

#[test]
#[cfg(unix)]
fn a_command_runs_on_both_commits_and_comes_from_the_base_with_git() {
    let settings = "units: [{path: src, command: [cat, src/web.txt]}]\n";
    let dir = committed("command", &[("orrery.yaml", settings), ("src/web.txt", STURDY)]);
    let allowed = "--since HEAD --allow-commands";
    assert_eq!(quick(&dir, allowed).0, 0);
    fs::write(dir.join("src/web.txt"), spoiled(&[ONE])).unwrap();
    assert_eq!(findings(&dir, allowed), ["single-replica:web"]);
    let (code, report) = quick(&dir, "--since HEAD");
    assert!(code == 2 && report.at("notTested").to_json().contains("--allow-commands"));
    let edited = "units: [{path: src, command: [touch, ran]}, {path: ., command: [touch, ran]}]\n";
    fs::write(dir.join("orrery.yaml"), edited).unwrap();
    assert_eq!(findings(&dir, allowed), ["single-replica:web"]);
    assert!(quick(&dir, allowed).1.at("notTested").to_json().contains("base commit"));
    check(&dir, QUICK, "");
    assert!(!dir.join("ran").exists());
}

#[test]
#[cfg(unix)]
fn a_failing_command_costs_only_its_unit() {
    for (command, cause) in [
        ("[no-such-renderer]", "no-such-renderer was not found"),
        ("[cat, 'a; touch ran']", "cat failed"),
        ("[sleep, 60], timeout: 50ms", "sleep did not end within 50ms"),
        ("['yes']", "yes printed more than 32 MiB"),
        ("['true']", "true printed no manifest"),
    ] {
        let settings = format!("units: [{{path: src, command: {command}}}]\n");
        let dir = directory(
            "renderer",
            &[("orrery.yaml", &settings), ("src/a", ""), ("web.yaml", STURDY)],
        );
        let (code, report) = quick(&dir, "--allow-commands");
        let reason = report.at("notTested").items()[0].text();
        assert!(reason.starts_with(&format!("Orrery cannot render `src`: {cause}")), "{reason}");
        assert_eq!((code, report.at("rows").items().len()), (2, 1));
        assert!(!dir.join("ran").exists());
    }
}

#[test]
#[cfg(unix)]
fn a_random_word_of_a_command_is_no_change_with_git() {
    let script = "cat web.yaml; echo ---; echo '{apiVersion: v1, kind: Secret, immutable: true,'
echo \"metadata: {name: a}, stringData: {a: p$$}}\"\n";
    let settings = "units: [{path: ., command: [sh, render.sh]}]\n";
    let files = [("web.yaml", STURDY), ("render.sh", script), ("orrery.yaml", settings)];
    let (code, report) = quick(&committed("random", &files), "--since HEAD --allow-commands");
    assert_eq!((code, report.at("rows").items().len()), (0, 0), "{}", report.to_json());
    assert!(report.to_json().contains("replaced them with fixed ones"), "{}", report.to_json());
}
