//! The sentences about nodes and the control plane.

crate::texts! {
    until_not_ready(node: &str, time_left: &str) =
        "`{node}` is silent. NotReady in about {time_left}.",
        "`{node}` 응답 없음. NotReady까지 약 {time_left}";
    until_eviction(node: &str, time_left: &str) =
        "`{node}` is NotReady. Eviction starts in {time_left}.",
        "`{node}` NotReady. 파드 축출까지 {time_left}";
    awaits_taint(node: &str) =
        "`{node}` is NotReady, and not yet tainted for eviction.",
        "`{node}` NotReady. 축출 테인트는 아직 없습니다.";
    evicted_from(node: &str) =
        "Pods were evicted from `{node}`, and stay Terminating until it returns.",
        "`{node}`에서 축출된 파드는 노드가 돌아올 때까지 Terminating으로 남습니다.";
    replaced_from(node: &str) =
        "Replacements are ready. Those evicted from `{node}` stay Terminating until it returns.",
        "대체 파드가 준비되었습니다. `{node}`에서 축출된 파드는 노드가 돌아올 때까지 Terminating으로 남습니다.";
    DRAIN_BLOCKED = "The drain waits: a PodDisruptionBudget allows no eviction now.",
        "PodDisruptionBudget이 지금은 축출을 허용하지 않아 drain이 대기 중입니다.";
    start_node(node: &str) = "Start {node}", "{node} 시작";
    START_KUBELET = "Start the kubelet", "kubelet 시작";
    HEAL = "Repair everything", "모두 복구";
    uncordon(node: &str) = "Uncordon {node}", "{node} uncordon";
}

crate::faults! {
    powered_off(node: &str): Unknown,
        "Node `{node}` is powered off",
        "노드 `{node}`의 전원이 꺼져 있습니다",
        "Start the node.",
        "노드를 다시 시작하세요.";
    cut_off(node: &str): Unknown,
        "Node `{node}` is cut off from the control plane",
        "노드 `{node}`{과} 컨트롤 플레인의 연결이 끊어졌습니다",
        "Restore its links. In the meantime, its containers keep running.",
        "끊어진 링크를 다시 연결하세요. 그동안에도 컨테이너는 계속 실행됩니다.";
    kubelet_stopped(node: &str): Unknown,
        "The kubelet on `{node}` is stopped",
        "`{node}`의 kubelet이 중지되었습니다",
        "Start the kubelet.",
        "kubelet을 다시 시작하세요.";
    no_heartbeat(node: &str): Unknown,
        "Node `{node}` has stopped sending heartbeats",
        "노드 `{node}`의 하트비트가 끊겼습니다",
        "Check its links, and `journalctl -u kubelet` after `ssh {node}`. It also needs a working API server and etcd. After a repair, back-offs can take minutes.",
        "링크를 확인하고, `ssh {node}`{으로} 접속해 `journalctl -u kubelet`을 살펴보세요. 연결된 API 서버와 etcd도 정상이어야 합니다. 복구한 뒤에도 백오프 때문에 몇 분 걸릴 수 있습니다.";
    no_machine(node: &str): Unknown,
        "No machine is named `{node}`",
        "이름이 `{node}`인 머신이 없습니다",
        "Use a name from `kubectl get nodes`, or remove `nodeName`.",
        "`kubectl get nodes`에 나오는 이름을 쓰거나 `nodeName`을 지우세요.";
    no_cni(node: &str): Failed,
        "Node `{node}` has no pod network (CNI)",
        "노드 `{node}`에 파드 네트워크(CNI)가 없습니다",
        "Install a network plugin, such as flannel from Examples.",
        "예제 목록의 flannel 같은 네트워크 플러그인을 설치하세요.";
    not_ready(node: &str): Failed,
        "The kubelet on `{node}` reports NotReady",
        "`{node}`의 kubelet이 NotReady를 보고합니다",
        "After `ssh {node}`, check the container runtime and `journalctl -u kubelet`.",
        "`ssh {node}`{으로} 접속해 컨테이너 런타임과 `journalctl -u kubelet`을 확인하세요.";
    machine(problem: &str, node: &str): Failed,
        "{problem}",
        "{problem}",
        "Log in with `ssh {node}` and fix what the message names.",
        "`ssh {node}`{으로} 접속해 메시지가 가리키는 문제를 고치세요.";
    unit_stopped(problem: &str, node: &str, unit: &str): Failed,
        "{problem}",
        "{problem}",
        "Run `ssh {node} systemctl start {unit}`.",
        "`ssh {node} systemctl start {unit}` 명령을 실행하세요.";
    disk_pressure(node: &str): NotReady,
        "Node `{node}` is low on disk space",
        "노드 `{node}`의 디스크 공간이 부족합니다",
        "Log in with `ssh {node}` and free some space. DiskPressure clears five minutes later.",
        "`ssh {node}`{으로} 접속해 공간을 확보하세요. 5분 뒤 DiskPressure가 해제됩니다.";
    memory_pressure(node: &str): NotReady,
        "Node `{node}` is low on memory",
        "노드 `{node}`의 메모리가 부족합니다",
        "Find the largest pods with `kubectl top pods -A`, and limit or move them.",
        "`kubectl top pods -A`로 메모리를 많이 쓰는 파드를 찾아 제한하거나 옮기세요.";
    no_route(node: &str): NotReady,
        "The network has no route to the pods of `{node}`",
        "`{node}`의 파드로 가는 라우트가 없습니다",
        "Check the network plugin, or the routes in the Cloud tab.",
        "네트워크 플러그인이나 클라우드 탭의 라우트를 확인하세요.";
    cordoned(node: &str): NotReady,
        "Node `{node}` is cordoned",
        "노드 `{node}`{이} cordon 상태입니다",
        "It accepts no new pods until you uncordon it.",
        "uncordon하기 전에는 새 파드가 배치되지 않습니다.";
    no_quorum(running: usize, members: usize): Failed,
        "etcd has no quorum: {running} of {members} running",
        "etcd의 쿼럼이 깨졌습니다: 멤버 {members}개 중 {running}개만 실행 중입니다",
        "Start the stopped masters or members, or resume the paused ones. Nothing can be written until a majority is running.",
        "중지된 마스터나 멤버를 시작하고, 일시 중지된 멤버는 재개하세요. 과반이 실행되기 전에는 아무것도 기록할 수 없습니다.";
    no_component(component: &str): Failed,
        "No `{component}` is running",
        "실행 중인 `{component}`{이} 없습니다",
        "Start it on a master. Select it on the map to see why it stopped.",
        "마스터에서 다시 시작하세요. 맵에서 선택하면 중지된 원인을 볼 수 있습니다.";
}
