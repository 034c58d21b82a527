//! The awk interpreter.
//!
//! Invariant: a program is aborted after [`STEPS_MAX`] steps.

use super::parse::{Expr, Program, Step, When};
use super::value::Val;
use crate::regex::Regex;
use crate::tools::echo;
use crate::{BYTES_MAX, replaced};
use orrery_api::Str;
use orrery_sim::VecMap;

/// Step budget after which a program is treated as non-terminating.
const STEPS_MAX: u32 = 300_000;
/// Bytes of string data that cost one step.
const BYTES_PER_STEP: usize = 1024;

pub struct Run<'a> {
    program: &'a Program,
    names: VecMap<String, Val>,
    lists: VecMap<String, VecMap<String, Val>>,
    fields: Vec<String>,
    line: String,
    /// The output so far.
    pub out: String,
    /// Whether a rule ran `exit` before the end of input.
    pub has_ended: bool,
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

impl<'a> Run<'a> {
    pub fn new(program: &'a Program) -> Self {
        let text = |text: &str| Val::Text(text.to_owned());
        let names =
            [("FS", text(" ")), ("OFS", text(" ")), ("ORS", text("\n")), ("NR", Val::Num(0.0))];
        Self {
            program,
            names: names.into_iter().map(|(name, value)| (name.to_owned(), value)).collect(),
            lists: VecMap::new(),
            fields: Vec::new(),
            line: String::new(),
            out: String::new(),
            has_ended: false,
            steps: 0,
        }
    }

    /// Sets a variable from the command line.
    pub fn set(&mut self, name: &str, value: &str) {
        self.names.insert(name.to_owned(), Val::Read(value.to_owned()));
    }

    /// Runs the program on the inputs and returns its exit code.
    pub fn whole(&mut self, texts: &[&str]) -> i32 {
        let flow = self.lines(texts);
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

    fn lines(&mut self, texts: &[&str]) -> Flow {
        let program = self.program;
        self.steps(&program.begin)?;
        let mut within = vec![false; program.rules.len()];
        for (number, line) in texts.iter().flat_map(|text| text.lines()).enumerate() {
            self.names.insert("NR".to_owned(), Val::Num((number + 1) as f64));
            self.names.insert("FNR".to_owned(), Val::Num((number + 1) as f64));
            self.read(line);
            for ((when, steps), within) in program.rules.iter().zip(&mut within) {
                let is_meant = match when {
                    When::Always => true,
                    When::If(condition) => self.holds(condition),
                    When::Between(from, to) => {
                        let is_meant = *within || self.holds(from);
                        *within = is_meant && !self.holds(to);
                        is_meant
                    }
                };
                if !is_meant {
                    continue;
                }
                match self.steps(steps) {
                    Err(Stop::Next) => break,
                    Err(Stop::Exit(code)) => {
                        self.has_ended = true;
                        return Err(Stop::Exit(code));
                    }
                    _ => {}
                }
            }
        }
        Ok(())
    }

    fn read(&mut self, line: &str) {
        let border = self.names.get("FS").map(Val::text).unwrap_or_default();
        self.fields = pieces(line, &border);
        self.line = line.to_owned();
    }

    fn join(&mut self) {
        let border = self.names.get("OFS").map(Val::text).unwrap_or_default();
        self.line = self.fields.join(&border);
        self.count(self.line.len());
    }

    fn steps(&mut self, steps: &'a [Step]) -> Flow {
        steps.iter().try_for_each(|step| self.step(step))
    }

    // long: one arm for each kind of statement.
    fn step(&mut self, step: &'a Step) -> Flow {
        self.steps = self.steps.saturating_add(1);
        if self.steps > STEPS_MAX || self.out.len() > BYTES_MAX {
            return Err(Stop::Exit(2));
        }
        match step {
            Step::Print(values) => {
                let texts: Vec<String> =
                    values.iter().map(|value| self.value(value).text()).collect();
                let border = self.names.get("OFS").map(Val::text).unwrap_or_default();
                let text = if texts.is_empty() { self.line.clone() } else { texts.join(&border) };
                self.out += &text;
                self.out += &self.names.get("ORS").map(Val::text).unwrap_or_default();
            }
            Step::Printf(values) => {
                let mut texts: Vec<Str> =
                    values.iter().map(|value| self.value(value).text().into()).collect();
                if !texts.is_empty() {
                    let format = texts.remove(0);
                    self.out += &echo::filled(&format, &texts).unwrap_or_default();
                }
            }
            Step::Do(value) => _ = self.value(value),
            Step::If(condition, then, otherwise) => {
                let steps = if self.holds(condition) { then } else { otherwise };
                self.steps(steps)?;
            }
            Step::While(condition, body) => {
                while self.holds(condition) {
                    if !self.round(body)? {
                        break;
                    }
                }
            }
            Step::For(first, condition, after, body) => {
                self.steps(first)?;
                while condition.as_ref().is_none_or(|condition| self.holds(condition)) {
                    if !self.round(body)? {
                        break;
                    }
                    self.steps(after)?;
                }
            }
            Step::Each(name, list, body) => {
                let keys: Vec<String> = self
                    .lists
                    .get(list)
                    .map(|list| list.keys().cloned().collect())
                    .unwrap_or_default();
                for key in keys {
                    self.names.insert(name.clone(), Val::Read(key));
                    if !self.round(body)? {
                        break;
                    }
                }
            }
            Step::Delete(list, None) => _ = self.lists.remove(list),
            Step::Delete(list, Some(item)) => {
                let key = self.value(item).text();
                if let Some(list) = self.lists.get_mut(list) {
                    list.remove(&key);
                }
            }
            Step::Next => return Err(Stop::Next),
            Step::Break => return Err(Stop::Break),
            Step::Continue => return Err(Stop::Continue),
            Step::Exit(code) => {
                let code = code.as_ref().map_or(0.0, |code| self.value(code).number());
                return Err(Stop::Exit(code as i32));
            }
        }
        Ok(())
    }

    /// Runs one loop iteration. Returns whether the loop continues.
    fn round(&mut self, body: &'a [Step]) -> Result<bool, Stop> {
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

    fn holds(&mut self, condition: &Expr) -> bool {
        self.value(condition).is_true()
    }

    fn field(&self, at: usize) -> Val {
        Val::Read(match at {
            0 => self.line.clone(),
            at => self.fields.get(at - 1).cloned().unwrap_or_default(),
        })
    }

    /// Evaluates an expression. Returns an empty value once the step budget is used up.
    fn value(&mut self, value: &Expr) -> Val {
        if self.steps > STEPS_MAX {
            return Val::Read(String::new());
        }
        let found = self.found(value);
        self.count(found.size());
        found
    }

    /// Charges the step budget for processing `bytes` of data.
    fn count(&mut self, bytes: usize) {
        let steps = u32::try_from(bytes / BYTES_PER_STEP).unwrap_or(u32::MAX);
        self.steps = self.steps.saturating_add(steps);
    }

    fn found(&mut self, value: &Expr) -> Val {
        let truth = |truth: bool| Val::Num(f64::from(u8::from(truth)));
        match value {
            Expr::Number(number) => Val::Num(*number),
            Expr::Text(text) => Val::Text(text.clone()),
            Expr::Regex(regex) => truth(regex.is_in(&self.line)),
            Expr::Name(name) if name == "NF" => Val::Num(self.fields.len() as f64),
            Expr::Name(name) => self.names.get(name).cloned().unwrap_or(Val::Read(String::new())),
            Expr::Field(at) => {
                let at = self.value(at).number().max(0.0) as usize;
                self.field(at)
            }
            Expr::Item(list, index) => {
                let key = self.value(index).text();
                let found = self.lists.get(list).and_then(|list| list.get(&key));
                found.cloned().unwrap_or(Val::Read(String::new()))
            }
            Expr::In(index, list) => {
                let key = self.value(index).text();
                truth(self.lists.get(list).is_some_and(|list| list.contains_key(&key)))
            }
            Expr::Set(target, operator, value) => {
                let right = self.value(value);
                let new = match operator.trim_end_matches('=') {
                    "" => right,
                    operator => {
                        let left = self.value(target);
                        Val::Num(sum(operator, left.number(), right.number()))
                    }
                };
                self.put(target, new.clone());
                new
            }
            Expr::Step(target, by, gives_old) => {
                let old = self.value(target).number();
                self.put(target, Val::Num(old + by));
                Val::Num(if *gives_old { old } else { old + by })
            }
            Expr::Not(inner) => truth(!self.holds(inner)),
            Expr::Minus(inner) => Val::Num(-self.value(inner).number()),
            Expr::Choice(condition, then, otherwise) => {
                let chosen = if self.holds(condition) { then } else { otherwise };
                self.value(chosen)
            }
            Expr::Two("||", left, right) => truth(self.holds(left) || self.holds(right)),
            Expr::Two("&&", left, right) => truth(self.holds(left) && self.holds(right)),
            Expr::Two(operator @ ("~" | "!~"), left, right) => {
                let text = self.value(left).text();
                truth(self.matches(right, &text) == (*operator == "~"))
            }
            Expr::Two(operator, left, right) => {
                let (left, right) = (self.value(left), self.value(right));
                let order = left.order(&right);
                match *operator {
                    "" => Val::Text(left.text() + &right.text()),
                    "==" => truth(order.is_eq()),
                    "!=" => truth(order.is_ne()),
                    "<" => truth(order.is_lt()),
                    "<=" => truth(order.is_le()),
                    ">" => truth(order.is_gt()),
                    ">=" => truth(order.is_ge()),
                    operator => Val::Num(sum(operator, left.number(), right.number())),
                }
            }
            Expr::Call(name, args) => self.call(name, args),
        }
    }

    fn matches(&mut self, pattern: &Expr, text: &str) -> bool {
        match pattern {
            Expr::Regex(regex) => regex.is_in(text),
            other => {
                let source = self.value(other).text();
                Regex::new(&source, true, false).is_some_and(|regex| regex.is_in(text))
            }
        }
    }

    fn put(&mut self, target: &Expr, value: Val) {
        /// Maximum field index that can be assigned.
        const FIELDS_MAX: usize = 10_000;
        match target {
            Expr::Name(name) => _ = self.names.insert(name.clone(), value),
            Expr::Item(list, index) => {
                let key = self.value(index).text();
                self.lists.entry(list.clone()).or_default().insert(key, value);
            }
            Expr::Field(at) => match self.value(at).number().max(0.0) as usize {
                0 => self.read(&value.text()),
                at if at <= FIELDS_MAX => {
                    let len = self.fields.len().max(at);
                    self.fields.resize(len, String::new());
                    self.fields[at - 1] = value.text();
                    self.join();
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn call(&mut self, name: &str, args: &[Expr]) -> Val {
        let text = |run: &mut Self, at: usize| args.get(at).map(|arg| run.value(arg).text());
        let number = |run: &mut Self, at: usize| args.get(at).map(|arg| run.value(arg).number());
        match name {
            "length" => {
                let list = match args.first() {
                    Some(Expr::Name(name)) => self.lists.get(name).map(|list| list.len()),
                    _ => None,
                };
                let text = text(self, 0).unwrap_or_else(|| self.line.clone());
                Val::Num(list.unwrap_or_else(|| text.chars().count()) as f64)
            }
            "substr" => {
                let text = text(self, 0).unwrap_or_default();
                let from = number(self, 1).unwrap_or(1.0).round();
                let to = number(self, 2).map_or(f64::INFINITY, |len| from + len.round());
                let letters = text.chars().zip(1_u32..).filter(|(_, at)| {
                    let at = f64::from(*at);
                    at >= from && at < to
                });
                Val::Text(letters.map(|(c, _)| c).collect())
            }
            "index" => {
                let (text, part) =
                    (text(self, 0).unwrap_or_default(), text(self, 1).unwrap_or_default());
                let found = text.find(&part).map_or(0, |at| text[..at].chars().count() + 1);
                Val::Num(found as f64)
            }
            "split" => {
                let whole = text(self, 0).unwrap_or_default();
                let border = match args.get(2) {
                    None => self.names.get("FS").map(Val::text).unwrap_or_default(),
                    Some(_) => text(self, 2).unwrap_or_default(),
                };
                let parts = pieces(&whole, &border);
                let count = parts.len();
                if let Some(Expr::Name(list)) = args.get(1) {
                    let items = parts.into_iter().zip(1..);
                    let items = items.map(|(part, at): (_, u32)| (at.to_string(), Val::Read(part)));
                    self.lists.insert(list.clone(), items.collect());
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
                Val::Text(echo::filled(&format, &values).unwrap_or_default())
            }
            _ => Val::Read(String::new()),
        }
    }

    fn substitute(&mut self, everywhere: bool, args: &[Expr]) -> Val {
        let [pattern, with, target @ ..] = args else { return Val::Num(0.0) };
        let whole = Expr::Field(Expr::Number(0.0).into());
        let target = target.first().unwrap_or(&whole);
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
            let made = replaced(&with, "&", &text[range.clone()]);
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
            if !everywhere {
                break;
            }
        }
        out += &text[from..];
        if count > 0 {
            self.put(target, Val::Text(out));
        }
        Val::Num(f64::from(count))
    }
}

fn sum(operator: &str, left: f64, right: f64) -> f64 {
    match operator {
        "+" => left + right,
        "-" => left - right,
        "*" => left * right,
        "/" if right != 0.0 => left / right,
        "%" if right != 0.0 => left % right,
        _ => 0.0,
    }
}

fn pieces(text: &str, border: &str) -> Vec<String> {
    match border {
        " " => text.split_whitespace().map(str::to_owned).collect(),
        _ if text.is_empty() => Vec::new(),
        "" => text.chars().map(String::from).collect(),
        border if border.chars().count() == 1 => text.split(border).map(str::to_owned).collect(),
        border => {
            let Some(regex) = Regex::new(border, true, false) else { return vec![text.to_owned()] };
            let (mut all, mut from, mut look) = (Vec::new(), 0, 0);
            while let Some(range) = regex.find(text, look).and_then(|groups| groups[0].clone()) {
                if range.is_empty() {
                    break;
                }
                all.push(text[from..range.start].to_owned());
                (from, look) = (range.end, range.end);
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
            let mut run = Run::new(&program);
            run.whole(&[text]);
            assert_eq!(run.out, expected, "{source}");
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
