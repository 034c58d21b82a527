//! Proposals do no harm, and go where the user can make them: into values, a patch or the file.

use super::*;
use Disruption::*;
use orrery::stress::{Finding, render_chart, render_kustomization};

fn finding(sources: Vec<Source>, disruption: Disruption, cause: &str) -> Finding {
    let mut test = StressTest::new(sources, options(&[disruption], 2)).unwrap();
    test.finish();
    let report = test.report(Lang::En);
    let found = report.findings.iter().find(|it| it.cause == cause);
    found.unwrap_or_else(|| panic!("{:?}", causes(&report))).clone()
}

fn plain(text: &str) -> Vec<Source> {
    vec![Source::new("web.yaml", text)]
}

fn stateless(mut sources: Vec<Source>) -> Vec<Source> {
    sources.push(Source::new("images.yaml", STATELESS));
    sources
}

fn files(files: &[(&str, &str)]) -> Vec<Source> {
    files.iter().map(|(name, text)| Source::new(*name, *text)).collect()
}

fn chart(template: &str, values: &str, flags: &[&str]) -> Vec<Source> {
    let files = files(&[
        ("web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"),
        ("web/templates/web.yaml", template),
        ("web/values.yaml", values),
    ]);
    render_chart(&files, "web", "web", flags).unwrap()
}

/// Renders an overlay that has `fields`, and a patch file that sets the image.
fn overlay(base: &str, fields: &str) -> Vec<Source> {
    let image = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}
spec: {template: {spec: {containers: [{name: web, image: 'acme/web:2'}]}}}\n";
    let files = files(&[
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("base/web.yaml", base),
        ("prod/image.yaml", image),
        ("prod/kustomization.yaml", &format!("resources: [../base]\nnamePrefix: prod-\n{fields}")),
    ]);
    vec![render_kustomization(&files, "prod").unwrap()]
}

fn place(finding: &Finding) -> String {
    assert!(!finding.is_rendered);
    format!("{}:{}", finding.file, finding.line)
}

#[test]
fn what_must_run_once_gets_a_condition_and_no_second_replica() {
    let text = spoiled(&[(REPLICAS, "  strategy: {type: Recreate}\n")]);
    let found = finding(plain(&text), Crash, "single-replica");
    assert!(found.proposal.is_none() && found.advice.contains("Only if two copies"), "{found:#?}");
}

#[test]
fn a_rollout_that_waits_for_its_disk_gets_recreate_and_its_cost() {
    let volume = "      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]\n";
    let text = spoiled(&[(REPLICAS, ""), (CONTAINERS, &[volume, CONTAINERS].concat())])
        + "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}
spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}\n";
    let proposal = finding(plain(&text), RollingUpdate, "rollout-stuck").proposal.unwrap();
    assert!(proposal.edited.contains("type: Recreate") && proposal.cost.contains("is down"));
    assert!(proposal.cost.contains(r#""rollingUpdate":null}}}'`"#), "{}", proposal.cost);
}

#[test]
fn a_chart_gets_the_value_that_renders_the_change() {
    let template = spoiled(&[("replicas: 3", "replicas: {{ .Values.web.pods }}")]);
    let values = "replicaCount: 1\nweb:\n  login: hunter2\n  pods: 1 # few\n";
    let found = finding(
        stateless(chart(&template, values, &["--set=web.pods=1"])),
        Crash,
        "single-replica",
    );
    assert_eq!(place(&found), "web/templates/web.yaml:6");
    let proposal = found.proposal.unwrap();
    assert!(proposal.summary.contains("set `web.pods=2`. Change your `--set`"), "{proposal:#?}");
    assert_eq!((&*proposal.file, proposal.line), ("web/values.yaml", 4));
    assert_eq!(proposal.edited, values.replace("pods: 1", "pods: 2"));
    assert!(proposal.diff.iter().all(|it| !it.text.contains("hunter2")));
}

#[test]
fn a_chart_that_refuses_a_second_replica_or_would_copy_its_database_gets_none() {
    let web = spoiled(&[("replicas: 3", "replicas: {{ .Values.replicas }}")]);
    let refusal = "{{ if gt (int .Values.replicas) 1 }}{{ fail \"once\" }}{{ end }}";
    for rest in [refusal.to_owned(), format!("---\n{}", web.replace("web", "db"))] {
        let sources = chart(&format!("{web}{rest}"), "replicas: 1\n", &[]);
        let found = finding(sources, Crash, "single-replica");
        assert!(found.proposal.is_none() && found.advice.contains("no value"), "{found:#?}");
    }
}

#[test]
fn a_hook_goes_into_the_values_or_else_into_the_template() {
    let hook = "        {{- with .Values.hooks }}\n        lifecycle: {{ toJson . }}
        {{- end }}\n";
    for (lines, expected) in [(hook, "set `hooks`"), ("", "Edit `web/templates/web.yaml`")] {
        let sources = chart(&spoiled(&[(PRE_STOP, lines)]), "hooks: {}\n", &[]);
        let summary = finding(sources, RollingUpdate, "stops-early").proposal.unwrap().summary;
        assert!(summary.contains(expected), "{summary}");
    }
}

#[test]
fn a_budget_is_switched_on_in_a_chart_and_is_a_new_file_in_an_overlay() {
    let two = spoiled(&[("replicas: 3", "replicas: 2")]);
    let (rest, budget) = two.rsplit_once("---").unwrap();
    let template = [rest, "{{ if .Values.pdb.create }}\n---", budget, "{{ end }}"].concat();
    let found = finding(chart(&template, "pdb: {create: false}\n", &[]), Drain, "no-budget");
    assert_eq!(found.proposal.unwrap().edited, "pdb: {create: true}\n");
    let proposal = finding(overlay(rest, ""), Drain, "no-budget").proposal.unwrap();
    assert_eq!(proposal.file, "prod/web-pdb.yaml");
}

#[test]
fn a_missing_field_is_placed_in_the_base_and_added_by_a_patch() {
    let sources = overlay(&spoiled(&[(PROBE, "")]), "patches:\n- path: image.yaml\n");
    let found = finding(sources, RollingUpdate, "no-readiness-probe");
    assert_eq!(place(&found), "base/web.yaml:15");
    let proposal = found.proposal.unwrap();
    assert_eq!(proposal.file, "prod/kustomization.yaml");
    let fields = proposal.edited.split_once("prod-\n").unwrap().1;
    assert!(overlay(&spoiled(&[(PROBE, "")]), fields)[0].text.contains("readinessProbe"));
}

#[test]
fn a_value_that_an_overlay_replaces_is_placed_and_changed_there() {
    let patch = "patches:\n- target: {kind: Deployment}\n  patch: |
    - {op: replace, path: /spec/replicas, value: 1}\n";
    for (fields, line, added) in
        [("replicas:\n- {name: web, count: 1}\n", 4, "count: 2"), (patch, 6, "replicas: 2")]
    {
        let found = finding(stateless(overlay(STURDY, fields)), Crash, "single-replica");
        assert_eq!(place(&found), format!("prod/kustomization.yaml:{line}"));
        assert!(found.proposal.unwrap().edited.contains(added));
    }
}

#[test]
fn a_near_match_is_corrected_and_checked_again() {
    let text = STURDY.to_owned()
        + "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}
spec: {defaultBackend: {service: {name: web-svc, port: {number: 80}}}}\n";
    let proposal = finding(plain(&text), Crash, "broken-route").proposal.unwrap();
    assert_eq!(proposal.edited, text.replace("web-svc", "web"));
    assert!(proposal.effect.contains("before any disruption"), "{}", proposal.effect);
}

#[test]
fn the_most_severe_finding_gets_its_proposal_first() {
    let web = spoiled(&[("replicas: 3", "replicas: 1")]);
    let text = format!("{}---\n{web}", web.replace("web", "worker"));
    let mut test = StressTest::new(stateless(plain(&text)), options(&[Crash], 1)).unwrap();
    while test.report(Lang::En).findings.iter().all(|it| it.proposal.is_none()) {
        assert!(!test.advance(1, &|count, job| (0..count).for_each(job)).is_finished);
    }
    let first = test.report(Lang::En).findings.remove(0);
    assert_eq!(first.worst.workload, 1);
    assert!(first.proposal.unwrap().summary.starts_with("First check that the app keeps no data"));
    assert!(!first.evidence.contains("synced"), "{}", first.evidence);
}

#[test]
fn an_api_or_a_proxy_gets_no_probe_of_a_guessed_path() {
    for image in ["acme/orders-api", "acme/edge-proxy"] {
        let text = spoiled(&[(PROBE, ""), ("acme/web", image)]);
        let proposal = finding(plain(&text), Crash, "no-readiness-probe").proposal.unwrap();
        assert!(proposal.edited.contains("tcpSocket") && !proposal.edited.contains("httpGet"));
    }
}

#[test]
fn nothing_is_proposed_that_keeps_two_pods_on_one_disk() {
    let fields = "      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
      nodeSelector: {kubernetes.io/hostname: node-1}\n";
    let text =
        spoiled(&[(REPLICAS, ""), (PROBE, ""), (CONTAINERS, &[fields, CONTAINERS].concat())]);
    let found = finding(plain(&text), Crash, "single-replica");
    assert!(found.proposal.is_none() && found.advice.contains("keep data"), "{found:#?}");
    let claim = "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n";
    let found = finding(plain(&(text + claim)), RollingUpdate, "no-readiness-probe");
    assert!(found.proposal.is_none() && found.advice.contains("`Recreate` first"), "{found:#?}");
}
