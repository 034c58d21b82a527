//! A run is an ordinary script, which fails exactly as its mark says.

use super::*;
use crate::helpers::{advance, run, run_script};
use orrery::cluster::Session;
use orrery::sim::{Duration, Rng};
use orrery::stress::{Mark, Range, RunId, Sigterm};
use orrery_testkit::seeds;

const FLAWS: [(&str, &str); 5] = [
    (PRE_STOP, ""),
    (PROBE, ""),
    ("replicas: 3", "replicas: 1"),
    ("maxUnavailable: 1", "maxUnavailable: 0"),
    ("  selector:\n", "  strategy: {type: Recreate}\n  selector:\n"),
];

fn failed(session: &Session) -> u64 {
    session.cluster().steady_traffic().history.failed
}

#[test]
fn the_simulation_of_an_opened_run_fails_exactly_as_its_mark_says() {
    let mut marks = Vec::new();
    for case in seeds("STRESS", 14) {
        let mut rng = Rng::new(case);
        let flaws: Vec<_> = FLAWS.into_iter().filter(|_| rng.chance(400_000)).collect();
        let disruption = Disruption::ALL[case as usize % 7];
        let seed = 1 + rng.below(2) as u32;
        let mut options = options(&[disruption], seed);
        options.proposes = false;
        let test = play(&spoiled(&flaws), options);
        let expected = test.report(Lang::En).rows[0].runs[seed as usize - 1];
        let script = test.script(RunId::new(0, disruption, seed)).unwrap();
        let context = format!("ORRERY_STRESS_SEED={case}: {expected:?}");

        let mut session = run_script(&script);
        let selected = script.rsplit_once("select failure ").map(|it| it.1.trim().parse().unwrap());
        match (expected.mark, selected) {
            (Mark::NoFailure, None) => assert_eq!(failed(&session), 0, "{context}"),
            (Mark::Stuck, None) => assert!(session.cluster().terminal().busy(), "{context}"),
            (_, number) => {
                let history = &session.cluster().steady_traffic().history;
                let failure = history.failure(number.expect(&context)).expect(&context);
                assert_eq!(failure.ended, session.cluster().now(), "{context}");
            }
        }
        session.seek_head();
        session.settle();
        assert_eq!(failed(&session), expected.failed, "{context}");
        let report = session.cluster().steady_traffic().report();
        let outage = report.at("longestOutageMs").as_int().unwrap().unsigned_abs();
        assert_eq!(u128::from(outage), expected.outage.as_millis(), "{context}");
        marks.push(expected.mark);
    }
    let kinds = [Mark::NoFailure, Mark::Unavoidable, Mark::Dropped, Mark::Down];
    assert!(marks.len() == 1 || kinds.iter().all(|it| marks.contains(it)), "{marks:?}");
}

#[test]
fn seeds_place_the_pods_differently_even_if_they_draw_the_same_values() {
    for kind in ["Deployment", "StatefulSet"] {
        let mut options = options(&[Disruption::NodeLoss], 4);
        let fixed = Range::new(Duration::ZERO, Duration::ZERO);
        (options.startup, options.request, options.delay) = (fixed, fixed, fixed);
        (options.sigterm, options.proposes) = (vec![Sigterm::Exit], false);
        let text = spoiled(&[("Deployment", kind), ("replicas: 3", "replicas: 1")]);
        let test = play(text.split("---").next().unwrap(), options);
        let script = |seed| test.script(RunId::new(0, Disruption::NodeLoss, seed)).unwrap();
        let node = |script: String| script.split("power off ").nth(1).unwrap()[..6].to_owned();
        let nodes: Vec<String> = (1..=4).map(script).map(node).collect();
        assert!(nodes.iter().any(|it| *it != nodes[0]), "{kind}: {nodes:?}");
    }
}

#[test]
fn the_endpoint_delay_makes_the_rules_follow_late_and_in_order() {
    let mut session = run_script(
        "cluster teaching
$ kubectl create deployment web --image=nginx:1.28 && kubectl expose deployment web --port=80
$ kubectl annotate service web orrery.sim/endpoint-delay=10s
wait 30s
$ traffic start web --rate 10 --timeout 100ms
$ kubectl rollout restart deployment web",
    );
    advance(&mut session, 30);
    assert!((100..=112).contains(&failed(&session)), "{}", run(&mut session, "traffic report"));
    for (value, warning) in [("2", "is ignored: "), ("61s", "is cut to 60s"), ("60s", "")] {
        let line =
            format!("kubectl annotate svc web --overwrite orrery.sim/endpoint-delay={value}");
        let output = run(&mut session, &line);
        assert!(output.contains(warning), "{output}");
        assert_eq!(output.contains("Warning: "), !warning.is_empty(), "{output}");
    }
}

#[test]
fn no_pod_gets_an_address_before_its_node_has_a_range() {
    let mut session = run_script("cluster kubeadm\nnodes 6 zones=3\nseed 5\nwait 10s");
    let query =
        "-l k8s-app=kube-dns -o jsonpath='{range .items[*]}{.spec.nodeName} {.status.podIP} {end}'";
    let pods = run(&mut session, &format!("kubectl get pods -n kube-system {query}"));
    let words: Vec<&str> = pods.split_whitespace().collect();
    assert_eq!(words.len(), 4, "{pods}");
    for pod in words.chunks(2) {
        let range = run(
            &mut session,
            &format!("kubectl get node {} -o jsonpath={{.spec.podCIDR}}", pod[0]),
        );
        assert!(pod[1].starts_with(range.trim().trim_end_matches("0/24")), "{pod:?} in {range}");
    }
}
