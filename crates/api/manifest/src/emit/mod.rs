//! The YAML emitter: prints values exactly as `kubectl -o yaml` does.
//!
//! It indents by two columns, aligns lists with their key, sorts keys in natural order, folds long
//! strings at 80 columns, and quotes only where needed. Models gopkg.in/yaml.v2 encode.go and
//! emitterc.go, which sigs.k8s.io/yaml calls.

mod order;
mod scalar;
mod style;

use super::number;
use order::sorted;
use orrery_api::{Fields, Str, Value};
use style::Style;

/// Formats `value` as a YAML document with a trailing newline.
pub fn to_yaml(value: &Value) -> String {
    emit(value, false)
}

/// Formats `value` as yaml.v3 does with an indent of two: lists are indented, and no string is
/// folded.
pub fn to_pretty_yaml(value: &Value) -> String {
    emit(value, true)
}

fn emit(value: &Value, is_pretty: bool) -> String {
    let mut emitter =
        Emitter { in_indentation: true, after_space: true, is_pretty, ..Emitter::default() };
    emitter.value(value, EmitContext::Root);
    emitter.new_line();
    emitter.out
}

/// Columns per indentation level.
const INDENT: usize = 2;

/// The maximum length of a simple key, in bytes. Longer keys use the explicit `?` form.
const KEY_BYTES_MAX: usize = 128;

/// The output buffer and layout state.
#[derive(Default)]
struct Emitter {
    out: String,
    /// The number of characters on the current line.
    column: usize,
    /// The column of the innermost collection; `None` at the top level.
    indent: Option<usize>,
    /// Whether the last output was whitespace, so that no separating space is needed.
    after_space: bool,
    /// Whether the line holds only indentation and `-`, `?` or `:`.
    in_indentation: bool,
    is_pretty: bool,
}

/// The context in which a value is emitted.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EmitContext {
    Root,
    List,
    /// A simple key.
    Key,
    /// A map value, or an explicit key after `?`.
    Map,
}

impl Emitter {
    fn value(&mut self, value: &Value, context: EmitContext) {
        match value {
            Value::Null => self.plain_token("null"),
            Value::Bool(boolean) => self.plain_token(if *boolean { "true" } else { "false" }),
            Value::Int(number) => self.plain_token(&number.to_string()),
            Value::Float(number) => self.plain_token(&float(*number)),
            Value::Str(text) => self.text(text, context == EmitContext::Key),
            Value::List(items) if items.is_empty() => self.indicator("[]", true),
            Value::Map(fields) if fields.is_empty() => self.indicator("{}", true),
            Value::List(items) => self.list(items, context),
            Value::Map(fields) => self.map(fields),
        }
    }

    fn list(&mut self, items: &[Value], context: EmitContext) {
        // A list that is a map value is aligned with its key.
        let indent = match self.indent {
            Some(indent)
                if context == EmitContext::Map && !self.in_indentation && !self.is_pretty =>
            {
                indent
            }
            Some(indent) => indent + INDENT,
            None => 0,
        };
        let outer = self.indent.replace(indent);
        for item in items {
            self.new_line();
            self.block_indicator("-");
            self.value(item, EmitContext::List);
        }
        self.indent = outer;
    }

    fn map(&mut self, fields: &Fields) {
        let outer = self.indent.replace(self.indent.map_or(0, |indent| indent + INDENT));
        for (key, value) in sorted(fields) {
            self.new_line();
            if is_simple_key(key) {
                self.text(key, true);
                self.indicator(":", false);
            } else {
                self.block_indicator("?");
                self.text(key, false);
                self.new_line();
                self.block_indicator(":");
            }
            self.value(value, EmitContext::Map);
        }
        self.indent = outer;
    }

    /// Writes a number, a boolean or `null`.
    fn plain_token(&mut self, token: &str) {
        self.indicator(token, true);
    }

    fn text(&mut self, text: &str, is_key: bool) {
        let text = &*orrery_api::bytes::lossy(text);
        // Continuation lines of a string are indented deeper than its parent.
        let outer = self.indent;
        self.indent = Some(outer.map_or(INDENT, |indent| indent + INDENT));
        let may_fold = !is_key && !self.is_pretty;
        match style::of(text, is_key) {
            Style::Plain => self.plain(text, may_fold),
            Style::SingleQuoted => self.single_quoted(text, may_fold),
            Style::DoubleQuoted => self.double_quoted(text, may_fold),
            Style::Literal => self.literal(text),
        }
        self.indent = outer;
    }

    /// Starts a new indented line, unless the output is already at the start of one.
    fn new_line(&mut self) {
        let indent = self.indent.unwrap_or(0);
        let past = self.column > indent || (self.column == indent && !self.after_space);
        if !self.in_indentation || past {
            self.put('\n');
        }
        while self.column < indent {
            self.put(' ');
        }
        self.after_space = true;
        self.in_indentation = true;
    }

    /// Writes `-`, `?` or `:`, which count as indentation.
    fn block_indicator(&mut self, symbol: &str) {
        let was_in_indentation = self.in_indentation;
        self.indicator(symbol, true);
        self.in_indentation = was_in_indentation;
    }

    /// Writes `text`, preceded by a space if `spaced` is set and there is none yet.
    fn indicator(&mut self, text: &str, spaced: bool) {
        if spaced && !self.after_space {
            self.put(' ');
        }
        text.chars().for_each(|c| self.put(c));
        self.after_space = false;
        self.in_indentation = false;
    }

    fn put(&mut self, c: char) {
        self.out.push(c);
        self.column = if is_break(c) { 0 } else { self.column + 1 };
    }
}

fn is_simple_key(key: &Str) -> bool {
    key.len() <= KEY_BYTES_MAX && !key.contains(is_break)
}

/// Returns whether `c` is a YAML 1.1 line break.
fn is_break(c: char) -> bool {
    matches!(c, '\r' | '\n' | '\u{85}' | '\u{2028}' | '\u{2029}')
}

/// Formats a float as it prints after a JSON round trip: plain digits for integers that fit in 64
/// bits, and Go's `%g` otherwise.
fn float(number: f64) -> String {
    const UINT_LIMIT: f64 = 18_446_744_073_709_551_616.0;
    let is_integer = number.fract() == 0.0 && (-UINT_LIMIT / 2.0..UINT_LIMIT).contains(&number);
    if is_integer { format!("{number}") } else { number::format_go_float(number, false) }
}

#[cfg(test)]
mod tests;
