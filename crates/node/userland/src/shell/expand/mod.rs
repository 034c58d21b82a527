//! Word expansion: turns parsed words into program arguments.
//!
//! Models the expansions of POSIX sh and bash in order: brace expansion, parameter expansion and
//! substitutions, field splitting, pathname expansion. A command substitution
//! [suspends](ExpandError::NeedsOutput) the expansion, which restarts once the output is known.
//!
//! Invariant: the total size of the expanded words is bounded by the shared budget.

mod array;
mod maintained;
mod parameter;

use self::array::ElementAssignment;
use super::arithmetic;
use super::ast::{Node, ParamOp, Part, Redirect, Script, Value, Word};
use super::brace;
use super::conditional::literal;
use super::lex::is_name;
use super::pathname::expand_glob;
use super::state::{Shell, Var};
use crate::files::{Files, absolute_path};
use crate::{ITEM_BYTES, glob, list_size};
use orrery_api::Str;
use orrery_sim::budget::{Budget, Exceeded, check_size};
use orrery_sim::{Printout, declined, wrap};

/// The number of characters of `IFS` that separate fields.
const IFS_MAX: usize = 32;

/// The reason an expansion did not complete.
pub(crate) enum ExpandError {
    /// This command substitution must run first.
    NeedsOutput(Script),
    /// The expansion failed with this message.
    Fail(Printout),
    Exceeded(Exceeded),
}

impl From<Exceeded> for ExpandError {
    fn from(limit: Exceeded) -> Self {
        Self::Exceeded(limit)
    }
}

type Result<T> = std::result::Result<T, ExpandError>;

/// A simple command after expansion.
#[derive(Default)]
pub(crate) struct ExpandedCommand {
    /// The leading variable assignments.
    pub assignments: Vec<(Str, Var)>,
    pub argv: Vec<Str>,
    /// The redirections.
    pub targets: Vec<RedirectTarget>,
}

/// A redirection after expansion.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum RedirectTarget {
    To(u8, String, bool),
    Duplicate(u8, u8),
    Both(String, bool),
    From(String),
    Text(String),
    /// The redirection fails with this message.
    Failed(Printout),
}

/// The state of one expansion pass.
pub(super) struct Expander<'a> {
    pub shell: &'a mut Shell,
    pub files: &'a dyn Files,
    /// The output of the command substitutions run so far, in order.
    pub results: &'a [Str],
    pub used: usize,
    /// The bytes expanded so far.
    pub bytes: usize,
    /// Whether a variable was not set.
    pub has_read_unset: bool,
    pub now: orrery_sim::Time,
    pub env: &'a crate::ProcessEnv,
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
            self.pattern.push_str(&escape_glob(text));
        } else {
            self.is_pattern |= glob::is_pattern(text);
            self.pattern.push_str(text);
        }
    }
}

/// Escapes glob characters so that the pattern matches only `text`.
fn escape_glob(text: &str) -> String {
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
    fn allocate(&mut self, bytes: usize) -> Result<()> {
        self.bytes = self.bytes.saturating_add(bytes);
        Ok(check_size(self.bytes)?)
    }

    /// Expands a simple command.
    pub(super) fn simple(
        &mut self,
        words: &[Word],
        redirects: &[Redirect],
    ) -> Result<ExpandedCommand> {
        let mut command = ExpandedCommand::default();
        let mut at = 0;
        while let Some((name, value)) = self.assigned(words.get(at))? {
            if self.shell.vars.get(&name).is_some_and(|var| var.is_readonly) {
                return Err(ExpandError::Fail(format!("{name}: readonly variable").into()));
            }
            // Each assignment is visible to the following ones.
            self.shell.put(name.clone(), value.clone());
            command.assignments.push((name, value));
            at += 1;
        }
        command.argv = match words.get(at).map(literal) {
            Some("[[") => self.test(&words[at..])?,
            _ => self.words(&words[at..])?,
        };
        command.targets = self.targets(redirects)?;
        Ok(command)
    }

    /// Expands redirections.
    pub(super) fn targets(&mut self, redirects: &[Redirect]) -> Result<Vec<RedirectTarget>> {
        let mut targets = Vec::new();
        for redirect in redirects {
            let target = match redirect {
                Redirect::To(stream, word, append) => {
                    RedirectTarget::To(*stream, self.expand_single(word)?, *append)
                }
                Redirect::Duplicate(stream, other) => RedirectTarget::Duplicate(*stream, *other),
                Redirect::Both(word, append) => {
                    RedirectTarget::Both(self.expand_single(word)?, *append)
                }
                Redirect::From(word) => RedirectTarget::From(self.expand_single(word)?),
                Redirect::Text(word, is_line) => RedirectTarget::Text(
                    self.expand_single(word)? + if *is_line { "\n" } else { "" },
                ),
            };
            targets.push(self.check_port(target)?);
        }
        Ok(targets)
    }

    /// Returns the variable and its new value, if `word` is an assignment.
    fn assigned(&mut self, word: Option<&Word>) -> Result<Option<(Str, Var)>> {
        let Some((name, appends, value)) = word.and_then(assignment) else {
            let element = word.filter(|_| self.shell.dialect.is_bash());
            let element = element.and_then(ElementAssignment::parse);
            let Some(element) = element.filter(|it| !it.name.is_empty()) else { return Ok(None) };
            let mut array = self.array(&element.name);
            self.assign_element(&mut array, &element)?;
            return Ok(Some((element.name, array)));
        };
        let var = if let [Part::Value(Value::Array(words), _)] = &value[..] {
            self.array_literal(&name, appends, words)?
        } else {
            let before = if appends { self.shell.get(&name) } else { String::new() };
            Var::from((before + &self.expand_assigned(&value)?).as_str())
        };
        Ok(Some((name, var)))
    }

    /// Expands words into program arguments.
    pub(super) fn words(&mut self, words: &[Word]) -> Result<Vec<Str>> {
        let mut all: Vec<Str> = Vec::new();
        let mut budget = Budget::default();
        for word in words {
            if is_declaration(&words[0])
                && let Some((name, appends, value)) = assignment(word)
            {
                let operator = if appends { "+=" } else { "=" };
                all.push(format!("{name}{operator}{}", self.expand_assigned(&value)?).into());
                continue;
            }
            let expanded = match self.shell.dialect.is_bash() {
                true => brace::expand_word(word, &mut budget)?,
                false => vec![word.clone()],
            };
            for word in &expanded {
                for field in self.fields(word)? {
                    let is_pattern = field.is_pattern && !self.shell.options.noglob;
                    let found = match is_pattern {
                        true => expand_glob(self.files, &self.shell.cwd, &field.pattern)?,
                        false => Vec::new(),
                    };
                    self.allocate(found.iter().map(|path| ITEM_BYTES + path.len()).sum())?;
                    match found.is_empty() && !(is_pattern && self.shell.options.nullglob) {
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
                    let text = if at == 0 { self.expand_tilde(text) } else { text.to_string() };
                    self.allocate(text.len())?;
                    current.get_or_insert_default().add(&text, false);
                }
                Part::Quoted(text) => {
                    self.allocate(text.len())?;
                    current.get_or_insert_default().add(text, true);
                }
                Part::Value(value, is_quoted) => match (self.value(value)?, is_quoted) {
                    (Content::One(text), true) => {
                        current.get_or_insert_default().add(&text, true);
                    }
                    (Content::One(text), false) => {
                        self.split_fields(&text, &mut current, &mut done)?
                    }
                    (Content::Many(all), _) => {
                        for (at, text) in all.iter().enumerate() {
                            if at > 0 {
                                done.extend(current.take());
                            }
                            match is_quoted {
                                true => current.get_or_insert_default().add(text, true),
                                false => self.split_fields(text, &mut current, &mut done)?,
                            }
                        }
                    }
                },
            }
        }
        done.extend(current);
        Ok(done)
    }

    /// Performs field splitting on `text`, continuing the `current` field.
    fn split_fields(
        &mut self,
        text: &str,
        current: &mut Option<Field>,
        done: &mut Vec<Field>,
    ) -> Result<()> {
        let ifs = self.shell.vars.get("IFS").map_or(Str::new_static(" \t\n"), |it| it.text.clone());
        let ifs: String = ifs.chars().take(IFS_MAX).collect();
        let mut rest = text;
        let mut follows_blank = false;
        while !rest.is_empty() {
            let (piece, after) =
                rest.split_at(rest.find(|c| ifs.contains(c)).unwrap_or(rest.len()));
            if !piece.is_empty() {
                self.allocate(ITEM_BYTES)?;
                current.get_or_insert_default().add(piece, false);
            }
            let Some(separator) = after.chars().next() else { break };
            rest = &after[separator.len_utf8()..];
            // A separator other than a blank ends a field even if the field is empty.
            if current.is_none() && !separator.is_whitespace() && !follows_blank {
                self.allocate(ITEM_BYTES)?;
                *current = Some(Field::default());
            }
            follows_blank = separator.is_whitespace() && (current.is_some() || follows_blank);
            done.extend(current.take());
        }
        Ok(())
    }

    /// Performs tilde expansion.
    fn expand_tilde(&self, text: &str) -> String {
        let rest = text.strip_prefix('~').filter(|rest| rest.is_empty() || rest.starts_with('/'));
        rest.map_or_else(|| text.to_owned(), |rest| self.shell.get("HOME") + rest)
    }

    /// Expands the value of an assignment, in which a tilde can also follow a colon.
    fn expand_assigned(&mut self, value: &Word) -> Result<String> {
        let mut value = value.clone();
        for (at, part) in value.iter_mut().enumerate() {
            let Part::Plain(text) = part else { continue };
            let mut paths = Vec::new();
            for path in text.split(':') {
                let is_start = at == 0 || !paths.is_empty();
                let expanded = if is_start { self.expand_tilde(path) } else { path.to_owned() };
                self.allocate(expanded.len().saturating_sub(path.len()))?;
                paths.push(expanded);
            }
            *part = Part::Quoted(paths.join(":").into());
        }
        self.expand_single(&value)
    }

    /// Expands a word to a single string, without field splitting or globbing.
    pub(super) fn expand_single(&mut self, word: &Word) -> Result<String> {
        let mut all = String::new();
        for (at, part) in word.iter().enumerate() {
            match part {
                Part::Plain(text) if at == 0 => all.push_str(&self.expand_tilde(text)),
                Part::Plain(text) | Part::Quoted(text) => all.push_str(text),
                Part::Value(value, _) => match self.value(value)? {
                    Content::One(text) => all.push_str(&text),
                    Content::Many(texts) => all.push_str(&texts.join(" ")),
                },
            }
        }
        Ok(all)
    }

    /// Expands a word to a glob pattern, escaping its quoted parts.
    pub(super) fn pattern(&mut self, word: &Word) -> Result<String> {
        self.escaped(word, escape_glob)
    }

    /// Expands a word to a single string, and applies `escape` to its quoted parts.
    pub(super) fn escaped(&mut self, word: &Word, escape: fn(&str) -> String) -> Result<String> {
        let mut all = String::new();
        for part in word {
            match part {
                Part::Plain(text) => all.push_str(text),
                Part::Quoted(text) => all.push_str(&escape(text)),
                Part::Value(value, is_quoted) => {
                    let text = match self.value(value)? {
                        Content::One(text) => text,
                        Content::Many(texts) => texts.join(" "),
                    };
                    all.push_str(&if *is_quoted { escape(&text) } else { text });
                }
            }
        }
        Ok(all)
    }

    /// Expands and evaluates an arithmetic expression.
    pub(super) fn arithmetic(&mut self, word: &Word) -> Result<i64> {
        let text = self.expand_single(word)?;
        let mut names = text.split(|c: char| !c.is_alphanumeric() && c != '_');
        names.try_for_each(|name| self.maintain(name))?;
        arithmetic::evaluate(&text, self.shell)
            .map_err(|reason| ExpandError::Fail(wrap!(reason, "{}: {reason}", text.trim())))
    }

    /// Expands a parameter or substitution, and charges its size.
    fn value(&mut self, value: &Value) -> Result<Content> {
        let content = self.content(value)?;
        self.allocate(match &content {
            Content::One(text) => text.len(),
            Content::Many(texts) => list_size(texts),
        })?;
        Ok(content)
    }

    fn content(&mut self, value: &Value) -> Result<Content> {
        Ok(Content::One(match value {
            Value::CommandSubst(script) => {
                let text = self.read_file(script)?.map_or_else(|| self.output(script), Ok)?;
                text.trim_end_matches('\n').to_owned()
            }
            Value::ProcessSubst(script) => {
                let text = self.output(script)?;
                self.shell.add_fd_file(text)
            }
            Value::Arithmetic(arithmetic) => self.arithmetic(arithmetic)?.to_string(),
            Value::Array(words) => return Ok(Content::Many(self.words(words)?)),
            Value::Length(name, None) => self.shell.get(name).chars().count().to_string(),
            Value::Keys(name) => return Ok(Content::Many(self.array(name).keys())),
            Value::Length(name, Some(index)) if literal(index) == "*" => {
                self.shell.list(name).len().to_string()
            }
            Value::Length(name, Some(index)) => match self.element(name, index, &ParamOp::None)? {
                Content::One(text) => text.chars().count().to_string(),
                Content::Many(all) => all.len().to_string(),
            },
            Value::Element(name, index, op) => return self.element(name, index, op),
            Value::Variable(name, op) => return self.parameter(name, op),
            Value::Indirect(name, op) => return self.parameter(&self.shell.get(name), op),
            Value::Unknown(text) => {
                let reason = declined!("bad substitution, or one that is not simulated");
                return Err(ExpandError::Fail(wrap!(reason, "${{{text}}}: {reason}")));
            }
        }))
    }

    /// Returns the content of the file if `script` is that of bash's `$(<FILE)` and can read it.
    fn read_file(&mut self, script: &Script) -> Result<Option<Str>> {
        let Node::Simple(words, redirects, _) = &**script else { return Ok(None) };
        let ([], [Redirect::From(name)], true) =
            (&words[..], &redirects[..], self.shell.dialect.is_bash())
        else {
            return Ok(None);
        };
        let name = self.expand_single(name)?;
        let entry = self.files.entry(&absolute_path(&self.shell.cwd, &name));
        Ok(entry.and_then(|entry| entry.kind.read()).ok())
    }

    /// Returns the output of a command substitution, or suspends the expansion to run it.
    pub(super) fn output(&mut self, script: &Script) -> Result<Str> {
        let cached = self.results.get(self.used).cloned();
        self.used += 1;
        cached.ok_or_else(|| ExpandError::NeedsOutput(script.clone()))
    }
}

/// Returns whether `word` names a builtin whose assignment arguments are not field-split.
pub(super) fn is_declaration(word: &Word) -> bool {
    matches!(literal(word), "alias" | "declare" | "export" | "local" | "readonly" | "typeset")
}

/// Splits an assignment word into the name, whether it appends (`+=`), and the value.
pub(super) fn assignment(word: &Word) -> Option<(Str, bool, Word)> {
    let (first, rest) = word.split_first()?;
    let Part::Plain(text) = first else { return None };
    let (name, value) = text.split_once('=')?;
    let (name, append) = match name.strip_suffix('+') {
        Some(name) => (name, true),
        None => (name, false),
    };
    let value = (!value.is_empty()).then(|| Part::Plain(value.into()));
    is_name(name)
        .then(|| (name.into(), append, value.into_iter().chain(rest.iter().cloned()).collect()))
}

impl arithmetic::Variables for Shell {
    fn get(&self, name: &str) -> String {
        Shell::get(self, name)
    }

    fn put(&mut self, name: &str, value: i64) {
        self.set(name, &value.to_string());
    }
}
