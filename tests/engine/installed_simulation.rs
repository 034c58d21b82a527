//! Randomized test of add-ons installed from manifests (MetalLB, ingress-nginx) under changes and
//! faults. Checks that no IP is assigned twice, and that every Service and Ingress host responds
//! after recovery.
//!
//! Each run is one cluster with a load balancer and an ingress controller. A failing run prints its
//! seed; `ORRERY_INSTALLED_SEED=7 cargo test installed_simulation` replays only that run.

use std::collections::BTreeMap;
use std::time::Duration;

use orrery::api::Resource;
use orrery::api::types::Service;
use orrery::cluster::{Command, Config, Record, Session};
use orrery::sim::Rng;

use crate::at_rest::check_at_rest;
use orrery_testkit::seeds;

/// Number of runs; `ORRERY_INSTALLED_RUNS` overrides it.
const RUNS: u64 = 2;
/// Number of random changes per run.
const CHANGES: usize = 25;
/// Seconds allowed for recovery: a lost node is marked NotReady after 50 s, and its pods are
/// rescheduled after 5 minutes.
const RECOVERY_SECS: u64 = 420;

struct Simulation {
    session: Session,
    rng: Rng,
    history: Vec<String>,
}

impl Simulation {
    fn new(seed: u64) -> Self {
        let session = Session::new(Config::teaching(seed));
        let mut sim = Self { session, rng: Rng::new(seed).split("installed"), history: Vec::new() };
        sim.advance(25);
        for name in ["metallb", "ingress-nginx", "ingress"] {
            let text = std::fs::read_to_string(format!("examples/{name}.yaml")).expect(name);
            sim.session.execute(Command::Write { name: format!("{name}.yaml"), text });
            sim.run(&format!("kubectl apply -f {name}.yaml"));
        }
        sim.advance(30);
        let text = std::fs::read_to_string("examples/metallb-pool.yaml").expect("the pool");
        sim.session.execute(Command::Write { name: "pool.yaml".to_owned(), text });
        sim.run("kubectl apply -f pool.yaml");
        sim
    }

    fn advance(&mut self, seconds: u64) {
        super::helpers::advance(&mut self.session, seconds);
    }

    /// Runs a shell command to completion and returns its output.
    fn run(&mut self, line: &str) -> String {
        self.history.push(line.to_owned());
        super::helpers::run(&mut self.session, line)
    }

    /// Applies one random change or fault.
    fn change(&mut self) {
        let number = self.rng.below(4);
        let host = format!("node-{}", 1 + self.rng.below(3));
        let line = match self.rng.below(9) {
            0 | 1 => format!(
                "kubectl expose deployment shop --name=s{number} --port=80 --type=LoadBalancer"
            ),
            2 => format!("kubectl delete service s{number} --ignore-not-found"),
            3 => format!(
                "kubectl patch service s{number} -p '{{\"spec\":{{\"type\":\"ClusterIP\"}}}}'"
            ),
            4 => "kubectl delete pod -n metallb-system -l component=controller --wait=false"
                .to_owned(),
            5 => {
                "kubectl delete pod -n metallb-system -l component=speaker --wait=false".to_owned()
            }
            6 => "kubectl delete pod -n ingress-nginx --all --wait=false".to_owned(),
            7 => {
                self.history.push(format!("power off {host}"));
                return self.session.execute(Command::PowerOff { host });
            }
            _ => {
                self.history.push(format!("power on {host}"));
                return self.session.execute(Command::PowerOn { host });
            }
        };
        self.run(&line);
    }

    /// Maps each assigned load balancer IP to its Service. Fails if two Services share an IP.
    fn assigned_ips(&self) -> Result<BTreeMap<String, String>, String> {
        let mut assigned_ips = BTreeMap::new();
        let services = self.session.cluster().collection(Resource::SERVICES);
        for object in services.into_iter().flat_map(|all| all.iter()) {
            let Some(service) = object.get::<Service>() else { continue };
            for ingress in service.status.load_balancer.ingress.iter() {
                let ip = ingress.at("ip").text().to_owned();
                let name = object.key().to_string();
                if let Some(other) = assigned_ips.insert(ip.clone(), name.clone()) {
                    return Err(format!("{other} and {name} both have {ip}"));
                }
            }
        }
        Ok(assigned_ips)
    }

    /// Checks that every LoadBalancer Service has an IP and serves the nginx page.
    fn check_reachable(&mut self) -> Result<(), String> {
        let assigned_ips = self.assigned_ips()?;
        let services = self.session.cluster().collection(Resource::SERVICES);
        let all = services.into_iter().flat_map(|all| all.iter());
        let load_balancers =
            all.filter(|it| it.get::<Service>().is_some_and(|it| it.spec.kind == "LoadBalancer"));
        if load_balancers.count() != assigned_ips.len() {
            return Err(format!("not every Service has an address: {assigned_ips:?}"));
        }
        for (ip, service) in &assigned_ips {
            let host = if service.starts_with("ingress") { "-H 'Host: shop.example' " } else { "" };
            let first = self.session.timeline().next_id();
            let page = self.run(&format!("curl -s -m 5 {host}http://{ip}"));
            if !page.contains("Welcome to nginx!") {
                let records =
                    self.session.timeline().from(first).map(|(_, record)| &record.payload);
                let hops = records.filter(|record| matches!(record, Record::Hop(..)));
                let hops = hops.map(ToString::to_string).collect::<Vec<_>>().join("\n");
                let pods = self.run("kubectl get pods -A -o wide");
                return Err(format!("{service} at {ip} returned {page:?}\n{hops}\n{pods}"));
            }
        }
        Ok(())
    }
}

/// Performs one run and returns its record hash.
fn simulate(seed: u64) -> Result<u64, String> {
    let mut sim = Simulation::new(seed);
    let mut result = Ok(());
    for _ in 0..CHANGES {
        sim.change();
        let pause = sim.rng.below(20);
        sim.advance(pause);
        result = result.and(sim.assigned_ips().map(drop));
    }
    for node in 1..=3 {
        sim.session.execute(Command::PowerOn { host: format!("node-{node}") });
    }
    sim.advance(RECOVERY_SECS);
    result = result.and_then(|()| sim.check_reachable());
    let mut cluster = sim.session.cluster().clone();
    result = result.and_then(|()| check_at_rest(&mut cluster, Duration::ZERO, "after recovery"));
    let hash = sim.session.cluster().record_hash();
    result.map(|()| hash).map_err(|error| format!("{error}\nafter:\n{}", sim.history.join("\n")))
}

#[test]
fn installed_addons_recover_from_faults() {
    for seed in seeds("INSTALLED", RUNS) {
        let outcome = simulate(seed);
        assert!(outcome.is_ok(), "ORRERY_INSTALLED_SEED={seed}: {}", outcome.unwrap_err());
        if seed == 0 {
            assert_eq!(outcome, simulate(seed), "the run is deterministic");
        }
    }
}
