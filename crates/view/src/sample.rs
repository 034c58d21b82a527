//! Fixture clusters for view model tests. Nothing here is simulated.

use smol_str::{SmolStr, format_smolstr};

use crate::node::{
    Bar, ComponentState, Duty, EtcdView, MasterView, NodeComponents, NodeCondition, Power,
    RaftRole, Share, WorkerView,
};
use crate::object::ObjectView;
use crate::overview::{Cell, Zone};
use crate::owners::Owners;
use crate::picture::Picture;
use crate::pod::{Owner, PodDisplayState, PodId, PodView};
use crate::subject::ObjectId;

/// Adds `master-1` to `master-N`, with number `leader` as the Raft leader.
fn masters(picture: &mut Picture, count: usize, leader: Option<usize>, term: u64, commit: u64) {
    for n in 1..=count {
        let name = format_smolstr!("master-{n}");
        let role = match leader {
            Some(leader) if leader == n => RaftRole::Leader,
            _ => RaftRole::Follower,
        };
        let duty = |active: usize| {
            if n == active { Duty::Active } else { Duty::Standby }
        };
        let master = MasterView {
            has_node: true,
            name: name.clone(),
            power: Power::On,
            condition: NodeCondition::Ready,
            etcd: Some(EtcdView { role, term, commit }),
            apiserver: Some(commit - 17),
            scheduler: Some(duty(2.min(count))),
            controllers: Some(duty(3.min(count))),
        };
        picture.balancer.backends.push((name.clone(), true));
        picture.masters.insert(name, master);
    }
}

/// Adds an empty worker.
fn worker(picture: &mut Picture, name: &str, cpu_milli: u64, memory_gi: u64) {
    let bar = |capacity| Bar { capacity, shares: Vec::new() };
    let view = WorkerView {
        name: name.into(),
        power: Power::On,
        condition: NodeCondition::Ready,
        zone: Default::default(),
        cordoned: false,
        taints: Vec::new(),
        cpu: bar(cpu_milli),
        memory: bar(memory_gi << 30),
        pods_max: 110,
        components: Some(NodeComponents {
            runtime: "containerd".into(),
            states: [ComponentState::Running; 3],
        }),
    };
    picture.workers.insert(name.into(), view);
}

/// The description of a fixture pod.
struct PodFixture<'a> {
    pub name: &'a str,
    pub node: Option<&'a str>,
    pub status: &'a str,
    /// Whether the containers are ready.
    pub ready: bool,
    /// The kind and name of the top-level workload.
    pub owner: (&'a str, &'a str),
    pub namespace: &'a str,
    /// Millicores and mebibytes.
    pub requests: (u64, u64),
}

/// Adds a pod to the picture and its requests to its node.
fn pod(picture: &mut Picture, owners: &mut Owners, fixture: &PodFixture<'_>) {
    let owner = ObjectId::new(fixture.owner.0, fixture.namespace, fixture.owner.1);
    let slot = owners.slot(&owner);
    let controller = match fixture.owner.0 {
        "Deployment" => {
            let set = fixture.name.rsplit_once('-').map_or(fixture.name, |(set, _)| set);
            ObjectId::new("ReplicaSet", fixture.namespace, set)
        }
        _ => owner.clone(),
    };
    let (cpu, memory) = (fixture.requests.0, fixture.requests.1 << 20);
    let is_unscheduled = fixture.node.is_none();
    let view = PodView {
        id: PodId(format_smolstr!("{}-{}", fixture.namespace, fixture.name)),
        namespace: fixture.namespace.into(),
        name: fixture.name.into(),
        owner: Owner { id: owner, slot },
        controller: Some(controller),
        node: fixture.node.map(SmolStr::from),
        look: PodDisplayState::from_status(fixture.status, fixture.ready),
        status: fixture.status.into(),
        ip: SmolStr::default(),
        is_made_to_crash: false,
        is_last_reported: false,
        ready: (u16::from(fixture.ready), 1),
        restarts: if fixture.status == "CrashLoopBackOff" { 4 } else { 0 },
        message: if is_unscheduled {
            let nodes = picture.workers.len();
            format_smolstr!("0/{nodes} nodes are available: {nodes} Insufficient cpu.")
        } else {
            "".into()
        },
        cpu_milli: cpu,
        memory_bytes: memory,
    };
    if let Some(worker) = fixture.node.and_then(|name| picture.workers.get_mut(name)) {
        add(&mut worker.cpu, slot, cpu);
        add(&mut worker.memory, slot, memory);
    }
    picture.pods.insert(view.id.clone(), view);
}

fn add(bar: &mut Bar, slot: u8, amount: u64) {
    match bar.shares.iter_mut().find(|share| share.slot == slot) {
        Some(share) => share.amount += amount,
        None => bar.shares.push(Share { slot, amount }),
    }
}

/// Adds a workload, and a Deployment's ReplicaSet, counting the pods already added.
fn workload(picture: &mut Picture, id: &ObjectId, set: Option<&str>, desired: u32) {
    let owned_pods = || picture.pods.values().filter(|pod| pod.owner.id == *id);
    let ready = owned_pods().filter(|pod| pod.look == PodDisplayState::Ready).count() as u32;
    let slot = owned_pods().next().map(|pod| pod.owner.slot);
    let view = |id: ObjectId, owner, slot| ObjectView {
        uncreated: None,
        containers: Vec::new(),
        targets: Vec::new(),
        id,
        owner,
        ready: Some((ready, desired)),
        slot,
        note: SmolStr::default(),
    };
    let top = view(id.clone(), None, slot);
    picture.objects.insert(id.clone(), top);
    if let Some(set) = set {
        let set = ObjectId::new("ReplicaSet", &id.namespace, set);
        let below = view(set.clone(), Some(id.clone()), None);
        picture.objects.insert(set, below);
    }
}

/// Returns three masters, three workers and a six-replica Deployment with one unscheduled pod.
pub fn teaching() -> Picture {
    const PODS: [(&str, Option<&str>, &str, bool); 6] = [
        ("2xk7p", Some("node-1"), "Running", true),
        ("8lq4d", Some("node-2"), "Running", true),
        ("m5t9c", Some("node-1"), "Running", true),
        ("r4n6b", Some("node-2"), "Running", false),
        ("c9v2m", Some("node-3"), "ContainerCreating", false),
        ("w7h5z", None, "Pending", false),
    ];
    let mut picture = Picture::default();
    masters(&mut picture, 3, Some(2), 3, 231);
    for n in 1..=3 {
        worker(&mut picture, &format!("node-{n}"), 2000, 4);
    }
    let (set, mut owners) = ("order-tracking-6d4b8f7c9", Owners::default());
    for (suffix, node, status, ready) in PODS {
        let fixture = PodFixture {
            name: &format!("{set}-{suffix}"),
            node,
            status,
            ready,
            owner: ("Deployment", "order-tracking"),
            namespace: "default",
            requests: (500, 256),
        };
        pod(&mut picture, &mut owners, &fixture);
    }
    let id = ObjectId::new("Deployment", "default", "order-tracking");
    workload(&mut picture, &id, Some(set), 6);
    picture
}

/// Returns five masters and ten workers with long names and up to sixty pods each.
pub fn crowded() -> Picture {
    let mut picture = Picture::default();
    masters(&mut picture, 5, Some(3), 12, 48_231);
    for n in 1..=10 {
        worker(&mut picture, &format!("pool-highmem-a1b2-node-{n:02}"), 16_000, 64);
    }
    fill(&mut picture, 34);
    let cordoned = picture.workers.values_mut().nth(4);
    if let Some(worker) = cordoned {
        worker.cordoned = true;
    }
    picture
}

/// Spreads the pods of five workloads over all workers, roughly `per_node` on each.
fn fill(picture: &mut Picture, per_node: usize) {
    const KINDS: [(&str, &str, u64); 5] = [
        ("Deployment", "checkout-service", 200),
        ("Deployment", "recommendation-engine-canary", 350),
        ("Deployment", "web", 100),
        ("DaemonSet", "node-exporter", 50),
        ("StatefulSet", "postgres", 500),
    ];
    const STATUSES: [&str; 9] = [
        "Running",
        "Running",
        "Running",
        "Running",
        "Running",
        "ContainerCreating",
        "Running",
        "CrashLoopBackOff",
        "Terminating",
    ];
    let mut owners = Owners::default();
    let nodes: Vec<SmolStr> = picture.workers.keys().cloned().collect();
    let mut serial = 0usize;
    for (index, node) in nodes.iter().enumerate() {
        // The counts are uneven on purpose, but deterministic.
        let count = per_node * (40 + index * 37 % 60) / 70;
        for _ in 0..count {
            serial += 1;
            let (kind, owner, cpu) = KINDS[serial * 7 % 11 % KINDS.len()];
            let name = format!("{owner}-7c9d8b6f5-{}", suffix(serial));
            let status = STATUSES[serial * 5 % 31 % STATUSES.len()];
            let fixture = PodFixture {
                name: &name,
                node: Some(node),
                status,
                ready: status == "Running" && !serial.is_multiple_of(17),
                owner: (kind, owner),
                namespace: "shop",
                requests: (cpu, 256),
            };
            pod(picture, &mut owners, &fixture);
        }
    }
    for (kind, owner, cpu) in KINDS {
        let id = ObjectId::new(kind, "shop", owner);
        for _ in 0..if owner == "postgres" { 9 } else { 0 } {
            serial += 1;
            let name = format!("{owner}-{}", suffix(serial));
            let fixture = PodFixture {
                name: &name,
                node: None,
                status: "Pending",
                ready: false,
                owner: (kind, owner),
                namespace: "shop",
                requests: (cpu, 256),
            };
            pod(picture, &mut owners, &fixture);
        }
        let desired = picture.pods.values().filter(|pod| pod.owner.id == id).count() as u32;
        let set = format!("{owner}-7c9d8b6f5");
        let set = (kind == "Deployment").then_some(set.as_str());
        workload(picture, &id, set, desired);
    }
}

/// Returns a five-character suffix like that of `generateName`.
fn suffix(serial: usize) -> String {
    const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
    let mut rest = serial * 7_919 + 104_729;
    let mut out = String::new();
    for _ in 0..5 {
        out.push(char::from(LETTERS[rest % LETTERS.len()]));
        rest /= LETTERS.len();
        rest += serial * 31;
    }
    out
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
