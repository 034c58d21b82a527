//! What happened, in Korean.
//!
//! The two matches are long because a sentence stands beside the deed it is for; each arm is one
//! sentence and nothing else.

use smol_str::SmolStr;

use crate::story::{Actor, Answer, Deciding, Deed, Errand, Fault};
use crate::subject::ObjectId;
use crate::words::Lang;
use crate::words::josa::Josa;

use super::Line;

// long: a sentence stands beside the deed it is for, and nothing else.
pub(super) fn deed(deed: &Deed) -> Line {
    use Josa::{Object, Subject, Toward};
    let line = Line::default();
    let by =
        |actor: &Actor| Line::default().text(&format!("{} ", Subject.join(&Lang::Ko.actor(actor))));
    let object = |line: Line, id: &ObjectId| line.text(&id.kind).text(" ").link(id).josa(Object);
    match deed {
        Deed::Applied(file) => line.mono(file).josa(Object).text(" 적용했다"),
        Deed::Wrote(file) => line.mono(file).josa(Object).text(" 저장했다"),
        Deed::Ran(command) => line.mono(command).text(" 명령을 실행했다"),
        Deed::Fault(fault) => fault_line(fault),
        Deed::Created(actor, id, wanted) => {
            let line = object(by(actor), id).text(" 생성했다");
            match wanted {
                Some(wanted) => line.text(&format!("(레플리카 {wanted}개)")),
                None => line,
            }
        }
        Deed::Updated(actor, id) => object(by(actor), id).text(" 업데이트했다"),
        Deed::Deleted(actor, id) => object(by(actor), id).text(" 삭제했다"),
        Deed::Scaled(actor, id, from, to) => {
            by(actor).link(id).josa(Object).text(&format!(" {from}개에서 {to}개로 조정했다"))
        }
        Deed::Committed(index, term) => {
            line.text(&format!("etcd가 {index}번 항목(임기 {term})을 커밋했다"))
        }
        Deed::Scheduled(compared, node) => line
            .text(&format!("스케줄러가 노드 {compared}개를 비교해 "))
            .node(node)
            .josa(Object)
            .text(" 선택했다"),
        Deed::NotScheduled(message) => {
            line.text("스케줄러가 배치할 노드를 찾지 못했다. ").text(message)
        }
        Deed::Pulling(node, image) => {
            by(&Actor::Kubelet(node.clone())).mono(image).text(" 이미지를 내려받는다")
        }
        Deed::Started(node, container) => by(&Actor::Kubelet(node.clone()))
            .text("컨테이너 ")
            .mono(container)
            .josa(Object)
            .text(" 시작했다"),
        Deed::BecameReady(id) => line.link(id).josa(Subject).text(" 준비되었다"),
        Deed::Sent(from, to, label) => line
            .place(from)
            .josa(Subject)
            .text(" ")
            .place(to)
            .josa(Toward)
            .text(" ")
            .mono(label)
            .josa(Object)
            .text(" 보낸다"),
        Deed::Arrived(from, to, label) => line
            .place(from)
            .josa(Subject)
            .text(" 보낸 ")
            .mono(label)
            .josa(Subject)
            .text(" ")
            .place(to)
            .text("에 도착했다"),
        Deed::Lost(from, to, label) => line
            .place(from)
            .text("에서 ")
            .place(to)
            .josa(Toward)
            .text(" 가던 ")
            .mono(label)
            .josa(Subject)
            .text(" 유실되었다"),
        // One process stands for all kubelets of a bare cluster.
        Deed::Woke(_, Errand::SeeToNodes) => {
            line.text("kubelet들이 ").text(Lang::Ko.errand(Errand::SeeToNodes))
        }
        Deed::Woke(place, errand) => {
            line.place(place).josa(Subject).text(" ").text(Lang::Ko.errand(*errand))
        }
        Deed::AskedFirst(host, term) => line.node(host).josa(Subject).text(&format!(
            " 임기를 {} 유지한 채, 이길 수 있는지 먼저 확인한다",
            Toward.join(&term.to_string())
        )),
        Deed::Campaigned(host, term) => {
            line.node(host).josa(Subject).text(&format!(" 임기 {term}의 투표를 요청한다"))
        }
        Deed::BecameLeader(host, term) => {
            line.node(host).josa(Subject).text(&format!(" 임기 {term}의 리더가 되었다"))
        }
        Deed::Follows(host, Some(leader), term) => line
            .node(host)
            .josa(Subject)
            .text(&format!(" 임기 {term}의 리더 "))
            .node(leader)
            .josa(Object)
            .text(" 따른다"),
        Deed::Follows(host, None, term) => line
            .text(&format!("임기 {term}에 "))
            .node(host)
            .josa(Josa::Topic)
            .text(" 아직 따를 리더가 없다"),
        Deed::Broke(end, peer) => line.place(end).text(" – ").place(peer).text(" 연결이 끊겼다"),
        Deed::Began(place) => line.place(place).josa(Subject).text(" 시작되었다"),
        Deed::Ended(place) => line.place(place).josa(Subject).text(" 중지되었다"),
        Deed::Powered(host, true) => line.node(host).text("의 전원이 켜졌다"),
        Deed::Powered(host, false) => line.node(host).text("의 전원이 꺼졌다"),
        Deed::Said(actor, text) => line.text(&format!("{}: ", Lang::Ko.actor(actor))).text(text),
    }
}

pub(super) fn answer(answer: &Answer) -> Line {
    let line = Line::default();
    match answer {
        Answer::Placed(node, of, why) => {
            let reason = match why {
                Deciding::Emptiest => format!("배치 가능한 노드 {of}개 중 여유가 가장 많은 "),
                Deciding::Spread => format!("배치 가능한 노드 {of}개 중 같은 파드가 가장 적은 "),
                Deciding::Balance => {
                    format!("배치 가능한 노드 {of}개 중 cpu와 memory를 가장 고르게 쓰는 ")
                }
                Deciding::Image => format!("배치 가능한 노드 {of}개 중 이미지가 이미 있는 "),
                Deciding::OnlyOne => "배치 가능한 유일한 노드인 ".to_string(),
                Deciding::Drawn => format!("점수가 같은 노드 {of}개 중 무작위로 골라 "),
            };
            line.text(&reason).strong(node).text("에 배치했다.")
        }
        Answer::Unplaced(nodes) => line
            .strong("아직 배치되지 않았다.")
            .text(&format!(" 노드 {nodes}개 중 배치 가능한 노드가 없다.")),
        Answer::Lacking(resource, needs, node, free) => line
            .strong("아직 배치되지 않았다.")
            .text(&format!(" {resource} {} 필요하지만 ", Josa::Subject.join(needs)))
            .node(node)
            .text(&format!("의 여유는 {free}뿐이다.")),
        Answer::Named(node) => line.text("매니페스트에 지정된 ").strong(node).text("에 배치했다."),
        Answer::Because(deed) => {
            Line([Line::default().text("다음 일로 생성되었다. ").0, self::deed(deed).0].concat())
                .text(".")
        }
        Answer::Progress(_, 0) => line.strong("필요한 파드가 없다."),
        Answer::Progress(1.., 1) => line.strong("파드 1개가 준비되었다."),
        Answer::Progress(ready, wanted) if ready >= wanted => {
            line.strong(&format!("파드 {wanted}개가 모두 준비되었다."))
        }
        Answer::Progress(ready, wanted) => line
            .text(&format!("파드 {wanted}개 중 "))
            .strong(&format!("{ready}개"))
            .text("가 준비되었고, 컨트롤러가 나머지를 처리하고 있다."),
        Answer::Leads(term, votes, members) => line
            .text(&format!("멤버 {members}개 중 {votes}개의 표를 얻어 임기 {term}의 "))
            .strong("리더")
            .text("가 되었다."),
        Answer::Follows(leader, term) => line
            .text(&format!("임기 {term}의 리더 "))
            .node(leader)
            .josa(Josa::Object)
            .text(" ")
            .strong("따른다")
            .text("."),
        Answer::HoldsLease(lease) => line
            .text("리스 ")
            .mono(lease)
            .josa(Josa::Object)
            .text(" 보유해 ")
            .strong("활성")
            .text(" 상태다."),
        Answer::WaitsForLease(holder) => line
            .mono(holder)
            .josa(Josa::Subject)
            .text(" 리스를 보유해 ")
            .strong("대기")
            .text(" 상태다."),
        Answer::Serving(pods) => line
            .strong(&Lang::Ko.pods_count(*pods as usize))
            .josa(Josa::Object)
            .text(" 실행하고 있다."),
        Answer::StoppedByYou => line.text("사용자가 중지해 ").strong("꺼진").text(" 상태다."),
    }
}

fn fault_line(fault: &Fault) -> Line {
    let line = Line::default();
    let host = |line: Line, host: &SmolStr| line.node(host).josa(Josa::Object);
    let link = |a: &SmolStr, b: &SmolStr| Line::default().node(a).text(" – ").node(b);
    match fault {
        Fault::StopHost(name) => host(line, name).text(" 중지했다"),
        Fault::StartHost(name) => host(line, name).text(" 시작했다"),
        Fault::RestartHost(name) => host(line, name).text(" 재시작했다"),
        Fault::StopPart(place) => line.place(place).josa(Josa::Object).text(" 중지했다"),
        Fault::StartPart(place) => line.place(place).josa(Josa::Object).text(" 시작했다"),
        Fault::Isolate(name) => host(line, name).text(" 네트워크에서 격리했다"),
        Fault::CutLink(a, b) => link(a, b).text(" 링크를 끊었다"),
        Fault::HealLink(a, b) => link(a, b).text(" 링크를 다시 연결했다"),
        Fault::HealAll => line.text("모두 복구했다"),
    }
}

pub(super) fn controller(name: &str) -> &str {
    match name {
        "deployment" => "디플로이먼트",
        "replicaset" => "레플리카셋",
        "replicationcontroller" => "레플리케이션컨트롤러",
        "endpointslice" => "엔드포인트슬라이스",
        "node-lifecycle" => "노드 라이프사이클",
        "endpoints" => "엔드포인트",
        "taint-eviction" => "테인트 축출",
        "garbage-collector" | "generic-garbage-collector" => "가비지 수집",
        other => other,
    }
}
