//! The hints for a lab that was written for another cluster, and the labels of their buttons.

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
}
