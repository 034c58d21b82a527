//! Deployment benchmarks: 1,000 pods on 3 masters and 100 full kubelets, then that cluster idle.

use std::time::Duration;

use super::Meter;
use orrery_cluster::{Cluster, Command, Config, Machine, Resource, Session, Style};

const WORKERS: usize = 100;
const REPLICAS: usize = 1000;
/// The time in which the work left over from the rollout finishes.
const SETTLING: Duration = Duration::from_secs(60);
/// The idle time that is measured.
const IDLE: Duration = Duration::from_secs(600);

/// The cluster after all its pods are running.
#[derive(Clone, Debug)]
pub(crate) struct Deployed {
    session: Session,
    /// Wall-clock seconds from `apply` until all pods were running.
    pub seconds: f64,
}

impl Deployed {
    pub(crate) fn new(meter: Meter) -> Self {
        let workers = (1..=WORKERS).map(|n| Machine::new(format!("node-{n}"))).collect();
        let mut session = Session::new(Config { workers, ..Config::new(1, 3, Style::Kubeadm) });
        play(&mut session, Duration::from_secs(60));
        let ((), seconds) = meter.time(|| {
            apply(&mut session, "web", &deployment("web", REPLICAS, "nginx:1.28"));
            play_until(&mut session, Duration::from_secs(600), |cluster| {
                all_pods_running(cluster, REPLICAS)
            });
        });
        Self { session, seconds }
    }

    /// Returns simulated seconds per wall-clock second for the idle cluster.
    pub(crate) fn idle(&mut self, meter: Meter) -> f64 {
        play(&mut self.session, SETTLING);
        let ((), seconds) = meter.time(|| play(&mut self.session, IDLE));
        IDLE.as_secs_f64() / seconds
    }

    /// Returns the time of the longest seek in the idle cluster, in milliseconds. Each seek goes
    /// back to the last event before a checkpoint, and so replays a whole interval.
    pub(crate) fn longest_seek_ms(&self, meter: Meter) -> f64 {
        let mut session = self.session.clone();
        play(&mut session, SETTLING);
        let start = session.cluster().now();
        play(&mut session, IDLE);
        let idle = session.checkpoints().take_while(|checkpoint| checkpoint.now() >= start);
        let mut targets: Vec<u64> = idle.map(|it| it.moment().position - 1).collect();
        // The interval before the earliest checkpoint began before the cluster was idle.
        targets.pop();
        let seek = |target| {
            let ((), seconds) = meter.time(|| session.seek_position(target));
            seconds * 1000.0
        };
        targets.into_iter().map(seek).reduce(f64::max).expect("the idle time has two checkpoints")
    }
}

/// Returns a bare cluster configuration for creating many pods. As in upstream's scalability tests,
/// client rate limits are raised; the defaults would take hours.
pub(crate) fn high_qps_config(workers: usize) -> Config {
    let mut config = Config { masters: 3, ..Config::bare(1, workers) };
    config.costs.controllers.rate_factor = 50;
    config.costs.scheduler.rate = (5000, 5000);
    config
}

/// Advances simulated time by `span`.
pub(crate) fn play(session: &mut Session, span: Duration) {
    session.play(session.cluster().now() + span, u64::MAX);
}

/// Advances simulated time until `condition` holds. Panics after `limit`, since the measurement
/// would be meaningless.
pub(crate) fn play_until(
    session: &mut Session,
    limit: Duration,
    condition: impl Fn(&Cluster) -> bool,
) {
    let end = session.cluster().now() + limit;
    while !condition(session.cluster()) {
        assert!(session.cluster().now() < end, "timed out waiting for the condition");
        play(session, Duration::from_millis(100));
    }
}

/// Writes a manifest to a file and runs `kubectl apply` on it.
pub(crate) fn apply(session: &mut Session, name: &str, manifest: &str) {
    let name = format!("{name}.yaml");
    let line = format!("kubectl apply -f {name}");
    session.execute(Command::Write { name, text: manifest.to_owned() });
    session.execute(Command::Type { line });
}

/// Returns whether the `default` namespace has exactly `count` pods, all running. It is polled
/// during measurements, so it stops at the first pod that is not running.
pub(crate) fn all_pods_running(cluster: &Cluster, count: usize) -> bool {
    let Some(pods) = cluster.collection(Resource::PODS) else { return false };
    let mut phases = pods.in_namespace("default").map(|pod| pod.field("status.phase"));
    phases.all(|phase| phase.is_some_and(|phase| phase == "Running"))
        && pods.in_namespace("default").count() == count
}

/// Returns a Deployment manifest.
pub(crate) fn deployment(name: &str, replicas: usize, image: &str) -> String {
    format!(
        "apiVersion: apps/v1
kind: Deployment
metadata:
  name: {name}
spec:
  replicas: {replicas}
  selector:
    matchLabels:
      app: {name}
  template:
    metadata:
      labels:
        app: {name}
    spec:
      containers:
      - name: web
        image: {image}
        ports:
        - containerPort: 80
"
    )
}
