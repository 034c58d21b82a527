//! The reasons for which the Usage panel shows no free capacity on a node.

crate::texts! {
    POWERED_OFF = "Takes no pods: the machine is powered off.",
        "머신이 꺼져 있어 파드를 받지 않습니다.";
    NOT_READY = "Takes no pods: the node is NotReady.",
        "노드가 NotReady 상태여서 파드를 받지 않습니다.";
    CORDONED = "Takes no pods: the node is cordoned.",
        "노드가 cordon 상태여서 파드를 받지 않습니다.";
    tainted(available: &str, taint: &str) =
        "{available} It takes only pods that tolerate `{taint}`.",
        "{available} `{taint}` 톨러레이션이 있는 파드만 받습니다.";
}
