//! Expressions as trees.
//!
//! Models the grammar of cel-spec/doc/langdef.md; macros are calls whose arguments the evaluator
//! takes unevaluated.

use super::escape::unescaped;
use super::token::{Kind, Token, tokens};
use orrery_api::Str;

/// An expression, and where it is, in bytes.
#[derive(Clone, PartialEq, Debug)]
pub struct Expr {
    /// What it is.
    pub node: Node,
    /// Where it begins, or where its sign is if it has one, such as the dot before a field.
    pub at: usize,
    /// How many expressions lie within one another.
    height: usize,
}

/// What an expression is.
#[derive(Clone, PartialEq, Debug)]
pub enum Node {
    /// A literal.
    Literal(Kind),
    /// A variable.
    Name(Str),
    /// `a.b`; the flag says that it may be missing (`a.?b`).
    Field(Box<Expr>, Str, bool),
    /// `a[b]`; the flag says that it may be missing (`a[?b]`).
    Index(Box<Expr>, Box<Expr>, bool),
    /// `f(…)` or `a.f(…)`.
    Call(Option<Box<Expr>>, Str, Vec<Expr>),
    /// `a && b` and the like.
    Binary(&'static str, Box<Expr>, Box<Expr>),
    /// `!a` or `-a`.
    Unary(&'static str, Box<Expr>),
    /// `a ? b : c`.
    Choice(Box<[Expr; 3]>),
    /// `[a, b]`.
    List(Vec<Expr>),
    /// `{a: b}`.
    Map(Vec<(Expr, Expr)>),
    /// `Object.spec{a: b}`: a value of a type, with its fields.
    Struct(Str, Vec<(Str, Expr)>),
}

/// What is wrong with a text, and where.
pub type Mistake = (usize, String);

/// Expressions in expressions: no deeper than this.
const DEPTH_MAX: usize = 60;
/// Trees no higher than this: a chain of operators or members makes one that is as high as it is
/// long, and lies no deeper in the text.
const HEIGHT_MAX: usize = 500;

const RECURSION: &str = "expression recursion limit exceeded";

/// Binary operators, the weakest first.
const LEVELS: [&[&str]; 5] =
    [&["||"], &["&&"], &["<=", ">=", "==", "!=", "<", ">", "in"], &["+", "-"], &["*", "/", "%"]];

/// Reads an expression.
pub fn parse(text: &str) -> Result<Expr, Mistake> {
    let tokens = tokens(text)?;
    let mut parser = Parser { text, tokens: &tokens, next: 0, depth: 0 };
    let expr = parser.expr()?;
    match &parser.peek().kind {
        Kind::End => Ok(expr),
        // Without the one word too many there would be nothing wrong.
        _ if parser.tokens.len() - parser.next == 2 => {
            let (at, why) = parser.unexpected("<EOF>");
            Err((at, why.replacen("mismatched", "extraneous", 1)))
        }
        _ => Err(parser.unexpected("<EOF>")),
    }
}

/// The name of a type, if an expression can be one.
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
    fn new(node: Node, at: usize) -> Result<Self, Mistake> {
        let height = 1 + node.height();
        match height > HEIGHT_MAX {
            true => Err((at, RECURSION.into())),
            false => Ok(Self { node, at, height }),
        }
    }
}

impl Node {
    /// The height of the highest of its parts.
    fn height(&self) -> usize {
        let highest = |all: &[Expr]| all.iter().map(|expr| expr.height).max().unwrap_or(0);
        match self {
            Self::Literal(_) | Self::Name(_) => 0,
            Self::Field(inner, ..) | Self::Unary(_, inner) => inner.height,
            Self::Index(a, b, _) | Self::Binary(_, a, b) => a.height.max(b.height),
            Self::Call(target, _, arguments) => {
                highest(arguments).max(target.as_ref().map_or(0, |target| target.height))
            }
            Self::Choice(parts) => highest(&parts[..]),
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

    fn is(&self, sign: &str) -> bool {
        match &self.peek().kind {
            Kind::Sign(own) => *own == sign,
            Kind::Name(name) => sign == "in" && name == "in",
            _ => false,
        }
    }

    fn take(&mut self, sign: &str) -> bool {
        let is = self.is(sign);
        self.next += usize::from(is);
        is
    }

    fn need(&mut self, sign: &str) -> Result<(), Mistake> {
        if self.take(sign) { Ok(()) } else { Err(self.unexpected(&format!("'{sign}'"))) }
    }

    fn unexpected(&self, expected: &str) -> Mistake {
        let token = self.peek();
        let end = self.tokens.get(self.next + 1).map_or(self.text.len(), |next| next.at);
        let shown = match &token.kind {
            Kind::End if expected == "')'" => {
                return (token.at, format!("Syntax error: missing {expected} at '<EOF>'"));
            }
            Kind::End => "<EOF>",
            _ => self.text[token.at..end].trim_end(),
        };
        (token.at, format!("Syntax error: mismatched input '{shown}' expecting {expected}"))
    }

    fn expr(&mut self) -> Result<Expr, Mistake> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err((self.peek().at, RECURSION.into()));
        }
        let condition = self.binary(0)?;
        let at = self.peek().at;
        let expr = if self.take("?") {
            let yes = self.binary(0)?;
            self.need(":")?;
            let no = self.expr()?;
            Expr::new(Node::Choice(Box::new([condition, yes, no])), at)?
        } else {
            condition
        };
        self.depth -= 1;
        Ok(expr)
    }

    fn binary(&mut self, level: usize) -> Result<Expr, Mistake> {
        let Some(signs) = LEVELS.get(level) else { return self.unary() };
        let mut left = self.binary(level + 1)?;
        while let Some(sign) = signs.iter().find(|sign| self.is(sign)) {
            let at = self.peek().at;
            self.next += 1;
            let right = self.binary(level + 1)?;
            left = Expr::new(Node::Binary(sign, Box::new(left), Box::new(right)), at)?;
        }
        Ok(left)
    }

    fn unary(&mut self) -> Result<Expr, Mistake> {
        let at = self.peek().at;
        for sign in ["!", "-"] {
            if self.take(sign) {
                self.depth += 1;
                if self.depth > DEPTH_MAX {
                    return Err((at, RECURSION.into()));
                }
                let inner = self.unary()?;
                self.depth -= 1;
                return Expr::new(Node::Unary(sign, Box::new(inner)), at);
            }
        }
        self.member()
    }

    fn member(&mut self) -> Result<Expr, Mistake> {
        let mut expr = self.primary()?;
        loop {
            let mut at = self.peek().at;
            let node = if self.take(".") {
                let may_miss = self.take("?");
                let Kind::Name(name) = self.peek().kind.clone() else {
                    return Err(self.unexpected("IDENTIFIER"));
                };
                self.next += 1;
                if self.is("(") {
                    at = self.peek().at;
                }
                match self.take("(") {
                    true => Node::Call(Some(Box::new(expr)), name, self.list(")")?),
                    false => Node::Field(Box::new(expr), unescaped(&name).into(), may_miss),
                }
            } else if self.take("[") {
                let may_miss = self.take("?");
                let index = self.expr()?;
                self.need("]")?;
                Node::Index(Box::new(expr), Box::new(index), may_miss)
            } else if let (true, Some(name)) = (self.is("{"), type_name(&expr)) {
                self.next += 1;
                Node::Struct(name.into(), self.fields()?)
            } else {
                return Ok(expr);
            };
            expr = Expr::new(node, at)?;
        }
    }

    fn primary(&mut self) -> Result<Expr, Mistake> {
        // A dot before a name means one of the outermost scope.
        while self.take(".") {}
        let Token { kind, mut at } = self.peek().clone();
        self.next += 1;
        if self.is("(") && matches!(kind, Kind::Name(_)) {
            at = self.peek().at;
        }
        let node = match kind {
            Kind::Sign("(") => {
                let inner = self.expr()?;
                self.need(")")?;
                return Ok(inner);
            }
            Kind::Sign("[") => Node::List(self.list("]")?),
            Kind::Sign("{") => Node::Map(self.entries()?),
            Kind::Name(name) if self.take("(") => Node::Call(None, name, self.list(")")?),
            Kind::Name(name) if name != "in" => Node::Name(name),
            Kind::Int(_) | Kind::Uint(_) | Kind::Double(_) | Kind::Text(_) | Kind::Bytes(_) => {
                Node::Literal(kind)
            }
            _ => {
                let would_do = !matches!(self.peek().kind, Kind::End | Kind::Sign(_));
                self.next -= 1;
                let (at, why) = self.unexpected(
                    "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, \
                     NUM_UINT, STRING, BYTES, IDENTIFIER}",
                );
                // What comes next is an expression: there is one word too many before it.
                let kind = if would_do { "extraneous" } else { "mismatched" };
                return Err((at, why.replacen("mismatched", kind, 1)));
            }
        };
        Expr::new(node, at)
    }

    /// Expressions up to `end`.
    fn list(&mut self, end: &str) -> Result<Vec<Expr>, Mistake> {
        let mut items = Vec::new();
        while !self.take(end) {
            if !items.is_empty() {
                self.need(",")?;
                if self.take(end) {
                    break;
                }
            }
            items.push(self.expr()?);
        }
        Ok(items)
    }

    /// The fields of a value of a type.
    fn fields(&mut self) -> Result<Vec<(Str, Expr)>, Mistake> {
        let mut fields = Vec::new();
        while !self.take("}") {
            if !fields.is_empty() {
                self.need(",")?;
                if self.take("}") {
                    break;
                }
            }
            let Kind::Name(name) = self.peek().kind.clone() else {
                return Err(self.unexpected("IDENTIFIER"));
            };
            self.next += 1;
            self.need(":")?;
            fields.push((name, self.expr()?));
        }
        Ok(fields)
    }

    fn entries(&mut self) -> Result<Vec<(Expr, Expr)>, Mistake> {
        let mut entries = Vec::new();
        while !self.take("}") {
            if !entries.is_empty() {
                self.need(",")?;
                if self.take("}") {
                    break;
                }
            }
            let key = self.expr()?;
            self.need(":")?;
            entries.push((key, self.expr()?));
        }
        Ok(entries)
    }
}
