//! The words of a stress test: `report` has the engine's sentences and `causes` those of its
//! findings. `page` has the labels of the page.

pub mod accept;
pub mod actions;
pub mod advice;
pub mod at_rest;
mod causes;
pub mod entry;
pub mod fix;
pub mod output;
pub mod page;
pub mod release;
mod report;
mod repository;
pub mod since;
pub mod steps;
pub mod supply;
pub mod transition;

use std::time::Duration;

use crate::{Lang, Message, Texts};
use orrery_report::{Disruption, Mark, Severity, Sigterm};

pub use causes::*;
pub use report::*;
pub use repository::*;

/// Returns the title of a disruption, and what it does.
pub const fn disruption(disruption: Disruption) -> [Texts; 2] {
    const ALL: [[Texts; 2]; 10] = [
        [["Rolling update", "롤링 업데이트"], ["to a version that works", "정상 버전으로 교체"]],
        [["Broken release", "결함 있는 릴리스"], ["answers with 500", "500으로 응답"]],
        [["Drain", "드레인"], ["each node in turn", "노드를 하나씩 차례로"]],
        [["Loss of a node", "노드 장애"], ["one with a replica", "레플리카가 있는 노드 1대"]],
        [["Loss of a zone", "영역 장애"], ["one with a replica", "레플리카가 있는 영역 1곳"]],
        [["Container crash", "컨테이너 크래시"], ["one pod, once", "파드 1개, 한 번"]],
        [["Traffic spike", "트래픽 급증"], ["10x for a minute", "1분 동안 10배"]],
        [
            ["The change", "변경 적용"],
            ["from the old version to the new", "이전 버전에서 새 버전으로"],
        ],
        [["Restart", "재시작"], ["new pods after the change", "변경 후 파드 교체"]],
        [["Rollback", "롤백"], ["back to the old version", "이전 버전으로 복귀"]],
    ];
    ALL[disruption as usize]
}

/// Returns the label of a mark in the legend.
pub const fn mark(mark: Mark) -> Texts {
    const ALL: [Texts; 6] = [
        ["No failure", "실패 없음"],
        ["Unavoidable", "불가피한 실패"],
        ["Dropped requests", "요청 유실"],
        ["Never ends", "끝나지 않음"],
        ["Down", "서비스 중단"],
        ["Never comes up", "기동 실패"],
    ];
    ALL[mark as usize]
}

/// Returns the label of a severity.
pub const fn severity(severity: Severity) -> Texts {
    [["Info", "정보"], ["Warning", "경고"], ["Error", "오류"]][severity as usize]
}

/// Lists at most `max` names, and counts the others: `a, b (+3)`.
pub fn some_of(names: &[&str], max: usize) -> String {
    let (shown, rest) = names.split_at(names.len().min(max));
    let more = if rest.is_empty() { String::new() } else { format!(" (+{})", rest.len()) };
    shown.join(", ") + &more
}

/// Returns the words that complete "At SIGTERM, the app".
pub const fn sigterm(behavior: Sigterm) -> Texts {
    [["exits", "즉시 종료"], ["closes its port", "포트 닫음"], ["keeps serving", "계속 응답"]]
        [behavior as usize]
}

/// Words a duration: `800 ms`, `2.5 s` or `5 min 52 s`.
pub fn duration(lang: Lang, length: Duration) -> String {
    let (minute, second) = [(" min", " s"), ("분", "초")][lang];
    let tenths = (length.as_millis() + 50) / 100;
    let seconds = (length.as_millis() + 500) / 1000;
    match () {
        () if length < Duration::from_secs(1) => format!("{} ms", length.as_micros() as f64 / 1e3),
        () if tenths < 100 => format!("{}{second}", tenths as f64 / 10.0),
        () if seconds < 60 => format!("{seconds}{second}"),
        () if seconds.is_multiple_of(60) => format!("{}{minute}", seconds / 60),
        () => format!("{}{minute} {}{second}", seconds / 60, seconds % 60),
    }
}

/// Words a count with its noun, whose English plural is regular.
pub fn count(lang: Lang, amount: usize, noun: fn(usize) -> Message) -> String {
    let ending = if lang == Lang::En && amount != 1 { "s" } else { "" };
    noun(amount).text(lang) + ending
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_rounded_to_what_a_reader_needs() {
        let words = [20, 2_450, 52_400, 59_700, 352_000].map(Duration::from_millis);
        let words = words.map(|it| duration(Lang::En, it));
        assert_eq!(words, ["20 ms", "2.5 s", "52 s", "1 min", "5 min 52 s"]);
        assert_eq!(duration(Lang::Ko, Duration::from_secs(352)), "5분 52초");
    }
}
