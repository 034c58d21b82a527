//! Indexed and associative arrays, and assignments to their elements.
//!
//! Models bash 5.2.

use std::sync::Arc;

use super::{ExpandError, Expander, Result};
use crate::list_size;
use crate::shell::ast::{Part, Word};
use crate::shell::lex::is_name;
use crate::shell::state::Var;
use orrery_api::Str;
use orrery_sim::declined;

/// Returns the place of a key in bash's hash table, which decides the order of the keys: FNV-1
/// modulo the table's initial size.
fn bucket(key: &str) -> u32 {
    let mix = |hash: u32, byte: u8| hash.wrapping_mul(16_777_619) ^ byte as i8 as u32;
    key.bytes().fold(2_166_136_261, mix) % 1024
}

impl Var {
    /// Creates an array variable.
    pub fn list(list: Arc<[Str]>) -> Self {
        Self {
            text: list.first().cloned().unwrap_or_default(),
            list: Some(list),
            ..Self::default()
        }
    }

    /// Returns the elements. A scalar counts as one.
    pub fn values(&self) -> Arc<[Str]> {
        self.list.clone().unwrap_or_else(|| [self.text.clone()].into())
    }

    pub fn keys(&self) -> Vec<Str> {
        let indices = || (0..self.values().len()).map(|at| at.to_string().into()).collect();
        self.keys.as_deref().map_or_else(indices, <[Str]>::to_vec)
    }

    pub fn element(&self, key: &str) -> Option<Str> {
        let at = match &self.keys {
            Some(keys) => keys.iter().position(|known| known == key)?,
            None => key.parse().ok()?,
        };
        self.values().get(at).cloned()
    }

    /// Sets or removes an element.
    pub fn set_element(&mut self, key: &str, value: Option<Str>) {
        let mut keys = self.keys();
        let mut values = self.values().to_vec();
        let found = keys.iter().position(|known| known == key);
        let own_bucket = bucket(key);
        let follows = |known: &Str| match self.is_associative {
            true => bucket(known) >= own_bucket,
            false => (known.len(), &**known) > (key.len(), key),
        };
        let at = found.or_else(|| keys.iter().position(follows)).unwrap_or(keys.len());
        let replaced = at..at + usize::from(found.is_some());
        keys.splice(replaced.clone(), value.as_ref().map(|_| key.into()));
        values.splice(replaced, value);
        (self.keys, self.list) = (Some(keys.into()), Some(values.into()));
        self.text = self.element("0").unwrap_or_default();
    }

    /// Returns the index after the last one of an indexed array.
    fn end(&self) -> i64 {
        match &self.keys {
            Some(keys) => keys
                .last()
                .and_then(|key| key.parse::<i64>().ok())
                .map_or(0, |it| it.saturating_add(1)),
            None => self.values().len() as i64,
        }
    }
}

/// The parts of `NAME[INDEX]=VALUE`. In an array literal, the name is empty.
pub(super) struct ElementAssignment {
    pub name: Str,
    index: Word,
    appends: bool,
    value: Word,
}

impl ElementAssignment {
    pub(super) fn parse(word: &Word) -> Option<Self> {
        let Part::Plain(first) = word.first()? else { return None };
        let (name, start) =
            first.split_once('[').filter(|(name, _)| name.is_empty() || is_name(name))?;
        let mut parts = [&[Part::Plain(start.into())], &word[1..]].concat();
        let (at, (before, after)) = parts.iter().enumerate().find_map(|(at, part)| match part {
            Part::Plain(text) => Some((at, text.split_once(']')?)),
            _ => None,
        })?;
        let value = Part::Plain(after.strip_prefix("+=").or(after.strip_prefix('='))?.into());
        let appends = after.starts_with('+');
        let last = Part::Plain(before.into());
        let value = [value].into_iter().chain(parts.split_off(at + 1)).collect();
        parts[at] = last;
        Some(Self { name: name.into(), index: parts, appends, value })
    }
}

impl Expander<'_> {
    /// Returns an array, or an empty one if the variable is unset.
    pub(super) fn array(&self, name: &str) -> Var {
        self.shell.vars.get(name).cloned().unwrap_or_else(|| Var::list(Arc::default()))
    }

    /// Expands a subscript. A negative index counts from the end.
    pub(super) fn key(&mut self, array: &Var, index: &Word) -> Result<String> {
        if array.is_associative {
            return self.expand_single(index);
        }
        match self.arithmetic(index)? {
            at @ 0.. => Ok(at.to_string()),
            at if at + array.end() >= 0 => Ok((at + array.end()).to_string()),
            _ => Ok(i64::MAX.to_string()),
        }
    }

    pub(super) fn assign_element(&mut self, array: &mut Var, to: &ElementAssignment) -> Result<()> {
        let key = self.key(array, &to.index)?;
        let before = array.element(&key).filter(|_| to.appends).unwrap_or_default();
        let value = before.to_string() + &self.expand_single(&to.value)?;
        self.store(array, &key, value.into())
    }

    fn store(&mut self, array: &mut Var, key: &str, value: Str) -> Result<()> {
        self.allocate(list_size(&array.values()) + key.len())?;
        array.set_element(key, Some(value));
        Ok(())
    }

    /// Expands `NAME=(…)`, or `NAME+=(…)` if it `appends`.
    pub(super) fn array_literal(
        &mut self,
        name: &str,
        appends: bool,
        words: &[Word],
    ) -> Result<Var> {
        let mut array = self.array(name);
        if !appends {
            array = Var { is_associative: array.is_associative, ..Var::list(Arc::default()) };
        }
        let keyed = |word| ElementAssignment::parse(word).filter(|it| it.name.is_empty());
        if array.keys.is_none()
            && words.iter().all(|word| keyed(word).is_none())
            && !array.is_associative
        {
            return Ok(Var::list(
                array.values().iter().cloned().chain(self.words(words)?).collect(),
            ));
        }
        for word in words {
            if let Some(assignment) = keyed(word) {
                self.assign_element(&mut array, &assignment)?;
            } else if array.is_associative {
                return Err(ExpandError::Fail(declined!(
                    "{name}: an element without a key is not simulated"
                )));
            } else {
                for value in self.words(std::slice::from_ref(word))? {
                    let key = array.end().to_string();
                    self.store(&mut array, &key, value)?;
                }
            }
        }
        Ok(array)
    }
}
