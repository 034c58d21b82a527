//! `-o go-template`: Go text templates.
//!
//! Models text/template and cli-runtime/pkg/printers/template.go. Invariant: nesting depth,
//! execution steps and output size are bounded.

mod eval;
mod format;
mod functions;
mod lex;
mod parse;
#[cfg(test)]
mod tests;
mod tree;

use orrery_api::patch::printed;
use orrery_api::{Value, quote};
use orrery_sim::VecMap;
use tree::Node;

/// A parsed template.
#[derive(Clone, PartialEq, Debug)]
pub struct GoTemplate {
    source: String,
    nodes: Vec<Node>,
    /// Named templates from `define` and `block` actions.
    defined: VecMap<String, Vec<Node>>,
    /// Whether a missing key is an error.
    is_strict: bool,
}

/// A template execution error.
#[derive(Clone, PartialEq, Debug)]
pub struct ExecError {
    /// The output so far, followed by debugging information.
    pub printed: String,
    pub message: String,
}

impl GoTemplate {
    /// Parses a template.
    ///
    /// # Errors
    ///
    /// Returns kubectl's message for a syntax error.
    pub fn parse(source: &str) -> Result<Self, String> {
        let (nodes, defined) = parse::template(source)
            .map_err(|reason| format!("error parsing template {source}, template: {reason}"))?;
        Ok(Self { source: source.to_owned(), nodes, defined, is_strict: false })
    }

    /// Sets whether a missing key is an error. Models AllowMissingKeys, inverted.
    #[must_use]
    pub fn strict(self, is_strict: bool) -> Self {
        Self { is_strict, ..self }
    }

    /// Executes the template against `value` and returns the output.
    ///
    /// # Errors
    ///
    /// Returns kubectl's output and message if execution fails.
    pub fn print(&self, value: &Value) -> Result<String, ExecError> {
        let (mut out, result) = eval::run(self, value);
        let Err(reason) = result else { return Ok(out) };
        let (source, raw, object) = (&self.source, value.to_json(), printed(value));
        out += &format!(
            "Error executing template: {reason}. Printing more information for debugging the \
             template:\n\ttemplate was:\n\t\t{source}\n\traw data was:\n\t\t{raw}\n\tobject given \
             to template engine was:\n\t\t{object}\n\n"
        );
        let message = format!("error executing template {}: {reason}", quote(source));
        Err(ExecError { printed: out, message })
    }
}
