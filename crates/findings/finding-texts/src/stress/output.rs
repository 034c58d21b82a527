//! The sentences that the formats of a report put around its findings.

// Nouns for `count`.
crate::texts! {
    errors(count: usize) = "{count} error", "오류 {count}건";
    warnings(count: usize) = "{count} warning", "경고 {count}건";
    findings(count: usize) = "{count} finding", "발견 사항 {count}건";
    notes(count: usize) = "{count} note", "참고 사항 {count}건";
}

// The first lines and the last.
crate::texts! {
    infos(count: usize) = "{count} info", "정보 {count}건";
    accepted(count: usize) = "{count} accepted", "허용 {count}건";
    change_result(findings: &str) = "Test of the change: {findings}", "변경 테스트: {findings}";
    NOTHING_NEW = "no new findings in these runs", "이 실행에서는 새 발견 사항 없음";
    NOTHING_RAN = "no workload was run", "실행한 워크로드 없음";
    NO_CHANGE = "No change was tested. To test one, add `--from OLD` or `--since GIT_REF`.",
        "변경은 테스트하지 않았습니다. 테스트하려면 `--from OLD`나 `--since GIT_REF`를 추가하세요.";
    row_not_tested(disruption: &str) = "{disruption} was not tested.", "{disruption}{은} 테스트하지 않았습니다.";
    scope(runs: &str, workloads: &str) =
        "Orrery simulated {runs} of {workloads}, and assumed how your app behaves.",
        "앱의 동작을 가정하고 {workloads}를 총 {runs} 시뮬레이션했습니다.";
    unavoidable(runs: &str) =
        "In {runs}, some requests failed as they would with any manifest.",
        "{runs}에서는 어떤 매니페스트로도 피할 수 없는 요청 실패가 있었습니다.";
    VERBOSE = "`--verbose` shows the runs and the assumptions.",
        "`--verbose`를 추가하면 각 실행과 가정을 볼 수 있습니다.";
    verbose_with_notes(notes: &str) =
        "`--verbose` shows the runs, the assumptions and {notes} on what is not covered.",
        "`--verbose`를 추가하면 각 실행과 가정, 결과에 포함되지 않은 항목에 대한 {notes}을 볼 수 있습니다.";
    fixable(findings: &str) =
        "`--fix` can edit your files for {findings}, and `--diff` prints those edits.",
        "{findings}은 `--fix`로 파일을 수정할 수 있습니다. 수정 내용은 `--diff`로 확인하세요.";
    CUT = "This report was cut to fit a comment. `orrery check --verbose` prints all of it.",
        "댓글 길이 제한에 맞춰 일부를 생략했습니다. 전체 내용은 `orrery check --verbose`로 확인하세요.";
    GUESSES = "Guesses", "추정한 내용";
    ACCEPTED = "Accepted findings", "허용된 발견 사항";
    OLD = "Findings that the old version has too", "이전 버전에도 있는 발견 사항";
    FIXED = "Findings that only the old version has", "이전 버전에만 있는 발견 사항";
    RUNS = "Runs", "실행 결과";
}

// The parts of a finding.
crate::texts! {
    CHANGED = "Changed", "변경 내용";
    RESULT = "Result", "결과";
    FIX = "Fix", "변경안";
    ADVICE = "Advice", "권장 사항";
    step(number: usize) = "Step {number}", "{number}단계";
    shared_with(causes: &str) = "That includes the failures of {causes}.", "{causes} 때문에 생긴 실패도 포함한 결과입니다.";
    also_in(disruptions: &str) =
        "This cause also occurs in {disruptions}.",
        "{disruptions}에서도 같은 원인으로 실패합니다.";
    same_as(workload: &str) = "The same as for `{workload}`, above.", "위의 `{workload}`{과} 같습니다.";
    rendered_file(file: &str) = "In the rendered output of `{file}`:", "`{file}`의 렌더링 결과:";
    in_file(file: &str) = "In `{file}`:", "`{file}` 파일:";
    add_link(run: &str) = "add `--link {run}`", "`--link {run}` 추가";
}

// A rule of SARIF.
crate::texts! {
    SOME_SECONDS = "a few seconds", "몇 초";
    rule_help(cause: &str) =
        "Orrery's manual has an example and its fix, in docs/reference/findings.md#{cause}. To accept the finding, list it in orrery.yaml or pass --accept {cause}:WORKLOAD.",
        "예시와 해결 방법은 Orrery 매뉴얼의 docs/reference/findings.md#{cause}에 있습니다. 허용하려면 orrery.yaml에 추가하거나 --accept {cause}:WORKLOAD를 지정하세요.";
}

// Broken and fragile.
crate::texts! {
    broken(count: usize) = "{count} broken", "고장 {count}건";
    NOTHING_BROKEN = "none broken", "고장 없음";
    BROKEN = "Broken", "고장";
    DOUBTFUL = "Worth a look", "확인이 필요한 항목";
    FRAGILE_LABEL = "Fragile", "취약";
    FRAGILE = "Fragile: it works, and a disruption would hurt", "취약: 동작하지만 장애가 나면 영향을 받음";
    MISSING = "Missing or too weak", "없거나 부족한 설정";
    PLACE = "Where", "위치";
    ENVIRONMENTS = "In", "환경";
    FRAGILE_DETAILS = "Details of the fragile findings", "취약 항목의 세부 내용";
    FOLDED = "`--verbose` explains each row, with its fix.", "`--verbose`를 추가하면 각 행의 설명과 변경안을 볼 수 있습니다.";
}
