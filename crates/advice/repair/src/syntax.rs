//! Faults of the YAML itself: tabs, elisions, a missing `---`, and slips in single lines.

use std::ops::Range;

use orrery_api::{Resource, Value, decode};
use orrery_finding_texts::repair as say;
use orrery_lang::Message;
use orrery_manifest::{SyntaxError, read};

use crate::checker::{Part, RootCause};
use crate::repair::{Repair, replace_lines};
use crate::text::{self, indent, is_content};
use crate::{Finding, Fix, TextFinding};

/// The longest document, in bytes, in which corrections are tried out.
const TRIED_MAX: usize = 16 * 1024;

/// The fields that are recognized at the end of another line, each before its own endings.
const JOINED_KEYS: &str = "apiVersion kind metadata name namespace labels annotations spec data \
    replicas selector matchLabels template containers image imagePullPolicy command args env \
    value resources volumes volumeMounts mountPath ports port targetPort protocol type";

/// New lines with their rows.
type NewLines = Vec<(usize, String)>;

/// Returns the first kind of fault that the lines of the faulty `parts` show.
pub(crate) fn check_lines(text: &str, parts: &[&Part]) -> Option<RootCause> {
    type Search = fn(&Part) -> NewLines;
    let kinds: [(Search, _, _); 4] = [
        (tabs, say::TABS, say::USE_SPACES),
        (separators, say::NO_SEPARATOR, say::ADD_SEPARATOR),
        (elisions, say::ELISION, say::COMMENT_OUT),
        (missing_spaces, say::NO_SPACE, say::ADD_SPACE),
    ];
    kinds.into_iter().find_map(|(search, sentence, label)| {
        let new: NewLines = parts.iter().flat_map(|part| in_file(part, search(part))).collect();
        let span = text::row_span(text, new.first()?.0);
        let rows = new.iter().map(|it| it.0).collect();
        let fix = Fix::new(label.into(), Repair::Lines(new));
        let finding = Finding::warning(span, sentence.into()).with(fix);
        Some(RootCause { finding, rows, explains_document: true })
    })
}

fn in_file(part: &Part, new: NewLines) -> NewLines {
    new.into_iter().map(|(row, line)| (part.row + row, line)).collect()
}

/// The document that a part becomes with new lines.
struct Outcome {
    value: Value,
    /// The number of its misfits and unread lines.
    misfits: usize,
    /// The rows of each entry that the schema refuses.
    refused: Vec<Range<usize>>,
}

fn try_out(part: &Part, new: &NewLines) -> Option<Outcome> {
    let text = replace_lines(part.text, new)?;
    let lines = text::owned(&text);
    let (mut documents, error) = read(&text);
    // If another error follows further down, the lines above it are judged.
    let mut unread = 0;
    if let Some(error) = error {
        let end = text::row_of(error.at).saturating_sub(1);
        if end <= text::row_of(part.error.as_ref()?.at) + 1 {
            return None;
        }
        documents = read(&text::join(lines.get(..end)?)).0;
        unread = lines.len() - end + 1;
    }
    let document = documents.into_iter().next().filter(|it| it.rest.is_none())?;
    document.value.as_map()?;
    let resource = Resource::named(document.value.at("kind").text());
    let decoded = resource.map(|it| decode::examine(it.ty(), &document.value)).unwrap_or_default();
    let misfits = decoded.unknown.len() + decoded.mistakes.len() + document.duplicates.len();
    let paths = decoded.unknown.iter().chain(decoded.mistakes.iter().map(|it| &it.path));
    let rows = paths.map(|path| document.key_span(path)).map(|span| {
        let row = text::row_of(span).min(lines.len() - 1);
        row..text::entry_end(&lines, row, span.from.column.saturating_sub(1) as usize)
    });
    Some(Outcome { refused: rows.collect(), value: document.value, misfits: misfits + unread })
}

/// Expands the tabs of the indentation, to the width at which the document fits best.
fn tabs(part: &Part) -> NewLines {
    if part.error.is_none() || !part.text.contains('\t') || part.text.starts_with('{') {
        return Vec::new();
    }
    let structure = text::structure(part.text);
    let expand = |width: usize| {
        let mut new = Vec::new();
        for (row, line) in part.text.lines().enumerate() {
            // In a block scalar, a tab after spaces is content.
            let rest = match structure[row] {
                "" => line.trim_start_matches('\t'),
                _ => text::body(line),
            };
            let margin = &line[..line.len() - rest.len()];
            if margin.contains('\t') {
                new.push((
                    row,
                    margin.replace("-\t", "- ").replace('\t', &" ".repeat(width)) + rest,
                ));
            }
        }
        new
    };
    let misfits = |new: &NewLines| try_out(part, new).map_or(usize::MAX, |it| it.misfits);
    // Other slips may keep the document from being read at any width.
    let rank =
        |new: &NewLines| (misfits(new), replace_lines(part.text, new).map(|it| stray_keys(&it)));
    [2, 4, 8].map(expand).into_iter().min_by_key(rank).unwrap_or_default()
}

/// Counts the keys that are indented below a key that already has a value.
fn stray_keys(text: &str) -> usize {
    let mut lines = text::structure(text);
    lines.retain(|line| !text::key(line).is_empty());
    let is_stray = |pair: &&[&str]| {
        !text::value(pair[0]).is_empty() && indent(pair[1]) > text::body_column(pair[0])
    };
    lines.windows(2).filter(is_stray).count()
}

/// Puts `---` before each further manifest, and in place of a rule of another length.
fn separators(part: &Part) -> NewLines {
    let lines = text::structure(part.text);
    let is_rule = |line: &str| line.len() > 1 && line.chars().all(|c| c == '-');
    let is_root = |line: &str| indent(line) == 0 && !text::is_item(line);
    let mut new = Vec::new();
    let mut rows = Vec::new();
    for (row, line) in lines.iter().enumerate() {
        if is_rule(line.trim()) && line.trim_end() != "---" {
            new.push((row, "---".to_owned()));
        } else if let Some(title) = line.strip_prefix("---").filter(|it| is_content(it)) {
            let gap = if text::key(title).is_empty() { " # " } else { "\n" };
            new.push((row, format!("---{gap}{}", title.trim_start())));
        } else if is_root(line) && !text::key(line).is_empty() {
            rows.push(row);
        }
    }
    if !new.is_empty() {
        return new;
    }
    let keys: Vec<&str> = rows.iter().map(|row| text::key(lines[*row])).collect();
    let mut has_kind = false;
    let mut has_metadata = false;
    for (at, row) in rows.iter().enumerate() {
        let starts_manifest = matches!(
            keys[at..],
            ["apiVersion", "kind", "metadata" | "type" | "data" | "spec", ..]
                | ["kind", "apiVersion", "metadata", ..]
                | ["apiVersion", "data" | "items" | "metadata", "kind", ..]
        );
        if starts_manifest && has_kind && has_metadata {
            let top = row - lines[..*row].iter().rev().take_while(|it| it.starts_with('#')).count();
            new.push((top, format!("---\n{}", lines[top])));
            has_metadata = false;
        }
        has_kind |= keys[at] == "kind";
        has_metadata |= keys[at] == "metadata";
    }
    new
}

/// Turns the marks for omitted text into comments.
fn elisions(part: &Part) -> NewLines {
    let lines = text::structure(part.text);
    let last = lines.iter().rposition(|line| is_content(line));
    let mut new = Vec::new();
    for (row, line) in lines.iter().enumerate() {
        let value = text::value(line);
        let word = value.trim_matches(|c| ".…()[]{}<> ".contains(c));
        let is_mark = match word {
            "" => value.contains("..") || value.contains('…'),
            _ => word != value && ["snip", "omitted", "생략", "중략"].contains(&word),
        };
        // At the end of a document, `...` is YAML. In a list, `..` is a directory.
        if !is_mark || *line == "..." && Some(row) == last || value == ".." {
            continue;
        }
        let at = match text::key(line) {
            "" => line.len() - line.trim_start().len(),
            _ => text::code(line).len() - value.len(),
        };
        new.push((row, format!("{}# {}", &line[..at], &line[at..])));
    }
    new
}

/// Adds the space to `-name: web` and `image:nginx`.
fn missing_spaces(part: &Part) -> NewLines {
    let mut new = Vec::new();
    let mut scalar_column = None;
    for (row, line) in text::structure(part.text).into_iter().enumerate() {
        let key = text::key(line);
        if key.is_empty() || scalar_column.is_some_and(|column| indent(line) > column) {
            continue;
        }
        let after = line.split_once(':').unwrap_or_default().1;
        let is_joined = after.starts_with(|c: char| !c.is_whitespace())
            && !after.starts_with("//")
            && !text::code(after).contains(": ");
        let is_entry = !text::is_item(line) || ["name", "containerPort", "port"].contains(&key);
        let lacks_item_space =
            !text::is_item(line) && key.starts_with('-') && !key.starts_with("--");
        if lacks_item_space {
            new.push((row, line.replacen('-', "- ", 1)));
        } else if is_joined && is_entry && !text::body(line).starts_with('"') {
            new.push((row, line.replacen(':', ": ", 1)));
        }
        let has_value = !text::value(line).is_empty() && !lacks_item_space;
        scalar_column = has_value.then(|| text::body_column(line));
    }
    new
}

/// Offers a dash for a key that repeats the first key of its list item.
pub(crate) fn missing_dash(lines: &[&str], row: usize) -> Option<Fix> {
    let line = lines.get(row)?;
    let column = indent(line);
    let item = lines[..row].iter().rfind(|it| is_content(it) && indent(it) < column)?;
    if text::body_column(item) != column || text::key(item) != text::key(line) {
        return None;
    }
    let new = [&item[..item.len() - text::body(item).len()], line.trim_start()].concat();
    Some(Fix::new(say::NEW_ITEM.into(), Repair::Lines(vec![(row, new)])).uncertain())
}

/// A possible correction of a syntax error.
struct Correction {
    sentence: Message,
    label: Message,
    new: NewLines,
}

/// Returns the ways to break a line before a second key.
fn line_breaks(line: &str, row: usize) -> Option<Vec<Correction>> {
    let value = text::value(line);
    let before = value.split_once(": ").map(|it| it.0).or(value.strip_suffix(':'))?;
    let key = JOINED_KEYS.split(' ').find(|key| before.ends_with(key))?;
    if text::key(line).is_empty() || before.starts_with(['{', '[']) {
        return None;
    }
    let start = text::code(line).len() - value.len();
    let (first, second) = line.split_at(start + before.len() - key.len());
    let column = text::body_column(line);
    let columns = (column.saturating_sub(8)..=column + 2).rev().step_by(2);
    let correction = |column: usize| Correction {
        sentence: say::joined_lines(key),
        label: say::break_line(key, column),
        new: vec![(row, format!("{}\n{}{second}", first.trim_end(), " ".repeat(column)))],
    };
    Some(columns.map(correction).collect())
}

fn corrections(lines: &[String], row: usize, number: usize) -> Vec<Correction> {
    let line = &lines[row];
    let code = text::code(line);
    let comment = &line[code.len()..];
    let value = text::value(line);
    let head = &code[..code.len() - value.len()];
    let key = text::key(line);
    if let Some(rest) = value.strip_prefix(key).and_then(|it| it.strip_prefix(": ")) {
        let new = vec![(row, format!("{head}{}{comment}", rest.trim_start()))];
        return vec![Correction {
            sentence: say::repeated_key(key),
            label: say::ONE_KEY.into(),
            new,
        }];
    }
    let mut all = line_breaks(line, row).unwrap_or_default();
    // No version or kind has a colon, so quotes cannot help.
    if !all.is_empty() && matches!(key, "apiVersion" | "kind") {
        return all;
    }
    let mut offer = |sentence: Message, label: Message, value: String| {
        let new = vec![(row, format!("{head}{value}{comment}"))];
        all.push(Correction { sentence, label, new });
    };
    if let Some(quote) = value.chars().next().filter(|c| "\"'".contains(*c)) {
        offer(say::OPEN_QUOTE.into(), say::CLOSE_QUOTE.into(), format!("{value}{quote}"));
    } else if value.matches(": ").count() > 2 {
        return all;
    } else if value.starts_with(['*', '@', '`', '%'])
        || value.contains(": ") && !value.starts_with(['{', '['])
    {
        if key == "image" {
            let image = value.replace(": ", ":");
            offer(say::SPACE_IN_IMAGE.into(), say::change_to(&image), image);
        } else {
            offer(say::NEEDS_QUOTES.into(), say::QUOTE.into(), Value::from(value).to_json());
        }
    } else if key.is_empty() {
        let (key, rest) = value.split_once([' ', '=']).unwrap_or((value, ""));
        let entry = format!("{key}: {}", rest.trim_start_matches([' ', '=']));
        if text::is_word(key) {
            offer(say::no_colon(key), say::ADD_COLON.into(), entry.trim_end().to_owned());
        }
        return all;
    }
    let from = indent(line);
    let is_outside = |line: &String| is_content(line) && indent(line) < from;
    let siblings = lines[row..].iter().take_while(|line| !is_outside(line)).count();
    let mut ends = vec![row + 1, text::entry_end(lines, row, from), row + siblings];
    ends.dedup();
    for end in ends {
        for to in (from.saturating_sub(4)..=from + 4).filter(|to| *to != from) {
            let new = (row..end).map(|row| (row, text::shift(&lines[row], from, to))).collect();
            let label = match end - row {
                1 => say::indent_line(number, to),
                count => say::indent_lines(number, number + count - 1, to),
            };
            all.push(Correction { sentence: say::MISALIGNED.into(), label, new });
        }
    }
    all
}

/// Offers to remove a key without a value that has ended the block of the line with the error.
fn stray_line(part: &Part, lines: &[String]) -> Option<Correction> {
    let row = text::row_of(part.error.as_ref()?.at);
    let depth = indent(lines.get(row)?);
    let stray = lines[..row].iter().rposition(|it| is_content(it) && indent(it) < depth)?;
    let line = &lines[stray];
    let is_bare = !text::is_item(line) && text::value(line).is_empty();
    is_bare.then(|| Correction {
        sentence: say::stray_key(text::key(line)),
        label: say::REMOVE_LINE.into(),
        new: vec![(stray, String::new())],
    })
}

/// Returns the finding for a syntax error that nothing explains.
pub(crate) fn unexplained(part: &Part, error: &SyntaxError) -> Finding {
    let last = part.text.lines().count().saturating_sub(1);
    let span = part.in_file(text::row_span(part.text, text::row_of(error.at).min(last)));
    let is_joined = |line: &str| {
        line.contains("apiVersion:") && line.contains("metadata:") && !line.contains('{')
    };
    let sentence =
        if part.text.lines().any(is_joined) { say::LOST_LINE_BREAKS } else { say::NOT_YAML };
    Finding::error(span, sentence.into()).quoting(&error.problem)
}

/// Returns the rows in which a slip may have caused a syntax error, or the misfits at `misfits`.
fn suspects(part: &Part, lines: &[String], misfits: &[usize]) -> Vec<usize> {
    let is_yaml = |row: &usize| is_content(&lines[*row]) && !lines[*row].starts_with("---");
    if let Some(error) = &part.error {
        let end = lines.len().min(text::row_of(error.at) + 1);
        let mut rows: Vec<usize> = (0..end).rev().filter(is_yaml).take(2).collect();
        rows.extend(lines[..end].iter().position(|it| text::code(it).matches('"').count() == 1));
        return rows;
    }
    // A document ends where a line is indented less than its first.
    if part.documents.iter().any(|it| it.rest.is_some()) {
        return (0..lines.len()).filter(is_yaml).take(1).collect();
    }
    // An item that is parted from its list still parses, as an item of another list.
    let parts_list = |row: &usize| match lines.get(*row..).unwrap_or_default() {
        [line, ..] if text::is_item(line) => !text::key(line).is_empty(),
        [line, next, ..] => {
            text::value(line).is_empty() && text::is_item(next) && indent(next) < indent(line)
        }
        _ => false,
    };
    misfits.iter().copied().take(1).filter(parts_list).collect()
}

/// Explains a part's faults by the changes of one line or block after which it fits best.
pub(crate) fn explain(part: &Part, misfits: &[usize]) -> Option<RootCause> {
    if part.text.len() > TRIED_MAX {
        return None;
    }
    let lines = text::owned(part.text);
    let rows = suspects(part, &lines, misfits);
    let mut best: Vec<(Value, Correction)> = Vec::new();
    let mut fewest = if part.error.is_some() { usize::MAX } else { 0 };
    for correction in rows.into_iter().flat_map(|it| corrections(&lines, it, part.row + it + 1)) {
        let Some(Outcome { value, misfits, refused }) = try_out(part, &correction.new) else {
            continue;
        };
        let (row, line) = &correction.new[0];
        let is_moved = line.trim() == lines[*row].trim();
        if is_moved && refused.iter().any(|rows| rows.contains(row)) {
            continue;
        }
        if misfits < fewest {
            fewest = misfits;
            best.clear();
        }
        if misfits == fewest && best.iter().all(|it| it.0 != value) {
            best.push((value, correction));
        }
    }
    if let Some(stray) = stray_line(part, &lines).filter(|_| fewest > 0)
        && let Some(outcome) = try_out(part, &stray.new).filter(|it| it.misfits == 0)
    {
        best = vec![(outcome.value, stray)];
    }
    let first = &best.first()?.1;
    let span = part.in_file(text::row_span(part.text, first.new.first()?.0));
    let finding = Finding::warning(span, first.sentence.clone());
    let fixes = best.into_iter().map(|(_, Correction { label, new, .. })| {
        // Quotes around `a b: c` would hide that two lines were joined.
        let hides_key = new.iter().any(|(row, line)| {
            line.trim() != lines[*row].trim() && text::value(line).contains(": ")
        });
        Fix::new(label, Repair::Lines(in_file(part, new))).certain_if(fewest == 0 && !hides_key)
    });
    let finding = finding.with_choice(fixes.collect());
    Some(RootCause { finding, rows: vec![part.row], explains_document: true })
}
