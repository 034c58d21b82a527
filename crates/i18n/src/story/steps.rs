//! Localized headings and notes for walkthrough steps.

use smol_str::SmolStr;

use crate::josa::Josa;
use crate::{Lang, Texts};
use orrery_view::Bilingual;
use orrery_view::story::{ActivityEvent, Actor, Sentence, plain};
use orrery_view::walkthrough::{ObjectWrites, StepContent, TraceStep, Verb};

use super::SentenceBuilder;

#[doc(hidden)]
impl Lang {
    /// Returns a step's heading.
    pub fn step(self, content: &StepContent) -> Sentence {
        match (self, content) {
            (_, StepContent::Event(event)) => self.event(event),
            (_, StepContent::Lesson(lesson)) => {
                SentenceBuilder::default().text(&lesson.heading[self as usize]).0
            }
            (_, StepContent::Story(story)) => parse_code_spans(&story.text[self]).0,
            (Self::En, StepContent::Trace(trace)) => en(trace).0,
            (Self::Ko, StepContent::Trace(trace)) => ko(trace).0,
        }
    }

    /// Returns a step's label of a word or two, for tight spaces.
    pub fn step_short(self, content: &StepContent) -> String {
        match content {
            StepContent::Event(ActivityEvent::Explained(Some(stage), _)) => {
                self.write_stage(*stage).to_string()
            }
            StepContent::Story(story) => story.label[self].to_string(),
            StepContent::Event(event) => plain(&self.event(event)),
            StepContent::Lesson(lesson) => lesson.heading[self as usize].to_string(),
            StepContent::Trace(TraceStep::Reconciled(Actor::Controller(name), _)) => match self {
                Self::En => super::en::controller(name).to_string(),
                Self::Ko => super::ko::controller(name).to_string(),
            },
            StepContent::Trace(TraceStep::Reconciled(actor, _)) => self.actor(actor),
            StepContent::Trace(trace) => self.pick(&short(trace)).to_string(),
        }
    }

    /// Returns a step's explanation for learners, or Kubernetes' own message for a failure.
    pub fn step_note(self, content: &StepContent) -> Sentence {
        match content {
            StepContent::Event(_) | StepContent::Story(_) => Sentence::new(),
            StepContent::Lesson(lesson) => parse_code_spans(&lesson.text[self as usize]).0,
            StepContent::Trace(trace) => {
                SentenceBuilder::default().text(&notes(trace)[self as usize]).0
            }
        }
    }
}

/// Parses text in which `backticks` mark monospace spans.
fn parse_code_spans(text: &str) -> SentenceBuilder {
    text.split('`').enumerate().fold(SentenceBuilder::default(), |line, (at, part)| match at % 2 {
        0 => line.text(part),
        _ => line.mono(part),
    })
}

// long: one match arm per kind of trace step.
fn en(trace: &TraceStep) -> SentenceBuilder {
    let line = SentenceBuilder::default();
    match trace {
        TraceStep::ApiRequest(program) => {
            line.mono(program).text(" sends a request to the API server")
        }
        TraceStep::EtcdRequest(program, host) => {
            line.mono(program).text(" sends a request to etcd on ").node(host)
        }
        TraceStep::LocalOnly(program) => line.mono(program).text(" runs locally"),
        TraceStep::Admitted(host, _) => {
            line.text("The API server on ").node(host).text(" checks the request")
        }
        TraceStep::Rejected(host, _) => {
            line.text("The API server on ").node(host).text(" rejects it")
        }
        TraceStep::ApiResponse(host) => {
            line.text("The API server on ").node(host).text(" responds")
        }
        TraceStep::Committed(writes) => {
            writes_en(line.text("The etcd members agree"), writes, " to ", "")
        }
        TraceStep::Reconciled(actor, writes) => {
            writes_en(line.text(&Lang::En.actor(actor)), writes, " ", "s")
        }
        TraceStep::Scheduled(1, nodes) => {
            let line = line.text("The scheduler assigns the Pod to ");
            nodes.iter().take(1).fold(line, |line, node| line.node(node))
        }
        TraceStep::Scheduled(pods, _) => {
            line.text(&format!("The scheduler assigns {pods} Pods to nodes"))
        }
        TraceStep::Unschedulable(1, _) => {
            line.text("The scheduler finds no feasible node for the Pod")
        }
        TraceStep::Unschedulable(pods, _) => {
            line.text(&format!("The scheduler finds no feasible nodes for {pods} Pods"))
        }
        TraceStep::Started(0) => line.text("The kubelet prepares the Pod"),
        TraceStep::Started(1) => line.text("The kubelet starts the Pod"),
        TraceStep::Started(pods) => line.text(&format!("The kubelets start {pods} Pods")),
        TraceStep::PullFailed(node, _) => line.node(node).text(" cannot pull the image"),
        TraceStep::Stopped(1) => line.text("The kubelet stops the Pod"),
        TraceStep::Stopped(pods) => line.text(&format!("The kubelets stop {pods} Pods")),
        TraceStep::Exited(1, code) => line.text(&format!("A container exits with code {code}")),
        TraceStep::Exited(times, code) => {
            line.text(&format!("Containers exit {times} times with code {code}"))
        }
        TraceStep::Resolved(name, ip) => {
            line.text("CoreDNS resolves ").mono(name).text(" to ").mono(ip)
        }
        TraceStep::Forwarded(host, rules) => {
            let line = line.text("The rules on ").node(host);
            match &destinations(rules)[..] {
                [] => line.text(" pass the packet on"),
                [one] => line.text(" send the packet to ").mono(one),
                all => line.text(&format!(" send the packet to one of {} endpoints", all.len())),
            }
        }
        TraceStep::Delivered(pod, port) => {
            line.text("The packet reaches ").mono(pod).text(&format!(" on port {port}"))
        }
        TraceStep::RouteChosen(route) => line.text("HTTP routing: ").text(&route[0]),
        TraceStep::Responded(server, 0) => line.mono(server).text(" responds"),
        TraceStep::Responded(server, code) => {
            line.mono(server).text(&format!(" responds with {}", status(*code)))
        }
        TraceStep::NoResponse(reason) => line.text("Request failed: ").text(&reason[0]),
        TraceStep::RulesSynced(name) => line.text("kube-proxy writes the rules for ").mono(name),
        TraceStep::ReportedRunning(1) => line.text("The kubelet reports the Pod as Running"),
        TraceStep::ReportedRunning(pods) => {
            line.text(&format!("The kubelets report {pods} Pods as Running"))
        }
    }
}

/// Appends a list of writes: `creates 3 Pods and deletes ReplicaSet web-1`.
fn writes_en(
    line: SentenceBuilder,
    writes: &[ObjectWrites],
    before: &str,
    ending: &str,
) -> SentenceBuilder {
    let last = writes.len().saturating_sub(1);
    let mut verb_before = None;
    writes.iter().enumerate().fold(line, |line, (at, one)| {
        let between = match at {
            0 => before,
            at if at == last => " and ",
            _ => ", ",
        };
        let verb = match one.verb {
            Verb::Create => "create",
            Verb::Update => "update",
            Verb::Delete => "delete",
        };
        let line = match verb_before.replace(verb) == Some(verb) {
            true => line.text(between),
            false => line.text(&format!("{between}{verb}{ending} ")),
        };
        match one.count {
            1 => line.text(&one.first.kind).text(" ").link(&one.first),
            count => line.text(&format!("{count} {}", plural(&one.first.kind))),
        }
    })
}

fn plural(kind: &str) -> String {
    match kind.strip_suffix('y') {
        Some(stem) if !stem.ends_with('a') => format!("{stem}ies"),
        _ if kind.ends_with('s') => kind.to_owned(),
        _ => format!("{kind}s"),
    }
}

// long: one match arm per kind of trace step.
fn ko(trace: &TraceStep) -> SentenceBuilder {
    let line = SentenceBuilder::default();
    let apiserver = |host: &str| SentenceBuilder::default().node(host).text("의 API 서버가 ");
    match trace {
        TraceStep::ApiRequest(program) => {
            line.mono(program).josa(Josa::Subject).text(" API 서버에 요청했습니다")
        }
        TraceStep::EtcdRequest(program, host) => line
            .mono(program)
            .josa(Josa::Subject)
            .text(" ")
            .node(host)
            .text("의 etcd에 요청했습니다"),
        TraceStep::LocalOnly(program) => {
            line.mono(program).josa(Josa::Subject).text(" 로컬에서 실행되었습니다")
        }
        TraceStep::Admitted(host, _) => apiserver(host).text("요청을 검사했습니다"),
        TraceStep::Rejected(host, _) => apiserver(host).text("요청을 거부했습니다"),
        TraceStep::ApiResponse(host) => apiserver(host).text("응답했습니다"),
        TraceStep::Committed(writes) => {
            writes_ko(line.text("etcd 멤버들이"), writes, |line| line, "").text("에 합의했습니다")
        }
        TraceStep::Reconciled(actor, writes) => {
            let line = line.text(&Josa::Subject.join(&Lang::Ko.actor(actor)));
            writes_ko(line, writes, |line| line.josa(Josa::Object), "하고").text("했습니다")
        }
        TraceStep::Scheduled(1, nodes) => {
            let line = line.text("스케줄러가 파드를 배치할 노드로 ");
            let line = nodes.iter().take(1).fold(line, |line, node| line.node(node));
            line.josa(Josa::Object).text(" 선택했습니다")
        }
        TraceStep::Scheduled(pods, _) => {
            line.text(&format!("스케줄러가 파드 {pods}개를 배치할 노드를 선택했습니다"))
        }
        TraceStep::Unschedulable(pods, _) => {
            line.text(&format!("스케줄러가 파드 {pods}개를 배치할 노드를 찾지 못했습니다"))
        }
        TraceStep::Started(0) => line.text("kubelet이 파드를 준비했습니다"),
        TraceStep::Started(pods) => line.text(&format!("kubelet이 파드 {pods}개를 시작했습니다")),
        TraceStep::PullFailed(node, _) => {
            line.node(node).josa(Josa::Subject).text(" 이미지를 내려받지 못했습니다")
        }
        TraceStep::Stopped(pods) => line.text(&format!("kubelet이 파드 {pods}개를 중지했습니다")),
        TraceStep::Exited(1, code) => {
            line.text(&format!("컨테이너가 종료되었습니다(종료 코드 {code})"))
        }
        TraceStep::Exited(times, code) => {
            line.text(&format!("컨테이너가 {times}회 종료되었습니다(종료 코드 {code})"))
        }
        TraceStep::Resolved(name, ip) => line
            .text("CoreDNS가 ")
            .mono(name)
            .text("의 주소 ")
            .mono(ip)
            .josa(Josa::Object)
            .text(" 조회했습니다"),
        TraceStep::Forwarded(host, rules) => {
            let line = line.node(host).text("의 규칙이 패킷을 ");
            match &destinations(rules)[..] {
                [] => line.text("통과시켰습니다"),
                [one] => line.mono(one).josa(Josa::Toward).text(" 보냈습니다"),
                all => line.text(&format!("엔드포인트 {}개 중 하나로 보냈습니다", all.len())),
            }
        }
        TraceStep::Delivered(pod, port) => {
            line.text("패킷이 ").mono(pod).text(&format!("의 {port}번 포트에 도착했습니다"))
        }
        TraceStep::RouteChosen(route) => line.text("HTTP 라우팅: ").text(&route[1]),
        TraceStep::Responded(server, 0) => {
            line.mono(server).josa(Josa::Subject).text(" 응답했습니다")
        }
        TraceStep::Responded(server, code) => line
            .mono(server)
            .josa(Josa::Subject)
            .text(&format!(" {} 응답을 보냈습니다", status(*code))),
        TraceStep::NoResponse(reason) => line.text("요청 실패: ").text(&reason[1]),
        TraceStep::RulesSynced(name) => {
            line.text("kube-proxy가 ").mono(name).text(" 서비스의 규칙을 작성했습니다")
        }
        TraceStep::ReportedRunning(pods) => {
            line.text(&format!("kubelet이 파드 {pods}개의 Running 상태를 보고했습니다"))
        }
    }
}

/// Appends a list of writes: `파드 3개를 생성하고 레플리카셋 web-1을 삭제`. Consecutive writes with
/// the same verb share it.
fn writes_ko(
    line: SentenceBuilder,
    writes: &[ObjectWrites],
    ending: fn(SentenceBuilder) -> SentenceBuilder,
    then: &str,
) -> SentenceBuilder {
    writes.iter().enumerate().fold(line.text(" "), |line, (at, one)| {
        let line = object_ko(line, one);
        let next = writes.get(at + 1);
        if next.is_some_and(|next| next.verb == one.verb) {
            return line.text(", ");
        }
        let verb = match one.verb {
            Verb::Create => " 생성",
            Verb::Update => " 업데이트",
            Verb::Delete => " 삭제",
        };
        let line = ending(line).text(verb);
        match next {
            Some(_) if then.is_empty() => line.text(", "),
            Some(_) => line.text(then).text(" "),
            None => line,
        }
    })
}

/// Appends the objects of a write: `레플리카셋 web-1`, `파드 3개`.
fn object_ko(line: SentenceBuilder, write: &ObjectWrites) -> SentenceBuilder {
    let kind = super::ko::kind(&write.first.kind);
    match write.count {
        1 => line.text(kind).text(" ").link(&write.first),
        count => line.text(&format!("{kind} {count}개")),
    }
}

/// Formats an HTTP status code, with its reason phrase if it is a common one.
fn status(code: u16) -> String {
    let reason = match code {
        200 => " OK",
        403 => " Forbidden",
        404 => " Not Found",
        502 => " Bad Gateway",
        503 => " Service Unavailable",
        _ => "",
    };
    format!("{code}{reason}")
}

/// Returns a trace step's short label.
const fn short(trace: &TraceStep) -> Texts {
    match trace {
        TraceStep::ApiRequest(_) | TraceStep::EtcdRequest(..) => ["request", "요청"],
        TraceStep::LocalOnly(_) => ["local", "로컬"],
        TraceStep::Admitted(..) => ["checks", "검사"],
        TraceStep::Rejected(..) => ["rejected", "거부"],
        TraceStep::ApiResponse(_) => ["response", "응답"],
        TraceStep::Committed(_) => ["commit", "커밋"],
        TraceStep::Reconciled(..) => ["reconcile", "조정"],
        TraceStep::Scheduled(..) => ["scheduler", "스케줄러"],
        TraceStep::Unschedulable(..) => ["no node", "노드 없음"],
        TraceStep::Started(_) => ["kubelet", "kubelet"],
        TraceStep::PullFailed(..) => ["no image", "이미지 없음"],
        TraceStep::Stopped(_) => ["stopped", "중지"],
        TraceStep::Exited(..) => ["exited", "종료"],
        TraceStep::ReportedRunning(_) => ["running", "실행 중"],
        TraceStep::RulesSynced(_) => ["kube-proxy"; 2],
        TraceStep::Resolved(..) => ["DNS", "DNS"],
        TraceStep::Forwarded(..) => ["rules", "규칙"],
        TraceStep::Delivered(..) => ["arrives", "도착"],
        TraceStep::RouteChosen(_) => ["routing", "라우팅"],
        TraceStep::Responded(..) => ["response", "응답"],
        TraceStep::NoResponse(_) => ["failed", "실패"],
    }
}

/// Returns the targets of the last DNAT rule in `rules`: one endpoint with iptables, possibly
/// several with nftables.
fn destinations(rules: &[SmolStr]) -> Vec<String> {
    let first_token = |text: &str| text.split(' ').next().unwrap_or_default().to_owned();
    let targets = |rule: &SmolStr| {
        let one = rule.split_once("--to-destination ").or_else(|| rule.split_once(" dnat to "));
        if let Some((_, to)) = one {
            return Some(vec![first_token(to)]);
        }
        // `numgen random mod 2 map { 0 : 10.244.3.8 . 80, 1 : 10.244.4.12 . 80 }`
        let (_, map) = rule.split_once(" dnat ip to ")?.1.split_once("{ ")?;
        let endpoints =
            map.trim_end_matches(" }").split(", ").filter_map(|it| it.split_once(" : "));
        Some(endpoints.map(|(_, end)| end.replace(" . ", ":")).collect())
    };
    rules.iter().rev().find_map(targets).unwrap_or_default()
}

/// Returns a trace step's note in English and Korean.
// long: one match arm per kind of trace step.
fn notes(trace: &TraceStep) -> Bilingual {
    let texts: [&str; 2] = match trace {
        TraceStep::Rejected(_, reason)
        | TraceStep::Unschedulable(_, reason)
        | TraceStep::PullFailed(_, reason) => [reason, reason],
        TraceStep::Admitted(_, changed) if !changed.is_empty() => {
            let names = changed.join(", ");
            return [
                format!(
                    "It authenticates the user, checks permissions and validates the object. \
                     Admission plugins modified it: {names}."
                ),
                format!(
                    "사용자를 인증하고, 권한과 오브젝트의 유효성을 확인합니다. \
                     어드미션 플러그인({names})이 값을 변경했습니다."
                ),
            ];
        }
        TraceStep::Forwarded(..) => [
            "A Service IP is virtual. kube-proxy writes rules for it on every node, and the \
             client’s node rewrites it to a pod IP (DNAT).",
            "서비스 IP는 가상 주소입니다. kube-proxy가 모든 노드에 만든 규칙에 따라 클라이언트의 \
             노드가 목적지를 파드 IP로 바꿉니다(DNAT).",
        ],
        TraceStep::Resolved(..) => [
            "The client queries the nameserver in /etc/resolv.conf, trying its search domains.",
            "/etc/resolv.conf의 네임서버에 검색 도메인을 차례로 붙여 질의합니다.",
        ],
        TraceStep::Delivered(..) => [
            "No NetworkPolicy blocked it on egress or ingress.",
            "양쪽 어디에서도 네트워크 폴리시에 막히지 않았습니다.",
        ],
        TraceStep::RouteChosen(_) => [
            "The controller takes its rules from Ingresses or routes and proxies directly to a \
             pod.",
            "컨트롤러는 API의 인그레스나 라우트에서 규칙을 읽고, 파드에 직접 요청합니다.",
        ],
        TraceStep::Responded(..) => [
            "The response takes the same path back, with its source rewritten to the Service IP.",
            "응답은 같은 경로로 돌아가며, 출발지 주소는 서비스 IP로 되돌려집니다.",
        ],
        TraceStep::NoResponse(_) => [
            "The request ends here, without a response.",
            "요청은 응답을 받지 못하고 여기서 끝납니다.",
        ],
        TraceStep::ApiRequest(_) => [
            "It turns the command into API requests. The cluster sees only those.",
            "입력한 명령을 API 요청으로 바꿉니다. 클러스터에는 이 요청만 전달됩니다.",
        ],
        TraceStep::EtcdRequest(..) => [
            "It bypasses the API server. Direct access to etcd gives full control of the cluster.",
            "API 서버를 거치지 않고 etcd에 직접 요청합니다. 이 권한이 있으면 무엇이든 할 수 \
             있습니다.",
        ],
        TraceStep::LocalOnly(_) => {
            ["No request was sent to the cluster.", "클러스터에는 아무 요청도 보내지 않았습니다."]
        }
        TraceStep::Admitted(..) => [
            "It authenticates the user, checks permissions and validates the object.",
            "사용자를 인증하고, 권한과 오브젝트의 유효성을 확인합니다.",
        ],
        TraceStep::ApiResponse(_) => [
            "Nothing was written, so no other component reacts.",
            "저장된 것이 없으므로 다른 컴포넌트가 할 일도 없습니다.",
        ],
        TraceStep::Committed(_) => [
            "The leader replicates the entry. It is committed once a majority has it on disk, and \
             then watchers are notified.",
            "리더가 항목을 복제합니다. 과반이 디스크에 기록하면 커밋되고, watch 중인 컴포넌트에 \
             변경이 전달됩니다.",
        ],
        TraceStep::Reconciled(..) => [
            "It is not called directly. It watches the API server for changes and reconciles the \
             actual state with the desired state.",
            "직접 호출되지 않습니다. API 서버를 watch하다가 변경이 생기면 현재 상태를 의도한 \
             상태에 맞춥니다.",
        ],
        TraceStep::Scheduled(..) => [
            "It filters out nodes that cannot run the Pod, scores the rest, and binds the Pod to \
             the best one.",
            "파드를 실행할 수 없는 노드를 필터링하고 나머지에 점수를 매긴 뒤, 점수가 가장 높은 \
             노드에 파드를 바인딩합니다.",
        ],
        TraceStep::Started(_) => [
            "It watches for Pods bound to its node, then has the runtime pull the image and start \
             the containers.",
            "자기 노드에 바인딩된 파드를 발견하면 이미지를 내려받고 컨테이너를 시작합니다.",
        ],
        TraceStep::Stopped(_) => [
            "The containers get SIGTERM, then SIGKILL when the grace period ends.",
            "컨테이너에 SIGTERM을 보내고, 유예 기간이 지나면 강제로 종료합니다.",
        ],
        TraceStep::Exited(_, 0) => ["It completed successfully.", "정상적으로 완료되었습니다."],
        TraceStep::Exited(..) => [
            "The process failed. The Pod's restartPolicy decides whether it restarts.",
            "프로세스가 실패했습니다. 다시 시작할지는 파드의 restartPolicy에 따라 정해집니다.",
        ],
        TraceStep::RulesSynced(_) => [
            "On every node, kernel rules send the Service's traffic to its ready Pods.",
            "모든 노드에서 커널 규칙이 서비스로 가는 트래픽을 준비된 파드로 보냅니다.",
        ],
        TraceStep::ReportedRunning(_) => [
            "It updates the Pod's status, which is what kubectl get pods shows.",
            "파드의 status를 갱신합니다. kubectl get pods에 나오는 값이 이것입니다.",
        ],
    };
    texts.map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iptables_and_nftables_rules_yield_the_destination() {
        let check = |rules: &[&str], en: &str, ko: &str| {
            let rules = rules.iter().map(|rule| SmolStr::from(*rule)).collect();
            let content = StepContent::Trace(TraceStep::Forwarded("node-1".into(), rules));
            assert_eq!(plain(&Lang::En.step(&content)), format!("The rules on node-1 {en}"));
            assert_eq!(plain(&Lang::Ko.step(&content)), format!("node-1의 규칙이 패킷을 {ko}"));
        };
        let to_pod = "-A KUBE-SEP-A -p tcp -m tcp -j DNAT --to-destination 10.244.3.8:80";
        check(
            &["-A KUBE-SERVICES -j KUBE-SVC-A", to_pod],
            "send the packet to 10.244.3.8:80",
            "10.244.3.8:80으로 보냈습니다",
        );
        let one = "meta l4proto tcp dnat to 10.244.3.8:80";
        check(&[one], "send the packet to 10.244.3.8:80", "10.244.3.8:80으로 보냈습니다");
        let spread = "meta l4proto tcp dnat ip to numgen random mod 2 map \
                      { 0 : 10.244.3.8 . 80, 1 : 10.244.4.12 . 80 }";
        check(
            &[spread],
            "send the packet to one of 2 endpoints",
            "엔드포인트 2개 중 하나로 보냈습니다",
        );
        check(&["-A KUBE-MARK-MASQ -j MARK"], "pass the packet on", "통과시켰습니다");
    }
}
