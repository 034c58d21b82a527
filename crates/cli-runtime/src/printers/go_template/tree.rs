//! The parts of a template, and how they are written where one of them is complained about.
//! Models text/template/parse/node.go.

use std::fmt::{Display, Formatter, Result};

use orrery_api::{Value, quote};

/// A part of a template.
#[derive(Clone, PartialEq, Debug)]
pub enum Node {
    /// Text as it is.
    Text(String),
    /// The value of a pipeline.
    Print(Pipeline),
    /// One of two parts, by whether a pipeline's value is something.
    If(Pipeline, Vec<Node>, Vec<Node>),
    /// The first part with the pipeline's value as the dot, if it is something.
    With(Pipeline, Vec<Node>, Vec<Node>),
    /// The first part for each item, the second if there is none.
    Range(Pipeline, Vec<Node>, Vec<Node>),
    /// Another template.
    Template(Call),
    /// The end of a range.
    Break,
    /// The next item of a range.
    Continue,
}

/// A template that is to be run for the value of a pipeline.
#[derive(Clone, PartialEq, Debug)]
pub struct Call {
    /// Where it stands.
    pub at: usize,
    /// What it is called.
    pub name: String,
    /// Its dot.
    pub dot: Option<Pipeline>,
}

/// Commands, each of which gets the value of the one before as its last argument.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Pipeline {
    /// Where it begins.
    pub at: usize,
    /// Variables that get the value: of a range the key and the item.
    pub variables: Vec<String>,
    /// Whether those variables are there already.
    pub assigns: bool,
    /// The commands.
    pub commands: Vec<Command>,
}

/// A function and its arguments, or a value.
#[derive(Clone, PartialEq, Debug)]
pub struct Command {
    /// Where it begins.
    pub at: usize,
    /// Its words, at least one.
    pub words: Vec<Word>,
}

/// A word of a command.
#[derive(Clone, PartialEq, Debug)]
pub struct Word {
    /// Where it stands; of several fields the second.
    pub at: usize,
    /// What it stands for.
    pub means: Operand,
}

/// What a word stands for.
#[derive(Clone, PartialEq, Debug)]
pub enum Operand {
    /// The dot.
    Dot,
    /// Nothing.
    Nil,
    /// Fields of the dot.
    Fields(Vec<String>),
    /// A variable and fields of it.
    Variable(String, Vec<String>),
    /// A function.
    Function(String),
    /// A text, number or truth, and how it is written.
    Literal(Value, String),
    /// A pipeline in parentheses.
    Inner(Pipeline),
    /// Fields of what a word stands for.
    Chain(Box<Word>, Vec<String>),
}

fn fields(f: &mut Formatter<'_>, path: &[String]) -> Result {
    path.iter().try_for_each(|field| write!(f, ".{field}"))
}

impl Display for Word {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match &self.means {
            Operand::Dot => f.write_str("."),
            Operand::Nil => f.write_str("nil"),
            Operand::Fields(path) => fields(f, path),
            Operand::Variable(name, path) => {
                f.write_str(name)?;
                fields(f, path)
            }
            Operand::Function(name) => f.write_str(name),
            Operand::Literal(_, text) => f.write_str(text),
            Operand::Inner(pipeline) => write!(f, "({pipeline})"),
            Operand::Chain(word, path) => {
                write!(f, "{word}")?;
                fields(f, path)
            }
        }
    }
}

impl Display for Command {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        for (at, word) in self.words.iter().enumerate() {
            write!(f, "{}{word}", if at > 0 { " " } else { "" })?;
        }
        Ok(())
    }
}

impl Display for Pipeline {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        if !self.variables.is_empty() {
            let sign = if self.assigns { "=" } else { ":=" };
            write!(f, "{} {sign} ", self.variables.join(", "))?;
        }
        for (at, command) in self.commands.iter().enumerate() {
            write!(f, "{}{command}", if at > 0 { " | " } else { "" })?;
        }
        Ok(())
    }
}

impl Display for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{{{{template {}", quote(&self.name))?;
        if let Some(dot) = &self.dot {
            write!(f, " {dot}")?;
        }
        f.write_str("}}")
    }
}
