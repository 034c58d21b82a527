//! The Go template parser. Models text/template/parse/parse.go.

use super::functions;
use super::lex::{self, Kind, Token};
use super::tree::{Call, Command, Node, Operand, Pipeline, Word};
use orrery_api::{Value, quote};
use orrery_sim::VecMap;

/// Maximum nesting depth of blocks and parentheses.
const DEPTH_MAX: usize = 32;

type Result<T> = std::result::Result<T, String>;
type Defined = VecMap<String, Vec<Node>>;

/// Parses a template and the templates it defines. Errors include the line number.
pub fn template(source: &str) -> Result<(Vec<Node>, Defined)> {
    let (tokens, mistake) = lex::tokens(source);
    let mut reader = Reader {
        tokens,
        next: 0,
        variables: vec!["$".to_owned()],
        depth: 0,
        ranges: 0,
        defined: Defined::new(),
    };
    let nodes = reader.whole().map_err(|why| {
        let last = reader.tokens[reader.next.saturating_sub(1)];
        let why = if last.kind == Kind::Error { &mistake } else { &why };
        let line = 1 + source[..last.at].matches('\n').count();
        format!("output:{line}: {why}")
    })?;
    Ok((nodes, reader.defined))
}

/// The action that ends a node list.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Ended {
    Block,
    Else,
}

struct Reader<'a> {
    tokens: Vec<Token<'a>>,
    next: usize,
    /// The variables in scope.
    variables: Vec<String>,
    depth: usize,
    /// The number of enclosing `range` blocks.
    ranges: usize,
    defined: Defined,
}

impl<'a> Reader<'a> {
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
        while self.peek().kind == Kind::Space {
            self.next += 1;
        }
    }

    fn take_word(&mut self) -> Token<'a> {
        self.skip_space();
        self.take()
    }

    fn takes_keyword(&mut self, word: &str) -> bool {
        self.skip_space();
        let found = self.peek().kind == Kind::Keyword && self.peek().text == word;
        self.next += usize::from(found);
        found
    }

    fn expect(&mut self, kind: Kind, context: &str) -> Result<Token<'a>> {
        let token = self.take_word();
        if token.kind == kind { Ok(token) } else { Err(unexpected(token, context)) }
    }

    fn whole(&mut self) -> Result<Vec<Node>> {
        let mut nodes = Vec::new();
        while self.peek().kind != Kind::End {
            let begin = self.next;
            if self.take().kind == Kind::Left && self.takes_keyword("define") {
                self.definition()?;
                continue;
            }
            self.next = begin;
            match self.node()? {
                Ok(node) => nodes.push(node),
                Err(Ended::Block) => return Err("unexpected {{end}}".into()),
                Err(Ended::Else) => return Err("unexpected {{else}}".into()),
            }
        }
        Ok(nodes)
    }

    fn definition(&mut self) -> Result<()> {
        const CONTEXT: &str = "define clause";
        let name = unquoted(self.expect(Kind::Quoted, CONTEXT)?.text)?;
        self.expect(Kind::Right, CONTEXT)?;
        self.define(name, CONTEXT)
    }

    /// Parses the body of a named template, in a fresh variable scope.
    fn define(&mut self, name: String, context: &str) -> Result<()> {
        let outer = std::mem::replace(&mut self.variables, vec!["$".to_owned()]);
        let ranges = std::mem::take(&mut self.ranges);
        let (nodes, end) = self.list()?;
        if end != Ended::Block {
            return Err(format!("unexpected {{{{else}}}} in {context}"));
        }
        (self.variables, self.ranges) = (outer, ranges);
        let is_blank = |nodes: &[Node]| {
            nodes.iter().all(|node| matches!(node, Node::Text(text) if text.trim().is_empty()))
        };
        match self.defined.get(&name) {
            Some(known) if !is_blank(known) => {
                if !is_blank(&nodes) {
                    let name = quote(&name);
                    return Err(format!("template: multiple definition of template {name}"));
                }
            }
            _ => _ = self.defined.insert(name, nodes),
        }
        Ok(())
    }

    fn list(&mut self) -> Result<(Vec<Node>, Ended)> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("template nests too deep".into());
        }
        let mut nodes = Vec::new();
        while self.peek().kind != Kind::End {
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
    fn node(&mut self) -> Result<std::result::Result<Node, Ended>> {
        let token = self.take();
        match token.kind {
            Kind::Text => return Ok(Ok(Node::Text(token.text.to_owned()))),
            Kind::Left => self.skip_space(),
            _ => return Err(unexpected(token, "input")),
        }
        let word = self.peek();
        let control = if word.kind == Kind::Keyword { word.text } else { "" };
        if !matches!(control, "" | "." | "nil" | "define") {
            self.next += 1;
        }
        Ok(Ok(match control {
            "end" => {
                self.expect(Kind::Right, "end")?;
                return Ok(Err(Ended::Block));
            }
            "else" => {
                self.skip_space();
                if !matches!(self.peek().text, "if" | "with") {
                    self.expect(Kind::Right, "else")?;
                }
                return Ok(Err(Ended::Else));
            }
            "if" | "with" | "range" => self.control(control)?,
            "break" | "continue" => {
                self.expect(Kind::Right, &format!("{{{{{control}}}}}"))?;
                if self.ranges == 0 {
                    return Err(format!("{{{{{control}}}}} outside {{{{range}}}}"));
                }
                if control == "break" { Node::Break } else { Node::Continue }
            }
            "template" | "block" => self.call(control == "block")?,
            _ => Node::Print(self.pipeline("command", Kind::Right)?),
        }))
    }

    fn call(&mut self, is_block: bool) -> Result<Node> {
        let context = if is_block { "block clause" } else { "template clause" };
        let token = self.expect(Kind::Quoted, context)?;
        let name = unquoted(token.text)?;
        self.skip_space();
        let dot = if !is_block && self.peek().kind == Kind::Right {
            self.next += 1;
            None
        } else {
            Some(self.pipeline(context, Kind::Right)?)
        };
        if is_block {
            self.define(name.clone(), context)?;
        }
        Ok(Node::Template(Call { at: token.at, name, dot }))
    }

    fn control(&mut self, word: &str) -> Result<Node> {
        let known = self.variables.len();
        let over = self.pipeline(word, Kind::Right)?;
        self.ranges += usize::from(word == "range");
        let (body, end) = self.list()?;
        self.ranges -= usize::from(word == "range");
        let otherwise = match end {
            Ended::Block => Vec::new(),
            Ended::Else if word != "range" && self.takes_keyword(word) => {
                self.depth += 1;
                let inner = self.control(word)?;
                self.depth -= 1;
                vec![inner]
            }
            Ended::Else => match self.list()? {
                (otherwise, Ended::Block) => otherwise,
                _ => return Err("expected end; found {{else}}".into()),
            },
        };
        self.variables.truncate(known);
        Ok(match word {
            "if" => Node::If(over, body, otherwise),
            "with" => Node::With(over, body, otherwise),
            _ => Node::Range(over, body, otherwise),
        })
    }

    fn pipeline(&mut self, context: &str, end: Kind) -> Result<Pipeline> {
        self.skip_space();
        let mut found = Pipeline { at: self.peek().at, ..Pipeline::default() };
        self.declarations(&mut found, context)?;
        loop {
            self.skip_space();
            let token = self.peek();
            let begins = match token.kind {
                kind if kind == end => break,
                Kind::Keyword => matches!(token.text, "." | "nil"),
                Kind::Bool | Kind::Number | Kind::Quoted | Kind::Field => true,
                Kind::Variable | Kind::Name | Kind::Open => true,
                _ => false,
            };
            if !begins {
                self.take();
                return Err(unexpected(token, context));
            }
            found.commands.push(self.command()?);
        }
        self.take();
        if found.commands.is_empty() {
            return Err(format!("missing value for {context}"));
        }
        let runs = |command: &Command| {
            !matches!(command.words[0].means, Operand::Dot | Operand::Nil | Operand::Literal(..))
        };
        match found.commands.iter().skip(1).position(|command| !runs(command)) {
            Some(at) => Err(format!("non executable command in pipeline stage {}", at + 2)),
            None => Ok(found),
        }
    }

    /// Parses the variable declarations or assignments at the start of a pipeline, if any.
    fn declarations(&mut self, found: &mut Pipeline, context: &str) -> Result<()> {
        while self.peek().kind == Kind::Variable {
            let begin = self.next;
            let name = self.take().text.to_owned();
            let sign = self.take_word();
            let is_comma = sign.kind == Kind::Sign && sign.text == ",";
            if !is_comma && !matches!(sign.kind, Kind::Declare | Kind::Assign) {
                self.next = begin;
                return Ok(());
            }
            found.assigns = sign.kind == Kind::Assign;
            found.variables.push(name.clone());
            self.variables.push(name);
            self.skip_space();
            if !is_comma {
                return Ok(());
            }
            if context != "range" || found.variables.len() > 1 {
                return Err(format!("too many declarations in {context}"));
            }
            if !matches!(self.peek().kind, Kind::Variable | Kind::Right | Kind::Close) {
                return Err("range can only initialize variables".into());
            }
        }
        Ok(())
    }

    fn command(&mut self) -> Result<Command> {
        let mut command = Command { at: self.peek().at, words: Vec::new() };
        loop {
            self.skip_space();
            if let Some(word) = self.operand()? {
                command.words.push(word);
            }
            let token = self.peek();
            match token.kind {
                Kind::Space => continue,
                Kind::Right | Kind::Close => {}
                Kind::Pipe => self.next += 1,
                _ => {
                    self.take();
                    return Err(unexpected(token, "operand"));
                }
            }
            let is_empty = command.words.is_empty();
            return if is_empty { Err("empty command".into()) } else { Ok(command) };
        }
    }

    /// Parses a term and the field accesses that follow it.
    fn operand(&mut self) -> Result<Option<Word>> {
        let Some(mut word) = self.term()? else { return Ok(None) };
        let (at, mut path) = (self.peek().at, Vec::new());
        while self.peek().kind == Kind::Field {
            path.push(self.take().text[1..].to_owned());
        }
        if path.is_empty() {
            return Ok(Some(word));
        }
        match &mut word.means {
            Operand::Fields(fields) | Operand::Variable(_, fields) => {
                fields.extend(path);
                word.at = at;
            }
            Operand::Inner(_) | Operand::Function(_) => {
                word = Word { at, means: Operand::Chain(Box::new(word), path) };
            }
            _ => return Err(format!("unexpected . after term {}", quote(&word.to_string()))),
        }
        Ok(Some(word))
    }

    fn term(&mut self) -> Result<Option<Word>> {
        let token = self.peek();
        let text = token.text;
        let literal = |value: Value| Operand::Literal(value, text.to_owned());
        let means = match token.kind {
            Kind::Name if functions::exists(text) => Operand::Function(text.to_owned()),
            Kind::Name => {
                self.take();
                return Err(format!("function {} not defined", quote(text)));
            }
            Kind::Keyword if text == "." => Operand::Dot,
            Kind::Keyword if text == "nil" => Operand::Nil,
            Kind::Variable if self.variables.iter().any(|known| known == text) => {
                Operand::Variable(text.to_owned(), Vec::new())
            }
            Kind::Variable => {
                self.take();
                return Err(format!("undefined variable {}", quote(text)));
            }
            Kind::Field => Operand::Fields(vec![text[1..].to_owned()]),
            Kind::Bool => literal((text == "true").into()),
            Kind::Number => literal(number(text)?),
            Kind::Quoted => literal(unquoted(text)?.into()),
            Kind::Open => {
                self.take();
                self.depth += 1;
                if self.depth > DEPTH_MAX {
                    return Err("template nests too deep".into());
                }
                let inner = self.pipeline("parenthesized pipeline", Kind::Close)?;
                self.depth -= 1;
                return Ok(Some(Word { at: inner.at, means: Operand::Inner(inner) }));
            }
            _ => return Ok(None),
        };
        self.take();
        Ok(Some(Word { at: token.at, means }))
    }
}

fn unexpected(token: Token<'_>, context: &str) -> String {
    format!("unexpected {token} in {context}")
}

/// Parses a number or character constant. Models strconv.ParseInt and ParseFloat.
fn number(text: &str) -> Result<Value> {
    let bad = || format!("bad number syntax: {}", quote(text));
    if text.starts_with('\'') {
        let inner = unquoted(text)?;
        let mut chars = inner.chars();
        return match (chars.next(), chars.next()) {
            (Some(c), None) => Ok(Value::Int(i64::from(u32::from(c)))),
            _ => Err(format!("malformed character constant: {text}")),
        };
    }
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => (-1, digits),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    };
    let digits = digits.replace('_', "");
    let (base, whole) = match digits.get(..2) {
        Some("0x" | "0X") => (16, &digits[2..]),
        Some("0o" | "0O") => (8, &digits[2..]),
        Some("0b" | "0B") => (2, &digits[2..]),
        _ if digits.len() > 1 && digits.starts_with('0') => (8, &digits[1..]),
        _ => (10, &digits[..]),
    };
    if let Ok(number) = i64::from_str_radix(whole, base) {
        return Ok(Value::Int(sign * number));
    }
    let is_decimal = digits.starts_with(|c: char| c.is_ascii_digit() || c == '.');
    let float = digits.parse::<f64>().ok().filter(|_| is_decimal && !whole.starts_with('+'));
    float.filter(|number| number.is_finite()).map(|n| Value::Float(sign as f64 * n)).ok_or_else(bad)
}

/// Unquotes a string or character literal. Models strconv.Unquote.
fn unquoted(text: &str) -> Result<String> {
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
            let is_whole = digits.len() == length && !digits.starts_with('+');
            u32::from_str_radix(&digits, base).ok().filter(|_| is_whole)
        };
        let meant = match escape {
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
            mark if text.starts_with(mark) => Some(u32::from(mark)),
            _ => None,
        };
        out.push(meant.and_then(char::from_u32).ok_or("invalid syntax")?);
    }
    Ok(out)
}
