//! The awk interpreter.
//!
//! Invariant: a program is aborted after [`STEPS_MAX`] steps.

use super::parse::{Expr, Pattern, Program, Statement};
use super::value::Val;
use crate::regex::Regex;
use crate::tools::echo;
use crate::{BYTES_MAX, replace_bounded};
use orrery_api::Str;
use orrery_sim::VecMap;

/// Step budget after which a program is treated as non-terminating.
const STEPS_MAX: u32 = 300_000;
/// Bytes of string data that cost one step.
const BYTES_PER_STEP: usize = 1024;

pub struct AwkInterpreter<'a> {
    program: &'a Program,
    vars: VecMap<String, Val>,
    arrays: VecMap<String, VecMap<String, Val>>,
    fields: Vec<String>,
    line: String,
    /// The output so far.
    pub out: String,
    /// Whether a rule ran `exit` before the end of input.
    pub has_exited: bool,
    steps: u32,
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
    pub fn new(program: &'a Program) -> Self {
        let text = |text: &str| Val::Text(text.to_owned());
        let vars =
            [("FS", text(" ")), ("OFS", text(" ")), ("ORS", text("\n")), ("NR", Val::Num(0.0))];
        Self {
            program,
            vars: vars.into_iter().map(|(name, value)| (name.to_owned(), value)).collect(),
            arrays: VecMap::new(),
            fields: Vec::new(),
            line: String::new(),
            out: String::new(),
            has_exited: false,
            steps: 0,
        }
    }

    /// Sets a variable from the command line.
    pub fn set(&mut self, name: &str, value: &str) {
        self.vars.insert(name.to_owned(), Val::StrNum(value.to_owned()));
    }

    /// Runs the program on the inputs and returns its exit code.
    pub fn run(&mut self, texts: &[&str]) -> i32 {
        let flow = self.run_rules(texts);
        let code = match flow {
            Err(Stop::Exit(code)) => code,
            _ => 0,
        };
        let program = self.program;
        match self.steps(&program.end) {
            Err(Stop::Exit(code)) => code,
            _ => code,
        }
    }

    fn run_rules(&mut self, texts: &[&str]) -> Flow {
        let program = self.program;
        self.steps(&program.begin)?;
        let mut in_range = vec![false; program.rules.len()];
        for (number, line) in texts.iter().flat_map(|text| text.lines()).enumerate() {
            self.vars.insert("NR".to_owned(), Val::Num((number + 1) as f64));
            self.vars.insert("FNR".to_owned(), Val::Num((number + 1) as f64));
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
        let separator = self.vars.get("FS").map(Val::text).unwrap_or_default();
        self.fields = split_fields(line, &separator);
        self.line = line.to_owned();
    }

    fn rebuild_record(&mut self) {
        let separator = self.vars.get("OFS").map(Val::text).unwrap_or_default();
        self.line = self.fields.join(&separator);
        self.charge(self.line.len());
    }

    fn steps(&mut self, statements: &'a [Statement]) -> Flow {
        statements.iter().try_for_each(|statement| self.statement(statement))
    }

    // long: one arm for each kind of statement.
    fn statement(&mut self, statement: &'a Statement) -> Flow {
        self.steps = self.steps.saturating_add(1);
        if self.steps > STEPS_MAX || self.out.len() > BYTES_MAX {
            return Err(Stop::Exit(2));
        }
        match statement {
            Statement::Print(values) => {
                let texts: Vec<String> =
                    values.iter().map(|value| self.value(value).text()).collect();
                let separator = self.vars.get("OFS").map(Val::text).unwrap_or_default();
                let text =
                    if texts.is_empty() { self.line.clone() } else { texts.join(&separator) };
                self.out += &text;
                self.out += &self.vars.get("ORS").map(Val::text).unwrap_or_default();
            }
            Statement::Printf(values) => {
                let mut texts: Vec<Str> =
                    values.iter().map(|value| self.value(value).text().into()).collect();
                if !texts.is_empty() {
                    let format = texts.remove(0);
                    self.out += &echo::sprintf(&format, &texts).unwrap_or_default();
                }
            }
            Statement::Expression(value) => _ = self.value(value),
            Statement::If(condition, then, otherwise) => {
                let branch = if self.is_true(condition) { then } else { otherwise };
                self.steps(branch)?;
            }
            Statement::While(condition, body) => {
                while self.is_true(condition) {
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
                for key in keys {
                    self.vars.insert(name.clone(), Val::StrNum(key));
                    if !self.exec_iteration(body)? {
                        break;
                    }
                }
            }
            Statement::Delete(array, None) => _ = self.arrays.remove(array),
            Statement::Delete(array, Some(item)) => {
                let key = self.value(item).text();
                if let Some(array) = self.arrays.get_mut(array) {
                    array.remove(&key);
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
        self.steps = self.steps.saturating_add(1);
        if self.steps > STEPS_MAX {
            return Err(Stop::Exit(2));
        }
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

    /// Evaluates an expression. Returns an empty value once the step budget is used up.
    fn value(&mut self, value: &Expr) -> Val {
        if self.steps > STEPS_MAX {
            return Val::StrNum(String::new());
        }
        let found = self.found(value);
        self.charge(found.size());
        found
    }

    /// Charges the step budget for processing `bytes` of data.
    fn charge(&mut self, bytes: usize) {
        let steps = u32::try_from(bytes / BYTES_PER_STEP).unwrap_or(u32::MAX);
        self.steps = self.steps.saturating_add(steps);
    }

    fn found(&mut self, value: &Expr) -> Val {
        let truth = |truth: bool| Val::Num(f64::from(u8::from(truth)));
        match value {
            Expr::Number(number) => Val::Num(*number),
            Expr::Text(text) => Val::Text(text.clone()),
            Expr::Regex(regex) => truth(regex.is_match(&self.line)),
            Expr::Variable(name) if name == "NF" => Val::Num(self.fields.len() as f64),
            Expr::Variable(name) => {
                self.vars.get(name).cloned().unwrap_or(Val::StrNum(String::new()))
            }
            Expr::Field(at) => {
                let at = self.value(at).number().max(0.0) as usize;
                self.field(at)
            }
            Expr::Element(array, index) => {
                let key = self.value(index).text();
                let raw_value = self.arrays.get(array).and_then(|array| array.get(&key));
                raw_value.cloned().unwrap_or(Val::StrNum(String::new()))
            }
            Expr::In(index, array) => {
                let key = self.value(index).text();
                truth(self.arrays.get(array).is_some_and(|array| array.contains_key(&key)))
            }
            Expr::Assign(target, operator, value) => {
                let right = self.value(value);
                let new = match operator.trim_end_matches('=') {
                    "" => right,
                    operator => {
                        let left = self.value(target);
                        Val::Num(arithmetic(operator, left.number(), right.number()))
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
            Expr::Binary("||", left, right) => truth(self.is_true(left) || self.is_true(right)),
            Expr::Binary("&&", left, right) => truth(self.is_true(left) && self.is_true(right)),
            Expr::Binary(operator @ ("~" | "!~"), left, right) => {
                let text = self.value(left).text();
                truth(self.matches(right, &text) == (*operator == "~"))
            }
            Expr::Binary(operator, left, right) => {
                let (left, right) = (self.value(left), self.value(right));
                let order = left.compare(&right);
                match *operator {
                    "" => Val::Text(left.text() + &right.text()),
                    "==" => truth(order.is_eq()),
                    "!=" => truth(order.is_ne()),
                    "<" => truth(order.is_lt()),
                    "<=" => truth(order.is_le()),
                    ">" => truth(order.is_gt()),
                    ">=" => truth(order.is_ge()),
                    operator => Val::Num(arithmetic(operator, left.number(), right.number())),
                }
            }
            Expr::Call(name, args) => self.call(name, args),
        }
    }

    fn matches(&mut self, pattern: &Expr, text: &str) -> bool {
        match pattern {
            Expr::Regex(regex) => regex.is_match(text),
            other => {
                let source = self.value(other).text();
                Regex::new(&source, true, false).is_some_and(|regex| regex.is_match(text))
            }
        }
    }

    fn assign(&mut self, target: &Expr, value: Val) {
        /// Maximum field index that can be assigned.
        const FIELDS_MAX: usize = 10_000;
        match target {
            Expr::Variable(name) => _ = self.vars.insert(name.clone(), value),
            Expr::Element(array, index) => {
                let key = self.value(index).text();
                self.arrays.entry(array.clone()).or_default().insert(key, value);
            }
            Expr::Field(at) => match self.value(at).number().max(0.0) as usize {
                0 => self.set_record(&value.text()),
                at if at <= FIELDS_MAX => {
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

    fn call(&mut self, name: &str, args: &[Expr]) -> Val {
        let text = |interpreter: &mut Self, at: usize| {
            args.get(at).map(|arg| interpreter.value(arg).text())
        };
        let number = |interpreter: &mut Self, at: usize| {
            args.get(at).map(|arg| interpreter.value(arg).number())
        };
        match name {
            "length" => {
                let array = match args.first() {
                    Some(Expr::Variable(name)) => self.arrays.get(name).map(|array| array.len()),
                    _ => None,
                };
                let text = text(self, 0).unwrap_or_else(|| self.line.clone());
                Val::Num(array.unwrap_or_else(|| text.chars().count()) as f64)
            }
            "substr" => {
                let text = text(self, 0).unwrap_or_default();
                let from = number(self, 1).unwrap_or(1.0).round();
                let to = number(self, 2).map_or(f64::INFINITY, |len| from + len.round());
                let chars = text.chars().zip(1_u32..).filter(|(_, at)| {
                    let at = f64::from(*at);
                    at >= from && at < to
                });
                Val::Text(chars.map(|(c, _)| c).collect())
            }
            "index" => {
                let (text, part) =
                    (text(self, 0).unwrap_or_default(), text(self, 1).unwrap_or_default());
                let found = text.find(&part).map_or(0, |at| text[..at].chars().count() + 1);
                Val::Num(found as f64)
            }
            "split" => {
                let input = text(self, 0).unwrap_or_default();
                let separator = match args.get(2) {
                    None => self.vars.get("FS").map(Val::text).unwrap_or_default(),
                    Some(_) => text(self, 2).unwrap_or_default(),
                };
                let parts = split_fields(&input, &separator);
                let count = parts.len();
                if let Some(Expr::Variable(array)) = args.get(1) {
                    let items = parts.into_iter().zip(1..);
                    let items =
                        items.map(|(part, at): (_, u32)| (at.to_string(), Val::StrNum(part)));
                    self.arrays.insert(array.clone(), items.collect());
                }
                Val::Num(count as f64)
            }
            "sub" | "gsub" => self.substitute(name == "gsub", args),
            "match" => {
                let text = text(self, 0).unwrap_or_default();
                Val::Num(f64::from(u8::from(args.get(1).is_some_and(|it| self.matches(it, &text)))))
            }
            "tolower" => Val::Text(text(self, 0).unwrap_or_default().to_lowercase()),
            "toupper" => Val::Text(text(self, 0).unwrap_or_default().to_uppercase()),
            "int" => Val::Num(number(self, 0).unwrap_or(0.0).trunc()),
            "sprintf" => {
                let format = text(self, 0).unwrap_or_default();
                let values = args.iter().skip(1).map(|arg| Str::from(self.value(arg).text()));
                let values: Vec<Str> = values.collect();
                Val::Text(echo::sprintf(&format, &values).unwrap_or_default())
            }
            _ => Val::StrNum(String::new()),
        }
    }

    fn substitute(&mut self, global: bool, args: &[Expr]) -> Val {
        let [pattern, with, target @ ..] = args else { return Val::Num(0.0) };
        let record = Expr::Field(Expr::Number(0.0).into());
        let target = target.first().unwrap_or(&record);
        let (with, text) = (self.value(with).text(), self.value(target).text());
        let made;
        let regex = match pattern {
            Expr::Regex(regex) => regex,
            other => match Regex::new(&self.value(other).text(), true, false) {
                Some(regex) => {
                    made = regex;
                    &made
                }
                None => return Val::Num(0.0),
            },
        };
        let (mut out, mut from, mut count) = (String::new(), 0, 0);
        while let Some(range) = regex.find(&text, from).and_then(|groups| groups[0].clone()) {
            out += &text[from..range.start];
            let made = replace_bounded(&with, "&", &text[range.clone()]);
            let Some(made) = made.filter(|made| out.len() + made.len() <= BYTES_MAX) else {
                self.steps = u32::MAX;
                return Val::Num(0.0);
            };
            out += &made;
            (from, count) = (range.end, count + 1);
            if range.is_empty() {
                let Some(c) = text[from..].chars().next() else { break };
                out.push(c);
                from += c.len_utf8();
            }
            if !global {
                break;
            }
        }
        out += &text[from..];
        if count > 0 {
            self.assign(target, Val::Text(out));
        }
        Val::Num(f64::from(count))
    }
}

fn arithmetic(operator: &str, left: f64, right: f64) -> f64 {
    match operator {
        "+" => left + right,
        "-" => left - right,
        "*" => left * right,
        "/" if right != 0.0 => left / right,
        "%" if right != 0.0 => left % right,
        _ => 0.0,
    }
}

fn split_fields(text: &str, separator: &str) -> Vec<String> {
    match separator {
        " " => text.split_whitespace().map(str::to_owned).collect(),
        _ if text.is_empty() => Vec::new(),
        "" => text.chars().map(String::from).collect(),
        separator if separator.chars().count() == 1 => {
            text.split(separator).map(str::to_owned).collect()
        }
        separator => {
            let Some(regex) = Regex::new(separator, true, false) else {
                return vec![text.to_owned()];
            };
            let (mut all, mut from, mut search_from) = (Vec::new(), 0, 0);
            while let Some(range) =
                regex.find(text, search_from).and_then(|groups| groups[0].clone())
            {
                if range.is_empty() {
                    break;
                }
                all.push(text[from..range.start].to_owned());
                (from, search_from) = (range.end, range.end);
            }
            all.push(text[from..].to_owned());
            all
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::parse::parse;
    use super::*;

    #[test]
    fn programs_run() {
        let check = |source: &str, text: &str, expected: &str| {
            let program = parse(source).unwrap_or_else(|near| panic!("{source}: near {near}"));
            let mut interpreter = AwkInterpreter::new(&program);
            interpreter.run(&[text]);
            assert_eq!(interpreter.out, expected, "{source}");
        };
        let table = "NAME READY STATUS\nweb 1/1 Running\ndb 0/1 Pending\n";
        check("{print $1}", table, "NAME\nweb\ndb\n");
        check("NR>1 {print $1, $3}", table, "web Running\ndb Pending\n");
        check("$3==\"Running\"{print $1\"-\"$2}", table, "web-1/1\n");
        check("/db/", table, "db 0/1 Pending\n");
        check("!/NAME/ && $3 ~ /^R/ {print NR \": \" $NF}", table, "2: Running\n");
        check("{s+=$1} END {print s, NR, s/NR}", "1\n2\n4\n", "7 3 2.33333\n");
        check("NR>1 {print $1-last} {last=$1}", "10\n10\n21\n", "0\n11\n");
        check(
            "{n[$1]++} END {for (k in n) printf \"%s=%d\\n\", k, n[k]}",
            "a\nb\na\n",
            "a=2\nb=1\n",
        );
        check("BEGIN {for (i=0; i<3; i++) { if (i==1) continue; print i }}", "", "0\n2\n");
        check("{gsub(/a/, \"<&>\"); print toupper(substr($0, 1, 3))}", "cab\n", "C<A\n");
        check("$4>0{print $1}", "a 1 R 0\nb 1 R 3\n", "b\n");
        check("{$2=\"x\"; print}", "a b c\n", "a x c\n");
        check("BEGIN {while (1) i++}", "", "");
        check("{while (1) $0 = $0 $0}", "ab\n", "");
        check("{while (1) gsub(/b/, \"&&&&&&&&\")}", "ab\n", "");
        check("BEGIN {while (1) n[i++] = sprintf(\"%1000s\", i)}", "", "");
        assert!(parse(&"(".repeat(10_000)).is_err() && parse("{print").is_err());
    }
}
