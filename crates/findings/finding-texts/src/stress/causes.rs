//! The sentences of a stress test's findings.

// What the runs saw, other than a failed request.
crate::texts! {
    most_stop(count: &str, runs: &str) =
        "Too many pods stop at once in {count} of {runs}",
        "{runs} 중 {count}회에서 파드가 한꺼번에 종료됨";
    ready_pods_fell(before: usize, fewest: usize) =
        "The number of ready pods fell from {before} to {fewest}.",
        "준비된 파드가 {before}개에서 {fewest}개로 줄었습니다.";
    majority_lost(before: usize, fewest: usize, needed: usize) =
        "The number of ready members fell from {before} to {fewest}, and a majority is {needed}.",
        "준비된 멤버가 {before}개에서 {fewest}개로 줄었습니다. 과반수는 {needed}개입니다.";
    spread_drifted(place: &str) =
        "The pods were spread at first, and earlier rollouts on unevenly loaded nodes moved them all to `{place}`.",
        "처음에는 분산되어 있던 파드가, 노드의 부하가 고르지 않은 상태에서 롤아웃을 거치며 `{place}`에 몰렸습니다.";
    has_annotation(object: &str, annotation: &str) =
        "{object} has the annotation `{annotation}`.",
        "{object}에 `{annotation}` 어노테이션이 있습니다.";
    hook_lacks_program(image: &str, program: &str) =
        "`{image}` is taken to be a distroless image without `{program}`, so its `preStop` hook fails in the runs.",
        "`{image}`{은} `{program}`{이} 없는 distroless 이미지로 간주하므로, 테스트에서 `preStop` 훅이 실패합니다.";
    assumes_majority(workload: &str) =
        "`{workload}` counts as down unless a majority of its pods are ready.",
        "`{workload}`{은} 준비된 파드가 과반수에 못 미치면 중단된 것으로 판정합니다.";
    serves_after_sigterm(workload: &str, container: &str, setting: &str) =
        "The container `{container}` of `{workload}` is assumed to keep serving after SIGTERM for as long as its `{setting}` says.",
        "`{workload}`의 `{container}` 컨테이너는 SIGTERM을 받은 뒤에도 `{setting}`에 지정된 시간 동안 요청을 처리한다고 가정합니다.";
}

// The title of each cause, and its explanation.
crate::texts! {
    STOPS_EARLY = "Pods can stop too early", "파드가 너무 일찍 종료될 수 있음";
    stops_early(workload: &str, lag: &str) =
        "The nodes send requests to a deleted pod of `{workload}` for up to {lag}. Those requests fail if the app closes its port or ends before it has answered them.",
        "`{workload}`의 파드가 삭제된 뒤에도 노드는 최대 {lag} 동안 요청을 보냅니다. 앱이 응답하기 전에 포트를 닫거나 종료되면 그 요청은 실패합니다.";
    NO_PROBE = "The container has no readiness probe", "컨테이너에 readiness 프로브가 없음";
    no_probe(workload: &str) =
        "A pod of `{workload}` counts as ready once its container runs. It gets requests before the app listens, and a rollout goes on even if the new version is broken.",
        "`{workload}`의 파드는 컨테이너가 시작되자마자 준비된 것으로 간주됩니다. 앱이 포트를 열기 전에 요청을 받고, 새 버전에 결함이 있어도 롤아웃이 계속됩니다.";
    READY_TOO_EARLY = "Pods are ready before the app listens", "앱이 포트를 열기 전에 파드가 준비됨";
    ready_too_early(workload: &str) =
        "The readiness probe of `{workload}` passes while the Service's target port is still closed.",
        "서비스의 대상 포트가 아직 닫혀 있는데도 `{workload}`의 readiness 프로브가 성공합니다.";
    SHALLOW_PROBE = "The readiness probe passes a broken app", "결함 있는 앱도 readiness 프로브를 통과함";
    shallow_probe(workload: &str) =
        "The readiness probe of `{workload}` does not look at the app's answer. Pods that answer 500 become ready, and replace those that work.",
        "`{workload}`의 readiness 프로브는 앱의 응답을 확인하지 않습니다. 500으로 응답하는 파드가 준비 상태가 되어 정상 파드를 대체합니다.";
    SINGLE_REPLICA = "There is only one replica", "레플리카가 1개뿐임";
    single_replica(workload: &str) =
        "Once the one pod of `{workload}` is gone or restarting, nothing does its work until a pod is ready again.",
        "`{workload}`의 유일한 파드가 사라지거나 재시작하면, 파드가 다시 준비될 때까지 대신할 파드가 없습니다.";
    NO_SPREAD = "Too many replicas can share a node or a zone", "레플리카가 한 노드나 영역에 몰릴 수 있음";
    no_spread(workload: &str) =
        "`{workload}` had too few ready pods outside the node or the zone that failed. The pods of a lost node are evicted only after their toleration ends, by default after 5 minutes.",
        "장애가 난 노드나 영역 밖에는 `{workload}`의 준비된 파드가 부족했습니다. 장애 노드의 파드는 톨러레이션 시간(기본 5분)이 지나야 축출됩니다.";
    NO_BUDGET = "Drains can evict too many replicas", "드레인이 레플리카를 너무 많이 축출할 수 있음";
    no_budget(workload: &str) =
        "No PodDisruptionBudget keeps enough pods of `{workload}` ready, so drains evict more of them before the replacements are ready.",
        "`{workload}`의 파드를 충분히 남겨 두는 PodDisruptionBudget이 없어, 대체 파드가 준비되기 전에 다른 파드까지 축출됩니다.";
    BUDGET_BLOCKS = "The PodDisruptionBudget allows no eviction", "PodDisruptionBudget이 축출을 전혀 허용하지 않음";
    budget_blocks(workload: &str) =
        "The budget refuses to evict a pod of `{workload}` although all of them are ready. A drain, and with it a node upgrade, waits forever.",
        "`{workload}`의 파드가 모두 준비되어 있는데도 축출이 거부됩니다. 드레인과 노드 업그레이드가 끝없이 기다립니다.";
    DRAIN_STUCK = "The drain cannot finish", "드레인을 끝낼 수 없음";
    drain_stuck(workload: &str) =
        "A pod of `{workload}` cannot be evicted, or its replacement does not become ready.",
        "`{workload}`의 파드를 축출할 수 없거나 대체 파드가 준비되지 않습니다.";
    REPLACED_AT_ONCE = "An update stops too many pods at once", "업데이트가 파드를 한꺼번에 너무 많이 종료함";
    replaced_at_once(workload: &str) =
        "The update strategy of `{workload}` lets too many old pods stop before new ones are ready.",
        "`{workload}`의 업데이트 전략은 새 파드가 준비되기 전에 기존 파드를 너무 많이 종료하도록 허용합니다.";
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
        "The Service has no endpoints, so every request to it fails. It was probably meant for `{workload}`.",
        "서비스에 엔드포인트가 없어 모든 요청이 실패합니다. `{workload}`에 연결하려던 서비스로 보입니다.";
    NEVER_UP = "The workload never comes up", "워크로드가 기동하지 못함";
    never_up(workload: &str) =
        "The pods of `{workload}` were not all ready and steady after 10 minutes, so no disruption was run with these seeds.",
        "10분이 지나도 `{workload}`의 파드가 모두 준비된 상태로 유지되지 않아, 해당 시드에서는 장애를 주입하지 않았습니다.";
    NEVER_SERVES = "Requests fail with no disruption", "장애가 없어도 요청이 실패함";
    never_serves(workload: &str) =
        "The pods of `{workload}` are ready, but requests to its Service fail, so no disruption was run with these seeds.",
        "`{workload}`의 파드는 준비되었지만 서비스로 보낸 요청이 실패해, 해당 시드에서는 장애를 주입하지 않았습니다.";
    SELECTS_OTHER_PODS = "A Service also selects other pods", "서비스가 다른 파드까지 선택함";
    selects_other_pods(workload: &str) =
        "A Service of `{workload}` also selects pods that do not listen on its target port. The requests that go to those pods fail.",
        "`{workload}`의 서비스가 대상 포트를 열지 않는 파드까지 선택합니다. 그 파드로 가는 요청은 실패합니다.";
    BROKEN_ROUTE = "An Ingress or a route does not reach its backend", "인그레스나 라우트가 백엔드에 연결되지 않음";
    broken_route(workload: &str) =
        "An Ingress or a route names something that is missing, or that it may not use. Its requests do not reach `{workload}`.",
        "인그레스나 라우트가 가리키는 대상이 없거나 참조가 허용되지 않습니다. 요청이 `{workload}`에 도달하지 못합니다.";
    POLICY_BLOCKS = "A NetworkPolicy blocks needed traffic", "NetworkPolicy가 필요한 트래픽을 차단함";
    policy_blocks(workload: &str) =
        "The NetworkPolicies do not allow a connection to or from `{workload}` that the manifests rely on.",
        "`{workload}`{이} 받거나 보내야 하는 연결을 NetworkPolicy가 허용하지 않습니다.";
    WRONG_ADDRESS = "A call has the wrong address", "호출 주소가 잘못됨";
    wrong_address(workload: &str) =
        "`{workload}` calls a host or a port that does not match the Service in these files, so the call cannot connect.",
        "`{workload}`{이} 호출하는 호스트나 포트가 파일에 정의된 서비스와 달라 연결할 수 없습니다.";
    NEAR_MISS = "A reference misses its object", "참조가 오브젝트와 일치하지 않음";
    near_miss(workload: &str) =
        "A pod that belongs with `{workload}` names an object or a key that these files do not have under that name, or in that namespace.",
        "`{workload}` 관련 파드가 참조하는 오브젝트나 키가 파일에 그 이름과 네임스페이스로 정의되어 있지 않습니다.";
    IDLE_AUTOSCALER = "The autoscaler cannot act", "오토스케일러가 동작할 수 없음";
    idle_autoscaler(workload: &str) =
        "The autoscaler cannot find or measure its target, so the replicas of `{workload}` do not follow the load.",
        "오토스케일러가 대상을 찾거나 측정하지 못해, `{workload}`의 레플리카 수가 부하에 맞게 조정되지 않습니다.";
    RECREATED_BY_TOOL = "Each release deletes an object that is in use", "릴리스할 때마다 사용 중인 오브젝트가 삭제됨";
    recreated_by_tool(workload: &str) =
        "An annotation makes the deployment tool delete `{workload}`, or an object that it needs, in each release. No update strategy or budget prevents that.",
        "어노테이션 때문에 배포 도구가 릴리스할 때마다 `{workload}` 또는 여기에 필요한 오브젝트를 삭제합니다. 업데이트 전략이나 PodDisruptionBudget으로는 막을 수 없습니다.";
    REPLICAS_RESET = "Each release overrides the autoscaler", "릴리스할 때마다 오토스케일러가 정한 값을 덮어씀";
    replicas_reset(workload: &str) =
        "A release sets `replicas` of `{workload}` below the autoscaler's minimum. The other pods stop at once, and the autoscaler has to start new ones.",
        "릴리스가 `{workload}`의 `replicas`를 오토스케일러의 최솟값보다 낮게 되돌립니다. 나머지 파드가 한꺼번에 종료되어 오토스케일러가 파드를 다시 늘려야 합니다.";
    NO_MAJORITY = "Two members cannot spare one", "멤버 2개로는 장애를 견딜 수 없음";
    no_majority(workload: &str) =
        "`{workload}` works only while a majority of its members do. The majority of two is two, so it is down whenever either pod is.",
        "`{workload}`{은} 멤버의 과반수가 있어야 동작합니다. 2개의 과반수는 2개이므로 파드가 하나만 멈춰도 중단됩니다.";
    JOB_BEHIND_SERVICE = "The Service sends requests to a Job", "서비스가 잡의 파드에도 요청을 보냄";
    job_behind_service(workload: &str) =
        "The pods of a Job have the labels that the Service of `{workload}` selects. While the Job runs, they get a share of the requests and do not answer them.",
        "잡의 파드에 `{workload}`의 서비스가 선택하는 레이블이 붙어 있습니다. 잡이 실행되는 동안 일부 요청이 그 파드로 가서 실패합니다.";
    PRESTOP_FAILS = "The preStop hook fails", "preStop 훅이 실패함";
    prestop_fails(workload: &str) =
        "The `preStop` hook of `{workload}` fails, so the app gets SIGTERM while the nodes still send it requests. A hook can run only the programs that its image has.",
        "`{workload}`의 `preStop` 훅이 실패해, 노드가 아직 요청을 보내는 중에 앱이 SIGTERM을 받습니다. 훅은 이미지에 들어 있는 프로그램만 실행할 수 있습니다.";
    SIDECAR_STOPS_FIRST = "A container stops before the one that calls it", "호출받는 컨테이너가 먼저 종료됨";
    sidecar_stops_first(workload: &str) =
        "In a deleted pod of `{workload}`, one container still takes requests after another that it calls has stopped. A `preStop` hook delays only its own container.",
        "삭제된 `{workload}` 파드에서, 호출 대상 컨테이너가 종료된 뒤에도 다른 컨테이너가 계속 요청을 받습니다. `preStop` 훅은 해당 컨테이너의 종료만 늦춥니다.";
    OTHER_WORKLOAD = "The failure is another workload's", "다른 워크로드 때문에 실패함";
    other_workload(workload: &str) =
        "The disruption also hits a workload that runs with `{workload}`. Requests to a shared Service fail at that one's pods, or they hold up the drain. Its own rows say why.",
        "`{workload}`{과} 함께 실행되는 워크로드도 장애의 영향을 받습니다. 같은 서비스로 보낸 요청이 그 파드에서 실패하거나, 그 파드가 드레인을 막습니다. 원인은 해당 워크로드의 행에 나옵니다.";
    OTHER_FAILURE = "Requests fail for another reason", "그 밖의 이유로 요청이 실패함";
    other_failure(workload: &str) =
        "Requests to `{workload}` fail in a way that has no finding of its own. Open the run to see each failure.",
        "`{workload}`{으로} 보낸 요청이 따로 분류되지 않은 이유로 실패합니다. 실행을 열어 각 실패를 확인하세요.";
}
