//! awk's built-in functions and field splitting.

use super::{AwkInterpreter, BYTES_PER_STEP, Expr, ITEM_BYTES, Output, Regex, Val};
use crate::tools::printf::{self, Argument};
use orrery_sim::budget::STEPS_MAX;
use orrery_sim::declined;

impl AwkInterpreter<'_> {
    // long: one arm for each function.
    pub(super) fn call(&mut self, name: &str, args: &[Expr]) -> Val {
        let text = |interpreter: &mut Self, at: usize| {
            let text = interpreter.value(args.get(at)?).text();
            // Decoding characters is slower than copying bytes.
            interpreter.step((text.len() / (BYTES_PER_STEP / 4)) as u64);
            Some(text)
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
                self.step((text.len() / BYTES_PER_STEP) as u64);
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
                let part = text(self, 1).unwrap_or_default();
                let text = text(self, 0).unwrap_or_default();
                let found = text.find(&part).map_or(0, |at| text[..at].chars().count() + 1);
                Val::Num(found as f64)
            }
            "split" => {
                let input = text(self, 0).unwrap_or_default();
                let parts = if let Some(Expr::Regex(regex)) = args.get(2) {
                    self.split(&input, "", Some(regex))
                } else {
                    let separator = text(self, 2).unwrap_or_else(|| self.variable("FS"));
                    self.split_fields(&input, &separator)
                };
                let count = parts.len();
                if let Some(Expr::Variable(array)) = args.get(1) {
                    self.delete_array(array);
                    for (at, part) in parts.into_iter().enumerate() {
                        self.store(Some(array), (at + 1).to_string(), Val::StrNum(part));
                    }
                }
                Val::Num(count as f64)
            }
            "sub" | "gsub" => self.substitute(name == "gsub", args),
            "match" => {
                let text = text(self, 0).unwrap_or_default();
                args.get(1).map_or(Val::Unset, |pattern| self.locate(pattern, &text))
            }
            "tolower" => Val::Text(text(self, 0).unwrap_or_default().to_lowercase()),
            "toupper" => Val::Text(text(self, 0).unwrap_or_default().to_uppercase()),
            "int" => Val::Num(number(self, 0).unwrap_or(0.0).trunc()),
            "sprintf" => Val::Text(self.sprintf(args)),
            "sqrt" => Val::Num(number(self, 0).unwrap_or(0.0).sqrt()),
            "close" => {
                let name = text(self, 0).unwrap_or_default();
                self.close(&name)
            }
            "system" => {
                let command = text(self, 0).unwrap_or_default();
                self.emit(Output::System, &command);
                Val::Unset
            }
            _ => Val::Num(0.0),
        }
    }

    /// Implements `match`: sets `RSTART` and `RLENGTH`.
    fn locate(&mut self, pattern: &Expr, text: &str) -> Val {
        let regex = self.regex(pattern).filter(|regex| self.step(regex.steps(text)));
        let range = regex.and_then(|regex| regex.find(text, 0)?.swap_remove(0));
        let len = |text: &str| text.chars().count() as f64;
        let (start, length) =
            range.map_or((0.0, -1.0), |range| (len(&text[..range.start]) + 1.0, len(&text[range])));
        self.store(None, "RSTART".into(), Val::Num(start));
        self.store(None, "RLENGTH".into(), Val::Num(length));
        Val::Num(start)
    }

    pub(super) fn arithmetic(&mut self, operator: &str, left: f64, right: f64) -> Val {
        Val::Num(match operator {
            "+" => left + right,
            "-" => left - right,
            "*" => left * right,
            "/" => left / right,
            "%" => left % right,
            _ if right == 0.5 => left.sqrt(),
            _ if right != right.trunc() => {
                self.error.get_or_insert_with(|| declined!("a fractional power is not simulated"));
                0.0
            }
            // Repeated multiplication gives the same digits on every platform.
            _ => {
                let count = right.abs() as u64;
                let power =
                    (0..if self.step(count) { count } else { 0 }).fold(1.0, |it, _| it * left);
                if right < 0.0 { 1.0 / power } else { power }
            }
        })
    }

    pub(super) fn sprintf(&mut self, args: &[Expr]) -> String {
        let values: Vec<Val> = args.iter().map(|arg| self.value(arg)).collect();
        let Some((format, values)) = values.split_first() else { return String::new() };
        let format = format.text();
        self.step((args.len() + format.len() / 8) as u64);
        let argument = |value: &Val| Argument {
            text: value.text(),
            number: Some(value.number()),
            is_numeric: value.is_number(),
        };
        printf::format_once(&format, &mut values.iter().map(argument)).unwrap_or_else(|error| {
            self.error.get_or_insert(error);
            String::new()
        })
    }

    pub(super) fn split_fields(&mut self, text: &str, separator: &str) -> Vec<String> {
        let regex = separator.chars().nth(1).and_then(|_| self.compile(separator));
        self.split(text, separator, regex.as_ref())
    }

    fn split(&mut self, text: &str, separator: &str, regex: Option<&Regex>) -> Vec<String> {
        let mut all = Vec::new();
        self.step(regex.map_or(0, |regex| regex.steps(text)));
        let mut push = |field: &str, steps: u64| {
            all.push(field.to_owned());
            self.step(1 + steps) && self.fits(all.len() * ITEM_BYTES)
        };
        match (separator, regex) {
            _ if text.is_empty() => {}
            (" ", _) => _ = text.split_whitespace().all(|field| push(field, 0)),
            ("", None) => _ = text.chars().all(|c| push(c.encode_utf8(&mut [0; 4]), 0)),
            (_, None) => _ = text.split(separator).all(|field| push(field, 0)),
            (_, Some(regex)) => {
                let mut from = 0;
                let mut steps = 0;
                for (_, range, more) in regex.find_all_with_steps(text) {
                    steps += more;
                    // An empty match separates nothing, but its search may have read far.
                    if range.is_empty() && steps <= STEPS_MAX {
                        continue;
                    }
                    if !push(&text[from..range.start], std::mem::take(&mut steps)) {
                        break;
                    }
                    from = range.end;
                }
                push(&text[from..], steps);
            }
        }
        all
    }

    fn substitute(&mut self, global: bool, args: &[Expr]) -> Val {
        let [pattern, with, target @ ..] = args else { return Val::Num(0.0) };
        let record = Expr::Field(Expr::Number(0.0).into());
        let target = target.first().unwrap_or(&record);
        let with = self.value(with).text();
        let text = self.value(target).text();
        let Some(regex) = self.regex(pattern).filter(|regex| self.step(regex.steps(&text))) else {
            return Val::Num(0.0);
        };
        let references = with.matches('&').count();
        let mut out = String::new();
        let mut from = 0;
        let mut count = 0;
        for (_, range, searched) in regex.find_all_with_steps(&text) {
            out += &text[from..range.start];
            let bytes =
                references.saturating_mul(range.len()).saturating_add(out.len() + with.len());
            let steps = 2 + with.len() as u64 / 8 + searched;
            if !self.fits(bytes) || !self.step(steps) {
                return Val::Num(0.0);
            }
            let pieces = with.split(r"\&").map(|piece| piece.replace('&', &text[range.clone()]));
            out += &pieces.collect::<Vec<_>>().join("&");
            (from, count) = (range.end, count + 1);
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
