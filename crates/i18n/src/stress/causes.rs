//! The sentences of a stress test's findings.

// The title of each cause, and its explanation.
crate::texts! {
    STOPS_EARLY = "Pods can stop too early", "파드가 너무 일찍 종료될 수 있음";
    stops_early(workload: &str, lag: &str) =
        "The nodes send requests to a deleted pod of `{workload}` for up to {lag}. Those requests fail if the app closes its port or ends before it has answered them.",
        "`{workload}`의 파드가 삭제된 뒤에도 노드는 최대 {lag} 동안 요청을 보냅니다. 앱이 응답하기 전에 포트를 닫거나 종료되면 그 요청은 실패합니다.";
    NO_PROBE = "The container has no readiness probe", "컨테이너에 준비성 프로브가 없음";
    no_probe(workload: &str) =
        "A pod of `{workload}` counts as ready once its container runs. It gets requests before the app listens, and a rollout goes on even if the new version is broken.",
        "`{workload}`의 파드는 컨테이너가 시작되자마자 준비된 것으로 간주됩니다. 앱이 포트를 열기 전에 요청을 받고, 새 버전에 결함이 있어도 롤아웃이 계속됩니다.";
    READY_TOO_EARLY = "Pods are ready before the app listens", "앱이 포트를 열기 전에 파드가 준비됨";
    ready_too_early(workload: &str) =
        "The readiness probe of `{workload}` passes while the Service's target port is still closed.",
        "서비스의 대상 포트가 아직 닫혀 있는데도 `{workload}`의 준비성 프로브가 성공합니다.";
    SHALLOW_PROBE = "The readiness probe passes a broken app", "결함 있는 앱도 준비성 프로브를 통과함";
    shallow_probe(workload: &str) =
        "The readiness probe of `{workload}` does not look at the app's answer. Pods that answer 500 become ready, and replace those that work.",
        "`{workload}`의 준비성 프로브는 앱의 응답을 확인하지 않습니다. 500으로 응답하는 파드가 준비 상태가 되어 정상 파드를 대체합니다.";
    SINGLE_REPLICA = "There is only one replica", "레플리카가 1개뿐임";
    single_replica(workload: &str) =
        "Once the one pod of `{workload}` is gone or restarting, nothing does its work until a pod is ready again.",
        "`{workload}`의 유일한 파드가 사라지거나 재시작하면, 파드가 다시 준비될 때까지 대신할 파드가 없습니다.";
    NO_SPREAD = "All replicas can share a node or a zone", "모든 레플리카가 한 노드나 영역에 몰릴 수 있음";
    no_spread(workload: &str) =
        "Every ready pod of `{workload}` was on the node or in the zone that failed. The pods of a lost node are evicted only after their toleration ends, by default after 5 minutes.",
        "`{workload}`의 준비된 파드가 모두 장애가 난 노드나 영역에 있었습니다. 장애 노드의 파드는 톨러레이션 시간(기본 5분)이 지나야 축출됩니다.";
    NO_BUDGET = "A drain can evict every replica", "드레인이 모든 레플리카를 축출할 수 있음";
    no_budget(workload: &str) =
        "No PodDisruptionBudget keeps a pod of `{workload}` ready, so the drain evicts the last one before a replacement is ready.",
        "`{workload}`의 파드를 하나라도 남겨 두는 PodDisruptionBudget이 없어, 대체 파드가 준비되기 전에 마지막 파드까지 축출됩니다.";
    BUDGET_BLOCKS = "The PodDisruptionBudget allows no eviction", "PodDisruptionBudget이 축출을 전혀 허용하지 않음";
    budget_blocks(workload: &str) =
        "The budget refuses to evict a pod of `{workload}` although all of them are ready. A drain, and with it a node upgrade, waits forever.",
        "`{workload}`의 파드가 모두 준비되어 있는데도 축출이 거부됩니다. 드레인과 노드 업그레이드가 끝없이 기다립니다.";
    DRAIN_STUCK = "The drain cannot finish", "드레인을 끝낼 수 없음";
    drain_stuck(workload: &str) =
        "A pod of `{workload}` cannot be evicted, or its replacement does not become ready.",
        "`{workload}`의 파드를 축출할 수 없거나 대체 파드가 준비되지 않습니다.";
    REPLACED_AT_ONCE = "An update stops every old pod first", "업데이트가 기존 파드를 먼저 모두 종료함";
    replaced_at_once(workload: &str) =
        "The update strategy of `{workload}` lets the last old pod stop before a new one is ready.",
        "`{workload}`의 업데이트 전략은 새 파드가 준비되기 전에 마지막 기존 파드까지 종료하도록 허용합니다.";
    ROLLOUT_STUCK = "The rollout cannot finish", "롤아웃을 끝낼 수 없음";
    rollout_stuck(workload: &str) =
        "A new pod of `{workload}` cannot start, so the update goes no further.",
        "`{workload}`의 새 파드가 시작되지 못해 업데이트가 더 진행되지 않습니다.";
    OVERLOAD = "The pods cannot keep up", "파드가 요청을 감당하지 못함";
    overload(workload: &str) =
        "The requests need more CPU than the pods of `{workload}` get, so they wait until they time out.",
        "요청에 필요한 CPU가 `{workload}`의 파드가 쓸 수 있는 양보다 많아, 요청이 대기하다 타임아웃됩니다.";
    RESTARTS = "Containers end while they serve", "컨테이너가 실행 도중 종료됨";
    restarts(workload: &str) =
        "A container of `{workload}` exits or is killed, apart from what the disruption does.",
        "주입한 장애와 별개로 `{workload}`의 컨테이너가 종료되거나 강제 종료됩니다.";
    UNREADY_PUBLISHED = "The Service sends to unready pods", "서비스가 준비되지 않은 파드에도 요청을 보냄";
    unready_published(workload: &str) =
        "With `publishNotReadyAddresses`, pods of `{workload}` that are starting, stopping or lost stay among the endpoints.",
        "`publishNotReadyAddresses` 때문에 기동 중이거나 종료 중이거나 유실된 `{workload}`의 파드도 엔드포인트에 남습니다.";
    SELECTS_NO_POD = "A Service selects no pod", "서비스가 선택하는 파드가 없음";
    selects_no_pod(workload: &str) =
        "The Service has no endpoints, so every request to it fails. It may be meant for `{workload}`, so no disruption was run on that workload.",
        "서비스에 엔드포인트가 없어 모든 요청이 실패합니다. `{workload}`에 연결하려던 서비스일 수 있어, 이 워크로드에는 장애를 주입하지 않았습니다.";
    NEVER_UP = "The workload never comes up", "워크로드가 기동하지 못함";
    never_up(workload: &str) =
        "The pods of `{workload}` were not all ready and steady after 10 minutes, so no disruption was run with these seeds.",
        "10분이 지나도 `{workload}`의 파드가 모두 준비된 상태로 유지되지 않아, 해당 시드에서는 장애를 주입하지 않았습니다.";
    NEVER_SERVES = "Requests fail with no disruption", "장애가 없어도 요청이 실패함";
    never_serves(workload: &str) =
        "The pods of `{workload}` are ready, but requests to its Service fail, so no disruption was run with these seeds.",
        "`{workload}`의 파드는 준비되었지만 서비스로 보낸 요청이 실패해, 해당 시드에서는 장애를 주입하지 않았습니다.";
    OTHER_WORKLOAD = "The failure is another workload's", "다른 워크로드 때문에 실패함";
    other_workload(workload: &str) =
        "The disruption also hits a workload that runs with `{workload}`. Requests to a shared Service fail at that one's pods, or they hold up the drain. Its own rows say why.",
        "`{workload}`{과} 함께 실행되는 워크로드도 장애의 영향을 받습니다. 같은 서비스로 보낸 요청이 그 파드에서 실패하거나, 그 파드가 드레인을 막습니다. 원인은 해당 워크로드의 행에 나옵니다.";
    OTHER_FAILURE = "Requests fail for another reason", "그 밖의 이유로 요청이 실패함";
    other_failure(workload: &str) =
        "Requests to `{workload}` fail in a way that has no finding of its own. Open the run to see each failure.",
        "`{workload}`{으로} 보낸 요청이 따로 분류되지 않은 이유로 실패합니다. 실행을 열어 각 실패를 확인하세요.";
}
