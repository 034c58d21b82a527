//! The faults of the application in the Break something menu, and their repairs.

/// The annotation that crashes a pod.
pub const CRASH_KEY: &str = "orrery.sim/exit-code";
/// Its value, which is the exit code of a program that aborts.
pub const CRASH_CODE: &str = "134";

crate::texts! {
    APPLICATION = "Application", "애플리케이션";
    DELETE_POD = "Delete a pod", "파드 삭제";
    CRASH = "Crash a workload", "워크로드 크래시";
    BAD_IMAGE = "Ship a bad image", "잘못된 이미지 배포";
    DRAIN = "Drain a node", "노드 드레인";
    delete_pod(name: &str) = "Delete a pod of {name}", "{name}의 파드 1개 삭제";
    crash(name: &str) = "Crash {name}", "{name} 크래시";
    bad_image(name: &str) = "Ship a bad image to {name}", "{name}에 잘못된 이미지 배포";
    drain(name: &str) = "Drain {name}", "{name} 드레인";
    crashed(name: &str) = "You crashed `{name}`", "장애 주입으로 `{name}`{이} 비정상 종료되었습니다";
    REPAIR_REPLACES = "Repair replaces the crashing pods with new ones.",
        "복구를 누르면 비정상 종료되는 파드를 새 파드로 교체합니다.";
    REPAIR = "Repair", "복구";
    replace_pods(name: &str) = "Replace the crashing pods of {name}", "{name}의 비정상 종료되는 파드 교체";
    restore_image(name: &str) = "Restore the image of {name}", "{name}의 이미지 복구";
    uncordon(name: &str) = "Uncordon {name}", "{name} Uncordon";
}
