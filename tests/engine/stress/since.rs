//! `--from` and `--since`: which findings count, how units are paired, and what git provides.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::command::{QUICK, check, directory, json};
use super::*;
use orrery::api::Value;

pub(super) const CHART: &str = "apiVersion: v2\nname: web\nversion: 1.0.0\n";
pub(super) const ONE: (&str, &str) = ("replicas: 3", "replicas: 1");
const TWO: (&str, &str) = ("replicas: 3", "replicas: 2");
pub(super) const BUMP: (&str, &str) = ("web:1", "web:2");

pub(super) fn compare(old: &str, new: &str, disruption: Disruption, seeds: u32) -> Report {
    let mut options = options(&[disruption], seeds);
    options.proposes = false;
    let [old, new] = [old, new].map(|it| vec![Source::new("web.yaml", it)]);
    let mut test = StressTest::of_change(old, new, options).unwrap();
    test.finish();
    test.report(Lang::En)
}

pub(super) fn git(dir: &Path, args: &str) {
    let line = format!("-c user.name=a -c user.email=a@example.org -c commit.gpgSign=false {args}");
    let output = Command::new("git").args(line.split(' ')).current_dir(dir).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

pub(super) fn committed(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let dir = directory(name, files);
    ["init", "add .", "commit -m old"].into_iter().for_each(|it| git(&dir, it));
    dir
}

pub(super) fn quick(dir: &Path, args: &str) -> (i32, Value) {
    json(dir, &format!("{args} -o json {QUICK}"))
}

pub(super) fn findings(dir: &Path, args: &str) -> Vec<String> {
    let name = |it: &Value| format!("{}:{}", it.at("cause").text(), it.at("workload").text());
    let (code, report) = quick(dir, args);
    assert_ne!(code, 2, "{}", report.to_json());
    report.at("findings").items().iter().map(name).collect()
}

pub(super) fn template() -> String {
    spoiled(&[("replicas: 3", "replicas: {{ .Values.replicas }}")])
}

#[test]
fn only_a_new_finding_counts() {
    let one = spoiled(&[ONE]);
    let two = spoiled(&[TWO]);
    let new = compare(&two, &one, Disruption::Crash, 1);
    assert_eq!(causes(&new), ["single-replica"]);
    assert_eq!(new.workloads, ["web"]);
    let kept = compare(&one, &spoiled(&[ONE, BUMP]), Disruption::Crash, 1);
    assert!(kept.findings.is_empty());
    assert_eq!(kept.change.unwrap().old, ["single-replica:web"]);
    let fixed = compare(&one, &two, Disruption::Crash, 1);
    assert_eq!(fixed.change.unwrap().summary, "The change fixes 1 finding: single-replica:web.");
}

#[test]
fn a_second_fault_with_an_old_cause_is_worse() {
    let scaler = |name: &str| {
        format!(
            "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\n\
             metadata: {{name: {name}}}\nspec:\n  maxReplicas: 4\n  \
             scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: {name}}}\n"
        )
    };
    let old = STURDY.to_owned() + &scaler("webb");
    let report = compare(&old, &(old.clone() + &scaler("wweb")), Disruption::Crash, 1);
    assert_eq!(causes(&report), ["idle-autoscaler"]);
    assert!(report.findings[0].is_worse);
}

#[test]
fn other_pod_names_make_nothing_worse_and_fix_nothing() {
    let version = |tag: u32| spoiled(&[TWO, (PRE_STOP, ""), ("web:1", &format!("web:{tag}"))]);
    for (tag, disruption) in (1..).zip([Disruption::ZoneLoss, Disruption::RollingUpdate].repeat(2))
    {
        let report = compare(&version(tag), &version(tag + 1), disruption, 3);
        assert_eq!(causes(&report), [""; 0]);
        assert_eq!(report.change.unwrap().fixed, [""; 0]);
    }
}

#[test]
fn a_renamed_workload_keeps_its_old_findings() {
    let renamed = spoiled(&[ONE, ("{name: web}", "{name: shop}")]);
    let report = compare(&spoiled(&[ONE]), &renamed, Disruption::Crash, 1);
    assert_eq!(causes(&report), ["workload-replaced"]);
    assert_eq!(report.change.unwrap().old, ["single-replica:shop"]);
}

#[test]
fn what_the_change_does_not_touch_is_not_run() {
    let cart = STURDY.replace("web", "cart");
    let old = format!("{STURDY}---\n{cart}");
    let reordered = compare(&old, &format!("{cart}---\n{STURDY}"), Disruption::Crash, 1);
    assert!(reordered.rows.is_empty());
    assert_eq!(reordered.change.unwrap().unchanged_units, 1);
    let report = compare(&old, &old.replace("cart:1", "cart:2"), Disruption::Crash, 1);
    assert_eq!(report.workloads, ["cart"]);
    assert_eq!(report.change.unwrap().untouched_workloads, 1);
}

#[test]
fn a_refused_object_does_not_pass_because_no_workload_uses_it() {
    let map = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: unused}\ndaat: {a: b}\n";
    let report = compare(STURDY, &format!("{STURDY}{map}"), Disruption::Crash, 1);
    assert!(report.not_tested.concat().contains("refuses ConfigMap unused"), "{report:?}");
}

#[test]
fn a_new_ingress_class_does_not_pass() {
    let ingress = "---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {ingressClassName: traefik, defaultBackend: {service: {name: web, port: {number: 80}}}}\n";
    let old = format!("{STURDY}{ingress}");
    let report = compare(&old, &old.replace("traefik", "alb"), Disruption::Crash, 1);
    assert!(report.not_tested.concat().contains("class `traefik` to `alb`"), "{report:?}");
}

#[test]
fn from_takes_standard_input_prunes_and_links() {
    let dir = directory("from", &[("new.yaml", &spoiled(&[("{name: web}", "{name: shop}")]))]);
    let run = |args: &str| check(&dir, &format!("new.yaml --from - {QUICK} {args}"), STURDY);
    assert_eq!(run("--no-prune").0, 0);
    let (code, report) = run("-o json --page p");
    assert_eq!(code, 1);
    assert!(report.contains(run("--page p --link shop:change:1").1.trim()));
    assert!(run("--link shop:crash:1").1.starts_with('#'));
    assert!(check(&dir, "new.yaml --link shop:change:1", "").1.contains("--from or --since"));
    assert!(check(&dir, "new.yaml --from -", "").1.contains("--from names no manifest"));
    assert!(check(&dir, "- --from -", "").1.contains("standard input"));
}

#[test]
fn since_reads_bases_and_values_outside_the_path_and_writes_nothing() {
    let overlay = "resources: [../base]\nsecretGenerator: [{name: s, envs: [s.env]}]\n";
    let dir = committed(
        "since",
        &[
            (".gitignore", "*.env\n"),
            ("base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("base/web.yaml", &spoiled(&[TWO])),
            ("prod/kustomization.yaml", overlay),
            ("prod/s.env", "A=b\n"),
            ("chart/Chart.yaml", CHART),
            ("chart/templates/web.yaml", &template()),
            ("values.txt", "replicas: 2\n"),
        ],
    );
    fs::write(dir.join("base/web.yaml"), spoiled(&[ONE])).unwrap();
    fs::write(dir.join("values.txt"), "replicas: 1\n").unwrap();
    let index = fs::read(dir.join(".git/index")).unwrap();
    assert_eq!(findings(&dir.join("prod"), ". --since HEAD"), ["single-replica:web"]);
    assert_eq!(findings(&dir, "chart -f values.txt --since HEAD"), ["single-replica:web"]);
    assert_eq!(fs::read(dir.join(".git/index")).unwrap(), index);
    assert_eq!(fs::read_to_string(dir.join("values.txt")).unwrap(), "replicas: 1\n");
}

#[test]
fn one_dump_is_the_old_version_of_each_unit() {
    let cart = STURDY.replace("web", "cart");
    let dump = format!("{}---\n{cart}", spoiled(&[TWO]));
    let dir = directory(
        "from-dump",
        &[
            ("dump.yaml", &dump.replace("\nmetadata: {", "\nmetadata: {uid: a, ")),
            ("new/web/kustomization.yaml", "resources: [all.yaml]\n"),
            ("new/web/all.yaml", &spoiled(&[ONE])),
            ("new/cart/kustomization.yaml", "resources: [all.yaml]\n"),
            ("new/cart/all.yaml", &cart),
        ],
    );
    // The dump does not show who set its replicas, so halving them is not known to be meant.
    assert_eq!(findings(&dir, "new --from dump.yaml"), ["pods-lost:web", "single-replica:web"]);
}

#[test]
fn a_moved_unit_is_not_new() {
    let dir = committed("moved", &[("k8s/web.yaml", &spoiled(&[ONE]))]);
    git(&dir, "mv k8s deploy");
    for path in [".", "deploy", "deploy/web.yaml"] {
        let (code, report) = quick(&dir, &format!("{path} --since HEAD"));
        assert!(code == 0 && report.at("rows").is_empty(), "{path}");
    }
}

#[test]
fn new_gone_and_unrendered_units_are_named() {
    let remote = "resources: ['https://example.org/base']\n";
    let dir = directory(
        "units",
        &[
            ("old/gone/Chart.yaml", CHART),
            ("old/gone/templates/a.yaml", &STURDY.replace("web", "cart")),
            ("old/fixed/Chart.yaml", CHART),
            ("old/fixed/templates/a.yaml", "{{ if }}"),
            ("old/remote/kustomization.yaml", remote),
            ("new/remote/kustomization.yaml", remote),
            ("new/fixed/Chart.yaml", CHART),
            ("new/fixed/templates/a.yaml", &spoiled(&[ONE])),
            ("new/added/Chart.yaml", CHART),
            ("new/added/templates/a.yaml", STURDY),
        ],
    );
    let (code, report) = quick(&dir, "new --from old");
    assert_eq!(code, 2);
    let [cause, effect] = report.at("notTested").items() else { panic!("{}", report.to_json()) };
    assert!(cause.text().starts_with("In the old version: Orrery cannot render"));
    assert!(effect.text().contains("new/fixed"));
    for part in [
        "does not have new/added,",
        "no longer has old/gone ",
        "takes Deployment cart out",
        "skipped 1 unit ",
    ] {
        assert!(report.at("change").at("summary").text().contains(part), "{part}");
    }
}

#[test]
fn a_changed_file_of_no_unit_is_named() {
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: files},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
    let files = [("dev/web.yaml", STURDY), ("prod/web.yaml", STURDY), ("disks/a.yaml", claim)];
    let dir = committed("stray", &files);
    fs::remove_file(dir.join("disks/a.yaml")).unwrap();
    let (code, report) = quick(&dir, ". --since HEAD");
    let reason = report.at("notTested").to_json();
    assert!(code == 2 && reason.contains("PersistentVolumeClaim files"), "{reason}");
}

#[test]
fn a_commit_that_git_cannot_give_is_explained() {
    let dir = committed("refs", &[("web.yaml", STURDY)]);
    for reference in ["mian", "--all", "HEAD:web.yaml"] {
        let (code, text) = check(&dir, &format!(". --since={reference}"), "");
        assert!(code == 2 && text.contains("git knows no commit"), "{text}");
    }
    git(&dir, "commit --allow-empty -m new");
    git(&dir, "clone --no-local --depth 1 . shallow");
    assert!(check(&dir, "shallow --since HEAD~1", "").1.contains("fetch-depth: 0"));
    let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
    command.args(["check", ".", "--since", "HEAD"]).current_dir(&dir).env("PATH", &dir);
    assert!(String::from_utf8_lossy(&command.output().unwrap().stderr).contains("needs git"));
}

#[test]
fn a_file_is_checked_with_the_unit_that_deploys_it() {
    let one = spoiled(&[ONE]);
    let (workload, rest) = one.split_once("---\n").unwrap();
    let patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 1}";
    let dir = directory(
        "context",
        &[
            (".git/HEAD", ""),
            ("plain/deployments/web.yaml", workload),
            ("plain/deployments/cart.yaml", &STURDY.replace("web", "cart")),
            ("plain/services/web.yaml", rest),
            ("prod/kustomization.yaml", "resources: [web.yaml]\npatches: [{path: one.yaml}]\n"),
            ("prod/web.yaml", STURDY),
            ("prod/one.yaml", patch),
            ("chart/Chart.yaml", CHART),
            ("chart/values.yaml", "replicas: 1\n"),
            ("chart/templates/web.yaml", &template()),
        ],
    );
    for (args, unit) in [
        ("plain/services/web.yaml --in-context", "plain"),
        ("prod/one.yaml --in-context", "prod"),
        ("chart/values.yaml", "chart"),
        ("chart/templates/web.yaml", "chart"),
    ] {
        assert_eq!(findings(&dir, args), [format!("single-replica:web@{unit}")]);
    }
    let (_, report) = quick(&dir, "plain/deployments/web.yaml --in-context");
    assert_eq!(report.at("rows").items().len(), 1);
}
