//! Fills in `<your-name>` and `${NAME}`, except in files, commands and prose.

use orrery_api::{Value, base64};

use super::{Form, Line, suggest};
use crate::text;

/// The longest line, in bytes, that is searched.
const LINE_MAX: usize = 400;
/// The fields in which angle brackets are content.
const FREE_TEXT: [&str; 8] =
    ["command", "args", "annotations", "description", "message", "schema", "status", "expression"];

/// Returns the characters with which a placeholder starts in a line.
fn starts(line: &str) -> &'static [char] {
    if text::key(line) == "image" { &['<', '$', '['] } else { &['<', '$'] }
}

/// Returns the `<placeholder>` that `rest` starts with. In a setting, it may also be markup.
fn bracketed(rest: &str, is_within_setting: bool) -> Option<&str> {
    if let Some((name, _)) = rest.strip_prefix('[').and_then(|it| it.split_once("]/")) {
        // As in `[YOUR ID]/web`, which is no list.
        let is_name = name.chars().all(|c| c.is_alphabetic() || "-_ ".contains(c));
        return (is_name && !is_within_setting).then(|| &rest[..name.len() + 2]);
    }
    let (name, _) = rest.strip_prefix('<')?.split_once('>')?;
    let is_name = name.starts_with(char::is_alphabetic)
        && name.chars().all(|c| c.is_alphanumeric() || "-_ ./:".contains(c));
    let is_markup = is_within_setting && !name.contains(['-', '_']);
    (is_name && !is_markup).then(|| &rest[..name.len() + 2])
}

/// Returns the `$NAME`, `${NAME}` or `${{ name }}` that `rest` starts with.
fn variable(rest: &str) -> Option<&str> {
    let name = rest.strip_prefix('$')?;
    let length = if name.starts_with("{{") {
        name.find("}}")? + 2
    } else if name.starts_with('{') {
        name.find('}')? + 1
    } else {
        name.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(name.len())
    };
    (length > 0).then(|| &rest[..=length])
}

/// Returns the filled text, which has the same lines, and the rows that had placeholders.
pub(super) fn fill(text: &str, known: &[Line], form: &mut Form) -> (String, Vec<usize>) {
    let mut lines = text::owned(text);
    let mut rows = Vec::new();
    // The enclosing keys with their columns.
    let mut keys: Vec<(usize, &str)> = Vec::new();
    for (row, line) in text::structure(text).into_iter().enumerate() {
        if !text::key(line).is_empty() {
            let column = text::body_column(line);
            keys.truncate(keys.partition_point(|it| it.0 < column));
            keys.push((column, text::key(line)));
        }
        let is_under = |names: &[&str]| keys.iter().any(|it| names.contains(&it.1));
        let is_entry = !text::key(line).is_empty() || text::is_item(line);
        if !line.contains(starts(line))
            || line.len() > LINE_MAX
            || !is_entry
            || known[row].is_profile
            || is_under(&FREE_TEXT)
        {
            continue;
        }
        let place = Place {
            has_variable: known[row].has_variable || known[row].has_action && line.contains("${{"),
            is_setting: is_under(&["data", "stringData", "value"]),
            is_base64: known[row].is_secret && is_under(&["data"]),
        };
        if let Some(filled) = fill_line(line, &place, form) {
            lines[row] = filled;
            rows.push(row);
        }
    }
    (text::join(&lines), rows)
}

struct Place {
    has_variable: bool,
    is_setting: bool,
    is_base64: bool,
}

fn fill_line(line: &str, place: &Place, form: &mut Form) -> Option<String> {
    let code = text::code(line);
    let value = text::value(line);
    let bare = value.trim_matches(['"', '\'']);
    let is_whole = bracketed(bare, false) == Some(bare);
    let is_content = ["</", "/>", "(", "\\", "command", "args"].iter().any(|it| value.contains(it));
    let mut filled = String::new();
    let mut rest = code;
    while let Some(at) = rest.find(starts(line)) {
        filled += &rest[..at];
        rest = &rest[at..];
        let bracketed = bracketed(rest, place.is_setting && !is_whole).filter(|_| !is_content);
        let Some(written) = bracketed.or(variable(rest).filter(|_| place.has_variable)) else {
            filled += &rest[..1];
            rest = &rest[1..];
            continue;
        };
        rest = &rest[written.len()..];
        let inner = written.trim_matches(['$', '{', '}', ' ']);
        let with_default = inner.split_once(":-").or(inner.split_once(":="));
        let name = match bracketed {
            Some(name) => name.to_owned(),
            None => format!("${{{}}}", with_default.map_or(inner, |it| it.0)),
        };
        let suggestion = match with_default {
            Some((_, default)) => default.to_owned(),
            None if place.is_base64 => base64::encode_text("example"),
            None => suggest::value(&name, &filled, rest, &form.port).to_owned(),
        };
        let answer = form.ask(&name, &suggestion);
        if place.is_setting && bare == written {
            let head = &code[..code.len() - value.len()];
            return Some([head, &Value::from(answer).to_json(), &line[code.len()..]].concat());
        }
        filled += &answer;
    }
    filled += rest;
    (filled != code).then(|| filled + &line[code.len()..])
}
