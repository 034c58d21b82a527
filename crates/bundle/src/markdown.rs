//! Converts a lesson that is one Markdown file into a script.
//!
//! Code blocks of the language `orrery` hold the directives: those before the first `##` heading
//! set the cluster up, and those below a heading are that step's.

use crate::escape;

const FENCE: &str = "```";
const OPENING: &str = "```orrery";

/// Returns the script of a Markdown lesson, or `None` if the text has no `orrery` block. Every
/// directive keeps its line number.
pub fn from_markdown(name: &str, markdown: &str) -> Option<String> {
    let markdown = markdown.trim_start_matches('\u{feff}');
    markdown.lines().find(|line| line.trim_end() == OPENING)?;
    let (mut script, mut text) = (Vec::<&str>::new(), String::new());
    // Whether a code block is open and holds directives, and the line of the last heading.
    let (mut block, mut heading) = (None, None);
    for line in markdown.lines() {
        let is_fence = line.starts_with(FENCE);
        let is_script = block.unwrap_or(line.trim_end() == OPENING);
        let is_heading = block.is_none() && line.starts_with("## ");
        if is_heading {
            heading = Some(script.len());
        }
        // A step that says what it is needs no `beat` from its heading.
        if is_script && matches!(line.trim_end(), "beat" | "task" | "action") {
            heading.take().into_iter().for_each(|at| script[at] = "");
        }
        script.push(match (is_heading, is_script && !is_fence) {
            (true, _) => "beat",
            (false, true) => line,
            (false, false) => "",
        });
        text.extend([if is_script { "" } else { line }, "\n"]);
        if is_fence {
            block = block.is_none().then_some(is_script);
        }
    }
    let language = if text.contains(|c| ('가'..='힣').contains(&c)) { "ko" } else { "en" };
    let (name, text) = (escape::escape_token(name), escape::text(&text));
    Some(format!("{}\ntext {language} {name} {text}\n", script.join("\n")))
}
