//! Network traces: the hops recorded for requests to pods, Services and nodes.

use orrery::cluster::Record;
use orrery::scenario::{Script, ScriptRunner};
use orrery::sim::RecordId;

/// Runs `script` on a cluster with a client pod `box` and two `web` pods, and returns the hops.
fn hops(script: &str) -> Vec<String> {
    const CLUSTER: &str = "# pods that talk
cluster teaching
wait 20s
$ kubectl create deployment web --image=nginx:1.28 --replicas=2
$ kubectl expose deployment web --port=80
$ kubectl run box --image=busybox:1.37 -- sleep 3600
wait 20s
";
    let (script, problems) = Script::parse(&format!("{CLUSTER}{script}"));
    assert_eq!(problems, []);
    let mut runner = ScriptRunner::new(&script);
    script.steps.iter().for_each(|step| _ = runner.play(step));
    let records = runner.session().timeline().from(RecordId::NONE);
    let hops = records.filter_map(|(_, record)| match &record.payload {
        Record::Hop(_, hop) => Some(hop.to_string()),
        _ => None,
    });
    hops.collect()
}

#[test]
fn a_request_is_traced_hop_by_hop() {
    let trace = hops("$ kubectl exec box -- wget -qO- http://web\n");
    let find = |needle: &str| trace.iter().position(|hop| hop.contains(needle));
    let route = ["web.default.svc.cluster.local is 10.", "-j KUBE-SVC-", "-j DNAT", "answers 200"];
    let route = route.map(|hop| find(hop).unwrap_or_else(|| panic!("no {hop} in {trace:#?}")));
    assert!(route.is_sorted(), "{trace:#?}");
}

#[test]
fn the_last_hop_explains_a_failure() {
    let check = |script: &str, expected: &str| {
        let trace = hops(script);
        assert!(trace.last().is_some_and(|last| last.contains(expected)), "{expected}: {trace:#?}");
    };
    check(
        "$ kubectl patch service web -p '{\"spec\":{\"selector\":{\"app\":\"wbe\"}}}'\nwait 5s\n\
         $ kubectl exec box -- wget -qO- http://web\n",
        "Service web selects app=wbe, and no pod has that label",
    );
    check(
        "$ kubectl exec box -- wget -T 1 -qO- http://web:81\n",
        "Service web has no port 81; it has 80",
    );
    check("$ kubectl exec box -- wget -qO- http://wbe\n", "there is no Service wbe in namespace");
    let inside = "can be reached only from within the cluster";
    check("$ ping -c 1 -W 1 10.244.1.2\n", inside);
    check("$ curl -m 1 10.96.0.1\n", inside);
    check("$ curl -m 1 192.168.1.240\n", "no machine has the address 192.168.1.240");
    let address = "$(kubectl get node node-2 -o jsonpath='{.status.addresses[0].address}')";
    for command in ["curl -m 1", "ping -c 1 -W 1"] {
        check(
            &format!("power off node-2\nwait 1s\n$ {command} {address}\n"),
            "node-2 does not answer",
        );
    }
}
