//! Words the hops of a request between programs, and why one failed.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_addons::RoutingVerdict;
use orrery_cluster::{CallError, Hop};
use orrery_i18n::josa::Josa;
use orrery_network_policy::{Refusal, Way};
use orrery_view::Bilingual;
use orrery_view::walkthrough::HopStep;

/// Translates a routing decision into Korean. The English text is its `Display` output.
pub(crate) fn korean_verdict(verdict: &RoutingVerdict) -> SmolStr {
    match verdict {
        RoutingVerdict::Routed(rule, service, to) => {
            format_smolstr!("{rule} → 서비스 {service} → {to}")
        }
        RoutingVerdict::Redirected(rule, to) => format_smolstr!("{rule} → {to} (리다이렉트)"),
        RoutingVerdict::NoHost(kind, host) if host.is_empty() => {
            format_smolstr!("호스트 이름이 없는 요청에 대한 {kind} 규칙이 없습니다")
        }
        RoutingVerdict::NoHost(kind, host) => {
            format_smolstr!("호스트 {host}에 대한 {kind} 규칙이 없습니다")
        }
        RoutingVerdict::NoPath(kind, host, path) => {
            format_smolstr!("호스트 {host}의 {kind} 규칙 중 {path}에 맞는 것이 없습니다")
        }
        RoutingVerdict::NoService(rule, service) => {
            format_smolstr!("{rule}의 백엔드 서비스({service})가 없습니다")
        }
        RoutingVerdict::NoEndpoints(rule, service) => {
            format_smolstr!("{rule}의 백엔드 서비스({service})에 준비된 파드가 없습니다")
        }
        RoutingVerdict::InvalidRule(rule, error) => {
            format_smolstr!("{rule} 규칙을 적용할 수 없습니다: {error}")
        }
        RoutingVerdict::Denied(rule, option) => {
            format_smolstr!("{rule}의 {option} 설정 때문에 요청을 거부했습니다")
        }
        RoutingVerdict::NotSimulated(rule, options) => {
            format_smolstr!("{rule}에 시뮬레이션하지 않는 설정이 있습니다: {options}")
        }
        RoutingVerdict::ServedLocally => "직접 응답했습니다".into(),
        RoutingVerdict::Starting => "방금 시작되어 캐시가 아직 동기화되지 않았습니다".into(),
    }
}

/// Returns the step content for a hop of a packet sent by `host`.
pub(crate) fn hop_step(host: &SmolStr, hop: &Hop) -> HopStep {
    match hop {
        Hop::Found(name, ip) => HopStep::Resolved(name.as_str().into(), ip.to_smolstr()),
        Hop::Rule(rule) => HopStep::Forwarded(host.clone(), vec![rule.as_str().into()]),
        Hop::Reached(pod, port) => HopStep::Delivered(pod.as_str().into(), *port),
        Hop::Answered(server, code) => HopStep::Responded(server.as_str().into(), *code),
        Hop::Failed(error) => HopStep::NoResponse(error_texts(error)),
    }
}

/// Returns why a call failed, in English and Korean.
pub(crate) fn error_texts(error: &CallError) -> Bilingual<SmolStr> {
    [error.to_smolstr(), korean(error)]
}

/// Returns why a call failed, in Korean.
// long: one message per kind of error.
fn korean(error: &CallError) -> SmolStr {
    let subject = |noun: &str| Josa::Subject.join(noun);
    let topic = |noun: &str| Josa::Topic.join(noun);
    match error {
        CallError::NoService(name, namespace) => {
            format_smolstr!("네임스페이스 {namespace}에 서비스 {} 없습니다", subject(name))
        }
        CallError::Elsewhere(name, there, here) => format_smolstr!(
            "서비스 {name}의 네임스페이스는 {} 아니라 {there}입니다. 사용할 이름: {name}.{there}",
            subject(here)
        ),
        CallError::Nameless(name) => {
            format_smolstr!("서비스 {name}에 클러스터 IP도, 준비된 파드도 없습니다")
        }
        CallError::NoHealthyNode(name) => {
            format_smolstr!("서비스 {name}의 로드 밸런서에 정상 노드가 없습니다")
        }
        CallError::NoSuchMember(name, host) => {
            format_smolstr!("서비스 {name}에 호스트 이름이 {host}인 준비된 파드가 없습니다")
        }
        CallError::Unresolved(name) => format_smolstr!(
            "{name} 서비스는 있지만 이름이 조회되지 않습니다. 도메인과 파드의 dnsPolicy를 확인하세요"
        ),
        CallError::SecretAddress => "시크릿에 적힌 호스트와 포트에서 응답이 없습니다".into(),
        CallError::NoDns => "준비된 CoreDNS 파드가 없어 DNS 조회에 실패했습니다".into(),
        CallError::NoDnsFor(refusal) => {
            format_smolstr!("DNS 조회에 실패했습니다. {}", policy(refusal))
        }
        CallError::NoSelector(name) => {
            format_smolstr!("서비스 {name}에 셀렉터가 없고, 엔드포인트도 지정되지 않았습니다")
        }
        CallError::NoPods(name, labels) => {
            let labels = labels.join(",");
            format_smolstr!("서비스 {name}의 셀렉터({labels})와 일치하는 파드가 없습니다")
        }
        CallError::NotReady(name, pod) => {
            format_smolstr!("서비스 {name}의 파드 {} 아직 준비되지 않았습니다", subject(pod))
        }
        CallError::NoneReady(name, pods) => {
            format_smolstr!("서비스 {name}의 파드 {pods}개 중 준비된 것이 없습니다")
        }
        CallError::NoLocalPod(node, name) => {
            format_smolstr!(
                "서비스 {name}의 트래픽 정책이 Local인데 {node}에는 준비된 파드가 없습니다"
            )
        }
        CallError::Lagging(node, name) => {
            format_smolstr!("{node}에 서비스 {name}의 엔드포인트가 아직 전달되지 않았습니다")
        }
        CallError::NoPort(name, port, ports) => {
            let ports = ports.join(", ");
            format_smolstr!("서비스 {name}에 {port}번 포트가 없습니다. 있는 포트: {ports}")
        }
        CallError::NoPortNamed(name, port) => {
            format_smolstr!("서비스 {name}에 이름이 {port}인 포트가 없습니다")
        }
        CallError::NoServiceAt(ip) => format_smolstr!("주소가 {ip}인 서비스가 없습니다"),
        CallError::NoPodAt(ip) => format_smolstr!("주소가 {ip}인 파드가 없습니다"),
        CallError::NoMachineAt(ip) => format_smolstr!("주소가 {ip}인 머신이 없습니다"),
        CallError::Unannounced(name, ip) => format_smolstr!(
            "서비스 {name}의 주소 {ip}에 응답하는 노드가 없습니다. 로드 밸런서의 speaker가 \
             실행되어 주소 풀을 광고해야 합니다"
        ),
        CallError::Closed(port, pod) => {
            format_smolstr!("{pod}에서 {port}번 포트를 리슨하는 프로세스가 없습니다")
        }
        CallError::ClosedAt(port, ip) => {
            format_smolstr!("{ip}에서 {port}번 포트를 리슨하는 프로세스가 없습니다")
        }
        CallError::NoEcho(ip) => {
            let ip = topic(&ip.to_string());
            format_smolstr!("{ip} 서비스 IP라서 ping에 응답하지 않습니다")
        }
        CallError::Policy(refusal) => policy(refusal),
        CallError::Inside(ip) => {
            let ip = topic(&ip.to_string());
            format_smolstr!("{ip} 클러스터 안에서만 접근할 수 있는 주소입니다")
        }
        CallError::NoRoute(node) => {
            format_smolstr!("클라우드에 {node}의 파드로 가는 라우트가 없습니다")
        }
        CallError::Silent(node) => format_smolstr!("{} 응답하지 않습니다", subject(node)),
        CallError::Starting(port, pod) => {
            format_smolstr!("{} 아직 {port}번 포트를 열지 않았습니다", subject(pod))
        }
        CallError::Terminating(port, pod) => {
            format_smolstr!("종료 중인 {} {port}번 포트를 닫았습니다", subject(pod))
        }
        CallError::ContainerDown(pod) => format_smolstr!("{pod}의 서버가 중지되었습니다"),
        CallError::Cut(pod) => format_smolstr!("{pod}의 프로세스가 응답하기 전에 종료되었습니다"),
        CallError::Hung(pod) => format_smolstr!("{} 연결을 받은 뒤 멈춰 있습니다", subject(pod)),
        CallError::Overloaded(pod) => {
            format_smolstr!("{pod}의 CPU가 부족해 제때 응답하지 못했습니다")
        }
        CallError::NotHttp(port, pod) => {
            format_smolstr!(
                "{pod}의 {port}번 포트는 HTTP가 아니며, 다른 트래픽은 시뮬레이션하지 않습니다"
            )
        }
        CallError::Slow(pod) => format_smolstr!("{} 제때 응답하지 않았습니다", subject(pod)),
    }
}

/// Describes a NetworkPolicy refusal in Korean.
fn policy(refusal: &Refusal) -> SmolStr {
    let names: Vec<&str> = refusal.policies.iter().map(|key| key.name()).collect();
    let names = Josa::Subject.join(&names.join(", "));
    let pod = refusal.pod.name();
    let way = if refusal.way == Way::Into { "ingress" } else { "egress" };
    let reason = match refusal.is_closed {
        true => "트래픽은 모두 차단됩니다",
        false => "허용 규칙과 일치하지 않습니다",
    };
    format_smolstr!("네트워크 정책 {names} 연결을 차단했습니다. {pod}의 {way} {reason}")
}
