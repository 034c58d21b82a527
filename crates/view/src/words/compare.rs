//! Two branches side by side.

use smol_str::SmolStr;

use crate::compare::{Sign, State};
use crate::node::Duty;

use super::{Lang, phrases, words};

words! {
    compare_with = "Compare with", "비교 대상";
    compare_title = "Two branches side by side", "두 브랜치 비교";
    compare_end = "End the comparison", "비교 종료";
    compare_waits = "The other branch is being played up to this moment.",
        "다른 브랜치를 이 시점까지 재생하는 중입니다.";
    compare_what = "What differs", "다른 항목";
    not_there = "not there", "없음";
    runs = "running", "실행 중";
}

phrases! {
    /// How much differs between two branches, and when.
    compared(differing: usize, at: &str) =
        match differing {
            0 => format!("At {at} both are the same."),
            1 => format!("At {at} one thing differs."),
            _ => format!("At {at} {differing} things differ."),
        },
        match differing {
            0 => format!("{at}에는 두 브랜치가 같습니다."),
            _ => format!("{at}에 서로 다른 항목이 {differing}개 있습니다."),
        };
    /// Where two branches part.
    parted_at(at: &str) = format!("They part at {at}"), format!("{at}에 갈라짐");
    /// How much is the same on both.
    compared_same(same: usize) =
        match same {
            1 => "One other thing is the same on both.".to_string(),
            _ => format!("{same} other things are the same on both."),
        },
        format!("나머지 {same}개는 두 브랜치에서 같습니다.");
}

impl Lang {
    /// What a mark on a map means.
    pub const fn sign(self, sign: Sign) -> &'static str {
        match (self, sign) {
            (Self::En, Sign::Only) => "only on this branch",
            (Self::En, Sign::Differs) => "different on the other one",
            (Self::Ko, Sign::Only) => "이 브랜치에만 있음",
            (Self::Ko, Sign::Differs) => "다른 브랜치와 상태가 다름",
        }
    }

    /// How something is on a branch.
    pub fn state(self, state: &State) -> SmolStr {
        let word = match state {
            State::Said(text) => return text.clone(),
            State::Role(role) => self.raft_role(*role),
            State::Duty(Duty::Active) => self.duty_active(),
            State::Duty(Duty::Standby) => self.duty_standby(),
            State::Runs => self.runs(),
            State::Down => self.part_down(),
            State::Off => self.power_off(),
        };
        word.into()
    }
}
