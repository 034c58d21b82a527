//! What a test makes of its input: errors, stand-ins, Secrets and a real cluster's dump.

use super::*;
use crate::helpers::{run, run_script};
use orrery::stress::{RunId, json, markdown, sarif, text};

fn error(text: &str) -> String {
    let test = StressTest::new(vec![Source::new("web.yaml", text)], Options::default());
    test.err().expect("an error").to_string()
}

#[test]
fn input_that_is_empty_refused_or_too_large_is_an_error_at_its_place() {
    for (text, expected) in [
        ("# nothing\n".to_owned(), "The input has no objects."),
        ("a: 1\nb: [\n".to_owned(), "web.yaml:"),
        ("just text".to_owned(), "web.yaml:1: This document has no `apiVersion`"),
        (STURDY.split("---").nth(1).unwrap().to_owned(), "no Deployment, StatefulSet or DaemonSet"),
        (spoiled(&[("policy/v1", "policy/v1beta1")]), "web.yaml:29: Kubernetes v1.36 has no kind"),
        (
            spoiled(&[("replicas: 3", "replicas: -3")]),
            "web.yaml:6: The API server refuses Deployment web",
        ),
        (spoiled(&[("periodSeconds", "period")]), "web.yaml:19: The API server refuses"),
        (
            spoiled(&[(
                "      labels:",
                "      annotations: {orrery.sim/startup: soon}\n      labels:",
            )]),
            "web.yaml:11: orrery.sim/startup: invalid value",
        ),
        (spoiled(&[("replicas: 3", "replicas: 2000000000")]), "takes at most 200"),
        (format!("{STURDY}---\n{}", spoiled(&[(PRE_STOP, "")])), "the first is at web.yaml:2"),
    ] {
        let found = error(&text);
        assert!(found.contains(expected), "{found}");
    }
}

#[test]
fn what_the_input_lacks_is_added_and_what_is_not_simulated_is_listed() {
    let pod = "      serviceAccountName: web\n      nodeSelector: {node-role.kubernetes.io/pool: apps, kubernetes.io/arch: arm64}
      readinessGates: [{conditionType: example.com/target}]\n      containers:\n";
    let text = spoiled(&[(CONTAINERS, pod), ("  ports: [{port", "  clusterIP: None\n  ports: [{port")])
        + "---
apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: deny}\nspec: {podSelector: {}}
---
apiVersion: v1\nkind: Namespace\nmetadata: {name: mesh, labels: {istio-injection: enabled}}
---
apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: typo}\nspec: {maxUnavailable: 1, selector: {matchLabels: {app: wbe}}}
---
apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\n";
    let report = report(&text, &[Disruption::Crash], 1);
    assert!(report.findings.is_empty() && report.rows[0].runs[0].failed > 0, "{report:#?}");
    for added in ["headless `web`", "pool=apps", "ServiceAccount web", "NetworkPolicy"] {
        assert!(report.added.iter().any(|it| it.contains(added)), "{added}: {:#?}", report.added);
    }
    for left in
        ["ScaledObject web", "service mesh", "Budget typo selects no", "readinessGates", "arm64"]
    {
        assert!(report.not_covered.iter().any(|it| it.contains(left)), "{:#?}", report.not_covered);
    }
}

#[test]
fn no_report_or_script_has_the_value_of_a_secret() {
    let secret = "apiVersion: v1\nkind: Secret
metadata: {name: key, annotations: {copy: hunter2}}\nstringData: {a: hunter2}\ndata: {b: aHVudGVyMg==}";
    let mounted = "        envFrom: [{secretRef: {name: key}}]\n";
    let documents =
        orrery::manifest::read(&format!("{}---\n{secret}", spoiled(&[(PRE_STOP, mounted)]))).0;
    // On one line, so that the line of the proposal is also that of the Secret.
    let items: Vec<String> = documents.iter().map(|it| it.value.to_json()).collect();
    let list = format!(r#"{{"apiVersion":"v1","kind":"List","items":[{}]}}"#, items.join(","));
    let test = play(&list, options(&[Disruption::RollingUpdate], 1));
    let report = test.report(Lang::En);
    let none = &|_| None;
    assert!(report.findings[0].proposal.as_ref().unwrap().edited.contains("hunter2"));
    let script = test.script(report.findings[0].worst).unwrap();
    assert!(script.contains("kind: Secret"));
    let outputs = [
        text(&report, Lang::En, none),
        markdown(&report, Lang::En, none),
        json(&report, none),
        sarif(&report, Lang::En),
        script,
    ];
    for output in outputs {
        assert!(!output.contains("hunter2") && !output.contains("aHVudGVyMg"), "{output}");
    }
}

#[test]
fn no_script_has_a_password_of_a_command_a_file_or_an_annotation() {
    let fields = "        args: [-phunter1, '--password=a hunter', 'https://hunter@git.io', hunter2]
        env: [{name: A_PASS, value: /hunter}, {name: B_PASS, value: hunter2}, {name: KEY, value: /tls/a}]
        volumeMounts: [{name: config, mountPath: /tls}]
        lifecycle: {preStop: {exec: {command: [sh, -c, 'mysqladmin -phunter shutdown; true']}}}
        livenessProbe:
          initialDelaySeconds: 60
          httpGet: {port: 8080, path: '/?token=hunter', httpHeaders: [{name: Cookie, value: hunter}]}\n";
    let volumes =
        format!("      volumes: [{{name: config, configMap: {{name: app}}}}]\n{CONTAINERS}");
    let annotations = "      annotations:
        acme.io/api-key: hunter
        acme.io/check: '[{\"password\": \"hunter\"}]'
        checksum/secret: f52fbd32b2b3b86ff88ef6c490628285\n      labels:";
    let text = spoiled(&[
        (PRE_STOP, fields),
        (CONTAINERS, &volumes),
        ("      labels:", annotations),
        ("replicas: 3", "replicas: 1"),
    ]) + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}
data: {LOGIN: Xhunter3, PW: $hunter_4, app.yaml: \"host: db\\npassword: hunter\"}\nbinaryData: {store: aHVudGVy}\n";
    let mut options = options(&[Disruption::Crash], 1);
    options.proposes = false;
    let test = play(&text, options);
    let report = test.report(Lang::En);
    assert_eq!(causes(&report), ["single-replica"]);
    let script = test.script(report.findings[0].worst).unwrap();
    assert!(["hunter", "aHVudGVy", "f52fbd"].iter().all(|it| !script.contains(it)), "{script}");
    assert!(["host: db", "/tls/a", "@git.io"].iter().all(|it| script.contains(it)), "{script}");
    for link in [None, Some("#a".to_owned())] {
        let watch = &|_| link.clone();
        for output in [markdown(&report, Lang::En, watch), json(&report, watch)] {
            assert_eq!(output.contains("A link holds the manifests"), link.is_some());
        }
    }
}

/// Returns what the command that Import suggests prints on a managed cluster with an operator.
fn dump() -> String {
    let operated = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\nspec:
  replicas: 2\n  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: acme/db:1}]}}\n";
    let mut session = run_script(&format!(
        "cluster kubelets\nnodes 4 zones=2\ndns\nseed 9\nfile a.yaml <<EOF\n{STURDY}---\n{operated}EOF
$ kubectl create ns shop && kubectl apply -n shop -f a.yaml\nwait 30s\n"
    ));
    let path = orrery_testkit::checkout().join("docs/reference/screen.md");
    let guide = std::fs::read_to_string(path).unwrap();
    let command = guide.lines().find(|line| line.starts_with("kubectl get nodes,")).unwrap();
    assert_eq!(run(&mut session, &format!("{command} > /tmp/dump.yaml")), "");
    let text = session.cluster().terminal().file("/tmp/dump.yaml").unwrap();
    let mut list = orrery::manifest::read(text).0.remove(0).value;
    let parse = |text: &str| orrery::manifest::read(text).0.remove(0).value;
    let items = list.entry("items").make_list();
    let set = items.iter_mut().find(|it| it.at("kind").text() == "StatefulSet").unwrap();
    *set.entry_path(&["metadata", "ownerReferences"]) =
        parse("- {apiVersion: acme.io/v1, kind: Database, name: db, uid: u, controller: true}");
    items.push(parse(
        "{apiVersion: acme.io/v1, kind: Database, metadata: {name: db, namespace: shop}}",
    ));
    orrery::manifest::to_yaml(&list)
}

#[test]
fn a_dump_is_tested_on_its_own_nodes_with_what_its_operators_own() {
    let report = report(&dump(), &[Disruption::Crash], 1);
    assert_eq!(report.workloads, ["web", "db"]);
    assert!(
        report.setup.contains("4 workers in 2 zones") && report.findings.is_empty(),
        "{report:#?}"
    );
    for left in ["Database db", "StatefulSet db is tested without the operator"] {
        assert!(report.not_covered.iter().any(|it| it.contains(left)), "{:#?}", report.not_covered);
    }
}

#[test]
fn an_imported_dump_has_full_kubelets_and_its_pods_on_their_nodes() {
    let dump = dump();
    let import = orrery::cluster::portable::Import::read(&dump).unwrap();
    assert_eq!((import.placed, import.unknown), (5, 1));
    let script = orrery::scenario::cluster(&import.config(1).unwrap())
        + &orrery::scenario::applied("first.yaml", &import.definitions)
        + "wait 5s\n"
        + &orrery::scenario::applied("all.yaml", &import.manifests)
        + "wait 90s\n";
    let mut session = run_script(&script);
    let columns = "N:.metadata.name,H:.spec.nodeName,O:.metadata.ownerReferences[0].name,R:.status.containerStatuses[0].ready";
    let pods = run(
        &mut session,
        &format!("kubectl get pods -n shop --no-headers -o custom-columns={columns}"),
    );
    let items = orrery::manifest::read(&dump).0.remove(0).value;
    let dumped = items.at("items").items().iter().filter(|it| {
        it.at("kind").text() == "Pod" && it.at("metadata").at("namespace").text() == "shop"
    });
    let expected = dumped.flat_map(|pod| {
        let meta = pod.at("metadata");
        let node = pod.at("spec").at("nodeName").text();
        [
            meta.at("name").text(),
            node,
            meta.at("ownerReferences").items()[0].at("name").text(),
            "true",
        ]
    });
    assert!(pods.split_whitespace().eq(expected), "{pods}");
    assert!(run(&mut session, "traffic start web -n shop").starts_with("sending"));
    assert!(run(&mut session, "kubectl get pdb -n shop").contains("web"));
}

#[test]
fn a_run_that_does_not_exist_has_no_script() {
    let test = play(STURDY, options(&[Disruption::Crash], 1));
    let runs = [
        (1, Disruption::Crash, 1),
        (0, Disruption::Drain, 1),
        (0, Disruption::Crash, 0),
        (0, Disruption::Crash, 2),
    ];
    assert!(runs.iter().all(|it| test.script(RunId::new(it.0, it.1, it.2)).is_none()));
}
