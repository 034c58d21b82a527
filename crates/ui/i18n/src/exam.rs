//! The timed exam: its domains, the question before its end, and its result.

use orrery_view::exam::Domain;

use crate::Texts;

crate::texts! {
    GRADED_ON = "What is graded", "채점 항목";
    GRADED_AT_THE_END = "Graded when you finish the exam. Check your work yourself.",
        "시험을 종료할 때 채점합니다. 결과는 직접 확인하세요.";
    opened_of(opened: usize, all: usize) = "{opened} of {all} opened", "{all}개 중 {opened}개 열어 봄";
    OPENED = "Opened", "열어 봄";
    FINISH_TITLE = "Finish the exam?", "시험을 종료할까요?";
    finish_warning(minutes: u64, unopened: usize) =
        "Minutes left: {minutes}. Tasks that you have not opened: {unopened}. Your work is graded \
         as it is now, and you cannot go on afterwards.",
        "{minutes}분이 남았고, 열어 보지 않은 문제가 {unopened}개입니다. 지금 상태로 채점하며, 종료한 \
         뒤에는 이어서 풀 수 없습니다.";
    GO_ON = "Go on", "계속 풀기";
    FINISH = "Finish and grade", "종료하고 채점";
    TIME_IS_UP = "The exam's time is up.", "시험 시간이 끝났습니다.";
    SHOW_RESULT = "Show the result", "결과 보기";
    RESULT = "Your result", "시험 결과";
    grading(done: usize, all: usize) = "Grading: {done} of {all} tasks", "채점 중: {all}문제 중 {done}문제";
    passed(percent: u8, mark: u8) = "{percent}%: passed. The pass mark is {mark}%.",
        "{percent}점, 합격입니다. 합격선은 {mark}점입니다.";
    failed(percent: u8, mark: u8) = "{percent}%: not passed. The pass mark is {mark}%.",
        "{percent}점, 불합격입니다. 합격선은 {mark}점입니다.";
    incomplete(percent: u8) = "At least {percent}%: not every task could be graded.",
        "최소 {percent}점입니다. 채점하지 못한 문제가 있습니다.";
    CREDIT_NOTE = "A task earns the share of its failing checks that you fixed, less one for each \
        check that you broke.",
        "처음에 실패하던 검사 중 해결한 비율만큼 부분 점수를 받고, 통과하던 검사를 깨뜨리면 그만큼 \
         감점됩니다.";
    DOMAIN = "Domain", "영역";
    WEIGHT = "Weight", "비중";
    SCORE = "Score", "득점률";
    NOT_OPENED = "Not opened", "열지 않음";
    NOT_GRADED = "Not graded", "채점 불가";
    SOLUTION = "A solution", "예시 풀이";
    OPEN_ATTEMPT = "Open your attempt", "내 풀이 열기";
    REVIEW = "Lesson to take again", "다시 볼 레슨";
}

/// Returns a domain's name.
pub const fn domain(domain: Domain) -> Texts {
    match domain {
        Domain::Storage => ["Storage", "스토리지"],
        Domain::Troubleshooting => ["Troubleshooting", "트러블슈팅"],
        Domain::Workloads => ["Workloads and scheduling", "워크로드와 스케줄링"],
        Domain::Architecture => {
            ["Architecture, installation and configuration", "아키텍처, 설치, 구성"]
        }
        Domain::Networking => ["Services and networking", "서비스와 네트워킹"],
        Domain::Design => ["Design and build", "설계와 빌드"],
        Domain::Deployment => ["Deployment", "배포"],
        Domain::Observability => ["Observability and maintenance", "관측과 유지 보수"],
        Domain::Environment => ["Environment, configuration and security", "환경, 설정, 보안"],
    }
}
