//! Messages for errors from opening a document.

use super::phrases;
use crate::document::{Mistake, Trouble};

phrases! {
    trouble(trouble: &Trouble) = in_english(trouble), in_korean(trouble);
}

fn in_english(trouble: &Trouble) -> String {
    match trouble {
        Trouble::Mistakes(mistakes) => told("The script has errors", mistakes),
        Trouble::Cut(lines) => {
            format!("This link is truncated after {lines} lines. Your cluster is unchanged.")
        }
        Trouble::Damaged => "This link is corrupt. Your cluster is unchanged.".to_owned(),
        Trouble::Newer(form) => {
            format!("This link needs a newer version of Orrery (format {form}).")
        }
        Trouble::NoExample(name) => format!("Example {name} was not found."),
        Trouble::TooLong => "This is too large to open.".to_owned(),
        Trouble::OtherRecord(version) => format!(
            "This was saved with version {version}. It replays here, but some results differ."
        ),
        Trouble::NoSuchCluster(why) => format!("Cannot create the cluster: {why}."),
        Trouble::Stopped => "Canceled. Your cluster is unchanged.".to_owned(),
    }
}

fn in_korean(trouble: &Trouble) -> String {
    match trouble {
        Trouble::Mistakes(mistakes) => told("스크립트에 오류가 있습니다", mistakes),
        Trouble::Cut(lines) => format!(
            "링크의 끝부분이 잘렸습니다. {lines}행까지 읽었고, 기존 클러스터는 그대로입니다."
        ),
        Trouble::Damaged => "링크가 손상되었습니다. 기존 클러스터는 그대로입니다.".to_owned(),
        Trouble::Newer(form) => {
            format!("더 새로운 버전에서 만든 링크({form} 형식)라 여기서는 열 수 없습니다.")
        }
        Trouble::NoExample(name) => format!("이름이 {name}인 예제가 없습니다."),
        Trouble::TooLong => "내용이 너무 길어 열 수 없습니다.".to_owned(),
        Trouble::OtherRecord(version) => format!(
            "{version} 버전에서 저장한 내용입니다. 이 버전에서도 재생되지만 일부 결과가 다릅니다."
        ),
        Trouble::NoSuchCluster(why) => format!("클러스터를 만들 수 없습니다. {why}"),
        Trouble::Stopped => "중단했습니다. 기존 클러스터는 그대로입니다.".to_owned(),
    }
}

/// Appends the first diagnostic and its position to `summary`.
fn told(what: &str, mistakes: &[Mistake]) -> String {
    match mistakes.first() {
        Some(Mistake { file, at, message }) => {
            let file = if file.is_empty() { String::new() } else { format!("{file}:") };
            format!("{what}. {file}{}:{}: {message}", at.line, at.col)
        }
        None => format!("{what}."),
    }
}
