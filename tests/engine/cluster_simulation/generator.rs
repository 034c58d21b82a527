//! Generates random commands and faults.

use orrery::api::Resource;
use orrery::cluster::{Cluster, Command, Component, MemberAction, Tuning};
use orrery::sim::Rng;

/// Maximum replicas per Deployment, chosen so that all Deployments fit on the smallest cluster.
const REPLICAS_MAX: u64 = 12;
/// Maximum number of Deployments.
const DEPLOYMENTS_MAX: u64 = 3;

#[derive(Default)]
pub(super) struct CommandGenerator {
    /// Number of shell commands generated so far; varies the image tag.
    generated: u64,
}

impl CommandGenerator {
    /// Returns a random command, or `None` to do nothing this turn.
    pub(super) fn generate(&mut self, cluster: &Cluster, rng: &mut Rng) -> Option<Command> {
        if rng.chance(550_000) {
            return self.generate_line(cluster, rng);
        }
        Some(match rng.below(20) {
            0 => Command::PowerOff { host: host(cluster, rng) },
            1..=3 => Command::PowerOn { host: host(cluster, rng) },
            4 => Command::Stop { component: component(cluster, rng) },
            5..=7 => Command::Start { component: component(cluster, rng) },
            8 => Command::Cut { a: host(cluster, rng), b: host(cluster, rng) },
            9 => Command::Isolate { host: host(cluster, rng) },
            10 => Command::MendAll,
            11 | 12 => Command::Member { host: master(cluster, rng), deed: member_fault(rng) },
            13 => Command::Member { host: master(cluster, rng), deed: MemberAction::Resume },
            14 => Command::CutOneWay { from: host(cluster, rng), to: host(cluster, rng) },
            15 => Command::Worsen {
                a: host(cluster, rng),
                b: host(cluster, rng),
                loss_per_million: rng.below(200_000) as u32,
                delay_micros: rng.below(50_000),
                jitter_micros: rng.below(50_000),
            },
            16 => Command::Timers { aligned: rng.chance(500_000) },
            17 => Command::Tune { tuning: tuning(rng) },
            18 => {
                let one = master(cluster, rng);
                let other = master(cluster, rng);
                Command::Partition { groups: vec![vec![one], vec![other]] }
            }
            _ => Command::Finish { prefix: "web".to_owned(), code: rng.below(2) as i32 },
        })
    }

    /// Returns the commands that undo every fault that `generate` can inject.
    pub(super) fn recovery_commands(cluster: &Cluster) -> Vec<Command> {
        let topology = cluster.topology();
        let hosts = || topology.hosts().filter(|host| *host < topology.balancer());
        let power_on =
            hosts().map(|host| Command::PowerOn { host: topology.name(host).to_string() });
        let started =
            hosts().map(Component::Kubelet).chain((0..topology.masters()).flat_map(control_plane));
        let started = started.filter(|component| exists(cluster, *component));
        let start = started.map(|component| Command::Start { component });
        let masters =
            (0..topology.masters()).map(|at| topology.name(topology.master(at)).to_string());
        let resume = masters.flat_map(|host| {
            [MemberAction::Resume, MemberAction::SlowDisk { micros: 0 }]
                .map(|action| Command::Member { host: host.clone(), deed: action })
        });
        let reset_tuning = Command::Tune { tuning: Tuning::default() };
        [Command::MendAll, reset_tuning]
            .into_iter()
            .chain(power_on)
            .chain(start)
            .chain(resume)
            .collect()
    }

    /// Returns a random kubectl command. If the terminal is busy, returns at most an interrupt.
    fn generate_line(&mut self, cluster: &Cluster, rng: &mut Rng) -> Option<Command> {
        if cluster.terminal().busy() {
            return rng.chance(200_000).then_some(Command::Interrupt);
        }
        let name = format!("web-{}", rng.below(DEPLOYMENTS_MAX));
        let replicas = rng.below(REPLICAS_MAX + 1);
        self.generated += 1;
        let line = match rng.below(10) {
            0..=2 => {
                format!("kubectl create deployment {name} --image=nginx:1.28 --replicas={replicas}")
            }
            3..=4 => format!("kubectl scale deployment {name} --replicas={replicas}"),
            5..=6 => {
                format!(
                    "kubectl set image deployment/{name} nginx=nginx:1.{}",
                    20 + self.generated % 10
                )
            }
            7 => format!("kubectl delete deployment {name} --wait=false"),
            8 => format!("kubectl delete pod {} --wait=false", pod(cluster, rng)?),
            _ => "kubectl get pods -o wide".to_owned(),
        };
        Some(Command::Type { line })
    }
}

pub(super) fn host(cluster: &Cluster, rng: &mut Rng) -> String {
    let topology = cluster.topology();
    let hosts = topology.hosts().filter(|host| *host < topology.balancer());
    let hosts: Vec<_> = hosts.collect();
    topology.name(hosts[rng.below(hosts.len() as u64) as usize]).to_string()
}

fn master(cluster: &Cluster, rng: &mut Rng) -> String {
    let topology = cluster.topology();
    let at = rng.below(u64::from(topology.masters())) as u8;
    topology.name(topology.master(at)).to_string()
}

/// Returns a random etcd member fault that loses no durable state.
fn member_fault(rng: &mut Rng) -> MemberAction {
    match rng.below(4) {
        0 => MemberAction::Pause,
        1 => MemberAction::TimeOut,
        2 => MemberAction::Crash,
        _ => MemberAction::SlowDisk { micros: rng.below(60_000) },
    }
}

fn component(cluster: &Cluster, rng: &mut Rng) -> Component {
    let masters = u64::from(cluster.topology().masters());
    let all = control_plane(rng.below(masters) as u8);
    all[rng.below(all.len() as u64) as usize]
}

pub(super) fn control_plane(master: u8) -> [Component; 4] {
    [
        Component::Etcd(master),
        Component::Apiserver(master),
        Component::Scheduler(master),
        Component::ControllerManager(master),
    ]
}

/// Returns whether the cluster runs this component; bare clusters have only stand-in kubelets.
fn exists(cluster: &Cluster, component: Component) -> bool {
    match component {
        Component::Kubelet(host) => cluster.has_kubelet(host),
        _ => true,
    }
}

fn pod(cluster: &Cluster, rng: &mut Rng) -> Option<String> {
    let pods: Vec<_> = cluster.collection(Resource::PODS)?.in_namespace("default").collect();
    Some(pods.get(rng.below(pods.len() as u64) as usize)?.name().to_owned())
}

/// Returns random etcd flags, including combinations that etcd would reject.
fn tuning(rng: &mut Rng) -> Tuning {
    Tuning {
        heartbeat_ms: rng.below(300) as u32,
        election_ms: rng.below(3000) as u32,
        spread_ms: rng.below(3000) as u32,
        pre_vote: rng.chance(500_000),
        check_quorum: rng.chance(500_000),
        single_entries: rng.chance(500_000),
        snapshot_count: rng.below(1000) + 1,
        corrupt_check_ms: 0,
    }
}
