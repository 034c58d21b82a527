//! The sentences on the way that requests take to a workload.

crate::texts! {
    enters(workload: &str, way: &str) =
        "With seeds 2, 6, 10 and so on, requests reach `{workload}` through {way}.",
        "시드 2, 6, 10 등에서 `{workload}`에 보내는 요청의 경로: {way}.";
    diverted(workload: &str, seed: u32) =
        "With seed {seed}, requests went straight to the Service of `{workload}`, because those through its controller or callers failed before any disruption.",
        "시드 {seed}에서는 컨트롤러나 호출자를 거친 요청이 장애 없이도 실패해 `{workload}`의 서비스에 요청을 직접 보냈습니다.";
    DIRECT_SEEDS = "The other seeds call each Service directly, so that no retry on the way hides a failure.",
        "중간 경로의 재시도가 실패를 가리지 않도록 나머지 시드에서는 서비스를 직접 호출합니다.";
    controller(name: &str) =
        "{name}, on a node that no disruption hits. Your controller may retry and lag differently.",
        "장애를 일으키지 않는 노드에 {name} 컨트롤러를 설치했습니다. 실제 컨트롤러의 재시도와 반영 지연은 다를 수 있습니다.";
    STAND_INS = "In the runs of a called workload, one pod stands in for each caller on the way. No disruption hits that pod.",
        "호출받는 워크로드를 실행할 때는 경로에 있는 호출자를 각각 파드 하나로 대신했습니다. 이 파드에는 장애를 일으키지 않습니다.";
    only_direct(objects: &str) =
        "{objects}: during the disruptions, requests went straight to the Service, through no controller or caller.",
        "{objects}: 장애 중에는 컨트롤러나 호출자를 거치지 않고 서비스에 요청을 직접 보냈습니다.";
    other_class(route: &str, class: &str) =
        "Orrery does not simulate the controller of {route} (`{class}`), so no request passed it. Its retries and lag are not covered; a cloud load balancer can lag longer than `--delay`.",
        "{route}의 컨트롤러(`{class}`)는 시뮬레이션하지 않으므로 요청이 이를 거치지 않았습니다. 재시도와 반영 지연은 다루지 않으며, 클라우드 로드 밸런서의 지연은 `--delay`보다 길 수 있습니다.";
    namespace_taken(route: &str, namespace: &str) =
        "No request passed {route}, because the input uses `{namespace}`, the namespace of the test's controller.",
        "테스트용 컨트롤러의 네임스페이스 `{namespace}`{을} 입력에서 사용하므로 {route}에는 요청을 보내지 않았습니다.";
    omitted(route: &str, options: &str) =
        "The test applied {route} without `{options}`.",
        "{route}에서 `{options}` 설정은 빼고 적용했습니다.";
    many_routes(port: &str, limit: usize) =
        "The test tried only {limit} of the Ingresses and routes that lead to `{port}`.",
        "`{port}`에 연결된 인그레스와 라우트는 {limit}개만 테스트했습니다.";
    way_fails(way: &str, port: &str, reason: &str) =
        "The runs do not reach `{port}` through {way}, because that failed in the simulation before any disruption: {reason}.",
        "{way} 경로로 `{port}`에 보낸 요청이 시뮬레이션에서 장애 없이도 실패해, 이 경로는 사용하지 않았습니다: {reason}.";
    OPTIONAL_CALLS = "During the disruptions, requests do not follow calls that are not known to be required. Declare a required call with `orrery.sim/calls`.",
        "필수인지 알 수 없는 호출은 장애 중에 따라가지 않습니다. 필수 호출은 `orrery.sim/calls`로 선언하세요.";
    localhost(workload: &str, port: u16, source: &str, service: &str) =
        "`{workload}` calls `localhost:{port}` ({source}), which is its own pod. The server for that address seems to be behind Service `{service}`.",
        "`{workload}`에서 호출하는 `localhost:{port}`({source}) 주소는 자기 파드를 가리킵니다. 의도한 대상은 `{service}` 서비스로 보입니다.";
    maybe_localhost(workload: &str, port: u16, service: &str) =
        "`{workload}` calls `localhost:{port}`, which no container declares. The test assumes that a proxy listens there. If one does, declare its port, and otherwise name Service `{service}` in the address.",
        "`{workload}`에서 호출하는 `localhost:{port}` 포트를 선언한 컨테이너가 없습니다. 프록시가 이 포트에서 수신한다고 가정했습니다. 맞다면 그 포트를 선언하고, 아니라면 주소에 `{service}` 서비스를 지정하세요.";
}
