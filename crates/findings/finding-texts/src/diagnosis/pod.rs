//! The sentences about pods and their containers.

crate::texts! {
    CONTAINER = "Container", "컨테이너";
    INIT_CONTAINER = "Init container", "초기화 컨테이너";
    LAST_LOG_LINE = "Last log line:", "마지막 로그:";
    NO_LOG = "The container printed nothing.", "컨테이너가 출력한 로그가 없습니다.";
    NO_OUTPUT = "non-zero exit code", "0이 아닌 종료 코드";
    restarts(count: i32) =
        "Restarts so far: {count}. The kubelet waits longer before each one.",
        "지금까지 {count}번 재시작했습니다. kubelet은 재시작 간격을 점점 늘립니다.";
    READINESS_EFFECT = "The pod gets no traffic from Services until the probe succeeds.",
        "프로브가 성공할 때까지 이 파드는 서비스 트래픽을 받지 않습니다.";
    LIVENESS_EFFECT = "The kubelet restarts the container after `failureThreshold` failures in a row.",
        "`failureThreshold`만큼 연속으로 실패하면 kubelet이 컨테이너를 재시작합니다.";
    STUCK_TERMINATING = "The pod stays Terminating until its kubelet confirms that it has stopped.",
        "kubelet이 종료를 확인해 줄 때까지 파드는 Terminating으로 남습니다.";
    STATUS_IS_STALE = "The API still shows the last status that the node reported for this pod.",
        "API에는 노드가 마지막으로 보고한 파드 상태가 그대로 남아 있습니다.";
    ON_LOST_NODE = "By default, pods are evicted five minutes after their node becomes NotReady, unless most nodes are.",
        "기본 설정에서는 노드가 NotReady가 되고 5분 뒤에 파드가 축출됩니다(노드 대부분이 중단된 경우는 제외).";
    LOAD_IMAGE = "I built this image: load it onto the nodes", "직접 빌드한 이미지입니다: 노드에 올리기";
    USE_LOADED_IMAGE = "Set imagePullPolicy to IfNotPresent", "imagePullPolicy를 IfNotPresent로 변경";
    ALWAYS_PULLS = "A loaded image also needs another `imagePullPolicy` than Always.",
        "노드에 올린 이미지를 쓰려면 `imagePullPolicy`도 Always가 아니어야 합니다.";
    init_waits_for(service: &str) =
        "The init container names Service `{service}`, which has no ready pod.",
        "초기화 컨테이너가 가리키는 서비스 `{service}`에 준비된 파드가 없습니다.";
    go_to(name: &str) = "Go to {name}", "{name} 보기";
    PULL_SECRET = "Registry credentials are not simulated, but a real cluster needs it to pull a private image.",
        "레지스트리 인증은 시뮬레이션하지 않지만, 실제 클러스터에서 비공개 이미지를 받으려면 필요합니다.";
    overridden(annotation: &str) =
        "The annotation `{annotation}` overrides the program’s behavior. Remove it to restore the default.",
        "어노테이션 `{annotation}`{이} 프로그램의 동작을 바꾸고 있습니다. 지우면 원래대로 돌아갑니다.";
    TIMED_OUT = "no answer in time", "응답 시간 초과";
    probe_port(port: u16) = "Probe port {port}", "프로브 포트를 {port}번으로 변경";
    PROBE_ROOT = "Probe the path /", "프로브 경로를 /로 변경";
    PROBE_PORT_ONLY = "Probe only the port", "포트만 검사하도록 변경";
    RAISE_LIMIT = "Raise the limit", "제한 늘리기";
    request_instead(amount: &str) = "Request {amount} instead", "요청량을 {amount}{으로} 변경";
    spread_unmeasured(nodes: usize) =
        "Above {nodes} workers, Orrery does not check whether spread constraints still hold.",
        "워커가 {nodes}대를 넘으면 분산 제약이 여전히 지켜지는지 확인하지 않습니다.";
    USE_LATEST = "Use the tag latest", "latest 태그 사용";
    MATCH_CLASS = "Give the volume the claim’s class", "볼륨의 클래스를 PVC에 맞추기";
    NARROW_SELECTOR = "Narrow the selector", "셀렉터 좁히기";
    ADD_VARIABLE = "Add it", "추가하기";
    CORRECT_IMAGE = "Correct it", "이름 고치기";
    ADD_MATCH_LABEL_KEYS = "Add matchLabelKeys", "matchLabelKeys 추가";
    PLACE_AGAIN = "Place the pods again", "파드 다시 배치";
    broke_at(time: &str) = "It held until {time}.", "{time}까지는 지켜졌습니다.";
    USE_STAND_IN = "Use a stand-in image", "대체 이미지 사용";
    FORCE = "Force delete the pod", "파드 강제 삭제";
    REMOVE_FINALIZERS = "Remove finalizers", "파이널라이저 제거";
}

crate::faults! {
    image_tag(repository: &str, tag: &str): Failed,
        "Image `{repository}` has no tag `{tag}`",
        "이미지 `{repository}`에 `{tag}` 태그가 없습니다",
        "Correct the tag or the name in `image`, then apply again.",
        "`image`의 태그나 이름을 고친 뒤 다시 적용하세요.";
    image_registry(registry: &str, stand_in: &str): Failed,
        "Registry `{registry}` cannot be found",
        "레지스트리 `{registry}`{을} 찾을 수 없습니다",
        "Correct the registry in `image`. Example domains never resolve. In this simulation any other registry works, as in `{stand_in}`.",
        "`image`의 레지스트리 주소를 고치세요. 예시용 도메인은 조회되지 않지만, 이 시뮬레이션에서는 `{stand_in}`처럼 다른 주소를 쓰면 모두 동작합니다.";
    image_denied(image: &str): Failed,
        "Image `{image}` does not exist or needs credentials",
        "이미지 `{image}`{이} 없거나 인증이 필요합니다",
        "Check the spelling. An image that you built must be loaded onto the nodes, or pushed to a registry.",
        "이미지 이름의 철자를 확인하세요. 직접 빌드한 이미지는 노드에 올리거나 레지스트리에 푸시해야 합니다.";
    image_always(image: &str): Failed,
        "Image `{image}` is on the node, but `imagePullPolicy` is Always",
        "노드에 이미지 `{image}`{이} 있지만 `imagePullPolicy`가 Always입니다",
        "With Always, the kubelet asks the registry each time. That is the default for `:latest` and for no tag. Set `imagePullPolicy: IfNotPresent`.",
        "Always이면 kubelet이 매번 레지스트리에 확인합니다. 태그가 없거나 `:latest`이면 Always가 기본값입니다. `imagePullPolicy: IfNotPresent`로 바꾸세요.";
    image_loaded(image: &str): Waiting,
        "Image `{image}` is on the node now",
        "이제 노드에 이미지 `{image}`{이} 있습니다",
        "The kubelet finds it at its next attempt.",
        "kubelet이 다음에 시도할 때 이 이미지를 씁니다.";
    image_never(image: &str): Failed,
        "Image `{image}` is not on the node, and `imagePullPolicy` is Never",
        "노드에 이미지 `{image}`{이} 없는데 `imagePullPolicy`가 Never입니다",
        "Load the image onto the nodes. If a registry has it, set `imagePullPolicy: IfNotPresent`.",
        "이미지를 노드에 올리세요. 레지스트리에 있는 이미지라면 `imagePullPolicy: IfNotPresent`로 바꾸세요.";
    image_name(image: &str): Failed,
        "`{image}` is not a valid image name",
        "`{image}`{은} 올바른 이미지 이름이 아닙니다",
        "Write `image` as `registry/name:tag`, with the name in lower case and no unfilled variables.",
        "`image`를 `registry/name:tag` 형식으로 쓰세요. 이름은 소문자여야 하고, 채우지 않은 변수가 없어야 합니다.";
    image_pull(image: &str): Failed,
        "Image `{image}` cannot be pulled",
        "이미지 `{image}`{을} 내려받을 수 없습니다",
        "Check the name and the digest in `image`.",
        "`image`의 이름과 다이제스트를 확인하세요.";
    missing(kind: &str, name: &str, namespace: &str): Failed,
        "{kind} `{name}` does not exist",
        "{kind} `{name}`{이} 없습니다",
        "Create it in namespace `{namespace}`, or correct its name in the manifest.",
        "`{namespace}` 네임스페이스에 만들거나 매니페스트에서 이름을 고치세요.";
    not_generated(kind: &str, name: &str, namespace: &str, job: &str): Failed,
        "{kind} `{name}` does not exist: the program of Job `{job}` is not simulated",
        "{kind} `{name}`{이} 없습니다: 잡 `{job}`의 프로그램은 시뮬레이션하지 않습니다",
        "The Job’s arguments name it, so on a real cluster the Job probably creates it. Here, create it yourself in namespace `{namespace}`.",
        "잡의 인자에 이 이름이 있으므로 실제 클러스터에서는 잡이 만들어 줄 가능성이 높습니다. 여기서는 `{namespace}` 네임스페이스에 직접 만드세요.";
    missing_key(kind: &str, name: &str, key: &str): Failed,
        "{kind} `{name}` has no key `{key}`",
        "{kind} `{name}`에 `{key}` 키가 없습니다",
        "Add the key, or correct its name in the manifest.",
        "키를 추가하거나 매니페스트에서 키 이름을 고치세요.";
    retrying(): Waiting,
        "The missing object exists now",
        "빠져 있던 오브젝트가 생성되었습니다",
        "The kubelet tries again within two minutes.",
        "kubelet이 2분 안에 다시 시도합니다.";
    root_image(image: &str): Failed,
        "Image `{image}` runs as root, but `runAsNonRoot` is set",
        "`runAsNonRoot`가 설정되었는데 이미지 `{image}`{은} root로 실행됩니다",
        "Set a non-zero `runAsUser` in `securityContext`, or use an image built for a non-root user.",
        "`securityContext`에 0이 아닌 `runAsUser`를 지정하거나, root가 아닌 사용자로 실행되는 이미지를 쓰세요.";
    named_user(image: &str): Failed,
        "The user of image `{image}` is not numeric, so `runAsNonRoot` cannot be verified",
        "이미지 `{image}`의 사용자가 숫자 UID가 아니어서 `runAsNonRoot`를 검증할 수 없습니다",
        "Set a non-zero `runAsUser` in `securityContext`, preferably that user’s UID.",
        "`securityContext`의 `runAsUser`에 0이 아닌 UID를 지정하세요. 가능하면 그 사용자의 UID를 쓰세요.";
    root_user(kind: &str, container: &str): Failed,
        "{kind} `{container}` has `runAsUser: 0`, but `runAsNonRoot` is set",
        "`runAsNonRoot`가 설정되었는데 {kind} `{container}`의 `runAsUser`가 0입니다",
        "Set a non-zero `runAsUser`, or remove `runAsNonRoot`.",
        "`runAsUser`를 0이 아닌 값으로 바꾸거나 `runAsNonRoot`를 지우세요.";
    no_executable(image: &str, program: &str): Failed,
        "Image `{image}` has no executable `{program}`",
        "이미지 `{image}`에 실행 파일 `{program}`{이} 없습니다",
        "Correct `command`. Its first item is only the program; put each argument in an item of its own.",
        "`command`를 고치세요. 첫 항목에는 프로그램 이름만 쓰고, 인자는 항목을 나눠 적어야 합니다.";
    start_error(kind: &str, container: &str): Failed,
        "{kind} `{container}` cannot be started",
        "{kind} `{container}`{을} 시작할 수 없습니다",
        "Correct what the message names, usually `command`, `env` or `volumeMounts`.",
        "메시지가 가리키는 설정을 고치세요. 대개 `command`, `env`, `volumeMounts` 중 하나입니다.";
    post_start(kind: &str, container: &str): Failed,
        "{kind} `{container}` is killed because its postStart hook fails",
        "postStart 훅이 실패해 {kind} `{container}`{이} 종료됩니다",
        "Correct or remove `lifecycle.postStart`.",
        "`lifecycle.postStart`를 고치거나 지우세요.";
    exit(kind: &str, container: &str, code: i32): Failed,
        "{kind} `{container}` exited with code {code}",
        "{kind} `{container}`{이} 종료 코드 {code}{으로} 끝났습니다",
        "Fix what the log reports, usually in `command`, `args` or `env`. The Logs tab of the pod has the rest.",
        "로그에 나온 문제를 고치세요. 대개 `command`, `args`, `env`가 원인입니다. 전체 로그는 파드의 로그 탭에 있습니다.";
    needs_variable(container: &str, variable: &str, value: &str): Failed,
        "Container `{container}` needs the variable `{variable}`",
        "컨테이너 `{container}`에 환경 변수 `{variable}`{이} 필요합니다",
        "Without it, it exits at every start. Set it, for example to `{value}`.",
        "이 변수가 없으면 시작할 때마다 종료됩니다. `{value}` 같은 값으로 설정하세요.";
    refuses_variable(container: &str, variable: &str): Failed,
        "Container `{container}` refuses the value of `{variable}`",
        "컨테이너 `{container}`{이} `{variable}`의 값을 거부합니다",
        "Change or remove the variable, as its log says.",
        "로그의 안내대로 변수를 고치거나 지우세요.";
    refuses_config(container: &str): Failed,
        "Container `{container}` cannot use its configuration file",
        "컨테이너 `{container}`{이} 설정 파일을 사용하지 못합니다",
        "Correct what its log names, in the ConfigMap or in the mount.",
        "로그가 가리키는 부분을 컨피그맵이나 마운트 설정에서 고치세요.";
    image_typo(image: &str, meant: &str): Failed,
        "Image `{image}` does not exist. Did you mean `{meant}`?",
        "이미지 `{image}`{이} 없습니다. `{meant}`의 오타인가요?",
        "If it is an image that you built, load it with `minikube image load`.",
        "직접 빌드한 이미지라면 `minikube image load`로 노드에 올리세요.";
    skew_of_rollout(workload: &str, counts: &str, most: u32): NotReady,
        "`{workload}` ended {counts} although `maxSkew` is {most}: the scheduler counted old pods, which then left",
        "`maxSkew`가 {most}인데 `{workload}`의 분포는 {counts}입니다. 스케줄러가 함께 센 이전 파드가 사라졌기 때문입니다",
        "With `matchLabelKeys`, it counts each version on its own. Nothing moves a pod once it is placed.",
        "`matchLabelKeys`를 쓰면 버전별로 따로 셉니다. 한번 배치된 파드는 옮겨지지 않습니다.";
    skew_of_removal(workload: &str, counts: &str, most: u32): NotReady,
        "`{workload}` is spread {counts} although `maxSkew` is {most}, since a pod was removed",
        "파드가 삭제된 뒤로, `maxSkew`가 {most}인데 `{workload}`의 분포는 {counts}입니다",
        "The constraint is checked only when a pod is placed. A rollout places all pods again.",
        "제약 조건은 파드를 배치할 때만 검사합니다. 롤아웃하면 모든 파드가 다시 배치됩니다.";
    skew(workload: &str, counts: &str, most: u32): NotReady,
        "`{workload}` is spread {counts} although `maxSkew` is {most}",
        "`maxSkew`가 {most}인데 `{workload}`의 분포는 {counts}입니다",
        "The constraint is checked only when a pod is placed. A rollout places all pods again.",
        "제약 조건은 파드를 배치할 때만 검사합니다. 롤아웃하면 모든 파드가 다시 배치됩니다.";
    no_upstream(host: &str): Failed,
        "nginx exits because it cannot resolve upstream `{host}`",
        "업스트림 `{host}`의 주소를 찾지 못해 nginx가 종료됩니다",
        "nginx resolves upstream names at startup. Create that Service, or correct its name in the configuration.",
        "nginx는 시작할 때 업스트림의 이름을 DNS로 조회합니다. 해당 서비스를 만들거나 설정 파일에서 이름을 고치세요.";
    exit_zero(kind: &str, container: &str): Failed,
        "{kind} `{container}` exits with code 0, but `restartPolicy` is Always",
        "{kind} `{container}`{이} 정상 종료(코드 0)했지만 `restartPolicy`가 Always입니다",
        "Give it a command that keeps running, such as `sleep infinity`, or run it as a Job.",
        "`sleep infinity`처럼 계속 실행되는 명령을 지정하거나 잡으로 실행하세요.";
    oom_limit(kind: &str, container: &str, limit: &str): Failed,
        "{kind} `{container}` exceeded its memory limit of {limit} (OOMKilled)",
        "{kind} `{container}`{이} 메모리 제한({limit})을 넘었습니다(OOMKilled)",
        "Raise `resources.limits.memory`, or make the program use less.",
        "`resources.limits.memory`를 늘리거나 프로그램의 메모리 사용량을 줄이세요.";
    oom_node(kind: &str, container: &str): Failed,
        "{kind} `{container}` was killed because its node ran out of memory (OOMKilled)",
        "노드의 메모리가 부족해 {kind} `{container}`{이} 강제 종료되었습니다(OOMKilled)",
        "Set `resources.requests.memory` to what it needs, or make the program use less.",
        "`resources.requests.memory`를 실제 필요한 만큼 지정하거나 프로그램의 메모리 사용량을 줄이세요.";
    lost(kind: &str, container: &str): NotReady,
        "{kind} `{container}` stopped when its node went down",
        "노드가 중단되면서 {kind} `{container}`{이} 종료되었습니다",
        "The kubelet restarts it unless `restartPolicy` is Never; in that case, create the pod again.",
        "kubelet이 다시 시작합니다. `restartPolicy`가 Never라면 파드를 다시 만드세요.";
    init_running(container: &str): NotReady,
        "Init container `{container}` has not finished",
        "초기화 컨테이너 `{container}`{이} 아직 끝나지 않았습니다",
        "The other containers start after it exits with 0. If it waits for a Service, check that the Service exists and has that port.",
        "이 컨테이너가 코드 0으로 끝나야 나머지가 시작됩니다. 서비스를 기다리고 있다면 그 서비스가 있는지, 포트가 맞는지 확인하세요.";
    probe_pending(probe: &str, container: &str, seconds: i64): Waiting,
        "The `{probe}` of `{container}` has not succeeded yet",
        "`{container}`의 `{probe}`{이} 아직 성공하지 않았습니다",
        "The kubelet starts to probe {seconds} s after the container starts.",
        "kubelet은 컨테이너가 시작되고 {seconds}초 뒤부터 프로브를 실행합니다.";
    starting(probe: &str, container: &str): Waiting,
        "`{container}` has just started, and does not pass its `{probe}` yet",
        "`{container}`{이} 방금 시작되어 아직 `{probe}`{을} 통과하지 못했습니다",
        "A program needs some time before it responds. The kubelet keeps probing.",
        "프로그램이 응답하기까지는 시간이 걸립니다. kubelet이 계속 확인합니다.";
    probe_status(probe: &str, container: &str, response: &str, action: &str): NotReady,
        "The `{probe}` of `{container}` fails: {response}",
        "`{container}`의 `{probe}`{이} 실패합니다: {response}",
        "`{action}` must return a status from 200 to 399. Point the probe at a path that the program serves.",
        "`{action}`의 응답 코드는 200~399여야 합니다. 프로그램이 실제로 제공하는 경로를 프로브에 지정하세요.";
    probe_hidden_pages(probe: &str, container: &str, volume: &str): NotReady,
        "The `{probe}` of `{container}` fails: HTTP 403",
        "`{container}`의 `{probe}`{이} 실패합니다: HTTP 403",
        "The volume `{volume}` hides the image’s own pages. Put a readable `index.html` into it, or mount it elsewhere.",
        "`{volume}` 볼륨이 이미지의 기본 페이지를 가립니다. 읽을 수 있는 `index.html`을 볼륨에 넣거나, 다른 경로에 마운트하세요.";
    probe_gateway(probe: &str, container: &str, response: &str, action: &str): NotReady,
        "The `{probe}` of `{container}` fails: {response}",
        "`{container}`의 `{probe}`{이} 실패합니다: {response}",
        "A proxy gives this status when the server behind it fails. Check the server to which `{action}` is forwarded.",
        "프록시가 뒤쪽 서버의 응답을 받지 못할 때 돌려주는 응답 코드입니다. `{action}` 요청을 전달받는 서버를 확인하세요.";
    probe_variable(probe: &str, container: &str, response: &str, variable: &str): NotReady,
        "The `{probe}` of `{container}` fails: {response}",
        "`{container}`의 `{probe}`{이} 실패합니다: {response}",
        "An `exec` probe starts no shell, so nothing expands `${variable}`. Run the command with `sh -c`.",
        "`exec` 프로브는 셸을 거치지 않으므로 `${variable}` 변수가 치환되지 않습니다. 명령을 `sh -c`로 실행하세요.";
    probe_refused(probe: &str, container: &str, response: &str, action: &str): NotReady,
        "The `{probe}` of `{container}` fails: {response}",
        "`{container}`의 `{probe}`{이} 실패합니다: {response}",
        "Nothing accepts `{action}` at the pod’s IP. Check the port and the address that the program binds. If it starts slowly, give the probe more time.",
        "파드 IP에서 `{action}` 요청을 받는 프로세스가 없습니다. 포트와 프로그램의 바인딩 주소를 확인하세요. 기동이 느리다면 프로브의 대기 시간을 늘리세요.";
    probe_port_name(probe: &str, container: &str, port: &str): NotReady,
        "The `{probe}` of `{container}` uses port `{port}`, but no port has that name",
        "`{container}`의 `{probe}`에 지정한 `{port}` 포트가 정의되어 있지 않습니다",
        "Give one of the container’s `ports` this name, or use the port number. Until then, the probe cannot run.",
        "컨테이너의 `ports`에 이 이름을 붙이거나 포트 번호를 쓰세요. 그 전에는 프로브가 실행되지 않습니다.";
    probe_protocol(probe: &str, container: &str, protocol: &str): NotReady,
        "The `{probe}` of `{container}` uses {protocol}, but the server does not",
        "`{container}`의 `{probe}`{은} {protocol}로 요청하지만 서버는 다른 프로토콜을 씁니다",
        "Correct `scheme` or the port. If the server does not speak HTTP, use `tcpSocket`.",
        "`scheme`이나 포트를 고치세요. HTTP 서버가 아니라면 `tcpSocket`을 쓰세요.";
    probe_host(probe: &str, container: &str, host: &str): NotReady,
        "The `{probe}` of `{container}` connects to `{host}` instead of the pod",
        "`{container}`의 `{probe}`{이} 파드가 아닌 `{host}`에 접속합니다",
        "Remove `host`. The kubelet probes from the node, where `localhost` is the node and Service names do not resolve. Probes of other hosts are not simulated.",
        "`host`를 지우세요. kubelet은 노드에서 접속하므로 `localhost`는 노드를 가리키고 서비스 이름은 조회되지 않습니다. 다른 호스트에 대한 프로브는 시뮬레이션하지 않습니다.";
    loopback(port: &str): NotReady,
        "Port {port} of the pod is bound to 127.0.0.1 only",
        "파드의 {port} 포트가 127.0.0.1에만 바인딩되어 있습니다",
        "Make the server listen on 0.0.0.0. Probes and Services connect to the pod’s IP.",
        "서버가 0.0.0.0에서 수신하도록 바꾸세요. 프로브와 서비스는 파드 IP로 접속합니다.";
    probe_other(probe: &str, container: &str, response: &str, action: &str): NotReady,
        "The `{probe}` of `{container}` fails: {response}",
        "`{container}`의 `{probe}`{이} 실패합니다: {response}",
        "Make `{action}` succeed in the container within `timeoutSeconds`, or correct the probe.",
        "컨테이너에서 `{action}`{이} `timeoutSeconds` 안에 성공하게 하거나 프로브를 고치세요.";
    readiness_gate(condition: &str): NotReady,
        "Readiness gate `{condition}` is not True",
        "준비성 게이트 `{condition}`{이} True가 아닙니다",
        "Install the controller that sets this condition, or remove it from `readinessGates`.",
        "이 컨디션을 설정하는 컨트롤러를 설치하거나, 이 컨디션을 `readinessGates`에서 지우세요.";
    host_path(volume: &str, node: &str): Failed,
        "The path of volume `{volume}` is missing on `{node}`, or has another type",
        "`{node}`에 볼륨 `{volume}`의 경로가 없거나 타입이 다릅니다",
        "Create the path after `ssh {node}`, or set the hostPath `type` to `DirectoryOrCreate`.",
        "`ssh {node}`{으로} 접속해 경로를 만들거나 hostPath의 `type`을 `DirectoryOrCreate`로 바꾸세요.";
    no_csi_driver(volume: &str, node: &str): Failed,
        "The CSI driver of volume `{volume}` is not installed on `{node}`",
        "`{node}`에 볼륨 `{volume}`의 CSI 드라이버가 없습니다",
        "Install the driver, or use another kind of volume. Drivers other than those in Examples are not simulated.",
        "드라이버를 설치하거나 다른 종류의 볼륨을 쓰세요. 예제 목록에 없는 드라이버는 시뮬레이션하지 않습니다.";
    multi_attach(volume: &str): Failed,
        "Volume `{volume}` is attached to another node",
        "볼륨 `{volume}`{이} 다른 노드에 연결되어 있습니다",
        "", "";
    mount(volume: &str): Failed,
        "Volume `{volume}` cannot be attached or mounted",
        "볼륨 `{volume}`{을} 연결하거나 마운트할 수 없습니다",
        "The pod’s Events give the reason. Check that the volume’s driver is running. The kubelet keeps trying.",
        "이유는 파드의 이벤트에 있습니다. 볼륨의 드라이버가 실행 중인지 확인하세요. kubelet이 계속 재시도합니다.";
    no_nfs_server(volume: &str, server: &str): Failed,
        "Volume `{volume}` needs an NFS server at `{server}`, and this cluster has none there",
        "볼륨 `{volume}`에 필요한 NFS 서버가 `{server}`에 없습니다",
        "Orrery simulates one at the IP address of each machine and each Service. An `emptyDir` can stand in, but its data ends with the pod.",
        "Orrery는 머신과 서비스의 IP 주소에서만 NFS 서버를 시뮬레이션합니다. `emptyDir`로 대체할 수 있지만 파드가 삭제되면 데이터도 사라집니다.";
    nfs_refused(volume: &str, server: &str): Failed,
        "Volume `{volume}` cannot be mounted from the NFS server at `{server}`",
        "`{server}`의 NFS 서버에서 볼륨 `{volume}`{을} 마운트할 수 없습니다",
        "On that machine, check that `nfs-server` is active, that the folder exists, and that `exportfs -v` lists it for this node. The kubelet keeps trying.",
        "해당 머신에서 `nfs-server`가 실행 중인지, 폴더가 있는지, `exportfs -v`에 이 노드가 허용되어 있는지 확인하세요. kubelet이 계속 재시도합니다.";
    unsimulated_volume(volume: &str, source: &str): Failed,
        "Volume `{volume}` is of the type `{source}`, which is not simulated",
        "볼륨 `{volume}`의 유형 `{source}`{은} 시뮬레이션하지 않습니다",
        "A real cluster needs that storage system. An `emptyDir` can stand in, but its data ends with the pod.",
        "실제 클러스터에서는 해당 스토리지가 필요합니다. `emptyDir`로 대체할 수 있지만 파드가 삭제되면 데이터도 사라집니다.";
    no_devices(): Failed,
        "The pod claims devices, which are not simulated",
        "파드가 요청한 디바이스는 시뮬레이션하지 않습니다",
        "No node offers any, so the pod stays Pending. To run it here, remove `resourceClaims` and `resources.claims`.",
        "디바이스를 제공하는 노드가 없어 파드는 Pending으로 남습니다. 여기서 실행하려면 `resourceClaims`와 `resources.claims`를 지우세요.";
    exit_with_placeholder(kind: &str, container: &str, code: i32, object: &str): Failed,
        "{kind} `{container}` exited with code {code}",
        "{kind} `{container}`{이} 종료 코드 {code}{으로} 끝났습니다",
        "It reads `{object}`, which is only a placeholder, so your manifest may be right. Apply the real one, or let a stand-in run in place of the program.",
        "이 컨테이너가 읽는 `{object}`{은} 더미이므로 매니페스트에는 문제가 없을 수 있습니다. 실제 오브젝트를 적용하거나 대체 프로그램을 실행하세요.";
    sandbox(node: &str): Failed,
        "The runtime on `{node}` cannot create the pod’s sandbox",
        "`{node}`의 런타임이 파드 샌드박스를 만들지 못합니다",
        "Check that the node’s network plugin (CNI) is installed and has free pod IPs.",
        "노드의 파드 네트워크(CNI) 설정과 남은 파드 IP를 확인하세요.";
    evicted_memory(node: &str): Failed,
        "The pod was evicted because `{node}` was low on memory",
        "`{node}`의 메모리가 부족해 파드가 축출되었습니다",
        "Set `resources.requests.memory` to what the pod uses, then delete this pod. An evicted pod never restarts.",
        "`resources.requests.memory`를 실제 사용량에 맞추고 이 파드는 삭제하세요. 축출된 파드는 다시 시작되지 않습니다.";
    evicted_disk(node: &str): Failed,
        "The pod was evicted from `{node}` for lack of ephemeral storage",
        "임시 스토리지가 부족해 파드가 `{node}`에서 축출되었습니다",
        "", "";
    deadline(): Failed,
        "The pod ran longer than its `activeDeadlineSeconds`",
        "파드가 `activeDeadlineSeconds`보다 오래 실행되었습니다",
        "Raise or remove the deadline, and create the pod again.",
        "기한을 늘리거나 지운 뒤 파드를 다시 만드세요.";
    rejected(node: &str, reason: &str): Failed,
        "The kubelet on `{node}` rejected the pod: {reason}",
        "`{node}`의 kubelet이 파드를 거부했습니다: {reason}",
        "Create the pod again without `nodeName`, so that the scheduler finds a node that fits.",
        "`nodeName` 없이 파드를 다시 만들어 스케줄러가 맞는 노드를 고르게 하세요.";
    terminating(seconds: i64): Terminating,
        "The pod is shutting down",
        "파드가 종료되고 있습니다",
        "Its containers have {seconds} s to exit before the kubelet kills them.",
        "컨테이너가 {seconds}초 안에 끝나지 않으면 kubelet이 강제 종료합니다.";
    deleting_dependents(): Terminating,
        "The deletion is waiting for the garbage collector",
        "가비지 컬렉터의 처리를 기다리고 있습니다",
        "The object disappears once its dependents are deleted or orphaned.",
        "종속 오브젝트가 삭제되거나 소유 관계가 끊어지면 삭제가 끝납니다.";
    finalizer(name: &str): NotReady,
        "Finalizer `{name}` blocks the deletion",
        "파이널라이저 `{name}` 때문에 삭제가 끝나지 않습니다",
        "The controller that added it must remove it. If there is none, remove it yourself.",
        "파이널라이저를 추가한 컨트롤러가 제거해야 합니다. 그런 컨트롤러가 없다면 직접 제거하세요.";
}
