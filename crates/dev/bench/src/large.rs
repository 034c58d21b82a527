//! Scale benchmarks at Kubernetes' limits: a bare cluster of 3 masters, 5,000 nodes, 150,000 pods.

use std::time::Duration;

use super::deploy::{all_pods_running, apply, deployment, high_qps_config, play, play_until};
use super::{Meter, percentile};
use orrery_cluster::{Cluster, Session};

const WORKERS: usize = 5000;
const DEPLOYMENTS: usize = 50;
const REPLICAS: usize = 3000;
const PODS: usize = DEPLOYMENTS * REPLICAS;
const CLONES: usize = 101;

/// The cluster five minutes after all its pods are running.
#[derive(Clone, Debug)]
pub(crate) struct LargeCluster {
    session: Session,
    bytes: u64,
}

impl LargeCluster {
    pub(crate) fn new(meter: Meter) -> Self {
        let before = (meter.memory)();
        let mut session = Session::new(high_qps_config(WORKERS));
        play(&mut session, Duration::from_secs(60));
        for n in 1..=DEPLOYMENTS {
            let name = format!("web-{n}");
            apply(&mut session, &name, &deployment(&name, REPLICAS, "nginx:1.28"));
            play(&mut session, Duration::from_secs(1));
        }
        let all_run = |cluster: &Cluster| all_pods_running(cluster, PODS);
        play_until(&mut session, Duration::from_secs(7200), all_run);
        play(&mut session, Duration::from_secs(300));
        Self { session, bytes: (meter.memory)().saturating_sub(before) }
    }

    /// Returns the median time to clone the cluster, in milliseconds.
    pub(crate) fn clone_ms(&self, meter: Meter) -> f64 {
        let clone = |_| meter.time(|| self.session.cluster().clone()).1 * 1000.0;
        percentile(&mut (0..CLONES).map(clone).collect::<Vec<_>>(), 50)
    }

    /// Returns the memory per running pod, including five minutes of history.
    pub(crate) fn bytes_per_pod(&self) -> f64 {
        self.bytes as f64 / PODS as f64
    }
}
