//! Tests of the exact text of command traces.

use super::*;
use orrery_cluster::Config;
use orrery_i18n::{Lang, story};
use orrery_sim::Duration;
use orrery_view::story::plain;

/// Runs each line for its number of seconds on a booted cluster, and returns the last one's trace.
fn trace(lines: &[(&str, u64)]) -> WalkthroughView {
    trace_of(lines.len() - 1, lines)
}

fn trace_of(line: usize, lines: &[(&str, u64)]) -> WalkthroughView {
    let mut session = Session::new(Config::teaching(7));
    let play = |session: &mut Session, seconds| {
        session.play(session.cluster().now() + Duration::from_secs(seconds), u64::MAX);
    };
    play(&mut session, 20);
    for (line, seconds) in lines {
        let command = match line.split(' ').collect::<Vec<_>>()[..] {
            ["power", "off", host] => Command::PowerOff { host: host.to_owned() },
            ["cut", a, b] => Command::Cut { a: a.to_owned(), b: b.to_owned() },
            _ => Command::Type { line: (*line).to_owned() },
        };
        session.execute(command);
        play(&mut session, *seconds);
    }
    let mut trace = CommandTrace::new(&session, line).unwrap();
    trace.update(&session);
    trace.view()
}

/// Returns the English captions of the steps, one per line.
fn captions(trace: &WalkthroughView) -> String {
    let captions = |step: &Step| plain(&story::step(&step.content, Lang::En));
    trace.steps.iter().map(captions).collect::<Vec<_>>().join("\n")
}

const WEB: (&str, u64) = ("kubectl create deploy web --image=nginx --replicas=2", 20);

#[test]
fn traces_a_new_deployment() {
    let trace = trace(&[WEB]);
    let expected = "kubectl sends a request to the API server
The API server on master-1 checks the request
The etcd members agree to create Deployment web
The Deployment controller creates ReplicaSet web-7957885594
The ReplicaSet controller creates 2 Pods
The scheduler assigns 2 Pods to nodes
The kubelets start 2 Pods
The kubelets report 2 Pods as Running";
    assert_eq!(captions(&trace), expected);
    assert!(trace.steps.is_sorted_by_key(|step| step.position));
    let request_text = |step: usize| trace.steps[step].messages[0].description.to_string();
    assert_eq!(request_text(0), "create deployments.apps default/web");
    assert_eq!(request_text(3), "create replicasets.apps default/web-7957885594");
    assert_eq!(trace.steps[2].locations.len(), 3, "all members of etcd");
}

#[test]
fn rejected_request_ends_with_the_server_message() {
    let trace = trace(&[("kubectl run a --image=nginx -n nowhere", 5)]);
    let expected = "kubectl sends a request to the API server
The API server on master-1 checks the request
The API server on master-1 rejects it";
    assert_eq!(captions(&trace), expected);
    let last = trace.steps.last().unwrap();
    assert!(last.is_failure() && !trace.is_ongoing);
    assert_eq!(
        plain(&story::step_note(&last.content, Lang::Ko)),
        "namespaces \"nowhere\" not found"
    );
}

#[test]
fn traces_a_rolling_update() {
    let trace = trace(&[WEB, ("kubectl set image deploy/web nginx=nginx:1.21", 60)]);
    let expected = "kubectl sends a request to the API server
The API server on master-2 checks the request
The etcd members agree to update Deployment web
The Deployment controller creates ReplicaSet web-6d8d7c8794 and updates 2 ReplicaSets
The ReplicaSet controller creates 2 Pods and deletes 2 Pods
The scheduler assigns 2 Pods to nodes
The kubelets start 2 Pods
The kubelets report 2 Pods as Running
The kubelets stop 2 Pods";
    assert_eq!(captions(&trace), expected);
}

#[test]
fn traces_a_node_power_off() {
    let trace = trace(&[WEB, ("power off node-2", 400)]);
    let expected = "You stopped node-2
The node lifecycle controller updates Node node-2
The taint eviction controller deletes Pod coredns-8565d64c57-ssvsb
The ReplicaSet controller creates Pod coredns-8565d64c57-g7n9v
The Endpoints controller updates Endpoints kube-dns
The EndpointSlice controller updates EndpointSlice kube-dns-zrc45
The scheduler assigns the Pod to node-3
The kubelet starts the Pod
The kubelet reports the Pod as Running";
    assert_eq!(captions(&trace), expected);
}

#[test]
fn traces_the_hops_of_a_pod_request() {
    let before = [
        WEB,
        ("kubectl expose deploy web --port=80", 2),
        ("kubectl run box --image=busybox -- sleep 1000", 10),
    ];
    let trace = trace(&[&before[..], &[("kubectl exec box -- wget -qO- web", 5)]].concat());
    let steps = captions(&trace);
    let hops =
        ["CoreDNS resolves web.default.svc.cluster.local to 10.", "send the packet to 10.244."];
    let hops = hops.iter().chain(&["The packet reaches web-", "responds with 200 OK"]);
    let hops: Vec<_> =
        hops.map(|hop| steps.find(hop).unwrap_or_else(|| panic!("{steps}"))).collect();
    assert!(hops.is_sorted(), "{steps}");
    let lost = [&before[..], &[("kubectl exec box -- wget -qO- wbe", 5)]].concat();
    let lost = self::trace(&lost);
    assert!(
        captions(&lost).ends_with("Request failed: there is no Service wbe in namespace default")
    );
    let last = lost.steps.last().expect("it has steps");
    assert_eq!(
        plain(&story::step(&last.content, Lang::Ko)),
        "요청 실패: 네임스페이스 default에 서비스 wbe가 없습니다"
    );
}

#[test]
fn read_only_commands_have_short_traces() {
    let get = trace(&[("kubectl get pods", 5)]);
    assert_eq!(
        captions(&get),
        "kubectl sends a request to the API server\nThe API server on master-1 responds"
    );
    assert!(!get.is_ongoing);
    assert_eq!(captions(&trace(&[("echo hello", 5)])), "echo runs locally");
}

#[test]
fn trace_names_the_client_program() {
    let proxy = ("kubectl proxy &", 1);
    let curl = trace(&[proxy, ("curl -s localhost:8001/api/v1/namespaces", 5)]);
    assert!(
        captions(&curl).starts_with("curl sends a request to the API server\n"),
        "{}",
        captions(&curl)
    );
    let etcdctl = trace(&[("etcdctl get course --endpoints=master-2:2379", 5)]);
    assert_eq!(captions(&etcdctl), "etcdctl sends a request to etcd on master-2");
}

#[test]
fn cut_link_leads_to_a_node_lifecycle_update() {
    let captions = captions(&trace(&[WEB, ("cut node-2 load-balancer", 60)]));
    assert!(captions.contains("The node lifecycle controller updates Node node-2"), "{captions}");
}

#[test]
fn crash_loop_is_one_step() {
    let trace = trace(&[("kubectl run a --image=busybox -- false", 60)]);
    let captions = captions(&trace);
    assert!(
        captions.contains("The kubelet starts the Pod\n")
            && captions.ends_with("Containers exit 4 times with code 1"),
        "{captions}"
    );
}

#[test]
fn later_command_has_its_own_trace() {
    let delete = ("kubectl delete pod --all --wait=false", 30);
    let both = trace(&[WEB, delete]);
    assert!(captions(&both).starts_with(
        "kubectl sends a request to the API server\nThe API server on master-2 checks"
    ));
    assert!(captions(&both).contains("agree to delete 2 Pods"));
    let steps = captions(&trace_of(0, &[WEB, delete]));
    assert!(steps.ends_with("The kubelets report 2 Pods as Running"), "{steps}");
}
