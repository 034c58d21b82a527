//! The sentence above the picture: the steps of a story, and the state of the user's pods.

crate::texts! {
    INVITATION = "`A whole Kubernetes cluster, simulated in this page:` press Apply to watch it work.",
        "`쿠버네티스 클러스터 전체를 이 페이지에서 시뮬레이션합니다.` 적용을 눌러 보세요.";
    NO_PODS = "The cluster has no pods of yours.", "클러스터에 직접 만든 파드가 없습니다.";
    step_of(number: usize, total: usize) = "{number} of {total}", "{number} / {total}";
    SKIP = "Skip", "건너뛰기";
    WHY = "Why", "원인 보기";
    why_node(node: &str) = "Why {node}?", "왜 {node}일까요?";
    ALL_STEPS = "All steps", "모든 단계";
    ZOOM_IN = "Zoom into the timeline", "타임라인 확대";
    ZOOM_OUT = "Show the whole timeline", "타임라인 전체 보기";
    AGE_LABEL = "Cluster age", "가동 시간";
    AGE = "Time since the cluster started", "클러스터가 시작된 뒤 흐른 시간";

    SEND = "Send", "요청";
    sends(program: &str, kind: &str, name: &str) =
        "{program} sends the {kind} `{name}` to the API server.",
        "{program}{이} {kind} `{name}`{을} API 서버로 보냅니다.";
    sends_change(program: &str, kind: &str, name: &str) =
        "{program} asks the API server to change the {kind} `{name}`.",
        "{program}{이} API 서버에 {kind} `{name}`의 변경을 요청합니다.";
    STORE = "Store", "저장";
    stored(kind: &str, name: &str) =
        "The API server checked the {kind} `{name}` and stored it in etcd.",
        "API 서버가 {kind} `{name}`{을} 검사하고 etcd에 저장했습니다.";
    REFUSED = "Refused", "거부";
    refused(kind: &str, name: &str, reason: &str) =
        "The API server refused the {kind} `{name}`: {reason}",
        "API 서버가 {kind} `{name}`{을} 거부했습니다: {reason}";
    created(controller: &str, kind: &str, name: &str) =
        "{controller}, part of the controller manager, created the {kind} `{name}`.",
        "컨트롤러 매니저 안의 {controller}{이} {kind} `{name}`{을} 만들었습니다.";
    updated(controller: &str, kind: &str, name: &str) =
        "{controller}, part of the controller manager, updated the {kind} `{name}`.",
        "컨트롤러 매니저 안의 {controller}{이} {kind} `{name}`{을} 변경했습니다.";
    PODS = "Pods", "파드";
    created_pod(controller: &str, pod: &str) =
        "{controller} created the pod `{pod}`, one copy of your app: so far, only a record.",
        "{controller}{이} 앱의 실행 단위인 파드 `{pod}`{을} 만들었습니다. 아직은 기록일 뿐입니다.";
    SCHEDULE = "Schedule", "스케줄링";
    scheduled(node: &str, pod: &str) =
        "The scheduler chose `{node}` for the pod `{pod}`.",
        "스케줄러가 파드 `{pod}`{을} `{node}`에 배정했습니다.";
    PULL = "Pull image", "이미지 받기";
    pulling(node: &str, image: &str, pod: &str) =
        "The kubelet on `{node}` asks the runtime to download `{image}` for `{pod}`.",
        "`{node}`의 kubelet이 런타임을 통해 `{pod}`의 이미지 `{image}`{을} 내려받습니다.";
    INIT = "Init", "초기화";
    started_init(node: &str, container: &str, pod: &str) =
        "The runtime on `{node}` started the init container `{container}` of `{pod}`.",
        "`{node}`의 런타임이 `{pod}`의 초기화 컨테이너 `{container}`{을} 시작했습니다.";
    START = "Start", "시작";
    started(node: &str, container: &str, pod: &str) =
        "The runtime on `{node}` started the container `{container}` of `{pod}`.",
        "`{node}`의 런타임이 `{pod}`의 컨테이너 `{container}`{을} 시작했습니다.";
    READY = "Ready", "준비 완료";
    ready(node: &str, pod: &str) =
        "The kubelet on `{node}` reported that the pod `{pod}` is `ready`.",
        "`{node}`의 kubelet이 파드 `{pod}`{이} `준비되었다`고 보고했습니다.";
    COMPLETE = "Complete", "완료";
    completed(node: &str, pod: &str) =
        "The kubelet on `{node}` reported that the pod `{pod}` has `completed`.",
        "`{node}`의 kubelet이 파드 `{pod}`{이} `완료되었다`고 보고했습니다.";
    PROBLEM = "Problem", "문제";
    not_ready(pod: &str) = "The pod `{pod}` is not ready.", "파드 `{pod}`{이} 준비되지 않았습니다.";
    is_stuck(kind: &str, name: &str) =
        "The {kind} `{name}` has a problem.", "{kind} `{name}`에 문제가 있습니다.";

    REQUESTS_FAIL = "`Requests have just failed.`", "`방금 요청이 실패했습니다.`";
    of_pod(pod: &str) = " (pod `{pod}`)", " (파드 `{pod}`)";
    rolling_out(workload: &str, new: u32, old: usize, wanted: u32) =
        "{workload} is changing its pods: `{new} new` and `{old} old` are ready, of {wanted} wanted.",
        "{workload}의 파드 {wanted}개를 교체하는 중입니다. `새 파드 {new}개`와 `이전 파드 {old}개`가 준비 상태입니다.";
    one_ready(pod: &str, node: &str) =
        "The pod `{pod}` is ready on `{node}`.", "파드 `{pod}`{이} `{node}`에서 준비되었습니다.";
    all_ready_of(count: usize, workload: &str) =
        "All `{count} pods` of `{workload}` are ready.",
        "`{workload}`의 `파드 {count}개`가 모두 준비되었습니다.";
    all_ready(count: usize) =
        "All `{count} pods` of yours are ready.", "`파드 {count}개`가 모두 준비되었습니다.";
    NONE_READY = "No pod of yours is ready.", "준비된 파드가 없습니다.";
    ready_pods(ready: &str, total: &str) =
        "Ready pods: `{ready} of {total}`", "준비된 파드: `{total}개 중 {ready}개`";
    none_ready_of(total: usize) =
        "`0 of {total} pods` are ready.", "`파드 {total}개` 중 준비된 파드가 없습니다.";
    first_ready(total: usize) =
        "`1 of {total} pods` is ready.", "`파드 {total}개 중 1개`가 준비되었습니다.";
    some_ready(ready: usize, total: usize) =
        "`{ready} of {total} pods` are ready.", "`파드 {total}개 중 {ready}개`가 준비되었습니다.";
    has_status(pod: &str, status: &str) =
        "The status of `{pod}` is `{status}`.", "`{pod}`의 상태는 `{status}`입니다.";
    has_no_node(pod: &str) =
        "The pod `{pod}` is waiting for a node.", "파드 `{pod}`{이} 노드 배정을 기다립니다.";
    is_silent(pod: &str) =
        "The status of `{pod}` may be out of date: its node does not report.",
        "노드의 보고가 끊겨 `{pod}`의 상태가 실제와 다를 수 있습니다.";
    lacks_pods(workload: &str) =
        "The API server refuses new pods of `{workload}`.",
        "API 서버가 `{workload}`의 새 파드를 거부합니다.";
}
