//! Releases, drains and outages happen as they do in life, and each fault is one finding.
//! The expectations are model-labelled.

use super::*;
use Disruption::*;
use Severity::*;
use orrery::stress::Severity;

const AUTOSCALER: &str = "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 4
  maxReplicas: 8\n";
const REQUESTS: (&str, &str) =
    ("        ports:", "        resources: {requests: {cpu: 250m}}\n        ports:");
const ONE: (&str, &str) = ("replicas: 3", "replicas: 1");
const STATEFUL: (&str, &str) = ("Deployment", "StatefulSet");

/// Checks the findings of one seed, and returns the evidence of the first.
#[track_caller]
fn check(text: &str, disruptions: &[Disruption], expected: &[(&str, Severity)]) -> String {
    let findings = report(text, disruptions, 1).findings;
    let found: Vec<_> = findings.iter().map(|it| (it.cause.as_str(), it.severity)).collect();
    assert_eq!(found, expected, "{text}\n{findings:#?}");
    findings.first().map(|it| it.evidence.clone()).unwrap_or_default()
}

fn annotated(text: &str, kind: &str, annotations: &str) -> String {
    let start = format!("kind: {kind}\nmetadata: {{");
    text.replace(&start, &format!("{start}annotations: {{{annotations}}}, "))
}

fn without_budget(text: &str) -> &str {
    text.rsplit_once("---").unwrap().0
}

#[test]
fn a_release_deletes_the_workload_if_its_tool_would() {
    let deleted = [("recreated-by-tool", Error)];
    for (annotation, expected) in [
        ("helm.sh/hook: pre-upgrade", &deleted[..]),
        ("helm.sh/hook: post-install", &[]),
        ("argocd.argoproj.io/hook: PostSync", &deleted),
        ("argocd.argoproj.io/sync-options: 'Force=true,Replace=true'", &deleted),
        ("argocd.argoproj.io/sync-options: Replace=true", &[]),
    ] {
        check(&annotated(STURDY, "Deployment", annotation), &[RollingUpdate], expected);
    }
}

#[test]
fn a_release_deletes_the_hooks_that_the_workload_needs() {
    let service = annotated(STURDY, "Service", "helm.sh/hook: pre-upgrade");
    assert_eq!(causes(&report(&service, &[RollingUpdate], 1)), ["recreated-by-tool"]);
    let reads = format!("{PRE_STOP}        envFrom: [{{configMapRef: {{name: env}}}}]\n");
    let text = spoiled(&[(PRE_STOP, &reads)])
        + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: env}";
    check(&annotated(&text, "ConfigMap", "helm.sh/hook: pre-upgrade"), &[RollingUpdate], &[]);
    let hook = "helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: hook-succeeded";
    check(&annotated(&text, "ConfigMap", hook), &[RollingUpdate], &[("recreated-by-tool", Error)]);
}

#[test]
fn a_release_applies_the_replicas_again_under_an_autoscaler() {
    let reset = [("replicas-reset", Warning)];
    let evidence = check(&(spoiled(&[REQUESTS, ONE]) + AUTOSCALER), &[RollingUpdate], &reset);
    assert_eq!(evidence, "The number of ready pods fell from 4 to 1.");
    let unset = spoiled(&[REQUESTS, (REPLICAS, "")]) + AUTOSCALER;
    check(&unset, &[RollingUpdate], &[]);
    let replace = "argocd.argoproj.io/sync-options: Replace=true";
    check(&annotated(&unset, "Deployment", replace), &[RollingUpdate], &reset);
}

#[test]
fn a_missing_budget_is_found_with_any_tag_and_any_number_of_pods() {
    for (image, replicas) in
        [("web:1.3", "replicas: 4"), ("web:1.4", "replicas: 4"), ("web:1", "replicas: 9")]
    {
        let text =
            spoiled(&[("web:1", image), ("replicas: 3", replicas), ("seconds: 5", "seconds: 25")]);
        let report = report(without_budget(&text), &[Drain], 3);
        assert_eq!(causes(&report), ["no-budget"]);
        assert_eq!(report.findings[0].severity, Warning);
        assert_eq!(report.rows[0].verdict, "Too many pods stop at once in 1 of 3 runs");
    }
}

#[test]
fn the_worst_run_is_one_that_fails_if_any_does() {
    let report = report(include_str!("../../../examples/fragile.yaml"), &[Drain], 3);
    let finding = &report.findings[0];
    let marks: Vec<_> = report.rows[0].runs.iter().map(|it| it.mark.name()).collect();
    assert_eq!(finding.cause, "no-budget");
    assert_eq!(marks[2], "no-failure");
    assert_eq!(marks[finding.worst.seed as usize - 1], "down");
}

#[test]
fn a_budget_that_keeps_one_pod_is_enough_unless_a_majority_is_needed() {
    let text = spoiled(&[STATEFUL, ("maxUnavailable: 1", "minAvailable: 1")]);
    check(&text, &[Drain], &[]);
    let evidence =
        check(&text.replace("acme/web", "quay.io/coreos/etcd"), &[Drain], &[("no-budget", Error)]);
    assert_eq!(evidence, "The number of ready members fell from 3 to 1, and a majority is 2.");
    let namesake = report(&text.replace("acme/web", "acme/etcd"), &[Drain], 1);
    assert!(namesake.findings.is_empty() && namesake.guesses[0].contains("needs-majority: true"));
}

#[test]
fn rollouts_move_pods_into_one_zone_unless_each_version_is_spread_alone() {
    for (keys, expected) in [("", &["no-spread"][..]), ("pod-template-hash", &[])] {
        let spread = format!(
            "      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
        labelSelector: {{matchLabels: {{app: web}}}}
        matchLabelKeys: [{keys}]\n{CONTAINERS}"
        );
        let text = spoiled(&[("replicas: 3", "replicas: 2"), (CONTAINERS, &spread)]);
        let mut options = options(&[ZoneLoss], 3);
        options.zones = 2;
        options.rate = 1;
        options.proposes = false;
        let report = play(&text, options).report(Lang::En);
        assert_eq!(causes(&report), expected);
        assert!(report.findings.iter().all(|it| it.evidence.contains("earlier rollouts")));
    }
}

#[test]
fn the_outage_of_an_only_pod_is_one_finding() {
    let planned = [RollingUpdate, BrokenRelease, Drain];
    let recreate = (REPLICAS, "  strategy: {type: Recreate}\n");
    check(
        &spoiled(&[recreate, (PRE_STOP, ""), (PROBE, "")]),
        &planned,
        &[("single-replica", Info)],
    );
    let one = spoiled(&[(REPLICAS, "  strategy: {rollingUpdate: {maxUnavailable: 1}}\n")]);
    check(&one, &planned, &[("single-replica", Error)]);
    check(one.split("---").next().unwrap(), &planned, &[("single-replica", Info)]);
}

#[test]
fn a_probe_that_checks_nothing_is_one_finding() {
    let text = spoiled(&[("httpGet: {path: /ready, port: 8080}", "exec: {command: ['true']}")]);
    check(&text, &[RollingUpdate, BrokenRelease], &[("ready-too-early", Error)]);
}

#[test]
fn a_server_that_delays_its_own_shutdown_needs_no_hook() {
    for (time, expected) in [("15s", &[][..]), ("0s", &[("stops-early", Warning)])] {
        let flag = "--entryPoints.web.transport.lifeCycle.requestAcceptGraceTimeout";
        let args = format!("        args: [{flag}={time}]\n");
        let text = spoiled(&[("acme/web:1", "traefik:v3.3"), (PRE_STOP, &args)]);
        check(&text, &[RollingUpdate], expected);
    }
}

#[test]
fn a_pod_that_takes_over_an_address_is_not_blamed_for_the_last_one() {
    let on_host = format!("      hostNetwork: true\n{CONTAINERS}");
    let text = spoiled(&[
        ("Deployment", "DaemonSet"),
        (REPLICAS, ""),
        (PRE_STOP, ""),
        (CONTAINERS, &on_host),
    ]);
    assert_eq!(causes(&report(without_budget(&text), &[RollingUpdate], 2)), ["stops-early"]);
}

#[test]
fn a_server_that_sleeps_before_it_listens_lacks_only_a_probe() {
    let text = spoiled(&[(PROBE, "        command: [sh, -c, 'sleep 8; server']\n")]);
    assert_eq!(causes(&report(&text, &[RollingUpdate, Crash], 2)), ["no-readiness-probe"]);
}

#[test]
fn a_hook_cannot_sleep_in_a_distroless_image() {
    let text = spoiled(&[("{sleep: {seconds: 5}}", "{exec: {command: [sleep, '5']}}")]);
    check(&text, &[RollingUpdate], &[]);
    let distroless = text.replace("web:1", "web:1-distroless");
    check(&distroless, &[RollingUpdate], &[("prestop-fails", Warning)]);
}

#[test]
fn a_missing_probe_has_one_severity_with_any_tag() {
    for tag in 1..=5 {
        let text = spoiled(&[("web:1", &format!("shop:1.{tag}")), (PROBE, "")]);
        check(&text, &[RollingUpdate], &[("no-readiness-probe", Error)]);
    }
}

#[test]
fn a_reference_that_a_rename_or_a_change_of_kind_has_left_behind_is_found() {
    let renamed = spoiled(&[REQUESTS]) + &AUTOSCALER.replace("web", "storefront");
    check(&renamed, &[Crash], &[("idle-autoscaler", Error)]);
    let reads = format!("{PRE_STOP}        envFrom: [{{configMapRef: {{name: env}}}}]\n");
    let text = spoiled(&[(PRE_STOP, &reads)])
        + "---\napiVersion: v1\nkind: Secret\nmetadata: {name: env}\nstringData: {a: b}";
    check(&text, &[Crash], &[("near-miss", Error)]);
    check(&text.replace("From: [", "From: [{secretRef: {name: env}}, "), &[Crash], &[]);
}
