//! What a stress test says about the files and the units of a repository.

// What could not be tested.
crate::texts! {
    unreadable_part(path: &str, reason: &str) =
        "Orrery cannot read `{path}`: {reason}",
        "`{path}`{을} 읽을 수 없습니다: {reason}";
    unrendered(path: &str, reason: &str, command: &str) =
        "Orrery cannot render `{path}`: {reason}\nTo test the real tool's output, give the unit a `command` in orrery.yaml, or run:\n`{command}`",
        "`{path}`{을} 렌더링할 수 없습니다: {reason}\n실제 도구의 출력을 테스트하려면 orrery.yaml의 배포 단위에 `command`를 지정하거나 다음을 실행하세요:\n`{command}`";
    missing_values(path: &str, keys: &str, reason: &str) =
        "Orrery cannot render `{path}`: it has no value for `{keys}`. Give the unit a `set` in orrery.yaml, or pass `--set KEY=VALUE`.\n{reason}",
        "`{path}`{을} 렌더링할 수 없습니다: `{keys}` 값이 없습니다. orrery.yaml의 배포 단위에 `set`을 지정하거나 `--set KEY=VALUE`를 추가하세요.\n{reason}";
    MAY_LACK_VALUE = "If your pipeline passes a value for this field, add it to the unit's `set` in orrery.yaml.",
        "파이프라인이 이 필드의 값을 넘겨준다면 orrery.yaml의 배포 단위에 `set`으로 지정하세요.";
    assumed_release(name: &str) =
        "Orrery has named the release `{name}`. Give the unit its real `release` in orrery.yaml, or pass `--release`.",
        "릴리스 이름을 `{name}`{으로} 가정했습니다. orrery.yaml의 배포 단위에 실제 `release`를 지정하거나 `--release`를 추가하세요.";
    missing_source(file: &str, path: &str) =
        "An object of Argo CD or Flux in `{file}` reads `{path}`, which this repository does not have.",
        "`{file}`의 Argo CD 또는 Flux 오브젝트가 읽는 `{path}`{이} 이 저장소에 없습니다.";
    command_fails(path: &str, reason: &str) =
        "Orrery cannot render `{path}`: {reason}", "`{path}`{을} 렌더링할 수 없습니다: {reason}";
    changed_command(path: &str) =
        "The new `command` of `{path}` did not run, because `--since` takes commands only from the base commit.",
        "`--since`는 기준 커밋의 명령만 실행하므로 `{path}`의 새 `command`는 실행하지 않았습니다.";
    remote_part(address: &str) =
        "`{address}` needs the network, so Orrery left it out. A `command` in orrery.yaml can render the whole unit.",
        "네트워크가 필요해 `{address}`{은} 제외했습니다. orrery.yaml에 `command`를 지정하면 배포 단위 전체를 렌더링할 수 있습니다.";
    unsimulated_part(part: &str, file: &str) =
        "`{part}` in `{file}` is not simulated, so Orrery left it out. A `command` in orrery.yaml can render the whole unit.",
        "`{file}`의 `{part}`{은} 시뮬레이션하지 않아 제외했습니다. orrery.yaml에 `command`를 지정하면 배포 단위 전체를 렌더링할 수 있습니다.";
    unknown_replacements(file: &str) =
        "Some `replacements` in `{file}` copy from a part that Orrery left out, so it did not apply them.",
        "`{file}`의 일부 `replacements`는 제외된 부분에서 값을 가져오므로 적용하지 않았습니다.";
    FILLED_VARIABLES = "The manifests have variables that the API server would refuse. Orrery assumes that your pipeline or Flux fills them in, and gives each its default, or else its own name.",
        "매니페스트에 API 서버가 거부할 변수가 있습니다. 파이프라인이나 Flux가 값을 채운다고 가정하고, 기본값이 있으면 기본값을, 없으면 변수 이름을 넣었습니다.";
    unfilled_variable(object: &str, value: &str) =
        "{object} has a variable in `{value}`, with which the API server refuses it. If your pipeline fills that in, give the unit a `command` in orrery.yaml that does so too.",
        "{object}의 `{value}`에 변수가 있어 API 서버가 거부합니다. 파이프라인이 이 변수를 채운다면 같은 일을 하는 `command`를 orrery.yaml의 배포 단위에 지정하세요.";
    missing_subchart(name: &str, chart: &str) =
        "The subchart `{name}` is missing in charts/, so Orrery left it out. Run `helm dependency build {chart}` first.",
        "서브차트 `{name}`{이} charts/에 없어 제외했습니다. 먼저 `helm dependency build {chart}`{을} 실행하세요.";
    supplied_file(file: &str, object: &str) =
        "Orrery cannot read `{file}`, so {object} gets a placeholder.",
        "`{file}`{을} 읽을 수 없어 {object}에는 더미 값을 사용합니다.";
    unused_literals(object: &str) =
        "{object} is a placeholder, so the test does not use its `literals`.",
        "{object}에 더미 값을 사용하므로 `literals`는 테스트에 반영되지 않았습니다.";
    RANDOM_WORDS = "The command prints some values differently on each run, such as a random password. Orrery replaced them with fixed ones, so they are no change.",
        "임의의 비밀번호처럼 명령을 실행할 때마다 달라지는 값이 있습니다. 이런 값은 고정된 값으로 바꿨으므로 변경으로 보지 않습니다.";
    needs_refused_file(workload: &str, kind: &str, path: &str) =
        "`{workload}` was not tested, because its {kind} is in `{path}`, which has an error.",
        "`{workload}`의 {kind}{이} 있는 `{path}`에 오류가 있어 이 워크로드는 테스트하지 못했습니다.";
    ALL_EXCLUDED = "Every workload is excluded, so nothing is left to test.",
        "모든 워크로드가 제외되어 테스트할 대상이 없습니다.";
    NOTHING_APPLIES = "No chosen disruption applies to these workloads. Each row says why.",
        "선택한 장애 중 이 워크로드에 적용할 수 있는 것이 없습니다. 이유는 각 행에 있습니다.";
}

// What is only listed.
crate::texts! {
    units_apart(units: &str) =
        "Each of these ran on a cluster of its own, without the others: {units}.",
        "다음은 각각 별도의 클러스터에서 따로 실행했습니다: {units}";
    without_workload(unit: &str, notes: &str) =
        "`{unit}` has no workload to test. {notes}",
        "`{unit}`에는 테스트할 워크로드가 없습니다. {notes}";
    absent_units(paths: &str) =
        "orrery.yaml lists units that do not exist: {paths}.", "orrery.yaml에 존재하지 않는 배포 단위가 있습니다: {paths}";
    helm_warns(warning: &str) = "Orrery's Helm warns: {warning}", "Orrery의 Helm 경고: {warning}";
    excluded(names: &str) = "`--exclude` leaves out {names}.", "`--exclude`로 제외했습니다: {names}";
    no_manifests(paths: &str) =
        "These files are not Kubernetes manifests: {paths}.",
        "쿠버네티스 매니페스트가 아닌 파일은 건너뛰었습니다: {paths}";
    other_formats(paths: &str) =
        "Orrery skipped these files, whose names do not end in `.yaml`, `.yml` or `.json`: {paths}.",
        "이름이 `.yaml`, `.yml`, `.json`으로 끝나지 않는 파일은 건너뛰었습니다: {paths}";
    ignored_paths(paths: &str) =
        "Orrery reads hidden paths, `node_modules` and what `.gitignore` lists only if you name them: {paths}.",
        "숨김 경로, `node_modules`, `.gitignore`에 있는 경로는 직접 지정해야 읽습니다: {paths}";
    included_bases(paths: &str) =
        "These count only as part of the kustomizations that include them: {paths}.",
        "다음은 이를 포함하는 kustomization의 일부로만 다룹니다: {paths}";
    not_deployable(paths: &str) =
        "A library chart or a kustomize Component is not deployed by itself: {paths}.",
        "라이브러리 차트와 kustomize 컴포넌트는 단독으로 배포되지 않습니다: {paths}";
    not_included(paths: &str) =
        "The kustomization around these paths does not include them: {paths}. Name one to test it.",
        "상위 kustomization에 포함되지 않은 경로입니다: {paths}. 테스트하려면 직접 지정하세요.";
    unrelated_files(paths: &str) =
        "These manifests belong to no Deployment, StatefulSet or DaemonSet that Orrery found: {paths}.",
        "다음 매니페스트와 관련된 디플로이먼트, 스테이트풀셋, 데몬셋을 찾지 못했습니다: {paths}";
    unused_values(paths: &str) =
        "A chart gets these values only if you pass them with `-f`: {paths}.",
        "다음 값 파일은 `-f`로 지정해야 차트에 적용됩니다: {paths}";
    only_environments(paths: &str) =
        "Orrery rendered these charts only with the values of their environments: {paths}. Name one to test its defaults.",
        "다음 차트는 환경별 값으로만 렌더링했습니다: {paths}. 기본값으로 테스트하려면 차트를 직접 지정하세요.";
    helm_releases(paths: &str) =
        "Orrery does not fetch what a Flux HelmRelease or an Argo CD Application takes from outside this repository: {paths}. To test such a chart, run `helm template CHART -f VALUES | orrery check -`.",
        "Flux HelmRelease나 Argo CD Application이 이 저장소 밖에서 받는 대상은 가져오지 않습니다: {paths}. 해당 차트는 `helm template CHART -f VALUES | orrery check -`로 테스트하세요.";
}

// What a report gives away.
crate::texts! {
    LINK_CONTENTS = "A link holds the manifests of its run, with their variables, commands and ConfigMaps. Orrery replaces the values of Secrets and whatever looks like a password, but it can miss one. `orrery open` shows what a link holds.",
        "링크에는 해당 실행의 매니페스트가 환경 변수, 명령, 컨피그맵과 함께 들어 있습니다. 시크릿의 값과 비밀번호로 보이는 값은 더미로 바꾸지만 놓치는 값이 있을 수 있습니다. 링크의 내용은 `orrery open`으로 확인할 수 있습니다.";
}
