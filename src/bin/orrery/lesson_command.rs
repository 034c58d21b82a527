//! `orrery lesson check`: checks lessons, several at a time.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use orrery::scenario::{self, Script};

use crate::script_file::{ScriptFile, is_markdown};
use crate::threads::{cores, in_parallel};
use crate::{CommandResult, files_below, read_text};

/// Runs `orrery lesson check PATH...`.
pub(crate) fn check_all(paths: &[PathBuf], is_strict: bool) -> CommandResult {
    let mut files = Vec::new();
    for path in paths {
        files.extend(lessons_below(path)?);
    }
    let passed = AtomicUsize::new(0);
    in_parallel(cores(), files.len(), &|at| {
        let (text, has_passed) = check(&files[at], is_strict);
        print!("{text}");
        passed.fetch_add(usize::from(has_passed), Ordering::Relaxed);
    });
    let passed = passed.into_inner();
    println!("{passed} of {} lessons pass", files.len());
    Ok(passed == files.len())
}

/// Returns the file at `path`, or the scripts and Markdown lessons in that directory.
fn lessons_below(path: &Path) -> Result<Vec<PathBuf>, String> {
    let mut files = files_below(path, "case")?;
    if path.is_dir() {
        let is_lesson = |text: String| scenario::from_markdown("", &text).is_some();
        let texts = files_below(path, "md")?.into_iter().chain(files_below(path, "txt")?);
        let markdown = texts.filter(|file| is_markdown(file));
        files.extend(markdown.filter(|file| read_text(file).is_ok_and(is_lesson)));
    }
    match files.is_empty() {
        true => Err(format!("{}: there is no lesson here", path.display())),
        false => Ok(files),
    }
}

/// Returns the report on one lesson, and whether it passed.
fn check(file: &Path, is_strict: bool) -> (String, bool) {
    let lesson = match ScriptFile::read(file) {
        Ok(lesson) => lesson,
        Err(error) => return (format!("{error}\n"), false),
    };
    let (script, mut errors) = Script::parse(&lesson.text);
    let mut warnings = orrery_scenario::text_warnings(&lesson.text);
    if errors.is_empty() && script.beats.is_empty() {
        return (format!("{}: this script has no beat or task\n", file.display()), false);
    }
    let mut lines = Vec::new();
    if errors.is_empty() {
        let report = scenario::check_lesson(&script);
        let answer =
            |(line, answer): (usize, String)| format!("  line {line} answers {answer:?}\n");
        lines.extend(report.answers.into_iter().map(answer));
        errors = report.errors;
        if is_strict {
            errors.extend(orrery_scenario::strict_errors(&script));
        }
    }
    // A draft is a Markdown lesson. Playing every script once more for each value would be slow.
    if errors.is_empty() && is_markdown(file) {
        warnings.extend(orrery_scenario::unchecked_values(&script));
    }
    lines.extend(warnings.iter().map(|it| format!("warning: {}", lesson.describe(it))));
    lines.extend(errors.iter().map(|error| lesson.describe(error)));
    let verdict = if errors.is_empty() { "ok" } else { "FAILED" };
    (format!("{verdict} {}\n{}", file.display(), lines.concat()), errors.is_empty())
}
