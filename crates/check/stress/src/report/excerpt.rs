//! The source lines of a finding.
//!
//! A template or a patch is no object that `input::secrets` could read. So this goes by keys and
//! indentation, and hides all free text, whether it looks like a password or not.

use orrery_lang::shorten;
use orrery_load::input::scan::{Scanner, names_credential};
use orrery_load::input::{Input, Line};
use orrery_report::Excerpt;

/// The most lines before the finding's own.
const CONTEXT: usize = 2;
/// The most characters of a line. JSON can have a whole file on one.
const LINE_MAX: usize = 120;
/// The endings of the keys whose values are free text.
const FREE_TEXT: [&str; 10] = [
    "annotations",
    "args",
    "command",
    "data",
    "headers",
    "literals",
    "options",
    "parameters",
    "value",
    "values",
];

/// Returns the lines that lead to a place; `None` if the input lacks it.
pub(super) fn build(input: &Input, line: &Line) -> Option<Excerpt> {
    let last = (line.number as usize).checked_sub(1)?;
    let sources = input.sources.iter().enumerate().map(|(at, it)| (Some(at), it));
    let mut origins = input.sources.iter().flat_map(|it| &it.origins).map(|it| (None, it));
    let recipes = input.sources.iter().filter_map(|it| it.recipe.as_ref());
    let values = recipes.flat_map(|it| it.values.iter().chain(&it.files)).map(|it| (None, it));
    // The parts of a large file have empty lines in place of each other's.
    let (index, source) = sources.chain(origins.clone()).chain(values).find(|(_, it)| {
        it.name == line.file
            && it.is_rendered == line.is_rendered
            && it.text.lines().nth(last).is_some_and(|it| !it.trim().is_empty())
    })?;
    let all: Vec<&str> = source.text.lines().take(last + 1).collect();
    let context = all[..last].iter().rev().take(CONTEXT).take_while(|it| is_field(it));
    // Any other value of a chart can be a password.
    let is_values = index.is_none() && !origins.any(|it| it.1.name == line.file);
    let first = last - context.take_while(|it| !is_values || it.trim_end().ends_with(':')).count();
    let is_secret = |at: usize| index.is_some_and(|it| input.is_secret_line(it, at as u32 + 1));
    let lines = (first..=last).map(|at| shown(all[at], &all[..at], is_secret(at)));
    let end = all[last].trim_end().encode_utf16().count();
    Some(filled!(Excerpt {
        first_line: first as u32 + 1,
        lines: lines.collect(),
        columns: indent(all[last]) as u32 + 1..end as u32 + 1,
    }))
}

struct Key<'a> {
    name: &'a str,
    /// The offset after its colon.
    end: usize,
}

impl Key<'_> {
    fn has_free_text(&self) -> bool {
        let name = self.name.to_ascii_lowercase();
        !matches!(self.name, "metadata" | "topologyKey")
            && (FREE_TEXT.iter().any(|it| name.ends_with(it)) || names_credential(&name))
    }
}

fn keys(line: &str) -> impl Iterator<Item = Key<'_>> {
    line.match_indices(':').filter_map(|(at, _)| {
        let before = line[..at].trim_end_matches(['"', '\'', ' ']);
        let is_key =
            before.len() < at || line[at + 1..].chars().next().is_none_or(char::is_whitespace);
        let name = before.rsplit(|c: char| !c.is_alphanumeric() && !"-_./".contains(c)).next()?;
        is_key.then_some(Key { name, end: at + 1 })
    })
}

/// Returns the key with which a line starts.
fn first_key(line: &str) -> Option<Key<'_>> {
    let start = |key: &Key| line[..key.end].trim_matches(|c| " \t-{[\"':".contains(c));
    keys(line).next().filter(|it| start(it) == it.name)
}

fn is_field(line: &str) -> bool {
    first_key(line).is_some()
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t']).len()
}

/// Returns the column of a line's content, after the dash of a list.
fn depth(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t', '-']).len()
}

/// Returns the lines that a line is nested in, the innermost first.
fn parents<'a>(line: &str, before: &[&'a str]) -> Vec<&'a str> {
    let mut parents: Vec<&str> = Vec::new();
    for other in before.iter().rev().take_while(|it| !it.starts_with("---")) {
        if depth(other) < parents.last().map_or(depth(line), |it| depth(it)) && is_field(other) {
            parents.push(*other);
        }
    }
    parents
}

/// Returns a line without its comment, and with `…` from where it could hold a password.
fn shown(line: &str, before: &[&str], is_secret: bool) -> String {
    let line = line.split(" #").next().unwrap_or(line).trim_end();
    let parents = parents(line, before);
    let free_parent = parents.iter().rposition(|it| keys(it).any(|key| key.has_free_text()));
    // The keys of a map are names, but those of a file in it are text.
    let is_text = free_parent.is_some_and(|at| at > 0 || !parents[0].trim_end().ends_with(':'));
    let Some(key) = first_key(line).filter(|_| !is_text) else {
        return shorten(&format!("{}…", &line[..indent(line)]), LINE_MAX);
    };
    let is_hidden = is_secret
        || free_parent.is_some()
        // In a chart's values, `env` can be a map.
        || key.name != "name" && parents.first().is_some_and(|it| it.trim_end().ends_with("nv:"))
        || !Scanner::default().find(line).is_empty();
    let last = if is_hidden { Some(key) } else { keys(line).find(Key::has_free_text) };
    match last.filter(|it| it.end < line.len()) {
        Some(last) => shorten(&format!("{} …", &line[..last.end]), LINE_MAX),
        None => shorten(line, LINE_MAX),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn free_text_is_hidden_even_in_a_template() {
        for (text, expected) in [
            ("spec:\n  replicas: {{ .Values.n }} # swordfish", "  replicas: {{ .Values.n }}"),
            ("- args: [swordfish]\n  image: acme/auth:v1", "  image: acme/auth:v1"),
            ("env:\n- {name: LOGIN, value: swordfish}", "- {name: LOGIN, value: …"),
            ("extraEnv:\n  LOGIN: swordfish", "  LOGIN: …"),
            ("args:\n- swordfish", "…"),
            ("stringData:\n{{- if .a }}\n# b\n  login: swordfish", "  login: …"),
            ("data:\n  users: |\n    swordfish: admin", "    …"),
            ("auth:\n  admin: swordfish", "  admin: …"),
            ("url: https://me:swordfish@example.org", "url: …"),
            ("{{- $a := \"swordfish\" }}", "…"),
            (r#"{"kind":"Secret","data":{"a":"b"}}"#, r#"{"kind":"Secret","data": …"#),
        ] {
            let lines: Vec<&str> = text.lines().collect();
            let (line, before) = lines.split_last().unwrap();
            assert_eq!(shown(line, before, false), expected);
        }
    }
}
