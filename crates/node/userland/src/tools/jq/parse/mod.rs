//! The parser of jq's filters and yq's expressions.
//!
//! Invariant: nesting depth is bounded and chains are flat, so that no filter can overflow the
//! stack. Every name in a parsed filter is defined.

mod names;
mod terms;

use super::filter::{Dialect, Filter, Function, JqProgram, Link, Pattern};
use super::value::Json;
use orrery_api::Str;
use orrery_sim::budget::Budget;
use orrery_sim::{Printout, declined};

/// Binary operators by precedence, lowest first.
const PRECEDENCE: [&str; 9] =
    ["|", ",", "//", "= |= += -= *= /= %= //=", "or", "and", "== != <= >= < >", "+ -", "* / %"];
const YQ_PRECEDENCE: [&str; 9] =
    [",", "or", "and", "|", "= |= += -= *=", "== != <= >= < >", "//", "+ -", "* / %"];

type ParseResult<T = Filter> = Result<T, Printout>;

/// Parses a filter that may use the given variables.
pub(super) fn parse(
    text: &str,
    dialect: Dialect,
    variables: &[(Str, Json)],
) -> ParseResult<JqProgram> {
    let mut parser = Parser {
        rest: text,
        dialect,
        budget: Budget::default(),
        scope: variables.iter().map(|(name, _)| (name.clone(), 0)).collect(),
        library: Vec::new(),
        reads_inputs: false,
    };
    let main = if parser.peek().is_empty() { Filter::Identity } else { parser.pipe()? };
    if !parser.peek().is_empty() {
        return parser.syntax_error();
    }
    let library = parser.library.into_iter().map(|(_, function)| function).collect();
    Ok(JqProgram { main, library, dialect, reads_inputs: parser.reads_inputs })
}

struct Parser<'a> {
    rest: &'a str,
    dialect: Dialect,
    budget: Budget,
    /// The names that are defined here, with their numbers of arguments.
    scope: Vec<(Str, usize)>,
    /// The library's functions that are used, with their source.
    library: Vec<(&'static str, Function)>,
    reads_inputs: bool,
}

fn is_word(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

impl<'a> Parser<'a> {
    /// Skips spaces and comments, and returns the rest.
    fn peek(&mut self) -> &'a str {
        self.rest = self.rest.trim_start();
        while self.rest.starts_with('#') {
            self.rest = self.rest.split_once('\n').unwrap_or_default().1.trim_start();
        }
        self.rest
    }

    fn syntax_error<T>(&mut self) -> ParseResult<T> {
        let near: String = self.peek().chars().take(10).collect();
        let near = if near.is_empty() { "end of file".to_owned() } else { format!("'{near}'") };
        Err(format!("syntax error, unexpected {near}").into())
    }

    fn nested<T>(&mut self, parse: &dyn Fn(&mut Self) -> ParseResult<T>) -> ParseResult<T> {
        self.budget.enter()?;
        let names = self.scope.len();
        let parsed = parse(self);
        self.scope.truncate(names);
        self.budget.leave();
        parsed
    }

    /// Consumes a token, unless it is the start of a longer word or operator.
    fn eat(&mut self, token: &str) -> bool {
        let Some(after) = self.peek().strip_prefix(token) else { return false };
        let is_longer = token.starts_with(is_word) && after.starts_with(is_word)
            || token.ends_with(['|', '=', '+', '-', '*', '/', '%']) && after.starts_with('=')
            || token == "/" && after.starts_with('/');
        if !is_longer {
            self.rest = after;
        }
        !is_longer
    }

    fn expect(&mut self, token: &str) -> ParseResult<()> {
        if self.eat(token) { Ok(()) } else { self.syntax_error() }
    }

    fn take_while(&mut self, is_part: &dyn Fn(char) -> bool) -> &'a str {
        let (taken, rest) =
            self.rest.split_at(self.rest.find(|c| !is_part(c)).unwrap_or(self.rest.len()));
        self.rest = rest;
        taken
    }

    /// Parses a name, with its `$` or `@` if it has one.
    fn name(&mut self) -> ParseResult<Str> {
        let start = self.peek();
        self.rest = start.strip_prefix(['$', '@']).unwrap_or(start);
        if self.take_while(&is_word).starts_with(|c: char| !c.is_ascii_digit()) {
            return Ok(start[..start.len() - self.rest.len()].into());
        }
        self.rest = start;
        self.syntax_error()
    }

    fn pipe(&mut self) -> ParseResult {
        self.nested(&|parser| parser.operators(0, true))
    }

    /// Parses a filter and the token that ends it.
    fn pipe_until(&mut self, end: &str) -> ParseResult {
        let filter = self.pipe()?;
        self.expect(end).map(|()| filter)
    }

    /// Parses operands with the operators of precedence `lowest` and above.
    fn operators(&mut self, lowest: usize, allows_comma: bool) -> ParseResult {
        let levels = if self.dialect == Dialect::Yq { &YQ_PRECEDENCE } else { &PRECEDENCE };
        let mut left = self.operand()?;
        loop {
            let found = (lowest..levels.len()).find_map(|level| {
                let mut all = levels[level].split(' ').filter(|it| allows_comma || *it != ",");
                Some((level, all.find(|operator| self.eat(operator))?))
            });
            let Some((level, operator)) = found else { return Ok(left) };
            let right = self.nested(&|parser| parser.operators(level + 1, allows_comma))?;
            left = left.binary(operator, right);
        }
    }

    /// Parses a term, or a definition or binding with the rest of the pipe as its scope.
    fn operand(&mut self) -> ParseResult {
        if self.eat("def") {
            let function = self.function(true)?;
            self.scope.push((function.name.clone(), function.parameters.len()));
            return Ok(Filter::Define(function.into(), self.pipe()?.into()));
        }
        let term = self.postfix()?;
        if !self.eat("as") {
            return Ok(term);
        }
        let pattern = self.pattern()?;
        if self.eat("ireduce") || self.eat("?//") {
            return Err(declined!("ireduce and ?// are not simulated"));
        }
        self.expect("|")?;
        self.declare(&pattern);
        Ok(Filter::Bind(pattern, [term, self.pipe()?].into()))
    }

    fn declare(&mut self, pattern: &Pattern) {
        self.scope.extend(pattern.iter().map(|(name, _)| (name.clone(), 0)));
    }

    /// Parses a definition, after `def`. A parameter `$x` is short for `x as $x`.
    fn function(&mut self, is_recursive: bool) -> ParseResult<Function> {
        let name = self.name()?;
        let mut given = Vec::new();
        if self.eat("(") {
            while given.is_empty() || self.eat(";") {
                given.push(self.name()?);
            }
            self.expect(")")?;
        }
        self.expect(":")?;
        // Each parameter may nest the body in a binding.
        given.iter().try_for_each(|_| self.budget.enter())?;
        let parameters: Vec<Str> =
            given.iter().map(|it| it.trim_start_matches('$').into()).collect();
        let names = self.scope.len();
        self.scope.extend(is_recursive.then(|| (name.clone(), given.len())));
        self.scope.extend(given.iter().chain(&parameters).map(|name| (name.clone(), 0)));
        let mut body = self.pipe_until(";")?;
        self.scope.truncate(names);
        given.iter().for_each(|_| self.budget.leave());
        for (variable, parameter) in given.iter().zip(&parameters).rev().filter(|(a, b)| a != b) {
            let pattern = vec![(variable.clone(), Filter::Identity)];
            body = Filter::Bind(pattern, [Filter::named(parameter.clone()), body].into());
        }
        Ok(Function { name, parameters, body })
    }

    /// Parses `$x`, `[$a, $b]` or `{key: $a, $b}`.
    fn pattern(&mut self) -> ParseResult<Pattern> {
        let close = match () {
            () if self.eat("[") => "]",
            () if self.eat("{") => "}",
            () if self.peek().starts_with('$') => {
                return Ok(vec![(self.name()?, Filter::Identity)]);
            }
            () => return self.syntax_error(),
        };
        let mut pattern = Vec::new();
        let mut count = 0;
        while count == 0 || self.eat(",") {
            let key: Json = match self.peek().chars().next() {
                _ if close == "]" => count.into(),
                Some('$') => self.take_while(&|c| c == '$' || is_word(c)).into(),
                Some('"') => match self.string("@text")? {
                    Filter::Literal(key) => key,
                    _ => return self.syntax_error(),
                },
                _ => Json::Text(self.name()?),
            };
            let select = |key: &Json| Filter::Identity.index(Filter::Literal(key.clone()));
            match key.as_str().and_then(|key| Some((key, key.strip_prefix('$')?))) {
                Some((variable, key)) => pattern.push((variable.into(), select(&key.into()))),
                None => {
                    if close == "}" {
                        self.expect(":")?;
                    }
                    let inner = self.nested(&Self::pattern)?.into_iter();
                    pattern.extend(inner.map(|(name, it)| (name, select(&key).binary("|", it))));
                }
            }
            count += 1;
        }
        self.expect(close).map(|()| pattern)
    }

    fn postfix(&mut self) -> ParseResult {
        let mut filter = self.term()?;
        loop {
            let rest = self.peek();
            let key = if rest.starts_with(".[") || rest.starts_with('[') {
                self.rest = &rest.trim_start_matches('.')[1..];
                self.index()?
            } else if rest.strip_prefix('.').is_some_and(starts_key) {
                self.rest = &rest[1..];
                Some(self.key()?)
            } else if !rest.starts_with("?//") && self.eat("?") {
                filter = filter.binary("?", Filter::Identity);
                continue;
            } else {
                return Ok(filter);
            };
            filter = filter.then(Link::Index(key, self.eat("?")));
        }
    }

    /// Parses the key after a dot. In yq it may contain hyphens.
    fn key(&mut self) -> ParseResult {
        if self.rest.starts_with('"') {
            return self.string("@text");
        }
        let is_yq = self.dialect == Dialect::Yq;
        Ok(Filter::text(self.take_while(&|c| is_word(c) || is_yq && "-/".contains(c))))
    }

    /// Parses an index, slice or iterator, after the opening bracket.
    fn index(&mut self) -> ParseResult<Option<Filter>> {
        if self.eat("]") {
            return Ok(None);
        }
        let open = || Filter::Literal(Json::Null);
        let start = if self.peek().starts_with(':') { open() } else { self.pipe()? };
        if self.eat("]") {
            return Ok(Some(start));
        }
        self.expect(":")?;
        let end = if self.eat("]") { open() } else { self.pipe_until("]")? };
        Ok(Some(Filter::Object(vec![(Filter::text("start"), start), (Filter::text("end"), end)])))
    }
}

fn starts_key(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_' || c == '"')
}
