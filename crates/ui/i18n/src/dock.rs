//! The dock of a tutorial.

crate::texts! {
    TITLE = "Your cluster", "내 클러스터";
    SIMULATED = "simulated", "시뮬레이션";
    RESET = "Reset", "초기화";
    FOLD = "Hide the cluster", "클러스터 접기";
    UNFOLD = "Show the cluster", "클러스터 펼치기";
    block(number: usize) = "Block {number}", "블록 {number}";
    BLOCKS = "Blocks", "블록";
    RUN_ALL = "Run all", "모두 실행";
    passed(passed: usize, all: usize) =
        "{passed} of {all} blocks passed", "블록 {all}개 중 {passed}개 통과";
    REWIND = "Rewind to", "되감기";
    REVEAL = "Find in the text", "본문에서 찾기";
}
