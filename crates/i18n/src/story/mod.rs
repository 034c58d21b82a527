//! Localized sentences for events and for the explanations on the "Why" tab.

#![allow(unreachable_pub, reason = "`texts!` makes every message public")]

mod events;
mod explanations;
mod names;
mod steps;
mod timers;

use orrery_view::story::{ActivityEvent, Actor, Explanation, Sentence, TextSpan};

use super::{Lang, counted};

fn verbatim(text: &str) -> Sentence {
    Vec::from_iter((!text.is_empty()).then(|| TextSpan::Text(text.into())))
}

/// Returns a number, in English with its noun. A Korean template has the noun itself.
fn count(number: u32, noun: &str, lang: Lang) -> String {
    if lang == Lang::En { counted(number.into(), noun) } else { number.to_string() }
}

#[doc(hidden)]
impl Lang {
    /// Spells out the short label of a Raft message; `None` for any other label.
    pub fn spell_out_raft_label(self, label: &str) -> Option<String> {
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
        Some(texts[self].replace('$', number))
    }

    /// Returns the sentence that describes an event.
    pub fn event(self, event: &ActivityEvent) -> Sentence {
        events::sentence(event, self)
    }

    /// Returns the sentence of an explanation.
    pub fn explanation(self, explanation: &Explanation) -> Sentence {
        explanations::sentence(explanation, self)
    }

    /// Returns the name of a kind as it is written in prose.
    pub fn kind_name(self, kind: &str) -> &str {
        if self == Self::Ko { names::korean_kind(kind) } else { kind }
    }

    /// Returns an actor's name, as the subject of a sentence.
    pub fn actor(self, actor: &Actor) -> String {
        let en = self == Self::En;
        match actor {
            Actor::Person if en => "You".to_string(),
            Actor::Person => "사용자".to_string(),
            Actor::Etcd(host) if en => format!("etcd on {host}"),
            Actor::Etcd(host) => format!("{host}의 etcd"),
            Actor::Apiserver(host) if en => format!("The API server on {host}"),
            Actor::Apiserver(host) => format!("{host}의 API 서버"),
            Actor::Scheduler if en => "The scheduler".to_string(),
            Actor::Scheduler => "스케줄러".to_string(),
            Actor::Controller(name) if en => {
                format!("The {} controller", names::controller(name, self))
            }
            Actor::Controller(name) => format!("{} 컨트롤러", names::controller(name, self)),
            Actor::Kubelet(node) if node.is_empty() => self.stand_in_kubelet().into(),
            Actor::Kubelet(node) if en => format!("The kubelet on {node}"),
            Actor::Kubelet(node) => format!("{node}의 kubelet"),
            Actor::Balancer if en => "The load balancer".to_string(),
            Actor::Balancer => "로드 밸런서".to_string(),
            Actor::Client(name) => name.to_string(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::story::{Deciding, Fault, WakeReason, plain};
    use orrery_view::subject::{Location, ObjectId, Part};

    fn check(event: &ActivityEvent, en: &str, ko: &str) {
        assert_eq!(plain(&Lang::En.event(event)), en);
        assert_eq!(plain(&Lang::Ko.event(event)), ko);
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
            Lang::En.event(&ActivityEvent::Ran(line.into()))[1],
            TextSpan::Mono(line.into())
        );
        let pod = ObjectId::pod("shop", "web");
        let sentence = Lang::Ko.event(&ActivityEvent::Deleted(Actor::Person, pod.clone()));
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
            assert_eq!(plain(&Lang::En.explanation(explanation)), en);
            assert_eq!(plain(&Lang::Ko.explanation(explanation)), ko);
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
