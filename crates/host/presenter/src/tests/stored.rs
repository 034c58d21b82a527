//! What the map says of each command, and when it stops saying so.

use orrery_i18n::stored::{pill, sentence};
use orrery_view::stored::{Detail, Trouble};

use super::stored_truth::{assert_fits, figures};
use super::*;

fn label(page: &Page) -> String {
    page.host.derived.stored.command.as_ref().map(|it| pill(it, Lang::En)).unwrap_or_default()
}

/// Each line has a command, its label, and a part of its sentence or of a figure's name.
const COMMANDS: &str = "\
kubectl get pods | none found | no matching Pods in namespace default
kubectl get nodes | read 6 Nodes | Node node-3, read
kubectl get pods -n kube-system -l component=etcd | read 3 Pods | Pod etcd-master-1, Running
kubectl cluster-info | read 1 Service | Service kube-dns
kubectl version | /version | a request for /version
kubectl get toys | kinds listed | the kinds that it serves
kubectl auth can-i get pods | access check | identity or permissions
kubectl create token default | token issued | ServiceAccount default, read
kubectl create ns team | wrote 1 object | namespace team
kubectl create ns team | 409 conflict | Namespace team, refused
kubectl create quota small -n team --hard=pods=0 | wrote 1 object | small, pods 0/0, created
kubectl run a -n team --image=nginx | 403 admission | Pod a, refused
kubectl run a -n none --image=nginx | 404 admission | namespace none not found
kubectl run A_ --image=nginx | 422 validation | Pod A_, refused
kubectl run a --image=nginx --as=jane | 403 authorization | at authorization
kubectl get pods --as=jane | 403 authorization | the request for Pods
kubectl config set-credentials x --token=y; kubectl get pods --user=x | 401 authentication | (401)
kubectl get pod a | 404 not found | Pod a, not found
kubectl run a --image=nginx --dry-run=server | dry run | Pod a, dry run
kubectl run a --image=nginx | wrote 1 object | stored Pod a in etcd
kubectl wait --for=condition=Ready pod/a | read 1 Pod | Pod a in namespace default
kubectl logs a | log | log request for Pod a
kubectl exec a -- true | exec | exec request for Pod a
kubectl describe pod a | read 1 Pod | Pod a in namespace default
kubectl patch pod a -p {} | unchanged | changed nothing for Pod a
kubectl label pod a x=y | changed 1 | changed Pod a
kubectl expose pod a --port=80 --type=NodePort | wrote 1 object | Service a, NodePort :3
kubectl create secret generic s --from-literal=k=hunter2 | wrote 1 object | Secret s, created
kubectl create clusterrole r --verb=get --resource=pods | wrote 1 object | ClusterRole r, created
kubectl delete pod a --dry-run=server | dry run | checked Pod a in a dry run
kubectl delete pod a | deleted 1 | Pod a, deleted
kubectl delete svc a b | 404 not found | Service a, but not the request for Service b
kubectl apply -f crd.yaml | wrote 1 object | CustomResourceDefinition toys.example.com, created
kubectl create -f toy.yaml | wrote 1 object | stored Toy ball-
kubectl get toys | read 1 Toy | Toy ball-
kubectl apply -f typo.yaml | 400 validation | ConfigMap c, refused
helm create shop; helm install shop ./shop | wrote 4 objects | Deployment shop
helm uninstall shop | deleted 4 | Deployment shop, deleted
echo hello |  | Secret s";

const FILES: [(&str, &str); 3] = [
    (
        "crd.yaml",
        "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
         metadata: {name: toys.example.com}\n\
         spec: {group: example.com, scope: Cluster, names: {plural: toys, kind: Toy}, versions: \
         [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}\n",
    ),
    ("toy.yaml", "apiVersion: example.com/v1\nkind: Toy\nmetadata: {generateName: ball-}\n"),
    ("typo.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndate: {}\n"),
];

#[test]
fn every_command_that_reaches_the_api_server_shows() {
    let mut page = Page::new();
    assert_eq!(page.host.derived.stored.contents.objects, []);
    for (name, text) in FILES {
        page.host.execute(orrery_cluster::Command::Write { name: name.into(), text: text.into() });
    }
    let mut wrong = Vec::new();
    for row in COMMANDS.lines() {
        let [line, expected, part] = Vec::from_iter(row.split(" | "))[..] else { panic!("{row}") };
        page.run_for(line, 8);
        let stored = &page.host.derived.stored;
        let drawn = figures(&stored.contents, Lang::En, (800.0, 300.0));
        let said = stored.command.iter().map(|command| sentence(command, Lang::En));
        let texts: Vec<String> = said.chain(drawn.into_iter().map(|it| it.label)).collect();
        if label(&page) != expected || !texts.iter().any(|text| text.contains(part)) {
            wrong.push(format!("{line}: {}: {texts:?}", label(&page)));
        }
        let sent = format!("{:?}", stored.contents);
        assert!(!sent.contains("hunter2") && !sent.contains("aHVudGVyMg"), "{sent}");
        assert_fits(&stored.contents);
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_last_command_follows_rewinding_and_branches() {
    let mut page = Page::new();
    page.run_for("kubectl get nodes", 1);
    let after_read = page.clock.position - 1;
    page.run("kubectl create ns a");
    page.seek(SeekTo::Position(after_read));
    assert_eq!(label(&page), "read 6 Nodes");
    page.run("touch note; kubectl delete ns a");
    assert_eq!(label(&page), "404 not found");
    page.perform(Intent::Branch(BranchId(0)));
    assert_eq!(label(&page), "wrote 1 object");
    page.send(Intent::Fault(Fault::StopHost("node-1".into())));
    assert_eq!(label(&page), "");
}

#[test]
fn the_requests_of_another_shell_are_not_the_last_commands() {
    let mut page = Page::new();
    page.run("for i in $(seq 90); do kubectl create configmap c$i; sleep 1; done");
    page.run_for("sleep 3; kubectl get nodes", 5);
    assert_eq!(label(&page), "read 6 Nodes");
}

#[test]
fn an_apply_is_never_shown_as_refused_on_its_way() {
    let mut page = Page::new();
    let start = page.clock.position;
    page.run("kubectl create configmap c --dry-run=client -o yaml | kubectl apply -f -");
    let mut labels = Vec::new();
    for position in start..=page.clock.position {
        page.seek(SeekTo::Position(position));
        labels.push(label(&page));
    }
    labels.dedup();
    assert_eq!(labels, ["", "request", "wrote 1 object"]);
}

#[test]
fn a_challenge_shows_neither_its_set_up_nor_its_cause() {
    let mut page = Page::opened("example=claim-pending");
    let stored = &page.host.derived.stored;
    let trouble = stored.contents.objects.iter().find_map(|it| it.trouble.clone());
    assert_eq!(trouble, Some(Trouble::Unschedulable(1, "Pending".into())));
    let script = "nodes 1\n$ kubectl create ns secret\n";
    page.open(script);
    assert_eq!(label(&page), "wrote 1 object");
    let start = page.host.session.runs().newest_first().find_map(|run| run.start).unwrap();
    page.host.console.hide_through(start);
    page.play(1);
    assert_eq!(label(&page), "");
    assert_eq!(page.host.derived.stored.contents.objects[0].detail, Detail::Vacant);
}

#[test]
fn a_cluster_at_rest_sends_nothing() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment web --image=nginx", 30);
    let before = page.host.derived.stored.contents.clone();
    page.play(30);
    assert!(std::sync::Arc::ptr_eq(&before, &page.host.derived.stored.contents));
}

#[test]
fn deleted_pods_do_not_displace_their_workload() {
    let mut page = Page::new();
    page.run_for("kubectl create deployment web --image=nginx --replicas=10", 10);
    page.run_for("kubectl delete pods --all --wait=false", 10);
    let all = figures(&page.host.derived.stored.contents, Lang::En, (330.0, 120.0));
    for wanted in ["Deployment web", "deleted"] {
        assert!(all.iter().any(|it| it.label.contains(wanted)), "{wanted}");
    }
}
