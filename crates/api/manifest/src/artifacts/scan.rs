//! Finds paste artifacts in YAML or JSON, line by line.
//!
//! The scanner follows keys, quotes and block scalars only far enough to tell syntax and names from
//! free text. Invariant: nothing in a comment or a block scalar is reported, except indentation.

use std::ops::Range;

use super::{Artifact, Found, Lookalike, placeholders};
use crate::position::{Pos, Span};
use crate::read::BYTES_MAX;
use orrery_sim::budget::DEPTH_MAX;

/// Maximum number of artifacts found in one text.
const FOUND_MAX: usize = 50_000;

/// What a value holds, judging by the keys above it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Content {
    /// A name, an image, a quantity or another value with a fixed syntax.
    Name,
    /// An environment variable or an entry of a ConfigMap or Secret.
    Setting,
    /// A command or one of its arguments.
    Command,
    /// An annotation, a description, or a field of a custom resource.
    Prose,
}

impl Content {
    fn under(key: &str) -> Option<Self> {
        match key {
            "value" | "data" | "stringData" => Some(Self::Setting),
            "command" | "args" => Some(Self::Command),
            "annotations" | "description" | "message" | "note" | "parameters" | "status"
            | "schema" | "validations" => Some(Self::Prose),
            _ => None,
        }
    }
}

/// Returns the artifacts in a manifest, in source order.
pub fn find(text: &str) -> Vec<Found> {
    let is_suspect = |c: char| c == '$' || c == '\u{fffd}' || Lookalike::of(c).is_some();
    if text.len() > BYTES_MAX || !text.contains(is_suspect) && !text.contains("{{") {
        return Vec::new();
    }
    let mut scanner = Scanner::default();
    for whole in text.split_inclusive('\n') {
        // A byte order mark is valid at the start of any document.
        let line = whole.strip_prefix('\u{feff}').unwrap_or(whole);
        scanner.start += whole.len() - line.len();
        scanner.line = line.trim_end_matches(['\n', '\r', ' ', '\t']);
        scanner.known = (0, Pos { line: scanner.known.1.line + 1, column: 1 });
        scanner.scan_line();
        scanner.start += line.len();
    }
    scanner.found
}

#[derive(Default)]
struct Scanner<'a> {
    found: Vec<Found>,
    line: &'a str,
    /// The offset of `line` in the text.
    start: usize,
    /// An offset in `line` with its position, from which later columns are counted.
    known: (usize, Pos),
    /// The enclosing keys with their nesting: the flow depth, then the indentation.
    keys: Vec<((usize, usize), &'a str)>,
    /// The indentation of the latest key or list item.
    parent: Option<usize>,
    flow_depth: usize,
    /// Lines that are indented further than this continue a block or plain scalar.
    scalar_below: Option<usize>,
    /// The quote of a scalar that continues on the next line.
    open_quote: Option<char>,
    is_custom_resource: bool,
}

fn is(c: char, test: fn(Lookalike) -> bool) -> bool {
    Lookalike::of(c).is_some_and(test)
}

fn is_blank(c: char) -> bool {
    matches!(c, ' ' | '\t') || is(c, Lookalike::is_space)
}

/// Returns whether a token that is followed by `rest` stands alone.
fn ends_token(rest: &str) -> bool {
    rest.chars().next().is_none_or(is_blank)
}

/// Returns the offset after the quote that ends a scalar.
fn closing_quote(text: &str, quote: char) -> Option<usize> {
    let mut chars = text.char_indices().peekable();
    while let Some((at, c)) = chars.next() {
        if c == '\\' && quote == '"' {
            chars.next();
        } else if c == quote && chars.next_if(|(_, next)| c == '\'' && *next == c).is_none() {
            return Some(at + 1);
        }
    }
    None
}

impl<'a> Scanner<'a> {
    fn scan_line(&mut self) {
        let line = self.line;
        let is_dashes = line.chars().all(|c| c == '-' || is(c, Lookalike::is_dash));
        if line.starts_with("---") || is_dashes && !line.is_ascii() {
            return self.start_document();
        }
        if let Some(quote) = self.open_quote {
            if let Some(end) = closing_quote(line, quote) {
                self.open_quote = None;
                self.scan_tokens(end, 0);
            }
            return;
        }
        let content = line.trim_start_matches(is_blank);
        let margin = &line[..line.len() - content.len()];
        let width = margin.chars().filter(|c| !is(*c, |it| it.ascii().is_empty())).count();
        if let Some(parent) = self.scalar_below.filter(|it| width > *it || content.is_empty()) {
            if line.len() - line.trim_start_matches(' ').len() <= parent {
                self.report_all(0..margin.len(), Lookalike::is_space);
            }
            return;
        }
        self.scalar_below = None;
        if let Some(command) = line.strip_prefix('$').filter(|rest| rest.starts_with(is_blank)) {
            // A command is no part of the manifest, so it becomes a comment.
            let is_yaml = command.split_whitespace().next().is_some_and(|it| it.ends_with(':'));
            let end = if is_yaml { line.len() - command.trim_start().len() } else { 1 };
            return self.report(0..end, Artifact::Prompt, Some(if is_yaml { "" } else { "#" }));
        }
        self.report_all(0..margin.len(), Lookalike::is_space);
        self.scan_tokens(margin.len(), width);
    }

    /// Handles a `---` line, which a blog may have turned into a dash.
    fn start_document(&mut self) {
        let line = self.line;
        let dash = line.chars().find_map(|c| Some((c, Lookalike::of(c)?)));
        match dash.filter(|(_, kind)| kind.is_dash() && !line.contains('#')) {
            Some((c, kind)) => {
                self.report(0..line.len(), Artifact::Lookalike(c, kind), Some("---"))
            }
            None => self.report_all(0..line.find('#').unwrap_or(line.len()), Lookalike::is_space),
        }
        self.keys.clear();
        (self.parent, self.scalar_below, self.open_quote) = (None, None, None);
        (self.flow_depth, self.is_custom_resource) = (0, false);
    }

    /// Scans the line from `first`, which is indented by `indent`.
    fn scan_tokens(&mut self, first: usize, indent: usize) {
        let line = self.line;
        let mut at = first;
        let mut indent = indent;
        while let Some(c) = line[at..].chars().next() {
            let next = at + c.len_utf8();
            let is_item = c == '-' || is(c, Lookalike::is_dash);
            let is_first = || line[first..at].chars().all(|c| c == '-' || is_blank(c));
            at = match c {
                '#' => return,
                '{' if line[next..].starts_with('{') => {
                    let end = line[at..].rfind("}}").map_or(line.len(), |end| at + end + 2);
                    return self.report(at..end, Artifact::Template, None);
                }
                '|' | '>' if self.flow_depth == 0 => {
                    self.report_all(at..line.find(" #").unwrap_or(line.len()), Lookalike::is_space);
                    self.scalar_below = self.parent;
                    return;
                }
                '[' | '{' => {
                    self.flow_depth += 1;
                    next
                }
                ']' | '}' => {
                    self.flow_depth = self.flow_depth.saturating_sub(1);
                    self.keys.retain(|((depth, _), _)| *depth <= self.flow_depth);
                    next
                }
                ',' | ':' => next,
                '&' | '!' => line[at..].find(is_blank).map_or(line.len(), |end| at + end),
                _ if is_blank(c) => {
                    self.report_all(at..next, Lookalike::is_space);
                    next
                }
                _ if is_item
                    && ends_token(&line[next..])
                    && at < first + DEPTH_MAX
                    && is_first() =>
                {
                    self.report_all(at..next, Lookalike::is_dash);
                    self.keys.retain(|(nesting, _)| *nesting <= (0, indent));
                    (self.parent, indent) = (Some(indent), indent + 2);
                    next
                }
                _ => self.scan_scalar(at, c, indent),
            };
        }
    }

    /// Scans a key or a value that starts with `first`, and returns its end.
    fn scan_scalar(&mut self, start: usize, first: char, indent: usize) -> usize {
        let line = self.line;
        let quoted_end = self.quoted_end(start, first);
        if quoted_end.is_none() && matches!(first, '"' | '\'') {
            self.open_quote = Some(first);
            return line.len();
        }
        let end = quoted_end.unwrap_or_else(|| self.plain_end(start));
        let is_key = line[end..].trim_start_matches(is_blank).starts_with(':');
        let inner = match quoted_end {
            Some(_) => start + first.len_utf8()..line.floor_char_boundary(end - 1),
            None => start..end,
        };
        self.report_all(start..inner.start, Lookalike::is_quote);
        self.check_scalar(inner.clone(), if is_key { Content::Name } else { self.content() });
        self.report_all(inner.end..end, Lookalike::is_quote);
        if is_key {
            let nesting = (self.flow_depth, if self.flow_depth == 0 { indent } else { 0 });
            self.keys.retain(|(outer, _)| *outer < nesting);
            self.keys.truncate(DEPTH_MAX);
            self.keys.push((nesting, &line[inner]));
            self.parent = Some(indent);
        } else {
            if let [(_, "apiVersion")] = self.keys[..] {
                let group = line[inner].split('/').next().unwrap_or_default();
                self.is_custom_resource = group.contains('.') && !group.ends_with(".k8s.io");
            }
            self.scalar_below =
                self.parent.filter(|_| self.flow_depth == 0 && quoted_end.is_none());
        }
        end
    }

    /// Returns the end of a scalar that is enclosed in plain or smart quotes on this line.
    fn quoted_end(&self, start: usize, first: char) -> Option<usize> {
        let plain = |c: char| Lookalike::of(c).map_or(Some(c), |it| it.ascii().chars().next());
        let quote = plain(first).filter(|quote| matches!(quote, '"' | '\''))?;
        let from = start + first.len_utf8();
        let rest = &self.line[from..];
        let ends_scalar = |end: &usize| {
            let after = rest[*end..].trim_start_matches(is_blank);
            after.is_empty()
                || after.starts_with([':', '#'])
                || self.flow_depth > 0 && after.starts_with([',', ']', '}'])
        };
        let exact = (first == quote).then(|| closing_quote(rest, quote)).flatten();
        let similar = || {
            let mut quotes = rest.char_indices().filter(|(_, c)| plain(*c) == Some(quote));
            quotes.next().map(|(at, c)| at + c.len_utf8()).filter(ends_scalar)
        };
        Some(from + exact.filter(ends_scalar).or_else(similar).or(exact)?)
    }

    /// Returns the end of the unquoted scalar at `start`.
    fn plain_end(&self, start: usize) -> usize {
        let text = &self.line[start..];
        // The braces of a placeholder do not end the scalar.
        let mut braces = 0;
        let mut chars = text.char_indices().skip(1);
        let end = chars.find(|&(at, c)| match c {
            '{' if braces > 0 || text[..at].ends_with('$') || text[at..].starts_with("{{") => {
                braces += 1;
                false
            }
            '}' if braces > 0 => {
                braces -= 1;
                false
            }
            ':' => braces == 0 && ends_token(&text[at + 1..]),
            '#' => text[..at].ends_with(is_blank),
            ',' | '[' | ']' | '{' | '}' => self.flow_depth > 0,
            _ => false,
        });
        start + text[..end.map_or(text.len(), |(at, _)| at)].trim_end_matches(is_blank).len()
    }

    fn content(&self) -> Content {
        let is_metadata = matches!(self.keys[..], [(_, "metadata"), ..]);
        let otherwise =
            if self.is_custom_resource && !is_metadata { Content::Prose } else { Content::Name };
        self.keys.iter().find_map(|(_, key)| Content::under(key)).unwrap_or(otherwise)
    }

    /// Reports the artifacts in the text of a scalar, without its quotes.
    fn check_scalar(&mut self, range: Range<usize>, content: Content) {
        let text = &self.line[range.clone()];
        let shift = |inner: Range<usize>| range.start + inner.start..range.start + inner.end;
        if let Some((inner, artifact)) = placeholders::find(text, content) {
            return self.report(shift(inner), artifact, None);
        }
        if let Some(at) = text.find('\u{fffd}') {
            return self.report(shift(at..at + '\u{fffd}'.len_utf8()), Artifact::Undecoded, None);
        }
        let is_ascii = text.chars().all(|c| c.is_ascii() || Lookalike::of(c).is_some());
        let is_word = is_ascii && !text.contains(' ');
        match content {
            Content::Name if is_word => self.report_all(range, |_| true),
            Content::Setting if is_word => self.report_all(range, |it| it.ascii().is_empty()),
            Content::Command if is_word => {
                let mut rest = range.start;
                if let Some(c) = text.chars().next()
                    && let Some(kind) = Lookalike::of(c).filter(|kind| kind.is_dash())
                {
                    rest += c.len_utf8();
                    // Editors turn the two hyphens of a long option into one dash.
                    let name =
                        self.line[rest..range.end].bytes().take_while(u8::is_ascii_alphabetic);
                    let is_long = kind != Lookalike::OtherDash && name.count() > 2;
                    let hyphens = if is_long { "--" } else { "-" };
                    self.report(range.start..rest, Artifact::Lookalike(c, kind), Some(hyphens));
                }
                self.report_all(rest..range.end, Lookalike::is_space);
            }
            _ => {}
        }
    }

    /// Reports each character in `range` of the line that passes `test`.
    fn report_all(&mut self, range: Range<usize>, test: fn(Lookalike) -> bool) {
        for (at, c) in self.line.get(range.clone()).unwrap_or_default().char_indices() {
            if let Some(kind) = Lookalike::of(c).filter(|kind| test(*kind)) {
                let bytes = range.start + at..range.start + at + c.len_utf8();
                self.report(bytes, Artifact::Lookalike(c, kind), Some(kind.ascii()));
            }
        }
    }

    fn report(&mut self, range: Range<usize>, artifact: Artifact, fix: Option<&'static str>) {
        let mut advance = |to: usize| {
            let (known, position) = &mut self.known;
            position.column += self.line.get(*known..to).map_or(0, |it| it.chars().count() as u32);
            *known = to;
            *position
        };
        let span = Span { from: advance(range.start), to: advance(range.end) };
        let bytes = self.start + range.start..self.start + range.end;
        if self.found.len() < FOUND_MAX {
            self.found.push(Found { artifact, span, bytes, replacement: fix });
        }
    }
}
