//! Tests of the exact text of command traces.

use super::*;
use orrery_cluster::Config;
use orrery_sim::Duration;
use orrery_view::story::plain;
use orrery_view::words::Lang;

/// Runs each line for its number of seconds on a booted cluster, and returns the last one's trace.
fn story(lines: &[(&str, u64)]) -> StoryView {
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
    let mut story = Following::new(&session, session.commands().len() - 1).unwrap();
    story.follow(&session);
    story.view()
}

/// Returns the English captions of the steps, one per line.
fn told(story: &StoryView) -> String {
    let told = |step: &Step| plain(&Lang::En.step(&step.told));
    story.steps.iter().map(told).collect::<Vec<_>>().join("\n")
}

const WEB: (&str, u64) = ("kubectl create deploy web --image=nginx --replicas=2", 20);

#[test]
fn what_comes_of_a_deployment() {
    let story = story(&[WEB]);
    let expected = "kubectl sends a request to the API server
The API server on master-1 checks the request
The etcd members agree to create Deployment web
The Deployment controller creates ReplicaSet web-7957885594
The ReplicaSet controller creates 2 Pods
The scheduler assigns 2 Pods to nodes
The kubelets start 2 Pods
The kubelets report 2 Pods as Running";
    assert_eq!(told(&story), expected);
    let made = story.made.iter().map(|made| (made.first.kind.as_str(), made.count, made.step));
    assert_eq!(
        made.collect::<Vec<_>>(),
        [("Deployment", 1, 2), ("ReplicaSet", 1, 3), ("Pod", 2, 4)]
    );
    assert!(story.steps.is_sorted_by_key(|step| step.position));
    let said = |step: usize| story.steps[step].requests[0].said.to_string();
    assert_eq!(said(0), "create deployments.apps default/web");
    assert_eq!(said(3), "create replicasets.apps default/web-7957885594");
    assert_eq!(story.steps[2].places.len(), 3, "all members of etcd");
}

#[test]
fn what_is_refused_ends_there_in_the_words_of_the_server() {
    let story = story(&[("kubectl run a --image=nginx -n nowhere", 5)]);
    let expected = "kubectl sends a request to the API server
The API server on master-1 checks the request
The API server on master-1 rejects it";
    assert_eq!(told(&story), expected);
    let last = story.steps.last().unwrap();
    assert!(last.is_trouble() && !story.goes_on);
    assert_eq!(plain(&Lang::Ko.step_note(&last.told)), "namespaces \"nowhere\" not found");
}

#[test]
fn what_comes_of_a_new_image() {
    let story = story(&[WEB, ("kubectl set image deploy/web nginx=nginx:1.21", 60)]);
    let expected = "kubectl sends a request to the API server
The API server on master-2 checks the request
The etcd members agree to update Deployment web
The Deployment controller creates ReplicaSet web-6d8d7c8794 and updates 2 ReplicaSets
The ReplicaSet controller creates 2 Pods and deletes 2 Pods
The scheduler assigns 2 Pods to nodes
The kubelets start 2 Pods
The kubelets report 2 Pods as Running
The kubelets stop 2 Pods";
    assert_eq!(told(&story), expected);
}

#[test]
fn what_comes_of_a_node_that_is_switched_off() {
    let story = story(&[WEB, ("power off node-2", 400)]);
    let expected = "You stopped node-2
The node lifecycle controller updates Node node-2
The taint eviction controller deletes Pod coredns-8565d64c57-8qbhd
The ReplicaSet controller creates Pod coredns-8565d64c57-tvs2g
The Endpoints controller updates Endpoints kube-dns
The EndpointSlice controller updates EndpointSlice kube-dns-ssjjb
The scheduler assigns the Pod to node-1
The kubelet starts the Pod
The kubelet reports the Pod as Running";
    assert_eq!(told(&story), expected);
}

#[test]
fn a_request_of_a_pod_is_followed_on_its_way() {
    let before = [
        WEB,
        ("kubectl expose deploy web --port=80", 2),
        ("kubectl run box --image=busybox -- sleep 1000", 10),
    ];
    let story = story(&[&before[..], &[("kubectl exec box -- wget -qO- web", 5)]].concat());
    let steps = told(&story);
    let way =
        ["CoreDNS resolves web.default.svc.cluster.local to 10.", "send the packet to 10.244."];
    let way = way.iter().chain(&["The packet reaches web-", "responds with 200 OK"]);
    let way: Vec<_> = way.map(|hop| steps.find(hop).unwrap_or_else(|| panic!("{steps}"))).collect();
    assert!(way.is_sorted(), "{steps}");
    let lost = [&before[..], &[("kubectl exec box -- wget -qO- wbe", 5)]].concat();
    let lost = self::story(&lost);
    assert!(told(&lost).ends_with("Request failed: there is no Service wbe in namespace default"));
    let last = lost.steps.last().expect("it has steps");
    assert_eq!(
        plain(&Lang::Ko.step(&last.told)),
        "요청 실패: 네임스페이스 default에 서비스 wbe가 없습니다"
    );
}

#[test]
fn what_only_asks_has_a_short_story() {
    let asks = story(&[("kubectl get pods", 5)]);
    assert_eq!(
        told(&asks),
        "kubectl sends a request to the API server\nThe API server on master-1 responds"
    );
    assert_eq!(told(&story(&[("echo hello", 5)])), "echo runs locally");
}

#[test]
fn whoever_asks_is_named() {
    let proxy = ("kubectl proxy &", 1);
    let curl = story(&[proxy, ("curl -s localhost:8001/api/v1/namespaces", 5)]);
    assert!(told(&curl).starts_with("curl sends a request to the API server\n"), "{}", told(&curl));
    let etcdctl = story(&[("etcdctl get course --endpoints=master-2:2379", 5)]);
    assert_eq!(told(&etcdctl), "etcdctl sends a request to etcd on master-2");
}

#[test]
fn a_node_whose_cable_is_cut_is_written_off() {
    let told = told(&story(&[WEB, ("cut node-2 load-balancer", 60)]));
    assert!(told.contains("The node lifecycle controller updates Node node-2"), "{told}");
}

#[test]
fn a_program_that_fails_again_and_again_is_told_once() {
    let story = story(&[("kubectl run a --image=busybox -- false", 60)]);
    let told = told(&story);
    assert!(
        told.contains("The kubelet starts the Pod\n")
            && told.ends_with("Containers exit 4 times with code 1"),
        "{told}"
    );
}

#[test]
fn a_later_command_has_a_story_of_its_own() {
    let delete = ("kubectl delete pod --all --wait=false", 30);
    let ([first, _], both) = ([WEB, delete], story(&[WEB, delete]));
    assert!(told(&both).starts_with(
        "kubectl sends a request to the API server\nThe API server on master-2 checks"
    ));
    assert!(told(&both).contains("agree to delete 2 Pods"));
    let mut session = Session::new(Config::teaching(7));
    session.play(session.cluster().now() + Duration::from_secs(20), u64::MAX);
    for (line, seconds) in [first, delete] {
        session.execute(Command::Type { line: line.to_owned() });
        session.play(session.cluster().now() + Duration::from_secs(seconds), u64::MAX);
    }
    let mut deployment = Following::new(&session, 0).unwrap();
    deployment.follow(&session);
    let steps = told(&deployment.view());
    assert!(steps.ends_with("The kubelets report 2 Pods as Running"), "{steps}");
}
