//! Explanations of etcd's Raft log lines and message fields. The engine supplies them, which keeps
//! them out of the page's module.

// Log lines.
crate::texts! {
    BECAME_FOLLOWER = "It is a follower in this term.", "이 임기의 팔로워입니다.";
    BECAME_PRE_CANDIDATE = "It starts a PreVote to see if it could win, without raising its term.",
        "임기는 그대로 두고, 사전 투표로 당선 가능성을 확인합니다.";
    BECAME_CANDIDATE = "It increments its term, votes for itself and requests votes.",
        "임기를 올리고 자신에게 투표한 뒤, 다른 멤버에게 표를 요청합니다.";
    BECAME_LEADER = "It won a majority and is the leader for this term.",
        "과반의 표를 얻어 이 임기의 리더가 되었습니다.";
    ELECTION_TIMEOUT = "Its election timeout expired with no message from a leader.",
        "선출 타임아웃 동안 리더에게서 메시지를 받지 못했습니다.";
    CANNOT_CAMPAIGN = "It cannot campaign: it is not a voter, or a membership change is pending.",
        "투표권이 없거나 아직 적용하지 않은 멤버 변경이 있어 후보가 될 수 없습니다.";
    VOTE_REQUESTED = "It sent a vote request with its last log term and index.",
        "자기 로그의 마지막 위치를 알리며 표를 요청했습니다.";
    VOTE_GRANTED = "The vote was granted.", "찬성표를 받았습니다.";
    VOTE_REJECTED = "The vote was rejected.", "투표 요청이 거절되었습니다.";
    VOTE_TALLIED = "It tallies the votes; a majority wins.",
        "표를 집계합니다. 과반이면 당선됩니다.";
    VOTE_CAST = "It granted its vote for this term to the first candidate with an up-to-date log.",
        "로그가 뒤처지지 않은 후보 중 먼저 요청한 쪽에 투표했습니다.";
    REJECTS_VOTE = "It rejected the request: it already voted, or the candidate’s log is behind.",
        "이미 다른 멤버에게 투표했거나 후보의 로그가 자기보다 오래되어 거절했습니다.";
    IN_LEASE = "Its leader is still active, so it ignores the candidate.",
        "리더의 메시지를 받고 있으므로 후보의 요청을 무시합니다.";
    HIGHER_TERM = "It received a message with a higher term and becomes a follower.",
        "더 높은 임기의 메시지를 받아 팔로워가 됩니다.";
    LOWER_TERM = "It ignores a message with a stale term.",
        "이미 끝난 임기의 메시지는 무시합니다.";
    NO_QUORUM = "No quorum responded within an election timeout, so it steps down.",
        "선출 타임아웃 동안 과반의 응답을 받지 못해 리더에서 물러납니다.";
    ENTRIES_REFUSED = "A follower lacks the preceding entry and hints where to retry.",
        "팔로워에 바로 앞 항목이 없어, 어디부터 보내야 하는지 알려 줍니다.";
    NEXT_DECREASED = "The leader backs up to an index where the logs may match.",
        "리더가 두 로그가 일치할 만한 위치로 되돌아갑니다.";
    RECOVERED = "This follower’s log matches, so entries are now pipelined.",
        "팔로워의 로그가 일치해 응답을 기다리지 않고 항목을 보냅니다.";
    SENT_SNAPSHOT = "The entries this follower needs were compacted, so the leader sends a snapshot.",
        "팔로워에 필요한 항목이 리더에도 남아 있지 않아 스냅샷을 보냅니다.";
    SNAPSHOT_REPORTED = "The snapshot was sent; the leader probes the follower’s progress.",
        "스냅샷을 보낸 뒤, 팔로워가 어디까지 받았는지 확인합니다.";
    UNREACHABLE = "A follower is unreachable; the leader probes it before sending more.",
        "팔로워에 연결할 수 없어, 더 보내기 전에 상태부터 확인합니다.";
    NO_LEADER = "There is no known leader to handle this request.",
        "이 요청을 처리할 리더를 알지 못합니다.";
    CHANGE_IGNORED = "Only one membership change may be pending, so this one is ignored.",
        "멤버 변경은 한 번에 하나씩만 할 수 있어 이 변경은 무시합니다.";
    TRANSFER_STARTED = "It starts a leadership transfer by bringing the target up to date.",
        "리더십 이양 요청을 받고, 먼저 다음 리더가 로그를 따라잡게 합니다.";
    TIMEOUT_NOW = "The target is up to date and is told to campaign immediately.",
        "다음 리더가 모든 항목을 가졌으므로 바로 후보로 나서라고 알립니다.";
    TRANSFER_ABORTED = "The leadership transfer timed out; the leader stays.",
        "리더십 이양이 타임아웃되어 리더가 유지됩니다.";
    STARTED = "It starts from the state on its disk.", "디스크에 저장된 상태에서 시작합니다.";
    MEMBERS_CHANGED = "This is the new membership.", "이제부터 이 멤버들로 구성됩니다.";
    REJECTS_APPEND = "It rejects the entries: it lacks the preceding one.",
        "바로 앞 항목이 없어 거절합니다.";
    CONFLICT = "Its log conflicts with the leader’s from here.",
        "여기부터 로그가 리더와 충돌합니다.";
    OVERWRITES = "It overwrites uncommitted entries with the leader’s.",
        "커밋되지 않은 항목을 리더의 항목으로 덮어씁니다.";
    RESTORES = "It replaces its state with a snapshot.",
        "자기 상태를 스냅샷으로 교체합니다.";
    RESTORED = "It restored the snapshot, and its log continues from there.",
        "스냅샷을 적용했고, 로그는 그다음부터 이어집니다.";
    PRE_VOTE_REQUESTED = "It sent a PreVote request.", "PreVote 요청을 보냈습니다.";
    PRE_VOTE_GRANTED = "The PreVote was granted.", "PreVote 찬성을 받았습니다.";
    PRE_VOTE_REJECTED = "The PreVote was rejected.", "PreVote가 거절되었습니다.";
    PRE_VOTE_TALLIED = "It tallies the PreVote; a majority lets it campaign.",
        "PreVote를 집계합니다. 과반이면 후보가 됩니다.";
    PRE_VOTE_CAST = "It granted the PreVote, which is not a vote yet.",
        "PreVote에 찬성했습니다. 아직 실제 투표는 아닙니다.";
}

// Message fields.
crate::texts! {
    TYPE = "The message type.", "메시지 유형";
    FROM = "The sender’s ID.", "보낸 멤버의 ID";
    TO = "The receiver’s ID.", "받는 멤버의 ID";
    TERM = "The sender’s term. A higher one makes the receiver a follower; a lower one is ignored.",
        "보낸 멤버의 임기입니다. 받는 쪽보다 높으면 받는 쪽이 팔로워가 되고, 낮으면 무시됩니다.";
    LOG_TERM = "The term of the entry at index. Term and index together identify an entry.",
        "index 위치에 있는 항목의 임기입니다. 임기와 인덱스로 항목 하나를 식별합니다.";
    INDEX = "A log index: the entry before those sent, the last one stored, or the end of a candidate’s log.",
        "로그 인덱스입니다. 메시지에 따라 직전 항목, 마지막 저장 항목, 후보의 마지막 항목을 가리킵니다.";
    ENTRIES = "The entries to append, as term/index. If there are none, only the commit index is new.",
        "추가할 항목의 임기/인덱스입니다. 없으면 commit만 새로 알리는 메시지입니다.";
    COMMIT = "The sender’s commit index. The receiver may apply entries up to it.",
        "보낸 멤버의 커밋 인덱스입니다. 받는 멤버는 여기까지 적용할 수 있습니다.";
    REJECT = "True if the entries or the vote request were rejected.",
        "거절 여부입니다. 항목이 이어지지 않거나 표를 주지 않을 때 true입니다.";
    REJECT_HINT = "Where the logs may match, so the leader need not back up entry by entry.",
        "두 로그가 일치할 만한 위치입니다. 덕분에 리더가 항목을 하나씩 되짚지 않습니다.";
    CONTEXT = "Marks a read waiting for a quorum, or an election for a leadership transfer.",
        "쿼럼 확인을 기다리는 읽기, 또는 리더십 이양을 위한 선출이라는 표시입니다.";
    SNAPSHOT = "The full state up to this term/index, sent instead of entries.",
        "항목 대신 보내는, 이 임기/인덱스까지 적용된 전체 상태입니다.";
    SENT = "When it was sent.", "보낸 시각";
    ARRIVES = "When it arrives.", "도착 시각";
}
