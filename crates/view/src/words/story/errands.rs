//! What components wake up for: what follows the name of the component in a sentence.

use crate::story::Errand;
use crate::words::Lang;

impl Lang {
    /// What a component does that woke up for `errand`.
    // long: one phrase in two languages an errand.
    pub(super) const fn errand(self, errand: Errand) -> &'static str {
        let both = match errand {
            Errand::Tick => ["counts a tick of its Raft clock", "Raft 시계를 1틱 진행한다"],
            Errand::Persist => ["finished writing to its disk", "디스크 쓰기를 마쳤다"],
            Errand::Apply => ["applied what was committed", "커밋된 항목을 적용했다"],
            Errand::TakeLeave => [
                "has told the others all it had to, and stops",
                "다른 멤버에게 알릴 내용을 모두 알리고 종료한다",
            ],
            Errand::ReachStore => ["tries again to reach etcd", "etcd에 다시 연결한다"],
            Errand::Retry => ["tries a request again", "요청을 다시 시도한다"],
            Errand::GiveUpRevision => [
                "stops waiting for a revision that did not come",
                "도착하지 않은 리비전의 대기를 끝낸다",
            ],
            Errand::TurnAway => [
                "refuses a request that has waited too long in the queue",
                "대기열에서 너무 오래 기다린 요청을 거부한다",
            ],
            Errand::Bookmark => [
                "tells its watchers the newest revision",
                "watch 중인 클라이언트에 최신 리비전을 알린다",
            ],
            Errand::EndWatch => {
                ["ends a watch that has been open for long", "오래 열려 있던 watch를 종료한다"]
            }
            Errand::Compact => [
                "checks whether old revisions can be deleted",
                "오래된 리비전을 삭제할 수 있는지 확인한다",
            ],
            Errand::GiveUpWebhook => [
                "stops waiting for a webhook that has not answered",
                "응답하지 않는 웹훅의 대기를 끝낸다",
            ],
            Errand::CheckBasics => [
                "checks that the objects every cluster needs are there",
                "모든 클러스터에 필요한 기본 오브젝트가 있는지 확인한다",
            ],
            Errand::Elect => {
                ["tries to get or renew the leader’s lease", "리더 리스의 획득이나 갱신을 시도한다"]
            }
            Errand::Decide => ["finished a scheduling cycle", "스케줄링 사이클을 마쳤다"],
            Errand::TryPodsAgain => {
                ["looks for pods that may be tried again", "다시 스케줄링할 파드가 있는지 확인한다"]
            }
            Errand::WatchAgain => ["starts its watch again", "watch를 다시 시작한다"],
            Errand::Restart => ["starts again", "재시작한다"],
            Errand::TakeDue => ["starts work that is due", "예정된 작업을 시작한다"],
            Errand::RenewLease => ["renews its lease", "리스를 갱신한다"],
            Errand::Register => ["registers with the API server again", "API 서버에 다시 등록한다"],
            Errand::OpenNetwork => ["has its pod network ready", "파드 네트워크를 준비했다"],
            Errand::SeeToPod => ["syncs one of its pods", "파드 하나를 동기화한다"],
            Errand::Stream => [
                "sends more of an output that is being followed",
                "스트리밍 중인 출력을 이어서 보낸다",
            ],
            Errand::HearAnswer => [
                "passes on what a program in a container has been waiting for",
                "컨테이너의 프로그램이 기다리던 응답을 전달한다",
            ],
            Errand::WriteRules => {
                ["writes the rules that lead to Services", "서비스로 보내는 규칙을 갱신한다"]
            }
            Errand::SeeToNodes => ["sync their nodes and pods", "노드와 파드를 동기화한다"],
            Errand::Check => {
                ["asks the apiservers whether they are ready", "apiserver의 준비 상태를 확인한다"]
            }
            Errand::GoOn => ["goes on after a pause", "잠시 멈췄다가 계속한다"],
        };
        both[self as usize]
    }
}
