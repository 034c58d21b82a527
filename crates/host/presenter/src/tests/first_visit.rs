//! What a first-time visitor does: steps a write and an election, and presses the remedies.

use orrery_i18n::{network, story};
use orrery_view::timebar::MarkerKind;

use super::*;

const STAGES: [&str; 7] = ["Proposal", "Append", "Disk", "Majority", "Commit", "Apply", "Response"];

#[test]
fn a_paused_write_is_stepped_and_its_trace_has_the_same_steps() {
    let typed = || Intent::Type("etcdctl put color blue".into());
    let pressed = || Intent::Raft(RaftAction::Write);
    for (config, write) in [
        (Config::etcd(1, 3, 6), pressed()),
        (Config::etcd(1, 5, 4), typed()),
        (Config::teaching(7), pressed()),
    ] {
        let mut page = Page::in_raft(config);
        page.perform(write);
        let captions = [vec![page.caption()], page.step_until("Response")].concat();
        assert_eq!(page.output.last().unwrap(), "OK");
        page.perform(Intent::Select(Some(Subject::Command(0))));
        let steps = page.steps();
        let trace: Vec<String> =
            steps[2..].iter().map(|it| plain(&story::step(&it.content, Lang::En))).collect();
        let mut stages: Vec<&str> = trace.iter().filter_map(|it| it.split(':').next()).collect();
        stages.dedup();
        assert_eq!(stages, STAGES);
        assert!(trace.iter().all(|step| captions.contains(step)), "{trace:#?}");
    }
}

#[test]
fn the_ticks_before_an_election_are_one_step() {
    let mut page = Page::in_raft(Config::etcd(1, 3, 6));
    assert_eq!(page.raft.startup, page.raft.window.1);
    page.send(Intent::Raft(RaftAction::Member("m3".into(), MemberAction::Crash)));
    let captions = page.step_until("m1 wins term 3 with 2 of 3 votes");
    assert!(
        captions[0].contains("election timers run down") && captions[1].contains("PreVote"),
        "{captions:#?}"
    );
}

#[test]
fn a_crashed_leader_leaves_the_timeline_and_its_restart_is_explained() {
    let mut page = Page::in_raft(Config::etcd(1, 3, 0));
    page.send(Intent::Raft(RaftAction::Member("m3".into(), MemberAction::Crash)));
    assert_eq!(page.lanes.terms.last().unwrap().leader, None);
    page.send(Intent::Fault(Fault::HealAll));
    assert_eq!(
        page.lanes.markers.last().unwrap().kind,
        MarkerKind::Command,
        "a repair is no fault"
    );
    page.step_until("m3 asks m1 for a hash");
    page.send(Intent::Fold(true));
    page.step_until("m3 publishes its name");
    page.step_until("(m3 up), which changes no key");
}

#[test]
fn a_write_to_a_minority_fails_in_view_and_is_overwritten() {
    let mut page = Page::in_raft(Config::etcd(1, 5, 4));
    assert_eq!(page.raft.split().map(|side| side.len()), [2, 3]);
    page.send(Intent::Raft(RaftAction::Groups(page.raft.split().into())));
    page.step_until("but they cannot reach");
    page.perform(Intent::Raft(RaftAction::Write));
    page.send(Intent::Fold(true));
    page.step_until("etcdctl ends with an error");
    page.send(Intent::Fault(Fault::HealAll));
    let captions = page.step_until("replaces its uncommitted entries");
    assert!(captions.iter().all(|it| !it.contains("/etcd")), "{captions:#?}");
}

#[test]
fn the_lesson_on_a_write_shows_the_stages_that_it_names() {
    let mut page = Page::in_raft(Config::etcd(1, 3, 0));
    page.open("example=one-write");
    page.send(Intent::SetGrain(StepSize::Message));
    for (step, stage) in STAGES[..6].iter().enumerate() {
        page.seek(SeekTo::Step(step));
        assert!(
            page.caption().starts_with(stage) && page.caption().contains("index 8"),
            "{step}: {}",
            page.caption()
        );
    }
}

/// Applies a manifest and presses the worst problem's first button until none is left.
/// Returns their labels.
fn follow_remedies(page: &mut Page, text: &str) -> Vec<String> {
    page.send(Intent::Apply { file: "app.yaml".into(), text: text.into() });
    let mut labels = Vec::new();
    loop {
        page.play(45);
        let Some(head) = page.problems().into_iter().next() else { return labels };
        let (label, ButtonAction::Send(intent)) = head.buttons[0].clone() else {
            panic!("{head:?}")
        };
        assert!(!labels.contains(&label), "{head:?} {:#?}", page.output);
        labels.push(label);
        page.send(intent);
    }
}

fn shop() -> String {
    std::fs::read_to_string(orrery_testkit::checkout().join("tests/e2e/shop.yaml")).unwrap()
}

#[test]
fn what_a_manifest_lacks_is_one_click() {
    let variants = [
        ("", ""),
        ("DoNotSchedule", "ScheduleAnyway"),
        ("Name: nginx", "Name: alb"),
        ("ingressClassName: nginx", ""),
    ];
    for (seed, (old, new)) in (0..).zip(variants) {
        let mut page = Page::of(Config::teaching(seed));
        let labels = follow_remedies(&mut page, &shop().replace(old, new));
        assert_eq!(labels, ["Provide what is missing"]);
        for node in page.picture.workers.values() {
            let mut pods = page.picture.pods.values().filter(|it| it.namespace == "shop");
            assert!(node.zone.starts_with("zone-") && !node.cordoned);
            assert!(pods.any(|it| it.node.as_ref() == Some(&node.name)), "{new}: {}", node.zone);
        }
        page.play(60);
        assert_ne!(
            page.picture.objects[&ObjectId::new("Ingress", "shop", "checkout-api")].note,
            ""
        );
        page.run("kubectl get hpa -n shop");
        assert!(page.output.last().unwrap().contains("%/70%"), "{:?}", page.output.last());
    }
}

#[test]
fn a_route_a_claim_and_a_load_balancer_get_what_they_need() {
    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx");
    let labels = follow_remedies(&mut page, WITH_ROUTE);
    assert_eq!(labels, ["Provide what is missing", "Remove the port from parentRefs"]);
    page.run("kubectl get httproute web -o jsonpath='{.status.parents[0].conditions[*].status}{\"\\n\"}'");
    assert_eq!(page.output.last().unwrap(), "True True");
}

const WITH_ROUTE: &str = "\
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: gp3, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: public, namespace: infra, port: 8080}]
  rules: [{backendRefs: [{name: web, port: 80}]}]
";

#[test]
fn an_autoscaler_that_overrides_a_scale_is_named() {
    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx && kubectl autoscale deploy/web --max=2");
    page.run_for("kubectl scale deploy/web --replicas=5", 17);
    let text = page.sentence();
    assert!(text.contains("HPA") && text.contains("web from 5 to 2"), "{text}");
    page.send(Intent::Select(Some(ObjectId::new("Deployment", "default", "web").into())));
    let causes = page.causes();
    assert!(causes[2].contains("--replicas=5") && causes[4].contains("HPA"), "{causes:#?}");
}

#[test]
fn a_queued_line_is_the_cause_of_its_own_write() {
    let mut page = Page::new();
    page.send(Intent::Run("kubectl create configmap a".into()));
    page.send(Intent::Run("kubectl create configmap b".into()));
    page.play(2);
    for name in ["a", "b"] {
        page.send(Intent::Select(Some(ObjectId::new("ConfigMap", "default", name).into())));
        let causes = &page.details().causes;
        assert_eq!(causes.len(), 2);
        assert_eq!(
            causes[0].event(),
            Some(&ActivityEvent::Ran(format!("kubectl create configmap {name}").into()))
        );
    }
}

#[test]
fn requests_lost_on_a_dead_node_do_not_blame_the_service() {
    for node in ["node-1", "node-2"] {
        let mut page = Page::new();
        page.run("kubectl create deploy web --image=nginx --replicas=3 && kubectl expose deploy web --port=80");
        page.run(r#"kubectl run box --image=busybox --overrides='{"spec":{"nodeName":"node-3"}}' -- sleep 9999"#);
        page.play(20);
        page.send(Intent::Network(true));
        page.send(Intent::Fault(Fault::StopHost(node.into())));
        page.run("kubectl exec box -- sh -c 'for i in $(seq 8); do wget -qO- -T1 web; done'");
        page.play(35);
        let failed = page.network.requests.iter().filter(|row| row.failed > 0);
        let reasons: Vec<String> = failed.map(|row| network::outcome(row, Lang::En)).collect();
        assert!(!reasons.is_empty() && reasons.iter().all(|it| it.contains(node)), "{reasons:?}");
    }
}

#[test]
fn placeholders_start_no_rollout_and_a_third_party_kind_is_explained() {
    let mut page = Page::new();
    page.send(Intent::Apply { file: "app.yaml".into(), text: WITH_PRIORITY.into() });
    // By now the ReplicaSet's back-off is minutes long.
    page.play(200);
    let (label, action) = page.problems().remove(0).buttons.remove(0);
    assert_eq!(label, "Provide what is missing");
    page.run_for(action.command().unwrap(), 15);
    assert_eq!(page.ready("web"), 3);
    let sets = page.picture.objects.keys().filter(|id| id.kind == "ReplicaSet" && !id.is_system());
    assert_eq!(sets.count(), 1);
    let blocks = page.panel(&Topic::Application).blocks;
    assert!(matches!(&blocks[1], Block::Note(it) if it.starts_with("The ServiceMonitor was")));
}

const WITH_PRIORITY: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {priorityClassName: high, serviceAccountName: web, containers: [{name: a, image: nginx}]}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: web}
";
