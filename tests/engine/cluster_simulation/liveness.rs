//! Liveness mode, after TigerBeetle's: faults stay, and the cluster must work in spite of them.
//!
//! A random majority of the masters stays whole and connected, and the others get any faults. Ten
//! minutes later no worker and no pod may be lost, and a scale-up must finish. [`exception`] lists
//! what a real cluster would not survive either.

use std::time::Duration;

use orrery::api::types::{Deployment, Node, Pod};
use orrery::api::{Resource, Uid};
use orrery::cluster::{Command, Component, Config, MemberAction, Style};
use orrery::sim::Rng;

use super::generator::{control_plane, host};
use super::invariants::typed;
use super::simulation::{CheckResult, Simulation};
use crate::at_rest::check_at_rest;

const FAULTS_STAY: Duration = Duration::from_secs(600);
const SCALE_UP_TIMEOUT: Duration = Duration::from_secs(120);
const MANIFESTS: [&str; 4] =
    ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"];

impl Simulation {
    /// Returns a healthy cluster of three or five masters that serves a Deployment.
    pub(super) fn serving(seed: u64) -> Result<Self, String> {
        let mut rng = Rng::new(seed).split("liveness");
        let masters = [3, 5][(seed % 2) as usize];
        let workers = Config::teaching(0).workers;
        let config = Config { workers, ..Config::new(rng.next_u64(), masters, Style::Kubeadm) };
        let mut sim = Self::of(config, rng);
        sim.advance(Duration::from_secs(30))?;
        sim.type_line("kubectl create deployment web --image=nginx --replicas=6")?;
        sim.type_line("kubectl create service nodeport web --tcp=80 --node-port=30080")?;
        sim.await_replicas(6)?;
        Ok(sim)
    }

    pub(super) fn survive_minority(&mut self) -> CheckResult {
        let pods = self.ready_pods();
        let victims = self.pick_masters(self.cluster.topology().masters() / 2);
        for _ in 0..=self.rng.below(3 * victims.len() as u64) {
            let victim = victims[self.rng.below(victims.len() as u64) as usize];
            let fault = self.fault_of(victim);
            self.execute(fault)?;
            let pause = self.rng.up_to(Duration::from_secs(60));
            self.advance(pause)?;
        }
        // An operator ends each exception by powering the machine off.
        for victim in victims {
            if exception(self, victim).is_some() {
                self.execute(Command::PowerOff { host: self.master_name(victim) })?;
            }
        }
        self.advance(FAULTS_STAY)?;
        self.check_nothing_lost(&pods)?;
        check_at_rest(&mut self.cluster, Duration::ZERO, "with a faulty minority")
    }

    pub(super) fn survive_majority(&mut self) -> CheckResult {
        let pods = self.ready_pods();
        for victim in self.pick_masters(self.cluster.topology().masters() / 2 + 1) {
            let host = self.master_name(victim);
            let fault = match self.rng.below(4) {
                0 => Command::PowerOff { host },
                1 => Command::Isolate { host },
                2 => Command::Member { host, deed: MemberAction::Pause },
                _ => Command::Stop { component: Component::Etcd(victim) },
            };
            self.execute(fault)?;
        }
        self.advance(FAULTS_STAY)?;
        check_at_rest(&mut self.cluster, Duration::ZERO, "without a majority")?;
        let page = self.type_line("for n in 1 2 3; do curl -s 192.168.1.10$n:30080; done")?;
        if page.matches("<title>Welcome to nginx!").count() != 3 {
            return Err(format!("the pods do not serve without a majority: {page}"));
        }
        self.settle()?;
        self.check_nothing_lost(&pods)
    }

    /// Returns a fault that touches only one master and its links.
    fn fault_of(&mut self, at: u8) -> Command {
        let own = self.master_name(at);
        let other = host(&self.cluster, &mut self.rng);
        let program = self.rng.below(4) as usize;
        let member = |deed| Command::Member { host: own.clone(), deed };
        match self.rng.below(16) {
            0 => Command::PowerOff { host: own },
            1 => Command::Isolate { host: own },
            2 | 3 => Command::Stop { component: Component::Etcd(at) },
            4 | 5 => Command::Stop { component: control_plane(at)[program] },
            6 => {
                Command::Stop { component: Component::Kubelet(self.cluster.topology().master(at)) }
            }
            7 | 8 => Command::Cut { a: own, b: other },
            9 => Command::CutOneWay { from: own, to: other },
            10 => Command::CutOneWay { from: other, to: own },
            11 => member(MemberAction::Pause),
            12 => member(MemberAction::SlowDisk { micros: self.rng.below(60_000) }),
            13 => Command::Worsen {
                a: own,
                b: other,
                loss_per_million: self.rng.below(200_000) as u32,
                delay_micros: self.rng.below(50_000),
                jitter_micros: self.rng.below(50_000),
            },
            _ => {
                let manifest = format!("/etc/kubernetes/manifests/{}.yaml", MANIFESTS[program]);
                Command::Type { line: format!("ssh {own} mv {manifest} /root") }
            }
        }
    }

    fn check_nothing_lost(&mut self, pods: &[Uid]) -> CheckResult {
        let nodes = self.stored::<Node>(Resource::NODES);
        let workers = nodes.iter().filter(|node| node.name().starts_with("node-"));
        if workers.filter(|node| node.is_ready()).count() != self.cluster.config().workers.len() {
            return Err("a worker is lost".to_owned());
        }
        if self.ready_pods() != pods {
            return Err("a pod is lost".to_owned());
        }
        self.type_line("kubectl scale deployment web --replicas=9")?;
        self.await_replicas(9)
    }

    fn await_replicas(&mut self, replicas: i32) -> CheckResult {
        let end = self.cluster.now() + SCALE_UP_TIMEOUT;
        while self.cluster.now() < end {
            self.advance(Duration::from_secs(5))?;
            let all = self.stored::<Deployment>(Resource::DEPLOYMENTS);
            if all.iter().any(|it| it.name() == "web" && it.status.ready_replicas == replicas) {
                return Ok(());
            }
        }
        Err(format!("the Deployment does not reach {replicas} replicas"))
    }

    fn ready_pods(&self) -> Vec<Uid> {
        let pods = self.stored::<Pod>(Resource::PODS);
        let ready = pods.iter().filter(|pod| pod.name().starts_with("web-") && pod.is_ready());
        ready.map(|pod| pod.uid()).collect()
    }

    fn stored<K: orrery::api::Kind>(&self, resource: Resource) -> Vec<orrery::api::Typed<K>> {
        self.cluster.store().map(|store| typed(store, resource)).unwrap_or_default()
    }

    /// Runs a line in the terminal to its end, and returns its output.
    fn type_line(&mut self, line: &str) -> Result<String, String> {
        self.execute(Command::Type { line: line.to_owned() })?;
        while self.cluster.terminal().busy() {
            self.advance(Duration::from_secs(1))?;
        }
        let screen = self.cluster.terminal().screen();
        Ok(screen.output(screen.commands_end() - 1))
    }

    fn pick_masters(&mut self, count: u8) -> Vec<u8> {
        let mut masters: Vec<u8> = (0..self.cluster.topology().masters()).collect();
        while masters.len() > usize::from(count) {
            masters.remove(self.rng.below(masters.len() as u64) as usize);
        }
        masters
    }

    fn master_name(&self, at: u8) -> String {
        let topology = self.cluster.topology();
        topology.name(topology.master(at)).to_string()
    }
}

/// Returns the reason why a real cluster would lose workers to the state of this master.
fn exception(sim: &Simulation, at: u8) -> Option<&'static str> {
    let host = sim.cluster.topology().master(at);
    let is_unprobed = sim.cluster.apiserver(at).is_some() && sim.cluster.kubelet(host).is_none();
    is_unprobed.then_some(
        "Only the kubelet's liveness probe ends an API server that lacks its etcd. HAProxy leaves \
         open connections alone, and a worker's kubelet closes its own only if no watch is open.",
    )
}
