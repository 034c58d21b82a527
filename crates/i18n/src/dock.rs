//! The dock of a tutorial. In a caption, backticks enclose a name or a command.

crate::texts! {
    TITLE = "Your cluster", "내 클러스터";
    SIMULATED = "simulated", "시뮬레이션";
    SIMULATED_HERE = "simulated in this tab by Orrery", "Orrery가 이 탭에서 시뮬레이션";
    RESET = "Reset", "초기화";
    FOLD = "Hide the cluster", "클러스터 접기";
    UNFOLD = "Show the cluster", "클러스터 펼치기";
    ready(ready: u32, all: u32) = "{ready}/{all} ready", "{ready}/{all} 준비됨";
    BLOCK = "Block", "블록";
    BLOCKS = "Every block on this page runs here", "이 페이지의 블록은 모두 여기에서 실행됩니다";
    REWIND = "Rewind to here", "여기로 되감기";
    NOW = "Now", "현재";
    NEXT = "Next", "다음";
    OWN_COMMAND = "Or type a command of your own", "직접 명령을 입력할 수도 있습니다";
    HIDE_TERMINAL = "Hide the terminal", "터미널 접기";
    INVITATION = "Run a block to see what it does", "블록을 실행하면 결과가 여기에 나타납니다";

    started(line: &str) = "You started `{line}`", "`{line}` 실행을 시작했습니다";
    ASKING = "This block waits for your answer", "이 블록이 응답을 기다리고 있습니다";
    FAILED = "A command in this block failed", "이 블록의 명령이 실패했습니다";
    NOT_SIMULATED = "This block uses something that is not simulated",
        "이 블록에는 시뮬레이션하지 않는 기능이 있습니다";
    STOPPED = "This block was stopped", "이 블록의 실행이 중지되었습니다";
    ran(line: &str) = "You ran `{line}`", "`{line}` 명령을 실행했습니다";
    saved(file: &str) = "You saved `{file}`", "`{file}` 파일을 저장했습니다";
    created(name: &str) = "You created `{name}`", "`{name}`{을} 생성했습니다";
    changed(name: &str) = "You changed `{name}`", "`{name}`{을} 변경했습니다";
    drained(name: &str) = "You drained `{name}`", "`{name}`{을} 드레인했습니다";
    scaled_to(name: &str, to: u32) =
        "You scaled `{name}` to {to}", "`{name}`의 파드를 {to}개로 조정했습니다";
    scaled(name: &str, from: u32, to: u32) =
        "You scaled `{name}` from {from} to {to} pods",
        "`{name}`의 파드를 {from}개에서 {to}개로 조정했습니다";
}
