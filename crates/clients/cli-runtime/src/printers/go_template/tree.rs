//! The Go template syntax tree, and how nodes are printed in error messages. Models
//! text/template/parse/node.go.

use std::fmt::{Display, Formatter, Result};

use orrery_api::{Value, quote};

/// A node of the syntax tree.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Node {
    /// Literal text.
    Text(String),
    /// An action that prints the value of a pipeline.
    Print(Pipeline),
    /// `if`: the condition, body and `else` branch.
    If(Pipeline, Vec<Node>, Vec<Node>),
    /// `with`: like `if`, but the body runs with the pipeline's value as dot.
    With(Pipeline, Vec<Node>, Vec<Node>),
    /// `range`: the body runs for each item, the `else` branch if there are none.
    Range(Pipeline, Vec<Node>, Vec<Node>),
    /// `template` or `block`: an invocation of a named template.
    Template(TemplateCall),
    Break,
    Continue,
}

/// An invocation of a named template.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct TemplateCall {
    /// The byte offset in the source.
    pub at: usize,
    pub name: String,
    /// The pipeline whose value becomes the invoked template's dot.
    pub dot: Option<Pipeline>,
}

/// A sequence of commands; each receives the previous result as its last argument.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Pipeline {
    /// The byte offset in the source.
    pub at: usize,
    /// The variables that receive the value; in a `range`, the key and the item.
    pub variables: Vec<String>,
    /// Whether the variables are assigned (`=`) rather than declared (`:=`).
    pub is_assign: bool,
    pub commands: Vec<CommandNode>,
}

/// A function call or a single value.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct CommandNode {
    /// The byte offset in the source.
    pub at: usize,
    /// The function or value, then the arguments; never empty.
    pub args: Vec<Arg>,
}

/// An operand with its position.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Arg {
    /// The byte offset in the source; for a field chain, that of the second element, as in Go.
    pub at: usize,
    pub operand: Operand,
}

/// An operand of a command.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Operand {
    /// `.`.
    Dot,
    /// `nil`.
    Nil,
    /// A field chain on dot.
    Fields(Vec<String>),
    /// A variable and a field chain on it.
    Variable(String, Vec<String>),
    /// A function name.
    Function(String),
    /// A string, number or boolean, with its source text.
    Literal(Value, String),
    /// A parenthesized pipeline.
    Parenthesized(Pipeline),
    /// A field chain on another operand.
    Chain(Box<Arg>, Vec<String>),
}

fn fields(f: &mut Formatter<'_>, path: &[String]) -> Result {
    path.iter().try_for_each(|field| write!(f, ".{field}"))
}

impl Display for Arg {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match &self.operand {
            Operand::Dot => f.write_str("."),
            Operand::Nil => f.write_str("nil"),
            Operand::Fields(path) => fields(f, path),
            Operand::Variable(name, path) => {
                f.write_str(name)?;
                fields(f, path)
            }
            Operand::Function(name) => f.write_str(name),
            Operand::Literal(_, text) => f.write_str(text),
            Operand::Parenthesized(pipeline) => write!(f, "({pipeline})"),
            Operand::Chain(arg, path) => {
                write!(f, "{arg}")?;
                fields(f, path)
            }
        }
    }
}

impl Display for CommandNode {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        for (at, arg) in self.args.iter().enumerate() {
            write!(f, "{}{arg}", if at > 0 { " " } else { "" })?;
        }
        Ok(())
    }
}

impl Display for Pipeline {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        if !self.variables.is_empty() {
            let operator = if self.is_assign { "=" } else { ":=" };
            write!(f, "{} {operator} ", self.variables.join(", "))?;
        }
        for (at, command) in self.commands.iter().enumerate() {
            write!(f, "{}{command}", if at > 0 { " | " } else { "" })?;
        }
        Ok(())
    }
}

impl Display for TemplateCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{{{{template {}", quote(&self.name))?;
        if let Some(dot) = &self.dot {
            write!(f, " {dot}")?;
        }
        f.write_str("}}")
    }
}
