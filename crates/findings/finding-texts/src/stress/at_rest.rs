//! The sentences on what fails before any disruption.

// The evidence of a fault.
crate::texts! {
    namespace_flag(assumed: &str, named: &str) =
        "One of the two names no namespace, so the test put it into `{assumed}`. If you deploy with `-n {named}`, pass that to `orrery check` too.",
        "둘 중 하나는 네임스페이스를 지정하지 않아 `{assumed}`에 배포했습니다. 실제로 `-n {named}` 옵션으로 배포한다면 `orrery check`에도 같은 옵션을 지정하세요.";
    UP_IF_FAST = "The pods do come up with the shortest assumed times, so check how long your app takes to start.",
        "가정한 시간이 가장 짧을 때는 파드가 기동하므로, 실제 앱의 기동 시간을 확인하세요.";
    port_fails(port: &str, reason: &str) =
        "Requests to `{port}` fail: {reason}.",
        "`{port}`에 보낸 요청이 실패합니다: {reason}.";
    no_port_name(port: &str, name: &str, workload: &str) =
        "`{port}` has no endpoints, because no container of `{workload}` has a port named `{name}`.",
        "`{workload}`의 컨테이너에 이름이 `{name}`인 포트가 없어 `{port}`에 엔드포인트가 없습니다.";
    selects_other(service: &str, other: &str, reason: &str) =
        "Service `{service}` also selects the pods of {other}, which refuse its requests: {reason}.",
        "서비스 `{service}`{이} {other}의 파드까지 선택하며, 그 파드는 요청을 거부합니다: {reason}.";
    policy_port(policy: &str, port: &str, target: u16) =
        "NetworkPolicy `{policy}` allows the port of the Service `{port}`, but a policy applies to the pod's port, which is {target}.",
        "네트워크 정책 `{policy}`{은} 서비스 포트(`{port}`)를 허용하지만, 정책은 파드의 {target}번 포트에 적용됩니다.";
    policy_closed(policy: &str, port: &str, target: u16) =
        "NetworkPolicy `{policy}` isolates the pods behind `{port}`, and no rule of the input allows their port {target}.",
        "네트워크 정책 `{policy}`{이} `{port}`의 파드를 격리하며, 파드의 {target}번 포트를 허용하는 규칙이 입력에 없습니다.";
    policy_no_controller(policy: &str, port: &str, route: &str) =
        "{route} leads to `{port}`, but NetworkPolicy `{policy}` admits no controller from another namespace.",
        "{route}의 백엔드는 `{port}`인데, 네트워크 정책 `{policy}`{은} 다른 네임스페이스에 있는 컨트롤러의 접근을 허용하지 않습니다.";
    policy_no_users(policy: &str, port: &str) =
        "`{port}` is exposed outside the cluster, but NetworkPolicy `{policy}` admits only pods.",
        "`{port}` 포트는 클러스터 외부에 노출되어 있지만, 네트워크 정책 `{policy}`{은} 파드의 접근만 허용합니다.";
    call_fails(workload: &str, address: &str, source: &str, reason: &str) =
        "`{workload}` cannot connect to `{address}` ({source}): {reason}.",
        "`{workload}`에서 `{address}`({source})에 연결할 수 없습니다: {reason}.";
}

// Why a workload is not tested.
crate::texts! {
    NOT_STARTED = "Orrery could not start it", "Orrery에서 시작하지 못한 워크로드";
    not_tested(workload: &str, reason: &str) =
        "`{workload}` was not tested. {reason}",
        "`{workload}`{은} 테스트하지 못했습니다. {reason}";
    not_simulated(seen: &str) =
        "Its pods did not become ready, and Orrery simulates only a part of their program: {seen}",
        "Orrery가 프로그램의 일부만 시뮬레이션하며, 파드가 준비되지 않았습니다: {seen}";
    needs_other(other: &str) =
        "It runs with `{other}`, which did not come up.",
        "함께 실행하는 `{other}`{이} 시작되지 않았습니다.";
    needs_too_many(limit: i64) =
        "It did not start alone, and with the workloads that it names it has more than {limit} pods.",
        "단독으로는 시작되지 않았고, 참조하는 워크로드를 합하면 파드가 {limit}개를 넘습니다.";
}

// What the test adds, and what its result does not cover.
crate::texts! {
    expected_status(workload: &str, status: u16) =
        "`{workload}` responds with {status} before any disruption, so that status counts as an answer.",
        "`{workload}`{은} 장애가 없을 때도 {status} 코드로 응답하므로, 이 코드를 정상 응답으로 셉니다.";
    reduced_quota(quota: &str) =
        "In the runs of each workload, ResourceQuota `{quota}` is smaller by what the other workloads use.",
        "워크로드를 실행할 때마다 리소스쿼터 `{quota}`에서 다른 워크로드의 사용량을 뺐습니다.";
    scoped_quota(quota: &str) =
        "ResourceQuota `{quota}` has scopes, so the runs of each workload leave out what the others use of it.",
        "리소스쿼터 `{quota}`에는 스코프가 있어, 각 워크로드를 실행할 때 다른 워크로드의 사용량은 반영하지 않았습니다.";
    FILLER = "The cluster is nearly full, so idle pods take the room of the other workloads in the runs of each one.",
        "클러스터가 거의 가득 차므로, 워크로드를 실행할 때마다 다른 워크로드가 차지할 자리를 유휴 파드로 채웠습니다.";
    HALF_FULL = "Your workloads fill more than half of the cluster, and ran apart. After an outage, the replacements of their pods may find no room.",
        "워크로드가 클러스터의 절반 넘게 차지하지만 따로 실행했습니다. 실제 장애에서는 대체 파드를 배치할 여유가 없을 수 있습니다.";
    only_scraped(workload: &str) =
        "The ports of `{workload}` look like ports for monitoring, so only its ready pods were counted. If users call one, add its route, or declare the call with `orrery.sim/calls`.",
        "`{workload}`: 모니터링용으로 보이는 포트만 있어 준비된 파드 수로만 판정했습니다. 사용자가 호출하는 포트라면 라우트를 추가하거나 `orrery.sim/calls`로 호출을 선언하세요.";
    needs_database(workload: &str, address: &str) =
        "`{address}` looks like the address of a database, so Orrery assumes that `{workload}` needs it. If the program ignores that setting, remove it, or mark the call as `none` in `orrery.sim/calls`.",
        "`{workload}`: `{address}` 주소가 데이터베이스로 보여 꼭 필요한 호출이라고 가정했습니다. 프로그램이 쓰지 않는 설정이라면 지우거나 `orrery.sim/calls`에서 `none`으로 선언하세요.";
    no_users(workload: &str) =
        "`{workload}` is named or set up like a background program, so its outages are only info. If users depend on it, add its route, or set `serves-users: true` in its image profile.",
        "`{workload}`: 이름이나 구성이 백그라운드 프로그램처럼 보여 중단을 정보 수준으로만 보고합니다. 사용자가 의존한다면 라우트를 추가하거나 이미지 프로필에 `serves-users: true`를 지정하세요.";
    port_only_scraped(port: &str) =
        "`{port}` looks like a port for monitoring, so it got no requests, although no container declares its target. If users call it, add its route, or declare the call with `orrery.sim/calls`.",
        "`{port}`: 대상 포트를 선언한 컨테이너가 없지만 모니터링용 포트로 보여 요청을 보내지 않았습니다. 사용자가 호출하는 포트라면 라우트를 추가하거나 `orrery.sim/calls`로 호출을 선언하세요.";
    seems_to_keep_data(workload: &str) =
        "`{workload}` seems to keep its own data, so its single replica is only info. If several copies can share its work, set `keeps-data: false` in its image profile.",
        "`{workload}`: 자체 데이터를 보관하는 것으로 보여 레플리카가 하나인 점은 정보 수준으로만 보고합니다. 여러 개를 함께 실행해도 된다면 이미지 프로필에 `keeps-data: false`를 지정하세요.";
    no_requests(workload: &str) =
        "`{workload}` got no requests during the disruptions, so only its ready pods were counted.",
        "`{workload}`: 장애 중에는 요청을 보내지 않고 준비된 파드 수로만 판정했습니다.";
    one_port(workload: &str, port: &str) =
        "During the disruptions, `{workload}` got requests only at `{port}`.",
        "`{workload}`: 장애 중에는 `{port}`에만 요청을 보냈습니다.";
    many_ports(workload: &str, limit: usize) =
        "Only {limit} ports of `{workload}` were tested.",
        "`{workload}`의 포트는 {limit}개만 테스트했습니다.";
    port_not_tested(port: &str, reason: &str) =
        "The test could not judge `{port}`. In the simulation, its requests failed: {reason}.",
        "`{port}` 포트는 판정하지 못했습니다. 시뮬레이션에서는 요청이 실패했습니다: {reason}.";
    clients_assumed(port: &str) =
        "NetworkPolicies admit only some clients to `{port}`. The test assumes that the real ones are among them.",
        "네트워크 정책이 일부 클라이언트에만 `{port}` 접근을 허용합니다. 실제 클라이언트가 여기에 포함된다고 가정했습니다.";
    call_outside(workload: &str, address: &str) =
        "`{workload}` calls `{address}`, which is outside the input and is assumed to answer.",
        "`{workload}`에서 호출하는 `{address}` 주소는 입력에 없으므로 정상 응답한다고 가정했습니다.";
    call_not_judged(workload: &str, address: &str, reason: &str) =
        "The test could not judge the call from `{workload}` to `{address}`: {reason}.",
        "`{workload}`의 `{address}` 호출은 판정하지 못했습니다: {reason}.";
    calls_not_tested(workload: &str) =
        "The calls of `{workload}` were not tested, because it could not run together with the workloads that it calls.",
        "`{workload}`{을} 호출 대상과 함께 실행하지 못해 호출은 테스트하지 않았습니다.";
    needs_calls(objects: &str) =
        "{objects}: in the runs, its start and its probes do not depend on its calls.",
        "{objects}: 시작과 프로브가 호출 결과에 의존하지 않는 것으로 보고 실행했습니다.";
    balancer_lag(objects: &str) =
        "{objects}: requests do not pass a cloud load balancer, which can keep using a pod or a node for longer than `--delay`.",
        "{objects}: 요청은 클라우드 로드 밸런서를 거치지 않습니다. 실제 로드 밸런서는 사라진 파드나 노드에 `--delay`보다 오래 요청을 보낼 수 있습니다.";
    local_policy(objects: &str) =
        "{objects}: `externalTrafficPolicy: Local` was not tested. A node whose last pod has stopped drops requests until the load balancer notices.",
        "{objects}: `externalTrafficPolicy: Local`은 테스트하지 않았습니다. 마지막 파드가 종료된 노드는 로드 밸런서가 감지할 때까지 요청을 버립니다.";
}

// Objects that no run has, and the conditions of findings.
crate::texts! {
    OBJECT_REFUSED = "The API server refuses an object", "API 서버가 오브젝트를 거부함";
    object_refused(object: &str) = "{object} cannot be applied as it is written.", "{object}{은} 작성된 그대로는 적용할 수 없습니다.";
    unknown_field(object: &str) =
        "{object} has a field that Kubernetes does not know. kubectl refuses the object, and a tool without strict validation drops the field.",
        "{object}에 쿠버네티스가 모르는 필드가 있습니다. kubectl은 오브젝트를 거부하고, 엄격한 검증을 하지 않는 도구는 그 필드를 버립니다.";
    IN_UNKNOWN_PART = "Orrery assumes that the part of the unit that it cannot render supplies it.",
        "렌더링하지 못한 부분에 정의되어 있다고 가정합니다.";
    LACKED_BEFORE = "The old version lacks it too, so Orrery assumes that it is kept elsewhere.",
        "이전 버전에도 없으므로 다른 곳에 정의되어 있다고 가정합니다.";
    POLICIES_ADD_UP = "Policies add up, so this holds only if no policy outside these manifests allows the traffic.",
        "네트워크 정책은 합산되므로, 이 매니페스트 밖에 해당 트래픽을 허용하는 정책이 없을 때만 해당합니다.";
    DISK_IS_ASSUMED = "Orrery assumes a disk that attaches to one node at a time. If yours is a local volume, add its StorageClass to the manifests.",
        "한 번에 한 노드에만 연결되는 디스크라고 가정했습니다. 로컬 볼륨이라면 해당 스토리지클래스를 매니페스트에 추가하세요.";
    LOCAL_PROVISIONER = "local-path-provisioner, for the volumes that belong to one node.",
        "한 노드에 속하는 볼륨을 위해 local-path-provisioner를 설치했습니다.";
}
