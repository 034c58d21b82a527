//! The narrator's phrases, which the presenter joins into sentences: who saw what, and did what.
//!
//! Backticks enclose what is emphasized. An argument named `objects`, `seen` or `did` is itself
//! such a phrase.

pub mod brief;
pub mod did;
pub mod failover;
pub mod labels;
pub mod seen;
pub mod write;

crate::texts! {
    one(kind: &str, name: &str) = "the {kind} `{name}`", "{kind} `{name}`";
    unnamed(kind: &str) = "a new {kind}", "새 {kind}";
    several(objects: &str) = "`{objects}`", "`{objects}`";
    first_of(objects: &str, more: u32) = "{objects} (and later {more} more)", "나머지 {more}개보다 먼저 {objects}";
    among(count: u32, objects: &str) = "`{count} objects`, among them {objects}", "{objects} 등 `오브젝트 {count}개`";

    you_did(did: &str) = "You {did}", "{did}";
    acted(actor: &str, did: &str) = "{actor} {did}", "{actor}{이} {did}";
    saw(actor: &str, seen: &str) = "{actor} saw {seen}", "{actor}{이} {seen}{을} 확인했습니다";
    it_did(did: &str) = "It {did}.", "{did}.";
    saw_and_did(actor: &str, seen: &str, did: &str) =
        "{actor} saw {seen}, and {did}", "{actor}{이} {seen}{을} 확인하고 {did}";
    WATCH_EVENT = "watch event", "watch 이벤트";
    watched_and_did(actor: &str, seen: &str, did: &str) =
        "{actor} got a watch event, saw {seen}, and {did}", "{actor}{이} watch 이벤트로 {seen}{을} 확인하고 {did}";
    pods_in_all(count: u32) = "In all, {count} pods started.", "시작된 파드는 모두 {count}개입니다.";
    installed(name: &str) = "You installed the add-on `{name}`.", "애드온 `{name}`{을} 설치했습니다.";
    installed_several(names: &str) = "You installed the add-ons `{names}`.", "애드온 `{names}`{을} 설치했습니다.";
    first_step_of(count: u32) = "That was the first of {count} such steps.",
        "이런 단계 {count}번 중 첫 번째입니다.";
    ON_EACH_MACHINE = "So does the kube-proxy of each other node.", "다른 노드의 kube-proxy도 같은 일을 합니다.";
    one_of(object: &str, count: u32) = "{object}, one of `{count} objects`", "`오브젝트 {count}개` 중 먼저 {object}";
    in_all_pods(count: u32) = "Counting all pods, that happened {count} times.",
        "모든 파드를 합하면 같은 일이 {count}번 일어났습니다.";
    in_all(count: u32) = "That happened {count} times in all.", "같은 일이 모두 {count}번 일어났습니다.";

    sent(program: &str) = "{program} sent the request to the API server, which stored it in etcd.",
        "{program}{이} 요청을 보내고, API 서버가 etcd에 저장했습니다.";
    STORED = "The API server stored that in etcd.", "API 서버가 etcd에 저장했습니다.";
    MARKED = "The API server marked it as terminating in etcd.", "API 서버가 etcd에 종료 중으로 표시했습니다.";
    read(program: &str) = "{program} asked the API server, which answered. Nothing was stored, so nobody reacts.",
        "{program}{이} 요청하고 API 서버가 응답했습니다. 저장된 것이 없으므로 반응하는 컴포넌트도 없습니다.";
    read_refused(program: &str, reason: &str) = "The API server answered {program} with an error: {reason}",
        "API 서버가 {program}에 오류로 응답했습니다: {reason}";
    asked_etcd(program: &str, host: &str) = "{program} bypassed the API server, and asked etcd on `{host}`.",
        "{program}{이} API 서버를 거치지 않고 `{host}`의 etcd에 직접 요청했습니다.";
    refused(requester: &str, objects: &str, reason: &str) =
        "The API server refused the request of {requester} for {objects}: {reason}",
        "API 서버가 {requester}의 {objects} 요청을 거부했습니다: {reason}";
    failed(requester: &str, objects: &str, reason: &str) =
        "The API server could not complete the request of {requester} for {objects}: {reason}",
        "API 서버가 {requester}의 {objects} 요청을 처리하지 못했습니다: {reason}";
    no_controllers(objects: &str) = "No controller manager is active, so nobody acts on {objects}",
        "활성 상태인 컨트롤러 매니저가 없어 {objects}{을} 처리할 주체가 없습니다";
    no_scheduler(objects: &str) = "No scheduler is active, so nobody picks a node for {objects}",
        "활성 상태인 스케줄러가 없어 {objects}의 노드를 고를 주체가 없습니다";
    no_kubelet(node: &str, objects: &str) = "The kubelet on {node} is out of reach, so nobody acts on {objects}",
        "{node}의 kubelet에 닿을 수 없어 {objects}{을} 처리할 주체가 없습니다";
    proxy_on(node: &str) = "kube-proxy on {node}", "{node}의 kube-proxy";
    pod_on(node: &str) = "A pod on {node}", "{node}의 파드";
    API_SERVER = "The API server", "API 서버";

    IMAGE_IS_ASSUMED = "Orrery only assumes that this image exists.", "이 이미지가 존재한다는 것은 Orrery의 가정입니다.";
    image_is_typo(meant: &str) = "Did you mean `{meant}`?", "`{meant}`의 오타인가요?";
    ONLY_A_RECORD = "A new pod is only a record in etcd.", "새 파드는 아직 etcd의 레코드일 뿐입니다.";
    KEEPS_THE_COUNT = "It keeps the count, not a particular pod.", "특정 파드가 아니라 개수를 유지합니다.";
    STARTS_NOTHING = "It starts nothing itself.", "직접 실행하지는 않습니다.";
    ONLY_NOW = "Only now does etcd say so.", "이제야 etcd에도 기록됩니다.";
    COUNTS_FOLLOW = "Its controller has yet to count it.", "컨트롤러는 아직 집계하기 전입니다.";
    HAS_TEMPLATE = "That one has this template already.", "이 템플릿을 이미 가진 레플리카셋입니다.";
    OLD_CAN_GO = "So an old pod can go.", "이제 이전 파드를 줄일 수 있습니다.";
    GOES_WITH_OWNER = "What an object owns goes with it.", "소유자가 삭제되면 함께 삭제됩니다.";
    NO_LONGER_MATCHES = "It no longer matches the selector.", "셀렉터와 더는 일치하지 않기 때문입니다.";
    MUST_LEAVE = "Pods that do not tolerate it must leave.", "톨러레이션이 없는 파드는 축출됩니다.";
    CHAIN_ENDS = "The work waits until that component is back.", "그 컴포넌트가 복구될 때까지 처리되지 않습니다.";
    controller(name: &str) = "{name} controller", "{name} 컨트롤러";
    and(others: &str, last: &str) = "The {others} and {last}", "{others}, {last}";

    outcome(workload: &str, ready: u32, wanted: u32) =
        "In the end, `{ready} of {wanted}` pods of `{workload}` are ready.",
        "그 결과 `{workload}`의 파드 `{wanted}개 중 {ready}개`가 준비되었습니다.";
    outcome_of_all(ready: u32, total: u32) =
        "In the end, `{ready} of {total}` pods are ready.", "그 결과 파드 `{total}개 중 {ready}개`가 준비되었습니다.";
    only_watches(programs: &str) = "{programs} never called one another: each watches the API server.",
        "{programs}{은} 서로를 호출하지 않고, 모두 API 서버를 watch합니다.";
    WATCHES = "watches", "watch";
    steps_omitted(count: usize) = "{count} more step{s} of this story did not fit.", "나머지 {count}단계는 생략했습니다.";
    has_problem(objects: &str) = "Something is wrong with {objects}.", "{objects}에 문제가 있습니다.";

    WHAT_HAPPENED = "What just happened", "방금 일어난 일";
    STEPS = "The steps of this story", "진행 단계";
    ago(time: &str) = "{time} ago", "{time} 전";
    seconds(count: u64) = "{count} s", "{count}초";
    minutes(count: u64) = "{count} min", "{count}분";
    STEP_THROUGH = "Step through it", "단계별로 보기";
    SHARE = "Share this story", "이 과정 공유";
    census(ready: u32, wanted: u32) = "{ready} of {wanted}", "{ready} / {wanted}";
    LEGEND_REQUEST = "request", "요청";
    LEGEND_WATCH = "watch", "watch";
}
