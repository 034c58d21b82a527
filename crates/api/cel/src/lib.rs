//! The Common Expression Language (CEL): the subset used by validation rules and admission
//! policies.
//!
//! Models cel-go with the libraries of apiserver/pkg/cel/library. [`CompiledExpression::compile`]
//! rejects undeclared names but does not check types; type errors surface during evaluation, or
//! earlier through [`type_check`].
//!
//! Invariant: evaluation takes a bounded number of steps for any expression and any input.

mod addresses;
mod bounds;
mod check;
mod cost;
mod escape;
mod eval;
mod functions;
mod parse;
mod strings;
mod token;
mod value;

use orrery_api::quote;
use parse::{Expr, Node};

pub use bounds::Bounds;
pub use check::{Type, Variables};
pub use cost::estimate_max_cost;
pub use value::Val;

/// A compiled expression.
#[derive(Clone, PartialEq, Debug)]
pub struct CompiledExpression(Expr);

/// The runtime cost limit of a policy or schema, in evaluator steps (not upstream's cost units),
/// shared by all expressions evaluated in one [`Scope`].
pub const STEPS_MAX: u64 = 1_000_000;

/// Variable bindings and the remaining step budget. Later bindings shadow earlier ones.
pub struct Scope<'a> {
    variables: Vec<(&'a str, Val)>,
    steps_left: u64,
}

impl<'a> Scope<'a> {
    /// Creates a scope with the given variables and a full step budget.
    pub fn new(variables: impl IntoIterator<Item = (&'a str, Val)>) -> Self {
        Self { variables: variables.into_iter().collect(), steps_left: STEPS_MAX }
    }

    /// Binds `name` to `value`, replacing an existing binding.
    pub fn set(&mut self, name: &'a str, value: Val) {
        match self.variables.iter_mut().find(|(key, _)| *key == name) {
            Some(variable) => variable.1 = value,
            None => self.variables.push((name, value)),
        }
    }

    /// Returns the value bound to `name`.
    pub fn get(&self, name: &str) -> Option<&Val> {
        self.variables.iter().rev().find(|(key, _)| *key == name).map(|(_, value)| value)
    }
}

impl CompiledExpression {
    /// Parses an expression that may reference the variables in `declared`.
    ///
    /// # Errors
    ///
    /// Returns the syntax error or undeclared reference as the API server formats it, with a caret
    /// under the position.
    pub fn compile(text: &str, declared: &[&str]) -> Result<Self, String> {
        let expr = parse::parse(text).map_err(|error| format_error(text, error))?;
        match find_undeclared(&expr, &mut declared.to_vec()) {
            Some(error) => Err(format_error(text, error)),
            None => Ok(Self(expr)),
        }
    }

    /// Returns an error message if an object initializer's type name does not match its field path.
    pub fn find_type_name_mismatch(&self) -> Option<String> {
        find_type_name_mismatch(&self.0, "Object")
    }

    /// Evaluates the expression.
    ///
    /// # Errors
    ///
    /// Returns the runtime error, with cel-go's message.
    pub fn evaluate(&self, scope: &mut Scope<'_>) -> Result<Val, String> {
        let mut evaluator = eval::Evaluator { scope, locals: Vec::new() };
        evaluator.eval(&self.0)
    }
}

/// Checks that the type name of each object initializer equals its field path, such as
/// `Object.spec`. Models CheckTypeNamesMatchFieldPathNames.
fn find_type_name_mismatch(expr: &Expr, path: &str) -> Option<String> {
    match &expr.node {
        // A JSONPatch value can be any part of an object, so its type name is the root path.
        Node::Struct(name, fields) if name.as_str() == "JSONPatch" => {
            fields.iter().find_map(|(_, value)| match &value.node {
                Node::Struct(type_name, _) => find_type_name_mismatch(value, type_name),
                _ => None,
            })
        }
        Node::Struct(name, _) if name.as_str() != path => Some(format!(
            "unexpected type name {}, expected {}, which matches field name path from root Object \
             type",
            quote(name),
            quote(path)
        )),
        Node::Struct(_, fields) => fields
            .iter()
            .find_map(|(name, field)| find_type_name_mismatch(field, &format!("{path}.{name}"))),
        Node::List(items) => items.iter().find_map(|item| find_type_name_mismatch(item, path)),
        Node::Map(entries) => {
            entries.iter().find_map(|(_, value)| find_type_name_mismatch(value, path))
        }
        Node::Conditional(parts) => {
            parts[1..].iter().find_map(|part| find_type_name_mismatch(part, path))
        }
        _ => None,
    }
}

/// Type-checks an expression over `variables` and returns the name of its type, or an empty string
/// if the type cannot be inferred.
///
/// # Errors
///
/// Returns the formatted compile or type error.
pub fn type_check(text: &str, variables: Variables<'_>) -> Result<String, String> {
    let names: Vec<&str> = variables.iter().map(|(name, _)| *name).collect();
    let CompiledExpression(expr) = CompiledExpression::compile(text, &names)?;
    let mut env: Variables<'_> = variables;
    let found = check::check(&expr, &mut env).map_err(|error| format_error(text, error))?;
    Ok(if found == Type::Unknown { String::new() } else { found.to_string() })
}

/// Formats an error as cel-go does: line and column, the source line, and a caret under the
/// position.
fn format_error(text: &str, (at, message): (usize, String)) -> String {
    let before = text.get(..at).unwrap_or(text);
    let line = before.matches('\n').count() + 1;
    let column = before.rsplit('\n').next().unwrap_or_default().chars().count() + 1;
    let source_line = text.lines().nth(line - 1).unwrap_or_default();
    let dots = ".".repeat(column - 1);
    format!("ERROR: <input>:{line}:{column}: {message}\n | {source_line}\n | {dots}^")
}

/// Predeclared identifiers: type names and keyword literals.
const BUILT_IN: [&str; 14] = [
    "true",
    "false",
    "null",
    "int",
    "uint",
    "double",
    "bool",
    "string",
    "bytes",
    "list",
    "map",
    "null_type",
    "type",
    "optional",
];

/// Returns the byte offset and error message of the first undeclared reference.
fn find_undeclared<'e>(expr: &'e Expr, declared: &mut Vec<&'e str>) -> Option<(usize, String)> {
    match &expr.node {
        Node::Literal(_) => None,
        Node::Name(name) => {
            let is_declared =
                declared.contains(&name.as_str()) || BUILT_IN.contains(&name.as_str());
            let message = || format!("undeclared reference to '{name}' (in container '')");
            (!is_declared).then(|| (expr.at, message()))
        }
        Node::Field(inner, ..) | Node::Unary(_, inner) => find_undeclared(inner, declared),
        Node::Index(a, b, _) | Node::Binary(_, a, b) => {
            find_undeclared(a, declared).or_else(|| find_undeclared(b, declared))
        }
        Node::Conditional(parts) => parts.iter().find_map(|part| find_undeclared(part, declared)),
        Node::List(items) => items.iter().find_map(|item| find_undeclared(item, declared)),
        Node::Struct(_, fields) => {
            fields.iter().find_map(|(_, field)| find_undeclared(field, declared))
        }
        Node::Map(entries) => entries.iter().find_map(|(key, value)| {
            find_undeclared(key, declared).or_else(|| find_undeclared(value, declared))
        }),
        Node::Call(target, name, arguments) => {
            let is_library = |expr: &Expr| match &expr.node {
                Node::Name(name) => functions::is_namespace(name),
                _ => false,
            };
            let target = target.as_deref().filter(|target| !is_library(target));
            if let Some(found) = target.and_then(|target| find_undeclared(target, declared)) {
                return Some(found);
            }
            let bound = eval::bound_variables(name, arguments);
            let count = declared.len();
            declared.extend(bound.iter().map(|name| name.as_str()));
            let found =
                arguments.iter().skip(bound.len()).find_map(|a| find_undeclared(a, declared));
            declared.truncate(count);
            if found.is_some() || !bound.is_empty() || functions::is_declared(name) {
                return found;
            }
            Some((expr.at, format!("undeclared reference to '{name}' (in container '')")))
        }
    }
}

#[cfg(test)]
mod tests;
