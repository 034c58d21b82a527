//! Go template execution. Models text/template/exec.go.

use std::fmt::Display;

use super::tree::{Command, Node, Operand, Pipeline, Word};
use super::{GoTemplate, format, functions};
use orrery_api::{Value, quote};

/// Maximum output size of one execution, in bytes.
const PRINTED_MAX: usize = 1 << 20;

/// Maximum number of execution steps: far more than any listing needs, far fewer than nested ranges
/// could take.
const WORK_MAX: usize = 4_000_000;

/// Maximum nesting depth during execution, including invoked templates. Models maxExecDepth.
const DEPTH_MAX: usize = 100;

/// A runtime value, with the type distinctions Go makes.
#[derive(Clone, PartialEq, Debug)]
pub enum Item {
    /// No value, as for a missing key.
    Missing,
    /// An `int` produced by the template itself; integers from the object are `int64`.
    Int(i64),
    /// A value from the object, or any other computed value.
    Data(Value),
}

impl Item {
    /// Returns the value, or null if it is missing.
    pub fn value(&self) -> Value {
        match self {
            Self::Missing => Value::Null,
            Self::Int(number) => Value::Int(*number),
            Self::Data(value) => value.clone(),
        }
    }

    /// Returns the Go type name.
    pub fn go_type(&self) -> &'static str {
        match self {
            Self::Int(_) => "int",
            Self::Missing | Self::Data(Value::Null) => "<nil>",
            Self::Data(Value::Bool(_)) => "bool",
            Self::Data(Value::Int(_)) => "int64",
            Self::Data(Value::Float(_)) => "float64",
            Self::Data(Value::Str(_)) => "string",
            Self::Data(Value::List(_)) => "[]interface {}",
            Self::Data(Value::Map(_)) => "map[string]interface {}",
        }
    }

    /// Returns the cost in steps of reading or producing this value.
    fn weight(&self) -> usize {
        match self {
            Self::Data(Value::Str(text)) => text.len() / 64,
            Self::Data(Value::List(items)) => items.len() / 64,
            _ => 0,
        }
    }

    /// Returns whether the value is truthy. Models IsTrue.
    pub fn is_true(&self) -> bool {
        !self.value().is_empty()
    }
}

type Result<T> = std::result::Result<T, String>;

/// Control flow after a node.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Flow {
    Next,
    Break,
    Continue,
}

/// Executes `template` against `value`. Returns the output even if execution fails partway.
pub fn run(template: &GoTemplate, value: &Value) -> (String, Result<()>) {
    let whole = Item::Data(value.clone());
    let mut run = Run {
        template,
        name: "output",
        spot: (0, &""),
        variables: vec![("$", whole.clone())],
        depth: 0,
        work_left: WORK_MAX,
        out: String::new(),
    };
    let outcome = run.nodes(&template.nodes, &whole);
    (run.out, outcome.map(drop))
}

struct Run<'a> {
    template: &'a GoTemplate,
    /// The name of the template being executed: the root or a defined one.
    name: &'a str,
    /// The byte offset and node being evaluated, for error messages.
    spot: (usize, &'a dyn Display),
    variables: Vec<(&'a str, Item)>,
    depth: usize,
    work_left: usize,
    out: String,
}

impl<'a> Run<'a> {
    fn fail<T>(&self, why: impl Display) -> Result<T> {
        let (at, context) = self.spot;
        let before = &self.template.source[..at];
        let line = 1 + before.matches('\n').count();
        let byte = at - before.rfind('\n').map_or(0, |end| end + 1);
        let name = quote(self.name);
        Err(format!("template: output:{line}:{byte}: executing {name} at <{context}>: {why}"))
    }

    fn work(&mut self, amount: usize) -> Result<()> {
        match self.work_left.checked_sub(amount) {
            Some(left) if self.out.len() <= PRINTED_MAX => self.work_left = left,
            _ => return self.fail("template exceeds the execution limit"),
        }
        Ok(())
    }

    fn nodes(&mut self, nodes: &'a [Node], dot: &Item) -> Result<Flow> {
        if self.depth == DEPTH_MAX {
            return self.fail(format!("exceeded maximum template depth ({DEPTH_MAX})"));
        }
        self.depth += 1;
        let flow = self.each(nodes, dot)?;
        self.depth -= 1;
        Ok(flow)
    }

    fn each(&mut self, nodes: &'a [Node], dot: &Item) -> Result<Flow> {
        for node in nodes {
            self.work(1)?;
            let known = self.variables.len();
            let flow = match node {
                Node::Text(text) => {
                    self.out.push_str(text);
                    continue;
                }
                Node::Print(pipeline) => {
                    let value = self.pipeline(pipeline, dot)?;
                    if pipeline.variables.is_empty() {
                        self.out.push_str(&format::printable(&value));
                    }
                    continue;
                }
                Node::If(condition, body, otherwise) => {
                    let chosen = self.pipeline(condition, dot)?.is_true();
                    self.nodes(if chosen { body } else { otherwise }, dot)?
                }
                Node::With(condition, body, otherwise) => {
                    let value = self.pipeline(condition, dot)?;
                    match value.is_true() {
                        true => self.nodes(body, &value)?,
                        false => self.nodes(otherwise, dot)?,
                    }
                }
                Node::Range(over, body, otherwise) => self.range(over, body, otherwise, dot)?,
                Node::Template(call) => {
                    self.spot = (call.at, call);
                    self.template(&call.name, call.dot.as_ref(), dot)?;
                    continue;
                }
                Node::Break => Flow::Break,
                Node::Continue => Flow::Continue,
            };
            self.variables.truncate(known);
            if flow != Flow::Next {
                return Ok(flow);
            }
        }
        Ok(Flow::Next)
    }

    fn template(&mut self, name: &'a str, given: Option<&'a Pipeline>, dot: &Item) -> Result<()> {
        let Some(nodes) = self.template.defined.get(name) else {
            return self.fail(format!("template {} not defined", quote(name)));
        };
        let dot = given.map_or(Ok(Item::Missing), |given| self.pipeline(given, dot))?;
        let variables = std::mem::replace(&mut self.variables, vec![("$", dot.clone())]);
        let outer = std::mem::replace(&mut self.name, name);
        self.nodes(nodes, &dot)?;
        (self.variables, self.name) = (variables, outer);
        Ok(())
    }

    fn range(
        &mut self,
        over: &'a Pipeline,
        body: &'a [Node],
        otherwise: &'a [Node],
        dot: &Item,
    ) -> Result<Flow> {
        let found = self.pipeline(over, dot)?;
        let several = over.variables.len() > 1;
        let counts = |length: i64| (0..length).map(|at| (Item::Int(at), Item::Int(at)));
        let mut items: Box<dyn Iterator<Item = (Item, Item)>> =
            match &found {
                Item::Missing => Box::new(std::iter::empty()),
                Item::Data(Value::List(items)) => {
                    let items = items.iter().map(|item| Item::Data(item.clone()));
                    Box::new(counts(i64::MAX).map(|(at, _)| at).zip(items))
                }
                Item::Data(Value::Map(fields)) => Box::new(fields.iter().map(|(key, value)| {
                    (Item::Data(key.clone().into()), Item::Data(value.clone()))
                })),
                Item::Int(number) | Item::Data(Value::Int(number)) if !several => {
                    Box::new(counts(*number))
                }
                other => {
                    let shown = format::printable(other);
                    return self.fail(match other {
                        Item::Int(_) | Item::Data(Value::Int(_)) => {
                            format!("can't use {shown} to iterate over more than one variable")
                        }
                        _ => format!("range can't iterate over {shown}"),
                    });
                }
            };
        let mut next = items.next();
        if next.is_none() {
            return self.nodes(otherwise, dot);
        }
        let known = self.variables.len();
        while let Some((key, item)) = next {
            self.work(1)?;
            let values = if several { vec![key, item.clone()] } else { vec![item.clone()] };
            for (name, value) in over.variables.iter().zip(values) {
                self.assign(name, value)?;
            }
            let flow = self.nodes(body, &item)?;
            self.variables.truncate(known);
            if flow == Flow::Break {
                break;
            }
            next = items.next();
        }
        Ok(Flow::Next)
    }

    /// Assigns to the innermost variable with this name.
    fn assign(&mut self, name: &str, value: Item) -> Result<()> {
        match self.variables.iter_mut().rev().find(|(known, _)| *known == name) {
            Some(variable) => variable.1 = value,
            None => return self.fail(format!("undefined variable: {name}")),
        }
        Ok(())
    }

    fn pipeline(&mut self, pipeline: &'a Pipeline, dot: &Item) -> Result<Item> {
        self.spot = (pipeline.at, pipeline);
        let mut last = None;
        for command in &pipeline.commands {
            last = Some(match self.command(command, dot, last)? {
                Item::Data(Value::Null) => Item::Missing,
                found => found,
            });
        }
        let value = last.unwrap_or(Item::Missing);
        for name in &pipeline.variables {
            match pipeline.assigns {
                true => self.assign(name, value.clone())?,
                false => self.variables.push((name, value.clone())),
            }
        }
        Ok(value)
    }

    fn command(&mut self, command: &'a Command, dot: &Item, piped: Option<Item>) -> Result<Item> {
        let Some((first, rest)) = command.words.split_first() else { return Ok(Item::Missing) };
        self.spot = (first.at, first);
        let has_arguments = !rest.is_empty() || piped.is_some();
        let path = match &first.means {
            Operand::Function(name) => {
                return self.call(name, rest, piped, dot, (command.at, command));
            }
            Operand::Nil => return self.fail("nil is not a command"),
            Operand::Fields(path) | Operand::Variable(_, path) | Operand::Chain(_, path) => path,
            _ => &Vec::new(),
        };
        match path.last() {
            None if has_arguments => {
                self.fail(format!("can't give argument to non-function {first}"))
            }
            Some(last) if has_arguments => {
                self.fail(format!("{last} is not a method but has arguments"))
            }
            _ => self.word(first, dot),
        }
    }

    fn word(&mut self, word: &'a Word, dot: &Item) -> Result<Item> {
        self.spot = (word.at, word);
        match &word.means {
            Operand::Dot => Ok(dot.clone()),
            Operand::Nil => Ok(Item::Missing),
            Operand::Fields(path) => self.fields(dot.clone(), path, false),
            Operand::Variable(name, path) => {
                let found = self.variables.iter().rev().find(|(known, _)| known == name);
                let Some((_, value)) = found else {
                    return self.fail(format!("undefined variable: {name}"));
                };
                self.fields(value.clone(), path, false)
            }
            Operand::Function(name) => self.call(name, &[], None, dot, (word.at, word)),
            Operand::Literal(Value::Int(number), _) => Ok(Item::Int(*number)),
            Operand::Literal(value, _) => Ok(Item::Data(value.clone())),
            Operand::Inner(pipeline) => self.pipeline(pipeline, dot),
            Operand::Chain(inner, path) => {
                let value = self.word(inner, dot)?;
                self.fields(value, path, true)
            }
        }
    }

    /// Evaluates a field chain. Errors name the receiver's concrete type only if a pipeline
    /// produced it, as in Go.
    fn fields(&mut self, value: Item, path: &[String], is_made: bool) -> Result<Item> {
        let mut found = value;
        for (at, name) in path.iter().enumerate() {
            let is_strict = self.template.is_strict;
            found = match found {
                Item::Missing if is_strict => {
                    return self.fail(format!("nil data; no entry for key {}", quote(name)));
                }
                Item::Missing => Item::Missing,
                Item::Data(Value::Map(fields)) => match fields.get(name) {
                    Some(value) => Item::Data(value.clone()),
                    None if is_strict => {
                        return self.fail(format!("map has no entry for key {}", quote(name)));
                    }
                    None => Item::Missing,
                },
                Item::Data(Value::Null) => {
                    return self.fail(format!("nil pointer evaluating interface {{}}.{name}"));
                }
                other => {
                    let kind = if is_made && at == 0 { other.go_type() } else { "interface {}" };
                    return self.fail(format!("can't evaluate field {name} in type {kind}"));
                }
            };
        }
        Ok(found)
    }

    /// Calls a function. Models evalCall.
    fn call(
        &mut self,
        name: &'a str,
        words: &'a [Word],
        piped: Option<Item>,
        dot: &Item,
        whole: (usize, &'a dyn Display),
    ) -> Result<Item> {
        let (least, is_variadic) = functions::arity(name);
        let count = words.len() + usize::from(piped.is_some());
        if is_variadic && count < least {
            let got = words.len();
            let text = format!("wrong number of args for {name}: want at least {least} got {got}");
            return self.fail(text);
        }
        if !is_variadic && count != least {
            let text = format!("wrong number of args for {name}: want {least} got {count}");
            return self.fail(text);
        }
        let mut args = Vec::with_capacity(count);
        for word in words {
            let value = self.word(word, dot)?;
            if matches!(name, "and" | "or") && value.is_true() == (name == "or") {
                return Ok(value);
            }
            if args.is_empty() && functions::takes_text(name) {
                match &word.means {
                    Operand::Literal(Value::Str(_), _) => {}
                    Operand::Literal(..) => {
                        return self.fail(format!("expected string; found {word}"));
                    }
                    _ => self.check_text(&value)?,
                }
            }
            args.push(value);
        }
        if let Some(value) = piped {
            if args.is_empty() && functions::takes_text(name) {
                self.check_text(&value)?;
            }
            args.push(value);
        }
        self.work(args.iter().map(Item::weight).sum())?;
        match functions::call(name, &args) {
            Ok(value) => {
                self.work(value.weight())?;
                Ok(value)
            }
            Err(why) => {
                self.spot = whole;
                self.fail(format!("error calling {name}: {why}"))
            }
        }
    }

    fn check_text(&self, value: &Item) -> Result<()> {
        match value {
            Item::Data(Value::Str(_)) => Ok(()),
            Item::Missing | Item::Data(Value::Null) => self.fail("invalid value; expected string"),
            other => {
                let kind = other.go_type();
                self.fail(format!("wrong type for value; expected string; got {kind}"))
            }
        }
    }
}
