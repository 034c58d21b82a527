//! Go text templates, for `-o go-template` and for Helm's charts.
//!
//! Models text/template and cli-runtime/pkg/printers/template.go. Invariant: nesting depth,
//! execution steps and output size are bounded.

mod call;
mod eval;
mod format;
mod functions;
mod lex;
mod parse;
mod runtime;
#[cfg(test)]
mod tests;
mod tree;
mod value;

use orrery_api::patch::printed;
use orrery_api::{Value, quote};
use orrery_sim::{Printout, wrap};

pub use format::printed as go_printed;
pub use runtime::{Library, Runtime};
pub use value::TemplateValue;

/// A nil interface, such as the value of a key that a [`TemplateValue::Dict`] lacks.
pub const NIL: TemplateValue = TemplateValue::Data(Value::Null);
/// The name of kubectl's template.
const ROOT: &str = "output";

/// A parsed template of kubectl.
#[derive(Clone, PartialEq, Debug)]
pub struct GoTemplate {
    source: String,
    runtime: Runtime,
}

/// The functions that kubectl adds.
struct Kubectl;

impl Library for Kubectl {
    fn functions(&self) -> &'static str {
        "base64decode:s exists:aa*"
    }

    fn call(
        &mut self,
        _: &mut Runtime,
        name: &str,
        args: &[TemplateValue],
    ) -> Result<TemplateValue, Printout> {
        functions::call(name, args)
    }
}

/// A template execution error.
#[derive(Clone, PartialEq, Debug)]
pub struct ExecError {
    /// The output so far, followed by debugging information.
    pub printed: String,
    pub message: Printout,
}

impl GoTemplate {
    /// Parses a template.
    ///
    /// # Errors
    ///
    /// Returns kubectl's message for a syntax error.
    pub fn parse(source: &str) -> Result<Self, Printout> {
        let mut runtime = Runtime::new(&Kubectl);
        runtime.parse(ROOT, source).map_err(|reason| {
            wrap!(reason, "error parsing template {source}, template: {reason}")
        })?;
        Ok(Self { source: source.to_owned(), runtime })
    }

    /// Sets whether a missing key is an error. Models AllowMissingKeys, inverted.
    #[must_use]
    pub fn strict(mut self, is_strict: bool) -> Self {
        self.runtime.is_strict = is_strict;
        self
    }

    /// Executes the template against `value` and returns the output.
    ///
    /// # Errors
    ///
    /// Returns kubectl's output and message if execution fails.
    pub fn print(&self, value: &Value) -> Result<String, ExecError> {
        let dot = TemplateValue::Data(value.clone());
        let (mut out, result) = self.runtime.clone().execute(&mut Kubectl, ROOT, &dot);
        let Err(reason) = result else { return Ok(out) };
        let source = &self.source;
        let raw = value.to_json();
        let object = printed(value);
        let words = reason.as_str();
        out += &format!(
            "Error executing template: {words}. Printing more information for debugging the \
             template:\n\ttemplate was:\n\t\t{source}\n\traw data was:\n\t\t{raw}\n\tobject given \
             to template engine was:\n\t\t{object}\n\n"
        );
        let message = wrap!(reason, "error executing template {}: {reason}", quote(source));
        Err(ExecError { printed: out, message })
    }
}
