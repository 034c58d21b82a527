//! Joins a lesson's script with the Markdown files that hold its text.

use crate::escape;

/// The languages of a lesson, in the order in which its texts are stored.
pub const LANGUAGES: [&str; 2] = ["en", "ko"];

/// Appends to a script the lesson text from its sibling files: for `a/spread.case`,
/// `a/spread.en.md` or `a/en.md`, and likewise for Korean. `read` returns a file's text, or `None`
/// if it does not exist.
pub fn with_translations(
    path: &str,
    script: &str,
    read: impl Fn(&str) -> Option<String>,
) -> String {
    let dir_len = path.rfind('/').map_or(0, |slash| slash + 1);
    let stem = path.rfind('.').filter(|dot| *dot > dir_len).unwrap_or(path.len());
    let mut out = script.to_owned();
    let mut directives = script.lines().filter_map(|line| line.split_whitespace().next());
    if !directives.any(|name| matches!(name, "beat" | "task" | "action")) {
        return out;
    }
    for language in LANGUAGES {
        let names = [format!("{}.", &path[..stem]), path[..dir_len].to_owned()];
        let found = names.into_iter().find_map(|name| {
            let name = format!("{name}{language}.md");
            read(&name).map(|text| (name, text))
        });
        if let Some((name, text)) = found {
            let break_before = if out.ends_with('\n') { "" } else { "\n" };
            let name = escape::escape_token(&name[dir_len..]);
            let text = escape::text(&text);
            out += &format!("{break_before}text {language} {name} {text}\n");
        }
    }
    out
}
