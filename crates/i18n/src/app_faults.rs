//! The faults of the application in the Break something menu, and their repairs.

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
    REPAIR = "Repair", "복구";
    replace_pods(name: &str) = "Replace the crashing pods of {name}", "{name}의 크래시 중인 파드 교체";
    restore_image(name: &str) = "Restore the image of {name}", "{name}의 이미지 복구";
    uncordon(name: &str) = "Uncordon {name}", "{name} Uncordon";
}
