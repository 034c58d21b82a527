//! Messages for steady traffic and for rollouts. `diagnosis::request` explains failures.

use orrery_view::traffic::failure::{Party, seconds};

use crate::{Lang, Texts};

crate::texts! {
    USERS = "Users", "사용자 요청";
    USERS_TARGET = "Send requests to", "요청 대상";
    USERS_NEED_SERVICE = "Create a Service and send requests to", "서비스를 만들고 요청 보내기";
    USERS_CONNECTIONS = "Connections", "연결 방식";
    NEW_CONNECTIONS = "New connections", "매번 새 연결";
    KEEP_ALIVE = "Keep-alive", "Keep-alive";
    ANSWERED = "answered", "성공";
    FAILED = "failed", "실패";
    SHOW_LAST_FAILURE = "Show the latest failure", "마지막 실패 보기";
    PREVIOUS_FAILURE = "Previous failure", "이전 실패";
    NEXT_FAILURE = "Next failure", "다음 실패";
    NO_ETCD_LEADER = "no leader", "리더 없음";
    RULES_IN_SYNC = "in sync", "반영됨";
    RULES_DIFFER = "stale", "반영 전";
    IN_ENDPOINTS = "In endpoints", "엔드포인트 포함";
    OUT_OF_ENDPOINTS = "Out of endpoints", "엔드포인트 제외";
    REVISION_OLD = "old", "이전";
    REVISION_NEW = "new", "신규";
    LANE_FAILURES = "Failures", "실패";
    FAILURE_PENDING = "Replaying the moments around this request.",
        "이 요청의 앞뒤를 다시 재생하는 중입니다.";
    FAILURE_FIX = "The fix", "해결 방법";
    CHANGE_ASSUMPTION = "Change", "바꾸기";
    POD_DELETED_AT_ZERO = "0 s is the deletion of the pod.", "0초는 파드를 삭제한 시점입니다.";
    REPLAY_NOTE = "The replay has the change from the start and keeps the seed. This run stays as a branch.",
        "처음부터 이 변경을 넣고 같은 시드로 다시 재생합니다. 지금의 실행은 브랜치로 남습니다.";

    requests_per_second(rate: u32) = "{rate} request{s}/s", "초당 {rate}건";
    ready_endpoints(count: usize) = "{count} ready endpoint{s}", "준비된 엔드포인트 {count}개";
    rules_on(node: &str) = "Rules on {node}", "{node}의 규칙";
    pods_without_node(count: usize) = "{count} pod{s} without a node", "노드가 없는 파드 {count}개";
    pod_answered(count: &str) = "{count} answered", "{count}건 응답";
    revision_number(number: u64) = "revision {number}", "리비전 {number}";
    request_number(number: u64) = "Request {number}", "요청 {number}";
    /// A time in a diagram.
    offset(millis: i32 as signed_seconds) = "{millis} s", "{millis}초";
    this_request(at: &str) = "this request, {at}", "이 요청, {at}";
    failing_for(millis: i32 as seconds) =
        "For {millis} s, the rules led to a pod that could not answer.",
        "{millis}초 동안 응답할 수 없는 파드로 요청이 갔습니다.";
    no_endpoints_for(millis: i32 as seconds) =
        "For {millis} s, the rules had no pod to send to.",
        "{millis}초 동안 규칙에 요청을 보낼 파드가 없었습니다.";
    replayed(before: u64, after: u64) =
        "Replayed with the change on a new branch. Failed requests: {after}, and {before} without it.",
        "변경을 넣고 새 브랜치에서 다시 재생했습니다. 실패한 요청은 {after}건이며, 변경 전에는 {before}건이었습니다.";

    DEGRADED = "degraded", "일부 실패";
    SHOW_DEGRADED = "Show which optional call failed", "실패한 선택 호출 보기";
    HOPS = "The request and the calls that it caused", "요청과 그에 따른 호출";
    CAUSE = "Cause", "원인";
    stored_value(value: &str) = "In the cluster, this field is `{value}`.",
        "클러스터에서는 이 필드의 값이 `{value}`입니다.";
    EDIT_LINE = "Open this line in the editor", "편집기에서 이 행 열기";
    timing_of(service: &str) = "Service {service} around this request", "이 요청 전후의 {service} 서비스";
    PROXY_RULES = "kube-proxy’s rules", "kube-proxy의 규칙";
    only_connects(target: &str) = "{target} (TCP connections)", "{target} (TCP 연결)";
    open_connections(count: u32) = "Connect {count} times", "{count}번 연결하기";
    CONNECTED = "connected", "연결됨";
    failed_of(failed: usize, count: usize) = "{failed} of {count} requests failed",
        "요청 {count}개 중 {failed}개 실패";
    OTHER_REASONS = "other reasons", "그 밖의 이유";

    BY_CLUSTER_IP = "From inside the cluster, by the cluster IP", "클러스터 안에서 클러스터 IP로 접속";
    from_node(node: &str) = "From {node}, by the cluster IP", "{node}에서 클러스터 IP로 접속";
    by_node_port(port: u16) = "From outside, by node port {port}", "외부에서 노드 포트 {port}번으로 접속";
    by_node_port_for_now(port: u16) =
        "From outside, by node port {port}: the load balancer has no address",
        "로드 밸런서에 주소가 없어 외부에서 노드 포트 {port}번으로 접속";
    by_load_balancer(ip: &str) = "From outside, by the load balancer {ip}", "외부에서 로드 밸런서({ip})로 접속";
    SEND_USERS = "Send users", "사용자 보내기";
    STOP_USERS = "Stop users", "사용자 멈추기";

    LATENCY = "Latency, p90", "지연 시간 p90";
    LATENCY_HINT =
        "The 90th percentile in each of the last 20 seconds. A timeout counts as latency.",
        "최근 20초 동안 1초마다 구한 90번째 백분위수입니다. 타임아웃도 지연 시간에 포함합니다.";
    earlier_latency(latency: &str) = "was {latency}", "이전 {latency}";
    FAILING_SHARE = "Failing", "실패율";
    FAILING_HINT = "The share of requests that failed in each of the last 20 seconds",
        "최근 20초 동안 1초마다 구한 요청 실패율입니다";
    per_second(count: &str) = "{count}/s", "{count}건/초";
    fail_per_second(count: u32) = "{count}/s fail", "실패 {count}건/초";
    time_out_per_second(count: u32) = "{count}/s time out", "타임아웃 {count}건/초";
    NO_LEADER =
        "etcd has no leader, so no object can change. Running pods can still serve requests.",
        "etcd에 리더가 없어 오브젝트를 바꿀 수 없습니다. 실행 중인 파드는 계속 요청을 처리할 수 있습니다.";
    NO_APISERVER =
        "No API server runs, so no object can change. Running pods can still serve requests.",
        "API 서버가 모두 멈춰 오브젝트를 바꿀 수 없습니다. 실행 중인 파드는 계속 요청을 처리할 수 있습니다.";
    truncated(count: u64) = "Requests with more calls than Orrery simulates: {count}",
        "호출이 시뮬레이션 한도를 넘은 요청: {count}건";
    hidden_pods(count: usize) = "Pods on hidden nodes: {count}", "숨긴 노드의 파드: {count}개";

    autoscaler_load(load: &str, target: &str, replicas: i64, max: i64) =
        "CPU {load}, target {target} · replicas: {replicas} of at most {max}",
        "CPU {load}, 목표 {target} · 레플리카 {replicas}개(최대 {max}개)";
    NOT_MEASURED = "not measured", "측정값 없음";
    cross_target(rate: u32) = "Cross the target: {rate} requests/s", "초당 {rate}건으로 목표 넘기기";
    TARGET_OUT_OF_REACH = "To cross the target, raise `orrery.sim/request-cpu`.",
        "목표를 넘기려면 `orrery.sim/request-cpu`를 높이세요.";
}

fn signed_seconds(millis: i32) -> String {
    let sign = if millis > 0 { "+" } else { "" };
    [sign, &seconds(millis)].concat()
}

/// Returns the title of the rules of a node, whose name is empty if it stands in for the users.
pub fn rules_title(lang: Lang, node: &str) -> String {
    if node.is_empty() { (*lang.pick(&PROXY_RULES)).to_owned() } else { rules_on(node).plain(lang) }
}

/// Returns the title of a lane in a failure's diagram.
pub fn party(party: &Party, lang: Lang) -> String {
    match party {
        Party::Pod => (*lang.pick(&["Pod", "파드"])).to_owned(),
        Party::EndpointSlice => "EndpointSlice".to_owned(),
        Party::Rules(node) => rules_title(lang, node),
    }
}

/// Returns the state of a lane in a failure's diagram, which is about one pod or about any.
pub const fn party_state(party: &Party, is_on: bool, has_pod: bool) -> Texts {
    match (party, is_on, has_pod) {
        (Party::Pod, true, _) => ["serving", "응답"],
        (Party::Pod, false, _) => ["not serving", "응답 불가"],
        (Party::EndpointSlice, true, _) => ["ready", "준비됨"],
        (Party::EndpointSlice, false, true) => ["not ready", "준비 안 됨"],
        (Party::EndpointSlice, false, false) => ["no pod ready", "준비된 파드 없음"],
        (Party::Rules(_), true, true) => ["send to this pod", "이 파드로 전달"],
        (Party::Rules(_), true, false) => ["send", "전달"],
        (Party::Rules(_), false, true) => ["left out", "제외"],
        (Party::Rules(_), false, false) => ["no pod", "파드 없음"],
    }
}
