//! The sentences of diagnoses, in English and Korean.

mod app;
mod needs;
mod node;
mod pod;
mod remedies;
pub mod request;
mod scheduling;
mod service;
mod workload;

use std::fmt::Display;

use crate::{Message, Texts};
use orrery_lang::amount::{bytes, cores};
use smol_str::{SmolStr, ToSmolStr};

pub use app::*;
pub use needs::*;
pub use node::*;
pub use pod::*;
pub use remedies::*;
pub use scheduling::*;
pub use service::*;
pub use workload::*;

/// The state in which a fault leaves its object. The last two end without the user's help.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum State {
    #[default]
    Failed,
    NotReady,
    Unknown,
    Waiting,
    Terminating,
}

/// The sentences about one fault.
pub struct Fault {
    pub state: State,
    pub cause: Message,
    /// Empty if the caller supplies the fix.
    pub fix: Message,
}

impl Fault {
    #[inline(never)]
    fn new(
        state: State,
        [cause, fix]: &[Texts; 2],
        names: &'static str,
        values: &[&dyn Display],
    ) -> Self {
        Self {
            state,
            cause: Message::new(cause, names, values),
            fix: Message::new(fix, names, values),
        }
    }
}

crate::texts! {
    open(kind: &str) = "Open the {kind}", "{kind} 보기";
    WHY = "Why", "원인 보기";
    PLACEHOLDERS = "The button creates placeholders for:", "버튼을 누르면 다음 오브젝트를 더미로 만듭니다:";
    no_definition(kind: &str) =
        "The {kind} was refused, because the cluster has no CRD for it, and Orrery does not simulate its operator. You can leave it out.",
        "{kind}의 CRD가 클러스터에 없어 생성이 거부되었습니다. Orrery는 해당 오퍼레이터를 시뮬레이션하지 않습니다. 이 오브젝트는 빼고 적용해도 됩니다.";
    causes_omitted(count: usize) =
        "{count} further steps are not shown",
        "중간의 {count}단계는 생략했습니다";
    changes_omitted(count: usize) =
        "Changes before the last {count} are not shown",
        "변경은 최근 {count}개만 표시합니다";
    INTERRUPT = "Stop the command", "명령 중단";
    DRILL = "A drill is in progress. Causes are hidden until you fix the fault or show the answer.",
        "장애 대응 연습 중입니다. 장애를 해결하거나 정답을 볼 때까지 원인을 숨깁니다.";
    not_simulated(option: &str, program: &str) =
        "Orrery does not simulate `{option}` of {program}. A real cluster may behave differently.",
        "Orrery는 {program}의 `{option}`{을} 시뮬레이션하지 않습니다. 실제 클러스터에서는 다르게 동작할 수 있습니다.";
    symptom(name: &str, status: &str) =
        "`{name}` is {status}",
        "`{name}`의 상태는 {status}입니다";
    symptom_not_ready(name: &str) = "`{name}` is not ready", "`{name}`{이} 준비되지 않았습니다";
}

/// Returns the name of every kind of fault, with the templates of its cause.
pub fn faults() -> impl Iterator<Item = (&'static str, Texts)> {
    let all = [
        app::FAULTS,
        needs::FAULTS,
        node::FAULTS,
        pod::FAULTS,
        scheduling::FAULTS,
        service::FAULTS,
        workload::FAULTS,
    ];
    all.into_iter().flatten().copied()
}

/// Formats a resource quantity as in a manifest.
pub fn amount(resource: &str, amount: i64) -> SmolStr {
    let amount = amount.max(0).cast_unsigned();
    match resource {
        "cpu" => cores(amount).into(),
        "memory" | "ephemeral-storage" => bytes(amount).into(),
        _ => amount.to_smolstr(),
    }
}
