//! Tests of what the pictures of a pod say.

use std::sync::{Arc, LazyLock};

use orrery_view::node::{NodeCondition, Power};
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::pod_card::*;
use orrery_view::pod_card::{CardSize, PodTraffic};

use super::*;

static EVERYTHING: LazyLock<Focus> = LazyLock::new(Focus::default);

const fn secs(count: u64) -> Duration {
    Duration::from_secs(count)
}

fn at(seconds: u64) -> Context<'static> {
    Context { lang: Lang::En, focus: &EVERYTHING, now: secs(seconds) }
}

fn readiness(failures: u32) -> ProbeDetail {
    let passes = failures == 0;
    ProbeDetail {
        kind: ProbeKind::Readiness,
        action: Action::Http { path: "/ready".into(), port: "8080".into() },
        period: secs(5),
        timeout: secs(1),
        failure_threshold: 3,
        state: if passes { ProbeState::Passing } else { ProbeState::Failing },
        results: (0..10).map(|at| at + failures < 10).collect(),
        failures,
        failures_needed: 3 - failures,
        successes_needed: 0,
        answer: Some(if passes { ProbeAnswer::Status(200) } else { ProbeAnswer::TimedOut }),
        message: "".into(),
    }
}

fn running(name: &str) -> ContainerDetail {
    let gauge = |unit: u64| Gauge {
        used: Some(100 * unit),
        request: Some(250 * unit),
        limit: Some(500 * unit),
        capacity: 2000 * unit,
    };
    ContainerDetail {
        name: name.into(),
        role: ContainerRole::Main,
        image: "acme/shop:1".into(),
        ports: vec![8080],
        look: PodDisplayState::Ready,
        status: "Running".into(),
        state: ContainerState::Running { since: secs(10) },
        is_ready: true,
        restarts: 0,
        previous: None,
        back_off: None,
        cpu: gauge(1),
        memory: gauge(1 << 20),
        throttled_since: None,
        probes: Vec::new(),
        mounts: Vec::new(),
        env: Env::default(),
        pre_stop: None,
        stop: None,
    }
}

fn crashing(name: &str) -> ContainerDetail {
    let back_off = BackOff {
        kind: BackOffKind::Restart,
        ladder: [10, 20, 40, 80, 160, 300].map(secs).to_vec(),
        wait: secs(20),
        since: secs(97),
        until: secs(117),
    };
    ContainerDetail {
        look: PodDisplayState::Failed,
        status: "CrashLoopBackOff".into(),
        state: ContainerState::Waiting { message: "".into() },
        restarts: 2,
        previous: Some(Exit { code: 1, reason: "Error".into(), at: secs(97) }),
        back_off: Some(back_off),
        cpu: Gauge::default(),
        memory: Gauge::default(),
        ..running(name)
    }
}

fn pod_of(containers: Vec<ContainerDetail>) -> CloseUp {
    let (id, mut pod) = orrery_view::sample::teaching().pods.pop_first().expect("there are pods");
    pod.ip = "10.244.1.3".into();
    pod.status = "Running".into();
    pod.look = PodDisplayState::Ready;
    pod.ready = (1, 1);
    let detail = PodCardView {
        id,
        containers,
        labels: vec!["app=shop".into()],
        volumes: Vec::new(),
        endpoints: vec![Membership { service: "shop".into(), is_in: true, since: Some(secs(12)) }],
        restart_policy: "Always".into(),
        restart_ladder: Vec::new(),
        termination: Termination { grace: secs(30), began: None },
        last_reported: None,
    };
    let node = HostNode {
        name: "node-1".into(),
        power: Power::On,
        condition: NodeCondition::Ready,
        is_stand_in: false,
    };
    CloseUp {
        pod,
        detail,
        node: Some(node),
        usage: Vec::new(),
        headline: Default::default(),
        remark: Default::default(),
        is_gone: false,
        successor: None,
        milestones: Vec::new(),
    }
}

fn words(element: &Element) -> String {
    match &element.content {
        Content::Text(text) => text.clone(),
        Content::Children(children) => children.iter().map(words).collect(),
        Content::Symbol { .. } | Content::Path(_) => String::new(),
    }
}

fn find<'a>(element: &'a Element, class: &str) -> Vec<&'a Element> {
    match &element.content {
        _ if element.class.split(' ').any(|it| it == class) => vec![element],
        Content::Children(children) => children.iter().flat_map(|it| find(it, class)).collect(),
        _ => Vec::new(),
    }
}

fn read(element: &Element, class: &str) -> Vec<String> {
    find(element, class).into_iter().map(words).collect()
}

fn boxes(cx: Context, view: &CloseUp) -> Element {
    card::containers(cx, &view.pod, &view.detail, CardSize::Full)
}

#[test]
fn a_card_leads_with_its_workload_and_labels_a_stale_status() {
    let pod = PodView { is_last_reported: true, ..pod_of(Vec::new()).pod };
    let head = card::head(at(0), &pod, None, CardSize::Name, None);
    assert_eq!(read(&head, "pod__workload"), ["order-tracking"]);
    assert_eq!(read(&head, "pod__state"), ["last reported Running"]);
    let traffic = PodTraffic { answered: 1200, failed: 7, is_endpoint: true };
    let service = card::service(at(0), CardSize::Name, None, Some(traffic)).expect("it counts");
    assert_eq!(read(&service, "is-bad"), ["7 failed"]);
}

#[test]
fn a_silent_node_is_not_said_to_have_reported_a_deletion() {
    let status = container::status(at(0), PodDisplayState::Terminating, "Terminating", true);
    assert_eq!(read(&status, "pod__state"), ["Terminating"]);
}

#[test]
fn a_status_wraps_only_between_its_words() {
    let status = container::status(at(0), PodDisplayState::Failed, "Init:ErrImagePull", false);
    assert_eq!(read(find(&status, "pod__word")[0], ""), ["Init:", "Err", "Image", "Pull"]);
}

#[test]
fn a_gauge_ends_at_the_limit_or_else_at_the_node() {
    let mut shop = running("shop");
    shop.cpu.limit = None;
    let card = boxes(at(100), &pod_of(vec![shop]));
    assert_eq!(read(&card, "pod-usage__end"), ["node 2000m", "limit 500Mi"]);
    let used: Vec<_> = find(&card, "pod-gauge__bar").iter().map(|it| it.style.as_str()).collect();
    assert_eq!(used, ["--used:5;", "--used:20;"]);
}

#[test]
fn a_little_usage_is_not_called_none() {
    let mut shop = running("shop");
    shop.cpu.used = Some(0);
    shop.memory.used = Some(300 << 10);
    assert_eq!(read(&boxes(at(100), &pod_of(vec![shop])), "pod-usage__value"), ["<1m", "<1Mi"]);
}

#[test]
fn a_failing_init_container_is_on_the_card_with_its_countdown() {
    let init = ContainerDetail { role: ContainerRole::Init, ..crashing("migrate") };
    let card = boxes(at(100), &pod_of(vec![init, running("shop")]));
    assert_eq!(read(&card, "pod-box__name"), ["migrate"]);
    assert_eq!(read(&card, "pod-countdown"), ["Restart in 17 s"]);
}

#[test]
fn the_kubelet_shows_the_probe_nearest_to_failing() {
    let pods = [0, 2, 1].map(|failures| {
        let probes = vec![readiness(failures)];
        let view = pod_of(vec![ContainerDetail { probes, ..running("shop") }]);
        (view.pod, Arc::new(view.detail))
    });
    let strip = probe::kubelet_strip(at(100), &pods).expect("there are probes");
    assert_eq!(read(&strip, "pod-probe__verdict"), ["2 of 3 failures"]);
    assert_eq!(find(&strip, "pod-result--failed").len(), 2);
    assert_eq!(find(&strip, "pod-result--needed").len(), 1);
    let silent = pods.map(|(pod, detail)| (PodView { is_last_reported: true, ..pod }, detail));
    assert!(probe::kubelet_strip(at(100), &silent).is_none());
}

#[test]
fn termination_goes_from_the_hook_through_sigterm_to_sigkill() {
    let check = |stop, now, phase: &str, playhead: &str| {
        let pre_stop = Some(Action::Sleep(secs(5)));
        let view = pod_of(vec![ContainerDetail { pre_stop, stop: Some(stop), ..running("shop") }]);
        assert_eq!(read(&boxes(at(now), &view), "pod-countdown"), [phase]);
        let picture = close_up::picture(at(now), &view);
        assert_eq!(find(&picture, "pod-stop__playhead")[0].style, playhead);
    };
    let deadline = secs(130);
    let stop = Stop { began: secs(100), sigterm: None, deadline, exited: None, was_killed: false };
    check(stop, 102, "preStop · SIGKILL in 28 s", "--done:40;");
    let stop = Stop { sigterm: Some(secs(105)), ..stop };
    check(stop, 110, "SIGTERM · SIGKILL in 20 s", "--done:20;");
    check(Stop { exited: Some(secs(106)), ..stop }, 140, "Exited after 6 s", "--done:4;");
    let killed = Stop { exited: Some(deadline), was_killed: true, ..stop };
    check(killed, 140, "SIGKILL after 30 s", "--done:100;");
}

#[test]
fn a_stopping_pod_leads_with_its_strip_and_promises_no_restart() {
    let probes = vec![ProbeDetail { state: ProbeState::Off, ..readiness(0) }];
    let mut view = pod_of(vec![ContainerDetail { restarts: 2, probes, ..running("shop") }]);
    view.detail.termination.began = Some(secs(99));
    let picture = close_up::picture(at(100), &view);
    assert_eq!(read(&picture, "pod-duty__title"), ["Plan for the deletion", "Stop"]);
    assert_eq!(find(&picture, "close-up__stop")[0].style, "--row:2;--rows:1;");
}

#[test]
fn what_the_manifest_lacks_is_not_drawn() {
    let picture = close_up::picture(at(100), &pod_of(vec![running("shop")]));
    assert_eq!(read(&picture, "pod-duty__title"), ["If the pod is deleted", "Start", "Stop"]);
    assert!(!words(&picture).contains("preStop"));
    assert!(find(&picture, "pod-volume").is_empty());
}

#[test]
fn a_shared_volume_is_drawn_once_with_a_branch_to_its_second_mount() {
    let mut view = pod_of(vec![running("shop"), running("shipper")]);
    view.detail.volumes.push(VolumeDetail {
        name: "logs".into(),
        kind: VolumeKind::EmptyDir,
        source: "".into(),
        size: "".into(),
        is_shared: true,
        is_missing: false,
    });
    for it in &mut view.detail.containers {
        it.mounts.push(Mount { volume: "logs".into(), path: "/logs".into(), is_read_only: false });
    }
    let picture = close_up::picture(at(100), &view);
    let mounts = find(&picture, "close-up__mounts");
    assert_eq!(read(mounts[0], "pod-note"), ["emptyDir, shared"]);
    assert!(find(mounts[1], "pod-volume").is_empty());
    assert!(find(mounts[1], "pod-mount__branch")[0].style.ends_with("--row:2;--rows:1;"));
}

#[test]
fn a_lesson_with_few_parts_has_the_old_container_beside_the_new() {
    let parts = Some(vec![Part::Containers, Part::Restarts]);
    let focus = Focus { parts, highlighted: vec![Part::Restarts], ..Focus::default() };
    let previous = crashing("shop").previous;
    let view = pod_of(vec![ContainerDetail { restarts: 1, previous, ..running("shop") }]);
    let picture = close_up::picture(Context { focus: &focus, ..at(100) }, &view);
    assert_eq!(read(&picture, "pod-kind"), ["Node", "Pod", "Old container", "New container"]);
    assert_eq!(read(&picture, "cited"), ["1 restart"]);
}

fn chosen(lines: &[&str]) -> Focus {
    let mut focus = Focus::default();
    focus.enter_step(&lines.iter().map(ToString::to_string).collect::<Vec<_>>());
    focus
}

fn with_variables(name: &str, count: usize) -> ContainerDetail {
    let variable = EnvVar { name: "BANNER".into(), value: Some("Sale".into()), source: None };
    ContainerDetail { env: Env { first: vec![variable; count.min(3)], count }, ..running(name) }
}

#[test]
fn a_card_counts_what_it_leaves_out() {
    let mut view = pod_of(vec![with_variables("shop", 9), with_variables("proxy", 1)]);
    view.pod.ready = (2, 2);
    view.detail.labels = ["app=order", "pod-template-hash=7d", "track=blue"].map(Into::into).into();
    for (part, size, expected) in [
        ("labels", CardSize::Name, "track=blue+2"),
        ("labels", CardSize::Summary, "track=blueapp=order+1"),
        ("image", CardSize::Name, "shopacme/shop:1+1"),
        ("env", CardSize::Name, "shopBANNER=Sale+9"),
        ("env", CardSize::Summary, "BANNER=Sale+8|BANNER=Sale"),
        ("env", CardSize::Full, "BANNER=SaleBANNER=Sale+7|BANNER=Sale"),
    ] {
        let focus = chosen(&[&format!("highlight {part}")]);
        let cx = Context { focus: &focus, ..at(20) };
        let drawn = match size.needs_details() {
            true => card::containers(cx, &view.pod, &view.detail, size),
            false => card::head(cx, &view.pod, Some(&view.detail), size, None),
        };
        assert_eq!(read(&drawn, "pod-excerpt").join("|"), expected, "{part} in {size:?}");
    }
}

#[test]
fn a_highlighted_value_is_on_every_card_that_has_a_status() {
    let view = pod_of(vec![with_variables("shop", 1)]);
    for (part, value) in [
        ("address", "10.244.1.3"),
        ("labels", "app=shop"),
        ("image", "acme/shop:1"),
        ("ports", "8080"),
        ("restarts", "0 restarts"),
        ("cpu", "100m"),
        ("memory", "100Mi"),
        ("env", "BANNER=Sale"),
        ("namespace", view.pod.namespace.as_str()),
    ] {
        let focus = chosen(&[&format!("highlight {part}")]);
        let cx = Context { focus: &focus, ..at(20) };
        for size in [CardSize::Name, CardSize::Summary, CardSize::Full] {
            let head = card::head(cx, &view.pod, Some(&view.detail), size, None);
            let boxes = card::containers(cx, &view.pod, &view.detail, size);
            let cited = read(&head.with(size.needs_details().then_some(boxes)), "cited");
            assert!(cited.concat().contains(value), "{part} in {size:?}: {cited:?}");
        }
    }
    let usual = words(&boxes(at(20), &view));
    assert!(!usual.contains("BANNER") && !usual.contains("app=shop"), "{usual}");
}

#[test]
fn a_lesson_chooses_the_kind_of_probe() {
    let liveness = ProbeDetail { kind: ProbeKind::Liveness, ..readiness(0) };
    let probes = vec![readiness(2), liveness];
    let view = pod_of(vec![ContainerDetail { probes, ..running("shop") }]);
    let pods = [(view.pod.clone(), Arc::new(view.detail.clone()))];
    let focus = chosen(&["only liveness"]);
    let cx = Context { focus: &focus, ..at(20) };
    for picture in [probe::kubelet_strip(cx, &pods).unwrap(), close_up::picture(cx, &view)] {
        let text = words(&picture);
        assert!(text.contains("Liveness") && !text.contains("Readiness"), "{text}");
    }
}
