//! Messages of *Why this spread?*, and of its reruns.

use crate::texts;

texts! {
    TITLE = "Why this spread?", "왜 이렇게 분산되었나요?";
    OLD = "old", "이전";
    LAST_PLACED = "The last pod is placed", "마지막 파드를 배치할 때";
    AFTERWARDS = "Then pods leave", "파드가 빠진 뒤";
    ALLOWED = "allowed", "허용됨";
    NEVER_CHECKED = "never checked", "검사하지 않음";
    THE_MOST = "the most", "가장 많음";
    THE_FEWEST = "the fewest", "가장 적음";
    skew(most: u32, fewest: u32, skew: u32, allowed: u32) =
        "skew: {most} − {fewest} = {skew}, but maxSkew is {allowed}",
        "편차 {most} − {fewest} = {skew}, maxSkew는 {allowed}";
    left_out(count: usize) = "{count} more are not drawn", "{count}곳은 생략";
    pods(count: u32, all: u32) = "{count} of {all}", "{all}개 중 {count}개";
    FILTERS = "Pods that could not go to every worker", "갈 수 없는 워커 노드가 있던 파드";
    SCORES = "How each pod’s node was chosen", "각 파드의 노드를 정한 이유";
    BY_CONSTRAINT = "a spread constraint ruled nodes out", "분산 제약 조건이 일부 노드를 제외";
    BY_NODE_AFFINITY = "a node selector or affinity ruled nodes out", "노드 셀렉터나 어피니티가 일부 노드를 제외";
    BY_POD_AFFINITY = "pod affinity or anti-affinity ruled nodes out", "파드 어피니티나 안티어피니티가 일부 노드를 제외";
    BY_TAINT = "a taint ruled nodes out", "테인트가 일부 노드를 제외";
    BY_CORDON = "a node was cordoned", "cordon된 노드를 제외";
    BY_ROOM = "some nodes had no room", "여유 리소스가 없는 노드를 제외";
    BY_OTHER = "volumes, ports or devices ruled nodes out", "볼륨, 포트, 장치 조건이 일부 노드를 제외";
    ONLY_ONE = "only one node was left", "남은 노드가 하나뿐";
    DRAWN = "the best scores were equal, so chance chose", "최고 점수가 같아 무작위로 선택";
    FEWEST = "the score for fewer such pods won", "같은 파드가 적은 쪽이 점수에서 앞섬";
    EMPTIEST = "the score for free CPU and memory won", "CPU와 메모리 여유가 큰 쪽이 점수에서 앞섬";
    BALANCED = "the score for even use of CPU and memory won", "CPU와 메모리를 고르게 쓰는 쪽이 점수에서 앞섬";
    HAD_IMAGE = "the score for having the image won", "이미지를 이미 가진 쪽이 점수에서 앞섬";
    POD_AFFINITY = "the score for pod affinity or anti-affinity won", "파드 어피니티나 안티어피니티 점수에서 앞섬";
    NODE_AFFINITY = "the score for node affinity won", "노드 어피니티 점수에서 앞섬";
    SOFT_TAINT = "the score for fewer PreferNoSchedule taints won", "PreferNoSchedule 테인트가 적은 쪽이 점수에서 앞섬";
    OTHER_SCORE = "another score won", "그 밖의 점수에서 앞섬";
    UNKNOWN = "no decision of the scheduler is on record", "스케줄러의 결정 기록이 없음";
    RUN_AGAIN = "Run it 20 times", "20번 다시 실행";
    SAME_COMMANDS = "Your commands, with 20 other seeds", "같은 명령을 다른 시드 20개로 실행";
    with_fix(label: &str) = "The same, and then “{label}”", "이어서 “{label}”까지 실행";
    uneven(count: usize, all: usize) = "{count} of {all} end uneven", "{all}번 중 {count}번 불균등";
    run(number: usize, counts: &str) = "Run {number}: {counts}", "{number}번째 실행: {counts}";
    UNSETTLED = "did not come to rest", "안정되지 않음";
    FAILED = "The runs could not be finished.", "실행을 끝내지 못했습니다.";
}
