//! Messages for the stage: hosts, components, pods and their action menus.

use orrery_view::node::{ComponentState, Power, RaftRole};

use super::josa::Josa;
use super::{Lang, counted, messages};

messages! {
    cluster_map = "cluster map", "클러스터 맵";
    control_plane = "Control plane", "컨트롤 플레인";
    workers = "Workers", "워커";
    role_leader = "leader", "리더";
    role_follower = "follower", "팔로워";
    role_candidate = "candidate", "후보";
    role_pre_candidate = "pre-candidate", "사전 후보";
    duty_active = "active", "활성";
    duty_standby = "standby", "대기";
    part_down = "down", "중지됨";
    part_failed = "failed", "실패";
    part_no_api = "no API", "API 끊김";
    part_no_cri = "no CRI", "CRI 없음";
    part_no_pod = "no pod", "파드 없음";
    part_hidden = "hidden", "숨김";
    system_pods_hint = "Show system pods, such as CoreDNS, the CNI plugin and add-ons",
        "CoreDNS, CNI 플러그인, 애드온 같은 시스템 파드 표시";
    power_on = "powered on", "전원 켜짐";
    power_off = "powered off", "전원 꺼짐";
    power_off_short = "off", "꺼짐";
    power_starting = "starting", "시작 중";
    cordoned = "cordoned", "스케줄 불가";
    balancer = "load balancer", "로드 밸런서";
    unscheduled = "Unscheduled", "스케줄링 대기";
    not_created = "Not created", "생성 실패";
    unscheduled_none = "No unscheduled pods", "스케줄링 대기 중인 파드 없음";
    term = "term", "임기";
    commit = "commit", "커밋";
    rev = "rev", "리비전";
    column_name = "Name", "이름";
    column_status = "Status", "상태";
    column_ready = "Ready", "준비";
    column_restarts = "Restarts", "재시작";
    column_owner = "Owner", "소유자";
    column_requests = "Requests (cpu, memory)", "요청량(cpu, memory)";
    action_scale = "Scale", "스케일";
    action_delete_pod = "Delete pod", "파드 삭제";
    action_delete = "Delete", "삭제";
    action_heal_all = "Repair everything", "모두 복구";
    action_heal_all_hint = "start what is stopped, reconnect links",
        "중지된 호스트와 컴포넌트 시작, 끊긴 링크 연결";
    menu_nodes = "Workers", "워커";
    menu_masters = "Masters", "마스터";
    menu_components = "Components", "컴포넌트";
    menu_links = "Links", "링크";
    scale_replicas = "Replicas", "레플리카";
    runs_in_terminal = "This runs in the terminal:", "터미널에서 실행되는 명령";

    /// The accessible name of a pod.
    pod_name(name: &str, status: &str, owner: &str) =
        format!("Pod {name}, {status}, owned by {owner}"),
        format!("파드 {name}, {status}, 소유자 {owner}");
    /// The accessible name of a worker.
    worker_name(name: &str, status: &str, pods: usize) =
        format!("Node {name}, {status}, {}", counted(pods as u64, "pod")),
        format!("노드 {name}, {status}, 파드 {pods}개");
    /// The accessible name of a master.
    master_name(name: &str, power: &str) =
        format!("Master {name}, {power}"),
        format!("마스터 {name}, {power}");
    pods_count(pods: usize) = counted(pods as u64, "pod"), format!("파드 {pods}개");
    /// A node's requests against its allocatable amount.
    requested(pair: &str) = format!("{pair} requested"), format!("요청량 {pair}");
    map_title(masters: usize, workers: usize, pods: usize) =
        [(masters, "master"), (workers, "worker"), (pods, "pod")]
            .map(|(count, noun)| counted(count as u64, noun))
            .join(", "),
        format!("마스터 {masters}대, 워커 {workers}대, 파드 {pods}개");
    action_stop(host: &str) = format!("Stop {host}"), format!("{host} 중지");
    /// The action that stops the etcd leader's host.
    action_stop_leader(host: &str) =
        format!("Stop {host}, which runs the etcd leader"),
        format!("etcd 리더가 있는 {host} 중지");
    action_start(host: &str) = format!("Start {host}"), format!("{host} 시작");
    action_restart(host: &str) = format!("Restart {host}"), format!("{host} 재시작");
    action_isolate(host: &str) =
        format!("Isolate {host} from the network"),
        format!("{host} 네트워크 격리");
    action_cut(a: &str, b: &str) =
        format!("Cut {a} – {b}"),
        format!("{a} – {b} 연결 끊기");
    action_heal(a: &str, b: &str) =
        format!("Reconnect {a} – {b}"),
        format!("{a} – {b} 다시 연결");
    /// The live region's pod counts, by untranslated status.
    pods_live(counts: &str) = format!("Pods: {counts}"), format!("파드 {counts}");
    /// The live region's note on an unscheduled pod.
    waiting_live(name: &str, message: &str) =
        format!("{name} is unscheduled: {message}"),
        format!("{} 스케줄링 대기 중입니다. {message}", Josa::Topic.join(name));
}

#[doc(hidden)]
impl Lang {
    /// Returns the label of a power state.
    pub const fn power(self, power: Power) -> &'static str {
        match power {
            Power::On => self.power_on(),
            Power::Off => self.power_off(),
            Power::Starting => self.power_starting(),
        }
    }

    /// Returns the label of the state of a worker's component.
    pub const fn component_state(self, state: ComponentState) -> &'static str {
        match state {
            ComponentState::Running => self.state_running(),
            ComponentState::Starting => self.power_starting(),
            ComponentState::Stopped => self.part_down(),
            ComponentState::Failed => self.part_failed(),
            ComponentState::NoApi => self.part_no_api(),
            ComponentState::NoCri => self.part_no_cri(),
            ComponentState::NoPod => self.part_no_pod(),
            ComponentState::Hidden => self.part_hidden(),
        }
    }

    /// Returns the name of a Raft role.
    pub const fn raft_role(self, role: RaftRole) -> &'static str {
        match role {
            RaftRole::Leader => self.role_leader(),
            RaftRole::Follower => self.role_follower(),
            RaftRole::Candidate => self.role_candidate(),
            RaftRole::PreCandidate => self.role_pre_candidate(),
        }
    }
}
