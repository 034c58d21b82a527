//! Messages for the close-up of a Service.

use std::time::Duration;

use orrery_view::format::span;
use orrery_view::network::{
    Column, NoEndpoints, REQUEST_COUNT, RequestOutcome, RequestRow, RuleMatch, RulesSync,
};

use crate::{Lang, Message, traffic};

/// The most reasons that a row of requests names.
const REASONS_MAX: usize = 4;

crate::texts! {
    OUTSIDE = "Outside the cluster", "클러스터 외부";
    LOAD_BALANCER = "Load balancer", "로드 밸런서";
    CLIENTS = "Clients", "클라이언트";
    RULES = "Node rules", "노드의 규칙";
    REQUESTS = "Requests", "요청";
    EMPTY = "No Services yet", "아직 서비스 없음";
    UNREADABLE = "The API server does not list any Services now",
        "지금은 API 서버에서 서비스 목록을 읽을 수 없습니다";
    EMPTY_HINT =
        "A Service gives a set of pods one DNS name and IP. This example creates a Service and a \
         client pod.",
        "서비스는 여러 파드에 DNS 이름과 IP 하나를 제공합니다. 이 예제는 서비스와 클라이언트 \
         파드를 만듭니다.";
    NO_REQUESTS = "No requests yet.", "아직 보낸 요청이 없습니다.";
    ALL_ALLOWED = "all allowed", "모두 허용";
    ALL_OTHERS = "all others", "그 외 모두";
    POLICIES_LABEL = "· Policies:", "· 정책:";
    ALL_DENIED = "all denied", "모두 차단";
    RULE_MATCHED = "matched", "일치";
    MATCHED_RULES = "Matched rules", "일치한 규칙 원문";
    RULES_NONE = "no rules", "규칙 없음";
    RULES_UP_TO_DATE = "up to date", "최신 상태";
    NO_DESTINATION = "no destination", "대상 없음";

    ingress_with_address(name: &str, address: &str) = "Ingress {name}: {address}", "인그레스 {name}: {address}";
    ingress_without_address(name: &str) = "Ingress {name}: no address", "인그레스 {name}: 주소 없음";
    /// The age of a request.
    seconds_ago(seconds: u64) = "{seconds} s ago", "{seconds}초 전";
    /// The button that sends test requests to a Service.
    send_requests(count: u32) = "Send {count} requests", "요청 {count}개 보내기";
    /// The number of requests that a pod received.
    requests_received(count: u32) = "{count} request{s}", "요청 {count}개";
    /// The client that a NetworkPolicy blocked.
    client_blocked(who: &str) = "{who} blocked", "{who} 차단됨";
    /// The endpoint that the rules chose.
    rules_pick(ip: &str) = "picks {ip}", "{ip} 선택";
    /// The heading of a node's rules.
    rules_of_node(node: &str) = "Rules on {node}", "{node}의 규칙";
    /// The number of pods that are not drawn.
    more_pods(count: usize) = "{count} more pod{s}", "파드 {count}개 더";
    OWN_MACHINE = "you", "내 컴퓨터";
    more_nodes(count: usize) = "{count} more nodes", "다른 노드 {count}개";
    rules_behind(by: Duration as span) = "{by} behind", "{by} 전 상태";
    PODS_NOT_RUNNING = "Its pods are not running yet.", "파드가 아직 실행되지 않았습니다.";
    NO_SELECTOR = "It has no selector.", "셀렉터가 없습니다.";
    NO_ENDPOINTS = "It has no endpoints.", "엔드포인트가 없습니다.";
    IN_FLIGHT = "in flight", "진행 중";
    succeeded_in(took: Duration as span) = "succeeded in {took}", "{took} 만에 응답";
    all_succeeded(count: usize) = "{count} requests, all succeeded", "요청 {count}개, 모두 성공";
    none_failed(count: usize, outcome: &str) = "{count} requests, {outcome}", "요청 {count}개, {outcome}";
    all_failed(count: usize, reason: &str) = "{count} requests: {reason}", "요청 {count}개: {reason}";
    some_failed(failed: usize, count: usize, reason: &str) =
        "{failed} of {count} requests: {reason}", "요청 {count}개 중 {failed}개: {reason}";
    to_address(ip: &str, port: u16) = "to {ip}, port {port}", "목적지 {ip}, 포트 {port}";
    one_in(of: u32) = "1 in {of}", "{of}분의 1";
    one_in_of_rest(of: u32) = "1 in {of} of the rest", "나머지의 {of}분의 1";
    REST = "the rest", "나머지";
    ALWAYS = "all", "모두";

    TITLE = "Inside a Service", "서비스 내부";
    SERVICE = "Service", "서비스";
    CHOOSE = "Choose a Service", "서비스 선택";
    EXTERNAL = "External", "외부 주소";
    PORTS = "Ports", "포트";
    SELECTOR = "Selector", "셀렉터";
    ENDPOINTS = "Endpoints", "엔드포인트";
    PODS = "Pods", "파드";
    ALLOWED = "Access", "접근";
    NO_PROXY = "kube-proxy is not running", "kube-proxy 실행 안 됨";
    forwards(name: &str) = "On the sender’s node, kube-proxy’s rules decide which endpoint gets a request for `{name}`.",
        "`{name}` 요청을 받을 엔드포인트는 보내는 쪽 노드의 kube-proxy 규칙이 정합니다.";
    no_match(labels: &str) =
        "No pod matches the selector {labels}.", "셀렉터({labels})와 일치하는 파드가 없습니다.";
    ready_of(ready: usize, all: usize) = "{ready} of {all} ready", "{all}개 중 {ready}개 준비됨";
}

/// Returns the label of an Ingress, whose address may be empty.
pub fn ingress_at(name: &str, address: &str) -> Message {
    if address.is_empty() {
        ingress_without_address(name)
    } else {
        ingress_with_address(name, address)
    }
}

/// Formats `client → destination`. An empty `from` is the user's own machine.
pub fn request_endpoints(from: &str, to: &str, lang: Lang) -> String {
    let from = if from.is_empty() { OWN_MACHINE[lang] } else { from };
    match to {
        "" => from.to_string(),
        to => format!("{from} → {to}"),
    }
}

/// Returns a column's heading.
pub fn column(column: &Column, lang: Lang) -> String {
    match column.name.as_str() {
        "" => more_nodes(column.nodes).text(lang),
        name => name.to_string(),
    }
}

/// Describes the sync state of a node's rules.
pub fn rules_sync(rules: RulesSync) -> Message {
    match rules {
        RulesSync::UpToDate => RULES_UP_TO_DATE.into(),
        RulesSync::Missing => RULES_NONE.into(),
        RulesSync::Stale(by) => rules_behind(by),
    }
}

/// Explains why a Service has no endpoints.
pub fn no_endpoints(reason: &NoEndpoints) -> Message {
    match reason {
        NoEndpoints::NoMatchingPods(labels) => no_match(labels),
        NoEndpoints::PodsNotRunning => PODS_NOT_RUNNING.into(),
        NoEndpoints::NoSelector => NO_SELECTOR.into(),
        NoEndpoints::Hidden => NO_ENDPOINTS.into(),
    }
}

/// Summarizes the outcome of a row of requests.
pub fn outcome(row: &RequestRow, lang: Lang) -> String {
    let one = match &row.reasons[..] {
        [] => outcome_text(lang, &row.outcome),
        [(reason, _)] => outcome_text(lang, reason),
        _ => return counted_reasons(lang, row),
    };
    let summary = match (row.count, row.failed) {
        (1, _) => return one,
        (count, 0) if row.is_success() => all_succeeded(count),
        (count, 0) => none_failed(count, &one),
        (count, failed) if failed == count => all_failed(count, &one),
        (count, failed) => some_failed(failed, count, &one),
    };
    summary.plain(lang)
}

/// Describes the packets that a rule matches.
pub fn rule_match(condition: &RuleMatch) -> Message {
    match condition {
        RuleMatch::To(ip, port) => to_address(ip, *port),
        RuleMatch::OneIn(of) => one_in(*of),
        RuleMatch::OneInOfRest(of) => one_in_of_rest(*of),
        RuleMatch::Rest => REST.into(),
        RuleMatch::Always => ALWAYS.into(),
    }
}

/// Returns the label of the button that sends test requests.
pub fn send_test_requests(lang: Lang) -> String {
    send_requests(REQUEST_COUNT).text(lang)
}

fn outcome_text(lang: Lang, outcome: &RequestOutcome) -> String {
    match outcome {
        RequestOutcome::InFlight => IN_FLIGHT[lang].to_owned(),
        RequestOutcome::Succeeded(took) => succeeded_in(*took).text(lang),
        RequestOutcome::ErrorStatus(code) => format!("HTTP {code}"),
        RequestOutcome::Failed(reason) => reason[lang].to_string(),
        RequestOutcome::Connected => traffic::CONNECTED[lang].to_owned(),
    }
}

/// Returns the number of failed requests, and then a line for each of their reasons.
fn counted_reasons(lang: Lang, row: &RequestRow) -> String {
    let mut lines = vec![traffic::failed_of(row.failed, row.count).text(lang)];
    for (reason, count) in row.reasons.iter().take(REASONS_MAX) {
        lines.push(format!("{count} × {}", outcome_text(lang, reason)));
    }
    let others: usize = row.reasons.iter().skip(REASONS_MAX).map(|it| it.1).sum();
    if others > 0 {
        lines.push(format!("{others} × {}", lang.pick(&traffic::OTHER_REASONS)));
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_summarized_in_one_line() {
        let row = |count, failed, outcome| RequestRow {
            id: 1,
            from: "shop".into(),
            to: "web".into(),
            count,
            failed,
            reasons: Vec::new(),
            outcome,
            at: Duration::ZERO,
            is_future: false,
            is_selected: false,
        };
        let check = |row: RequestRow, en: &str, ko: &str| {
            assert_eq!(
                (super::outcome(&row, Lang::En), super::outcome(&row, Lang::Ko)),
                (en.into(), ko.into())
            );
        };
        let succeeded = || RequestOutcome::Succeeded(Duration::from_millis(2));
        check(row(1, 0, succeeded()), "succeeded in 2 ms", "2 ms 만에 응답");
        check(row(20, 0, succeeded()), "20 requests, all succeeded", "요청 20개, 모두 성공");
        let failed = || {
            RequestOutcome::Failed(
                ["node-2 is not responding", "node-2가 응답하지 않습니다"].map(Into::into),
            )
        };
        check(
            row(20, 6, failed()),
            "6 of 20 requests: node-2 is not responding",
            "요청 20개 중 6개: node-2가 응답하지 않습니다",
        );
        assert_eq!(
            super::request_endpoints("", "10.0.0.1:30080", Lang::Ko),
            "내 컴퓨터 → 10.0.0.1:30080"
        );
    }
}
