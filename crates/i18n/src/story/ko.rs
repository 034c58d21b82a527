//! Korean sentences for events and explanations.

use smol_str::SmolStr;

use crate::Lang;
use crate::josa::Josa;
use orrery_view::story::{
    ActivityEvent, Actor, Deciding, Explanation, Fault, StateChange, WakeReason,
};
use orrery_view::subject::{Location, ObjectId};

use super::SentenceBuilder;

// long: one match arm per event.
pub(super) fn event(event: &ActivityEvent) -> SentenceBuilder {
    use Josa::{Object, Subject};
    let line = SentenceBuilder::default();
    let by = |actor: &Actor| {
        SentenceBuilder::default().text(&format!("{} ", Subject.join(&Lang::Ko.actor(actor))))
    };
    let object = |line: SentenceBuilder, id: &ObjectId| {
        line.text(kind(&id.kind)).text(" ").link(id).josa(Object)
    };
    match event {
        ActivityEvent::Applied(file) => line.mono(file).josa(Object).text(" 적용했습니다"),
        ActivityEvent::Wrote(file) => line.mono(file).josa(Object).text(" 저장했습니다"),
        ActivityEvent::Ran(command) => line.mono(command).text(" 명령을 실행했습니다"),
        ActivityEvent::Fault(fault) => fault_line(fault),
        ActivityEvent::Created(actor, id, desired) => {
            let line = object(by(actor), id).text(" 생성했습니다");
            match desired {
                Some(desired) => line.text(&format!("(레플리카 {desired}개)")),
                None => line,
            }
        }
        ActivityEvent::Updated(actor, id) => object(by(actor), id).text(" 업데이트했습니다"),
        ActivityEvent::Changed(actor, id, change) => {
            let did = |verb: &str| object(by(actor), id).text(verb);
            let node = || by(actor).text("노드 ").link(id);
            match change {
                StateChange::NotReady if id.kind == "Node" => did(" NotReady로 표시했습니다"),
                StateChange::NotReady => did(" 준비되지 않은 상태로 표시했습니다"),
                StateChange::Tainted(it) => {
                    node().text("에 ").mono(it).text(" 테인트를 추가했습니다")
                }
                StateChange::Untainted(it) => {
                    node().text("에서 ").mono(it).text(" 테인트를 제거했습니다")
                }
                StateChange::Cordoned => did(" cordon했습니다"),
                StateChange::Uncordoned => did(" uncordon했습니다"),
                StateChange::Evicted => did(" 축출했습니다"),
                StateChange::Terminating => did(" 삭제하도록 요청했습니다"),
            }
        }
        ActivityEvent::Deleted(actor, id) => object(by(actor), id).text(" 삭제했습니다"),
        ActivityEvent::Scaled(actor, id, from, to) => by(actor)
            .text(kind(&id.kind))
            .text(" ")
            .link(id)
            .text(&format!("의 레플리카를 {from}개에서 {to}개로 조정했습니다")),
        ActivityEvent::Committed(index, term) => {
            line.text(&format!("etcd가 {index}번 항목(임기 {term})을 커밋했습니다"))
        }
        ActivityEvent::Scheduled(compared, node) => line
            .text(&format!("스케줄러가 노드 {compared}개를 비교해 "))
            .node(node)
            .josa(Object)
            .text(" 선택했습니다"),
        ActivityEvent::NotScheduled(message) => {
            line.text("스케줄러가 배치할 노드를 찾지 못했습니다. ").text(message)
        }
        ActivityEvent::Pulling(node, image) => {
            by(&Actor::Kubelet(node.clone())).mono(image).text(" 이미지를 받기 시작했습니다")
        }
        ActivityEvent::Started(node, container) => by(&Actor::Kubelet(node.clone()))
            .text("컨테이너 ")
            .mono(container)
            .josa(Object)
            .text(" 시작했습니다"),
        ActivityEvent::BecameReady(id) => line.link(id).josa(Subject).text(" 준비되었습니다"),
        ActivityEvent::Sent(from, to, label) => {
            line.message(Lang::Ko, from, to, label).text(", 전송 중")
        }
        ActivityEvent::Arrived(from, to, label) => line.message(Lang::Ko, from, to, label),
        ActivityEvent::Lost(from, to, label) => {
            line.message(Lang::Ko, from, to, label).text(", 유실됨")
        }
        ActivityEvent::Woke(Location::Part(host, _), reason @ WakeReason::SyncProxyRules) => {
            line.node(host).text("의 kube-proxy가 ").text(Lang::Ko.wake_reason(*reason))
        }
        // One process stands in for all kubelets of a bare cluster.
        ActivityEvent::Woke(_, WakeReason::SeeToNodes) => {
            line.text("kubelet들이 ").text(Lang::Ko.wake_reason(WakeReason::SeeToNodes))
        }
        ActivityEvent::Woke(location, reason) => {
            line.location(location).josa(Subject).text(" ").text(Lang::Ko.wake_reason(*reason))
        }
        ActivityEvent::AskedFirst(host, term) => line
            .node(host)
            .josa(Subject)
            .text(&format!(" 사전 투표(PreVote)를 시작했습니다(임기 {term} 유지)")),
        ActivityEvent::Campaigned(host, term) => {
            line.node(host).josa(Subject).text(&format!(" 임기 {term}의 투표를 요청했습니다"))
        }
        ActivityEvent::BecameLeader(host, term) => {
            line.node(host).josa(Subject).text(&format!(" 임기 {term}의 리더가 되었습니다"))
        }
        ActivityEvent::Follows(host, Some(leader), term) => line
            .node(host)
            .josa(Subject)
            .text(" ")
            .node(leader)
            .text(&format!("의 팔로워가 되었습니다(임기 {term})")),
        ActivityEvent::Follows(host, None, term) => line
            .node(host)
            .josa(Subject)
            .text(&format!(" 리더 없는 팔로워가 되었습니다(임기 {term})")),
        ActivityEvent::Broke(end, peer) => {
            line.location(end).text(" – ").location(peer).text(" 연결이 끊겼습니다")
        }
        ActivityEvent::Began(location) => {
            line.location(location).josa(Subject).text(" 시작되었습니다")
        }
        ActivityEvent::Ended(location) => {
            line.location(location).josa(Subject).text(" 중지되었습니다")
        }
        ActivityEvent::Powered(host, true) => line.node(host).text("의 전원이 켜졌습니다"),
        ActivityEvent::Powered(host, false) => line.node(host).text("의 전원이 꺼졌습니다"),
        ActivityEvent::Did([_, text]) => line.text(text),
        ActivityEvent::Explained(stage, [_, text]) => line.explained(Lang::Ko, *stage, text),
        ActivityEvent::Said(actor, text) => {
            line.text(&format!("{}: ", Lang::Ko.actor(actor))).text(text)
        }
    }
}

// long: one match arm per answer.
pub(super) fn explanation(explanation: &Explanation) -> SentenceBuilder {
    let line = SentenceBuilder::default();
    match explanation {
        Explanation::Placed(node, of, factor) => {
            let reason = match factor {
                Deciding::Emptiest => format!("배치 가능한 노드 {of}개 중 여유가 가장 많은 "),
                Deciding::Spread => {
                    format!("배치 가능한 노드 {of}개 중 같은 워크로드의 파드가 가장 적은 ")
                }
                Deciding::Balance => {
                    format!("배치 가능한 노드 {of}개 중 CPU와 메모리 요청량이 가장 균형 잡힌 ")
                }
                Deciding::Image => format!("배치 가능한 노드 {of}개 중 이미지가 이미 있는 "),
                Deciding::OnlyOne => "배치 가능한 유일한 노드인 ".to_string(),
                Deciding::Drawn => {
                    format!("배치 가능한 노드 {of}개 중 최고 점수 동점으로 무작위 선택된 ")
                }
            };
            line.text(&reason).strong(node).text("에 배치했습니다.")
        }
        Explanation::Unplaced(nodes) => line
            .strong("스케줄링할 수 없습니다.")
            .text(&format!(" 노드 {nodes}개 중 배치 가능한 노드가 없습니다.")),
        Explanation::Lacking(resource, needs, node, free) => line
            .strong("스케줄링할 수 없습니다.")
            .text(&format!(" {} 요청량은 {needs}인데 ", super::resource_name(resource)))
            .node(node)
            .text(&format!("의 여유는 {free}뿐입니다.")),
        Explanation::Named(node) => {
            line.text("nodeName에 지정된 ").strong(node).text("에 배치했습니다.")
        }
        Explanation::Because(event) => SentenceBuilder(
            [SentenceBuilder::default().text("생성 원인: ").0, self::event(event).0].concat(),
        )
        .text("."),
        Explanation::Progress(_, 0) => line.strong("필요한 파드가 없습니다."),
        Explanation::Progress(1.., 1) => line.strong("파드 1개가 준비되었습니다."),
        Explanation::Progress(ready, desired) if ready >= desired => {
            line.strong(&format!("파드 {desired}개가 모두 준비되었습니다."))
        }
        Explanation::Progress(ready, desired) => line
            .text(&format!("파드 {desired}개 중 "))
            .strong(&format!("{ready}개"))
            .text("가 준비되었고, 컨트롤러가 나머지를 처리하고 있습니다."),
        Explanation::RollingOut(updated, desired, ready) => line
            .strong("롤아웃이 끝나지 않았습니다")
            .text(&format!(". 새 파드는 {desired}개 중 {updated}개이고, 준비된 파드는 이전 파드를 포함해 {ready}개입니다.")),
        Explanation::Leads(term, quorum, members) => line
            .text(&format!("임기 {term}의 "))
            .strong("리더")
            .text(&format!("입니다. 선출과 커밋에는 멤버 {members}개 중 {quorum}개가 필요합니다.")),
        Explanation::Follows(leader, term) => line
            .text(&format!("임기 {term}의 리더 "))
            .node(leader)
            .josa(Josa::Object)
            .text(" ")
            .strong("따릅니다")
            .text("."),
        Explanation::HoldsLease(lease) => line
            .text("리스 ")
            .mono(lease)
            .josa(Josa::Object)
            .text(" 보유해 ")
            .strong("활성")
            .text(" 상태입니다."),
        Explanation::WaitsForLease(holder) => line
            .mono(holder)
            .josa(Josa::Subject)
            .text(" 리스를 보유해 ")
            .strong("대기")
            .text(" 상태입니다."),
        Explanation::Serving(pods) => line
            .strong(&Lang::Ko.pods_count(*pods as usize))
            .josa(Josa::Object)
            .text(" 실행하고 있습니다."),
        Explanation::ServingWithSystem(own, system) => line
            .strong(&format!("사용자 파드 {own}개"))
            .text(&format!("와 시스템 파드 {system}개가 있습니다.")),
        Explanation::StoppedByYou => {
            line.text("사용자가 중지해 ").strong("꺼진").text(" 상태입니다.")
        }
    }
}

fn fault_line(fault: &Fault) -> SentenceBuilder {
    let line = SentenceBuilder::default();
    let host = |line: SentenceBuilder, host: &SmolStr| line.node(host).josa(Josa::Object);
    let link = |a: &SmolStr, b: &SmolStr| SentenceBuilder::default().node(a).text(" – ").node(b);
    match fault {
        Fault::StopHost(name) => host(line, name).text(" 중지했습니다"),
        Fault::StartHost(name) => host(line, name).text(" 시작했습니다"),
        Fault::RestartHost(name) => host(line, name).text(" 재시작했습니다"),
        Fault::StopPart(location) => {
            line.location(location).josa(Josa::Object).text(" 중지했습니다")
        }
        Fault::StartPart(location) => {
            line.location(location).josa(Josa::Object).text(" 시작했습니다")
        }
        Fault::Isolate(name) => host(line, name).text(" 네트워크에서 격리했습니다"),
        Fault::CutLink(a, b) => link(a, b).text(" 링크를 끊었습니다"),
        Fault::HealLink(a, b) => link(a, b).text(" 링크를 다시 연결했습니다"),
        Fault::HealAll => line.text("모든 장애를 복구했습니다"),
    }
}

pub(super) fn controller(name: &str) -> &str {
    match name {
        "node-lifecycle" => "노드 라이프사이클",
        "taint-eviction" => "테인트 축출",
        "garbage-collector" | "generic-garbage-collector" => "가비지 수집",
        other => kind(other),
    }
}

/// Returns the Korean name of a kind, given in any case. Less common kinds stay in English.
pub(super) fn kind(name: &str) -> &str {
    match name.to_ascii_lowercase().as_str() {
        "pod" => "파드",
        "node" => "노드",
        "namespace" => "네임스페이스",
        "deployment" => "디플로이먼트",
        "replicaset" => "레플리카셋",
        "replicationcontroller" => "레플리케이션컨트롤러",
        "statefulset" => "스테이트풀셋",
        "daemonset" => "데몬셋",
        "job" => "잡",
        "cronjob" => "크론잡",
        "gateway" => "게이트웨이",
        "service" => "서비스",
        "endpoints" => "엔드포인트",
        "endpointslice" => "엔드포인트슬라이스",
        "ingress" => "인그레스",
        "networkpolicy" => "네트워크 폴리시",
        "configmap" => "컨피그맵",
        "secret" => "시크릿",
        "resourcequota" => "리소스쿼터",
        "storageclass" => "스토리지클래스",
        "persistentvolume" => "퍼시스턴트볼륨",
        "persistentvolumeclaim" => "PVC",
        "lease" => "리스",
        "event" => "이벤트",
        _ => name,
    }
}
