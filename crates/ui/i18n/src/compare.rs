//! Messages for the branch comparison.

use smol_str::SmolStr;

use orrery_view::compare::SubjectState;
use orrery_view::node::Duty;

use crate::{Lang, Message, cluster};

crate::texts! {
    WITH = "Compare with", "비교 대상";
    TITLE = "Branch comparison", "두 브랜치 비교";
    END = "End comparison", "비교 종료";
    PENDING = "Replaying the other branch up to this time.",
        "다른 브랜치를 이 시점까지 재생하는 중입니다.";
    DIFFERENCES = "Differences", "차이점";
    ABSENT = "absent", "없음";
    STATE_RUNNING = "running", "실행 중";

    no_differences(at: &str) = "No differences at {at}.", "{at}에는 두 브랜치가 같습니다.";
    difference_count(count: usize, at: &str) =
        "{count} difference{s} at {at}.", "{at}에 차이가 {count}개 있습니다.";
    /// The time at which the branches diverged.
    diverged_at(at: &str) = "Diverged at {at}", "{at}에 분기";
    ONE_IDENTICAL = "1 other item is identical.", "나머지 1개는 두 브랜치에서 같습니다.";
    identical(count: usize) = "{count} other items are identical.", "나머지 {count}개는 두 브랜치에서 같습니다.";

    some_workers(shown: usize) =
        "Only {shown} workers are drawn", "워커 노드 {shown}개만 표시";
}

/// Returns the number of differences at a given time.
pub fn compared(differing: usize, at: &str) -> Message {
    if differing == 0 { no_differences(at) } else { difference_count(differing, at) }
}

/// Returns the number of subjects that are the same on both branches.
pub fn compared_same(same: usize) -> Message {
    if same == 1 { ONE_IDENTICAL.into() } else { identical(same) }
}

/// Returns the label of a subject's state on a branch.
pub fn state(state: &SubjectState, lang: Lang) -> SmolStr {
    let label = match state {
        SubjectState::Status(text) => return text.clone(),
        SubjectState::Role(role) => cluster::raft_role(*role)[lang],
        SubjectState::Duty(Duty::Active) => cluster::DUTY_ACTIVE[lang],
        SubjectState::Duty(Duty::Standby) => cluster::DUTY_STANDBY[lang],
        SubjectState::Component(state) => cluster::component_state(*state)[lang],
        SubjectState::Running => STATE_RUNNING[lang],
        SubjectState::Down => cluster::PART_DOWN[lang],
        SubjectState::Off => cluster::POWER_OFF[lang],
    };
    label.into()
}
