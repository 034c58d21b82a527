//! A block names what may lie behind its result. A model wrote the expectations.

use super::*;

fn has_note(view: &BlockView, part: &str) -> bool {
    view.notes.iter().any(|it| it[0].contains(part))
}

#[test]
fn a_failure_after_a_block_that_is_not_simulated_names_that_block() {
    let missing = "kubectl get pod db-0";
    let mut reader = Reader::new(&[
        missing,
        "helm repo add acme https://charts.example.org",
        "kubectl get pod a",
    ]);
    for block in 0..3 {
        reader.run(block);
    }
    let noted = reader.blocks.values().map(|it| has_note(it, "Block 2 could not run whole"));
    assert_eq!(noted.collect::<Vec<_>>(), [false, false, true]);
}

#[test]
fn a_failed_request_names_the_fault_of_its_service_and_a_taken_offer_goes() {
    let service = "kubectl create service clusterip shop --tcp=80";
    let mut reader = Reader::new(&[service, "curl -sS http://shop"]);
    reader.run(0);
    let failed = reader.run(1);
    assert!(has_note(&failed, "service/shop: No pod matches"), "{failed:#?}");
    assert_eq!(failed.choices.len(), 1, "{failed:#?}");
    reader.choose(1, 0);
    reader.wait(60);
    assert!(reader.blocks[&1].choices.is_empty(), "{:#?}", reader.blocks[&1]);
}

#[test]
fn a_failed_request_to_a_cluster_ip_names_the_fault_of_its_service() {
    let service = "kubectl create service clusterip shop --tcp=80 --clusterip=10.96.0.77";
    let mut reader = Reader::new(&[service, "ssh node-1 curl -sS -m 1 http://10.96.0.77"]);
    reader.run(0);
    reader.wait(2);
    let failed = reader.run(1);
    assert!(has_note(&failed, "service/shop: No pod matches"), "{failed:#?}");
}

#[test]
fn a_block_that_a_later_one_kills_has_stopped() {
    let forward = "kubectl port-forward box 8080:80";
    let mut reader = Reader::new(&[POD, forward, "pkill -f 'kubectl port-forward'"]);
    reader.run(0);
    reader.wait(20);
    reader.run(1);
    reader.wait(3);
    reader.run(2);
    reader.wait(3);
    assert_eq!(reader.states(), [Done, Stopped, Done]);
}

#[test]
fn what_an_image_or_a_log_lacks_is_said() {
    let mut reader = Reader::new(&[
        &format!("{POD}; kubectl run app --image=acme/app:1"),
        "kubectl exec app -- cat app.py",
        "kubectl exec box -- cat app.py",
        "kubectl -n kube-system logs -l component=kube-apiserver",
    ]);
    reader.run(0);
    reader.wait(30);
    assert!(has_note(&reader.run(1), "does not know the image acme/app:1"));
    assert!(!has_note(&reader.run(2), "does not know"));
    assert!(has_note(&reader.run(3), "This log is partial"));
}
