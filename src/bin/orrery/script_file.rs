//! Reads a script or a lesson from its files, and shows each error with its source line.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use orrery::scenario::{self, Script, ScriptError};

use crate::read_text;

/// A script, and the files that it comes from.
pub(crate) struct ScriptFile {
    path: PathBuf,
    /// The script, with its lesson texts.
    pub text: String,
    /// The lines of each file that was read, by its name in [`ScriptError::file`]. A script can put
    /// any name there, so no file is opened for an error.
    sources: BTreeMap<String, Vec<String>>,
}

impl ScriptFile {
    /// Wraps a script that was generated from `path`, and so has no source lines.
    pub(crate) fn generated(path: &Path, text: String) -> Self {
        Self { path: path.to_owned(), text, sources: BTreeMap::new() }
    }

    /// Reads a script with the lesson texts beside it, or a lesson that is one Markdown file.
    pub(crate) fn read(path: &Path) -> Result<Self, String> {
        Self::with_lesson_texts(path, &read_text(path)?)
    }

    fn with_lesson_texts(path: &Path, source: &str) -> Result<Self, String> {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let sources = RefCell::new(BTreeMap::new());
        let keep = |name: &str, text: &str| {
            sources.borrow_mut().insert(name.to_owned(), text.lines().map(str::to_owned).collect());
        };
        keep("", source);
        let text = if is_markdown(path) {
            keep(&name, source);
            let error = || format!("{}: there is no ```orrery block in it", path.display());
            scenario::from_markdown(&name, source).ok_or_else(error)?
        } else {
            let error = OnceCell::new();
            let text = scenario::with_translations(&name, source, |name| {
                let file = Some(sibling(path, name)).filter(|file| file.exists())?;
                let text = read_text(&file).map_err(|reason| error.set(reason)).ok()?;
                keep(name, &text);
                Some(text)
            });
            error.into_inner().map_or(Ok(text), Err)?
        };
        Ok(Self { path: path.to_owned(), text, sources: sources.into_inner() })
    }

    /// Parses the script, or describes all its errors.
    pub(crate) fn parse(&self) -> Result<Script, String> {
        let (script, errors) = Script::parse(&self.text);
        match errors.is_empty() {
            true => Ok(script),
            false => Err(errors.iter().map(|error| self.describe(error)).collect()),
        }
    }

    /// Returns the line `FILE:LINE:COLUMN: MESSAGE`, which editors parse, and then the source line.
    pub(crate) fn describe(&self, error: &ScriptError) -> String {
        let ScriptError { file, line, column, message } = error;
        let path = if file.is_empty() { self.path.clone() } else { sibling(&self.path, file) };
        let source = self.sources.get(file).and_then(|lines| lines.get(line.checked_sub(1)?));
        let snippet = source.map(|source| snippet(source, error)).unwrap_or_default();
        format!("{}:{line}:{column}: {message}\n{snippet}", path.display())
    }
}

/// Reads a script to run it. That needs no lesson texts, but errors in them are reported.
pub(crate) fn read_script(path: &Path) -> Result<Script, String> {
    let text = read_text(path)?;
    let file = ScriptFile::with_lesson_texts(path, &text)?;
    let with_texts = file.parse()?;
    if is_markdown(path) { Ok(with_texts) } else { ScriptFile { text, ..file }.parse() }
}

/// A lesson on a site can end in `.md.txt`, which site generators copy and do not render.
pub(crate) fn is_markdown(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy().to_ascii_lowercase();
    name.ends_with(".md") || name.ends_with(".md.txt")
}

/// Returns the file `name` beside `script`. A name that starts with the script's stem gets the
/// stem's own bytes, which may not be UTF-8.
fn sibling(script: &Path, name: &str) -> PathBuf {
    let mut stem = script.file_stem().unwrap_or_default().to_owned();
    let Some(suffix) = name.strip_prefix(&*stem.to_string_lossy()) else {
        return script.with_file_name(name);
    };
    stem.push(suffix);
    script.with_file_name(stem)
}

/// Renders a source line, and underlines the word at the error's column.
fn snippet(line: &str, error: &ScriptError) -> String {
    let first = line.char_indices().nth(error.column.saturating_sub(1));
    let start = first.map_or(line.len(), |(at, _)| at);
    let end = line[start..].find(char::is_whitespace).map_or(line.len(), |length| start + length);
    let word = AnnotationKind::Primary.span(start..end);
    let snippet = Snippet::source(line).line_start(error.line).annotation(word);
    Renderer::plain().render(&[Group::with_level(Level::ERROR).element(snippet)]) + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_position_in_any_line_can_be_described() {
        let source = format!("\n\t한글 é\u{301} x\n{}\n", "가나 ".repeat(70));
        let file = ScriptFile::with_lesson_texts(Path::new("a.case"), &source).unwrap();
        for line in 0..5 {
            for column in 0..220 {
                let error = ScriptError { file: String::new(), line, column, message: "no".into() };
                let text = file.describe(&error);
                assert!(text.starts_with(&format!("a.case:{line}:{column}: no\n")), "{text}");
                assert_eq!(text.contains('|'), (1..=3).contains(&line), "{text}");
            }
        }
    }
}
