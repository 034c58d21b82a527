//! The sentences on the step from one version to the next.

crate::texts! {
    APPLY_REFUSED = "The API server refuses the change", "API 서버가 변경을 거부함";
    apply_refused(workload: &str) =
        "The API server refuses to update `{workload}` or an object that is deployed with it. It does not undo the updates that it has accepted.",
        "API 서버가 `{workload}` 또는 함께 배포되는 오브젝트의 업데이트를 거부합니다. 이미 받아들인 업데이트는 되돌리지 않습니다.";
    PORT_MOVED = "Requests go to a port that the pods do not listen on", "파드가 열지 않은 포트로 요청이 전달됨";
    port_moved(workload: &str) =
        "A Service changes at once, but the pods of `{workload}` are replaced one by one. A pod answers only while it has the port that the Service sends requests to.",
        "서비스는 즉시 바뀌지만 `{workload}`의 파드는 차례로 교체됩니다. 서비스가 요청을 보내는 포트가 없는 파드는 응답하지 못합니다.";
    SELECTOR_CHANGED = "The Service loses its pods", "서비스에서 파드가 빠짐";
    selector_changed(workload: &str) =
        "The Service's selector stops matching the running pods of `{workload}`. Requests fail until a pod that it matches is ready.",
        "서비스의 셀렉터가 실행 중인 `{workload}` 파드와 더 이상 일치하지 않습니다. 일치하는 파드가 준비될 때까지 요청이 실패합니다.";
    WORKLOAD_REPLACED = "The old workload stops serving while it is still needed", "아직 필요한 기존 워크로드가 빠짐";
    workload_replaced(workload: &str) =
        "The change renames, moves or removes `{workload}`. Kubernetes has no rolling update from one workload to another, so all old pods stop serving at once.",
        "이 변경은 `{workload}` 워크로드의 이름이나 위치를 바꾸거나 워크로드를 없앱니다. 서로 다른 워크로드 사이에는 롤링 업데이트가 없어 기존 파드가 한꺼번에 빠집니다.";
    ADDRESS_REMOVED = "Callers use an address that does not exist", "호출하는 쪽이 없는 주소를 사용함";
    address_removed(workload: &str) =
        "A route or a running pod calls `{workload}` by a Service or a port that does not exist after the change. A pod keeps the address that it started with.",
        "라우트나 실행 중인 파드가 변경 후에는 없는 서비스 또는 포트로 `{workload}` 워크로드를 호출합니다. 파드는 시작할 때 읽은 주소를 계속 사용합니다.";
    PODS_LOST = "Most pods stop at once", "파드 대부분이 한꺼번에 중지됨";
    pods_lost(workload: &str) =
        "The change leaves `{workload}` with far fewer ready pods than it had. Any pods that remain get the whole load.",
        "이 변경으로 `{workload}`의 준비된 파드가 크게 줄어듭니다. 남은 파드가 있다면 부하를 모두 받습니다.";
    DATA_LOST = "The pods lose their data", "파드가 기존 데이터를 잃음";
    data_lost(workload: &str) =
        "The change deletes a PersistentVolumeClaim of `{workload}`, or leaves it behind. Kubernetes does not copy its data to another volume.",
        "이 변경은 `{workload}`의 PersistentVolumeClaim을 삭제하거나 더 이상 사용하지 않습니다. 쿠버네티스는 데이터를 다른 볼륨으로 복사하지 않습니다.";
    BREAKS_LATER = "The change fails once pods are replaced", "파드가 교체되면 문제가 드러남";
    breaks_later(workload: &str) =
        "The running pods of `{workload}` keep working after the change, but their replacements do not. The next drain, restart or scale-up shows the failure.",
        "변경 후에도 실행 중인 `{workload}` 파드는 계속 동작하지만, 새로 만들어지는 파드는 동작하지 않습니다. 다음 드레인, 재시작, 스케일 아웃 때 장애가 드러납니다.";
    CHANGE_FAILS = "The change makes requests fail", "변경 때문에 요청이 실패함";
    change_fails(workload: &str) =
        "Requests to `{workload}` fail in a way in which they do not fail in a rolling update of the old version.",
        "`{workload}`에 보낸 요청이 이전 버전의 롤링 업데이트에서는 없던 방식으로 실패합니다.";
}
