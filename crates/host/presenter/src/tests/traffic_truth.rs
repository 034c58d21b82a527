//! The plots, the wires' labels and the pods' counts agree with `traffic report`.

use super::users::stream;
use super::*;
use orrery_view::traffic::StreamView;

/// Opens a session with a pod on each of two nodes, and runs `script`.
fn open(seed: u64, script: &str) -> Page {
    Page::after_script(format!(
        "# plots\ncluster kubeadm\nnodes 2\nseed {seed}\n\
         $ kubectl create deployment web --image=acme/web:1 --port=8080 --replicas=2\n\
         $ kubectl expose deployment web\nwait 30s\n{script}\n"
    ))
}

/// Returns the answered and the failed requests of `traffic report`.
fn reported(page: &Page) -> [u64; 2] {
    let report = page.host.session.cluster().steady_traffic().report();
    ["answered", "failed"].map(|field| report.at(field).as_int().unwrap() as u64)
}

#[test]
fn the_plots_and_the_counts_are_the_reports_and_rewind() {
    let faults = ["power off node-1", "$ kubectl annotate pods --all orrery.sim/status=500", ""];
    for seed in 0..6 {
        let fault = faults[seed as usize % faults.len()];
        let rate = 20 + 7 * seed;
        let script = format!("$ traffic start web --rate {rate}\nwait 12s\n{fault}\nwait 12s");
        let mut page = open(seed, &script);
        let end = page.clock.time;
        let last = stream(&page);
        assert_eq!(last.samples.len(), 20);
        assert_eq!(reported(&page)[1] == 0, fault.is_empty(), "seed {seed}");
        // The last microsecond of the last second that is plotted.
        let fraction = page.host.session.cluster().now().as_micros() % 1_000_000;
        let mut time = end - Duration::from_micros(fraction + 1);
        page.seek(SeekTo::Time(time));
        for sample in last.samples.iter().rev() {
            let [answered, failed] = reported(&page);
            let StreamView { backends, nodes, samples, .. } = stream(&page);
            assert_eq!(backends.iter().map(|it| it.answered).sum::<u64>(), answered, "{seed}");
            assert_eq!(backends.iter().map(|it| it.failed).sum::<u64>(), failed, "{seed}");
            let latest = samples.last().unwrap();
            assert_eq!(nodes.iter().map(|it| it.sent).sum::<u32>(), latest.sent, "{seed}");
            assert_eq!(nodes.iter().map(|it| it.failed).sum::<u32>(), latest.failed, "{seed}");
            time -= Duration::from_secs(1);
            page.seek(SeekTo::Time(time));
            let before = reported(&page);
            assert_eq!(u64::from(sample.sent - sample.failed), answered - before[0], "{seed}");
            assert_eq!(u64::from(sample.failed), failed - before[1], "{seed}");
        }
        page.seek(SeekTo::Time(end));
        assert_eq!(stream(&page).samples, last.samples, "seed {seed}");
    }
}

#[test]
fn the_plotted_latency_is_the_reports() {
    let slow = "$ kubectl annotate pods --all orrery.sim/request-time=1500ms\nwait 3s";
    let page = open(1, &format!("{slow}\n$ traffic start web --rate 5\nwait 6s"));
    let report = page.host.session.cluster().steady_traffic().report();
    assert_eq!(*report.at("latencyMs").at("p90"), orrery_api::Value::Float(1500.0));
    assert_eq!(stream(&page).samples.last().unwrap().p90, Some(Duration::from_millis(1500)));
}

#[test]
fn a_pod_that_never_answered_has_its_timeouts_which_count_as_latency() {
    let page = open(1, "power off node-1\n$ traffic start web --rate 50 --timeout 1s\nwait 5s");
    let StreamView { backends, nodes, samples, .. } = stream(&page);
    assert_eq!(samples.last().unwrap().p90, Some(Duration::from_secs(1)));
    let silent = backends.iter().find(|it| it.answered == 0).unwrap();
    assert_eq!(silent.failed, reported(&page)[1]);
    assert_eq!(nodes.len(), 2);
    for rate in nodes {
        assert_eq!(rate.timed_out, if rate.node == "node-1" { rate.sent } else { 0 });
    }
}
