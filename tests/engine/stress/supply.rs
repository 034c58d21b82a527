//! The test supplies what is kept elsewhere or not simulated, and repairs no fault of the input.

use super::*;
use orrery::stress::RunId;

fn with_pod_field(field: &str) -> String {
    spoiled(&[(CONTAINERS, &format!("      {field}\n{CONTAINERS}"))])
}

fn with_container_field(field: &str) -> String {
    spoiled(&[(PRE_STOP, &format!("{PRE_STOP}        {field}\n"))])
}

fn with_init(script: &str) -> String {
    with_pod_field(&format!(
        "initContainers: [{{name: init, image: busybox, command: [sh, -c, '{script}']}}]"
    ))
}

fn with_object(text: &str, object: &str) -> String {
    format!("{text}---\n{object}\n")
}

/// Checks that a manifest has no finding, and a note with these words.
#[track_caller]
fn passes(text: &str, disruption: Disruption, note: &str) {
    let report = report(text, &[disruption], 1);
    assert!(report.findings.is_empty() && !report.rows[0].runs.is_empty(), "{report:#?}");
    let notes = [report.added, report.not_covered].concat();
    assert!(notes.iter().any(|it| it.contains(note)), "{note}: {notes:#?}");
}

#[test]
fn a_command_that_fails_for_what_orrery_lacks_is_assumed_to_succeed() {
    let redis = spoiled(&[
        ("acme/web:1", "redis:7"),
        (
            "httpGet: {path: /ready, port: 8080}",
            "exec: {command: [sh, -c, redis-cli role | grep master]}",
        ),
    ]);
    for (text, note) in [
        (with_init("cat /proc/sys/kernel/hostname"), "container `init`"),
        (with_init("until nc -z web-db 5432; do sleep 9; done"), "needs `web-db`"),
        (
            with_container_field("command: [sh, -ec, sed -i 1d /etc/app.conf; app]"),
            "container `web`",
        ),
        (redis.replace("8080", "6379"), "container `web`"),
    ] {
        passes(&text, Disruption::Crash, note);
    }
}

#[test]
fn a_script_that_fails_only_after_its_pod_is_ready_is_assumed_to_succeed() {
    let with_sidecar = |script: &str| {
        let fields = format!("image: bitnami/kubectl:1.33, command: [bash, -c, '{script}']");
        with_pod_field(&format!("initContainers: [{{name: a, restartPolicy: Always, {fields}}}]"))
    };
    for script in [
        "set -e; while true; do sleep 10; kubectl get widgets.example.com/main; done",
        "sleep 100 && cat /proc/sys/kernel/hostname",
    ] {
        let found = report(&with_sidecar(script), &[Disruption::RollingUpdate], 1);
        assert_eq!(causes(&found), [""; 0], "{script}");
        assert!(found.guesses[0].contains("container `a`"), "{found:#?}");
        assert!(found.guesses[0].contains("orrery.sim/exit-code"), "{found:#?}");
    }
    let found = report(&with_sidecar("sleep 10; exit 1"), &[Disruption::RollingUpdate], 1);
    assert!(!found.findings.is_empty() && found.guesses.is_empty(), "{found:#?}");
}

#[test]
fn an_assumed_hook_keeps_its_sleep() {
    let hook = "{exec: {command: [sh, -c, cp /srv/a /srv/b && sleep 5]}}";
    passes(&spoiled(&[("{sleep: {seconds: 5}}", hook)]), Disruption::RollingUpdate, "`preStop`");
}

#[test]
fn a_script_that_ends_with_exec_passes_sigterm_on() {
    let text = spoiled(&[(PRE_STOP, "        command: [sh, -c, migrate && exec app]\n")]);
    assert_eq!(causes(&report(&text, &[Disruption::RollingUpdate], 1)), ["stops-early"]);
}

#[test]
fn a_fault_of_the_manifest_is_not_assumed_away() {
    let secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: license}\nstringData: {a: b}";
    let uses = |name: &str, key: &str| {
        with_container_field(&format!(
            "env: [{{name: A, valueFrom: {{secretKeyRef: {{name: {name}, key: {key}}}}}}}]"
        ))
    };
    let elsewhere = secret.replace("license", "license, namespace: other");
    for (text, evidence) in [
        (with_init("exit 3"), "code 3"),
        (with_init("curl db"), "curl: not found"),
        (spoiled(&[("acme/web:1", "nginx")]), "connection refused"),
        (with_container_field("resources: {requests: {cpu: 500}}"), "Insufficient cpu"),
        (with_object(&uses("licence", "a"), secret), "`licence`"),
        (with_object(&uses("license", "z"), secret), "`z`"),
        (with_object(&uses("license", "a"), &elsewhere), "`license`"),
    ] {
        let found = report(&text, &[Disruption::Crash], 1).findings;
        assert!(found.len() == 1 && found[0].evidence.contains(evidence), "{evidence}: {found:#?}");
    }
}

#[test]
fn what_a_real_cluster_or_another_tool_has_ends_no_test() {
    let apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
        [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}";
    let test =
        "apiVersion: v1\nkind: Pod\nmetadata: {name: smoke, annotations: {helm.sh/hook: test}}";
    let sops =
        "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\ndata: {a: 'ENC[a]'}\nsops: {a: b}";
    let system = STURDY.replace("{name: web}", "{name: coredns, namespace: kube-system}");
    for (text, note) in [
        (with_container_field("resources: {limits: {memory: 12Gi}}"), "4 CPUs and 16Gi"),
        (with_pod_field(apart).replace("replicas: 3", "replicas: 7"), "9 workers"),
        (with_pod_field("volumes: [{name: a, persistentVolumeClaim: {claimName: a}}]"), "Claim a"),
        (with_object(STURDY, test), "Pod smoke is left out"),
        (with_object(STURDY, sops), "values of Secrets"),
        (with_object(STURDY, "apiVersion: 1\ndatasources: []"), "not a Kubernetes object"),
        (system, "Deployment coredns takes the place"),
    ] {
        passes(&text, Disruption::Crash, note);
    }
}

#[test]
fn a_rollout_has_the_minimum_of_its_scaled_object() {
    let rollout = spoiled(&[
        ("apps/v1\nkind: Deployment", "argoproj.io/v1alpha1\nkind: Rollout"),
        (REPLICAS, "  strategy: {canary: {}}\n"),
    ]);
    assert_eq!(causes(&report(&rollout, &[Disruption::Drain], 1)), ["single-replica"]);
    let keda = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}
spec: {scaleTargetRef: {kind: Rollout, name: web}, minReplicaCount: 3, triggers: [{type: kafka}]}";
    passes(&with_object(&rollout, keda), Disruption::Drain, "ScaledObject web");
}

#[test]
fn large_config_maps_are_accepted_and_a_node_counts_once() {
    let node = "apiVersion: v1\nkind: Node\nmetadata: {name: a}";
    let map = format!(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {{a: {}}}",
        "x".repeat(300_000)
    );
    let text = [STURDY, node, node, &map].join("\n---\n");
    let test = StressTest::new(vec![Source::new("web.yaml", text)], Options::default()).unwrap();
    assert!(test.report(Lang::En).setup.contains("on 1 worker "));
}

#[test]
fn no_password_of_a_variable_or_a_malformed_secret_gets_out() {
    let env = "env: [{name: DB_PASS, value: hunter2}, {name: A, value: 'pg://a:hunter2@db'}]
        envFrom: [{secretRef: {name: s}}]";
    let secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s, uid: a}\n";
    let text =
        with_object(&with_container_field(env), &format!("{secret}stringdata: {{a: hunter2}}"));
    let test = play(&text, options(&[Disruption::Crash], 1));
    let script = test.script(RunId::new(0, Disruption::Crash, 1)).unwrap();
    assert!(script.contains("DB_PASS") && !script.contains("hunter2"), "{script}");
    for data in ["{a: *hunter2}", "{a: !!int hunter2}", "{a: {{hunter2}}}", "{a:hunter2}"] {
        let text = with_object(STURDY, &format!("{secret}stringData: {data}"));
        let test = StressTest::new(vec![Source::new("web.yaml", text)], Options::default());
        let error = test.err().expect(data).to_string();
        assert!(error.starts_with("web.yaml:") && !error.contains("hunter2"), "{error}");
    }
}

#[test]
fn an_old_image_is_not_held_to_the_demands_of_a_current_one() {
    for (image, fails) in [("postgres:11.6-alpine", false), ("postgres:11", true)] {
        let text = spoiled(&[("acme/web:1", image), (PROBE, "")]).replace("8080", "5432");
        assert_eq!(causes(&report(&text, &[Disruption::Crash], 1)).contains(&"never-up"), fails);
    }
}
