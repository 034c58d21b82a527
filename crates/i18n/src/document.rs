//! Messages for errors from opening a document.

use super::phrases;
use orrery_view::document::{OpenError, ScriptDiagnostic};

phrases! {
    open_error(open_error: &OpenError) = in_english(open_error), in_korean(open_error);
}

fn in_english(error: &OpenError) -> String {
    match error {
        OpenError::Script(diagnostics) => with_first_error("The script has errors", diagnostics),
        OpenError::Truncated(lines) => {
            format!("This link is truncated after line {lines}. Your cluster is unchanged.")
        }
        OpenError::Damaged => "This link is corrupt. Your cluster is unchanged.".to_owned(),
        OpenError::NewerFormat(form) => {
            format!("This link needs a newer version of Orrery (format {form}).")
        }
        OpenError::UnknownExample(name) => format!("Example {name} was not found."),
        OpenError::TooLong => "This is too large to open.".to_owned(),
        OpenError::ReplayDiffers(version) => format!(
            "This was saved with version {version}. Timings and generated names may differ."
        ),
        OpenError::DrillMayDiffer(version) => {
            format!("This was saved with version {version}. The drill may inject another fault.")
        }
        OpenError::InvalidCluster(reason) => format!("Cannot create the cluster: {reason}."),
        OpenError::Interrupted => "Canceled. Your cluster is unchanged.".to_owned(),
    }
}

fn in_korean(error: &OpenError) -> String {
    match error {
        OpenError::Script(diagnostics) => {
            with_first_error("스크립트에 오류가 있습니다", diagnostics)
        }
        OpenError::Truncated(lines) => format!(
            "링크의 끝부분이 잘렸습니다. {lines}행까지 읽었고, 기존 클러스터는 그대로입니다."
        ),
        OpenError::Damaged => "링크가 손상되었습니다. 기존 클러스터는 그대로입니다.".to_owned(),
        OpenError::NewerFormat(form) => {
            format!("더 새로운 버전에서 만든 링크({form} 형식)라 여기서는 열 수 없습니다.")
        }
        OpenError::UnknownExample(name) => format!("이름이 {name}인 예제가 없습니다."),
        OpenError::TooLong => "내용이 너무 길어 열 수 없습니다.".to_owned(),
        OpenError::ReplayDiffers(version) => format!(
            "{version} 버전에서 저장한 내용입니다. 타이밍과 자동 생성된 이름이 다를 수 있습니다."
        ),
        OpenError::DrillMayDiffer(version) => {
            format!("{version} 버전에서 저장한 내용입니다. 다른 장애가 주입될 수 있습니다.")
        }
        OpenError::InvalidCluster(reason) => format!("클러스터를 만들 수 없습니다. {reason}"),
        OpenError::Interrupted => "중단했습니다. 기존 클러스터는 그대로입니다.".to_owned(),
    }
}

/// Appends the first diagnostic and its position to `summary`.
fn with_first_error(summary: &str, diagnostics: &[ScriptDiagnostic]) -> String {
    match diagnostics.first() {
        Some(ScriptDiagnostic { file, at, message }) => {
            let file = if file.is_empty() { String::new() } else { format!("{file}:") };
            format!("{summary}. {file}{}:{}: {message}", at.line, at.col)
        }
        None => format!("{summary}."),
    }
}
