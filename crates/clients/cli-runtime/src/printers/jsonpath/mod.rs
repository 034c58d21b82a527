//! `-o jsonpath`: templates of literal text and JSONPath expressions in braces.
//!
//! Models client-go/util/jsonpath, which is its own dialect: `{.a.b}`, `{range .items[*]}…{end}`,
//! unions, slices, filters and `..`. Invariant: evaluation does a bounded amount of work, however
//! the template is nested.

mod eval;
mod parse;

use orrery_api::{Value, patch, quote};
use orrery_sim::{Printout, wrap};

/// A parsed JSONPath template.
#[derive(Clone, PartialEq, Debug)]
pub struct JsonPathTemplate {
    text: String,
    nodes: Vec<Node>,
    /// Whether a missing key is an error.
    is_strict: bool,
}

/// A node of the syntax tree.
#[derive(Clone, PartialEq, Debug)]
enum Node {
    /// Text outside braces, or a quoted string inside them.
    Text(String),
    /// The contents of one pair of braces.
    Path(Vec<Node>),
    /// `.name`.
    Field(String),
    /// `[1]`, `[1:3]`, `[*]`.
    Slice(Slice),
    /// `[?(@.a==1)]`.
    Filter(Box<Filter>),
    /// `['a','b']`.
    Union(Vec<Vec<Node>>),
    /// `.*`.
    Wildcard,
    /// `..`.
    Recursive,
    /// A number, or `true` or `false`.
    Literal(Value),
    /// `range`, `end`, or an unknown identifier, which fails on evaluation.
    Identifier(String),
}

/// An array index or slice.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Slice {
    from: Option<i64>,
    to: Option<i64>,
    step: Option<i64>,
    /// Whether this is a single index, with `to` derived from `from`.
    single: bool,
}

/// A filter expression on array elements.
#[derive(Clone, PartialEq, Debug)]
struct Filter {
    left: Vec<Node>,
    operator: String,
    /// The right operand; empty for an existence test on `left`.
    right: Vec<Node>,
}

impl JsonPathTemplate {
    /// Parses a template.
    pub fn parse(text: &str) -> Result<Self, Printout> {
        Ok(Self { text: text.to_owned(), nodes: parse::template(text, 0)?, is_strict: false })
    }

    /// Sets whether a missing key is an error. Models AllowMissingKeys, inverted.
    #[must_use]
    pub fn strict(self, is_strict: bool) -> Self {
        Self { is_strict, ..self }
    }

    /// Evaluates the template against `value` and returns one group of results per evaluated node.
    pub fn find(&self, value: &Value) -> Result<Vec<Vec<Value>>, Printout> {
        eval::find(&self.nodes, value, self.is_strict)
    }

    /// Returns the `-o jsonpath` output for `value`.
    pub fn print(&self, value: &Value) -> Result<String, Printout> {
        let groups = self.find(value).map_err(|error| self.error_message(error, value))?;
        let group = |group: &Vec<Value>| group.iter().map(to_text).collect::<Vec<_>>().join(" ");
        Ok(groups.iter().map(group).collect())
    }

    /// Returns the `-o jsonpath-as-json` output for `value`.
    pub fn print_json(&self, value: &Value) -> Result<String, Printout> {
        let groups = self.find(value).map_err(|error| self.error_message(error, value))?;
        let found: Value = groups.into_iter().flatten().collect();
        Ok(found.to_json_pretty() + "\n")
    }

    fn error_message(&self, error: Printout, value: &Value) -> Printout {
        let template = &self.text;
        let object = go_syntax(value);
        wrap!(
            error,
            "error executing jsonpath {}: Error executing template: {error}. Printing more \
             information for debugging the template:\n\ttemplate was:\n\t\t{template}\n\tobject \
             given to jsonpath engine was:\n\t\t{object}\n\n",
            quote(template),
        )
    }
}

/// Formats a result; lists, maps and null are printed as JSON. Models evalToText.
fn to_text(value: &Value) -> String {
    match value {
        Value::List(_) | Value::Map(_) | Value::Null => value.to_json(),
        scalar => patch::printed(scalar),
    }
}

/// Formats a value like Go's `%#v`.
fn go_syntax(value: &Value) -> String {
    let list = |items: Vec<String>| items.join(", ");
    match value {
        Value::Null => "interface {}(nil)".to_owned(),
        Value::Str(text) => quote(text),
        Value::List(items) => {
            format!("[]interface {{}}{{{}}}", list(items.iter().map(go_syntax).collect()))
        }
        Value::Map(fields) => {
            let entry = |(key, value)| format!("{}:{}", quote(key), go_syntax(value));
            let entries = fields.iter().map(|(key, value)| entry((key.as_str(), value)));
            format!("map[string]interface {{}}{{{}}}", list(entries.collect()))
        }
        scalar => scalar.to_json(),
    }
}

#[cfg(test)]
mod tests;
