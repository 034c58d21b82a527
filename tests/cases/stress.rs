//! Runs `orrery check` on the cases in `tests/recordings/stress`, and asserts their causes.
//!
//! A case's comments hold further expectations. All are model-labelled, except for `# real:`.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use libtest_mimic::Trial;
use orrery::api::Value;
use orrery_testkit::{checkout, json};

use crate::trials::test;

/// Each line is `CASE SEEDS DISRUPTIONS CAUSE...`, with exactly the causes that those runs find.
/// The disruptions that a case's comments name run too. Three seeds cover both ends of each range,
/// each behavior at SIGTERM, and the harsher drains and outages.
const INCIDENTS: &str = "\
budget-blocks-a.yaml 1 drain budget-blocks
disk-and-surge-a.yaml 1 rolling-update rollout-stuck
early-liveness-a.yaml 1 crash never-up
fine-ingress.yaml 3 all
fine-job.yaml 3 all
fine-outside-secret.yaml 3 all
fine-policy-a.yaml 3 all
fine-quorum.yaml 3 all
fine-sidecar-a.yaml 3 all
fine-spread.yaml 3 all
idle-hpa-a.yaml 1 crash idle-autoscaler
ingress-backend-a.yaml 1 crash broken-route
job-behind-service-a.yaml 1 rolling-update job-behind-service
misnamed-reference-a.yaml 1 crash near-miss
missing-key-a.yaml 1 crash never-up
no-prestop-a.yaml 1 rolling-update stops-early
no-prestop-c.yaml 1 rolling-update stops-early
no-prestop-not-root-a.yaml 1 rolling-update stops-early
no-probe-a.yaml 1 rolling-update no-readiness-probe
one-node-a.yaml 1 node-loss no-spread
one-replica-a.yaml 1 rolling-update single-replica
other-port-a.yaml 1 crash never-serves
policy-blocks-call-a.yaml 1 crash policy-blocks
policy-shuts-out-a.yaml 1 crash policy-blocks
prestop-without-shell-a.yaml 1 rolling-update prestop-fails
quorum-a.yaml 1 drain no-budget
recreated-by-tool-a.yaml 1 rolling-update recreated-by-tool
replicas-under-hpa-a.yaml 1 rolling-update replicas-reset
route-backend-a.yaml 1 crash broken-route
selects-nothing-a.yaml 1 crash selects-no-pod
selects-too-much-a.yaml 1 crash selects-other-pods
sidecar-stops-first-a.yaml 1 rolling-update sidecar-stops-first
skew-after-rollout-a.yaml 3 zone-loss no-spread
target-port-a.yaml 1 crash never-serves
wrong-address-a.yaml 1 crash wrong-address";

/// Most of these differ only in how they are read or started, which one seed shows.
const INPUTS: &str = "\
argo-rollout-a.yaml 1 drain single-replica
broken-route-a.yaml 1 crash selects-no-pod
capabilities-a 1 all
component-a 1 all
disk-rollout-a.yaml 1 rolling-update rollout-stuck
environments-a 1 drain single-replica
first-port-a.yaml 1 crash never-serves
helm-crypto-a 1 all
helm-number-a 1 all
helm-regex-a 1 all
hook-files-a.yaml 1 all
image-placeholder-a.yaml 1 all
image-tag-a.yaml 3 drain no-budget
keda-a.yaml 3 all
kernel-files-a.yaml 1 all
large-pod-a.yaml 3 all
metrics-port-a.yaml 1 all
no-root-page-a.yaml 1 rolling-update stops-early
not-http-a.yaml 1 all
not-simulated-a.yaml 1 all
one-outage-a.yaml 3 all single-replica
other-yaml-a 1 all
outside-dependency-a.yaml 1 all
shutdown-flag-a.yaml 3 all
singleton-a.yaml 1 all single-replica
system-name-a.yaml 1 all
unreadable-part-a 1 drain single-replica
values-a 1 drain single-replica
wrong-cause-a.yaml 3 all stops-early
wrong-file-a 1 drain single-replica";

/// Each of these has two versions. The rows of the change run besides the named disruptions.
const CHANGES: &str = "\
broken-config-a 1 crash breaks-later
data-lost-a 1 crash data-lost
fine-hashed-config 2 all
fine-image 2 all
fine-policy-added 2 all
fine-scale 2 all
immutable-field-a 1 crash apply-refused
immutable-selector-a 1 crash apply-refused
masked-change-a 1 crash single-replica
policy-added-a 1 crash policy-blocks
port-a 1 crash port-moved
pruned-but-used-a 1 crash breaks-later
renamed-workload-a 1 crash workload-replaced
replicas-removed-a 1 crash pods-lost
service-moved-a 1 crash address-removed
service-selector-a 1 crash selector-changed";

/// In each of these, a word or an unrelated object could mislead a guess.
const GUESSES: &str = "\
foreign-service-a.yaml 1 all
leader-label-a.yaml 1 rolling-update stops-early
name-hides-stuck-job.yaml 1 rolling-update job-stuck
name-hides-wrong-port.yaml 1 crash never-serves
value-hides-wrong-kind.yaml 1 crash near-miss";

/// What a team's repository has, and a single manifest does not.
const GATE: &str = "\
below-chart-a 1 crash selects-no-pod
custom-route-a 1 crash broken-route
egress-secret-a 1 crash policy-blocks
generated-secret-a 1 crash rollout-stuck
gitops-namespace-a 1 all
invalid-object-a.yaml 1 crash apply-refused
known-image-a.yaml 1 all no-readiness-probe
late-script-a.yaml 1 all
local-disk-a.yaml 1 drain single-replica
one-field-a 1 rolling-update stops-early
only-port-moves-a 1 crash rollout-stuck
second-server-a.yaml 4 rolling-update stops-early
secret-generator-a 1 rolling-update stops-early";

/// The only case of which a part cannot be tested.
const INCOMPLETE: &str = "unreadable-part-a";

pub(crate) fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    let kinds = [
        ("incidents", INCIDENTS),
        ("inputs", INPUTS),
        ("changes", CHANGES),
        ("guesses", GUESSES),
        ("gate", GATE),
    ];
    for (kind, table) in kinds {
        for entry in fs::read_dir(folder(kind)).unwrap() {
            let case = entry.unwrap().file_name().into_string().unwrap();
            let name = format!("stress::{kind}/{case}");
            trials.push(test(&name, move || check(kind, &case, table)));
        }
    }
    trials
}

fn folder(kind: &str) -> PathBuf {
    checkout().join("tests/recordings/stress").join(kind)
}

/// Returns the text after `# KEY:`, which is empty without such a line.
fn comment<'a>(header: &'a str, key: &str) -> &'a str {
    let start = format!("# {key}:");
    header.lines().find_map(|it| it.strip_prefix(start.as_str())).unwrap_or_default().trim()
}

fn check(kind: &str, case: &str, table: &str) {
    let line = table.lines().find(|it| it.split(' ').next() == Some(case));
    let mut columns = line.expect("the table has a line for each case").split(' ').skip(1);
    let seeds = columns.next().unwrap();
    let disruptions = columns.next().unwrap();
    let expected: BTreeSet<&str> = columns.collect();
    let is_change = folder(kind).join(case).join("after.yaml").exists();
    let input = if is_change { format!("{case}/after.yaml") } else { case.to_owned() };
    let path = folder(kind).join(&input);
    let header = if path.is_dir() { path.join("EXPECT") } else { path };
    let header = fs::read_to_string(header).unwrap();

    let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
    command.args(["check", &input, "-o", "json", "--seeds", seeds]).current_dir(folder(kind));
    if is_change {
        command.arg("--from").arg(format!("{case}/before.yaml"));
    }
    if disruptions != "all" {
        let lists = [disruptions, comment(&header, "finds"), comment(&header, "clean")];
        let only: Vec<&str> = lists.into_iter().flat_map(str::split_whitespace).collect();
        command.arg("--only").arg(only.join(","));
    }
    if !header.contains("# proposes") {
        command.arg("--no-proposals");
    }
    let output = command.output().unwrap();
    assert!(!output.stdout.is_empty(), "{}", String::from_utf8_lossy(&output.stderr));
    let report = json(&String::from_utf8_lossy(&output.stdout));

    let findings = report.at("findings").items();
    let causes: BTreeSet<&str> = findings.iter().map(|it| it.at("cause").text()).collect();
    assert_eq!(causes, expected);
    let untested = report.at("notTested");
    assert_eq!(untested.items().len(), usize::from(case == INCOMPLETE), "{}", untested.to_json());
    assert_eq!(output.status.code(), Some(i32::from(!findings.is_empty())));
    check_comments(&header, findings);
}

fn check_comments(header: &str, findings: &[Value]) {
    assert_ne!(comment(header, "expect"), if findings.is_empty() { "finding" } else { "clean" });
    let failed = findings.iter().flat_map(|it| it.at("disruptions").items());
    let failed: Vec<&str> = failed.map(Value::text).collect();
    for name in comment(header, "finds").split_whitespace() {
        assert!(failed.contains(&name), "{name} has no finding");
    }
    for name in comment(header, "clean").split_whitespace() {
        assert!(!failed.contains(&name), "{name} has a finding");
    }
    let mut advice = String::new();
    for finding in findings {
        let file = finding.at("file").text();
        assert!(file.ends_with(comment(header, "file")), "{file}");
        advice.push_str(&finding.at("proposal").to_json());
        advice.push_str(finding.at("advice").text());
    }
    assert!(comment(header, "proposes").split('|').any(|it| advice.contains(it)), "{advice}");
    for harmful in comment(header, "proposes-not").split_terminator('|') {
        assert!(!advice.contains(harmful), "{advice}");
    }
}
