//! The sentences about a workload's calls, and about the backends of an Ingress or an HTTPRoute.

crate::texts! {
    required_call_fails(address: &str, source: &str) =
        "The required call to `{address}` (`{source}`) would not connect now.",
        "필수 호출 대상 `{address}`(`{source}`)에 지금 연결할 수 없습니다.";
    call_fails(address: &str, source: &str) =
        "The call to `{address}` (`{source}`) would not connect now.",
        "호출 대상 `{address}`(`{source}`)에 지금 연결할 수 없습니다.";
    CALL_IS_ASSUMED = "Orrery assumes this call from the address.",
        "이 호출은 Orrery가 주소를 보고 가정한 것입니다.";
    call_near_miss(address: &str, source: &str, service: &str) =
        "`{address}` (`{source}`) matches no Service. Did you mean `{service}`?",
        "`{address}`(`{source}`)에 해당하는 서비스가 없습니다. `{service}`{을} 잘못 쓴 것은 아닌지 확인하세요.";
    OUTSIDE_ADDRESSES = "Orrery assumes that these addresses are outside the cluster, and that calls to them succeed:",
        "Orrery는 다음 주소가 클러스터 외부에 있고 호출이 성공한다고 가정합니다:";
    backend_fails(service: &str, rule: &str) =
        "Service `{service}` cannot answer the requests for `{rule}`.",
        "서비스 `{service}`{이} `{rule}` 요청에 응답하지 못합니다.";
    probe_needs(workload: &str, service: &str) =
        "A probe of `{workload}` fails too, because it needs Service `{service}`.",
        "`{workload}`의 프로브는 서비스 `{service}`{을} 거치므로 함께 실패합니다.";
    skipped_call(address: &str, source: &str) =
        "`{address}` (`{source}`) matches no Service. Orrery assumes that the program does without it.",
        "`{address}`(`{source}`)에 해당하는 서비스가 없습니다. Orrery는 프로그램이 이 주소 없이도 동작한다고 가정합니다.";
    ADD_STAND_IN = "Add a stand-in", "대체 서버 추가";
    ADD_SERVICE = "Add the Service", "서비스 추가";
    CORRECT_PATH = "Correct the path", "경로 수정";
    TURN_ON_REGEX = "Turn on use-regex", "use-regex 켜기";
    free_volume_differs(volume: &str, reason: &str) =
        "The free volume `{volume}` does not fit: {reason}. Correct the claim or the volume.",
        "사용 가능한 볼륨 `{volume}`{은} 맞지 않습니다({reason}). PVC나 볼륨을 수정하세요.";
    CREATE_DIRECTORY = "Create the directory", "디렉터리 만들기";
    USE_EMPTY_DIR = "Use an emptyDir instead", "emptyDir로 대체";
    USE_STAND_IN_PROGRAM = "Run a stand-in program", "대체 프로그램 실행";
    ADD_ALIAS = "Forward with an ExternalName Service", "ExternalName 서비스로 연결";
    HOST_AND_PATH = "Host and path", "호스트와 경로";
    BACKEND = "Backend", "백엔드";
    READY_ENDPOINTS = "Ready endpoints", "준비된 엔드포인트";
    set_by_profile(line: &str, setting: &str) =
        "The image profile at `{line}` sets `{setting}`.",
        "이미지 프로파일 `{line}`에 `{setting}` 설정이 있습니다.";
}

crate::faults! {
    no_callee(workload: &str, address: &str, source: &str): Failed,
        "`{workload}` calls `{address}`, which names no Service",
        "`{workload}`에서 호출하는 `{address}`에 해당하는 서비스가 없습니다",
        "DNS does not know the name, so the call fails. Create that Service, or correct the address in `{source}`.",
        "DNS가 이 이름을 알지 못해 호출이 실패합니다. 서비스를 만들거나 `{source}`의 주소를 고치세요.";
    literal_star(path: &str, prefix: &str): Failed,
        "ingress-nginx takes the `*` in `{path}` literally",
        "ingress-nginx는 `{path}`의 `*`를 글자 그대로 비교합니다",
        "So no rule matches the requests that it was meant for. Write `path: {prefix}` with `pathType: Prefix`.",
        "그래서 의도한 요청에 맞는 규칙이 없습니다. `path: {prefix}`, `pathType: Prefix`로 쓰세요.";
    literal_regex(path: &str): Failed,
        "ingress-nginx takes `{path}` literally, not as a regular expression",
        "ingress-nginx는 `{path}`{을} 정규 표현식이 아니라 글자 그대로 비교합니다",
        "So no rule matches the requests that it was meant for. Set the annotation `nginx.ingress.kubernetes.io/use-regex` to `true`.",
        "그래서 의도한 요청에 맞는 규칙이 없습니다. `nginx.ingress.kubernetes.io/use-regex` 어노테이션을 `true`로 설정하세요.";
    no_backend(service: &str): NotReady,
        "The backend Service `{service}` does not exist",
        "백엔드 서비스 `{service}`{이} 없습니다",
        "Create the Service, or correct its name in the rule.",
        "서비스를 만들거나 규칙의 서비스 이름을 고치세요.";
    backend_elsewhere(service: &str, own: &str, other: &str): NotReady,
        "The Ingress is in namespace `{own}`, but Service `{service}` is in `{other}`",
        "인그레스는 `{own}` 네임스페이스에 있지만 서비스 `{service}`{은} `{other}`에 있습니다",
        "An Ingress uses only Services of its own namespace. Put the rule into an Ingress in \
        `{other}`.",
        "인그레스는 같은 네임스페이스의 서비스만 사용합니다. 이 규칙을 `{other}` 네임스페이스의 인그레스로 옮기세요.";
    no_backend_port(service: &str, port: &str): NotReady,
        "Service `{service}` has no port `{port}`",
        "서비스 `{service}`에 `{port}` 포트가 없습니다",
        "Use the `port` or the `name` of one of the Service’s ports in the rule.",
        "규칙에 서비스 포트의 `port` 또는 `name` 값을 쓰세요.";
}
