//! The syntax tree of an awk program.

use crate::regex::Regex;

/// A parsed awk program.
#[derive(Default)]
pub(super) struct AwkProgram {
    pub begin: Vec<Statement>,
    /// The pattern-action rules applied to each line.
    pub rules: Vec<(Pattern, Vec<Statement>)>,
    pub end: Vec<Statement>,
    pub reads_input: bool,
    /// Whether the program acts on files or commands, or reads ahead, so that it can run only once,
    /// on all of its input.
    pub needs_eof: bool,
}

/// The pattern of a rule.
pub(super) enum Pattern {
    Always,
    If(Expr),
    /// A range pattern.
    Range(Expr, Expr),
}

pub(super) enum Statement {
    /// `print`, or `printf` if `true`, with the operator and target of its redirection.
    Print(bool, Vec<Expr>, Option<(&'static str, Expr)>),
    Expression(Expr),
    If(Expr, Vec<Statement>, Vec<Statement>),
    /// A loop, and whether its body runs before the first test.
    While(Expr, Vec<Statement>, bool),
    /// `for (;;)`: initializer, condition, update and body.
    For(Vec<Statement>, Option<Expr>, Vec<Statement>, Vec<Statement>),
    ForIn(String, String, Vec<Statement>),
    Delete(String, Option<Expr>),
    Next,
    Exit(Option<Expr>),
    Break,
    Continue,
}

pub(super) enum Expr {
    Number(f64),
    Text(String),
    Regex(Regex),
    Variable(String),
    Field(Box<Expr>),
    Element(String, Box<Expr>),
    Assign(Box<Expr>, &'static str, Box<Expr>),
    /// `++` or `--`: the target, the delta and whether it is postfix.
    Increment(Box<Expr>, f64, bool),
    /// An operand and the binary operations that follow it, from left to right. The right operand
    /// of `in` is the name of the array, as text.
    Chain(Box<Expr>, Vec<(&'static str, Expr)>),
    Not(Box<Expr>),
    Negate(Box<Expr>),
    Ternary(Box<Expr>, Box<Expr>, Box<Expr>),
    Call(String, Vec<Expr>),
    /// `getline`, with the variable that it sets instead of the record.
    Getline(Option<Box<Expr>>),
}

impl Expr {
    pub(super) fn then(self, operator: &'static str, right: Self) -> Self {
        let (first, mut links) = match self {
            Self::Chain(first, links) => (first, links),
            first => (first.into(), Vec::new()),
        };
        links.push((operator, right));
        Self::Chain(first, links)
    }
}
