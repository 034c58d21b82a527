//! Autoscaling benchmark: the HorizontalPodAutoscaler walkthrough with three load generators and a
//! busy pod, under metrics-server.

use std::time::Duration;

use super::Meter;
use super::deploy::{all_pods_running, play};
use orrery_scenario::{Script, ScriptRunner};

const SCRIPT: &str = "cluster teaching
addon metrics-server
$ kubectl create deployment php-apache --image=registry.k8s.io/hpa-example --port=80
$ kubectl set resources deployment php-apache --requests=cpu=200m --limits=cpu=500m
$ kubectl expose deployment php-apache --port=80
$ kubectl autoscale deployment php-apache --cpu=50% --min=1 --max=10
wait 60s
$ kubectl run busy --image=busybox -- sh -c 'while true; do :; done'
$ load='while sleep 0.01; do wget -q -O- http://php-apache; done'
$ kubectl create deployment load --image=busybox --replicas=3 -- sh -c \"$load\"
";

/// Returns simulated seconds per wall-clock second for the first three minutes of load.
pub(crate) fn speed(meter: Meter) -> f64 {
    let script = Script::parse(SCRIPT).0;
    let mut runner = ScriptRunner::new(&script);
    for step in &script.steps {
        runner.play(step);
    }
    let mut session = runner.session().clone();
    let span = Duration::from_secs(180);
    let ((), seconds) = meter.time(|| play(&mut session, span));
    assert!(all_pods_running(session.cluster(), 10 + 1 + 3), "the autoscaler did not scale up");
    span.as_secs_f64() / seconds
}
