//! The sentences on the changed line of a finding, and on making a change in steps.

// What a change does to the line that a finding names.
crate::texts! {
    field_moves(field: &str, object: &str, old: &str, new: &str) = "`{field}` of {object} changes from `{old}` to `{new}`.",
        "{object}의 `{field}` 값이 `{old}`에서 `{new}`{으로} 바뀝니다.";
    field_changes(field: &str, object: &str) = "`{field}` of {object} changes.", "{object}의 `{field}` 값이 바뀝니다.";
    field_added(field: &str, object: &str) = "The change adds `{field}` to {object}.", "{object}에 `{field}` 필드가 추가됩니다.";
    field_removed(field: &str, object: &str) = "The change removes `{field}` from {object}.", "{object}에서 `{field}` 필드가 제거됩니다.";
    object_added(object: &str) = "The change adds {object}.", "{object} 오브젝트가 추가됩니다.";
    object_removed(object: &str, place: &str) = "The change removes {object}, which the old version has at `{place}`.",
        "이전 버전의 `{place}`에 있던 {object} 오브젝트가 제거됩니다.";
}

// The steps.
crate::texts! {
    ONE_STEP = "Edit the change before you release it.", "배포하기 전에 변경 내용을 고칩니다.";
    in_steps(count: usize) = "Release the change in {count} steps, and let each rollout finish before the next step.",
        "변경을 {count}단계로 나누어 배포합니다. 롤아웃이 끝난 뒤에 다음 단계로 넘어가세요.";
    RENDERED = "Orrery tested the steps as edits of the rendered manifests. Edit your chart or kustomization so that its output changes as shown.",
        "각 단계는 렌더링된 매니페스트를 고쳐서 테스트했습니다. 출력이 아래와 같이 바뀌도록 차트나 kustomization을 고치세요.";
    EDIT_OLD = "Start from the old version.", "이전 버전을 고쳐 배포합니다.";
    EDIT_NEW = "Take the new version.", "새 버전을 고쳐 배포합니다.";
    RELEASE_NEW = "Release the new version as it is.", "새 버전을 그대로 배포합니다.";
    name_port(port: i64, workload: &str, name: &str) = "Give port {port} of `{workload}` the name `{name}`.",
        "`{workload}`의 {port}번 포트 이름을 `{name}`{으로} 지정합니다.";
    target_name(service: &str, name: &str) = "Set `targetPort: {name}` in Service `{service}`, so that each pod gets requests on its own port.",
        "`{service}` 서비스를 `targetPort: {name}`{으로} 고쳐, 파드마다 자신의 포트로 요청을 받게 합니다.";
    admit_name(policy: &str, name: &str) = "Allow the port `{name}` in NetworkPolicy `{policy}`.", "`{policy}` NetworkPolicy에서 `{name}` 포트를 허용합니다.";
    admit_old_ports(policy: &str) = "Allow both the old and the new ports in NetworkPolicy `{policy}`.", "`{policy}` NetworkPolicy에서 기존 포트와 새 포트를 모두 허용합니다.";
    drop_old_ports(policy: &str) = "Remove the old ports from NetworkPolicy `{policy}`.", "`{policy}` NetworkPolicy에서 기존 포트를 제거합니다.";
    correct(field: &str) = "Correct `{field}`.", "`{field}` 값을 바로잡습니다.";
    keep_port(port: &str, service: &str) = "Keep port {port} in Service `{service}`.", "`{service}` 서비스에 {port}번 포트를 남겨 둡니다.";
    remove_port(port: &str, service: &str) = "Remove port {port} from Service `{service}`.", "`{service}` 서비스에서 {port}번 포트를 제거합니다.";
    keep_own_selector(workload: &str) = "Keep the old selector of {workload}, which is immutable, and its labels on the pods.",
        "{workload}의 셀렉터는 바꿀 수 없으므로, 기존 셀렉터와 그에 맞는 파드 레이블을 유지합니다.";
    hold_selector(service: &str) = "Keep the old selector of Service `{service}` for now.", "`{service}` 서비스의 셀렉터는 아직 바꾸지 않습니다.";
    hold_labels(service: &str) = "Keep the old selector of Service `{service}` for now, and give the pods both the old and the new labels.",
        "`{service}` 서비스의 셀렉터는 아직 바꾸지 않고, 파드에 기존 레이블과 새 레이블을 모두 붙입니다.";
    widen_selector(service: &str) = "Let Service `{service}` select only the labels that old and new pods share.",
        "`{service}` 서비스가 기존 파드와 새 파드의 공통 레이블만으로 선택하게 합니다.";
    switch_selector(service: &str) = "Give Service `{service}` its new selector.", "`{service}` 서비스의 셀렉터를 새 값으로 바꿉니다.";
    drop_labels(service: &str) = "Give Service `{service}` its new selector, and remove the old labels from the pods.",
        "`{service}` 서비스의 셀렉터를 새 값으로 바꾸고, 파드에서 기존 레이블을 뺍니다.";
    keep_claim_name(claim: &str) = "Keep the claim's name `{claim}`: a claim with another name gets another volume.",
        "클레임 이름이 바뀌면 다른 볼륨을 받으므로 기존 이름(`{claim}`)을 유지합니다.";
    follow_rename(object: &str, name: &str) = "Change the references to {object} to `{name}`.", "{object}에 대한 참조를 `{name}`{으로} 바꿉니다.";
    keep_objects(objects: &str) = "Keep {objects} in the manifests.", "매니페스트에 {objects} 오브젝트를 남겨 둡니다.";
    remove_objects(objects: &str) = "Remove {objects}.", "{objects} 오브젝트를 제거합니다.";
    hold_route(route: &str) = "Keep the old backends of {route} for now.", "{route}의 백엔드는 아직 바꾸지 않습니다.";
    switch_route(route: &str) = "Give {route} its new backends.", "{route}의 백엔드를 새 값으로 바꿉니다.";
    hold_replicas(replicas: i64, workload: &str) = "Keep `replicas: {replicas}` in {workload} for now.", "{workload}의 `replicas: {replicas}` 설정은 아직 남겨 둡니다.";
    DROP_REPLICAS = "Remove `replicas`, and run `kubectl apply set-last-applied` before you apply, so that kubectl does not reset the field to 1.",
        "`replicas`를 제거하고, kubectl이 값을 1로 되돌리지 않도록 적용하기 전에 `kubectl apply set-last-applied`를 실행합니다.";
}

// What the steps cost, and their result.
crate::texts! {
    REPLACED_TWICE = "The pods are replaced twice.", "파드가 두 번 교체됩니다.";
    BOTH_RUN = "The old and the new workload run side by side until the old one is removed. The app must allow that, and the nodes need room for both.",
        "기존 워크로드를 제거할 때까지 두 워크로드가 함께 실행됩니다. 앱이 이를 허용해야 하고 노드에도 여유가 필요합니다.";
    OTHER_CALLERS = "Callers outside these manifests must move to the new address before you remove the old one.",
        "이 매니페스트 밖의 클라이언트는 기존 주소를 제거하기 전에 새 주소로 옮겨야 합니다.";
    STAYS = "What you keep must stay until nothing uses it.", "남겨 둔 것은 사용하는 곳이 없어질 때까지 유지해야 합니다.";
    CLIENT_SIDE = "The command works only with client-side apply, which is kubectl's default.", "이 명령은 kubectl의 기본값인 클라이언트 사이드 적용에서만 효과가 있습니다.";
    MORE_RELEASES = "Each step is a release of its own.", "단계마다 따로 배포해야 합니다.";
    DIFFERS = "The result differs from the version that you wrote.", "최종 상태가 작성한 버전과 달라집니다.";
    NOTHING_REMAINS = "The steps have no finding.", "각 단계에서 발견된 문제는 없습니다.";
    ONLY_THIS_WORKLOAD = "Orrery ran the steps for this workload only, without a rollback or the usual disruptions.", "이 워크로드에 대해서만, 롤백과 일반 장애 주입 없이 각 단계를 실행했습니다.";
}

// What a finding says if no steps are proposed.
crate::texts! {
    NO_STEPS = "Orrery knows no steps that make this change safe.", "이 변경을 안전하게 적용할 방법을 찾지 못했습니다.";
    STEPS_FAIL = "Orrery tried other ways to release this change, and none was safe.", "이 변경을 다른 방법으로도 배포해 보았지만 안전한 방법은 없었습니다.";
    IF_IMMUTABLE = "Not tested: if the field is immutable, keep its old value, or create the object under a new name and remove the old one later.",
        "테스트하지 않은 조언: 바꿀 수 없는 필드라면 기존 값을 유지하거나, 새 이름으로 오브젝트를 만든 뒤 기존 오브젝트를 제거하세요.";
    COPY_DATA = "Not tested: if you need the data, keep the claim's name, or copy the data before the release.",
        "테스트하지 않은 조언: 데이터가 필요하다면 클레임 이름을 유지하거나 배포 전에 데이터를 복사하세요.";
    ALLOW_FIRST = "Not tested: release a rule that allows this traffic first.", "테스트하지 않은 조언: 이 트래픽을 허용하는 규칙을 먼저 배포하세요.";
}
