//! Messages for the close-up of a Service.

use super::{Lang, messages, traffic};
use orrery_view::format::span;
use orrery_view::network::{
    Column, NoEndpoints, REQUEST_COUNT, RequestOutcome, RequestRow, RuleMatch, RulesSync,
};

/// The most reasons that a row of requests names.
const REASONS_MAX: usize = 4;

messages! {
    network_clients = "Clients", "클라이언트";
    network_rules = "Node rules", "노드의 규칙";
    network_requests = "Requests", "요청";
    network_empty = "No Services yet", "아직 서비스 없음";
    network_empty_hint =
        "A Service gives a set of pods one DNS name and IP. This example creates a Service and a \
         client pod.",
        "서비스는 여러 파드에 DNS 이름과 IP 하나를 제공합니다. 이 예제는 서비스와 클라이언트 \
         파드를 만듭니다.";
    network_no_requests = "No requests yet.", "아직 보낸 요청이 없습니다.";
    all_allowed = "all allowed", "모두 허용";
    all_others = "all others", "그 외 모두";
    all_denied = "all denied", "모두 차단";
    rule_matched = "matched", "일치";
    matched_rules = "Matched rules", "일치한 규칙 원문";
    rules_none = "no rules", "규칙 없음";
    rules_up_to_date = "up to date", "최신 상태";
    no_destination = "no destination", "대상 없음";

    /// An Ingress and its address, which may be empty.
    ingress_at(name: &str, address: &str) =
        format!("Ingress {name}: {}", if address.is_empty() { "no address" } else { address }),
        format!("인그레스 {name}: {}", if address.is_empty() { "주소 없음" } else { address });
    /// The age of a request.
    seconds_ago(seconds: u64) = format!("{seconds} s ago"), format!("{seconds}초 전");
    /// The button that sends test requests to a Service.
    send_requests(count: u32) = format!("Send {count} requests"), format!("요청 {count}개 보내기");
    /// The number of requests that a pod received.
    requests_received(count: u32) =
        if count == 1 { "1 request".to_string() } else { format!("{count} requests") },
        format!("요청 {count}개");
    /// The client that a NetworkPolicy blocked.
    client_blocked(who: &str) = format!("{who} blocked"), format!("{who} 차단됨");
    /// The endpoint that the rules chose.
    rules_pick(ip: &str) = format!("picks {ip}"), format!("{ip} 선택");
    /// The heading of a node's rules.
    rules_of_node(node: &str) = format!("Rules on {node}"), format!("{node}의 규칙");
    /// The number of pods that are not drawn.
    more_pods(count: usize) =
        if count == 1 { "1 more pod".to_string() } else { format!("{count} more pods") },
        format!("파드 {count}개 더");
}

crate::texts! {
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
    DNS_ROLE = "resolves its name", "이름을 주소로 변환";
    forwards(name: &str) = "On the sender’s node, kube-proxy’s rules decide which endpoint gets a request for `{name}`.",
        "`{name}` 요청을 받을 엔드포인트는 보내는 쪽 노드의 kube-proxy 규칙이 정합니다.";
    no_match(labels: &str) =
        "No pod matches the selector {labels}.", "셀렉터({labels})와 일치하는 파드가 없습니다.";
    ready_of(ready: usize, all: usize) = "{ready} of {all} ready", "{all}개 중 {ready}개 준비됨";
}

#[doc(hidden)]
impl Lang {
    /// Formats `client → destination`. An empty `from` is the user's own machine.
    pub fn request_endpoints(self, from: &str, to: &str) -> String {
        let from = match (self, from) {
            (Self::En, "") => "you",
            (Self::Ko, "") => "내 컴퓨터",
            (_, pod) => pod,
        };
        match to {
            "" => from.to_string(),
            to => format!("{from} → {to}"),
        }
    }

    /// Returns a column's heading.
    pub fn network_column(self, column: &Column) -> String {
        match (self, column.name.as_str()) {
            (Self::En, "") => format!("{} more nodes", column.nodes),
            (Self::Ko, "") => format!("다른 노드 {}개", column.nodes),
            (_, name) => name.to_string(),
        }
    }

    /// Describes the sync state of a node's rules.
    pub fn rules_sync(self, rules: RulesSync) -> String {
        match (self, rules) {
            (_, RulesSync::UpToDate) => self.rules_up_to_date().to_string(),
            (_, RulesSync::Missing) => self.rules_none().to_string(),
            (Self::En, RulesSync::Stale(by)) => format!("{} behind", span(by)),
            (Self::Ko, RulesSync::Stale(by)) => format!("{} 전 상태", span(by)),
        }
    }

    /// Explains why a Service has no endpoints.
    pub fn no_endpoints(self, reason: &NoEndpoints) -> String {
        let texts = match reason {
            NoEndpoints::NoMatchingPods(labels) => return no_match(labels).text(self),
            NoEndpoints::PodsNotRunning => {
                ["Its pods are not running yet.", "파드가 아직 실행되지 않았습니다."]
            }
            NoEndpoints::NoSelector => ["It has no selector.", "셀렉터가 없습니다."],
            NoEndpoints::Hidden => ["It has no endpoints.", "엔드포인트가 없습니다."],
        };
        texts[self].to_owned()
    }

    /// Summarizes the outcome of a row of requests.
    pub fn outcome(self, row: &RequestRow) -> String {
        let one = match &row.reasons[..] {
            [] => outcome_text(self, &row.outcome),
            [(reason, _)] => outcome_text(self, reason),
            _ => return counted_reasons(self, row),
        };
        match (self, row.count, row.failed) {
            (_, 1, _) => one,
            (Self::En, count, 0) if row.is_success() => format!("{count} requests, all succeeded"),
            (Self::Ko, count, 0) if row.is_success() => format!("요청 {count}개, 모두 성공"),
            (Self::En, count, 0) => format!("{count} requests, {one}"),
            (Self::Ko, count, 0) => format!("요청 {count}개, {one}"),
            (Self::En, count, failed) if failed == count => format!("{count} requests: {one}"),
            (Self::En, count, failed) => format!("{failed} of {count} requests: {one}"),
            (Self::Ko, count, failed) if failed == count => format!("요청 {count}개: {one}"),
            (Self::Ko, count, failed) => format!("요청 {count}개 중 {failed}개: {one}"),
        }
    }

    /// Describes the packets that a rule matches.
    pub fn rule_match(self, condition: &RuleMatch) -> String {
        match (self, condition) {
            (Self::En, RuleMatch::To(ip, port)) => format!("to {ip}, port {port}"),
            (Self::Ko, RuleMatch::To(ip, port)) => format!("목적지 {ip}, 포트 {port}"),
            (Self::En, RuleMatch::OneIn(of)) => format!("1 in {of}"),
            (Self::Ko, RuleMatch::OneIn(of)) => format!("{of}분의 1"),
            (Self::En, RuleMatch::OneInOfRest(of)) => format!("1 in {of} of the rest"),
            (Self::Ko, RuleMatch::OneInOfRest(of)) => format!("나머지의 {of}분의 1"),
            (Self::En, RuleMatch::Rest) => "the rest".to_string(),
            (Self::Ko, RuleMatch::Rest) => "나머지".to_string(),
            (Self::En, RuleMatch::Always) => "all".to_string(),
            (Self::Ko, RuleMatch::Always) => "모두".to_string(),
        }
    }

    /// Returns the label of the button that sends test requests.
    pub fn send_test_requests(self) -> String {
        self.send_requests(REQUEST_COUNT)
    }
}

fn outcome_text(lang: Lang, outcome: &RequestOutcome) -> String {
    match (lang, outcome) {
        (Lang::En, RequestOutcome::InFlight) => "in flight".to_string(),
        (Lang::Ko, RequestOutcome::InFlight) => "진행 중".to_string(),
        (Lang::En, RequestOutcome::Succeeded(took)) => format!("succeeded in {}", span(*took)),
        (Lang::Ko, RequestOutcome::Succeeded(took)) => format!("{} 만에 응답", span(*took)),
        (_, RequestOutcome::ErrorStatus(code)) => format!("HTTP {code}"),
        (_, RequestOutcome::Failed(reason)) => reason[lang].to_string(),
        (_, RequestOutcome::Connected) => (*lang.pick(&traffic::CONNECTED)).to_owned(),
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
    use std::time::Duration;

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
            assert_eq!((Lang::En.outcome(&row), Lang::Ko.outcome(&row)), (en.into(), ko.into()));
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
        assert_eq!(Lang::Ko.request_endpoints("", "10.0.0.1:30080"), "내 컴퓨터 → 10.0.0.1:30080");
    }
}
