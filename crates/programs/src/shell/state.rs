//! What a shell remembers: variables, functions, where it is.
//!
//! Models the execution environment of POSIX sh (2.12). Invariant: it is cloned in constant time,
//! since every subshell begins with a copy.

use std::sync::Arc;

use super::lex::is_name;
use super::tree::{Dialect, Script};
use crate::BYTES_MAX;
use orrery_api::Str;
use orrery_sim::{Fingerprint, Map};

/// How many variables there may be.
const VARIABLES_MAX: usize = 10_000;
/// Where what `<(…)` prints is found.
const GIVEN: &str = "/dev/fd/";

/// A variable.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Var {
    /// What it holds.
    pub text: Str,
    /// What it holds if that is a list.
    pub list: Option<Arc<[Str]>>,
    /// Whether programs get it.
    pub is_exported: bool,
}

impl From<&str> for Var {
    fn from(text: &str) -> Self {
        Self { text: text.into(), ..Self::default() }
    }
}

/// What `set` turns on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Flags {
    /// `-e`: a failure ends the shell.
    pub ends_on_failure: bool,
    /// `-u`: variables have to be set before they are used.
    pub needs_set: bool,
    /// `-x`: commands are shown.
    pub shows: bool,
    /// `-o pipefail`: a pipe fails if any part of it does.
    pub pipes_fail: bool,
}

/// What a shell remembers.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Shell {
    /// How it is read.
    pub dialect: Dialect,
    /// What it goes by in its messages.
    pub name: Str,
    /// Its variables.
    pub vars: Map<Str, Var>,
    /// Its functions.
    pub functions: Map<Str, Script>,
    /// Short names for the beginnings of commands.
    pub aliases: Map<Str, Str>,
    /// What it was given: `$1` and so on.
    pub args: Arc<[Str]>,
    /// The folder it works in.
    pub here: Str,
    /// The code of the last command.
    pub code: i32,
    /// The line that it stands in.
    pub line: u32,
    /// What `set` has turned on.
    pub flags: Flags,
    /// What is done when a signal comes, by its name.
    pub traps: Map<Str, Str>,
    /// Its number.
    pub id: u32,
    /// The number of what was last put into the background.
    pub last: u32,
    /// How often luck was asked for.
    pub drawn: u32,
    /// What `<(…)` has printed.
    pub files: Vec<Str>,
}

impl Shell {
    /// What its complaints begin with.
    pub fn prefix(&self) -> String {
        let (name, line) = (&self.name, self.line.max(1));
        match self.dialect {
            Dialect::Typed | Dialect::Ash => format!("{name}: "),
            Dialect::Bash => format!("{name}: line {line}: "),
            Dialect::Dash => format!("{name}: {line}: "),
        }
    }

    /// What a variable stands for; empty if it is not set.
    pub fn get(&self, name: &str) -> String {
        match name {
            "?" => self.code.to_string(),
            "$" => self.id.to_string(),
            "#" => self.args.len().to_string(),
            "@" | "*" => self.args.join(" "),
            "!" if self.last == 0 => String::new(),
            "!" => self.last.to_string(),
            "0" => self.name.to_string(),
            "-" => String::from(if self.flags.ends_on_failure { "e" } else { "" }),
            "RANDOM" => self.random().to_string(),
            "LINENO" => self.line.to_string(),
            name => {
                let found = match name.parse::<usize>() {
                    Ok(at) => at.checked_sub(1).and_then(|at| self.args.get(at)),
                    Err(_) => self.vars.get(name).map(|var| &var.text),
                };
                found.map(Str::to_string).unwrap_or_default()
            }
        }
    }

    /// Whether there is such a variable.
    pub fn is_set(&self, name: &str) -> bool {
        match name.parse::<usize>() {
            Ok(at) => at <= self.args.len(),
            Err(_) => !is_name(name) || self.vars.contains_key(name),
        }
    }

    /// The list that a variable holds: of a text, that alone.
    pub fn list(&self, name: &str) -> Arc<[Str]> {
        match self.vars.get(name) {
            Some(Var { list: Some(list), .. }) => list.clone(),
            Some(var) => [var.text.clone()].into(),
            None => Arc::default(),
        }
    }

    /// Sets a variable. Programs get it if they got it before.
    pub fn set(&mut self, name: &str, value: &str) {
        let var = Var::from(value);
        self.put(name.into(), var);
    }

    /// Sets a variable to what it is to be.
    pub fn put(&mut self, name: Str, var: Var) {
        let before = self.vars.get(&name);
        let is_exported = var.is_exported || before.is_some_and(|before| before.is_exported);
        let fits = before.is_some() || self.vars.len() < VARIABLES_MAX;
        if fits && var.text.len() <= BYTES_MAX {
            if name == "RANDOM" {
                self.drawn = 0;
            }
            self.vars.insert(name, Var { is_exported, ..var });
        }
    }

    /// Hands a variable to programs from now on.
    pub fn export(&mut self, name: &str) {
        let mut var = self.vars.get(name).cloned().unwrap_or_default();
        var.is_exported = true;
        self.put(name.into(), var);
    }

    /// What programs get, by name.
    pub fn exported(&self) -> impl Iterator<Item = (&Str, &Str)> {
        self.vars.iter().filter(|(_, var)| var.is_exported).map(|(name, var)| (name, &var.text))
    }

    /// Keeps what `<(…)` has printed, and tells where it is found.
    pub fn given(&mut self, text: Str) -> String {
        self.files.push(text);
        format!("{GIVEN}{}", 62 + self.files.len())
    }

    /// All that is found so, with where.
    pub fn all_given(&self) -> impl Iterator<Item = (String, &Str)> {
        (63..).zip(&self.files).map(|(number, text)| (format!("{GIVEN}{number}"), text))
    }

    /// What is found there.
    pub fn read_given(&self, path: &str) -> Option<&Str> {
        let number: usize = path.strip_prefix(GIVEN)?.parse().ok()?;
        self.files.get(number.checked_sub(63)?)
    }

    fn random(&self) -> u64 {
        let mut hash = Fingerprint::new();
        hash.u64(self.drawn.into());
        hash.u64(self.id.into());
        hash.str(&self.vars.get("HOSTNAME").map(|var| var.text.clone()).unwrap_or_default());
        hash.finish() % 32_768
    }

    /// Has the next number be another.
    pub fn draw(&mut self) {
        self.drawn = self.drawn.wrapping_add(1);
    }
}
