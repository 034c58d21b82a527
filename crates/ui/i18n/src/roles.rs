//! A learner in the place of a component or of an etcd member.

crate::texts! {
    YOU = "You", "나";
    AS_SCHEDULER = "as the scheduler", "스케줄러 역할";
    AS_REPLICA_SET_CONTROLLER = "as ReplicaSet controller", "레플리카셋 컨트롤러 역할";
    AS_ENDPOINT_SLICE_CONTROLLER = "as EndpointSlice controller", "엔드포인트슬라이스 컨트롤러 역할";

    GRANT = "Grant the vote", "투표하기";
    ACCEPT = "Accept", "수락하기";
    REFUSE = "Refuse", "거부하기";
    asks_for_vote(member: &str) = "{member} asks for your vote", "{member}{이} 표를 요청합니다";
    sends_entry(member: &str, index: u64) = "{member} sends you entry {index}",
        "{member}{이} {index}번 항목을 보냈습니다";
    sends_entries(member: &str, first: u64, last: u64) =
        "{member} sends you the entries {first} to {last}",
        "{member}{이} {first}~{last}번 항목을 보냈습니다";
    TERM = "Term", "임기";
    LAST_ENTRY = "Last entry", "마지막 항목";
    PREVIOUS_ENTRY = "Entry before", "직전 항목";
    vote_in_term(term: u64) = "Vote in term {term}", "임기 {term}의 표";
    entry(index: u64, term: u64) = "#{index}, term {term}", "{index}번, 임기 {term}";
    NONE = "none", "없음";
}

/// Returns the words below the learner's name, for a role of `show you`.
pub fn role(name: &str) -> crate::Texts {
    match name {
        "scheduler" => AS_SCHEDULER,
        "replicaset-controller" => AS_REPLICA_SET_CONTROLLER,
        _ => AS_ENDPOINT_SLICE_CONTROLLER,
    }
}
