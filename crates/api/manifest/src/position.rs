//! Source positions: lines, columns, spans, and the span of every key and value in a document.

use orrery_api::{Fields, Step, Str, Value};
use orrery_sim::SharedSort;

/// A position in a text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Pos {
    /// The one-based line.
    pub line: u32,
    /// The one-based column, in characters (not bytes or UTF-16 units).
    pub column: u32,
}

/// A half-open range of text.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Span {
    /// The start, inclusive.
    pub from: Pos,
    /// The end, exclusive.
    pub to: Pos,
}

impl Span {
    /// Returns the empty span at `at`.
    pub fn at(at: Pos) -> Self {
        Self { from: at, to: at }
    }
}

/// The spans of a value and of all keys and values nested in it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct SpanTree {
    /// The span of the value; for an alias, the span of the alias itself.
    pub span: Span,
    children: Children,
}

#[derive(Clone, PartialEq, Debug, Default)]
enum Children {
    #[default]
    Leaf,
    List(Vec<SpanTree>),
    /// Entries sorted by key, without duplicates.
    Map(Vec<Entry>),
}

/// The spans of one map entry.
#[derive(Clone, PartialEq, Debug)]
pub struct Entry {
    pub key: Str,
    pub key_span: Span,
    /// The spans of the value.
    pub value: SpanTree,
}

/// A repeated key in a map. The last value wins, as in kubectl.
#[derive(Clone, PartialEq, Debug)]
pub struct Duplicate {
    pub key: Str,
    /// The span of the repeated occurrence.
    pub span: Span,
}

impl SpanTree {
    /// Creates a tree without children.
    pub fn leaf(span: Span) -> Self {
        Self { span, children: Children::Leaf }
    }

    /// Creates the tree of a list.
    pub fn list(span: Span, items: Vec<Self>) -> Self {
        Self { span, children: Children::List(items) }
    }

    /// Returns the span of the key at `path`, or of the value if it has no key. If the path does
    /// not exist, uses its longest existing prefix.
    pub fn key_span(&self, path: &[Step]) -> Span {
        self.walk(path).0
    }

    /// Returns the span of the value at `path`. If the path does not exist, uses its longest
    /// existing prefix.
    pub fn value_span(&self, path: &[Step]) -> Span {
        self.walk(path).1.span
    }

    fn walk(&self, path: &[Step]) -> (Span, &Self) {
        let mut key = self.span;
        let mut span_tree = self;
        for step in path {
            let next = match (step, &span_tree.children) {
                (Step::Key(key), Children::Map(entries)) => {
                    let found = entries.binary_search_by(|entry| entry.key.cmp(key));
                    found.ok().map(|at| (entries[at].key_span, &entries[at].value))
                }
                (Step::Index(index), Children::List(items)) => {
                    items.get(*index).map(|item| (item.span, item))
                }
                _ => None,
            };
            let Some(next) = next else { break };
            (key, span_tree) = next;
        }
        (key, span_tree)
    }
}

/// A map being parsed, with its entries in source order.
#[derive(Default)]
pub(super) struct MapBuilder {
    entries: Vec<ParsedEntry>,
}

struct ParsedEntry {
    entry: Entry,
    value: Value,
    /// Whether the entry comes from a merge key (`<<`), so that overriding it is not a duplicate.
    merged: bool,
}

impl MapBuilder {
    /// Adds an entry, which overrides earlier ones with the same key.
    pub(super) fn push(&mut self, key: Str, key_span: Span, value: Value, span_tree: SpanTree) {
        let entry = Entry { key, key_span, value: span_tree };
        self.entries.push(ParsedEntry { entry, value, merged: false });
    }

    /// Adds an entry merged from another map, located at the merge key.
    pub(super) fn push_merged(&mut self, key: Str, merge_key: Span, value: Value) {
        let entry = Entry { key, key_span: merge_key, value: SpanTree::leaf(merge_key) };
        self.entries.push(ParsedEntry { entry, value, merged: true });
    }

    /// Lets the explicit entries override the merged ones, wherever the merge key is.
    pub(super) fn prefer_explicit(&mut self) {
        self.entries.shared_sort_by(|a, b| b.merged.cmp(&a.merged));
    }

    /// Builds the map and appends repeated keys to `duplicates`.
    pub(super) fn finish(self, span: Span, duplicates: &mut Vec<Duplicate>) -> (Value, SpanTree) {
        let mut parsed = self.entries;
        // The sort is stable, so the last of equal keys stays last.
        parsed.shared_sort_by(|a, b| a.entry.key.cmp(&b.entry.key));
        let mut fields = Fields::new();
        fields.reserve(parsed.len());
        let mut entry_spans: Vec<Entry> = Vec::with_capacity(parsed.len());
        let mut explicit_before = false;
        for ParsedEntry { entry, value, merged } in parsed {
            if entry_spans.last().is_some_and(|last| last.key == entry.key) {
                if explicit_before && !merged {
                    duplicates.push(Duplicate { key: entry.key.clone(), span: entry.key_span });
                }
                entry_spans.pop();
            } else {
                explicit_before = false;
            }
            explicit_before |= !merged;
            fields.insert(entry.key.clone(), value);
            entry_spans.push(entry);
        }
        (fields.into(), SpanTree { span, children: Children::Map(entry_spans) })
    }
}
