//! Words a draft's goal about one field, in English and Korean.
//!
//! A Korean goal ends in a noun, because a statement would read as false until the goal is met.

use super::values::Field;
use crate::goal::path::{Segment, field_name, segments};

/// Maximum length of a value that a sentence quotes.
pub(super) const QUOTED_MAX: usize = 80;

/// Returns whether a text can stand between backticks in a sentence.
pub(super) fn is_quotable(text: &str) -> bool {
    text.len() <= QUOTED_MAX && !text.contains(['\n', '`'])
}

/// Returns the sentence for a field of `object`. It does not quote an encoded value.
pub(super) fn of_field(field: &Field, object: &str, is_encoded: bool) -> [String; 2] {
    let Field { path, value, is_removed } = field;
    let is_quoted = !is_encoded && is_quotable(value);
    if is_quoted
        && !is_removed
        && let Some([en, ko]) = in_words(path, value)
    {
        return [format!("{object} {en}."), format!("{object}: {ko}")];
    }
    let name = field_name(path);
    let is_item = segments(path).contains(&Segment::All);
    let [en, ko] = match (is_quoted, is_removed, is_item) {
        (false, false, _) => ["has the required value".into(), "값 일치".into()],
        (false, true, _) => ["has lost its old value".into(), "이전 값 제거".into()],
        (true, true, _) => [format!("is no longer `{value}`"), format!("값에서 `{value}` 제거")],
        (true, false, true) => [format!("includes `{value}`"), format!("값에 `{value}` 포함")],
        (true, false, false) => [format!("is `{value}`"), format!("값이 `{value}`")],
    };
    [format!("The `{name}` of {object} {en}."), format!("{object}: `{name}` {ko}")]
}

/// Says what the value of a common field means.
fn in_words(path: &str, value: &str) -> Option<[String; 2]> {
    use Segment::{Item, Key};
    Some(match segments(path)[..] {
        [.., Key("containers"), _, Key("image")] => {
            [format!("runs the image `{value}`"), format!("`{value}` 이미지 사용")]
        }
        [.., Key("env"), Item("name", name), Key("value")] => [
            format!("sets the variable `{name}` to `{value}`"),
            format!("환경 변수 `{name}={value}` 설정"),
        ],
        [.., Key("resources"), Key("requests"), Key(name)] => {
            [format!("requests `{value}` of {name}"), format!("{name} 요청 `{value}`")]
        }
        [.., Key("resources"), Key("limits"), Key(name)] => {
            [format!("is limited to `{value}` of {name}"), format!("{name} 제한 `{value}`")]
        }
        [.., Key("containerPort")] => {
            [format!("declares the port {value}"), format!("컨테이너 포트 {value} 선언")]
        }
        [.., Key("mountPath")] => {
            [format!("mounts a volume at `{value}`"), format!("`{value}`에 볼륨 마운트")]
        }
        [.., Key("nodeSelector"), Key(name)] => [
            format!("runs only on nodes with the label `{name}={value}`"),
            format!("`{name}={value}` 레이블이 있는 노드에서만 실행"),
        ],
        [Key("metadata"), Key("labels"), Key(name)] => {
            [format!("has the label `{name}={value}`"), format!("`{name}={value}` 레이블 있음")]
        }
        [Key("metadata"), Key("annotations"), Key(name)] => [
            format!("has the annotation `{name}={value}`"),
            format!("`{name}={value}` 어노테이션 있음"),
        ],
        [Key("data"), Key(name)] => {
            [format!("holds `{value}` under `{name}`"), format!("`{name}` 키의 값이 `{value}`")]
        }
        [Key("spec"), Key("hard"), Key(name)] => {
            [format!("allows at most `{value}` of `{name}`"), format!("`{name}` 최대 `{value}`")]
        }
        [Key("spec"), Key("schedule")] => {
            [format!("runs on the schedule `{value}`"), format!("`{value}` 일정으로 실행")]
        }
        [Key("spec"), Key("unschedulable")] => {
            ["is cordoned".to_owned(), "스케줄링 중지(cordon)".to_owned()]
        }
        _ => return None,
    })
}
