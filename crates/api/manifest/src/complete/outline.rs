//! Completion context: finds the field path at the cursor in a text that may not parse.
//!
//! Scans line by line for indentation, `-`, keys and brackets, and never reports an error.

use crate::position::{Pos, Span};
use orrery_api::{Path, Step, Str};

/// The context at the cursor.
#[derive(Debug)]
pub(super) struct Outline {
    /// The API version of the enclosing object; empty if unknown.
    pub(super) api_version: String,
    /// The kind of the enclosing object; empty if unknown.
    pub(super) kind: String,
    /// The path of the enclosing map when completing a key, or of the value when completing a
    /// value.
    pub(super) path: Path,
    pub(super) target: Target,
    /// The span of the typed prefix.
    pub(super) span: Span,
}

/// The syntactic element being completed.
#[derive(Debug)]
pub(super) enum Target {
    /// A key, with the keys that the map already has.
    Key {
        present: Vec<Str>,
    },
    Value,
}

impl Outline {
    /// Returns the context at `at`, or `None` in comments and block scalars.
    pub(super) fn of(text: &str, at: Pos) -> Option<Self> {
        let line_index = (at.line as usize).checked_sub(1)?;
        let lines: Vec<&str> = text.lines().collect();
        let is_separator = |line: &&str| line.starts_with("---");
        let start = lines.iter().take(line_index).rposition(is_separator);
        let start = start.map_or(0, |separator| separator + 1);
        let end = lines.iter().skip(line_index).position(is_separator);
        let end = end.map_or(lines.len(), |length| line_index + length);
        let line = lines.get(line_index).copied().unwrap_or("");
        let before_cursor: String =
            line.chars().take(at.column.saturating_sub(1) as usize).collect();
        let mut stack = Stack::default();
        for line in lines.get(start..line_index.min(lines.len()))? {
            stack.line(line);
        }
        let prefix = stack.scan_cursor_line(&before_cursor)?;
        let mut outline = Self {
            api_version: String::new(),
            kind: String::new(),
            path: stack.path(),
            target: Target::Value,
            span: Span { from: Pos { column: at.column - prefix.length, ..at }, to: at },
        };
        let all = lines.get(start..end).unwrap_or(&[]);
        outline.find_kind(all, &stack, line_index - start);
        if !prefix.is_value {
            let below = lines.get(line_index + 1..end).unwrap_or(&[]);
            outline.target = Target::Key { present: stack.existing_keys(below) };
        }
        Some(outline)
    }

    /// Sets the kind and API version from the document, or from the enclosing item of a `List`.
    fn find_kind(&mut self, lines: &[&str], stack: &Stack, cursor_line: usize) {
        let mut first = 0;
        let mut indent = 0;
        let item = stack.levels.iter().position(|level| matches!(level.step, Step::Index(_)));
        let is_list = |lines: &[&str]| value_of(lines, 0, "kind").is_some_and(|k| k == "List");
        let in_items = self.path.0.first() == Some(&Step::Key("items".into()));
        if let Some(item) = item.filter(|_| in_items && is_list(lines)) {
            let level = &stack.levels[item];
            indent = level.column + 2;
            let starts_item =
                |line: &&str| indent_of(line) == level.column && line.trim_start().starts_with('-');
            first = lines[..=cursor_line.min(lines.len() - 1)]
                .iter()
                .rposition(starts_item)
                .unwrap_or(0);
            self.path.0.drain(..=item);
        }
        let lines = &lines[first.min(lines.len())..];
        let text = |key| value_of(lines, indent, key).unwrap_or_default();
        (self.api_version, self.kind) = (text("apiVersion"), text("kind"));
    }
}

/// Returns the value of `key` in the map that starts `lines` at column `indent`. Columns are
/// ignored in a JSON document.
fn value_of(lines: &[&str], indent: usize, key: &str) -> Option<String> {
    let is_json = lines.iter().any(|line| indent_of(line) == 0 && line.starts_with('{'));
    for (at, line) in lines.iter().enumerate() {
        let dashed = at == 0 && indent > 0 && line.trim_start().starts_with("- ");
        let column = indent_of(line) + if dashed { 2 } else { 0 };
        if at > 0 && column < indent && !line.trim().is_empty() {
            break;
        }
        if column != indent && !is_json {
            continue;
        }
        let entry = line.trim_start().trim_start_matches(['-', ' ', '{']);
        let entry = entry.strip_prefix('"').map_or(entry, |quoted| quoted);
        let Some(rest) = entry.strip_prefix(key) else { continue };
        let rest = rest.strip_prefix('"').unwrap_or(rest).trim_start();
        let Some(value) = rest.strip_prefix(':') else { continue };
        let value = value.split(" #").next().unwrap_or("").trim().trim_end_matches([',', '}']);
        return Some(value.trim().trim_matches(['"', '\'']).to_owned());
    }
    None
}

fn indent_of(line: &str) -> usize {
    line.len() - line.trim_start_matches(' ').len()
}

/// The collections open at a position, outermost first.
#[derive(Default)]
struct Stack {
    levels: Vec<Level>,
    /// The open flow collections.
    flows: Vec<Flow>,
    /// The key column of the current block scalar, whose lines are indented further. `open_key`
    /// reuses it for the column of the key being typed.
    block: Option<usize>,
}

#[derive(Debug)]
struct Level {
    /// The column of the key or `-`.
    column: usize,
    step: Step,
    /// The keys seen so far in the enclosing map, including this one.
    siblings: Vec<Str>,
}

/// An open flow collection (`{` or `[`).
#[derive(Debug)]
struct Flow {
    is_map: bool,
    /// The key whose value is being written, in a map. A list uses `index` instead.
    key: Option<Str>,
    index: usize,
    keys: Vec<Str>,
}

/// The partial key or value before the cursor.
struct Prefix {
    /// The length, in characters.
    length: u32,
    is_value: bool,
}

impl Stack {
    fn path(&self) -> Path {
        let block = self.levels.iter().map(|level| level.step.clone());
        let flow = self.flows.iter().filter_map(|flow| match flow.is_map {
            true => flow.key.clone().map(Step::Key),
            false => Some(Step::Index(flow.index)),
        });
        Path(block.chain(flow).collect())
    }

    /// Scans a complete line.
    fn line(&mut self, line: &str) {
        if let Some(column) = self.block {
            if line.trim().is_empty() || indent_of(line) > column {
                return;
            }
            self.block = None;
        }
        let rest = if self.flows.is_empty() { self.indentation(line) } else { line };
        if self.flows.is_empty() {
            let Some((key, value)) = split_key(rest) else {
                return self.flow(rest);
            };
            let column = line.len() - rest.len();
            self.push_key(column, key);
            if value.starts_with(['|', '>']) {
                self.block = Some(column);
            }
            return self.flow(value);
        }
        self.flow(rest);
    }

    /// Opens a list item for each leading `-`, closing deeper levels, and returns the rest of the
    /// line.
    fn indentation<'a>(&mut self, line: &'a str) -> &'a str {
        let mut rest = line.trim_start_matches(' ');
        while let Some(after) =
            rest.strip_prefix('-').filter(|a| a.is_empty() || a.starts_with(' '))
        {
            let column = line.len() - rest.len();
            self.push_item(column);
            rest = after.trim_start_matches(' ');
        }
        if rest.starts_with('#') { "" } else { rest }
    }

    fn push_item(&mut self, column: usize) {
        let mut index = 0;
        while let Some(level) = self.levels.last() {
            match &level.step {
                Step::Index(last) if level.column == column => index = last + 1,
                Step::Key(_) if level.column == column => break,
                _ if level.column < column => break,
                _ => {}
            }
            self.levels.pop();
        }
        self.levels.push(Level { column, step: Step::Index(index), siblings: Vec::new() });
    }

    fn push_key(&mut self, column: usize, key: Str) {
        let mut siblings = self.close(column);
        siblings.push(key.clone());
        self.levels.push(Level { column, step: Step::Key(key), siblings });
    }

    /// Closes the levels at or beyond `column` and returns the keys of the map at `column`.
    fn close(&mut self, column: usize) -> Vec<Str> {
        let mut siblings = Vec::new();
        while let Some(level) = self.levels.pop_if(|level| level.column >= column) {
            siblings = if level.column == column { level.siblings } else { Vec::new() };
        }
        siblings
    }

    /// Scans flow collections and their contents.
    fn flow(&mut self, text: &str) {
        let mut token = String::new();
        let mut quote = None;
        for c in text.chars() {
            match (quote, c) {
                (Some(open), c) if c == open => quote = None,
                (Some(_), c) => token.push(c),
                (None, '"' | '\'') if token.trim().is_empty() => quote = Some(c),
                (None, '{' | '[') if !self.flows.is_empty() || token.trim().is_empty() => {
                    let is_map = c == '{';
                    let keys = Vec::new();
                    self.flows.push(Flow { is_map, key: None, index: 0, keys });
                    token.clear();
                }
                (None, '}' | ']') if !self.flows.is_empty() => {
                    self.flows.pop();
                    token.clear();
                }
                (None, ':' | ',') => {
                    if let Some(flow) = self.flows.last_mut() {
                        flow.punctuate(c, token.trim());
                        token.clear();
                    } else {
                        token.push(c);
                    }
                }
                (None, '#') if token.ends_with(' ') => return,
                (None, c) => token.push(c),
            }
        }
    }

    /// Scans the cursor's line up to the cursor.
    fn scan_cursor_line(&mut self, before_cursor: &str) -> Option<Prefix> {
        if let Some(column) = self.block {
            if before_cursor.trim().is_empty() && indent_of(before_cursor) <= column {
                self.block = None;
            } else if indent_of(before_cursor) > column {
                return None;
            }
        }
        let in_flow = !self.flows.is_empty();
        let rest = if in_flow { before_cursor } else { self.indentation(before_cursor) };
        if rest.is_empty() && before_cursor.contains('#') {
            return None;
        }
        if !in_flow {
            let column = before_cursor.len() - rest.len();
            match split_key(rest) {
                Some((key, value)) => {
                    self.push_key(column, key);
                    self.flow(value);
                    if self.flows.is_empty() {
                        return Some(Prefix {
                            length: value.chars().count() as u32,
                            is_value: true,
                        });
                    }
                }
                None if rest.starts_with(['{', '[']) => self.flow(rest),
                None => {
                    self.open_key(column);
                    let length = rest.chars().count() as u32;
                    return Some(Prefix { length, is_value: false });
                }
            }
        } else {
            self.flow(rest);
        }
        let token = rest.rsplit(['{', '[', ',', ':']).next().unwrap_or("").trim_start();
        let token = token.trim_start_matches(['"', '\'']);
        let flow = self.flows.last()?;
        let is_value = !flow.is_map || flow.key.is_some();
        Some(Prefix { length: token.chars().count() as u32, is_value })
    }

    /// Starts a key at `column`. Its sibling keys are stored in a synthetic flow map.
    fn open_key(&mut self, column: usize) {
        let siblings = self.close(column);
        self.flows.push(Flow { is_map: true, key: None, index: 0, keys: siblings });
        self.block = Some(column);
    }

    /// Returns the keys of the map in which a key is being typed, including those on the lines
    /// `below`.
    fn existing_keys(&self, below: &[&str]) -> Vec<Str> {
        let mut existing_keys = self.flows.last().map_or(Vec::new(), |flow| flow.keys.clone());
        let Some(column) = self.block else { return existing_keys };
        for line in below.iter().filter(|line| !line.trim().is_empty()) {
            let indent = indent_of(line);
            if indent < column {
                break;
            }
            if indent == column {
                let Some((key, _)) = split_key(&line[column..]) else { break };
                existing_keys.push(key);
            }
        }
        existing_keys
    }
}

impl Flow {
    fn punctuate(&mut self, c: char, token: &str) {
        match c {
            ':' if self.is_map && self.key.is_none() => {
                self.key = Some(token.into());
                self.keys.push(token.into());
            }
            ',' => {
                self.key = None;
                self.index += 1;
            }
            _ => {}
        }
    }
}

/// Splits `key: value`, trimming the value's leading spaces.
fn split_key(text: &str) -> Option<(Str, &str)> {
    let first = text.chars().next()?;
    if matches!(first, '{' | '[' | '#' | '-' | '&' | '*' | '!' | '|' | '>' | '%' | '@' | '`') {
        return None;
    }
    let (key, rest) = if matches!(first, '"' | '\'') {
        text[1..].split_once(first)?
    } else {
        let colon = text.match_indices(':').map(|(at, _)| at);
        let ends = |&at: &usize| text[at + 1..].is_empty() || text[at + 1..].starts_with(' ');
        let at = colon.into_iter().find(ends)?;
        (&text[..at], &text[at..])
    };
    Some((key.trim_end().into(), rest.trim_start().strip_prefix(':')?.trim_start()))
}
