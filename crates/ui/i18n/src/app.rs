//! Messages of the App view.

use crate::texts;

texts! {
    APP = "App", "앱";
    EMPTY = "No application yet", "아직 애플리케이션이 없습니다";
    EMPTY_HINT = "Apply workloads and Services to see how they connect.",
        "워크로드와 서비스를 적용하면 서로 어떻게 연결되는지 보여 줍니다.";
    USERS = "Users", "사용자";
    OUTSIDE = "outside", "외부";
    INSIDE = "inside", "내부";
    OUTSIDE_CLUSTER = "Outside the cluster", "클러스터 외부";
    INSIDE_CLUSTER = "Inside the cluster", "클러스터 내부";
    DOOR = "The way into the cluster", "클러스터로 들어오는 입구";
    node_port(ports: &str) = "node port {ports}", "노드 포트 {ports}";
    would_call(target: &str) = "Requests will go to {target}.", "요청 대상: {target}";
    would_expose(workload: &str) = "{workload} gets a Service first.", "먼저 {workload}의 서비스를 만듭니다.";
    cannot_call(workload: &str) = "Orrery found no Service that leads users to {workload}.",
        "{workload}에 요청을 보낼 서비스를 찾지 못했습니다.";
    NO_TARGET = "No Service can take requests from users.", "사용자 요청을 받을 서비스가 없습니다.";
    ZOOM_IN = "Enlarge the diagram", "다이어그램 확대";
    ZOOM_OUT = "Shrink the diagram", "다이어그램 축소";
    FIT = "Fit the whole diagram", "다이어그램 전체 보기";
    DECLARED = "Declared", "선언됨";
    ASSUMED = "Assumed", "가정";
    INCOMPLETE = "Programs may make calls that no manifest names.",
        "매니페스트에 드러나지 않는 호출이 더 있을 수 있습니다.";
    more(count: usize) = "{count} more", "{count}개 더 보기";
    FEWER = "Show fewer", "접기";
    ONE_WARNING = "1 warning", "경고 1개";
    warnings(count: usize) = "{count} warnings", "경고 {count}개";
    omitted(count: usize) = "The view is full. Cards and edges left out: {count}.",
        "카드와 연결선이 너무 많아 {count}개는 표시하지 않습니다.";
    ROOT_CAUSE = "Failures begin here", "실패가 시작된 곳";
    WHY = "Why", "원인 보기";

    PART = "Part", "구성 요소";
    PODS = "Pods", "파드";
    SENDS_TO = "Sends requests to", "요청 대상";
    NOTES = "Configuration and notes", "설정 및 참고";
    ready(ready: usize, wanted: usize) = "{ready}/{wanted} ready", "{ready}/{wanted} 준비됨";
    NO_PODS = "No pods", "파드 없음";
    SCALED_TO_ZERO = "Scaled to 0", "레플리카 0개";
    NO_CONTROLLER = "No controller pod", "컨트롤러 파드 없음";
    NO_RUN = "No Job is running", "실행 중인 잡 없음";
    node_is_off(node: &str) = "{node} is off", "{node} 꺼짐";
    node_is_silent(node: &str) = "{node} is silent", "{node} 응답 없음";
    SILENT = "silent", "응답 없음";
    STILL_READY = "still Ready", "아직 Ready";
    NO_NODE = "no node", "미배정";
    nodes(count: usize) = "{count} nodes", "노드 {count}개";
    component_is_down(name: &str) = "{name} is not working", "{name} 동작 안 함";
    /// A node's pods without those of the system, one of which may serve an Ingress.
    own_pods(count: usize) = "{count} app pod{s}", "앱 파드 {count}개";
    old_pods(count: usize) = "{count} old", "이전 {count}개";
    new_pods(count: usize) = "{count} new", "신규 {count}개";
    pods_of_revision(number: u64, count: usize) = "#{number} · pods: {count}", "#{number} · 파드 {count}개";
    restart_count(count: i64) = "Restarts: {count}", "재시작 {count}회";
    restarts(reason: &str, count: i64) = "{reason} · restarts: {count}", "{reason} · 재시작 {count}회";

    claim(name: &str, size: &str) = "Claim `{name}` {size}", "PVC `{name}` {size}";
    budget_min(count: &str) = "Budget `min {count}`", "PDB `최소 {count}`";
    budget_max(count: &str) = "Budget `max {count} down`", "PDB `최대 {count} 중단`";
    attached(kind: &str, name: &str) = "{kind} `{name}`", "{kind} `{name}`";
    absent(kind: &str, name: &str) = "No {kind} `{name}` (optional)", "{kind} `{name}` 없음(선택)";
    near_miss(address: &str, service: &str) =
        "Did you mean `{service}` for `{address}`?", "`{address}` 대신 `{service}` 아닌가요?";
    skipped(address: &str) = "No Service `{address}` (taken as optional)", "서비스 `{address}` 없음(선택으로 간주)";
    outside(address: &str) = "Outside `{address}`", "외부 `{address}`";

    ALL_FAIL = "all fail", "모두 실패";
    some_fail(percent: u32) = "{percent}% fail", "{percent}% 실패";
    BLOCKED = "would fail", "연결 불가";
    IS_ASSUMED = "assumed", "가정";
    IS_OPTIONAL = "optional", "선택";

    calls_of(caller: &str) = "Calls of {caller}", "{caller}의 호출";
    call_between(caller: &str, callee: &str) =
        "Call from {caller} to {callee}", "{caller}에서 {callee}{으로} 가는 호출";
    question(caller: &str, callee: &str) =
        "Does `{caller}` need `{callee}`?", "`{caller}`에 `{callee}` 호출이 꼭 필요한가요?";
    REQUIRED = "Required", "필수";
    OPTIONAL = "Optional", "선택";
    NO_CALL = "Not a call", "호출 아님";
    REQUIRED_MEANS = "Required: if this call fails, so does the request.",
        "필수: 이 호출이 실패하면 요청도 실패합니다.";
    OPTIONAL_MEANS = "Optional: if this call fails, the request is answered but degraded.",
        "선택: 이 호출이 실패해도 요청에는 응답하며, 일부 실패로 집계합니다.";
    NO_CALL_MEANS = "Not a call: no request goes to this address.",
        "호출 아님: 이 주소로는 요청을 보내지 않습니다.";
    CHOICE_IS_SAVED = "Your choice is saved as the annotation `orrery.sim/calls`.",
        "선택한 내용은 `orrery.sim/calls` 어노테이션으로 저장됩니다.";
    assumed_from(source: &str) = "Assumed from `{source}`", "`{source}`에 근거한 가정";
    declared_in(source: &str) = "Declared in `{source}`", "`{source}`에 선언됨";
    FROM_CATALOG = "Known behavior of this image", "이 이미지의 알려진 동작";
    IS_OUTSIDE = "No Service has this name, so Orrery takes it for an outside address that works.",
        "이 이름의 서비스가 없으므로 정상 동작하는 외부 주소로 간주합니다.";
    IS_MISSING = "No Service has this name, so the call fails.",
        "이 이름의 서비스가 없어 호출이 실패합니다.";
    IS_SKIPPED = "No Service has this name. Orrery assumes that the program does without it, and sends no request there.",
        "이 이름의 서비스가 없습니다. 프로그램이 이 주소 없이도 동작한다고 가정하고 요청을 보내지 않습니다.";
    IS_LOOPBACK = "This call stays inside the pod.", "파드 안에서 이루어지는 호출입니다.";
    IS_BY_PROGRAM = "The program's own configuration makes this call. Change it there.",
        "프로그램 자체 설정에 따른 호출입니다. 바꾸려면 그 설정을 수정하세요.";
    only_for(source: &str, requests: &str) = "{source}, only for these requests: `{requests}`",
        "{source}. 다음 요청에만 해당: `{requests}`";
    only_on(paths: &str) =
        "Only requests to `{paths}` cause this call. A choice here applies to all paths.",
        "`{paths}` 경로의 요청에서만 호출합니다. 여기서 선택하면 모든 경로에 적용됩니다.";
    cannot_connect(reason: &str) =
        "This call would not connect now: {reason}.", "지금은 연결할 수 없습니다. {reason}.";
    ADD_CALL = "Add a call", "호출 추가";
    SERVICE_TO_CALL = "Service to call", "호출할 서비스";

    workloads_ready(ready: usize, all: usize) =
        "Workloads with all pods ready: {ready} of {all}.",
        "워크로드 {all}개 중 {ready}개의 파드가 모두 준비되었습니다.";
    AWAITING = "Users are waiting for responses.", "사용자가 응답을 기다리고 있습니다.";
    ANSWERED = "Requests are being answered.", "요청에 정상 응답하고 있습니다.";
    EVERY_REQUEST_FAILS = "Every request fails.", "모든 요청이 실패합니다.";
    requests_fail(percent: u32) = "{percent}% of requests failed in the last second.",
        "최근 1초 동안 요청의 {percent}%가 실패했습니다.";
    JUST_FAILED = "A request has just failed.", "방금 요청이 실패했습니다.";
    DEGRADED = "Requests are answered, but some of their calls fail.",
        "요청에는 응답하지만 일부 호출이 실패합니다.";
    unreached(names: &str) = "No known call leads these users to `{names}`.",
        "이 사용자들의 요청을 `{names}`까지 잇는 호출은 알려져 있지 않습니다.";
    unreached_and_more(names: &str, count: usize) =
        "No known call leads these users to `{names}` or {count} more.",
        "이 사용자들의 요청을 `{names}` 외 {count}개까지 잇는 호출은 알려져 있지 않습니다.";
    has_no_ready_pod(name: &str) = "`{name}` has no ready pod.", "`{name}`에 준비된 파드가 없습니다.";
    has_no_ready_controller(name: &str) = "The controller that serves `{name}` has no ready pod.",
        "`{name}`{을} 처리하는 컨트롤러에 준비된 파드가 없습니다.";
    has_no_endpoint(name: &str) = "The Service `{name}` has no ready endpoint.",
        "`{name}` 서비스에 준비된 엔드포인트가 없습니다.";
    went_to_stopped(node: &str) = "The latest failure was at a pod on `{node}`, which is off.",
        "마지막 실패는 전원이 꺼진 `{node}`의 파드로 간 요청입니다.";
    began_at(name: &str, cause: &str) = "The latest failure was at `{name}`: {cause}.",
        "마지막 실패는 `{name}`에서 일어났습니다. {cause}.";
}
