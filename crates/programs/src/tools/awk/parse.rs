//! The awk parser.
//!
//! Invariant: nesting depth is bounded and chains are flat, so that no program can overflow the
//! stack.

use super::lex::{identifier, regex_literal_len, string_literal};
use crate::regex::Regex;
use orrery_sim::budget::Budget;

/// A parsed awk program.
#[derive(Default)]
pub struct Program {
    pub begin: Vec<Statement>,
    /// The pattern-action rules applied to each line.
    pub rules: Vec<(Pattern, Vec<Statement>)>,
    pub end: Vec<Statement>,
    pub reads_input: bool,
}

/// The pattern of a rule.
pub enum Pattern {
    Always,
    If(Expr),
    /// A range pattern.
    Range(Expr, Expr),
}

pub enum Statement {
    Print(Vec<Expr>),
    Printf(Vec<Expr>),
    Expression(Expr),
    If(Expr, Vec<Statement>, Vec<Statement>),
    While(Expr, Vec<Statement>),
    /// `for (;;)`: initializer, condition, update and body.
    For(Vec<Statement>, Option<Expr>, Vec<Statement>, Vec<Statement>),
    ForIn(String, String, Vec<Statement>),
    Delete(String, Option<Expr>),
    Next,
    Exit(Option<Expr>),
    Break,
    Continue,
}

pub enum Expr {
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
}

impl Expr {
    fn then(self, operator: &'static str, right: Self) -> Self {
        let (first, mut links) = match self {
            Self::Chain(first, links) => (first, links),
            first => (first.into(), Vec::new()),
        };
        links.push((operator, right));
        Self::Chain(first, links)
    }
}

/// Binary operators by precedence, lowest first. The empty one is concatenation.
const PRECEDENCE: [&[&str]; 7] = [
    &["||"],
    &["&&"],
    &["!~", "~"],
    &["<=", ">=", "==", "!=", "<", ">"],
    &[""],
    &["+", "-"],
    &["*", "/", "%"],
];

type ParseResult<T> = Result<T, String>;

/// Parses a program.
pub fn parse(text: &str) -> ParseResult<Program> {
    let mut parser = Parser { text, at: 0, budget: Budget::default() };
    let mut program = Program::default();
    loop {
        parser.skip_separators();
        if parser.rest().is_empty() {
            break;
        }
        if parser.keyword("BEGIN") {
            program.begin.extend(parser.block()?);
        } else if parser.keyword("END") {
            program.end.extend(parser.block()?);
        } else {
            let pattern = match parser.rest().starts_with('{') {
                true => Pattern::Always,
                false => {
                    let first = parser.expr()?;
                    if parser.eat(",") {
                        Pattern::Range(first, parser.expr()?)
                    } else {
                        Pattern::If(first)
                    }
                }
            };
            parser.skip_blanks();
            let statements = match parser.rest().starts_with('{') {
                true => parser.block()?,
                false => vec![Statement::Print(Vec::new())],
            };
            program.rules.push((pattern, statements));
        }
    }
    program.reads_input = !program.rules.is_empty() || !program.end.is_empty();
    Ok(program)
}

struct Parser<'a> {
    text: &'a str,
    at: usize,
    budget: Budget,
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn skip_blanks(&mut self) {
        let rest = self.rest().trim_start_matches([' ', '\t', '\r']);
        self.at = self.text.len() - rest.len();
    }

    /// Skips whitespace, semicolons and comments between statements.
    fn skip_separators(&mut self) {
        loop {
            let rest = self.rest().trim_start_matches([' ', '\t', '\r', '\n', ';']);
            self.at = self.text.len() - rest.len();
            if !rest.starts_with('#') {
                return;
            }
            self.at += rest.find('\n').unwrap_or(rest.len());
        }
    }

    fn enter(&mut self) -> ParseResult<()> {
        self.budget.enter().map_err(|limit| limit.to_string())
    }

    fn eat(&mut self, token: &str) -> bool {
        self.skip_blanks();
        let is_next = self.rest().starts_with(token);
        self.at += if is_next { token.len() } else { 0 };
        is_next
    }

    fn expect(&mut self, token: &str) -> ParseResult<()> {
        if self.eat(token) { Ok(()) } else { self.syntax_error() }
    }

    fn syntax_error<T>(&self) -> ParseResult<T> {
        let near: String = self.rest().chars().take(10).collect();
        Err(format!("syntax error at or near {}", if near.is_empty() { "the end" } else { &near }))
    }

    fn keyword(&mut self, keyword: &str) -> bool {
        self.skip_blanks();
        let is_next = identifier(self.rest()) == keyword;
        self.at += if is_next { keyword.len() } else { 0 };
        is_next
    }

    fn block(&mut self) -> ParseResult<Vec<Statement>> {
        self.expect("{")?;
        let mut statements = Vec::new();
        loop {
            self.skip_separators();
            if self.eat("}") {
                return Ok(statements);
            }
            statements.push(self.statement()?);
        }
    }

    /// Parses a single statement or a block.
    fn body(&mut self) -> ParseResult<Vec<Statement>> {
        let rest = self.rest().trim_start_matches([' ', '\t', '\n']);
        self.at = self.text.len() - rest.len();
        match rest.starts_with('{') {
            true => self.block(),
            false => Ok(vec![self.statement()?]),
        }
    }

    fn statement(&mut self) -> ParseResult<Statement> {
        self.enter()?;
        let statement = self.statement_inner();
        self.budget.leave();
        statement
    }

    fn statement_inner(&mut self) -> ParseResult<Statement> {
        self.skip_blanks();
        let name = identifier(self.rest());
        let len = name.len();
        let is_keyword = matches!(
            name,
            "print"
                | "printf"
                | "if"
                | "while"
                | "for"
                | "delete"
                | "next"
                | "exit"
                | "break"
                | "continue"
        );
        self.at += if is_keyword { len } else { 0 };
        Ok(match name {
            "print" => Statement::Print(self.print_args()?),
            "printf" => Statement::Printf(self.print_args()?),
            "next" => Statement::Next,
            "break" => Statement::Break,
            "continue" => Statement::Continue,
            "exit" => {
                Statement::Exit(if self.at_statement_end() { None } else { Some(self.expr()?) })
            }
            "delete" => {
                self.skip_blanks();
                let array = identifier(self.rest()).to_owned();
                self.at += array.len();
                let item = if self.eat("[") { Some(self.expr()?) } else { None };
                if item.is_some() {
                    self.expect("]")?;
                }
                Statement::Delete(array, item)
            }
            "if" => {
                self.expect("(")?;
                let condition = self.expr()?;
                self.expect(")")?;
                let then = self.body()?;
                let before = self.at;
                self.skip_separators();
                let otherwise = if self.keyword("else") { self.body()? } else { Vec::new() };
                if otherwise.is_empty() {
                    self.at = before;
                }
                Statement::If(condition, then, otherwise)
            }
            "while" => {
                self.expect("(")?;
                let condition = self.expr()?;
                self.expect(")")?;
                Statement::While(condition, self.body()?)
            }
            "for" => self.for_statement()?,
            _ => Statement::Expression(self.expr()?),
        })
    }

    fn for_statement(&mut self) -> ParseResult<Statement> {
        self.expect("(")?;
        let before = self.at;
        self.skip_blanks();
        let name = identifier(self.rest()).to_owned();
        self.at += name.len();
        if !name.is_empty() && self.keyword("in") {
            self.skip_blanks();
            let array = identifier(self.rest()).to_owned();
            self.at += array.len();
            self.expect(")")?;
            return Ok(Statement::ForIn(name, array, self.body()?));
        }
        self.at = before;
        let first = if self.eat(";") { Vec::new() } else { vec![self.statement()?] };
        if !first.is_empty() {
            self.expect(";")?;
        }
        let condition = if self.eat(";") { None } else { Some(self.expr()?) };
        if condition.is_some() {
            self.expect(";")?;
        }
        let after = if self.eat(")") { Vec::new() } else { vec![self.statement()?] };
        if !after.is_empty() {
            self.expect(")")?;
        }
        Ok(Statement::For(first, condition, after, self.body()?))
    }

    /// Returns whether the statement ends here.
    fn at_statement_end(&mut self) -> bool {
        self.skip_blanks();
        self.rest().is_empty() || self.rest().starts_with([';', '\n', '}', ')', '|', '>'])
    }

    fn print_args(&mut self) -> ParseResult<Vec<Expr>> {
        let mut all = Vec::new();
        if self.at_statement_end() {
            return Ok(all);
        }
        // `print (a, b)` is a parenthesized argument list.
        let before = self.at;
        if self.eat("(") {
            loop {
                all.push(self.expr()?);
                if !self.eat(",") {
                    break;
                }
            }
            if all.len() > 1 && self.eat(")") && self.at_statement_end() {
                return Ok(all);
            }
            self.at = before;
            all.clear();
        }
        loop {
            all.push(self.expr()?);
            if !self.eat(",") {
                return Ok(all);
            }
        }
    }

    fn expr(&mut self) -> ParseResult<Expr> {
        self.enter()?;
        let left = self.level(0)?;
        self.skip_blanks();
        let rest = self.rest();
        let operators = ["+=", "-=", "*=", "/=", "%=", "="];
        let operator =
            operators.into_iter().find(|it| rest.starts_with(it) && !rest.starts_with("=="));
        let parsed = if let Some(operator) = operator {
            self.at += operator.len();
            Expr::Assign(left.into(), operator, self.expr()?.into())
        } else if self.eat("?") {
            let then = self.expr()?;
            self.expect(":")?;
            Expr::Ternary(left.into(), then.into(), self.expr()?.into())
        } else {
            left
        };
        self.budget.leave();
        Ok(parsed)
    }

    fn level(&mut self, level: usize) -> ParseResult<Expr> {
        let Some(operators) = PRECEDENCE.get(level) else { return self.unary() };
        let mut left = self.level(level + 1)?;
        loop {
            self.skip_blanks();
            let rest = self.rest();
            if operators[0].is_empty() {
                // Adjacent expressions are concatenated.
                let begins = |c: char| c.is_alphanumeric() || "_$\"(-!".contains(c);
                let is_other = ["!=", "!~", "-="].iter().any(|it| rest.starts_with(it));
                if !rest.starts_with(begins) || identifier(rest) == "in" || is_other {
                    return Ok(left);
                }
                left = left.then("", self.level(level + 1)?);
                continue;
            }
            if level == 2 && self.keyword("in") {
                self.skip_blanks();
                let array = identifier(self.rest()).to_owned();
                self.at += array.len();
                left = left.then("in", Expr::Text(array));
                continue;
            }
            let found = operators.iter().find(|operator| {
                let after = rest.strip_prefix(**operator);
                let is_arithmetic = level > 4;
                after.is_some_and(|after| !(is_arithmetic && after.starts_with('=')))
            });
            let Some(operator) = found else { return Ok(left) };
            self.at += operator.len();
            left = left.then(operator, self.level(level + 1)?);
        }
    }

    fn unary(&mut self) -> ParseResult<Expr> {
        self.enter()?;
        let parsed = match () {
            () if self.eat("++") => Expr::Increment(self.unary()?.into(), 1.0, false),
            () if self.eat("--") => Expr::Increment(self.unary()?.into(), -1.0, false),
            () if self.eat("!") => Expr::Not(self.unary()?.into()),
            () if self.eat("-") => Expr::Negate(self.unary()?.into()),
            () if self.eat("+") => self.unary()?,
            () => {
                let atom = self.atom()?;
                match () {
                    () if self.rest().starts_with("++") => {
                        self.at += 2;
                        Expr::Increment(atom.into(), 1.0, true)
                    }
                    () if self.rest().starts_with("--") => {
                        self.at += 2;
                        Expr::Increment(atom.into(), -1.0, true)
                    }
                    () => atom,
                }
            }
        };
        self.budget.leave();
        Ok(parsed)
    }

    fn atom(&mut self) -> ParseResult<Expr> {
        self.skip_blanks();
        let rest = self.rest();
        let Some(c) = rest.chars().next() else { return self.syntax_error() };
        match c {
            '(' => {
                self.at += 1;
                let inner = self.expr()?;
                self.expect(")")?;
                Ok(inner)
            }
            '$' => {
                self.at += 1;
                self.enter()?;
                let index = self.atom()?;
                self.budget.leave();
                Ok(Expr::Field(index.into()))
            }
            '"' => {
                let (text, len) =
                    string_literal(rest, '"').map_or_else(|| self.syntax_error(), Ok)?;
                self.at += len;
                Ok(Expr::Text(text))
            }
            '/' => {
                let len = regex_literal_len(rest).map_or_else(|| self.syntax_error(), Ok)?;
                let source = rest[1..len - 1].replace("\\/", "/");
                let regex =
                    Regex::new(&source, true, false).map_or_else(|| self.syntax_error(), Ok)?;
                self.at += len;
                Ok(Expr::Regex(regex))
            }
            '0'..='9' | '.' => {
                let end =
                    rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
                let number = rest[..end].parse().ok().map_or_else(|| self.syntax_error(), Ok)?;
                self.at += end;
                Ok(Expr::Number(number))
            }
            _ => self.variable_or_call(),
        }
    }

    fn variable_or_call(&mut self) -> ParseResult<Expr> {
        let name = identifier(self.rest()).to_owned();
        if name.is_empty() {
            return self.syntax_error();
        }
        self.at += name.len();
        if self.rest().starts_with('[') {
            self.at += 1;
            let mut index = self.expr()?;
            while self.eat(",") {
                index = index.then("", self.expr()?);
            }
            self.expect("]")?;
            return Ok(Expr::Element(name, index.into()));
        }
        if self.rest().starts_with('(') || name == "length" {
            let mut args = Vec::new();
            if self.eat("(") && !self.eat(")") {
                loop {
                    args.push(self.expr()?);
                    if !self.eat(",") {
                        break;
                    }
                }
                self.expect(")")?;
            }
            return Ok(Expr::Call(name, args));
        }
        Ok(Expr::Variable(name))
    }
}
