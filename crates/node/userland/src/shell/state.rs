//! Shell state: variables, functions, options and the working directory.
//!
//! Models the execution environment of POSIX sh (2.12).
//!
//! Invariant: cloning takes constant time, since every subshell starts with a copy.

use std::sync::Arc;

use super::ast::{Dialect, Script};
use super::lex::is_name;
use super::limits::Limits;
use crate::{BYTES_MAX, list_size};
use orrery_api::Str;
use orrery_sim::budget::Exceeded;
use orrery_sim::{Fingerprint, Map, Printout, Time, declined};

/// Maximum number of variables.
const VARIABLES_MAX: usize = 10_000;
/// Size in bytes up to which the count of variables alone bounds their total size.
const SMALL_VARIABLE_BYTES: usize = BYTES_MAX / VARIABLES_MAX;
/// Path prefix of process substitutions (`<(…)`).
const DEV_FD: &str = "/dev/fd/";

/// A shell variable.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Var {
    /// The value; for an array, the first element.
    pub text: Str,
    /// The elements, if the variable is an array.
    pub list: Option<Arc<[Str]>>,
    /// The keys of the elements, once one has been assigned by its key.
    pub keys: Option<Arc<[Str]>>,
    pub is_associative: bool,
    pub is_exported: bool,
    pub is_readonly: bool,
}

impl From<&str> for Var {
    fn from(text: &str) -> Self {
        Self { text: text.into(), ..Self::default() }
    }
}

/// Shell options controlled by `set`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ShellOptions {
    /// `-e`: exit when a command fails.
    pub errexit: bool,
    /// `-u`: expanding an unset variable is an error.
    pub nounset: bool,
    /// `-f`: patterns are not expanded to paths.
    pub noglob: bool,
    /// `-x`: print commands before running them.
    pub xtrace: bool,
    /// `-o pipefail`: a pipeline fails if any of its commands fails.
    pub pipefail: bool,
    /// `-a`: assigning a variable exports it.
    pub allexport: bool,
    /// `shopt -s nullglob`: a pattern without matches expands to nothing.
    pub nullglob: bool,
}

/// The execution environment of a shell.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Shell {
    pub dialect: Dialect,
    /// `$0`, which also prefixes error messages.
    pub name: Str,
    pub vars: Map<Str, Var>,
    pub functions: Map<Str, Script>,
    pub aliases: Map<Str, Str>,
    /// Positional parameters: `$1` and so on.
    pub args: Arc<[Str]>,
    /// The working directory.
    pub cwd: Str,
    /// `$?`: the exit code of the last command.
    pub code: i32,
    /// `$LINENO`: the current line number.
    pub line: u32,
    pub options: ShellOptions,
    /// The settings of `ulimit` and `umask`.
    pub limits: Limits,
    /// Trap handlers by signal name.
    pub traps: Map<Str, Str>,
    /// `$$`: the PID.
    pub id: u32,
    /// `$!`: the PID of the last background job, or 0.
    pub last_background_pid: u32,
    /// What its PID namespace adds to the ID of a process.
    pub pid_offset: i64,
    /// The number of times `$RANDOM` has been expanded.
    pub random_count: u32,
    /// When `SECONDS` began to count, and from which value.
    pub clock_start: Option<(Time, i64)>,
    /// The number of times that the clock has been read.
    pub clock_reads: u32,
    /// The output of each process substitution.
    pub fd_files: Vec<Str>,
    /// The message of a limit that the state has exceeded, until the shell aborts with it.
    pub exceeded: Option<Printout>,
}

impl Shell {
    /// Returns the prefix of error messages.
    pub fn error_prefix(&self) -> String {
        let name = &self.name;
        let line = self.line.max(1);
        match self.dialect {
            Dialect::Interactive | Dialect::Ash => format!("{name}: "),
            Dialect::Bash => format!("{name}: line {line}: "),
            Dialect::Dash => format!("{name}: {line}: "),
        }
    }

    /// Returns the PID by which this shell knows a process.
    pub(crate) fn pid_of(&self, id: u32) -> i64 {
        i64::from(id) + self.pid_offset
    }

    /// Returns the value of a parameter, or an empty string if it is unset.
    pub fn get(&self, name: &str) -> String {
        match name {
            "?" => self.code.to_string(),
            "$" => self.pid_of(self.id).to_string(),
            "#" => self.args.len().to_string(),
            "@" => self.args.join(" "),
            "*" => self.join(&self.args),
            "!" if self.last_background_pid == 0 => String::new(),
            "!" => self.pid_of(self.last_background_pid).to_string(),
            "0" => self.name.to_string(),
            "-" => String::from(if self.options.errexit { "e" } else { "" }),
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

    pub fn is_set(&self, name: &str) -> bool {
        match name.parse::<usize>() {
            Ok(at) => at <= self.args.len(),
            Err(_) if matches!(name, "LINENO" | "RANDOM") && self.dialect != Dialect::Dash => true,
            Err(_) => !is_name(name) || self.vars.contains_key(name),
        }
    }

    /// Returns the elements of an array variable. A scalar counts as one element.
    pub fn list(&self, name: &str) -> Arc<[Str]> {
        self.vars.get(name).map(Var::values).unwrap_or_default()
    }

    /// Joins texts with the first character of `IFS`, as `$*` does.
    pub fn join(&self, texts: &[Str]) -> String {
        let ifs = self.vars.get("IFS").map_or(" ", |var| var.text.as_str());
        texts.join(&ifs[..ifs.ceil_char_boundary(1)])
    }

    /// Sets a variable to a string. An exported variable stays exported.
    pub fn set(&mut self, name: &str, value: &str) {
        let var = Var::from(value);
        self.put(name.into(), var);
    }

    /// Stores a variable, or records the limit that it exceeds.
    pub fn put(&mut self, name: Str, var: Var) {
        let size = |name: &Str, var: &Var| {
            let keys = var.keys.as_deref().map_or(0, list_size);
            name.len() + keys + var.list.as_deref().map_or(var.text.len(), list_size)
        };
        let others = self.vars.iter().filter(|(other, _)| **other != name);
        let before = self.vars.get(&name);
        let bytes = size(&name, &var);
        if before.is_none() && self.vars.len() >= VARIABLES_MAX {
            let limit = declined!("simulation limit exceeded: more than {VARIABLES_MAX} variables");
            self.exceeded = Some(limit);
            return;
        }
        let is_exported = var.is_exported
            || self.options.allexport
            || before.is_some_and(|before| before.is_exported);
        if bytes > SMALL_VARIABLE_BYTES
            && !self.fits(others.fold(bytes, |bytes, (name, var)| bytes + size(name, var)))
        {
            return;
        }
        if name == "RANDOM" {
            self.random_count = 0;
        } else if name == "SECONDS" {
            self.clock_start = None;
        }
        self.vars.insert(name, Var { is_exported, ..var });
    }

    /// Returns whether a part of the state may take this many bytes, and records the limit if not.
    fn fits(&mut self, bytes: usize) -> bool {
        if bytes > BYTES_MAX {
            self.exceeded = Some(Exceeded::Bytes.printout());
        }
        bytes <= BYTES_MAX
    }

    /// Returns whether one more alias or trap of this size fits, and records the limit if not.
    pub fn has_room_for(&mut self, bytes: usize) -> bool {
        let all = self.aliases.iter().chain(&self.traps);
        self.fits(all.fold(bytes, |bytes, (name, text)| bytes + name.len() + text.len()))
    }

    /// Marks a variable as exported.
    pub fn export(&mut self, name: &str) {
        let mut var = self.vars.get(name).cloned().unwrap_or_default();
        var.is_exported = true;
        self.put(name.into(), var);
    }

    /// Returns the exported variables, ordered by name.
    pub fn exported(&self) -> impl Iterator<Item = (&Str, &Str)> {
        self.vars.iter().filter(|(_, var)| var.is_exported).map(|(name, var)| (name, &var.text))
    }

    /// Stores the output of a process substitution and returns its `/dev/fd` path.
    pub fn add_fd_file(&mut self, text: Str) -> String {
        if self.fits(list_size(&self.fd_files) + text.len()) {
            self.fd_files.push(text);
        }
        format!("{DEV_FD}{}", 62 + self.fd_files.len())
    }

    /// Returns the path and content of every process substitution.
    pub fn all_fd_files(&self) -> impl Iterator<Item = (String, &Str)> {
        (63..).zip(&self.fd_files).map(|(number, text)| (format!("{DEV_FD}{number}"), text))
    }

    /// Returns the content of the process substitution at `path`.
    pub fn read_fd_file(&self, path: &str) -> Option<&Str> {
        let number: usize = path.strip_prefix(DEV_FD)?.parse().ok()?;
        self.fd_files.get(number.checked_sub(63)?)
    }

    fn random(&self) -> u64 {
        let mut hash = Fingerprint::new();
        hash.u64(self.random_count.into());
        hash.u64(self.id.into());
        hash.str(&self.vars.get("HOSTNAME").map(|var| var.text.clone()).unwrap_or_default());
        hash.finish() % 32_768
    }

    /// Advances `$RANDOM` to its next value.
    pub fn advance_random(&mut self) {
        self.random_count = self.random_count.wrapping_add(1);
    }
}
