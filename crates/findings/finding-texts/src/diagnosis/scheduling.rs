//! The sentences about unscheduled pods and unbound claims.

crate::texts! {
    REMOVE_GATES = "Remove the gates", "게이트 제거";
    NO_OTHER_NODE = "No other node accepts the pod.", "이 파드를 받을 수 있는 다른 노드가 없습니다.";
    NOT_ELIGIBLE = ", so it accepts no pod.", ". 이 노드에는 파드를 배치할 수 없습니다.";
    SCALING_UP = "The cluster autoscaler is adding a node.", "클러스터 오토스케일러가 노드를 추가하고 있습니다.";
}

crate::faults! {
    gated(gate: &str): NotReady,
        "Scheduling gate `{gate}` holds the pod back",
        "스케줄링 게이트 `{gate}` 때문에 파드가 대기 중입니다",
        "The scheduler ignores the pod until `schedulingGates` is empty.",
        "`schedulingGates`를 비워야 스케줄러가 파드를 처리합니다.";
    unknown_scheduler(scheduler: &str): Failed,
        "No scheduler is named `{scheduler}`",
        "`{scheduler}` 스케줄러가 없습니다",
        "Remove `schedulerName` to use the default scheduler. Additional schedulers are not simulated.",
        "`schedulerName`을 지워 기본 스케줄러를 쓰세요. 추가 스케줄러는 시뮬레이션하지 않습니다.";
    preempting(node: &str): Waiting,
        "The pod is waiting for preempted pods to leave `{node}`",
        "`{node}`에서 선점된 파드가 종료되기를 기다리고 있습니다",
        "The scheduler binds it once they have stopped.",
        "종료가 끝나면 스케줄러가 배치합니다.";
    lacking(amount: &str, resource: &str, node: &str, free: &str): Failed,
        "The pod requests {amount} {resource}, but `{node}` has only {free} free",
        "파드의 {resource} 요청량은 {amount}인데 `{node}`의 여유는 {free}뿐입니다",
        "No eligible node has more. Lower `resources.requests`, run fewer pods, or use a cluster with more capacity.",
        "배치 가능한 노드 중에는 여유가 더 많은 곳이 없습니다. `resources.requests`나 파드 수를 줄이거나 더 큰 클러스터를 쓰세요.";
    insufficient(resources: &str): Failed,
        "No eligible node has enough free {resources}",
        "배치 가능한 노드 중에 {resources} 여유가 충분한 곳이 없습니다",
        "Lower `resources.requests`, run fewer pods, or use a cluster with more capacity.",
        "`resources.requests`나 파드 수를 줄이거나 더 큰 클러스터를 쓰세요.";
    too_many_pods(): Failed,
        "The eligible nodes already run their maximum number of pods",
        "배치 가능한 노드의 파드 수가 최대치에 도달했습니다",
        "Run fewer pods, or use a cluster with more nodes.",
        "파드 수를 줄이거나 노드가 더 많은 클러스터를 쓰세요.";
    host_port(): Failed,
        "The pod’s host port is taken on every eligible node",
        "배치 가능한 모든 노드에서 파드의 호스트 포트가 사용 중입니다",
        "Remove `hostPort` and use a Service, or run at most one such pod per node.",
        "`hostPort` 대신 서비스를 쓰거나 노드마다 파드를 하나만 실행하세요.";
    pod_affinity(): Failed,
        "No node runs the pods that `podAffinity` requires",
        "`podAffinity`가 요구하는 파드가 있는 노드가 없습니다",
        "Start those pods, correct the `labelSelector`, or make the rule `preferred`.",
        "해당 파드를 먼저 실행하거나, `labelSelector`를 고치거나, 규칙을 `preferred`로 바꾸세요.";
    pod_anti_affinity(): Failed,
        "`podAntiAffinity` excludes every eligible node",
        "`podAntiAffinity` 때문에 배치할 수 있는 노드가 없습니다",
        "Run fewer replicas, add nodes, or make the rule `preferred`.",
        "레플리카 수를 줄이거나, 노드를 늘리거나, 규칙을 `preferred`로 바꾸세요.";
    spread(): Failed,
        "Every eligible node would exceed `maxSkew`",
        "어느 노드에 배치해도 `maxSkew`를 넘습니다",
        "Set `whenUnsatisfiable: ScheduleAnyway`, or `nodeTaintsPolicy: Honor` so that tainted nodes do not count.",
        "`whenUnsatisfiable: ScheduleAnyway`로 바꾸거나, 테인트가 있는 노드를 세지 않도록 `nodeTaintsPolicy: Honor`를 지정하세요.";
    spread_label(label: &str): Failed,
        "The nodes lack the label `{label}` of `topologySpreadConstraints`",
        "노드에 `topologySpreadConstraints`가 요구하는 `{label}` 레이블이 없습니다",
        "Run `kubectl label node NAME {label}=VALUE` for each node, or set `whenUnsatisfiable: ScheduleAnyway`.",
        "노드마다 `kubectl label node NAME {label}=VALUE`를 실행하거나 `whenUnsatisfiable: ScheduleAnyway`로 바꾸세요.";
    node_selector(labels: &str): Failed,
        "No node has the labels `{labels}`",
        "`{labels}` 레이블이 있는 노드가 없습니다",
        "Label a node with `kubectl label node`, or correct `nodeSelector`.",
        "`kubectl label node`로 노드에 레이블을 붙이거나 `nodeSelector`를 고치세요.";
    node_affinity(): Failed,
        "No node matches the pod’s `nodeAffinity`",
        "파드의 `nodeAffinity`에 맞는 노드가 없습니다",
        "Compare it with `kubectl get nodes --show-labels`, then label a node or relax the rule.",
        "`kubectl get nodes --show-labels`와 비교해 노드에 레이블을 붙이거나 규칙을 완화하세요.";
    taint(taint: &str, node: &str): Failed,
        "The pod does not tolerate taint `{taint}` of `{node}`",
        "`{node}`의 `{taint}` 테인트를 허용하는 톨러레이션이 파드에 없습니다",
        "Add a toleration, or remove the taint with `kubectl taint node {node} {taint}-`.",
        "톨러레이션을 추가하거나 `kubectl taint node {node} {taint}-` 명령으로 테인트를 지우세요.";
    no_nodes(): Failed,
        "The cluster has no nodes",
        "클러스터에 노드가 없습니다",
        "Add one with `kubeadm join`.",
        "`kubeadm join`으로 노드를 추가하세요.";
    unschedulable(): Failed,
        "No node fits the pod",
        "파드를 배치할 수 있는 노드가 없습니다",
        "Remove one of the obstacles that the scheduler lists.",
        "스케줄러가 알려 준 원인 중 하나를 해결하세요.";
    volume_zone(): Failed,
        "No eligible node can reach the pod’s volume",
        "배치 가능한 노드에서는 파드의 볼륨에 접근할 수 없습니다",
        "", "";
    volume_elsewhere(): Failed,
        "No eligible node has a free volume for the pod’s claim",
        "배치 가능한 노드에는 PVC가 쓸 수 있는 볼륨이 없습니다",
        "Create a PersistentVolume whose `nodeAffinity` selects such a node.",
        "`nodeAffinity`가 배치 가능한 노드를 가리키는 퍼시스턴트볼륨을 만드세요.";
    volume_count(): Failed,
        "The nodes cannot attach any more volumes",
        "노드에 볼륨을 더 연결할 수 없습니다",
        "Use fewer volumes, or add a node.",
        "볼륨 수를 줄이거나 노드를 추가하세요.";
    volume_exclusive(): Failed,
        "The pod’s ReadWriteOncePod claim is in use by another pod",
        "다른 파드가 ReadWriteOncePod PVC를 사용 중입니다",
        "Delete the other pod, or give each pod a claim of its own.",
        "그 파드를 삭제하거나 파드마다 PVC를 따로 만드세요.";
    claim_missing(claim: &str, namespace: &str): Failed,
        "PersistentVolumeClaim `{claim}` does not exist",
        "PVC `{claim}`{이} 없습니다",
        "Create it in namespace `{namespace}`, or correct `claimName`.",
        "`{namespace}` 네임스페이스에 만들거나 `claimName`을 고치세요.";
    claim_binding(): Waiting,
        "The claim is waiting for its volume",
        "PVC가 볼륨을 기다리고 있습니다",
        "Provisioning and binding take a few seconds. With `WaitForFirstConsumer`, they begin once the scheduler finds a node for the pod.",
        "프로비저닝과 바인딩에는 몇 초가 걸립니다. `WaitForFirstConsumer`라면 파드를 배치할 노드가 정해진 뒤에 시작됩니다.";
    no_consumer(claim: &str): Waiting,
        "Claim `{claim}` is waiting for its first pod",
        "PVC `{claim}`{이} 첫 파드를 기다리고 있습니다",
        "Its StorageClass uses `WaitForFirstConsumer`. Create a pod that mounts the claim.",
        "스토리지클래스의 바인딩 모드가 `WaitForFirstConsumer`입니다. 이 PVC를 마운트하는 파드를 만드세요.";
    no_class(claim: &str): Failed,
        "Claim `{claim}` has no StorageClass, and no volume fits it",
        "PVC `{claim}`에 스토리지클래스가 없고 맞는 볼륨도 없습니다",
        "", "";
    class_missing(class: &str): Failed,
        "StorageClass `{class}` does not exist",
        "StorageClass `{class}`{이} 없습니다",
        "", "";
    no_volume(claim: &str, class: &str): Failed,
        "No free PersistentVolume fits claim `{claim}`",
        "PVC `{claim}`에 맞는 퍼시스턴트볼륨이 없습니다",
        "StorageClass `{class}` provisions nothing. Create a volume of this class with the claim’s size and access modes.",
        "스토리지클래스 `{class}`{은} 볼륨을 만들지 않습니다. 용량과 접근 모드가 맞는 이 클래스의 볼륨을 직접 만드세요.";
    named_volume(claim: &str, volume: &str): Failed,
        "Claim `{claim}` cannot bind to volume `{volume}`",
        "PVC `{claim}`{을} 볼륨 `{volume}`에 바인딩할 수 없습니다",
        "The volume must exist, be free, and have the claim’s class, size and access modes.",
        "볼륨이 존재하고 다른 PVC에 바인딩되지 않은 상태여야 하며, 클래스, 용량, 접근 모드가 PVC와 맞아야 합니다.";
    provisioning(claim: &str, provisioner: &str): Failed,
        "Provisioner `{provisioner}` fails to create a volume for `{claim}`",
        "프로비저너 `{provisioner}`{이} `{claim}`의 볼륨을 만들지 못합니다",
        "", "";
    no_driver(claim: &str, provisioner: &str): Failed,
        "Provisioner `{provisioner}` has not created a volume for `{claim}`",
        "프로비저너 `{provisioner}`{이} `{claim}`의 볼륨을 만들지 않았습니다",
        "", "";
    volume_lost(claim: &str, volume: &str): Failed,
        "Volume `{volume}` of claim `{claim}` is gone",
        "PVC `{claim}`의 볼륨 `{volume}`{이} 사라졌습니다",
        "Create the PersistentVolume again, or delete the claim and create a new one.",
        "퍼시스턴트볼륨을 다시 만들거나, PVC를 삭제하고 새로 만드세요.";
    claim_in_use(claim: &str, pod: &str): NotReady,
        "Claim `{claim}` cannot be deleted while pod `{pod}` uses it",
        "파드 `{pod}`{이} 사용 중이라 PVC `{claim}`{이} 삭제되지 않습니다",
        "Delete the pod, or scale its workload to zero.",
        "파드를 삭제하거나 워크로드의 레플리카를 0으로 줄이세요.";
}
