//! The Go template parser. Models text/template/parse/parse.go.

use super::lex::{self, Token, TokenKind};
use super::runtime::Runtime;
use super::tree::{Arg, CommandNode, Node, Operand, Pipeline, TemplateCall};
use orrery_api::bytes::{canonical, to_text};
use orrery_api::{Value, quote};
use orrery_sim::budget::check_depth;
use orrery_sim::{Printout, VecMap, wrap};

type Result<T> = std::result::Result<T, Printout>;
type Defined = VecMap<String, Vec<Node>>;

/// Parses a template and the templates it defines. Errors include the line number.
pub(super) fn template(source: &str, runtime: &Runtime) -> Result<(Vec<Node>, Defined)> {
    let (tokens, lex_error) = lex::tokens(source);
    let mut parser = Parser {
        runtime,
        tokens,
        next: 0,
        variables: vec!["$".to_owned()],
        depth: 0,
        range_depth: 0,
        defined: Defined::new(),
    };
    let nodes = parser.root().map_err(|reason| {
        let last = parser.tokens[parser.next.saturating_sub(1)];
        let reason = if last.kind == TokenKind::Error { &lex_error } else { &reason };
        let line = 1 + source[..last.at].matches('\n').count();
        wrap!(reason, "{line}: {reason}")
    })?;
    Ok((nodes, parser.defined))
}

/// The action that ends a node list.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Terminator {
    End,
    Else,
}

struct Parser<'a> {
    runtime: &'a Runtime,
    tokens: Vec<Token<'a>>,
    next: usize,
    /// The variables in scope.
    variables: Vec<String>,
    depth: usize,
    /// The number of enclosing `range` blocks.
    range_depth: usize,
    defined: Defined,
}

impl<'a> Parser<'a> {
    fn peek(&self) -> Token<'a> {
        // The parser never moves past the last token, which is EOF or an error.
        self.tokens[self.next.min(self.tokens.len() - 1)]
    }

    fn take(&mut self) -> Token<'a> {
        let token = self.peek();
        self.next = (self.next + 1).min(self.tokens.len());
        token
    }

    fn skip_space(&mut self) {
        while self.peek().kind == TokenKind::Space {
            self.next += 1;
        }
    }

    fn take_non_space(&mut self) -> Token<'a> {
        self.skip_space();
        self.take()
    }

    fn eat_keyword(&mut self, keyword: &str) -> bool {
        self.skip_space();
        let found = self.peek().kind == TokenKind::Keyword && self.peek().text == keyword;
        self.next += usize::from(found);
        found
    }

    fn expect(&mut self, kind: TokenKind, context: &str) -> Result<Token<'a>> {
        let token = self.take_non_space();
        if token.kind == kind { Ok(token) } else { Err(unexpected(token, context).into()) }
    }

    fn root(&mut self) -> Result<Vec<Node>> {
        let mut nodes = Vec::new();
        while self.peek().kind != TokenKind::Eof {
            let begin = self.next;
            if self.take().kind == TokenKind::LeftDelim && self.eat_keyword("define") {
                self.definition()?;
                continue;
            }
            self.next = begin;
            match self.node()? {
                Ok(node) => nodes.push(node),
                Err(Terminator::End) => return Err("unexpected {{end}}".into()),
                Err(Terminator::Else) => return Err("unexpected {{else}}".into()),
            }
        }
        Ok(nodes)
    }

    fn definition(&mut self) -> Result<()> {
        const CONTEXT: &str = "define clause";
        let name = unquote(self.expect(TokenKind::Quoted, CONTEXT)?.text)?;
        self.expect(TokenKind::RightDelim, CONTEXT)?;
        self.define(name, CONTEXT)
    }

    /// Parses the body of a named template, in a fresh variable scope.
    fn define(&mut self, name: String, context: &str) -> Result<()> {
        let outer = std::mem::replace(&mut self.variables, vec!["$".to_owned()]);
        let range_depth = std::mem::take(&mut self.range_depth);
        let (nodes, end) = self.list()?;
        if end != Terminator::End {
            return Err(format!("unexpected {{{{else}}}} in {context}").into());
        }
        (self.variables, self.range_depth) = (outer, range_depth);
        match self.defined.get(&name) {
            Some(existing) if !is_blank(existing) => {
                if !is_blank(&nodes) {
                    let name = quote(&name);
                    return Err(format!("template: multiple definition of template {name}").into());
                }
            }
            _ => _ = self.defined.insert(name, nodes),
        }
        Ok(())
    }

    fn list(&mut self) -> Result<(Vec<Node>, Terminator)> {
        self.depth += 1;
        check_depth(self.depth).map_err(|limit| limit.printout())?;
        let mut nodes = Vec::new();
        while self.peek().kind != TokenKind::Eof {
            match self.node()? {
                Ok(node) => nodes.push(node),
                Err(end) => {
                    self.depth -= 1;
                    return Ok((nodes, end));
                }
            }
        }
        self.take();
        Err("unexpected EOF".into())
    }

    /// Parses the next node, or the `end` or `else` that terminates a list.
    fn node(&mut self) -> Result<std::result::Result<Node, Terminator>> {
        let token = self.take();
        match token.kind {
            TokenKind::Text => return Ok(Ok(Node::Text(token.text.to_owned()))),
            TokenKind::LeftDelim => self.skip_space(),
            _ => return Err(unexpected(token, "input").into()),
        }
        let first = self.peek();
        let control = if first.kind == TokenKind::Keyword { first.text } else { "" };
        if !matches!(control, "" | "." | "nil" | "define") {
            self.next += 1;
        }
        Ok(Ok(match control {
            "end" => {
                self.expect(TokenKind::RightDelim, "end")?;
                return Ok(Err(Terminator::End));
            }
            "else" => {
                self.skip_space();
                if !matches!(self.peek().text, "if" | "with") {
                    self.expect(TokenKind::RightDelim, "else")?;
                }
                return Ok(Err(Terminator::Else));
            }
            "if" | "with" | "range" => self.control(control)?,
            "break" | "continue" => {
                self.expect(TokenKind::RightDelim, &format!("{{{{{control}}}}}"))?;
                if self.range_depth == 0 {
                    return Err(format!("{{{{{control}}}}} outside {{{{range}}}}").into());
                }
                if control == "break" { Node::Break } else { Node::Continue }
            }
            "template" | "block" => self.call(control == "block")?,
            _ => Node::Print(self.pipeline("command", TokenKind::RightDelim)?),
        }))
    }

    fn call(&mut self, is_block: bool) -> Result<Node> {
        let context = if is_block { "block clause" } else { "template clause" };
        let token = self.expect(TokenKind::Quoted, context)?;
        let name = unquote(token.text)?;
        self.skip_space();
        let dot = if !is_block && self.peek().kind == TokenKind::RightDelim {
            self.next += 1;
            None
        } else {
            Some(self.pipeline(context, TokenKind::RightDelim)?)
        };
        if is_block {
            self.define(name.clone(), context)?;
        }
        Ok(Node::Template(TemplateCall { at: token.at, name, dot }))
    }

    fn control(&mut self, keyword: &str) -> Result<Node> {
        let scope_start = self.variables.len();
        let over = self.pipeline(keyword, TokenKind::RightDelim)?;
        self.range_depth += usize::from(keyword == "range");
        let (body, end) = self.list()?;
        self.range_depth -= usize::from(keyword == "range");
        let otherwise = match end {
            Terminator::End => Vec::new(),
            Terminator::Else if keyword != "range" && self.eat_keyword(keyword) => {
                self.depth += 1;
                let inner = self.control(keyword)?;
                self.depth -= 1;
                vec![inner]
            }
            Terminator::Else => match self.list()? {
                (otherwise, Terminator::End) => otherwise,
                _ => return Err("expected end; found {{else}}".into()),
            },
        };
        self.variables.truncate(scope_start);
        Ok(match keyword {
            "if" => Node::If(over, body, otherwise),
            "with" => Node::With(over, body, otherwise),
            _ => Node::Range(over, body, otherwise),
        })
    }

    fn pipeline(&mut self, context: &str, end: TokenKind) -> Result<Pipeline> {
        self.skip_space();
        let mut found = Pipeline { at: self.peek().at, ..Pipeline::default() };
        self.declarations(&mut found, context)?;
        loop {
            self.skip_space();
            let token = self.peek();
            let starts_command = match token.kind {
                kind if kind == end => break,
                TokenKind::Keyword => matches!(token.text, "." | "nil"),
                TokenKind::Bool | TokenKind::Number | TokenKind::Quoted | TokenKind::Field => true,
                TokenKind::Variable | TokenKind::Identifier | TokenKind::LeftParen => true,
                _ => false,
            };
            if !starts_command {
                self.take();
                return Err(unexpected(token, context).into());
            }
            found.commands.push(self.command()?);
        }
        self.take();
        if found.commands.is_empty() {
            return Err(format!("missing value for {context}").into());
        }
        let is_executable = |command: &CommandNode| {
            !matches!(command.args[0].operand, Operand::Dot | Operand::Nil | Operand::Literal(..))
        };
        match found.commands.iter().skip(1).position(|command| !is_executable(command)) {
            Some(at) => Err(format!("non executable command in pipeline stage {}", at + 2).into()),
            None => Ok(found),
        }
    }

    /// Parses the variable declarations or assignments at the start of a pipeline, if any.
    fn declarations(&mut self, found: &mut Pipeline, context: &str) -> Result<()> {
        while self.peek().kind == TokenKind::Variable {
            let begin = self.next;
            let name = self.take().text.to_owned();
            let operator = self.take_non_space();
            let is_comma = operator.kind == TokenKind::Char && operator.text == ",";
            if !is_comma && !matches!(operator.kind, TokenKind::Declare | TokenKind::Assign) {
                self.next = begin;
                return Ok(());
            }
            found.is_assign = operator.kind == TokenKind::Assign;
            found.variables.push(name.clone());
            self.variables.push(name);
            self.skip_space();
            if !is_comma {
                return Ok(());
            }
            if context != "range" || found.variables.len() > 1 {
                return Err(format!("too many declarations in {context}").into());
            }
            if !matches!(
                self.peek().kind,
                TokenKind::Variable | TokenKind::RightDelim | TokenKind::RightParen
            ) {
                return Err("range can only initialize variables".into());
            }
        }
        Ok(())
    }

    fn command(&mut self) -> Result<CommandNode> {
        let mut command = CommandNode { at: self.peek().at, args: Vec::new() };
        loop {
            self.skip_space();
            if let Some(arg) = self.operand()? {
                command.args.push(arg);
            }
            let token = self.peek();
            match token.kind {
                TokenKind::Space => continue,
                TokenKind::RightDelim | TokenKind::RightParen => {}
                TokenKind::Pipe => self.next += 1,
                _ => {
                    self.take();
                    return Err(unexpected(token, "operand").into());
                }
            }
            let is_empty = command.args.is_empty();
            return if is_empty { Err("empty command".into()) } else { Ok(command) };
        }
    }

    /// Parses a term and the field accesses that follow it.
    fn operand(&mut self) -> Result<Option<Arg>> {
        let Some(mut arg) = self.term()? else { return Ok(None) };
        let at = self.peek().at;
        let mut path = Vec::new();
        while self.peek().kind == TokenKind::Field {
            path.push(self.take().text[1..].to_owned());
        }
        if path.is_empty() {
            return Ok(Some(arg));
        }
        match &mut arg.operand {
            Operand::Fields(fields) | Operand::Variable(_, fields) => {
                fields.extend(path);
                arg.at = at;
            }
            Operand::Parenthesized(_) | Operand::Function(_) => {
                arg = Arg { at, operand: Operand::Chain(Box::new(arg), path) };
            }
            _ => return Err(format!("unexpected . after term {}", quote(&arg.to_string())).into()),
        }
        Ok(Some(arg))
    }

    fn term(&mut self) -> Result<Option<Arg>> {
        let token = self.peek();
        let text = token.text;
        let literal = |value: Value| Operand::Literal(value, text.to_owned());
        let operand = match token.kind {
            TokenKind::Identifier if self.runtime.function(text).is_some() => {
                Operand::Function(text.to_owned())
            }
            TokenKind::Identifier => {
                self.take();
                return Err(format!("function {} not defined", quote(text)).into());
            }
            TokenKind::Keyword if text == "." => Operand::Dot,
            TokenKind::Keyword if text == "nil" => Operand::Nil,
            TokenKind::Variable if self.variables.iter().any(|declared| declared == text) => {
                Operand::Variable(text.to_owned(), Vec::new())
            }
            TokenKind::Variable => {
                self.take();
                return Err(format!("undefined variable {}", quote(text)).into());
            }
            TokenKind::Field => Operand::Fields(vec![text[1..].to_owned()]),
            TokenKind::Bool => literal((text == "true").into()),
            TokenKind::Number => literal(number(text)?),
            TokenKind::Quoted => literal(unquote(text)?.into()),
            TokenKind::LeftParen => {
                self.take();
                self.depth += 1;
                check_depth(self.depth).map_err(|limit| limit.printout())?;
                let inner = self.pipeline("parenthesized pipeline", TokenKind::RightParen)?;
                self.depth -= 1;
                return Ok(Some(Arg { at: inner.at, operand: Operand::Parenthesized(inner) }));
            }
            _ => return Ok(None),
        };
        self.take();
        Ok(Some(Arg { at: token.at, operand }))
    }
}

/// Returns whether a template holds only whitespace. Such a one replaces no other definition.
pub(super) fn is_blank(nodes: &[Node]) -> bool {
    nodes.iter().all(|node| matches!(node, Node::Text(text) if text.trim().is_empty()))
}

fn unexpected(token: Token<'_>, context: &str) -> String {
    format!("unexpected {token} in {context}")
}

/// Parses a number or character constant. Models strconv.ParseInt and ParseFloat.
fn number(text: &str) -> Result<Value> {
    let bad = || format!("bad number syntax: {}", quote(text)).into();
    if text.starts_with('\'') {
        let inner = unquote(text)?;
        let mut chars = inner.chars();
        return match (chars.next(), chars.next()) {
            (Some(c), None) => Ok(Value::Int(i64::from(u32::from(c)))),
            _ => Err(format!("malformed character constant: {text}").into()),
        };
    }
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => (-1, digits),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    };
    let digits = digits.replace('_', "");
    let (base, int_digits) = match digits.get(..2) {
        Some("0x" | "0X") => (16, &digits[2..]),
        Some("0o" | "0O") => (8, &digits[2..]),
        Some("0b" | "0B") => (2, &digits[2..]),
        _ if digits.len() > 1 && digits.starts_with('0') => (8, &digits[1..]),
        _ => (10, &digits[..]),
    };
    if let Ok(number) = i64::from_str_radix(int_digits, base) {
        return Ok(Value::Int(sign * number));
    }
    let is_decimal = digits.starts_with(|c: char| c.is_ascii_digit() || c == '.');
    let float = digits.parse::<f64>().ok().filter(|_| is_decimal && !int_digits.starts_with('+'));
    let float = if base == 16 { hex_float(int_digits) } else { float };
    float.filter(|number| number.is_finite()).map(|n| Value::Float(sign as f64 * n)).ok_or_else(bad)
}

/// Parses what follows `0x` in a float such as `0x1.8p20`.
fn hex_float(text: &str) -> Option<f64> {
    let (mantissa, exponent) = text.split_once(['p', 'P'])?;
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let mantissa = u128::from_str_radix(&format!("{whole}{fraction}"), 16).ok()?;
    let exponent = i64::from(exponent.parse::<i32>().ok()?) - 4 * fraction.len() as i64;
    let power_of_two = f64::from_bits(((exponent + 1023).clamp(0, 2047) as u64) << 52);
    Some(mantissa as f64 * power_of_two)
}

/// Unquotes a string or character literal. Models strconv.Unquote.
fn unquote(text: &str) -> Result<String> {
    let inner = &text[1..text.len() - 1];
    if text.starts_with('`') {
        return Ok(inner.replace('\r', ""));
    }
    let mut out = String::new();
    let mut chars = inner.chars();
    while let Some(c) = chars.next() {
        if c != '\\' {
            out.push(c);
            continue;
        }
        let escape = chars.next().unwrap_or_default();
        let mut code = |length: usize, base: u32| {
            let digits: String = chars.by_ref().take(length).collect();
            let is_complete = digits.len() == length && !digits.starts_with('+');
            u32::from_str_radix(&digits, base).ok().filter(|_| is_complete)
        };
        let code_point = match escape {
            'a' => Some(7),
            'b' => Some(8),
            'f' => Some(12),
            'n' => Some(10),
            'r' => Some(13),
            't' => Some(9),
            'v' => Some(11),
            'x' => code(2, 16),
            'u' => code(4, 16),
            'U' => code(8, 16),
            '0'..='3' => code(2, 8).map(|rest| (u32::from(escape) - 48) * 64 + rest),
            '\\' => Some(92),
            delimiter if text.starts_with(delimiter) => Some(u32::from(delimiter)),
            _ => None,
        };
        let code_point = code_point.ok_or("invalid syntax")?;
        match escape {
            'x' | '0'..='3' if text.starts_with('"') => out += &to_text(&[code_point as u8]),
            _ => out.push(char::from_u32(code_point).ok_or("invalid syntax")?),
        }
    }
    Ok(canonical(&out).into_owned())
}
