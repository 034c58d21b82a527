//! Go template execution. Models text/template/exec.go.

use std::fmt::Display;

use super::runtime::{Library, Named, Runtime};
use super::tree::{Arg, CommandNode, Node, Operand, Pipeline};
use super::{NIL, TemplateValue, format};
use orrery_api::{Value, quote};
use orrery_sim::budget::DEPTH_MAX;
use orrery_sim::{Printout, declined, wrap};

type Result<T> = std::result::Result<T, Printout>;

/// Control flow after a node.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Flow {
    Next,
    Break,
    Continue,
}

/// Executes the template `name`. Returns the output even if execution fails partway.
pub(super) fn run(
    (name, template): (&str, &Named),
    runtime: &mut Runtime,
    library: &mut dyn Library,
    dot: &TemplateValue,
) -> (String, Result<()>) {
    let location = (0, &"" as &dyn Display);
    let variables = vec![("$", dot.clone())];
    let mut run =
        ExecState { template, name, runtime, library, location, variables, out: String::new() };
    let result = run.walk(&template.nodes, dot);
    (run.out, result.map(drop))
}

pub(super) struct ExecState<'a> {
    template: &'a Named,
    name: &'a str,
    pub runtime: &'a mut Runtime,
    pub library: &'a mut dyn Library,
    /// The byte offset and node being evaluated, for error messages.
    pub location: (usize, &'a dyn Display),
    variables: Vec<(&'a str, TemplateValue)>,
    out: String,
}

impl<'a> ExecState<'a> {
    pub(super) fn fail<T>(&self, reason: impl Into<Printout>) -> Result<T> {
        let (at, context) = self.location;
        let before = &self.template.source[..at];
        let line = 1 + before.matches('\n').count();
        let byte = at - before.rfind('\n').map_or(0, |end| end + 1);
        let file = &self.template.file;
        let name = quote(self.name);
        Err(wrap!(
            reason,
            "template: {file}:{line}:{byte}: executing {name} at <{context}>: {reason}"
        ))
    }

    pub(super) fn spend_steps(&mut self, amount: usize) -> Result<()> {
        self.runtime.budget.step(amount as u64).or_else(|limit| self.fail(limit))
    }

    pub(super) fn allocate(&mut self, bytes: usize) -> Result<()> {
        self.runtime.budget.allocate(bytes).or_else(|limit| self.fail(limit))
    }

    fn write(&mut self, text: &str) -> Result<()> {
        self.allocate(text.len())?;
        self.out.push_str(text);
        Ok(())
    }

    /// Returns `value` with its maps and lists copied out of the runtime.
    pub(super) fn frozen(&mut self, value: &TemplateValue) -> Result<TemplateValue> {
        self.runtime.frozen(value).or_else(|limit| self.fail(limit))
    }

    fn enter(&mut self) -> Result<()> {
        let entered = self.runtime.budget.enter();
        entered.or_else(|_| self.fail(declined!("exceeded maximum template depth ({DEPTH_MAX})")))
    }

    fn walk(&mut self, nodes: &'a [Node], dot: &TemplateValue) -> Result<Flow> {
        self.enter()?;
        let flow = self.walk_nodes(nodes, dot)?;
        self.runtime.budget.leave();
        Ok(flow)
    }

    /// Each level of a recursion has this on the stack, so the nodes' work is in other functions.
    fn walk_nodes(&mut self, nodes: &'a [Node], dot: &TemplateValue) -> Result<Flow> {
        for node in nodes {
            self.spend_steps(1)?;
            let scope_start = self.variables.len();
            let flow = match node {
                Node::Text(text) => self.write(text).map(|()| Flow::Next),
                Node::Print(pipeline) => {
                    // The variables that it declares stay in scope.
                    self.print(pipeline, dot)?;
                    continue;
                }
                Node::If(condition, body, otherwise) => {
                    self.walk_if(condition, body, otherwise, dot)
                }
                Node::With(condition, body, otherwise) => {
                    self.walk_with(condition, body, otherwise, dot)
                }
                Node::Range(over, body, otherwise) => self.walk_range(over, body, otherwise, dot),
                Node::Template(call) => {
                    self.location = (call.at, call);
                    self.template(&call.name, call.dot.as_ref(), dot)?;
                    continue;
                }
                Node::Break => Ok(Flow::Break),
                Node::Continue => Ok(Flow::Continue),
            }?;
            self.variables.truncate(scope_start);
            if flow != Flow::Next {
                return Ok(flow);
            }
        }
        Ok(Flow::Next)
    }

    fn print(&mut self, pipeline: &'a Pipeline, dot: &TemplateValue) -> Result<()> {
        let value = self.eval_pipeline(pipeline, dot)?;
        if pipeline.variables.is_empty() { self.write_value(&value) } else { Ok(()) }
    }

    fn write_value(&mut self, value: &TemplateValue) -> Result<()> {
        let value = self.frozen(value)?;
        self.write(&format::printable(&value))
    }

    fn walk_if(
        &mut self,
        condition: &'a Pipeline,
        body: &'a [Node],
        otherwise: &'a [Node],
        dot: &TemplateValue,
    ) -> Result<Flow> {
        let value = self.eval_pipeline(condition, dot)?;
        let chosen = if self.runtime.is_true(&value) { body } else { otherwise };
        self.walk(chosen, dot)
    }

    fn walk_with(
        &mut self,
        condition: &'a Pipeline,
        body: &'a [Node],
        otherwise: &'a [Node],
        dot: &TemplateValue,
    ) -> Result<Flow> {
        let value = self.eval_pipeline(condition, dot)?;
        match self.runtime.is_true(&value) {
            true => self.walk(body, &value),
            false => self.walk(otherwise, dot),
        }
    }

    fn template(
        &mut self,
        name: &'a str,
        argument: Option<&'a Pipeline>,
        dot: &TemplateValue,
    ) -> Result<()> {
        let Some(template) = self.runtime.template(name) else {
            return self.fail(format!("template {} not defined", quote(name)));
        };
        let dot = argument
            .map_or(Ok(TemplateValue::Missing), |argument| self.eval_pipeline(argument, dot))?;
        // The depth is checked here too, so that the error names this invocation.
        self.enter()?;
        self.runtime.budget.leave();
        let (out, result) = run((name, &template), self.runtime, self.library, &dot);
        self.out.push_str(&out);
        result
    }

    fn walk_range(
        &mut self,
        over: &'a Pipeline,
        body: &'a [Node],
        otherwise: &'a [Node],
        dot: &TemplateValue,
    ) -> Result<Flow> {
        let found = match self.eval_pipeline(over, dot)? {
            TemplateValue::Object(_, value) => TemplateValue::Data(value),
            found => found,
        };
        let has_key_variable = over.variables.len() > 1;
        let counts =
            |length: i64| (0..length).map(|at| (TemplateValue::Int(at), TemplateValue::Int(at)));
        let mut items: Box<dyn Iterator<Item = (TemplateValue, TemplateValue)>> = match &found {
            TemplateValue::Missing => Box::new(std::iter::empty()),
            TemplateValue::List(_) | TemplateValue::Dict(_) => {
                let members = self.runtime.members(&found);
                self.spend_steps(members.len())?;
                Box::new(members.into_iter())
            }
            TemplateValue::Data(Value::List(items)) => {
                let items = items.iter().map(|item| TemplateValue::Data(item.clone()));
                Box::new(counts(i64::MAX).map(|(at, _)| at).zip(items))
            }
            TemplateValue::Data(Value::Map(fields)) => {
                Box::new(fields.iter().map(|(key, value)| {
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
        pipeline: &'a Pipeline,
        dot: &TemplateValue,
    ) -> Result<TemplateValue> {
        self.location = (pipeline.at, pipeline);
        let mut last = None;
        for command in &pipeline.commands {
            last = Some(match self.eval_command(command, dot, last)? {
                TemplateValue::Data(Value::Null) => TemplateValue::Missing,
                found => found,
            });
        }
        let value = last.unwrap_or(TemplateValue::Missing);
        for name in &pipeline.variables {
            match pipeline.is_assign {
                true => self.assign(name, value.clone())?,
                false => self.variables.push((name, value.clone())),
            }
        }
        Ok(value)
    }

    fn eval_command(
        &mut self,
        command: &'a CommandNode,
        dot: &TemplateValue,
        piped: Option<TemplateValue>,
    ) -> Result<TemplateValue> {
        let Some((first, rest)) = command.args.split_first() else {
            return Ok(TemplateValue::Missing);
        };
        self.location = (first.at, first);
        let has_arguments = !rest.is_empty() || piped.is_some();
        let call_site = (command.at, command as &dyn Display);
        let path = match &first.operand {
            Operand::Function(name) => {
                return self.eval_call((name, None), rest, piped, dot, call_site);
            }
            Operand::Nil => return self.fail("nil is not a command"),
            Operand::Fields(path) | Operand::Variable(_, path) | Operand::Chain(_, path) => path,
            _ => &Vec::new(),
        };
        match path.last() {
            None if has_arguments => {
                self.fail(format!("can't give argument to non-function {first}"))
            }
            Some(last) if has_arguments => match self.eval_operand(first, dot, 1)? {
                receiver @ TemplateValue::Object(..) => {
                    let method = self.method(&receiver, last)?;
                    self.eval_call((&method, Some(receiver)), rest, piped, dot, call_site)
                }
                TemplateValue::Data(Value::Null) => self.fail(nil_pointer(last)),
                _ => self.fail(format!("{last} is not a method but has arguments")),
            },
            _ => self.eval_operand(first, dot, 0),
        }
    }

    /// Evaluates an operand, without the last `skipped` fields of its chain.
    pub(super) fn eval_operand(
        &mut self,
        arg: &'a Arg,
        dot: &TemplateValue,
        skipped: usize,
    ) -> Result<TemplateValue> {
        self.location = (arg.at, arg);
        self.spend_steps(1)?;
        let (receiver, path) = match &arg.operand {
            Operand::Dot => return Ok(dot.clone()),
            Operand::Nil => return Ok(TemplateValue::Missing),
            Operand::Function(name) => {
                return self.eval_call((name, None), &[], None, dot, (arg.at, arg));
            }
            Operand::Literal(Value::Int(number), _) => return Ok(TemplateValue::Int(*number)),
            Operand::Literal(value, _) => return Ok(TemplateValue::Data(value.clone())),
            Operand::Parenthesized(pipeline) => {
                self.enter()?;
                let value = self.eval_pipeline(pipeline, dot)?;
                self.runtime.budget.leave();
                return Ok(value);
            }
            Operand::Fields(path) => (dot.clone(), path),
            Operand::Variable(name, path) => {
                match self.variables.iter().rev().find(|(declared, _)| declared == name) {
                    Some((_, value)) => (value.clone(), path),
                    None => return self.fail(format!("undefined variable: {name}")),
                }
            }
            Operand::Chain(inner, path) => (self.eval_operand(inner, dot, 0)?, path),
        };
        let is_from_pipeline = matches!(arg.operand, Operand::Chain(..));
        self.eval_field_chain(receiver, &path[..path.len() - skipped], is_from_pipeline)
    }

    /// Returns the name that the library gives to a method of `receiver`.
    fn method(&self, receiver: &TemplateValue, name: &str) -> Result<String> {
        let kind = receiver.go_type();
        let method = format!("{kind}.{name}");
        match self.runtime.function(&method) {
            Some(_) => Ok(method),
            None => self.fail(format!("can't evaluate field {name} in type {kind}")),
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
            let is_strict = self.runtime.is_strict;
            found = match found {
                TemplateValue::Missing if is_strict => {
                    return self.fail(format!("nil data; no entry for key {}", quote(name)));
                }
                TemplateValue::Missing => TemplateValue::Missing,
                TemplateValue::Data(Value::Map(fields)) => match fields.get(name) {
                    Some(value) => TemplateValue::Data(value.clone()),
                    None if is_strict => {
                        return self.fail(format!("map has no entry for key {}", quote(name)));
                    }
                    None => TemplateValue::Missing,
                },
                TemplateValue::Dict(_)
                    if matches!(name.as_str(), "AsMap" | "YAML")
                        && self.runtime.values.contains(&found) =>
                {
                    let method = format!("Values.{name}");
                    let at = self.location;
                    self.eval_call((&method, Some(found)), &[], None, &NIL, at)?
                }
                TemplateValue::Dict(_) => self.runtime.get_or_zero(&found, name),
                TemplateValue::Object(..) => {
                    let method = self.method(&found, name)?;
                    let at = self.location;
                    self.eval_call((&method, Some(found)), &[], None, &NIL, at)?
                }
                TemplateValue::Data(Value::Null) => return self.fail(nil_pointer(name)),
                other => {
                    let kind =
                        if is_from_pipeline && at == 0 { other.go_type() } else { "interface {}" };
                    return self.fail(format!("can't evaluate field {name} in type {kind}"));
                }
            };
        }
        Ok(found)
    }
}

fn nil_pointer(field: &str) -> String {
    format!("nil pointer evaluating interface {{}}.{field}")
}
