//! Localized headings and notes for walkthrough steps.

use smol_str::SmolStr;

use crate::sentence::spans;
use crate::{Lang, Texts, raft, story};
use orrery_view::story::{ActivityEvent, Sentence, plain};
use orrery_view::walkthrough::{HopStep, StepContent};

use super::verbatim;

crate::texts! {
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
        StepContent::Story(story) => story.heading[lang].clone(),
        StepContent::Hop(hop) => heading(hop, lang),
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
        StepContent::Hop(hop) => lang.pick(&short(hop)).to_string(),
    }
}

/// Returns the second line of a step in a list.
pub fn step_note(content: &StepContent, lang: Lang) -> Sentence {
    match content {
        StepContent::Event(_) | StepContent::Lesson(_) => Sentence::new(),
        StepContent::Story(story) => story.note[lang].clone(),
        StepContent::Hop(hop) => verbatim(note(hop)[lang]),
    }
}

fn heading(hop: &HopStep, lang: Lang) -> Sentence {
    let message = match hop {
        HopStep::Resolved(name, ip) => resolved(name, ip),
        HopStep::Forwarded(host, rules) => match &destinations(rules)[..] {
            [] => passed(host),
            [one] => forwarded(host, one),
            all => balanced(host, all.len()),
        },
        HopStep::Delivered(pod, port) => delivered(pod, *port),
        HopStep::RouteChosen(route) => routed(&route[lang]),
        HopStep::Responded(server, 0) => responded(server),
        HopStep::Responded(server, code) => responded_with(server, &status(*code)),
        HopStep::NoResponse(reason) => failed(&reason[lang]),
    };
    spans(&message, lang, &[])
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

/// Returns a hop's short label.
const fn short(hop: &HopStep) -> Texts {
    match hop {
        HopStep::Resolved(..) => ["DNS", "DNS"],
        HopStep::Forwarded(..) => ["rules", "규칙"],
        HopStep::Delivered(..) => ["arrives", "도착"],
        HopStep::RouteChosen(_) => ["routing", "라우팅"],
        HopStep::Responded(..) => ["response", "응답"],
        HopStep::NoResponse(_) => ["failed", "실패"],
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

const fn note(hop: &HopStep) -> Texts {
    match hop {
        HopStep::Forwarded(..) => [
            "A Service IP is virtual. kube-proxy writes rules for it on every node, and the \
             client’s node rewrites it to a pod IP (DNAT).",
            "서비스 IP는 가상 주소입니다. kube-proxy가 모든 노드에 만든 규칙에 따라 클라이언트의 \
             노드가 목적지를 파드 IP로 바꿉니다(DNAT).",
        ],
        HopStep::Resolved(..) => [
            "The client queries the nameserver in /etc/resolv.conf, trying its search domains.",
            "/etc/resolv.conf의 네임서버에 검색 도메인을 차례로 붙여 질의합니다.",
        ],
        HopStep::Delivered(..) => [
            "No NetworkPolicy blocked it on egress or ingress.",
            "양쪽 어디에서도 네트워크 정책에 막히지 않았습니다.",
        ],
        HopStep::RouteChosen(_) => [
            "The controller takes its rules from Ingresses or routes and proxies directly to a \
             pod.",
            "컨트롤러는 API의 인그레스나 라우트에서 규칙을 읽고, 파드에 직접 요청합니다.",
        ],
        HopStep::Responded(..) => [
            "The response takes the same path back, with its source rewritten to the Service IP.",
            "응답은 같은 경로로 돌아가며, 출발지 주소는 서비스 IP로 되돌려집니다.",
        ],
        HopStep::NoResponse(_) => [
            "The request ends here, without a response.",
            "요청은 응답을 받지 못하고 여기서 끝납니다.",
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iptables_and_nftables_rules_yield_the_destination() {
        let check = |rules: &[&str], en: &str, ko: &str| {
            let rules = rules.iter().map(|rule| SmolStr::from(*rule)).collect();
            let content = StepContent::Hop(HopStep::Forwarded("node-1".into(), rules));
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
