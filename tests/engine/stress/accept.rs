//! Accepted findings: their names, patterns and annotations, and those that match nothing.

use super::*;
use orrery::stress::{Acceptance, with_acceptance};
use orrery_load::{Repository, Unit};
use orrery_scenario::user_file::diagnose_annotations;
use orrery_stress::Suite;

/// Returns a Deployment with one replica, and with these fields in its metadata.
fn single(metadata: &str) -> String {
    format!(
        "---
apiVersion: apps/v1
kind: Deployment # ours
metadata: {{{metadata}}}
spec:
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec: {{containers: [{{name: web, image: acme/web}}]}}
"
    )
}

fn accepting(findings: &[&str]) -> Options {
    let mut options = options(&[Disruption::NodeLoss], 1);
    options.proposes = false;
    for finding in findings {
        let mut acceptance = Acceptance::default();
        acceptance.finding = (*finding).to_owned();
        options.acceptances.push(acceptance);
    }
    options
}

fn run(text: &str, accepted: &[&str]) -> Report {
    play(text, accepting(accepted)).report(Lang::En)
}

fn open(report: &Report) -> Vec<&str> {
    report.findings.iter().filter(|it| !it.is_accepted).map(|it| it.name.as_str()).collect()
}

const DEFAULT: &str = "single-replica:default/web";
const BLUE: &str = "single-replica:blue/web";

fn namesakes() -> String {
    single("name: web") + &single("name: web, namespace: blue")
}

#[test]
fn a_name_survives_another_namespace_and_accepts_only_its_own_finding() {
    assert_eq!(open(&run(&single("name: web"), &[])), [DEFAULT]);
    for (pattern, left) in [
        (DEFAULT, &[BLUE][..]),
        ("*:blue/*", &[DEFAULT]),
        ("single-*:d*/web", &[BLUE]),
        ("single-replica:w*", &[]),
    ] {
        let report = run(&namesakes(), &[pattern]);
        assert_eq!(open(&report), left, "{pattern}");
        assert_eq!(report.unused_acceptances, [""; 0], "{pattern}");
    }
}

#[test]
fn a_written_annotation_accepts_its_finding_with_the_reason() {
    const REASON: &str = "It's a \"cache\": #1, {한글}\nand more";
    for (name, other) in [(DEFAULT, BLUE), (BLUE, DEFAULT)] {
        let text = with_acceptance(&namesakes(), name, REASON).unwrap();
        assert_eq!(text.matches("# ours").count(), 2);
        assert_eq!(diagnose_annotations(&text), []);
        let report = run(&text, &[]);
        assert_eq!(open(&report), [other]);
        assert_eq!(report.findings[1].reason, REASON);
    }
    let text = with_acceptance(&spoiled(&[("replicas: 3", "replicas: 1")]), DEFAULT, "").unwrap();
    assert_eq!(run(&text, &[]).open_findings(), 0);
    assert_eq!(with_acceptance(&single("name: web, namespace: red"), BLUE, ""), None);
}

#[test]
fn an_acceptance_that_matches_nothing_is_reported() {
    let text = single("name: web, annotations: {orrery.sim/accept.singel-replica: a}")
        + "---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  annotations:\n    \
           orrery.sim/accept.single-replica: a\n";
    let report = run(&text, &["no-budget:web", "single-replica:wbe"]);
    assert_eq!(open(&report), [DEFAULT]);
    assert_eq!(
        report.unused_acceptances,
        [
            "`no-budget:web` is accepted, but these runs have no such finding.",
            "`single-replica:wbe` is accepted, but Orrery found no such workload in the input.",
            "web.yaml:4: No finding is called `singel-replica`.",
            "web.yaml:16: `orrery.sim/accept.single-replica` accepts nothing on ConfigMap web. Put \
             it on the workload that the finding names.",
        ]
    );
    let dangling = spoiled(&[("  selector: {app: web}", "  selector: {app: wbe}")]);
    assert_eq!(run(&dangling, &["selects-no-pod"]).unused_acceptances, [""; 0]);
}

#[test]
fn an_acceptance_may_be_for_another_unit_or_an_excluded_workload() {
    let unit = |name: &str, metadata: &str| Unit {
        name: name.to_owned(),
        sources: vec![Source::new(name, single(metadata))],
        ..Unit::default()
    };
    let units = vec![
        unit("a", "name: web, namespace: blue"),
        unit("b", "name: web"),
        unit("c", "name: web"),
        unit("d", "name: cart"),
    ];
    let mut options = accepting(&["*:*@c", "no-budget:cart", "no-budget:web"]);
    options.excluded = vec!["cart".to_owned()];
    let suite = Suite::new(Repository { units, ..Repository::default() }, options).unwrap();
    let report = suite.run(Lang::En.internal(), &mut orrery_stress::StressTest::finish).unwrap();
    assert_eq!(open(&report), [BLUE, "single-replica:default/web@b"]);
    let unused = "`no-budget:web` is accepted, but these runs have no such finding.";
    assert_eq!(report.unused_acceptances, [unused]);
}
