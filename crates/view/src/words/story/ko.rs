//! Korean sentences for events and explanations.

use smol_str::SmolStr;

use crate::story::{Actor, Answer, Deciding, Deed, Errand, Fault};
use crate::subject::{ObjectId, Place};
use crate::words::Lang;
use crate::words::josa::Josa;

use super::Line;

// long: one match arm per event.
pub(super) fn deed(deed: &Deed) -> Line {
    use Josa::{Object, Subject};
    let line = Line::default();
    let by =
        |actor: &Actor| Line::default().text(&format!("{} ", Subject.join(&Lang::Ko.actor(actor))));
    let object =
        |line: Line, id: &ObjectId| line.text(kind(&id.kind)).text(" ").link(id).josa(Object);
    match deed {
        Deed::Applied(file) => line.mono(file).josa(Object).text(" 적용했습니다"),
        Deed::Wrote(file) => line.mono(file).josa(Object).text(" 저장했습니다"),
        Deed::Ran(command) => line.mono(command).text(" 명령을 실행했습니다"),
        Deed::Fault(fault) => fault_line(fault),
        Deed::Created(actor, id, wanted) => {
            let line = object(by(actor), id).text(" 생성했습니다");
            match wanted {
                Some(wanted) => line.text(&format!("(레플리카 {wanted}개)")),
                None => line,
            }
        }
        Deed::Updated(actor, id) => object(by(actor), id).text(" 업데이트했습니다"),
        Deed::Deleted(actor, id) => object(by(actor), id).text(" 삭제했습니다"),
        Deed::Scaled(actor, id, from, to) => {
            by(actor).link(id).josa(Object).text(&format!(" {from}개에서 {to}개로 조정했습니다"))
        }
        Deed::Committed(index, term) => {
            line.text(&format!("etcd가 {index}번 항목(임기 {term})을 커밋했습니다"))
        }
        Deed::Scheduled(compared, node) => line
            .text(&format!("스케줄러가 노드 {compared}개를 비교해 "))
            .node(node)
            .josa(Object)
            .text(" 선택했습니다"),
        Deed::NotScheduled(message) => {
            line.text("스케줄러가 배치할 노드를 찾지 못했습니다. ").text(message)
        }
        Deed::Pulling(node, image) => {
            by(&Actor::Kubelet(node.clone())).mono(image).text(" 이미지를 받기 시작했습니다")
        }
        Deed::Started(node, container) => by(&Actor::Kubelet(node.clone()))
            .text("컨테이너 ")
            .mono(container)
            .josa(Object)
            .text(" 시작했습니다"),
        Deed::BecameReady(id) => line.link(id).josa(Subject).text(" 준비되었습니다"),
        Deed::Sent(from, to, label) => line.message(Lang::Ko, from, to, label).text(", 전송 중"),
        Deed::Arrived(from, to, label) => line.message(Lang::Ko, from, to, label),
        Deed::Lost(from, to, label) => line.message(Lang::Ko, from, to, label).text(", 유실됨"),
        Deed::Woke(Place::Part(host, _), errand @ Errand::WriteRules) => {
            line.node(host).text("의 kube-proxy가 ").text(Lang::Ko.errand(*errand))
        }
        // One process stands in for all kubelets of a bare cluster.
        Deed::Woke(_, Errand::SeeToNodes) => {
            line.text("kubelet들이 ").text(Lang::Ko.errand(Errand::SeeToNodes))
        }
        Deed::Woke(place, errand) => {
            line.place(place).josa(Subject).text(" ").text(Lang::Ko.errand(*errand))
        }
        Deed::AskedFirst(host, term) => line
            .node(host)
            .josa(Subject)
            .text(&format!(" 사전 투표(PreVote)를 시작했습니다(임기 {term} 유지)")),
        Deed::Campaigned(host, term) => {
            line.node(host).josa(Subject).text(&format!(" 임기 {term}의 투표를 요청했습니다"))
        }
        Deed::BecameLeader(host, term) => {
            line.node(host).josa(Subject).text(&format!(" 임기 {term}의 리더가 되었습니다"))
        }
        Deed::Follows(host, Some(leader), term) => line
            .node(host)
            .josa(Subject)
            .text(" ")
            .node(leader)
            .text(&format!("의 팔로워가 되었습니다(임기 {term})")),
        Deed::Follows(host, None, term) => line
            .node(host)
            .josa(Subject)
            .text(&format!(" 리더 없는 팔로워가 되었습니다(임기 {term})")),
        Deed::Broke(end, peer) => {
            line.place(end).text(" – ").place(peer).text(" 연결이 끊겼습니다")
        }
        Deed::Began(place) => line.place(place).josa(Subject).text(" 시작되었습니다"),
        Deed::Ended(place) => line.place(place).josa(Subject).text(" 중지되었습니다"),
        Deed::Powered(host, true) => line.node(host).text("의 전원이 켜졌습니다"),
        Deed::Powered(host, false) => line.node(host).text("의 전원이 꺼졌습니다"),
        Deed::Said(actor, text) => line.text(&format!("{}: ", Lang::Ko.actor(actor))).text(text),
    }
}

// long: one match arm per answer.
pub(super) fn answer(answer: &Answer) -> Line {
    let line = Line::default();
    match answer {
        Answer::Placed(node, of, why) => {
            let reason = match why {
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
        Answer::Unplaced(nodes) => line
            .strong("스케줄링할 수 없습니다.")
            .text(&format!(" 노드 {nodes}개 중 배치 가능한 노드가 없습니다.")),
        Answer::Lacking(resource, needs, node, free) => line
            .strong("스케줄링할 수 없습니다.")
            .text(&format!(" {} 요청량은 {needs}인데 ", super::resource_name(resource)))
            .node(node)
            .text(&format!("의 여유는 {free}뿐입니다.")),
        Answer::Named(node) => {
            line.text("nodeName에 지정된 ").strong(node).text("에 배치했습니다.")
        }
        Answer::Because(deed) => {
            Line([Line::default().text("생성 원인: ").0, self::deed(deed).0].concat()).text(".")
        }
        Answer::Progress(_, 0) => line.strong("필요한 파드가 없습니다."),
        Answer::Progress(1.., 1) => line.strong("파드 1개가 준비되었습니다."),
        Answer::Progress(ready, wanted) if ready >= wanted => {
            line.strong(&format!("파드 {wanted}개가 모두 준비되었습니다."))
        }
        Answer::Progress(ready, wanted) => line
            .text(&format!("파드 {wanted}개 중 "))
            .strong(&format!("{ready}개"))
            .text("가 준비되었고, 컨트롤러가 나머지를 처리하고 있습니다."),
        Answer::Leads(term, votes, members) => line
            .text(&format!("멤버 {members}개 중 {votes}개의 표를 얻어 임기 {term}의 "))
            .strong("리더")
            .text("가 되었습니다."),
        Answer::Follows(leader, term) => line
            .text(&format!("임기 {term}의 리더 "))
            .node(leader)
            .josa(Josa::Object)
            .text(" ")
            .strong("따릅니다")
            .text("."),
        Answer::HoldsLease(lease) => line
            .text("리스 ")
            .mono(lease)
            .josa(Josa::Object)
            .text(" 보유해 ")
            .strong("활성")
            .text(" 상태입니다."),
        Answer::WaitsForLease(holder) => line
            .mono(holder)
            .josa(Josa::Subject)
            .text(" 리스를 보유해 ")
            .strong("대기")
            .text(" 상태입니다."),
        Answer::Serving(pods) => line
            .strong(&Lang::Ko.pods_count(*pods as usize))
            .josa(Josa::Object)
            .text(" 실행하고 있습니다."),
        Answer::StoppedByYou => line.text("사용자가 중지해 ").strong("꺼진").text(" 상태입니다."),
    }
}

fn fault_line(fault: &Fault) -> Line {
    let line = Line::default();
    let host = |line: Line, host: &SmolStr| line.node(host).josa(Josa::Object);
    let link = |a: &SmolStr, b: &SmolStr| Line::default().node(a).text(" – ").node(b);
    match fault {
        Fault::StopHost(name) => host(line, name).text(" 중지했습니다"),
        Fault::StartHost(name) => host(line, name).text(" 시작했습니다"),
        Fault::RestartHost(name) => host(line, name).text(" 재시작했습니다"),
        Fault::StopPart(place) => line.place(place).josa(Josa::Object).text(" 중지했습니다"),
        Fault::StartPart(place) => line.place(place).josa(Josa::Object).text(" 시작했습니다"),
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
