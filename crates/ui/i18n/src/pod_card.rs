//! Messages of a pod's card and close-up.

use crate::texts;

texts! {
    ZOOM = "Look inside", "내부 보기";
    close_up(pod: &str) = "Inside pod {pod}", "파드 {pod} 내부";
    BACK_TO_MAP = "Back to the map", "맵으로 돌아가기";
    BACK_TO_APP = "Back to the app", "앱으로 돌아가기";
    SUCCESSOR = "Show the newest pod", "최신 파드 보기";

    seconds(count: u64) = "{count} s", "{count}초";
    minutes(count: u64) = "{count} min", "{count}분";
    hours(count: u64) = "{count} h", "{count}시간";
    ago(time: &str) = "{time} ago", "{time} 전";
    lasting(time: &str) = "for {time}", "{time}째";
    NOW = "now", "현재";

    NAMESPACE = "namespace", "네임스페이스";
    env_from(source: &str) = "from {source}", "출처: {source}";
    env_now(source: &str, value: &str) = "{source} now has {value}", "{source}의 현재 값: {value}";
    env_changed(source: &str) = "{source} has changed", "{source} 변경됨";

    NODE = "Node", "노드";
    NO_NODE = "Not on a node", "배정된 노드 없음";
    POD = "Pod", "파드";
    GONE = "Does not exist", "존재하지 않음";
    ADDRESS = "Address", "주소";
    LAST_REPORTED = "last reported", "마지막 보고";
    ready(ready: u16, all: u16) = "{ready}/{all} ready", "{ready}/{all} 준비됨";
    failed(count: &str) = "{count} failed", "{count}건 실패";
    STILL_IN_ENDPOINTS = "Still in endpoints", "아직 엔드포인트 포함";
    in_service(service: &str) = "In the endpoints of Service `{service}`",
        "서비스 `{service}`의 엔드포인트에 포함";
    out_of_service(service: &str) = "Out of the endpoints of Service `{service}`",
        "서비스 `{service}`의 엔드포인트에서 제외";

    CONTAINER = "Container", "컨테이너";
    OLD_CONTAINER = "Old container", "이전 컨테이너";
    NEW_CONTAINER = "New container", "새 컨테이너";
    NEXT_CONTAINER = "Next container", "다음 컨테이너";
    INIT = "init", "초기화";
    SIDECAR = "sidecar", "사이드카";
    EPHEMERAL = "ephemeral", "임시";
    IMAGE = "Image", "이미지";
    FRESH_COPY = "fresh copy", "새 복사본";
    port(ports: &str) = "port {ports}", "포트 {ports}";
    ONE_RESTART = "1 restart", "재시작 1회";
    restarts(count: u32) = "{count} restarts", "재시작 {count}회";
    started(time: &str) = "Started {time} ago", "{time} 전에 시작";
    exited(code: i32, time: &str) = "Exit code {code}, {time} ago", "종료 코드 {code}, {time} 전";
    last_exit(reason: &str, code: i32, time: &str) = "Last exit: {reason} ({code}), {time} ago",
        "마지막 종료: {reason}({code}), {time} 전";
    restart_in(time: &str) = "Restart in {time}", "{time} 뒤 재시작";
    pull_in(time: &str) = "Next pull in {time}", "{time} 뒤 다시 풀";

    MEMORY = "Memory", "메모리";
    request(amount: &str) = "request {amount}", "요청 {amount}";
    limit(amount: &str) = "limit {amount}", "제한 {amount}";
    capacity(amount: &str) = "node {amount}", "노드 {amount}";
    THROTTLED = "Throttled", "스로틀링";

    KUBELET_JOB = "Starts, checks and stops containers", "컨테이너를 시작, 점검, 중지합니다";
    KUBELET_SILENT = "The node does not report", "노드가 상태를 보고하지 않습니다";
    KUBELET_STAND_IN = "On this node, containers and probes are not simulated",
        "이 노드에서는 컨테이너와 프로브를 시뮬레이션하지 않습니다";
    START = "Start", "시작";
    IN_ORDER = "In order, from top to bottom", "위에서 아래로 차례대로";
    FROM_IMAGE = "Runs a container from the image", "이미지로 컨테이너를 실행합니다";
    RESTART = "Restart", "재시작";
    AT_NEXT_SYNC = "It acts at its first sync after the wait.", "대기가 끝난 뒤 첫 동기화 때 시도합니다.";
    RESTART_RULE = "At once, then after a longer wait each time",
        "처음에는 즉시, 이후에는 점점 오래 기다린 뒤";
    PULL = "Pull the image", "이미지 풀";
    PULL_RULE = "Again, after a longer wait each time", "점점 오래 기다린 뒤 다시 시도";
    STOP = "Stop", "중지";
    grace(time: &str) = "Grace period of {time}", "유예 기간 {time}";
    grace_with_hook(time: &str) = "Grace period of {time}, including preStop",
        "유예 기간 {time}(preStop 포함)";

    STARTUP = "Startup probe", "startup 프로브";
    READINESS = "Readiness probe", "readiness 프로브";
    LIVENESS = "Liveness probe", "liveness 프로브";
    every(time: &str) = "every {time}", "{time}마다";
    NO_RESULT = "No result", "결과 없음";
    WAITING = "Waiting", "대기 중";
    PASSING = "Passing", "통과 중";
    PASSED = "Passed", "통과";
    FAILED = "Failed", "실패";
    NOT_READY = "Not ready", "준비 안 됨";
    failures(count: u32, threshold: u32) = "{count} of {threshold} failures",
        "실패 {count}/{threshold}회";
    results(passed: usize, all: usize) = "{passed} of the last {all} passed",
        "최근 {all}회 중 {passed}회 통과";
    REFUSED = "Refused", "연결 거부";
    TIMED_OUT = "Timeout", "시간 초과";
    no_answer(time: &str) = "No answer within {time}.", "{time} 안에 응답이 없습니다.";
    next_unreadies(name: &str) = "The next failure marks `{name}` as not ready.",
        "다음에 실패하면 `{name}`{을} 준비 안 됨으로 표시합니다.";
    failures_unready(count: u32, name: &str) =
        "{count} failures in a row mark `{name}` as not ready.",
        "{count}회 연속 실패하면 `{name}`{을} 준비 안 됨으로 표시합니다.";
    next_stops(name: &str) = "The next failure stops `{name}`.",
        "다음에 실패하면 `{name}`{을} 중지합니다.";
    failures_stop(count: u32, name: &str) = "{count} failures in a row stop `{name}`.",
        "{count}회 연속 실패하면 `{name}`{을} 중지합니다.";
    next_restarts(name: &str) = "The next failure restarts `{name}`.",
        "다음에 실패하면 `{name}`{을} 재시작합니다.";
    failures_restart(count: u32, name: &str) = "{count} failures in a row restart `{name}`.",
        "{count}회 연속 실패하면 `{name}`{을} 재시작합니다.";
    next_readies(name: &str) = "The next success makes `{name}` ready.",
        "다음에 성공하면 `{name}`{이} 준비 상태가 됩니다.";
    successes_ready(count: u32, name: &str) =
        "{count} more successes in a row make `{name}` ready.",
        "{count}회 더 연속 성공하면 `{name}`{이} 준비 상태가 됩니다.";

    VOLUME = "Volume", "볼륨";
    CLAIM = "Claim", "PVC";
    SHARED = "shared", "공유";
    MISSING = "not found", "찾을 수 없음";
    READ_ONLY = "read-only", "읽기 전용";

    IF_DELETED = "If the pod is deleted", "파드를 삭제하면";
    STOP_PLAN = "Plan for the deletion", "삭제 시 종료 순서";
    may_finish(name: &str) = "`{name}` can finish its work and exit",
        "`{name}`{이} 작업을 마치고 종료할 시간";
    AFTER_MAIN = "The main containers stop first", "메인 컨테이너가 먼저 종료";
    if_running(time: &str) = "{time}, if it still runs", "{time}, 아직 실행 중이면";
    kill_in(phase: &str, time: &str) = "{phase} · SIGKILL in {time}", "{phase} · {time} 뒤 SIGKILL";
    AWAITS_SIGTERM = "Waiting for SIGTERM", "SIGTERM 대기 중";
    killed_after(time: &str) = "SIGKILL after {time}", "{time} 만에 SIGKILL";
    exited_after(time: &str) = "Exited after {time}", "{time} 만에 종료";
}
