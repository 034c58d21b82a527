//! What a stress test says when it compares two versions.

// The line that sums up what does not count.
crate::texts! {
    NOTHING_CHANGED = "No object that Orrery reads has changed, so nothing was run.",
        "Orrery가 읽은 오브젝트 중 변경된 것이 없어 아무것도 실행하지 않았습니다.";
    old_findings(count: &str, names: &str) =
        "Orrery does not count {count} that the change makes no worse: {names}.",
        "이번 변경으로 나빠지지 않은 {count}{은} 집계하지 않습니다: {names}.";
    fixed_findings(count: &str, names: &str) =
        "The change fixes {count}: {names}.", "이번 변경으로 {count}{이} 해결됩니다: {names}.";
    shuts_down(names: &str) = "The change takes {names} out of service.", "이번 변경으로 다음 대상의 운영이 중단됩니다: {names}.";
    skipped(count: &str) = "Orrery skipped {count} that the change does not touch.",
        "이번 변경과 무관한 {count}{은} 건너뛰었습니다.";
    reaches_nothing(objects: &str) =
        "No run covers the change to {objects}, so only the API server and the rules checked it, as far as they know its kind.",
        "다음 변경은 실행해 보지 않고, API 서버와 규칙이 아는 kind에 한해 유효성만 검사했습니다: {objects}.";
    findings(count: usize) = "{count} finding", "발견 사항 {count}건";
    units(count: usize) = "{count} unit", "배포 단위 {count}개";
    both_counts(units: &str, workloads: &str) = "{units} and {workloads}", "{units}와 {workloads}";
    new_units(names: &str) =
        "The old version does not have {names}, so every finding there is new.",
        "이전 버전에 없는 배포 단위의 발견 사항은 모두 새로 생긴 것으로 집계합니다: {names}.";
    ALL_NEW = "The old version has none of these manifests, so every finding is new.",
        "이전 버전에는 이 매니페스트가 없으므로 모든 발견 사항을 새로 생긴 것으로 집계합니다.";
    undeployed(paths: &str) =
        "The change takes {paths} out of its kustomization, Argo CD or Flux, so the test prunes those objects.",
        "이번 변경으로 kustomization, Argo CD 또는 Flux의 배포 대상에서 빠지는 경로가 있어 해당 오브젝트를 프루닝합니다: {paths}.";
    gone_units(names: &str) =
        "The new version no longer has {names} as a unit.",
        "새 버전에서 사라진 배포 단위가 있습니다: {names}.";
}

// Findings and rows.
crate::texts! {
    uncounted_rows(rows: &str) = "Besides those, failures that do not count are in {rows}.",
        "그 밖에 {rows}에는 집계하지 않는 실패가 있습니다.";
    IS_WORSE = "The old version has this finding too, but the change makes it worse.",
        "이전 버전에도 있던 문제이지만 이번 변경으로 더 심해집니다.";
    no_worse(remark: &str) = "{remark} (no worse than before)", "{remark} (이전보다 나빠지지 않음)";
}

// What could not be compared.
crate::texts! {
    in_old_version(reason: &str) = "In the old version: {reason}", "이전 버전: {reason}";
    old_unreadable(unit: &str) =
        "The change to `{unit}` was not tested, because its old version has an error. To test only the new version, leave out `--from` and `--since`.",
        "이전 버전에 오류가 있어 `{unit}`의 변경은 테스트하지 못했습니다. 새 버전만 테스트하려면 `--from`과 `--since`를 빼고 실행하세요.";
    new_unreadable(unit: &str) =
        "The change to `{unit}` was not tested, because one of its files has an error.",
        "파일에 오류가 있어 `{unit}`의 변경은 테스트하지 못했습니다.";
    only_usual(unit: &str) =
        "`{unit}` was not tested, because it is new and the chosen disruptions need an old version.",
        "`{unit}`{은} 새로 추가되어, 이전 버전이 필요한 장애만으로는 테스트할 수 없습니다.";
    not_compared(workload: &str) =
        "Orrery cannot run the old version of `{workload}`, so each of its findings counts as new.",
        "`{workload}`의 이전 버전을 실행할 수 없어 이 워크로드의 발견 사항은 모두 새로 생긴 것으로 집계합니다.";
    not_pruned(unit: &str) =
        "The old version of `{unit}` also has the objects of other units, so the test prunes nothing there.",
        "`{unit}`의 이전 버전에는 다른 배포 단위의 오브젝트도 있어 프루닝 없이 테스트합니다.";
    untracked(paths: &str) =
        "Git does not track {paths}, so both versions use the same copy.",
        "Git이 추적하지 않는 파일은 두 버전에서 같은 내용을 사용합니다: {paths}";
}

// What has changed, and was not judged.
crate::texts! {
    unread_manifests(paths: &str) =
        "No unit reads these changed manifests: {paths}. Add them to `units` or `exclude` in orrery.yaml.",
        "변경된 다음 매니페스트를 읽는 배포 단위가 없습니다: {paths}. orrery.yaml의 `units`나 `exclude`에 추가하세요.";
    unincluded_manifests(paths: &str) =
        "No kustomization includes these changed manifests: {paths}. Include them, or add them to `units` or `exclude` in orrery.yaml.",
        "변경된 다음 매니페스트를 포함하는 kustomization이 없습니다: {paths}. kustomization에 포함하거나 orrery.yaml의 `units`나 `exclude`에 추가하세요.";
    unread_values(paths: &str) =
        "No unit uses these changed values: {paths}. In orrery.yaml, add them to a unit's `values`, to the arguments of its `command`, or to `exclude`.",
        "변경된 다음 값 파일을 사용하는 배포 단위가 없습니다: {paths}. orrery.yaml에서 배포 단위의 `values`나 `command` 인자, 또는 `exclude`에 추가하세요.";
    unread_submodules(paths: &str) =
        "These submodules have changed, and the clone lacks one of their versions: {paths}. Check them out with their history.",
        "다음 서브모듈이 변경되었지만 클론에 한쪽 버전이 없습니다: {paths}. 히스토리와 함께 체크아웃하세요.";
    unread_sparse(paths: &str) =
        "These changed files are outside the sparse checkout: {paths}.",
        "변경된 다음 파일은 sparse checkout 범위 밖에 있습니다: {paths}";
    remote_values(paths: &str) =
        "Orrery does not fetch the charts that get these changed values: {paths}.",
        "변경된 다음 값 파일이 적용되는 차트는 가져오지 않습니다: {paths}.";
    newly_excluded(paths: &str) =
        "The change itself excludes these changed files: {paths}.",
        "이번 변경에서 추가한 `exclude` 때문에 다음 변경 파일은 제외했습니다: {paths}.";
    down_in_both(workload: &str) =
        "The change to `{workload}` was not tested, because neither version works here. `orrery check` without an old version shows why.",
        "두 버전 모두 시뮬레이션에서 동작하지 않아 `{workload}`의 변경은 테스트하지 못했습니다. 이전 버전 없이 `orrery check`를 실행하면 원인을 볼 수 있습니다.";
    unread_variables(object: &str, user: &str) =
        "The change to {object} is not tested: {user} takes values from it, which is not simulated.",
        "{object}의 변경은 테스트하지 못했습니다. {user}{이} 여기서 값을 가져오는 동작은 시뮬레이션하지 않습니다.";
    no_merge_base(reference: &str) =
        "Git finds no merge base of `{reference}` and HEAD, so Orrery compares with `{reference}` itself.",
        "`{reference}`{과} HEAD의 merge base를 찾지 못해 `{reference}` 자체와 비교합니다.";
    new_namespace(unit: &str, old: &str, new: &str) =
        "Orrery does not test the move of `{unit}` from the namespace `{old}` to `{new}`.",
        "`{unit}`의 네임스페이스 이동(`{old}` → `{new}`)은 테스트하지 않습니다.";
    unjudged_custom(object: &str, target: &str) =
        "The change to {object} is not tested: it refers to {target}, and its controller is not simulated.",
        "{object}의 변경은 테스트하지 못했습니다. {target}{을} 참조하지만 컨트롤러는 시뮬레이션하지 않습니다.";
    new_duplicate(kind: &str, name: &str, first: &str, second: &str) =
        "{kind} {name} is now defined in both `{first}` and `{second}`, so one replaces the other. Rename one. If they are alternatives, list each file under `units` in orrery.yaml.",
        "이번 변경으로 {kind} {name}{이} `{first}`{과} `{second}`에 중복 정의되어 한쪽이 다른 쪽을 덮어씁니다. 한쪽의 이름을 바꾸세요. 둘 중 하나만 배포한다면 각 파일을 orrery.yaml의 `units`에 지정하세요.";
    after_refusal(unit: &str) =
        "The rest of the change to `{unit}` was not tested, because the API server refuses a part of it.",
        "API 서버가 일부를 거부하므로 `{unit}`의 나머지 변경은 테스트하지 못했습니다.";
}

// What the old version tells.
crate::texts! {
    HAD_BACKEND = "In the old version, it led to a Service of these manifests.",
        "이전 버전에서는 이 매니페스트에 있는 서비스를 가리켰습니다.";
    HAD_PODS = "In the old version, it selected pods of these manifests.",
        "이전 버전에서는 이 매니페스트에 있는 파드를 선택했습니다.";
    was_made_by(object: &str) = "In the old version, {object} provided it.", "이전 버전에서는 {object}{이} 제공했습니다.";
    no_longer_made(name: &str, maker: &str) =
        "{maker} no longer provides Secret `{name}`. Your cluster keeps it, but nothing renews it, and a new cluster lacks it",
        "{maker}{이} 더 이상 `{name}` 시크릿을 제공하지 않습니다. 기존 클러스터에는 남아 있지만 갱신되지 않고, 새 클러스터에는 만들어지지 않습니다";
    was_named(name: &str) = "The old version names `{name}`. Check which of the two your cluster has.",
        "이전 버전은 `{name}`{을} 참조합니다. 클러스터에 어느 쪽이 있는지 확인하세요.";
    of_other_environment(name: &str) = "These files define `{name}`, which is named after another environment.",
        "이 파일에는 환경 이름만 다른 `{name}`{이} 정의되어 있습니다.";
    not_in_production(name: &str, twin: &str) =
        "`{name}` differs from `{twin}` only in the name of an environment, so Orrery assumes that production lacks it. If it exists there, add its manifest.",
        "`{name}`: `{twin}`에서 환경 이름만 다르므로 프로덕션에는 없다고 가정했습니다. 실제로 있다면 매니페스트를 추가하세요.";
    not_among_items(kind: &str, name: &str, file: &str) =
        "The volume of {kind} `{name}` has no path `{file}` in its `items`",
        "{kind} `{name}` 볼륨의 `items`에 `{file}` 경로가 없습니다";
    expects_file(container: &str, path: &str, files: &str) =
        "The container `{container}` expects the file `{path}`, but that volume has only {files}.",
        "`{container}` 컨테이너는 `{path}` 파일을 사용하지만 해당 볼륨에는 다음 파일만 있습니다: {files}.";
    loses_dns(workload: &str) = "No egress rule lets the pods of {workload} reach DNS, which they could in the old version",
        "{workload}의 파드가 이전 버전과 달리 DNS에 접근할 수 없습니다. 이를 허용하는 egress 규칙이 없습니다";
    follows_option(container: &str, workload: &str, option: &str, ports: &str) =
        "In the old version, `{option}` named the port of the container `{container}` of {workload}, so Orrery assumes that it now listens on {ports}. If it does not, set `ports` in its profile.",
        "이전 버전에서 {workload}의 `{container}` 컨테이너 포트는 `{option}` 값과 같았으므로 이제 {ports} 포트를 연다고 가정합니다. 그렇지 않다면 프로필에 `ports`를 지정하세요.";
    keeps_ports(container: &str, workload: &str, ports: &str) =
        "The container `{container}` of {workload} keeps its image, and no setting names the new port, so Orrery assumes that it still listens on {ports}. If it does not, set `ports` in its profile.",
        "{workload}의 `{container}` 컨테이너는 이미지가 그대로이고 새 포트를 지정하는 설정도 없으므로 계속 {ports} 포트를 연다고 가정합니다. 그렇지 않다면 프로필에 `ports`를 지정하세요.";
}
