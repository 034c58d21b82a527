//! Messages for errors from opening a document.

use orrery_view::document::{OpenError, ScriptDiagnostic};

use crate::Lang;

crate::texts! {
    SCRIPT = "The script has errors", "스크립트에 오류가 있습니다";
    truncated(lines: usize) = "This link is truncated after line {lines}. Your cluster is unchanged.",
        "링크의 끝부분이 잘렸습니다. {lines}행까지 읽었고, 기존 클러스터는 그대로입니다.";
    DAMAGED = "This link is corrupt. Your cluster is unchanged.",
        "링크가 손상되었습니다. 기존 클러스터는 그대로입니다.";
    newer_format(format: &str) = "This link needs a newer version of Orrery (format {format}).",
        "더 새로운 버전에서 만든 링크({format} 형식)라 여기서는 열 수 없습니다.";
    unknown_example(name: &str) = "Example {name} was not found.", "이름이 {name}인 예제가 없습니다.";
    TOO_LONG = "This is too large to open.", "내용이 너무 길어 열 수 없습니다.";
    replay_differs(version: &str) =
        "This was saved with version {version}. Timings and generated names may differ.",
        "{version} 버전에서 저장한 내용입니다. 타이밍과 자동 생성된 이름이 다를 수 있습니다.";
    drill_may_differ(version: &str) =
        "This was saved with version {version}. The drill may inject another fault.",
        "{version} 버전에서 저장한 내용입니다. 다른 장애가 주입될 수 있습니다.";
    invalid_cluster(reason: &str) = "Cannot create the cluster: {reason}.",
        "클러스터를 만들 수 없습니다. {reason}";
    INTERRUPTED = "Canceled. Your cluster is unchanged.", "중단했습니다. 기존 클러스터는 그대로입니다.";
}

/// Words an error or a warning from opening a document.
pub fn open_error(error: &OpenError, lang: Lang) -> String {
    let message = match error {
        OpenError::Script(diagnostics) => return with_first_error(SCRIPT[lang], diagnostics),
        OpenError::Truncated(lines) => truncated(*lines),
        OpenError::Damaged => DAMAGED.into(),
        OpenError::NewerFormat(format) => newer_format(format),
        OpenError::UnknownExample(name) => unknown_example(name),
        OpenError::TooLong => TOO_LONG.into(),
        OpenError::ReplayDiffers(version) => replay_differs(version),
        OpenError::DrillMayDiffer(version) => drill_may_differ(version),
        OpenError::InvalidCluster(reason) => invalid_cluster(reason),
        OpenError::Interrupted => INTERRUPTED.into(),
    };
    message.text(lang)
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
