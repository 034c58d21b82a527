//! Text around the manifests: Markdown, prose, a prompt, a heredoc, a command's output.

use std::ops::Range;

use orrery_finding_texts::repair as say;
use orrery_manifest::artifacts::Lookalike;
use orrery_manifest::{Document, read};

use crate::repair::Repair;
use crate::text::{self, indent, is_content};
use crate::{Finding, Fix, TextFinding};

const ROOT_KEYS: [&str; 7] = ["apiVersion", "kind", "metadata", "spec", "data", "items", "status"];
const PROGRAMS: [&str; 7] = ["kubectl", "k", "cat", "sudo", "vi", "vim", "helm"];
const OUTPUT_KEYS: [&str; 5] = ["error", "warning", "output", "result", "note"];

fn is_one_of(word: &str, words: &[&str]) -> bool {
    words.iter().any(|it| it.eq_ignore_ascii_case(word))
}

fn is_fence(line: &str) -> bool {
    text::body(line).starts_with("```") || text::body(line).starts_with("~~~")
}

/// Returns whether a manifest can start with a line.
fn is_header(line: &str) -> bool {
    let value = text::value(line);
    is_one_of(text::key(line), &ROOT_KEYS[..2])
        && !text::is_item(line)
        && (!value.contains(' ') || value.starts_with("{{"))
}

/// Returns whether a program follows a prompt of any form, such as `host:folder user$`.
fn has_prompt(line: &str) -> bool {
    line.match_indices(['$', '#', '%', '>']).any(|(at, sign)| {
        let prompt = &line[..at];
        let is_comment = sign == "#" && (prompt.is_empty() || prompt.ends_with(' '));
        let is_yaml = is_comment || prompt.contains(": ") || text::is_item(prompt);
        !is_yaml
            && line[at + 1..].split_whitespace().next().is_some_and(|it| PROGRAMS.contains(&it))
    })
}

fn is_command(line: &str) -> bool {
    let first = line.split_whitespace().next().unwrap_or_default();
    ["$", "%", "❯", "➜", "PS"].contains(&first)
        || PROGRAMS.contains(&first)
        || has_prompt(line)
        || ["EOF", "EOT", "END"].contains(&first)
        || text::key(line).is_empty() && first.contains('@')
        || first.contains(":~")
}

/// Returns whether the first of `lines`, which is not indented, is no part of a manifest.
fn is_foreign(lines: &[&str], is_after_nesting: bool) -> bool {
    let line = lines[0].trim();
    if let Some(rest) = line.strip_prefix("$ ") {
        return !is_header(rest);
    }
    if is_command(line) {
        return true;
    }
    let key = text::key(line);
    let word = line.split([' ', ':', '=']).next().unwrap_or_default();
    let is_syntax = |c: char| "{}]\"'&!%.…".contains(c) || Lookalike::of(c).is_some();
    if line.starts_with(is_syntax)
        || text::is_item(line)
        || line.starts_with("--")
        || is_one_of(word, &ROOT_KEYS)
    {
        return false;
    }
    let is_title = lines[1..]
        .iter()
        .find(|it| is_content(it))
        .is_some_and(|next| is_fence(next) || is_header(next));
    if key.is_empty() {
        // A single word may be a key that is being typed.
        let is_unfinished = line.chars().all(|c| c.is_ascii_lowercase()) && !is_title;
        return !is_unfinished && !line.starts_with("<<:") && line != "[";
    }
    let is_field = key.starts_with(|c: char| c.is_ascii_lowercase()) && !key.contains('.');
    is_title && !is_field && text::value(line).is_empty()
        || is_after_nesting && is_one_of(key, &OUTPUT_KEYS)
        || text::value(line).starts_with("//")
}

/// Returns whether a line looks like a field of a manifest.
fn is_field(line: &str) -> bool {
    let key = text::key(line);
    key.starts_with(|c: char| c.is_ascii_lowercase())
        && !key.contains('.')
        && !["error", "http", "https"].contains(&key)
        && !text::value(line).contains(' ')
}

/// Returns how many of `lines` are YAML. `structure` has them without their block scalars.
fn yaml_length(lines: &[&str], structure: &[&str]) -> usize {
    let mut base = None;
    let mut is_nested = false;
    let mut is_in_flat_scalar = false;
    let mut is_in_comment = false;
    for (row, line) in lines.iter().enumerate() {
        if is_in_comment || line.trim_start().starts_with("{{") {
            is_in_comment = (is_in_comment || line.contains("/*")) && !line.contains("*/");
            continue;
        }
        if !is_content(line) {
            continue;
        }
        if is_fence(structure[row]) {
            return row;
        }
        let is_first = base.is_none();
        if indent(line) > *base.get_or_insert(indent(line)) {
            is_nested = true;
            is_in_flat_scalar = false;
            continue;
        }
        if is_fence(line) || text::code(line).trim() == "---" {
            return row;
        }
        if !is_in_flat_scalar && is_foreign(&lines[row..], is_nested) {
            // A stray line within a manifest is a syntax error.
            let next = lines[row + 1..].iter().find(|it| is_content(it));
            let goes_on = next.is_some_and(|it| is_field(it) && !is_header(it));
            if is_first || is_command(line) || !goes_on {
                return row;
            }
        }
        is_in_flat_scalar |= text::opens_block_scalar(line);
    }
    lines.len()
}

/// Returns how many of `lines` are prose or output, as the first one is.
fn prose_length(lines: &[&str]) -> usize {
    let ends_prose = |line: &&str| {
        is_fence(line) || is_header(line) || ["---", "{", "metadata:"].contains(&line.trim_end())
    };
    let Some(last) = lines[1..].iter().position(ends_prose) else { return lines.len() };
    let leading = lines[1..=last].iter().rev();
    last + 1 - leading.take_while(|it| it.trim_start().starts_with(['#', '{'])).count()
}

/// A text, divided into its manifests and the rest.
struct Layout<'a> {
    lines: Vec<&'a str>,
    manifests: Vec<Range<usize>>,
    /// The rows of the other lines that have content, without separators.
    foreign: Vec<usize>,
    is_markdown: bool,
}

impl<'a> Layout<'a> {
    fn read(text: &'a str) -> Self {
        let lines: Vec<&str> = text.lines().collect();
        let structure = text::structure(text);
        let mut manifests = Vec::new();
        let mut foreign = Vec::new();
        let mut is_markdown = false;
        let mut row = 0;
        while row < lines.len() {
            let end = row + yaml_length(&lines[row..], &structure[row..]);
            manifests.push(row..end);
            let Some(line) = lines.get(end) else { break };
            row = end + 1;
            if is_fence(line) {
                is_markdown = true;
                foreign.push(end);
            } else if text::code(line).trim() != "---" {
                row = end + prose_length(&lines[end..]);
                foreign.extend(end..row);
            }
        }
        let is_wrapped = !foreign.is_empty();
        manifests.retain(|rows| {
            let is_own = |line: &&str| {
                is_one_of(text::key(line), &ROOT_KEYS[1..3]) && !text::is_item(line)
                    || line.contains("\"kind\":")
            };
            let is_manifest = lines[rows.clone()].iter().any(is_own);
            if is_wrapped && !is_manifest {
                foreign.extend(rows.clone());
            }
            is_manifest
        });
        foreign.retain(|row| is_content(lines[*row]));
        Self { lines, manifests, foreign, is_markdown }
    }
}

/// Returns whether kubectl takes all of a document for a manifest.
fn is_whole(document: &Document) -> bool {
    let is_key = |key: &str| {
        key.starts_with(|c: char| c.is_ascii_lowercase())
            && key.chars().all(|c| c.is_ascii_alphanumeric())
            && key != "error"
    };
    let fields = document.value.as_map();
    fields.is_some_and(|fields| fields.iter().all(|(key, _)| is_key(key)))
}

/// Returns the first line of a code block, if copying has joined the block's caption to it.
fn after_caption(line: &str) -> Option<&str> {
    let mut rest = ["yaml", "YAML", "yml"].iter().find_map(|it| line.strip_prefix(it))?;
    for button in ["Copy code", "Copy", "Edit", "코드 복사", "복사", "편집"] {
        rest = rest.strip_prefix(button).unwrap_or(rest);
    }
    ["apiVersion:", "kind:", "{{", "#", "---"].iter().any(|it| rest.starts_with(it)).then_some(rest)
}

/// Turns a caption or backticks that are joined to a manifest into a fence.
fn with_fences(text: &str) -> String {
    let mut lines = text::owned(text);
    let mut is_open = false;
    for (line, structure) in lines.iter_mut().zip(text::structure(text)) {
        let inner = structure.trim().trim_start_matches('`');
        if let Some(first) = after_caption(structure) {
            *line = format!("```\n{first}");
        } else if inner != structure.trim() && is_header(inner) && !inner.contains('`') {
            *line = format!("```\n{inner}");
            is_open = true;
        } else if is_open && structure.trim_end().ends_with('`') {
            *line = format!("{}\n```", structure.trim_end().trim_end_matches('`'));
            is_open = false;
        }
    }
    text::join(&lines)
}

pub(crate) fn check(text: &str) -> Option<Finding> {
    let fenced = with_fences(text);
    let Layout { lines, manifests, foreign, is_markdown } = Layout::read(&fenced);
    let first = *foreign.first().filter(|_| !manifests.is_empty())?;
    let (documents, error) = read(text);
    let has_caption = text.lines().any(|line| after_caption(line).is_some());
    if error.is_none() && !has_caption && documents.iter().all(is_whole) {
        return None;
    }
    let is_heredoc = |line: &str| is_command(line) && line.contains("<<");
    let titles = manifests
        .iter()
        .flat_map(|rows| lines[rows.clone()].iter().skip(1))
        .filter(|it| it.starts_with("--- "));
    let sentence = match manifests.len() + titles.count() {
        1 if is_markdown => say::MARKDOWN_WITH_ONE.into(),
        count if is_markdown => say::markdown(count),
        _ if is_heredoc(lines[first]) => say::HEREDOC.into(),
        _ if is_command(lines[first]) => say::COMMAND.into(),
        _ => say::PROSE.into(),
    };
    let label =
        if foreign.len() == 1 && !has_caption { say::REMOVE_LINE } else { say::KEEP_MANIFESTS };
    let matters = |line: &str| {
        let names_namespace = line.contains(" -n ") || line.contains("--namespace");
        is_field(line) || is_heredoc(line) && names_namespace
    };
    let loses_something = foreign.iter().any(|row| matters(lines[*row]));
    let fix = Fix::new(label.into(), Repair::KeepManifests).certain_if(!loses_something);
    let original = error.map(|it| it.problem).unwrap_or_default();
    Some(Finding::error(text::row_span(text, first), sentence).quoting(&original).with(fix))
}

pub(crate) fn keep_manifests(text: &str) -> String {
    let fenced = with_fences(text);
    let Layout { lines, manifests, foreign, .. } = Layout::read(&fenced);
    let mut kept = Vec::new();
    for rows in manifests {
        let before = foreign.iter().filter(|row| **row < rows.start).max();
        let delimiter = before.and_then(|row| Some(lines[*row].split_once("<<")?.1));
        let is_expanded = delimiter.is_some_and(|it| !it.contains(['\'', '"', '\\']));
        let lines = &lines[rows];
        let margin = lines.iter().filter(|it| is_content(it)).map(|it| indent(it)).min();
        let lines: Vec<_> =
            lines.iter().map(|it| text::shift(it, margin.unwrap_or(0), 0)).collect();
        let mut manifest = lines.join("\n").trim_matches('\n').to_owned();
        // The shell removes these backslashes from a heredoc with an unquoted delimiter.
        if is_expanded {
            let pieces =
                manifest.split("\\\\").map(|it| it.replace("\\$", "$").replace("\\`", "`"));
            manifest = pieces.collect::<Vec<_>>().join("\\");
        }
        kept.push(manifest);
    }
    kept.join("\n---\n") + "\n"
}
