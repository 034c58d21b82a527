//! Converts a lesson that is one Markdown file into a script.
//!
//! Code blocks of the language `orrery` hold the directives: those before the first `##` heading
//! set the cluster up, and those below a heading are that step's.

use crate::escape;
use crate::fence::{Fences, Line};

const LANGUAGE: &str = "orrery";

/// Returns the script of a Markdown lesson, or `None` if the text has no `orrery` block. Every
/// directive keeps its line number.
pub fn from_markdown(name: &str, markdown: &str) -> Option<String> {
    let markdown = markdown.trim_start_matches('\u{feff}');
    let mut script = Vec::<&str>::new();
    let mut text = String::new();
    let mut fences = Fences::default();
    let mut has_script = false;
    // The line of the last heading.
    let mut heading = None;
    for line in markdown.lines() {
        let kind = fences.read(line);
        let is_script = matches!(kind, Line::Fence(LANGUAGE) | Line::Code(LANGUAGE));
        let is_heading = kind == Line::Prose && line.starts_with("## ");
        has_script |= is_script;
        if is_heading {
            heading = Some(script.len());
        }
        // A step that says what it is needs no `beat` from its heading.
        if is_script && matches!(line.trim_end(), "beat" | "task" | "action") {
            heading.take().into_iter().for_each(|at| script[at] = "");
        }
        script.push(match (is_heading, kind == Line::Code(LANGUAGE)) {
            (true, _) => "beat",
            (false, true) => line,
            (false, false) => "",
        });
        text.extend([if is_script { "" } else { line }, "\n"]);
    }
    if !has_script {
        return None;
    }
    let language = if text.contains(|c| ('가'..='힣').contains(&c)) { "ko" } else { "en" };
    let name = escape::escape_token(name);
    let text = escape::text(&text);
    Some(format!("{}\ntext {language} {name} {text}\n", script.join("\n")))
}

#[cfg(test)]
mod tests {
    use super::from_markdown;

    #[test]
    fn either_fence_holds_directives_but_not_within_another_block() {
        let lesson = "# A\n```orrery\ncluster bare\n```\n## B\n```orrery\nwait 1s\n```\n";
        let script = from_markdown("a.md", lesson).unwrap();
        assert!(script.contains("cluster bare\n\nbeat\n\nwait 1s"));
        assert_eq!(from_markdown("a.md", &lesson.replace("```", "~~~")), Some(script));
        assert_eq!(from_markdown("a.md", &format!("~~~markdown\n{lesson}~~~\n")), None);
    }
}
