//! Go template execution. Models text/template/exec.go.

use std::fmt::Display;

use super::tree::{Arg, Command, Node, Operand, Pipeline};
use super::{GoTemplate, format, functions};
use crate::printers::printed_size;
use orrery_api::{Value, quote};
use orrery_sim::budget::{Budget, DEPTH_MAX};

/// A runtime value, with the type distinctions Go makes.
#[derive(Clone, PartialEq, Debug)]
pub enum TemplateValue {
    /// No value, as for a missing key.
    Missing,
    /// An `int` produced by the template itself; integers from the object are `int64`.
    Int(i64),
    /// A value from the object, or any other computed value.
    Data(Value),
}

impl TemplateValue {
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
    fn cost(&self) -> usize {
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
    let root = TemplateValue::Data(value.clone());
    let mut run = ExecState {
        template,
        name: "output",
        location: (0, &""),
        variables: vec![("$", root.clone())],
        depth: 0,
        budget: Budget::default(),
        out: String::new(),
    };
    let result = run.walk(&template.nodes, &root);
    (run.out, result.map(drop))
}

struct ExecState<'a> {
    template: &'a GoTemplate,
    /// The name of the template being executed: the root or a defined one.
    name: &'a str,
    /// The byte offset and node being evaluated, for error messages.
    location: (usize, &'a dyn Display),
    variables: Vec<(&'a str, TemplateValue)>,
    depth: usize,
    budget: Budget,
    out: String,
}

impl<'a> ExecState<'a> {
    fn fail<T>(&self, reason: impl Display) -> Result<T> {
        let (at, context) = self.location;
        let before = &self.template.source[..at];
        let line = 1 + before.matches('\n').count();
        let byte = at - before.rfind('\n').map_or(0, |end| end + 1);
        let name = quote(self.name);
        Err(format!("template: output:{line}:{byte}: executing {name} at <{context}>: {reason}"))
    }

    fn spend_steps(&mut self, amount: usize) -> Result<()> {
        self.budget.step(amount as u64).or_else(|limit| self.fail(limit))
    }

    fn allocate(&mut self, bytes: usize) -> Result<()> {
        self.budget.allocate(bytes).or_else(|limit| self.fail(limit))
    }

    fn write(&mut self, text: &str) -> Result<()> {
        self.allocate(text.len())?;
        self.out.push_str(text);
        Ok(())
    }

    fn walk(&mut self, walk: &'a [Node], dot: &TemplateValue) -> Result<Flow> {
        if self.depth == DEPTH_MAX {
            return self.fail(format!("exceeded maximum template depth ({DEPTH_MAX})"));
        }
        self.depth += 1;
        let flow = self.walk_nodes(walk, dot)?;
        self.depth -= 1;
        Ok(flow)
    }

    fn walk_nodes(&mut self, walk: &'a [Node], dot: &TemplateValue) -> Result<Flow> {
        for node in walk {
            self.spend_steps(1)?;
            let scope_start = self.variables.len();
            let flow = match node {
                Node::Text(text) => {
                    self.write(text)?;
                    continue;
                }
                Node::Print(eval_pipeline) => {
                    let value = self.eval_pipeline(eval_pipeline, dot)?;
                    if eval_pipeline.variables.is_empty() {
                        self.write(&format::printable(&value))?;
                    }
                    continue;
                }
                Node::If(condition, body, otherwise) => {
                    let chosen = self.eval_pipeline(condition, dot)?.is_true();
                    self.walk(if chosen { body } else { otherwise }, dot)?
                }
                Node::With(condition, body, otherwise) => {
                    let value = self.eval_pipeline(condition, dot)?;
                    match value.is_true() {
                        true => self.walk(body, &value)?,
                        false => self.walk(otherwise, dot)?,
                    }
                }
                Node::Range(over, body, otherwise) => {
                    self.walk_range(over, body, otherwise, dot)?
                }
                Node::Template(eval_call) => {
                    self.location = (eval_call.at, eval_call);
                    self.template(&eval_call.name, eval_call.dot.as_ref(), dot)?;
                    continue;
                }
                Node::Break => Flow::Break,
                Node::Continue => Flow::Continue,
            };
            self.variables.truncate(scope_start);
            if flow != Flow::Next {
                return Ok(flow);
            }
        }
        Ok(Flow::Next)
    }

    fn template(
        &mut self,
        name: &'a str,
        argument: Option<&'a Pipeline>,
        dot: &TemplateValue,
    ) -> Result<()> {
        let Some(walk) = self.template.defined.get(name) else {
            return self.fail(format!("template {} not defined", quote(name)));
        };
        let dot = argument
            .map_or(Ok(TemplateValue::Missing), |argument| self.eval_pipeline(argument, dot))?;
        let variables = std::mem::replace(&mut self.variables, vec![("$", dot.clone())]);
        let outer = std::mem::replace(&mut self.name, name);
        self.walk(walk, &dot)?;
        (self.variables, self.name) = (variables, outer);
        Ok(())
    }

    fn walk_range(
        &mut self,
        over: &'a Pipeline,
        body: &'a [Node],
        otherwise: &'a [Node],
        dot: &TemplateValue,
    ) -> Result<Flow> {
        let found = self.eval_pipeline(over, dot)?;
        let has_key_variable = over.variables.len() > 1;
        let counts =
            |length: i64| (0..length).map(|at| (TemplateValue::Int(at), TemplateValue::Int(at)));
        let mut items: Box<dyn Iterator<Item = (TemplateValue, TemplateValue)>> = match &found {
            TemplateValue::Missing => Box::new(std::iter::empty()),
            TemplateValue::Data(Value::List(items)) => {
                let items = items.iter().map(|item| TemplateValue::Data(item.clone()));
                Box::new(counts(i64::MAX).map(|(at, _)| at).zip(items))
            }
            TemplateValue::Data(Value::Map(eval_field_chain)) => {
                Box::new(eval_field_chain.iter().map(|(key, value)| {
                    (TemplateValue::Data(key.clone().into()), TemplateValue::Data(value.clone()))
                }))
            }
            TemplateValue::Int(number) | TemplateValue::Data(Value::Int(number))
                if !has_key_variable =>
            {
                Box::new(counts(*number))
            }
            other => {
                let text = format::printable(other);
                return self.fail(match other {
                    TemplateValue::Int(_) | TemplateValue::Data(Value::Int(_)) => {
                        format!("can't use {text} to iterate over more than one variable")
                    }
                    _ => format!("range can't iterate over {text}"),
                });
            }
        };
        let mut next = items.next();
        if next.is_none() {
            return self.walk(otherwise, dot);
        }
        let scope_start = self.variables.len();
        while let Some((key, item)) = next {
            self.spend_steps(1)?;
            let values =
                if has_key_variable { vec![key, item.clone()] } else { vec![item.clone()] };
            for (name, value) in over.variables.iter().zip(values) {
                self.assign(name, value)?;
            }
            let flow = self.walk(body, &item)?;
            self.variables.truncate(scope_start);
            if flow == Flow::Break {
                break;
            }
            next = items.next();
        }
        Ok(Flow::Next)
    }

    /// Assigns to the innermost variable with this name.
    fn assign(&mut self, name: &str, value: TemplateValue) -> Result<()> {
        match self.variables.iter_mut().rev().find(|(declared, _)| *declared == name) {
            Some(variable) => variable.1 = value,
            None => return self.fail(format!("undefined variable: {name}")),
        }
        Ok(())
    }

    fn eval_pipeline(
        &mut self,
        eval_pipeline: &'a Pipeline,
        dot: &TemplateValue,
    ) -> Result<TemplateValue> {
        self.location = (eval_pipeline.at, eval_pipeline);
        let mut last = None;
        for eval_command in &eval_pipeline.commands {
            last = Some(match self.eval_command(eval_command, dot, last)? {
                TemplateValue::Data(Value::Null) => TemplateValue::Missing,
                found => found,
            });
        }
        let value = last.unwrap_or(TemplateValue::Missing);
        for name in &eval_pipeline.variables {
            match eval_pipeline.is_assign {
                true => self.assign(name, value.clone())?,
                false => self.variables.push((name, value.clone())),
            }
        }
        Ok(value)
    }

    fn eval_command(
        &mut self,
        eval_command: &'a Command,
        dot: &TemplateValue,
        piped: Option<TemplateValue>,
    ) -> Result<TemplateValue> {
        let Some((first, rest)) = eval_command.args.split_first() else {
            return Ok(TemplateValue::Missing);
        };
        self.location = (first.at, first);
        let has_arguments = !rest.is_empty() || piped.is_some();
        let path = match &first.operand {
            Operand::Function(name) => {
                return self.eval_call(name, rest, piped, dot, (eval_command.at, eval_command));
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
            _ => self.eval_arg(first, dot),
        }
    }

    fn eval_arg(&mut self, arg: &'a Arg, dot: &TemplateValue) -> Result<TemplateValue> {
        self.location = (arg.at, arg);
        self.spend_steps(1)?;
        match &arg.operand {
            Operand::Dot => Ok(dot.clone()),
            Operand::Nil => Ok(TemplateValue::Missing),
            Operand::Fields(path) => self.eval_field_chain(dot.clone(), path, false),
            Operand::Variable(name, path) => {
                let found = self.variables.iter().rev().find(|(declared, _)| declared == name);
                let Some((_, value)) = found else {
                    return self.fail(format!("undefined variable: {name}"));
                };
                self.eval_field_chain(value.clone(), path, false)
            }
            Operand::Function(name) => self.eval_call(name, &[], None, dot, (arg.at, arg)),
            Operand::Literal(Value::Int(number), _) => Ok(TemplateValue::Int(*number)),
            Operand::Literal(value, _) => Ok(TemplateValue::Data(value.clone())),
            Operand::Parenthesized(eval_pipeline) => self.eval_pipeline(eval_pipeline, dot),
            Operand::Chain(inner, path) => {
                let value = self.eval_arg(inner, dot)?;
                self.eval_field_chain(value, path, true)
            }
        }
    }

    /// Evaluates a field chain. Errors name the receiver's concrete type only if a pipeline
    /// produced it, as in Go.
    fn eval_field_chain(
        &mut self,
        value: TemplateValue,
        path: &[String],
        is_from_pipeline: bool,
    ) -> Result<TemplateValue> {
        let mut found = value;
        for (at, name) in path.iter().enumerate() {
            let is_strict = self.template.is_strict;
            found = match found {
                TemplateValue::Missing if is_strict => {
                    return self.fail(format!("nil data; no entry for key {}", quote(name)));
                }
                TemplateValue::Missing => TemplateValue::Missing,
                TemplateValue::Data(Value::Map(eval_field_chain)) => {
                    match eval_field_chain.get(name) {
                        Some(value) => TemplateValue::Data(value.clone()),
                        None if is_strict => {
                            return self.fail(format!("map has no entry for key {}", quote(name)));
                        }
                        None => TemplateValue::Missing,
                    }
                }
                TemplateValue::Data(Value::Null) => {
                    return self.fail(format!("nil pointer evaluating interface {{}}.{name}"));
                }
                other => {
                    let kind =
                        if is_from_pipeline && at == 0 { other.go_type() } else { "interface {}" };
                    return self.fail(format!("can't evaluate field {name} in type {kind}"));
                }
            };
        }
        Ok(found)
    }

    /// Calls a function. Models evalCall.
    fn eval_call(
        &mut self,
        name: &'a str,
        arg_nodes: &'a [Arg],
        piped: Option<TemplateValue>,
        dot: &TemplateValue,
        call_site: (usize, &'a dyn Display),
    ) -> Result<TemplateValue> {
        let (min_args, is_variadic) = functions::arity(name);
        let count = arg_nodes.len() + usize::from(piped.is_some());
        if is_variadic && count < min_args {
            let got = arg_nodes.len();
            let text =
                format!("wrong number of args for {name}: want at least {min_args} got {got}");
            return self.fail(text);
        }
        if !is_variadic && count != min_args {
            let text = format!("wrong number of args for {name}: want {min_args} got {count}");
            return self.fail(text);
        }
        let mut args = Vec::with_capacity(count);
        for arg in arg_nodes {
            let value = self.eval_arg(arg, dot)?;
            if matches!(name, "and" | "or") && value.is_true() == (name == "or") {
                return Ok(value);
            }
            if args.is_empty() && functions::takes_string(name) {
                match &arg.operand {
                    Operand::Literal(Value::Str(_), _) => {}
                    Operand::Literal(..) => {
                        return self.fail(format!("expected string; found {arg}"));
                    }
                    _ => self.check_string(&value)?,
                }
            }
            args.push(value);
        }
        if let Some(value) = piped {
            if args.is_empty() && functions::takes_string(name) {
                self.check_string(&value)?;
            }
            args.push(value);
        }
        self.spend_steps(1)?;
        let mut charged = 0;
        for arg in &args {
            self.spend_steps(arg.cost())?;
            if functions::builds_string(name) {
                let bytes = printed_size(&arg.value());
                self.allocate(bytes)?;
                charged += bytes;
            }
        }
        match functions::call(name, &args) {
            Ok(value) => {
                self.spend_steps(value.cost())?;
                if charged > 0 || name == "slice" {
                    self.allocate(value.value().text().len().saturating_sub(charged))?;
                }
                Ok(value)
            }
            Err(reason) => {
                self.location = call_site;
                self.fail(format!("error calling {name}: {reason}"))
            }
        }
    }

    fn check_string(&self, value: &TemplateValue) -> Result<()> {
        match value {
            TemplateValue::Data(Value::Str(_)) => Ok(()),
            TemplateValue::Missing | TemplateValue::Data(Value::Null) => {
                self.fail("invalid value; expected string")
            }
            other => {
                let kind = other.go_type();
                self.fail(format!("wrong type for value; expected string; got {kind}"))
            }
        }
    }
}
