//! Messages for the large map, and for creating a large cluster.

use super::{Lang, Message, Texts, caption, messages};
use orrery_view::format::grouped;
use orrery_view::overview::grid::Group;
use orrery_view::overview::{Cell, Overview, PodState, Totals};
use orrery_view::pod::PodDisplayState;

messages! {
    all_zones = "All zones", "전체 영역";
    column_zone = "Zone", "영역";
    column_nodes = "Nodes", "노드";
    menu_zones = "Zones", "가용 영역";
    color_by = "Color", "색상 기준";
    fullness = "Fullness", "점유율";
    fullness_hint = "Requests for CPU, memory or pod slots, whichever leaves the least room",
        "CPU 요청량, 메모리 요청량, 파드 수 가운데 여유가 가장 적은 항목 기준";
    group_by_state = "Group by state", "상태별로 묶기";
    find_node_or_pod = "Find a node or pod", "노드나 파드 찾기";
    no_match = "No node or pod has that name.", "일치하는 노드나 파드가 없습니다.";
    more_matches = "There are more. Type more of the name.", "결과가 더 있습니다. 이름을 더 입력하세요.";
    more_workloads = "More workloads are not listed", "목록에 없는 워크로드가 더 있습니다";
    cell_height_hint = "Each cell is a node, filled by its number of pods",
        "칸 하나가 노드 한 대이고, 파드 수만큼 채워집니다";
    pods_pending = "Pending", "Pending";
    in_scheduling_queue = "not tried yet", "스케줄링 시도 전";
    nodes_evicted = "NotReady, pods evicted", "NotReady, 파드 축출됨";
    nodes_off = "off, not noticed yet", "꺼짐, 아직 감지 전";
    cell_keys = "Arrow keys choose a node, Enter zooms in and Escape zooms out.",
        "화살표 키로 노드를 고르고 Enter로 확대, Esc로 축소합니다.";
    stand_in_kubelet = "A stand-in kubelet", "가상 kubelet";
    stand_ins = "Stand-in kubelets: no logs or exec", "가상 kubelet: 로그와 exec 없음";
    stand_ins_hint = "The kubelets are stand-ins: every pod is ready after half a second, whatever \
        its image. Logs, exec, probes and the pod network are not simulated.",
        "상태만 보고하는 가상 kubelet입니다. 이미지와 상관없이 모든 파드가 0.5초 뒤에 준비되며 \
        로그, exec, 프로브, 파드 네트워크는 시뮬레이션하지 않습니다.";
    new_cluster_stand_ins = "Above 500 workers, the scheduler and the controllers may send 1,000 \
        requests a second.", "워커가 500대를 넘으면 스케줄러와 컨트롤러가 초당 1,000건까지 요청을 보냅니다.";
    picture_is_sampled = "This cluster is too large to show in full here: only the pods of a few \
        nodes appear. Search in the Cluster view, or use kubectl.",
        "클러스터가 커서 여기에는 일부 노드의 파드만 표시합니다. 클러스터 화면의 검색이나 kubectl을 사용하세요.";
    building_cluster = "Starting the cluster", "클러스터 시작 중";
    previous_rows = "Previous", "이전";
    next_rows = "Next", "다음";
    memory_is_low = "Playback is paused, because this tab is running out of memory. Save the \
        session, or delete some pods before you go on.",
        "탭의 메모리가 부족해 재생을 멈췄습니다. 세션을 저장하거나 파드를 줄인 뒤 계속하세요.";

    nodes_in_state(nodes: u32, state: &str) =
        format!("{} {} {state}", grouped(nodes), if nodes == 1 { "node" } else { "nodes" }),
        format!("노드 {}대 {state}", grouped(nodes));
    nodes_and_pods(nodes: u32, pods: u32) =
        format!("{} nodes · {}", grouped(nodes), pods_en(pods)),
        format!("노드 {}대 · 파드 {}개", grouped(nodes), grouped(pods));
    pods_grouped(pods: u32) = pods_en(pods), format!("파드 {}개", grouped(pods));
    percent_full(percent: u32) = format!("{percent}% full"), format!("점유율 {percent}%");
    percent_updated(percent: u32) = format!("{percent}% new"), format!("새 버전 {percent}%");
    nodes_not_ready(nodes: u32) =
        format!("{} NotReady", grouped(nodes)),
        format!("NotReady {}대", grouped(nodes));
    nodes_powered_off(nodes: u32) =
        format!("{} off", grouped(nodes)),
        format!("꺼짐 {}대", grouped(nodes));
    pods_failing(pods: u32) =
        format!("{} failing", grouped(pods)),
        format!("실패 {}개", grouped(pods));
    /// The rows of a table that are shown.
    rows_shown(from: u32, to: u32, all: u32) =
        format!("{}–{} of {}", grouped(from), grouped(to), grouped(all)),
        format!("{}개 중 {}–{}", grouped(all), grouped(from), grouped(to));
    /// The refusal of a cluster that needs more memory than the tab can have.
    too_many_workers(megabytes: u32, workers_max: u32) =
        format!(
            "With 30 pods on each node, this cluster needs about {} MB, which this tab cannot \
             get. Choose at most {} workers.",
            grouped(megabytes),
            grouped(workers_max)
        ),
        format!(
            "노드마다 파드 30개를 두면 약 {} MB가 필요하지만 이 탭에서는 확보할 수 없습니다. \
             워커를 {}대 이하로 줄이세요.",
            grouped(megabytes),
            grouped(workers_max)
        );
}

fn pods_en(pods: u32) -> String {
    format!("{} pod{}", grouped(pods), if pods == 1 { "" } else { "s" })
}

#[doc(hidden)]
impl Lang {
    /// Returns the name of a zone, which nodes without a zone label lack.
    pub fn zone_name(self, name: &str) -> &str {
        if name.is_empty() { self.workers() } else { name }
    }

    /// Returns the label of pods in `state`. `has_old` means that a rollout is under way.
    pub const fn pod_state(self, state: PodState, has_old: bool) -> &'static str {
        let texts: Texts = match state {
            PodState::Ready if has_old => ["new, ready", "새 버전, 준비됨"],
            PodState::Ready => ["ready", "준비됨"],
            PodState::Unready => ["not ready", "준비 안 됨"],
            PodState::Failing => ["failing", "실패"],
            PodState::Old => ["old, ready", "이전 버전, 준비됨"],
            PodState::Terminating => ["terminating", "종료 중"],
        };
        texts[self as usize]
    }

    /// Returns the label of a group of `count` nodes.
    pub fn node_group(self, group: Group, count: usize) -> String {
        let texts: Texts = match group {
            Group::Evicted => ["pods evicted", "파드 축출됨"],
            Group::NotReady => ["NotReady", "NotReady"],
            Group::Failing => ["pods failing", "파드 실패"],
            Group::Ready => ["pods ready", "파드 준비됨"],
            Group::Unready => ["pods not ready", "파드 준비 안 됨"],
            Group::Old => ["old pods", "이전 버전 파드"],
            Group::Empty => ["no pods", "파드 없음"],
        };
        format!("{} · {}", texts[self], grouped(count as u32))
    }

    /// Returns the icon and the text for the worst of what is wrong in a zone.
    pub fn zone_flag(self, totals: &Totals) -> (PodDisplayState, String) {
        match (totals.not_ready, totals.count(PodState::Failing), totals.off) {
            (0, 0, 0) => (PodDisplayState::Ready, "Ready".to_owned()),
            (0, 0, off) => (PodDisplayState::Terminating, self.nodes_powered_off(off)),
            (0, failing, _) => (PodDisplayState::Failed, self.pods_failing(failing)),
            (not_ready, ..) => (PodDisplayState::Unknown, self.nodes_not_ready(not_ready)),
        }
    }

    /// Returns a zone's number of pods, with its progress in a rollout or else its fullness.
    pub fn zone_load(self, totals: &Totals) -> String {
        let pods = self.pods_grouped(totals.pods_total());
        let (first, second) = match totals.updated_percent() {
            Some(percent) => (self.percent_updated(percent), pods),
            None => (pods, self.percent_full(totals.fullness)),
        };
        // A narrow block drops the second part as a whole.
        format!("{first} ·\u{a0}{}", second.replace(' ', "\u{a0}"))
    }

    /// Describes a cell for its tooltip and for screen readers.
    pub fn cell_sentence(self, cell: &Cell) -> String {
        let mut parts = vec![cell.name.to_string(), cell.status()];
        parts.extend(cell.is_off.then(|| self.power_off().to_owned()));
        parts.push(self.percent_full(cell.fullness.into()));
        parts.push(self.pods_grouped(cell.pods_total()));
        let states = PodState::ALL[1..].iter().filter(|state| cell.count(**state) > 0);
        parts.extend(states.map(|it| format!("{} {}", self.pod_state(*it, true), cell.count(*it))));
        parts.join(" · ")
    }

    /// Describes the whole cluster, for screen readers and images.
    pub fn overview_sentence(self, overview: &Overview) -> String {
        let totals = overview.totals();
        self.with_progress(self.nodes_and_pods(totals.nodes, totals.pods_total()), overview)
    }

    /// Appends to `start` how far a rollout is, and what is not well.
    fn with_progress(self, start: String, overview: &Overview) -> String {
        let totals = overview.totals();
        let pending = overview.pending_total();
        let mut parts = vec![start];
        let failing = totals.count(PodState::Failing);
        parts.extend(totals.updated_percent().map(|percent| self.percent_updated(percent)));
        parts.extend((totals.not_ready > 0).then(|| self.nodes_not_ready(totals.not_ready)));
        parts.extend((failing > 0).then(|| self.pods_failing(failing)));
        parts.extend((pending > 0).then(|| format!("{} Pending", self.pods_grouped(pending))));
        parts.join(" · ")
    }
}

/// Returns the caption of the large map, whose toolbar has the cluster's size.
pub fn sentence(overview: &Overview, lang: Lang) -> String {
    let totals = overview.totals();
    let ready = totals.count(PodState::Ready) + totals.count(PodState::Old);
    let start: Message = match totals.pods_total() + overview.pending_total() {
        0 => caption::NO_PODS.into(),
        all => caption::ready_pods(&grouped(ready), &grouped(all)),
    };
    lang.with_progress(start.text(lang), overview)
}
