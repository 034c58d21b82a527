//! Messages for the generic panels: machines, drills, tables, usage, logs and the cloud.

crate::texts! {
    TREE = "Tree", "트리";
    TABLES = "Tables", "목록";
    USAGE = "Usage", "사용량";
    CLOUD = "Cloud", "클라우드";
    VIEW = "View", "표시할 내용";
    FILTER = "Filter", "검색어 입력";
    NO_MATCHES = "No matches.", "조건에 맞는 항목이 없습니다.";
    NO_API = "No API server is responding.", "응답하는 API 서버가 없습니다.";
    KIND = "Kind", "종류";
    NAMESPACE = "Namespace", "네임스페이스";
    ALL_NAMESPACES = "All namespaces", "모든 네임스페이스";
    EDIT = "Edit", "편집";
    ACTIONS = "Actions", "작업";
    SAVE_ON_MACHINE = "Save", "저장";

    DRILL_MENU = "Troubleshooting drill", "장애 대응 연습";
    DRILL_START = "Inject a hidden machine fault", "원인을 숨긴 채 머신 고장 내기";
    DRILL_TITLE = "One machine is broken", "머신 한 대가 고장 났습니다";
    DRILL_HINT = "Find it with kubectl, log in with ssh, and fix it. Symptoms can take a minute.",
        "kubectl로 찾고 ssh로 접속해 고쳐 보세요. 증상이 나타나기까지 1분쯤 걸릴 수 있습니다.";
    DRILL_REVEAL = "Show the answer", "정답 보기";
    DRILL_UNDO = "Undo the fault", "원래대로 복구";
    DRILL_NEXT = "Next drill", "다음 문제";
    DRILL_RECOVERS = "The cause is fixed", "원인을 제거했습니다";
    DRILL_RECOVERS_HINT =
        "Press Play and wait for recovery. Programs read their config only at startup.",
        "재생을 누르고 복구를 기다리세요. 프로그램은 시작할 때만 설정 파일을 읽습니다.";

    MACHINE = "Machine", "머신";
    MACHINE_LOG_OUT = "Log out", "로그아웃";
    MACHINE_TOGGLE_DETAILS = "Show or hide details", "자세한 내용 펼치기/접기";
    MACHINE_CONTAINERS = "Containers", "컨테이너";
    MACHINE_SERVICES = "Services", "서비스";
    MACHINE_RUNTIME = "How a container starts", "컨테이너 실행 경로";
    MACHINE_RUNTIME_IDLE = "No CRI call is in progress. Step through a pod’s startup to see one.",
        "지금은 CRI 호출이 없습니다. 파드가 시작되는 과정을 한 단계씩 진행해 보세요.";
    MACHINE_DOCKER = "Docker does not implement the CRI, so cri-dockerd translates.",
        "도커는 CRI를 지원하지 않아 cri-dockerd가 중간에서 변환합니다.";
    MACHINES = "Machines", "머신";
    MACHINES_READY = "kubeadm", "kubeadm";
    MACHINES_READY_HINT = "A running cluster, installed with kubeadm",
        "kubeadm으로 설치를 마친 클러스터";
    MACHINES_CLOUD = "Cloud", "클라우드";
    MACHINES_CLOUD_HINT = "Cloud instances, with load balancers and disks",
        "로드 밸런서와 디스크를 쓸 수 있는 클라우드 인스턴스";
    MACHINES_EMPTY = "Empty", "빈 머신";
    MACHINES_EMPTY_HINT = "No cluster yet: you run kubeadm init and kubeadm join",
        "kubeadm init과 kubeadm join으로 직접 설치";
    MACHINES_MANUAL = "By hand", "수동 설치";
    MACHINES_BY_HAND_HINT = "“The hard way”: the control plane runs as systemd units",
        "컨트롤 플레인을 systemd 유닛으로 실행(The Hard Way)";
    CONTAINER_RUNTIME = "Runtime", "런타임";

    COLUMN_NODE = "Node", "노드";
    COLUMN_IP = "IP", "IP";
    USAGE_MEMORY = "Memory", "메모리";
    USAGE_REQUESTED = "requested", "요청량";
    USAGE_LIMIT = "limit", "제한";
    USAGE_USED = "used", "사용량";
    USAGE_HINT = "The scheduler counts resource requests, not actual usage.",
        "스케줄러는 실제 사용량이 아니라 파드가 요청한 양을 기준으로 배치합니다.";

    LOGS_SOURCE = "Source", "소스";
    LOGS_ALL = "All", "전체";
    LOGS_COMPONENTS = "Components", "컴포넌트";
    LOGS_PERIOD = "Time range", "기간";
    LOGS_ANY_TIME = "Any time", "전체 기간";
    LOGS_UNCOLLECTED =
        "No log collector is installed. Logs are read from the nodes and deleted with their pods.",
        "로그 수집기가 없습니다. 노드에서 직접 읽으므로 파드가 삭제되면 로그도 사라집니다.";
    LOGS_INSTALL = "Install a collector", "수집기 설치";

    CLOUD_NONE = "This cluster runs on bare metal", "베어메탈에서 실행 중인 클러스터입니다";
    CLOUD_NONE_HINT = "In a cloud, nodes, load balancers and disks are billed by the hour.",
        "클라우드에서는 노드, 로드 밸런서, 디스크에 시간 단위로 요금이 붙습니다.";
    CLOUD_NEW_CLUSTER = "New cloud cluster", "클라우드에 새 클러스터 만들기";
    CLOUD_INSTANCES = "Instances", "인스턴스";
    CLOUD_BALANCERS = "Load balancers", "로드 밸런서";
    CLOUD_NO_BALANCERS = "Create a Service of type LoadBalancer to provision one.",
        "LoadBalancer 타입의 서비스를 만들면 생성됩니다.";
    CLOUD_DISKS = "Disks", "디스크";
    CLOUD_NO_DISKS = "A disk is provisioned when a pod with a PersistentVolumeClaim is scheduled.",
        "PVC를 쓰는 파드가 배치되면 생성됩니다.";
    CLOUD_PROGRAMS = "Managed components", "관리형 컴포넌트";
    CLOUD_CALLS = "Cloud API", "클라우드 API";
    CLOUD_ADD = "Add instance", "인스턴스 추가";
    CLOUD_START = "Start", "시작";
    CLOUD_STOP = "Stop", "중지";
    CLOUD_DELETE_ROUTE = "Delete route", "라우트 삭제";
    CLOUD_INJECT_FAULT = "Inject fault", "장애 주입";
    CLOUD_CLEAR_FAULTS = "Clear faults", "모두 복구";

    ADVICE_TITLE = "How to fix it", "해결 방법";

    /// The action that logs in to a machine.
    action_log_in(name: &str) = "Log in to {name}", "{name}에 접속";
    machine_logged_in(name: &str) = "You are logged in to {name}", "{name}에 접속 중입니다";
    /// The headline for a machine without problems.
    machine_healthy(name: &str) = "{name} is healthy", "{name}에 이상이 없습니다";
    /// The link that opens a file at a line.
    /// The CRI call that the kubelet is making.
    machine_calls(call: &str, pod: &str) =
        "The kubelet calls {call} for {pod}.", "kubelet의 CRI 호출: {call} (파드 {pod})";
    /// The headline for a solved drill.
    drill_fixed(name: &str) = "Fixed: {name} has recovered", "복구 완료: {name} 정상 동작";
    /// The note that a table is truncated.
    truncated(shown: usize, all: usize) =
        "Showing {shown} of {all}. Filter to see the rest.",
        "{all}개 중 {shown}개만 표시합니다. 나머지는 검색해서 확인하세요.";
    /// A node's remaining allocatable resources.
    usage_left(cpu: &str, memory: &str, pods: i64) =
        "Available: {cpu} CPU, {memory} memory, {pods} more pod{s}.",
        "남은 리소스는 CPU {cpu}, 메모리 {memory}, 파드 {pods}개입니다.";
    /// The reason that a pod does not fit on a node.
    usage_no_fit(pod: &str, resource: &str, requested: &str, left: &str) =
        "{pod} does not fit: it requests {requested} ({resource}), but only {left} is free.",
        "{pod} 배치 불가: {resource} 요청량은 {requested}인데 {left}만 남았습니다.";
    /// The label for a chart's peak.
    usage_peak(amount: &str) = "peak usage {amount}", "최대 사용량 {amount}";
    /// A time range of logs.
    logs_last(minutes: u64) = "Last {minutes} min", "최근 {minutes}분";
    /// The number of lines in the log store.
    logs_collected(lines: &str) =
        "Lines collected: {lines}. They are kept after their pods are deleted.",
        "{lines}줄을 수집했습니다. 수집된 로그는 파드가 삭제되어도 남습니다.";
    /// The note that the log is truncated.
    logs_latest(shown: usize) =
        "Showing the latest {shown} lines. Filter or rewind to see earlier ones.",
        "최근 {shown}줄입니다. 이전 로그는 검색하거나 시간을 되돌려 확인하세요.";
    /// The current hourly cost.
    cloud_price(price: &str) = "{price} per hour", "시간당 {price}";
    /// The total cost so far.
    cloud_spent(cost: &str) =
        "{cost} so far. Stopped instances are free, but disks are still billed.",
        "누적 요금은 {cost}입니다. 중지한 인스턴스는 무료지만 디스크는 과금됩니다.";
}
