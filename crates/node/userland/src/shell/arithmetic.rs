//! Arithmetic expansion: `$((i + 1))`, `((i++))` and array subscripts.
//!
//! Models arithmetic in POSIX sh and bash: wrapping 64-bit integers.
//!
//! Invariant: nesting depth is bounded, and no expression panics.

use orrery_sim::Printout;
use orrery_sim::budget::Budget;

/// The variables that an expression can read and assign.
pub trait Variables {
    /// Returns the value of a variable.
    fn get(&self, name: &str) -> String;
    /// Assigns a variable.
    fn put(&mut self, name: &str, value: i64);
}

/// Binary operators by precedence, lowest first.
const PRECEDENCE: [&[&str]; 10] = [
    &["||"],
    &["&&"],
    &["|"],
    &["^"],
    &["&"],
    &["==", "!="],
    &["<=", ">=", "<", ">"],
    &["<<", ">>"],
    &["+", "-"],
    &["*", "/", "%"],
];

/// Evaluates an expression, or returns an error message.
pub fn evaluate(text: &str, vars: &mut dyn Variables) -> Result<i64, Printout> {
    let mut evaluator = ArithmeticEvaluator { rest: text, vars, budget: Budget::default() };
    evaluator.rest = evaluator.rest.trim_start();
    if evaluator.rest.is_empty() {
        return Ok(0);
    }
    let mut value = evaluator.assignment()?;
    while evaluator.eat(",") {
        value = evaluator.assignment()?;
    }
    if evaluator.rest.trim().is_empty() { Ok(value) } else { Err(SYNTAX.into()) }
}

const SYNTAX: &str = "arithmetic syntax error";

struct ArithmeticEvaluator<'a> {
    rest: &'a str,
    vars: &'a mut dyn Variables,
    budget: Budget,
}

impl ArithmeticEvaluator<'_> {
    fn eat(&mut self, token: &str) -> bool {
        let rest = self.rest.trim_start();
        let found = rest.strip_prefix(token);
        if let Some(rest) = found {
            self.rest = rest;
        }
        found.is_some()
    }

    fn enter(&mut self) -> Result<(), Printout> {
        self.budget.enter().map_err(|limit| limit.printout())
    }

    fn assignment(&mut self) -> Result<i64, Printout> {
        self.enter()?;
        self.rest = self.rest.trim_start();
        let len = operand_len(self.rest);
        let (name, after) = self.rest.split_at(len);
        let after = after.trim_start();
        let is_variable = name.starts_with(|c: char| !c.is_ascii_digit());
        let operator = ["+=", "-=", "*=", "/=", "%=", "="].into_iter().find(|operator| {
            after.starts_with(operator) && !(*operator == "=" && after.starts_with("=="))
        });
        let value = match operator.filter(|_| len > 0 && is_variable) {
            Some(operator) => {
                self.rest = &after[operator.len()..];
                let right = self.assignment()?;
                let value = match operator.strip_suffix('=') {
                    Some("") | None => right,
                    Some(operator) => apply(operator, self.value(name), right)?,
                };
                self.vars.put(name, value);
                value
            }
            None => self.ternary()?,
        };
        self.budget.leave();
        Ok(value)
    }

    fn ternary(&mut self) -> Result<i64, Printout> {
        let condition = self.level(0)?;
        if !self.eat("?") {
            return Ok(condition);
        }
        let then = self.assignment()?;
        if !self.eat(":") {
            return Err(SYNTAX.into());
        }
        let otherwise = self.assignment()?;
        Ok(if condition != 0 { then } else { otherwise })
    }

    fn level(&mut self, level: usize) -> Result<i64, Printout> {
        let Some(operators) = PRECEDENCE.get(level) else { return self.atom() };
        let mut left = self.level(level + 1)?;
        loop {
            let rest = self.rest.trim_start();
            let found = operators.iter().find(|operator| {
                let after = rest.strip_prefix(**operator);
                // An operator must not match the start of a longer one, such as `&` in `&&` or `+`
                // in `+=`.
                let longer = after.is_some_and(|after| {
                    after.starts_with(['=', '&', '|', '<', '>'])
                        && !(operator.len() == 2 && after.starts_with('='))
                });
                after.is_some() && !longer
            });
            let Some(operator) = found else { return Ok(left) };
            self.rest = &rest[operator.len()..];
            let right = self.level(level + 1)?;
            left = apply(operator, left, right)?;
        }
    }

    fn atom(&mut self) -> Result<i64, Printout> {
        self.enter()?;
        let mut value = self.unary()?;
        if self.eat("**") {
            let exponent = u32::try_from(self.atom()?);
            value = value.wrapping_pow(exponent.or(Err(Printout::from("exponent less than 0")))?);
        }
        self.budget.leave();
        Ok(value)
    }

    fn unary(&mut self) -> Result<i64, Printout> {
        if self.eat("(") {
            let value = self.assignment()?;
            return if self.eat(")") { Ok(value) } else { Err(SYNTAX.into()) };
        }
        for (token, step) in [("++", 1), ("--", -1)] {
            if self.eat(token) {
                let name = self.operand()?;
                let value = self.value(&name).wrapping_add(step);
                self.vars.put(&name, value);
                return Ok(value);
            }
        }
        if self.eat("-") {
            // A sign binds tighter than `**`.
            self.enter()?;
            let value = self.unary()?;
            self.budget.leave();
            return Ok(value.wrapping_neg());
        }
        if self.eat("+") {
            return self.atom();
        }
        if self.eat("!") {
            return Ok(i64::from(self.atom()? == 0));
        }
        if self.eat("~") {
            return Ok(!self.atom()?);
        }
        let operand = self.operand()?;
        if operand.starts_with(|c: char| c.is_ascii_digit()) {
            return number(&operand).ok_or(Printout::from("value too great for base"));
        }
        let value = self.value(&operand);
        for (token, step) in [("++", 1), ("--", -1)] {
            if self.eat(token) {
                self.vars.put(&operand, value.wrapping_add(step));
            }
        }
        Ok(value)
    }

    fn operand(&mut self) -> Result<String, Printout> {
        let rest = self.rest.trim_start().trim_start_matches('$');
        let (operand, rest) = rest.split_at(operand_len(rest));
        self.rest = rest;
        if operand.is_empty() { Err(SYNTAX.into()) } else { Ok(operand.to_owned()) }
    }

    fn value(&self, name: &str) -> i64 {
        number(self.vars.get(name).trim()).unwrap_or(0)
    }
}

fn operand_len(text: &str) -> usize {
    text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '#').unwrap_or(text.len())
}

/// Parses `12`, `-3`, `0x1f` or `017`.
fn number(text: &str) -> Option<i64> {
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => (-1, digits),
        None => (1, text),
    };
    let value = match digits.strip_prefix("0x") {
        Some(hex) => i64::from_str_radix(hex, 16).ok()?,
        None if digits.starts_with("10#") => digits[3..].parse().ok()?,
        None if digits.len() > 1 && digits.starts_with('0') => {
            i64::from_str_radix(digits, 8).ok()?
        }
        None => digits.parse().ok()?,
    };
    Some(value.wrapping_mul(sign))
}

fn apply(operator: &str, left: i64, right: i64) -> Result<i64, Printout> {
    const DIVISION_BY_ZERO: &str = "division by 0 (error token is \"0\")";
    Ok(match operator {
        "||" => i64::from(left != 0 || right != 0),
        "&&" => i64::from(left != 0 && right != 0),
        "==" => i64::from(left == right),
        "!=" => i64::from(left != right),
        "<=" => i64::from(left <= right),
        ">=" => i64::from(left >= right),
        "<" => i64::from(left < right),
        ">" => i64::from(left > right),
        "|" => left | right,
        "^" => left ^ right,
        "&" => left & right,
        "<<" => left.wrapping_shl(right as u32),
        ">>" => left.wrapping_shr(right as u32),
        "+" => left.wrapping_add(right),
        "-" => left.wrapping_sub(right),
        "*" => left.wrapping_mul(right),
        "/" if right == 0 => return Err(DIVISION_BY_ZERO.into()),
        "/" => left.wrapping_div(right),
        _ if right == 0 => return Err(DIVISION_BY_ZERO.into()),
        _ => left.wrapping_rem(right),
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use orrery_sim::budget::Exceeded;

    impl Variables for BTreeMap<String, i64> {
        fn get(&self, name: &str) -> String {
            self.get(name).map(i64::to_string).unwrap_or_default()
        }
        fn put(&mut self, name: &str, value: i64) {
            self.insert(name.to_owned(), value);
        }
    }

    #[test]
    fn expressions_are_evaluated() {
        let mut vars = BTreeMap::from([("i".to_owned(), 4)]);
        let mut check = |text: &str, expected: Result<i64, &str>| {
            let found = evaluate(text, &mut vars).map_err(Printout::into_string);
            assert_eq!(found, expected.map_err(String::from), "{text}");
        };
        check("1 + 2 * 3", Ok(7));
        check("(1+2)*3 - -1", Ok(10));
        check("i % 3 == 1 && i < 5", Ok(1));
        check("i++ + i", Ok(9));
        check("i += 2, i * 2", Ok(14));
        check("3 * -2 ** 2", Ok(12));
        check("nothing", Ok(0));
        check("i > 3 ? 10 : 20", Ok(10));
        check("1 << 4 | 1", Ok(17));
        check("$i/0", Err("division by 0 (error token is \"0\")"));
        check("1 +", Err(SYNTAX));
        check("", Ok(0));
        check(&"(".repeat(10_000), Err(&Exceeded::Depth.to_string()));
        check(&"!".repeat(10_000), Err(&Exceeded::Depth.to_string()));
        check("9223372036854775807 + 1", Ok(i64::MIN));
    }
}
