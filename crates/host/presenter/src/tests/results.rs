//! The typed results of a command line, and what the page shows of them.

use orrery_terminal::results::{Cause, Effect, Results};

use super::*;

const SHOP: &str = "apiVersion: v1\nkind: Pod\nmetadata: {name: shop}\nspec:\n  \
    terminationGracePeriodSeconds: 2\n  containers: [{name: shop, image: nginx}]\n";

fn results(page: &mut Page, line: &str) -> Arc<Results> {
    page.run_for(line, 5);
    page.host.session.cluster().terminal().latest().last_run().unwrap().results.clone()
}

fn output(page: &mut Page, line: &str) -> String {
    page.run_for(line, 5);
    page.host.session.cluster().terminal().latest().last_output()
}

#[test]
fn each_write_has_its_effect_whatever_is_printed() {
    let mut page = Page::new();
    page.run(&format!("cat > shop.yaml <<EOF\n{SHOP}EOF"));
    let mut effects = |line: &str| -> Vec<Effect> {
        results(&mut page, line).writes().iter().map(|it| it.effect.clone()).collect()
    };
    assert_eq!(effects("kubectl apply -f shop.yaml --dry-run=server"), []);
    assert_eq!(effects("kubectl apply -f shop.yaml > /dev/null"), [Effect::Created]);
    assert_eq!(effects("kubectl apply -f shop.yaml -o name"), [Effect::Unchanged]);
    assert_eq!(effects("kubectl label pod shop a=b"), [Effect::Changed]);
    assert_eq!(effects("echo pod/shop created"), []);
    let refused = effects("kubectl create -f shop.yaml 2> /dev/null");
    assert!(matches!(&refused[..], [Effect::Refused(status)] if status.code == 409), "{refused:?}");
    assert_eq!(effects("kubectl delete pod shop --wait=false"), [Effect::Deleted]);
}

#[test]
fn a_refused_apply_is_reported_without_its_patch() {
    let mut page = Page::new();
    page.apply_text("shop.yaml", SHOP);
    page.play(2);
    page.log = Some(Vec::new());
    page.apply_text("shop.yaml", &SHOP.replace(": 2", ": 2s"));
    page.play(2);
    let shown = page.log.iter().flatten().rev().find_map(|change| match change {
        Change::Console(ConsoleChange::Shells(list)) => list.applied.clone()?.refusal,
        _ => None,
    });
    let shown = shown.unwrap();
    assert!(shown.starts_with("The Pod \"shop\" is invalid: "), "{shown}");
    assert!(shown.len() < 200 && !shown.contains("map["), "{shown}");
    let again = results(&mut page, "kubectl apply -f shop.yaml");
    assert!(matches!(again.failures(), [it] if matches!(it.cause, Cause::Refused(_))));
}

#[test]
fn a_program_declines_something_and_a_text_does_not() {
    let mut page = Page::new();
    page.run("kubectl run unknown --image=acme/unknown");
    page.run_for(
        "kubectl run box --image=busybox -- sh -c 'echo it is not simulated; sleep 999'",
        30,
    );
    for line in [
        "etcdctl lock a",
        "etcdctl user add jane",
        "etcdutl migrate",
        "kubectl kuberc view",
        "helm rollback --help > /dev/null; helm plugin list",
        "ssh node-1 useradd --system jane; git status",
        "echo | sed 'w a' 2> /dev/null",
        "kubectl exec box -- sed 'w a'",
        "kubectl logs unknown",
        "timeout 2 kubectl logs -f unknown",
        "jq -n 'try pow(2; 0.3) catch 0'",
        "kubectl exec box -- nslookup -type=AXFR box",
        "ssh node-1 curl -so /dev/null 203.0.113.5",
    ] {
        assert!(!results(&mut page, line).declined().is_empty(), "{line}");
    }
    for line in [
        "echo the outage is not simulated >&2",
        "cat 'it is not simulated'",
        "etcdctl lokc a",
        "etcdctl lock --help",
        "kubectl exec box -- echo it is not simulated",
        r"printf '\xef\xb7\x90\xef\xb7\x91'",
        "kubectl logs box",
    ] {
        assert!(results(&mut page, line).declined().is_empty(), "{line}");
    }
    assert_eq!(output(&mut page, "echo | sed 'w a' 2>&1 | tr -d ' -~'"), "\n");
}

#[test]
fn a_key_must_be_that_of_its_certificate() {
    let mut page = Page::new();
    page.run("openssl req -x509 -nodes -newkey rsa:2048 -keyout a.key -out a.crt -subj /CN=shop");
    page.run("openssl genrsa -out b.key 2048");
    let mismatch = "error: tls: private key does not match public key\n";
    let create = "kubectl create secret tls shop --cert a.crt --key";
    assert_eq!(output(&mut page, &format!("{create} b.key")), mismatch);
    assert_eq!(output(&mut page, &format!("{create} a.key")), "secret/shop created\n");
    page.run("kubectl config set-credentials shop --client-certificate=a.crt --client-key=b.key");
    page.run("kubectl config set-context --current --user=shop");
    assert_eq!(output(&mut page, "kubectl get pods"), mismatch);
    page.run("kubectl config set-credentials shop --client-key=a.key");
    assert!(output(&mut page, "kubectl get pods").contains("Unauthorized"));
    let renewed = "ssh master-1 'kubeadm certs renew admin.conf > /dev/null; \
        kubectl --kubeconfig /etc/kubernetes/admin.conf get ns default -o name'";
    assert_eq!(output(&mut page, renewed), "namespace/default\n");
}
