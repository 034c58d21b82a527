//! Randomized cloud provider test: instances, disks and load balancers fail at random. Checks that
//! no disk is attached twice, no acknowledged write is lost, and the load balancer IP responds once
//! the cloud recovers.

use std::time::Duration;

use orrery::cluster::{Resource, Session};

use super::at_rest::check_at_rest;
use super::helpers::{advance, run, run_script};
use orrery::sim::Rng;
use orrery_testkit::seeds;

const ACTIONS: [&str; 12] = [
    "cloud stop NODE",
    "cloud start NODE",
    "cloud delete NODE",
    "cloud add NODE",
    "cloud fail balancers full",
    "cloud fail routes full",
    "cloud fail disks full",
    "cloud ok",
    "cloud manager stop",
    "cloud manager start",
    "kubectl delete pod -l app=notes --wait=false",
    "kubectl delete pod -l app=notes --force",
];

fn start() -> Session {
    let notes = include_str!("../../examples/disk.yaml").split_once("---\n").unwrap().1;
    run_script(&format!(
        "cluster kubeadm cloud=yes\nnodes 3\naddon csi-disk\nfile notes.yaml <<EOF\n{notes}EOF\n\
         $ kubectl apply -f notes.yaml; kubectl create deployment web --image=nginx --replicas=2\n\
         $ kubectl expose deployment web --port=80 --type=LoadBalancer\nwait 40s"
    ))
}

#[test]
fn disks_and_load_balancers_survive_cloud_faults() {
    let start = start();
    for seed in seeds("CLOUD", 6) {
        let mut session = start.clone();
        let mut rng = Rng::new(seed);
        let mut written = Vec::new();
        let mut history = format!("ORRERY_CLOUD_SEED={seed}");
        for round in 0..12 {
            let write = format!(
                "timeout 5 kubectl exec deploy/notes -- sh -c 'echo {round} >> /notes/log && echo kept'"
            );
            written.extend((run(&mut session, &write).trim() == "kept").then_some(round));
            let action = ACTIONS[rng.below(ACTIONS.len() as u64) as usize]
                .replace("NODE", &format!("node-{}", 1 + rng.below(3)));
            run(&mut session, &action);
            history += &format!("\n{action}");
            for _ in 0..rng.below(90) {
                advance(&mut session, 1);
                let attached = session.cluster().collection(Resource::VOLUMEATTACHMENTS);
                assert!(attached.map_or(0, |all| all.len()) <= 1, "attached twice: {history}");
            }
        }
        run(
            &mut session,
            "cloud ok; cloud manager start; for n in 1 2 3; do cloud add node-$n; cloud start node-$n; done",
        );
        // Pod eviction takes five minutes, and force-detaching a disk from a lost node takes six.
        advance(&mut session, 720);
        let rest = check_at_rest(&mut session.cluster().clone(), Duration::ZERO, "after recovery");
        assert_eq!(rest, Ok(()), "{history}");
        history += &run(&mut session, "echo; kubectl get nodes,pods,volumeattachments -A");
        let log = run(&mut session, "kubectl exec deploy/notes -- cat /notes/log");
        assert!(!written.is_empty());
        assert!(
            written.iter().all(|round| log.lines().any(|line| line == round.to_string())),
            "{written:?} {log} {history}"
        );
        assert!(run(&mut session, "curl -s -m 5 203.0.113.10").contains("Welcome"), "{history}");
    }
}
