//! `-o go-template`: Go's text templates.
//!
//! Models text/template and cli-runtime/pkg/printers/template.go. Invariant: nesting is bounded,
//! and so is what one template does and prints.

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

/// A template that has been read.
#[derive(Clone, PartialEq, Debug)]
pub struct GoTemplate {
    source: String,
    nodes: Vec<Node>,
    /// Those that it defines.
    defined: VecMap<String, Vec<Node>>,
    /// Whether a missing key is a mistake.
    is_strict: bool,
}

/// Why a template does not fit a value.
#[derive(Clone, PartialEq, Debug)]
pub struct Failure {
    /// What it had printed, and what helps to find the mistake.
    pub printed: String,
    /// What is wrong.
    pub message: String,
}

impl GoTemplate {
    /// Reads a template.
    ///
    /// # Errors
    ///
    /// What kubectl says of a text that is none.
    pub fn parse(source: &str) -> Result<Self, String> {
        let (nodes, defined) = parse::template(source)
            .map_err(|why| format!("error parsing template {source}, template: {why}"))?;
        Ok(Self { source: source.to_owned(), nodes, defined, is_strict: false })
    }

    /// The same template, for which a missing key is a mistake if `is_strict`. Models
    /// AllowMissingKeys.
    #[must_use]
    pub fn strict(self, is_strict: bool) -> Self {
        Self { is_strict, ..self }
    }

    /// What it prints of a value.
    ///
    /// # Errors
    ///
    /// What kubectl says when the template does not fit the value.
    pub fn print(&self, value: &Value) -> Result<String, Failure> {
        let (mut out, outcome) = eval::run(self, value);
        let Err(why) = outcome else { return Ok(out) };
        let (source, raw, given) = (&self.source, value.to_json(), printed(value));
        out += &format!(
            "Error executing template: {why}. Printing more information for debugging the \
             template:\n\ttemplate was:\n\t\t{source}\n\traw data was:\n\t\t{raw}\n\tobject given \
             to template engine was:\n\t\t{given}\n\n"
        );
        let message = format!("error executing template {}: {why}", quote(source));
        Err(Failure { printed: out, message })
    }
}
