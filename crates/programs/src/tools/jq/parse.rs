//! The jq parser.
//!
//! Invariant: nesting depth is bounded and chains are flat, so that no filter can overflow the
//! stack.

use orrery_api::{Str, Value};
use orrery_sim::budget::Budget;

/// A filter, which maps one input to zero or more outputs.
pub enum Filter {
    Identity,
    Recurse,
    Literal(Value),
    Variable(Str),
    /// An interpolated string: the concatenated outputs of these filters.
    Interpolation(Vec<Filter>),
    /// A filter and the operations that are applied to its outputs, from left to right.
    Chain(Box<Filter>, Vec<Link>),
    Negate(Box<Filter>),
    Array(Option<Box<Filter>>),
    /// Keys and values. A missing value is the input's field of that name.
    Object(Vec<(Filter, Option<Filter>)>),
    If(Box<Filter>, Box<Filter>, Box<Filter>),
    Call(Str, Vec<Filter>),
}

/// An operation on the outputs of the filter to its left.
pub enum Link {
    Field(Filter),
    Iterate,
    Slice(Option<Box<Filter>>, Option<Box<Filter>>),
    Try,
    Pipe(Filter),
    Comma(Filter),
    Binary(&'static str, Filter),
}

impl Filter {
    fn then(self, link: Link) -> Self {
        let (first, mut links) = match self {
            Self::Chain(first, links) => (first, links),
            first => (first.into(), Vec::new()),
        };
        links.push(link);
        Self::Chain(first, links)
    }
}

/// Binary operators by precedence, lowest first.
const PRECEDENCE: [&[&str]; 6] = [
    &["//"],
    &["or"],
    &["and"],
    &["==", "!=", "<=", ">=", "<", ">"],
    &["+", "-"],
    &["*", "/", "%"],
];

type ParseResult<T> = Result<T, String>;

/// Parses a filter.
pub fn parse(text: &str) -> ParseResult<Filter> {
    let mut parser = Parser { rest: text, budget: Budget::default() };
    let filter = parser.pipe()?;
    parser.rest = parser.rest.trim_start();
    if parser.rest.is_empty() { Ok(filter) } else { parser.syntax_error() }
}

struct Parser<'a> {
    rest: &'a str,
    budget: Budget,
}

impl<'a> Parser<'a> {
    fn syntax_error<T>(&self) -> ParseResult<T> {
        let near: String = self.rest.trim_start().chars().take(10).collect();
        let near = if near.is_empty() { "end of file".to_owned() } else { format!("'{near}'") };
        Err(format!("syntax error, unexpected {near}"))
    }

    fn nested(&mut self, parse: fn(&mut Self) -> ParseResult<Filter>) -> ParseResult<Filter> {
        self.budget.enter().map_err(|limit| limit.to_string())?;
        let filter = parse(self);
        self.budget.leave();
        filter
    }

    fn eat(&mut self, token: &str) -> bool {
        let rest = self.rest.trim_start();
        let Some(after) = rest.strip_prefix(token) else { return false };
        let is_keyword = token.starts_with(|c: char| c.is_ascii_alphabetic());
        if is_keyword && after.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '_') {
            return false;
        }
        self.rest = after;
        true
    }

    fn expect(&mut self, token: &str) -> ParseResult<()> {
        if self.eat(token) { Ok(()) } else { self.syntax_error() }
    }

    fn name(&mut self) -> Option<Str> {
        let end = self.rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let (name, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
        let is_identifier = name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
        is_identifier.then(|| {
            self.rest = rest;
            name.into()
        })
    }

    fn pipe(&mut self) -> ParseResult<Filter> {
        self.nested(|parser| {
            let mut left = parser.comma()?;
            while !parser.rest.trim_start().starts_with("|=") && parser.eat("|") {
                left = left.then(Link::Pipe(parser.comma()?));
            }
            Ok(left)
        })
    }

    fn comma(&mut self) -> ParseResult<Filter> {
        let mut left = self.level(0)?;
        while self.eat(",") {
            left = left.then(Link::Comma(self.level(0)?));
        }
        Ok(left)
    }

    fn level(&mut self, level: usize) -> ParseResult<Filter> {
        let Some(operators) = PRECEDENCE.get(level) else { return self.postfix() };
        let mut left = self.level(level + 1)?;
        loop {
            let is_other = level == 5 && self.rest.trim_start().starts_with("//");
            let found = operators.iter().find(|it| !is_other && self.eat(it));
            let Some(operator) = found else { return Ok(left) };
            left = left.then(Link::Binary(operator, self.level(level + 1)?));
        }
    }

    fn postfix(&mut self) -> ParseResult<Filter> {
        let mut filter = self.term()?;
        loop {
            if self.rest.starts_with('.') && !self.rest.starts_with("..") {
                self.rest = &self.rest[1..];
                if !self.rest.starts_with('[') {
                    filter = filter.then(Link::Field(self.key()?));
                }
            } else if self.rest.starts_with('[') {
                self.rest = &self.rest[1..];
                filter = filter.then(self.index()?);
            } else if self.rest.starts_with('?') {
                self.rest = &self.rest[1..];
                filter = filter.then(Link::Try);
            } else {
                return Ok(filter);
            }
        }
    }

    fn key(&mut self) -> ParseResult<Filter> {
        match self.name() {
            Some(name) => Ok(Filter::Literal(Value::Str(name))),
            None if self.rest.starts_with('"') => self.text(),
            None => self.syntax_error(),
        }
    }

    /// Parses an index, slice or iterator `[…]`, after the opening bracket.
    fn index(&mut self) -> ParseResult<Link> {
        if self.eat("]") {
            return Ok(Link::Iterate);
        }
        let mut from = None;
        if !self.eat(":") {
            let first = self.pipe()?;
            if self.eat("]") {
                return Ok(Link::Field(first));
            }
            self.expect(":")?;
            from = Some(first);
        }
        let to = if self.eat("]") { None } else { Some(self.pipe()?) };
        if to.is_some() {
            self.expect("]")?;
        }
        Ok(Link::Slice(from.map(Box::new), to.map(Box::new)))
    }

    fn term(&mut self) -> ParseResult<Filter> {
        self.rest = self.rest.trim_start();
        let Some(c) = self.rest.chars().next() else { return self.syntax_error() };
        if self.eat("..") {
            return Ok(Filter::Recurse);
        }
        match c {
            '.' => {
                self.rest = &self.rest[1..];
                let is_key =
                    self.rest.starts_with(|c: char| c.is_ascii_alphabetic() || "_\"".contains(c));
                match is_key {
                    true => Ok(Filter::Identity.then(Link::Field(self.key()?))),
                    false => Ok(Filter::Identity),
                }
            }
            '"' => self.text(),
            '(' => {
                self.rest = &self.rest[1..];
                let inner = self.pipe()?;
                self.expect(")")?;
                Ok(inner)
            }
            '[' => {
                self.rest = &self.rest[1..];
                if self.eat("]") {
                    return Ok(Filter::Array(None));
                }
                let inner = self.pipe()?;
                self.expect("]")?;
                Ok(Filter::Array(Some(inner.into())))
            }
            '{' => self.object(),
            '$' => {
                self.rest = &self.rest[1..];
                self.name().map(Filter::Variable).map_or_else(|| self.syntax_error(), Ok)
            }
            '@' => {
                self.rest = &self.rest[1..];
                let name = self.name().map_or_else(|| self.syntax_error(), Ok)?;
                Ok(Filter::Call(format!("@{name}").into(), Vec::new()))
            }
            '-' => {
                self.rest = &self.rest[1..];
                Ok(Filter::Negate(self.nested(Self::postfix)?.into()))
            }
            '0'..='9' => {
                let end = self.rest.find(|c: char| !c.is_ascii_digit() && c != '.');
                let (digits, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
                let number = match digits.parse::<i64>() {
                    Ok(number) => Value::Int(number),
                    Err(_) => digits.parse().map(Value::Float).or_else(|_| self.syntax_error())?,
                };
                self.rest = rest;
                Ok(Filter::Literal(number))
            }
            _ => self.keyword_or_call(),
        }
    }

    fn keyword_or_call(&mut self) -> ParseResult<Filter> {
        if self.eat("if") {
            return self.condition();
        }
        let Some(name) = self.name() else { return self.syntax_error() };
        Ok(match name.as_str() {
            "true" => Filter::Literal(true.into()),
            "false" => Filter::Literal(false.into()),
            "null" => Filter::Literal(Value::Null),
            _ => {
                let mut args = Vec::new();
                if self.rest.starts_with('(') {
                    self.rest = &self.rest[1..];
                    args.push(self.pipe()?);
                    while self.eat(";") {
                        args.push(self.pipe()?);
                    }
                    self.expect(")")?;
                }
                Filter::Call(name, args)
            }
        })
    }

    fn condition(&mut self) -> ParseResult<Filter> {
        let condition = self.pipe()?;
        self.expect("then")?;
        let then = self.pipe()?;
        let otherwise = match () {
            () if self.eat("elif") => {
                let otherwise = self.nested(Self::condition)?;
                return Ok(Filter::If(condition.into(), then.into(), otherwise.into()));
            }
            () if self.eat("else") => self.pipe()?,
            () => Filter::Identity,
        };
        self.expect("end")?;
        Ok(Filter::If(condition.into(), then.into(), otherwise.into()))
    }

    fn object(&mut self) -> ParseResult<Filter> {
        self.rest = &self.rest[1..];
        let mut entries = Vec::new();
        while !self.eat("}") {
            self.rest = self.rest.trim_start();
            let is_variable = self.rest.starts_with('$');
            self.rest = self.rest.strip_prefix('$').unwrap_or(self.rest);
            let key = match self.rest.starts_with('(') {
                true => {
                    self.rest = &self.rest[1..];
                    let key = self.pipe()?;
                    self.expect(")")?;
                    key
                }
                false => self.key()?,
            };
            let value = match (&key, self.eat(":")) {
                (_, true) => Some(self.nested(|parser| parser.level(0))?),
                (Filter::Literal(Value::Str(name)), false) if is_variable => {
                    Some(Filter::Variable(name.clone()))
                }
                (_, false) => None,
            };
            entries.push((key, value));
            if !self.eat(",") && !self.rest.trim_start().starts_with('}') {
                return self.syntax_error();
            }
        }
        Ok(Filter::Object(entries))
    }

    fn text(&mut self) -> ParseResult<Filter> {
        let (mut parts, mut text) = (Vec::new(), String::new());
        self.rest = &self.rest[1..];
        loop {
            let mut chars = self.rest.chars();
            let Some(c) = chars.next() else { return self.syntax_error() };
            self.rest = chars.as_str();
            match c {
                '"' => break,
                '\\' => {
                    let Some(c) = chars.next() else { return self.syntax_error() };
                    self.rest = chars.as_str();
                    match c {
                        '(' => {
                            parts.push(Filter::Literal(std::mem::take(&mut text).as_str().into()));
                            parts.push(self.pipe()?);
                            self.expect(")")?;
                        }
                        'n' => text.push('\n'),
                        't' => text.push('\t'),
                        c => text.push(c),
                    }
                }
                c => text.push(c),
            }
        }
        let last = Filter::Literal(text.as_str().into());
        if parts.is_empty() {
            return Ok(last);
        }
        parts.push(last);
        Ok(Filter::Interpolation(parts))
    }
}
