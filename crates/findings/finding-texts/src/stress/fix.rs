//! The sentences on applying proposals, and on their results.

// Why a finding is not fixed.
crate::texts! {
    NEEDS_KNOWLEDGE = "The fix depends on your app, so you have to choose it.", "앱에 따라 수정 방법이 다르므로 직접 선택해야 합니다.";
    IS_RENDERED = "Helm or kustomize renders this manifest, and Orrery edits only plain ones.",
        "Helm이나 kustomize가 렌더링한 매니페스트입니다. Orrery는 일반 매니페스트만 수정합니다.";
    FAILS_TOGETHER = "The proposal helps this workload, but not everything that uses its file runs as well with it.",
        "변경안이 이 워크로드에는 도움이 되지만, 같은 파일을 쓰는 다른 대상의 결과가 나빠집니다.";
    has_budget(file: &str) = "`{file}` has a PodDisruptionBudget that may cover these pods, and a second one would block every drain. Check both files together.",
        "`{file}`에 이 파드에 적용될 수 있는 PodDisruptionBudget이 있습니다. 하나 더 추가하면 드레인이 막히므로 두 파일을 함께 검사하세요.";
    NO_ROUND_LEFT = "Orrery reached its limit of rounds. Run it again to continue.", "반복 횟수 한도에 도달했습니다. 계속하려면 다시 실행하세요.";
    NOT_A_FILE = "The manifest does not come from a regular file.", "일반 파일에서 읽은 매니페스트가 아닙니다.";
    READ_ONLY = "The file is read-only.", "읽기 전용 파일입니다.";
    TOO_LARGE = "The file is too large to edit.", "파일이 너무 커서 수정할 수 없습니다.";
    FILE_CHANGED = "The file changed during the test.", "테스트 도중 파일이 바뀌었습니다.";
}

// A row before and after a proposal, if some of its failures are unavoidable.
crate::texts! {
    failed_requests(runs: &str, split: &str) = "Failed requests in {runs}: {split}", "{runs} 실행에서 실패한 요청: {split}";
    split(avoidable: u64, unavoidable: u64) = "{avoidable} avoidable and {unavoidable} unavoidable",
        "피할 수 있는 실패 {avoidable}건, 불가피한 실패 {unavoidable}건";
    requests_change(disruption: &str, before: &str, after: &str) = "{disruption}: the failed requests go from {before} to {after}.",
        "{disruption}: {before} → {after}.";
}
