//! Tests for cluster export and import.

use std::time::Duration;

use super::{Export, Import};
use crate::{Command, Config, Session};

const WEB: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app: web
  name: web
spec:
  replicas: 2
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
      - image: nginx:1.27
        name: nginx
        ports:
        - containerPort: 80
        resources:
          requests:
            cpu: 100m
";

fn run_commands(config: Config, commands: &[Command]) -> Session {
    let mut session = Session::new(config);
    let wait = |session: &mut Session| {
        let until = session.cluster().now() + Duration::from_secs(20);
        session.play(until, u64::MAX);
    };
    wait(&mut session);
    for command in commands {
        session.execute(command.clone());
        wait(&mut session);
    }
    session
}

fn typed(line: &str) -> Command {
    Command::Type { line: line.to_owned() }
}

fn written(text: &str) -> Command {
    Command::Write { name: "all.yaml".to_owned(), text: text.to_owned() }
}

#[test]
fn export_and_import_round_trip() {
    let mut config = Config::bare(1, 2);
    config.workers[1].labels.push(("disk".into(), "ssd".into()));
    config.workers[1].taints.push(("dedicated".into(), "db".into(), "NoSchedule".into()));
    let apply = typed("kubectl apply -f all.yaml");
    let first = [
        written(WEB),
        apply.clone(),
        typed("kubectl create ns dev"),
        typed("kubectl expose deploy web --port=80"),
        typed("kubectl create job now --image=busybox -n dev -- date"),
        typed("kubectl run lone --image=nginx"),
        typed("kubectl create sa robot"),
        typed("kubectl create role r --verb=get --resource=pods"),
        typed("kubectl create pdb web --selector=app=web --min-available=1"),
    ];
    let session = run_commands(config, &first);
    let export = Export::of(&session);
    // The manifest matches the original, without server-added fields or the last-applied
    // annotation.
    assert!(export.manifests.contains(WEB), "{}", export.manifests);
    for needle in ["uid", "status", "managedFields", "clusterIP", "kube-api-access", "ReplicaSet"] {
        assert!(!export.manifests.contains(needle), "{needle} in\n{}", export.manifests);
    }
    assert!(export.kind.contains("- role: worker # node-2\n  labels:\n    disk: \"ssd\"\n"));
    assert_eq!(export.nodes, ["kubectl taint nodes kind-worker2 dedicated=db:NoSchedule"]);
    assert_eq!(export.typed.len(), 8);
    assert!(export.script().contains("kubectl apply -f objects.yaml"));

    let import = Import::read(&export.manifests).expect("YAML");
    assert_eq!((import.objects, import.owned, import.common), (8, 0, 0));
    let again = run_commands(Config::bare(2, 2), &[written(&import.manifests), apply]);
    assert_eq!(Export::of(&again).manifests, export.manifests);
}

#[test]
fn real_cluster_output_is_imported() {
    let list = "\
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata: {name: a, labels: {kubernetes.io/os: linux, zone: x}}
  spec:
    taints: [{key: node.kubernetes.io/unreachable, effect: NoExecute}, {key: k, effect: NoSchedule}]
  status: {allocatable: {cpu: '2', memory: 3Gi, pods: '50'}}
- apiVersion: v1
  kind: Pod
  metadata:
    name: owned
    namespace: kube-system
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: r, uid: u, controller: true}]
- {apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, namespace: default}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: mine, namespace: default, uid: x}, data: {a: b}}
- {apiVersion: example.com/v1, kind: Thing, metadata: {name: t}}
";
    let import = Import::read(list).expect("YAML");
    assert_eq!((import.objects, import.owned, import.common, import.unknown), (1, 1, 1, 1));
    let expected = "apiVersion: v1\ndata:\n  a: b\nkind: ConfigMap\nmetadata:\n  name: mine\n";
    assert_eq!(import.manifests, expected);
    let config = import.config(1).expect("nodes");
    let node = &config.workers[0];
    assert_eq!((node.name.as_str(), node.cpu.as_str(), node.pods), ("a", "2", 50));
    assert_eq!(node.labels, [("zone".into(), "x".into())]);
    assert_eq!(node.taints, [("k".into(), "".into(), "NoSchedule".into())]);
    assert!(Import::read("a: [").is_err());
    assert!(Import::read("").expect("nothing").config(1).is_none());
}

#[test]
fn tainted_control_plane_nodes_are_imported_as_masters() {
    let node = |name: &str, taints: &str| {
        format!(
            "apiVersion: v1\nkind: Node\nmetadata: {{name: {name}}}\nspec: {{taints: [{taints}]}}\n"
        )
    };
    let control_plane_taint = "{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}";
    let text = [
        node("cp-a", control_plane_taint),
        node("cp-b", control_plane_taint),
        node("all-in-one", ""),
        node("w", ""),
    ];
    let config = Import::read(&text.join("---\n")).expect("YAML").config(1).expect("nodes");
    assert_eq!(*config.master_names(), ["cp-a", "cp-b"]);
    let workers: Vec<&str> = config.workers.iter().map(|worker| worker.name.as_str()).collect();
    assert_eq!(workers, ["all-in-one", "w"]);

    // The masters become regular nodes under their imported names.
    let mut session = Session::new(config);
    session.play(session.cluster().now() + Duration::from_secs(30), u64::MAX);
    let nodes = session.cluster().collection(orrery_api::Resource::NODES).expect("an apiserver");
    let names: Vec<String> = nodes.iter().map(|node| node.meta().name.to_string()).collect();
    assert_eq!(names, ["all-in-one", "cp-a", "cp-b", "w"]);
}
