//! The sentences of a stress test's report: errors, notes, verdicts and headings.

// Nouns for `count`.
crate::texts! {
    runs(count: usize) = "{count} run", "{count}회";
    failing_runs(count: usize) = "{count} failing run", "실패 {count}회";
    disruptions(count: usize) = "{count} disruption", "장애 {count}종";
    workloads(count: usize) = "{count} workload", "워크로드 {count}개";
    seeds(count: usize) = "{count} seed", "시드 {count}개";
    workers(count: usize) = "{count} worker", "워커 {count}대";
    zones(count: usize) = "{count} zone", "영역 {count}곳";
    rows(count: usize) = "{count} row", "{count}개 행";
}

// Why a test cannot run.
crate::texts! {
    EMPTY = "The input has no objects.", "입력에 오브젝트가 없습니다.";
    NOT_AN_OBJECT = "This document has no `apiVersion`, `kind` or `metadata.name`.",
        "이 문서에 `apiVersion`, `kind`, `metadata.name` 중 빠진 것이 있습니다.";
    unknown_kind(kind: &str, version: &str) =
        "Kubernetes v1.36 has no kind `{kind}` in version `{version}`.",
        "쿠버네티스 v1.36의 `{version}` 버전에는 `{kind}` 리소스가 없습니다.";
    duplicate(object: &str, place: &str) =
        "{object} is defined a second time; the first is at {place}.",
        "{object}{이} 중복으로 정의되어 있습니다. 첫 번째 정의는 {place}에 있습니다.";
    NO_WORKLOAD = "The input has no Deployment, StatefulSet or DaemonSet with pods to test.",
        "입력에 테스트할 파드가 있는 디플로이먼트, 스테이트풀셋, 데몬셋이 없습니다.";
    unknown_workload(name: &str, known: &str) =
        "The input has no workload `{name}`. It has: {known}.",
        "입력에 `{name}` 워크로드가 없습니다. 입력에 있는 워크로드: {known}";
    unknown_cause(name: &str) =
        "No finding is called `{name}`.",
        "이름이 `{name}`인 검사 항목은 없습니다.";
    refused(object: &str) =
        "The API server refuses {object}:",
        "API 서버가 {object}{을} 거부합니다:";
    too_many_objects(count: usize, max: usize) =
        "The input has {count} objects, and a test takes at most {max}.",
        "입력의 오브젝트가 {count}개입니다. 최대 {max}개까지 테스트할 수 있습니다.";
    too_many_workloads(count: usize, max: usize) =
        "The input has {count} workloads, and a test takes at most {max}. Choose some of them.",
        "입력의 워크로드가 {count}개입니다. 최대 {max}개까지 테스트할 수 있으니 일부만 선택하세요.";
    too_many_pods(workload: &str, count: i64, max: i64) =
        "The test of `{workload}` needs {count} pods, and a test takes at most {max}.",
        "`{workload}`{을} 테스트하려면 파드 {count}개가 필요합니다. 최대 {max}개까지 테스트할 수 있습니다.";
    too_many_nodes(count: usize, max: u32) =
        "The input has {count} workers, and a test takes at most {max}. Set the number of workers to use others.",
        "입력의 워커가 {count}대입니다. 최대 {max}대까지 테스트할 수 있으니 워커 수를 직접 지정하세요.";
    out_of_range(option: &str, min: &str, max: &str) =
        "{option}: the value must be from {min} to {max}.",
        "{option}: 값은 {min} 이상 {max} 이하여야 합니다.";
    reversed(option: &str) =
        "{option}: the first value must not exceed the second.",
        "{option}: 첫 번째 값이 두 번째 값보다 클 수 없습니다.";
    not_a_quantity(option: &str, value: &str) =
        "{option}: `{value}` is not a positive quantity.",
        "{option}: `{value}`{은} 올바른 수량이 아닙니다.";
    none_chosen(option: &str) =
        "{option}: choose at least one.",
        "{option}: 하나 이상 선택하세요.";
}

// The names of options.
crate::texts! {
    STARTUP = "Start-up time", "기동 시간";
    REQUEST = "Request duration", "요청 처리 시간";
    REQUEST_CPU = "CPU time of a request", "요청당 CPU 시간";
    AT_SIGTERM = "At SIGTERM, the app", "SIGTERM을 받은 앱";
    DELAY = "Data plane learns after", "데이터 플레인 반영 지연";
    SEED_COUNT = "Seeds", "시드 수";
    WORKER_COUNT = "Workers", "워커 수";
    ZONE_COUNT = "Zones", "영역 수";
    WORKER_SIZE = "Size of a worker", "워커 크기";
    RATE = "Requests a second", "초당 요청 수";
    DISRUPTION_LIST = "Disruptions", "장애";
}

// What the test adds.
crate::texts! {
    placeholder(object: &str) = "A placeholder for {object}.", "{object}{을} 더미로 만들었습니다.";
    MASKED_SECRETS = "Placeholders for the values of Secrets.", "시크릿의 값을 더미로 바꿨습니다.";
    METRICS_SERVER = "metrics-server, for autoscaling.", "오토스케일링에 필요한 metrics-server를 설치했습니다.";
    DISK_DRIVER = "A CSI driver whose disks belong to one zone, in place of your storage.",
        "실제 스토리지 대신, 디스크가 한 영역에 속하는 CSI 드라이버를 설치했습니다.";
    shared_volume(claim: &str) =
        "An NFS volume for the claim `{claim}`.",
        "`{claim}` 클레임에 NFS 볼륨을 연결했습니다.";
    node_label(label: &str) =
        "The label `{label}` on workers, because pods ask for it.",
        "파드가 요구하는 `{label}` 레이블을 워커에 붙였습니다.";
    cluster_ip(service: &str) =
        "A Service with a cluster IP beside the headless `{service}`, to send requests to.",
        "요청을 보내기 위해 헤드리스 서비스 `{service}`{과} 별도로 클러스터 IP가 있는 서비스를 만들었습니다.";
    no_affinity(service: &str) =
        "`{service}` has no session affinity in the test, because one client stands for many.",
        "클라이언트 하나가 여러 클라이언트를 대신하므로 `{service}`의 세션 어피니티를 껐습니다.";
    open_policy(workload: &str) =
        "A NetworkPolicy that lets the test's requests reach `{workload}`.",
        "테스트 요청이 `{workload}`에 닿도록 네트워크 정책을 추가했습니다.";
    known_image(image: &str) =
        "`{image}` starts and stops as its real image does, not as the ranges say.",
        "`{image}`{은} 가정한 범위가 아니라 실제 이미지와 같은 방식으로 기동하고 종료합니다.";
    profile_used(file: &str) =
        "The runs use the image profile in `{file}`.",
        "`{file}` 파일의 이미지 프로파일을 적용해 실행했습니다.";
    profile_unused(file: &str) =
        "The image profile in `{file}` describes no image of your workloads, so it has no effect.",
        "`{file}` 파일의 이미지 프로파일은 일치하는 워크로드 이미지가 없어 적용되지 않았습니다.";
    fixed_by(workload: &str, fact: &str, origin: &str) =
        "`{fact}` ({origin}) takes the place of its range for `{workload}`.",
        "`{workload}`에는 범위 대신 `{fact}` 값을 사용했습니다({origin}).";
    fixed(workload: &str, annotation: &str) =
        "The annotation `{annotation}` of `{workload}` takes the place of its range.",
        "`{workload}`에는 범위 대신 `{annotation}` 어노테이션의 값을 사용했습니다.";
}

// What the result does not cover.
crate::texts! {
    custom_resource(objects: &str) =
        "{objects}: Orrery does not simulate its controller.",
        "{objects}: 컨트롤러를 시뮬레이션하지 않습니다.";
    extension(objects: &str) =
        "{objects} is left out, because the program behind it is not run.",
        "{objects}: 연결된 프로그램을 실행하지 않으므로 제외했습니다.";
    not_a_workload(objects: &str) =
        "{objects} is not tested; only Deployments, StatefulSets and DaemonSets are.",
        "{objects}: 테스트하지 않았습니다. 디플로이먼트, 스테이트풀셋, 데몬셋만 테스트합니다.";
    no_replicas(objects: &str) =
        "{objects} is not tested, because it has no replicas.",
        "{objects}: 레플리카가 0개여서 테스트하지 않았습니다.";
    operator_owned(objects: &str) =
        "{objects} is tested without the operator that owns it.",
        "{objects}: 이 오브젝트를 관리하는 오퍼레이터 없이 테스트했습니다.";
    mesh(objects: &str) =
        "{objects} asks for a service mesh. Its proxies, retries and drain time are not simulated.",
        "{objects}: 서비스 메시를 사용합니다. 메시의 프록시, 재시도, 드레인 시간은 시뮬레이션하지 않습니다.";
    selects_nothing(objects: &str) =
        "{objects} selects no workload of the input, so it had no effect. Check its selector.",
        "{objects}: 입력의 어떤 워크로드도 선택하지 않아 아무 효과가 없었습니다. 셀렉터를 확인하세요.";
    ignored_field(object: &str, field: &str) =
        "{object} is tested without `{field}`, which is not simulated.",
        "{object}: `{field}`{은} 시뮬레이션하지 않으므로 빼고 테스트했습니다.";
    SYSTEM_OBJECTS = "The cluster's own objects, such as those of `kube-system`, are left out.",
        "`kube-system`의 오브젝트 등 클러스터 자체의 오브젝트는 제외했습니다.";
    no_service(workload: &str) =
        "`{workload}` has no Service to send requests to, so only its ready pods were counted.",
        "`{workload}`: 요청을 보낼 서비스가 없어 준비된 파드 수로만 판정했습니다.";
    reported(workload: &str, warning: &str) =
        "`{workload}`: {warning}",
        "`{workload}`: {warning}";
}

// Verdicts and remarks.
crate::texts! {
    no_failure(runs: &str) = "No failure in {runs}", "{runs} 실행에서 실패 없음";
    drops(count: &str, runs: &str, requests: &str) =
        "Drops requests in {count} of {runs}, up to {requests}",
        "{runs} 중 {count}회 요청 유실, 최대 {requests}건";
    times_out(duration: &str) =
        "Some requests fail for up to {duration}",
        "최대 {duration} 동안 일부 요청 실패";
    down(count: &str, runs: &str, duration: &str) =
        "Down in {count} of {runs}, for up to {duration}",
        "{runs} 중 {count}회 중단, 최대 {duration}";
    stays_down(count: &str, runs: &str) =
        "Down in {count} of {runs}, and stays down",
        "{runs} 중 {count}회 중단, 복구되지 않음";
    down_until_rollback(count: &str, runs: &str) =
        "Down until rolled back in {count} of {runs}",
        "{runs} 중 {count}회, 롤백할 때까지 중단";
    never_ends(count: &str, runs: &str) =
        "Never ends in {count} of {runs}",
        "{runs} 중 {count}회 끝나지 않음";
    fails_undisturbed(count: &str, runs: &str) =
        "Fails before the disruption in {count} of {runs}",
        "{runs} 중 {count}회, 장애 전부터 실패";
    NOT_TESTED = "Not tested", "테스트하지 않음";
    UNTIL_NOTICED = "Unavoidable until the dead node is noticed", "노드 장애가 감지될 때까지는 불가피";
    UNTIL_REMOVED = "Unavoidable until it leaves the endpoints", "엔드포인트에서 빠질 때까지는 불가피";
    STALLS = "The rollout stalls; the old pods stay", "롤아웃이 멈추고 기존 파드는 유지됨";
    unrecovered(runs: &str) =
        "Not back to all replicas after 10 min in {runs}",
        "{runs}{은} 10분 뒤에도 레플리카 수가 회복되지 않음";
    unfinished(runs: &str) =
        "Still under way after 10 min in {runs}",
        "{runs}{은} 10분 뒤에도 진행 중";
    BY_READY_PODS = "Judged by its ready pods", "준비된 파드 수로 판정";
    NOT_EVICTED = "A drain leaves the pods of a DaemonSet", "드레인은 데몬셋의 파드를 축출하지 않음";
    NO_REQUESTS = "It gets no requests", "요청을 받지 않는 워크로드";
    NOTHING_NOTICES = "It gets no requests and has no HTTP probe", "요청도 HTTP 프로브도 없는 워크로드";
    NO_STATUS = "Its port does not speak HTTP", "HTTP를 쓰지 않는 포트";
    NO_ROLLOUT = "Its pods are not replaced automatically", "파드가 자동으로 교체되지 않는 워크로드";
    ONE_ZONE = "The cluster has fewer than two zones", "클러스터의 영역이 2곳 미만";
    ON_MASTER = "Its pods run only on the control plane", "파드가 컨트롤 플레인에서만 실행됨";
    accepted(finding: &str) = "{finding} (accepted)", "{finding} (허용됨)";
}

// Headings and the sentences around the rows.
crate::texts! {
    setup(disruptions: &str, workloads: &str, seeds: &str) =
        "{disruptions}, {workloads}, {seeds}.",
        "{disruptions}, {workloads}, {seeds}.";
    cluster(rate: u32, workers: &str, zones: &str) =
        "{rate} requests/s, on {workers} in {zones}, Kubernetes v1.36.",
        "초당 요청 {rate}건, {workers}, {zones}, 쿠버네티스 v1.36.";
    summary(rows: &str, found: usize, unavoidable: usize, clean: usize, untested: usize) =
        "Of {rows}: {found} with a finding, {unavoidable} with only unavoidable failures, {clean} with no failure, {untested} not tested.",
        "{rows} 중 발견 사항 {found}개, 불가피한 실패만 {unavoidable}개, 실패 없음 {clean}개, 테스트하지 않음 {untested}개입니다.";
    CAVEAT = "\"No failure\" holds for these runs and these assumptions. Your cluster and your app may behave differently.",
        "‘실패 없음’은 이 실행과 가정에서 나온 결과입니다. 실제 클러스터와 앱은 다르게 동작할 수 있습니다.";
    CLIENTS_KEEP_ALIVE = "Clients keep their connections open.", "클라이언트는 연결을 유지합니다.";
    FINDINGS_LIST = "Findings, the most severe first", "발견 사항(심각도순)";
    BEFORE_DISRUPTIONS = "Before any disruption", "장애를 일으키기 전";
    CLIENTS = "Clients", "클라이언트";
    INCOMPLETE = "This result is incomplete. Not tested:", "결과가 완전하지 않습니다. 다음은 테스트하지 못했습니다:";
    partly_tested(result: &str) =
        "{result}, but not everything was tested",
        "{result}(일부는 테스트하지 못함)";
    ASSUMPTIONS = "Assumptions", "가정";
    NOT_RUN = "Your app is not run. Each seed draws from these ranges.", "앱을 실제로 실행하지는 않습니다. 시드마다 이 범위에서 값을 뽑습니다.";
    range(min: &str, max: &str) = "{min} to {max}", "{min}~{max}";
    legend(seeds: u32) =
        "One mark for each seed, 1 to {seeds}:",
        "시드 1~{seeds}의 결과를 하나씩 표시합니다:";
    ADDED = "Added for the test", "테스트를 위해 추가한 것";
    NOT_COVERED = "Not covered by this result", "이 결과에 포함되지 않은 것";
    rendered(file: &str, line: u32) =
        "{file} (line {line} of its output)",
        "{file} (렌더링 결과의 {line}행)";
    BEFORE = "Before", "변경 전";
    AFTER = "After", "변경 후";
    EFFECT = "Effect", "효과";
    fewer_runs(before: usize, after: usize) =
        "Runs with this finding, on the same seeds: {before} before, {after} after.",
        "이 원인으로 실패한 실행이 같은 시드에서 {before}회 → {after}회로 줄어듭니다.";
    ALSO = "Also", "그 밖에";
    COST = "Cost", "비용";
    REMAINS = "Remains", "남는 문제";
    PLACE = "Place", "위치";
    SEEN = "Seen", "관찰";
    ASSUMED = "Assumed", "가정";
    drawn(seed: u32, startup: &str, request: &str, lag: &str) =
        "Seed {seed}: the app starts in {startup}, a request takes {request}, and the data plane learns after {lag}, plus up to 1 s in kube-proxy.",
        "시드 {seed}: 기동 {startup}, 요청 처리 {request}, 데이터 플레인 반영 지연 {lag}(kube-proxy에서 최대 1초 추가)";
    WATCH = "Watch", "재현";
    row_changes(disruption: &str, before: &str, after: usize) =
        "{disruption}: from {before} to {after}.",
        "{disruption}: {before} → {after}회.";
    row_improves(disruption: &str) =
        "{disruption}: the failures are milder.",
        "{disruption}: 실패가 가벼워집니다.";
    row_worsens(disruption: &str, verdict: &str) =
        "{disruption} gets worse: {verdict}.",
        "{disruption}{은} 더 나빠집니다: {verdict}.";
    no_row_worse(workload: &str) =
        "No row of `{workload}` gets worse.",
        "`{workload}`에서 더 나빠지는 행은 없습니다.";
    still(finding: &str, runs: &str) = "{finding}, in {runs}.", "{finding}({runs}).";
    nothing_remains(workload: &str) =
        "`{workload}` has no other finding in these runs.",
        "이 실행에서 `{workload}`의 다른 발견 사항은 없습니다.";
}
