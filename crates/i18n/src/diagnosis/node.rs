//! The sentences about nodes and the control plane.

super::labels! {
    UNTIL_NOT_READY = "`{0}` is silent. NotReady in about {1}.", "`{0}` 응답 없음. NotReady까지 약 {1}";
    UNTIL_EVICTION = "`{0}` is NotReady. Eviction starts in {1}.", "`{0}` NotReady. 파드 축출까지 {1}";
    AWAITS_TAINT = "`{0}` is NotReady, and not yet tainted for eviction.", "`{0}` NotReady. 축출 테인트는 아직 없습니다.";
    EVICTED_FROM = "Pods were evicted from `{0}`, and stay Terminating until it returns.",
        "`{0}`에서 축출된 파드는 노드가 돌아올 때까지 Terminating으로 남습니다.";
    DRAIN_BLOCKED = "The drain waits: a PodDisruptionBudget allows no eviction now.",
        "PodDisruptionBudget이 지금은 축출을 허용하지 않아 drain이 대기 중입니다.";
    SKIP_AHEAD = "Skip ahead", "건너뛰기";
    START_NODE = "Start {0}", "{0} 시작";
    START_KUBELET = "Start the kubelet", "kubelet 시작";
    HEAL = "Clear all faults", "모든 장애 복구";
    UNCORDON = "Uncordon {0}", "{0} uncordon";
}

super::fault_texts! {
    POWERED_OFF: Unknown, "Node `{0}` is powered off", "노드 `{0}`의 전원이 꺼져 있습니다",
        "Start the node.", "노드를 다시 시작하세요.";
    CUT_OFF: Unknown, "Node `{0}` is cut off from the control plane", "노드 `{0}`{과} 컨트롤 플레인의 연결이 끊어졌습니다",
        "Restore its links. In the meantime, its containers keep running.",
        "끊어진 링크를 다시 연결하세요. 그동안에도 컨테이너는 계속 실행됩니다.";
    KUBELET_STOPPED: Unknown, "The kubelet on `{0}` is stopped", "`{0}`의 kubelet이 중지되었습니다",
        "Start the kubelet.", "kubelet을 다시 시작하세요.";
    NO_HEARTBEAT: Unknown, "Node `{0}` has stopped sending heartbeats", "노드 `{0}`의 하트비트가 끊겼습니다",
        "If you have just repaired it, wait a few seconds. Otherwise check its links, and `journalctl -u kubelet` after `ssh {0}`.",
        "방금 복구했다면 몇 초 기다리세요. 아니라면 링크를 확인하고, `ssh {0}`{으로} 접속해 `journalctl -u kubelet`을 살펴보세요.";
    NO_MACHINE: Unknown, "No machine is named `{0}`", "이름이 `{0}`인 머신이 없습니다",
        "Use a name from `kubectl get nodes`, or remove `nodeName`.",
        "`kubectl get nodes`에 나오는 이름을 쓰거나 `nodeName`을 지우세요.";
    NO_CNI: Failed, "Node `{0}` has no pod network (CNI)", "노드 `{0}`에 파드 네트워크(CNI)가 없습니다",
        "Install a network plugin, such as flannel from Examples.", "예제 목록의 flannel 같은 네트워크 플러그인을 설치하세요.";
    NOT_READY: Failed, "The kubelet on `{0}` reports NotReady", "`{0}`의 kubelet이 NotReady를 보고합니다",
        "After `ssh {0}`, check the container runtime and `journalctl -u kubelet`.",
        "`ssh {0}`{으로} 접속해 컨테이너 런타임과 `journalctl -u kubelet`을 확인하세요.";
    MACHINE: Failed, "{0}", "{0}",
        "Log in with `ssh {1}` and fix what the message names.", "`ssh {1}`{으로} 접속해 메시지가 가리키는 문제를 고치세요.";
    UNIT_STOPPED: Failed, "{0}", "{0}",
        "Run `ssh {1} systemctl start {2}`.", "`ssh {1} systemctl start {2}` 명령을 실행하세요.";
    DISK_PRESSURE: NotReady, "Node `{0}` is low on disk space", "노드 `{0}`의 디스크 공간이 부족합니다",
        "Log in with `ssh {0}` and free some space. DiskPressure clears five minutes later.",
        "`ssh {0}`{으로} 접속해 공간을 확보하세요. 5분 뒤 DiskPressure가 해제됩니다.";
    MEMORY_PRESSURE: NotReady, "Node `{0}` is low on memory", "노드 `{0}`의 메모리가 부족합니다",
        "Find the largest pods with `kubectl top pods -A`, and limit or move them.",
        "`kubectl top pods -A`로 메모리를 많이 쓰는 파드를 찾아 제한하거나 옮기세요.";
    NO_ROUTE: NotReady, "The network has no route to the pods of `{0}`", "`{0}`의 파드로 가는 라우트가 없습니다",
        "Check the network plugin, or the routes in the Cloud tab.", "네트워크 플러그인이나 클라우드 탭의 라우트를 확인하세요.";
    CORDONED: NotReady, "Node `{0}` is cordoned", "노드 `{0}`{이} cordon 상태입니다",
        "It accepts no new pods until you uncordon it.", "uncordon하기 전에는 새 파드가 배치되지 않습니다.";
    NO_QUORUM: Failed, "etcd has no quorum: {0} of {1} running",
        "etcd의 쿼럼이 깨졌습니다: 멤버 {1}개 중 {0}개만 실행 중입니다",
        "Start the stopped masters or members, or resume the paused ones. Nothing can be written until a majority is running.",
        "중지된 마스터나 멤버를 시작하고, 일시 중지된 멤버는 재개하세요. 과반이 실행되기 전에는 아무것도 기록할 수 없습니다.";
    NO_COMPONENT: Failed, "No `{0}` is running", "실행 중인 `{0}`{이} 없습니다",
        "Start it on a master. Select it on the map to see why it stopped.",
        "마스터에서 다시 시작하세요. 맵에서 선택하면 중지된 원인을 볼 수 있습니다.";
}
