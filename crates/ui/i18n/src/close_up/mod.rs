//! Messages of the close-ups. Each module has those of one.

pub mod apiserver;
pub mod controller;
pub mod diagram;
pub mod etcd;
pub mod kubelet;
pub mod nodes;
pub mod rollout;
pub mod scheduler;
pub mod service;
pub mod telemetry;

crate::texts! {
    INSIDE_API_SERVER = "Inside the API server", "API 서버 내부";
    INSIDE_SCHEDULER = "Inside the scheduler", "스케줄러 내부";
    controller_of(kind: &str) = "{kind} controller", "{kind} 컨트롤러";
    inside_controller(kind: &str) = "Inside the {kind} controller", "{kind} 컨트롤러 내부";
    INSIDE_NODES = "Inside the node controller", "노드 컨트롤러 내부";
    INSIDE_ETCD = "Inside etcd", "etcd 내부";
    INSIDE_KUBELET = "Inside the kubelet", "kubelet 내부";
    inside_kubelet(node: &str) = "Inside the kubelet of {node}", "{node}의 kubelet 내부";
    TELEMETRY = "Logs and metrics", "로그와 메트릭";
    RELATED = "The controller of", "컨트롤러 종류";
    A_WRITE = "a write", "쓰기";
    A_WATCH_EVENT = "a watch event", "watch 이벤트";
    A_HEARTBEAT = "a heartbeat", "하트비트";
    A_REQUEST = "a request", "요청";
    A_REPLY = "its reply", "응답";
    REPLAY = "Play again", "다시 재생";
    NOT_RUNNING = "It is not running.", "실행 중이 아닙니다.";
    NO_LEADER = "No replica holds the lease, so nothing acts.",
        "리스를 가진 인스턴스가 없어서 아무 동작도 하지 않습니다.";
}
