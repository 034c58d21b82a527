//! Tests that each action has one name in each language, on the page and in the lessons.

use std::fs;
use std::path::Path;

/// The name of each action, and the names that it must not have.
const NAMES: [(&str, &[&str]); 18] = [
    ("Provide what is missing", &["Create placeholders"]),
    ("없는 것 모두 준비", &["더미 오브젝트 만들기"]),
    ("Scale", &["Scale…"]),
    ("스케일", &["스케일…", "스케일 조정", "스케일 조정…"]),
    ("Update the image", &["Update…", "Set image", "Set image…"]),
    ("이미지 업데이트", &["업데이트…", "이미지 변경", "이미지 변경…"]),
    ("Roll back", &["Undo rollout"]),
    ("사용자 보내기", &["사용자 요청 보내기"]),
    ("Why", &["Show why", "Root cause", "Explain the latest failure"]),
    ("원인 보기", &["이유", "이유 보기", "근본 원인", "마지막 실패의 원인 보기"]),
    ("Trace", &["See how it happened"]),
    ("과정 보기", &["추적", "진행 과정 보기"]),
    ("Look inside", &["Look inside a pod", "Look inside the pod"]),
    ("내부 보기", &["파드 안 들여다보기", "파드 내부 보기"]),
    ("Repair", &["Remove the exit annotation", "Clear all faults"]),
    ("복구", &["종료 어노테이션 제거"]),
    ("상세", &["상세 정보"]),
    ("Skip", &["Skip ahead"]),
];

/// Returns the text of all files below a folder.
fn read_all(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(entries) => entries.map(|it| read_all(&it.unwrap().path())).collect(),
        Err(_) => String::from_utf8_lossy(&fs::read(path).unwrap()).into_owned(),
    }
}

#[test]
fn no_text_has_a_second_name_for_an_action() {
    let own = read_all(Path::new("src")).replace(include_str!("names_tests.rs"), "");
    let texts = own + &read_all(Path::new("../../findings/finding-texts/src"));
    // A term that a lesson defines is followed by its English form, and is no control.
    let lessons = read_all(Path::new("../../../examples/lessons")).replace("**(", "(");
    let mut errors = Vec::new();
    for (name, others) in NAMES {
        assert!(texts.contains(&format!("\"{name}\"")), "no text is {name}");
        for other in others {
            let is_quoted =
                [format!("*{other}*"), format!("“{other}”")].iter().any(|it| lessons.contains(it));
            if is_quoted || texts.contains(&format!("\"{other}\"")) {
                errors.push(format!("write \"{name}\" for \"{other}\""));
            }
        }
    }
    assert!(errors.is_empty(), "{errors:#?}");
}
