//! The texts of Details: what each kind does, a workload's replicas and rollout, and what to try.

use orrery_view::subject::{Location, Part, Subject};

use crate::Texts;

crate::texts! {
    MANAGE = "Manage", "관리";
    kind_in(kind: &str, namespace: &str) =
        "{kind} in namespace {namespace}", "{namespace} 네임스페이스의 {kind}";
    ready_of(ready: u32, wanted: u32) = "{ready} of {wanted} ready", "{wanted}개 중 {ready}개 준비됨";
    REPLICAS_FIELD = "Number of replicas", "레플리카 수";
    scaled_by(owner: &str) = "Deployment {owner} controls this number, and overrides a change.",
        "이 값은 디플로이먼트 {owner}{이} 관리하므로 바꿔도 다시 조정됩니다.";
    CORDON_AND_DRAIN = "Cordon keeps new pods away. Drain also evicts those here.",
        "Cordon은 새 파드의 배정을 막고, Drain은 기존 파드도 축출합니다.";
    RESERVED_CPU = "Reserved CPU", "예약된 CPU";
    RESERVED_MEMORY = "Reserved memory", "예약된 메모리";

    IMAGE = "Image", "이미지";
    working_image(image: &str) = "Another version: {image}", "다른 버전: {image}";
    missing_image(image: &str) = "A tag that fails: {image}", "없는 태그: {image}";
    ROLLING_UPDATE = "Rolling update", "롤링 업데이트";
    strategy(name: &str) = "Update strategy: {name}", "업데이트 전략: {name}";
    pods_now(count: u32) = "Pods: {count}", "파드 {count}개";
    pods_and_terminating(count: u32, terminating: u32) =
        "Pods: {count}, not counting {terminating} terminating",
        "파드 {count}개(종료 중인 {terminating}개 제외)";
    ready_min(count: u32) = "at least {count} ready", "준비된 파드 {count}개 이상";
    pods_max(count: u32) = "at most {count} in all", "전체 {count}개 이하";
    old_ready(count: u32) = "{count} old, ready", "이전 파드 {count}개 준비됨";
    old_unready(count: u32) = "{count} old, not ready", "이전 파드 {count}개 준비 안 됨";
    new_ready(count: u32) = "{count} new, ready", "새 파드 {count}개 준비됨";
    new_unready(count: u32) = "{count} new, not ready", "새 파드 {count}개 준비 안 됨";

    TRY_USERS = "A Service sends requests to ready pods. Send users to see which pods answer.",
        "서비스는 준비된 파드로 요청을 보냅니다. 사용자를 보내 어느 파드가 응답하는지 확인해 보세요.";
    TRY_UPDATE = "Update the image to see whether a request fails while the pods are replaced.",
        "이미지를 업데이트해, 파드가 교체되는 동안 실패하는 요청이 있는지 확인해 보세요.";
    SELECT_WORKLOAD = "Select a workload to scale or update it.",
        "워크로드를 선택하면 스케일하거나 업데이트할 수 있습니다.";
    GO_TO_MOMENT = "Go to that moment", "그 시점으로 이동";

    DEPLOYMENT = "Keeps the number of pods you ask for, and replaces them when their template changes.",
        "요청한 수만큼 파드를 유지하고, 템플릿이 바뀌면 파드를 교체합니다.";
    REPLICA_SET = "Keeps a number of pods of one template, and replaces any that is deleted.",
        "같은 템플릿의 파드를 정해진 수만큼 유지하고, 삭제된 파드는 새로 만듭니다.";
    STATEFUL_SET = "Keeps numbered pods. A replaced pod gets the same name and the same claims.",
        "번호가 붙은 파드를 유지합니다. 파드가 교체되어도 이름과 PVC는 그대로입니다.";
    DAEMON_SET = "Keeps one pod on each eligible node.", "조건에 맞는 노드마다 파드를 하나씩 유지합니다.";
    JOB = "Runs pods until enough of them have succeeded.", "정해진 수의 파드가 성공할 때까지 파드를 실행합니다.";
    CRON_JOB = "Creates Jobs on a schedule.", "일정에 따라 잡을 만듭니다.";
    POD = "Runs containers together on one node.", "한 노드에서 컨테이너를 함께 실행합니다.";
    SERVICE = "Gives a changing set of servers one stable name.", "계속 바뀌는 서버들에 고정된 이름 하나를 제공합니다.";
    ENDPOINT_SLICE = "Lists the addresses behind a Service.", "서비스 뒤에 있는 주소를 나열합니다.";
    ROUTE = "Routes HTTP requests to Services by host and path.", "HTTP 요청을 호스트와 경로에 따라 서비스로 보냅니다.";
    NETWORK_POLICY = "Lists the connections that the pods it selects may have.", "선택한 파드에 허용할 연결을 정합니다.";
    CONFIG_MAP = "Holds settings that pods read as variables or files.", "파드가 환경 변수나 파일로 읽는 설정을 담습니다.";
    SECRET = "Holds passwords, tokens or keys.", "비밀번호, 토큰, 키를 담습니다.";
    CLAIM = "Requests storage that pods can mount.", "파드가 마운트할 스토리지를 요청합니다.";
    VOLUME = "Offers storage to one claim.", "PVC 하나에 스토리지를 제공합니다.";
    NAMESPACE = "Groups objects, and scopes their names.", "오브젝트를 묶고 이름의 범위를 나눕니다.";
    QUOTA = "Limits what a namespace may use in total.", "네임스페이스가 쓸 수 있는 총량을 제한합니다.";
    AUTOSCALER = "Sets a workload's replicas from its load.", "부하에 따라 워크로드의 레플리카 수를 조정합니다.";
    NODE = "A machine that runs the pods assigned to it.", "배정받은 파드를 실행하는 머신입니다.";
    ETCD = "Stores the cluster's data. A write needs a majority of the members.",
        "클러스터의 데이터를 저장합니다. 쓰기에는 멤버 과반이 필요합니다.";
    APISERVER = "Checks each API request, and reads and writes etcd for all other components.",
        "API 요청을 검사하고, 다른 모든 컴포넌트를 대신해 etcd를 읽고 씁니다.";
    SCHEDULER = "Picks a node for each pod that has none.", "아직 노드가 없는 파드에 노드를 골라 줍니다.";
    CONTROLLERS = "Compares what you asked for with what exists, and corrects the difference.",
        "요청한 상태와 현재 상태를 비교해 차이를 바로잡습니다.";
    KUBELET = "Runs this node's pods.", "이 노드의 파드를 실행합니다.";
    RUNTIME = "Runs this node's containers.", "이 노드의 컨테이너를 실행합니다.";
    PROXY = "Writes this node's Service rules.", "이 노드의 서비스 규칙을 관리합니다.";
    BALANCER = "Passes each connection to a healthy API server.", "연결을 정상 상태인 API 서버로 전달합니다.";
    KUBECTL = "Turns your commands into requests to the API server.", "입력한 명령을 API 서버에 보낼 요청으로 바꿉니다.";
}

/// Returns one sentence on what a component, or an object of a common kind, does.
pub fn role(subject: &Subject) -> Option<Texts> {
    match subject {
        Subject::Object(id) => role_of_kind(&id.kind),
        Subject::Place(Location::Balancer) => Some(BALANCER),
        Subject::Place(Location::Terminal) => Some(KUBECTL),
        Subject::Place(Location::Part(_, part)) => Some(match part {
            Part::Etcd => ETCD,
            Part::Apiserver => APISERVER,
            Part::Scheduler => SCHEDULER,
            Part::Controllers => CONTROLLERS,
            Part::Kubelet => KUBELET,
            Part::Runtime => RUNTIME,
            Part::Proxy => PROXY,
            Part::Host => NODE,
        }),
        _ => None,
    }
}

fn role_of_kind(kind: &str) -> Option<Texts> {
    Some(match kind {
        "Deployment" => DEPLOYMENT,
        "ReplicaSet" | "ReplicationController" => REPLICA_SET,
        "StatefulSet" => STATEFUL_SET,
        "DaemonSet" => DAEMON_SET,
        "Job" => JOB,
        "CronJob" => CRON_JOB,
        "Pod" => POD,
        "Service" => SERVICE,
        "EndpointSlice" => ENDPOINT_SLICE,
        "Ingress" | "HTTPRoute" => ROUTE,
        "NetworkPolicy" => NETWORK_POLICY,
        "ConfigMap" => CONFIG_MAP,
        "Secret" => SECRET,
        "PersistentVolumeClaim" => CLAIM,
        "PersistentVolume" => VOLUME,
        "Namespace" => NAMESPACE,
        "ResourceQuota" => QUOTA,
        "HorizontalPodAutoscaler" => AUTOSCALER,
        "Node" => NODE,
        _ => return None,
    })
}
