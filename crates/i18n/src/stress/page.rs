//! The labels of the stress test in the page.

use orrery_view::stress::{Disruption, Progress, Run};

crate::messages! {
    stress_test = "Stress test", "스트레스 테스트";
    stress_hint = "Run this file through rollouts, drains and outages, on a separate cluster",
        "별도의 클러스터에서 이 파일을 롤아웃, 드레인, 장애 상황으로 테스트합니다";
    stress_disruption = "Disruption", "장애";
    stress_workload = "Workload", "워크로드";
    stress_verdict = "Verdict", "판정";
    stress_open_worst = "Open the worst run", "최악의 실행 열기";
    stress_apply = "Apply to my file", "내 파일에 반영";
    stress_applied = "Your file has the change. No cluster was touched.", "파일에 반영했습니다. 클러스터에는 적용하지 않았습니다.";
    stress_cannot_apply = "The file has changed since this test. Test it again to get proposals for it.",
        "테스트한 뒤에 파일이 바뀌었습니다. 다시 테스트하면 바뀐 파일에 맞는 변경안이 나옵니다.";
    stress_again = "Run again", "다시 실행";
    stress_test_again = "Test again", "다시 테스트";
    stress_copy = "Copy as text", "텍스트로 복사";
    stress_back = "Back to the results", "결과 목록으로";
    stress_running = "Testing…", "테스트 중…";
    stress_proposing = "Testing changes that may help…", "변경안을 테스트하는 중…";
    stress_canceled = "Canceled. The results so far are kept.", "취소했습니다. 지금까지의 결과는 남아 있습니다.";
    stress_stale = "The file or the assumptions have changed since these results.", "이 결과가 나온 뒤에 파일이나 가정이 바뀌었습니다.";
    stress_waiting = "Waiting", "대기 중";
    stress_not_run = "Not run", "실행하지 않음";
    stress_no_proposal_yet = "Changes are tested once every row has its results.", "모든 행의 결과가 나온 뒤에 변경안을 테스트합니다.";
    stress_no_proposal = "The test was canceled before it had a change to propose.", "변경안을 찾기 전에 테스트가 취소되었습니다.";
    stress_marks = "Each mark opens its run", "표시를 누르면 그 실행이 열립니다";
    stress_shortest = "shortest", "최소";
    stress_longest = "longest", "최대";
    stress_to = "to", "~";
    stress_seconds = "s", "초";
    stress_run_opened = "A run of the test is open.", "테스트의 실행 하나를 열었습니다.";

    stress_progress(it: Progress) = format!("{} of {} runs", it.done, it.total), format!("{}회 중 {}회", it.total, it.done);
    stress_finding(number: usize) = format!("Finding {number}"), format!("발견 사항 {number}");
    /// The state of a test that has ended, with the number of things that it does not cover.
    stress_finished(uncovered: usize) =
        match uncovered {
            0 => "Finished.".to_owned(),
            count => format!("Finished. Not covered: {}, listed below the results.", crate::counted(count as u64, "item")),
        },
        match uncovered {
            0 => "테스트를 마쳤습니다.".to_owned(),
            count => format!("테스트를 마쳤습니다. 포함되지 않은 항목 {count}개는 결과 아래에 있습니다."),
        };
    stress_same_seeds(it: Disruption) =
        format!("{}, on the same seeds", super::disruption(it)[0][0]),
        format!("{}, 같은 시드로 다시 실행", super::disruption(it)[0][1]);
    /// The name of a mark.
    stress_run(seed: usize, run: Run) =
        match run.failed {
            0 => format!("Seed {seed}: {}", super::mark(run.mark)[0]),
            failed => format!("Seed {seed}: {}, {failed} failed", super::mark(run.mark)[0]),
        },
        match run.failed {
            0 => format!("시드 {seed}: {}", super::mark(run.mark)[1]),
            failed => format!("시드 {seed}: {}, {failed}건 실패", super::mark(run.mark)[1]),
        };
    /// The heading of a report that has all its rows.
    stress_result(findings: usize) =
        match findings {
            0 => "Stress test: no findings in these runs".to_owned(),
            count => format!("Stress test: {}", crate::counted(count as u64, "finding")),
        },
        match findings {
            0 => "스트레스 테스트: 이 실행에서는 발견 사항 없음".to_owned(),
            count => format!("스트레스 테스트: 발견 사항 {count}건"),
        };
    /// The heading of a report that was canceled.
    stress_incomplete(findings: usize) =
        format!("Incomplete stress test: {} so far", crate::counted(findings as u64, "finding")),
        format!("중단된 스트레스 테스트: 지금까지 발견 사항 {findings}건");
}
