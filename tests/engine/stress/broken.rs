//! Broken and fragile findings, and those that several environments share.

use super::command::{QUICK, check, directory, json};
use super::since::{CHART, ONE, quick, template};
use super::*;

#[test]
fn a_report_leads_with_what_is_broken_and_folds_the_rest() {
    let cart = STURDY.replace("web", "cart").replace("targetPort: 8080", "targetPort: 81");
    let dir = directory("broken", &[("a.yaml", &spoiled(&[ONE])), ("b.yaml", &cart)]);
    let (code, text) = check(&dir, &format!("--fail-on broken {QUICK}"), "");
    let parts =
        ["1 broken", "\nBroken\n", "[never-serves:", "\nFragile", "  web       replicas > 1\n"];
    assert!(code == 1 && parts.map(|it| text.find(it).expect(&text)).is_sorted());
    assert!(!text.contains("[single-replica"));
    assert!(check(&dir, &format!("-v {QUICK}"), "").1.contains("[single-replica"));
    assert!(
        check(&dir, &format!("-o markdown {QUICK}"), "").1.contains("| web | `replicas > 1` |")
    );
    for (level, code) in [("broken", 0), ("error", 1)] {
        let args = format!("a.yaml --only drain --seeds 1 --no-proposals --fail-on {level}");
        assert_eq!(check(&dir, &args, "").0, code);
    }
}

#[test]
fn a_base_is_reported_and_fixed_once() {
    let files = [
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("base/web.yaml", &spoiled(&[(PRE_STOP, "")])),
        ("eu/kustomization.yaml", "resources: [../base]\nnamespace: eu\n"),
        ("us/kustomization.yaml", "resources: [../base]\nnamespace: us\n"),
    ];
    let dir = directory("one-base", &files);
    let args = "-o json --only rolling-update --seeds 1";
    let (_, report) = json(&dir, args);
    let [finding] = report.at("findings").items() else { panic!("{}", report.to_json()) };
    assert_eq!(finding.at("environments").to_json(), r#"["eu","us"]"#);
    assert_eq!(finding.at("proposal").at("file").text(), "base/web.yaml");
    assert_eq!(json(&dir, &format!("{args} --accept {}", finding.at("name").text())).0, 0);
}

#[test]
fn a_second_replica_is_advice_unless_the_program_allows_it() {
    let files = [
        ("Chart.yaml", CHART),
        ("values.yaml", "replicas: 1\n"),
        ("templates/web.yaml", &template()),
    ];
    let (_, chart) = json(&directory("second-replica", &files), "-o json --only crash --seeds 1");
    let finding = &chart.at("findings").items()[0];
    assert!(
        finding.at("proposal").is_null() && finding.at("advice").text().contains("`replicas=2`")
    );
    let nginx = spoiled(&[ONE, ("acme/web:1", "nginx"), ("/ready", "/")]).replace("8080", "80");
    let report = play(&nginx, options(&[Disruption::Crash], 1)).report(Lang::En);
    assert!(report.findings[0].proposal.is_some());
}

#[test]
fn a_policy_without_a_default_deny_is_a_warning() {
    let policy = "---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: metrics}\n\
        spec: {podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 9100}]}]}\n";
    let text = STURDY.to_owned() + policy;
    let finding = &report(&text, &[Disruption::Crash], 1).findings[0];
    assert!(!finding.is_broken && finding.evidence.contains("Policies add up"));
    assert!(since::compare(STURDY, &text, Disruption::Crash, 1).is_broken());
}

#[test]
fn an_object_of_another_unit_is_no_near_miss() {
    let needs = format!("{PRE_STOP}        envFrom: [{{configMapRef: {{name: settings}}}}]\n");
    let map = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n";
    let index = "resources: [all.yaml]\nnamespace: shop\n";
    let files = [
        ("web/kustomization.yaml", index),
        (
            "web/all.yaml",
            &(spoiled(&[(PRE_STOP, &needs)]) + &map.replace("settings", "web-settings")),
        ),
        ("shared/kustomization.yaml", index),
        ("shared/all.yaml", map),
    ];
    let dir = directory("other-unit", &files);
    assert_eq!([quick(&dir, ".").0, quick(&dir, "web").0], [0, 1]);
}
