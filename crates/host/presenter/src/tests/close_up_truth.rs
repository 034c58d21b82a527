//! Holds each component's close-up against what kubectl, etcdctl and the cluster say.

use orrery_ui_model::close_up::sentence;
use orrery_view::close_up::Progress::{self, Failed, NotReached, Passed};
use orrery_view::close_up::{Component, Effect, Inside, KeyChange, Request};
use orrery_view::subject::Part;

use super::*;

const WEB: &str = "kubectl create deployment web --image=nginx:1.28 --replicas=3";

fn inside_of(component: Component) -> Page {
    let mut page = Page::new();
    page.perform(Intent::ZoomComponent(component));
    page
}

fn inside(page: &Page) -> Inside {
    page.component.as_ref().unwrap().inside.clone()
}

fn says(page: &Page) -> String {
    sentence(page.component.as_ref().unwrap(), Lang::En)
}

fn output(page: &mut Page, line: &str) -> String {
    page.run_for(line, 2);
    page.host.session.cluster().terminal().latest().last_output().trim().to_owned()
}

fn request(page: &mut Page, line: &str) -> (Request, String) {
    let printed = output(page, line);
    let Inside::Apiserver(Some(request), _) = inside(page) else { panic!("{line}") };
    (request, printed)
}

#[test]
fn the_gate_that_refuses_is_the_one_that_kubectl_reports() {
    let mut page = inside_of(Component::Apiserver);
    page.run("kubectl create quota none --hard=secrets=0");
    page.play(5);
    for (line, gate, code) in [
        ("kubectl get pods --token=wrong", 0, 401),
        ("kubectl create configmap a --as=jane", 1, 403),
        ("kubectl create configmap a -n nowhere", 2, 404),
        ("kubectl create configmap UPPER", 3, 422),
        ("kubectl create secret generic a", 4, 403),
    ] {
        let (request, printed) = request(&mut page, line);
        let expected: [Progress; 5] = std::array::from_fn(|at| match at {
            _ if at == gate => Failed,
            _ if at < gate => Passed,
            _ => NotReached,
        });
        assert_eq!((request.gates, request.code), (expected, Some(code)), "{line}");
        let reason = request.message.rsplit(": ").next().unwrap();
        assert!(printed.contains(reason), "{printed}: {reason}");
    }
}

#[test]
fn a_server_error_blames_no_gate_and_leaves_the_write_uncertain() {
    let mut page = inside_of(Component::Apiserver);
    page.run("kubectl create configmap kept");
    for host in ["master-2", "master-3"] {
        page.send(Intent::Fault(Fault::StopPart(Location::part(host, Part::Etcd))));
    }
    let mut effects = Vec::new();
    for line in ["kubectl create configmap a", "kubectl get configmap kept"] {
        page.run_for(line, 90);
        let Inside::Apiserver(Some(request), _) = inside(&page) else { panic!("{line}") };
        assert!(request.code >= Some(500), "{request:?}");
        assert!(!request.gates.iter().any(|it| [Failed, NotReached].contains(it)), "{request:?}");
        effects.push(request.effect);
    }
    assert_eq!(effects[0], Effect::Uncertain);
}

#[test]
fn only_a_stored_write_has_a_revision() {
    let mut page = inside_of(Component::Apiserver);
    let (created, version) =
        request(&mut page, "kubectl create configmap a -o jsonpath={.metadata.resourceVersion}");
    assert_eq!(created.effect, Effect::Stored(version.parse().unwrap()));
    assert_eq!((created.action.as_str(), created.gates), ("create configmap a", [Passed; 5]));
    for (line, effect) in [
        ("kubectl create configmap b --dry-run=server", Effect::Unchanged),
        ("kubectl create configmap a", Effect::Failed),
        ("kubectl describe configmap a", Effect::Read),
        ("kubectl get configmap b", Effect::Failed),
    ] {
        let (request, _) = request(&mut page, line);
        assert_eq!(request.effect, effect, "{line}");
        assert!(!request.gates.contains(&Failed), "{line}");
    }
    let (pod, _) = request(&mut page, "kubectl run a --image=nginx");
    assert!(pod.changed_by.iter().any(|it| it == "ServiceAccount"), "{pod:?}");
    let Inside::Apiserver(_, watchers) = inside(&page) else { panic!() };
    let concerned = |part| watchers.iter().any(|it| it.part == part && it.is_concerned);
    assert!(concerned(Part::Scheduler) && concerned(Part::Kubelet) && !concerned(Part::Proxy));
}

#[test]
fn a_write_is_shown_as_stored_before_its_response_arrives() {
    let mut page = inside_of(Component::Apiserver);
    page.run("kubectl create configmap a --dry-run=client -o yaml > a.yaml");
    page.perform(Intent::Pause);
    page.send(Intent::Type("kubectl apply -f a.yaml".into()));
    let mut seen: Vec<(Effect, Option<u16>)> = Vec::new();
    for _ in 0..500 {
        page.perform(Intent::Step { grain: StepSize::Message, back: false });
        if let Inside::Apiserver(Some(request), _) = inside(&page) {
            assert_eq!(request.user, "kubernetes-admin");
            seen.push((request.effect, request.code));
        }
    }
    seen.dedup();
    let stored = seen.last().unwrap().0;
    assert!(matches!(stored, Effect::Stored(_)), "{seen:?}");
    let before = [(Effect::Failed, Some(404)), (Effect::UnderWay, None)];
    assert_eq!(seen, [before, [(stored, None), (stored, Some(201))]].concat());
}

#[test]
fn the_scheduler_shows_the_node_of_its_last_pod_and_rewinds() {
    let mut page = inside_of(Component::Scheduler);
    let before =
        page.host.session.cluster().now().since(page.host.session.cluster().config().start);
    page.play(1);
    page.run_for("kubectl run a --image=nginx", 5);
    let node = output(&mut page, "kubectl get pod a -o jsonpath={.spec.nodeName}");
    assert!(says(&page).contains(&format!("`{node}` for `a`")), "{}", says(&page));
    page.run_for(
        r#"kubectl run b --image=nginx --overrides='{"spec":{"nodeSelector":{"a":"b"}}}'"#,
        5,
    );
    let Inside::Scheduler(queue, Some(placement)) = inside(&page) else { panic!() };
    assert_eq!((queue.counts, placement.feasible), ([0, 0, 1], 0));
    assert_eq!(says(&page), "It found no node for `b`.");
    page.seek(SeekTo::Time(before));
    assert_eq!(inside(&page), Inside::Scheduler(Default::default(), None));
}

#[test]
fn the_controller_shows_the_pods_that_a_quota_keeps_missing() {
    let mut page = inside_of(Component::ReplicaSetController);
    page.run_for("kubectl create quota few --hard=pods=2", 5);
    page.run_for(WEB, 30);
    let Inside::ReplicaSet(Some(replicas)) = inside(&page) else { panic!() };
    let names: Vec<String> = replicas.pods.iter().map(|it| format!("pod/{}", it.0)).collect();
    assert_eq!(names.join("\n"), output(&mut page, "kubectl get pods -o name"));
    assert_eq!(says(&page), "Pods are missing: 3 wanted, 2 present.");
    page.run_for("kubectl scale deployment web --replicas=1", 10);
    let Inside::ReplicaSet(Some(replicas)) = inside(&page) else { panic!() };
    assert_eq!((replicas.present, replicas.last_action.map(|it| it.1)), (1, Some(-1)));
}

#[test]
fn the_countdown_of_a_silent_node_ends_with_its_eviction() {
    let mut page = inside_of(Component::NodeController);
    page.run_for(WEB, 20);
    assert!(says(&page).starts_with("Every node is Ready"));
    page.run_for("ssh node-2 sudo systemctl stop kubelet", 25);
    assert_eq!(says(&page), "`node-2` has missed its heartbeat, and still counts as Ready.");
    page.play(45);
    let silent = |page: &Page| {
        let Inside::Nodes(heartbeats) = inside(page) else { panic!() };
        heartbeats.nodes.into_iter().find(|it| it.node == "node-2").unwrap()
    };
    assert!(!silent(&page).is_ready);
    page.play(silent(&page).eviction.unwrap() - 3);
    assert_eq!(silent(&page).evicted, 0);
    page.play(6);
    assert!(silent(&page).evicted > 0);
}

#[test]
fn etcd_lists_a_write_at_its_revision() {
    let mut page = inside_of(Component::Etcd);
    let line = "kubectl create configmap a -o jsonpath={.metadata.resourceVersion}";
    let version = output(&mut page, line);
    let Inside::Etcd(Some(database)) = inside(&page) else { panic!() };
    let write = database.writes.iter().find(|it| it.key == "/registry/configmaps/default/a");
    let write = write.unwrap();
    assert_eq!((write.revision.to_string(), write.change), (version, KeyChange::Created));
    assert_eq!(database.members.iter().filter(|it| it.1).count(), 1);
    assert_eq!(database.keys as usize, page.host.session.cluster().store().unwrap().len());
}

#[test]
fn etcd_lists_no_write_that_a_restore_discarded() {
    let mut page = Page::after_script("cluster kubeadm\nnodes 1\n");
    page.perform(Intent::ZoomComponent(Component::Etcd));
    let lists_blog = |page: &Page| {
        let Inside::Etcd(Some(database)) = inside(page) else { panic!() };
        database.writes.iter().any(|it| it.key.contains("blog"))
    };
    let save = "ssh master etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
        --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key \
        snapshot save /opt/a.db";
    page.run_for(save, 2);
    page.run_for("kubectl create namespace blog", 2);
    assert!(lists_blog(&page));
    page.run_for("ssh master etcdutl snapshot restore /opt/a.db --data-dir=/var/lib/a", 2);
    let switch = "sed -i 's#path: /var/lib/etcd.*#path: /var/lib/a#'";
    page.run_for(&format!("ssh master \"{switch} /etc/kubernetes/manifests/etcd.yaml\""), 30);
    assert!(!lists_blog(&page));
    page.play(60);
    assert!(!lists_blog(&page));
}

#[test]
fn the_kubelet_stops_at_the_step_that_fails() {
    let mut page = inside_of(Component::Kubelet(Default::default()));
    let volume = r#"{"spec":{"containers":[{"name":"d","image":"nginx","volumeMounts":[{"name":"a","mountPath":"/a"}]}],"volumes":[{"name":"a","secret":{"secretName":"a"}}]}}"#;
    for (arguments, end) in [
        ("a --image=nginx:1.28", "It has started `a`, and reported that."),
        ("b --image=nginx:1.288", "failed at this step: Pull images."),
        ("c --image=busybox:1.37 -- false", "failed at this step: Start containers."),
        (&format!("d --image=nginx --overrides='{volume}'"), "is at this step: Mount volumes."),
    ] {
        page.run_for(&format!("kubectl run {arguments}"), 25);
        assert!(says(&page).ends_with(end), "{arguments}: {:?}", inside(&page));
    }
    let node = output(&mut page, "kubectl get pod d -o jsonpath={.spec.nodeName}");
    assert!(matches!(inside(&page), Inside::Kubelet(shown, _) if shown == node));
    page.perform(Intent::Zoom(None));
    assert_eq!(page.component, None);
}

#[test]
fn the_controllers_figure_stops_while_the_counts_differ() {
    let library = library();
    let mut page = Page::opened(&library.entries().find(|it| it.id == "controller").unwrap().text);
    page.perform(Intent::ZoomComponent(Component::ReplicaSetController));
    let steps = ["4 wanted, 2 present", "agree", "3 wanted, 4 present", "agree"];
    for (step, part) in steps.iter().enumerate() {
        page.seek(SeekTo::Step(step));
        assert!(says(&page).contains(part), "step {step}: {}", says(&page));
    }
}
