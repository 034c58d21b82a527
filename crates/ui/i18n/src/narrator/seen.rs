//! What somebody saw, as the object of a sentence.

crate::texts! {
    new(kind: &str, name: &str) = "the new {kind} `{name}`", "새 {kind} `{name}`";
    deleted(objects: &str) = "that {objects} was deleted", "{objects}{이} 삭제된 것";
    wants(objects: &str, count: u32) = "that {objects} wants `{count} pod{s}`", "{objects}의 목표가 `{count}개`인 것";
    new_template(objects: &str) = "a new pod template in {objects}", "{objects}의 새 파드 템플릿";
    ready(objects: &str) = "that {objects} is ready", "{objects}{이} 준비된 것";
    not_ready(objects: &str) = "that {objects} is not ready", "{objects}{이} 준비 상태가 아닌 것";
    completed(objects: &str) = "that {objects} has completed", "{objects}{이} 완료된 것";
    failed(objects: &str) = "that {objects} has failed", "{objects}{이} 실패한 것";
    ready_count(objects: &str, count: u32) =
        "`{count} ready pod{s}` in {objects}", "{objects}의 준비된 파드가 `{count}개`인 것";
    new_endpoints(service: &str) = "that the endpoints of `{service}` changed", "`{service}`의 엔드포인트가 바뀐 것";
    new_labels(objects: &str) = "other labels on {objects}", "{objects}의 레이블이 바뀐 것";
    changed(objects: &str) = "a change to {objects}", "{objects}의 변경";

    too_few(present: u32, wanted: u32) = "`{present} of {wanted}` pods", "파드가 `{wanted}개 중 {present}개`인 것";
    too_many(present: u32, wanted: u32) =
        "`{present} pod{s}` instead of `{wanted}`", "파드가 목표 `{wanted}개`보다 많은 `{present}개`인 것";
    UNBOUND = "a pod without a node", "노드가 없는 파드";
    UNBOUND_CLAIM = "a claim without a volume", "볼륨이 없는 클레임";
    ENOUGH_SUCCEEDED = "that enough pods had succeeded", "필요한 수의 파드가 성공한 것";
    SEVERAL_UNBOUND = "pods without a node", "노드가 없는 파드";
    assigned(objects: &str) = "that {objects} belongs on its node", "{objects}{이} 자기 노드에 배정된 것";
    exited(objects: &str, code: i32) =
        "the container of {objects} exit with `code {code}`", "{objects}의 컨테이너가 `코드 {code}`{으로} 종료된 것";
    probe_failed(probe: &str, objects: &str, times: u32) =
        "the `{probe} probe` of {objects} fail {times} time{s}", "{objects}의 `{probe} 프로브`가 {times}번 실패한 것";
    PROBE_PASSED = "the readiness probe succeed", "readiness 프로브가 성공한 것";
    silence(node: &str) = "no more heartbeats from `{node}`", "`{node}`의 하트비트가 끊긴 것";
    toleration_ended(node: &str, seconds: i64) =
        "that the {seconds} s for which a pod tolerates the taint of `{node}` were over", "`{node}`의 테인트에 대한 톨러레이션 {seconds}초가 지난 것";
    not_tolerated(node: &str) = "a taint on `{node}` that a pod does not tolerate", "파드가 톨러레이션하지 않는 `{node}`의 테인트";
    load(resource: &str, percent: i64, target: i64) =
        "`{percent} %` {resource} use against a target of {target} %", "{resource} 사용률이 `{percent}%`(목표 {target}%)인 것";
    OTHER_COUNT = "that another number of pods is needed", "필요한 파드 수가 달라진 것";
    SCHEDULE = "that a run was due", "실행 시각이 된 것";
}
