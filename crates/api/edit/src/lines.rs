//! Lines of YAML, read without parsing, so that broken text can be read too. Rows count from 0.

use orrery_manifest::Span;

pub fn owned(text: &str) -> Vec<String> {
    text.lines().map(str::to_owned).collect()
}

pub fn join(lines: &[String]) -> String {
    lines.join("\n") + "\n"
}

/// Returns the number of blank characters that a line starts with.
pub fn indent(line: &str) -> usize {
    line.chars().take_while(|c| c.is_whitespace()).count()
}

/// Moves a line sideways, as its block moves from the column `from` to `to`.
pub fn shift(line: &str, from: usize, to: usize) -> String {
    if line.is_empty() {
        return String::new();
    }
    let mut shifted = " ".repeat(to.saturating_sub(from));
    shifted.extend(line.chars().skip(from.saturating_sub(to).min(indent(line))));
    shifted
}

/// Returns whether a line is neither blank nor a comment.
pub fn is_content(line: &str) -> bool {
    line.trim_start().starts_with(|c| c != '#')
}

pub fn is_item(line: &str) -> bool {
    line.split_whitespace().next() == Some("-")
}

/// Returns a line without its indentation and its list dash.
pub fn body(line: &str) -> &str {
    let content = line.trim_start();
    if is_item(content) { content[1..].trim_start() } else { content }
}

/// Returns the column, from 0, at which the body of a line starts.
pub fn body_column(line: &str) -> usize {
    line[..line.len() - body(line).len()].chars().count()
}

/// Returns a line without its comment and its trailing blanks.
pub fn code(line: &str) -> &str {
    let mut quote = None;
    let mut previous = ' ';
    for (at, c) in line.char_indices() {
        match c {
            '#' if quote.is_none() && previous.is_whitespace() => return line[..at].trim_end(),
            '"' | '\'' if quote.is_none() && !previous.is_alphanumeric() => quote = Some(c),
            _ if quote == Some(c) && previous != '\\' => quote = None,
            _ => {}
        }
        previous = c;
    }
    line.trim_end()
}

/// Returns the comment of a line; empty if it has none.
pub fn comment(line: &str) -> &str {
    line[code(line).len()..].trim()
}

pub fn is_word(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "-_./".contains(c))
}

/// Returns the key of a line; empty if it has none.
pub fn key(line: &str) -> &str {
    let key = body(line).split_once(':').map(|(key, _)| key.trim_end().trim_matches('"'));
    key.filter(|key| is_word(key)).unwrap_or_default()
}

/// Returns what follows the key of a line, or else its body, without the comment.
pub fn value(line: &str) -> &str {
    let body = body(code(line));
    match body.split_once(':') {
        Some((_, value)) if !key(line).is_empty() => value.trim_start(),
        _ => body,
    }
}

pub fn opens_block_scalar(line: &str) -> bool {
    let last = code(line).rsplit(' ').next().unwrap_or_default();
    let modifiers = last.strip_prefix(['|', '>']);
    modifiers.is_some_and(|it| it.chars().all(|c| c.is_ascii_digit() || c == '+' || c == '-'))
}

/// Returns the lines of a text, with empty ones in place of the content of block scalars.
pub fn structure(text: &str) -> Vec<&str> {
    let mut lines = Vec::new();
    let mut parent = None;
    for line in text.lines() {
        if parent.is_some_and(|parent| indent(line) > parent || line.trim().is_empty()) {
            lines.push("");
            continue;
        }
        let column = || if key(line).is_empty() { indent(line) } else { body_column(line) };
        parent = opens_block_scalar(line).then(column);
        lines.push(line);
    }
    lines
}

/// Returns the row after the last line of the entry whose key is at `row` and `column`.
pub fn entry_end(lines: &[String], row: usize, column: usize) -> usize {
    let has_items = !is_item(&lines[row]) || indent(&lines[row]) < column;
    let mut end = row + 1;
    for (next, line) in lines.iter().enumerate().skip(end) {
        let is_own_item = has_items && indent(line) == column && is_item(line);
        if indent(line) > column && !line.trim().is_empty() || is_own_item {
            end = next + 1;
        } else if is_content(line) {
            break;
        }
    }
    end
}

pub fn row_of(span: Span) -> usize {
    span.from.line.saturating_sub(1) as usize
}
