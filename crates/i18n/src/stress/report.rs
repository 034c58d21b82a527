//! The sentences of a stress test's report: errors, notes, verdicts and headings.

use crate::diagnosis::labels;

// Nouns for `count`.
labels! {
    RUNS = "run", "{}회";
    FAILING_RUNS = "failing run", "실패 {}회";
    DISRUPTIONS = "disruption", "장애 {}종";
    WORKLOADS = "workload", "워크로드 {}개";
    SEEDS = "seed", "시드 {}개";
    WORKERS = "worker", "워커 {}대";
    ZONES = "zone", "영역 {}곳";
    ROWS = "row", "{}개 행";
}

// Why a test cannot run.
labels! {
    EMPTY = "The input has no objects.", "입력에 오브젝트가 없습니다.";
    NOT_AN_OBJECT = "This document has no `apiVersion`, `kind` or `metadata.name`.",
        "이 문서에 `apiVersion`, `kind`, `metadata.name` 중 빠진 것이 있습니다.";
    UNKNOWN_KIND = "Kubernetes v1.36 has no kind `{0}` in version `{1}`.",
        "쿠버네티스 v1.36의 `{1}` 버전에는 `{0}` 리소스가 없습니다.";
    DUPLICATE = "{0} is defined a second time; the first is at {1}.", "{0}{이} 중복으로 정의되어 있습니다. 첫 번째 정의는 {1}에 있습니다.";
    NO_WORKLOAD = "The input has no Deployment, StatefulSet or DaemonSet with pods to test.",
        "입력에 테스트할 파드가 있는 디플로이먼트, 스테이트풀셋, 데몬셋이 없습니다.";
    UNKNOWN_WORKLOAD = "The input has no workload `{0}`.", "입력에 `{0}` 워크로드가 없습니다.";
    UNKNOWN_CAUSE = "No finding is called `{0}`.", "`{0}`{은} 발견 사항의 이름이 아닙니다.";
    REFUSED = "The API server refuses {0}:", "API 서버가 {0}{을} 거부합니다:";
    TOO_MANY_OBJECTS = "The input has {0} objects, and a test takes at most {1}.",
        "입력의 오브젝트가 {0}개입니다. 최대 {1}개까지 테스트할 수 있습니다.";
    TOO_MANY_WORKLOADS = "The input has {0} workloads, and a test takes at most {1}. Choose some of them.",
        "입력의 워크로드가 {0}개입니다. 최대 {1}개까지 테스트할 수 있으니 일부만 선택하세요.";
    TOO_MANY_PODS = "The test of `{0}` needs {1} pods, and a test takes at most {2}.",
        "`{0}`{을} 테스트하려면 파드 {1}개가 필요합니다. 최대 {2}개까지 테스트할 수 있습니다.";
    TOO_MANY_NODES = "The input has {0} workers, and a test takes at most {1}. Set the number of workers to use others.",
        "입력의 워커가 {0}대입니다. 최대 {1}대까지 테스트할 수 있으니 워커 수를 직접 지정하세요.";
    OUT_OF_RANGE = "{0}: the value must be from {1} to {2}.", "{0}: 값은 {1} 이상 {2} 이하여야 합니다.";
    REVERSED = "{0}: the first value must not exceed the second.", "{0}: 첫 번째 값이 두 번째 값보다 클 수 없습니다.";
    NOT_A_QUANTITY = "{0}: `{1}` is not a positive quantity.", "{0}: `{1}`{은} 올바른 수량이 아닙니다.";
    NONE_CHOSEN = "{0}: choose at least one.", "{0}: 하나 이상 선택하세요.";
}

// The names of options.
labels! {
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
labels! {
    PLACEHOLDER = "A placeholder for {0}.", "{0}{을} 더미로 만들었습니다.";
    MASKED_SECRETS = "Placeholders for the values of Secrets.", "시크릿의 값을 더미로 바꿨습니다.";
    METRICS_SERVER = "metrics-server, for autoscaling.", "오토스케일링에 필요한 metrics-server를 설치했습니다.";
    DISK_DRIVER = "A CSI driver whose disks belong to one zone, in place of your storage.",
        "실제 스토리지 대신, 디스크가 한 영역에 속하는 CSI 드라이버를 설치했습니다.";
    SHARED_VOLUME = "An NFS volume for the claim `{0}`.", "`{0}` 클레임에 NFS 볼륨을 연결했습니다.";
    NODE_LABEL = "The label `{0}` on workers, because pods ask for it.", "파드가 요구하는 `{0}` 레이블을 워커에 붙였습니다.";
    CLUSTER_IP = "A Service with a cluster IP beside the headless `{0}`, to send requests to.",
        "요청을 보내기 위해 헤드리스 서비스 `{0}` 옆에 클러스터 IP가 있는 서비스를 만들었습니다.";
    NO_AFFINITY = "`{0}` has no session affinity in the test, because one client stands for many.",
        "클라이언트 하나가 여러 클라이언트를 대신하므로 `{0}`의 세션 어피니티를 껐습니다.";
    OPEN_POLICY = "A NetworkPolicy that lets the test's requests reach `{0}`.",
        "테스트 요청이 `{0}`에 닿도록 네트워크 폴리시를 추가했습니다.";
    KNOWN_IMAGE = "`{0}` starts and stops as its real image does, not as the ranges say.",
        "`{0}`{은} 가정한 범위가 아니라 실제 이미지와 같은 방식으로 기동하고 종료합니다.";
    FIXED = "The annotation `{1}` of `{0}` takes the place of its range.", "`{0}`에는 범위 대신 `{1}` 어노테이션의 값을 사용했습니다.";
}

// What the result does not cover.
labels! {
    CUSTOM_RESOURCE = "{0}: Orrery does not simulate its controller.", "{0}: 컨트롤러를 시뮬레이션하지 않습니다.";
    EXTENSION = "{0} is left out, because the program behind it is not run.", "{0}: 연결된 프로그램을 실행하지 않으므로 제외했습니다.";
    ENTRANCE = "{0}: requests go straight to the Service, without this or a load balancer.",
        "{0}: 요청은 이 오브젝트나 로드 밸런서를 거치지 않고 서비스로 바로 보냅니다.";
    NOT_A_WORKLOAD = "{0} is not tested; only Deployments, StatefulSets and DaemonSets are.",
        "{0}: 테스트하지 않았습니다. 디플로이먼트, 스테이트풀셋, 데몬셋만 테스트합니다.";
    NO_REPLICAS = "{0} is not tested, because it has no replicas.", "{0}: 레플리카가 0개여서 테스트하지 않았습니다.";
    OPERATOR_OWNED = "{0} is tested without the operator that owns it.", "{0}: 이 오브젝트를 관리하는 오퍼레이터 없이 테스트했습니다.";
    MESH = "{0} asks for a service mesh. Its proxies, retries and drain time are not simulated.",
        "{0}: 서비스 메시를 사용합니다. 메시의 프록시, 재시도, 드레인 시간은 시뮬레이션하지 않습니다.";
    SELECTS_NOTHING = "{0} selects no workload of the input, so it had no effect. Check its selector.",
        "{0}: 입력의 어떤 워크로드도 선택하지 않아 아무 효과가 없었습니다. 셀렉터를 확인하세요.";
    IGNORED_FIELD = "{0} is tested without `{1}`, which is not simulated.", "{0}: `{1}`{은} 시뮬레이션하지 않으므로 빼고 테스트했습니다.";
    SYSTEM_OBJECTS = "The cluster's own objects, such as those of `kube-system`, are left out.",
        "`kube-system`의 오브젝트 등 클러스터 자체의 오브젝트는 제외했습니다.";
    APART = "Calls between your workloads are not simulated. Each ran with the objects that it needs.",
        "워크로드 사이의 호출은 시뮬레이션하지 않습니다. 각 워크로드는 필요한 오브젝트만 갖추고 실행했습니다.";
    CROWDED = "Your workloads fill more than half of the cluster, but have too many pods to run together. A disruption may leave no room for them.",
        "워크로드가 클러스터의 절반 이상을 차지하지만 파드가 너무 많아 함께 실행하지 못했습니다. 실제 장애에서는 파드를 배치할 여유가 없을 수 있습니다.";
    NO_SERVICE = "`{0}` has no Service to send requests to, so only its ready pods were counted.",
        "`{0}`: 요청을 보낼 서비스가 없어 준비된 파드 수로만 판정했습니다.";
    NO_HTTP = "`{0}` does not answer `GET /`, so only its ready pods were counted.",
        "`{0}`: `GET /` 요청에 응답하지 않아 준비된 파드 수로만 판정했습니다.";
    REPORTED = "`{0}`: {1}", "`{0}`: {1}";
}

// Verdicts and remarks.
labels! {
    NO_FAILURE = "No failure in {0}", "{0} 실행에서 실패 없음";
    DROPS = "Drops requests in {0} of {1}, up to {2}", "{1} 중 {0}회 요청 유실, 최대 {2}건";
    TIMES_OUT = "Some requests fail for up to {0}", "최대 {0} 동안 일부 요청 실패";
    DOWN = "Down in {0} of {1}, for up to {2}", "{1} 중 {0}회 중단, 최대 {2}";
    STAYS_DOWN = "Down in {0} of {1}, and stays down", "{1} 중 {0}회 중단, 복구되지 않음";
    DOWN_UNTIL_ROLLBACK = "Down until rolled back in {0} of {1}", "{1} 중 {0}회, 롤백할 때까지 중단";
    NEVER_ENDS = "Never ends in {0} of {1}", "{1} 중 {0}회 끝나지 않음";
    FAILS_UNDISTURBED = "Fails before the disruption in {0} of {1}", "{1} 중 {0}회, 장애 전부터 실패";
    NOT_TESTED = "Not tested", "테스트하지 않음";
    UNTIL_NOTICED = "Unavoidable until the dead node is noticed", "노드 장애가 감지될 때까지는 불가피";
    UNTIL_REMOVED = "Unavoidable until it leaves the endpoints", "엔드포인트에서 빠질 때까지는 불가피";
    STALLS = "The rollout stalls; the old pods stay", "롤아웃이 멈추고 기존 파드는 유지됨";
    UNRECOVERED = "Not back to all replicas after 10 min in {0}", "{0}{은} 10분 뒤에도 레플리카 수가 회복되지 않음";
    UNFINISHED = "Still under way after 10 min in {0}", "{0}{은} 10분 뒤에도 진행 중";
    BY_READY_PODS = "Judged by its ready pods", "준비된 파드 수로 판정";
    NOT_EVICTED = "A drain leaves the pods of a DaemonSet", "드레인은 데몬셋의 파드를 축출하지 않음";
    NO_REQUESTS = "It gets no requests", "요청을 받지 않는 워크로드";
    NOTHING_NOTICES = "It gets no requests and has no HTTP probe", "요청도 HTTP 프로브도 없는 워크로드";
    NO_ROLLOUT = "Its pods are not replaced automatically", "파드가 자동으로 교체되지 않는 워크로드";
    ONE_ZONE = "The cluster has fewer than two zones", "클러스터의 영역이 2곳 미만";
    ON_MASTER = "Its pods run only on the control plane", "파드가 컨트롤 플레인에서만 실행됨";
    ACCEPTED = "{0} (accepted)", "{0} (허용됨)";
}

// Headings and the sentences around the rows.
labels! {
    SETUP = "{0}, {1}, {2}.", "{0}, {1}, {2}.";
    CLUSTER = "{0} requests/s, on {1} in {2}, Kubernetes v1.36.", "초당 요청 {0}건, {1}, {2}, 쿠버네티스 v1.36.";
    SUMMARY = "Of {0}: {1} with a finding, {2} with only unavoidable failures, {3} with no failure, {4} not tested.",
        "{0} 중 발견 사항 {1}개, 불가피한 실패만 {2}개, 실패 없음 {3}개, 테스트하지 않음 {4}개입니다.";
    CAVEAT = "\"No failure\" holds for these runs and these assumptions. Your cluster and your app may behave differently.",
        "‘실패 없음’은 이 실행과 가정에서 나온 결과입니다. 실제 클러스터와 앱은 다르게 동작할 수 있습니다.";
    ASSUMPTIONS = "Assumptions", "가정";
    NOT_RUN = "Your app is not run. Each seed draws from these ranges.", "앱을 실제로 실행하지는 않습니다. 시드마다 이 범위에서 값을 뽑습니다.";
    RANGE = "{0} to {1}", "{0}~{1}";
    LEGEND = "One mark for each seed, 1 to {0}:", "시드 1~{0}의 결과를 하나씩 표시합니다:";
    ADDED = "Added for the test", "테스트를 위해 추가한 것";
    NOT_COVERED = "Not covered by this result", "이 결과에 포함되지 않은 것";
    RENDERED = "{0} (line {1} of its output)", "{0} (렌더링 결과의 {1}행)";
    BEFORE = "Before", "변경 전";
    AFTER = "After", "변경 후";
    EFFECT = "Effect", "효과";
    FEWER_RUNS = "Runs with this finding, in all rows: {0} before, {1} after.", "이 원인으로 실패한 실행이 전체 행에서 {0}회 → {1}회로 줄어듭니다.";
    ALSO = "Also", "그 밖에";
    COST = "Cost", "비용";
    REMAINS = "Remains", "남는 문제";
    PLACE = "Place", "위치";
    SEEN = "Seen", "관찰";
    ASSUMED = "Assumed", "가정";
    DRAWN = "Seed {0}: the app starts in {1}, a request takes {2}, and the nodes learn within {3}.",
        "시드 {0}: 기동 {1}, 요청 처리 {2}, 노드 반영 최대 {3}";
    CHANGE = "Change", "변경안";
    NAME = "Name", "이름";
    WATCH = "Watch", "재현";
    ROW_CHANGES = "{0}: from {1} to {2}.", "{0}: {1} → {2}회.";
    ROW_IMPROVES = "{0}: the failures are milder.", "{0}: 실패가 가벼워집니다.";
    ROW_WORSENS = "{0} gets worse: {1}.", "{0}{은} 더 나빠집니다: {1}.";
    NO_ROW_WORSE = "No row of `{0}` gets worse.", "`{0}`에서 더 나빠지는 행은 없습니다.";
    STILL = "{0}, in {1}.", "{0}({1}).";
    NOTHING_REMAINS = "`{0}` has no other finding in these runs.", "이 실행에서 `{0}`의 다른 발견 사항은 없습니다.";
    NO_CHANGE = "Orrery has no change to propose. The worst run shows what happens.", "제안할 변경안이 없습니다. 최악의 실행을 열어 과정을 확인하세요.";
    NOTHING_HELPS = "No small change that Orrery knows helped.", "Orrery가 아는 간단한 변경으로는 나아지지 않았습니다.";
    CANNOT_EDIT = "Orrery cannot edit this place of the file, so it has tested no change.",
        "파일의 이 부분은 자동으로 수정할 수 없어 변경안을 테스트하지 않았습니다.";
    HAS_STATE = "A second replica would not share its data. Use the replication that the app offers, or accept this finding.",
        "레플리카를 늘려도 데이터가 공유되지는 않습니다. 앱이 제공하는 복제 기능을 사용하거나 이 발견 사항을 감수하세요.";
}
