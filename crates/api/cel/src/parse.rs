//! The CEL parser: builds a syntax tree from tokens.
//!
//! Models the grammar of cel-spec/doc/langdef.md. Macros are not expanded: they stay calls, whose
//! arguments the evaluator receives unevaluated.

use super::escape::unescape;
use super::token::{Kind, Token, tokens};
use orrery_api::Str;

/// An expression with its source position.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Expr {
    pub node: Node,
    /// The byte offset of its operator, such as the dot before a field, or else of its start.
    pub at: usize,
    /// The height of the subtree.
    height: usize,
}

/// The kinds of expression.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Node {
    Literal(Kind),
    /// An identifier.
    Name(Str),
    /// `a.b`; the flag marks optional selection (`a.?b`).
    Field(Box<Expr>, Str, bool),
    /// `a[b]`; the flag marks optional indexing (`a[?b]`).
    Index(Box<Expr>, Box<Expr>, bool),
    /// `f(…)` or `a.f(…)`.
    Call(Option<Box<Expr>>, Str, Vec<Expr>),
    /// A binary operation, such as `a && b`.
    Binary(&'static str, Box<Expr>, Box<Expr>),
    /// `!a` or `-a`.
    Unary(&'static str, Box<Expr>),
    /// `a ? b : c`.
    Conditional(Box<[Expr; 3]>),
    /// `[a, b]`.
    List(Vec<Expr>),
    /// `{a: b}`.
    Map(Vec<(Expr, Expr)>),
    /// `Object.spec{a: b}`: an object initializer, with its type name and fields.
    Struct(Str, Vec<(Str, Expr)>),
}

/// The byte offset and message of a syntax error.
pub(crate) type ParseError = (usize, String);

/// The maximum nesting depth in the source.
const DEPTH_MAX: usize = 60;
/// The maximum tree height. A chain of operators or selections adds one level per link without
/// nesting in the source, so `DEPTH_MAX` does not limit it.
const HEIGHT_MAX: usize = 500;

const RECURSION_LIMIT_EXCEEDED: &str = "expression recursion limit exceeded";

/// Binary operators by precedence, lowest first.
const PRECEDENCE: [&[&str]; 5] =
    [&["||"], &["&&"], &["<=", ">=", "==", "!=", "<", ">", "in"], &["+", "-"], &["*", "/", "%"]];

/// Parses an expression.
pub(crate) fn parse(text: &str) -> Result<Expr, ParseError> {
    let tokens = tokens(text)?;
    let mut parser = Parser { text, tokens: &tokens, next: 0, depth: 0 };
    let expr = parser.expr()?;
    match &parser.peek().kind {
        Kind::End => Ok(expr),
        // A single surplus token is reported as "extraneous input".
        _ if parser.tokens.len() - parser.next == 2 => {
            let (at, message) = parser.unexpected("<EOF>");
            Err((at, message.replacen("mismatched", "extraneous", 1)))
        }
        _ => Err(parser.unexpected("<EOF>")),
    }
}

/// Returns the dotted name that `expr` spells, if it can be a type name.
fn type_name(expr: &Expr) -> Option<String> {
    match &expr.node {
        Node::Name(name) => Some(name.to_string()),
        Node::Field(inner, name, false) => Some(format!("{}.{name}", type_name(inner)?)),
        _ => None,
    }
}

struct Parser<'a> {
    text: &'a str,
    tokens: &'a [Token],
    next: usize,
    depth: usize,
}

impl Expr {
    fn new(node: Node, at: usize) -> Result<Self, ParseError> {
        let height = 1 + node.height();
        match height > HEIGHT_MAX {
            true => Err((at, RECURSION_LIMIT_EXCEEDED.into())),
            false => Ok(Self { node, at, height }),
        }
    }
}

impl Node {
    /// Returns the height of the tallest child.
    fn height(&self) -> usize {
        let highest = |all: &[Expr]| all.iter().map(|expr| expr.height).max().unwrap_or(0);
        match self {
            Self::Literal(_) | Self::Name(_) => 0,
            Self::Field(inner, ..) | Self::Unary(_, inner) => inner.height,
            Self::Index(a, b, _) | Self::Binary(_, a, b) => a.height.max(b.height),
            Self::Call(target, _, arguments) => {
                highest(arguments).max(target.as_ref().map_or(0, |target| target.height))
            }
            Self::Conditional(parts) => highest(&parts[..]),
            Self::List(items) => highest(items),
            Self::Struct(_, fields) => {
                fields.iter().map(|(_, field)| field.height).max().unwrap_or(0)
            }
            Self::Map(entries) => {
                let heights = entries.iter().map(|(key, value)| key.height.max(value.height));
                heights.max().unwrap_or(0)
            }
        }
    }
}

impl Parser<'_> {
    fn peek(&self) -> &Token {
        &self.tokens[self.next.min(self.tokens.len() - 1)]
    }

    fn next_is(&self, symbol: &str) -> bool {
        match &self.peek().kind {
            Kind::Symbol(actual) => *actual == symbol,
            Kind::Name(name) => symbol == "in" && name == "in",
            _ => false,
        }
    }

    fn accept(&mut self, symbol: &str) -> bool {
        let matched = self.next_is(symbol);
        self.next += usize::from(matched);
        matched
    }

    fn expect(&mut self, symbol: &str) -> Result<(), ParseError> {
        if self.accept(symbol) { Ok(()) } else { Err(self.unexpected(&format!("'{symbol}'"))) }
    }

    fn unexpected(&self, expected: &str) -> ParseError {
        let token = self.peek();
        let end = self.tokens.get(self.next + 1).map_or(self.text.len(), |next| next.at);
        let input = match &token.kind {
            Kind::End if expected == "')'" => {
                return (token.at, format!("Syntax error: missing {expected} at '<EOF>'"));
            }
            Kind::End => "<EOF>",
            _ => self.text[token.at..end].trim_end(),
        };
        (token.at, format!("Syntax error: mismatched input '{input}' expecting {expected}"))
    }

    fn expr(&mut self) -> Result<Expr, ParseError> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err((self.peek().at, RECURSION_LIMIT_EXCEEDED.into()));
        }
        let condition = self.binary(0)?;
        let at = self.peek().at;
        let expr = if self.accept("?") {
            let if_true = self.binary(0)?;
            self.expect(":")?;
            let if_false = self.expr()?;
            Expr::new(Node::Conditional(Box::new([condition, if_true, if_false])), at)?
        } else {
            condition
        };
        self.depth -= 1;
        Ok(expr)
    }

    fn binary(&mut self, level: usize) -> Result<Expr, ParseError> {
        let Some(operators) = PRECEDENCE.get(level) else { return self.unary() };
        let mut left = self.binary(level + 1)?;
        while let Some(operator) = operators.iter().find(|operator| self.next_is(operator)) {
            let at = self.peek().at;
            self.next += 1;
            let right = self.binary(level + 1)?;
            left = Expr::new(Node::Binary(operator, Box::new(left), Box::new(right)), at)?;
        }
        Ok(left)
    }

    fn unary(&mut self) -> Result<Expr, ParseError> {
        let at = self.peek().at;
        for operator in ["!", "-"] {
            if self.accept(operator) {
                self.depth += 1;
                if self.depth > DEPTH_MAX {
                    return Err((at, RECURSION_LIMIT_EXCEEDED.into()));
                }
                let inner = self.unary()?;
                self.depth -= 1;
                return Expr::new(Node::Unary(operator, Box::new(inner)), at);
            }
        }
        self.member()
    }

    fn member(&mut self) -> Result<Expr, ParseError> {
        let mut expr = self.primary()?;
        loop {
            let mut at = self.peek().at;
            let node = if self.accept(".") {
                let is_optional = self.accept("?");
                let Kind::Name(name) = self.peek().kind.clone() else {
                    return Err(self.unexpected("IDENTIFIER"));
                };
                self.next += 1;
                if self.next_is("(") {
                    at = self.peek().at;
                }
                match self.accept("(") {
                    // `ip.isCanonical` is one name, and `ip` alone may be a variable.
                    true if name == "isCanonical" => Node::Call(None, name, self.list(")")?),
                    true => Node::Call(Some(Box::new(expr)), name, self.list(")")?),
                    false => Node::Field(Box::new(expr), unescape(&name).into(), is_optional),
                }
            } else if self.accept("[") {
                let is_optional = self.accept("?");
                let index = self.expr()?;
                self.expect("]")?;
                Node::Index(Box::new(expr), Box::new(index), is_optional)
            } else if let (true, Some(name)) = (self.next_is("{"), type_name(&expr)) {
                self.next += 1;
                Node::Struct(name.into(), self.fields()?)
            } else {
                return Ok(expr);
            };
            expr = Expr::new(node, at)?;
        }
    }

    fn primary(&mut self) -> Result<Expr, ParseError> {
        // A leading dot selects the root scope; it is skipped.
        while self.accept(".") {}
        let Token { kind, mut at } = self.peek().clone();
        self.next += 1;
        if self.next_is("(") && matches!(kind, Kind::Name(_)) {
            at = self.peek().at;
        }
        let node = match kind {
            Kind::Symbol("(") => {
                let inner = self.expr()?;
                self.expect(")")?;
                return Ok(inner);
            }
            Kind::Symbol("[") => Node::List(self.list("]")?),
            Kind::Symbol("{") => Node::Map(self.entries()?),
            Kind::Name(name) if self.accept("(") => Node::Call(None, name, self.list(")")?),
            Kind::Name(name) if name != "in" => Node::Name(name),
            Kind::Int(_) | Kind::Uint(_) | Kind::Double(_) | Kind::Text(_) | Kind::Bytes(_) => {
                Node::Literal(kind)
            }
            _ => {
                let is_extraneous = !matches!(self.peek().kind, Kind::End | Kind::Symbol(_));
                self.next -= 1;
                let (at, message) = self.unexpected(
                    "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, \
                     NUM_UINT, STRING, BYTES, IDENTIFIER}",
                );
                // The next token could start an expression, so this one is extraneous.
                let kind = if is_extraneous { "extraneous" } else { "mismatched" };
                return Err((at, message.replacen("mismatched", kind, 1)));
            }
        };
        Expr::new(node, at)
    }

    /// Parses comma-separated expressions up to `end`.
    fn list(&mut self, end: &str) -> Result<Vec<Expr>, ParseError> {
        let mut items = Vec::new();
        while !self.accept(end) {
            if !items.is_empty() {
                self.expect(",")?;
                if self.accept(end) {
                    break;
                }
            }
            items.push(self.expr()?);
        }
        Ok(items)
    }

    /// Parses the fields of an object initializer.
    fn fields(&mut self) -> Result<Vec<(Str, Expr)>, ParseError> {
        let mut fields = Vec::new();
        while !self.accept("}") {
            if !fields.is_empty() {
                self.expect(",")?;
                if self.accept("}") {
                    break;
                }
            }
            let Kind::Name(name) = self.peek().kind.clone() else {
                return Err(self.unexpected("IDENTIFIER"));
            };
            self.next += 1;
            self.expect(":")?;
            fields.push((name, self.expr()?));
        }
        Ok(fields)
    }

    fn entries(&mut self) -> Result<Vec<(Expr, Expr)>, ParseError> {
        let mut entries = Vec::new();
        while !self.accept("}") {
            if !entries.is_empty() {
                self.expect(",")?;
                if self.accept("}") {
                    break;
                }
            }
            let key = self.expr()?;
            self.expect(":")?;
            entries.push((key, self.expr()?));
        }
        Ok(entries)
    }
}
