//! What etcd's log lines and the fields of its messages mean, in plain words. The engine hands
//! them out, so that they are not loaded with the page.

use crate::raft::{Meaning, MessageField};

use super::Texts;

/// What a line of a member's log means.
// long: one sentence in two languages a meaning.
pub const fn meaning(meaning: Meaning) -> Texts {
    match meaning {
        Meaning::Follows => ["It follows whoever leads this term.", "이 임기의 리더를 따릅니다."],
        Meaning::AsksFirst => [
            "It asks whether it could win; its term stays as it is.",
            "임기는 그대로 두고, 투표하면 이길 수 있는지 먼저 묻습니다.",
        ],
        Meaning::Stands => [
            "It raises its term, votes for itself and asks the others for their votes.",
            "임기를 올리고 자신에게 투표한 뒤, 다른 멤버에게 표를 요청합니다.",
        ],
        Meaning::Leads => [
            "A majority voted for it, so it leads this term.",
            "과반의 표를 얻어 이 임기의 리더가 되었습니다.",
        ],
        Meaning::TimerRanOut => [
            "It heard from no leader for its whole election timeout.",
            "선출 타임아웃 동안 리더에게서 메시지를 받지 못했습니다.",
        ],
        Meaning::MayNotStand => [
            "It may not run for leader: it has no vote, or a change of the members is not applied yet.",
            "투표권이 없거나 아직 적용하지 않은 멤버 변경이 있어 후보가 될 수 없습니다.",
        ],
        Meaning::Asked => [
            "It asked for a vote, and said where its log ends.",
            "자기 로그의 마지막 위치를 알리며 표를 요청했습니다.",
        ],
        Meaning::GotVote => ["It got this vote.", "이 표를 얻었습니다."],
        Meaning::WasRefused => ["It was refused this vote.", "이 표를 거절당했습니다."],
        Meaning::Counted => {
            ["It counts the votes: a majority decides.", "표를 셉니다. 과반이면 이깁니다."]
        }
        Meaning::GaveVote => [
            "It gave its vote of this term: to the first who asked with a log no older than its own.",
            "이 임기의 표를 주었습니다. 로그가 자기보다 오래되지 않은 후보 중 먼저 요청한 쪽이 받습니다.",
        ],
        Meaning::RefusedVote => [
            "It refused: it has voted for another, or the candidate’s log is older than its own.",
            "이미 다른 멤버에게 투표했거나 후보의 로그가 자기보다 오래되어 거절했습니다.",
        ],
        Meaning::KeepsToLeader => [
            "It hears from its leader, and so ignores the candidate.",
            "리더의 메시지를 받고 있으므로 후보의 요청을 무시합니다.",
        ],
        Meaning::LaterTerm => [
            "A message of a higher term: its own term is over, and it becomes a follower.",
            "더 높은 임기의 메시지를 받아, 자기 임기를 끝내고 팔로워가 됩니다.",
        ],
        Meaning::EarlierTerm => [
            "A message of a term that is over is ignored.",
            "이미 끝난 임기의 메시지는 무시합니다.",
        ],
        Meaning::NoQuorum => [
            "It heard from no majority for an election timeout, so it steps down.",
            "선출 타임아웃 동안 과반의 응답을 받지 못해 리더에서 물러납니다.",
        ],
        Meaning::EntriesRefused => [
            "A follower lacks the entry before these, and says where to go on.",
            "팔로워에 바로 앞 항목이 없어, 어디부터 보내야 하는지 알려 줍니다.",
        ],
        Meaning::GoesBack => [
            "The leader goes back to where both logs may agree.",
            "리더가 두 로그가 일치할 만한 위치로 되돌아갑니다.",
        ],
        Meaning::InStep => [
            "This follower has caught up: entries flow without questions.",
            "팔로워가 따라잡았으므로 이제 확인 없이 항목을 계속 보냅니다.",
        ],
        Meaning::SentSnapshot => [
            "The leader no longer has the entries this follower lacks, and sends a snapshot.",
            "팔로워에 필요한 항목이 리더에도 남아 있지 않아 스냅샷을 보냅니다.",
        ],
        Meaning::SnapshotReported => [
            "The snapshot was sent; the leader asks how far the follower is now.",
            "스냅샷을 보낸 뒤, 팔로워가 어디까지 받았는지 확인합니다.",
        ],
        Meaning::Unreachable => [
            "A follower could not be reached; the leader checks on it before it sends more.",
            "팔로워에 연결할 수 없어, 더 보내기 전에 상태부터 확인합니다.",
        ],
        Meaning::NobodyToAsk => {
            ["It knows of no leader who could do this.", "이 작업을 처리할 리더를 알지 못합니다."]
        }
        Meaning::ChangeIgnored => [
            "Members change one at a time, so this change is not taken.",
            "멤버 변경은 한 번에 하나씩만 할 수 있어 이 변경은 받지 않습니다.",
        ],
        Meaning::HandsOver => [
            "It was asked to hand over, and first brings its successor up to date.",
            "리더를 넘기라는 요청을 받고, 먼저 다음 리더가 로그를 따라잡게 합니다.",
        ],
        Meaning::TellsHeir => [
            "The successor has everything, and is told to run for leader at once.",
            "다음 리더가 모든 항목을 가졌으므로 바로 후보로 나서라고 알립니다.",
        ],
        Meaning::HandOverFailed => [
            "The successor did not take over in time; the leader goes on.",
            "제때 이어받지 못해 기존 리더가 계속 맡습니다.",
        ],
        Meaning::Started => {
            ["It starts from what is on its disk.", "디스크에 저장된 상태에서 시작합니다."]
        }
        Meaning::MembersChanged => {
            ["From now on these are the members.", "이제부터 이 멤버들로 구성됩니다."]
        }
        Meaning::DoesNotFit => [
            "It lacks the entry before these, and refuses them.",
            "바로 앞 항목이 없어 거절합니다.",
        ],
        Meaning::Conflict => {
            ["From here on its log differs from the leader’s.", "여기부터 로그가 리더와 다릅니다."]
        }
        Meaning::Overwrites => [
            "It replaces entries that were never committed by the leader’s.",
            "커밋되지 않은 항목을 리더의 항목으로 덮어씁니다.",
        ],
        Meaning::Restores => {
            ["It takes a snapshot in place of its own state.", "자기 상태를 스냅샷으로 교체합니다."]
        }
        Meaning::Restored => [
            "It holds what the snapshot held, and its log goes on from there.",
            "스냅샷을 적용했고, 로그는 그다음부터 이어집니다.",
        ],
    }
}

/// What a field of a message means.
pub const fn message_field(field: MessageField) -> Texts {
    match field {
        MessageField::Type => ["What the message is for.", "메시지의 용도"],
        MessageField::From => ["The id of the sender.", "보낸 멤버의 ID"],
        MessageField::To => ["The id of the receiver.", "받는 멤버의 ID"],
        MessageField::Term => [
            "The sender’s term. A higher one makes the receiver a follower; a lower one is \
                 ignored.",
            "보낸 멤버의 임기입니다. 받는 쪽보다 높으면 받는 쪽이 팔로워가 되고, 낮으면 \
                 무시됩니다.",
        ],
        MessageField::LogTerm => [
            "The term of the entry at index. Term and index together identify an entry.",
            "index 위치에 있는 항목의 임기입니다. 임기와 인덱스로 항목 하나를 식별합니다.",
        ],
        MessageField::Index => [
            "A place in the log: the entry before those sent, the last one stored, or the end \
                 of a candidate’s log.",
            "로그의 위치입니다. 보낸 항목의 바로 앞, 마지막으로 저장한 항목, 또는 후보 로그의 \
                 끝을 나타냅니다.",
        ],
        MessageField::Entries => [
            "The entries to append, as term/index. If there are none, only the commit index is \
                 new.",
            "추가할 항목의 임기/인덱스입니다. 없으면 commit만 새로 알리는 메시지입니다.",
        ],
        MessageField::Commit => [
            "The sender knows that entries are committed up to here; the receiver may apply \
                 them.",
            "보낸 멤버가 아는 커밋 위치입니다. 받는 멤버는 여기까지 적용할 수 있습니다.",
        ],
        MessageField::Reject => [
            "Whether the answer is no: the entries do not fit, or the vote is refused.",
            "거절 여부입니다. 항목이 이어지지 않거나 표를 주지 않을 때 true입니다.",
        ],
        MessageField::RejectHint => [
            "Where the logs may agree, so that the leader need not go back entry by entry.",
            "두 로그가 일치할 만한 위치입니다. 덕분에 리더가 항목을 하나씩 되짚지 않습니다.",
        ],
        MessageField::Context => [
            "A read that waits for a quorum, or a sign that the leader itself wants this \
                 election.",
            "쿼럼 확인을 기다리는 읽기, 또는 리더가 직접 요청한 선출이라는 표시입니다.",
        ],
        MessageField::Snapshot => [
            "All that was applied up to this term/index, in place of entries.",
            "항목 대신 보내는, 이 임기/인덱스까지 적용된 전체 상태입니다.",
        ],
        MessageField::Sent => ["When it was sent.", "보낸 시각"],
        MessageField::Arrives => ["When it arrives.", "도착 시각"],
    }
}
