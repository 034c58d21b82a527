//! The awk parser.
//!
//! Invariant: nesting depth is bounded and chains are flat, so that no program can overflow the
//! stack.

use super::ast::{AwkProgram, Expr, Pattern, Statement};
use super::lex::{identifier, number_len, regex_literal_len, string_literal};
use crate::regex::{Regex, Syntax};
use orrery_sim::budget::Budget;
use orrery_sim::{Printout, declined};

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

/// The built-in functions. `system` is simulated only as a statement.
const FUNCTIONS: &str =
    "close fflush gsub index int length match split sprintf sqrt sub substr tolower toupper";

/// The index of concatenation in [`PRECEDENCE`].
const CONCATENATION: usize = 4;

type ParseResult<T> = Result<T, Printout>;

/// Parses a program.
pub(super) fn parse(text: &str) -> ParseResult<AwkProgram> {
    let mut parser = Parser { text, ..Parser::default() };
    let mut program = AwkProgram::default();
    loop {
        parser.skip_separators();
        if parser.rest().is_empty() {
            break;
        }
        if parser.keyword("function") {
            return Err(declined!("user-defined functions are not simulated"));
        } else if parser.keyword("BEGIN") {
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
                false => vec![Statement::Print(false, Vec::new(), None)],
            };
            program.rules.push((pattern, statements));
        }
    }
    program.reads_input =
        !program.rules.is_empty() || !program.end.is_empty() || parser.has_getline;
    program.needs_eof = !program.end.is_empty() || parser.has_getline || parser.has_effects;
    Ok(program)
}

#[derive(Default)]
struct Parser<'a> {
    text: &'a str,
    at: usize,
    budget: Budget,
    /// Whether `>` is a redirection here.
    is_printing: bool,
    has_getline: bool,
    has_effects: bool,
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn skip_blanks(&mut self) {
        loop {
            let rest = self.rest().trim_start_matches([' ', '\t', '\r']);
            self.at = self.text.len() - rest.len();
            // A line continues after a backslash, a comma or a logical operator.
            let continues = || self.text[..self.at].trim_end().ends_with([',', '&', '|']);
            match () {
                () if rest.starts_with("\\\n") => self.at += 2,
                () if rest.starts_with('\n') && continues() => {
                    self.at = self.text.len() - rest.trim_start().len()
                }
                () if rest.starts_with('#') => self.at += rest.find('\n').unwrap_or(rest.len()),
                () => return,
            }
        }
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
        self.budget.enter().map_err(|limit| limit.printout())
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
        Err(format!("syntax error at or near {}", if near.is_empty() { "the end" } else { &near })
            .into())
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
            if self.eat("|") {
                return Err(declined!("`COMMAND | getline' is not simulated"));
            }
        }
    }

    /// Parses a single statement or a block.
    fn body(&mut self) -> ParseResult<Vec<Statement>> {
        let rest = self.rest().trim_start_matches([' ', '\t', '\n']);
        self.at = self.text.len() - rest.len();
        match rest.starts_with('{') {
            true => self.block(),
            false if self.eat(";") => Ok(Vec::new()),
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
        let keywords = "print printf system if do while for delete next exit break continue";
        self.at += if keywords.split(' ').any(|it| it == name) { name.len() } else { 0 };
        Ok(match name {
            "print" | "printf" => self.print_statement(name == "printf")?,
            "system" => {
                self.has_effects = true;
                Statement::Expression(Expr::Call(name.into(), vec![self.parenthesized()?]))
            }
            "do" => {
                let body = self.body()?;
                self.skip_separators();
                self.expect("while")?;
                Statement::While(self.parenthesized()?, body, true)
            }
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
                Statement::Delete(array, self.eat("[").then(|| self.subscript("]")).transpose()?)
            }
            "if" => {
                let condition = self.parenthesized()?;
                let then = self.body()?;
                let before = self.at;
                self.skip_separators();
                let otherwise = if self.keyword("else") { self.body()? } else { Vec::new() };
                if otherwise.is_empty() {
                    self.at = before;
                }
                Statement::If(condition, then, otherwise)
            }
            "while" => Statement::While(self.parenthesized()?, self.body()?, false),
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

    fn parenthesized(&mut self) -> ParseResult<Expr> {
        self.expect("(")?;
        self.subscript(")")
    }

    /// Parses expressions separated by commas, and the bracket that closes them.
    fn list(&mut self, close: &str) -> ParseResult<Vec<Expr>> {
        let was_printing = std::mem::take(&mut self.is_printing);
        let mut all = vec![self.expr()?];
        while self.eat(",") {
            all.push(self.expr()?);
        }
        self.is_printing = was_printing;
        if self.eat("|") {
            return Err(declined!("`COMMAND | getline' is not simulated"));
        }
        self.expect(close).map(|()| all)
    }

    /// Parses a list, and joins its values with `SUBSEP`.
    fn subscript(&mut self, close: &str) -> ParseResult<Expr> {
        let join = |all: Expr, next| all.then("", Expr::Variable("SUBSEP".into())).then("", next);
        self.list(close)?.into_iter().reduce(join).map_or_else(|| self.syntax_error(), Ok)
    }

    fn print_statement(&mut self, is_formatted: bool) -> ParseResult<Statement> {
        self.is_printing = true;
        let values = self.print_args()?;
        let operator = [">>", ">", "|"].into_iter().find(|operator| self.eat(operator));
        let target = operator.map(|_| self.level(CONCATENATION)).transpose()?;
        self.is_printing = false;
        self.has_effects |= target.as_ref().is_some_and(|it| !is_standard_stream(it));
        Ok(Statement::Print(is_formatted, values, operator.zip(target)))
    }

    fn print_args(&mut self) -> ParseResult<Vec<Expr>> {
        let mut all = Vec::new();
        if self.at_statement_end() {
            return Ok(all);
        }
        // `print (a, b)` is a parenthesized argument list.
        let before = self.at;
        if self.eat("(") {
            let list = self.list(")")?;
            if self.at_statement_end() {
                return Ok(list);
            }
            self.at = before;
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
        let operators = ["+=", "-=", "*=", "/=", "%=", "^=", "="];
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
            if level == CONCATENATION {
                // Adjacent expressions are concatenated.
                let begins = |c: char| c.is_alphanumeric() || "_$\"(-!".contains(c);
                let is_other = ["!=", "!~", "-="].iter().any(|it| rest.starts_with(it));
                if !rest.starts_with(begins)
                    || matches!(identifier(rest), "in" | "else")
                    || is_other
                {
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
                let is_arithmetic = level > CONCATENATION;
                after.is_some_and(|after| !(is_arithmetic && after.starts_with('=')))
                    && !(self.is_printing && **operator == ">")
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
            () if self.eat("+") => Expr::Number(0.0).then("+", self.unary()?),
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
                    () if !self.rest().trim_start().starts_with("^=") && self.eat("^") => {
                        atom.then("^", self.unary()?)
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
            '(' => self.parenthesized(),
            '$' => {
                self.at += 1;
                self.enter()?;
                let has_operator = self.rest().starts_with(['+', '-']);
                let index = if has_operator { self.unary()? } else { self.atom()? };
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
                let regex = Regex::compile(&source, Syntax::Awk, false)?;
                self.at += len;
                Ok(Expr::Regex(regex))
            }
            '0'..='9' | '.' => {
                let end = number_len(rest);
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
        if name == "getline" {
            self.has_getline = true;
            self.skip_blanks();
            let has_target = self.rest().starts_with(|c: char| c.is_alphabetic() || c == '$');
            let target = has_target.then(|| self.unary()).transpose()?;
            return match self.eat("<") {
                true => Err(declined!("`getline < FILE' is not simulated")),
                false => Ok(Expr::Getline(target.map(Box::new))),
            };
        }
        if self.eat("[") {
            return Ok(Expr::Element(name, self.subscript("]")?.into()));
        }
        match FUNCTIONS.split(' ').any(|it| it == name) {
            true if self.eat("(") && !self.eat(")") => Ok(Expr::Call(name, self.list(")")?)),
            true => Ok(Expr::Call(name, Vec::new())),
            false if self.rest().starts_with('(') => Err(declined!("{name}() is not simulated")),
            false if matches!(&*name, "nextfile" | "OFMT" | "CONVFMT" | "ARGV" | "ARGC") => {
                Err(declined!("{name} is not simulated"))
            }
            false => Ok(Expr::Variable(name)),
        }
    }
}

fn is_standard_stream(target: &Expr) -> bool {
    matches!(target, Expr::Text(name) if name == "/dev/stderr" || name == "/dev/stdout")
}
