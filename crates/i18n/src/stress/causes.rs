//! The sentences of a stress test's findings and proposals.

use crate::Texts;

/// The words of one cause.
pub struct CauseText {
    pub title: Texts,
    /// `{0}` is the workload, and `{1}` the longest time that the nodes take to learn of a change.
    pub explanation: Texts,
}

/// The words of one kind of proposal. `{0}` is the number or the path that it sets.
pub struct ProposalText {
    pub summary: Texts,
    pub cost: Texts,
}

macro_rules! texts {
    ($type:ident { $first:ident, $second:ident }
     $($name:ident = $en:literal, $ko:literal, $en_more:literal, $ko_more:literal;)*) => {
        $(pub static $name: $type = $type { $first: [$en, $ko], $second: [$en_more, $ko_more] };)*
    };
}

texts! { CauseText { title, explanation }
    STOPS_EARLY = "Pods can stop too early", "파드가 너무 일찍 종료될 수 있음",
        "The nodes send requests to a deleted pod of `{0}` for up to {1}. Those requests fail if the app closes its port or ends before it has answered them.",
        "`{0}`의 파드가 삭제된 뒤에도 노드는 최대 {1} 동안 요청을 보냅니다. 앱이 응답하기 전에 포트를 닫거나 종료되면 그 요청은 실패합니다.";
    NO_PROBE = "The container has no readiness probe", "컨테이너에 준비성 프로브가 없음",
        "A pod of `{0}` counts as ready once its container runs. It gets requests before the app listens, and a rollout goes on even if the new version is broken.",
        "`{0}`의 파드는 컨테이너가 시작되자마자 준비된 것으로 간주됩니다. 앱이 포트를 열기 전에 요청을 받고, 새 버전에 결함이 있어도 롤아웃이 계속됩니다.";
    READY_TOO_EARLY = "Pods are ready before the app listens", "앱이 포트를 열기 전에 파드가 준비됨",
        "The readiness probe of `{0}` passes while the Service's target port is still closed.",
        "서비스의 대상 포트가 아직 닫혀 있는데도 `{0}`의 준비성 프로브가 성공합니다.";
    SHALLOW_PROBE = "The readiness probe passes a broken app", "결함 있는 앱도 준비성 프로브를 통과함",
        "The readiness probe of `{0}` does not look at the app's answer. Pods that answer 500 become ready, and replace those that work.",
        "`{0}`의 준비성 프로브는 앱의 응답을 확인하지 않습니다. 500으로 응답하는 파드가 준비 상태가 되어 정상 파드를 대체합니다.";
    SINGLE_REPLICA = "There is only one replica", "레플리카가 1개뿐임",
        "Once the one pod of `{0}` is gone or restarting, nothing does its work until a pod is ready again.",
        "`{0}`의 유일한 파드가 사라지거나 재시작하면, 파드가 다시 준비될 때까지 대신할 파드가 없습니다.";
    NO_SPREAD = "All replicas can share a node or a zone", "모든 레플리카가 한 노드나 영역에 몰릴 수 있음",
        "Every ready pod of `{0}` was on the node or in the zone that failed. The pods of a lost node are evicted only after their toleration ends, by default after 5 minutes.",
        "`{0}`의 준비된 파드가 모두 장애가 난 노드나 영역에 있었습니다. 장애 노드의 파드는 톨러레이션 시간(기본 5분)이 지나야 축출됩니다.";
    NO_BUDGET = "A drain can evict every replica", "드레인이 모든 레플리카를 축출할 수 있음",
        "No PodDisruptionBudget keeps a pod of `{0}` ready, so the drain evicts the last one before a replacement is ready.",
        "`{0}`의 파드를 하나라도 남겨 두는 PodDisruptionBudget이 없어, 대체 파드가 준비되기 전에 마지막 파드까지 축출됩니다.";
    BUDGET_BLOCKS = "The PodDisruptionBudget allows no eviction", "PodDisruptionBudget이 축출을 전혀 허용하지 않음",
        "The budget refuses to evict a pod of `{0}` although all of them are ready. A drain, and with it a node upgrade, waits forever.",
        "`{0}`의 파드가 모두 준비되어 있는데도 축출이 거부됩니다. 드레인과 노드 업그레이드가 끝없이 기다립니다.";
    DRAIN_STUCK = "The drain cannot finish", "드레인을 끝낼 수 없음",
        "A pod of `{0}` cannot be evicted, or its replacement does not become ready.",
        "`{0}`의 파드를 축출할 수 없거나 대체 파드가 준비되지 않습니다.";
    REPLACED_AT_ONCE = "An update stops every old pod first", "업데이트가 기존 파드를 먼저 모두 종료함",
        "The update strategy of `{0}` lets the last old pod stop before a new one is ready.",
        "`{0}`의 업데이트 전략은 새 파드가 준비되기 전에 마지막 기존 파드까지 종료하도록 허용합니다.";
    ROLLOUT_STUCK = "The rollout cannot finish", "롤아웃을 끝낼 수 없음",
        "A new pod of `{0}` cannot start, so the update goes no further.",
        "`{0}`의 새 파드가 시작되지 못해 업데이트가 더 진행되지 않습니다.";
    OVERLOAD = "The pods cannot keep up", "파드가 요청을 감당하지 못함",
        "The requests need more CPU than the pods of `{0}` get, so they wait until they time out.",
        "요청에 필요한 CPU가 `{0}`의 파드가 쓸 수 있는 양보다 많아, 요청이 대기하다 타임아웃됩니다.";
    RESTARTS = "Containers end while they serve", "컨테이너가 실행 도중 종료됨",
        "A container of `{0}` exits or is killed, apart from what the disruption does.",
        "주입한 장애와 별개로 `{0}`의 컨테이너가 종료되거나 강제 종료됩니다.";
    UNREADY_PUBLISHED = "The Service sends to unready pods", "서비스가 준비되지 않은 파드에도 요청을 보냄",
        "With `publishNotReadyAddresses`, pods of `{0}` that are starting, stopping or lost stay among the endpoints.",
        "`publishNotReadyAddresses` 때문에 기동 중이거나 종료 중이거나 유실된 `{0}`의 파드도 엔드포인트에 남습니다.";
    NEVER_UP = "The workload never comes up", "워크로드가 기동하지 못함",
        "The pods of `{0}` were not all ready and steady after 10 minutes, so no disruption was run with these seeds.",
        "10분이 지나도 `{0}`의 파드가 모두 준비된 상태로 유지되지 않아, 해당 시드에서는 장애를 주입하지 않았습니다.";
    NEVER_SERVES = "Requests fail with no disruption", "장애가 없어도 요청이 실패함",
        "The pods of `{0}` are ready, but requests to its Service fail, so no disruption was run with these seeds.",
        "`{0}`의 파드는 준비되었지만 서비스로 보낸 요청이 실패해, 해당 시드에서는 장애를 주입하지 않았습니다.";
    OTHER_WORKLOAD = "The failure is another workload's", "다른 워크로드 때문에 실패함",
        "The disruption also hits a workload that runs with `{0}`. Requests to a shared Service fail at that one's pods, or they hold up the drain. Its own rows say why.",
        "`{0}`{과} 함께 실행되는 워크로드도 장애의 영향을 받습니다. 같은 서비스로 보낸 요청이 그 파드에서 실패하거나, 그 파드가 드레인을 막습니다. 원인은 해당 워크로드의 행에 나옵니다.";
    OTHER_FAILURE = "Requests fail for another reason", "그 밖의 이유로 요청이 실패함",
        "Requests to `{0}` fail in a way that has no finding of its own. Open the run to see each failure.",
        "`{0}`{으로} 보낸 요청이 따로 분류되지 않은 이유로 실패합니다. 실행을 열어 각 실패를 확인하세요.";
}

texts! { ProposalText { summary, cost }
    ADD_SLEEP = "Wait {0} s in a `preStop` hook before the app gets SIGTERM.", "앱이 SIGTERM을 받기 전에 `preStop` 훅에서 {0}초 기다립니다.",
        "Each pod takes up to {0} s longer to stop. The update that adds the hook can still drop requests, because the old pods do not have it.",
        "파드 종료가 최대 {0}초 더 걸립니다. 기존 파드에는 훅이 없으므로, 훅을 추가하는 그 업데이트에서는 여전히 요청이 유실될 수 있습니다.";
    LONGER_GRACE = "Raise the grace period to {0} s.", "종료 유예 기간을 {0}초로 늘립니다.",
        "A pod may take {0} s to stop.", "파드 종료에 최대 {0}초가 걸릴 수 있습니다.";
    ADD_PROBE = "Probe readiness with an HTTP request to `{0}`.", "`{0}` 경로에 HTTP 요청을 보내 준비 상태를 확인합니다.",
        "Your app must answer `{0}` with success only while it works; choose another path if it does not. Rollouts wait for each pod.",
        "앱은 정상일 때만 `{0}`에 성공으로 응답해야 합니다. 그렇지 않다면 다른 경로를 지정하세요. 롤아웃은 파드가 준비될 때마다 기다립니다.";
    ADD_STARTUP_PROBE = "Give the app {0} s to start, with a startup probe.", "스타트업 프로브로 앱의 기동을 {0}초까지 기다립니다.",
        "An app that hangs at start is restarted only after {0} s.", "기동 중에 멈춘 앱은 {0}초가 지나야 재시작됩니다.";
    MORE_REPLICAS = "Run {0} replicas.", "레플리카를 {0}개 실행합니다.",
        "The further pods need CPU and memory, and the app must work as several copies.",
        "늘어난 파드만큼 CPU와 메모리가 필요하고, 앱이 여러 개로 동시에 실행될 수 있어야 합니다.";
    SPREAD = "Spread the replicas over the zones.", "레플리카를 여러 영역에 분산합니다.",
        "Traffic between zones may cost money. The scheduler still places pods together if it has to.",
        "영역 간 트래픽에 비용이 들 수 있습니다. 다른 방법이 없으면 스케줄러는 여전히 파드를 한곳에 배치합니다.";
    SPREAD_STRICTLY = "Require the replicas to spread over the zones.", "레플리카가 반드시 여러 영역에 분산되도록 합니다.",
        "A pod stays Pending if its zone has no room.", "배치할 영역에 여유가 없으면 파드가 Pending 상태로 남습니다.";
    UNPIN = "Remove `{0}`, which keeps the pods together.", "파드를 한곳에 묶어 두는 `{0}`{을} 제거합니다.",
        "The pods no longer run where that rule put them, so check why it is there.",
        "파드가 더는 그 규칙대로 배치되지 않습니다. 규칙을 넣은 이유를 먼저 확인하세요.";
    ADD_BUDGET = "Add a PodDisruptionBudget that lets one pod go at a time.", "파드를 한 번에 하나씩만 축출하는 PodDisruptionBudget을 추가합니다.",
        "A drain waits for each replacement to be ready.", "드레인은 대체 파드가 준비될 때마다 기다립니다.";
    CHANGE_BUDGET = "Let the budget allow one unavailable pod.", "PodDisruptionBudget이 파드 1개의 중단을 허용하게 합니다.",
        "A drain takes one pod away at a time, and waits for its replacement.", "드레인은 파드를 하나씩 축출하고 대체 파드를 기다립니다.";
    ROLL = "Start each new pod before an old one stops.", "기존 파드를 종료하기 전에 새 파드를 먼저 시작합니다.",
        "Both versions run at the same time, and an update needs room for a further pod.",
        "두 버전이 동시에 실행되고, 업데이트할 때 파드를 더 띄울 여유가 필요합니다.";
    ROLL_IN_PLACE = "Let an update stop one old pod before it starts a new one.", "업데이트할 때 기존 파드 1개를 먼저 종료한 뒤 새 파드를 시작합니다.",
        "One pod fewer serves during an update.", "업데이트하는 동안 요청을 처리하는 파드가 1개 줄어듭니다.";
    READY_ONLY = "Remove `publishNotReadyAddresses`.", "`publishNotReadyAddresses`를 제거합니다.",
        "Pods that find each other through this Service need a second one that keeps the field.",
        "이 서비스로 서로를 찾는 파드가 있다면, 이 필드를 유지한 서비스가 따로 필요합니다.";
}
