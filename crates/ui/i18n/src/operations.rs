//! Messages for the operations on workloads and nodes.

crate::texts! {
    ACTION_ROLLOUT_RESTART = "Restart", "재시작";
    ACTION_SET_IMAGE = "Update the image", "이미지 업데이트";
    ACTION_ROLLOUT_UNDO = "Roll back", "롤백";
    ACTION_CORDON = "Cordon", "Cordon";
    ACTION_UNCORDON = "Uncordon", "Uncordon";
    ACTION_DRAIN = "Drain", "Drain";
    SET_IMAGE = "Update the image", "이미지 업데이트";
    SET_IMAGE_HINT = "Any tag of your own image is assumed to exist. To see a pull fail, enter nginx:nope.",
        "직접 만든 이미지는 어떤 태그든 있다고 가정합니다. 이미지 풀 실패를 보려면 nginx:nope를 입력하세요.";

    /// The error of a number field.
    whole_number(min: u32, max: u32) =
        "Enter a whole number from {min} to {max}.", "{min}~{max} 사이의 정수를 입력하세요.";
    /// The note that an autoscaler, whose `range` is like `4–10`, overrides a manual scale.
    scale_autoscaled(name: &str, range: &str) =
        "Autoscaler {name} controls this number, and keeps it within {range}.",
        "이 값은 오토스케일러({name})가 관리하며 {range}개 범위로 유지됩니다.";
}
