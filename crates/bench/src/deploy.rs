//! A Deployment of 1,000 pods on 3 masters and 100 whole kubelets, and the same cluster at rest.

use std::time::Duration;

use super::Meter;
use orrery_cluster::{Cluster, Command, Config, Machine, Resource, Session, Style};

const WORKERS: usize = 100;
const REPLICAS: usize = 1000;

/// The cluster once all its pods run.
#[derive(Clone, Debug)]
pub struct Deployed {
    session: Session,
    /// How many seconds of a real clock it took, from `apply` on.
    pub seconds: f64,
}

impl Deployed {
    pub fn new(meter: Meter) -> Self {
        let workers = (1..=WORKERS).map(|n| Machine::new(format!("node-{n}"))).collect();
        let mut session = Session::new(Config { workers, ..Config::new(1, 3, Style::Kubeadm) });
        play(&mut session, Duration::from_secs(60));
        let ((), seconds) = meter.time(|| {
            apply(&mut session, "web", &deployment("web", REPLICAS, "nginx:1.28"));
            play_until(&mut session, Duration::from_secs(600), |cluster| runs(cluster, REPLICAS));
        });
        Self { session, seconds }
    }

    /// How many simulated seconds pass in one of a real clock, while nobody does anything.
    pub fn idle(&mut self, meter: Meter) -> f64 {
        // What the deployment leaves to be done is over by then.
        play(&mut self.session, Duration::from_secs(60));
        let span = Duration::from_secs(600);
        let ((), seconds) = meter.time(|| play(&mut self.session, span));
        span.as_secs_f64() / seconds
    }
}

/// A bare cluster in which many pods are made: as in upstream's own tests of large clusters, with
/// more requests a second than the defaults, which would take hours.
pub fn busy(workers: usize) -> Config {
    let mut config = Config { masters: 3, ..Config::bare(1, workers) };
    config.costs.controllers.rate_factor = 50;
    config.costs.scheduler.rate = (5000, 5000);
    config
}

/// Lets time pass.
pub fn play(session: &mut Session, span: Duration) {
    session.play(session.cluster().now() + span, u64::MAX);
}

/// Lets time pass until something is so. Panics when it is not within `limit`: a figure of
/// something that did not happen would be worth nothing.
pub fn play_until(session: &mut Session, limit: Duration, is_so: impl Fn(&Cluster) -> bool) {
    let end = session.cluster().now() + limit;
    while !is_so(session.cluster()) {
        assert!(session.cluster().now() < end, "the cluster does not come to what is measured");
        play(session, Duration::from_millis(100));
    }
}

/// Writes a manifest down and applies it.
pub fn apply(session: &mut Session, name: &str, manifest: &str) {
    let name = format!("{name}.yaml");
    let line = format!("kubectl apply -f {name}");
    session.execute(Command::Write { name, text: manifest.to_owned() });
    session.execute(Command::Type { line });
}

/// Whether the namespace `default` has so many pods and all of them run. Asked again and again
/// while the cluster is measured, so that it ends at the first that does not.
pub fn runs(cluster: &Cluster, count: usize) -> bool {
    let Some(pods) = cluster.collection(Resource::PODS) else { return false };
    let mut phases = pods.in_namespace("default").map(|pod| pod.field("status.phase"));
    phases.all(|phase| phase.is_some_and(|phase| phase == "Running"))
        && pods.in_namespace("default").count() == count
}

/// The manifest of a Deployment.
pub fn deployment(name: &str, replicas: usize, image: &str) -> String {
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
