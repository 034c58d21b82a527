//! Randomized test of Service routing and NetworkPolicy, with invariants checked on every request.
//!
//! Each run is one cluster with two Services and three client pods. Pods, selectors and policies
//! change while the clients send requests. A failing run prints its seed;
//! `ORRERY_NETWORK_SEED=7 cargo test network_simulation` replays only that run.

use std::collections::BTreeSet;
use std::time::Duration;

use orrery::api::types::{Pod, Service};
use orrery::api::{Key, Resource};
use orrery::cluster::{Cluster, Command, Config, Hop, Record, Session};
use orrery::sim::Rng;

use orrery_testkit::seeds;

/// Number of runs; `ORRERY_NETWORK_RUNS` overrides it.
const RUNS: u64 = 3;
/// Number of requests per run.
const REQUESTS: usize = 40;
/// Allowed cache lag: a pod may still receive traffic for this many seconds after it is gone.
const LAG_SECS: usize = 3;

const SERVICES: [&str; 2] = ["web", "db"];
const CALLERS: [&str; 3] = ["shop", "admin", "guest"];

/// The ingress that a NetworkPolicy allows to a Service's pods: from all callers, none, or one.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
enum Access {
    #[default]
    Open,
    Closed,
    Only(&'static str),
}

struct Simulation {
    session: Session,
    rng: Rng,
    access: [Access; SERVICES.len()],
    /// The ready pods behind each Service, sampled every second, oldest first.
    ready_history: Vec<[BTreeSet<String>; SERVICES.len()]>,
    history: Vec<String>,
}

impl Simulation {
    fn new(seed: u64) -> Self {
        let session = Session::new(Config::teaching(seed));
        let rng = Rng::new(seed).split("network");
        let mut sim = Self {
            session,
            rng,
            access: Default::default(),
            ready_history: Vec::new(),
            history: Vec::new(),
        };
        sim.advance(25);
        for service in SERVICES {
            sim.run(&format!(
                "kubectl create deployment {service} --image=nginx:1.28 --replicas=2"
            ));
            sim.run(&format!("kubectl expose deployment {service} --port=80"));
        }
        for caller in CALLERS {
            let line = format!("kubectl run {caller} --image=busybox:1.37 -- sleep 100000");
            sim.run(&line);
        }
        sim.advance(25);
        sim
    }

    /// Advances time, sampling the ready pods every second.
    fn advance(&mut self, seconds: usize) {
        for _ in 0..seconds {
            let end = self.session.cluster().now() + Duration::from_secs(1);
            self.session.play(end, u64::MAX);
            let ready = SERVICES.map(|service| ready(self.session.cluster(), service));
            self.ready_history.push(ready);
        }
    }

    /// Runs a shell command to completion and returns its exit code.
    fn run(&mut self, line: &str) -> i32 {
        self.history.push(line.to_owned());
        self.session.execute(Command::Type { line: line.to_owned() });
        while self.session.cluster().terminal().busy() {
            self.advance(1);
        }
        let screen = self.session.cluster().terminal().screen();
        let command = screen.command(screen.commands_end() - 1).expect("the line was run");
        command.ended.expect("it has ended").1
    }

    /// Applies one random change to a Deployment, Service or NetworkPolicy.
    fn change(&mut self) {
        let at = self.rng.below(SERVICES.len() as u64) as usize;
        let service = SERVICES[at];
        let line = match self.rng.below(6) {
            0 => format!("kubectl scale deployment {service} --replicas={}", self.rng.below(4)),
            1 => format!("kubectl delete pod -l app={service} --wait=false"),
            2 => format!("kubectl rollout restart deployment {service}"),
            3 => {
                let label = if self.rng.chance(500_000) { service } else { "nobody" };
                format!("kubectl set selector service {service} app={label}")
            }
            _ => {
                let choices = [
                    Access::Open,
                    Access::Closed,
                    Access::Only(CALLERS[0]),
                    Access::Only(CALLERS[1]),
                ];
                self.access[at] = choices[self.rng.below(4) as usize];
                return self.set_policy(service, self.access[at]);
            }
        };
        self.run(&line);
    }

    fn set_policy(&mut self, service: &str, access: Access) {
        if access == Access::Open {
            self.run(&format!("kubectl delete networkpolicy {service} --ignore-not-found"));
            return;
        }
        let from = match access {
            Access::Only(caller) => {
                format!(
                    "\n  ingress:\n  - from:\n    - podSelector:\n        matchLabels: {{run: {caller}}}"
                )
            }
            _ => String::new(),
        };
        let text = format!(
            "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata:\n  name: {service}\nspec:\n  \
             podSelector:\n    matchLabels: {{app: {service}}}\n  policyTypes: [Ingress]{from}\n"
        );
        self.session.execute(Command::Write { name: "door.yaml".to_owned(), text });
        self.run("kubectl apply -f door.yaml");
    }

    /// Sends a request from a random caller to a random Service and checks the result.
    fn check_request(&mut self) -> Result<(), String> {
        let caller = CALLERS[self.rng.below(CALLERS.len() as u64) as usize];
        let at = self.rng.below(SERVICES.len() as u64) as usize;
        let service = SERVICES[at];
        let first = self.session.timeline().next_id();
        let code = self.run(&format!("kubectl exec {caller} -- wget -T 2 -qO- http://{service}"));
        let records = self.session.timeline().from(first);
        let hops: Vec<Hop> = records
            .filter_map(|(_, record)| match &record.payload {
                Record::Hop(_, hop) => Some(Hop::clone(hop)),
                _ => None,
            })
            .collect();
        let is_allowed = match self.access[at] {
            Access::Open => true,
            Access::Closed => false,
            Access::Only(only) => only == caller,
        };
        for hop in &hops {
            if let Hop::Found(name, ip) = hop {
                let expected_ip = cluster_ip(self.session.cluster(), service);
                if expected_ip != Some(ip.to_string()) {
                    return Err(format!("{name} is {ip}, but the API holds {expected_ip:?}"));
                }
            }
        }
        match (hops.last(), code) {
            (Some(Hop::Answered(pod, 200)), 0) => {
                let recent = self.ready_history.iter().rev().take(LAG_SECS);
                let was_ready = recent.into_iter().any(|all| all[at].contains(pod.as_str()));
                match (was_ready, is_allowed) {
                    (true, true) => Ok(()),
                    (false, _) => Err(format!("{pod} responded but is not ready in {service}")),
                    (_, false) => Err(format!("{caller} reached {pod} despite the policy")),
                }
            }
            (Some(Hop::Failed(_)), code) if code != 0 => Ok(()),
            (last, code) => Err(format!("a request ends with {code} and {last:?}")),
        }
    }
}

/// Returns the names of the ready pods that the Service selects.
fn ready(cluster: &Cluster, service: &str) -> BTreeSet<String> {
    let selector = cluster
        .collection(Resource::SERVICES)
        .and_then(|all| all.get(&Key::new("default", service)))
        .and_then(|service| Some(service.get::<Service>()?.spec.selector.clone()))
        .unwrap_or_default();
    let pods = cluster.collection(Resource::PODS).into_iter();
    let pods = pods.flat_map(|pods| pods.in_namespace("default"));
    let is_selected = |pod: &&orrery::api::Object| {
        let labels = &pod.meta().labels;
        !selector.is_empty() && selector.iter().all(|(key, value)| labels.get(key) == Some(value))
    };
    let is_ready = |pod: &&orrery::api::Object| pod.get::<Pod>().is_some_and(Pod::is_ready);
    pods.filter(is_selected).filter(is_ready).map(|pod| pod.name().to_owned()).collect()
}

fn cluster_ip(cluster: &Cluster, service: &str) -> Option<String> {
    let all = cluster.collection(Resource::SERVICES)?;
    let service = all.get(&Key::new("default", service))?;
    Some(service.get::<Service>()?.spec.cluster_ip.to_string())
}

#[test]
fn requests_reach_a_ready_pod_or_fail_with_a_reason() {
    for seed in seeds("NETWORK", RUNS) {
        let mut sim = Simulation::new(seed);
        for _ in 0..REQUESTS {
            if sim.rng.chance(400_000) {
                sim.change();
            }
            let pause = sim.rng.below(4) as usize;
            sim.advance(pause);
            if let Err(problem) = sim.check_request() {
                panic!("ORRERY_NETWORK_SEED={seed}: {problem}\nafter:\n{}", sim.history.join("\n"));
            }
        }
    }
}
