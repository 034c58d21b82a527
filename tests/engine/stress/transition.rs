//! The change from one version to the next. The expectations are model-labelled.

use super::*;
use crate::helpers::run_script;
use orrery::sim::Rng;
use orrery::stress::{Mark, RunId, render_chart};
use orrery_testkit::seeds;

const IMAGE: (&str, &str) = ("acme/web:1", "acme/web:2");
const RENAMED: (&str, &str) =
    ("Deployment\nmetadata: {name: web", "Deployment\nmetadata: {name: api");
pub(super) const MOVED: (&str, &str) =
    ("Service\nmetadata: {name: web", "Service\nmetadata: {name: api");
pub(super) const CALLER: &str = "---
apiVersion: apps/v1
kind: Deployment
metadata: {name: front}
spec:
  selector: {matchLabels: {app: front}}
  template:
    metadata: {labels: {app: front}}
    spec:
      containers: [{name: front, image: acme/front, envFrom: [{configMapRef: {name: urls}}]}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: urls}
data: {WEB_URL: 'http://web:80'}\n";
pub(super) const CLAIM: &str = "---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files}
spec:
  accessModes: [ReadWriteMany]
  storageClassName: slow
  resources: {requests: {storage: 1Gi}}\n";
pub(super) const VOLUME: &str =
    "      volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]\n";
const JOB: &str = "---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: acme/web:1}]}}}\n";
const AUTOSCALER: &str = "---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 9}\n";
const NONE: [&str; 0] = [];

fn edited(text: &str, replacements: &[(&str, &str)]) -> String {
    replacements.iter().fold(text.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replace(old, new)
    })
}

fn file(text: &str) -> Vec<Source> {
    vec![Source::new("web.yaml", text)]
}

fn chart(text: &str) -> Vec<Source> {
    let metadata = Source::new("web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
    render_chart(&[metadata, Source::new("web/templates/all.yaml", text)], "web", "web", &[])
        .unwrap()
}

fn play_change(old: Vec<Source>, new: Vec<Source>, prunes: bool) -> StressTest {
    let mut options = options(&Disruption::OF_CHANGE, 1);
    options.proposes = false;
    options.prunes = prunes;
    let mut test = StressTest::of_change(old, new, options).unwrap();
    test.finish();
    test
}

pub(super) fn change(old: &str, new: &str) -> Report {
    let report = play_change(file(old), file(new), true).report(Lang::En);
    assert_eq!(report.not_tested, NONE);
    report
}

fn edit(old: &str, replacements: &[(&str, &str)]) -> Report {
    change(old, &edited(old, replacements))
}

fn rollback(report: &Report) -> &str {
    &report.row_of(RunId::new(0, Disruption::Rollback, 1)).unwrap().remark
}

#[test]
fn the_simulation_of_a_manifest_against_itself_or_a_new_tag_has_no_finding() {
    let flaws = [
        (PRE_STOP, ""),
        (PROBE, ""),
        ("replicas: 3", "replicas: 1"),
        ("maxUnavailable: 1", "maxUnavailable: 0"),
        ("  selector:\n", "  strategy: {type: Recreate}\n  selector:\n"),
    ];
    for seed in seeds("STRESS", 8) {
        let mut rng = Rng::new(seed);
        let flaws: Vec<_> = flaws.into_iter().filter(|_| rng.chance(500_000)).collect();
        let mut text = spoiled(&flaws);
        text.extend([CALLER, CLAIM, AUTOSCALER].into_iter().filter(|_| rng.chance(400_000)));
        let reordered = text.rsplit("---\n").collect::<Vec<_>>().join("---\n");
        let same = change(&text, &reordered);
        assert!(same.rows.is_empty() && same.findings.is_empty(), "ORRERY_STRESS_SEED={seed}");
        let updated = edit(&text, &[IMAGE]);
        assert_eq!(updated.workloads, ["web"], "ORRERY_STRESS_SEED={seed}");
        assert!(updated.rows.iter().all(|it| it.runs.len() == 1), "ORRERY_STRESS_SEED={seed}");
        assert_eq!(causes(&updated), NONE, "ORRERY_STRESS_SEED={seed}");
    }
}

#[test]
fn the_script_of_a_change_opens_at_its_first_failure() {
    let test = play_change(file(STURDY), file(&STURDY.replace("8080", "9090")), true);
    let report = test.report(Lang::En);
    let mut failed = 0;
    for disruption in [Disruption::Change, Disruption::Rollback] {
        let id = RunId::new(0, disruption, 1);
        let run = report.row_of(id).unwrap().runs[0];
        assert_eq!(run.mark, Mark::Down);
        let script = test.script(id).unwrap();
        assert!(script.ends_with(&format!("select failure {}\n", failed + 1)));
        let mut session = run_script(&script);
        let first = session.cluster().steady_traffic().history.failure(failed + 1).unwrap();
        assert!(first.to_string().starts_with("nothing listens on"), "{first}");
        session.seek_head();
        session.settle();
        failed += run.failed;
        assert_eq!(session.cluster().steady_traffic().history.failed, failed);
    }
}

#[test]
fn a_port_can_move_behind_its_name_but_the_name_cannot_change() {
    let named = spoiled(&[
        ("{containerPort", "{name: main, containerPort"),
        ("tPort: 8080", "tPort: main"),
    ]);
    assert_eq!(causes(&edit(&named, &[("8080", "9090"), ("web:1", "web:2")])), NONE);
    let report = edit(&named, &[("main", "http")]);
    assert_eq!(causes(&report), ["port-moved"]);
    assert!(report.findings[0].evidence.contains("a port named `http`"));
}

#[test]
fn an_outage_that_every_rollout_has_is_not_that_of_the_change() {
    let old = spoiled(&[(REPLICAS, "  strategy: {type: Recreate}\n")]);
    assert_eq!(causes(&edit(&old, &[("8080", "9090")])), NONE);
}

#[test]
fn a_caller_keeps_its_address_until_its_pods_are_replaced() {
    let old = format!("{STURDY}{CALLER}");
    let report = edit(&old, &[MOVED, ("//web", "//api")]);
    assert_eq!(causes(&report), ["address-removed"]);
    assert!(report.findings[0].evidence.contains("called web:80"));
    assert_eq!(rollback(&report), "A rollback works.");
    let report = edit(&old, &[("web:80", "web:81")]);
    assert_eq!(causes(&report), ["breaks-later"]);
    assert_eq!(report.findings[0].disruptions, [Disruption::Restart]);
}

#[test]
fn a_removal_is_a_finding_only_if_something_uses_the_workload() {
    let old = format!("{STURDY}{CALLER}");
    assert_eq!(causes(&change(&old, CALLER)), ["workload-replaced"]);
    let report = change(&old, STURDY);
    assert_eq!(causes(&report), NONE);
    assert_eq!(report.change.unwrap().summary, "The change takes Deployment front out of service.");
    assert_eq!(causes(&change(&old, "")), NONE);
}

#[test]
fn without_pruning_the_old_workload_keeps_serving() {
    let new = spoiled(&[RENAMED]);
    assert_eq!(causes(&change(STURDY, &new)), ["workload-replaced"]);
    assert_eq!(causes(&play_change(file(STURDY), file(&new), false).report(Lang::En)), NONE);
}

#[test]
fn a_pruned_namespace_takes_its_workload_along() {
    let new = STURDY.replace("{name: web}", "{name: web, namespace: shop}");
    let report = change(
        &format!("{new}---\n{{apiVersion: v1, kind: Namespace, metadata: {{name: shop}}}}"),
        &new,
    );
    assert_eq!(causes(&report), ["workload-replaced"]);
    assert_eq!(rollback(&report), "A rollback works.");
}

#[test]
fn a_claim_may_grow_but_not_change_its_class_or_be_left_behind() {
    let old = spoiled(&[(CONTAINERS, &format!("{VOLUME}{CONTAINERS}"))]) + CLAIM;
    let grown = edit(&old, &[("1Gi", "2Gi")]);
    assert_eq!(causes(&grown), NONE);
    assert!(rollback(&grown).contains("`files` cannot shrink"));
    assert_eq!(causes(&edit(&old, &[("slow", "fast")])), ["apply-refused"]);
    assert_eq!(causes(&edit(&old, &[(VOLUME, "")])), ["data-lost"]);
}

#[test]
fn a_stateful_set_does_not_roll_back_past_a_pod_that_is_not_ready() {
    let old = spoiled(&[("Deployment", "StatefulSet")]);
    let labels = "      labels: {app: web}\n";
    let broken = format!("{labels}      annotations: {{orrery.sim/status: '500'}}\n");
    let report = edit(&old, &[(labels, &broken)]);
    assert_eq!(causes(&report), ["rollout-stuck"]);
    assert!(rollback(&report).starts_with("A rollback does not work."), "{}", rollback(&report));
}

#[test]
fn a_chart_is_upgraded_as_helm_does() {
    let upgrade =
        |old: &str, new: &str| play_change(chart(old), chart(new), false).report(Lang::En);
    let with_job = |name: &str| STURDY.to_owned() + &JOB.replace("migrate", name);
    let hook = with_job("migrate, annotations: {helm.sh/hook: pre-upgrade}");
    for (old, expected) in [
        (&with_job("migrate"), &["apply-refused"][..]),
        (&with_job("'migrate-{{ .Release.Revision }}'"), &[]),
        (&hook, &[]),
    ] {
        assert_eq!(causes(&upgrade(old, &edited(old, &[IMAGE]))), expected, "{old}");
    }
    let needy =
        edited(&hook, &[("name: job,", "name: job, envFrom: [{configMapRef: {name: urls}}],")]);
    let urls = &CALLER[CALLER.rfind("---").unwrap()..];
    assert_eq!(causes(&upgrade(&hook, &(needy + urls))), ["job-stuck"]);

    let old = format!("{STURDY}{CLAIM}");
    assert_eq!(causes(&upgrade(&old, STURDY)), ["data-lost"]);
    let kept = old.replace("files}", "files, annotations: {helm.sh/resource-policy: keep}}");
    assert_eq!(causes(&upgrade(&kept, STURDY)), NONE);
}

#[test]
fn a_dump_keeps_its_live_replicas_and_the_objects_of_others() {
    let dump = |text: &str, more: &str| {
        text.replace("metadata: {name", &format!("metadata: {{uid: a, {more}name"))
    };
    let live = spoiled(&[(REPLICAS, "  replicas: 6\n")]) + AUTOSCALER + CLAIM;
    let new = spoiled(&[(REPLICAS, ""), IMAGE]) + AUTOSCALER;
    assert_eq!(causes(&change(&dump(&live, ""), &new)), NONE);
    assert_eq!(causes(&change(&dump(&live, ""), &format!("{STURDY}{AUTOSCALER}"))), ["pods-lost"]);
    let released = dump(&live, "annotations: {meta.helm.sh/release-name: web}, ");
    assert_eq!(causes(&change(&released, &new)), ["data-lost"]);
}

#[test]
fn the_pods_below_a_partition_are_replaced_too() {
    let partition = format!("{REPLICAS}  updateStrategy: {{rollingUpdate: {{partition: 1}}}}\n");
    let old = spoiled(&[
        ("Deployment", "StatefulSet"),
        (REPLICAS, &partition),
        (PRE_STOP, "        envFrom: [{configMapRef: {name: modes}}]\n"),
    ]) + "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: modes}, data: {a: b}}";
    assert_eq!(causes(&edit(&old, &[("modes", "flags")])), ["breaks-later"]);
}

#[test]
fn a_key_leaves_a_secret_only_if_it_was_written_as_data() {
    let env = "        env: [{name: A, valueFrom: {secretKeyRef: {name: keys, key: mode}}}]\n";
    let old = spoiled(&[(PRE_STOP, env), ("replicas: 3", "replicas: 1")])
        + "---\n{apiVersion: v1, kind: Secret, metadata: {name: keys}, data: {mode: YQ==}}";
    let renamed = [("{mode:", "{other:")];
    let report = edit(&old, &renamed);
    assert_eq!(causes(&report), ["breaks-later"]);
    assert_eq!(report.findings[0].changed, "The change removes `data.mode` from Secret keys.");
    let report = edit(&old.replace(" data:", " stringData:"), &renamed);
    assert_eq!(causes(&report), NONE);
    assert!(report.not_covered.iter().any(|it| it.contains("`stringData` stays")));
}

#[test]
fn a_risky_change_without_a_workload_is_not_tested() {
    let service = STURDY.split("---\n").nth(1).unwrap();
    let old = format!("{service}{CLAIM}");
    let labelled = old.replace("name: web", "name: web, labels: {a: b}");
    assert_eq!(causes(&change(&old, &labelled)), NONE);
    for new in [service, &old.replace("8080", "9090"), &old.replace("slow", "fast")] {
        let report = play_change(file(&old), file(new), true).report(Lang::En);
        assert!(report.not_tested.concat().contains("has no running workload"), "{new}");
    }
}
