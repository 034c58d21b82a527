//! The sentences of the panel that shows the application's state, problems and next steps.

crate::texts! {
    TITLE = "Your application", "내 애플리케이션";
    ONE_PROBLEM = "1 problem", "문제 1개";
    problems(count: usize) = "{count} problems", "문제 {count}개";
    NO_WORKLOAD = "The cluster has no workload of yours yet.", "클러스터에 아직 워크로드가 없습니다.";
    last_reported(ready: i64, desired: i64) =
        "Ready pods: {ready} of {desired}, as last reported.",
        "마지막 보고에 따르면 준비된 파드는 {desired}개 중 {ready}개입니다.";
    assumed_image(image: &str) =
        "Orrery reaches no registry. It assumes that `{image}` exists and works.",
        "Orrery는 레지스트리에 접속하지 않습니다. `{image}`{이} 존재하고 동작한다고 가정합니다.";
    assumed_images(image: &str, others: usize) =
        "Orrery reaches no registry. It assumes that `{image}` and {others} more of your images exist and work.",
        "Orrery는 레지스트리에 접속하지 않습니다. `{image}` 외 {others}개의 이미지가 존재하고 동작한다고 가정합니다.";
    assumed_probe(probe: &str, workload: &str, program: &str) =
        "The {probe} of `{workload}` runs `{program}`, which Orrery does not know and assumes to succeed. If the image lacks it, the probe fails on a real cluster.",
        "`{workload}`의 {probe}가 실행하는 `{program}`{은} Orrery가 모르는 프로그램이어서 성공한다고 가정합니다. 이미지에 없다면 실제 클러스터에서는 프로브가 실패합니다.";
    reads_placeholder(workload: &str, object: &str) =
        "`{workload}` reads `{object}`, which is empty or a placeholder. If its real values configure calls, those are missing here.",
        "`{workload}`{이} 읽는 `{object}`{은} 비어 있거나 더미입니다. 실제 값으로 설정하는 호출이 있다면 여기에는 나타나지 않습니다.";
    IS_PARTIAL = "Orrery examined only a part of this cluster. Select an object to examine it.",
        "클러스터의 일부만 검사했습니다. 다른 오브젝트는 선택하면 검사합니다.";
    CONTROL_PLANE_DOWN = "The pods that are running keep running.", "이미 실행 중인 파드는 계속 동작합니다.";
    apply_refused(file: &str) = "The last apply of `{file}` failed", "`{file}`의 마지막 적용이 실패했습니다";
    CAME_LATER = "Some objects came before their Namespace, which exists now. A second apply creates them.",
        "네임스페이스보다 앞에 있던 오브젝트가 거부되었습니다. 이제 네임스페이스가 있으므로 한 번 더 적용하면 만들어집니다.";
    REPEAT_APPLY = "Apply again", "다시 적용";
    APPLY_AGAIN = "Correct what kubectl reports, then apply the file again.",
        "kubectl이 알린 오류를 해결한 뒤 파일을 다시 적용하세요.";
    EDIT_FILE = "Go to the file", "파일로 이동";

    request_failed(cause: &str) = "A request has just failed: {cause}", "방금 요청이 실패했습니다. {cause}";
    addon_starts(name: &str) = "The add-on `{name}` is still starting.", "애드온 `{name}`{이} 아직 시작하는 중입니다.";
    CLIENT_DOWN = "the node that sends it was off",
        "요청을 보내는 노드가 꺼져 있었습니다";
    CONTAINER_DOWN = "the pod's container was not running",
        "파드의 컨테이너가 실행 중이 아니었습니다";
    CPU_STARVED = "the pod lacked the CPU to answer in time",
        "파드가 CPU 부족으로 제때 응답하지 못했습니다";
    ERROR_STATUS = "a server answered with an error status",
        "서버가 오류 상태 코드로 응답했습니다";
    IN_FLIGHT_AT_EXIT = "the container exited before it answered",
        "컨테이너가 응답하기 전에 종료됐습니다";
    NETWORK_POLICY = "a NetworkPolicy blocked a connection",
        "NetworkPolicy가 연결을 차단했습니다";
    NO_ENDPOINTS = "a Service had no endpoint for it",
        "서비스에 요청을 받을 엔드포인트가 없었습니다";
    NO_FREE_CONNECTION = "the client had no free connection",
        "클라이언트에 남은 연결이 없었습니다";
    NO_SERVICE = "an address led to no Service",
        "주소로 연결되는 서비스가 없었습니다";
    NODE_LOST = "a node could not be reached",
        "노드에 연결할 수 없었습니다";
    UNANNOUNCED = "no MetalLB speaker announced its external IP",
        "외부 IP를 알리는 MetalLB speaker가 없었습니다";
    NOT_LISTENING_YET = "the pod was not listening yet",
        "파드가 아직 포트를 열지 않았습니다";
    PORT_CLOSED = "nothing served it on that port",
        "그 포트에서 요청을 처리하는 프로그램이 없었습니다";
    SERVER_HUNG = "the pod's program hung",
        "파드의 프로그램이 멈춰 있었습니다";
    SLOW_RESPONSE = "the response took too long",
        "응답이 너무 오래 걸렸습니다";
    STALE_RULE = "it went to a pod that was terminating or gone",
        "종료 중이거나 이미 사라진 파드로 전달됐습니다";
    TLS = "the TLS handshake failed",
        "TLS 핸드셰이크에 실패했습니다";

    lacks(count: usize) =
        "The cluster lacks {count} things that the application needs",
        "애플리케이션에 필요한 {count}가지가 클러스터에 없습니다";
    PROVIDE = "Provide what is missing", "없는 것 모두 준비";
    did_not_help(label: &str) = "Orrery tried “{label}” on a copy of the cluster, and it did not help.",
        "클러스터 복사본에서 ‘{label}’{을} 시험해 보았지만 해결되지 않았습니다.";
    not_tried(label: &str) = "The cluster is too busy to try “{label}” on a copy first.",
        "클러스터의 이벤트가 너무 많아 ‘{label}’{을} 복사본에서 미리 시험하지 못했습니다.";
    first_remedied(count: usize) = "Only the first {count} problems have their buttons here. “Why” has those of the others.",
        "여기에는 처음 {count}개 문제의 해결 버튼만 표시합니다. 나머지는 “원인 보기”를 누르면 나옵니다.";
    PROVIDES = "The button adds to the cluster:", "버튼을 누르면 다음을 클러스터에 추가합니다:";
    OTHERWISE_PROVIDES = "If so, correct it first. “Provide what is missing” adds:",
        "맞다면 이름부터 고치세요. “없는 것 모두 준비”는 다음을 추가합니다:";
    PROVIDES_AND_REPEATS = "The button adds the following, and repeats the command.",
        "버튼을 누르면 아래 항목을 추가하고 명령을 다시 실행합니다.";
    with_dummies(kind: &str, name: &str) = "{kind} `{name}`, as a placeholder", "{kind} `{name}`(더미)";
    volume_for(claim: &str) = "PersistentVolume for claim `{claim}`", "PVC `{claim}`에 쓸 퍼시스턴트볼륨";
    addon_for(addon: &str, kind: &str, name: &str) = "{addon}, for {kind} `{name}`", "{kind} `{name}`에 필요한 {addon}";
    addon_for_several(
        addon: &str, kind: &str, name: &str, other_kind: &str, other: &str, more: &str
    ) =
        "{addon}, for {kind} `{name}`, {other_kind} `{other}`{more}",
        "{kind} `{name}`, {other_kind} `{other}`{more}에 필요한 {addon}";
    AND_OTHERS = " and others", " 등";
    pull_secret(name: &str) = "Secret `{name}`, as a placeholder. Only a private image needs it",
        "Secret `{name}`(더미. 비공개 이미지를 받을 때만 필요함)";
    class_served_by_nginx(class: &str) = "IngressClass `{class}`, with ingress-nginx in place of its own controller",
        "IngressClass `{class}`. 원래 컨트롤러 대신 ingress-nginx가 처리";
    class_set(ingress: &str, class: &str) = "A change of Ingress `{ingress}`: its class becomes `{class}`",
        "인그레스 `{ingress}` 변경: `{class}` 클래스 사용";
    class_replaced(ingress: &str, old: &str, class: &str) =
        "A change of Ingress `{ingress}`: class `{class}` in place of `{old}`, whose controller is not here",
        "인그레스 `{ingress}` 변경: 컨트롤러가 없는 `{old}` 대신 `{class}` 클래스 사용";
    node_labels(labels: &str) = "Node label `{labels}`. Its nodes are cordoned until all have it",
        "노드 레이블 `{labels}`(모두 붙일 때까지 해당 노드를 cordon함)";
    built_image(image: &str) = "Image `{image}`, assuming that you built it. If not, check its spelling",
        "이미지 `{image}`(직접 빌드했다고 가정합니다. 아니라면 철자를 확인하세요)";
    stand_in_for(image: &str) = "A stand-in for image `{image}`, also in your file",
        "`{image}`의 대체 이미지(파일에도 반영)";
    stand_in_server(address: &str, caller: &str) = "A stand-in for `{address}`, which `{caller}` calls",
        "`{caller}`에서 호출하는 `{address}`의 대체 서버";
    stand_in_on_guessed_port(address: &str, caller: &str, port: u16) = "A stand-in for `{address}`, which `{caller}` calls. Its port {port} is a guess",
        "`{caller}`에서 호출하는 `{address}`의 대체 서버(포트 {port}번은 추정)";
    service_for(address: &str, workload: &str) = "A Service that leads `{address}` to `{workload}`",
        "`{address}`{을} `{workload}`에 연결하는 서비스";
    WITH_PULL_POLICY = ". Your file gets `imagePullPolicy: IfNotPresent`",
        ". 파일에 `imagePullPolicy: IfNotPresent`를 넣습니다";
    ZONES = "Zone labels on the nodes, which are cordoned until all have one",
        "노드의 영역 레이블(모두 붙일 때까지 노드를 cordon함)";
    ZONES_AND_OUTAGE = "Zone labels on the nodes, which are cordoned until all have one. The pods are recreated, which is a short outage",
        "노드의 영역 레이블(모두 붙일 때까지 노드를 cordon함. 파드를 다시 만들므로 서비스가 잠시 중단됨)";

    NEXT = "Try next", "다음에 해 볼 것";
    SAME_IMAGE = "The workload already has this image. Enter another tag or image.",
        "지금 쓰는 이미지와 같습니다. 다른 태그나 이미지를 입력하세요.";

    replayed(field: &str, workload: &str) =
        "Replayed with `{field}` on `{workload}`", "`{workload}`에 `{field}`{을} 넣고 다시 재생했습니다";
    FAILED_BEFORE = "Failed without it", "변경 전 실패";
    FAILED_AFTER = "Failed with it", "변경 후 실패";
    NEXT_CAUSE = "A request failed for another reason. At that moment:",
        "다른 원인으로 실패한 요청이 있습니다. 당시 상태:";
    SAME_CAUSE = "A request failed for the same reason. At that moment:",
        "같은 원인으로 실패한 요청이 있습니다. 당시 상태:";
}

/// Returns a number of problems in words.
pub fn count(count: usize, lang: crate::Lang) -> String {
    if count == 1 { ONE_PROBLEM[lang].to_owned() } else { problems(count).text(lang) }
}
