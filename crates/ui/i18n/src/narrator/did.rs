//! What somebody did, as the predicate of a sentence.

crate::texts! {
    created(objects: &str) = "created {objects}", "{objects}{을} 만들었습니다";
    deleted(objects: &str) = "deleted {objects}", "{objects}{을} 삭제했습니다";
    evicted(objects: &str) = "evicted {objects}", "{objects}{을} 축출했습니다";
    removed(objects: &str) = "had {objects} removed from etcd", "{objects}{을} etcd에서 지우도록 요청했습니다";
    updated(objects: &str) = "changed {objects}", "{objects}{을} 변경했습니다";
    scaled(objects: &str, from: u32, to: u32) =
        "scaled {objects} from {from} to `{to}`", "{objects}의 레플리카를 {from}개에서 `{to}개`로 바꿨습니다";
    set_image(objects: &str, image: &str) =
        "changed the image of {objects} to `{image}`", "{objects}의 이미지를 `{image}`{으로} 바꿨습니다";
    set_template(objects: &str) = "changed the pod template of {objects}", "{objects}의 파드 템플릿을 바꿨습니다";
    relabeled(objects: &str) = "changed the labels of {objects}", "{objects}의 레이블을 바꿨습니다";
    released(objects: &str) = "gave up {objects}", "{objects}{을} 관리 대상에서 제외했습니다";
    adopted(objects: &str) = "took over {objects}", "{objects}{을} 관리 대상에 포함했습니다";
    cordoned(objects: &str) = "closed {objects} to new pods", "{objects}{을} 스케줄링 대상에서 제외했습니다";
    uncordoned(objects: &str) = "opened {objects} to new pods", "{objects}{을} 다시 스케줄링 대상으로 만들었습니다";
    tainted(objects: &str, taint: &str) =
        "tainted {objects} with `{taint}`", "{objects}에 `{taint}` 테인트를 추가했습니다";
    untainted(objects: &str, taint: &str) =
        "removed the taint `{taint}` from {objects}", "{objects}에서 `{taint}` 테인트를 제거했습니다";
    marked_not_ready(objects: &str) = "marked {objects} as `not ready`", "{objects}{을} `NotReady`로 표시했습니다";
    reported_ready(objects: &str) = "reported that {objects} is `ready`", "{objects}{이} `준비되었다`고 보고했습니다";
    reported_completed(objects: &str) =
        "reported that {objects} has `completed`", "{objects}{이} `완료되었다`고 보고했습니다";
    reported_failed(objects: &str, reason: &str) =
        "reported that {objects} has `failed` ({reason})", "{objects}{이} `실패했다`고 보고했습니다({reason})";
    bound(objects: &str, volume: &str) =
        "bound {objects} to the volume `{volume}`", "{objects}{을} 볼륨 `{volume}`에 바인딩했습니다";
    endpoints(service: &str, from: u32, to: u32) =
        "changed the ready endpoints of the Service `{service}` from {from} to `{to}`",
        "서비스 `{service}`의 준비된 엔드포인트를 {from}개에서 `{to}개`로 바꿨습니다";
    synced_rules(objects: &str) = "rewrote its node's rules for {objects}", "{objects}의 노드 규칙을 갱신했습니다";

    scheduled(node: &str, objects: &str) = "chose `{node}` for {objects}", "{objects}{을} `{node}`에 배정했습니다";
    scheduled_each(objects: &str) = "chose nodes for {objects}", "{objects}{을} 노드에 배정했습니다";
    found_no_node(objects: &str, reason: &str) =
        "found no node for {objects}: {reason}", "{objects}{을} 배치할 노드를 찾지 못했습니다: {reason}";

    pulls(image: &str) = "asked the runtime to pull `{image}`", "런타임에 이미지 `{image}`{을} 받도록 요청했습니다";
    STARTED = "had the runtime start it", "런타임을 통해 컨테이너를 시작했습니다";
    pulled_and_started(image: &str) =
        "had the runtime pull `{image}` and start it", "런타임을 통해 `{image}`{을} 받아 시작했습니다";
    started_init(container: &str) =
        "had the runtime start the init container `{container}`", "런타임을 통해 초기화 컨테이너 `{container}`{을} 시작했습니다";
    restarted(objects: &str) =
        "restarted the container of {objects}, in the same pod", "{objects}의 컨테이너를 같은 파드에서 재시작했습니다";
    could_not_pull(image: &str) = "could not pull `{image}`", "이미지 `{image}`{을} 받지 못했습니다";
    could_not_start(objects: &str, reason: &str) =
        "could not start {objects} ({reason})", "{objects}{을} 시작하지 못했습니다({reason})";
    backs_off(objects: &str) = "waits before it restarts {objects} again (CrashLoopBackOff)",
        "{objects}{을} 다시 시작하기 전에 대기합니다(CrashLoopBackOff)";
    REPORTED_IT = "reported it", "이를 보고했습니다";
    KEEPS_NOT_READY = "keeps the pod `not ready`", "파드를 `NotReady`로 둡니다";
    KILLED = "had the runtime kill the container", "런타임을 통해 컨테이너를 종료했습니다";
    STOPPING = "had the runtime stop its containers", "런타임을 통해 컨테이너를 중지합니다";
    STOPPED_AND_REMOVED = "stopped its containers and removed its record", "컨테이너를 중지한 뒤 레코드를 지웠습니다";
}
