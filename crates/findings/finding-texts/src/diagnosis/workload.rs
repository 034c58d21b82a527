//! The sentences about workloads and refused objects.

crate::texts! {
    ready_pods(ready: i64, desired: i64) =
        "Ready pods: {ready} of {desired}.",
        "준비된 파드는 {desired}개 중 {ready}개입니다.";
    ROLLOUT_STUCK = "The rollout is waiting for its new pods; the old ones keep serving.",
        "롤아웃이 새 파드를 기다리고 있습니다. 그동안은 이전 파드가 요청을 처리합니다.";
    job_gave_up(reason: &str) =
        "The Job has failed ({reason}). After the fix, delete it and create it again.",
        "잡이 실패했습니다({reason}). 원인을 고친 뒤 잡을 삭제하고 다시 만드세요.";
    latest_job(job: &str) =
        "This affects the latest Job, `{job}`.",
        "가장 최근 잡(`{job}`)에서 생긴 문제입니다.";
    RETRY = "Retry now", "지금 재시도";
    RESUME = "Resume", "재개";
    ROLL_BACK = "Roll back", "롤백";
}

crate::faults! {
    namespace_missing(namespace: &str): Failed,
        "Namespace `{namespace}` does not exist, so its objects were refused",
        "네임스페이스 `{namespace}`{이} 없어 오브젝트 생성이 거부되었습니다",
        "The button creates what is missing and repeats the command.",
        "버튼을 누르면 없는 오브젝트를 만들고 명령을 다시 실행합니다.";
    pod_refused(account: &str): Failed,
        "ServiceAccount `{account}` does not exist, so the pod was refused",
        "ServiceAccount `{account}`{이} 없어 파드 생성이 거부되었습니다",
        "The button creates what is missing and repeats the command.",
        "버튼을 누르면 없는 오브젝트를 만들고 명령을 다시 실행합니다.";
    account_exists(account: &str): Waiting,
        "ServiceAccount `{account}` exists now; the controller will retry",
        "ServiceAccount `{account}`{이} 생겼으므로 컨트롤러가 재시도합니다",
        "The controller doubles its delay after each failure, so this can take minutes.",
        "컨트롤러는 실패할 때마다 재시도 간격을 두 배로 늘리므로 몇 분이 걸릴 수 있습니다.";
    quota_exceeded(quota: &str, namespace: &str): Failed,
        "More pods would exceed ResourceQuota `{quota}`",
        "파드를 더 만들면 리소스쿼터 `{quota}`{을} 초과합니다",
        "Lower the replicas or their resources, or raise the quota: `kubectl edit quota {quota} -n {namespace}`.",
        "레플리카 수나 리소스를 줄이거나 쿼터를 늘리세요: `kubectl edit quota {quota} -n {namespace}`";
    quota_needs_requests(quota: &str): Failed,
        "ResourceQuota `{quota}` requires requests or limits that the pods lack",
        "리소스쿼터 `{quota}`{이} 요구하는 requests나 limits가 파드에 없습니다",
        "Set the listed `resources` on every container, or create a LimitRange with defaults.",
        "메시지에 나온 `resources`를 모든 컨테이너에 지정하거나, 기본값이 있는 LimitRange를 만드세요.";
    limit_range(namespace: &str): Failed,
        "The pods’ resources violate a LimitRange of namespace `{namespace}`",
        "파드의 리소스가 `{namespace}` 네임스페이스의 LimitRange를 벗어납니다",
        "Bring `resources` within the range that `kubectl describe limits -n {namespace}` shows.",
        "`resources`를 `kubectl describe limits -n {namespace}`에 나오는 범위에 맞추세요.";
    pod_security(level: &str, namespace: &str): Failed,
        "The pods violate Pod Security level `{level}`",
        "파드가 파드 시큐리티 `{level}` 수준을 위반합니다",
        "Make the listed changes, or relax the label `pod-security.kubernetes.io/enforce` of namespace `{namespace}`.",
        "메시지에 나온 항목을 고치거나 `{namespace}` 네임스페이스의 `pod-security.kubernetes.io/enforce` 레이블을 완화하세요.";
    priority_class(class: &str): Failed,
        "PriorityClass `{class}` does not exist",
        "PriorityClass `{class}`{이} 없습니다",
        "Run `kubectl create priorityclass {class} --value=1000`, or remove `priorityClassName`.",
        "`kubectl create priorityclass {class} --value=1000` 명령을 실행하거나 `priorityClassName`을 지우세요.";
    runtime_class(class: &str): Failed,
        "RuntimeClass `{class}` does not exist",
        "RuntimeClass `{class}`{이} 없습니다",
        "Create it, or remove `runtimeClassName`.",
        "RuntimeClass를 만들거나 `runtimeClassName`을 지우세요.";
    webhook_down(webhook: &str): Failed,
        "Admission webhook `{webhook}` does not respond",
        "어드미션 웹훅 `{webhook}`{이} 응답하지 않습니다",
        "Start its server, set its `failurePolicy` to Ignore, or delete its configuration.",
        "웹훅 서버를 실행하거나, `failurePolicy`를 Ignore로 바꾸거나, 웹훅 설정을 삭제하세요.";
    policy(name: &str): Failed,
        "Admission policy `{name}` denies the pods",
        "어드미션 정책 `{name}`{이} 파드를 거부합니다",
        "Change the pod template as the message says, or change the policy.",
        "메시지에 맞게 파드 템플릿을 고치거나 정책을 바꾸세요.";
    refused(): Failed,
        "The API server rejects the controller’s create requests",
        "API 서버가 컨트롤러의 생성 요청을 거부합니다",
        "Correct what the message names in the template.",
        "메시지가 가리키는 템플릿 설정을 고치세요.";
    paused(workload: &str): NotReady,
        "The rollout of `{workload}` is paused",
        "`{workload}`의 롤아웃이 일시 중지되었습니다",
        "Changes to the template take effect only after you resume it.",
        "롤아웃을 재개해야 템플릿의 변경이 반영됩니다.";
    no_progress(): Failed,
        "The rollout has exceeded its progress deadline",
        "롤아웃이 제한 시간 안에 진행되지 않았습니다",
        "The new pods take too long to become available. Shorten their probe delays, raise `progressDeadlineSeconds`, or roll back.",
        "새 파드가 준비되기까지 너무 오래 걸립니다. 프로브의 대기 시간을 줄이거나, `progressDeadlineSeconds`를 늘리거나, 롤백하세요.";
    no_eligible_node(): NotReady,
        "No node is eligible for the DaemonSet",
        "데몬셋을 실행할 수 있는 노드가 없습니다",
        "Check its `nodeSelector`, `nodeAffinity` and `tolerations` against the nodes.",
        "`nodeSelector`, `nodeAffinity`, `tolerations`가 노드와 맞는지 확인하세요.";
    suspended(workload: &str): NotReady,
        "`{workload}` is suspended",
        "`{workload}`{이} 일시 중지(suspend) 상태입니다",
        "Nothing runs until `suspend` is false.",
        "`suspend`를 false로 바꿔야 실행됩니다.";
    job_deadline(job: &str): Failed,
        "Job `{job}` ran longer than its `activeDeadlineSeconds`",
        "잡 `{job}`{이} `activeDeadlineSeconds`보다 오래 실행되었습니다",
        "Raise the deadline, then delete the Job and create it again.",
        "기한을 늘린 뒤 잡을 삭제하고 다시 만드세요.";
    job_failed(job: &str, reason: &str): Failed,
        "Job `{job}` has failed: {reason}",
        "잡 `{job}`{이} 실패했습니다: {reason}",
        "Its pods are gone. Create it again with `restartPolicy: Never`, which keeps failed pods and their logs.",
        "파드가 남아 있지 않습니다. `restartPolicy: Never`로 다시 만들면 실패한 파드와 로그가 남습니다.";
}
