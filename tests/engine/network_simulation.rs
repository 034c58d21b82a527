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

use crate::seeds::seeds;

/// Number of runs; `ORRERY_NETWORK_RUNS` overrides it.
const RUNS: u64 = 3;
/// Number of requests per run.
const REQUESTS: usize = 40;
/// Allowed cache lag: a pod may still receive traffic for this many seconds after it is gone.
const LAG: usize = 3;

const SERVICES: [&str; 2] = ["web", "db"];
const CALLERS: [&str; 3] = ["shop", "admin", "guest"];

/// The ingress that a NetworkPolicy allows to a Service's pods: from all callers, none, or one.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
enum Door {
    #[default]
    Open,
    Closed,
    For(&'static str),
}

struct Life {
    session: Session,
    rng: Rng,
    doors: [Door; SERVICES.len()],
    /// The ready pods behind each Service, sampled every second, oldest first.
    known: Vec<[BTreeSet<String>; SERVICES.len()]>,
    done: Vec<String>,
}

impl Life {
    fn new(seed: u64) -> Self {
        let session = Session::new(Config::teaching(seed));
        let rng = Rng::new(seed).split("network");
        let mut life =
            Self { session, rng, doors: Default::default(), known: Vec::new(), done: Vec::new() };
        life.pass(25);
        for service in SERVICES {
            life.run(&format!(
                "kubectl create deployment {service} --image=nginx:1.28 --replicas=2"
            ));
            life.run(&format!("kubectl expose deployment {service} --port=80"));
        }
        for caller in CALLERS {
            let line = format!("kubectl run {caller} --image=busybox:1.37 -- sleep 100000");
            life.run(&line);
        }
        life.pass(25);
        life
    }

    /// Advances time, sampling the ready pods every second.
    fn pass(&mut self, seconds: usize) {
        for _ in 0..seconds {
            let end = self.session.cluster().now() + Duration::from_secs(1);
            self.session.play(end, u64::MAX);
            let ready = SERVICES.map(|service| ready(self.session.cluster(), service));
            self.known.push(ready);
        }
    }

    /// Runs a shell command to completion and returns its exit code.
    fn run(&mut self, line: &str) -> i32 {
        self.done.push(line.to_owned());
        self.session.execute(Command::Type { line: line.to_owned() });
        while self.session.cluster().terminal().busy() {
            self.pass(1);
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
                let doors =
                    [Door::Open, Door::Closed, Door::For(CALLERS[0]), Door::For(CALLERS[1])];
                self.doors[at] = doors[self.rng.below(4) as usize];
                return self.set_door(service, self.doors[at]);
            }
        };
        self.run(&line);
    }

    fn set_door(&mut self, service: &str, door: Door) {
        if door == Door::Open {
            self.run(&format!("kubectl delete networkpolicy {service} --ignore-not-found"));
            return;
        }
        let from = match door {
            Door::For(caller) => {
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
    fn ask(&mut self) -> Result<(), String> {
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
        let may = match self.doors[at] {
            Door::Open => true,
            Door::Closed => false,
            Door::For(only) => only == caller,
        };
        for hop in &hops {
            if let Hop::Found(name, ip) = hop {
                let held = address(self.session.cluster(), service);
                if held != Some(ip.to_string()) {
                    return Err(format!("{name} is {ip}, but the API holds {held:?}"));
                }
            }
        }
        match (hops.last(), code) {
            (Some(Hop::Answered(pod, 200)), 0) => {
                let recent = self.known.iter().rev().take(LAG);
                let is_known = recent.into_iter().any(|all| all[at].contains(pod.as_str()));
                match (is_known, may) {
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
    let fits = |pod: &&orrery::api::Object| {
        let labels = &pod.meta().labels;
        !selector.is_empty() && selector.iter().all(|(key, value)| labels.get(key) == Some(value))
    };
    let is_ready = |pod: &&orrery::api::Object| pod.get::<Pod>().is_some_and(Pod::is_ready);
    pods.filter(fits).filter(is_ready).map(|pod| pod.name().to_owned()).collect()
}

fn address(cluster: &Cluster, service: &str) -> Option<String> {
    let all = cluster.collection(Resource::SERVICES)?;
    let service = all.get(&Key::new("default", service))?;
    Some(service.get::<Service>()?.spec.cluster_ip.to_string())
}

#[test]
fn requests_find_their_way_or_a_reason() {
    for seed in seeds("NETWORK", RUNS) {
        let mut life = Life::new(seed);
        for _ in 0..REQUESTS {
            if life.rng.chance(400_000) {
                life.change();
            }
            let pause = life.rng.below(4) as usize;
            life.pass(pause);
            if let Err(problem) = life.ask() {
                panic!("ORRERY_NETWORK_SEED={seed}: {problem}\nafter:\n{}", life.done.join("\n"));
            }
        }
    }
}
