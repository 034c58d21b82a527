//! Word expansion: turns parsed words into program arguments.
//!
//! Models the expansions of POSIX sh and bash in order: brace expansion, parameter expansion and
//! substitutions, field splitting, pathname expansion. A command substitution
//! [suspends](ExpandError::NeedsOutput) the expansion, which restarts once the output is known.
//!
//! Invariant: the total size of the expanded words is roughly bounded by [`BYTES_MAX`].

use std::sync::Arc;

use super::brace;
use super::lex::is_name;
use super::state::{Shell, Var};
use super::sum;
use super::tree::{Change, Part, Redirect, Script, Value, Word};
use crate::files::{Files, whole};
use crate::{BYTES_MAX, glob};
use orrery_api::Str;

/// The reason an expansion did not complete.
pub enum Pause {
    /// This command substitution must run first.
    Run(Script),
    /// The expansion failed with this message.
    Fail(String),
}

type Result<T> = std::result::Result<T, Pause>;

/// A simple command after expansion.
#[derive(Default)]
pub struct Ready {
    /// The leading variable assignments.
    pub assigned: Vec<(Str, Var)>,
    pub words: Vec<Str>,
    /// The redirections.
    pub targets: Vec<Target>,
}

/// A redirection after expansion.
#[derive(Clone, PartialEq, Debug)]
pub enum Target {
    To(u8, String, bool),
    Same(u8, u8),
    Both(String, bool),
    From(String),
    Text(String),
}

/// The state of one expansion pass.
pub struct Expander<'a> {
    pub shell: &'a mut Shell,
    pub files: &'a dyn Files,
    /// The output of the command substitutions run so far, in order.
    pub results: &'a [Str],
    pub used: usize,
}

/// A field under construction, as text and as a glob pattern.
#[derive(Default)]
struct Field {
    text: String,
    pattern: String,
    is_pattern: bool,
}

impl Field {
    fn add(&mut self, text: &str, is_quoted: bool) {
        self.text.push_str(text);
        if is_quoted {
            self.pattern.push_str(&literal(text));
        } else {
            self.is_pattern |= glob::is_pattern(text);
            self.pattern.push_str(text);
        }
    }
}

/// Escapes glob characters so that the pattern matches only `text`.
fn literal(text: &str) -> String {
    text.chars().fold(String::new(), |mut all, c| {
        match c {
            '*' | '?' | '[' => all.extend(['[', c, ']']),
            c => all.push(c),
        }
        all
    })
}

/// The value of a parameter or substitution.
enum Content {
    One(String),
    Many(Vec<Str>),
}

impl Expander<'_> {
    /// Expands a simple command.
    pub fn simple(&mut self, words: &[Word], redirects: &[Redirect]) -> Result<Ready> {
        let mut ready = Ready::default();
        let mut at = 0;
        while let Some((name, adds, value)) = words.get(at).and_then(assignment) {
            let value = self.assigned(&name, adds, &value)?;
            // Each assignment is visible to the following ones.
            self.shell.vars.insert(name.clone(), value.clone());
            ready.assigned.push((name, value));
            at += 1;
        }
        let is_test = matches!(words.get(at).map(|word| &word[..]), Some([Part::Plain(text)]) if text == "[[");
        ready.words =
            if is_test { self.compared(&words[at..])? } else { self.words(&words[at..])? };
        ready.targets = self.targets(redirects)?;
        Ok(ready)
    }

    /// Expands redirections.
    pub fn targets(&mut self, redirects: &[Redirect]) -> Result<Vec<Target>> {
        let mut targets = Vec::new();
        for redirect in redirects {
            targets.push(match redirect {
                Redirect::To(stream, word, adds) => Target::To(*stream, self.one(word)?, *adds),
                Redirect::Same(stream, other) => Target::Same(*stream, *other),
                Redirect::Both(word, adds) => Target::Both(self.one(word)?, *adds),
                Redirect::From(word) => Target::From(self.one(word)?),
                Redirect::Text(word, is_line) => {
                    Target::Text(self.one(word)? + if *is_line { "\n" } else { "" })
                }
            });
        }
        Ok(targets)
    }

    /// Expands the words of `[[ … ]]` without field splitting. The right side of `=`, `==` or `!=`
    /// is a pattern.
    fn compared(&mut self, words: &[Word]) -> Result<Vec<Str>> {
        let mut all: Vec<Str> = Vec::new();
        for word in words {
            let is_pattern =
                all.last().is_some_and(|last| matches!(last.as_str(), "=" | "==" | "!="));
            let text = if is_pattern { self.pattern(word)? } else { self.one(word)? };
            all.push(text.into());
        }
        Ok(all)
    }

    fn assigned(&mut self, name: &str, adds: bool, value: &Word) -> Result<Var> {
        let before = self.shell.vars.get(name).cloned().filter(|_| adds);
        if let [Part::Value(Value::List(words), _)] = &value[..] {
            let old = before.and_then(|var| var.list).unwrap_or_default();
            let list = old.iter().cloned().chain(self.words(words)?).collect();
            return Ok(Var::list(list));
        }
        let text = before.map(|var| var.text.to_string()).unwrap_or_default();
        Ok(Var::from((text + &self.one(value)?).as_str()))
    }

    /// Expands words into program arguments.
    pub fn words(&mut self, words: &[Word]) -> Result<Vec<Str>> {
        /// Declaration builtins, whose assignment arguments are not field-split.
        const SETTING: [&str; 6] = ["alias", "declare", "export", "local", "readonly", "typeset"];
        let (mut all, mut bytes): (Vec<Str>, usize) = (Vec::new(), 0);
        for word in words {
            let sets = all.first().is_some_and(|name| SETTING.contains(&name.as_str()));
            if sets && assignment(word).is_some() {
                all.push(self.one(word)?.into());
                continue;
            }
            let several = match self.shell.dialect.is_bash() {
                true => brace::words(word),
                false => vec![word.clone()],
            };
            for word in &several {
                for field in self.fields(word)? {
                    let found = match field.is_pattern {
                        true => matching(self.files, &self.shell.here, &field.pattern),
                        false => Vec::new(),
                    };
                    bytes += field.text.len() + 1;
                    if bytes > BYTES_MAX {
                        return Err(Pause::Fail("argument list too long".to_owned()));
                    }
                    match found.is_empty() {
                        true => all.push(field.text.into()),
                        false => all.extend(found.into_iter().map(Str::from)),
                    }
                }
            }
        }
        Ok(all)
    }

    fn fields(&mut self, word: &Word) -> Result<Vec<Field>> {
        let mut done: Vec<Field> = Vec::new();
        let mut current: Option<Field> = None;
        for (at, part) in word.iter().enumerate() {
            match part {
                Part::Plain(text) => {
                    let text = if at == 0 { self.below_home(text) } else { text.to_string() };
                    current.get_or_insert_default().add(&text, false);
                }
                Part::Quoted(text) => current.get_or_insert_default().add(text, true),
                Part::Value(value, is_quoted) => match (self.value(value)?, is_quoted) {
                    (Content::One(text), true) => {
                        current.get_or_insert_default().add(&text, true);
                    }
                    (Content::One(text), false) => split(&text, &mut current, &mut done),
                    (Content::Many(all), _) => {
                        for (at, text) in all.iter().enumerate() {
                            if at > 0 {
                                done.extend(current.take());
                            }
                            match is_quoted {
                                true => current.get_or_insert_default().add(text, true),
                                false => split(text, &mut current, &mut done),
                            }
                        }
                    }
                },
            }
        }
        done.extend(current);
        Ok(done)
    }

    /// Performs tilde expansion.
    fn below_home(&self, text: &str) -> String {
        let rest = text.strip_prefix('~').filter(|rest| rest.is_empty() || rest.starts_with('/'));
        rest.map_or_else(|| text.to_owned(), |rest| self.shell.get("HOME") + rest)
    }

    /// Expands a word to a single string, without field splitting or globbing.
    pub fn one(&mut self, word: &Word) -> Result<String> {
        let mut all = String::new();
        for (at, part) in word.iter().enumerate() {
            match part {
                Part::Plain(text) if at == 0 => all.push_str(&self.below_home(text)),
                Part::Plain(text) | Part::Quoted(text) => all.push_str(text),
                Part::Value(value, _) => match self.value(value)? {
                    Content::One(text) => all.push_str(&text),
                    Content::Many(texts) => all.push_str(&texts.join(" ")),
                },
            }
            if all.len() > BYTES_MAX {
                return Err(Pause::Fail("argument list too long".to_owned()));
            }
        }
        Ok(all)
    }

    /// Expands a word to a glob pattern, escaping its quoted parts.
    pub fn pattern(&mut self, word: &Word) -> Result<String> {
        let mut all = String::new();
        for part in word {
            match part {
                Part::Plain(text) => all.push_str(text),
                Part::Quoted(text) => all.push_str(&literal(text)),
                Part::Value(value, is_quoted) => {
                    let text = match self.value(value)? {
                        Content::One(text) => text,
                        Content::Many(texts) => texts.join(" "),
                    };
                    all.push_str(&if *is_quoted { literal(&text) } else { text });
                }
            }
        }
        Ok(all)
    }

    /// Expands and evaluates an arithmetic expression.
    pub fn sum(&mut self, word: &Word) -> Result<i64> {
        let text = self.one(word)?;
        sum::evaluate(&text, self.shell)
            .map_err(|why| Pause::Fail(format!("{}: {why}", text.trim())))
    }

    fn value(&mut self, value: &Value) -> Result<Content> {
        Ok(Content::One(match value {
            Value::Output(script) => self.output(script)?.trim_end_matches('\n').to_owned(),
            Value::File(script) => {
                let text = self.output(script)?;
                self.shell.given(text)
            }
            Value::Sum(sum) => self.sum(sum)?.to_string(),
            Value::List(words) => return Ok(Content::Many(self.words(words)?)),
            Value::Length(name, None) => self.shell.get(name).chars().count().to_string(),
            Value::Length(name, Some(_)) => self.shell.list(name).len().to_string(),
            Value::Element(name, index) => {
                let all = self.shell.list(name);
                if matches!(&index[..], [Part::Plain(text)] if matches!(text.as_str(), "@" | "*")) {
                    return Ok(Content::Many(all.to_vec()));
                }
                let at = usize::try_from(self.sum(index)?).unwrap_or(usize::MAX);
                all.get(at).map(Str::to_string).unwrap_or_default()
            }
            Value::Variable(name, Change::None) if name == "@" => {
                return Ok(Content::Many(self.shell.args.to_vec()));
            }
            Value::Variable(name, change) => {
                let text = self.changed(name, change)?;
                if name == "RANDOM" {
                    self.shell.draw();
                }
                text
            }
        }))
    }

    fn output(&mut self, script: &Script) -> Result<Str> {
        let known = self.results.get(self.used).cloned();
        self.used += 1;
        known.ok_or_else(|| Pause::Run(script.clone()))
    }

    // long: one arm for each parameter expansion operator.
    fn changed(&mut self, name: &str, change: &Change) -> Result<String> {
        let (value, is_set) = (self.shell.get(name), self.shell.is_set(name));
        if !is_set && self.shell.flags.needs_set && !matches!(change, Change::Otherwise(..)) {
            return Err(Pause::Fail(format!("{name}: unbound variable")));
        }
        Ok(match change {
            Change::None => value,
            Change::Otherwise(kind, counts_empty, word) => {
                let is_there = is_set && !(*counts_empty && value.is_empty());
                match (kind, is_there) {
                    ('+', true) | ('-' | '=', false) => {
                        let other = self.one(word)?;
                        if *kind == '=' {
                            self.shell.set(name, &other);
                        }
                        other
                    }
                    ('+', false) => String::new(),
                    ('?', false) => {
                        let why = self.one(word)?;
                        let why = if why.is_empty() { "parameter not set" } else { &why };
                        return Err(Pause::Fail(format!("{name}: {why}")));
                    }
                    _ => value,
                }
            }
            Change::WithoutStart(longest, word) => {
                let source = glob::expression(&self.pattern(word)?, !longest);
                let found = find(&format!("^(?:{source})"), &value);
                found.map_or_else(|| value.clone(), |(_, end)| value[end..].to_owned())
            }
            Change::WithoutEnd(true, word) => {
                let source = glob::expression(&self.pattern(word)?, false);
                let found = find(&format!("(?:{source})$"), &value);
                found.map_or_else(|| value.clone(), |(start, _)| value[..start].to_owned())
            }
            Change::WithoutEnd(false, word) => {
                let source = glob::expression(&self.pattern(word)?, false);
                let regex = regex_lite::Regex::new(&format!("(?s)^(.*)(?:{source})$")).ok();
                let found = regex.and_then(|regex| Some(regex.captures(&value)?.get(1)?.end()));
                found.map_or_else(|| value.clone(), |end| value[..end].to_owned())
            }
            Change::Replaced(all, from, to) => {
                let source = glob::expression(&self.pattern(from)?, false);
                let to = self.one(to)?;
                let count = if *all { 0 } else { 1 };
                match regex_lite::Regex::new(&format!("(?s){source}")) {
                    Ok(regex) if !source.is_empty() => {
                        let hits = regex.find_iter(&value).count();
                        if hits.saturating_mul(to.len()) > BYTES_MAX {
                            return Err(Pause::Fail("argument list too long".to_owned()));
                        }
                        let with = regex_lite::NoExpand(&to);
                        regex.replacen(&value, count, with).into_owned()
                    }
                    _ => value,
                }
            }
            Change::Slice(from, count) => {
                let letters: Vec<char> = value.chars().collect();
                let len = letters.len() as i64;
                let from = self.sum(from)?;
                let from = if from < 0 { (len + from).max(0) } else { from.min(len) };
                let count = count.as_ref().map(|count| self.sum(count)).transpose()?;
                let end = match count {
                    Some(count) if count < 0 => len + count,
                    Some(count) => from.saturating_add(count).min(len),
                    None => len,
                };
                letters[from as usize..end.max(from) as usize].iter().collect()
            }
            Change::Cased(true) => value.to_uppercase(),
            Change::Cased(false) => value.to_lowercase(),
        })
    }
}

fn find(source: &str, text: &str) -> Option<(usize, usize)> {
    let regex = regex_lite::Regex::new(&format!("(?s){source}")).ok()?;
    regex.find(text).map(|found| (found.start(), found.end()))
}

/// Performs field splitting on `text`, continuing the `current` field.
fn split(text: &str, current: &mut Option<Field>, done: &mut Vec<Field>) {
    let mut pieces = text.split([' ', '\t', '\n']).peekable();
    while let Some(piece) = pieces.next() {
        if !piece.is_empty() {
            current.get_or_insert_default().add(piece, false);
        }
        if pieces.peek().is_some() {
            done.extend(current.take());
        }
    }
}

/// Splits an assignment word into the name, whether it appends (`+=`), and the value.
pub fn assignment(word: &Word) -> Option<(Str, bool, Word)> {
    let (first, rest) = word.split_first()?;
    let Part::Plain(text) = first else { return None };
    let (name, value) = text.split_once('=')?;
    let (name, adds) = match name.strip_suffix('+') {
        Some(name) => (name, true),
        None => (name, false),
    };
    let value = (!value.is_empty()).then(|| Part::Plain(value.into()));
    is_name(name)
        .then(|| (name.into(), adds, value.into_iter().chain(rest.iter().cloned()).collect()))
}

/// Performs pathname expansion: returns the paths that match `pattern`, in order.
pub fn matching(files: &dyn Files, here: &str, pattern: &str) -> Vec<String> {
    /// Maximum number of path components with wildcards. `MATCHES_MAX` limits the results.
    const PATTERNS_MAX: usize = 8;
    const FOUND_MAX: usize = 1000;
    let mut found = vec![String::new()];
    let parts: Vec<&str> = pattern.split('/').collect();
    if parts.iter().filter(|part| glob::is_pattern(part)).count() > PATTERNS_MAX {
        return Vec::new();
    }
    for (at, part) in parts.iter().enumerate() {
        let slash = if at + 1 < parts.len() { "/" } else { "" };
        if !glob::is_pattern(part) {
            found.iter_mut().for_each(|start| *start += &format!("{part}{slash}"));
            continue;
        }
        let mut next = Vec::new();
        for start in &found {
            let inside = files.list(&whole(here, start)).unwrap_or_default();
            next.extend(inside.into_iter().filter_map(|(name, entry)| {
                let is_hidden = name.starts_with('.') && !part.starts_with('.');
                let fits = slash.is_empty() || entry.is_folder();
                let is_meant = !is_hidden && fits && glob::matches(part, &name);
                is_meant.then(|| format!("{start}{name}{slash}"))
            }));
        }
        next.truncate(FOUND_MAX);
        found = next;
    }
    found.retain(|name| files.entry(&whole(here, name)).is_ok());
    found
}

impl sum::Names for Shell {
    fn get(&self, name: &str) -> String {
        Shell::get(self, name)
    }

    fn put(&mut self, name: &str, value: i64) {
        self.set(name, &value.to_string());
    }
}

impl Var {
    /// Creates an array variable.
    pub fn list(list: Arc<[Str]>) -> Self {
        Self {
            text: list.first().cloned().unwrap_or_default(),
            list: Some(list),
            is_exported: false,
        }
    }
}
