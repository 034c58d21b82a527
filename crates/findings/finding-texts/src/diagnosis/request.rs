//! Why a request of steady traffic failed, what that rests on, and the fix.

crate::texts! {
    REFUSED = "Connection refused", "연결 거부";
    NO_ROUTE = "No route to host", "호스트에 도달할 수 없음";
    CONNECT_TIMEOUT = "Connect timeout", "연결 타임아웃";
    READ_TIMEOUT = "Read timeout", "응답 타임아웃";
    CLOSED = "Connection closed", "연결 끊김";
    UNKNOWN_HOST = "Unknown host", "호스트를 찾을 수 없음";
    ANSWERED = "answered", "성공";
    DEGRADED = "Answered, degraded", "응답함, 일부 호출 실패";

    callee_scaled_to_zero(caller: &str, callee: &str) =
        "`{caller}` could not reach `{callee}`, which was scaled to 0.",
        "`{callee}`의 레플리카가 0개여서 `{caller}`의 호출이 실패했습니다.";
    callee_out_of_memory(caller: &str, callee: &str) =
        "`{caller}` could not reach `{callee}`, whose pod ran out of memory.",
        "`{callee}` 파드의 메모리가 부족해 `{caller}`의 호출이 실패했습니다.";
    callee_exited(caller: &str, callee: &str) =
        "`{caller}` could not reach `{callee}`, whose container had exited.",
        "`{callee}`의 컨테이너가 종료되어 `{caller}`의 호출이 실패했습니다.";
    callee_lacks_image(caller: &str, callee: &str) =
        "`{caller}` could not reach `{callee}`, whose image could not be pulled.",
        "`{callee}`의 이미지를 받지 못해 `{caller}`의 호출이 실패했습니다.";
    callee_without_endpoints(caller: &str, callee: &str) =
        "`{caller}` could not reach `{callee}`, which had no endpoint to send to.",
        "`{callee}`에 요청을 받을 엔드포인트가 없어 `{caller}`의 호출이 실패했습니다.";
    callee_blocked(caller: &str, callee: &str) =
        "A NetworkPolicy kept `{caller}` from reaching `{callee}`.",
        "네트워크 정책이 `{caller}`에서 `{callee}`{으로} 가는 호출을 차단했습니다.";
    call_failed(caller: &str, callee: &str) =
        "The call from `{caller}` to `{callee}` failed.",
        "`{caller}`에서 `{callee}`{으로} 가는 호출이 실패했습니다.";
    scaled_to_zero(workload: &str) =
        "`{workload}` was scaled to 0, so no pod could answer.",
        "`{workload}`의 레플리카가 0개여서 응답할 파드가 없었습니다.";
    only_pod_on(workload: &str, node: &str) =
        "The only `{workload}` pod was on `{node}`, which did not respond.",
        "하나뿐인 `{workload}` 파드가 응답하지 않는 `{node}` 노드에 있었습니다.";
    entry_node_lost(node: &str) =
        "The users entered the cluster by `{node}`, which did not respond.",
        "사용자 요청이 들어오는 `{node}` 노드가 응답하지 않았습니다.";

    assumes_required(caller: &str, callee: &str, source: &str) =
        "This result assumes that `{caller}` needs `{callee}` (`{source}`).",
        "`{caller}`에 `{callee}` 호출이 꼭 필요하다고 가정한 결과입니다(`{source}`).";
    assumes_optional(caller: &str, callee: &str, source: &str) =
        "This result assumes that `{caller}` calls `{callee}` (`{source}`) and can answer without it.",
        "`{caller}`{이} `{callee}`{을} 호출하되, 실패해도 응답할 수 있다고 가정한 결과입니다(`{source}`).";
    declared_required(caller: &str, callee: &str, source: &str) =
        "The call from `{caller}` to `{callee}` is declared as required (`{source}`).",
        "`{caller}`의 `{callee}` 호출은 필수로 선언되어 있습니다(`{source}`).";
    declared_optional(caller: &str, callee: &str, source: &str) =
        "The call from `{caller}` to `{callee}` is declared as optional (`{source}`).",
        "`{caller}`의 `{callee}` 호출은 선택으로 선언되어 있습니다(`{source}`).";

    port_closed_at_termination(pod: &str, sender: &str) =
        "`{pod}` was terminating and had closed its port, but `{sender}` was still sending it requests.",
        "`{pod}` 파드는 종료 중이라 포트를 닫았는데, `{sender}`{은} 아직 이 파드로 요청을 보내고 있었습니다.";
    pod_gone(pod: &str, sender: &str) =
        "`{pod}` was gone, but `{sender}` was still sending requests to its address.",
        "`{pod}` 파드는 이미 사라졌는데, `{sender}`{은} 아직 그 주소로 요청을 보내고 있었습니다.";
    cut(pod: &str) =
        "The process in `{pod}` ended while it was handling this request.",
        "`{pod}` 파드의 프로세스가 이 요청을 처리하는 도중에 종료됐습니다.";
    not_listening(pod: &str, sender: &str, port: &str) =
        "`{sender}` was sending requests to `{pod}`, which had not opened port {port} yet.",
        "`{pod}` 파드가 아직 {port}번 포트를 열지 않았는데, `{sender}`{이} 이 파드로 요청을 보냈습니다.";
    container_down(pod: &str, sender: &str) =
        "The server in `{pod}` had stopped, but `{sender}` was still sending it requests.",
        "`{pod}` 파드의 서버가 멈췄는데, `{sender}`{은} 아직 이 파드로 요청을 보내고 있었습니다.";
    hung(pod: &str) =
        "`{pod}` accepted the connection and never responded.",
        "`{pod}` 파드가 연결만 받고 응답하지 않았습니다.";
    cpu_starved(pod: &str, timeout: &str) =
        "`{pod}` lacked the CPU for its requests, so this one waited longer than the timeout of {timeout}.",
        "`{pod}` 파드의 CPU가 부족해, 이 요청이 타임아웃({timeout})보다 오래 기다렸습니다.";
    slow(pod: &str, timeout: &str) =
        "`{pod}` took longer to respond than the timeout of {timeout}.",
        "`{pod}`의 응답이 타임아웃({timeout})보다 오래 걸렸습니다.";
    node_lost(sender: &str, node: &str) =
        "`{node}` did not respond, and `{sender}` was still sending requests to a pod there.",
        "`{node}` 노드가 응답하지 않는데, `{sender}`{은} 아직 그 노드의 파드로 요청을 보내고 있었습니다.";
    error_status(pod: &str, status: &str) =
        "`{pod}` responded with the status {status}.",
        "`{pod}`{이} 상태 코드 {status}{으로} 응답했습니다.";
    tls(pod: &str) =
        "The TLS handshake with `{pod}` failed.",
        "`{pod}`{과}의 TLS 핸드셰이크에 실패했습니다.";
    no_free_connection(timeout: &str) =
        "Every keep-alive connection was busy, and the wait for one used up the timeout of {timeout}.",
        "모든 keep-alive 연결이 사용 중이어서, 차례를 기다리다 타임아웃({timeout})을 넘겼습니다.";
    client_down(node: &str) =
        "`{node}`, which sends the requests, was powered off.",
        "요청을 보내는 `{node}` 노드의 전원이 꺼져 있었습니다.";

    ASSUMES_EXIT = "Assumes that the application exits right after SIGTERM.",
        "애플리케이션이 SIGTERM을 받으면 곧 종료된다고 가정했습니다.";
    ASSUMES_STARTUP = "Assumes how long the application takes to open its port.",
        "애플리케이션이 포트를 열기까지 걸리는 시간은 가정한 값입니다.";
    ASSUMES_REQUEST = "Assumes how much time and CPU a request takes.",
        "요청 하나에 드는 시간과 CPU는 가정한 값입니다.";
    assumes_annotations(annotations: &str) =
        "Annotations set how this pod behaves: `{annotations}`.",
        "이 파드의 동작은 어노테이션으로 정했습니다: `{annotations}`.";
    assumes_profile(place: &str) =
        "A profile sets how this pod behaves: `{place}`.",
        "이 파드의 동작은 프로파일로 정했습니다: `{place}`.";
    assumes_image(image: &str) =
        "Assumes the default behavior of `{image}`.",
        "`{image}` 이미지의 기본 동작을 가정했습니다.";
    assumes_client(timeout: &str) =
        "Assumes a client that waits {timeout} and does not retry.",
        "클라이언트가 {timeout} 동안 기다리고 재시도하지 않는다고 가정했습니다.";

    FIX_SLEEP = "A `preStop` sleep holds SIGTERM back, so the pod keeps serving until nothing sends to it.",
        "`preStop` sleep으로 SIGTERM을 늦추면, 요청이 더 오지 않을 때까지 파드가 응답합니다.";
    FIX_LONGER_SLEEP = "The pod must keep serving until nothing sends to it. Its `preStop` hook and its grace period must both last that long.",
        "요청이 더 오지 않을 때까지 파드가 응답해야 합니다. `preStop` 훅과 유예 기간이 모두 그보다 길어야 합니다.";
    FIX_DRAIN = "The application must finish its requests and close its connections at SIGTERM, within the grace period.",
        "애플리케이션이 SIGTERM을 받으면 유예 기간 안에 처리 중인 요청을 끝내고 연결을 닫아야 합니다.";
    FIX_PROBE = "A readiness probe keeps the pod out of the endpoints until the app answers. Use the app's own health check if it has one: `tcpSocket` is enough for this failure, but passes a broken app. The stress test also tries a broken release, so it prefers `httpGet`, which suits only a port that speaks HTTP.",
        "readiness 프로브를 넣으면 앱이 응답할 때까지 파드가 엔드포인트에서 빠집니다. 앱 자체의 헬스 체크가 있다면 그것을 사용하세요. 이 실패는 `tcpSocket`으로도 막을 수 있지만 결함 있는 앱까지 통과합니다. 스트레스 테스트는 결함 있는 릴리스도 시험하므로 HTTP 포트에는 `httpGet`을 우선 제안합니다.";
    FIX_PROBE_PORT = "The readiness probe must check the port that serves requests. Just after a restart, the rules can lag behind it.",
        "readiness 프로브는 요청을 받는 포트를 검사해야 합니다. 재시작 직후에는 규칙이 프로브보다 늦을 수 있습니다.";
    FIX_CRASH = "Find out why the container stopped. Until the rules follow, only a retry by the client saves a request.",
        "컨테이너가 멈춘 원인을 찾으세요. 규칙이 바뀌기 전의 요청은 클라이언트가 재시도해야만 살릴 수 있습니다.";
    FIX_HUNG = "A frequent readiness probe that needs the app's answer takes a hung pod out of the endpoints sooner, and a liveness probe restarts it.",
        "앱의 응답을 확인하는 readiness 프로브를 자주 실행하면 멈춘 파드가 엔드포인트에서 더 빨리 빠지고, liveness 프로브가 있으면 재시작됩니다.";
    FIX_SLOW = "Make the application faster, or let the client wait longer with `--timeout`.",
        "애플리케이션을 더 빠르게 하거나, `--timeout`으로 클라이언트가 더 오래 기다리게 하세요.";
    FIX_NODE = "No manifest prevents this: a node's pods stay endpoints until it is marked not ready. Spread replicas over nodes, and let clients retry.",
        "매니페스트로는 막을 수 없습니다. 노드가 NotReady로 바뀔 때까지 그 파드는 엔드포인트에 남습니다. 레플리카를 여러 노드에 분산하고 클라이언트가 재시도하게 하세요.";
    FIX_FIRST_START = "The workload is new, and this is one of its first pods. Wait until they have started. A readiness probe protects later rollouts.",
        "새로 만든 워크로드의 첫 파드입니다. 파드가 모두 시작될 때까지 기다리세요. readiness 프로브를 넣으면 이후의 롤아웃에 도움이 됩니다.";
    FIX_STARTING = "The Service is new, and has never had a ready pod before. Wait until its pods have started.",
        "새로 만든 서비스라서 준비된 파드가 아직 없었습니다. 파드가 시작될 때까지 기다리세요.";
    FIX_SPEAKER = "If MetalLB has just been installed, wait until its speakers are ready. Otherwise check them, and that an L2Advertisement covers the pool.",
        "MetalLB를 방금 설치했다면 speaker가 준비될 때까지 기다리세요. 아니라면 speaker의 상태와, L2Advertisement가 그 풀을 포함하는지 확인하세요.";
    FIX_SECOND_REPLICA = "Run a second replica on another node, so that the loss of one node leaves a pod to answer. The app must keep no data in its pod, and be able to run twice.",
        "다른 노드에 레플리카를 하나 더 두면, 노드 하나가 멈춰도 응답할 파드가 남습니다. 단, 앱이 파드에 데이터를 보관하지 않고 동시에 2개 실행될 수 있어야 합니다.";
    FIX_CALL = "Create the Service, or correct the address that the caller uses.",
        "서비스를 만들거나, 호출하는 쪽의 주소를 고치세요.";
    FIX_DNS = "A call by name needs DNS. Find out why no CoreDNS pod is ready.",
        "이름으로 호출하려면 DNS가 필요합니다. 준비된 CoreDNS 파드가 없는 원인을 찾으세요.";
    FIX_ROLLING = "`Recreate` stops all pods before it starts new ones. A rolling update keeps some running, so use it if two versions may run together.",
        "`Recreate`는 파드를 모두 멈춘 뒤에 새 파드를 시작합니다. 롤링 업데이트는 일부를 계속 실행하므로, 두 버전을 동시에 실행해도 된다면 롤링 업데이트를 사용하세요.";
    FIX_ENDPOINTS = "At least one pod that the Service selects must be ready at all times. If the app works as several copies, run several replicas, with a PodDisruptionBudget for drains.",
        "서비스가 선택하는 파드 중 하나 이상이 항상 준비되어 있어야 합니다. 앱을 여러 개 실행해도 된다면 레플리카를 여러 개 두고, 드레인에 대비해 PodDisruptionBudget을 만드세요.";
    FIX_POLICY = "Allow the sender's address and the port in a NetworkPolicy.",
        "네트워크 정책에서 보내는 쪽 주소와 포트를 허용하세요.";
    FIX_TARGET_PORT = "Set the Service's `targetPort` to the port that the application listens on.",
        "서비스의 `targetPort`를 애플리케이션이 여는 포트로 맞추세요.";
    FIX_SERVICE = "Restore the Service. If it has a new address or port, start the traffic again.",
        "서비스를 복구하세요. 주소나 포트가 바뀌었다면 트래픽을 다시 시작하세요.";
    FIX_EMPTY_ROOT = "A volume covers the folder from which nginx serves. nginx answers 403 while that folder has no index.html, and a new volume is empty.",
        "볼륨이 nginx의 문서 폴더를 가리고 있습니다. 이 폴더에 index.html이 없으면 nginx는 403을 응답하는데, 새 볼륨은 비어 있습니다.";
    WRITE_PAGE = "Write a page at each start", "시작할 때 페이지 만들기";
    FIX_STATUS = "The logs of the server may say why. A readiness probe on the same path takes such a pod out of the endpoints.",
        "서버의 로그에서 원인을 찾아보세요. 같은 경로에 readiness 프로브를 두면 이런 파드는 엔드포인트에서 빠집니다.";
    FIX_TLS = "Traffic to port 443 uses TLS, so the server must speak it.",
        "443번 포트로 가는 트래픽은 TLS를 쓰므로, 서버도 TLS로 응답해야 합니다.";
    FIX_CONNECTIONS = "Open more connections with `--keep-alive`, or lower the rate.",
        "`--keep-alive`로 연결을 늘리거나 요청 빈도를 낮추세요.";
    FIX_CLIENT = "Power the node on, or start the traffic without `--from`.",
        "노드의 전원을 켜거나, `--from` 없이 트래픽을 시작하세요.";

    scale_to(workload: &str, replicas: i64) = "Scale {workload} to {replicas}",
        "{workload} 레플리카를 {replicas}개로 늘리기";
    ADD_REPLICA = "Add a second replica", "레플리카 하나 더 추가";
    exits_by_annotation(name: &str) = "The pod's annotation `{name}` tells the container to exit.",
        "파드의 `{name}` 어노테이션이 컨테이너를 종료시킵니다.";
    ADD_SLEEP = "Add the sleep and replay", "sleep을 넣고 다시 재생";
    ADD_PROBE = "Add the probe and replay", "프로브를 넣고 다시 재생";
    USE_ROLLING = "Change the strategy and replay", "전략을 바꾸고 다시 재생";
}
