//! The sentences on proposals and advice.

use crate::Message;

/// The sentences of one proposal.
#[derive(Clone)]
pub struct ProposalText {
    pub summary: Message,
    pub cost: Message,
}

crate::proposals! {
    add_sleep(seconds: i64) =
        "Wait {seconds} s in a `preStop` hook before the app gets SIGTERM.",
        "앱이 SIGTERM을 받기 전에 `preStop` 훅에서 {seconds}초 기다립니다.",
        "Each pod takes up to {seconds} s longer to stop. The update that adds the hook can still drop requests, because the old pods do not have it.",
        "파드 종료가 최대 {seconds}초 더 걸립니다. 기존 파드에는 훅이 없으므로, 훅을 추가하는 그 업데이트에서는 여전히 요청이 유실될 수 있습니다.";
    longer_grace(seconds: i64) =
        "Raise the grace period to {seconds} s.",
        "종료 유예 기간을 {seconds}초로 늘립니다.",
        "A pod may take {seconds} s to stop.",
        "파드 종료에 최대 {seconds}초가 걸릴 수 있습니다.";
    add_probe(path: &str) =
        "Probe readiness with an HTTP request to `{path}`, if the app serves that path without a login.",
        "앱이 로그인 없이 응답하는 경로라면, `{path}` 경로에 HTTP 요청을 보내 준비 상태를 확인합니다.",
        "Your app must answer `{path}` with success only while it works; if it answers 404 or 401 there, no new pod becomes ready. Rollouts wait for each pod.",
        "앱은 정상일 때만 `{path}`에 성공으로 응답해야 합니다. 404나 401로 응답하면 새 파드가 준비 상태가 되지 않습니다. 롤아웃은 파드가 준비될 때마다 기다립니다.";
    add_tcp_probe() =
        "Probe readiness with a TCP connection to the Service's target port.",
        "서비스의 대상 포트에 TCP로 연결해 준비 상태를 확인합니다.",
        "A broken app that opens its port passes this probe; use the app's own health check if it has one. Rollouts wait for each pod.",
        "앱에 결함이 있어도 포트만 열려 있으면 통과하므로, 앱 자체의 헬스 체크가 있다면 그것을 사용하세요. 롤아웃은 파드마다 준비될 때까지 기다립니다.";
    add_startup_probe(seconds: i64) =
        "Give the app {seconds} s to start, with a startup probe.",
        "스타트업 프로브로 앱의 기동을 {seconds}초까지 기다립니다.",
        "An app that hangs at start is restarted only after {seconds} s.",
        "기동 중에 멈춘 앱은 {seconds}초가 지나야 재시작됩니다.";
    more_replicas(replicas: i64) =
        "Run {replicas} replicas.",
        "레플리카를 {replicas}개 실행합니다.",
        "The further pods need CPU and memory, and the app must work as several copies.",
        "늘어난 파드만큼 CPU와 메모리가 필요하고, 앱이 여러 개로 동시에 실행될 수 있어야 합니다.";
    spread() =
        "Spread the replicas over the zones.",
        "레플리카를 여러 영역에 분산합니다.",
        "Traffic between zones may cost money. The scheduler still places pods together if it has to.",
        "영역 간 트래픽에 비용이 들 수 있습니다. 다른 방법이 없으면 스케줄러는 여전히 파드를 한곳에 배치합니다.";
    spread_strictly() =
        "Require the replicas to spread over the zones.",
        "레플리카가 반드시 여러 영역에 분산되도록 합니다.",
        "A pod stays Pending if its zone has no room.",
        "배치할 영역에 여유가 없으면 파드가 Pending 상태로 남습니다.";
    unpin(field: &str) =
        "Remove `{field}`, which keeps the pods together, if they can run elsewhere.",
        "파드를 다른 곳에서 실행해도 된다면, 파드를 한곳에 묶어 두는 `{field}`{을} 제거합니다.",
        "The pods no longer run where that rule put them, so check why it is there.",
        "파드가 더는 그 규칙대로 배치되지 않습니다. 규칙을 넣은 이유를 먼저 확인하세요.";
    add_budget() =
        "Add a PodDisruptionBudget that lets one pod go at a time.",
        "파드를 한 번에 하나씩만 축출하는 PodDisruptionBudget을 추가합니다.",
        "A drain waits for each replacement to be ready.",
        "드레인은 대체 파드가 준비될 때마다 기다립니다.";
    change_budget() =
        "Let the budget allow one unavailable pod.",
        "PodDisruptionBudget이 파드 1개의 중단을 허용하게 합니다.",
        "A drain takes one pod away at a time, and waits for its replacement.",
        "드레인은 파드를 하나씩 축출하고 대체 파드를 기다립니다.";
    roll() =
        "Start each new pod before an old one stops, if two versions may run together.",
        "두 버전을 동시에 실행해도 된다면, 기존 파드를 종료하기 전에 새 파드를 먼저 시작합니다.",
        "Both versions run at the same time, and an update needs room for a further pod.",
        "두 버전이 동시에 실행되고, 업데이트할 때 파드를 더 띄울 여유가 필요합니다.";
    roll_in_place() =
        "Let an update stop one old pod before it starts a new one.",
        "업데이트할 때 기존 파드 1개를 먼저 종료한 뒤 새 파드를 시작합니다.",
        "One pod fewer serves during an update.",
        "업데이트하는 동안 요청을 처리하는 파드가 1개 줄어듭니다.";
    ready_only() =
        "Remove `publishNotReadyAddresses`.",
        "`publishNotReadyAddresses`를 제거합니다.",
        "Pods that find each other through this Service need a second one that keeps the field.",
        "이 서비스로 서로를 찾는 파드가 있다면, 이 필드를 유지한 서비스가 따로 필요합니다.";
    second_replica() =
        "First check that the app keeps no data or sessions in memory or in local files, and may run twice. Only then run 2 replicas.",
        "앱이 메모리나 로컬 파일에 데이터나 세션을 보관하지 않는지, 동시에 2개 실행해도 되는지 먼저 확인하세요. 그럴 때만 레플리카를 2개 실행합니다.",
        "If the app does keep data, each pod gets only a part of it and gives different answers. The runs cannot show that. The second pod also needs CPU and memory.",
        "앱이 데이터를 보관한다면 데이터가 두 파드로 나뉘어 응답이 서로 달라지며, 이 테스트로는 이를 알 수 없습니다. 두 번째 파드에도 CPU와 메모리가 필요합니다.";
    copy_probe() =
        "Probe readiness with the health check that the container already has.",
        "컨테이너에 이미 있는 헬스 체크로 준비 상태도 확인합니다.",
        "That check must pass only once the app can serve. Rollouts wait for each pod.",
        "그 헬스 체크는 앱이 요청을 처리할 수 있을 때만 성공해야 합니다. 롤아웃은 파드마다 준비될 때까지 기다립니다.";
    native_sleep(seconds: i64) =
        "Wait {seconds} s with the `sleep` action, which needs no program in the image.",
        "이미지에 프로그램이 없어도 되는 `sleep` 액션으로 {seconds}초 기다립니다.",
        "The action needs Kubernetes 1.30 or later. The update that adds it can still drop requests.",
        "이 액션은 쿠버네티스 1.30 이상에서 쓸 수 있습니다. 액션을 추가하는 그 업데이트에서는 여전히 요청이 유실될 수 있습니다.";
    sidecar_sleep(seconds: i64) =
        "Keep the sidecar running for {seconds} s with a `preStop` hook, so that it outlasts the app.",
        "사이드카가 앱보다 늦게 종료되도록 `preStop` 훅에서 {seconds}초 기다립니다.",
        "Each pod takes at least {seconds} s to stop. A native sidecar (an init container with `restartPolicy: Always`) needs no hook.",
        "파드 종료에 {seconds}초 이상 걸립니다. 네이티브 사이드카(`restartPolicy: Always`인 초기화 컨테이너)에는 훅이 필요 없습니다.";
    recreate(patch: &str) =
        "Use the strategy `Recreate`, so that the old pod frees its disk before the new one starts.",
        "새 파드가 시작되기 전에 기존 파드가 디스크를 해제하도록 `Recreate` 전략을 사용합니다.",
        "The app is down during each update, and after a broken release until you roll back. Server-side apply, as in Flux, refuses this edit until you run `kubectl patch deployment NAME -p '{patch}'` once.",
        "업데이트할 때마다 앱이 중단되고, 결함 있는 릴리스 뒤에는 롤백할 때까지 중단됩니다. Flux처럼 서버 사이드 적용을 쓴다면 먼저 `kubectl patch deployment NAME -p '{patch}'`{을} 한 번 실행해야 이 변경이 거부되지 않습니다.";
    stop_only_pod() =
        "Let an update stop the only pod before it starts the new one, if a short outage is acceptable.",
        "잠깐의 중단을 감수할 수 있다면, 업데이트할 때 유일한 파드를 먼저 종료한 뒤 새 파드를 시작합니다.",
        "The app is down during each update. To avoid that, make room for a further pod instead.",
        "업데이트할 때마다 앱이 중단됩니다. 중단을 피하려면 파드를 하나 더 띄울 여유를 확보하세요.";
    evict_only_pod() =
        "Let the budget allow the eviction of the only pod, if a short outage is acceptable.",
        "잠깐의 중단을 감수할 수 있다면, PodDisruptionBudget이 유일한 파드의 축출을 허용하게 합니다.",
        "The app is down during a drain, until its pod is ready on another node.",
        "드레인할 때 파드가 다른 노드에서 준비될 때까지 앱이 중단됩니다.";
    spread_each_revision() =
        "Spread each revision by itself, with `matchLabelKeys`.",
        "`matchLabelKeys`로 리비전마다 따로 분산합니다.",
        "Old and new pods can share a zone during a rollout.",
        "롤아웃 중에는 기존 파드와 새 파드가 같은 영역에 있을 수 있습니다.";
    leave_replicas() =
        "Remove `replicas`, so that only the autoscaler sets it.",
        "오토스케일러만 레플리카 수를 정하도록 `replicas`를 제거합니다.",
        "The release that removes the field can scale to one pod once. With kubectl, first remove it with `kubectl apply edit-last-applied`.",
        "필드를 제거하는 그 릴리스에서 파드가 한 번 1개로 줄어들 수 있습니다. kubectl을 쓴다면 먼저 `kubectl apply edit-last-applied`로 필드를 제거하세요.";
    correct(field: &str, value: &str) =
        "Set `{field}` to `{value}`, if that is what you meant.",
        "의도한 값이 맞다면 `{field}` 값을 `{value}`{으로} 고칩니다.",
        "Orrery took the nearest match in the input. If you meant something that is defined elsewhere, add its manifest instead.",
        "입력에서 가장 비슷한 대상을 고른 것입니다. 다른 곳에 정의된 대상을 의도했다면 그 매니페스트를 함께 넣으세요.";
}

// Where a proposal goes, if Helm or kustomize renders the manifest.
crate::texts! {
    set_values(values: &str) = "In the chart's values, set `{values}`.", "차트의 값을 다음과 같이 지정하세요: `{values}`.";
    IN_BASE = "The edit is in the base, so every overlay gets it.", "베이스를 수정하므로 모든 오버레이에 적용됩니다.";
    ALSO_IN_FLAGS = "Change your `--set` too, which overrides the file.", "`--set`이 파일보다 우선하므로 `--set`도 함께 고치세요.";
    OWN_LABELS = "Names and labels are those of the tested release, so adapt them to yours.",
        "이름과 레이블은 테스트한 릴리스 기준이므로 실제 릴리스에 맞게 고치세요.";
    edit_template(file: &str) = "Orrery found no value of the chart that makes just this change. Edit `{file}` so that its output changes as shown.",
        "이 변경만 적용하는 차트 값을 찾지 못했습니다. 출력이 아래와 같이 바뀌도록 `{file}` 파일을 고치세요.";
    add_patch(file: &str) = "Add this patch to `{file}`.", "`{file}` 파일에 이 패치를 추가하세요.";
    edit_count(file: &str) = "Change the count in `{file}`, which overrides any patch.",
        "패치보다 우선하는 `{file}`의 `count`를 고치세요.";
    add_resource(file: &str, index: &str) = "Save it as `{file}`, and list it under `resources` in `{index}`.",
        "`{file}` 파일로 저장하고 `{index}`의 `resources`에 추가하세요.";
}

// The effect of a proposal on a fault that needs no disruption.
crate::texts! {
    GONE_AT_REST = "The check before any disruption no longer finds this fault.", "장애 주입 전 검사에서 이 문제가 더는 나오지 않습니다.";
    still_at_rest(title: &str) = "{title} (before any disruption).", "{title}(장애 주입 전).";
}

// What a finding says in place of a proposal.
crate::texts! {
    NO_CHANGE = "Orrery has no change to propose. The worst run shows what happens.", "제안할 변경안이 없습니다. 최악의 실행을 열어 과정을 확인하세요.";
    NOTHING_HELPS = "No small change that Orrery knows helped.", "Orrery가 시도한 간단한 변경으로는 나아지지 않았습니다.";
    CANNOT_EDIT = "Orrery cannot edit this place of the file, so it has tested no change.",
        "파일의 이 부분은 자동으로 수정할 수 없어 변경안을 테스트하지 않았습니다.";
    CORRECT_SELECTOR = "Correct the selector or the pods' labels. If the pods are defined elsewhere, add their manifest. If a program creates or labels them, accept this finding or leave the Service out.",
        "셀렉터나 파드 레이블을 고치세요. 파드가 다른 곳에 정의되어 있다면 그 매니페스트도 함께 넣으세요. 프로그램이 파드를 만들거나 레이블을 붙이는 경우라면 이 발견 사항을 허용하거나 서비스를 빼고 테스트하세요.";
    CHOOSE_PROBE = "The manifest does not show that the port speaks plain HTTP, so Orrery proposes no HTTP probe. Probe the app's own health check, or set `appProtocol: http` on the Service's port if that is true.",
        "매니페스트만으로는 이 포트가 평문 HTTP를 쓰는지 알 수 없어 HTTP 프로브를 제안하지 않습니다. 앱 자체의 헬스 체크를 프로브로 사용하거나, HTTP가 맞다면 서비스 포트에 `appProtocol: http`를 지정하세요.";
    OWN_DISK = "A second replica would not share its data. Use the replication that the app offers, or accept the outage.",
        "레플리카를 늘려도 데이터가 공유되지는 않습니다. 앱이 제공하는 복제 기능을 사용하거나 중단을 감수하세요.";
    RUNS_ONCE = "The manifest is written for one pod at a time. If the app must run once, accept the outage. Only if two copies may run together, use rolling updates and a second replica.",
        "파드를 한 번에 하나만 실행하도록 작성된 매니페스트입니다. 하나만 실행해야 하는 앱이라면 중단을 감수하세요. 동시에 2개 실행해도 될 때만 롤링 업데이트와 두 번째 레플리카를 사용하세요.";
    MAY_KEEP_DATA = "The app seems to keep data in its pod, and a second replica would not share its data. Add one only if the data is in a shared database or the app replicates it.",
        "앱이 파드 안에 데이터를 보관하는 것으로 보이며, 이 데이터는 레플리카 간에 공유되지 않습니다. 데이터가 공유 데이터베이스에 있거나 앱이 직접 복제할 때만 레플리카를 늘리세요.";
    MAY_RUN_ONCE = "The manifest does not show whether two copies would do the same work twice. Add a replica only if the app elects a leader or shares out its work.",
        "2개를 실행하면 같은 작업이 중복되는지 매니페스트만으로는 알 수 없습니다. 앱이 리더를 선출하거나 작업을 나눠 처리할 때만 레플리카를 늘리세요.";
    CHART_RUNS_ONCE = "Orrery found no value with which the chart renders a second pod of just this workload. The app may have to run once, so read the chart's documentation before you add one.",
        "이 워크로드에만 두 번째 파드를 렌더링하는 차트 값을 찾지 못했습니다. 하나만 실행해야 하는 앱일 수 있으니, 늘리기 전에 차트 문서를 확인하세요.";
    CHOOSE_PATH = "Probe readiness on a path that the app answers with success only while it works.",
        "앱이 정상일 때만 성공으로 응답하는 경로에 readiness 프로브를 설정하세요.";
    LOAD_IS_ASSUMED = "This depends on the assumed load, so check `--rate` and `--request-cpu` against your app.",
        "가정한 부하에 따른 결과이므로 `--rate`와 `--request-cpu`가 실제 앱과 맞는지 확인하세요.";
    RECREATE_FIRST = "An update starts the new pod while the old one still uses their volume. Unless the app allows that, use the strategy `Recreate` first: a readiness probe or a `preStop` sleep makes the overlap longer.",
        "업데이트할 때 기존 파드가 볼륨을 쓰는 동안 새 파드가 시작됩니다. 앱이 이를 지원하지 않는다면 먼저 `Recreate` 전략으로 바꾸세요. readiness 프로브나 `preStop` sleep을 추가하면 두 파드가 겹치는 시간이 길어집니다.";
    MORE_CPU = "Give the container more CPU, or add replicas if the app works as several copies.",
        "컨테이너에 CPU를 더 주거나, 앱을 여러 개 실행해도 된다면 레플리카를 늘리세요.";
    ONE_AT_A_TIME = "If two versions may run together and use the same data, let an update replace one pod at a time. Otherwise accept the outage.",
        "두 버전을 동시에 실행하고 같은 데이터를 써도 된다면 파드를 하나씩 교체하게 하세요. 그렇지 않다면 중단을 감수하세요.";
    OWN_PROBE = "Orrery does not replace a health check that you wrote. Make it pass only while the app answers on the Service's target port.",
        "직접 작성한 헬스 체크는 바꾸지 않습니다. 앱이 서비스의 대상 포트에서 정상 응답할 때만 성공하도록 고치세요.";
    OWN_HOOK = "Make sure that the `preStop` hook can run in this image, and that the app serves until no request arrives. The grace period must cover that time.",
        "`preStop` 훅이 이 이미지에서 실행되는지, 요청이 더 오지 않을 때까지 앱이 응답하는지 확인하세요. 종료 유예 기간은 그 시간보다 길어야 합니다.";
    KEPT_CONNECTIONS = "A sleep does not end open connections. At SIGTERM, the app must finish its requests and close its connections, within the grace period.",
        "sleep으로는 열려 있는 연결이 끝나지 않습니다. 앱이 SIGTERM을 받으면 유예 기간 안에 처리 중인 요청을 끝내고 연결을 닫아야 합니다.";
    PINNED_DATA = "The pods may be pinned because their data is there. Move or replicate the data before you let them run elsewhere.",
        "데이터가 있는 곳에 파드를 고정한 것일 수 있습니다. 다른 곳에서 실행하기 전에 데이터를 옮기거나 복제하세요.";
    NATIVE_SIDECAR = "Move the sidecar to `initContainers` with `restartPolicy: Always`. The kubelet then stops it after the app.",
        "사이드카를 `initContainers`로 옮기고 `restartPolicy: Always`를 지정하세요. 그러면 kubelet이 앱을 먼저 종료한 뒤 사이드카를 종료합니다.";
    UPDATE_IN_PLACE = "Remove the annotation that makes the tool replace the object, unless you need it. Helm does not own an object that was a hook, so that change needs a migration.",
        "꼭 필요하지 않다면 도구가 오브젝트를 교체하게 만드는 어노테이션을 제거하세요. 훅이었던 오브젝트는 Helm이 소유하지 않으므로 별도의 이전 작업이 필요합니다.";
    KEEP_REPLICAS = "Leave `replicas` out of a workload that has an autoscaler, and let the tool apply it instead of replacing it.",
        "오토스케일러가 있는 워크로드에서는 `replicas`를 빼고, 도구가 교체(replace) 대신 적용(apply)하게 하세요.";
    RELABEL_JOB = "Give the Job's pods labels that the Service does not select. Check first whether a NetworkPolicy relies on their present labels.",
        "잡의 파드에는 서비스가 선택하지 않는 레이블을 붙이세요. 지금 레이블에 의존하는 NetworkPolicy가 있는지 먼저 확인하세요.";
    THREE_MEMBERS = "Run at least three members, so that a majority is left without one. Add them by the app's own procedure: `replicas` alone may not change its list of members.",
        "멤버 하나가 빠져도 과반수가 남도록 3개 이상 실행하세요. `replicas`만으로는 멤버 목록이 바뀌지 않을 수 있으니 앱이 정한 절차대로 추가하세요.";
    CORRECT_PORT = "Check that the Service's `targetPort` is a port on which the container listens, and that the app can reach what it calls.",
        "서비스의 `targetPort`가 컨테이너가 여는 포트인지, 앱이 호출 대상에 연결할 수 있는지 확인하세요.";
    CORRECT_BACKEND = "Make the rule name a Service and a port that exist. If the Service is defined elsewhere, add its manifest.",
        "규칙이 실제로 있는 서비스와 포트를 가리키게 고치세요. 서비스가 다른 곳에 정의되어 있다면 그 매니페스트도 함께 넣으세요.";
    CORRECT_REFERENCE = "Make the reference and the object agree in name, namespace and key. If you meant an object that is defined elsewhere, add its manifest.",
        "참조와 오브젝트의 이름, 네임스페이스, 키를 일치시키세요. 다른 곳에 정의된 오브젝트를 의도했다면 그 매니페스트도 함께 넣으세요.";
    CORRECT_ADDRESS = "Make the address agree with the Service's name, namespace and port. If you meant a Service that is defined elsewhere, add its manifest.",
        "주소를 서비스의 이름, 네임스페이스, 포트에 맞게 고치세요. 다른 곳에 정의된 서비스를 의도했다면 그 매니페스트도 함께 넣으세요.";
    NARROW_SELECTOR = "Add a label to the Service's selector that only the serving pods have. If they lack one, roll that label out first.",
        "요청을 처리하는 파드에만 있는 레이블을 서비스 셀렉터에 추가하세요. 그런 레이블이 없다면 파드에 먼저 붙여 배포하세요.";
    ALLOW_TRAFFIC = "If this traffic is meant to pass, allow it in a NetworkPolicy. A rule names the pod's port, not the Service's, and a caller needs DNS too.",
        "허용해야 하는 트래픽이라면 NetworkPolicy에 규칙을 추가하세요. 규칙에는 서비스가 아닌 파드의 포트를 적어야 하고, 호출하는 쪽에는 DNS도 허용해야 합니다.";
    ENABLE_AUTOSCALER = "An autoscaler must name its workload exactly, and be its only one. For a utilization target, every measured container needs a request of that resource: choose it from the real usage.",
        "오토스케일러는 워크로드를 정확히 가리켜야 하고 워크로드마다 하나여야 합니다. 사용률이 목표라면 측정하는 모든 컨테이너에 해당 리소스의 요청량이 필요하니, 실제 사용량을 보고 정하세요.";
}
