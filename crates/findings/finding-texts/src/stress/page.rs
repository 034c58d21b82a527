//! The labels of the stress test in the page.

use orrery_report::{Disruption, Progress, Run};

use crate::{Lang, Message};

crate::texts! {
    STRESS_TEST = "Stress test", "스트레스 테스트";
    HINT = "Run this file through rollouts, drains and outages, on a separate cluster",
        "별도의 클러스터에서 이 파일을 롤아웃, 드레인, 장애 상황으로 테스트합니다";
    DISRUPTION = "Disruption", "장애";
    WORKLOAD = "Workload", "워크로드";
    VERDICT = "Verdict", "판정";
    OPEN_WORST = "Open the worst run", "최악의 실행 열기";
    APPLY = "Apply to my file", "내 파일에 반영";
    APPLIED = "Your file has the change. No cluster was touched.", "파일에 반영했습니다. 클러스터에는 적용하지 않았습니다.";
    CANNOT_APPLY = "The file has changed since this test. Test it again to get proposals for it.",
        "테스트한 뒤에 파일이 바뀌었습니다. 다시 테스트하면 바뀐 파일에 맞는 변경안이 나옵니다.";
    AGAIN = "Run again", "다시 실행";
    TEST_AGAIN = "Test again", "다시 테스트";
    COPY = "Copy as text", "텍스트로 복사";
    BACK = "Back to the results", "결과 목록으로";
    RUNNING = "Testing…", "테스트 중…";
    PROPOSING = "Testing changes that may help…", "변경안을 테스트하는 중…";
    CANCELED = "Canceled. The results so far are kept.", "취소했습니다. 지금까지의 결과는 남아 있습니다.";
    STALE = "The file or the assumptions have changed since these results.", "이 결과가 나온 뒤에 파일이나 가정이 바뀌었습니다.";
    WAITING = "Waiting", "대기 중";
    NOT_RUN = "Not run", "실행하지 않음";
    NO_PROPOSAL_YET = "Changes are tested once every row has its results.", "모든 행의 결과가 나온 뒤에 변경안을 테스트합니다.";
    NO_PROPOSAL = "The test was canceled before it had a change to propose.", "변경안을 찾기 전에 테스트가 취소되었습니다.";
    MARKS = "Each mark opens its run", "표시를 누르면 그 실행이 열립니다";
    SHORTEST = "shortest", "최소";
    LONGEST = "longest", "최대";
    TO = "to", "~";
    SECONDS = "s", "초";
    RUN_OPENED = "A run of the test is open.", "테스트의 실행 하나를 열었습니다.";

    runs_done(done: u32, total: u32) = "{done} of {total} runs", "{total}회 중 {done}회";
    finding(number: usize) = "Finding {number}", "발견 사항 {number}";
    FINISHED = "Finished.", "테스트를 마쳤습니다.";
    finished_with_gaps(count: usize) = "Finished. Not covered: {count} item{s}, listed below the results.",
        "테스트를 마쳤습니다. 포함되지 않은 항목 {count}개는 결과 아래에 있습니다.";
    on_same_seeds(title: &str) = "{title}, on the same seeds", "{title}, 같은 시드로 다시 실행";
    seed_mark(seed: usize, mark: &str) = "Seed {seed}: {mark}", "시드 {seed}: {mark}";
    seed_failures(seed: usize, mark: &str, failed: u64) =
        "Seed {seed}: {mark}, {failed} failed", "시드 {seed}: {mark}, {failed}건 실패";
    NO_FINDINGS = "Stress test: no findings in these runs", "스트레스 테스트: 이 실행에서는 발견 사항 없음";
    finding_count(count: usize) = "Stress test: {count} finding{s}", "스트레스 테스트: 발견 사항 {count}건";
    /// The heading of a report that was canceled.
    incomplete(findings: usize) =
        "Incomplete stress test: {findings} finding{s} so far",
        "중단된 스트레스 테스트: 지금까지 발견 사항 {findings}건";
}

pub fn progress(it: Progress) -> Message {
    runs_done(it.done, it.total)
}

/// Returns the state of a test that has ended, with the number of things that it does not cover.
pub fn finished(uncovered: usize) -> Message {
    if uncovered == 0 { FINISHED.into() } else { finished_with_gaps(uncovered) }
}

pub fn same_seeds(it: Disruption, lang: Lang) -> String {
    let [title, _] = super::disruption(it);
    on_same_seeds(title[lang]).text(lang)
}

/// Returns the name of a run's mark.
pub fn run(seed: usize, run: Run, lang: Lang) -> String {
    let mark = super::mark(run.mark)[lang];
    let name = match run.failed {
        0 => seed_mark(seed, mark),
        failed => seed_failures(seed, mark, failed),
    };
    name.text(lang)
}

/// Returns the heading of a report that has all its rows.
pub fn result(findings: usize) -> Message {
    if findings == 0 { NO_FINDINGS.into() } else { finding_count(findings) }
}
