//! The sentences for events.

use orrery_view::story::{
    ActivityEvent, Actor, Fault, Sentence, StateChange, TextSpan, WakeReason,
};
use orrery_view::subject::{Location, ObjectId, Part, Subject};

use super::{count, verbatim};
use crate::sentence::spans;
use crate::{Lang, Message, Texts, counted, raft, story};

crate::texts! {
    applied(file: &str) = "You applied `{file}`", "`{file}`{을} 적용했습니다";
    saved(file: &str) = "You saved `{file}`", "`{file}`{을} 저장했습니다";
    ran(line: &str) = "You ran `{line}`", "`{line}` 명령을 실행했습니다";
    you_stopped(name: &str) = "You stopped [{name}]", "[{name}]{을} 중지했습니다";
    you_started(name: &str) = "You started [{name}]", "[{name}]{을} 시작했습니다";
    you_restarted(host: &str) = "You restarted [{host}]", "[{host}]{을} 재시작했습니다";
    isolated(host: &str) = "You isolated [{host}]", "[{host}]{을} 네트워크에서 격리했습니다";
    cut(a: &str, b: &str) = "You cut the link [{a}] – [{b}]", "[{a}] – [{b}] 링크를 끊었습니다";
    healed(a: &str, b: &str) =
        "You reconnected the link [{a}] – [{b}]", "[{a}] – [{b}] 링크를 다시 연결했습니다";
    HEALED_ALL = "You cleared all faults", "모든 장애를 복구했습니다";

    wrote(actor: &str, verb: &str, kind: &str, name: &str, detail: &str) =
        "{actor} {verb} {kind} [{name}]{detail}", "{actor}{이} {kind} [{name}]{을} {verb}했습니다{detail}";
    marked(actor: &str, kind: &str, name: &str, state: &str) =
        "{actor} marked {kind} [{name}] {state}", "{actor}{이} {kind} [{name}]{을} {state}로 표시했습니다";
    scaled(actor: &str, kind: &str, name: &str, from: u32, to: u32) =
        "{actor} scaled {kind} [{name}] from {from} to {to}",
        "{actor}{이} {kind} [{name}]의 레플리카를 {from}개에서 {to}개로 조정했습니다";
    tainted(actor: &str, node: &str, taint: &str) = "{actor} tainted Node [{node}] with `{taint}`",
        "{actor}{이} 노드 [{node}]에 `{taint}` 테인트를 추가했습니다";
    untainted(actor: &str, node: &str, taint: &str) =
        "{actor} removed the taint `{taint}` from Node [{node}]",
        "{actor}{이} 노드 [{node}]에서 `{taint}` 테인트를 제거했습니다";

    scheduled(nodes: &str, node: &str) = "The scheduler compared {nodes} and chose [{node}]",
        "스케줄러가 노드 {nodes}개를 비교해 [{node}]{을} 선택했습니다";
    not_scheduled(reason: &str) =
        "The scheduler found no feasible node: {reason}", "스케줄러가 배치할 노드를 찾지 못했습니다. {reason}";
    pulling(actor: &str, image: &str) =
        "{actor} started pulling `{image}`", "{actor}{이} `{image}` 이미지를 받기 시작했습니다";
    started(actor: &str, name: &str) =
        "{actor} started container `{name}`", "{actor}{이} 컨테이너 `{name}`{을} 시작했습니다";
    became_ready(pod: &str) = "[{pod}] became ready", "[{pod}]{이} 준비되었습니다";

    committed(index: u64, term: u64) =
        "etcd committed entry {index} of term {term}", "etcd가 {index}번 항목(임기 {term})을 커밋했습니다";
    pre_voted(host: &str, term: u64) = "[{host}] started a PreVote in term {term}",
        "[{host}]{이} 사전 투표(PreVote)를 시작했습니다(임기 {term} 유지)";
    campaigned(host: &str, term: u64) =
        "[{host}] requested votes for term {term}", "[{host}]{이} 임기 {term}의 투표를 요청했습니다";
    leads(host: &str, term: u64) =
        "[{host}] became leader in term {term}", "[{host}]{이} 임기 {term}의 리더가 되었습니다";
    follows(host: &str, leader: &str, term: u64) = "[{host}] follows [{leader}] in term {term}",
        "[{host}]{이} [{leader}]의 팔로워가 되었습니다(임기 {term})";
    has_no_leader(host: &str, term: u64) =
        "[{host}] has no leader in term {term}", "[{host}]{이} 리더 없는 팔로워가 되었습니다(임기 {term})";

    woke(name: &str, does: &str) = "[{name}] {does}", "[{name}]{이} {does}";
    proxy_woke(host: &str, does: &str) =
        "kube-proxy on [{host}] {does}", "[{host}]의 kube-proxy가 {does}";
    kubelets_woke(does: &str) = "The kubelets {does}", "kubelet들이 {does}";
    broke(end: &str, peer: &str) =
        "[{end}] lost its connection to [{peer}]", "[{end}] – [{peer}] 연결이 끊겼습니다";
    began(name: &str) = "[{name}] started", "[{name}]{이} 시작되었습니다";
    ended(name: &str) = "[{name}] stopped", "[{name}]{이} 중지되었습니다";
    powered_on(host: &str) = "[{host}] powered on", "[{host}]의 전원이 켜졌습니다";
    powered_off(host: &str) = "[{host}] powered off", "[{host}]의 전원이 꺼졌습니다";
    said(actor: &str, text: &str) = "{actor}: {text}", "{actor}: {text}";
    in_stage(stage: &str, text: &str) = "*{stage}*: {text}", "*{stage}*: {text}";
    IN_FLIGHT = ", in flight", ", 전송 중";
    LOST = ", lost", ", 유실됨";
}

pub(super) fn sentence(event: &ActivityEvent, lang: Lang) -> Sentence {
    use ActivityEvent as E;
    let kubelet = |node: &str| story::actor(&Actor::Kubelet(node.into()), lang);
    let write = |actor: &Actor, verb: Texts, id: &ObjectId, detail: &str| {
        wrote(
            &story::actor(actor, lang),
            verb[lang],
            story::kind_name(&id.kind, lang),
            &id.name,
            detail,
        )
    };
    let message = match event {
        E::Applied(file) => applied(file),
        E::Wrote(file) => saved(file),
        E::Ran(line) => ran(line),
        E::Fault(fault) => of_fault(fault),
        E::Created(actor, id, replicas) => {
            let detail = replicas.map(|count| match lang {
                Lang::En => format!(" with {}", counted(count.into(), "replica")),
                Lang::Ko => format!("(레플리카 {count}개)"),
            });
            write(actor, ["created", "생성"], id, &detail.unwrap_or_default())
        }
        E::Updated(actor, id) => write(actor, ["updated", "업데이트"], id, ""),
        E::Deleted(actor, id) => write(actor, ["deleted", "삭제"], id, ""),
        E::Changed(actor, id, change) => of_change(&story::actor(actor, lang), id, change, lang),
        E::Scaled(actor, id, from, to) => scaled(
            &story::actor(actor, lang),
            story::kind_name(&id.kind, lang),
            &id.name,
            *from,
            *to,
        ),
        E::Committed(index, term) => committed(*index, *term),
        E::Scheduled(nodes, node) => scheduled(&count(*nodes, "node", lang), node),
        E::NotScheduled(reason) => not_scheduled(reason),
        E::Pulling(node, image) => pulling(&kubelet(node), image),
        E::Started(node, container) => started(&kubelet(node), container),
        E::BecameReady(id) => became_ready(&id.name),
        E::Sent(from, to, label) => return route(from, to, label, Some(IN_FLIGHT), lang),
        E::Arrived(from, to, label) => return route(from, to, label, None, lang),
        E::Lost(from, to, label) => return route(from, to, label, Some(LOST), lang),
        E::Woke(Location::Part(host, _), reason @ WakeReason::SyncProxyRules) => {
            return spans(&proxy_woke(host, super::timers::wake_reason(*reason)[lang]), lang, &[]);
        }
        // One process stands in for all kubelets of a bare cluster.
        E::Woke(_, reason @ WakeReason::SeeToNodes) => {
            kubelets_woke(super::timers::wake_reason(*reason)[lang])
        }
        E::Woke(location, reason) => {
            woke(&location.label(), super::timers::wake_reason(*reason)[lang])
        }
        E::AskedFirst(host, term) => pre_voted(host, *term),
        E::Campaigned(host, term) => campaigned(host, *term),
        E::BecameLeader(host, term) => leads(host, *term),
        E::Follows(host, Some(leader), term) => follows(host, leader, *term),
        E::Follows(host, None, term) => has_no_leader(host, *term),
        E::Broke(end, peer) => broke(&end.label(), &peer.label()),
        E::Began(location) => began(&location.label()),
        E::Ended(location) => ended(&location.label()),
        E::Powered(host, true) => powered_on(host),
        E::Powered(host, false) => powered_off(host),
        E::Did(text) | E::Explained(None, text) => return verbatim(&text[lang]),
        E::Explained(Some(stage), text) => in_stage(raft::write_stage(*stage)[lang], &text[lang]),
        E::Said(actor, text) => said(&story::actor(actor, lang), text),
    };
    spans(&message, lang, &subjects(event))
}

/// Returns the objects and components that an event's sentence links to.
fn subjects(event: &ActivityEvent) -> Vec<Subject> {
    use ActivityEvent as E;
    match event {
        E::Created(_, id, _)
        | E::Updated(_, id)
        | E::Deleted(_, id)
        | E::Changed(_, id, _)
        | E::Scaled(_, id, ..)
        | E::BecameReady(id) => vec![id.clone().into()],
        E::Fault(Fault::StopPart(at) | Fault::StartPart(at))
        | E::Woke(at, _)
        | E::Began(at)
        | E::Ended(at) => vec![at.clone().into()],
        E::Broke(end, peer) => vec![end.clone().into(), peer.clone().into()],
        _ => Vec::new(),
    }
}

fn of_change(actor: &str, id: &ObjectId, change: &StateChange, lang: Lang) -> Message {
    let kind = story::kind_name(&id.kind, lang);
    let did = |verb: Texts| wrote(actor, verb[lang], kind, &id.name, "");
    let mark = |state: &str| marked(actor, kind, &id.name, state);
    match change {
        StateChange::NotReady if id.kind == "Node" => mark("NotReady"),
        StateChange::NotReady => mark(["as not ready", "준비되지 않은 상태"][lang]),
        StateChange::Tainted(taint) => tainted(actor, &id.name, taint),
        StateChange::Untainted(taint) => untainted(actor, &id.name, taint),
        StateChange::Cordoned => did(["cordoned", "cordon"]),
        StateChange::Uncordoned => did(["uncordoned", "uncordon"]),
        StateChange::Evicted => did(["evicted", "축출"]),
        StateChange::Terminating => did(["requested the deletion of", "삭제하도록 요청"]),
    }
}

fn of_fault(fault: &Fault) -> Message {
    match fault {
        Fault::StopHost(host) => you_stopped(host),
        Fault::StartHost(host) => you_started(host),
        Fault::RestartHost(host) => you_restarted(host),
        Fault::StopPart(location) => you_stopped(&location.label()),
        Fault::StartPart(location) => you_started(&location.label()),
        Fault::Isolate(host) => isolated(host),
        Fault::CutLink(a, b) => cut(a, b),
        Fault::HealLink(a, b) => healed(a, b),
        Fault::HealAll => HEALED_ALL.into(),
    }
}

/// Returns `from → to: message`, spelling out the short labels of Raft messages.
fn route(from: &Location, to: &Location, label: &str, fate: Option<Texts>, lang: Lang) -> Sentence {
    let text = |text: &str| TextSpan::Text(text.into());
    let is_etcd = |location: &Location| matches!(location, Location::Part(_, Part::Etcd));
    // The terminal's only client of etcd is etcdctl.
    let end = |location: &Location| match location {
        Location::Terminal if is_etcd(from) || is_etcd(to) => TextSpan::Mono("etcdctl".into()),
        _ => TextSpan::Link(location.label().into(), location.clone().into()),
    };
    let spelled_out =
        story::spell_out_raft_label(label, lang).filter(|_| is_etcd(from) && is_etcd(to));
    let label = spelled_out.map_or_else(|| TextSpan::Mono(label.into()), |it| text(&it));
    let mut spans = vec![end(from), text(" → "), end(to), text(": "), label];
    spans.extend(fate.map(|it| text(it[lang])));
    spans
}
