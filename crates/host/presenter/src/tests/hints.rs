//! The terminal's hints for labs of other clusters: each button cures what its hint names.

use orrery_diagnosis::hints::{RunHint, of_run};

use super::*;

fn hints(page: &mut Page, line: &str) -> Vec<RunHint> {
    page.run_for(line, 2);
    let cluster = page.host.session.cluster();
    of_run(cluster, cluster.terminal().runs().newest_first().next().unwrap())
}

/// Runs a line and then its hint's button, and returns what the button printed.
fn follow_hint(page: &mut Page, line: &str) -> String {
    let found = hints(page, line);
    let [hint] = &found[..] else { panic!("{line}: {found:?}") };
    assert!(page.output.contains(&format!("hint: {}", hint.text[0])), "{:?}", page.output);
    page.run_for(&hint.button.as_ref().unwrap().line, 60);
    last_output(page)
}

fn last_output(page: &Page) -> String {
    page.host.session.cluster().terminal().latest().last_output()
}

fn assert_cured(page: &mut Page, line: &str, expected: &str) {
    assert_eq!(hints(page, line), [], "{line}");
    assert!(last_output(page).contains(expected), "{line}: {}", last_output(page));
}

#[test]
fn a_call_from_the_wrong_place_is_repeated_where_it_arrives() {
    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx");
    page.run_for("kubectl create service nodeport web --tcp=80 --node-port=31000", 30);
    for target in ["localhost:31000", "web", "$(kubectl get svc web -o jsonpath={.spec.clusterIP})"]
    {
        let output = follow_hint(&mut page, &format!("curl -H 'A: b c' {target}"));
        assert!(output.contains("Welcome to nginx"), "{target}: {output}");
    }
}

#[test]
fn an_unknown_node_is_replaced_by_its_counterpart() {
    let mut page = Page::new();
    assert_eq!(follow_hint(&mut page, "ssh root@k8s-master hostname").trim(), "master-1");
    assert_eq!(
        follow_hint(&mut page, "kubectl label node w3-k8s a=b").trim(),
        "node/node-3 labeled"
    );
    for (pod, spec) in [
        ("named", r#"{"nodeName":"node02"}"#),
        ("selecting", r#"{"nodeSelector":{"kubernetes.io/hostname":"node02"}}"#),
    ] {
        let overrides = format!(r#"'{{"spec":{spec}}}'"#);
        follow_hint(&mut page, &format!("kubectl run {pod} --image=nginx --overrides={overrides}"));
        assert_cured(&mut page, &format!("kubectl get pod {pod} -o wide"), "node-2");
    }
}

#[test]
fn a_missing_addon_is_installed() {
    let mut page = Page::new();
    let claim = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\n\
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n";
    page.apply_text("claim.yaml", claim);
    page.run("kubectl create service loadbalancer web --tcp=80");
    page.run("kubectl create ingress web --rule=/=web:80");
    for (line, expected) in [
        ("kubectl get pvc", "Bound"),
        ("kubectl get svc", "192.168.1.240"),
        ("kubectl top nodes", "node-1"),
        ("kubectl get ingress", "192.168.1.101"),
    ] {
        follow_hint(&mut page, line);
        assert_cured(&mut page, line, expected);
    }
}

#[test]
fn a_slip_in_typing_is_corrected() {
    let mut page = Page::new();
    page.run("kubectl create deployment shop --image=nginx");
    page.run("kubectl create configmap notes --dry-run=client -o yaml > notes.yaml");
    for (line, expected) in [
        ("kubctl get deploy -o name", "deployment.apps/shop"),
        ("ㅏㅕㅠㄷㅊ시 ㅎㄷㅅ ㅇ데ㅣㅐㅛ", "shop"),
        ("kubectl apply notes.yaml", "configmap/notes created"),
        ("kubectl delete notes.yaml", "deleted"),
        ("kubectl scale shop --replicas=2", "deployment.apps/shop scaled"),
        ("kubectl rollout status shop", "successfully rolled out"),
    ] {
        let output = follow_hint(&mut page, line);
        assert!(output.contains(expected), "{line}: {output}");
    }
    for line in ["kubectl apply absent.yaml", "kubectl get widgets", "kubectx", "echo kubctl"] {
        assert_eq!(hints(&mut page, line), [], "{line}");
    }
}

fn only_hint(page: &mut Page, line: &str) -> String {
    let found = hints(page, line);
    let [hint] = &found[..] else { panic!("{line}: {found:?}") };
    assert!(page.output.contains(&format!("힌트: {}", hint.text[1])), "{:?}", page.output);
    hint.text[0].clone()
}

#[test]
fn an_ignored_field_is_named_when_it_is_written_or_described() {
    let mut page = Page::new();
    let fields = r#"--overrides='{"spec":{"hostPID":true,"hostIPC":true}}'"#;
    let run = format!("kubectl run web --image=nginx {fields}");
    assert_eq!(hints(&mut page, &format!("{run} --dry-run=server")), []);
    for line in [&run, "kubectl describe pod web"] {
        assert!(only_hint(&mut page, line).contains("spec.hostIPC, spec.hostPID of Pod web"));
    }
    assert_eq!(hints(&mut page, "kubectl get pods"), []);
}

#[test]
fn a_success_that_is_assumed_says_so() {
    let mut page = Page::new();
    page.run("kubectl create deployment server --image=acme/server");
    page.run("kubectl create job plain --image=acme/tools -- sh -c 'echo it is not simulated'");
    page.run("kubectl create job unknown --image=acme/absent");
    assert_eq!(hints(&mut page, "kubectl get job plain"), []);
    page.run_for(
        "kubectl create job script --image=python:3.12 -- python3 -c 'import os; f()'",
        90,
    );
    for line in ["kubectl get job unknown", "kubectl wait --for=condition=complete job/unknown"] {
        assert!(only_hint(&mut page, line).contains("did not check that the image acme/absent"));
    }
    for line in ["kubectl describe job script", "kubectl get pods -l job-name=script -o name"] {
        assert!(only_hint(&mut page, line).contains("script in Job script is assumed"));
    }
    assert_cured(&mut page, "kubectl get job plain", "Complete");
    assert_cured(&mut page, "kubectl get deploy,pods -l app=server", "Running");
}

#[test]
fn a_missing_object_is_found_in_another_namespace_or_by_a_similar_name() {
    let mut page = Page::new();
    page.run("kubectl create namespace shop");
    page.run("kubectl -n shop create configmap prices");
    page.run("kubectl create configmap web-settings");
    for (line, meant) in [
        ("kubectl get cm prices -o name", "prices"),
        ("kubectl get cm prices -n kube-public -o name", "prices"),
        ("kubectl get cm/settings -o name", "web-settings"),
    ] {
        assert_eq!(follow_hint(&mut page, line).trim(), format!("configmap/{meant}"));
    }
    page.run("kubectl create configmap db-settings");
    for line in ["kubectl get cm settings", "kubectl delete cm prices"] {
        assert_eq!(hints(&mut page, line), [], "{line}");
    }
}

#[test]
fn a_context_of_another_cluster_is_pointed_at_this_one() {
    let mut page = Page::new();
    page.run("kubectl config set-context dev --cluster=theirs --user=them");
    page.run("kubectl config use-context dev");
    follow_hint(&mut page, "kubectl get ns");
    assert_cured(&mut page, "kubectl get ns", "kube-system");
}

#[test]
fn an_extended_resource_is_advertised() {
    let mut page = Page::new();
    let container = r#"{"name":"a","image":"nginx","resources":{"limits":{"a.io/card":2}}}"#;
    let overrides = format!(r#"'{{"spec":{{"containers":[{container}]}}}}'"#);
    follow_hint(&mut page, &format!("kubectl run a --image=nginx --overrides={overrides}"));
    assert_cured(&mut page, "kubectl get pod a", "Running");
    let second = format!("kubectl run b --image=nginx --overrides={overrides}");
    assert_eq!(hints(&mut page, &second), []);
}

#[test]
fn a_pending_balancer_gets_its_add_on() {
    let mut page = Page::new();
    page.run("kubectl create service loadbalancer web --tcp=80");
    follow_hint(&mut page, "kubectl get service web");
    assert_cured(&mut page, "kubectl get service web", "192.168.");
}

#[test]
fn a_pod_or_job_that_cannot_change_is_replaced() {
    let mut page = Page::new();
    for (kind, create) in [("pod", "run"), ("job", "create job")] {
        for seconds in [600, 700] {
            let flags = format!("--image=busybox:1.37 --dry-run=client -o yaml -- sleep {seconds}");
            page.run(&format!("kubectl {create} a {flags} > {seconds}.yaml"));
        }
        page.run("kubectl apply -f 600.yaml");
        follow_hint(&mut page, "kubectl apply -f 700.yaml");
        assert_cured(&mut page, &format!("kubectl get {kind} a -o yaml"), "\"700\"");
    }
}
