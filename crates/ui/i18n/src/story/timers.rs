//! Localized descriptions of timers: the phrase that follows a component's name in a sentence.

use crate::Texts;
use orrery_view::story::WakeReason;

/// Returns the phrase for what a component does when this timer fires.
// long: one match arm per timer, in two languages.
pub(super) const fn wake_reason(wake_reason: WakeReason) -> Texts {
    match wake_reason {
        WakeReason::Tick => ["advances its Raft clock by one tick", "Raft 틱을 1회 진행했습니다"],
        WakeReason::Persist => ["finished writing to disk", "디스크 쓰기를 마쳤습니다"],
        WakeReason::Apply => ["applied the committed entries", "커밋된 항목을 적용했습니다"],
        WakeReason::TakeLeave => ["shuts down after its removal", "멤버에서 제거되어 종료했습니다"],
        WakeReason::ReachStore => ["reconnects to etcd", "etcd에 재연결을 시도했습니다"],
        WakeReason::Retry => ["retries a request", "요청을 재시도했습니다"],
        WakeReason::GiveUpRevision => {
            ["times out waiting for a revision", "리비전 대기를 중단했습니다"]
        }
        WakeReason::QueueTimeout => {
            ["rejects a request that was queued too long", "큐에서 오래 대기한 요청을 거부했습니다"]
        }
        WakeReason::Bookmark => ["sends a bookmark to its watchers", "watch 북마크를 보냈습니다"],
        WakeReason::EndWatch => {
            ["closes a watch that timed out", "타임아웃된 watch를 종료했습니다"]
        }
        WakeReason::Compact => {
            ["checks for old revisions to compact", "압축할 리비전이 있는지 확인했습니다"]
        }
        WakeReason::WebhookTimeout => {
            ["times out waiting for a webhook", "웹훅 응답을 기다리다 타임아웃되었습니다"]
        }
        WakeReason::CheckBasics => {
            ["checks that the built-in objects exist", "기본 오브젝트가 있는지 확인했습니다"]
        }
        WakeReason::Elect => [
            "tries to acquire or renew the leader lease",
            "리더 리스의 획득이나 갱신을 시도했습니다",
        ],
        WakeReason::Decide => ["finished a scheduling cycle", "스케줄링 사이클을 마쳤습니다"],
        WakeReason::TryPodsAgain => {
            ["checks for pods to retry", "재시도할 파드가 있는지 확인했습니다"]
        }
        WakeReason::WatchAgain => ["restarts its watch", "watch를 다시 시작했습니다"],
        WakeReason::Restart => ["restarts", "재시작했습니다"],
        WakeReason::TakeDue => ["processes queued work", "큐의 작업을 처리했습니다"],
        WakeReason::RenewLease => ["renews its lease", "리스를 갱신했습니다"],
        WakeReason::Register => {
            ["registers with the API server again", "API 서버에 다시 등록했습니다"]
        }
        WakeReason::OpenNetwork => ["has its pod network ready", "파드 네트워크를 준비했습니다"],
        WakeReason::SeeToPod => ["syncs a pod", "파드를 동기화했습니다"],
        WakeReason::Stream => ["streams more output", "출력을 이어서 보냈습니다"],
        WakeReason::DeliverResponse => {
            ["delivers a response to a container", "컨테이너에 응답을 전달했습니다"]
        }
        WakeReason::SyncProxyRules => ["syncs its Service rules", "서비스 규칙을 갱신했습니다"],
        WakeReason::SeeToNodes => ["sync their nodes and pods", "노드와 파드를 동기화했습니다"],
        WakeReason::Check => ["health-checks the API servers", "API 서버의 상태를 확인했습니다"],
        WakeReason::GoOn => ["resumes the command", "명령을 이어서 실행했습니다"],
        WakeReason::SendHeartbeats => ["sends heartbeats", "하트비트를 보냈습니다"],
        WakeReason::ElectionTimer => {
            ["advances its election timer by one tick", "선출 타이머를 1틱 진행했습니다"]
        }
    }
}
