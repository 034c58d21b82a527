//! Messages for the large map, and for creating a large cluster.

use orrery_view::format::grouped;
use orrery_view::overview::grid::Group;
use orrery_view::overview::{Cell, Overview, PodState, Totals};
use orrery_view::pod::PodDisplayState;

use crate::{Lang, Message, Texts, caption, cluster};

crate::texts! {
    ALL_ZONES = "All zones", "전체 영역";
    COLUMN_ZONE = "Zone", "영역";
    COLUMN_NODES = "Nodes", "노드";
    MENU_ZONES = "Zones", "가용 영역";
    COLOR_BY = "Color", "색상 기준";
    FULLNESS = "Fullness", "점유율";
    FULLNESS_HINT = "Requests for CPU, memory or pod slots, whichever leaves the least room",
        "CPU 요청량, 메모리 요청량, 파드 수 가운데 여유가 가장 적은 항목 기준";
    GROUP_BY_STATE = "Group by state", "상태별로 묶기";
    FIND_NODE_OR_POD = "Find a node or pod", "노드나 파드 찾기";
    NO_MATCH = "No node or pod has that name.", "일치하는 노드나 파드가 없습니다.";
    MORE_MATCHES = "There are more. Type more of the name.", "결과가 더 있습니다. 이름을 더 입력하세요.";
    MORE_WORKLOADS = "More workloads are not listed", "목록에 없는 워크로드가 더 있습니다";
    CELL_HEIGHT_HINT = "Each cell is a node, filled by its number of pods",
        "칸 하나가 노드 한 대이고, 파드 수만큼 채워집니다";
    PODS_PENDING = "Pending", "Pending";
    IN_SCHEDULING_QUEUE = "not tried yet", "스케줄링 시도 전";
    NODES_EVICTED = "NotReady, pods evicted", "NotReady, 파드 축출됨";
    NODES_OFF = "off, not noticed yet", "꺼짐, 아직 감지 전";
    CELL_KEYS = "Arrow keys choose a node, Enter zooms in and Escape zooms out.",
        "화살표 키로 노드를 고르고 Enter로 확대, Esc로 축소합니다.";
    STAND_IN_KUBELET = "A stand-in kubelet", "가상 kubelet";
    STAND_INS = "Stand-in kubelets: no logs or exec", "가상 kubelet: 로그와 exec 없음";
    STAND_INS_HINT = "The kubelets are stand-ins: every pod is ready after half a second, whatever \
        its image. Logs, exec, probes and the pod network are not simulated.",
        "상태만 보고하는 가상 kubelet입니다. 이미지와 상관없이 모든 파드가 0.5초 뒤에 준비되며 \
        로그, exec, 프로브, 파드 네트워크는 시뮬레이션하지 않습니다.";
    NEW_CLUSTER_STAND_INS = "Above 500 workers, the scheduler and the controllers may send 1,000 \
        requests a second.", "워커가 500대를 넘으면 스케줄러와 컨트롤러가 초당 1,000건까지 요청을 보냅니다.";
    PICTURE_IS_SAMPLED = "This cluster is too large to show in full here: only the pods of a few \
        nodes appear. Search in the Cluster view, or use kubectl.",
        "클러스터가 커서 여기에는 일부 노드의 파드만 표시합니다. 클러스터 화면의 검색이나 kubectl을 사용하세요.";
    BUILDING_CLUSTER = "Starting the cluster", "클러스터 시작 중";
    PREVIOUS_ROWS = "Previous", "이전";
    NEXT_ROWS = "Next", "다음";
    MEMORY_IS_LOW = "Playback is paused, because this tab is running out of memory. Save the \
        session, or delete some pods before you go on.",
        "탭의 메모리가 부족해 재생을 멈췄습니다. 세션을 저장하거나 파드를 줄인 뒤 계속하세요.";

    nodes_in_state(nodes: u32 as grouped, state: &str) = "{nodes} node{s} {state}", "노드 {nodes}대 {state}";
    nodes_and_pods(nodes: u32 as grouped, pods: u32 as grouped) =
        "{nodes} nodes · {pods} pod{s}", "노드 {nodes}대 · 파드 {pods}개";
    pods_grouped(pods: u32 as grouped) = "{pods} pod{s}", "파드 {pods}개";
    percent_full(percent: u32) = "{percent}% full", "점유율 {percent}%";
    percent_updated(percent: u32) = "{percent}% new", "새 버전 {percent}%";
    nodes_not_ready(nodes: u32 as grouped) = "{nodes} NotReady", "NotReady {nodes}대";
    nodes_powered_off(nodes: u32 as grouped) = "{nodes} off", "꺼짐 {nodes}대";
    pods_failing(pods: u32 as grouped) = "{pods} failing", "실패 {pods}개";
    /// The rows of a table that are shown.
    rows_shown(from: u32 as grouped, to: u32 as grouped, all: u32 as grouped) =
        "{from}–{to} of {all}", "{all}개 중 {from}–{to}";
    /// The refusal of a cluster that needs more memory than the tab can have.
    too_many_workers(megabytes: u32 as grouped, workers_max: u32 as grouped) =
        "With 30 pods on each node, this cluster needs about {megabytes} MB, which this tab cannot get. Choose at most {workers_max} workers.",
        "노드마다 파드 30개를 두면 약 {megabytes} MB가 필요하지만 이 탭에서는 확보할 수 없습니다. 워커를 {workers_max}대 이하로 줄이세요.";
}

/// Returns the name of a zone, which nodes without a zone label lack.
pub fn zone_name(name: &str, lang: Lang) -> &str {
    if name.is_empty() { cluster::WORKERS[lang] } else { name }
}

/// Returns the label of pods in `state`. `has_old` means that a rollout is under way.
pub const fn pod_state(state: PodState, has_old: bool) -> Texts {
    match state {
        PodState::Ready if has_old => ["new, ready", "새 버전, 준비됨"],
        PodState::Ready => ["ready", "준비됨"],
        PodState::Unready => ["not ready", "준비 안 됨"],
        PodState::Failing => ["failing", "실패"],
        PodState::Old => ["old, ready", "이전 버전, 준비됨"],
        PodState::Terminating => ["terminating", "종료 중"],
    }
}

/// Returns the label of a group of `count` nodes.
pub fn node_group(group: Group, count: usize, lang: Lang) -> String {
    let texts: Texts = match group {
        Group::Evicted => ["pods evicted", "파드 축출됨"],
        Group::NotReady => ["NotReady", "NotReady"],
        Group::Failing => ["pods failing", "파드 실패"],
        Group::Ready => ["pods ready", "파드 준비됨"],
        Group::Unready => ["pods not ready", "파드 준비 안 됨"],
        Group::Old => ["old pods", "이전 버전 파드"],
        Group::Empty => ["no pods", "파드 없음"],
    };
    format!("{} · {}", texts[lang], grouped(count as u32))
}

/// Returns the icon and the text for the worst of what is wrong in a zone.
pub fn zone_flag(totals: &Totals, lang: Lang) -> (PodDisplayState, String) {
    match (totals.not_ready, totals.count(PodState::Failing), totals.off) {
        (0, 0, 0) => (PodDisplayState::Ready, "Ready".to_owned()),
        (0, 0, off) => (PodDisplayState::Terminating, nodes_powered_off(off).text(lang)),
        (0, failing, _) => (PodDisplayState::Failed, pods_failing(failing).text(lang)),
        (not_ready, ..) => (PodDisplayState::Unknown, nodes_not_ready(not_ready).text(lang)),
    }
}

/// Returns a zone's number of pods, with its progress in a rollout or else its fullness.
pub fn zone_load(totals: &Totals, lang: Lang) -> String {
    let pods = pods_grouped(totals.pods_total()).text(lang);
    let (first, second) = match totals.updated_percent() {
        Some(percent) => (percent_updated(percent).text(lang), pods),
        None => (pods, percent_full(totals.fullness).text(lang)),
    };
    // A narrow block drops the second part as a whole.
    format!("{first} ·\u{a0}{}", second.replace(' ', "\u{a0}"))
}

/// Describes a cell for its tooltip and for screen readers.
pub fn cell_sentence(cell: &Cell, lang: Lang) -> String {
    let mut parts = vec![cell.name.to_string(), cell.status()];
    parts.extend(cell.is_off.then(|| cluster::POWER_OFF[lang].to_owned()));
    parts.push(percent_full(cell.fullness.into()).text(lang));
    parts.push(pods_grouped(cell.pods_total()).text(lang));
    let states = PodState::ALL[1..].iter().filter(|state| cell.count(**state) > 0);
    parts.extend(states.map(|it| format!("{} {}", pod_state(*it, true)[lang], cell.count(*it))));
    parts.join(" · ")
}

/// Describes the whole cluster, for screen readers and images.
pub fn overview_sentence(overview: &Overview, lang: Lang) -> String {
    let totals = overview.totals();
    with_progress(nodes_and_pods(totals.nodes, totals.pods_total()).text(lang), overview, lang)
}

/// Appends to `start` how far a rollout is, and what is not well.
fn with_progress(start: String, overview: &Overview, lang: Lang) -> String {
    let totals = overview.totals();
    let pending = overview.pending_total();
    let mut parts = vec![start];
    let failing = totals.count(PodState::Failing);
    parts.extend(totals.updated_percent().map(|percent| percent_updated(percent).text(lang)));
    parts.extend((totals.not_ready > 0).then(|| nodes_not_ready(totals.not_ready).text(lang)));
    parts.extend((failing > 0).then(|| pods_failing(failing).text(lang)));
    parts.extend((pending > 0).then(|| format!("{} Pending", pods_grouped(pending).text(lang))));
    parts.join(" · ")
}

/// Returns the caption of the large map, whose toolbar has the cluster's size.
pub fn sentence(overview: &Overview, lang: Lang) -> String {
    let totals = overview.totals();
    let ready = totals.count(PodState::Ready) + totals.count(PodState::Old);
    let start: Message = match totals.pods_total() + overview.pending_total() {
        0 => caption::NO_PODS.into(),
        all => caption::ready_pods(&grouped(ready), &grouped(all)),
    };
    with_progress(start.text(lang), overview, lang)
}
