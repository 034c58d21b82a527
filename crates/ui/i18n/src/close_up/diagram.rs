//! Messages of the diagrams.

crate::texts! {
    DIAGRAMS = "Diagrams", "다이어그램";
    TIMELINE = "Pods over time", "파드 타임라인";
    MESSAGES = "Requests to the API server", "API 서버로 간 요청";
    CALLS = "Lookups and connections", "DNS 조회와 연결";
    OBJECTS = "How the objects relate", "오브젝트의 관계";
    MACHINES = "Inside the machines", "머신 내부";
    more(count: usize) = "{count} not drawn", "{count}개 생략";

    NO_POD = "There is no pod to draw yet.", "아직 그릴 파드가 없습니다.";
    NO_REQUEST = "There is no request to draw yet.", "아직 그릴 요청이 없습니다.";
    NO_CALL = "There is no connection to draw yet.", "아직 그릴 연결이 없습니다.";
    NO_OBJECT = "There is no object to draw yet.", "아직 그릴 오브젝트가 없습니다.";
    NO_MACHINE = "There is no such machine.", "해당하는 머신이 없습니다.";

    OF_LIVES = "Time runs to the right. Each bar is a status, as kubectl would have shown it.",
        "시간은 오른쪽으로 흐릅니다. 막대는 그때 kubectl로 봤다면 나왔을 상태입니다.";
    of_ready(fewest: usize, now: usize) =
        "Time runs to the right. The number of ready pods was `{fewest}` at its lowest, and is now `{now}`.",
        "시간은 오른쪽으로 흐릅니다. Ready 파드는 가장 적을 때 `{fewest}`개였고, 지금은 `{now}`개입니다.";
    READY_PODS = "Ready pods", "Ready 파드 수";
    REQUESTS = "Users’ requests", "사용자 요청";
    failed(count: u32) = "{count} failed", "{count}건 실패";
    ANSWERED = "all answered", "모두 성공";
    NOT_READY = "not ready", "Ready 아님";
    CORDONED = "cordoned", "cordon 상태";
    PREEMPTED = "preempted", "선점됨";
    EVICTED = "evicted", "축출됨";
    PROBE_FAILED = "probe fails", "프로브 실패";
    ENDPOINT = "in endpoints", "엔드포인트";
    RESTART = "restart", "재시작";

    OF_MESSAGES = "Time runs down. Each client talks only to the API server, and a drum marks a write to etcd.",
        "시간은 아래로 흐릅니다. 클라이언트는 API 서버와만 통신하며, 원통은 etcd에 기록했다는 표시입니다.";
    OF_CALLS = "Time runs down. Each arrow is a DNS query or a connection, with its result.",
        "시간은 아래로 흐릅니다. 화살표는 DNS 질의나 연결이고, 그 끝에 결과가 있습니다.";
    refusal(status: &str, message: &str) = "The API server answered `{status}`: {message}",
        "API 서버가 `{status}` 응답을 보냈습니다: {message}";
    WATCH_EVENT = "watch event", "watch 이벤트";
    YOU = "Your terminal", "내 터미널";
    UNKNOWN_USER = "unknown user", "알 수 없는 사용자";
    CONNECTED = "connected", "연결됨";
    CLOSED = "refused", "연결 거부";
    UNANSWERED = "no answer", "응답 없음";

    OF_OBJECTS = "An arrow leads from an object to one that it owns, selects or names.",
        "화살표는 오브젝트가 소유하거나 선택하거나 참조하는 대상을 가리킵니다.";
    OF_CHANGED_OBJECTS = "An arrow leads from an object to one that it owns, selects or names. Blue is new or changed, and what is struck out is gone.",
        "화살표는 오브젝트가 소유하거나 선택하거나 참조하는 대상을 가리킵니다. 파란색은 새로 생기거나 바뀐 것, 취소선은 없어진 것입니다.";
    OF_LONE_OBJECTS = "Each figure is an object as etcd has it. What is struck out is gone.",
        "각 도형은 etcd에 저장된 오브젝트입니다. 취소선은 없어진 것입니다.";
    names_missing(from: &str, to: &str) = "`{from}` names `{to}`, which does not exist.",
        "`{from}`에서 참조하는 `{to}` 오브젝트가 없습니다.";
    is_refused(route: &str, gateway: &str, reason: &str) =
        "`{route}` names `{gateway}`, but is not accepted: `{reason}`.",
        "`{route}`에서 `{gateway}` 오브젝트를 참조하지만 허용되지 않았습니다: `{reason}`";
    NO_RULE = "allows nothing", "허용 규칙 없음";
    OWNS = "owns", "소유";
    through(kind: &str) = "via {kind}", "{kind} 경유";
    NEW = "new", "신규";
    DELETED = "deleted", "삭제됨";
    MISSING = "not found", "없음";
    pods(count: usize) = "{count} pods", "파드 {count}개";

    OF_MACHINES = "Each kubelet has its runtime run the pods that the API server, or a file, asks for.",
        "kubelet은 API 서버나 파일이 요구하는 파드를 런타임을 통해 실행합니다.";
    OF_CHANGED_MACHINES = "Each kubelet has its runtime run the pods that the API server, or a file, asks for. Blue is new or changed, and what is struck out is gone.",
        "kubelet은 API 서버나 파일이 요구하는 파드를 런타임을 통해 실행합니다. 파란색은 새로 생기거나 바뀐 것, 취소선은 없어진 것입니다.";
    OF_CLOUD = "While it runs, cloud-controller-manager keeps the cloud’s routes and load balancers in line with the Nodes and Services.",
        "cloud-controller-manager는 실행 중인 동안 클라우드의 라우트와 로드 밸런서를 노드와 서비스에 맞춥니다.";
    TO_API_SERVER = "connected to the API server", "API 서버에 연결됨";
    NOT_TO_API_SERVER = "not connected to the API server", "API 서버에 연결 안 됨";
    NO_API_SERVER = "no API server runs", "실행 중인 API 서버 없음";
    STOPPED = "not running", "실행 안 됨";
    NO_NODE = "no Node object", "노드 미등록";
    OUTSIDE_PODS = "in no pod", "파드 밖";
    NO_PLUGIN = "no CNI plugin", "CNI 플러그인 없음";
    CLOUD = "Cloud", "클라우드";
    route(range: &str) = "route {range}", "라우트 {range}";
    EMPTY = "empty", "비어 있음";
}
