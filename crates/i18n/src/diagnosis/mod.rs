//! The sentences of diagnoses, in English and Korean.
//!
//! In a template, `{0}` is an argument, `{이}` is a Korean particle in the form that fits the
//! preceding word, and backticks enclose a name or a command.

mod needs;
mod node;
mod pod;
pub mod request;
mod scheduling;
mod service;
mod workload;

use crate::Texts;
use crate::josa::Josa;
use orrery_view::node::{bytes, cores};
use smol_str::{SmolStr, ToSmolStr};

pub use needs::*;
pub use node::*;
pub use pod::*;
pub use scheduling::*;
pub use service::*;
pub use workload::*;

/// Maximum number of characters shown of an argument.
const ARGUMENT_MAX: usize = 160;

/// How bad a fault is. `Waiting` and `Terminating` end without the user's help.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Severity {
    Failed,
    NotReady,
    Unknown,
    Waiting,
    Terminating,
}

/// The templates of one kind of fault.
pub struct Text {
    pub state: Severity,
    pub cause: Texts,
    /// Empty if the caller supplies the fix.
    pub fix: Texts,
}

/// Defines faults: `NAME: State, English cause, Korean cause, English fix, Korean fix;`.
macro_rules! fault_texts {
    ($($name:ident: $state:ident, $en:literal, $ko:literal, $fix:literal, $ko_fix:literal;)*) => {
        $(pub static $name: super::Text = super::Text {
            state: super::Severity::$state,
            cause: [$en, $ko],
            fix: [$fix, $ko_fix],
        };)*

        pub(super) static FAULTS: &[(&str, &super::Text)] = &[$((stringify!($name), &$name)),*];
    };
}

/// Defines labels and single sentences: `NAME = English, Korean;`.
macro_rules! labels {
    ($($name:ident = $en:literal, $ko:literal;)*) => {
        $(pub const $name: crate::Texts = [$en, $ko];)*
    };
}

use fault_texts;
pub(crate) use labels;

labels! {
    OPEN = "Open the {0}", "{0} 보기";
    SHOW_WHY = "Show why", "원인 보기";
    CREATE_PLACEHOLDERS = "Create placeholders", "더미 오브젝트 만들기";
    PLACEHOLDERS = "The button creates placeholders for:", "버튼을 누르면 다음 오브젝트를 더미로 만듭니다:";
    NO_DEFINITION = "The {0} was refused, because the cluster has no CRD for it, and Orrery does not simulate its operator. You can leave it out.",
        "{0}의 CRD가 클러스터에 없어 생성이 거부되었습니다. Orrery는 해당 오퍼레이터를 시뮬레이션하지 않습니다. 이 오브젝트는 빼고 적용해도 됩니다.";
    MISSING_OBJECTS = "Missing:", "없는 오브젝트:";
    CAUSES_OMITTED = "{0} further steps are not shown", "중간의 {0}단계는 생략했습니다";
    CHANGES_OMITTED = "Changes before the last {0} are not shown", "변경은 최근 {0}개만 표시합니다";
    TERMINAL_BUSY = "The terminal is in use. Press Ctrl+C there, or type `exit`, before you use a button.",
        "터미널이 사용 중입니다. 버튼을 누르기 전에 터미널에서 Ctrl+C를 누르거나 `exit`를 입력하세요.";
    COMMAND_RUNS = "The buttons wait for this command to end: `{0}`", "이 명령이 끝나야 버튼이 실행됩니다: `{0}`";
    INTERRUPT = "Stop the command", "명령 중단";
    DRILL = "A drill is in progress. Causes are hidden until you fix the fault or show the answer.",
        "장애 대응 연습 중입니다. 장애를 해결하거나 정답을 볼 때까지 원인을 숨깁니다.";
    NOT_SIMULATED = "Orrery does not simulate `{0}` of {1}. A real cluster may behave differently.",
        "Orrery는 {1}의 `{0}`{을} 시뮬레이션하지 않습니다. 실제 클러스터에서는 다르게 동작할 수 있습니다.";
    SYMPTOM = "`{0}` is {1}", "`{0}`의 상태는 {1}입니다";
    SYMPTOM_NOT_READY = "`{0}` is not ready", "`{0}`{이} 준비되지 않았습니다";
}

/// Returns every kind of fault with its name.
pub fn faults() -> impl Iterator<Item = (&'static str, &'static Text)> {
    let all = [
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

/// Fills in a template in both languages.
pub fn format_both(templates: Texts, args: &[&dyn std::fmt::Display]) -> [SmolStr; 2] {
    let args: Vec<String> = args.iter().map(ToString::to_string).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    templates.map(|template| format(template, &args).into())
}

/// Fills in a template. Arguments are inserted as they are, never read as templates.
pub fn format(template: &str, args: &[&str]) -> String {
    let mut parts = template.split('{');
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (name, rest) = part.split_once('}').unwrap_or(("", part));
        let particle = match name {
            "은" => Some(Josa::Topic),
            "이" => Some(Josa::Subject),
            "을" => Some(Josa::Object),
            "과" => Some(Josa::With),
            "으로" => Some(Josa::Toward),
            _ => None,
        };
        out += particle.map_or("", |particle| particle.after(&out));
        let argument = name.parse().ok().and_then(|at: usize| args.get(at));
        let shown = argument.into_iter().flat_map(|it| it.chars()).take(ARGUMENT_MAX);
        out.extend(shown.map(|c| if c == '`' { '\'' } else { c }));
        out += rest;
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn particles_fit_their_arguments_and_arguments_stay_text() {
        assert_eq!(format("`{0}`{이} {1}{을}", &["web", "api"]), "`web`이 api를");
        assert_eq!(format("`{0}` {1}", &["{1}`", "b"]), "`{1}'` b");
    }
}
