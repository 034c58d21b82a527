//! Holds each diagram against what kubectl and the machines say.

use orrery_ui_model::close_up::{film, sentence};
use orrery_view::close_up::objects::{ObjectGraph, Relation, Vertex};
use orrery_view::close_up::sequence::{Outcome, Party};
use orrery_view::close_up::timeline::{Incident, LifeKind, Timeline};
use orrery_view::close_up::{Component, Inside, Presence, machines};

use super::close_up_fit::assert_fits;
use super::*;

const KUBEADM: &str = "cluster kubeadm\nnodes 2\n";
const WEB: &str = "kubectl create deployment web --image=nginx:1.28 --replicas=2";

/// Opens a diagram, and checks that its words fit at every size.
fn open(page: &mut Page, name: &str) -> Inside {
    page.perform(Intent::ZoomComponent(Component::named(&format!("diagram:{name}")).unwrap()));
    let view = page.component.clone().unwrap();
    assert_fits(name, &|screen| film(&view, None, screen));
    view.inside.clone()
}

fn timeline(page: &mut Page) -> Timeline {
    let Inside::Timeline(timeline) = open(page, "timeline") else { panic!() };
    timeline
}

fn graph(page: &mut Page, name: &str) -> ObjectGraph {
    let Inside::Objects(graph) = open(page, name) else { panic!("{name}") };
    graph
}

fn vertex<'a>(graph: &'a ObjectGraph, kind: &str) -> &'a Vertex {
    graph.vertices.iter().find(|it| it.id.kind == kind).unwrap()
}

fn machine(page: &mut Page, words: &str) -> machines::Machine {
    let Inside::Machines(mut it) = open(page, &format!("machines/{words}")) else { panic!() };
    it.all.remove(0)
}

/// Returns each exchange's sender, words and outcome.
fn exchanges(page: &mut Page, name: &str) -> Vec<(Party, String, Outcome)> {
    let Inside::Sequence(it) = open(page, name) else { panic!("{name}") };
    it.exchanges.into_iter().map(|it| (it.from, it.request.into(), it.outcome)).collect()
}

fn output(page: &mut Page, line: &str) -> String {
    page.run_for(line, 3);
    page.host.session.cluster().terminal().latest().last_output().trim().to_owned()
}

#[test]
fn the_timeline_counts_no_ready_pod_only_if_the_strategy_recreates() {
    for (strategy, fewest) in [("RollingUpdate", 2), ("Recreate", 0)] {
        let mut page = Page::after_script(KUBEADM);
        page.run_for(WEB, 20);
        let patch = format!(
            r#"[{{"op":"replace","path":"/spec/strategy","value":{{"type":"{strategy}"}}}}]"#
        );
        page.run_for(&format!("kubectl patch deployment web --type=json -p '{patch}'"), 1);
        page.run_for("kubectl set image deployment/web nginx=nginx:1.27", 40);
        let it = timeline(&mut page);
        let counts: Vec<usize> = it.ready.iter().map(|it| it.1).collect();
        assert_eq!((counts.iter().min(), counts.last()), (Some(&fewest), Some(&2)), "{strategy}");
        let ended: Vec<bool> = it.lives.iter().map(|it| it.ended.is_some()).collect();
        assert_eq!(ended, [true, true, false, false]);
    }
}

#[test]
fn the_timeline_keeps_what_etcd_has_compacted_away() {
    let mut page = Page::after_script(KUBEADM);
    page.run_for(WEB, 20);
    page.run_for("ssh node-2 poweroff", 16 * 60);
    let it = timeline(&mut page);
    let node = it.lives.iter().find(|it| it.kind == LifeKind::Node).unwrap();
    assert_eq!((node.name.as_str(), node.incidents[0].1), ("node-2", Incident::PowerOff));
    let noticed = node.spans[1].from.unwrap() / 1000;
    assert!((40..=60).contains(&noticed) && node.spans[1].status == "NotReady", "{node:?}");
    let lost = it.lives.iter().find(|it| it.note == "node-2").unwrap();
    let evicted = lost.spans.last().unwrap();
    assert_eq!(evicted.status, "Terminating");
    assert!((299..=306).contains(&(evicted.from.unwrap() / 1000 - noticed)), "{lost:?}");
}

#[test]
fn the_timeline_marks_each_restart_that_kubectl_counts() {
    let mut page = Page::after_script(KUBEADM);
    page.run_for("kubectl run a --image=busybox -- false", 60);
    let marks = timeline(&mut page).lives[0].incidents.len();
    let count = "kubectl get pod a -o jsonpath='{..restartCount}'";
    assert!(marks >= 2 && output(&mut page, count) == marks.to_string(), "{marks}");
}

#[test]
fn a_pod_leaves_the_endpoints_after_its_third_failed_probe() {
    let mut page = Page::after_script(KUBEADM);
    let probe = r#"{"name":"nginx","readinessProbe":{"httpGet":{"port":80},"periodSeconds":2}}"#;
    let patch =
        format!(r#"{{"spec":{{"replicas":1,"template":{{"spec":{{"containers":[{probe}]}}}}}}}}"#);
    page.run_for(&format!("{WEB}; kubectl patch deployment web -p '{patch}'"), 40);
    page.run_for("kubectl expose deployment web --port=80", 2);
    page.run_for("kubectl exec deploy/web -- rm /usr/share/nginx/html/index.html", 12);
    let Inside::Timeline(it) = open(&mut page, "timeline/probes,endpoints") else { panic!() };
    let [life] = &it.lives[..] else { panic!("{it:?}") };
    let [(None, Some(left))] = life.served[..] else { panic!("{life:?}") };
    assert_eq!(life.incidents.iter().filter(|it| it.0 <= left).count(), 3, "{life:?}");
}

#[test]
fn messages_follow_a_deployment_from_the_user_to_the_kubelet() {
    let mut page = Page::after_script(KUBEADM);
    page.run_for(WEB, 20);
    let Inside::Sequence(it) = open(&mut page, "messages") else { panic!() };
    let all = it.exchanges.iter();
    let told: Vec<_> = all.map(|it| (it.from.clone(), it.is_reaction, it.count)).collect();
    let controller = |name: &str| Party::Controller(name.into());
    assert_eq!(told[0], (Party::You, false, 1));
    for step in [(controller("deployment"), true, 1), (controller("replicaset"), true, 2)] {
        assert!(told.contains(&step), "{told:?}");
    }
    let binds = it.exchanges.iter().filter(|it| it.from == Party::Scheduler);
    assert!(binds.clone().all(|it| it.request.starts_with("bind Pod")));
    assert_eq!(binds.map(|it| it.count).sum::<usize>(), 2);
    assert_eq!(told.last(), Some(&(Party::Kubelet, false, 2)));
}

#[test]
fn messages_name_the_refused_user_and_never_a_secrets_value() {
    let mut page = Page::after_script(KUBEADM);
    page.run_for("kubectl get pods --as=jane", 2);
    let refused =
        (Party::User("jane".into()), "list pods".into(), Outcome::Refused("403 Forbidden".into()));
    assert_eq!(exchanges(&mut page, "messages"), [refused]);
    page.run_for("kubectl create secret generic a --from-literal=key=tulip", 1);
    page.run_for(r#"kubectl patch secret a -p '{"stringData":{"key":"maple"}}'"#, 1);
    assert_eq!(exchanges(&mut page, "messages")[0].1, "patch Secret a · data");
    let drawn = format!("{:?}", graph(&mut page, "objects"));
    assert!(drawn.contains("key") && !drawn.contains("maple") && !drawn.contains("bWFwbGU"));
}

#[test]
fn calls_have_each_name_of_the_search_list_and_the_policy_that_blocks() {
    let mut page = Page::after_script(KUBEADM);
    page.run_for("kubectl create namespace dev", 1);
    page.run_for("kubectl run web -n dev --image=nginx --port=80 --expose", 1);
    page.run_for("kubectl run client --image=busybox -- sleep 9999", 20);
    let address = output(&mut page, "kubectl get service web -n dev -o jsonpath='{..clusterIP}'");
    let call = "kubectl exec client -- wget -qO- -T 1 web.dev";
    page.run_for(call, 3);
    let told = |page: &mut Page, name| -> Vec<(String, Outcome)> {
        exchanges(page, name).into_iter().map(|it| (it.1, it.2)).collect()
    };
    let expected = [
        ("web.dev.default.svc.cluster.local?".into(), Outcome::Refused("NXDOMAIN".into())),
        ("web.dev.svc.cluster.local?".into(), Outcome::Answered(address.into())),
        ("web.dev.svc.cluster.local:80".into(), Outcome::Answered("200".into())),
    ];
    assert_eq!(told(&mut page, "calls/dns"), expected);
    let policy = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\n\
        metadata: {name: deny, namespace: dev}\nspec: {podSelector: {}}\n";
    page.apply_text("deny.yaml", policy);
    page.play(2);
    assert!(output(&mut page, call).contains("timed out"));
    let blocked = Outcome::Blocked { policies: "deny".into(), is_egress: false };
    assert_eq!(told(&mut page, "calls"), [("web.dev.svc.cluster.local:80".into(), blocked)]);
}

#[test]
fn a_call_to_an_ingress_controller_names_the_host_that_has_no_rule() {
    let mut page = Page::opened("example=ingress-rules");
    page.send(Intent::Player(PlayerAction::Leave));
    page.run_for("curl -s http://blog.example:30080", 2);
    let refused = (Party::You, "Host: blog.example".into(), Outcome::Refused("404".into()));
    assert_eq!(exchanges(&mut page, "calls"), [refused]);
}

#[test]
fn a_service_selects_the_pods_that_are_its_endpoints() {
    let mut page = Page::after_script(KUBEADM);
    page.run_for(&format!("{WEB}; kubectl expose deployment web --port=80"), 20);
    let selected = |it: &ObjectGraph| -> usize {
        let edges = it.edges.iter().filter(|it| it.presence != Presence::Gone);
        let selecting = edges.filter(|it| it.relation == Relation::Selects);
        selecting.map(|edge| it.vertices[edge.to].pods.len()).sum()
    };
    assert_eq!(selected(&graph(&mut page, "objects")), 2);
    page.run_for("kubectl set selector service web app=other", 2);
    let it = graph(&mut page, "objects");
    assert_eq!(selected(&it), 0);
    let selector = vertex(&it, "Service").facts.iter().find(|it| it.name == "selector").unwrap();
    assert_eq!(
        (selector.before.as_deref(), selector.value.as_str()),
        (Some("app=web"), "app=other")
    );
}

#[test]
fn an_object_that_is_only_named_is_missing_unless_a_challenge_hides_it() {
    let mut page = Page::after_script(KUBEADM);
    page.run_for("kubectl create rolebinding reads --role=reader --user=jane", 1);
    let it = graph(&mut page, "objects/rolebinding,role");
    assert!(vertex(&it, "Role").is_missing && !vertex(&it, "User").is_missing);
    let says = sentence(page.component.as_ref().unwrap(), Lang::En);
    assert_eq!(says, "`RoleBinding reads` names `Role default/reader`, which does not exist.");
    let mut page = Page::opened("example=claim-pending");
    let it = graph(&mut page, "objects/persistentvolumeclaim,storageclass");
    assert!(it.vertices.iter().all(|it| !it.is_missing), "{it:?}");
    page.send(Intent::Player(PlayerAction::Leave));
    let it = graph(&mut page, "objects/persistentvolumeclaim,storageclass");
    assert!(it.vertices.iter().any(|it| it.is_missing), "{it:?}");
}

#[test]
fn a_machine_has_its_static_pods_also_without_an_api_server() {
    let mut page = Page::after_script(KUBEADM);
    let before = page.host.session.cluster().state_hash();
    let worker = machine(&mut page, "node:node-1");
    assert_eq!((worker.is_connected, worker.pods.len()), (Some(true), 0));
    assert_eq!(page.host.session.cluster().state_hash(), before, "looking changes nothing");
    page.run_for("ssh master mv /etc/kubernetes/manifests/kube-apiserver.yaml /root", 40);
    assert_eq!(machine(&mut page, "node:node-1").is_connected, Some(false));
    let master = machine(&mut page, "node:master");
    let pod = |name: &str| master.pods.iter().find(|it| it.key == name).unwrap();
    assert_eq!(pod("kube-apiserver").has_manifest, Some(false));
    assert_eq!(
        (pod("etcd").has_manifest, pod("etcd").mark.look),
        (Some(true), PodDisplayState::Ready)
    );
    assert_eq!(output(&mut page, "ssh master crictl ps -q --name kube-apiserver"), "");
}

#[test]
fn large_clusters_and_long_names_fold_in_every_diagram() {
    const NAME: &str = "a-very-long-name-of-a-workload-that-uses-all-of-the-63-letters0";
    let mut page = Page::after_script("cluster kubeadm\nnodes 40\n");
    let maps = "for n in $(seq 30); do kubectl create configmap c$n; done";
    page.run_for(
        &format!("kubectl create deployment {NAME} --image=nginx --replicas=50; {maps}"),
        30,
    );
    for name in ["timeline", "messages", "objects", "machines"] {
        open(&mut page, name);
        let view = page.component.clone().unwrap();
        for words in assert_fits(name, &|screen| film(&view, None, screen)) {
            assert!(words.contains("not drawn") && !words.contains(NAME), "{name}: {words}");
        }
    }
}
