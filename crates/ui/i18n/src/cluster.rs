//! The states of hosts, components and pods, and their action menus, which all views share.

use orrery_view::node::{ComponentState, Power, RaftRole};

use crate::Texts;

crate::texts! {
    CLUSTER_MAP = "cluster map", "클러스터 맵";
    CONTROL_PLANE = "Control plane", "컨트롤 플레인";
    WORKERS = "Workers", "워커";
    ROLE_LEADER = "leader", "리더";
    ROLE_FOLLOWER = "follower", "팔로워";
    ROLE_CANDIDATE = "candidate", "후보";
    ROLE_PRE_CANDIDATE = "pre-candidate", "사전 후보";
    DUTY_ACTIVE = "active", "활성";
    DUTY_STANDBY = "standby", "대기";
    PART_DOWN = "down", "중지됨";
    PART_FAILED = "failed", "실패";
    PART_NO_API = "no API", "API 끊김";
    PART_NO_CRI = "no CRI", "CRI 없음";
    PART_NO_POD = "no pod", "파드 없음";
    PART_HIDDEN = "hidden", "숨김";
    SYSTEM_PODS_HINT = "Show system pods, such as CoreDNS, the CNI plugin and add-ons",
        "CoreDNS, CNI 플러그인, 애드온 같은 시스템 파드 표시";
    POWER_ON = "powered on", "전원 켜짐";
    POWER_OFF = "powered off", "전원 꺼짐";
    POWER_OFF_SHORT = "off", "꺼짐";
    UNREGISTERED = "Not in the cluster", "클러스터에 없음";
    POWER_STARTING = "starting", "시작 중";
    CORDONED = "cordoned", "스케줄 불가";
    BALANCER = "load balancer", "로드 밸런서";
    UNSCHEDULED = "Unscheduled", "스케줄링 대기";
    NOT_CREATED = "Not created", "생성 실패";
    UNSCHEDULED_NONE = "No unscheduled pods", "스케줄링 대기 중인 파드 없음";
    TERM = "term", "임기";
    COLUMN_NAME = "Name", "이름";
    COLUMN_STATUS = "Status", "상태";
    COLUMN_READY = "Ready", "준비";
    COLUMN_RESTARTS = "Restarts", "재시작";
    COLUMN_OWNER = "Owner", "소유자";
    COLUMN_REQUESTS = "Requests (cpu, memory)", "요청량(cpu, memory)";
    ACTION_SCALE = "Scale", "스케일";
    ACTION_DELETE_POD = "Delete pod", "파드 삭제";
    ACTION_DELETE = "Delete", "삭제";
    ACTION_HEAL_ALL = "Repair everything", "모두 복구";
    ACTION_HEAL_ALL_HINT = "start what is stopped, reconnect links",
        "중지된 호스트와 컴포넌트 시작, 끊긴 링크 연결";
    MENU_NODES = "Workers", "워커";
    MENU_MASTERS = "Masters", "마스터";
    MENU_COMPONENTS = "Components", "컴포넌트";
    MENU_LINKS = "Links", "링크";
    SCALE_REPLICAS = "Replicas", "레플리카";
    RUNS_IN_TERMINAL = "This runs in the terminal:", "터미널에서 실행되는 명령";

    /// The accessible name of a pod.
    pod_name(name: &str, status: &str, owner: &str) =
        "Pod {name}, {status}, owned by {owner}", "파드 {name}, {status}, 소유자 {owner}";
    /// The accessible name of a pod that has no owner.
    bare_pod_name(name: &str, status: &str) = "Pod {name}, {status}", "파드 {name}, {status}";
    /// The accessible name of a worker.
    worker_name(name: &str, status: &str, pods: usize) =
        "Node {name}, {status}, {pods} pod{s}", "노드 {name}, {status}, 파드 {pods}개";
    /// The accessible name of a master.
    master_name(name: &str, power: &str) = "Master {name}, {power}", "마스터 {name}, {power}";
    pods_count(pods: usize) = "{pods} pod{s}", "파드 {pods}개";
    /// A node's requests against its allocatable amount.
    requested(pair: &str) = "{pair} requested", "요청량 {pair}";
    map_title(masters: usize, workers: usize, pods: usize) =
        "{masters} master{s}, {workers} worker{s}, {pods} pod{s}",
        "마스터 {masters}대, 워커 {workers}대, 파드 {pods}개";
    action_stop(host: &str) = "Stop {host}", "{host} 중지";
    /// The action that stops the etcd leader's host.
    action_stop_leader(host: &str) =
        "Stop {host}, which runs the etcd leader", "etcd 리더가 있는 {host} 중지";
    action_start(host: &str) = "Start {host}", "{host} 시작";
    action_restart(host: &str) = "Restart {host}", "{host} 재시작";
    action_isolate(host: &str) = "Isolate {host} from the network", "{host} 네트워크 격리";
    action_cut(a: &str, b: &str) = "Cut {a} – {b}", "{a} – {b} 연결 끊기";
    action_heal(a: &str, b: &str) = "Reconnect {a} – {b}", "{a} – {b} 다시 연결";
    /// The live region's pod counts, by untranslated status.
    pods_live(counts: &str) = "Pods: {counts}", "파드 {counts}";
    /// The live region's note on an unscheduled pod.
    waiting_live(name: &str, message: &str) =
        "{name} is unscheduled: {message}", "{name}{은} 스케줄링 대기 중입니다. {message}";
}

/// Returns the label of a power state.
pub const fn power(power: Power) -> Texts {
    match power {
        Power::On => POWER_ON,
        Power::Off => POWER_OFF,
        Power::Starting => POWER_STARTING,
    }
}

/// Returns the label of the state of a worker's component.
pub const fn component_state(state: ComponentState) -> Texts {
    match state {
        ComponentState::Running => crate::compare::STATE_RUNNING,
        ComponentState::Starting => POWER_STARTING,
        ComponentState::Stopped => PART_DOWN,
        ComponentState::Failed => PART_FAILED,
        ComponentState::NoApi => PART_NO_API,
        ComponentState::NoCri => PART_NO_CRI,
        ComponentState::NoPod => PART_NO_POD,
        ComponentState::Hidden => PART_HIDDEN,
    }
}

/// Returns the name of a Raft role.
pub const fn raft_role(role: RaftRole) -> Texts {
    match role {
        RaftRole::Leader => ROLE_LEADER,
        RaftRole::Follower => ROLE_FOLLOWER,
        RaftRole::Candidate => ROLE_CANDIDATE,
        RaftRole::PreCandidate => ROLE_PRE_CANDIDATE,
    }
}
