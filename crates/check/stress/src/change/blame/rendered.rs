//! Finds the edit behind a changed field of rendered output: in values, a patch or a helper.

use std::collections::BTreeSet;

use crate::change::diff::FieldDiff;
use orrery_api::{Step, Value};
use orrery_report::{Recipe, Source};

/// The most changed lines that are compared with a field.
const LINES_MAX: usize = 2000;

/// A line that is new, or that is removed.
pub(super) struct EditedLine<'a> {
    pub file: &'a str,
    /// Its number in the new file. For a removed line, that of the line before it.
    pub line: u32,
    pub is_removed: bool,
    text: &'a str,
    /// Its key after that of its parent, such as `.service.port`.
    name: String,
}

/// Returns the lines in which the files of two recipes differ, without comments.
pub(super) fn edited_lines<'a>(old: &'a Recipe, new: &'a Recipe) -> Vec<EditedLine<'a>> {
    let values = new.values.iter().enumerate().map(|(at, it)| (it, old.values.get(at)));
    let files = new.files.iter().filter(|it| !it.name.ends_with(".tgz"));
    let files = files.filter(|it| !is_unused_values(new, it));
    let files = files.map(|it| (it, counterpart(&it.name, [old, new])));
    let mut all = Vec::new();
    for (file, before) in values.rev().chain(files) {
        let old_lines: Vec<&str> = before.map_or("", |it| &it.text).lines().collect();
        let new_lines: Vec<&str> = file.text.lines().collect();
        for block in orrery_diff::blocks(&old_lines, &new_lines).iter().filter(|it| !it.same) {
            let added = block.new.clone().map(|at| (at, false));
            for (at, is_removed) in added.chain(block.old.clone().map(|at| (at, true))) {
                let lines = if is_removed { &old_lines } else { &new_lines };
                let before = block.new.start + usize::from(!block.new.is_empty());
                let line = if is_removed { before.max(1) } else { at + 1 } as u32;
                if is_content(lines[at]) && all.len() < LINES_MAX {
                    let name = name_of(&lines[..=at]);
                    all.push(EditedLine {
                        file: &file.name,
                        line,
                        is_removed,
                        text: lines[at].trim(),
                        name,
                    });
                }
            }
        }
    }
    all
}

/// Returns whether a file of a chart is the values of an environment, which only `-f` reads.
fn is_unused_values(recipe: &Recipe, file: &Source) -> bool {
    let name = file.name.strip_prefix(&recipe.path("")).unwrap_or_default();
    name != "values.yaml" && (name.starts_with("values") || name.starts_with("ci/"))
}

/// Returns the old file that is reached from the old folder as `name` is from the new one.
fn counterpart<'a>(name: &str, [old, new]: [&'a Recipe; 2]) -> Option<&'a Source> {
    let parts = |path: &'a str| path.split('/').filter(|it| !matches!(*it, "" | "."));
    let own: Vec<&str> = name.split('/').filter(|it| !matches!(*it, "" | ".")).collect();
    let shared = parts(&new.directory).zip(&own).take_while(|(a, b)| a == *b).count();
    let up = parts(&new.directory).count() - shared;
    let start = parts(&old.directory).take(parts(&old.directory).count().saturating_sub(up));
    let wanted: Vec<&str> = start.chain(own[shared..].iter().copied()).collect();
    let moved = old.files.iter().find(|it| parts(&it.name).eq(wanted.iter().copied()));
    moved.or_else(|| old.files.iter().find(|it| it.name == name))
}

fn is_content(line: &str) -> bool {
    !line.trim().is_empty() && !line.trim().starts_with('#')
}

/// Returns the name of the last line, as a template would end it.
fn name_of(lines: &[&str]) -> String {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let own = lines[lines.len() - 1];
    let parent = lines.iter().rev().find(|it| is_content(it) && indent(it) < indent(own));
    let keys =
        [*parent.unwrap_or(&"Values"), own].map(|it| it.split(':').next().unwrap_or_default());
    keys.iter().flat_map(|it| [".", it.trim_matches([' ', '-'])]).collect()
}

fn words(text: &str) -> BTreeSet<&str> {
    text.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).collect()
}

/// Returns the edited line that explains a field best, if any does. `near` are the lines of the
/// template that write the field.
pub(super) fn behind<'a, 'b>(
    lines: &'b [EditedLine<'a>],
    field: &FieldDiff<'_>,
    near: &str,
) -> Option<&'b EditedLine<'a>> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_json(), str::to_owned);
    let texts = [field.old, field.new].map(text);
    let [old, new] = texts.each_ref().map(|it| words(it));
    let score = |line: &EditedLine<'_>| {
        let [own, other] = if line.is_removed { [&old, &new] } else { [&new, &old] };
        let content = words(line.text.split(" #").next().unwrap_or_default());
        let has_value = content.iter().any(|it| own.contains(it) && !other.contains(it));
        let has_key = match field.new_path.0.last() {
            Some(Step::Key(key)) => line.name.ends_with(&format!(".{key}")),
            _ => false,
        };
        let is_read = near.contains(&line.name);
        4 * u32::from(is_read) + 2 * u32::from(has_value) + u32::from(has_key)
    };
    let best = lines.iter().rev().max_by_key(|it| (score(it), !it.is_removed))?;
    let is_alone = lines.iter().all(|it| it.file == best.file && it.line == best.line);
    (score(best) > 1 || is_alone).then_some(best)
}
