//! Messages of the scheduler's close-up.

use orrery_view::close_up::Obstacle;

use crate::{Lang, Message, Texts};

crate::texts! {
    NO_DECISION = "Create a pod to see how the scheduler chooses its node.",
        "파드를 만들면 스케줄러가 노드를 고르는 과정이 나옵니다.";
    won(node: &str, pod: &str, rival: &str, reason: &str) =
        "`{node}` gets `{pod}`. It scores higher than `{rival}`, above all because {reason}.",
        "`{pod}` 파드는 `{node}`에 배정됩니다. `{rival}`보다 점수가 높은 가장 큰 이유는 {reason} 때문입니다.";
    tied(rival: &str, node: &str, pod: &str) =
        "`{node}` and `{rival}` tie for the best score, so the scheduler drew `{node}` at random for `{pod}`.",
        "`{node}`{과} `{rival}`의 점수가 같아서 `{pod}` 파드의 노드로 `{node}`{을} 무작위로 골랐습니다.";
    only_one(node: &str, pod: &str) = "Only `{node}` can run `{pod}`, so no score is needed.",
        "`{pod}` 파드를 실행할 수 있는 노드는 `{node}`뿐이라 점수를 매기지 않습니다.";
    found_none(pod: &str, reasons: &str) = "No node can run `{pod}`, so it stays Pending: {reasons}.",
        "`{pod}` 파드를 실행할 수 있는 노드가 없어 Pending 상태로 남습니다: {reasons}.";
    no_nodes(pod: &str) = "The scheduler refused `{pod}` before it tried any node, so it stays Pending.",
        "노드를 검사하기도 전에 배정할 수 없다고 판단해 `{pod}` 파드는 Pending 상태로 남습니다.";
    preempts(pod: &str, node: &str) =
        "No node can run `{pod}` now, so the scheduler preempts pods of lower priority on `{node}`.",
        "지금은 `{pod}` 파드를 실행할 노드가 없어서 `{node}`의 우선순위가 낮은 파드를 선점합니다.";

    MORE_FREE = "more of its CPU and memory stays unreserved", "예약되지 않은 CPU와 메모리의 비율이 더 크기";
    BETTER_BALANCE = "the pod leaves its CPU and memory more evenly reserved",
        "CPU와 메모리가 더 고르게 예약되기";
    BETTER_SPREAD = "the app’s pods end up more evenly spread", "같은 앱의 파드가 더 고르게 분산되기";
    HAS_IMAGE = "it has more of the pod’s images already", "파드의 이미지를 이미 더 많이 가지고 있기";
    FEWER_TAINTS = "it has fewer taints that the pod would rather avoid", "파드가 피하려는 테인트가 더 적기";
    PREFERRED_NODE = "the pod prefers its labels", "파드가 선호하는 레이블이 있기";
    PREFERRED_PODS = "the pod prefers the pods around it", "주변 파드가 파드 어피니티에 더 잘 맞기";
    OTHER_PLUGIN = "another plugin prefers it", "다른 플러그인의 점수가 더 높기";

    TAINT = "Taint forbids it", "테인트로 제외";
    CORDON = "Cordoned", "스케줄링 중지됨";
    LABEL = "Labels differ", "레이블 불일치";
    SHORT_OF_CPU = "Too little CPU", "CPU 부족";
    SHORT_OF_MEMORY = "Too little memory", "메모리 부족";
    SHORT_OF_PODS = "Too many pods", "파드 수 초과";
    short_of(resource: &str) = "Too little {resource}", "{resource} 부족";
    PORT = "Host port is taken", "호스트 포트 사용 중";
    SPREAD = "Spread rule forbids it", "분산 제약 위반";
    AFFINITY = "Pod (anti-)affinity", "파드 (안티)어피니티 위반";
    VOLUME = "Cannot use its volume", "볼륨 사용 불가";
    objects(plugin: &str) = "{plugin} objects", "{plugin} 거부";

    FITS = "It fits", "배치 가능";
    NO_NODE = "no node yet", "노드 미정";
    NO_LABEL = "Lacks the label", "레이블 없음";
    NO_REQUESTS = "requests nothing", "요청량 없음";
    RESERVED = "reserved", "예약됨";
    SCORE_FREE = "would stay free", "남는 여유";
    SCORE_BALANCE = "balance", "고른 예약";
    SCORE_SPREAD = "spread", "분산";
    MEMORY = "memory", "메모리";
    NEEDS = "needs", "조건";
    HAS_A_POD = "has a pod", "파드 받음";
    FILTERS = "filters", "필터링";
    SCORES = "scores", "점수 계산";
    BINDS = "binds", "바인딩";
    WAITS = "waits", "대기";
    score(points: i64) = "score {points}", "{points}점";
    queued(count: usize) = "{count} in its queue", "큐에 {count}개";
    node_count(count: usize) = "{count} nodes", "노드 {count}개";
    master_count(count: usize) = "{count} masters", "마스터 {count}대";
    tainted_masters(count: usize) = "+{count} tainted master{s}", "테인트된 마스터 {count}대 생략";
    more_nodes(count: usize) = "{count} more node{s} not drawn", "노드 {count}개 생략";
}

/// Says why a score plugin prefers a node.
pub fn advantage(plugin: &str) -> Texts {
    match plugin {
        "NodeResourcesFit" => MORE_FREE,
        "NodeResourcesBalancedAllocation" => BETTER_BALANCE,
        "PodTopologySpread" => BETTER_SPREAD,
        "ImageLocality" => HAS_IMAGE,
        "TaintToleration" => FEWER_TAINTS,
        "NodeAffinity" => PREFERRED_NODE,
        "InterPodAffinity" => PREFERRED_PODS,
        _ => OTHER_PLUGIN,
    }
}

/// Names a plugin's part of a score.
pub fn plugin(name: &str, lang: Lang) -> &str {
    match name {
        "NodeResourcesFit" => SCORE_FREE[lang],
        "NodeResourcesBalancedAllocation" => SCORE_BALANCE[lang],
        "PodTopologySpread" => SCORE_SPREAD[lang],
        other => crate::panels::plugin(other, lang),
    }
}

pub fn obstacle(obstacle: &Obstacle) -> Message {
    let texts = match obstacle {
        Obstacle::Taint => TAINT,
        Obstacle::Cordon => CORDON,
        Obstacle::Label => LABEL,
        Obstacle::Shortage(resource) => match resource.as_str() {
            "cpu" => SHORT_OF_CPU,
            "memory" => SHORT_OF_MEMORY,
            "pods" => SHORT_OF_PODS,
            other => return short_of(other),
        },
        Obstacle::Port => PORT,
        Obstacle::Spread => SPREAD,
        Obstacle::Affinity => AFFINITY,
        Obstacle::Volume => VOLUME,
        Obstacle::Plugin(plugin) => return objects(plugin),
    };
    texts.into()
}
