//! The names and the roles of the parts of the cluster map.

crate::texts! {
    PLANE_ROLE = "what decides", "결정하는 곳";
    WORKERS = "Workers", "워커 노드";
    WORKERS_ROLE = "what runs", "실행하는 곳";
    KUBECTL_ROLE = "speaks for you", "내 요청을 전달";
    API_SERVER = "API server", "API 서버";
    API_SERVER_ROLE = "the front door", "요청의 관문";
    SCHEDULER = "Scheduler", "스케줄러";
    SCHEDULER_ROLE = "picks a pod’s node", "파드의 노드를 선택";
    CONTROLLERS = "Controller manager", "컨트롤러 매니저";
    CONTROLLERS_SHORT = "Controllers", "컨트롤러";
    CONTROLLERS_ROLE = "keeps things as asked", "요청한 상태를 유지";
    ETCD_ROLE = "holds what you asked for", "요청한 상태를 보관";
    KUBELET_ROLE = "tends pods", "파드 관리";
    RUNTIME = "runtime", "런타임";
    RUNTIME_ROLE = "runs containers", "컨테이너 실행";
    PROXY_ROLE = "routes traffic", "트래픽 연결";

    ONE_MASTER = "1 master", "마스터 1대";
    masters(count: usize) = "{count} masters", "마스터 {count}대";
    ETCD_LEADER = "etcd leader", "etcd 리더";
    NO_LEADER = "no etcd leader", "etcd 리더 없음";
    NONE_ACTIVE = "none is active", "활성 인스턴스 없음";
    UNFOLD = "Show the machines that run the control plane", "컨트롤 플레인을 실행하는 머신 보기";
    FOLD = "Draw the control plane as one", "컨트롤 플레인을 하나로 보기";
    cut_from(hosts: &str) = "cut from {hosts}", "{hosts} 연결 끊김";
    cut_links(count: usize) = "{count} links cut", "링크 {count}개 끊김";

    NO_PODS_YET = "Your pods will run on these machines.", "내 파드는 이 머신들에서 실행됩니다.";
    SYSTEM_HIDDEN = "System pods are hidden", "시스템 파드는 숨겨져 있음";
    SYSTEM_SHOWN = "System pods are shown", "시스템 파드 표시 중";
    NOT_READY = "not ready", "준비 안 됨";
    restarts(count: u32) = "restarts: {count}", "재시작 {count}회";
    hidden_pods(count: usize) = "Pods on hidden nodes: {count}", "숨긴 노드의 파드: {count}개";
}
