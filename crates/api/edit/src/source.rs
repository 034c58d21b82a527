//! A parsed text, and the order in which the ways to edit it are tried: the least change first.

use orrery_api::{Path, Step, Value};
use orrery_manifest::{Document, SpanTree, read, to_yaml};

use crate::endings::values;
use crate::{Edit, has, lines, slot, value_at};

/// A text with LF line ends, and one of its documents.
pub(crate) struct Source<'a> {
    pub text: &'a str,
    pub lines: Vec<String>,
    /// The byte offset of each line.
    pub starts: Vec<usize>,
    pub documents: Vec<Document>,
    pub index: usize,
}

impl<'a> Source<'a> {
    pub(crate) fn read(text: &'a str, index: usize) -> Option<Self> {
        let (documents, None) = read(text) else { return None };
        let starts = [0].into_iter().chain(text.match_indices('\n').map(|(at, _)| at + 1));
        let starts = starts.collect();
        let source = Self { text, lines: lines::owned(text), starts, documents, index };
        (index < source.documents.len().max(1)).then_some(source)
    }

    pub(crate) fn value(&self) -> &Value {
        self.documents.get(self.index).map_or(Value::null(), |it| &it.value)
    }

    pub(crate) fn spans(&self) -> &SpanTree {
        &self.documents[self.index].spot
    }

    pub(crate) fn is_json(&self) -> bool {
        self.text.trim_start().starts_with('{')
    }

    /// Returns the first text in which the document is `wanted`, and the others are unchanged.
    pub(crate) fn first_of(&self, attempts: Vec<String>, wanted: &Value) -> Option<String> {
        let mut all: Vec<Value> = self.documents.iter().map(|it| it.value.clone()).collect();
        all.resize(all.len().max(1), Value::Null);
        all[self.index] = wanted.clone();
        attempts.into_iter().find(|text| values(text).as_ref() == Some(&all))
    }

    /// Returns the lines as a text, if the document then is `wanted`.
    pub(crate) fn verified(&self, lines: &[String], wanted: &Value) -> Option<String> {
        let ended = lines::join(lines);
        let unended = (!self.text.ends_with('\n')).then(|| lines.join("\n"));
        self.first_of(unended.into_iter().chain([ended]).collect(), wanted)
    }

    pub(crate) fn edit(&self, edit: &Edit) -> Option<String> {
        let mut wanted = self.value().clone();
        edit.apply_to(&mut wanted)?;
        if self.documents.is_empty() {
            let text = self.lines.iter().flat_map(|it| [it, "\n"]).collect::<String>();
            return self.first_of(vec![text + &to_yaml(&wanted)], &wanted);
        }
        match edit {
            _ if wanted == *self.value() => Some(self.text.to_owned()),
            Edit::Set(path, value) => self.set_parts(path, value, &wanted),
            Edit::Remove(paths) => self.remove(paths, &wanted),
            Edit::Move(from, to) => self.relocate(from, to, &wanted),
        }
    }

    /// Changes only the entries of a map or a list that differ, so that the others keep their text.
    fn set_parts(&self, path: &Path, new: &Value, wanted: &Value) -> Option<String> {
        let mut parts = Vec::new();
        match (value_at(self.value(), &path.0), new) {
            (Value::Map(old), Value::Map(new)) if !old.is_empty() && !new.is_empty() => {
                for (key, value) in new.iter().filter(|(key, it)| old.get(key) != Some(it)) {
                    parts.push(Edit::Set(path.key(key.clone()), value.clone()));
                }
                for (key, _) in old.iter().filter(|(key, _)| !new.contains_key(key)) {
                    parts.push(Edit::Remove(vec![path.key(key.clone())]));
                }
            }
            (Value::List(old), Value::List(new)) if (1..=new.len()).contains(&old.len()) => {
                for (at, item) in new.iter().enumerate().filter(|(at, it)| old.get(*at) != Some(it))
                {
                    let path = Path([&path.0[..], &[Step::Index(at)]].concat());
                    parts.push(Edit::Set(path, item.clone()));
                }
            }
            _ => return self.set(&path.0, wanted),
        }
        let edited = crate::apply(self.text, self.index, &parts);
        self.first_of(Vec::from_iter(edited), wanted).or_else(|| self.set(&path.0, wanted))
    }

    /// Writes the value that `wanted` has at a path.
    fn set(&self, path: &[Step], wanted: &Value) -> Option<String> {
        let depth = (0..=path.len()).rfind(|depth| has(self.value(), &path[..*depth]))?;
        let (known, rest) = path.split_at(depth);
        let new = value_at(wanted, known);
        let next = rest.first().filter(|_| !value_at(self.value(), known).is_empty());
        let in_block_style = match next {
            Some(Step::Key(key)) if depth == 0 => self.add_to_root(key, wanted),
            None if matches!(new, Value::Map(_) | Value::List(_)) => {
                self.change_dashes(known, wanted).or_else(|| self.rewrite_entry(known, wanted))
            }
            _ => None,
        };
        let inline = || match next {
            Some(Step::Key(key)) => {
                self.insertions(known, &Value::map([(key.clone(), new.at(key).clone())]))
            }
            Some(Step::Index(_)) => self.additions(known, new.items().last()?),
            None => self.replacements(known, new),
        };
        in_block_style
            .or_else(|| self.first_of(inline()?, wanted))
            .or_else(|| self.rewrite(known, wanted))
    }

    fn remove(&self, paths: &[Path], wanted: &Value) -> Option<String> {
        let parent = paths.first()?.0.split_last()?.1;
        self.remove_lines(paths, true)
            .or_else(|| self.remove_inline(paths, wanted))
            .or_else(|| self.rewrite(parent, wanted))
    }

    fn remove_inline(&self, paths: &[Path], wanted: &Value) -> Option<String> {
        let [path] = paths else {
            let each: Vec<Edit> = paths.iter().map(|it| Edit::Remove(vec![it.clone()])).collect();
            return crate::apply(self.text, self.index, &each);
        };
        let outermost = crate::path::take(&mut self.value().clone(), &path.0)?;
        self.first_of(self.removals(outermost)?, wanted)
    }

    fn relocate(&self, from: &Path, to: &Path, wanted: &Value) -> Option<String> {
        if !has(self.value(), &from.0) || !value_at(self.value(), &to.0).is_empty() {
            return None;
        }
        let mut with_copy = self.value().clone();
        *slot(&mut with_copy, &to.0)? = value_at(self.value(), &from.0).clone();
        let from_only = std::slice::from_ref(from);
        // The copied lines have their comments with them.
        let moving_lines = || {
            let copied = self.copy_lines(&from.0, &to.0, &with_copy)?;
            Source::read(&copied, self.index)?.remove_lines(from_only, false)
        };
        self.rename(&from.0, &to.0, wanted).or_else(moving_lines).or_else(|| {
            let copied = self.set(&to.0, &with_copy)?;
            Source::read(&copied, self.index)?.remove(from_only, wanted)
        })
    }
}
