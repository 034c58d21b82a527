//! The captions of the Raft view, as templates of [`crate::diagnosis::format`]. The engine fills
//! them in, which keeps them out of the page's module.

crate::diagnosis::labels! {
    LEADS = "{0} is the leader of term {1}. A write needs {2} of {3} members.",
        "{0}{이} 임기(term) {1}의 리더입니다. 쓰기에는 멤버 {3}개 중 {2}개가 필요합니다.";
    LEADS_MINORITY = "{0} still acts as the leader of term {1}, but cannot reach {2} of {3} members, so it commits nothing.",
        "{0}{이} 아직 임기 {1}의 리더로 동작하지만, 과반({3}개 중 {2}개)에 닿지 못해 커밋할 수 없습니다.";
    NO_LEADER = "There is no leader. An election needs {0} of {1} votes.",
        "리더가 없습니다. 당선되려면 {1}표 중 {0}표가 필요합니다.";
    TIMERS = "Time passes. Election timers, in ticks: {0}.",
        "시간이 흐릅니다. 선출 타이머(틱): {0}";
    TIMER = "{0} at {1} of {2}",
        "{0} {1}/{2}";
    MORE_TIMERS = "and {0} more",
        "그 외 {0}개";
    HEARTBEATS_CUT = "{0} sends heartbeats, but they cannot reach {1}. Turn on Skip heartbeats to get to the next change.",
        "{0}의 하트비트가 {1}에 닿지 못합니다. ‘하트비트 건너뛰기’를 켜면 다음 변화로 넘어갑니다.";
    SENDS_HEARTBEATS = "{0} sends heartbeats, so that no follower starts an election.",
        "{0}{이} 하트비트를 보냅니다. 하트비트를 받는 팔로워는 리더 선출을 시작하지 않습니다.";
    HEARTBEAT = "{0} gets a heartbeat from {1} and resets its election timer.",
        "{0}{이} {1}의 하트비트를 받고 선출 타이머를 0으로 되돌립니다.";
    HEARTBEAT_RESPONSE = "{0} gets a heartbeat response, so it knows that {1} follows it.",
        "{0}{이} 하트비트 응답을 받아 {1}{이} 자신을 따른다는 것을 압니다.";
    STALE = "{0} is in term {2}, so it does not accept {1}’s message of term {3}.",
        "{0}{은} 이미 임기 {2}에 있으므로 {1}{이} 보낸 임기 {3}의 메시지를 받아들이지 않습니다.";
    PAUSED = "{0} is paused, so the message from {1} waits.",
        "{0}{이} 일시 중지 상태여서 {1}의 메시지가 대기합니다.";
    LOST_TO_STOPPED = "{0} is down, so a message from {1} is lost: {2}.",
        "{0}{이} 다운되어 {1}의 메시지가 유실됩니다: {2}";
    LOST = "The network loses a message from {1} to {0}: {2}.",
        "{1}에서 {0}{으로} 가던 메시지가 네트워크에서 유실됩니다: {2}";
    PRE_CAMPAIGNS = "{0}’s election timer runs out. It asks in a PreVote whether it could win term {1}.",
        "{0}의 선출 타이머가 만료됩니다. 임기 {1}에 당선될 수 있는지 사전 투표(PreVote)로 묻습니다.";
    GRANTS_PRE_VOTE = "{0} grants {1}’s PreVote. That is not a vote yet, and no term changes.",
        "{0}{이} {1}의 PreVote에 찬성합니다. 아직 실제 투표가 아니어서 임기는 그대로입니다.";
    REJECTS_PRE_VOTE = "{0} rejects {1}’s PreVote, because {1}’s log is behind its own.",
        "{1}의 로그가 자기 로그보다 뒤처져 있어 {0}{이} PreVote를 거절합니다.";
    REJECTS_PRE_VOTE_TERM = "{0} rejects {1}’s PreVote for term {2}, which {0} has already reached.",
        "{0}{은} 임기가 이미 {2} 이상이므로 {1}의 PreVote를 거절합니다.";
    IGNORES_PRE_VOTE = "{0} ignores {1}’s PreVote, because it still believes that {2} leads.",
        "{0}{은} 아직 {2}{을} 리더로 보기 때문에 {1}의 PreVote를 무시합니다.";
    PRE_VOTE_GRANTED = "{1} has granted the PreVote. {0} has {2} of the {3} that it needs.",
        "{1}{이} PreVote에 찬성했습니다. {0}{은} 현재 {2}표이고 {3}표가 필요합니다.";
    PRE_VOTE_REJECTED = "{0} learns that {1} has rejected its PreVote.",
        "{1}{이} PreVote를 거절했다는 응답이 {0}에 도착합니다.";
    PRE_VOTE_LATE = "{1}’s PreVote response reaches {0} after the PreVote has ended.",
        "{1}의 PreVote 응답이 {0}에 도착하지만 사전 투표는 이미 끝났습니다.";
    PASSES_PRE_VOTE = "{0} passes the PreVote with {2} of {3}. It starts term {1} as a candidate. Its own vote counts once on disk.",
        "{0}{이} {3}표 중 {2}표로 PreVote를 통과합니다. 임기 {1}의 후보가 됩니다. 자기 표는 디스크에 기록한 뒤에 셉니다.";
    CAMPAIGNS = "{0} starts term {1} as a candidate. Its own vote counts once on disk.",
        "{0}{이} 임기 {1}의 후보가 됩니다. 자기 표는 디스크에 기록한 뒤에 셉니다.";
    VOTES = "{0} votes for {1} in term {2}.",
        "{0}{이} 임기 {2}에서 {1}에 투표합니다.";
    IS_RIVAL = "{0} refuses {1}: it has voted for itself in term {2}.",
        "{0}{은} 임기 {2}에서 이미 자신에게 투표했으므로 {1}의 요청을 거절합니다.";
    HAS_VOTED = "{0} refuses {1}: it has already voted for {3} in term {2}.",
        "{0}{은} 임기 {2}에서 이미 {3}에 투표했으므로 {1}의 요청을 거절합니다.";
    DOES_NOT_VOTE = "{0} does not vote for {1} in term {2}.",
        "{0}{이} 임기 {2}에서 {1}에 투표하지 않습니다.";
    VOTE_GRANTED = "{0} gets {1}’s vote, and has {2} of the {3} that it needs.",
        "{0}{이} {1}의 표를 받습니다. 현재 {2}표이고 {3}표가 필요합니다.";
    VOTE_REJECTED = "{0} learns that {1} has refused its vote.",
        "{1}{이} 투표를 거절했다는 응답이 {0}에 도착합니다.";
    VOTE_LATE = "{1}’s vote reaches {0} after it has stopped counting.",
        "{1}의 표가 {0}에 도착하지만 집계는 이미 끝났습니다.";
    WINS = "{0} wins term {1} with {2} of {3} votes. As the leader, it first adds an empty entry (no-op).",
        "{0}{이} {3}표 중 {2}표를 얻어 임기 {1}의 리더가 됩니다. 먼저 빈 항목(no-op)을 로그에 추가합니다.";
    FOLLOWS = "{0} hears from {1}, the leader of term {2}, and follows it.",
        "{0}{이} 임기 {2}의 리더 {1}의 메시지를 받고 그 팔로워가 됩니다.";
    STEPS_DOWN = "{0} has not heard from a majority for an election timeout, so it steps down.",
        "{0}{이} 선출 타임아웃 동안 과반의 응답을 받지 못해 리더에서 물러납니다.";
    NEWER_TERM = "{0} learns of the newer term {1}, and is a follower in it.",
        "{0}{이} 더 높은 임기 {1}{을} 알게 되어 그 임기의 팔로워가 됩니다.";
    REPORTS_TERM = "{1} has refused an old message of {0}, and reports term {2}, which {0} knows by now.",
        "{1}{이} {0}의 이전 임기 메시지를 거절하고 임기 {2}{을} 알립니다. {0}{은} 이미 이 임기를 알고 있습니다.";
    NOT_LEADER = "{0} is no longer the leader, so it ignores {1}’s response.",
        "{0}{은} 더 이상 리더가 아니므로 {1}의 응답을 무시합니다.";
    STORES_VOTE = "{0} writes its vote to disk before it tells anyone, so that a restart cannot make it vote twice.",
        "{0}{이} 투표 내용을 알리기 전에 디스크에 기록합니다. 재시작해도 두 번 투표하지 않기 위해서입니다.";
    STORES_TERM = "{0} writes term {1} to disk.",
        "{0}{이} 임기 {1}{을} 디스크에 기록합니다.";
    PUBLISHES = "{2} publishes its name, as a member does after each start. The leader {0} adds that as index {1}.",
        "멤버는 시작할 때마다 자기 이름을 알립니다. 리더 {0}{이} {2}의 이름을 인덱스 {1}에 추가합니다.";
    PROPOSES = "The leader {0} adds {2} to its log as index {1}, for its followers to copy.",
        "리더 {0}{이} 새 항목({2})을 인덱스 {1}에 추가하고 복제를 시작합니다.";
    FORWARDS = "{0} gets a write. Only a leader can accept it, so {0} forwards it to {1}.",
        "{0}{이} 쓰기 요청을 받습니다. 쓰기는 리더만 처리하므로 {1}에 전달합니다.";
    AWAITS_LEADER = "{0} gets a write, but knows no leader that could accept it.",
        "{0}{이} 쓰기 요청을 받았지만 이를 처리할 리더를 알지 못합니다.";
    APPENDS = "{0} appends the entries of {1} up to index {2}, so far only in memory.",
        "{0}{이} {1}의 항목을 인덱스 {2}까지 로그에 추가합니다. 아직 메모리에만 있습니다.";
    APPENDS_ONE = "{0} appends index {2} from {1}, so far only in memory.",
        "{0}{이} {1}에서 받은 인덱스 {2}{을} 로그에 추가합니다. 아직 메모리에만 있습니다.";
    OVERWRITES = "{0} replaces its uncommitted entries from index {2} with those of the leader {1}.",
        "{0}{이} 커밋되지 않은 항목을 인덱스 {2}부터 리더 {1}의 항목으로 덮어씁니다.";
    REJECTS_APPEND = "{0} rejects the append: its log lacks {1}’s entry at index {2}.",
        "{0}의 로그에 {1}의 인덱스 {2} 항목이 없어 복제 요청을 거절합니다.";
    NOTHING_NEW = "{0} gets an append from {1} that adds nothing to its log.",
        "{0}{이} {1}의 복제 요청을 받았지만 로그에 추가되는 항목은 없습니다.";
    APPEND_REJECTED = "{0} learns that {1}’s log does not match its own at index {2}.",
        "{0}{이} 인덱스 {2}에서 {1}의 로그가 자기 로그와 다르다는 것을 알게 됩니다.";
    STORES = "{0} writes index {1} to disk. It is on {2} of {3} disks.",
        "{0}{이} 인덱스 {1}{을} 디스크에 기록합니다. 멤버 {3}개 중 {2}개가 기록을 마쳤습니다.";
    MAJORITY = "{0} writes index {1} to disk. It is on {2} of {3} disks, a majority, but no leader has committed it yet.",
        "{0}{이} 인덱스 {1}{을} 디스크에 기록합니다. 멤버 {3}개 중 {2}개가 기록해 과반을 충족했지만, 리더가 아직 커밋하지 않았습니다.";
    CONFIRMS = "{1} confirms index {2} to {0}, which cannot commit it yet.",
        "{1}{이} 인덱스 {2}{을} 저장했다고 {0}에 알립니다. 아직 커밋할 수는 없습니다.";
    CONFIRMS_AGAIN = "{1} confirms index {2} to {0} again, in response to an append without new entries.",
        "새 항목이 없는 복제 요청에 {1}{이} 응답합니다. 인덱스 {2}까지 있음을 {0}에 다시 알립니다.";
    CONFIRMS_COMMITTED = "{1} confirms index {2} to {0}, which has already committed it.",
        "{1}{이} 인덱스 {2}{을} 저장했다고 {0}에 알립니다. 이미 커밋된 항목입니다.";
    COMMITS = "{0} now knows that index {1} is on {2} of {3} disks, so it is committed.",
        "멤버 {3}개 중 {2}개가 인덱스 {1}{을} 기록했음을 {0}{이} 확인해 커밋합니다.";
    COMMITS_EARLY = "{0} has confirmations of index {1} from {2} of {3} members, so it is committed. {0} does not wait for the rest.",
        "{0}{이} 멤버 {3}개 중 {2}개에서 인덱스 {1}의 저장을 확인해 커밋합니다. 나머지 응답은 기다리지 않습니다.";
    ALSO_COVERS = "This step also covers {0}, at index {1}.",
        "인덱스 {1}의 {0} 항목도 이 단계에 포함됩니다.";
    LEARNS_COMMIT = "{0} learns from {1} that index {2} is committed.",
        "{0}{이} {1}의 메시지로 인덱스 {2}{이} 커밋되었음을 알게 됩니다.";
    APPLIES_OWN = "{0} applies index {1} ({2}), which changes no key.",
        "{0}{이} 인덱스 {1}({2}) 항목을 적용합니다. 이 항목은 키를 바꾸지 않습니다.";
    APPLIES = "{0} applies index {1} ({2}) to its key-value store.",
        "{0}{이} 인덱스 {1}({2}) 항목을 키-값 저장소에 적용합니다.";
    RESPONDS = "etcdctl receives the response that {0} sent: the write has succeeded, at revision {1}.",
        "{0}{이} 보낸 성공 응답이 etcdctl에 도착합니다. 리비전은 {1}입니다.";
    CLIENT_FAILS = "etcdctl ends with an error, which does not tell it whether its write is committed.",
        "etcdctl이 오류로 끝납니다. 클라이언트는 이 오류만으로는 쓰기가 커밋되었는지 알 수 없습니다.";
    TRACE_ENDS = "The trace stops here, after {0} events. The write has no response yet.",
        "이벤트 {0}개까지만 추적합니다. 이 쓰기는 아직 응답을 받지 못했습니다.";
    ASKS_HASH = "{1} asks {0} for a hash of its data, to detect corruption.",
        "{1}{이} 데이터 손상을 검사하려고 {0}에 데이터 해시를 요청합니다.";
    READS = "{0} gets a read. Before it responds, a majority must confirm the leader.",
        "{0}{이} 읽기 요청을 받습니다. 응답하기 전에 과반이 리더를 확인해야 합니다.";
    READ_INDEX = "{1} asks {0} for the commit index, so that a read returns nothing stale.",
        "{1}{이} 오래된 값을 읽지 않으려고 {0}에 커밋 인덱스를 묻습니다.";
    READ_INDEX_RESPONSE = "{0} may serve its read once it has applied index {1}.",
        "{0}{은} 인덱스 {1}까지 적용하면 읽기에 응답할 수 있습니다.";
    SNAPSHOT = "{0} gets a snapshot from {1}, in place of entries that were compacted.",
        "{0}{이} 압축되어 사라진 항목 대신 {1}의 스냅샷을 받습니다.";
    CRASHED = "You crashed etcd on {0}",
        "{0}의 etcd를 강제 종료(크래시)했습니다";
    SPLIT = "You split the network: {0}",
        "네트워크를 분할했습니다: {0}";
    BLOCKED = "You blocked messages from {0} to {1}",
        "{0}에서 {1}{으로} 가는 메시지를 차단했습니다";
    DEGRADED = "You degraded the link {0} – {1}",
        "{0} – {1} 링크의 품질을 낮췄습니다";
    PAUSED_MEMBER = "You paused etcd on {0}",
        "{0}의 etcd를 일시 중지했습니다";
    RESUMED_MEMBER = "You resumed etcd on {0}",
        "{0}의 etcd를 재개했습니다";
    EXPIRED_TIMER = "You expired the election timer of {0}",
        "{0}의 선출 타이머를 만료시켰습니다";
    SLOWED_DISK = "You set the extra fsync time of {0} to {1} ms",
        "{0}의 fsync 추가 지연을 {1} ms로 설정했습니다";
    FILLED_DISK = "You filled the disk of {0}",
        "{0}의 디스크를 가득 채웠습니다";
    FREED_DISK = "You freed the disk of {0}",
        "{0}의 디스크 공간을 확보했습니다";
    CORRUPTED = "You corrupted the data of {0}",
        "{0}의 데이터를 손상시켰습니다";
    WIPED = "You wiped the data of {0}",
        "{0}의 데이터를 삭제했습니다";
    RESET_TIMERS = "You reset the election timers",
        "선출 타이머를 다시 맞췄습니다";
    TUNED = "You changed etcd’s settings",
        "etcd 설정을 바꿨습니다";
    DELIVERED_MESSAGE = "You delivered a message",
        "메시지를 전달했습니다";
    HELD_MESSAGE = "You held a message",
        "메시지를 보류했습니다";
    DROPPED_MESSAGE = "You dropped a message",
        "메시지를 폐기했습니다";
    DUPLICATED_MESSAGE = "You duplicated a message",
        "메시지를 복제했습니다";
    DELAYED_MESSAGE = "You delayed a message",
        "메시지를 지연시켰습니다";
}
