//! Messages of a component's close-up.

use crate::texts;

texts! {
    INSIDE_API_SERVER = "Inside the API server", "API 서버 내부";
    INSIDE_SCHEDULER = "Inside the scheduler", "스케줄러 내부";
    INSIDE_REPLICA_SETS = "Inside the ReplicaSet controller", "레플리카셋 컨트롤러 내부";
    INSIDE_NODES = "Inside the node controller", "노드 컨트롤러 내부";
    INSIDE_ETCD = "Inside etcd", "etcd 내부";
    inside_kubelet(node: &str) = "Inside the kubelet of {node}", "{node}의 kubelet 내부";
    TO_NODES = "Node controller", "노드 컨트롤러";
    TO_REPLICA_SETS = "ReplicaSet controller", "레플리카셋 컨트롤러";
    TO_RAFT = "Raft", "Raft";
    NOT_RUNNING = "It is not running.", "실행 중이 아닙니다.";
    NO_LEADER = "No replica holds the lease, so nothing acts.",
        "리스를 가진 인스턴스가 없어서 아무 동작도 하지 않습니다.";

    AUTHENTICATION = "Authentication", "인증";
    AUTHORIZATION = "Authorization", "인가";
    MUTATING = "Mutating admission", "Mutating 어드미션";
    VALIDATION = "Validation", "유효성 검사";
    VALIDATING = "Validating admission", "Validating 어드미션";
    ASKS_WHO = "Who are you?", "누구인가?";
    ASKS_RIGHT = "Allowed?", "권한이 있는가?";
    ASKS_CHANGES = "Any changes?", "바꿀 것은?";
    ASKS_FORM = "Well formed?", "형식이 맞는가?";
    ASKS_POLICY = "Within policy?", "정책에 맞는가?";
    UNKNOWN_USER = "unknown user", "알 수 없는 사용자";
    PASSED = "Passed", "통과";
    REFUSED = "Refused", "거부";
    NOT_REACHED = "Not reached", "도달 못 함";
    NOT_USED = "Not used", "해당 없음";
    CHANGED_IT = "Changed it", "변경함";
    changed_by(plugins: &str) = "Admission changed the object: {plugins}",
        "오브젝트를 변경한 어드미션 플러그인: {plugins}";
    UNCHANGED = "unchanged", "변경 없음";
    revision(number: u64) = "revision {number}", "리비전 {number}";
    WATCHING = "Open watches", "열린 watch";
    OTHER_CLIENTS = "Other clients", "기타 클라이언트";
    WATCH_THIS_KIND = "The marked clients watch this kind of object.",
        "강조된 클라이언트가 이 종류의 오브젝트를 watch합니다.";
    NO_REQUEST = "Run a kubectl command to see its request pass the gates.",
        "kubectl 명령을 실행하면 요청이 관문을 지나는 과정이 나옵니다.";
    stopped_at(gate: &str) = "{gate} refused this request.",
        "이 요청은 {gate} 단계에서 거부되었습니다.";
    request_failed(code: u16) = "This request failed with status {code}.",
        "이 요청은 상태 코드 {code}{으로} 실패했습니다.";
    etcd_failed(code: u16) = "etcd did not confirm this write, so it failed with status {code}.",
        "etcd가 이 쓰기를 확인해 주지 않아 상태 코드 {code}{으로} 실패했습니다.";
    UNKNOWN = "Unknown", "알 수 없음";
    UNDECIDED = "Undecided", "미정";
    UNANSWERED = "This request has no response yet.", "이 요청에 아직 응답이 없습니다.";
    WAS_READ = "This request only read, so it needed two gates.",
        "이 요청은 읽기라서 인증과 인가만 거쳤습니다.";
    WAS_STORED = "This request was accepted, and etcd stored the change.",
        "이 요청이 받아들여져 변경이 etcd에 저장되었습니다.";
    WAS_UNCHANGED = "This request was accepted, and etcd stored nothing.",
        "이 요청은 받아들여졌지만 etcd에 저장된 것은 없습니다.";

    QUEUE = "1 Queue", "1 큐";
    queued(active: u32, backoff: u32, unschedulable: u32) =
        "{active} active · {backoff} in back-off · {unschedulable} unschedulable",
        "대기 {active} · 백오프 {backoff} · 스케줄 불가 {unschedulable}";
    FILTER = "2 Filter", "2 필터";
    fitting(feasible: u32, all: u32) = "{feasible} of {all} nodes fit", "노드 {all}개 중 {feasible}개 가능";
    SCORE = "3 Score", "3 점수";
    node_count(count: usize) = "{count} nodes", "노드 {count}개";
    more_nodes(count: usize) = "and {count} more", "그 밖에 {count}개";
    FITS = "Fits", "배치 가능";
    ONLY_NODE = "One node needs no score", "노드가 하나면 점수를 매기지 않음";
    NO_DECISION = "Create a pod to see how the scheduler chooses its node.",
        "파드를 만들면 스케줄러가 노드를 고르는 과정이 나옵니다.";
    chose(node: &str, pod: &str) = "It chose `{node}` for `{pod}`.",
        "`{pod}` 파드의 노드로 `{node}`{을} 골랐습니다.";
    drew(node: &str, pod: &str) = "The best scores tied, and it drew `{node}` for `{pod}`.",
        "최고 점수가 같아서 `{pod}` 파드의 노드로 `{node}`{을} 무작위로 골랐습니다.";
    found_none(pod: &str) = "It found no node for `{pod}`.", "`{pod}` 파드에 맞는 노드를 찾지 못했습니다.";

    WANTED = "wanted", "목표";
    PRESENT = "present", "현재";
    TO_CREATE = "to create", "생성";
    TO_DELETE = "to delete", "삭제";
    DIFFERENCE = "difference", "차이";
    MISSING = "missing", "부족";
    IN_ETCD = "In etcd", "etcd에 저장된 상태";
    WATCH = "Watch", "감시";
    WATCH_WHAT = "for any change", "변경을 기다림";
    COMPARE = "Compare", "비교";
    ACT = "Act", "조치";
    ACT_WHAT = "on the difference", "차이를 없앰";
    asked_to_create(count: u64, time: &str) = "last time: create {count}, {time} ago",
        "지난번: {time} 전 {count}개 생성 요청";
    asked_to_delete(count: u64, time: &str) = "last time: delete {count}, {time} ago",
        "지난번: {time} 전 {count}개 삭제 요청";
    NO_REPLICA_SET = "Create a Deployment to see the controller keep its pods.",
        "디플로이먼트를 만들면 컨트롤러가 파드 수를 유지하는 과정이 나옵니다.";
    too_few(wanted: u32, present: u32) = "Pods are missing: {wanted} wanted, {present} present.",
        "파드가 부족합니다. 목표는 {wanted}개이고 현재 {present}개입니다.";
    too_many(wanted: u32, present: u32) = "There are too many pods: {wanted} wanted, {present} present.",
        "파드가 너무 많습니다. 목표는 {wanted}개이고 현재 {present}개입니다.";
    IN_BALANCE = "The counts agree, so it only watches.", "두 수가 같아서 변경만 기다립니다.";

    NODE = "Node", "노드";
    SINCE_HEARTBEAT = "Since its heartbeat", "마지막 하트비트 이후";
    heartbeat_limit(seconds: u64) = "Since its heartbeat (limit {seconds} s)",
        "마지막 하트비트 이후(한도 {seconds}초)";
    NO_LEASE = "no Lease", "리스 없음";
    eviction_in(time: &str) = "eviction in {time}", "{time} 뒤 축출";
    terminating(count: u32) = "pods terminating: {count}", "종료 중인 파드 {count}개";
    ALL_READY = "Every node is Ready. Each kubelet renews its Lease as a heartbeat.",
        "모든 노드가 Ready입니다. kubelet은 리스를 갱신해 하트비트를 보냅니다.";
    silent(node: &str) = "`{node}` has missed its heartbeat, and still counts as Ready.",
        "`{node}`의 하트비트가 끊겼지만 아직 Ready 상태입니다.";
    not_ready(node: &str) = "`{node}` is NotReady.", "`{node}`{은} NotReady 상태입니다.";

    LATEST_WRITES = "Latest writes, without Leases and Events", "최근 쓰기(리스와 이벤트 제외)";
    CREATED = "created", "생성";
    UPDATED = "updated", "수정";
    DELETED = "deleted", "삭제";
    size(used: &str, quota: &str) = "{used} of its {quota} quota", "쿼터 {quota} 중 {used} 사용";
    NO_ALARM = "No alarm", "알람 없음";
    alarm(names: &str) = "Alarm: {names}", "알람: {names}";
    MEMBERS = "Running members", "실행 중인 멤버";
    holds(keys: u32, revision: u64) = "It holds {keys} keys, at revision {revision}.",
        "키 {keys}개를 저장하고 있으며 리비전은 {revision}입니다.";

    ACCEPT = "Accept the pod", "파드 수락";
    MOUNT = "Mount volumes", "볼륨 마운트";
    SANDBOX = "Sandbox and network", "샌드박스와 네트워크";
    PULL = "Pull images", "이미지 풀";
    START = "Start containers", "컨테이너 시작";
    REPORT = "Report the status", "상태 보고";
    FROM_API_SERVER = "from the API server", "API 서버에서 받음";
    BY_KUBELET = "kubelet", "kubelet";
    BY_PLUGIN = "runtime, CNI plugin", "런타임, CNI 플러그인";
    BY_RUNTIME = "runtime", "런타임";
    TO_API_SERVER = "to the API server", "API 서버로 보냄";
    NOTHING_TO_DO = "nothing to do", "할 일 없음";
    NO_POD = "Run a pod on this node to see how the kubelet starts it.",
        "이 노드에 파드를 띄우면 kubelet이 시작하는 과정이 나옵니다.";
    start_failed(pod: &str, stage: &str) = "`{pod}` has failed at this step: {stage}.",
        "`{pod}` 파드가 {stage} 단계에서 실패했습니다.";
    starting(pod: &str, stage: &str) = "`{pod}` is at this step: {stage}.",
        "`{pod}` 파드는 {stage} 단계에 있습니다.";
    started(pod: &str) = "It has started `{pod}`, and reported that.",
        "`{pod}` 파드를 시작하고 상태를 보고했습니다.";
}
