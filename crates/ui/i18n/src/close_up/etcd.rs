//! Messages of etcd's close-up.

crate::texts! {
    holds(keys: u32, revision: u64) =
        "etcd holds {keys} keys at revision {revision}. Create an object to see its key.",
        "etcd에 키 {keys}개가 있고 리비전은 {revision}입니다. 오브젝트를 만들면 그 키가 나옵니다.";
    has_alarm(names: &str) = "etcd has raised the alarm `{names}`, and refuses writes until it is disarmed.",
        "etcd에 `{names}` 알람이 발생해, 알람을 해제할 때까지 쓰기를 거부합니다.";
    wrote(key: &str, revision: u64) = "The latest write of `{key}` took revision {revision}.",
        "`{key}`의 마지막 쓰기는 리비전 {revision}입니다.";
    told(key: &str, revision: u64, watchers: &str) =
        "The write of `{key}` took revision {revision}, and left as a watch event for: {watchers}.",
        "`{key}` 쓰기는 리비전 {revision}입니다. watch 이벤트를 받은 곳: {watchers}.";

    REVISION = "revision", "리비전";
    LATEST_WRITE = "latest write", "마지막 쓰기";
    hidden(count: u32) = "{count} keys hidden", "생략한 키 {count}개";
    in_all(size: &str) = "{size} in all", "전체 {size}";
    IN_USE = "in use", "사용 중";
    FREE = "free", "빈 공간";
    size(used: &str, quota: &str) = "{used} of {quota}", "{quota} 중 {used}";
    replicas(wanted: u32, ready: u32) = "{wanted} wanted, {ready} ready", "목표 {wanted}, 준비 {ready}";
    wanted(count: u32) = "{count} wanted", "목표 {count}";
    NO_NODE = "no node yet", "노드 미정";
    on_node(node: &str) = "on {node}", "{node}에 배정";
    ready_on(node: &str) = "ready on {node}", "{node}에서 준비됨";
    version(count: u64) = "{count} write{s}", "쓰기 {count}회";
    DELETED = "deleted", "삭제됨";
    COMPACTED = "compacted", "압축됨";
    heard(revision: u64) = "heard of {revision}", "{revision} 수신";
    kubelet_of(node: &str) = "kubelet of {node}", "{node}의 kubelet";
    WATCHES_MANY = "watch most kinds", "대부분의 종류 watch";
    WATCHES_PODS = "watches pods, etc.", "파드 등 watch";
    WATCHES_OWN = "watches its own pods", "자기 파드만 watch";
    WATCHES_SERVICES = "watches Services", "서비스 watch";
}
