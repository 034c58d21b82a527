//! A release runs its Jobs and hooks, and follows Argo CD, Argo Rollouts and KEDA.
//! The expectations are model-labelled.

use super::*;
use Disruption::*;
use orrery::stress::{RunId, Severity};

const HOOK: &str = "helm.sh/hook: pre-upgrade";
const TASK: &str = "{name: task, image: acme/task:1}";
const PROXY: &str = "name: proxy, image: gcr.io/cloud-sql-connectors/cloud-sql-proxy:2.14.0";

fn job(name: &str, annotations: &str, pod: &str) -> String {
    format!(
        "---\napiVersion: batch/v1\nkind: Job
metadata: {{name: {name}, annotations: {{{annotations}}}}}
spec: {{template: {{spec: {{restartPolicy: OnFailure, {pod}}}}}}}\n"
    )
}

fn script(text: &str) -> String {
    format!("containers: [{{name: task, image: busybox, command: [sh, -c, '{text}']}}]")
}

#[test]
fn a_job_is_an_error_only_if_its_manifest_keeps_it_from_completing() {
    let plain = format!("containers: [{TASK}, {{{PROXY}}}]");
    let native = format!("initContainers: [{{{PROXY}, restartPolicy: Always}}]");
    for (annotation, pod, evidence) in [
        (HOOK, plain.clone(), Some("`proxy` keeps running")),
        ("", plain.clone(), Some("`proxy` keeps running")),
        ("argocd.argoproj.io/hook: PostSync", script("exit 3"), Some("exits with code 3")),
        (HOOK, script("tail -f /dev/null"), Some("`task` keeps running")),
        (HOOK, "containers: [{name: task, image: ngnix}]".into(), Some("cannot start its pod")),
        ("helm.sh/hook: test", plain, None),
        (HOOK, format!("containers: [{TASK}], {native}"), None),
        (HOOK, format!("containers: [{TASK}, {{{PROXY}, args: [--quitquitquit]}}]"), None),
        (HOOK, script("until psql -h db; do sleep 1; done"), None),
        (HOOK, script("sleep 200"), None),
    ] {
        let text = STURDY.to_owned() + &job("migrate", annotation, &pod);
        let report = report(&text, &[RollingUpdate], 1);
        assert_eq!(causes(&report), evidence.map(|_| "job-stuck").as_slice(), "{pod}");
        for (finding, evidence) in report.findings.iter().zip(evidence) {
            assert!(finding.evidence.contains(evidence), "{finding:#?}");
            assert_eq!(finding.severity, Severity::Error);
            assert_eq!(finding.line as usize, text.lines().count());
        }
    }
}

#[test]
fn hooks_run_by_their_weights_around_the_update() {
    let pod = script("true");
    let text = STURDY.to_owned()
        + &job("after", "helm.sh/hook: post-upgrade, helm.sh/hook-weight: '-9'", &pod)
        + &job("heavy", &format!("{HOOK}, helm.sh/hook-weight: '10'"), &pod)
        + &job("light", &format!("{HOOK}, helm.sh/hook-weight: '2'"), &pod);
    let test = play(&text, options(&[RollingUpdate], 1));
    let script = test.script(RunId::new(0, RollingUpdate, 1)).unwrap();
    let steps = ["light-run", "heavy-run", "stress-release", "after-run"];
    assert!(steps.map(|it| script.find(it).unwrap()).is_sorted(), "{script}");
}

#[test]
fn the_report_says_which_jobs_did_not_run() {
    let jobs: String = ('a'..='k').map(|it| job(&it.to_string(), "", &script("true"))).collect();
    let text = STURDY.to_owned() + &jobs;
    let notes = report(&text, &[RollingUpdate], 1).not_covered.join("\n");
    for note in ["Job k is not tested", "(+7): the test only runs", "10 Jobs, so it leaves out k."]
    {
        assert!(notes.contains(note), "{notes}");
    }
    assert!(report(&text, &[Crash], 1).not_covered.join("\n").contains("(+8) is not tested"));
}

fn scaled_object(minimum: u32) -> String {
    format!(
        "---\napiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {{name: web}}\nspec:
  scaleTargetRef: {{name: web}}
  minReplicaCount: {minimum}
  maxReplicaCount: 30
  triggers: [{{type: kafka}}]\n"
    )
}

#[test]
fn a_release_follows_the_sync_options_of_its_application() {
    let reset = &["replicas-reset"][..];
    for (path, option, replicas, expected) in [
        ("apps/web", "Replace=true", "", reset),
        ("apps/other", "Replace=true", "", &[]),
        ("apps/web", "Prune=false", "  replicas: 1\n", reset),
        ("apps/web", "RespectIgnoreDifferences=true", "  replicas: 1\n", &[]),
    ] {
        let app = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: web}}\nspec:
  source: {{path: {path}}}
  ignoreDifferences: [{{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}}]
  syncPolicy: {{syncOptions: [{option}]}}"
        );
        let web = spoiled(&[(REPLICAS, replicas)]) + &scaled_object(4);
        let sources = vec![Source::new("apps/web/web.yaml", web), Source::new("argo.yaml", app)];
        let mut test = StressTest::new(sources, options(&[RollingUpdate], 1)).unwrap();
        test.finish();
        assert_eq!(causes(&test.report(Lang::En)), expected, "{path} {option}");
    }
}

/// Returns the only finding of a disruption, and the text of its proposal's diff.
fn proposed(text: &str, disruption: Disruption) -> (orrery::stress::Finding, String) {
    let mut findings = play(text, options(&[disruption], 1)).report(Lang::En).findings;
    assert_eq!(findings.len(), 1, "{findings:#?}");
    let diff = findings[0].proposal.as_ref().unwrap().diff.iter();
    let diff = diff.map(|it| format!("{}\n", it.text)).collect();
    (findings.remove(0), diff)
}

#[test]
fn a_proposal_raises_the_minimum_of_keda_and_keeps_its_maximum() {
    let (finding, diff) = proposed(&(spoiled(&[(REPLICAS, "")]) + &scaled_object(1)), Crash);
    assert_eq!(finding.severity, Severity::Warning);
    assert!(diff.contains("minReplicaCount: 2") && !diff.contains("maxReplicaCount: 2"), "{diff}");
}

#[test]
fn a_rollout_has_the_replicas_and_its_workload_ref_the_pod_template() {
    let rollout = "---\napiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: web}
spec:\n  workloadRef: {kind: Deployment, name: web}\n  replicas: ";
    let text = spoiled(&[(REPLICAS, "  replicas: 0\n"), (PRE_STOP, "")]) + rollout;
    let (finding, diff) = proposed(&format!("{text}3\n"), Drain);
    assert!(text.lines().nth(finding.line as usize - 1).unwrap().contains("image:"));
    assert!(diff.contains("preStop") && !diff.contains("workloadRef"), "{diff}");
    let (finding, diff) = proposed(&format!("{text}1\n{STATELESS}"), Crash);
    assert_eq!(finding.line as usize, text.lines().count());
    assert!(diff.contains("replicas: 2"), "{diff}");
}
