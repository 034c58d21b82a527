//! Function and method calls in Go templates. Models evalCall and validateType in
//! text/template/exec.go.

use std::fmt::Display;

use super::eval::ExecState;
use super::tree::{Arg, Operand};
use super::{NIL, TemplateValue, functions};
use crate::printers::printed_size;
use orrery_api::Value;
use orrery_sim::{Printout, wrap};

type Result<T> = std::result::Result<T, Printout>;

impl<'a> ExecState<'a> {
    /// Calls the function `name`. A method's receiver is passed as its first argument.
    pub(super) fn eval_call(
        &mut self,
        (name, receiver): (&str, Option<TemplateValue>),
        arg_nodes: &'a [Arg],
        piped: Option<TemplateValue>,
        dot: &TemplateValue,
        call_site: (usize, &'a dyn Display),
    ) -> Result<TemplateValue> {
        let (signature, is_builtin) = self.runtime.function(name).unwrap_or(("a*", true));
        self.check_count(name, signature, arg_nodes.len(), piped.is_some())?;
        let types = signature.trim_end_matches('*').as_bytes();
        let type_at = |at: usize| types.get(at).or(types.last()).copied().unwrap_or(b'a');
        let mut args = Vec::from_iter(receiver);
        for (at, arg) in arg_nodes.iter().enumerate() {
            let value = match &arg.operand {
                // A constant has the type that is needed.
                Operand::Literal(Value::Float(it), _)
                    if type_at(at) == b'i' && it.fract() == 0.0 =>
                {
                    TemplateValue::Int(*it as i64)
                }
                _ => self.eval_operand(arg, dot, 0)?,
            };
            if matches!(name, "and" | "or") && self.runtime.is_true(&value) == (name == "or") {
                return Ok(value);
            }
            self.check_type(type_at(at), &value, Some(arg))?;
            args.push(value);
        }
        if let Some(value) = piped {
            self.check_type(type_at(arg_nodes.len()), &value, None)?;
            args.push(value);
        }
        self.spend_steps(1 + args.iter().map(TemplateValue::cost).sum::<usize>())?;
        let result = match is_builtin {
            true => self.call_builtin(name, args)?,
            false => self.library.call(self.runtime, name, &args),
        };
        self.finish_call(name, is_builtin, result, call_site)
    }

    /// Charges for a call's result, or names the call in its error. It is a function of its own so
    /// that its locals are not on the stack while `include` or `tpl` recurses.
    fn finish_call(
        &mut self,
        name: &str,
        is_builtin: bool,
        result: Result<TemplateValue>,
        call_site: (usize, &'a dyn Display),
    ) -> Result<TemplateValue> {
        let value = result.or_else(|reason| {
            self.location = call_site;
            self.fail(wrap!(reason, "error calling {name}: {reason}"))
        })?;
        self.spend_steps(value.cost())?;
        if !is_builtin || name == "slice" || functions::builds_string(name) {
            self.allocate(value.text().len())?;
        }
        Ok(value)
    }

    /// Calls a function of text/template. The outer error is an exceeded limit.
    fn call_builtin(
        &mut self,
        name: &str,
        mut args: Vec<TemplateValue>,
    ) -> Result<Result<TemplateValue>> {
        let is_shared = |it: &_| matches!(it, TemplateValue::Dict(_) | TemplateValue::List(_));
        match name {
            // The earlier arguments did not decide, so the last one is the result.
            "and" | "or" => return Ok(Ok(args.pop().unwrap_or(NIL))),
            "not" => return Ok(Ok(TemplateValue::Data((!self.runtime.is_true(&args[0])).into()))),
            "len" if is_shared(&args[0]) => {
                return Ok(Ok(TemplateValue::Int(self.runtime.length(&args[0]) as i64)));
            }
            "index" if is_shared(&args[0]) => return Ok(self.index(&args)),
            _ => {}
        }
        let mut bytes = 0;
        for arg in &mut args {
            *arg = self.frozen(arg)?;
            if functions::builds_string(name) {
                bytes += printed_size(&arg.value());
                orrery_sim::budget::check_size(bytes).or_else(|limit| self.fail(limit))?;
            }
        }
        Ok(functions::call(name, &args))
    }

    /// Implements `index` so that the result is the map or list itself, and no copy.
    fn index(&self, args: &[TemplateValue]) -> Result<TemplateValue> {
        args[1..].iter().try_fold(args[0].clone(), |found, key| match (&found, key.go_type()) {
            (TemplateValue::Dict(_), "string") => Ok(self.runtime.get_or_zero(&found, key.text())),
            (TemplateValue::Dict(_), _) => {
                let empty = TemplateValue::Data(Value::map::<&str, 0>([]));
                functions::call("index", &[empty, key.clone()])
            }
            (TemplateValue::List(_), _) => {
                let items = self.runtime.items(&found);
                let item = items.get(functions::index_arg(key, items.len())?);
                item.cloned().ok_or_else(|| "reflect: slice index out of range".into())
            }
            _ if found.is_nil() => Err("index of nil pointer".into()),
            _ => functions::call("index", &[found.clone(), key.clone()]),
        })
    }

    fn check_count(&self, name: &str, signature: &str, got: usize, is_piped: bool) -> Result<()> {
        let count = got + usize::from(is_piped);
        let wanted = match signature.strip_suffix('*').map(|types| types.len() - 1) {
            Some(least) if count < least => format!("at least {least} got {got}"),
            None if count != signature.len() => format!("{} got {count}", signature.len()),
            _ => return Ok(()),
        };
        self.fail(format!("wrong number of args for {name}: want {wanted}"))
    }

    /// Checks an argument against the letter of its type in a signature.
    fn check_type(&self, letter: u8, value: &TemplateValue, node: Option<&Arg>) -> Result<()> {
        let wanted = match letter {
            b's' => "string",
            b'i' => "int",
            b'b' => "bool",
            b'm' => "map[string]interface {}",
            _ => return Ok(()),
        };
        let literal = node.filter(|node| matches!(node.operand, Operand::Literal(..)));
        let got = match (value, literal) {
            _ if value.go_type() == wanted => return Ok(()),
            (TemplateValue::Missing, _) if letter == b'm' => return Ok(()),
            (_, Some(node)) => {
                let wanted = if letter == b'i' { "integer" } else { wanted };
                return self.fail(format!("expected {wanted}; found {node}"));
            }
            (TemplateValue::Missing, _) => {
                return self.fail(format!("invalid value; expected {wanted}"));
            }
            (TemplateValue::Data(Value::Null), _) => "interface {}",
            (other, _) => other.go_type(),
        };
        self.fail(format!("wrong type for value; expected {wanted}; got {got}"))
    }
}
