//! The CEL interpreter: evaluates a syntax tree to a value.
//!
//! Models cel-go's interpreter: `&&` and `||` ignore an error in one operand if the other
//! determines the result, and macros iterate item by item.

use std::cmp::Ordering;
use std::sync::Arc;

use super::parse::{Expr, Node};
use super::token::Kind;
use super::value::Val;
use super::{Scope, functions};
use orrery_api::{Str, Value};
use orrery_sim::budget::check_depth;

/// The state of one evaluation.
pub(crate) struct Evaluator<'m, 'a> {
    pub scope: &'m mut Scope<'a>,
    /// The variables bound by macros, innermost last.
    pub locals: Vec<(Str, Val)>,
}

type EvalResult = Result<Val, String>;

const COST_LIMIT_EXCEEDED: &str = "operation cancelled: actual cost limit exceeded";

/// Returns the error for an operation on unsupported operand types.
pub(crate) fn no_overload() -> String {
    "no such overload".into()
}

/// Returns the variables that a macro's leading arguments bind; empty if `name` is not such a
/// macro.
pub(crate) fn bound_variables<'e>(name: &str, arguments: &'e [Expr]) -> Vec<&'e Str> {
    let count = match (name, arguments.len()) {
        ("all" | "exists" | "exists_one" | "existsOne" | "filter" | "map", 2) | ("map", 3) => 1,
        ("bind", 3) => 1,
        ("all" | "exists" | "existsOne" | "transformList" | "transformMap", 3) => 2,
        _ => 0,
    };
    let name = |expr: &'e Expr| match &expr.node {
        Node::Name(name) => Some(name),
        _ => None,
    };
    arguments.iter().take(count).filter_map(name).collect()
}

impl Evaluator<'_, '_> {
    /// Evaluates an expression.
    pub(crate) fn eval(&mut self, expr: &Expr) -> EvalResult {
        self.charge(1)?;
        match &expr.node {
            Node::Literal(kind) => Ok(literal(kind)),
            Node::Name(name) => self.name(name),
            Node::Field(inner, name, is_optional) => {
                let inner = self.eval(inner)?;
                field(&inner, name, *is_optional)
            }
            Node::Index(inner, index, is_optional) => {
                let inner = self.eval(inner)?;
                let index = self.eval(index)?;
                select_index(&inner, &index, *is_optional)
            }
            Node::Unary(operator, inner) => match (*operator, self.eval(inner)?) {
                ("!", Val::Bool(boolean)) => Ok(Val::Bool(!boolean)),
                ("-", Val::Int(number)) => {
                    // The lexer reads the literal 9223372036854775808 as `i64::MIN`, already
                    // negated.
                    let is_min_literal =
                        number == i64::MIN && matches!(inner.node, Node::Literal(_));
                    let negative = if is_min_literal { Some(number) } else { number.checked_neg() };
                    negative.map(Val::Int).ok_or_else(overflow)
                }
                ("-", Val::Double(number)) => Ok(Val::Double(-number)),
                _ => Err(no_overload()),
            },
            Node::Binary("&&", a, b) => self.eval_logical(false, a, b),
            Node::Binary("||", a, b) => self.eval_logical(true, a, b),
            Node::Binary(operator, a, b) => {
                let a = self.eval(a)?;
                let b = self.eval(b)?;
                self.charge_for_size(&a, 0)?;
                self.charge_for_size(&b, 0)?;
                binary(operator, &a, &b)
            }
            Node::Conditional(parts) => match self.eval(&parts[0])? {
                Val::Bool(true) => self.eval(&parts[1]),
                Val::Bool(false) => self.eval(&parts[2]),
                _ => Err(no_overload()),
            },
            Node::List(items) => {
                let items: Result<Vec<_>, _> = items.iter().map(|item| self.eval(item)).collect();
                self.list(items?)
            }
            Node::Map(entries) => {
                let mut pairs = Vec::with_capacity(entries.len());
                for (key, value) in entries {
                    pairs.push((self.eval(key)?, self.eval(value)?));
                }
                self.entries(pairs)
            }
            Node::Struct(_, fields) => {
                let mut pairs = Vec::with_capacity(fields.len());
                for (name, value) in fields {
                    pairs.push((Val::Text(name.clone()), self.eval(value)?));
                }
                self.entries(pairs)
            }
            Node::Call(target, name, arguments) => self.call(target.as_deref(), name, arguments),
        }
    }

    fn charge(&mut self, count: u64) -> Result<(), String> {
        match self.scope.steps_left.checked_sub(count) {
            Some(left) => {
                self.scope.steps_left = left;
                Ok(())
            }
            None => Err(COST_LIMIT_EXCEEDED.into()),
        }
    }

    fn list(&mut self, items: Vec<Val>) -> EvalResult {
        items.iter().try_for_each(|item| self.check_nesting(item))?;
        Ok(Val::List(Arc::new(items)))
    }

    fn entries(&mut self, pairs: Vec<(Val, Val)>) -> EvalResult {
        for (key, value) in &pairs {
            self.check_nesting(key)?;
            self.check_nesting(value)?;
        }
        Ok(Val::Entries(Arc::new(pairs)))
    }

    /// Checks the depth of a member of a new collection, because dropping a value recurses.
    fn check_nesting(&mut self, member: &Val) -> Result<(), String> {
        if matches!(member, Val::List(_) | Val::Entries(_) | Val::Optional(_)) {
            self.charge_for_size(member, 1)?;
        }
        Ok(())
    }

    /// Charges steps in proportion to the deep size of a value and returns their number. Shared
    /// parts count once per occurrence, because an operation visits each occurrence.
    fn charge_for_size(&mut self, value: &Val, depth: usize) -> Result<u64, String> {
        check_depth(depth).map_err(|limit| limit.to_string())?;
        let before = self.scope.steps_left;
        match value {
            Val::Text(text) => self.charge(text.len() as u64 / 10)?,
            Val::List(items) => {
                self.charge(1 + items.len() as u64 / 4)?;
                for item in items.iter() {
                    self.charge_for_size(item, depth + 1)?;
                }
            }
            Val::Entries(entries) => {
                self.charge(1 + entries.len() as u64 / 4)?;
                for (key, value) in entries.iter() {
                    self.charge_for_size(key, depth + 1)?;
                    self.charge_for_size(value, depth + 1)?;
                }
            }
            Val::Map(value) => self.charge(traversal_steps(value))?,
            Val::Optional(Some(inner)) => _ = self.charge_for_size(inner, depth + 1)?,
            _ => {}
        }
        Ok(before - self.scope.steps_left)
    }

    fn name(&self, name: &str) -> EvalResult {
        if let Some((_, value)) = self.locals.iter().rev().find(|(key, _)| key == name) {
            return Ok(value.clone());
        }
        if let Some(value) = self.scope.get(name) {
            return Ok(value.clone());
        }
        Ok(match name {
            "true" => Val::Bool(true),
            "false" => Val::Bool(false),
            "null" => Val::Null,
            "int" => Val::Type("int"),
            "uint" => Val::Type("uint"),
            "double" => Val::Type("double"),
            "bool" => Val::Type("bool"),
            "string" => Val::Type("string"),
            "bytes" => Val::Type("bytes"),
            "list" => Val::Type("list"),
            "map" => Val::Type("map"),
            "null_type" => Val::Type("null_type"),
            "type" => Val::Type("type"),
            _ => return Err(format!("no such attribute(s): {name}")),
        })
    }

    /// Evaluates `&&` or `||`. If either operand equals `decisive`, that is the result, even if the
    /// other is an error.
    fn eval_logical(&mut self, decisive: bool, a: &Expr, b: &Expr) -> EvalResult {
        let first = self.eval(a);
        if first == Ok(Val::Bool(decisive)) {
            return first;
        }
        let second = self.eval(b);
        if second == Ok(Val::Bool(decisive)) {
            return second;
        }
        match (first?, second?) {
            (Val::Bool(_), Val::Bool(_)) => Ok(Val::Bool(!decisive)),
            _ => Err(no_overload()),
        }
    }

    fn call(&mut self, target: Option<&Expr>, name: &str, arguments: &[Expr]) -> EvalResult {
        if let (None, "has", [Expr { node: Node::Field(inner, field, _), .. }]) =
            (target, name, arguments)
        {
            let inner = self.eval(inner)?;
            return has(&inner, field);
        }
        let library = match target.map(|target| &target.node) {
            Some(Node::Name(name))
                if functions::is_namespace(name) && self.scope.get(name).is_none() =>
            {
                Some(name.clone())
            }
            _ => None,
        };
        if library.as_deref() == Some("cel") && name == "bind" && arguments.len() == 3 {
            let value = self.eval(&arguments[1])?;
            return match bound_variables(name, arguments).first() {
                Some(variable) => self.eval_with_local(variable, value, &arguments[2]),
                None => Err(no_overload()),
            };
        }
        let is_macro =
            target.is_some() && library.is_none() && !bound_variables(name, arguments).is_empty();
        if let (true, Some(target)) = (is_macro, target) {
            let target = self.eval(target)?;
            return self.eval_comprehension(&target, name, arguments);
        }
        let mut values = Vec::with_capacity(arguments.len() + 1);
        if let (Some(target), None) = (target, &library) {
            values.push(self.eval(target)?);
        }
        for argument in arguments {
            values.push(self.eval(argument)?);
        }
        let mut sizes = Vec::with_capacity(values.len());
        for value in &values {
            sizes.push(self.charge_for_size(value, 0)?);
        }
        // These functions compare every pair of items.
        if library.as_deref() == Some("sets") || name == "distinct" {
            let a = sizes.first().copied().unwrap_or(0);
            let b = sizes.last().copied().unwrap_or(0);
            self.charge(a.saturating_mul(b))?;
        }
        let is_method = target.is_some() && library.is_none();
        let result = match (&library, name, &values[..]) {
            (None, "findAll", [Val::Text(text), Val::Text(pattern)]) if is_method => {
                super::strings::find_all(pattern, text, |steps| self.charge(steps))?
            }
            _ => functions::call(library.as_deref(), is_method, name, &values)?,
        };
        // The results of these functions can be much larger than their arguments.
        if matches!(name, "replace" | "join" | "format" | "split" | "findAll") {
            self.charge_for_size(&result, 0)?;
        }
        Ok(result)
    }

    fn eval_with_local(&mut self, name: &Str, value: Val, expr: &Expr) -> EvalResult {
        self.locals.push((name.clone(), value));
        let result = self.eval(expr);
        self.locals.pop();
        result
    }

    /// Evaluates a macro that iterates over the items of a list or the keys of a map.
    fn eval_comprehension(&mut self, target: &Val, name: &str, arguments: &[Expr]) -> EvalResult {
        let variables: Vec<Str> = bound_variables(name, arguments).into_iter().cloned().collect();
        let members = target.members().ok_or_else(no_overload)?;
        let rest = &arguments[variables.len()..];
        let mut results = Vec::new();
        let mut failure = None;
        let mut count = 0;
        for (at, member) in members.into_iter().enumerate() {
            let depth = self.locals.len();
            if let [_, value] = &variables[..] {
                let (first, second) = match target.at(&member) {
                    Some(inner) => (member.clone(), inner),
                    None => (Val::Int(at as i64), member.clone()),
                };
                self.locals.push((variables[0].clone(), first));
                self.locals.push((value.clone(), second));
            } else {
                self.locals.push((variables[0].clone(), member.clone()));
            }
            let result = self.eval_macro_body(name, rest, &member, &mut results);
            self.locals.truncate(depth);
            match (name, result) {
                ("all", Ok(Some(false))) => return Ok(Val::Bool(false)),
                ("exists", Ok(Some(true))) => return Ok(Val::Bool(true)),
                (_, Ok(Some(true))) => count += 1,
                (_, Ok(_)) => {}
                // A later item may still determine the result, so the error is deferred.
                ("all" | "exists", Err(error)) if error != COST_LIMIT_EXCEEDED => {
                    failure = Some(error)
                }
                (_, Err(error)) => return Err(error),
            }
        }
        match (name, failure) {
            (_, Some(error)) => Err(error),
            ("all", None) => Ok(Val::Bool(true)),
            ("exists", None) => Ok(Val::Bool(false)),
            ("exists_one" | "existsOne", None) => Ok(Val::Bool(count == 1)),
            _ => self.list(results),
        }
    }

    /// Evaluates a macro's body for one member. Returns the predicate's result, or `None` for
    /// macros that append to `results`.
    fn eval_macro_body(
        &mut self,
        name: &str,
        rest: &[Expr],
        member: &Val,
        results: &mut Vec<Val>,
    ) -> Result<Option<bool>, String> {
        let as_bool = |value: Val| match value {
            Val::Bool(as_bool) => Ok(as_bool),
            _ => Err(no_overload()),
        };
        match (name, rest) {
            ("map" | "transformList", [transform]) => results.push(self.eval(transform)?),
            ("map" | "transformList", [filter, transform]) => {
                if as_bool(self.eval(filter)?)? {
                    results.push(self.eval(transform)?);
                }
            }
            ("filter", [filter]) => {
                if as_bool(self.eval(filter)?)? {
                    results.push(member.clone());
                }
            }
            (_, [predicate]) => return as_bool(self.eval(predicate)?).map(Some),
            _ => return Err(no_overload()),
        }
        Ok(None)
    }
}

fn literal(kind: &Kind) -> Val {
    match kind {
        Kind::Int(number) => Val::Int(*number),
        Kind::Uint(number) => Val::Uint(*number),
        Kind::Double(number) => Val::Double(*number),
        Kind::Text(text) => Val::Text(text.clone()),
        Kind::Bytes(bytes) => Val::Bytes(bytes.clone()),
        Kind::Name(_) | Kind::Symbol(_) | Kind::End => Val::Null,
    }
}

/// Returns the approximate number of steps needed to traverse `value`.
fn traversal_steps(value: &Value) -> u64 {
    match value {
        Value::Str(text) => text.len() as u64 / 10,
        Value::List(items) => {
            1 + items.len() as u64 / 4 + items.iter().map(traversal_steps).sum::<u64>()
        }
        Value::Map(fields) => {
            1 + fields.len() as u64 / 4
                + fields.iter().map(|(_, value)| traversal_steps(value)).sum::<u64>()
        }
        _ => 0,
    }
}

fn has(inner: &Val, name: &Str) -> EvalResult {
    match inner {
        Val::Map(_) | Val::Entries(_) => {
            Ok(Val::Bool(inner.at(&Val::Text(name.clone())).is_some()))
        }
        Val::Optional(Some(inner)) => has(inner, name),
        Val::Optional(None) => Ok(Val::Bool(false)),
        _ => Err(no_overload()),
    }
}

fn optional(found: Option<Val>) -> Val {
    Val::Optional(found.map(Box::new))
}

fn field(inner: &Val, name: &Str, is_optional: bool) -> EvalResult {
    let key = Val::Text(name.clone());
    match inner {
        Val::Optional(inner) => Ok(optional(inner.as_ref().and_then(|inner| inner.at(&key)))),
        Val::Map(_) | Val::Entries(_) => match (inner.at(&key), is_optional) {
            (Some(Val::Error(error)), _) => Err(error.to_string()),
            (found, true) => Ok(optional(found)),
            (Some(found), false) => Ok(found),
            (None, false) => Err(format!("no such key: {name}")),
        },
        _ => Err(no_overload()),
    }
}

fn select_index(inner: &Val, index: &Val, is_optional: bool) -> EvalResult {
    let found = match (inner, index) {
        (Val::Optional(inner), index) => {
            let found = inner.as_ref().map(|inner| select_index(inner, index, true));
            return found.unwrap_or(Ok(Val::Optional(None)));
        }
        (Val::List(items), Val::Int(at)) => {
            usize::try_from(*at).ok().and_then(|at| items.get(at)).cloned()
        }
        (Val::Map(_) | Val::Entries(_), key) => inner.at(key),
        _ => return Err(no_overload()),
    };
    if is_optional {
        return Ok(optional(found));
    }
    found.ok_or_else(|| match (inner, index) {
        (Val::List(_), Val::Int(at)) => format!("index out of bounds: {at}"),
        (_, Val::Text(key)) => format!("no such key: {key}"),
        (_, Val::Int(key)) => format!("no such key: {key}"),
        _ => "no such key".into(),
    })
}

fn overflow() -> String {
    "integer overflow".into()
}

fn binary(operator: &str, a: &Val, b: &Val) -> EvalResult {
    let ordered = |is: fn(Ordering) -> bool| match a.compare(b) {
        Some(order) => Ok(Val::Bool(is(order))),
        None => Err(no_overload()),
    };
    match operator {
        "==" => Ok(Val::Bool(a.equals(b))),
        "!=" => Ok(Val::Bool(!a.equals(b))),
        "<" => ordered(Ordering::is_lt),
        "<=" => ordered(Ordering::is_le),
        ">" => ordered(Ordering::is_gt),
        ">=" => ordered(Ordering::is_ge),
        "in" => match b {
            Val::List(items) => Ok(Val::Bool(items.iter().any(|item| item.equals(a)))),
            Val::Map(_) | Val::Entries(_) => Ok(Val::Bool(b.at(a).is_some())),
            _ => Err(no_overload()),
        },
        operator => arithmetic(operator, a, b),
    }
}

fn arithmetic(operator: &str, a: &Val, b: &Val) -> EvalResult {
    let checked = |number: Option<i64>| number.ok_or_else(overflow);
    Ok(match (operator, a, b) {
        ("+", Val::Text(a), Val::Text(b)) => Val::text([a.as_str(), b].concat()),
        ("+", Val::Bytes(a), Val::Bytes(b)) => Val::Bytes([&a[..], b].concat()),
        ("+", Val::List(a), Val::List(b)) => Val::list(a.iter().chain(b.iter()).cloned()),
        ("/" | "%", Val::Int(_), Val::Int(0)) | ("/" | "%", Val::Uint(_), Val::Uint(0)) => {
            let message = if operator == "/" { "division by zero" } else { "modulus by zero" };
            return Err(message.into());
        }
        ("+", Val::Int(a), Val::Int(b)) => Val::Int(checked(a.checked_add(*b))?),
        ("-", Val::Int(a), Val::Int(b)) => Val::Int(checked(a.checked_sub(*b))?),
        ("*", Val::Int(a), Val::Int(b)) => Val::Int(checked(a.checked_mul(*b))?),
        ("/", Val::Int(a), Val::Int(b)) => Val::Int(checked(a.checked_div(*b))?),
        ("%", Val::Int(a), Val::Int(b)) => Val::Int(checked(a.checked_rem(*b))?),
        (_, Val::Uint(a), Val::Uint(b)) => {
            let number = match operator {
                "+" => a.checked_add(*b),
                "-" => a.checked_sub(*b),
                "*" => a.checked_mul(*b),
                "/" => a.checked_div(*b),
                _ => a.checked_rem(*b),
            };
            Val::Uint(number.ok_or("unsigned integer overflow")?)
        }
        ("+", Val::Double(a), Val::Double(b)) => Val::Double(a + b),
        ("-", Val::Double(a), Val::Double(b)) => Val::Double(a - b),
        ("*", Val::Double(a), Val::Double(b)) => Val::Double(a * b),
        ("/", Val::Double(a), Val::Double(b)) => Val::Double(a / b),
        ("+", Val::Duration(a), Val::Duration(b)) => Val::Duration(checked(a.checked_add(*b))?),
        ("-", Val::Duration(a), Val::Duration(b)) => Val::Duration(checked(a.checked_sub(*b))?),
        ("-", Val::Timestamp(a), Val::Timestamp(b)) => {
            Val::Duration(checked(a.checked_sub(*b).and_then(|span| span.checked_mul(1000)))?)
        }
        ("+", Val::Timestamp(a), Val::Duration(b)) | ("+", Val::Duration(b), Val::Timestamp(a)) => {
            Val::Timestamp(checked(a.checked_add(b / 1000))?)
        }
        ("-", Val::Timestamp(a), Val::Duration(b)) => {
            Val::Timestamp(checked(a.checked_sub(b / 1000))?)
        }
        _ => return Err(no_overload()),
    })
}
