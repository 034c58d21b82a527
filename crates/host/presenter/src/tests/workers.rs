//! Tests of the kubelet, container runtime and kube-proxy of a worker.

use super::*;
use orrery_view::node::ComponentState::{self, Failed, Hidden, Running, Starting, Stopped};
use orrery_view::node::{NodeCondition, Power};

impl Page {
    fn states(&self, node: &str) -> [ComponentState; 3] {
        self.picture.workers[node].components.as_ref().unwrap().states
    }
}

#[test]
fn components_stop_and_all_start_again() {
    let mut page = Page::new();
    let nodes = ["node-1", "node-2", "node-3"];
    for (node, part) in nodes.into_iter().zip(Part::WORKER) {
        assert_eq!(page.states(node), [Running; 3]);
        page.perform(Intent::Fault(Fault::StopPart(Location::part(node, part))));
    }
    page.play(70);
    assert_eq!(
        nodes.map(|node| page.states(node)),
        [[Stopped, Running, Running], [Running, Stopped, Running], [Running, Running, Stopped]]
    );
    assert!(page.picture.workers.values().all(|worker| worker.power == Power::On));
    assert_eq!(
        nodes.map(|node| page.picture.workers[node].condition),
        [NodeCondition::Unreachable, NodeCondition::NotReady, NodeCondition::Ready]
    );
    page.send(Intent::Select(Some(Location::part("node-2", Part::Runtime).into())));
    let view = page.inspector.clone().unwrap();
    assert_eq!(
        (view.title.as_str(), view.state.unwrap().1.as_str()),
        ("containerd (node-2)", "Stopped")
    );

    page.send(Intent::Fault(Fault::HealAll));
    page.play(30);
    assert_eq!(nodes.map(|node| page.states(node)), [[Running; 3]; 3]);
    assert!(page.picture.workers.values().all(|worker| worker.status() == "Ready"));
}

#[test]
fn a_machine_without_a_node_object_has_no_condition() {
    let mut page = Page::new();
    page.perform(Intent::Run("kubectl delete node node-2".into()));
    page.play(2);
    let state =
        |name: &str| orrery_ui_model::map::HostState::of_worker(&page.picture.workers[name]);
    assert_eq!(state("node-1").condition, Some(NodeCondition::Ready));
    assert_eq!((state("node-2").condition, state("node-2").is_unregistered), (None, true));
}

#[test]
fn the_buttons_of_a_component_show_its_work() {
    let mut page = Page::new();
    let subject = |part| Subject::from(Location::part("node-1", part));
    for (topic, expected) in [
        (Topic::Infrastructure(subject(Part::Kubelet)), "node-1 kubelet["),
        (Topic::Infrastructure(subject(Part::Runtime)), "CONTAINER"),
        (Topic::Infrastructure(subject(Part::Proxy)), "kube-proxy-"),
        (Topic::NoLogs(subject(Part::Runtime)), "Started containerd.service"),
    ] {
        let (_, button) = page.headline(&topic).unwrap().buttons.pop().unwrap();
        page.output.clear();
        page.press(&button);
        assert!(page.output.iter().any(|line| line.contains(expected)), "{:?}", page.output);
    }
}

#[test]
fn every_container_runtime_stops() {
    let mut page = Page::opened("cluster kubeadm\nnode a runtime=cri-o\nnode b runtime=docker\n");
    for node in ["a", "b"] {
        assert_eq!(page.states(node), [Running; 3]);
        page.perform(Intent::Fault(Fault::StopPart(Location::part(node, Part::Runtime))));
        assert_eq!(page.states(node), [Running, Stopped, Running], "{:?}", page.output);
    }
}

#[test]
fn only_a_booting_node_is_starting() {
    let mut page = Page::new();
    page.run("ssh node-1 'rm /var/lib/kubelet/config.yaml; systemctl restart kubelet'");
    page.send(Intent::Fault(Fault::RestartHost("node-2".into())));
    page.play(1);
    let power = |page: &Page| ["node-1", "node-2"].map(|node| page.picture.workers[node].power);
    assert_eq!(power(&page), [Power::On, Power::Starting]);
    assert_eq!(page.states("node-1"), [Failed, Running, Running]);
    assert_eq!(page.states("node-2"), [Starting, Running, Starting]);
    page.play(20);
    assert_eq!((power(&page), page.states("node-2")), ([Power::On; 2], [Running; 3]));
}

#[test]
fn a_drill_hides_which_component_is_down() {
    let mut page = Page::new();
    page.send(Intent::Drill("kubelet-stopped".into()));
    page.play(5);
    let is_hidden = |node: &&str| page.states(node) == [Hidden; 3];
    let node = ["node-1", "node-2", "node-3"].into_iter().find(is_hidden).unwrap();
    page.send(Intent::Drill("reveal".into()));
    page.play(1);
    assert_eq!(page.states(node), [Stopped, Running, Running]);
}

#[test]
fn components_take_part_in_traces() {
    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx");
    page.run_for("kubectl expose deployment web --port=80", 10);
    page.run("kubectl run client --image=busybox --restart=Never -i -- wget -qO- web");
    let mut parts = |command| {
        page.perform(Intent::Select(Some(Subject::Command(command))));
        let steps = page.steps();
        let locations: Vec<_> = steps.into_iter().flat_map(|step| step.locations).collect();
        Part::WORKER.map(|part| {
            locations.iter().any(|it| matches!(it, Location::Part(_, at) if *at == part))
        })
    };
    assert_eq!(parts(0), [true, true, false]);
    assert_eq!(parts(1), [false, false, true]);
    assert_eq!(parts(2), [true; 3]);
}
