//! The headline of a pod's close-up, and the pod's milestones.

use crate::texts;

texts! {
    deleted(pod: &str) = "Pod `{pod}` was deleted.", "파드 `{pod}`{이} 삭제되었습니다.";
    not_yet(pod: &str) = "Pod `{pod}` does not exist yet.", "파드 `{pod}`{은} 아직 생성되지 않았습니다.";
    absent(pod: &str) = "Pod `{pod}` does not exist at this moment.",
        "이 시점에는 파드 `{pod}`{이} 없습니다.";
    silent(node: &str) = "Node `{node}` is silent, so this is the pod's last reported state.",
        "노드 `{node}`의 보고가 끊겨, 마지막으로 보고된 파드 상태를 보여 줍니다.";
    status(status: &str) = "The pod's status is `{status}`.", "파드 상태는 `{status}`입니다.";
    UNSCHEDULED = "The pod is waiting for a node.", "파드가 노드 배정을 기다리고 있습니다.";
    STAND_IN = "A stand-in kubelet reports this status, and runs no containers or probes.",
        "이 상태는 가상 kubelet이 보고한 것이며, 컨테이너와 프로브는 실행되지 않습니다.";
    STOPPING = "The pod is terminating.", "파드가 종료되는 중입니다.";
    pre_stop(name: &str) = "The kubelet runs the preStop hook of `{name}`, and then sends SIGTERM.",
        "kubelet이 `{name}`의 preStop 훅을 실행하고 있으며, 끝나면 SIGTERM을 보냅니다.";
    got_sigterm(name: &str) = "The kubelet sent SIGTERM to `{name}`, and waits for it to exit.",
        "kubelet이 `{name}`에 SIGTERM을 보내고 종료를 기다리고 있습니다.";
    was_killed(name: &str) = "`{name}` did not exit within the grace period, so SIGKILL ended it.",
        "`{name}`{이} 유예 기간 안에 끝나지 않아 SIGKILL로 종료되었습니다.";
    COMPLETED = "The pod has completed.", "파드가 실행을 마쳤습니다.";
    failed(status: &str) = "The pod has failed with `{status}`, and is not restarted.",
        "파드가 `{status}` 상태로 실패했으며, 다시 시작되지 않습니다.";
    READY = "The pod is running and ready.", "파드가 실행 중이며 준비된 상태입니다.";
    NOT_READY = "The pod is not ready.", "파드가 준비되지 않았습니다.";
    STARTING = "The pod's containers have not all started yet.", "아직 시작되지 않은 컨테이너가 있습니다.";
    exited(name: &str, code: i32) =
        "The pod is not ready, because `{name}` exited with code {code}.",
        "`{name}`{이} 종료 코드 {code}{으로} 끝나 파드가 준비되지 않았습니다.";
    out_of_memory(name: &str) = "The pod is not ready, because `{name}` ran out of memory.",
        "`{name}`{이} 메모리 부족으로 종료되어 파드가 준비되지 않았습니다.";
    no_image(image: &str) = "The pod is not ready, because the node cannot pull `{image}`.",
        "노드가 `{image}` 이미지를 가져오지 못해 파드가 준비되지 않았습니다.";
    cannot_start(name: &str, reason: &str) = "The kubelet cannot start `{name}`: `{reason}`.",
        "kubelet이 `{name}`{을} 시작하지 못합니다(`{reason}`).";
    no_volume(name: &str, source: &str) = "Volume `{name}` needs `{source}`, which does not exist.",
        "볼륨 `{name}`에 필요한 `{source}`{이} 없습니다.";
    initializing(name: &str) = "The pod is waiting for init container `{name}` to finish.",
        "파드가 초기화 컨테이너 `{name}`의 완료를 기다리고 있습니다.";
    awaits_probe(name: &str, probe: &str) =
        "The pod is not ready until `{name}` passes its {probe} probe.",
        "`{name}`{이} {probe} 프로브를 통과해야 파드가 준비됩니다.";
    failed_probe(name: &str, probe: &str) =
        "`{name}` failed its {probe} probe, so the kubelet stops it.",
        "`{name}`의 {probe} 프로브가 실패해 kubelet이 컨테이너를 중지합니다.";
    failing_probe(name: &str, probe: &str, failures: u32, threshold: u32) =
        "The {probe} probe of `{name}` is at {failures} of {threshold} failures.",
        "`{name}`의 {probe} 프로브가 연속 {failures}회 실패했습니다(기준 {threshold}회).";
    throttled(name: &str) = "`{name}` is throttled by its CPU limit.",
        "`{name}`{이} CPU 제한에 걸려 스로틀링되고 있습니다.";

    CREATED = "Pod created", "파드 생성";
    DELETING = "Termination began", "파드 종료 시작";
    started(name: &str) = "{name} started", "{name} 시작";
    restarted(name: &str) = "{name} restarted", "{name} 재시작";
    exit(name: &str, code: i32) = "{name} exited with {code}", "{name} 종료(코드 {code})";
    pull_failed(name: &str) = "Image pull for {name} failed", "{name} 이미지 가져오기 실패";
    throttling_began(name: &str) = "{name} throttled", "{name} 스로틀링 시작";
}
