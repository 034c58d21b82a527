//! YAML styles, where they change what kustomize builds.
//!
//! Models kyaml, which edits YAML nodes and not values. A strategic merge patch drops `key:` but
//! keeps `key: null`, and the conversion to JSON prints the nodes and parses them again.

use super::merge::{DIRECTIVE, Schema};
use super::resource::scalar;
use orrery_api::{Step, Str, Value};
use orrery_manifest::{Document, Span};
use std::collections::BTreeMap;

/// How a value was written.
#[derive(Clone, PartialEq, Debug, Default)]
enum Style {
    #[default]
    Other,
    /// A null without any text.
    Blank,
    /// A string in quotes, or after `|`.
    Quoted,
    /// A string after `>`.
    Folded,
    /// A map or a list in brackets.
    Flow,
}

/// The style of a value and of everything in it.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Styles {
    style: Style,
    literal: Option<Literal>,
    /// True if it has the directive `$patch: replace`.
    replaces: bool,
    /// By [`Child::name`].
    children: BTreeMap<Str, Self>,
}

/// A null, number or boolean with its text, such as `~` or `1.10`.
#[derive(Clone, PartialEq, Debug)]
struct Literal {
    value: Value,
    text: Str,
}

/// A field of a map, or an item of a list.
struct Child<'a> {
    /// The field's name, or the item's merge keys, or else its index.
    name: Str,
    step: Step,
    value: &'a mut Value,
    schema: Schema,
}

fn children(value: &mut Value, schema: Schema) -> Vec<Child<'_>> {
    let mut all = Vec::new();
    match value {
        Value::Map(_) => {
            for (name, value) in value.make_map().iter_mut() {
                let step = Step::Key(name.clone());
                all.push(Child { name: name.clone(), step, value, schema: schema.field(name) });
            }
        }
        Value::List(_) => {
            let keys = schema.merge_keys().unwrap_or_default();
            for (index, value) in value.make_list().iter_mut().enumerate() {
                let name = match keys.is_empty() {
                    true => index.to_string(),
                    false => keys.iter().map(|key| value.at(key).to_json()).collect(),
                };
                let step = Step::Index(index);
                all.push(Child { name: name.into(), step, value, schema: schema.item() });
            }
        }
        _ => {}
    }
    all
}

/// The text that documents were parsed from.
pub(super) struct SourceText {
    lines: Vec<Vec<char>>,
}

impl SourceText {
    pub(super) fn new(text: &str) -> Self {
        let lines = text.trim_start_matches('\u{feff}').lines();
        Self { lines: lines.map(|line| line.chars().collect()).collect() }
    }

    /// Returns the styles of `object`, which is at `path` in `document`.
    pub(super) fn styles(&self, document: &Document, path: &[Step], object: &Value) -> Styles {
        self.walk(document, &mut path.to_vec(), &mut object.clone(), Schema::of(object))
    }

    fn walk(
        &self,
        document: &Document,
        path: &mut Vec<Step>,
        value: &mut Value,
        schema: Schema,
    ) -> Styles {
        let mut styles = self.outer_style(value, document.spot.value_span(path));
        for child in children(value, schema) {
            path.push(child.step);
            let inner = self.walk(document, path, child.value, child.schema);
            styles.children.insert(child.name, inner);
            path.pop();
        }
        styles
    }

    fn outer_style(&self, value: &Value, span: Span) -> Styles {
        let line = self.lines.get(span.from.line.saturating_sub(1) as usize);
        let text = line.and_then(|line| line.get(span.from.column.saturating_sub(1) as usize..));
        let text = text.unwrap_or_default();
        let style = match (value, text) {
            (Value::Null, _) if span.from == span.to => Style::Blank,
            (Value::Str(_), ['"' | '\'' | '|', ..]) => Style::Quoted,
            (Value::Str(_), ['>', ..]) => Style::Folded,
            (Value::Map(_) | Value::List(_), ['{' | '[', ..]) => Style::Flow,
            _ => Style::Other,
        };
        let literal = match (value, text) {
            (Value::Str(_) | Value::Map(_) | Value::List(_), _)
            | (_, ['*' | '<' | '&' | '!', ..]) => None,
            _ => {
                let length = span.to.column.saturating_sub(span.from.column) as usize;
                let text: String = text.iter().take(length).collect();
                Some(Literal { value: value.clone(), text: text.into() })
            }
        };
        let has_directive = |it: &Value| it.at(DIRECTIVE).text() == "replace";
        let is_directive =
            |it: &Value| has_directive(it) && it.as_map().is_some_and(|it| it.len() == 1);
        let replaces = has_directive(value) || value.items().iter().any(is_directive);
        Styles { style, literal, replaces, children: BTreeMap::new() }
    }
}

impl Styles {
    /// Returns the styles of an object that was parsed from JSON.
    pub(super) fn json() -> Self {
        Self { style: Style::Flow, ..Self::default() }
    }

    fn child(&mut self, name: &str) -> &mut Self {
        self.children.entry(name.into()).or_default()
    }

    /// Prepares `value` for a strategic merge: drops the blank fields that the merge visits, and
    /// takes the styles of what the patch adds.
    pub(super) fn merge(&mut self, value: &mut Value, patch: Option<&Self>, schema: Schema) {
        let is_replaced = match value {
            Value::Null => true,
            Value::Map(fields) => fields.is_empty(),
            Value::List(items) => items.is_empty() || schema.merge_keys().is_none(),
            _ => return self.merge_scalar(value, patch),
        };
        if is_replaced || patch.is_some_and(|patch| patch.replaces) {
            if let Some(patch) = patch {
                self.clone_from(patch);
            }
            return;
        }
        if let Value::Map(_) = value {
            let fields = value.make_map();
            fields.retain(|name, it| !it.is_null() || self.child(name).style != Style::Blank);
        }
        let mut merged = BTreeMap::new();
        for child in children(value, schema) {
            let before = self.children.remove(&child.name).unwrap_or_default();
            let patch = patch.and_then(|patch| patch.children.get(&child.name));
            merged.entry(child.name).or_insert(before).merge(child.value, patch, child.schema);
        }
        for (name, added) in patch.iter().flat_map(|patch| &patch.children) {
            merged.entry(name.clone()).or_insert_with(|| added.clone());
        }
        self.children = merged;
    }

    /// Keeps the style of a scalar that a patch replaces: `2` in place of `"1"` becomes `"2"`.
    fn merge_scalar(&mut self, value: &Value, patch: Option<&Self>) {
        let Some(patch) = patch else { return };
        self.literal.clone_from(&patch.literal);
        // A generator or an earlier patch has quoted a string that reads as something else.
        if value.text().parse::<f64>().is_ok() || matches!(value.text(), "true" | "false") {
            self.style = Style::Quoted;
        }
    }

    /// Returns how `value` was written, unless it has changed since.
    fn literal_text(&self, value: &Value) -> Option<Str> {
        self.literal.as_ref().filter(|it| it.value == *value).map(|it| it.text.clone())
    }

    /// Returns the text of an annotation, which kustomize writes anew without its style.
    pub(super) fn take_annotation(&mut self, key: &str, value: &Value) -> Str {
        let styles = std::mem::take(self.child("metadata").child("annotations").child(key));
        match (value, styles.literal_text(value)) {
            (_, Some(text)) => text,
            (Value::Null, _) => "null".into(),
            _ => scalar(value),
        }
    }

    /// Changes `object` as the conversion to JSON does, which loses the styles. Models MarshalJSON.
    pub(super) fn marshal(&mut self, object: &mut Value) {
        let schema = Schema::of(object);
        std::mem::take(self).reparse(object, schema, false);
    }

    fn reparse(&self, value: &mut Value, schema: Schema, is_in_flow: bool) {
        match (&self.style, &*value) {
            (Style::Blank, Value::Null) if is_in_flow => *value = "".into(),
            (Style::Folded, Value::Str(text)) if !is_in_flow => *value = refolded(text).into(),
            (Style::Quoted | Style::Folded, _) => {
                if let Some(text) = self.literal_text(value) {
                    *value = text.into();
                }
            }
            _ => {}
        }
        for child in children(value, schema) {
            if let Some(styles) = self.children.get(&child.name) {
                styles.reparse(child.value, child.schema, is_in_flow || self.style == Style::Flow);
            }
        }
    }
}

/// Returns what a folded string is after go-yaml has printed and parsed it. To decide whether a
/// line break needs doubling, go-yaml looks at the first line instead of the next.
fn refolded(text: &str) -> String {
    let is_escaped = |it: char| it > '\u{fffd}' || it.is_control() && !matches!(it, '\n' | '\t');
    let is_quoted = text.ends_with(' ') || text.contains(" \n") || text.contains(is_escaped);
    if is_quoted {
        return text.to_owned();
    }
    let is_unindented = |line: &str| !line.is_empty() && !line.starts_with([' ', '\t']);
    let doubles_breaks = is_unindented(text.trim_start_matches('\n'));
    let mut result = String::new();
    let mut rest = text;
    while let Some((line, after)) = rest.split_once('\n') {
        rest = after.trim_start_matches('\n');
        let mut breaks = 1 + after.len() - rest.len();
        if is_unindented(line) && !after.is_empty() {
            breaks += usize::from(doubles_breaks);
            breaks -= usize::from(is_unindented(rest));
        }
        result.push_str(line);
        match breaks {
            0 => result.push(' '),
            _ => result.push_str(&"\n".repeat(breaks)),
        }
    }
    result + rest
}
