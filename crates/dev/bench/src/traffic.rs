//! Pod traffic benchmarks: requests to a Service with ten backends, and CoreDNS lookups.

use std::time::Duration;

use super::Meter;
use super::deploy::{all_pods_running, apply, deployment, play, play_until};
use orrery_cluster::{Command, Config, Session};

const PODS: usize = 10;
const REQUESTS: u32 = 20_000;

/// A small cluster with client pods.
#[derive(Clone, Debug)]
pub(crate) struct TrafficBench(Session);

impl TrafficBench {
    pub(crate) fn new() -> Self {
        let mut session = Session::new(Config::teaching(1));
        play(&mut session, Duration::from_secs(30));
        apply(&mut session, "web", &deployment("web", PODS, "nginx:1.28"));
        for line in [
            "kubectl expose deployment web --port=80",
            "kubectl run box --image=busybox:1.37 -- sleep 100000",
            "kubectl run load --image=httpd:2.4 -- sleep 100000",
        ] {
            session.execute(Command::Type { line: line.to_owned() });
            play(&mut session, Duration::from_secs(1));
        }
        play_until(&mut session, Duration::from_secs(60), |cluster| {
            all_pods_running(cluster, PODS + 2)
        });
        play(&mut session, Duration::from_secs(10));
        Self(session)
    }

    /// Returns the load generator's completed requests per wall-clock second.
    pub(crate) fn requests_per_second(&mut self, meter: Meter) -> f64 {
        self.run(meter, &format!("load -- ab -q -n {REQUESTS} -c 10 http://web/"))
    }

    /// Returns DNS lookups per wall-clock second.
    pub(crate) fn lookups_per_second(&mut self, meter: Meter) -> f64 {
        let program = "nslookup web.default.svc.cluster.local >/dev/null";
        let script =
            format!("i=0; while [ $i -lt {REQUESTS} ]; do {program} || exit 1; i=$((i+1)); done");
        self.run(meter, &format!("box -- sh -c '{script}'"))
    }

    /// Returns the cost of ten minutes at 25 requests a second, as a multiple of ten idle minutes:
    /// the median of five pairs of runs.
    pub(crate) fn steady_cost(&self, meter: Meter) -> f64 {
        let seconds = |line: &str| {
            let mut session = self.0.clone();
            session.execute(Command::Type { line: line.to_owned() });
            let ((), seconds) = meter.time(|| play(&mut session, Duration::from_secs(600)));
            (seconds, session.cluster().steady_traffic().streams.first().map(|it| it.counts()))
        };
        let ratio = |_| {
            let (idle, _) = seconds("true");
            let (busy, counts) = seconds("traffic start web");
            assert!(
                matches!(counts, Some([14_999..=15_001, 0])),
                "answered and failed: {counts:?}"
            );
            busy / idle
        };
        orrery_sim::percentile(&mut [0; 5].map(ratio), 50)
    }

    /// Returns the cost of a server's call to the Service, as a multiple of the cost of a user's
    /// request to it: the median of five rounds of ten minutes at 25 requests a second.
    pub(crate) fn hop_cost(&self, meter: Meter) -> f64 {
        let mut start = self.0.clone();
        let line = "kubectl run alone --image=team/app --port=80 --expose; \
                    kubectl run caller --image=team/app --port=80 --expose \
                    --annotations=orrery.sim/calls=web:80";
        start.execute(Command::Type { line: line.to_owned() });
        play(&mut start, Duration::from_secs(60));
        let seconds = |line: &str, least_answered: u64| {
            let mut session = start.clone();
            session.execute(Command::Type { line: line.to_owned() });
            let ((), seconds) = meter.time(|| play(&mut session, Duration::from_secs(600)));
            let streams = session.cluster().steady_traffic().streams.iter();
            assert!(streams.map(|it| it.counts()[0]).sum::<u64>() >= least_answered, "{line}");
            seconds
        };
        let busy = |target: &str| seconds(&format!("traffic start {target}"), 14_999);
        let ratio = |_| (busy("caller") - busy("alone")) / (busy("web") - seconds("true", 0));
        orrery_sim::percentile(&mut [0; 5].map(ratio), 50)
    }

    /// Runs `kubectl exec` of a program that makes [`REQUESTS`] requests; returns requests per
    /// second.
    fn run(&mut self, meter: Meter, exec_args: &str) -> f64 {
        let line = format!("kubectl exec {exec_args}");
        let session = &mut self.0;
        let ((), seconds) = meter.time(|| {
            session.execute(Command::Type { line });
            play_until(session, Duration::from_secs(600), |cluster| !cluster.terminal().busy());
        });
        let screen = session.cluster().terminal().screen();
        let command = screen.command(screen.commands_end() - 1).expect("the line was run");
        assert_eq!(command.ended.map(|(_, exit)| exit), Some(0), "a request failed");
        f64::from(REQUESTS) / seconds
    }
}
