//! Arithmetic expansion: `$((i + 1))`, `((i++))` and array subscripts.
//!
//! Models arithmetic in POSIX sh and bash: wrapping 64-bit integers.
//!
//! Invariant: nesting depth is bounded, and no expression panics.

/// The variables that an expression can read and assign.
pub trait Names {
    /// Returns the value of a variable.
    fn get(&self, name: &str) -> String;
    /// Assigns a variable.
    fn put(&mut self, name: &str, value: i64);
}

/// Maximum nesting depth of an expression.
const DEPTH_MAX: u32 = 32;

/// Binary operators by precedence, lowest first.
const LEVELS: [&[&str]; 10] = [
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
pub fn evaluate(text: &str, names: &mut dyn Names) -> Result<i64, &'static str> {
    let mut sum = Sum { rest: text, names, depth: 0 };
    sum.rest = sum.rest.trim_start();
    if sum.rest.is_empty() {
        return Ok(0);
    }
    let mut value = sum.assignment()?;
    while sum.takes(",") {
        value = sum.assignment()?;
    }
    if sum.rest.trim().is_empty() { Ok(value) } else { Err(SYNTAX) }
}

const SYNTAX: &str = "arithmetic syntax error";

struct Sum<'a> {
    rest: &'a str,
    names: &'a mut dyn Names,
    depth: u32,
}

impl Sum<'_> {
    fn takes(&mut self, mark: &str) -> bool {
        let rest = self.rest.trim_start();
        let found = rest.strip_prefix(mark);
        if let Some(rest) = found {
            self.rest = rest;
        }
        found.is_some()
    }

    fn assignment(&mut self) -> Result<i64, &'static str> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("nesting is too deep");
        }
        self.rest = self.rest.trim_start();
        let len = word_len(self.rest);
        let (name, behind) = self.rest.split_at(len);
        let behind = behind.trim_start();
        let is_variable = name.starts_with(|c: char| !c.is_ascii_digit());
        let operator = ["+=", "-=", "*=", "/=", "%=", "="].into_iter().find(|operator| {
            behind.starts_with(operator) && !(*operator == "=" && behind.starts_with("=="))
        });
        let value = match operator.filter(|_| len > 0 && is_variable) {
            Some(operator) => {
                self.rest = &behind[operator.len()..];
                let right = self.assignment()?;
                let value = match operator.strip_suffix('=') {
                    Some("") | None => right,
                    Some(operator) => apply(operator, self.value(name), right)?,
                };
                self.names.put(name, value);
                value
            }
            None => self.choice()?,
        };
        self.depth -= 1;
        Ok(value)
    }

    fn choice(&mut self) -> Result<i64, &'static str> {
        let condition = self.level(0)?;
        if !self.takes("?") {
            return Ok(condition);
        }
        let then = self.assignment()?;
        if !self.takes(":") {
            return Err(SYNTAX);
        }
        let otherwise = self.assignment()?;
        Ok(if condition != 0 { then } else { otherwise })
    }

    fn level(&mut self, level: usize) -> Result<i64, &'static str> {
        let Some(operators) = LEVELS.get(level) else { return self.atom() };
        let mut left = self.level(level + 1)?;
        loop {
            let rest = self.rest.trim_start();
            let found = operators.iter().find(|operator| {
                let behind = rest.strip_prefix(**operator);
                // An operator must not match the start of a longer one, such as `&` in `&&` or `+`
                // in `+=`.
                let longer = behind.is_some_and(|behind| {
                    behind.starts_with(['=', '&', '|', '<', '>'])
                        && !(operator.len() == 2 && behind.starts_with('='))
                });
                behind.is_some() && !longer
            });
            let Some(operator) = found else { return Ok(left) };
            self.rest = &rest[operator.len()..];
            let right = self.level(level + 1)?;
            left = apply(operator, left, right)?;
        }
    }

    fn atom(&mut self) -> Result<i64, &'static str> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("nesting is too deep");
        }
        let value = self.inner()?;
        self.depth -= 1;
        Ok(value)
    }

    fn inner(&mut self) -> Result<i64, &'static str> {
        if self.takes("(") {
            let value = self.assignment()?;
            return if self.takes(")") { Ok(value) } else { Err(SYNTAX) };
        }
        for (mark, step) in [("++", 1), ("--", -1)] {
            if self.takes(mark) {
                let name = self.word()?;
                let value = self.value(&name).wrapping_add(step);
                self.names.put(&name, value);
                return Ok(value);
            }
        }
        if self.takes("-") {
            return Ok(self.atom()?.wrapping_neg());
        }
        if self.takes("+") {
            return self.atom();
        }
        if self.takes("!") {
            return Ok(i64::from(self.atom()? == 0));
        }
        if self.takes("~") {
            return Ok(!self.atom()?);
        }
        let word = self.word()?;
        if word.starts_with(|c: char| c.is_ascii_digit()) {
            return number(&word).ok_or("value too great for base");
        }
        let value = self.value(&word);
        for (mark, step) in [("++", 1), ("--", -1)] {
            if self.takes(mark) {
                self.names.put(&word, value.wrapping_add(step));
            }
        }
        Ok(value)
    }

    fn word(&mut self) -> Result<String, &'static str> {
        let rest = self.rest.trim_start().trim_start_matches('$');
        let (word, rest) = rest.split_at(word_len(rest));
        self.rest = rest;
        if word.is_empty() { Err(SYNTAX) } else { Ok(word.to_owned()) }
    }

    fn value(&self, name: &str) -> i64 {
        number(self.names.get(name).trim()).unwrap_or(0)
    }
}

fn word_len(text: &str) -> usize {
    text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len())
}

/// Parses `12`, `-3`, `0x1f` or `017`.
fn number(text: &str) -> Option<i64> {
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => (-1, digits),
        None => (1, text),
    };
    let value = match digits.strip_prefix("0x") {
        Some(hex) => i64::from_str_radix(hex, 16).ok()?,
        None if digits.len() > 1 && digits.starts_with('0') => {
            i64::from_str_radix(digits, 8).ok()?
        }
        None => digits.parse().ok()?,
    };
    Some(value.wrapping_mul(sign))
}

fn apply(operator: &str, left: i64, right: i64) -> Result<i64, &'static str> {
    const NOTHING: &str = "division by 0 (error token is \"0\")";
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
        "/" if right == 0 => return Err(NOTHING),
        "/" => left.wrapping_div(right),
        _ if right == 0 => return Err(NOTHING),
        _ => left.wrapping_rem(right),
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    impl Names for BTreeMap<String, i64> {
        fn get(&self, name: &str) -> String {
            self.get(name).map(i64::to_string).unwrap_or_default()
        }
        fn put(&mut self, name: &str, value: i64) {
            self.insert(name.to_owned(), value);
        }
    }

    #[test]
    fn sums() {
        let mut names = BTreeMap::from([("i".to_owned(), 4)]);
        let mut check = |text: &str, expected: Result<i64, &str>| {
            assert_eq!(evaluate(text, &mut names), expected, "{text}");
        };
        check("1 + 2 * 3", Ok(7));
        check("(1+2)*3 - -1", Ok(10));
        check("i % 3 == 1 && i < 5", Ok(1));
        check("i++ + i", Ok(9));
        check("i += 2, i * 2", Ok(14));
        check("nothing", Ok(0));
        check("i > 3 ? 10 : 20", Ok(10));
        check("1 << 4 | 1", Ok(17));
        check("$i/0", Err("division by 0 (error token is \"0\")"));
        check("1 +", Err(SYNTAX));
        check("", Ok(0));
        check(&"(".repeat(10_000), Err("nesting is too deep"));
        check(&"!".repeat(10_000), Err("nesting is too deep"));
        check("9223372036854775807 + 1", Ok(i64::MIN));
    }
}
