//! The captions of the Raft view. The engine fills them in, which keeps them out of the page's
//! module.

crate::texts! {
    leads(member: &str, term: u64, quorum: usize, voters: usize) =
        "{member} is the leader of term {term}. A write needs {quorum} of {voters} members.",
        "{member}{이} 임기(term) {term}의 리더입니다. 쓰기에는 멤버 {voters}개 중 {quorum}개가 필요합니다.";
    leads_minority(member: &str, term: u64, quorum: usize, voters: usize) =
        "{member} still acts as the leader of term {term}, but cannot reach {quorum} of {voters} members, so it commits nothing.",
        "{member}{이} 아직 임기 {term}의 리더로 동작하지만, 과반({voters}개 중 {quorum}개)에 닿지 못해 커밋할 수 없습니다.";
    no_leader(quorum: usize, voters: usize) =
        "There is no leader. An election needs {quorum} of {voters} votes.",
        "리더가 없습니다. 당선되려면 {voters}표 중 {quorum}표가 필요합니다.";
    timers(list: &str) =
        "Time passes, and the election timers run down: {list}.",
        "시간이 흘러 선출 타이머가 줄어듭니다. {list}.";
    timer(member: &str, seconds: &str) = "{member} has {seconds} s left", "{member}{은} {seconds}초 남음";
    more_timers(count: usize) = "and {count} more", "그 외 {count}개";
    heartbeats_cut(member: &str, peers: &str) =
        "{member} sends heartbeats, but they cannot reach {peers}.",
        "{member}의 하트비트가 {peers}에 닿지 못합니다.";
    FOLDED = "The next heartbeats change nothing.", "이어지는 하트비트는 아무것도 바꾸지 못합니다.";
    sends_heartbeats(member: &str) =
        "{member} sends heartbeats, so that no follower starts an election.",
        "{member}{이} 하트비트를 보냅니다. 하트비트를 받는 팔로워는 리더 선출을 시작하지 않습니다.";
    heartbeat(member: &str, sender: &str) =
        "{member} gets a heartbeat from {sender} and resets its election timer.",
        "{member}{이} {sender}의 하트비트를 받고 선출 타이머를 초기화합니다.";
    heartbeat_response(member: &str, sender: &str) =
        "{member} gets a heartbeat response, so it knows that {sender} follows it.",
        "{member}{이} 하트비트 응답을 받아 {sender}{이} 자신을 따른다는 것을 압니다.";
    stale(member: &str, sender: &str, term: u64, old_term: u64) =
        "{member} is in term {term}, so it does not accept {sender}’s message of term {old_term}.",
        "{member}{은} 이미 임기 {term}에 있으므로 {sender}{이} 보낸 임기 {old_term}의 메시지를 받아들이지 않습니다.";
    paused(member: &str, sender: &str) =
        "{member} is paused, so the message from {sender} waits.",
        "{member}{이} 일시 중지 상태여서 {sender}의 메시지가 대기합니다.";
    lost_to_stopped(member: &str, sender: &str, kind: &str) =
        "{member} is down, so a message from {sender} is lost: {kind}.",
        "{member}{이} 다운되어 {sender}의 메시지가 유실됩니다: {kind}";
    lost(member: &str, sender: &str, kind: &str) =
        "The network loses a message from {sender} to {member}: {kind}.",
        "{sender}에서 {member}{으로} 가던 메시지가 네트워크에서 유실됩니다: {kind}";
    pre_campaigns(member: &str, term: u64) =
        "{member}’s election timer runs out. It asks in a PreVote whether it could win term {term}.",
        "{member}의 선출 타이머가 만료됩니다. 임기 {term}에 당선될 수 있는지 사전 투표(PreVote)로 묻습니다.";
    grants_pre_vote(member: &str, sender: &str) =
        "{member} grants {sender}’s PreVote. That is not a vote yet, and no term changes.",
        "{member}{이} {sender}의 PreVote에 찬성합니다. 아직 실제 투표가 아니어서 임기는 그대로입니다.";
    rejects_pre_vote(member: &str, sender: &str) =
        "{member} rejects {sender}’s PreVote, because {sender}’s log is behind its own.",
        "{sender}의 로그가 자기 로그보다 뒤처져 있어 {member}{이} PreVote를 거절합니다.";
    rejects_pre_vote_term(member: &str, sender: &str, term: u64) =
        "{member} rejects {sender}’s PreVote for term {term}, which {member} has already reached.",
        "{member}{은} 임기가 이미 {term} 이상이므로 {sender}의 PreVote를 거절합니다.";
    ignores_pre_vote(member: &str, sender: &str, leader: &str) =
        "{member} ignores {sender}’s PreVote, because it still believes that {leader} leads.",
        "{member}{은} 아직 {leader}{을} 리더로 보기 때문에 {sender}의 PreVote를 무시합니다.";
    pre_vote_granted(member: &str, sender: &str, votes: usize, quorum: usize) =
        "{sender} has granted the PreVote. {member} has {votes} of the {quorum} that it needs.",
        "{sender}{이} PreVote에 찬성했습니다. {member}{은} 현재 {votes}표이고 {quorum}표가 필요합니다.";
    pre_vote_rejected(member: &str, sender: &str) =
        "{member} learns that {sender} has rejected its PreVote.",
        "{sender}{이} PreVote를 거절했다는 응답이 {member}에 도착합니다.";
    pre_vote_late(member: &str, sender: &str) =
        "{sender}’s PreVote response reaches {member} after the PreVote has ended.",
        "{sender}의 PreVote 응답이 {member}에 도착하지만 사전 투표는 이미 끝났습니다.";
    passes_pre_vote(member: &str, term: u64, quorum: usize, voters: usize) =
        "{member} passes the PreVote with {quorum} of {voters}. It starts term {term} as a candidate. Its own vote counts once on disk.",
        "{member}{이} {voters}표 중 {quorum}표로 PreVote를 통과합니다. 임기 {term}의 후보가 됩니다. 자신의 표는 디스크에 기록된 뒤에 집계됩니다.";
    campaigns(member: &str, term: u64) =
        "{member} starts term {term} as a candidate. Its own vote counts once on disk.",
        "{member}{이} 임기 {term}의 후보가 됩니다. 자신의 표는 디스크에 기록된 뒤에 집계됩니다.";
    votes(member: &str, sender: &str, term: u64) =
        "{member} votes for {sender} in term {term}.",
        "{member}{이} 임기 {term}에서 {sender}에 투표합니다.";
    is_rival(member: &str, sender: &str, term: u64) =
        "{member} refuses {sender}: it has voted for itself in term {term}.",
        "{member}{은} 임기 {term}에서 이미 자신에게 투표했으므로 {sender}의 요청을 거절합니다.";
    has_voted(member: &str, sender: &str, term: u64, chosen: &str) =
        "{member} refuses {sender}: it has already voted for {chosen} in term {term}.",
        "{member}{은} 임기 {term}에서 이미 {chosen}에 투표했으므로 {sender}의 요청을 거절합니다.";
    does_not_vote(member: &str, sender: &str, term: u64) =
        "{member} does not vote for {sender} in term {term}.",
        "{member}{이} 임기 {term}에서 {sender}에 투표하지 않습니다.";
    vote_granted(member: &str, sender: &str, votes: usize, quorum: usize) =
        "{member} gets {sender}’s vote, and has {votes} of the {quorum} that it needs.",
        "{member}{이} {sender}의 표를 받습니다. 현재 {votes}표이고 {quorum}표가 필요합니다.";
    vote_rejected(member: &str, sender: &str) =
        "{member} learns that {sender} has refused its vote.",
        "{sender}{이} 투표를 거절했다는 응답이 {member}에 도착합니다.";
    vote_late(member: &str, sender: &str) =
        "{sender}’s vote reaches {member} after it has stopped counting.",
        "{sender}의 표가 {member}에 도착하지만 집계는 이미 끝났습니다.";
    wins(member: &str, term: u64, quorum: usize, voters: usize) =
        "{member} wins term {term} with {quorum} of {voters} votes. As the leader, it first adds an empty entry (no-op).",
        "{member}{이} {voters}표 중 {quorum}표를 얻어 임기 {term}의 리더가 됩니다. 먼저 빈 항목(no-op)을 로그에 추가합니다.";
    follows(member: &str, sender: &str, term: u64) =
        "{member} hears from {sender}, the leader of term {term}, and follows it.",
        "{member}{이} 임기 {term}의 리더 {sender}의 메시지를 받고 그 팔로워가 됩니다.";
    steps_down(member: &str) =
        "{member} has not heard from a majority for an election timeout, so it steps down.",
        "{member}{이} 선출 타임아웃 동안 과반의 응답을 받지 못해 리더에서 물러납니다.";
    newer_term(member: &str, term: u64) =
        "{member} learns of the newer term {term}, and is a follower in it.",
        "{member}{이} 더 높은 임기 {term}{을} 알게 되어 그 임기의 팔로워가 됩니다.";
    reports_term(member: &str, sender: &str, term: u64) =
        "{sender} has refused an old message of {member}, and reports term {term}, which {member} knows by now.",
        "{sender}{이} {member}의 이전 임기 메시지를 거절하고 임기 {term}{을} 알립니다. {member}{은} 이미 이 임기를 알고 있습니다.";
    not_leader(member: &str, sender: &str) =
        "{member} is no longer the leader, so it ignores {sender}’s response.",
        "{member}{은} 더 이상 리더가 아니므로 {sender}의 응답을 무시합니다.";
    stores_vote(member: &str) =
        "{member} has written its vote to disk, and only now tells others, so that a restart cannot make it vote twice.",
        "{member}{이} 투표 내용을 디스크에 기록한 뒤에야 알립니다. 재시작해도 두 번 투표하지 않기 위해서입니다.";
    stores_term(member: &str, term: u64) =
        "{member} writes term {term} to disk.",
        "{member}{이} 임기 {term}{을} 디스크에 기록합니다.";
    publishes(leader: &str, index: u64, member: &str) =
        "{member} publishes its name, as a member does after each start. The leader {leader} adds that as index {index}.",
        "멤버는 시작할 때마다 자기 이름을 알립니다. 리더 {leader}{이} {member}의 이름을 인덱스 {index}에 추가합니다.";
    proposes(member: &str, index: u64, entry: &str) =
        "The leader {member} adds {entry} to its log as index {index}, for its followers to copy.",
        "리더 {member}{이} 새 항목({entry})을 인덱스 {index}에 추가하고 복제를 시작합니다.";
    forwards(member: &str, leader: &str) =
        "{member} gets a write. Only a leader can accept it, so {member} forwards it to {leader}.",
        "{member}{이} 쓰기 요청을 받습니다. 쓰기는 리더만 처리하므로 {leader}에 전달합니다.";
    awaits_leader(member: &str) =
        "{member} gets a write, but knows no leader that could accept it.",
        "{member}{이} 쓰기 요청을 받았지만 이를 처리할 리더를 알지 못합니다.";
    appends(member: &str, leader: &str, index: u64) =
        "{member} appends the entries of {leader} up to index {index}, so far only in memory.",
        "{member}{이} {leader}의 항목을 인덱스 {index}까지 로그에 추가합니다. 아직 메모리에만 있습니다.";
    appends_one(member: &str, leader: &str, index: u64) =
        "{member} appends index {index} from {leader}, so far only in memory.",
        "{member}{이} {leader}에서 받은 인덱스 {index}{을} 로그에 추가합니다. 아직 메모리에만 있습니다.";
    overwrites(member: &str, leader: &str, index: u64) =
        "{member} replaces its uncommitted entries from index {index} with those of the leader {leader}.",
        "{member}{이} 커밋되지 않은 항목을 인덱스 {index}부터 리더 {leader}의 항목으로 덮어씁니다.";
    loses_write(write: &str) =
        "The write {write} is lost: no leader can commit it any more.",
        "{write} 쓰기는 이제 어떤 리더도 커밋할 수 없어 유실됩니다.";
    removes_lost_write(write: &str) =
        "That removes the lost write {write}.",
        "유실된 {write} 쓰기가 이 로그에서 지워집니다.";
    removes_copy(write: &str) =
        "That removes its copy of {write}.",
        "{write} 항목이 이 로그에서 지워집니다.";
    commits_late(write: &str) =
        "The write {write} takes effect although it has timed out.",
        "{write} 쓰기는 타임아웃됐지만 반영됩니다.";
    refuses_write(write: &str, error: &str) =
        "etcd refuses the write {write} ({error}).",
        "etcd가 {write} 쓰기를 거부합니다({error}).";
    rejects_append(member: &str, sender: &str, index: u64) =
        "{member} rejects the append: its log lacks {sender}’s entry at index {index}.",
        "{member}의 로그에 {sender}의 인덱스 {index} 항목이 없어 복제 요청을 거절합니다.";
    nothing_new(member: &str, sender: &str) =
        "{member} gets an append from {sender} that adds nothing to its log.",
        "{member}{이} {sender}의 복제 요청을 받았지만 로그에 추가되는 항목은 없습니다.";
    append_rejected(member: &str, sender: &str, index: u64) =
        "{member} learns that {sender}’s log does not match its own at index {index}.",
        "{member}{이} 인덱스 {index}에서 {sender}의 로그가 자기 로그와 다르다는 것을 알게 됩니다.";
    stores(member: &str, index: u64, copies: usize, voters: usize) =
        "{member} writes index {index} to disk. It is on {copies} of {voters} disks.",
        "{member}{이} 인덱스 {index}{을} 디스크에 기록합니다. 멤버 {voters}개 중 {copies}개가 기록을 마쳤습니다.";
    majority(member: &str, index: u64, copies: usize, voters: usize) =
        "{member} writes index {index} to disk. It is on {copies} of {voters} disks, a majority, but no leader has committed it yet.",
        "{member}{이} 인덱스 {index}{을} 디스크에 기록합니다. 멤버 {voters}개 중 {copies}개가 기록해 과반을 충족했지만, 리더가 아직 커밋하지 않았습니다.";
    confirms(member: &str, sender: &str, index: u64) =
        "{sender} confirms index {index} to {member}, which cannot commit it yet.",
        "{sender}{이} 인덱스 {index}{을} 저장했다고 {member}에 알립니다. 아직 커밋할 수는 없습니다.";
    confirms_again(member: &str, sender: &str, index: u64) =
        "{sender} confirms index {index} to {member} again, in response to an append without new entries.",
        "새 항목이 없는 복제 요청에 {sender}{이} 응답합니다. 인덱스 {index}까지 있음을 {member}에 다시 알립니다.";
    confirms_committed(member: &str, sender: &str, index: u64) =
        "{sender} confirms index {index} to {member}, which has already committed it.",
        "{sender}{이} 인덱스 {index}{을} 저장했다고 {member}에 알립니다. 이미 커밋된 항목입니다.";
    commits(member: &str, index: u64, copies: usize, voters: usize) =
        "{member} now knows that index {index} is on {copies} of {voters} disks, so it is committed.",
        "{member}{이} 멤버 {voters}개 중 {copies}개에 인덱스 {index}{이} 기록된 것을 확인하고 커밋합니다.";
    commits_early(member: &str, index: u64, copies: usize, voters: usize) =
        "{member} has confirmations of index {index} from {copies} of {voters} members, so it is committed. {member} does not wait for the rest.",
        "{member}{이} 멤버 {voters}개 중 {copies}개에서 인덱스 {index}의 저장을 확인해 커밋합니다. 나머지 응답은 기다리지 않습니다.";
    also_covers(entry: &str, index: u64) =
        "This step also covers {entry}, at index {index}.",
        "인덱스 {index}의 {entry} 항목도 이 단계에 포함됩니다.";
    learns_commit(member: &str, leader: &str, index: u64) =
        "{member} learns from {leader} that index {index} is committed.",
        "{member}{이} {leader}의 메시지로 인덱스 {index}{이} 커밋되었음을 알게 됩니다.";
    applies_own(member: &str, index: u64, entry: &str) =
        "{member} applies index {index} ({entry}), which changes no key.",
        "{member}{이} 인덱스 {index}({entry}) 항목을 적용합니다. 이 항목은 키를 바꾸지 않습니다.";
    applies(member: &str, index: u64, entry: &str) =
        "{member} applies index {index} ({entry}) to its key-value store.",
        "{member}{이} 인덱스 {index}({entry}) 항목을 키-값 저장소에 적용합니다.";
    responds(member: &str, revision: u64) =
        "etcdctl receives the response that {member} sent: the write has succeeded, at revision {revision}.",
        "{member}{이} 보낸 성공 응답이 etcdctl에 도착합니다. 리비전은 {revision}입니다.";
    CLIENT_FAILS = "etcdctl ends with an error, which does not tell it whether its write is committed.",
        "etcdctl이 오류로 끝납니다. 클라이언트는 이 오류만으로는 쓰기가 커밋되었는지 알 수 없습니다.";
    trace_ends(count: u64) =
        "The trace stops here, after {count} events. The write has no response yet.",
        "이벤트 {count}개까지만 추적합니다. 이 쓰기는 아직 응답을 받지 못했습니다.";
    asks_hash(member: &str, sender: &str) =
        "{sender} asks {member} for a hash of its data, to detect corruption.",
        "{sender}{이} 데이터 손상을 검사하려고 {member}에 데이터 해시를 요청합니다.";
    reads(member: &str) =
        "{member} gets a read. Before it responds, a majority must confirm the leader.",
        "{member}{이} 읽기 요청을 받습니다. 응답하기 전에 과반이 리더를 확인해야 합니다.";
    read_index(member: &str, sender: &str) =
        "{sender} asks {member} for the commit index, so that a read returns nothing stale.",
        "{sender}{이} 오래된 값을 읽지 않으려고 {member}에 커밋 인덱스를 묻습니다.";
    read_index_response(member: &str, index: u64) =
        "{member} may serve its read once it has applied index {index}.",
        "{member}{은} 인덱스 {index}까지 적용하면 읽기에 응답할 수 있습니다.";
    snapshot(member: &str, sender: &str) =
        "{member} gets a snapshot from {sender}, in place of entries that were compacted.",
        "{member}{이} 압축되어 사라진 항목 대신 {sender}의 스냅샷을 받습니다.";
    crashed(member: &str) =
        "You crashed etcd on {member}",
        "{member}의 etcd를 강제 종료했습니다";
    split(groups: &str) = "You split the network: {groups}", "네트워크를 분할했습니다: {groups}";
    blocked(from: &str, to: &str) =
        "You blocked messages from {from} to {to}",
        "{from}에서 {to}{으로} 가는 메시지를 차단했습니다";
    degraded(from: &str, to: &str) =
        "You degraded the link {from} – {to}",
        "{from} – {to} 링크의 품질을 낮췄습니다";
    paused_member(member: &str) =
        "You paused etcd on {member}",
        "{member}의 etcd를 일시 중지했습니다";
    resumed_member(member: &str) =
        "You resumed etcd on {member}",
        "{member}의 etcd를 재개했습니다";
    took_over(member: &str) = "You answer for {member} now", "이제 {member} 대신 직접 응답합니다";
    handed_back(member: &str) = "{member} answers by itself again", "{member}{이} 다시 스스로 응답합니다";
    granted(member: &str) = "As {member}, you said yes", "{member} 대신 요청을 수락했습니다";
    refused(member: &str) = "As {member}, you said no", "{member} 대신 요청을 거부했습니다";
    expired_timer(member: &str) =
        "You expired the election timer of {member}",
        "{member}의 선출 타이머를 만료시켰습니다";
    slowed_disk(member: &str, millis: u64) =
        "You set the extra fsync time of {member} to {millis} ms",
        "{member}의 fsync 추가 지연을 {millis} ms로 설정했습니다";
    filled_disk(member: &str) =
        "You filled the disk of {member}",
        "{member}의 디스크를 가득 채웠습니다";
    freed_disk(member: &str) =
        "You freed the disk of {member}",
        "{member}의 디스크 공간을 확보했습니다";
    corrupted(member: &str) =
        "You corrupted the data of {member}",
        "{member}의 데이터를 손상시켰습니다";
    wiped(member: &str) = "You wiped the data of {member}", "{member}의 데이터를 삭제했습니다";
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
