//! Parses parameter expansions in braces: `${NAME:-WORD}`, `${NAME[INDEX]}` and the like.
//!
//! Models POSIX sh (2.6.2), plus arrays, indirection, substrings and replacement from bash.

use super::{ShellParser, name_len};
use crate::shell::ast::{ParamOp, Value, Word};
use crate::shell::conditional::literal;
use crate::shell::syntax_error::{SyntaxError, SyntaxErrorKind};
use orrery_api::Str;

impl ShellParser<'_> {
    /// Parses `${…}`, after the `${`.
    pub(super) fn braced(&mut self) -> Result<Value, SyntaxError> {
        self.descend()?;
        let start = self.at;
        let is_length = !self.rest().starts_with("#}") && self.eat("#");
        let is_indirect = self.dialect.is_bash() && !self.rest().starts_with("!}") && self.eat("!");
        let digits = self.rest().bytes().take_while(u8::is_ascii_digit).count();
        let len = name_len(self.rest()).max(digits);
        let name = Str::from(&self.rest()[..len]);
        self.at += len;
        let index = if self.eat("[") { Some(self.word_until(&[']'])?) } else { None };
        if index.is_some() {
            self.eat("]");
        }
        let value = match index {
            Some(index) if is_indirect => {
                matches!(literal(&index), "@" | "*").then_some(Value::Keys(name))
            }
            index if is_length => Some(Value::Length(name, index)),
            Some(index) => Some(Value::Element(name, index, self.param_op()?)),
            None if is_indirect => Some(Value::Indirect(name, self.param_op()?)),
            None => Some(Value::Variable(name, self.param_op()?)),
        };
        let is_complete = self.word_until(&['}'])?.is_empty() && len > 0;
        self.ascend();
        let source = &self.text[start..self.at];
        if !self.eat("}") {
            return Err(self.error(SyntaxErrorKind::Unclosed('}')));
        }
        Ok(value.filter(|_| is_complete).unwrap_or_else(|| Value::Unknown(source.into())))
    }

    /// Parses the operator that follows the name in `${…}`.
    fn param_op(&mut self) -> Result<ParamOp, SyntaxError> {
        let is_colon = self.eat(":");
        let Some(c) = self.rest().chars().next() else { return Ok(ParamOp::None) };
        if matches!(c, '-' | '=' | '+' | '?') {
            self.at += 1;
            return Ok(ParamOp::Fallback(c, is_colon, self.word_until(&['}'])?));
        }
        if is_colon {
            let from = self.word_until(&[':', '}'])?;
            let count = if self.eat(":") { Some(self.word_until(&['}'])?) } else { None };
            return Ok(ParamOp::Substring(from, count));
        }
        match c {
            '#' | '%' => {
                self.at += 1;
                let is_longest = self.eat(&c.to_string());
                let pattern = self.word_until(&['}'])?;
                Ok(match c {
                    '#' => ParamOp::RemovePrefix(is_longest, pattern),
                    _ => ParamOp::RemoveSuffix(is_longest, pattern),
                })
            }
            '/' => {
                self.at += 1;
                let all = self.eat("/");
                let from = self.word_until(&['/', '}'])?;
                let to = if self.eat("/") { self.word_until(&['}'])? } else { Word::new() };
                Ok(ParamOp::Replace(all, from, to))
            }
            '^' | ',' => {
                self.at += 1;
                Ok(ParamOp::ChangeCase(c == '^', self.eat(&c.to_string())))
            }
            _ => Ok(ParamOp::None),
        }
    }
}
