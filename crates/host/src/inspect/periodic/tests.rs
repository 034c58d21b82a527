//! Tests that each fault is the root of the cause chains of what it affects, and of nothing else.

use orrery_cluster::Session;
use orrery_machines::drills::DRILLS;
use orrery_scenario::{Script, ScriptRunner};
use orrery_view::i18n::Lang;
use orrery_view::pod::PodView;
use orrery_view::story::plain;
use orrery_view::subject::ObjectId;

use crate::history::History;
use crate::inspect::{InspectContext, object};
use crate::picture::PictureTracker;

/// One pod per node, and a restart of node-3 that is the last thing to happen before the fault.
const SETUP: &str = "cluster kubeadm\nnodes 3\n\
    $ kubectl create deployment web --image=nginx --replicas=3\nwait 20s\n\
    power off node-3\npower on node-3\nwait 30s";
/// Events after the fault that have nothing to do with it.
const NOISE: &str = "wait 5s\ncut node-1 node-2\n$ kubectl label node node-1 a=b\n\
    $ kubectl create configmap other";

struct Inspected {
    session: Session,
    pictures: PictureTracker,
    history: History,
}

impl Inspected {
    fn after(text: &str) -> Self {
        let (script, errors) = Script::parse(text);
        assert_eq!(errors, []);
        let mut runner = ScriptRunner::new(&script);
        script.steps.iter().for_each(|step| _ = runner.play(step));
        let session = runner.into_session();
        let (mut pictures, mut history) = (PictureTracker::default(), History::default());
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
        view.causes.iter().map(|step| plain(&Lang::En.event(step.event().unwrap()))).collect()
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
        ("cut node-2 load-balancer one-way", "one-way"),
        ("partition node-2 load-balancer,master", "partition"),
        ("degrade node-2 load-balancer delay=10m", "worsen"),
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
            cluster.check(&ObjectId::node("worker-1"), drill.name, &["master-1"]);
        }
        for pod in cluster.pods() {
            let chain = cluster.chain(&pod.object());
            let is_affected = is_broken && pod.look != orrery_view::pod::PodDisplayState::Ready;
            assert_eq!(chain[0].contains(drill.name), is_affected, "{}: {chain:#?}", drill.name);
        }
    }
}
