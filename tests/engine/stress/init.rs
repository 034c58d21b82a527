//! `orrery init`.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::command::directory;
use super::since::{CHART, ONE, quick};
use super::*;

fn init(dir: &Path) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_orrery")).arg("init").arg(dir).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn a_fragile_repository_is_green_after_the_edit_that_init_asks_for() {
    let files = [
        ("chart/Chart.yaml", CHART),
        ("chart/values-prod.yaml", "a: 1\n"),
        ("chart/templates/web.yaml", &spoiled(&[("web:1", "web:{{ .Values.image.tag }}")])),
        (".k8s/cart.yaml", &spoiled(&[ONE]).replace("web", "cart")),
        (".git/HEAD", ""),
    ];
    let dir = directory("init", &files);
    assert!(init(&dir).contains("no value for image.tag."));
    let read = |path: &str| fs::read_to_string(dir.join(path)).unwrap();
    let units = "fail-on: broken\nunits:\n- path: .k8s\n- path: chart\n  values:\n  - chart/values-prod.yaml\n";
    assert!(read("orrery.yaml").ends_with(units), "{}", read("orrery.yaml"));
    let workflow = ".github/workflows/orrery.yml";
    assert!(read(workflow).contains("  push:") && !read(workflow).contains("allow-commands"));

    let edited = format!("{units}  set: {{image.tag: v1}}\n");
    fs::write(dir.join("orrery.yaml"), &edited).unwrap();
    fs::write(dir.join(workflow), "mine").unwrap();
    assert!(init(&dir).contains("Every unit renders"));
    assert_eq!([read("orrery.yaml"), read(workflow)], [&edited, "mine"]);
    let (code, report) = quick(&dir, ".");
    assert_eq!((code, report.at("rows").items().len()), (0, 2));
    assert_eq!(quick(&dir, "--fail-on info").0, 1);
}

#[test]
fn stored_units_are_read() {
    let dir = orrery_testkit::checkout().join("tests/recordings/stored/units");
    let (code, report) = quick(&dir, ".");
    assert_eq!(report.at("findings").items()[0].at("name").text(), "single-replica:shop/eu-web");
    let reason = "Orrery cannot render `real`: a command runs only with --allow-commands";
    assert_eq!((code, report.at("notTested").items()[0].text()), (2, reason));
}

#[test]
fn init_asks_for_the_values_that_the_pipeline_passes() {
    let script = "run: helm upgrade a chart --set-string \"tag=$TAG\" --set unused=1\n";
    let files = [
        ("chart/Chart.yaml", CHART),
        ("chart/templates/web.yaml", &spoiled(&[("web:1", "web:1{{ .Values.tag }}")])),
        (".github/workflows/deploy.yml", script),
    ];
    let dir = directory("init-pipeline", &files);
    assert!(init(&dir).contains("set:\n  tag\n"));
    fs::write(dir.join("orrery.yaml"), "units: [{path: chart, set: {tag: a}}]\n").unwrap();
    assert!(!init(&dir).contains("Your CI"));
}

#[test]
fn a_chart_goes_to_the_namespace_of_its_workloads_and_a_local_volume_has_its_path() {
    let template = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], volumeName: data, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: data}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  local: {path: /srv/data}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]
";
    let dir = directory("local-volume", &[("Chart.yaml", CHART), ("templates/a.yaml", template)]);
    let (code, report) = quick(&dir, ". --fail-on broken");
    assert_eq!(code, 0, "{}", report.to_json());
    let added = report.at("added").to_json();
    assert!(added.contains("/srv/data") && !added.contains("PersistentVolumeClaim"), "{added}");
}
