//! Tests of steady traffic: its picture, the cause of each kind of failure, and the replay.

use super::*;
use orrery_cluster::steady::Cause;
use orrery_ui_model::panel::Cell;
use orrery_view::rollout::Rollouts;
use orrery_view::traffic::failure::FailureView;
use orrery_view::traffic::{RequestsView, TrafficView};

/// What the page has received about traffic.
#[derive(Default)]
pub(super) struct Shown {
    pub view: Arc<TrafficView>,
    pub requests: RequestsView,
    rollouts: Arc<Rollouts>,
    pub failure: Option<Arc<FailureView>>,
    pub replayed: Option<(u64, u64)>,
}

impl Shown {
    pub(super) fn apply(&mut self, change: Change) {
        match change {
            Change::Traffic(view) => self.view = view,
            Change::Requests(requests) => self.requests = requests,
            Change::Rollouts(rollouts) => self.rollouts = rollouts,
            Change::Failure(failure) => self.failure = failure,
            Change::Notice(Notice::Replayed(before, after)) => {
                self.replayed = Some((before, after))
            }
            _ => {}
        }
    }
}

const PROBE: &str = "        readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}\n";
const RESTART: &str = "$ kubectl rollout restart deployment web\nwait 20s";
const FIRST: &str = "$(kubectl get pods -o name | head -1)";

fn manifest(annotations: &str, container: &str) -> String {
    format!(
        "apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  replicas: 3
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata:
      labels: {{app: web}}
      annotations: {{{annotations}}}
    spec:
      containers:
      - name: web
        image: acme/web:1
        ports: [{{containerPort: 8080}}]
{container}"
    )
}

/// Opens a session that applies `manifest`, starts traffic with `flags`, and then runs `script`.
fn open(manifest: &str, flags: &str, script: &str) -> Page {
    Page::after_script(format!(
        "# traffic\ncluster kubeadm\nnodes 2\nimage acme/web:1\nfile web.yaml <<EOF\n{manifest}EOF\n\
         $ kubectl apply -f web.yaml\n\
         $ kubectl expose deployment web --port=80 --target-port=8080\n\
         wait 20s\n$ traffic start web {flags}\nwait 2s\n{}\n",
        script.replace("FIRST", FIRST)
    ))
}

impl Page {
    pub(super) fn show_failure(&mut self, number: u64) -> Arc<FailureView> {
        self.send(Intent::Select(Some(Subject::Failure(number))));
        self.seek(SeekTo::Failure(number));
        self.traffic.failure.clone().unwrap()
    }

    /// Returns the number of the latest failure with a cause.
    fn latest(&self, cause: Cause) -> u64 {
        let history = &self.host.session.cluster().steady_traffic().history;
        let back = history.failures.iter().rev().position(|it| it.cause == cause);
        history.failed - back.unwrap_or_else(|| panic!("no {cause:?} in {history:?}")) as u64
    }

    /// Replays with the fix of the selected failure. Returns the failures before and after.
    fn replay(&mut self, drafts: Vec<FileView>) -> (u64, u64) {
        let failure = self.traffic.failure.as_ref().unwrap();
        assert!(failure.change.is_some(), "{failure:#?}");
        self.perform(Intent::ReplayWithFix(drafts));
        self.traffic.replayed.take().unwrap()
    }
}

/// A cause; the pods' annotations, the flags of the traffic and the script that provoke it; and
/// parts of its sentence in English and Korean.
type Row = (Cause, &'static str, &'static str, &'static str, [&'static str; 2]);

#[rustfmt::skip]
const CAUSES: [Row; 16] = [
    (Cause::ClientDown, "", "--from node-1", "power off node-1\nwait 1s",
        ["`node-1`, which sends the requests, was powered off.", "`node-1` 노드의 전원이 꺼져"]),
    (Cause::ContainerDown, "", "--rate 100", "$ kubectl annotate FIRST orrery.sim/exit-code=1\nwait 9s",
        ["had stopped, but `kube-proxy` was still sending", "서버가 멈췄는데, `kube-proxy`는"]),
    (Cause::CpuStarved, "orrery.sim/request-cpu: 900ms", "", "wait 8s",
        ["lacked the CPU for its requests", "CPU가 부족해"]),
    (Cause::ErrorStatus, "orrery.sim/status: '500'", "", "",
        ["responded with the status 500.", "상태 코드 500으로 응답"]),
    (Cause::InFlightAtExit, "orrery.sim/request-time: 1s, orrery.sim/on-sigterm: exit", "", RESTART,
        ["ended while it was handling this request.", "처리하는 도중에 종료"]),
    (Cause::NetworkPolicy, "", "", "$ echo '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, \
        metadata: {name: deny}, spec: {podSelector: {}}}' | sed '1i ---' | kubectl apply -f -\nwait 4s",
        ["deny", "deny"]),
    (Cause::NoEndpoints, "", "", "$ kubectl scale deployment web --replicas=0\nwait 8s",
        ["`web` was scaled to 0, so no pod could answer.", "`web`의 레플리카가 0개여서"]),
    (Cause::NoFreeConnection, "orrery.sim/request-time: 500ms", "--keep-alive 1", "wait 9s",
        ["Every keep-alive connection was busy", "모든 keep-alive 연결이 사용 중"]),
    (Cause::NoService, "", "", "$ kubectl delete service web\nwait 5s",
        ["No Service has the address 10.", "서비스가 없습니다."]),
    (Cause::NodeLost, "", "", "power off node-1\nwait 5s",
        ["`node-1` did not respond, and `kube-proxy` was still", "`node-1` 노드가 응답하지 않는데"]),
    (Cause::NotListeningYet, "orrery.sim/startup: 3s", "", RESTART,
        ["which had not opened port 8080 yet.", "8080번 포트를 열지 않았는데"]),
    (Cause::PortClosed, "", "", "$ kubectl annotate FIRST orrery.sim/ports=9090\n\
        $ kubectl patch service web --type=json \
        -p '[{\"op\":\"add\",\"path\":\"/spec/ports/0/targetPort\",\"value\":81}]'\nwait 3s",
        ["Nothing listens on 81 in web-", "81번 포트"]),
    (Cause::ServerHung, "orrery.sim/hang-after: 21s", "", "wait 6s",
        ["accepted the connection and never responded.", "연결만 받고 응답하지"]),
    (Cause::SlowResponse, "orrery.sim/request-time: 3s", "--timeout 1s", "",
        ["took longer to respond than the timeout of 1 s.", "타임아웃(1초)보다 오래"]),
    (Cause::StaleRule, "", "", RESTART,
        ["but `kube-proxy` was still sending", "`kube-proxy`는 아직"]),
    (Cause::Tls, "", "", "$ kubectl expose deployment web --name=tls --port=443 --target-port=8080\n\
        $ kubectl set image deployment/web web=traefik/whoami\n\
        $ kubectl set env deployment/web WHOAMI_PORT_NUMBER=8080\nwait 30s\n$ traffic start tls\nwait 1s",
        ["The TLS handshake with", "TLS 핸드셰이크"]),
];

#[test]
fn every_cause_has_its_sentence_in_both_languages() {
    assert_eq!(CAUSES.map(|row| row.0), Cause::ALL.map(|it| it.0));
    for (cause, annotations, flags, script, parts) in CAUSES {
        let mut page = open(&manifest(annotations, ""), flags, script);
        let failure = page.show_failure(page.latest(cause));
        for (lang, part) in parts.into_iter().enumerate() {
            let texts = [&failure.cause, &failure.symptom, &failure.assumption, &failure.fix];
            assert!(failure.cause[lang].contains(part), "{cause:?}: {failure:#?}");
            assert!(texts.iter().all(|it| !it[lang].is_empty() && !it[lang].contains('{')));
        }
        assert!(failure.cause[1].contains(|c| ('가'..='힣').contains(&c)), "{failure:#?}");
    }
}

#[test]
fn a_pod_serves_until_the_target_port_moves() {
    let target = |port: u16| {
        let patch = format!(r#"{{"spec":{{"ports":[{{"port":80,"targetPort":{port}}}]}}}}"#);
        format!("$ kubectl patch service web -p '{patch}'\nwait 5s\n")
    };
    let mut page = open(&manifest("", PROBE), "", &(target(9090) + &target(8080)));
    let failure = page.show_failure(1);
    let [from, to] = failure.diagram.as_ref().unwrap().gap.unwrap();
    assert!((4000..6500).contains(&(to - from)), "{failure:#?}");
}

#[test]
fn a_stale_rule_is_drawn_on_one_clock_and_a_sleep_fixes_it() {
    let text = manifest("", PROBE);
    let mut page = open(&text, "", RESTART);
    let failed = page.traffic.requests.failed;
    let end = page.clock.time;
    assert!(failed > 5 && page.lanes.requests.failed() == failed, "{failed}");

    let failure = page.show_failure(2);
    assert!(page.traffic.requests.failed <= 2 && page.lanes.requests.failed() == failed);
    let stream = page.traffic.view.stream.clone().unwrap();
    assert_eq!(stream.rules, Some(("".into(), true)));
    assert_eq!(stream.backends.iter().filter(|it| it.is_in_rules && !it.is_endpoint).count(), 1);
    assert_eq!(stream.gone.first().map(|it| &it.id), failure.pod.as_ref());
    assert_eq!(page.traffic.rollouts.in_progress[0].wanted, 3);
    assert!(page.traffic.rollouts.pods.iter().any(|(_, it)| it.is_old && it.number == 1));
    let diagram = failure.diagram.as_ref().unwrap();
    let [closed, unready, removed] = [0, 1, 2].map(|lane| diagram.lanes[lane].changes[0]);
    assert!(diagram.starts_at_deletion && unready < 300 && removed > 800, "{diagram:?}");
    assert!(diagram.gap == Some([closed, removed]) && diagram.sent < removed, "{diagram:?}");

    let drafts = vec![FileView { name: "web.yaml".into(), text: text + "# a draft\n" }];
    assert_eq!(page.replay(drafts), (failed, 0));
    assert_eq!((page.clock.time, page.clock.branch.0), (end, 1));
    let edited = &page.editor.edited[0];
    let sleep = "image: acme/web:1\n        lifecycle:\n          preStop:\n            sleep:\n";
    assert!(edited.contains(sleep) && edited.ends_with("# a draft\n"), "{edited}");
    assert!(page.traffic.failure.is_none() && page.traffic.requests.answered > 500);
}

#[test]
fn a_replay_shows_before_and_after_and_leads_to_the_next_cause() {
    let mut page = open(&manifest("orrery.sim/startup: 3s", ""), "", RESTART);
    page.show_failure(page.latest(Cause::NotListeningYet));
    let (before, after) = page.replay(Vec::new());
    assert!(0 < after && after < before, "{before}, {after}");
    let branches = crate::branches::all(&page.host.session, &page.host.derived.replays.results);
    assert_eq!(branches.last().unwrap().change[0], "web + readinessProbe");

    let blocks = page.application().blocks;
    let Block::Card(card) = &blocks[1] else { panic!("{blocks:?}") };
    let [_, Block::Table(_, rows), Block::Headline(next)] = &card[..] else { panic!("{card:?}") };
    assert_eq!(rows[0], [Cell::text(before), Cell::text(after)]);
    let ButtonAction::Send(Intent::Select(Some(Subject::Failure(number)))) = next.buttons[0].1
    else {
        panic!("{next:?}")
    };
    let cause = &page.show_failure(number).cause[0];
    assert_eq!(next.text, format!("A request failed for another reason. At that moment: {cause}"));
}

#[test]
fn a_replay_deletes_the_counterpart_of_a_named_pod() {
    let mut page =
        open(&manifest("orrery.sim/request-time: 1s, orrery.sim/on-sigterm: exit", PROBE), "", "");
    let pod = page.picture.pods.values().find(|pod| !pod.is_system()).unwrap().name.clone();
    page.send(Intent::Run(format!("kubectl delete pod {pod}")));
    page.play(15);
    page.show_failure(1);
    assert_eq!(page.replay(Vec::new()).1, 0);
    let deleted = page.output.iter().rfind(|line| line.contains("deleted")).unwrap();
    assert!(deleted.contains("\"web-") && !deleted.contains(pod.as_str()), "{deleted}");
}

#[test]
fn a_probe_and_a_strategy_are_offered_where_they_fix_it() {
    let mut page =
        open(&manifest("orrery.sim/startup: 3s, orrery.sim/on-sigterm: 5s", ""), "", RESTART);
    page.show_failure(page.latest(Cause::NotListeningYet));
    assert_eq!(page.replay(Vec::new()).1, 0);

    let recreate = manifest("orrery.sim/on-sigterm: 5s", PROBE) + "  strategy: {type: Recreate}\n";
    let mut page = open(&recreate, "", RESTART);
    page.show_failure(page.latest(Cause::NoEndpoints));
    assert_eq!(page.replay(Vec::new()).1, 0);
}

#[test]
fn no_probe_is_offered_while_the_first_pods_start() {
    let mut page = Page::new();
    page.apply_text("web.yaml", &manifest("orrery.sim/startup: 10s", ""));
    page.run("kubectl expose deployment web --port=80 --target-port=8080");
    page.run_for("traffic start web", 30);
    let failure = page.show_failure(page.latest(Cause::NotListeningYet));
    assert!(failure.change.is_none(), "{failure:#?}");
    assert!(format!("{failure:?}").contains("The workload is new"), "{failure:#?}");
}

#[test]
fn the_switch_creates_a_missing_service_and_a_patch_stands_in_for_a_manifest() {
    let mut page = Page::new();
    assert_eq!(page.traffic.view.targets, []);
    page.send(Intent::Run("kubectl create deployment cache --image=redis".into()));
    page.send(Intent::Run("kubectl create deployment web --image=nginx --replicas=3".into()));
    page.play(20);
    let [target] = &page.traffic.view.targets.clone()[..] else {
        panic!("{:?}", page.traffic.view)
    };
    assert!(target.needs_service);
    page.send(Intent::Run(target.start.clone()));
    page.play(5);
    assert!(page.traffic.view.targets.iter().all(|it| !it.needs_service));
    assert!(page.traffic.requests.answered > 50 && page.traffic.requests.failed == 0);
    assert!(page.traffic.requests.dots.iter().all(|dot| dot.pod.is_some()));

    page.send(Intent::Run("kubectl rollout restart deployment web".into()));
    page.play(20);
    page.show_failure(1);
    assert_eq!(page.replay(Vec::new()).1, 0);
}

#[test]
fn a_new_service_is_waited_for_and_its_gap_begins_with_it() {
    let page = Page::after_script(
        "cluster kubeadm\nnodes 2\nwait 40s\n$ kubectl create deployment web --image=nginx\n\
         $ kubectl expose deployment web --port=80\nwait 1500ms\n$ traffic start web\nwait 20s\n",
    );
    let number = page.latest(Cause::NoEndpoints);
    let mut examination = orrery_diagnosis::request::Examination::start(&page.host.session, number);
    while !examination.go_on() {}
    let findings = examination.finish().unwrap();
    let [from, to] = findings.gap().unwrap();
    assert!(to.since(from).as_secs() < 15, "{from:?} {to:?}");
    let fix = orrery_diagnosis::request::explain(&findings).fix;
    assert!(fix[0].starts_with("The Service is new"), "{fix:?}");
}

#[test]
fn a_failure_that_the_branch_lacks_is_not_selected() {
    let mut page = open(&manifest("", ""), "", "");
    for number in [0, 7, u64::MAX] {
        page.perform(Intent::Select(Some(Subject::Failure(number))));
        assert!(page.inspector.is_none() && page.traffic.failure.is_none());
    }
}
