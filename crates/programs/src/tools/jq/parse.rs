//! The jq parser.
//!
//! Invariant: nesting depth is bounded, so that no filter can overflow the stack.

use orrery_api::{Str, Value};

/// Maximum nesting depth.
const DEPTH_MAX: u32 = 50;

/// A filter, which maps one input to zero or more outputs.
#[derive(Clone, Debug)]
pub enum Filter {
    This,
    Every,
    Known(Value),
    Name(Str),
    /// An interpolated string: the concatenated outputs of these filters.
    Text(Vec<Filter>),
    Field(Box<Filter>, Box<Filter>),
    Each(Box<Filter>),
    Slice(Box<Filter>, Option<Box<Filter>>, Option<Box<Filter>>),
    Try(Box<Filter>),
    Pipe(Box<Filter>, Box<Filter>),
    Both(Box<Filter>, Box<Filter>),
    Two(&'static str, Box<Filter>, Box<Filter>),
    Minus(Box<Filter>),
    List(Option<Box<Filter>>),
    Map(Vec<(Filter, Filter)>),
    If(Box<Filter>, Box<Filter>, Box<Filter>),
    Call(Str, Vec<Filter>),
}

/// Binary operators by precedence, lowest first.
const LEVELS: [&[&str]; 6] = [
    &["//"],
    &["or"],
    &["and"],
    &["==", "!=", "<=", ">=", "<", ">"],
    &["+", "-"],
    &["*", "/", "%"],
];

type Read<T> = Result<T, String>;

/// Parses a filter. An error describes the unexpected input.
pub fn parse(text: &str) -> Read<Filter> {
    let mut parser = Parser { rest: text, depth: 0 };
    let filter = parser.pipe()?;
    parser.rest = parser.rest.trim_start();
    if parser.rest.is_empty() { Ok(filter) } else { parser.wrong() }
}

struct Parser<'a> {
    rest: &'a str,
    depth: u32,
}

impl<'a> Parser<'a> {
    fn wrong<T>(&self) -> Read<T> {
        let near: String = self.rest.trim_start().chars().take(10).collect();
        Err(if near.is_empty() { "end of file".to_owned() } else { format!("'{near}'") })
    }

    fn takes(&mut self, mark: &str) -> bool {
        let rest = self.rest.trim_start();
        let Some(behind) = rest.strip_prefix(mark) else { return false };
        let is_word = mark.starts_with(|c: char| c.is_ascii_alphabetic());
        if is_word && behind.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '_') {
            return false;
        }
        self.rest = behind;
        true
    }

    fn needs(&mut self, mark: &str) -> Read<()> {
        if self.takes(mark) { Ok(()) } else { self.wrong() }
    }

    fn name(&mut self) -> Option<Str> {
        let end = self.rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let (name, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
        let is_name = name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
        is_name.then(|| {
            self.rest = rest;
            name.into()
        })
    }

    fn pipe(&mut self) -> Read<Filter> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("nesting depth".to_owned());
        }
        let mut all = vec![self.comma()?];
        while !self.rest.trim_start().starts_with("|=") && self.takes("|") {
            all.push(self.comma()?);
        }
        self.depth -= 1;
        let last = all.pop().expect("a pipe has at least one filter");
        Ok(all
            .into_iter()
            .rev()
            .fold(last, |behind, filter| Filter::Pipe(filter.into(), behind.into())))
    }

    fn comma(&mut self) -> Read<Filter> {
        let mut left = self.level(0)?;
        while self.takes(",") {
            left = Filter::Both(left.into(), self.level(0)?.into());
        }
        Ok(left)
    }

    fn level(&mut self, level: usize) -> Read<Filter> {
        let Some(operators) = LEVELS.get(level) else { return self.postfix() };
        let mut left = self.level(level + 1)?;
        loop {
            let is_other = level == 5 && self.rest.trim_start().starts_with("//");
            let found = operators.iter().find(|it| !is_other && self.takes(it));
            let Some(operator) = found else { return Ok(left) };
            left = Filter::Two(operator, left.into(), self.level(level + 1)?.into());
        }
    }

    fn postfix(&mut self) -> Read<Filter> {
        let mut filter = self.term()?;
        loop {
            if self.rest.starts_with('.') && !self.rest.starts_with("..") {
                self.rest = &self.rest[1..];
                if !self.rest.starts_with('[') {
                    let key = self.key()?;
                    filter = Filter::Field(filter.into(), key.into());
                }
            } else if self.rest.starts_with('[') {
                self.rest = &self.rest[1..];
                filter = self.index(filter)?;
            } else if self.rest.starts_with('?') {
                self.rest = &self.rest[1..];
                filter = Filter::Try(filter.into());
            } else {
                return Ok(filter);
            }
        }
    }

    fn key(&mut self) -> Read<Filter> {
        match self.name() {
            Some(name) => Ok(Filter::Known(Value::Str(name))),
            None if self.rest.starts_with('"') => self.text(),
            None => self.wrong(),
        }
    }

    /// Parses an index, slice or iterator `[…]`, after the opening bracket.
    fn index(&mut self, of: Filter) -> Read<Filter> {
        if self.takes("]") {
            return Ok(Filter::Each(of.into()));
        }
        let mut from = None;
        if !self.takes(":") {
            let first = self.pipe()?;
            if self.takes("]") {
                return Ok(Filter::Field(of.into(), first.into()));
            }
            self.needs(":")?;
            from = Some(first);
        }
        let to = if self.takes("]") { None } else { Some(self.pipe()?) };
        if to.is_some() {
            self.needs("]")?;
        }
        Ok(Filter::Slice(of.into(), from.map(Box::new), to.map(Box::new)))
    }

    fn term(&mut self) -> Read<Filter> {
        self.rest = self.rest.trim_start();
        let Some(c) = self.rest.chars().next() else { return self.wrong() };
        if self.takes("..") {
            return Ok(Filter::Every);
        }
        match c {
            '.' => {
                self.rest = &self.rest[1..];
                let is_key =
                    self.rest.starts_with(|c: char| c.is_ascii_alphabetic() || "_\"".contains(c));
                match is_key {
                    true => Ok(Filter::Field(Filter::This.into(), self.key()?.into())),
                    false => Ok(Filter::This),
                }
            }
            '"' => self.text(),
            '(' => {
                self.rest = &self.rest[1..];
                let inner = self.pipe()?;
                self.needs(")")?;
                Ok(inner)
            }
            '[' => {
                self.rest = &self.rest[1..];
                if self.takes("]") {
                    return Ok(Filter::List(None));
                }
                let inner = self.pipe()?;
                self.needs("]")?;
                Ok(Filter::List(Some(inner.into())))
            }
            '{' => self.map(),
            '$' => {
                self.rest = &self.rest[1..];
                self.name().map(Filter::Name).map_or_else(|| self.wrong(), Ok)
            }
            '@' => {
                self.rest = &self.rest[1..];
                let name = self.name().map_or_else(|| self.wrong(), Ok)?;
                Ok(Filter::Call(format!("@{name}").into(), Vec::new()))
            }
            '-' => {
                self.rest = &self.rest[1..];
                self.depth += 1;
                if self.depth > DEPTH_MAX {
                    return self.wrong();
                }
                let inner = self.postfix()?;
                self.depth -= 1;
                Ok(Filter::Minus(inner.into()))
            }
            '0'..='9' => {
                let end = self.rest.find(|c: char| !c.is_ascii_digit() && c != '.');
                let (digits, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
                let number = match digits.parse::<i64>() {
                    Ok(number) => Value::Int(number),
                    Err(_) => digits.parse().map(Value::Float).or_else(|_| self.wrong())?,
                };
                self.rest = rest;
                Ok(Filter::Known(number))
            }
            _ => self.named(),
        }
    }

    fn named(&mut self) -> Read<Filter> {
        if self.takes("if") {
            return self.condition();
        }
        let Some(name) = self.name() else { return self.wrong() };
        Ok(match name.as_str() {
            "true" => Filter::Known(true.into()),
            "false" => Filter::Known(false.into()),
            "null" => Filter::Known(Value::Null),
            _ => {
                let mut args = Vec::new();
                if self.rest.starts_with('(') {
                    self.rest = &self.rest[1..];
                    args.push(self.pipe()?);
                    while self.takes(";") {
                        args.push(self.pipe()?);
                    }
                    self.needs(")")?;
                }
                Filter::Call(name, args)
            }
        })
    }

    fn condition(&mut self) -> Read<Filter> {
        let condition = self.pipe()?;
        self.needs("then")?;
        let then = self.pipe()?;
        let otherwise = match () {
            () if self.takes("elif") => {
                self.depth += 1;
                if self.depth > DEPTH_MAX {
                    return self.wrong();
                }
                let otherwise = self.condition()?;
                self.depth -= 1;
                return Ok(Filter::If(condition.into(), then.into(), otherwise.into()));
            }
            () if self.takes("else") => self.pipe()?,
            () => Filter::This,
        };
        self.needs("end")?;
        Ok(Filter::If(condition.into(), then.into(), otherwise.into()))
    }

    fn map(&mut self) -> Read<Filter> {
        self.rest = &self.rest[1..];
        let mut entries = Vec::new();
        while !self.takes("}") {
            self.rest = self.rest.trim_start();
            let is_name = self.rest.starts_with('$');
            self.rest = self.rest.strip_prefix('$').unwrap_or(self.rest);
            let key = match self.rest.starts_with('(') {
                true => {
                    self.rest = &self.rest[1..];
                    let key = self.pipe()?;
                    self.needs(")")?;
                    key
                }
                false => self.key()?,
            };
            let value = match (&key, self.takes(":")) {
                (_, true) => self.level(0)?,
                (Filter::Known(Value::Str(name)), false) if is_name => Filter::Name(name.clone()),
                (key, false) => Filter::Field(Filter::This.into(), key.clone().into()),
            };
            entries.push((key, value));
            if !self.takes(",") && !self.rest.trim_start().starts_with('}') {
                return self.wrong();
            }
        }
        Ok(Filter::Map(entries))
    }

    fn text(&mut self) -> Read<Filter> {
        let (mut parts, mut text) = (Vec::new(), String::new());
        self.rest = &self.rest[1..];
        loop {
            let mut letters = self.rest.chars();
            let Some(c) = letters.next() else { return self.wrong() };
            self.rest = letters.as_str();
            match c {
                '"' => break,
                '\\' => {
                    let Some(c) = letters.next() else { return self.wrong() };
                    self.rest = letters.as_str();
                    match c {
                        '(' => {
                            parts.push(Filter::Known(std::mem::take(&mut text).as_str().into()));
                            parts.push(self.pipe()?);
                            self.needs(")")?;
                        }
                        'n' => text.push('\n'),
                        't' => text.push('\t'),
                        c => text.push(c),
                    }
                }
                c => text.push(c),
            }
        }
        let last = Filter::Known(text.as_str().into());
        if parts.is_empty() {
            return Ok(last);
        }
        parts.push(last);
        Ok(Filter::Text(parts))
    }
}
