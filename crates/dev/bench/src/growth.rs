//! Growth benchmarks: what each kind of load costs at ten times a usual size, relative to that
//! size. Linear growth gives 10.

use std::time::Duration;

use super::deploy::{all_pods_running, apply, deployment, play, play_until};
use super::{Figure, Meter};
use orrery_cluster::{Command, Config, Machine, Resource, Session, Style};

/// A load: it takes a session with a running cluster, and its size.
type Load = fn(&mut Session, usize);

/// What a load needs installed, which is not timed.
type Setup = fn(&Session) -> Session;

/// The name, usual size, set-up and function of each load.
const LOADS: [(&str, usize, Setup, Load); 13] = [
    ("growth-pods", 100, Session::clone, pods),
    ("growth-nodes", 50, Session::clone, nodes),
    ("growth-services", 50, Session::clone, services),
    ("growth-endpoints", 100, Session::clone, endpoints),
    ("growth-policies", 200, Session::clone, policies),
    ("growth-busy-pods", 30, Session::clone, busy_pods),
    ("growth-time", 10, Session::clone, minutes),
    ("growth-commands", 300, Session::clone, commands),
    ("growth-csi-volumes", 30, with_csi_driver, csi_volumes),
    ("growth-static-volumes", 50, Session::clone, static_volumes),
    ("growth-statefulset", 50, Session::clone, ordered_pods),
    ("growth-daemonset-rollout", 20, Session::clone, daemon_set_rollout),
    ("growth-unschedulable", 300, Session::clone, unschedulable_pods),
];
const WORKERS: usize = 30;
const TIMEOUT: Duration = Duration::from_secs(3600);

/// Returns the names of the loads, each of which can be run alone.
pub fn growth_loads() -> impl Iterator<Item = &'static str> {
    LOADS.into_iter().map(|(name, ..)| name)
}

/// Returns the ratio of the load `only`, or else of each load.
pub(crate) fn ratios(meter: Meter, only: Option<&str>) -> Vec<Figure> {
    let start = boot(WORKERS);
    let ratio = |(name, size, set_up, load): (_, usize, Setup, Load)| {
        let start = set_up(&start);
        let run = |factor: usize| {
            let mut session = Box::new(start.clone());
            (meter.time(|| load(&mut session, factor * size)).1, session)
        };
        // Ten usual runs around the large one take as long as it does, and so meet similar noise.
        // All sessions stay alive, or only the large run would pay for touching new memory.
        let runs = [1, 1, 1, 1, 1, 10, 1, 1, 1, 1, 1].map(run);
        let large = runs[5].0;
        let total = runs.iter().map(|(seconds, _)| seconds).sum::<f64>();
        Figure { name, value: 10.0 * large / (total - large), unit: "x" }
    };
    LOADS
        .into_iter()
        .filter(|(name, ..)| only.is_none_or(|only| only == *name))
        .map(ratio)
        .collect()
}

/// Returns a cluster that has run for a minute.
fn boot(workers: usize) -> Session {
    let workers = (1..=workers).map(|n| Machine::new(format!("node-{n}"))).collect();
    let mut session = Session::new(Config { workers, ..Config::new(1, 1, Style::Kubeadm) });
    play(&mut session, Duration::from_secs(60));
    session
}

/// Runs a command line to its end.
fn run(session: &mut Session, line: String) {
    session.execute(Command::Type { line });
    finish_command(session);
}

fn finish_command(session: &mut Session) {
    play_until(session, TIMEOUT, |cluster| !cluster.terminal().busy());
    let screen = session.cluster().terminal().screen();
    let command = screen.command(screen.commands_end() - 1).expect("a line was run");
    assert_eq!(command.ended.map(|(_, exit)| exit), Some(0), "a command failed");
}

/// Applies a manifest and waits until `count` pods run.
fn deploy(session: &mut Session, manifest: &str, count: usize) {
    apply(session, "load", manifest);
    finish_command(session);
    play_until(session, TIMEOUT, |cluster| all_pods_running(cluster, count));
    // The last endpoints reach every node.
    play(session, Duration::from_secs(5));
}

/// Returns the manifest of a Deployment and a Service over its pods.
fn exposed(name: &str, replicas: usize) -> String {
    let deployment = deployment(name, replicas, "nginx:1.28");
    format!(
        "{deployment}---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\n\
         spec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}\n---\n"
    )
}

fn pods(session: &mut Session, count: usize) {
    deploy(session, &deployment("web", count, "nginx:1.28"), count);
}

/// Boots a cluster of its own.
fn nodes(session: &mut Session, count: usize) {
    *session = boot(count);
    let nodes = session.cluster().collection(Resource::NODES);
    assert_eq!(nodes.map(|nodes| nodes.len()), Some(1 + count), "a node did not register");
}

/// Creates Services with a Deployment each.
fn services(session: &mut Session, count: usize) {
    let manifest: String = (0..count).map(|n| exposed(&format!("web-{n}"), 1)).collect();
    deploy(session, &manifest, count);
}

/// Creates one Service over all pods.
fn endpoints(session: &mut Session, count: usize) {
    deploy(session, &exposed("web", count), count);
}

/// Creates NetworkPolicies, and sends requests that only the last of them allows.
fn policies(session: &mut Session, count: usize) {
    let policy = |n| {
        format!(
            "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {{name: p-{n:04}}}\n\
             spec: {{podSelector: {{matchLabels: {{app: web}}}}, \
             ingress: [{{from: [{{podSelector: {{matchLabels: {{run: client-{n}}}}}}}]}}]}}\n---\n"
        )
    };
    run(session, format!("kubectl run client-{count} --image=httpd:2.4"));
    deploy(session, &(exposed("web", 1) + &(1..=count).map(policy).collect::<String>()), 2);
    run(session, format!("kubectl exec client-{count} -- ab -q -n 200 http://web/"));
}

/// Runs pods that print without a pause for five minutes.
fn busy_pods(session: &mut Session, count: usize) {
    let command = "        command: [sh, -c, 'while true; do echo a; done']\n";
    deploy(session, &(deployment("busy", count, "busybox:1.37") + command), count);
    play(session, Duration::from_secs(300));
}

/// Lets a cluster run a CronJob every minute.
fn minutes(session: &mut Session, count: usize) {
    let line = "kubectl create cronjob tick --image=busybox:1.37 --schedule='* * * * *' -- date";
    run(session, line.to_owned());
    play(session, Duration::from_secs(60 * count as u64));
}

/// Types commands that create, change and read objects.
fn commands(session: &mut Session, count: usize) {
    for n in 0..count {
        let (verb, rest) = [("create", ""), ("label", "tier=web"), ("get", "-o yaml")][n % 3];
        run(session, format!("kubectl {verb} configmap settings-{} {rest}", n / 3));
    }
}

const CLAIM_SPEC: &str = "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}";

/// Returns the manifest of a workload named `web`, with more fields for its spec and its container.
fn workload(kind: &str, spec: &str, container: &str) -> String {
    format!(
        "apiVersion: apps/v1\nkind: {kind}\nmetadata: {{name: web}}\n\
         spec: {{selector: {{matchLabels: {{app: web}}}}, template: {{\
         metadata: {{labels: {{app: web}}}}, \
         spec: {{containers: [{{name: web, image: 'nginx:1.28', {container}}}]}}}}, {spec}}}\n"
    )
}

/// Returns a copy of the cluster in which a CSI driver serves the default StorageClass.
fn with_csi_driver(session: &Session) -> Session {
    const CLASS: &str = "\n---\napiVersion: storage.k8s.io/v1\nkind: StorageClass\n\
        metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}\n\
        provisioner: hostpath.csi.k8s.io\nvolumeBindingMode: WaitForFirstConsumer\n";
    let driver = orrery_scenario::addon_manifest("csi-hostpath").expect("the add-on is built in");
    let mut session = session.clone();
    apply(&mut session, "driver", &[driver, CLASS].concat());
    finish_command(&mut session);
    play(&mut session, Duration::from_secs(60));
    session
}

/// Runs pods that each get a volume provisioned and attached.
fn csi_volumes(session: &mut Session, count: usize) {
    let spec = format!(
        "replicas: {count}, podManagementPolicy: Parallel, \
         volumeClaimTemplates: [{{metadata: {{name: data}}, spec: {CLAIM_SPEC}}}]"
    );
    let mounts = "volumeMounts: [{name: data, mountPath: /data}]";
    deploy(session, &workload("StatefulSet", &spec, mounts), count);
}

/// Creates PersistentVolumes with a claim each, and waits until all are bound.
fn static_volumes(session: &mut Session, count: usize) {
    let pair = |n| {
        format!(
            "apiVersion: v1\nkind: PersistentVolume\nmetadata: {{name: v{n}}}\n\
             spec: {{capacity: {{storage: 1Gi}}, accessModes: [ReadWriteOnce], \
             hostPath: {{path: /v{n}}}}}\n---\n\
             apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {{name: c{n}}}\n\
             spec: {CLAIM_SPEC}\n---\n"
        )
    };
    apply(session, "load", &(0..count).map(pair).collect::<String>());
    finish_command(session);
    play_until(session, TIMEOUT, |cluster| {
        let claims = cluster.collection(Resource::PERSISTENTVOLUMECLAIMS);
        let mut claims = claims.into_iter().flat_map(|claims| claims.iter().rev());
        claims.all(|claim| claim.part("status").at("phase").text() == "Bound")
    });
}

/// Starts the pods of a StatefulSet one after the other.
fn ordered_pods(session: &mut Session, count: usize) {
    apply(session, "load", &workload("StatefulSet", &format!("replicas: {count}"), ""));
    finish_command(session);
    run(session, "kubectl rollout status statefulset/web".to_owned());
}

/// Boots a cluster of its own, and updates a DaemonSet on one node after the other.
fn daemon_set_rollout(session: &mut Session, count: usize) {
    *session = boot(count);
    deploy(session, &workload("DaemonSet", "", ""), count);
    run(session, "kubectl set env daemonset/web VERSION=2".to_owned());
    run(session, "kubectl rollout status daemonset/web".to_owned());
}

/// Creates pods that fit no node, and lets the scheduler try them again for ten minutes.
fn unschedulable_pods(session: &mut Session, count: usize) {
    let requests = "resources: {requests: {cpu: 1000}}";
    apply(session, "load", &workload("Deployment", &format!("replicas: {count}"), requests));
    finish_command(session);
    play(session, Duration::from_secs(600));
    let pods = session.cluster().collection(Resource::PODS);
    assert_eq!(pods.map(|pods| pods.in_namespace("default").count()), Some(count));
}
