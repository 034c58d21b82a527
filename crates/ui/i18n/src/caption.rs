//! The sentence above the picture: the faults of the cluster, and the state of the user's pods.

crate::texts! {
    INVITATION = "`A whole Kubernetes cluster, simulated in this page:` press Apply to watch it work.",
        "`쿠버네티스 클러스터 전체를 이 페이지에서 시뮬레이션합니다.` 적용을 눌러 보세요.";
    NO_PODS = "The cluster has no pods of yours.", "클러스터에 직접 만든 파드가 없습니다.";
    job_expired(job: &str, seconds: i64) =
        "Job `{job}` was deleted {seconds} s after it finished, as `ttlSecondsAfterFinished` says.",
        "`ttlSecondsAfterFinished`에 따라 잡 `{job}` 완료 {seconds}초 뒤에 삭제되었습니다.";
    step_of(number: usize, total: usize) = "{number} of {total}", "{number} / {total}";
    SKIP = "Skip", "건너뛰기";
    WHY = "Why", "원인 보기";
    why_node(node: &str) = "Why {node}?", "왜 {node}일까요?";
    ALL_STEPS = "All steps", "모든 단계";
    ZOOM_IN = "Zoom into the timeline", "타임라인 확대";
    ZOOM_OUT = "Show the whole timeline", "타임라인 전체 보기";
    AGE_LABEL = "Cluster age", "가동 시간";
    AGE = "Time since the cluster started", "클러스터가 시작된 뒤 흐른 시간";

    NO_API_SERVER = "`No API server is running.`", "`실행 중인 API 서버가 없습니다.`";
    no_majority(running: usize, voters: usize) =
        "`etcd has lost its majority`, with {running} of {voters} member{s} running.",
        "`etcd가 과반을 잃었습니다.` 멤버 {voters}개 중 {running}개만 실행 중입니다.";
    NO_ETCD_LEADER = "`etcd has no leader.`", "`etcd에 리더가 없습니다.`";
    NO_BALANCER = "`The load balancer of the API servers is stopped.`", "`API 서버의 로드 밸런서가 중지되었습니다.`";
    NOTHING_CHANGES = "No object can change, but containers that run go on running.",
        "오브젝트를 바꿀 수 없지만, 실행 중인 컨테이너는 계속 동작합니다.";
    NO_CONTROLLERS = "`No controller manager is active.`", "`활성 상태인 컨트롤러 매니저가 없습니다.`";
    NOTHING_IS_REPLACED = "Workloads get no new pods.", "워크로드의 새 파드가 만들어지지 않습니다.";
    NO_SCHEDULER = "`No scheduler is active.`", "`활성 상태인 스케줄러가 없습니다.`";
    NOTHING_IS_PLACED = "New pods get no node.", "새 파드가 노드에 배정되지 않습니다.";
    is_off(host: &str) = "`{host}` is powered off.", "`{host}`의 전원이 꺼져 있습니다.";
    are_off(count: usize) = "`{count} machines` are powered off.", "`머신 {count}대`의 전원이 꺼져 있습니다.";
    link_is_cut(a: &str, b: &str) = "The link `{a} – {b}` is cut.", "`{a} – {b}` 링크가 끊겨 있습니다.";
    links_are_cut(count: usize) = "`{count} links` are cut.", "`링크 {count}개`가 끊겨 있습니다.";
    is_stopped(program: &str, host: &str) =
        "`{program}` on `{host}` is not running.", "`{host}`의 `{program}`{이} 실행 중이 아닙니다.";
    is_impaired(program: &str, host: &str) =
        "`{program}` on `{host}` does not work properly.", "`{host}`의 `{program}`{이} 정상 동작하지 않습니다.";
    is_not_ready(node: &str) = "`{node}` is NotReady.", "`{node}`{이} NotReady 상태입니다.";

    REQUESTS_FAIL = "`Requests have just failed.`", "`방금 요청이 실패했습니다.`";
    too_many(present: usize, wanted: usize) =
        "`{present} pod{s}` present, with `{wanted}` wanted.", "파드가 `{present}개` 있습니다. 목표는 `{wanted}개`입니다.";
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
        "Your `{count} pods` are ready.", "`파드 {count}개`가 모두 준비되었습니다.";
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
