//! Localized headings and notes for walkthrough steps.

use smol_str::SmolStr;

use crate::josa::Josa;
use crate::sentence::spans;
use crate::{Lang, Texts, raft, story};
use orrery_view::story::{ActivityEvent, Actor, Sentence, TextSpan, plain};
use orrery_view::walkthrough::{ObjectWrites, StepContent, TraceStep, Verb};

use super::{names, verbatim};

crate::texts! {
    api_request(program: &str) =
        "`{program}` sends a request to the API server", "`{program}`{이} API 서버에 요청했습니다";
    etcd_request(program: &str, host: &str) =
        "`{program}` sends a request to etcd on [{host}]", "`{program}`{이} [{host}]의 etcd에 요청했습니다";
    local(program: &str) = "`{program}` runs locally", "`{program}`{이} 로컬에서 실행되었습니다";
    admitted(host: &str) =
        "The API server on [{host}] checks the request", "[{host}]의 API 서버가 요청을 검사했습니다";
    CHECKS = "It authenticates the user, checks permissions and validates the object.",
        "사용자를 인증하고, 권한과 오브젝트의 유효성을 확인합니다.";
    mutated(checks: &str, names: &str) = "{checks} Admission plugins modified it: {names}.",
        "{checks} 어드미션 플러그인({names})이 값을 변경했습니다.";
    rejected(host: &str) = "The API server on [{host}] rejects it", "[{host}]의 API 서버가 요청을 거부했습니다";
    api_response(host: &str) = "The API server on [{host}] responds", "[{host}]의 API 서버가 응답했습니다";
    object(kind: &str, name: &str) = "{kind} [{name}]", "{kind} [{name}]";

    scheduled_one(node: &str) =
        "The scheduler assigns the Pod to [{node}]", "스케줄러가 파드를 배치할 노드로 [{node}]{을} 선택했습니다";
    scheduled(pods: u32) =
        "The scheduler assigns {pods} Pods to nodes", "스케줄러가 파드 {pods}개를 배치할 노드를 선택했습니다";
    UNSCHEDULABLE =
        "The scheduler finds no feasible node for the Pod", "스케줄러가 파드 1개를 배치할 노드를 찾지 못했습니다";
    unschedulable(pods: u32) = "The scheduler finds no feasible nodes for {pods} Pods",
        "스케줄러가 파드 {pods}개를 배치할 노드를 찾지 못했습니다";
    PREPARED = "The kubelet prepares the Pod", "kubelet이 파드를 준비했습니다";
    STARTED = "The kubelet starts the Pod", "kubelet이 파드 1개를 시작했습니다";
    started(pods: u32) = "The kubelets start {pods} Pods", "kubelet이 파드 {pods}개를 시작했습니다";
    pull_failed(node: &str) = "[{node}] cannot pull the image", "[{node}]{이} 이미지를 내려받지 못했습니다";
    STOPPED = "The kubelet stops the Pod", "kubelet이 파드 1개를 중지했습니다";
    stopped(pods: u32) = "The kubelets stop {pods} Pods", "kubelet이 파드 {pods}개를 중지했습니다";
    exited_once(code: i32) = "A container exits with code {code}", "컨테이너가 종료되었습니다(종료 코드 {code})";
    exited(times: u32, code: i32) =
        "Containers exit {times} times with code {code}", "컨테이너가 {times}회 종료되었습니다(종료 코드 {code})";
    RUNNING = "The kubelet reports the Pod as Running", "kubelet이 파드 1개의 Running 상태를 보고했습니다";
    running(pods: u32) =
        "The kubelets report {pods} Pods as Running", "kubelet이 파드 {pods}개의 Running 상태를 보고했습니다";

    rules_synced(name: &str) =
        "kube-proxy writes the rules for `{name}`", "kube-proxy가 `{name}` 서비스의 규칙을 작성했습니다";
    resolved(name: &str, ip: &str) =
        "CoreDNS resolves `{name}` to `{ip}`", "CoreDNS가 `{name}`의 주소 `{ip}`{을} 조회했습니다";
    passed(host: &str) = "The rules on [{host}] pass the packet on", "[{host}]의 규칙이 패킷을 통과시켰습니다";
    forwarded(host: &str, to: &str) =
        "The rules on [{host}] send the packet to `{to}`", "[{host}]의 규칙이 패킷을 `{to}`{으로} 보냈습니다";
    balanced(host: &str, count: usize) =
        "The rules on [{host}] send the packet to one of {count} endpoints",
        "[{host}]의 규칙이 패킷을 엔드포인트 {count}개 중 하나로 보냈습니다";
    delivered(pod: &str, port: u16) =
        "The packet reaches `{pod}` on port {port}", "패킷이 `{pod}`의 {port}번 포트에 도착했습니다";
    routed(route: &str) = "HTTP routing: {route}", "HTTP 라우팅: {route}";
    responded(server: &str) = "`{server}` responds", "`{server}`{이} 응답했습니다";
    responded_with(server: &str, status: &str) =
        "`{server}` responds with {status}", "`{server}`{이} {status} 응답을 보냈습니다";
    failed(reason: &str) = "Request failed: {reason}", "요청 실패: {reason}";
}

/// Returns a step's heading.
pub fn step(content: &StepContent, lang: Lang) -> Sentence {
    match content {
        StepContent::Event(event) => story::event(event, lang),
        StepContent::Lesson(heading) => verbatim(&heading[lang]),
        StepContent::Story(story) => parse_code_spans(&story.text[lang]),
        StepContent::Trace(trace) => heading(trace, lang),
    }
}

/// Returns a step's label of a word or two, for tight spaces.
pub fn step_short(content: &StepContent, lang: Lang) -> String {
    match content {
        StepContent::Event(ActivityEvent::Explained(Some(stage), _)) => {
            raft::write_stage(*stage)[lang].to_string()
        }
        StepContent::Story(story) => story.label[lang].to_string(),
        StepContent::Event(event) => plain(&story::event(event, lang)),
        StepContent::Lesson(heading) => heading[lang].to_string(),
        StepContent::Trace(TraceStep::Reconciled(Actor::Controller(name), _)) => {
            names::controller(name, lang).to_string()
        }
        StepContent::Trace(TraceStep::Reconciled(actor, _)) => story::actor(actor, lang),
        StepContent::Trace(trace) => lang.pick(&short(trace)).to_string(),
    }
}

/// Returns a step's explanation for learners, or Kubernetes' own message for a failure.
pub fn step_note(content: &StepContent, lang: Lang) -> Sentence {
    match content {
        StepContent::Event(_) | StepContent::Story(_) | StepContent::Lesson(_) => Sentence::new(),
        StepContent::Trace(trace) => verbatim(&note(trace, lang)),
    }
}

/// Parses text in which `backticks` mark monospace spans.
fn parse_code_spans(text: &str) -> Sentence {
    let spans = text.split('`').enumerate().flat_map(|(at, part)| match at % 2 {
        0 => verbatim(part),
        _ => vec![TextSpan::Mono(part.into())],
    });
    spans.collect()
}

fn heading(trace: &TraceStep, lang: Lang) -> Sentence {
    let message = match trace {
        TraceStep::ApiRequest(program) => api_request(program),
        TraceStep::EtcdRequest(program, host) => etcd_request(program, host),
        TraceStep::LocalOnly(program) => local(program),
        TraceStep::Admitted(host, _) => admitted(host),
        TraceStep::Rejected(host, _) => rejected(host),
        TraceStep::ApiResponse(host) => api_response(host),
        TraceStep::Committed(writes) => return [writes_en, writes_ko][lang](None, writes),
        TraceStep::Reconciled(by, writes) => return [writes_en, writes_ko][lang](Some(by), writes),
        TraceStep::Scheduled(1, nodes) if !nodes.is_empty() => scheduled_one(&nodes[0]),
        TraceStep::Scheduled(pods, _) => scheduled(*pods),
        TraceStep::Unschedulable(1, _) => UNSCHEDULABLE.into(),
        TraceStep::Unschedulable(pods, _) => unschedulable(*pods),
        TraceStep::Started(0) => PREPARED.into(),
        TraceStep::Started(1) => STARTED.into(),
        TraceStep::Started(pods) => started(*pods),
        TraceStep::PullFailed(node, _) => pull_failed(node),
        TraceStep::Stopped(1) => STOPPED.into(),
        TraceStep::Stopped(pods) => stopped(*pods),
        TraceStep::Exited(1, code) => exited_once(*code),
        TraceStep::Exited(times, code) => exited(*times, *code),
        TraceStep::ReportedRunning(1) => RUNNING.into(),
        TraceStep::ReportedRunning(pods) => running(*pods),
        TraceStep::RulesSynced(name) => rules_synced(name),
        TraceStep::Resolved(name, ip) => resolved(name, ip),
        TraceStep::Forwarded(host, rules) => match &destinations(rules)[..] {
            [] => passed(host),
            [one] => forwarded(host, one),
            all => balanced(host, all.len()),
        },
        TraceStep::Delivered(pod, port) => delivered(pod, *port),
        TraceStep::RouteChosen(route) => routed(&route[lang]),
        TraceStep::Responded(server, 0) => responded(server),
        TraceStep::Responded(server, code) => responded_with(server, &status(*code)),
        TraceStep::NoResponse(reason) => failed(&reason[lang]),
    };
    spans(&message, lang, &[])
}

/// Lists the writes of an actor, or those that etcd commits: `… creates 3 Pods and deletes
/// ReplicaSet web-1`. Consecutive writes with the same verb share it.
fn writes_en(actor: Option<&Actor>, writes: &[ObjectWrites]) -> Sentence {
    let (mut line, ending) = match actor {
        Some(actor) => (verbatim(&story::actor(actor, Lang::En)), "s "),
        None => (verbatim("The etcd members agree to"), " "),
    };
    for (at, one) in writes.iter().enumerate() {
        line.extend(verbatim(match at {
            0 => " ",
            _ if at + 1 == writes.len() => " and ",
            _ => ", ",
        }));
        if at == 0 || writes[at - 1].verb != one.verb {
            line.extend(verbatim(&[verb(one.verb)[Lang::En], ending].concat()));
        }
        line.extend(objects(one, Lang::En));
    }
    line
}

/// Like [`writes_en`]: `… 파드 3개를 생성하고 레플리카셋 web-1을 삭제했습니다`.
fn writes_ko(actor: Option<&Actor>, writes: &[ObjectWrites]) -> Sentence {
    let (subject, then, end) = match actor {
        Some(actor) => (story::actor(actor, Lang::Ko), "하고 ", "했습니다"),
        None => ("etcd 멤버들".to_owned(), ", ", "에 합의했습니다"),
    };
    let mut line = verbatim(&format!("{} ", Josa::Subject.join(&subject)));
    for (at, one) in writes.iter().enumerate() {
        line.extend(objects(one, Lang::Ko));
        let particle = actor.map_or("", |_| Josa::Object.after(&plain(&line)));
        let action = verb(one.verb)[Lang::Ko];
        line.extend(verbatim(&match writes.get(at + 1) {
            Some(next) if next.verb == one.verb => ", ".to_owned(),
            Some(_) => format!("{particle} {action}{then}"),
            None => format!("{particle} {action}{end}"),
        }));
    }
    line
}

const fn verb(verb: Verb) -> Texts {
    match verb {
        Verb::Create => ["create", "생성"],
        Verb::Update => ["update", "업데이트"],
        Verb::Delete => ["delete", "삭제"],
    }
}

/// Returns the objects of a write: `ReplicaSet web-1`, `3 Pods`.
fn objects(ObjectWrites { count, first, .. }: &ObjectWrites, lang: Lang) -> Sentence {
    let kind = story::kind_name(&first.kind, lang);
    match count {
        1 => spans(&object(kind, &first.name), lang, &[first.clone().into()]),
        _ => verbatim(&crate::stored::count_of(*count as usize, kind, lang)),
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

// long: one match arm per kind of trace step.
fn note(trace: &TraceStep, lang: Lang) -> String {
    let texts = match trace {
        TraceStep::Rejected(_, reason)
        | TraceStep::Unschedulable(_, reason)
        | TraceStep::PullFailed(_, reason) => return reason.to_string(),
        TraceStep::Admitted(_, changed) if !changed.is_empty() => {
            return mutated(CHECKS[lang], &changed.join(", ")).text(lang);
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
            "양쪽 어디에서도 네트워크 정책에 막히지 않았습니다.",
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
        TraceStep::Admitted(..) => CHECKS,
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
    texts[lang].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iptables_and_nftables_rules_yield_the_destination() {
        let check = |rules: &[&str], en: &str, ko: &str| {
            let rules = rules.iter().map(|rule| SmolStr::from(*rule)).collect();
            let content = StepContent::Trace(TraceStep::Forwarded("node-1".into(), rules));
            assert_eq!(
                plain(&crate::story::step(&content, Lang::En)),
                format!("The rules on node-1 {en}")
            );
            assert_eq!(
                plain(&crate::story::step(&content, Lang::Ko)),
                format!("node-1의 규칙이 패킷을 {ko}")
            );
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
