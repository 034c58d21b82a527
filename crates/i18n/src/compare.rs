//! Messages for the branch comparison.

use smol_str::SmolStr;

use orrery_view::compare::{DiffMark, SubjectState};
use orrery_view::node::Duty;

use super::{Lang, messages};

messages! {
    compare_with = "Compare with", "비교 대상";
    compare_title = "Branch comparison", "두 브랜치 비교";
    compare_end = "End comparison", "비교 종료";
    compare_pending = "Replaying the other branch up to this time.",
        "다른 브랜치를 이 시점까지 재생하는 중입니다.";
    compare_differences = "Differences", "차이점";
    absent = "absent", "없음";
    state_running = "running", "실행 중";

    /// The number of differences at a given time.
    compared(differing: usize, at: &str) =
        match differing {
            0 => format!("No differences at {at}."),
            1 => format!("1 difference at {at}."),
            _ => format!("{differing} differences at {at}."),
        },
        match differing {
            0 => format!("{at}에는 두 브랜치가 같습니다."),
            _ => format!("{at}에 차이가 {differing}개 있습니다."),
        };
    /// The time at which the branches diverged.
    diverged_at(at: &str) = format!("Diverged at {at}"), format!("{at}에 분기");
    /// The number of subjects that are the same on both branches.
    compared_same(same: usize) =
        match same {
            1 => "1 other item is identical.".to_string(),
            _ => format!("{same} other items are identical."),
        },
        format!("나머지 {same}개는 두 브랜치에서 같습니다.");
}

crate::texts! {
    some_workers(shown: usize) =
        "Only {shown} workers are drawn", "워커 노드 {shown}개만 표시";
}

#[doc(hidden)]
impl Lang {
    /// Returns the legend text of a difference marker.
    pub const fn sign(self, diff_mark: DiffMark) -> &'static str {
        match (self, diff_mark) {
            (Self::En, DiffMark::OnlyHere) => "only on this branch",
            (Self::En, DiffMark::Differs) => "differs on the other branch",
            (Self::Ko, DiffMark::OnlyHere) => "이 브랜치에만 있음",
            (Self::Ko, DiffMark::Differs) => "다른 브랜치와 상태가 다름",
        }
    }

    /// Returns the label of a subject's state on a branch.
    pub fn state(self, state: &SubjectState) -> SmolStr {
        let label = match state {
            SubjectState::Status(text) => return text.clone(),
            SubjectState::Role(role) => self.raft_role(*role),
            SubjectState::Duty(Duty::Active) => self.duty_active(),
            SubjectState::Duty(Duty::Standby) => self.duty_standby(),
            SubjectState::Component(state) => self.component_state(*state),
            SubjectState::Running => self.state_running(),
            SubjectState::Down => self.part_down(),
            SubjectState::Off => self.power_off(),
        };
        label.into()
    }
}
