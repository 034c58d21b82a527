//! Each way to spoil a manifest gives its finding at its line, and a proposal that does as it says.
//! The expectations are model-labelled, from Kubernetes' rules.

use super::*;
use Disruption::*;
use orrery::stress::{Mark, RowState};

const CLAIM: &str = "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n";
const VOLUME: &str =
    "      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]\n      containers:\n";

/// Checks that `cause` is the one finding, at the line that has `at`. The proposal must add `adds`,
/// keep the comments, and a new test of the edited file must give the rows that it states.
#[track_caller]
fn check(text: &str, disruption: Disruption, cause: &str, at: &str, adds: Option<&str>) -> Report {
    let before = play(text, options(&[disruption], 2)).report(Lang::En);
    assert_eq!(causes(&before), [cause], "{:#?}", before.findings);
    let finding = &before.findings[0];
    let line = text.lines().nth(finding.line as usize - 1).unwrap();
    assert!(line.contains(at), "{line}");
    assert_eq!(finding.proposal.is_some(), adds.is_some(), "{finding:#?}");
    if let Some((proposal, adds)) = finding.proposal.as_ref().zip(adds) {
        let has = |sign| proposal.diff.iter().any(|it| it.sign == sign && it.text.contains(adds));
        assert!(has('+') || has('-'), "{:#?}", proposal.diff);
        assert_eq!(proposal.edited.matches('#').count(), text.matches('#').count());
        let after = report(&proposal.edited, &[disruption], 2);
        assert_eq!(after.rows[0].runs, proposal.rows[0].runs);
        assert!(proposal.runs == 0 && !causes(&after).contains(&cause), "{after:#?}");
    }
    before
}

fn with_strategy(strategy: &str) -> String {
    spoiled(&[(REPLICAS, &format!("{REPLICAS}  strategy: {strategy}\n"))])
}

fn with_pod_field(field: &str) -> String {
    spoiled(&[(CONTAINERS, &format!("      {field}\n{CONTAINERS}"))])
}

#[test]
fn a_sturdy_manifest_fails_only_where_any_would() {
    let report = report(STURDY, &Disruption::ALL, 2);
    let worst = report.rows.iter().map(|row| row.runs.iter().map(|it| it.mark).max().unwrap());
    assert_eq!(worst.map(Mark::symbol).collect::<String>(), "...uuu.");
    assert_eq!(report.rows[1].remark, "The rollout stalls; the old pods stay");
    let text = orrery::stress::text(&report, Lang::En, &|_| None);
    assert!(
        !text.to_lowercase().contains("safe") && text.lines().all(|it| it.len() <= 80),
        "{text}"
    );
}

#[test]
fn pods_that_stop_too_early_get_a_sleep_or_a_longer_one() {
    check(&spoiled(&[(PRE_STOP, "")]), RollingUpdate, "stops-early", "image:", Some("seconds: 5"));
    let on_host = with_pod_field("hostNetwork: true").replace(PRE_STOP, "");
    assert_eq!(causes(&report(&on_host, &[Drain], 1)), ["stops-early"]);
    let short = spoiled(&[("{sleep: {seconds: 5}}", "{exec: {command: [sh, -c, sleep 1]}}")]);
    check(&short, RollingUpdate, "stops-early", "lifecycle", Some("{sleep: {seconds: 5}}"));
    let cut = with_pod_field("terminationGracePeriodSeconds: 1")
        .replace("{sleep: {seconds: 5}}", "{exec: {command: [sleep, '5']}}");
    check(&cut, RollingUpdate, "stops-early", "lifecycle", Some("Seconds: 10"));
}

#[test]
fn a_missing_or_shallow_probe_lets_a_broken_release_through() {
    check(&spoiled(&[(PROBE, "")]), BrokenRelease, "no-readiness-probe", "image:", Some("httpGet"));
    let tcp = spoiled(&[("httpGet: {path: /ready, ", "tcpSocket: {")]);
    let report = check(&tcp, BrokenRelease, "shallow-probe", "readinessProbe", Some("httpGet"));
    assert_eq!(report.rows[0].verdict, "Down until rolled back in 2 of 2 runs");
}

#[test]
fn a_grpc_probe_stops_a_broken_release() {
    let grpc = spoiled(&[("httpGet: {path: /ready, ", "grpc: {")]);
    assert_eq!(report(&grpc, &[BrokenRelease], 1).rows[0].runs[0].mark, Mark::NoFailure);
}

#[test]
fn an_update_that_stops_every_pod_first_is_an_outage() {
    let recreate = with_strategy("{type: Recreate}");
    check(&recreate, RollingUpdate, "replaced-at-once", "strategy", Some("RollingUpdate"));
}

#[test]
fn an_update_without_room_for_a_further_pod_never_ends() {
    let quota =
        "---\napiVersion: v1\nkind: ResourceQuota\nmetadata: {name: q}\nspec: {hard: {pods: 3}}";
    let report = check(
        &format!("{STURDY}{quota}"),
        RollingUpdate,
        "rollout-stuck",
        "spec:",
        Some("maxSurge: 0"),
    );
    assert!(report.findings[0].evidence.contains("exceeded quota"));
}

#[test]
fn an_update_that_is_only_slow_is_no_finding() {
    let slow = spoiled(&[(REPLICAS, "  replicas: 3\n  minReadySeconds: 400\n")]);
    let report = report(&slow, &[RollingUpdate], 1);
    assert_eq!(
        (causes(&report), &*report.rows[0].remark),
        (vec![], "Still under way after 10 min in 1 run")
    );
}

#[test]
fn a_budget_must_allow_one_eviction_and_no_more() {
    let blocks = spoiled(&[("maxUnavailable: 1", "minAvailable: 100%")]);
    check(&blocks, Drain, "budget-blocks", "minAvailable", Some("maxUnavailable: 1"));
    let two = spoiled(&[("replicas: 3", "replicas: 2")]);
    let none = two.rsplit_once("---").unwrap().0;
    check(none, Drain, "no-budget", "name: web", Some("kind: PodDisruptionBudget"));
}

#[test]
fn one_replica_gets_a_second_unless_it_has_a_disk() {
    let one = spoiled(&[("replicas: 3", "replicas: 1")]);
    let report = check(
        &(one.clone() + STATELESS),
        NodeLoss,
        "single-replica",
        "replicas",
        Some("replicas: 2"),
    );
    assert!(report.rows[0].runs.iter().all(|it| it.outage.as_secs() > 340));
    let with_disk = one.replace(CONTAINERS, VOLUME) + CLAIM;
    let report = check(&with_disk, Crash, "single-replica", "replicas", None);
    assert!(report.findings[0].advice.contains("would not share its data"));
    assert_eq!(report.added.len(), 1, "only the driver: {:?}", report.added);
}

#[test]
fn pods_that_are_pinned_to_a_zone_go_down_with_it() {
    let pinned = with_pod_field("nodeSelector: {topology.kubernetes.io/zone: us-east-1a}");
    check(&pinned, ZoneLoss, "no-spread", "nodeSelector", Some("nodeSelector"));
}

#[test]
fn a_service_that_ignores_readiness_is_not_unavoidable() {
    let text = spoiled(&[(
        "  ports: [{port: 80",
        "  publishNotReadyAddresses: true\n  ports: [{port: 80",
    )]);
    check(&text, Crash, "unready-published", "publishNotReady", Some("publishNotReady"));
}

#[test]
fn a_spike_beyond_the_cpu_limit_gets_more_replicas() {
    let text = spoiled(&[
        (
            "      labels: {app: web}\n",
            "      labels: {app: web}\n      annotations: {orrery.sim/request-cpu: 12ms}\n",
        ),
        (PRE_STOP, &format!("{PRE_STOP}        resources: {{limits: {{cpu: 250m}}}}\n")),
    ]);
    let report = check(&text, Spike, "overload", "resources", Some("replicas: 6"));
    assert!(report.added[0].contains("request-cpu: 12ms"), "{:?}", report.added);
}

#[test]
fn a_workload_that_does_not_work_undisturbed_is_a_finding_with_its_cause() {
    let report = check(&spoiled(&[("acme/web:1", "ngnix")]), Crash, "never-up", "name: web", None);
    assert!(report.findings[0].evidence.contains("does not exist"));
    let port = spoiled(&[("targetPort: 8080", "targetPort: 9090")]);
    let report = check(&port, Crash, "never-serves", "targetPort", Some("targetPort: 8080"));
    assert!(report.findings[0].evidence.contains("nothing listens on 9090"));
    let probe = "        livenessProbe: {httpGet: {port: 8080}, periodSeconds: 3}\n";
    let impatient = spoiled(&[(PRE_STOP, &format!("{PRE_STOP}{probe}"))]);
    check(&impatient, Crash, "never-up", "name: web", Some("startupProbe"));
}

#[test]
fn a_short_startup_probe_gets_more_attempts() {
    let probe = "        startupProbe: {httpGet: {port: 8080}, periodSeconds: 3}\n";
    let impatient = spoiled(&[(PRE_STOP, &format!("{PRE_STOP}{probe}"))]);
    check(&impatient, Crash, "never-up", "name: web", Some("failureThreshold: 20"));
}

#[test]
fn a_workload_without_a_service_is_judged_by_its_ready_pods() {
    let text = spoiled(&[("replicas: 3", "replicas: 1"), (PROBE, "")]);
    let report = report(text.split("---").next().unwrap(), &[BrokenRelease, Crash, Spike], 3);
    let states: Vec<RowState> = report.rows.iter().map(|it| it.state).collect();
    assert_eq!(states, [RowState::NotTested, RowState::Tested, RowState::NotTested]);
    assert!(report.rows[1].runs.iter().all(|it| it.mark == Mark::Down));
    assert!(report.not_covered[0].contains("has no Service"));
}

#[test]
fn failures_at_the_pods_of_another_workload_are_not_blamed_on_this_one() {
    let canary = spoiled(&[(PRE_STOP, ""), ("{name: web}", "{name: canary}")]);
    let canary =
        canary.split("---").next().unwrap().replace("{app: web}", "{app: web, track: canary}");
    let report = report(&format!("{STURDY}---\n{canary}"), &[Drain], 1);
    assert_eq!(causes(&report), ["stops-early"]);
    assert_eq!(report.workloads[report.findings[0].worst.workload], "canary");
    assert_eq!(report.rows[0].remark, "The failure is another workload's");

    // The quota makes both run together.
    let blocked =
        spoiled(&[("maxUnavailable: 1", "maxUnavailable: 0"), ("replicas: 3", "replicas: 6")])
            .replace("web", "cart");
    let quota =
        "apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: q}\nspec: {hard: {pods: 11}}";
    let both = super::report(&format!("{STURDY}---\n{blocked}---\n{quota}"), &[Drain], 1);
    assert_eq!(causes(&both), ["budget-blocks"]);
}

#[test]
fn a_class_that_loses_its_zones_is_listed_beside_the_result() {
    let class = "---\napiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: gp3}
provisioner: ebs.csi.aws.com
allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [a]}]}]\n";
    let text = format!("{STURDY}{CLAIM}{class}");
    let test = StressTest::new(vec![Source::new("web.yaml", text)], options(&[Crash], 1)).unwrap();
    let notes = test.report(Lang::En).not_covered;
    assert!(notes.iter().any(|it| it.contains("without `allowedTopologies`")), "{notes:?}");
}

#[test]
fn an_error_names_a_long_argument_in_full() {
    let name = "w".repeat(250);
    let mut options = options(&[Crash], 1);
    options.workloads = vec![name.clone()];
    let error = StressTest::new(vec![Source::new("web.yaml", STURDY)], options).err().unwrap();
    assert_eq!(error.to_string(), format!("The input has no workload `{name}`. It has: web."));
}

const TYPO: (&str, &str) = ("selector: {app: web}", "selector: {app: wbe}");

#[test]
fn a_service_that_selects_no_pod_is_a_finding_with_a_correction() {
    let found = check(&spoiled(&[TYPO]), Crash, "selects-no-pod", "app: wbe", Some("app: web"));
    assert_eq!(found.open_findings(), 1);
    let evidence = "Service web: No pod matches the selector `app=wbe`. The pods of Deployment `web` \
        have `app=web`.";
    assert_eq!(found.findings[0].evidence, evidence);
    let elsewhere = spoiled(&[("Service\nmetadata: {", "Service\nmetadata: {namespace: shop, ")]);
    let found = report(&elsewhere, &[Crash], 1);
    assert_eq!(causes(&found), ["selects-no-pod"]);
    assert!(found.findings[0].evidence.contains("`-n shop`"), "{found:#?}");
}

#[test]
fn a_service_without_pods_switches_off_no_test() {
    let single = spoiled(&[TYPO, ("replicas: 3", "replicas: 1")]);
    let found = report(&single, &[Crash], 1);
    assert_eq!(causes(&found), ["selects-no-pod", "single-replica"]);

    let mut options = options(&[Crash], 1);
    options.workloads = vec!["cart".to_owned()];
    let text = format!("{}---\n{single}", STURDY.replace("web", "cart"));
    let found = play(&text, options).report(Lang::En);
    assert!(found.findings.is_empty() && found.rows[0].state == RowState::Tested);
    assert!(found.not_covered.iter().any(|it| it.contains("`app=wbe`")), "{found:#?}");
}

/// Returns the sturdy manifest with another probe, and one port for its Service and its container.
fn on_port(port: &str, probe: &str) -> String {
    spoiled(&[(PROBE, probe), ("port: 80,", "port: 8080,")]).replace("8080", port)
}

const TCP_PROBE: &str = "        readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}\n";

#[test]
fn a_database_gets_a_tcp_probe_and_is_not_blamed_for_it() {
    check(&on_port("5432", ""), RollingUpdate, "no-readiness-probe", "image:", Some("tcpSocket"));
    let report = report(&on_port("5432", TCP_PROBE), &[BrokenRelease], 1);
    assert!(report.findings.is_empty() && report.rows[0].state == RowState::NotTested);
}

#[test]
fn an_unknown_port_gets_an_http_probe_only_if_another_probe_shows_that_it_works() {
    let text = on_port("7000", TCP_PROBE);
    let report = check(&text, BrokenRelease, "shallow-probe", "readinessProbe", None);
    assert!(report.findings[0].advice.contains("appProtocol: http"));
    let liveness =
        "        livenessProbe: {httpGet: {path: /up, port: 8080}, initialDelaySeconds: 900}\n";
    check(&on_port("7000", liveness), RollingUpdate, "no-readiness-probe", "image:", Some("/up"));
}
