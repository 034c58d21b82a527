//! What the rules find. A headline that *Why* shows too is in `diagnosis`.

// Headlines.
crate::texts! {
    NOT_TCP = "The Service forwards no TCP, but the port that it leads to serves HTTP",
        "대상 포트는 HTTP를 쓰는데, 이 서비스는 TCP를 전달하지 않습니다";
    no_listener(gateway: &str, field: &str) =
        "No listener of Gateway `{gateway}` accepts the route, because none matches its `{field}`",
        "게이트웨이 `{gateway}`에는 라우트의 `{field}` 값에 맞는 리스너가 없습니다";
    no_subset(subset: &str, service: &str) =
        "No DestinationRule defines the subset `{subset}` of `{service}`",
        "`{service}`의 서브셋 `{subset}`{을} 정의하는 DestinationRule이 없습니다";
    no_grant(service: &str) =
        "Service `{service}` is in another namespace, and no ReferenceGrant of these files lets the route use it",
        "다른 네임스페이스의 서비스 `{service}`{을} 참조하지만, 이를 허용하는 ReferenceGrant가 파일에 없습니다";
    calls_no_port(workload: &str, address: &str) =
        "`{workload}` calls `{address}` on a port that this Service does not have",
        "`{workload}`에서 서비스에 없는 포트로 `{address}`{을} 호출합니다";
    no_request(autoscaler: &str, resource: &str, container: &str) =
        "Autoscaler `{autoscaler}` measures `{resource}` as a share of the request, and container `{container}` requests none",
        "오토스케일러 `{autoscaler}`{은} 요청량 대비 `{resource}` 사용률을 측정하는데, 컨테이너 `{container}`에 요청량이 없습니다";
    request(amount: &str, resource: &str) = "Request {amount} of {resource}", "{resource} 요청량 {amount} 추가";
    no_container(container: &str) =
        "The autoscaler measures container `{container}`, which the pods do not have",
        "오토스케일러가 측정하는 컨테이너 `{container}`{이} 파드에 없습니다";
    two_autoscalers(first: &str, second: &str, workload: &str) =
        "Autoscalers `{first}` and `{second}` both target `{workload}`, so neither acts on its metrics (`AmbiguousSelector`)",
        "오토스케일러 `{first}`, `{second}`의 대상이 모두 `{workload}`이므로 어느 쪽도 메트릭에 따라 동작하지 않습니다(`AmbiguousSelector`)";
    SCALES_DAEMON_SET = "The autoscaler targets a DaemonSet, which cannot be scaled",
        "오토스케일러의 대상이 스케일링할 수 없는 데몬셋입니다";
    wrong_group(version: &str, kind: &str) =
        "The autoscaler looks for its target in `{version}`, and a {kind} is in `apps/v1`",
        "오토스케일러는 `{version}`에서 대상을 찾지만, {kind}의 API 버전은 `apps/v1`입니다";
    fixed_replicas(replicas: i64) = "The autoscaler's minimum and maximum are both {replicas}",
        "오토스케일러의 최소 레플리카와 최대 레플리카가 모두 {replicas}개입니다";
}

// What was probably meant.
crate::texts! {
    did_you_mean(name: &str) = "Did you mean `{name}`?", "`{name}` 아닌가요?";
    in_namespace(namespace: &str) = "The namespace `{namespace}` has one of that name.",
        "같은 이름의 오브젝트가 `{namespace}` 네임스페이스에 있습니다.";
    is_of_kind(name: &str, kind: &str) = "`{name}` is a {kind}.", "`{name}`의 kind는 {kind}입니다.";
    IS_SECRET = "A Secret has that name, and no pod uses it.",
        "같은 이름의 시크릿이 있지만 사용하는 파드가 없습니다.";
    pods_have(kind: &str, name: &str, labels: &str) = "The pods of {kind} `{name}` have `{labels}`.",
        "{kind} `{name}`의 파드 레이블은 `{labels}`입니다.";
    pods_unlabeled(kind: &str, name: &str) = "The pods of {kind} `{name}` have no labels.",
        "{kind} `{name}`의 파드에는 레이블이 없습니다.";
    unrouted(service: &str) = "No rule leads to Service `{service}`.",
        "서비스 `{service}`{으로} 연결되는 규칙은 없습니다.";
    service_has(ports: &str) = "The Service has port {ports}.", "이 서비스의 포트는 {ports}입니다.";
    IS_TARGET_PORT = "That is its `targetPort`, which ingress-nginx tolerates and other controllers do not.",
        "이 값은 서비스의 `targetPort`입니다. ingress-nginx는 이를 허용하지만 다른 컨트롤러는 허용하지 않습니다.";
}

// What is assumed.
crate::texts! {
    PODS_ELSEWHERE = "No workload is near it, so Orrery assumes that the pods are defined elsewhere. Add their manifest to have the Service checked.",
        "비슷한 워크로드가 없어 파드가 다른 곳에 정의되어 있다고 가정합니다. 그 매니페스트를 함께 넣으면 이 서비스도 검사합니다.";
    ENDPOINTS_ELSEWHERE = "Orrery assumes that something else writes its endpoints. If nothing does, add a selector.",
        "다른 프로그램이 엔드포인트를 만든다고 가정합니다. 그렇지 않다면 셀렉터를 추가하세요.";
    SERVICE_ELSEWHERE = "Orrery assumes that it is defined elsewhere. Add its manifest to have this rule checked.",
        "다른 곳에 정의되어 있다고 가정합니다. 그 매니페스트를 함께 넣으면 이 규칙도 검사합니다.";
    slip_or_elsewhere(name: &str) =
        "Did you mean `{name}`? That one is in use, so Orrery assumes that this is another, which is defined elsewhere. Add its manifest to have it checked.",
        "`{name}` 아닌가요? 그 이름은 이미 쓰이고 있으므로, 여기서 참조하는 것은 다른 곳에 정의된 오브젝트로 간주합니다. 그 매니페스트를 함께 넣으면 검사합니다.";
    labels_itself(kind: &str, name: &str) =
        "RBAC lets {kind} `{name}` change pods, so Orrery assumes that it sets the label. If it does not, correct the selector.",
        "{kind} `{name}`에 파드를 수정할 RBAC 권한이 있어 실행 중에 레이블을 붙인다고 가정합니다. 그렇지 않다면 셀렉터를 고치세요.";
}
