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
        "A route or a client calls `{workload}` by a Service or a port that does not exist after the change. A pod keeps the address that it started with.",
        "라우트나 클라이언트가 변경 후에는 없는 서비스 또는 포트로 `{workload}` 워크로드를 호출합니다. 파드는 시작할 때 읽은 주소를 계속 사용합니다.";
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
        "`{workload}` keeps working after the change only until its pods or their callers are replaced. The next drain, restart or scale-up shows the failure.",
        "변경 후 `{workload}` 워크로드는 자신의 파드나 호출하는 파드가 교체되기 전까지만 동작합니다. 다음 드레인, 재시작, 스케일 아웃 때 장애가 드러납니다.";
    CHANGE_FAILS = "The change makes requests fail", "변경 때문에 요청이 실패함";
    change_fails(workload: &str) =
        "The old version of `{workload}` answered the requests, and they keep failing after the new one is rolled out.",
        "`{workload}`의 이전 버전은 요청에 응답했지만, 새 버전은 롤아웃이 끝난 뒤에도 요청이 계속 실패합니다.";

    no_port_named(service: &str, name: &str) =
        "Service `{service}` has no endpoints, because no ready pod has a port named `{name}`.",
        "준비된 파드 중 이름이 `{name}`인 포트를 가진 파드가 없어 `{service}` 서비스에 엔드포인트가 없습니다.";
    claim_deleted(claim: &str) =
        "The change deletes PersistentVolumeClaim `{claim}`, and with the reclaim policy `Delete` its data too.",
        "이 변경은 PersistentVolumeClaim `{claim}`{을} 삭제합니다. 반환 정책이 `Delete`이면 데이터도 함께 삭제됩니다.";
    claim_left(claim: &str) =
        "PersistentVolumeClaim `{claim}` keeps its data, but the new pods do not mount it.",
        "PersistentVolumeClaim `{claim}`에 데이터가 남아 있지만 새 파드는 이를 마운트하지 않습니다.";
    cannot_shrink(claim: &str) =
        "PersistentVolumeClaim `{claim}` cannot shrink once its volume has grown.",
        "PersistentVolumeClaim `{claim}`의 볼륨은 한번 확장하면 줄일 수 없습니다.";
    deleted_with(workload: &str, namespace: &str) =
        "{workload} is deleted with its Namespace `{namespace}`.",
        "{workload}: `{namespace}` 네임스페이스와 함께 삭제됩니다.";

    refused_in(count: &str, all: &str) = "Refused in {count} of {all}", "{all} 중 {count}회 거부됨";
    fails_in(count: &str, all: &str) = "Fails in {count} of {all}", "{all} 중 {count}회 실패";
    loses_data_in(count: &str, all: &str) = "Loses data in {count} of {all}", "{all} 중 {count}회 데이터 유실";
    USUAL_FAILURES = "The test does not trace these failures to the change", "변경이 원인이라고 볼 수 없는 실패";
    STUCK_ANYWAY = "The rollout does not finish, for a reason other than this workload's change", "이 워크로드의 변경이 아닌 다른 이유로 롤아웃이 끝나지 않음";
    NO_PODS_LEFT = "The new version has no such pods", "새 버전에는 해당 파드가 없음";
    CHANGE_INCOMPLETE = "The change itself does not succeed", "변경 자체가 성공하지 못함";
    OLD_NOT_STARTED = "The old version does not work in the test", "테스트에서 이전 버전이 동작하지 않음";
    ROLLBACK_WORKS = "A rollback works.", "롤백하면 복구됩니다.";
    ROLLBACK_DROPS = "A rollback restores the old version, but requests fail during it.",
        "롤백하면 이전 버전으로 돌아가지만 그동안 요청이 실패합니다.";
    ROLLBACK_UNFINISHED = "A rollback had not finished when the run ended.", "실행이 끝날 때까지 롤백이 완료되지 않았습니다.";
    ROLLBACK_FAILS = "A rollback does not work.", "롤백으로는 복구되지 않습니다.";

    ways(workload: &str, ways: &str) =
        "Requests to `{workload}` during the change, through one of these in each run: {ways}. A 4xx status, a 501 or a TLS error does not count against the change.",
        "변경 중 `{workload}`에 보내는 요청은 실행마다 다음 경로 중 하나를 거칩니다: {ways}. 4xx, 501 응답과 TLS 오류는 변경의 문제로 세지 않습니다.";
    way_fails(workload: &str, way: &str, reason: &str) =
        "The change of `{workload}` is not tested through {way}, because those requests fail in the old version: {reason}",
        "{way} 경로의 요청은 이전 버전에서도 실패하므로 `{workload}` 변경 테스트에서 제외했습니다: {reason}";
    way_left_out(workload: &str, way: &str, most: usize) =
        "The change of `{workload}` is not tested through {way}. Each seed has one client, and this test has room for {most}.",
        "`{workload}` 변경 테스트에서 {way} 경로를 제외했습니다. 시드마다 클라이언트가 하나이고, 이 테스트의 한도는 {most}개입니다.";
    no_requests(workload: &str) =
        "`{workload}` gets no requests during the change, so only its objects, pods and claims are checked.",
        "변경 중 `{workload}`에는 요청을 보내지 않고 오브젝트, 파드, 클레임만 확인합니다.";
    rule_removed(rule: &str) =
        "The change removes the rule for `{rule}`. The test assumes that nobody needs it.",
        "이 변경은 `{rule}` 규칙을 없앱니다. 더는 필요 없는 규칙이라고 가정합니다.";
    new_class(ingress: &str, from: &str, to: &str) =
        "{ingress} moves from the class `{from}` to `{to}`, which is not simulated. The old controller drops its rules at once, while DNS may still send users there. Keep an Ingress of each class until DNS has changed.",
        "{ingress}의 클래스 변경(`{from}` → `{to}`)은 시뮬레이션하지 않습니다. 기존 컨트롤러는 규칙을 바로 지우지만 DNS는 한동안 기존 주소를 가리킬 수 있습니다. DNS가 바뀔 때까지 두 클래스의 Ingress를 함께 두세요.";
    old_is_down(workload: &str) =
        "The old version of `{workload}` does not work in the test, so its change is tested without requests.",
        "테스트에서 `{workload}`의 이전 버전이 동작하지 않아 요청 없이 변경을 테스트합니다.";
    old_fails(workload: &str, reason: &str) =
        "The change of `{workload}` is not tested, because its old version does not start: {reason}",
        "`{workload}`의 이전 버전이 시작되지 않아 변경을 테스트하지 못했습니다: {reason}";
    not_started(workload: &str) =
        "The change of `{workload}` is not tested, because Orrery cannot start one of its versions.",
        "Orrery가 `{workload}`의 두 버전 중 하나를 시작할 수 없어 변경을 테스트하지 못했습니다.";
    unreached(object: &str) =
        "The change to {object} is not tested, because its unit has no running workload. Check it together with the workloads that it affects.",
        "{object}: 배포 단위에 실행 중인 워크로드가 없어 변경을 테스트하지 못했습니다. 영향을 받는 워크로드와 함께 검사하세요.";
    job_by_hand(job: &str) =
        "{job} has a file of its own, so Orrery assumes that you create it anew. An apply would refuse its change, which Orrery reports once a kustomization lists the file.",
        "{job}{은} 별도 파일에 있어 매번 새로 생성한다고 가정합니다. 그대로 적용하면 변경이 거부되며, kustomization에 파일을 포함하면 이를 보고합니다.";
    keeps_keys(objects: &str) =
        "{objects}: a key that is removed from `stringData` stays in the cluster after an apply. It is missing only once the Secret is created anew.",
        "{objects}: `stringData`에서 뺀 키는 적용 후에도 클러스터에 남습니다. 시크릿을 새로 만들 때에야 사라집니다.";
    of_argo(workload: &str) =
        "The change of `{workload}` is not tested, because Argo Rollouts releases it.",
        "`{workload}` 워크로드는 Argo Rollouts가 릴리스하므로 변경을 테스트하지 않았습니다.";
    elsewhere(workload: &str, old: &str, new: &str) =
        "The dump has {workload} in the namespace `{old}`, but the new version has it in `{new}`. To compare the two, pass `--namespace {old}`.",
        "{workload}: 덤프에서는 `{old}`, 새 버전에서는 `{new}` 네임스페이스에 있습니다. 둘을 비교하려면 `--namespace {old}` 옵션을 지정하세요.";
    assumed_to_grow(objects: &str) =
        "{objects}: the test assumes that the StorageClass allows the volume to grow.",
        "{objects}: StorageClass가 볼륨 확장을 허용한다고 가정합니다.";
    volatile(objects: &str) =
        "{objects}: the chart may render another name or value in a real upgrade, so the test does not check immutable fields.",
        "{objects}: 실제 업그레이드에서는 차트가 이름이나 값을 다르게 렌더링할 수 있어 불변 필드는 검사하지 않습니다.";
    AS_HELM = "The steps of `helm upgrade`, taken with kubectl. Both versions are rendered as for a first installation.",
        "`helm upgrade`의 각 단계를 kubectl로 수행했습니다. 두 버전 모두 처음 설치할 때처럼 렌더링했습니다.";
    DUMP_PRUNING = "The objects of the dump that the new version lacks. They stay, unless a deployment tool has marked them as part of the same release.",
        "덤프에만 있는 오브젝트는 그대로 둡니다. 배포 도구가 같은 릴리스로 표시한 오브젝트만 삭제합니다.";
}
