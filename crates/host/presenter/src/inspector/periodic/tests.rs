//! Tests that each fault is the root of the cause chains of what it affects, and of nothing else.

use orrery_cluster::{Payload, Session};
use orrery_i18n::{Lang, story};
use orrery_machines::drills::DRILLS;
use orrery_scenario::ScriptRunner;
use orrery_view::pod::PodView;
use orrery_view::story::plain;
use orrery_view::subject::ObjectId;

use crate::inspector::{InspectContext, object};
use crate::map::picture::PictureTracker;
use crate::tests::scripts::{play, run};
use crate::timebar::History;

/// One pod per node, and a restart of node-3 that is the last thing to happen before the fault.
const SETUP: &str = "cluster kubeadm\nnodes 3\n\
    $ kubectl create deployment web --image=nginx --replicas=3\nwait 20s\n\
    power off node-3\npower on node-3\nwait 30s";
/// Events after the fault that have nothing to do with it.
const NOISE: &str = "wait 5s\ncut node-1 node-2\n$ kubectl label node node-1 a=b\n\
    $ kubectl create configmap other";

/// Faults of one etcd member, as the ends of `etcd HOST` directives. A full disk is not among them,
/// because its alarm stops the writes of the whole cluster.
const MEMBER_FAULTS: [&str; 7] =
    ["pause", "timeout", "crash", "slow-disk 200ms", "corrupt-data", "corrupt-snapshot", "wipe"];
/// A cluster that survives the loss of one etcd member.
const THREE_MASTERS: &str = "cluster kubeadm\nmasters 3\nnodes 3\n\
    $ kubectl create deployment web --image=nginx --replicas=3\n\
    $ kubectl run crash --image=busybox --overrides='{\"spec\":{\"nodeName\":\"node-1\"}}' -- false\n\
    wait 20s\npower off node-2";

struct Inspected {
    session: Session,
    pictures: PictureTracker,
    history: History,
}

impl Inspected {
    fn after(text: &str) -> Self {
        Self::of(run(text))
    }

    fn of(runner: ScriptRunner) -> Self {
        let session = runner.into_session();
        let mut pictures = PictureTracker::default();
        let mut history = History::default();
        pictures.update(session.cluster());
        history.update(&session);
        Self { session, pictures, history }
    }

    fn pods(&self) -> impl Iterator<Item = &PodView> {
        self.pictures.current().pods.values().filter(|pod| !pod.is_system())
    }

    fn chain(&self, id: &ObjectId) -> Vec<String> {
        let Self { session, pictures, history } = self;
        let view = object::view(InspectContext { session, pictures, history }, id);
        view.causes
            .iter()
            .map(|step| plain(&story::event(step.event().unwrap(), Lang::En)))
            .collect()
    }

    /// Asserts that an object's chain starts with `root` and mentions none of `others`.
    #[track_caller]
    fn check(&self, id: &ObjectId, root: &str, others: &[&str]) {
        let chain = self.chain(id);
        let is_off_topic = chain.iter().any(|step| others.iter().any(|it| step.contains(it)));
        let has_root = chain.first().is_some_and(|first| first.contains(root));
        assert!(has_root && !is_off_topic, "{id:?} should follow from {root}: {chain:#?}");
    }
}

#[test]
fn a_silent_node_and_its_pods_follow_from_the_fault() {
    for (fault, root) in [
        ("power off node-2", "You stopped node-2"),
        ("stop kubelet node-2", "You stopped"),
        ("isolate node-2", "You isolated node-2"),
        ("cut node-2 load-balancer", "load-balancer"),
        ("cut node-2 load-balancer one-way", "You blocked messages from node-2"),
        ("partition node-2 load-balancer,master", "You split the network"),
        ("degrade node-2 load-balancer delay=10m", "You degraded"),
        ("$ ssh node-2 systemctl stop kubelet", "systemctl stop kubelet"),
        ("$ ssh node-2 systemctl stop containerd", "systemctl stop containerd"),
        ("$ ssh node-2 poweroff", "poweroff"),
    ] {
        // Without its runtime a kubelet still reports, so its pod is unchanged, and then gone.
        let stuck = usize::from(!fault.contains("containerd"));
        for (wait, pods) in [("70s", stuck), ("400s", stuck + 1)] {
            let cluster = Inspected::after(&format!("{SETUP}\n{fault}\n{NOISE}\nwait {wait}"));
            cluster.check(&ObjectId::node("node-2"), root, &["node-1", "node-3"]);
            let chains: Vec<_> = cluster.pods().map(|pod| cluster.chain(&pod.object())).collect();
            let affected = chains.iter().filter(|chain| chain[0].contains(root));
            assert_eq!(affected.count(), pods, "the pod, and later its replacement: {chains:#?}");
            for pod in
                cluster.pods().filter(|pod| pods > 0 && pod.node.as_deref() == Some("node-2"))
            {
                cluster.check(&pod.object(), root, &["node-1", "node-3"]);
            }
        }
    }
}

#[test]
fn two_dead_nodes_keep_their_own_causes() {
    let cluster = Inspected::after(&format!("{SETUP}\npower off node-1\nisolate node-2\nwait 70s"));
    for pod in cluster.pods() {
        match pod.node.as_deref() {
            Some("node-1") => cluster.check(&pod.object(), "You stopped node-1", &["node-2"]),
            Some("node-2") => cluster.check(&pod.object(), "You isolated node-2", &["node-1"]),
            _ => {}
        }
    }
}

#[test]
fn retries_and_schedules_follow_their_own_workload() {
    for fault in [
        "",
        "stop kube-scheduler master\nwait 5s\nstart kube-scheduler master",
        "stop kube-controller-manager master\nwait 5s\nstart kube-controller-manager master",
        "stop kube-apiserver master\nwait 5s\nstart kube-apiserver master",
        "stop etcd master\nwait 5s\nstart etcd master",
        "etcd master pause\nwait 60s\netcd master resume",
        "etcd master crash",
        "etcd master full-disk\nwait 5s\netcd master free-disk\n$ etcdctl alarm disarm",
        "etcd master slow-disk 200ms",
        "stop kube-proxy node-1",
        "power off master\nwait 5s\npower on master",
        "finish web exit=1",
    ] {
        let cluster = Inspected::after(&format!(
            "{SETUP}\n$ kubectl create cronjob tick --image=busybox --schedule='* * * * *' -- true\n\
             $ kubectl run crash --image=busybox -- false\n\
             $ kubectl run stuck --image=nginx --overrides='{{\"spec\":{{\"nodeSelector\":{{\"x\":\"y\"}}}}}}'\n\
             wait 10s\n{fault}\n{NOISE}\nwait 400s"
        ));
        for (name, root) in
            [("tick", "create cronjob"), ("crash", "run crash"), ("stuck", "run stuck")]
        {
            let pod = cluster.pods().find(|pod| pod.name.starts_with(name)).expect(name);
            cluster.check(&pod.object(), root, &["web", "other"]);
        }
    }
}

/// Injects `fault` into `THREE_MASTERS`, and asserts that it enters no chain except those of nodes
/// whose heartbeats it stalls. Returns the number of pods on such nodes.
fn pods_affected(mut runner: ScriptRunner, fault: &str) -> usize {
    println!("after {fault}");
    play(&mut runner, THREE_MASTERS, &format!("{fault}\nwait 100s"));
    let cluster = Inspected::of(runner);
    let others = ["etcd", "message", "master"];
    cluster.check(&ObjectId::node("node-2"), "You stopped node-2", &others);
    assert_eq!(cluster.pods().count(), 4);
    let mut affected = 0;
    for pod in cluster.pods() {
        let id = pod.object();
        let node = pod.node.as_deref().unwrap();
        let is_marked = cluster.chain(&id).iter().any(|step| step.contains("node lifecycle"));
        if node == "node-2" {
            cluster.check(&id, "You stopped node-2", &others);
        } else if is_marked {
            let root = &cluster.chain(&id)[0];
            let host = fault.split(' ').nth(1).unwrap();
            assert!(root.starts_with("You "), "{root}");
            cluster.check(&id, host, &["node-2"]);
            affected += 1;
        } else {
            let root = if pod.name == "crash" { "run crash" } else { "create deployment web" };
            cluster.check(&id, root, &others);
        }
    }
    affected
}

#[test]
fn a_fault_of_one_etcd_member_is_the_root_only_of_what_it_stalls() {
    let mut affected = 0;
    for fault in MEMBER_FAULTS {
        // One member is the leader, and one serves the controller manager's apiserver.
        for master in 1..=3 {
            affected += pods_affected(run(THREE_MASTERS), &format!("etcd master-{master} {fault}"));
        }
    }
    assert!(affected > 0, "a paused member stalls the heartbeats that go through its apiserver");
}

#[test]
fn a_fault_of_one_raft_message_is_not_the_cause_of_later_writes() {
    for action in ["deliver", "hold", "drop", "duplicate", "delay 45s"] {
        let mut runner = run(THREE_MASTERS);
        let number = (0..1000).find_map(|_| {
            play(&mut runner, THREE_MASTERS, "step message");
            let mut packets = runner.session().cluster().in_flight();
            packets.find(|it| matches!(it.2.payload, Payload::Peer(_))).map(|it| it.1)
        });
        let fault = format!("message {} {action}", number.expect("a Raft message"));
        assert_eq!(pods_affected(runner, &fault), 0);
    }
}

#[test]
fn killed_containers_follow_from_the_command() {
    let cluster = Inspected::after(&format!("{SETUP}\nfinish web exit=1\n{NOISE}\nwait 30s"));
    cluster.pods().for_each(|pod| cluster.check(&pod.object(), "finish web", &["other"]));
}

#[test]
fn a_drill_is_the_root_only_of_what_it_breaks() {
    for drill in &DRILLS {
        let cluster = Inspected::after(&format!("cluster drill\ndrill {}\nwait 90s", drill.name));
        let worker = &cluster.pictures.current().workers["worker-1"];
        let is_broken = worker.status() != "Ready";
        if is_broken {
            cluster.check(&ObjectId::node("worker-1"), "You ran drill", &["master-1"]);
        }
        for pod in cluster.pods() {
            let chain = cluster.chain(&pod.object());
            let is_affected = is_broken && pod.look != orrery_view::pod::PodDisplayState::Ready;
            assert_eq!(chain[0] == "You ran drill", is_affected, "{}: {chain:#?}", drill.name);
        }
    }
}
