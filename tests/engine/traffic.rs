//! Network traces: the hops recorded for requests to pods, Services and nodes.

use orrery::cluster::{Hop, Record};
use orrery::scenario::{Script, ScriptRunner};
use orrery::sim::RecordId;

use super::helpers::{run, run_script};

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
    let route =
        ["web.default.svc.cluster.local is 10.", "-j KUBE-SVC-", "-j DNAT", "responds with 200"];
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
            "node-2 is not responding",
        );
    }
}

#[test]
fn a_lookup_that_is_lost_to_a_dead_coredns_pod_does_not_blame_the_service() {
    let trace = hops(
        "$ kubectl delete pods -n kube-system -l k8s-app=kube-dns --now --wait=false; \
         kubectl exec box -- sh -c 'for n in $(seq 60); do wget -T 1 -qO- web; sleep 0.05; done'\n",
    );
    assert!(
        trace.iter().any(|hop| hop.contains("CoreDNS") || hop.contains("no pod has")),
        "{trace:#?}"
    );
    assert!(!trace.iter().any(|hop| hop.contains("no cluster IP")), "{trace:#?}");
}

#[test]
fn the_lesson_in_the_manual_sets_goals_on_traffic() {
    let page =
        std::fs::read_to_string(orrery_testkit::checkout().join("docs/teach/lessons.md")).unwrap();
    let start = page.find("# No request fails during an update").unwrap();
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("traffic-goals.case");
    std::fs::write(&file, page[start..].split("```").next().unwrap()).unwrap();
    let mut orrery = std::process::Command::new(env!("CARGO_BIN_EXE_orrery"));
    let output = orrery.args(["lesson", "check"]).arg(file).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
}

#[test]
fn a_proxy_that_routes_to_itself_fails_after_a_bounded_number_of_hops() {
    const INGRESS: &str = "{apiVersion: networking.k8s.io/v1, kind: Ingress, \
        metadata: {name: loop, namespace: ingress-nginx}, spec: {ingressClassName: nginx, \
        rules: [{http: {paths: [{path: /, pathType: Prefix, \
        backend: {service: {name: ingress-nginx-controller, port: {number: 80}}}}]}}]}}";
    const GATEWAY: &str = "{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, \
        metadata: {name: nginx}, spec: {controllerName: gateway.nginx.org/nginx-gateway-controller}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, \
        metadata: {name: loop, namespace: nginx-gateway}, \
        spec: {gatewayClassName: nginx, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, \
        metadata: {name: loop, namespace: nginx-gateway}, spec: {parentRefs: [{name: loop}], \
        rules: [{backendRefs: [{name: nginx-gateway, port: 80}]}]}}";
    for (addon, route, port) in [
        (include_str!("../../examples/ingress-nginx.yaml"), INGRESS, 30080),
        (include_str!("../../examples/gateway-api.yaml"), GATEWAY, 31080),
    ] {
        let mut session = run_script(&format!(
            "cluster teaching\nfile addon.yaml <<EOF\n{addon}EOF\n\
             file route.yaml <<EOF\n---\n{route}\nEOF\n\
             $ kubectl apply -f addon.yaml\nwait 5s\n$ kubectl apply -f route.yaml\nwait 60s"
        ));
        let first = session.timeline().next_id();
        let curl = format!("curl -s -m 2 -w '%{{http_code}}' http://192.168.1.101:{port}");
        let output = run(&mut session, &curl);
        assert_eq!(output.trim(), "simulation limit exceeded: more than 20 proxy hops\n502");
        let answers = session.timeline().from(first).filter(|(_, record)| {
            matches!(&record.payload, Record::Hop(_, hop) if matches!(**hop, Hop::Answered(_, 502)))
        });
        assert_eq!(answers.count(), 21);
    }
}

/// Runs `load` in three pods for five seconds. Returns the number of requests that were routed,
/// that the server logged, and whose response was printed.
fn count_requests(load: &str) -> [usize; 3] {
    let mut session = run_script(&format!(
        "cluster kubelets\nnodes 1\n$ kubectl run web --image=httpd:2.4\nwait 20s\n\
         $ ip=$(kubectl get pod web -o jsonpath={{.status.podIP}})\n\
         $ for n in 1 2 3; do kubectl run load-$n --image=busybox:1.37 --env=ip=$ip \
         --restart=Never -- timeout 5 sh -c '{load}'; done\nwait 20s"
    ));
    let routed = session.timeline().from(RecordId::NONE).filter(|(_, record)| {
        matches!(&record.payload, Record::Hop(_, hop) if matches!(**hop, Hop::Answered(_, 200)))
    });
    let routed = routed.count();
    let mut count = |line| run(&mut session, line).trim().parse().unwrap();
    let logged = count("kubectl logs web | grep -c 'GET /'");
    [routed, logged, count("for n in 1 2 3; do kubectl logs load-$n; done | grep -c works")]
}

#[test]
fn a_request_of_a_repeating_loop_stands_for_several() {
    let [routed, logged, printed] = count_requests("while sleep 0.01; do wget -qO- $ip; done");
    // A loop that changes a variable runs every iteration.
    let all = count_requests("while sleep 0.01; do wget -qO- $ip; n=$((n+1)); done");
    assert!(all.iter().all(|count| count.abs_diff(all[0]) <= 3), "{all:?}");
    assert!(routed < all[0] * 2 / 3, "{routed} of {all:?}");
    assert!(logged.abs_diff(printed) <= 3, "{logged} logged, {printed} printed");
    assert!(printed.abs_diff(all[2]) < all[2] / 30, "{printed} of {all:?}");
}
