//! The awk interpreter.
//!
//! Invariant: after a fatal error, such as an exceeded limit, nothing more is run or printed.

mod builtins;
mod io;
#[cfg(test)]
mod tests;

use std::borrow::Cow;

pub(super) use self::io::{Input, Output};
use super::ast::{AwkProgram, Expr, Pattern, Statement};
use super::value::Val;
use crate::regex::{Regex, Syntax};
use orrery_sim::budget::{Budget, Exceeded, check_size};
use orrery_sim::{Printout, VecMap};

/// The bytes of a string that cost one step to copy.
const BYTES_PER_STEP: usize = 256;
/// The bytes charged for a field, variable or array element, besides its text.
const ITEM_BYTES: usize = 32;

pub(super) struct AwkInterpreter<'a> {
    program: &'a AwkProgram,
    vars: VecMap<String, Val>,
    arrays: VecMap<String, VecMap<String, Val>>,
    fields: Vec<String>,
    line: String,
    /// The unread operands, last first.
    inputs: Vec<Input<'a>>,
    /// The unread text of the current file.
    unread: &'a str,
    /// The output so far, in order.
    pub outputs: Vec<(Output, String)>,
    /// The open files and commands, with the text printed to them.
    streams: Vec<(Output, String)>,
    output_bytes: usize,
    /// Whether a rule ran `exit` before the end of input.
    pub has_exited: bool,
    /// The fatal error that ended the program.
    pub error: Option<Printout>,
    budget: Budget,
    /// The bytes held by variables and arrays.
    stored_bytes: usize,
    /// The bytes held by the operands of unfinished expressions.
    operand_bytes: usize,
}

/// Non-local control flow.
enum Stop {
    Next,
    Exit(i32),
    Break,
    Continue,
}

type Flow = Result<(), Stop>;

impl<'a> AwkInterpreter<'a> {
    pub(super) fn new(program: &'a AwkProgram) -> Self {
        let text = |text: &str| Val::Text(text.to_owned());
        let vars = [("FS", " "), ("OFS", " "), ("ORS", "\n"), ("RS", "\n"), ("SUBSEP", "\u{1c}")];
        let vars = vars.map(|(name, value)| (name, text(value))).into_iter();
        let vars = vars.chain([("NR", Val::Num(0.0))]);
        Self {
            program,
            vars: vars.map(|(name, value)| (name.to_owned(), value)).collect(),
            arrays: VecMap::new(),
            fields: Vec::new(),
            line: String::new(),
            inputs: Vec::new(),
            unread: "",
            outputs: Vec::new(),
            streams: Vec::new(),
            output_bytes: 0,
            has_exited: false,
            error: None,
            budget: Budget::default(),
            stored_bytes: 0,
            operand_bytes: 0,
        }
    }

    /// Sets a variable from the command line.
    pub(super) fn set(&mut self, name: &str, value: &str) {
        self.vars.insert(name.to_owned(), Val::StrNum(super::lex::unescape(value)));
    }

    /// Adds a variable to `ENVIRON`.
    pub(super) fn set_environment(&mut self, name: &str, value: &str) {
        self.store(Some(&"ENVIRON".to_owned()), name.to_owned(), Val::StrNum(value.to_owned()));
    }

    fn variable(&self, name: &str) -> String {
        self.vars.get(name).map(Val::text).unwrap_or_default()
    }

    /// Runs the program on the inputs and returns its exit code.
    pub(super) fn run(&mut self, mut inputs: Vec<Input<'a>>) -> i32 {
        inputs.reverse();
        self.inputs = inputs;
        let flow = self.run_rules();
        let code = match flow {
            Err(Stop::Exit(code)) => code,
            _ => 0,
        };
        let program = self.program;
        let flow = self.steps(&program.end);
        self.outputs.append(&mut self.streams);
        if let Err(Stop::Exit(code)) = flow { code } else { code }
    }

    fn run_rules(&mut self) -> Flow {
        let program = self.program;
        self.steps(&program.begin)?;
        let mut in_range = vec![false; program.rules.len()];
        while let Some(line) = self.next_record() {
            self.proceed(1 + program.rules.len())?;
            self.set_record(line);
            for ((pattern, statements), in_range) in program.rules.iter().zip(&mut in_range) {
                let is_match = match pattern {
                    Pattern::Always => true,
                    Pattern::If(condition) => self.is_true(condition),
                    Pattern::Range(from, to) => {
                        let is_match = *in_range || self.is_true(from);
                        *in_range = is_match && !self.is_true(to);
                        is_match
                    }
                };
                if !is_match {
                    continue;
                }
                match self.steps(statements) {
                    Err(Stop::Next) => break,
                    Err(Stop::Exit(code)) => {
                        self.has_exited = true;
                        return Err(Stop::Exit(code));
                    }
                    _ => {}
                }
            }
        }
        Ok(())
    }

    fn set_record(&mut self, line: &str) {
        let separator = self.variable("FS");
        self.fields = self.split_fields(line, &separator);
        self.line = line.to_owned();
    }

    fn rebuild_record(&mut self) {
        let separator = self.variable("OFS");
        let fields = std::mem::take(&mut self.fields);
        self.line = self.join(&fields, &separator).unwrap_or_default();
        self.fields = fields;
    }

    fn join(&mut self, texts: &[String], separator: &str) -> Option<String> {
        let add = |sum: usize, text: &String| sum.saturating_add(text.len() + separator.len());
        let bytes = texts.iter().fold(0, add);
        (self.fits(bytes) && self.step((texts.len() + bytes / BYTES_PER_STEP) as u64))
            .then(|| texts.join(separator))
    }

    /// Records an exceeded limit. Returns whether the program may go on.
    fn check(&mut self, result: Result<(), Exceeded>) -> bool {
        if let Err(limit) = result {
            self.error.get_or_insert_with(|| limit.printout());
        }
        self.error.is_none()
    }

    fn step(&mut self, steps: u64) -> bool {
        let result = self.budget.step(steps);
        self.check(result)
    }

    fn fits(&mut self, bytes: usize) -> bool {
        self.check(check_size(bytes))
    }

    /// Charges `steps` between statements, and exits after a fatal error.
    fn proceed(&mut self, steps: usize) -> Flow {
        self.operand_bytes = 0;
        if self.step(steps as u64) { Ok(()) } else { Err(Stop::Exit(2)) }
    }

    /// Sets an element of `array`, or else a variable.
    fn store(&mut self, array: Option<&String>, key: String, value: Val) {
        let key_bytes = ITEM_BYTES + key.len();
        self.stored_bytes += key_bytes + value.size();
        let map = match array {
            Some(array) => self.arrays.entry(array.clone()).or_default(),
            None => &mut self.vars,
        };
        let freed = map.insert(key, value).map_or(0, |old| key_bytes + old.size());
        self.stored_bytes = self.stored_bytes.saturating_sub(freed);
        self.fits(self.stored_bytes);
    }

    fn delete_array(&mut self, name: &String) {
        for (key, value) in self.arrays.remove(name).unwrap_or_default().iter() {
            self.release(key, value);
        }
    }

    fn release(&mut self, key: &str, value: &Val) {
        self.stored_bytes = self.stored_bytes.saturating_sub(ITEM_BYTES + key.len() + value.size());
    }

    fn steps(&mut self, statements: &'a [Statement]) -> Flow {
        statements.iter().try_for_each(|statement| self.statement(statement))
    }

    // long: one arm for each kind of statement.
    fn statement(&mut self, statement: &'a Statement) -> Flow {
        self.proceed(1)?;
        match statement {
            Statement::Print(is_formatted, values, target) => {
                let text = if *is_formatted { self.sprintf(values) } else { self.record(values) };
                self.print(&text, target.as_ref());
            }
            Statement::Expression(value) => _ = self.value(value),
            Statement::If(condition, then, otherwise) => {
                let branch = if self.is_true(condition) { then } else { otherwise };
                self.steps(branch)?;
            }
            Statement::While(condition, body, runs_first) => {
                let mut skips_test = *runs_first;
                while std::mem::take(&mut skips_test) || self.is_true(condition) {
                    if !self.exec_iteration(body)? {
                        break;
                    }
                }
            }
            Statement::For(first, condition, after, body) => {
                self.steps(first)?;
                while condition.as_ref().is_none_or(|condition| self.is_true(condition)) {
                    if !self.exec_iteration(body)? {
                        break;
                    }
                    self.steps(after)?;
                }
            }
            Statement::ForIn(name, array, body) => {
                let keys: Vec<String> = self
                    .arrays
                    .get(array)
                    .map(|array| array.keys().cloned().collect())
                    .unwrap_or_default();
                self.proceed(keys.iter().map(|key| 1 + key.len() / BYTES_PER_STEP).sum())?;
                for key in keys {
                    self.store(None, name.clone(), Val::StrNum(key));
                    if !self.exec_iteration(body)? {
                        break;
                    }
                }
            }
            Statement::Delete(array, None) => self.delete_array(array),
            Statement::Delete(array, Some(item)) => {
                let key = self.value(item).text();
                if let Some(old) = self.arrays.get_mut(array).and_then(|array| array.remove(&key)) {
                    self.release(&key, &old);
                }
            }
            Statement::Next => return Err(Stop::Next),
            Statement::Break => return Err(Stop::Break),
            Statement::Continue => return Err(Stop::Continue),
            Statement::Exit(code) => {
                let code = code.as_ref().map_or(0.0, |code| self.value(code).number());
                return Err(Stop::Exit(code as i32));
            }
        }
        Ok(())
    }

    /// Runs one loop iteration. Returns whether the loop continues.
    fn exec_iteration(&mut self, body: &'a [Statement]) -> Result<bool, Stop> {
        self.proceed(1)?;
        match self.steps(body) {
            Err(Stop::Break) => Ok(false),
            Ok(()) | Err(Stop::Continue) => Ok(true),
            Err(stop) => Err(stop),
        }
    }

    fn is_true(&mut self, condition: &Expr) -> bool {
        self.value(condition).is_true()
    }

    fn field(&self, at: usize) -> Val {
        Val::StrNum(match at {
            0 => self.line.clone(),
            at => self.fields.get(at - 1).cloned().unwrap_or_default(),
        })
    }

    /// Evaluates an expression. Returns an empty value after a fatal error.
    fn value(&mut self, value: &Expr) -> Val {
        // The operation that uses a number or variable pays for it.
        if !self.step(u64::from(!matches!(value, Expr::Number(_) | Expr::Variable(_)))) {
            return Val::StrNum(String::new());
        }
        let before = self.operand_bytes;
        let found = self.found(value);
        self.operand_bytes = before + found.size();
        self.fits(self.operand_bytes);
        self.step((found.size() / BYTES_PER_STEP) as u64);
        found
    }

    fn found(&mut self, value: &Expr) -> Val {
        match value {
            Expr::Number(number) => Val::Num(*number),
            Expr::Text(text) => Val::Text(text.clone()),
            Expr::Regex(regex) => {
                truth(self.step(regex.steps(&self.line)) && regex.is_match(&self.line))
            }
            Expr::Variable(name) if name == "NF" => Val::Num(self.fields.len() as f64),
            Expr::Variable(name) => self.vars.get(name).cloned().unwrap_or(Val::Unset),
            Expr::Field(at) => {
                let at = self.value(at).number().max(0.0) as usize;
                self.field(at)
            }
            Expr::Element(array, index) => {
                let key = self.value(index).text();
                let raw_value = self.arrays.get(array).and_then(|array| array.get(&key));
                raw_value.cloned().unwrap_or_else(|| {
                    // A reference creates the element.
                    self.store(Some(array), key, Val::Unset);
                    Val::Unset
                })
            }
            Expr::Assign(target, operator, value) => {
                let right = self.value(value);
                let new = match operator.trim_end_matches('=') {
                    "" => right,
                    operator => {
                        let left = self.value(target);
                        self.arithmetic(operator, left.number(), right.number())
                    }
                };
                self.assign(target, new.clone());
                new
            }
            Expr::Increment(target, by, is_postfix) => {
                let old = self.value(target).number();
                self.assign(target, Val::Num(old + by));
                Val::Num(if *is_postfix { old } else { old + by })
            }
            Expr::Not(inner) => truth(!self.is_true(inner)),
            Expr::Negate(inner) => Val::Num(-self.value(inner).number()),
            Expr::Ternary(condition, then, otherwise) => {
                let chosen = if self.is_true(condition) { then } else { otherwise };
                self.value(chosen)
            }
            Expr::Chain(first, links) => {
                let first = self.value(first);
                links
                    .iter()
                    .fold(first, |left, (operator, right)| self.binary(operator, left, right))
            }
            Expr::Call(name, args) => self.call(name, args),
            Expr::Getline(target) => {
                let Some(line) = self.next_record() else { return Val::Num(0.0) };
                match target {
                    Some(target) => self.assign(target, Val::StrNum(line.to_owned())),
                    None => self.set_record(line),
                }
                Val::Num(1.0)
            }
        }
    }

    fn binary(&mut self, operator: &str, left: Val, right: &Expr) -> Val {
        self.step(1);
        match operator {
            "||" => return truth(left.is_true() || self.is_true(right)),
            "&&" => return truth(left.is_true() && self.is_true(right)),
            "~" | "!~" => return truth(self.matches(right, &left.text()) == (operator == "~")),
            _ => {}
        }
        let right = self.value(right);
        let order = || left.compare(&right);
        match operator {
            "" => match left {
                Val::Text(text) => Val::Text(text + &right.text()),
                left => Val::Text(left.text() + &right.text()),
            },
            "in" => {
                let array = self.arrays.get(&right.text());
                truth(array.is_some_and(|array| array.contains_key(&left.text())))
            }
            "==" => truth(order().is_eq()),
            "!=" => truth(order().is_ne()),
            "<" => truth(order().is_lt()),
            "<=" => truth(order().is_le()),
            ">" => truth(order().is_gt()),
            ">=" => truth(order().is_ge()),
            operator => self.arithmetic(operator, left.number(), right.number()),
        }
    }

    fn matches(&mut self, pattern: &Expr, text: &str) -> bool {
        let regex = self.regex(pattern);
        regex.is_some_and(|regex| self.step(regex.steps(text)) && regex.is_match(text))
    }

    fn regex<'e>(&mut self, pattern: &'e Expr) -> Option<Cow<'e, Regex>> {
        if let Expr::Regex(regex) = pattern {
            return Some(Cow::Borrowed(regex));
        }
        let source = self.value(pattern).text();
        self.compile(&source).map(Cow::Owned)
    }

    fn compile(&mut self, source: &str) -> Option<Regex> {
        let regex = self
            .step(8 + source.len() as u64)
            .then(|| Regex::compile(source, Syntax::Awk, false))?
            .ok();
        if regex.is_none() {
            self.error = Some(format!("bad regex '{source}'").into());
        }
        regex
    }

    fn assign(&mut self, target: &Expr, value: Val) {
        match target {
            Expr::Variable(name) if name == "NF" => {
                let count = value.number() as usize;
                if self.fits(count.saturating_mul(ITEM_BYTES)) {
                    self.fields.resize(count, String::new());
                    self.rebuild_record();
                }
            }
            Expr::Variable(name) => self.store(None, name.clone(), value),
            Expr::Element(array, index) => {
                let key = self.value(index).text();
                self.store(Some(array), key, value);
            }
            Expr::Field(at) => match self.value(at).number().max(0.0) as usize {
                0 => self.set_record(&value.text()),
                at if self.fits(at.saturating_mul(ITEM_BYTES)) => {
                    let len = self.fields.len().max(at);
                    self.fields.resize(len, String::new());
                    self.fields[at - 1] = value.text();
                    self.rebuild_record();
                }
                _ => {}
            },
            _ => {}
        }
    }
}

fn truth(truth: bool) -> Val {
    Val::Num(f64::from(u8::from(truth)))
}
