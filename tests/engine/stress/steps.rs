//! The changed line that a finding names, and the steps that make a change safe.

use super::entry::INGRESS;
use super::transition::{CALLER, CLAIM, MOVED, VOLUME};
use super::*;
use orrery::stress::{Finding, render_chart, render_kustomization};

const POD_LABELS: &str = "      labels: {app: web}";
const SELECTOR: &str = "selector: {app: web}";

fn plain(text: &str) -> Vec<Source> {
    vec![Source::new("web.yaml", text)]
}

fn change(old: Vec<Source>, new: Vec<Source>, proposes: bool) -> Report {
    let mut options = options(&[], 1);
    options.proposes = proposes;
    let mut test = StressTest::of_change(old, new, options).unwrap();
    test.finish();
    test.report(Lang::En)
}

fn finding(old: &str, new: &str, cause: &str) -> Finding {
    let mut report = change(plain(old), plain(new), true);
    assert_eq!(causes(&report), [cause]);
    report.findings.remove(0)
}

fn texts(finding: &Finding) -> Vec<&str> {
    let proposal = finding.proposal.as_ref().unwrap_or_else(|| panic!("{finding:#?}"));
    proposal.steps.iter().map(|it| it.files[0].text.as_str()).collect()
}

/// Returns the text of each step, after testing it as a change of its own.
fn followed<'a>(mut old: &'a str, finding: &'a Finding) -> Vec<&'a str> {
    for new in texts(finding) {
        assert_eq!(causes(&change(plain(old), plain(new), false)), [""; 0], "{new}");
        old = new;
    }
    texts(finding)
}

#[test]
fn a_moved_port_gets_a_name_in_the_old_version_first() {
    let found = finding(STURDY, &STURDY.replace("8080", "9090"), "port-moved");
    let changed = "`spec.ports[0].targetPort` of Service web changes from `8080` to `9090`.";
    assert_eq!((found.line, &*found.changed), (27, changed));
    let named = spoiled(&[("{containerPort", "{name: app, containerPort")]);
    let moved = named.replace("8080", "9090");
    let last = moved.replace("targetPort: 9090", "targetPort: app");
    assert_eq!(followed(STURDY, &found), [&named, &last]);
    assert_eq!(texts(&finding(&named, &moved, "port-moved")), [&last]);
}

#[test]
fn pods_get_a_label_before_the_selector_asks_for_it() {
    let labelled = spoiled(&[(POD_LABELS, "      labels: {app: web, tier: a}")]);
    let new = labelled.replace(SELECTOR, "selector: {app: web, tier: a}");
    let found = finding(STURDY, &new, "selector-changed");
    assert_eq!(found.line, 26);
    assert_eq!(followed(STURDY, &found), [&labelled, &new]);
    let [widened, last] = [&labelled, &new].map(|it| it.replace("tier: a", "tier: b"));
    assert_eq!(texts(&finding(&new, &last, "selector-changed")), [&widened, &last]);
}

#[test]
fn a_renamed_workload_runs_beside_the_old_one_first() {
    let new = spoiled(&[("{name: web}", "{name: api}")]).replace("app: web", "app: api");
    let found = finding(STURDY, &new, "workload-replaced");
    assert_eq!(found.changed, "`metadata.name` of Deployment web changes from `web` to `api`.");
    let steps = followed(STURDY, &found);
    assert_eq!(steps[0].matches("kind: Deployment").count(), 2);
    assert_eq!(steps.last(), Some(&&*new));
    let diff = &found.proposal.as_ref().unwrap().steps[0].files[0].diff;
    let shown: Vec<&str> = diff.iter().map(|it| it.text.as_str()).collect();
    assert!(shown.ends_with(&["kind: Deployment", "metadata:", "  name: web", "…"]), "{shown:?}");
}

#[test]
fn replicas_leave_the_last_applied_manifest_first() {
    let autoscaler = "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler
metadata: {name: web}\nspec: {minReplicas: 3, maxReplicas: 6,
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}\n";
    let found = finding(STURDY, &(spoiled(&[(REPLICAS, "")]) + autoscaler), "pods-lost");
    assert_eq!(found.changed, "The change removes `spec.replicas` from Deployment web.");
    let steps = found.proposal.unwrap().steps;
    assert_eq!(steps[1].command, "kubectl apply set-last-applied -f web.yaml");
}

#[test]
fn a_secret_that_is_still_used_is_kept_and_never_shown() {
    let new = spoiled(&[(PRE_STOP, "        envFrom: [{secretRef: {name: keys}}]\n")]);
    let secret =
        "---\napiVersion: v1\nkind: Secret\nmetadata: {name: keys}\nstringData: {a: hunter2}\n";
    let found = finding(&(new.clone() + secret), &new, "breaks-later");
    assert_eq!(found.line, 20);
    assert!(texts(&found)[0].contains("hunter2"));
    assert!(!format!("{:?}", found.proposal.unwrap().steps[0].files[0].diff).contains("hunter2"));
}

#[test]
fn steps_that_do_not_help_are_not_proposed() {
    let new = spoiled(&[("Port: 8080", "Port: 9090"), ("Port: 8080", "Port: 9090")]);
    let new =
        new.replace(PRE_STOP, "        command: ['false']\n").replace("acme/web:1", "busybox");
    let report = change(plain(STURDY), plain(&new), true);
    assert!(!report.findings.is_empty());
    for found in report.findings {
        assert!(found.proposal.is_none() && found.advice.contains("none was safe"), "{found:#?}");
    }
}

#[test]
fn the_changed_line_is_in_the_values_or_the_overlay() {
    let chart = |port: u16| {
        let files = [
            Source::new("web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"),
            Source::new(
                "web/templates/web.yaml",
                STURDY.replace("8080", "{{ .Values.app.port }} "),
            ),
            Source::new(
                "web/values.yaml",
                format!("other:\n  port: {port}\napp:\n  port: {port}\n"),
            ),
        ];
        render_chart(&files, "web", "web", &[]).unwrap()
    };
    let found = &change(chart(8080), chart(9090), true).findings[0];
    assert_eq!((&*found.file, found.line), ("web/values.yaml", 4));
    assert!(found.proposal.as_ref().unwrap().steps.iter().all(|it| it.files[0].is_rendered));
    let overlay = |fields: &str| {
        let files = [
            Source::new("web/web.yaml", STURDY),
            Source::new("web/kustomization.yaml", format!("resources: [web.yaml]\n{fields}")),
        ];
        vec![render_kustomization(&files, "web").unwrap()]
    };
    let found = &change(overlay(""), overlay("commonLabels:\n  team: blue\n"), false).findings[0];
    assert_eq!(
        (&*found.cause, &*found.file, found.line),
        ("apply-refused", "web/kustomization.yaml", 3)
    );
}

#[test]
fn an_immutable_selector_stays_beside_the_new_labels() {
    let found = finding(STURDY, &STURDY.replace("app: web", "role: web"), "apply-refused");
    assert_eq!(found.line, 8);
    let steps = followed(STURDY, &found);
    assert!(steps[0].contains(SELECTOR) && steps[1].contains("selector: {role: web}"));
}

#[test]
fn references_follow_a_renamed_config_map() {
    let old = spoiled(&[(PRE_STOP, "        envFrom: [{configMapRef: {name: modes}}]\n")])
        + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: modes}\ndata: {a: b}\n";
    let new = old.replace("metadata: {name: modes}", "metadata: {name: flags}");
    let found = finding(&old, &new, "breaks-later");
    assert_eq!(found.line, 39);
    assert_eq!(texts(&found), [old.replace("modes", "flags")]);
}

#[test]
fn a_default_in_a_dump_is_no_removed_field() {
    let old = spoiled(&[
        ("{name: web}", "{name: web, resourceVersion: '1'}"),
        ("periodSeconds: 2", "periodSeconds: 2\n          failureThreshold: 3"),
    ]);
    let new = spoiled(&[("acme/web:1", "busybox\n        command: ['false']")]);
    assert_eq!(finding(&old, &new, "rollout-stuck").line, 16);
}

/// Returns a caller whose pods are replaced when its address changes.
fn caller(address: &str) -> String {
    let env = format!("env: [{{name: WEB_URL, value: 'http://{address}'}}]");
    CALLER.replace("envFrom: [{configMapRef: {name: urls}}]", &env)
}

#[test]
fn a_service_and_its_port_stay_until_the_caller_has_moved() {
    let old = STURDY.to_owned() + &caller("web:80");
    for (edit, address, kept) in [
        (MOVED, "api:80", "kind: Service\nmetadata:\n  name: web\n"),
        (("{port: 80,", "{port: 81,"), "web:81", "{name: port-80, port: 80, targetPort: 8080}"),
    ] {
        let new = spoiled(&[edit]) + &caller(address);
        let found = finding(&old, &new, "address-removed");
        let [first, last] = texts(&found)[..] else { panic!("{found:#?}") };
        assert!(first.contains(kept), "{first}");
        assert_eq!(last, new);
    }
}

#[test]
fn a_route_follows_its_renamed_service() {
    let [old, new] = [STURDY.to_owned(), spoiled(&[MOVED])].map(|it| it + INGRESS);
    let found = finding(&old, &new, "address-removed");
    assert!(texts(&found).last().unwrap().contains("{service: {name: api,"));
}

#[test]
fn a_policy_admits_both_ports_while_the_pods_are_replaced() {
    let policy = "---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: web}
spec: {podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 8080}]}]}\n";
    let named = [("{containerPort", "{name: app, containerPort"), ("tPort: 8080", "tPort: app")];
    let old = spoiled(&named) + policy + CALLER;
    let new = old.replace("8080", "9090").replace("web:1", "web:2");
    let both = new.replace("[{port: 9090}]", "[{port: 9090}, {port: 8080}]");
    assert_eq!(texts(&finding(&old, &new, "policy-blocks")), [&both, &new]);
}

#[test]
fn a_renamed_claim_gets_its_name_back() {
    let old = spoiled(&[(CONTAINERS, &format!("{VOLUME}{CONTAINERS}"))]) + CLAIM;
    let found = finding(&old, &old.replace("files}", "uploads}"), "data-lost");
    assert_eq!(found.line, 40);
    assert_eq!(texts(&found), [&old]);
}

#[test]
fn steps_that_leave_data_behind_are_not_proposed() {
    let claims = "  replicas: 2\n  volumeClaimTemplates: [{metadata: {name: data}, spec:
    {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]\n";
    let old = spoiled(&[("Deployment", "StatefulSet"), (REPLICAS, claims)]);
    let report = change(plain(&old), plain(&old.replacen("name: web", "name: db", 1)), true);
    assert_eq!(causes(&report), ["workload-replaced", "data-lost"]);
    assert!(report.findings.iter().all(|it| it.proposal.is_none()));
}

#[test]
fn a_slip_is_one_finding_with_its_correction() {
    let old = spoiled(&[(PRE_STOP, "        envFrom: [{configMapRef: {name: modes}}]\n")])
        + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: modes}\ndata: {a: b}\n";
    for (right, wrong, cause) in
        [("modes", "mode", "rollout-stuck"), ("tPort: 8080", "tPort: 8008", "port-moved")]
    {
        let new = plain(&old.replacen(right, wrong, 1));
        let options = options(&[Disruption::Crash], 1);
        let mut test = StressTest::of_change(plain(&old), new, options).unwrap();
        test.finish();
        let report = test.report(Lang::En);
        assert_eq!(causes(&report), [cause]);
        assert_eq!(report.rows.last().unwrap().findings, [0]);
        assert_eq!(texts(&report.findings[0]), [&old]);
    }
}
