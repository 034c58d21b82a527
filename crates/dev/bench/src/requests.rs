//! kubectl benchmarks: `get` and `apply` in a bare cluster of 100 nodes and 10,000 pods.

use std::fmt::Write;
use std::time::Duration;

use super::deploy::{all_pods_running, apply, deployment, high_qps_config, play, play_until};
use super::{Meter, percentile};
use orrery_cluster::{Cluster, Command, Session};

const WORKERS: usize = 100;
const DEPLOYMENTS: usize = 10;
const REPLICAS: usize = 1000;
const PODS: usize = DEPLOYMENTS * REPLICAS;
/// The number of objects per manifest.
const OBJECTS: usize = 1000;
const LISTS: usize = 10;

/// The cluster after all its pods are running.
#[derive(Clone, Debug)]
pub(crate) struct KubectlBench {
    session: Session,
    /// The number of manifests written so far.
    manifests: usize,
}

impl KubectlBench {
    pub(crate) fn new() -> Self {
        let mut session = Session::new(high_qps_config(WORKERS));
        play(&mut session, Duration::from_secs(60));
        for n in 1..=DEPLOYMENTS {
            let name = format!("web-{n}");
            apply(&mut session, &name, &deployment(&name, REPLICAS, "nginx:1.28"));
        }
        let all_run = |cluster: &Cluster| all_pods_running(cluster, PODS);
        play_until(&mut session, Duration::from_secs(3600), all_run);
        play(&mut session, Duration::from_secs(60));
        Self { session, manifests: 0 }
    }

    /// Returns the median time of `kubectl get pods`, in milliseconds.
    pub(crate) fn table_ms(&mut self, meter: Meter) -> f64 {
        let once = |_| self.run(meter, "kubectl get pods".to_owned()) * 1000.0;
        percentile(&mut (0..LISTS).map(once).collect::<Vec<_>>(), 50)
    }

    /// Returns the seconds needed to apply a manifest of 1,000 new objects.
    pub(crate) fn apply_seconds(&mut self, meter: Meter) -> f64 {
        let file = self.write_manifest();
        self.run(meter, format!("kubectl apply -f {file}"))
    }

    /// Writes a manifest of new objects and returns its file name.
    fn write_manifest(&mut self) -> String {
        self.manifests += 1;
        let n = self.manifests;
        let mut text = String::new();
        for at in 0..OBJECTS {
            let _ = write!(
                text,
                "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop-{n}-{at}\ndata:\n  at: \
                 \"{at}\"\n---\n"
            );
        }
        let name = format!("shop-{n}.yaml");
        self.session.execute(Command::Write { name: name.clone(), text });
        name
    }

    /// Runs a command line and returns the wall-clock seconds until it finishes.
    fn run(&mut self, meter: Meter, line: String) -> f64 {
        let session = &mut self.session;
        let ((), seconds) = meter.time(|| {
            session.execute(Command::Type { line });
            play_until(session, Duration::from_secs(600), |cluster| !cluster.terminal().busy());
        });
        let screen = session.cluster().terminal().screen();
        let command = screen.command(screen.commands_end() - 1).expect("the line was run");
        let exit = command.ended.map(|(_, exit)| exit);
        assert_eq!(exit, Some(0), "the measured command failed");
        seconds
    }
}
