//! Parameter expansion: variables, array elements and their operators.
//!
//! Models POSIX sh (2.6.2) and bash.

use std::ops::Range;

use super::{Content, ExpandError, Expander, Result};
use crate::glob;
use crate::shell::ast::{ParamOp, Part, Word};
use crate::shell::conditional::literal;
use orrery_api::Str;
use orrery_sim::budget::check_size;

/// The bytes charged for compiling a pattern.
const PATTERN_BYTES: usize = 4096;

impl Expander<'_> {
    /// Expands a variable or special parameter.
    pub(super) fn parameter(&mut self, name: &str, op: &ParamOp) -> Result<Content> {
        self.maintain(name)?;
        let mut args = Vec::new();
        match (name, op) {
            ("@", ParamOp::Substring(..)) => args.push(self.shell.name.clone()),
            ("@", _) => {}
            _ => {
                let value = self.shell.is_set(name).then(|| self.shell.get(name));
                if name == "RANDOM" {
                    self.shell.advance_random();
                }
                return self.apply(name, value, op).map(Content::One);
            }
        }
        args.extend_from_slice(&self.shell.args);
        self.elements(name, args, op)
    }

    /// Expands `${NAME[INDEX]}`.
    pub(super) fn element(&mut self, name: &str, index: &Word, op: &ParamOp) -> Result<Content> {
        self.maintain(name)?;
        let array = self.array(name);
        if !matches!(literal(index), "@" | "*") {
            let value = array.element(&self.key(&array, index)?);
            return self.apply(name, value.map(|it| it.to_string()), op).map(Content::One);
        }
        Ok(match self.elements(name, array.values().to_vec(), op)? {
            Content::Many(all) if literal(index) == "*" => Content::One(self.shell.join(&all)),
            content => content,
        })
    }

    /// Applies an operator to all elements of an array.
    fn elements(&mut self, name: &str, mut all: Vec<Str>, op: &ParamOp) -> Result<Content> {
        self.allocate(all.len())?;
        match op {
            ParamOp::None => {}
            ParamOp::Fallback(kind, ..) if *kind != '+' && all.len() > 1 => {}
            ParamOp::Fallback(..) => {
                let value = (!all.is_empty()).then(|| all.join(" "));
                return self.apply(name, value, op).map(Content::One);
            }
            ParamOp::Substring(from, count) => {
                all = all[self.slice(all.len(), from, count.as_ref())?].to_vec();
            }
            _ => {
                for text in &mut all {
                    *text = self.apply(name, Some(text.to_string()), op)?.into();
                    // Each element compiles a pattern.
                    self.allocate(text.len() + PATTERN_BYTES)?;
                }
            }
        }
        Ok(Content::Many(all))
    }

    /// Returns the range that `:FROM:COUNT` selects among `len` items.
    fn slice(&mut self, len: usize, from: &Word, count: Option<&Word>) -> Result<Range<usize>> {
        let len = len as i64;
        let from = self.arithmetic(from)?;
        let from = if from < 0 { (len + from).max(0) } else { from.min(len) };
        let end = match count.map(|count| self.arithmetic(count)).transpose()? {
            Some(count) if count < 0 => len + count,
            Some(count) => from.saturating_add(count).min(len),
            None => len,
        };
        Ok(from as usize..end.max(from) as usize)
    }

    /// Applies an operator to a value, which is `None` if it is unset.
    // long: one arm for each parameter expansion operator.
    fn apply(&mut self, name: &str, value: Option<String>, op: &ParamOp) -> Result<String> {
        let is_set = value.is_some();
        let value = value.unwrap_or_default();
        self.has_read_unset |= !is_set;
        if !is_set && self.shell.options.nounset && !matches!(op, ParamOp::Fallback(..)) {
            return Err(ExpandError::Fail(format!("{name}: unbound variable").into()));
        }
        Ok(match op {
            ParamOp::None => value,
            ParamOp::Fallback(kind, empty_is_unset, word) => {
                let has_value = is_set && !(*empty_is_unset && value.is_empty());
                match (kind, has_value) {
                    ('+', true) | ('-' | '=', false) => {
                        let other = self.expand_single(word)?;
                        if *kind == '=' {
                            self.shell.set(name, &other);
                        }
                        other
                    }
                    ('+', false) => String::new(),
                    ('?', false) => {
                        let reason = self.expand_single(word)?;
                        let reason = if reason.is_empty() { "parameter not set" } else { &reason };
                        return Err(ExpandError::Fail(format!("{name}: {reason}").into()));
                    }
                    _ => value,
                }
            }
            ParamOp::RemovePrefix(longest, word) => {
                let source = glob::to_regex(&self.pattern(word)?, !longest);
                let found = find(&format!("^(?:{source})"), &value);
                found.map_or_else(|| value.clone(), |(_, end)| value[end..].to_owned())
            }
            ParamOp::RemoveSuffix(true, word) => {
                let source = glob::to_regex(&self.pattern(word)?, false);
                let found = find(&format!("(?:{source})$"), &value);
                found.map_or_else(|| value.clone(), |(start, _)| value[..start].to_owned())
            }
            ParamOp::RemoveSuffix(false, word) => {
                let source = glob::to_regex(&self.pattern(word)?, false);
                let regex = regex_lite::Regex::new(&format!("(?s)^(.*)(?:{source})$")).ok();
                let found = regex.and_then(|regex| Some(regex.captures(&value)?.get(1)?.end()));
                found.map_or_else(|| value.clone(), |end| value[..end].to_owned())
            }
            ParamOp::Replace(all, from, to) => {
                let pattern = self.pattern(from)?;
                let is_anchor = !all && matches!(from.first(), Some(Part::Plain(_)));
                let source = match pattern.split_at_checked(1).filter(|_| is_anchor) {
                    Some(("#", rest)) => format!("^{}", glob::to_regex(rest, false)),
                    Some(("%", rest)) => format!("{}$", glob::to_regex(rest, false)),
                    _ => glob::to_regex(&pattern, false),
                };
                let to = self.expand_single(to)?;
                let count = if *all { 0 } else { 1 };
                match regex_lite::Regex::new(&format!("(?s){source}")) {
                    Ok(regex) if !source.is_empty() => {
                        let hits = if *all { regex.find_iter(&value).count() } else { 1 };
                        check_size(hits.saturating_mul(to.len()))?;
                        let with = regex_lite::NoExpand(&to);
                        regex.replacen(&value, count, with).into_owned()
                    }
                    _ => value,
                }
            }
            ParamOp::Substring(from, count) => {
                let range = self.slice(value.chars().count(), from, count.as_ref())?;
                value.chars().take(range.end).skip(range.start).collect()
            }
            ParamOp::ChangeCase(is_upper, is_all) => {
                let first = value.chars().next().map_or(0, char::len_utf8);
                let (head, tail) = value.split_at(if *is_all { value.len() } else { first });
                (if *is_upper { head.to_uppercase() } else { head.to_lowercase() }) + tail
            }
        })
    }
}

fn find(source: &str, text: &str) -> Option<(usize, usize)> {
    let regex = regex_lite::Regex::new(&format!("(?s){source}")).ok()?;
    regex.find(text).map(|found| (found.start(), found.end()))
}
