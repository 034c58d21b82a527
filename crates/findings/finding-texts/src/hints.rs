//! The hints that follow a command, and the labels of their buttons.

crate::texts! {
    PREFIX = "hint: ", "힌트: ";
    cluster_address(target: &str, line: &str) =
        "{target} is an address inside the cluster, and this terminal is outside it. Call it from \
         a node: {line}",
        "{target} 주소는 클러스터 내부용이고 이 터미널은 클러스터 밖에 있습니다. 노드에서 \
         호출하세요: {line}";
    service_name(target: &str, line: &str) =
        "{target} is a Service's name, which resolves only in pods, and neither on the workstation \
         nor after ssh to a node. Call it from a pod: {line}",
        "서비스 이름 {target}{은} 파드 안에서만 조회되며 워크스테이션이나 노드에서는 조회되지 \
         않습니다. 파드에서 호출하세요: {line}";
    node_port(target: &str, line: &str) =
        "{target} is a node port, and localhost is not a node. Log in to one with ssh, or use its \
         address: {line}",
        "{target}번은 노드 포트이고 localhost는 노드가 아닙니다. ssh로 노드에 접속하거나 노드 \
         주소를 사용하세요: {line}";
    FROM_NODE = "Run on a node", "노드에서 실행";
    FROM_POD = "Run in a pod", "파드에서 실행";
    AT_NODE = "Use a node's address", "노드 주소로 실행";
    unknown_node(name: &str, nodes: &str, directive: &str) =
        "This cluster has no node called {name}. It has {nodes}. In a set-up script, the line \
         \"{directive} {name}\" creates one.",
        "이 클러스터에는 {name} 노드가 없습니다(현재 노드: {nodes}). 초기 설정 스크립트에 \
         \"{directive} {name}\" 줄을 넣으면 만들 수 있습니다.";
    use_node(name: &str) = "Use {name} instead", "대신 {name} 사용";
    recreate_on(name: &str) = "Recreate it for {name}", "{name} 노드로 바꿔 다시 생성";
    no_namespace(name: &str) = "This cluster has no namespace {name}.",
        "이 클러스터에는 {name} 네임스페이스가 없습니다.";
    ADD_NAMESPACE = "Create the namespace", "네임스페이스 만들기";
    no_context(name: &str) = "The kubeconfig has no context {name}. There is one simulated cluster.",
        "kubeconfig에 {name} 컨텍스트가 없습니다. 시뮬레이션하는 클러스터는 하나입니다.";
    ADD_CONTEXT = "Add the context for this cluster", "이 클러스터를 가리키는 컨텍스트 추가";
    foreign_context(name: &str, cluster: &str) =
        "The context {name} names the cluster {cluster}, which the kubeconfig does not have.",
        "{name} 컨텍스트가 가리키는 {cluster} 클러스터가 kubeconfig에 없습니다.";
    USE_THIS_CLUSTER = "Point the context at this cluster", "컨텍스트를 이 클러스터로 연결";
    other_namespace(kind: &str, name: &str, other: &str, own: &str) =
        "The {kind} {name} is in the namespace {other}, and the command looked in {own}.",
        "{kind} {name}{은} {other} 네임스페이스에 있는데, 명령은 {own} 네임스페이스에서 \
         찾았습니다.";
    similar_object(kind: &str, name: &str, meant: &str) =
        "There is no {kind} {name}, but there is {meant}.",
        "{kind} {name}{은} 없고 {meant}{이} 있습니다.";
    cannot_change(kind: &str, name: &str) =
        "The {kind} {name} exists, and most of its spec cannot change. Replacing deletes the \
         manifest's objects and creates them again.",
        "{kind} {name}{은} 이미 있고, spec은 대부분 바꿀 수 없습니다. 교체하면 매니페스트의 \
         오브젝트를 삭제한 뒤 다시 만듭니다.";
    REPLACE = "Replace it", "교체";
    no_extended_resource(name: &str) =
        "No node has {name}, so the pod stays Pending. A device plugin or an administrator \
         advertises such a resource.",
        "{name} 리소스를 가진 노드가 없어서 파드가 Pending 상태로 남습니다. 확장 리소스는 장치 \
         플러그인이나 관리자가 노드에 등록합니다.";
    advertise_on(node: &str) = "Advertise it on {node}", "{node}에 등록";
    image_volume(image: &str) =
        "Orrery does not download {image}, so its volume has few of its files or none.",
        "Orrery는 {image} 이미지를 내려받지 않으므로, 볼륨에는 이미지의 파일이 일부만 있거나 \
         없습니다.";
    static_pod(name: &str, own: &str) =
        "A static pod is named after its node, so {name} is called {own} here.",
        "스태틱 파드의 이름에는 노드 이름이 붙으므로 여기서는 {name} 대신 {own}입니다.";
    misspelled_flag(name: &str, meant: &str) = "This command has no flag {name}. Did you mean {meant}?",
        "이 명령에는 {name} 플래그가 없습니다. {meant}의 오타인가요?";
    unknown_flag(name: &str) = "This command has no flag {name}. An older kubectl may have had it.",
        "이 명령에는 {name} 플래그가 없습니다. 예전 kubectl에만 있던 플래그일 수 있습니다.";
    run_without(flag: &str) = "Run without {flag}", "{flag} 없이 다시 실행";
    misspelled_verb(name: &str, meant: &str) = "kubectl has no command {name}. Did you mean {meant}?",
        "kubectl에는 {name} 명령이 없습니다. {meant}의 오타인가요?";
    log_in_first(name: &str) =
        "{name} runs on the cluster's machines, and this is your workstation. Put ssh and a \
         machine's name before it.",
        "{name}{은} 클러스터의 머신에서 실행하는 명령이고, 여기는 워크스테이션입니다. 앞에 ssh와 머신 \
         이름을 붙이세요.";
    EXEC_NEEDS_DASHES = "kubectl exec needs -- between the pod and its command.",
        "kubectl exec에서는 파드 이름과 실행할 명령 사이에 --를 넣어야 합니다.";
    ADD_DASHES = "Run with --", "--를 넣어 실행";
    LIST_NODES = "List the nodes", "노드 목록 보기";
    no_storage(claim: &str) =
        "No volume fits the claim {claim}, and this cluster has no default StorageClass to create \
         one.",
        "{claim} PVC에 맞는 볼륨이 없고, 볼륨을 만들어 줄 기본 StorageClass도 없습니다.";
    ADD_STORAGE = "Add a default StorageClass", "기본 StorageClass 추가";
    NO_BALANCER = "The external IP stays pending, because this cluster has no load balancer.",
        "이 클러스터에는 로드 밸런서가 없어서 외부 IP가 pending 상태로 남습니다.";
    ADD_BALANCER = "Install MetalLB", "MetalLB 설치";
    NO_METRICS = "This cluster has no metrics-server to report CPU and memory usage.",
        "이 클러스터에는 CPU와 메모리 사용량을 알려 줄 metrics-server가 없습니다.";
    ADD_METRICS = "Install metrics-server", "metrics-server 설치";
    NO_INGRESS = "An Ingress needs a controller, and this cluster has no IngressClass.",
        "인그레스에는 컨트롤러가 필요한데, 이 클러스터에는 등록된 IngressClass가 없습니다.";
    ADD_INGRESS = "Install ingress-nginx", "ingress-nginx 설치";
    ignored_fields(fields: &str, kind: &str, name: &str) =
        "Orrery does not simulate {fields} of {kind} {name}. A real cluster may behave \
         differently.",
        "Orrery는 {kind} {name}의 {fields} 설정을 시뮬레이션하지 않습니다. 실제 클러스터에서는 \
         다르게 동작할 수 있습니다.";
    unknown_program_succeeds(container: &str, kind: &str, name: &str, image: &str) =
        "The success of container {container} in {kind} {name} is assumed: Orrery did not run its \
         program, and did not check that the image {image} exists. The pod annotation \
         orrery.sim/exit-code sets the result.",
        "{kind} {name}의 {container} 컨테이너는 성공한 것으로 가정했습니다. Orrery는 프로그램을 \
         실행하지 않았고 {image} 이미지가 실제로 있는지도 확인하지 않았습니다. 결과는 파드의 \
         orrery.sim/exit-code 어노테이션으로 지정할 수 있습니다.";
    program_succeeds(container: &str, kind: &str, name: &str) =
        "The success of container {container} in {kind} {name} is assumed: Orrery did not run its \
         program. The pod annotation orrery.sim/exit-code sets the result.",
        "{kind} {name}의 {container} 컨테이너는 프로그램을 실행하지 않고 성공한 것으로 가정했습니다. \
         결과는 파드의 orrery.sim/exit-code 어노테이션으로 지정할 수 있습니다.";
    skipped_step_succeeds(container: &str, kind: &str, name: &str) =
        "The success of container {container} in {kind} {name} is assumed: Orrery did not simulate \
         all of its command. The pod annotation orrery.sim/exit-code fails a container that runs \
         for over 2 s. To fail a quicker one, change its command to false.",
        "{kind} {name}의 {container} 컨테이너는 명령에 시뮬레이션하지 않는 부분이 있어 성공한 것으로 \
         가정했습니다. 2초 넘게 실행되는 컨테이너는 파드의 orrery.sim/exit-code 어노테이션으로, \
         그보다 빨리 끝나는 컨테이너는 명령을 false로 바꿔서 실패하게 할 수 있습니다.";
    assumed_readiness(kind: &str, name: &str, image: &str) =
        "The readiness of {kind} {name} is assumed: Orrery does not know the image {image}, so it \
         answers every probe with 200. The pod annotation orrery.sim/status sets the answer.",
        "{kind} {name}의 준비 상태는 가정한 결과입니다. {image} 이미지는 Orrery에 정보가 없어 모든 \
         프로브에 200으로 응답합니다. 응답 코드는 파드의 orrery.sim/status 어노테이션으로 지정할 \
         수 있습니다.";
    unknown_files(image: &str) =
        "Orrery does not know the image {image}. Its own files are missing here, and its tools may \
         differ.",
        "{image} 이미지는 Orrery에 정보가 없습니다. 이미지에 들어 있는 파일은 여기에 없고, 도구의 \
         동작도 다를 수 있습니다.";
    PARTIAL_LOG = "This log is partial. Orrery's control plane logs less than a real one.",
        "이 로그는 일부입니다. Orrery의 컨트롤 플레인은 실제보다 로그를 적게 남깁니다.";
    misspelled_command(typed: &str, meant: &str) =
        "The shell has no command called {typed}. Did you mean {meant}?",
        "{typed} 명령은 없습니다. 혹시 {meant} 명령인가요?";
    typed_in_hangul(typed: &str, meant: &str) =
        "{typed} is {meant}, typed with the keyboard set to Korean. Switch it to English.",
        "한글 입력 상태에서 {meant} 명령을 입력해 {typed}{이} 되었습니다. 한/영 키를 누르고 다시 \
         입력하세요.";
    file_without_flag(file: &str) =
        "{file} is a file, and kubectl reads a file only after -f.",
        "kubectl에 파일을 넘기려면 {file} 앞에 -f를 붙여야 합니다.";
    name_without_kind(name: &str, kind: &str, resource: &str) =
        "There is a {kind} called {name}. kubectl needs the kind before the name: {resource} \
         {name}.",
        "{name}{은} {kind}의 이름입니다. kubectl에는 {resource} {name}처럼 이름 앞에 리소스 종류를 \
         적어야 합니다.";
    run_with(words: &str) = "Run with {words}", "{words}{으로} 다시 실행";
}
