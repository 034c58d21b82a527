//! The awk parser.
//!
//! Invariant: nesting depth is bounded, so that no program can overflow the stack.

use super::lex::{name_of, quoted, slashed};
use crate::regex::Regex;

/// Maximum nesting depth.
const DEPTH_MAX: u32 = 50;

/// A parsed awk program.
#[derive(Default)]
pub struct Program {
    pub begin: Vec<Step>,
    /// The pattern-action rules applied to each line.
    pub rules: Vec<(When, Vec<Step>)>,
    pub end: Vec<Step>,
    pub reads: bool,
}

/// The pattern of a rule.
pub enum When {
    Always,
    If(Expr),
    /// A range pattern.
    Between(Expr, Expr),
}

pub enum Step {
    Print(Vec<Expr>),
    Printf(Vec<Expr>),
    Do(Expr),
    If(Expr, Vec<Step>, Vec<Step>),
    While(Expr, Vec<Step>),
    /// `for (;;)`: initializer, condition, update and body.
    For(Vec<Step>, Option<Expr>, Vec<Step>, Vec<Step>),
    Each(String, String, Vec<Step>),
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
    Name(String),
    Field(Box<Expr>),
    Item(String, Box<Expr>),
    Set(Box<Expr>, &'static str, Box<Expr>),
    /// `++` or `--`: the target, the delta and whether it is postfix.
    Step(Box<Expr>, f64, bool),
    Two(&'static str, Box<Expr>, Box<Expr>),
    Not(Box<Expr>),
    Minus(Box<Expr>),
    Choice(Box<Expr>, Box<Expr>, Box<Expr>),
    In(Box<Expr>, String),
    Call(String, Vec<Expr>),
}

/// Binary operators by precedence, lowest first. The empty one is concatenation.
const LEVELS: [&[&str]; 7] = [
    &["||"],
    &["&&"],
    &["!~", "~"],
    &["<=", ">=", "==", "!=", "<", ">"],
    &[""],
    &["+", "-"],
    &["*", "/", "%"],
];

type Read<T> = Result<T, String>;

/// Parses a program. An error holds the text near the syntax error.
pub fn parse(text: &str) -> Read<Program> {
    let mut parser = Parser { text, at: 0, depth: 0 };
    let mut program = Program::default();
    loop {
        parser.gap();
        if parser.rest().is_empty() {
            break;
        }
        if parser.word("BEGIN") {
            program.begin.extend(parser.block()?);
        } else if parser.word("END") {
            program.end.extend(parser.block()?);
        } else {
            let when = match parser.rest().starts_with('{') {
                true => When::Always,
                false => {
                    let first = parser.expr()?;
                    if parser.takes(",") {
                        When::Between(first, parser.expr()?)
                    } else {
                        When::If(first)
                    }
                }
            };
            parser.blanks();
            let steps = match parser.rest().starts_with('{') {
                true => parser.block()?,
                false => vec![Step::Print(Vec::new())],
            };
            program.rules.push((when, steps));
        }
    }
    program.reads = !program.rules.is_empty() || !program.end.is_empty();
    Ok(program)
}

struct Parser<'a> {
    text: &'a str,
    at: usize,
    depth: u32,
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn blanks(&mut self) {
        let rest = self.rest().trim_start_matches([' ', '\t', '\r']);
        self.at = self.text.len() - rest.len();
    }

    /// Skips whitespace, semicolons and comments between statements.
    fn gap(&mut self) {
        let rest = self.rest().trim_start_matches([' ', '\t', '\r', '\n', ';']);
        self.at = self.text.len() - rest.len();
        if rest.starts_with('#') {
            self.at += rest.find('\n').unwrap_or(rest.len());
            self.gap();
        }
    }

    fn takes(&mut self, mark: &str) -> bool {
        self.blanks();
        let is_next = self.rest().starts_with(mark);
        self.at += if is_next { mark.len() } else { 0 };
        is_next
    }

    fn needs(&mut self, mark: &str) -> Read<()> {
        if self.takes(mark) { Ok(()) } else { self.wrong() }
    }

    fn wrong<T>(&self) -> Read<T> {
        let near: String = self.rest().chars().take(10).collect();
        Err(if near.is_empty() { "the end".to_owned() } else { near })
    }

    fn word(&mut self, word: &str) -> bool {
        self.blanks();
        let is_next = name_of(self.rest()) == word;
        self.at += if is_next { word.len() } else { 0 };
        is_next
    }

    fn block(&mut self) -> Read<Vec<Step>> {
        self.needs("{")?;
        let mut steps = Vec::new();
        loop {
            self.gap();
            if self.takes("}") {
                return Ok(steps);
            }
            steps.push(self.step()?);
        }
    }

    /// Parses a single statement or a block.
    fn body(&mut self) -> Read<Vec<Step>> {
        let rest = self.rest().trim_start_matches([' ', '\t', '\n']);
        self.at = self.text.len() - rest.len();
        match rest.starts_with('{') {
            true => self.block(),
            false => Ok(vec![self.step()?]),
        }
    }

    fn step(&mut self) -> Read<Step> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return self.wrong();
        }
        let step = self.inner_step();
        self.depth -= 1;
        step
    }

    fn inner_step(&mut self) -> Read<Step> {
        self.blanks();
        let name = name_of(self.rest());
        let len = name.len();
        let is_word = matches!(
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
        self.at += if is_word { len } else { 0 };
        Ok(match name {
            "print" => Step::Print(self.values()?),
            "printf" => Step::Printf(self.values()?),
            "next" => Step::Next,
            "break" => Step::Break,
            "continue" => Step::Continue,
            "exit" => Step::Exit(if self.is_over() { None } else { Some(self.expr()?) }),
            "delete" => {
                self.blanks();
                let list = name_of(self.rest()).to_owned();
                self.at += list.len();
                let item = if self.takes("[") { Some(self.expr()?) } else { None };
                if item.is_some() {
                    self.needs("]")?;
                }
                Step::Delete(list, item)
            }
            "if" => {
                self.needs("(")?;
                let condition = self.expr()?;
                self.needs(")")?;
                let then = self.body()?;
                let before = self.at;
                self.gap();
                let otherwise = if self.word("else") { self.body()? } else { Vec::new() };
                if otherwise.is_empty() {
                    self.at = before;
                }
                Step::If(condition, then, otherwise)
            }
            "while" => {
                self.needs("(")?;
                let condition = self.expr()?;
                self.needs(")")?;
                Step::While(condition, self.body()?)
            }
            "for" => self.each()?,
            _ => Step::Do(self.expr()?),
        })
    }

    fn each(&mut self) -> Read<Step> {
        self.needs("(")?;
        let before = self.at;
        self.blanks();
        let name = name_of(self.rest()).to_owned();
        self.at += name.len();
        if !name.is_empty() && self.word("in") {
            self.blanks();
            let list = name_of(self.rest()).to_owned();
            self.at += list.len();
            self.needs(")")?;
            return Ok(Step::Each(name, list, self.body()?));
        }
        self.at = before;
        let first = if self.takes(";") { Vec::new() } else { vec![self.step()?] };
        if !first.is_empty() {
            self.needs(";")?;
        }
        let condition = if self.takes(";") { None } else { Some(self.expr()?) };
        if condition.is_some() {
            self.needs(";")?;
        }
        let after = if self.takes(")") { Vec::new() } else { vec![self.step()?] };
        if !after.is_empty() {
            self.needs(")")?;
        }
        Ok(Step::For(first, condition, after, self.body()?))
    }

    /// Returns whether the statement ends here.
    fn is_over(&mut self) -> bool {
        self.blanks();
        self.rest().is_empty() || self.rest().starts_with([';', '\n', '}', ')', '|', '>'])
    }

    fn values(&mut self) -> Read<Vec<Expr>> {
        let mut all = Vec::new();
        if self.is_over() {
            return Ok(all);
        }
        // `print (a, b)` is a parenthesized argument list.
        let before = self.at;
        if self.takes("(") {
            loop {
                all.push(self.expr()?);
                if !self.takes(",") {
                    break;
                }
            }
            if all.len() > 1 && self.takes(")") && self.is_over() {
                return Ok(all);
            }
            self.at = before;
            all.clear();
        }
        loop {
            all.push(self.expr()?);
            if !self.takes(",") {
                return Ok(all);
            }
        }
    }

    fn expr(&mut self) -> Read<Expr> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return self.wrong();
        }
        let left = self.level(0)?;
        self.blanks();
        let rest = self.rest();
        let operators = ["+=", "-=", "*=", "/=", "%=", "="];
        let operator =
            operators.into_iter().find(|it| rest.starts_with(it) && !rest.starts_with("=="));
        let whole = if let Some(operator) = operator {
            self.at += operator.len();
            Expr::Set(left.into(), operator, self.expr()?.into())
        } else if self.takes("?") {
            let then = self.expr()?;
            self.needs(":")?;
            Expr::Choice(left.into(), then.into(), self.expr()?.into())
        } else {
            left
        };
        self.depth -= 1;
        Ok(whole)
    }

    fn level(&mut self, level: usize) -> Read<Expr> {
        let Some(operators) = LEVELS.get(level) else { return self.unary() };
        let mut left = self.level(level + 1)?;
        loop {
            self.blanks();
            let rest = self.rest();
            if operators[0].is_empty() {
                // Adjacent expressions are concatenated.
                let begins = |c: char| c.is_alphanumeric() || "_$\"(-!".contains(c);
                let is_other = ["!=", "!~", "-="].iter().any(|it| rest.starts_with(it));
                if !rest.starts_with(begins) || name_of(rest) == "in" || is_other {
                    return Ok(left);
                }
                left = Expr::Two("", left.into(), self.level(level + 1)?.into());
                continue;
            }
            if level == 2 && self.word("in") {
                self.blanks();
                let list = name_of(self.rest()).to_owned();
                self.at += list.len();
                left = Expr::In(left.into(), list);
                continue;
            }
            let found = operators.iter().find(|operator| {
                let behind = rest.strip_prefix(**operator);
                let is_arithmetic = level > 4;
                behind.is_some_and(|behind| !(is_arithmetic && behind.starts_with('=')))
            });
            let Some(operator) = found else { return Ok(left) };
            self.at += operator.len();
            left = Expr::Two(operator, left.into(), self.level(level + 1)?.into());
        }
    }

    fn unary(&mut self) -> Read<Expr> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return self.wrong();
        }
        let whole = match () {
            () if self.takes("++") => Expr::Step(self.unary()?.into(), 1.0, false),
            () if self.takes("--") => Expr::Step(self.unary()?.into(), -1.0, false),
            () if self.takes("!") => Expr::Not(self.unary()?.into()),
            () if self.takes("-") => Expr::Minus(self.unary()?.into()),
            () if self.takes("+") => self.unary()?,
            () => {
                let atom = self.atom()?;
                match () {
                    () if self.rest().starts_with("++") => {
                        self.at += 2;
                        Expr::Step(atom.into(), 1.0, true)
                    }
                    () if self.rest().starts_with("--") => {
                        self.at += 2;
                        Expr::Step(atom.into(), -1.0, true)
                    }
                    () => atom,
                }
            }
        };
        self.depth -= 1;
        Ok(whole)
    }

    fn atom(&mut self) -> Read<Expr> {
        self.blanks();
        let rest = self.rest();
        let Some(c) = rest.chars().next() else { return self.wrong() };
        match c {
            '(' => {
                self.at += 1;
                let inner = self.expr()?;
                self.needs(")")?;
                Ok(inner)
            }
            '$' => {
                self.at += 1;
                Ok(Expr::Field(self.atom()?.into()))
            }
            '"' => {
                let (text, len) = quoted(rest, '"').map_or_else(|| self.wrong(), Ok)?;
                self.at += len;
                Ok(Expr::Text(text))
            }
            '/' => {
                let len = slashed(rest).map_or_else(|| self.wrong(), Ok)?;
                let source = rest[1..len - 1].replace("\\/", "/");
                let regex = Regex::new(&source, true, false).map_or_else(|| self.wrong(), Ok)?;
                self.at += len;
                Ok(Expr::Regex(regex))
            }
            '0'..='9' | '.' => {
                let end =
                    rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
                let number = rest[..end].parse().ok().map_or_else(|| self.wrong(), Ok)?;
                self.at += end;
                Ok(Expr::Number(number))
            }
            _ => self.named(),
        }
    }

    fn named(&mut self) -> Read<Expr> {
        let name = name_of(self.rest()).to_owned();
        if name.is_empty() {
            return self.wrong();
        }
        self.at += name.len();
        if self.rest().starts_with('[') {
            self.at += 1;
            let mut index = self.expr()?;
            while self.takes(",") {
                index = Expr::Two("", index.into(), self.expr()?.into());
            }
            self.needs("]")?;
            return Ok(Expr::Item(name, index.into()));
        }
        if self.rest().starts_with('(') || name == "length" {
            let mut args = Vec::new();
            if self.takes("(") && !self.takes(")") {
                loop {
                    args.push(self.expr()?);
                    if !self.takes(",") {
                        break;
                    }
                }
                self.needs(")")?;
            }
            return Ok(Expr::Call(name, args));
        }
        Ok(Expr::Name(name))
    }
}
