//! Documents: what went wrong when one was opened.

use super::phrases;
use crate::document::{Mistake, Trouble};

phrases! {
    /// What went wrong when a document was opened.
    trouble(trouble: &Trouble) = in_english(trouble), in_korean(trouble);
}

fn in_english(trouble: &Trouble) -> String {
    match trouble {
        Trouble::Mistakes(mistakes) => told("The script has mistakes", mistakes),
        Trouble::Cut(lines) => format!(
            "The end of this link is missing. {lines} lines could be read; your cluster is as it was."
        ),
        Trouble::Damaged => "This link is damaged. Your cluster is as it was.".to_owned(),
        Trouble::Newer(form) => {
            format!("This link was written by a newer version (form {form}), which can open it.")
        }
        Trouble::NoExample(name) => format!("There is no example {name}."),
        Trouble::TooLong => "There is more in it than can be opened here.".to_owned(),
        Trouble::OtherRecord(version) => format!(
            "This was kept with version {version}. This version plays it too, but some things went \
             differently."
        ),
        Trouble::NoSuchCluster(why) => format!("There is no such cluster: {why}."),
        Trouble::Stopped => "Stopped. Your cluster is as it was.".to_owned(),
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
        Trouble::NoSuchCluster(why) => format!("만들 수 없는 클러스터입니다. {why}"),
        Trouble::Stopped => "중단했습니다. 기존 클러스터는 그대로입니다.".to_owned(),
    }
}

/// What is wrong, and the first place where.
fn told(what: &str, mistakes: &[Mistake]) -> String {
    match mistakes.first() {
        Some(Mistake { file, at, message }) => {
            let file = if file.is_empty() { String::new() } else { format!("{file}:") };
            format!("{what}. {file}{}:{}: {message}", at.line, at.col)
        }
        None => format!("{what}."),
    }
}
