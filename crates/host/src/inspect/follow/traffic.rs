//! Adds the network hops of a command's requests to its trace.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use super::{Entry, Following};
use crate::deeds::Records;
use crate::names::place_of;
use orrery_addons::{self as addons, Verdict};
use orrery_cluster::{Component, Hop, Session, Trouble};
use orrery_cni::{Refusal, Way};
use orrery_sim::{HostId, RecordId};
use orrery_view::telling::Beat;
use orrery_view::words::Lang;
use orrery_view::words::josa::Josa;

/// Maximum number of triggers followed to attribute a hop to the command.
const CAUSES_MAX: usize = 60;
/// Number of steps after which a trace accepts no more hops.
const STEPS_MAX: usize = 60;

impl Following {
    /// Adds a packet hop, if the command caused it.
    pub(super) fn read_hop(
        &mut self,
        (id, record): (RecordId, &Entry),
        (host, hop): (HostId, &Hop),
        session: &Session,
    ) {
        if self.steps.all.len() >= STEPS_MAX || !self.is_of_command(record, session.timeline()) {
            return;
        }
        self.came.insert(id);
        let places = session.cluster().places();
        let beat = beat(places.name(host), hop);
        let from = match host == places.person() {
            true => Component::Terminal,
            false => Component::Kubelet(host),
        };
        let place = place_of(from, places);
        self.steps.tell(record, record.position + 1, Some(place), beat, session);
    }

    /// Adds an add-on's routing decision for a request, if the command caused it.
    pub(super) fn read_verdict(
        &mut self,
        (id, record): (RecordId, &Entry),
        (host, said): (HostId, &addons::Record),
        session: &Session,
    ) {
        let addons::What::Answers(verdict) = &said.what else { return };
        if self.steps.all.len() >= STEPS_MAX || !self.is_of_command(record, session.timeline()) {
            return;
        }
        self.came.insert(id);
        let place = place_of(Component::Addons(host), session.cluster().places());
        let beat = Beat::Chooses([verdict.to_smolstr(), chosen(verdict)]);
        self.steps.tell(record, record.position + 1, Some(place), beat, session);
    }

    fn is_of_command(&self, record: &Entry, records: &Records) -> bool {
        let mut cause = record.causes.trigger;
        for _ in 0..CAUSES_MAX {
            if self.came.contains(&cause) {
                return true;
            }
            let Some(before) = records.get(cause) else { return false };
            cause = before.causes.trigger;
        }
        false
    }
}

/// Translates a routing decision into Korean. The English text is its `Display` output.
fn chosen(verdict: &Verdict) -> SmolStr {
    match verdict {
        Verdict::Leads(rule, service, to) => {
            format_smolstr!("{rule} → 서비스 {service} → {to}")
        }
        Verdict::SendsOn(rule, to) => format_smolstr!("{rule} → {to} (리다이렉트)"),
        Verdict::NoHost(kind, host) if host.is_empty() => {
            format_smolstr!("호스트 이름이 없는 요청에 대한 {kind} 규칙이 없습니다")
        }
        Verdict::NoHost(kind, host) => {
            format_smolstr!("호스트 {host}에 대한 {kind} 규칙이 없습니다")
        }
        Verdict::NoPath(kind, host, path) => {
            format_smolstr!("호스트 {host}의 {kind} 규칙 중 {path}에 맞는 것이 없습니다")
        }
        Verdict::NoService(rule, service) => {
            format_smolstr!("{rule}의 백엔드 서비스({service})가 없습니다")
        }
        Verdict::NobodyReady(rule, service) => {
            format_smolstr!("{rule}의 백엔드 서비스({service})에 준비된 파드가 없습니다")
        }
        Verdict::Faulty(rule, why) => format_smolstr!("{rule} 규칙을 적용할 수 없습니다: {why}"),
        Verdict::Told => "직접 응답했습니다".into(),
        Verdict::Starting => "방금 시작되어 캐시가 아직 동기화되지 않았습니다".into(),
    }
}

/// Returns the step content for a hop of a packet sent by `host`.
pub fn beat(host: &SmolStr, hop: &Hop) -> Beat {
    match hop {
        Hop::Found(name, ip) => Beat::Finds(name.as_str().into(), ip.to_smolstr()),
        Hop::Rule(rule) => Beat::Routes(host.clone(), vec![rule.as_str().into()]),
        Hop::Reached(pod, port) => Beat::Reaches(pod.as_str().into(), *port),
        Hop::Answered(who, code) => Beat::Replies(who.as_str().into(), *code),
        Hop::Failed(why) => Beat::Fails([english(why), korean(why)]),
    }
}

/// Returns why a call failed, in Korean.
// long: one message per kind of error.
fn korean(why: &Trouble) -> SmolStr {
    let subject = |word: &str| Josa::Subject.join(word);
    let topic = |word: &str| Josa::Topic.join(word);
    match why {
        Trouble::NoService(name, namespace) => {
            format_smolstr!("네임스페이스 {namespace}에 서비스 {} 없습니다", subject(name))
        }
        Trouble::Elsewhere(name, there, here) => format_smolstr!(
            "서비스 {name}의 네임스페이스는 {} 아니라 {there}입니다. 사용할 이름: {name}.{there}",
            subject(here)
        ),
        Trouble::Nameless(name) => {
            format_smolstr!("서비스 {name}에 클러스터 IP도, 준비된 파드도 없습니다")
        }
        Trouble::NoDns => "준비된 CoreDNS 파드가 없어 DNS 조회에 실패했습니다".into(),
        Trouble::NoDnsFor(refusal) => {
            format_smolstr!("DNS 조회에 실패했습니다. {}", policy(refusal, Lang::Ko))
        }
        Trouble::NoSelector(name) => {
            format_smolstr!("서비스 {name}에 셀렉터가 없고, 엔드포인트도 지정되지 않았습니다")
        }
        Trouble::NoPods(name, labels) => {
            let labels = labels.join(",");
            format_smolstr!("서비스 {name}의 셀렉터({labels})와 일치하는 파드가 없습니다")
        }
        Trouble::NotReady(name, pod) => {
            format_smolstr!("서비스 {name}의 파드 {} 아직 준비되지 않았습니다", subject(pod))
        }
        Trouble::NoneReady(name, pods) => {
            format_smolstr!("서비스 {name}의 파드 {pods}개 중 준비된 것이 없습니다")
        }
        Trouble::Lagging(node, name) => {
            format_smolstr!("{node}에 서비스 {name}의 엔드포인트가 아직 전달되지 않았습니다")
        }
        Trouble::NoPort(name, port, ports) => {
            let ports = ports.join(", ");
            format_smolstr!("서비스 {name}에 {port}번 포트가 없습니다. 있는 포트: {ports}")
        }
        Trouble::NoServiceAt(ip) => format_smolstr!("주소가 {ip}인 서비스가 없습니다"),
        Trouble::NoPodAt(ip) => format_smolstr!("주소가 {ip}인 파드가 없습니다"),
        Trouble::NoMachineAt(ip) => format_smolstr!("주소가 {ip}인 머신이 없습니다"),
        Trouble::Unannounced(name, ip) => format_smolstr!(
            "서비스 {name}의 주소 {ip}에 응답하는 노드가 없습니다. 로드 밸런서의 speaker가 \
             실행되어 주소 풀을 광고해야 합니다"
        ),
        Trouble::Closed(port, pod) => {
            format_smolstr!("{pod}에서 {port}번 포트를 리슨하는 프로세스가 없습니다")
        }
        Trouble::ClosedAt(port, ip) => {
            format_smolstr!("{ip}에서 {port}번 포트를 리슨하는 프로세스가 없습니다")
        }
        Trouble::NoEcho(ip) => {
            let ip = topic(&ip.to_string());
            format_smolstr!("{ip} 서비스 IP라서 ping에 응답하지 않습니다")
        }
        Trouble::Policy(refusal) => policy(refusal, Lang::Ko),
        Trouble::Inside(ip) => {
            let ip = topic(&ip.to_string());
            format_smolstr!("{ip} 클러스터 안에서만 접근할 수 있는 주소입니다")
        }
        Trouble::NoRoute(node) => {
            format_smolstr!("클라우드에 {node}의 파드로 가는 라우트가 없습니다")
        }
        Trouble::Silent(node) => format_smolstr!("{} 응답하지 않습니다", subject(node)),
    }
}

/// Returns why a call failed, in English.
fn english(why: &Trouble) -> SmolStr {
    match why {
        Trouble::Policy(refusal) => policy(refusal, Lang::En),
        Trouble::NoDnsFor(refusal) => {
            format_smolstr!("DNS lookup failed: {}", policy(refusal, Lang::En))
        }
        other => other.to_smolstr(),
    }
}

fn policy(refusal: &Refusal, lang: Lang) -> SmolStr {
    let names: Vec<&str> = refusal.policies.iter().map(|key| key.name()).collect();
    let (names, pod) = (names.join(", "), refusal.pod.name());
    let way = if refusal.way == Way::Into { "ingress" } else { "egress" };
    let why = match (lang, refusal.is_closed) {
        (Lang::En, true) => format!("all {way} is denied for {pod}"),
        (Lang::En, false) => format!("no {way} rule for {pod} allows it"),
        (Lang::Ko, true) => format!("{pod}의 {way} 트래픽은 모두 차단됩니다"),
        (Lang::Ko, false) => format!("{pod}의 {way} 허용 규칙과 일치하지 않습니다"),
    };
    match lang {
        Lang::En => format_smolstr!("NetworkPolicy {names} blocked the connection: {why}"),
        Lang::Ko => {
            let names = Josa::Subject.join(&names);
            format_smolstr!("네트워크 폴리시 {names} 연결을 차단했습니다. {why}")
        }
    }
}
