//! One simulation run: a cluster and the log of commands applied to it.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use orrery::api::Resource;
use orrery::apiserver::Stored;
use orrery::cluster::{Cluster, Command, Config, Machine, Style, Time, Tuning};
use orrery::etcd::mvcc::Store;
use orrery::sim::Rng;

use super::generator::CommandGenerator;
use super::invariants::{Invariants, are_caches_equal, objects, unmet_condition};
use crate::at_rest::check_at_rest;

/// Duration of the fault injection phase.
const FAULT_PHASE: Duration = Duration::from_secs(400);
/// Time allowed to converge after faults are healed: a lost node is marked NotReady after 50 s, its
/// pods are evicted 300 s later, and image pulls back off for up to 300 s.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(900);
/// A little more than the default `progressDeadlineSeconds`.
const PROGRESS_DEADLINE: Duration = Duration::from_secs(630);
/// Maximum number of events to wait for all watch caches to catch up with the store.
const CATCH_UP_EVENTS_MAX: u32 = 200_000;

pub(super) struct Simulation {
    pub cluster: Cluster,
    pub rng: Rng,
    generator: CommandGenerator,
    invariants: Invariants,
    history: Vec<(Time, Command)>,
}

pub(super) type CheckResult = Result<(), String>;

impl Simulation {
    pub(super) fn new(style: Style, seed: u64) -> Self {
        let mut rng = Rng::new(seed).split(&format!("{style:?}"));
        let masters = [1, 3, 3, 3, 5][rng.below(5) as usize];
        let workers = (1..=2 + rng.below(4)).map(|n| Machine::new(format!("node-{n}"))).collect();
        let config = Config { workers, ..Config::new(rng.next_u64(), masters, style) };
        Self::of(config, rng)
    }

    pub(super) fn of(config: Config, rng: Rng) -> Self {
        Self {
            cluster: Cluster::new(config, &mut ()),
            rng,
            generator: CommandGenerator::default(),
            invariants: Invariants::default(),
            history: Vec::new(),
        }
    }

    pub(super) fn run(&mut self) -> CheckResult {
        self.run_fault_phase()?;
        // A short heartbeat interval raises the rate of events by design.
        let mut faulty = self.cluster.clone();
        faulty.execute(&Arc::new(Command::Tune { tuning: Tuning::default() }), &mut ());
        check_at_rest(&mut faulty, PROGRESS_DEADLINE, "with faults")?;
        self.settle()?;
        self.check_unschedulable()
    }

    /// Checks the rate of events after all progress deadlines, and again once the Deployments have
    /// lost their pods for good.
    fn check_unschedulable(&mut self) -> CheckResult {
        let line = "kubectl create deployment idle --image=nginx:1.28".to_owned();
        self.execute(Command::Type { line })?;
        check_at_rest(&mut self.cluster, PROGRESS_DEADLINE, "and healthy")?;
        let line = "kubectl cordon $(kubectl get nodes -o name); kubectl delete pods --all";
        self.execute(Command::Type { line: line.to_owned() })?;
        check_at_rest(&mut self.cluster, Duration::from_secs(60), "without pods")?;
        unmet_condition(&self.cluster).map(drop).ok_or_else(|| "no pod is missing".to_owned())
    }

    /// Runs the fault injection phase, issuing a random command every few seconds.
    fn run_fault_phase(&mut self) -> CheckResult {
        let end = self.cluster.now() + FAULT_PHASE;
        self.advance(Duration::from_secs(15))?;
        while self.cluster.now() < end {
            if let Some(command) = self.generator.generate(&self.cluster, &mut self.rng) {
                self.execute(command)?;
            }
            let pause = self.rng.up_to(Duration::from_secs(8));
            self.advance(pause)?;
        }
        Ok(())
    }

    /// Heals all faults and waits for the cluster to reach its desired state.
    pub(super) fn settle(&mut self) -> CheckResult {
        for command in CommandGenerator::recovery_commands(&self.cluster) {
            self.execute(command)?;
        }
        let end = self.cluster.now() + SETTLE_TIMEOUT;
        while let Some(missing) = unmet_condition(&self.cluster) {
            if self.cluster.now() >= end {
                return Err(format!("the cluster did not converge: {missing}"));
            }
            self.advance(Duration::from_secs(5))?;
        }
        // Lease renewals never stop, so wait for a moment between writes when every cache is
        // current.
        for _ in 0..CATCH_UP_EVENTS_MAX {
            if are_caches_equal(&self.cluster)? {
                return Ok(());
            }
            self.step(self.cluster.now() + Duration::from_secs(60))?;
        }
        Err("some cache never catches up with the store".to_owned())
    }

    pub(super) fn execute(&mut self, command: Command) -> CheckResult {
        self.history.push((self.cluster.now(), command.clone()));
        self.cluster.execute(&Arc::new(command), &mut ());
        self.invariants.check(&self.cluster)
    }

    pub(super) fn advance(&mut self, span: Duration) -> CheckResult {
        let until = self.cluster.now() + span;
        while self.step(until)? {}
        self.cluster.run_until(until, 1, &mut ());
        Ok(())
    }

    fn step(&mut self, until: Time) -> Result<bool, String> {
        let stepped = self.cluster.step(until, &mut ());
        self.invariants.check(&self.cluster)?;
        Ok(stepped)
    }
}

/// Prints the command log and the final objects, for failure reports.
impl fmt::Display for Simulation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let start = self.cluster.config().start;
        writeln!(f, "after {:?}:", self.cluster.now().since(start))?;
        for (at, command) in &self.history {
            writeln!(f, "  {:>10.3?} {command}", at.since(start))?;
        }
        self.cluster.store().map_or(Ok(()), |store| dump_objects(store, f))
    }
}

/// Writes the replicas, node name and status of every Deployment, ReplicaSet, pod and node.
fn dump_objects(store: &Store<Stored>, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    for resource in [Resource::DEPLOYMENTS, Resource::REPLICASETS, Resource::PODS, Resource::NODES]
    {
        for object in objects(store, resource) {
            let value = object.to_value();
            let spec = value.at("spec");
            let status = value.at("status");
            let fields = [spec.at("replicas"), spec.at("nodeName"), status];
            let fields: String =
                fields.iter().map(|value| format!(" {}", value.to_json())).collect();
            writeln!(f, "{resource:?} {} {}{fields}", object.key(), object.revision)?;
        }
    }
    Ok(())
}
