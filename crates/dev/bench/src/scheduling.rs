//! kube-scheduler's SchedulingBasic benchmark: 10,000 pods on 5,000 nodes.
//!
//! As upstream, a client creates ownerless pods through one apiserver with one etcd, and the whole
//! path to their bindings is measured. Unlike upstream, the nodes renew their leases and run the
//! pods meanwhile.

use std::sync::Arc;
use std::time::Duration;

use super::Meter;
use super::deploy::{high_qps_config, play, play_until};
use orrery_cluster::{Cluster, Command, Config, HttpRequest, Resource, Session};

const WORKERS: usize = 5000;
const PODS: usize = 10_000;
/// The number of pods created per [`PAUSE`], which is more than the scheduler can bind.
const BATCH_SIZE: u16 = 50;
const PAUSE: Duration = Duration::from_millis(50);
const SPEC: &str = r#"{"containers": [{"name": "pause", "image": "registry.k8s.io/pause:3.10",
    "ports": [{"containerPort": 80}], "resources": {"limits": {"cpu": "100m", "memory": "500Mi"},
    "requests": {"cpu": "100m", "memory": "500Mi"}}}]}"#;

/// Returns the pods scheduled per wall-clock second.
pub(crate) fn pods_per_second(meter: Meter) -> f64 {
    let mut session = Session::new(Config { masters: 1, ..high_qps_config(WORKERS) });
    play(&mut session, Duration::from_secs(60));
    let ((), seconds) = meter.time(|| {
        for (n, line) in (0..PODS).zip((0..BATCH_SIZE).cycle()) {
            let pod = format!(r#"{{"metadata": {{"name": "pod-{n:05}"}}, "spec": {SPEC}}}"#);
            let request = Arc::new(HttpRequest::post("/api/v1/namespaces/default/pods", pod));
            let number = n as u32;
            let user = "kubernetes-admin".to_owned();
            session.execute(Command::Http { line, number, user, request });
            if line + 1 == BATCH_SIZE {
                play(&mut session, PAUSE);
            }
        }
        play_until(&mut session, Duration::from_secs(600), are_bound);
    });
    PODS as f64 / seconds
}

/// Returns whether all pods exist and are bound, checking the newest first.
fn are_bound(cluster: &Cluster) -> bool {
    let Some(pods) = cluster.collection(Resource::PODS) else { return false };
    let mut nodes = pods.iter().rev().map(|pod| pod.field("spec.nodeName"));
    pods.len() == PODS && nodes.all(|node| node.is_some_and(|node| !node.is_empty()))
}
