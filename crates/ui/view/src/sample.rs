//! Fixture clusters for view model tests. Nothing here is simulated.

use smol_str::{SmolStr, format_smolstr};

use crate::node::{
    Bar, ComponentState, Duty, EtcdView, MasterView, NodeComponents, NodeCondition, Power,
    RaftRole, WorkerView,
};
use crate::object::ObjectView;
use crate::overview::{Cell, Zone};
use crate::picture::{Picture, PictureChange};
use crate::pod::{Owner, PodDisplayState, PodId, PodView};
use crate::subject::ObjectId;

const REPLICA_SET: &str = "order-tracking-6d4b8f7c9";

/// Returns three masters, three workers and a six-replica Deployment with one unscheduled pod.
pub fn teaching() -> Picture {
    let mut picture = Picture::default();
    for number in 1..=3 {
        let master = master(number);
        picture.balancer.backends.push((master.name.clone(), true));
        picture.apply(PictureChange::Master(master));
        picture.apply(PictureChange::Worker(worker(number)));
    }
    for pod in [
        pod("2xk7p", Some("node-1"), "Running", true),
        pod("8lq4d", Some("node-2"), "Running", true),
        pod("m5t9c", Some("node-1"), "Running", true),
        pod("r4n6b", Some("node-2"), "Running", false),
        pod("c9v2m", Some("node-3"), "ContainerCreating", false),
        pod("w7h5z", None, "Pending", false),
    ] {
        picture.apply(PictureChange::Pod(pod));
    }
    picture.apply(PictureChange::Object(deployment()));
    picture
}

/// Returns a master. The second leads etcd and schedules, and the third runs the controllers.
fn master(number: usize) -> MasterView {
    let role = if number == 2 { RaftRole::Leader } else { RaftRole::Follower };
    let duty = |active| Some(if number == active { Duty::Active } else { Duty::Standby });
    MasterView {
        name: format_smolstr!("master-{number}"),
        power: Power::On,
        condition: NodeCondition::Ready,
        has_node: true,
        etcd: Some(EtcdView { role, term: 3, commit: 231 }),
        apiserver: Some(214),
        scheduler: duty(2),
        controllers: duty(3),
        as_worker: None,
    }
}

fn worker(number: usize) -> WorkerView {
    WorkerView {
        name: format_smolstr!("node-{number}"),
        power: Power::On,
        condition: NodeCondition::Ready,
        has_node: true,
        zone: SmolStr::default(),
        cordoned: false,
        taints: Vec::new(),
        cpu: Bar::default(),
        memory: Bar::default(),
        pods_max: 110,
        components: Some(NodeComponents {
            runtime: "containerd".into(),
            states: [ComponentState::Running; 3],
        }),
    }
}

fn deployment() -> ObjectView {
    ObjectView {
        id: ObjectId::new("Deployment", "default", "order-tracking"),
        owner: None,
        ready: Some((3, 6)),
        slot: Some(0),
        note: SmolStr::default(),
        uncreated: None,
        containers: Vec::new(),
        targets: Vec::new(),
    }
}

fn pod(suffix: &str, node: Option<&str>, status: &str, is_ready: bool) -> PodView {
    let message = if node.is_none() { "0/3 nodes are available: 3 Insufficient cpu." } else { "" };
    PodView {
        id: PodId(suffix.into()),
        namespace: "default".into(),
        name: format_smolstr!("{REPLICA_SET}-{suffix}"),
        owner: Owner { id: deployment().id, slot: 0 },
        controller: Some(ObjectId::new("ReplicaSet", "default", REPLICA_SET)),
        node: node.map(SmolStr::from),
        look: PodDisplayState::from_status(status, is_ready),
        status: status.into(),
        ip: SmolStr::default(),
        ready: (is_ready.into(), 1),
        restarts: 0,
        message: message.into(),
        cpu_milli: 500,
        memory_bytes: 256 << 20,
        is_made_to_crash: false,
        is_last_reported: false,
        has_generated_name: true,
    }
}

/// Returns a zone of ready nodes with two ready pods each.
pub fn zone(name: &str, nodes: usize) -> Zone {
    let cell = |n| Cell {
        name: format!("{name}-{n}").into(),
        condition: NodeCondition::Ready,
        is_off: false,
        is_cordoned: false,
        fullness: 50,
        pods: [2, 0, 0, 0, 0],
    };
    Zone { name: name.into(), cells: (0..nodes).map(cell).collect() }
}
