//! Localized sentences for events and for the explanations on the "Why" tab.

#![allow(unreachable_pub, reason = "`texts!` makes every message public")]

mod events;
mod explanations;
mod names;
mod steps;
mod timers;

pub use orrery_lang::kind_name;
use orrery_view::story::{ActivityEvent, Actor, Explanation, Sentence, TextSpan};

use super::{Lang, counted};

pub use steps::{step, step_note, step_short};

fn verbatim(text: &str) -> Sentence {
    Vec::from_iter((!text.is_empty()).then(|| TextSpan::Text(text.into())))
}

/// Returns a number, in English with its noun. A Korean template has the noun itself.
fn count(number: u32, noun: &str, lang: Lang) -> String {
    if lang == Lang::En { counted(number.into(), noun) } else { number.to_string() }
}

crate::texts! {
    PERSON = "You", "사용자";
    etcd_on(host: &str) = "etcd on {host}", "{host}의 etcd";
    apiserver_on(host: &str) = "The API server on {host}", "{host}의 API 서버";
    SCHEDULER = "The scheduler", "스케줄러";
    controller(name: &str) = "The {name} controller", "{name} 컨트롤러";
    kubelet_on(node: &str) = "The kubelet on {node}", "{node}의 kubelet";
    BALANCER = "The load balancer", "로드 밸런서";
}

/// Spells out the short label of a Raft message; `None` for any other label.
pub fn spell_out_raft_label(label: &str, lang: Lang) -> Option<String> {
    let (name, number) = label.split_once(' ').unwrap_or((label, ""));
    let texts = match (name, number) {
        ("heartbeat", "") => ["heartbeat", "하트비트"],
        ("heartbeat", _) => ["heartbeat response", "하트비트 응답"],
        ("pre-vote?", _) => ["PreVote request (term $)", "PreVote 요청 (임기 $)"],
        ("vote?", _) => ["vote request (term $)", "투표 요청 (임기 $)"],
        ("pre-yes", _) => ["PreVote granted (term $)", "PreVote 찬성 (임기 $)"],
        ("pre-no", _) => ["PreVote rejected (term $)", "PreVote 반대 (임기 $)"],
        ("yes", _) => ["vote granted (term $)", "찬성 (임기 $)"],
        ("no", _) => ["vote rejected (term $)", "반대 (임기 $)"],
        ("append", _) => ["append (index $)", "복제 요청 (인덱스 $)"],
        ("commit", _) => ["append (no entries)", "복제 요청 (항목 없음)"],
        ("propose", _) => ["proposal for the leader", "리더에게 제안 전달"],
        ("snapshot", _) => ["snapshot", "스냅샷"],
        ("ok", _) => ["append accepted (index $)", "복제 성공 응답 (인덱스 $)"],
        ("term", _) => ["notice of the newer term $", "더 높은 임기 알림 (임기 $)"],
        ("reject", _) => ["append rejected (index $)", "복제 거절 응답 (인덱스 $)"],
        ("read", "index?") => ["ReadIndex request", "ReadIndex 요청"],
        ("read", _) => ["ReadIndex response (index $)", "ReadIndex 응답 (인덱스 $)"],
        _ => return None,
    };
    Some(texts[lang].replace('$', number))
}

/// Returns the sentence that describes an event.
pub fn event(event: &ActivityEvent, lang: Lang) -> Sentence {
    events::sentence(event, lang)
}

/// Returns the sentence of an explanation.
pub fn explanation(explanation: &Explanation, lang: Lang) -> Sentence {
    explanations::sentence(explanation, lang)
}

/// Returns an actor's name, as the subject of a sentence.
pub fn actor(actor: &Actor, lang: Lang) -> String {
    let name = match actor {
        Actor::Person => PERSON.into(),
        Actor::Etcd(host) => etcd_on(host),
        Actor::Apiserver(host) => apiserver_on(host),
        Actor::Scheduler => SCHEDULER.into(),
        Actor::Controller(name) => controller(names::controller(name, lang)),
        Actor::Kubelet(node) if node.is_empty() => crate::overview::STAND_IN_KUBELET.into(),
        Actor::Kubelet(node) => kubelet_on(node),
        Actor::Balancer => BALANCER.into(),
        Actor::Client(name) => return name.to_string(),
    };
    name.plain(lang)
}

/// Returns what a controller is called, without the word for a controller.
#[doc(hidden)]
pub fn controller_name(name: &str, lang: Lang) -> &str {
    names::controller(name, lang)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::story::{Deciding, Fault, WakeReason, plain};
    use orrery_view::subject::{Location, ObjectId, Part};

    fn check(event: &ActivityEvent, en: &str, ko: &str) {
        assert_eq!(plain(&super::event(event, Lang::En)), en);
        assert_eq!(plain(&super::event(event, Lang::Ko)), ko);
    }

    #[test]
    fn events_are_rendered_in_both_languages() {
        let set = ObjectId::new("ReplicaSet", "default", "web-6d4b");
        check(
            &ActivityEvent::Applied("web.yaml".into()),
            "You applied web.yaml",
            "web.yaml을 적용했습니다",
        );
        check(
            &ActivityEvent::Created(Actor::Controller("deployment".into()), set.clone(), Some(6)),
            "The Deployment controller created ReplicaSet web-6d4b with 6 replicas",
            "디플로이먼트 컨트롤러가 레플리카셋 web-6d4b를 생성했습니다(레플리카 6개)",
        );
        check(
            &ActivityEvent::Scaled(Actor::Person, set, 3, 5),
            "You scaled ReplicaSet web-6d4b from 3 to 5",
            "사용자가 레플리카셋 web-6d4b의 레플리카를 3개에서 5개로 조정했습니다",
        );
        check(
            &ActivityEvent::Scheduled(3, "node-3".into()),
            "The scheduler compared 3 nodes and chose node-3",
            "스케줄러가 노드 3개를 비교해 node-3을 선택했습니다",
        );
        check(
            &ActivityEvent::Sent(
                Location::part("master-2", Part::Etcd),
                Location::part("master-1", Part::Etcd),
                "MsgHeartbeat".into(),
            ),
            "master-2/etcd → master-1/etcd: MsgHeartbeat, in flight",
            "master-2/etcd → master-1/etcd: MsgHeartbeat, 전송 중",
        );
        let member = Location::part("master-1", Part::Etcd);
        check(
            &ActivityEvent::Woke(member, WakeReason::Persist),
            "master-1/etcd finished writing to disk",
            "master-1/etcd가 디스크 쓰기를 마쳤습니다",
        );
        check(
            &ActivityEvent::AskedFirst("master-3".into(), 1),
            "master-3 started a PreVote in term 1",
            "master-3이 사전 투표(PreVote)를 시작했습니다(임기 1 유지)",
        );
        check(
            &ActivityEvent::Fault(Fault::StopHost("node-1".into())),
            "You stopped node-1",
            "node-1을 중지했습니다",
        );
    }

    #[test]
    fn names_are_links_and_arguments_are_never_markup() {
        let line = "echo `date` *[a]* {line}";
        assert_eq!(
            super::event(&ActivityEvent::Ran(line.into()), Lang::En)[1],
            TextSpan::Mono(line.into())
        );
        let pod = ObjectId::pod("shop", "web");
        let sentence = super::event(&ActivityEvent::Deleted(Actor::Person, pod.clone()), Lang::Ko);
        assert_eq!(sentence[1], TextSpan::Link("web".into(), pod.into()));
    }

    #[test]
    fn only_raft_labels_are_spelled_out() {
        let arrived = |part, label: &str| {
            ActivityEvent::Arrived(
                Location::part("m1", part),
                Location::part("m3", Part::Etcd),
                label.into(),
            )
        };
        check(
            &arrived(Part::Etcd, "pre-vote? 3"),
            "m1/etcd → m3/etcd: PreVote request (term 3)",
            "m1/etcd → m3/etcd: PreVote 요청 (임기 3)",
        );
        let read = "m1/apiserver → m3/etcd: read web";
        check(&arrived(Part::Apiserver, "read web"), read, read);
    }

    #[test]
    fn explanations_name_the_reason() {
        let check = |explanation: &Explanation, en: &str, ko: &str| {
            assert_eq!(plain(&super::explanation(explanation, Lang::En)), en);
            assert_eq!(plain(&super::explanation(explanation, Lang::Ko)), ko);
        };
        check(
            &Explanation::Placed("node-3".into(), 3, Deciding::Emptiest),
            "Scheduled on node-3: of 3 feasible nodes, it had the most free resources.",
            "배치 가능한 노드 3개 중 여유가 가장 많은 node-3에 배치했습니다.",
        );
        check(
            &Explanation::Lacking("cpu".into(), "3".into(), "node-1".into(), "1.2".into()),
            "Unschedulable: it requests 3 CPU, but node-1 has only 1.2 free.",
            "스케줄링할 수 없습니다. CPU 요청량은 3인데 node-1의 여유는 1.2뿐입니다.",
        );
        check(
            &Explanation::Progress(5, 6),
            "5 of 6 pods are ready; controllers are working on the rest.",
            "파드 6개 중 5개가 준비되었고, 컨트롤러가 나머지를 처리하고 있습니다.",
        );
        check(&Explanation::Progress(1, 1), "Its pod is ready.", "파드 1개가 준비되었습니다.");
        check(&Explanation::Progress(0, 0), "It needs no pods.", "필요한 파드가 없습니다.");
        check(
            &Explanation::Follows("master-2".into(), 3),
            "It follows master-2, the leader of term 3.",
            "임기 3의 리더 master-2를 따릅니다.",
        );
    }
}
