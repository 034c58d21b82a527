//! The page's words for testing a change, and for acting on a report.

use orrery_report::{Mark, Run};

use crate::Message;

// What is tested.
crate::texts! {
    TEST_CHANGE = "Test this change", "이 변경 테스트";
    TEST_CHANGE_HINT = "Roll out your edit under traffic, on a separate cluster",
        "별도의 클러스터에서 트래픽을 보내면서 수정한 내용을 배포해 봅니다";
    NOT_APPLIED_YET = "Edited since it was applied", "적용한 뒤에 수정됨";
    tested_alone(file: &str) =
        "This tests `{file}` as it is, not the change from an earlier version.",
        "`{file}`의 현재 내용만 테스트하며, 이전 버전에서 바뀌는 과정은 테스트하지 않습니다.";
    tested_edit(files: &str) =
        "This tests the change of `{files}` since you last applied it.",
        "`{files}`에서 마지막 적용 이후에 바뀐 내용을 테스트합니다.";
    tested_with(files: &str) = "Both versions run with `{files}`.", "두 버전 모두 `{files}` 파일과 함께 실행합니다.";
    ONLY_FILES = "It leaves out what other commands did to your cluster.",
        "다른 명령으로 클러스터를 바꾼 내용은 포함하지 않습니다.";
    REMOVED_OBJECTS = "Objects removed from the files", "파일에서 지운 오브젝트";
    PRUNE = "are deleted (prune)", "클러스터에서도 삭제(prune)";
}

// The verdict and the findings.
crate::texts! {
    CHANGE_TEST = "Test of this change", "변경 테스트";
    CHANGE_IS_CLEAN = "This change: no new findings in these runs", "변경 테스트: 이 실행에서는 새 발견 사항 없음";
    change_result(findings: &str) = "This change: {findings}", "변경 테스트: {findings}";
    NOTHING_RAN = "No workload was tested", "테스트한 워크로드가 없습니다";
    ALL_ACCEPTED = "Only findings that you have accepted remain", "허용한 발견 사항만 남았습니다";
    NOTHING_WORSE = "The change adds no finding, and makes none worse", "이 변경으로 새로 생기거나 나빠진 발견 사항은 없습니다";
    NOTHING_AVOIDABLE = "No run had a failure that the manifest could avoid", "매니페스트로 피할 수 있는 실패는 없었습니다";
    seen_in(runs: &str, disruptions: &str) = "In {runs}: {disruptions}", "{runs} 발생: {disruptions}";
    YOUR_EDIT = "Your edit", "수정 내용";
    PROPOSAL = "Proposal", "변경안";
    WITHOUT_PROPOSAL = "Before", "반영 전";
    WITH_PROPOSAL = "After", "반영 후";
    failing(count: usize, total: usize) = "Failing runs: {count} of {total}", "실행 {total}회 중 {count}회 실패";
    failing_apart(count: usize, total: usize, unavoidable: usize) =
        "Failing runs: {count} of {total}, {unavoidable} of them unavoidable",
        "실행 {total}회 중 {count}회 실패, 그중 {unavoidable}회는 불가피";
    failed(count: u64) = "Failed requests: {count}", "실패한 요청 {count}건";
    failed_apart(avoidable: u64, unavoidable: u64) =
        "Failed requests: {avoidable} avoidable, {unavoidable} unavoidable",
        "실패한 요청: 피할 수 있는 것 {avoidable}건, 불가피한 것 {unavoidable}건";
    run_title(disruption: &str, workload: &str, seed: u32) =
        "Test run: {disruption} · `{workload}` · seed {seed}",
        "테스트 실행: {disruption} · `{workload}` · 시드 {seed}";
    REPORT = "Report", "결과 보기";
}

// Edits and acceptances.
crate::texts! {
    APPLY_ALL = "Apply all", "모두 반영";
    APPLY_ALL_HINT = "Write the proposals into the editor, and test again", "변경안을 편집기에 반영하고 다시 테스트합니다";
    EDITS = "Changed in the editor", "편집기에 반영한 내용";
    EDITED_FOR = "Your file has an edit for it. Test again to see the result.",
        "파일에 반영했습니다. 다시 테스트하면 결과가 나옵니다.";
    some_applied(count: u32, total: u32) =
        "{count} of {total} proposals. The rest could not be applied with them.",
        "변경안 {total}개 중 {count}개를 반영했습니다. 나머지는 함께 반영할 수 없습니다.";
    ACCEPT = "Accept", "허용";
    ACCEPTED = "Accepted", "허용됨";
    ASK_REASON = "Why is this acceptable?", "허용하는 이유";
    REASON = "Reason", "허용 이유";
    ACCEPT_HINT = "The workload gets an annotation in your file, which `orrery check` reads too.",
        "파일의 워크로드에 어노테이션을 추가합니다. `orrery check`도 이 어노테이션을 읽습니다.";
    CANNOT_ACCEPT = "The finding was not accepted: your files have no workload of this name to annotate.",
        "허용하지 못했습니다. 어노테이션을 붙일 워크로드가 파일에 없습니다.";
    accepts(finding: &str) = "An annotation accepts “{finding}”.", "어노테이션으로 허용: {finding}";
    UNUSED_ACCEPTANCES = "Acceptances that match no finding", "일치하는 발견 사항이 없는 허용 설정";
}

// Advice in steps.
crate::texts! {
    START_STEPS = "Start with step 1", "1단계부터 시작";
    NEXT_STEP = "Load the next step", "다음 단계 불러오기";
    step_of(number: usize, total: usize) = "Step {number} of {total}.", "{number}/{total}단계.";
    apply_file(file: &str) = "`{file}` has this step. Apply it.", "`{file}`에 반영했습니다. 이제 적용하세요.";
    run_and_apply(command: &str, file: &str) =
        "Run `{command}`, and then apply `{file}`.",
        "`{command}` 명령을 실행한 뒤 `{file}` 파일을 적용하세요.";
    ROLLING_OUT = "Wait for the rollout to finish.", "롤아웃이 끝날 때까지 기다리세요.";
    STEP_APPLIED = "Go on once all pods are ready.", "파드가 모두 준비되면 계속하세요.";
    PRUNE_YOURSELF = "Apply does not prune. If the steps removed objects, finish with `kubectl delete`.",
        "‘적용’은 오브젝트를 삭제하지 않습니다. 파일에서 지운 오브젝트가 있다면 `kubectl delete`로 삭제하세요.";
    ALL_STEPS_APPLIED = "You have applied every step.", "모든 단계를 적용했습니다.";
}

/// Counts a row before and after a proposal in one unit: in requests, unless they miss a failure.
pub fn in_one_unit(rows: [&[Run]; 2]) -> [Message; 2] {
    let all = || rows.into_iter().flatten();
    let is_missed = |it: &Run| it.mark == Mark::Stuck || it.mark.is_failing() && it.failed == 0;
    if all().any(is_missed) || all().all(|it| it.failed == 0) {
        return rows.map(failing_runs);
    }
    rows.map(|runs| {
        let total: u64 = runs.iter().map(|it| it.failed).sum();
        let unavoidable: u64 = runs.iter().map(|it| it.unavoidable).sum();
        match all().any(|it| it.unavoidable > 0) {
            true => failed_apart(total.saturating_sub(unavoidable), unavoidable),
            false => failed(total),
        }
    })
}

/// Counts the runs that failed, and those of them that no manifest would have saved.
fn failing_runs(runs: &[Run]) -> Message {
    let count = runs.iter().filter(|it| it.mark != Mark::NoFailure).count();
    match runs.iter().filter(|it| it.mark == Mark::Unavoidable).count() {
        0 => failing(count, runs.len()),
        unavoidable => failing_apart(count, runs.len(), unavoidable),
    }
}
