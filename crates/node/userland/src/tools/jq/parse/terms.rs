//! The terms of a filter: literals, constructors, control flow and calls.

use super::super::filter::{Dialect, Filter};
use super::super::json::unescape;
use super::super::value::Json;
use super::{ParseResult, Parser, is_word, starts_key};
use orrery_sim::declined;

impl Parser<'_> {
    pub(super) fn term(&mut self) -> ParseResult {
        let rest = self.peek();
        if rest.trim_start_matches('.').starts_with(|c: char| c.is_ascii_digit()) {
            return self.number();
        }
        match () {
            () if rest.strip_prefix('.').is_some_and(starts_key) => Ok(Filter::Identity),
            () if rest.starts_with('"') => self.string("@text"),
            () if self.eat("..") => self.resolve("recurse".into(), Vec::new()),
            () if self.eat(".") => Ok(Filter::Identity),
            () if self.eat("(") => self.pipe_until(")"),
            () if self.eat("[") => match self.eat("]") {
                true => Ok(Filter::Literal(Json::array(Vec::new()))),
                false => Ok(Filter::Array(self.pipe_until("]")?.into())),
            },
            () if self.eat("{") => self.object(),
            () if self.eat("-") => {
                Ok(Filter::Literal(0.into()).binary("-", self.nested(&Self::postfix)?))
            }
            () => self.nested(&Self::word),
        }
    }

    fn number(&mut self) -> ParseResult {
        let start = self.rest;
        self.take_while(&|c| c.is_ascii_digit() || c == '.');
        if let Some(exponent) = self.rest.strip_prefix(['e', 'E']) {
            let digits = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
            if digits.starts_with(|c: char| c.is_ascii_digit()) {
                self.rest = digits.trim_start_matches(|c: char| c.is_ascii_digit());
            }
        }
        let number = start[..start.len() - self.rest.len()].parse();
        number.map(|it| Filter::Literal(Json::Number(it))).or_else(|_| self.syntax_error())
    }

    /// Parses a term that starts with a keyword or a name.
    fn word(&mut self) -> ParseResult {
        let name = self.name()?;
        match name.as_str() {
            "true" | "false" => Ok(Filter::Literal((name == "true").into())),
            "null" => Ok(Filter::Literal(Json::Null)),
            "env" | "strenv" if self.dialect == Dialect::Yq && self.eat("(") => {
                let variable = Filter::text(self.take_while(&is_word));
                self.expect(")")?;
                self.resolve(name, vec![variable])
            }
            _ if self.dialect == Dialect::Yq => self.call(name),
            "if" => self.condition(),
            "try" => {
                let body = self.postfix()?;
                let handler =
                    if self.eat("catch") { self.postfix()? } else { Filter::builtin("empty") };
                Ok(Filter::Try([body, handler].into()))
            }
            "reduce" | "foreach" => self.fold(name == "foreach"),
            "label" => {
                let label = self.name()?;
                self.expect("|")?;
                Ok(Filter::Label(label, self.pipe()?.into()))
            }
            "break" => self.name().map(Filter::Break),
            "import" | "include" => Err(declined!("modules are not simulated")),
            _ if name.starts_with('@') && self.peek().starts_with('"') => self.string(&name),
            _ => self.call(name),
        }
    }

    fn call(&mut self, name: orrery_api::Str) -> ParseResult {
        let mut args = Vec::new();
        if !name.starts_with('$') && self.eat("(") {
            // In yq, a comma also separates the arguments of `sub`.
            let allows_comma = self.dialect == Dialect::Jq || name != "sub";
            while args.is_empty() || self.eat(";") || self.eat(",") {
                args.push(self.nested(&|parser| parser.operators(0, allows_comma))?);
            }
            self.expect(")")?;
        }
        self.resolve(name, args)
    }

    fn condition(&mut self) -> ParseResult {
        let condition = self.pipe_until("then")?;
        let then = self.pipe()?;
        let otherwise = match () {
            () if self.eat("elif") => self.nested(&Self::condition)?,
            () if self.eat("else") => self.pipe_until("end")?,
            () => self.expect("end").map(|()| Filter::Identity)?,
        };
        Ok(Filter::If([condition, then, otherwise].into()))
    }

    fn fold(&mut self, is_foreach: bool) -> ParseResult {
        let source = self.postfix()?;
        self.expect("as")?;
        let pattern = self.pattern()?;
        self.expect("(")?;
        let mut parts = vec![source, self.pipe_until(";")?];
        self.declare(&pattern);
        parts.push(self.pipe()?);
        if is_foreach {
            parts.push(if self.eat(";") { self.pipe()? } else { Filter::Identity });
        }
        self.expect(")").map(|()| Filter::Fold(pattern, parts))
    }

    fn object(&mut self) -> ParseResult {
        let mut entries = Vec::new();
        while !self.eat("}") {
            // Without a value, a name stands for that variable or field.
            let (key, short) = match self.peek().chars().next() {
                Some('"' | '(' | '.') => (self.nested(&Self::postfix)?, None),
                _ => {
                    let name = self.name()?;
                    match name.strip_prefix('$').map(Filter::text) {
                        None => (Filter::text(&name), None),
                        Some(_) if self.peek().starts_with(':') => (self.call(name)?, None),
                        Some(key) => (key, Some(self.call(name)?)),
                    }
                }
            };
            let value = match (short, &key) {
                (Some(variable), _) => variable,
                _ if self.eat(":") => self.nested(&|parser| parser.operators(0, false))?,
                (_, Filter::Literal(key)) => Filter::Identity.index(Filter::Literal(key.clone())),
                _ => return self.syntax_error(),
            };
            entries.push((key, value));
            if !self.eat(",") && !self.peek().starts_with('}') {
                return self.syntax_error();
            }
        }
        Ok(Filter::Object(entries))
    }

    /// Parses a string, whose interpolated values pass through `format`.
    pub(super) fn string(&mut self, format: &str) -> ParseResult {
        self.rest = &self.rest[1..];
        let mut filter = Filter::text(&self.characters()?);
        while let Some(rest) = self.rest.strip_prefix("\\(") {
            self.rest = rest;
            let value = self.pipe_until(")")?.binary("|", self.resolve(format.into(), Vec::new())?);
            filter = filter.binary("+", value).binary("+", Filter::text(&self.characters()?));
        }
        self.expect("\"").map(|()| filter)
    }

    /// Parses the characters of a string up to its end or its next interpolation.
    fn characters(&mut self) -> ParseResult<String> {
        let mut text = String::new();
        loop {
            text += self.take_while(&|c| c != '"' && c != '\\');
            let escape = self.rest.strip_prefix('\\').filter(|it| !it.starts_with('('));
            let Some(escape) = escape else { return Ok(text) };
            let kept = (self.dialect == Dialect::Yq).then_some(('\\', escape));
            let (c, rest) = unescape(escape).or(kept).ok_or("Invalid escape")?;
            text.push(c);
            self.rest = rest;
        }
    }
}
