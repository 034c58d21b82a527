//! Seeded simulations that hold a pod's close-up against kubectl and against what happens next.

use orrery_view::pod_card::{
    Action, BackOffKind, CloseUp, ContainerDetail, ContainerRole, ContainerState, ProbeAnswer,
    ProbeState, VolumeKind,
};

use super::*;

const SHOP: &str = "\
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {selector: {app: shop}, ports: [{port: 8080}]}
---
apiVersion: v1
kind: Pod
metadata: {name: shop, labels: {app: shop}}
spec:
  terminationGracePeriodSeconds: 12
  volumes: [{name: logs, emptyDir: {}}]
  initContainers:
  - {name: migrate, image: 'busybox:1.37', command: [sleep, '2']}
  - name: shipper
    image: busybox:1.37
    command: [sleep, '9000']
    restartPolicy: Always
    volumeMounts: [{name: logs, mountPath: /logs}]
  containers:
  - name: shop
    image: ghcr.io/acme/shop:1
    ports: [{name: http, containerPort: 8080}]
    volumeMounts: [{name: logs, mountPath: /var/log/shop}]
    resources: {requests: {cpu: 250m, memory: 128Mi}, limits: {cpu: 500m, memory: 256Mi}}
    readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 5}
    livenessProbe: {tcpSocket: {port: http}}
    lifecycle: {preStop: {sleep: {seconds: 5}}}
";

const SECOND: Duration = Duration::from_secs(1);

fn shop(seed: u64) -> Page {
    let mut page = Page::of(Config::teaching(seed));
    page.start_shop();
    page
}

impl Page {
    fn start_shop(&mut self) {
        self.apply_text("shop.yaml", SHOP);
        self.zoom_to("shop");
        self.play(90);
    }

    pub(super) fn zoom_to(&mut self, name: &str) {
        self.send(Intent::Zoom(Some(ObjectId::pod("default", name))));
    }

    pub(super) fn close_up(&self) -> Arc<CloseUp> {
        self.close_up.clone().expect("a pod is zoomed")
    }

    pub(super) fn main_container(&self) -> ContainerDetail {
        let view = self.close_up();
        view.detail.containers.iter().find(|it| it.role == ContainerRole::Main).unwrap().clone()
    }

    fn override_shop(&mut self, setting: &str) {
        self.run(&format!("kubectl annotate pod shop --overwrite orrery.sim/{setting}"));
    }

    /// Runs a command, and returns the words of its last line.
    pub(super) fn last_words(&mut self, line: &str) -> Vec<String> {
        self.run(line);
        let last =
            self.output.iter().rfind(|it| !it.starts_with("hint:") && !it.starts_with("힌트:"));
        last.unwrap().split_whitespace().map(String::from).collect()
    }

    #[track_caller]
    fn play_until_container(&mut self, holds: impl Fn(&ContainerDetail) -> bool) {
        for _ in 0..200 {
            if holds(&self.main_container()) {
                return;
            }
            self.play(1);
        }
        panic!("{:#?}", self.main_container());
    }

    fn skip_to_moment(&mut self, time: Duration) {
        self.perform(Intent::SkipAhead(time - self.clock.time));
    }
}

#[test]
fn a_healthy_pod_shows_its_manifest_and_its_skipped_probes() {
    use ContainerRole::{Ephemeral, Init, Main, Sidecar};
    let mut page = shop(1);
    let view = page.close_up();
    assert_eq!(view.headline[0], "The pod is running and ready.");
    assert_eq!(view.detail.labels, ["app=shop"]);
    assert_eq!(view.detail.restart_ladder, [10, 20, 40, 80, 160, 300].map(Duration::from_secs));
    let [logs] = &view.detail.volumes[..] else { panic!("{:?}", view.detail.volumes) };
    assert!(logs.kind == VolumeKind::EmptyDir && logs.is_shared);
    assert_eq!(view.usage.iter().map(Vec::len).collect::<Vec<_>>(), [0, 61, 61]);
    assert_eq!(view.milestones[0].label[0], "Pod created");
    let main = page.main_container();
    assert_eq!([main.cpu.used, main.cpu.request, main.cpu.limit], [0, 250, 500].map(Some));
    assert_eq!(main.probes[0].action, Action::Http { path: "/ready".into(), port: "8080".into() });
    assert_eq!(main.probes[0].results, [true; 10]);

    assert!(page.pod_cards.is_empty());
    page.send(Intent::PodCards(true));
    assert_eq!(*page.pod_cards[&view.pod.id], view.detail);
    page.send(Intent::PodCards(false));
    assert!(page.pod_cards.is_empty());

    page.run("kubectl debug shop --image=busybox:1.37 --profile=general -- sleep 60");
    let roles: Vec<_> = page.close_up().detail.containers.iter().map(|it| it.role).collect();
    assert_eq!(roles, [Init, Sidecar, Main, Ephemeral]);
}

#[test]
fn the_kubelet_tries_again_at_the_stated_moment() {
    let cases = [
        ("--image=busybox:1.37 -- sh -c 'sleep 3; exit 1'", BackOffKind::Restart),
        ("--image=nginx:nope", BackOffKind::ImagePull),
    ];
    for seed in 0..4 {
        let (arguments, kind) = cases[seed as usize % 2];
        let mut page = Page::of(Config::teaching(seed));
        page.run(&format!("kubectl run shop {arguments}"));
        page.zoom_to("shop");
        for wait in [10, 20, 40, 80] {
            page.play_until_container(|it| it.back_off.is_some());
            let before = page.main_container();
            let stated = before.back_off.unwrap();
            assert_eq!(stated.kind, kind);
            assert_eq!(stated.wait, SECOND * wait, "seed {seed}");
            page.skip_to_moment(stated.until - Duration::from_millis(1));
            assert_eq!(page.main_container().back_off.as_ref(), Some(&stated), "seed {seed}");
            page.skip_to_moment(stated.until + Duration::from_millis(1));
            assert_eq!(page.main_container().back_off, None, "seed {seed}");
            page.play(2);
            let restarts = before.restarts + u32::from(kind == BackOffKind::Restart);
            assert_eq!(page.last_words("kubectl get pod shop")[3], restarts.to_string());
        }
    }
}

#[test]
fn the_stated_number_of_failures_turns_the_verdict() {
    for seed in 0..3 {
        let mut page = shop(seed);
        let needed = page.main_container().probes[0].failures_needed;
        page.override_shop("status=503");
        for failures in 1..=needed {
            assert!(page.main_container().is_ready && page.close_up().detail.endpoints[0].is_in);
            page.play_until_container(|it| it.probes[0].failures == failures);
            page.play(2);
            let probe = &page.main_container().probes[0];
            assert_eq!(probe.failures_needed, needed - failures);
            assert_eq!(probe.results, (0..10).map(|at| at < 10 - failures).collect::<Vec<_>>());
            assert_eq!(probe.answer, Some(ProbeAnswer::Status(503)));
            let event = "kubectl get events -o custom-columns=:.count,:.message | grep 'code: 503'";
            let expected = format!("{failures} Readiness probe failed: {}", probe.message);
            assert_eq!(page.last_words(event).join(" "), expected);
        }
        let view = page.close_up();
        assert!(view.headline[0].ends_with("until `shop` passes its readiness probe."));
        let membership = &view.detail.endpoints[0];
        assert!(!membership.is_in && page.clock.time - membership.since.unwrap() < SECOND * 5);

        page.override_shop("ports=9090");
        page.play_until_container(|it| it.stop.is_some());
        assert_eq!(page.main_container().probes[1].failures, 3);
        assert!(page.close_up().headline[0].starts_with("`shop` failed its liveness probe"));
        assert_eq!(page.close_up().detail.termination.began, None);
        page.play_until_container(|it| it.restarts == 1 && it.stop.is_none());
    }
}

#[test]
fn usage_agrees_with_kubectl_top_and_ends_at_the_limits() {
    let mut page = Page::opened("cluster kubeadm\nnodes 1\naddon metrics-server\nwait 1s\n");
    page.start_shop();
    page.override_shop("memory=100Mi");
    page.run("kubectl exec shop -c shop -- sh -c 'while true; do :; done >/dev/null 2>&1 &'");
    let began = page.clock.time;
    page.play(45);
    let main = page.main_container();
    assert_eq!([main.cpu.used, main.memory.used.map(|it| it >> 20)], [Some(500), Some(100)]);
    assert!(main.throttled_since.unwrap().abs_diff(began) < SECOND * 2);
    assert_eq!(page.close_up().remark[0], "`shop` is throttled by its CPU limit.");
    let oldest = page.close_up().usage[2][0];
    assert!(oldest.cpu_milli == 0 && oldest.memory_bytes < 100 << 20);
    let top = page.last_words("kubectl top pod shop --containers");
    assert!(top[2].trim_end_matches('m').parse::<u64>().unwrap().abs_diff(500) <= 1, "{top:?}");
    assert_eq!(top[3], "100Mi");

    page.override_shop("memory-leak=10Mi/s");
    page.play_until_container(|it| it.memory.used > Some(245 << 20));
    assert_eq!(page.main_container().last_exit(), None);
    page.play(4);
    assert_eq!(page.main_container().last_exit().unwrap().reason, "OOMKilled");
}

#[test]
fn a_deleted_pod_stops_as_planned_and_stays_in_the_close_up() {
    for seed in 0..3 {
        let mut page = shop(seed);
        assert_eq!(page.main_container().pre_stop, Some(Action::Sleep(SECOND * 5)));
        let grace = page.close_up().detail.termination.grace;
        page.run_for("kubectl delete pod shop --wait=false", 2);
        let began = page.close_up().detail.termination.began.unwrap();
        assert_eq!(page.main_container().stop.unwrap().sigterm, None);
        assert_eq!(page.close_up().detail.containers[1].stop, None, "the sidecar waits");
        page.play(20);
        let gone = page.close_up();
        assert!(gone.is_gone && gone.headline[0] == "Pod `shop` was deleted.");
        let [sidecar, main] = [1, 2].map(|at| gone.detail.containers[at].stop.unwrap());
        assert_eq!(main.sigterm, Some(began + SECOND * 5));
        assert_eq!(sidecar.sigterm, main.exited);
        assert_eq!(sidecar.exited, Some(began + grace));
        assert!(sidecar.was_killed && !main.was_killed);

        let end = page.clock.time;
        page.seek(SeekTo::Time(gone.milestones[0].at - Duration::from_millis(1)));
        assert_eq!(page.close_up().headline[0], "Pod `shop` does not exist yet.");
        assert!(page.close_up().milestones.is_empty());
        page.seek(SeekTo::Time(began - SECOND));
        assert!(page.main_container().is_ready);
        page.seek(SeekTo::Time(end));
        assert_eq!(page.close_up(), gone);
    }
}

#[test]
fn a_silent_node_shows_only_what_it_last_reported() {
    let faults: [fn(&str) -> Fault; 3] = [
        |node| Fault::StopHost(node.into()),
        |node| Fault::Isolate(node.into()),
        |node| Fault::StopPart(Location::part(node, Part::Kubelet)),
    ];
    for (seed, fault) in (0..).zip(faults) {
        let mut page = shop(seed);
        let before = page.clock.time - SECOND;
        let node = page.close_up().pod.node.clone();
        page.send(Intent::Fault(fault(node.as_ref().unwrap())));
        page.play(2);
        assert!(page.picture.pods.values().all(|it| it.is_last_reported == (it.node == node)));
        assert!(page.close_up().detail.last_reported.unwrap().abs_diff(before) < SECOND * 12);
        let main = page.main_container();
        assert!(main.status == "Running" && main.cpu.used.is_none());
        assert!(main.probes.iter().all(|it| it.state == ProbeState::Off && it.results.is_empty()));
        page.seek(SeekTo::Time(before));
        assert!(page.picture.pods.values().all(|it| !it.is_last_reported));
    }
}

/// Returns what `kubectl describe` should print of the containers' states.
fn described(view: &CloseUp) -> String {
    let mut lines = Vec::new();
    for container in &view.detail.containers {
        if !matches!(container.state, ContainerState::Running { .. }) {
            lines.push(format!("Reason: {}", container.status));
        }
        lines.extend(container.previous.as_ref().map(|exit| format!("Reason: {}", exit.reason)));
        lines.push(format!("Ready: {}", if container.is_ready { "True" } else { "False" }));
        lines.push(format!("Restart Count: {}", container.restarts));
    }
    lines.join(" ")
}

#[test]
fn close_ups_agree_with_kubectl_and_are_the_same_after_a_seek() {
    const DESCRIBE: &str =
        "echo $(kubectl describe pod shop | grep -E '^ +(Reason|Ready|Restart Count):')";
    const OVERRIDES: [&str; 5] =
        ["exit-after=8s", "status=503", "memory-leak=20Mi/s", "request-cpu=90ms", "status=200"];
    for seed in 0..4 {
        let mut page = shop(seed);
        let mut rng = Rng::new(seed);
        let mut played = Vec::new();
        page.run("traffic start shop");
        for _ in 0..8 {
            match OVERRIDES.get(rng.below(6) as usize) {
                Some(setting) => page.override_shop(setting),
                None => {
                    let node = page.close_up().pod.node.clone().unwrap();
                    page.send(Intent::Fault(Fault::RestartHost(node)));
                }
            }
            page.play(1 + rng.below(20));
            played.push((page.clock.time, page.close_up()));
            page.play(1);
            // The pod may change while kubectl runs.
            let before = described(&page.close_up());
            let printed = page.last_words(DESCRIBE).join(" ");
            let after = described(&page.close_up());
            assert!(printed == before || printed == after, "seed {seed}: {printed}\n{before}");
        }
        for (time, view) in played.into_iter().rev() {
            page.seek(SeekTo::Time(time));
            assert_eq!(page.close_up(), view, "seed {seed}");
        }
    }
}

#[test]
fn pending_static_and_stand_in_pods_have_a_close_up() {
    let mut page = Page::new();
    page.run(r#"kubectl run shop --image=nginx --overrides='{"spec":{"nodeSelector":{"a":"b"}}}'"#);
    page.zoom_to("shop");
    page.play(20);
    let view = page.close_up();
    assert!(view.node.is_none() && view.remark[0].contains("nodes are available"));
    assert_eq!(page.main_container().look, PodDisplayState::Waiting);

    page.send(Intent::Zoom(Some(ObjectId::pod("kube-system", "etcd-master-1"))));
    assert!(page.main_container().memory.used.is_some());

    let script = "cluster bare\nnodes 120\n$ kubectl run shop --image=nginx\nwait 5s\n";
    page.open(script);
    assert_eq!(page.close_up, None);
    page.send(Intent::PodCards(true));
    page.zoom_to("shop");
    assert!(page.close_up().remark[0].starts_with("A stand-in kubelet"));
    assert!(page.main_container().cpu.used.is_none() && page.pod_cards.is_empty());
}

#[test]
fn a_milestone_has_the_time_that_its_container_shows() {
    use orrery_view::pod_card::ContainerState::{Running, Terminated, Waiting};
    for seed in 1..=4 {
        let view = shop(seed).close_up();
        for container in &view.detail.containers {
            let shown = match &container.state {
                Running { since } => *since,
                Terminated(exit) => exit.at,
                Waiting { message } => panic!("{message}"),
            };
            let name = container.name.as_str();
            let last = view.milestones.iter().rfind(|it| it.label[0].contains(name)).unwrap();
            assert_eq!(last.at, shown, "seed {seed}: {}", last.label[0]);
        }
    }
}
