//! kube-proxy benchmark: one endpoint change among 5,000 Services, on 500 nodes.

use std::fmt::Write;
use std::time::Duration;

use super::deploy::{all_pods_running, apply, deployment, play, play_until};
use super::{Meter, percentile};
use orrery_cluster::{Command, Config, Machine, Session, Style};

const WORKERS: usize = 500;
const SERVICES: usize = 5000;
const CHANGES: usize = 10;
/// The time within which every node has synced its rules after a change.
const PROPAGATION_TIME: Duration = Duration::from_secs(5);

/// Returns the median cost of one change across all machines, in milliseconds.
pub(crate) fn change_ms(meter: Meter) -> f64 {
    let workers = (1..=WORKERS).map(|n| Machine::new(format!("node-{n}"))).collect();
    let mut config = Config { workers, ..Config::new(1, 3, Style::Kubeadm) };
    config.costs.controllers.rate_factor = 50;
    let mut session = Session::new(config);
    play(&mut session, Duration::from_secs(60));
    apply(&mut session, "web", &deployment("web", 1, "nginx:1.28"));
    play_until(&mut session, Duration::from_secs(60), |cluster| all_pods_running(cluster, 1));
    let mut manifest = String::new();
    for n in 0..SERVICES {
        _ = write!(
            manifest,
            "apiVersion: v1\nkind: Service\nmetadata:\n  name: web-{n}\nspec:\n  selector:\n    app: \
             web-{n}\n  ports:\n  - port: 80\n---\n"
        );
    }
    apply(&mut session, "services", &manifest);
    session.execute(Command::Type { line: "kubectl expose deployment web --port=80".to_owned() });
    play_until(&mut session, Duration::from_secs(3600), |cluster| !cluster.terminal().busy());
    play(&mut session, Duration::from_secs(60));
    let mut quiet = || meter.time(|| play(&mut session, PROPAGATION_TIME)).1;
    let baseline = percentile(&mut (0..CHANGES).map(|_| quiet()).collect::<Vec<_>>(), 50);
    let change = |n| {
        let line = format!("kubectl scale deployment web --replicas={}", 1 + (n + 1) % 2);
        session.execute(Command::Type { line });
        meter.time(|| play(&mut session, PROPAGATION_TIME)).1
    };
    let changed = percentile(&mut (0..CHANGES).map(change).collect::<Vec<_>>(), 50);
    (changed - baseline).max(0.0) * 1000.0
}
