//! The narrator's words for one write inside etcd.

crate::texts! {
    INSIDE_ETCD = "Inside etcd", "etcd 내부 보기";
    SINGLE_MESSAGES = "Each message", "메시지별로 보기";
    OPEN_RAFT = "Open in Raft", "Raft에서 열기";

    asks(host: &str, object: &str) = "The API server on `{host}` asks the etcd member beside it to store {object}.",
        "`{host}`의 API 서버가 같은 마스터의 etcd 멤버에게 {object}의 저장을 요청합니다.";
    asks_to_delete(host: &str, object: &str) = "The API server on `{host}` asks the etcd member beside it to delete {object}.",
        "`{host}`의 API 서버가 같은 마스터의 etcd 멤버에게 {object}의 삭제를 요청합니다.";
    forwards(leader: &str, index: u64) =
        "That member passes it to the `leader` on {leader}, which adds it to its log as `entry {index}`.",
        "이 멤버가 {leader}의 `리더`에게 넘기고, 리더는 로그에 `{index}번 항목`으로 추가합니다.";
    proposes(index: u64) = "That member is the `leader`, and adds it to its log as `entry {index}`.",
        "이 멤버가 `리더`이므로 로그에 `{index}번 항목`으로 추가합니다.";
    copies(host: &str) = "The leader sends a copy to each follower, and `{host}` is the first of them to have it on disk.",
        "리더가 팔로워마다 사본을 보내고, 그중 `{host}`{이} 먼저 디스크에 기록합니다.";
    commits(present: usize, voters: usize) = "{present} of {voters} copies are a `majority`, so the leader `commits` the entry.",
        "사본 {voters}개 중 {present}개면 `과반`이므로 리더가 항목을 `커밋`합니다.";
    NO_WAITING = "It does not wait for the rest.", "나머지는 기다리지 않습니다.";
    hears_and_applies(host: &str, index: u64) = "`{host}` hears that entry {index} is committed, and `applies` it to its store.",
        "`{host}`{이} {index}번이 커밋되었음을 전달받고 저장소에 `적용`합니다.";
    applies(host: &str, index: u64) = "{host} `applies` entry {index} to its store.",
        "`{host}`{이} {index}번 항목을 저장소에 `적용`합니다.";
    answers(host: &str, client: &str) = "Only now does the API server on {host} `answer` {client}.",
        "이제야 {host}의 API 서버가 {client}에 `응답`합니다.";
    watched(client: &str) = "The same change reaches {client} as a `watch event`.",
        "같은 변경이 {client}에 `watch 이벤트`로 전달됩니다.";
    AND_SO_ON = "Every later change is an entry of this log too, and makes the same trip.",
        "이후의 변경도 모두 이 로그의 항목이 되어 같은 길을 갑니다.";
    program_on(program: &str, host: &str) = "the {program} on {host}", "{host}의 {program}";

    reaches(client: &str, host: &str) = "The request of {client} reaches the API server on `{host}`.",
        "{client}의 요청이 `{host}`의 API 서버에 도착합니다.";
    passes_on(host: &str, leader: &str) = "`{host}` passes the write to the leader on `{leader}`.",
        "`{host}`{이} 쓰기를 `{leader}`의 리더에게 넘깁니다.";
    gets_copy(host: &str) = "The leader’s copy reaches `{host}`.", "리더가 보낸 사본이 `{host}`에 도착합니다.";
    confirms(host: &str) = "`{host}` confirms its copy to the leader.", "`{host}`{이} 사본을 기록했다고 리더에게 알립니다.";
    hears(host: &str) = "The leader tells `{host}` of the commit.", "리더가 `{host}`에 커밋을 알립니다.";
    reports(host: &str) = "The member on `{host}` tells its API server that the write is done.",
        "`{host}`의 멤버가 쓰기가 끝났음을 API 서버에 알립니다.";
    in_memory(host: &str, index: u64) = "`{host}` has entry {index}, so far only `in memory`.",
        "`{host}`의 로그에 {index}번이 추가되었지만 아직 `메모리에만` 있습니다.";
    on_disk(host: &str, index: u64) = "`{host}` has entry {index} `on disk`.", "`{host}`{이} {index}번을 `디스크에` 기록했습니다.";

    STORE = "Store", "저장 요청";
    PROPOSE = "Propose", "제안";
    COPY = "Copy", "복제";
    MAJORITY = "Majority", "과반";
    APPLY = "Apply", "적용";
    ANSWER = "Answer", "응답";
    WATCH = "Watch", "watch";
    LATER = "And so on", "그다음";

    I_HAVE_IT = "I have it", "기록했음";
    COMMITTED = "committed", "커밋됨";
    STORED = "stored", "저장됨";
}
