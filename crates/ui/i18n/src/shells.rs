//! The terminal's shells, and the sentences about what a command did.

crate::texts! {
    SHELLS = "Shells", "셸";
    shell(number: u8) = "Shell {number}", "셸 {number}";
    NEW = "New shell", "새 셸";
    close(number: u8) = "Close shell {number}", "셸 {number} 닫기";
    SIDE_BY_SIDE = "Show two shells", "셸 두 개 함께 보기";
    WHOLE_COMMAND = "Whole command", "전체 명령";
    INTERRUPT = "Stop", "중단";
    waiting(line: &str) = "Waiting to run: {line}", "실행 대기 중: {line}";
    discarded(line: &str) =
        "{line} was canceled before it ran", "{line} 명령이 실행 전에 취소되었습니다";
    waits(line: &str) =
        "{line} has not run yet, and waits for another command",
        "{line} 명령은 아직 실행되지 않았으며 다른 명령을 기다리고 있습니다";
    interrupted(line: &str) =
        "You ran {line} and interrupted it", "{line} 명령을 실행하다가 중단했습니다";
    exited(line: &str, code: i32) =
        "You ran {line}, which exited with status {code}",
        "{line} 명령이 종료 코드 {code}{으로} 끝났습니다";
    applying(file: &str) = "kubectl is applying {file}", "kubectl이 {file} 파일을 적용하고 있습니다";
    refused(file: &str) = "kubectl could not apply {file}", "{file} 파일을 적용하지 못했습니다";
    partly_refused(file: &str) =
        "kubectl applied only part of {file}", "{file} 파일의 일부만 적용했습니다";
    unchanged(file: &str) =
        "Nothing changed: the cluster already matches {file}",
        "클러스터가 이미 {file} 파일과 같아서 바뀐 것이 없습니다";
    paused_before(line: &str) =
        "{line} has not run yet, because time is paused.",
        "시간이 멈춰 있어 {line} 명령이 아직 실행되지 않았습니다.";
    paused_during(line: &str) =
        "{line} has not finished, and time is paused.",
        "{line} 명령이 끝나지 않은 채 시간이 멈춰 있습니다.";
    all_busy(line: &str) =
        "Every shell is busy. {line} runs when a command ends or you close a shell.",
        "모든 셸이 사용 중입니다. 다른 명령이 끝나거나 셸을 닫으면 {line} 명령이 실행됩니다.";
    PAUSED = "Time is paused. Press Play to see what happens next.",
        "시간이 멈춰 있습니다. 재생을 누르면 이어지는 과정을 볼 수 있습니다.";
    selected(number: u8) = "You switched to shell {number}", "{number}번 셸로 전환했습니다";
    closed(number: u8) = "You closed shell {number}", "{number}번 셸을 닫았습니다";
    COPIED = "The next commands run in another shell", "다음 명령부터는 다른 셸에서 실행됩니다";
    SEEKS_FREE = "The next command goes to a free shell", "다음 명령은 비어 있는 셸에서 실행됩니다";
}
