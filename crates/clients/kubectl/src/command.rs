//! Command dispatch: resolves a command line to a command, or to help or an unknown-command error.
//!
//! Models github.com/spf13/cobra as kubectl uses it: the positional arguments select the command,
//! then the rest of the line is parsed with that command's flag tables.

use super::error::{Error, Unknown};
use super::flags::{self, FlagTables, Flags};
use super::help;
use super::step::CommandEnv;
use super::task::{COMMANDS, Task};
use orrery_api::{Str, quote};

/// The definition of a kubectl command.
#[derive(Debug)]
pub struct Subcommand {
    /// The command path, such as `config view`.
    pub path: &'static str,
    /// The usage text after the path.
    pub usage: &'static str,
    /// A one-line description.
    pub about: &'static str,
    /// The command's own flags, without the global ones.
    pub flags: FlagTables,
    /// The names of the required flags.
    pub required: &'static [&'static str],
    /// Validates an invocation and builds the task to run.
    pub start: fn(&Invocation, &CommandEnv) -> Result<Task, Error>,
}

/// A command with its parsed flags and arguments.
#[derive(Clone, Debug)]
pub struct Invocation {
    pub command: &'static Subcommand,
    pub flags: Flags,
    /// Positional arguments after the command path.
    pub args: Vec<String>,
    /// The number of positional arguments before `--`; `None` without `--`.
    pub args_before_dash: Option<usize>,
}

/// The result of resolving a command line.
#[derive(Clone, Debug)]
pub enum ResolvedCommand {
    /// A command to run.
    Command(Box<Invocation>),
    /// Help text to print, and the exit code.
    Help(String, i32),
}

impl Invocation {
    /// Returns the full command path, such as `kubectl config view`.
    pub fn path(&self) -> String {
        format!("kubectl {}", self.command.path)
    }

    /// Returns the change-cause annotation if `--record` is set. Models RecordFlags, which writes
    /// the flags after the positional arguments.
    pub fn change_cause(&self) -> Option<Str> {
        if !self.flags.is_on("record") {
            return None;
        }
        let parts = std::iter::once(self.command.path).chain(self.args.iter().map(String::as_str));
        let parts: Vec<&str> = parts.collect();
        Some(format!("kubectl {}{}", parts.join(" "), self.flags.typed()).into())
    }

    /// Creates a usage error for this command.
    pub fn usage(&self, text: impl std::fmt::Display) -> Error {
        Error::usage(&self.path(), text)
    }

    /// Creates the error for positional arguments passed to a command that takes only files.
    pub fn unexpected(&self) -> Error {
        self.usage(format!("Unexpected args: [{}]", self.args.join(" ")))
    }

    /// Creates the error for unexpected positional arguments. Models helpErrorf of kubectl config.
    pub fn unexpected_args(&self) -> Error {
        self.usage(format!("unexpected arguments: [{}]", self.args.join(" ")))
    }
}

/// Resolves a command line; `args` excludes the leading `kubectl`.
pub fn find(args: &[String]) -> Result<ResolvedCommand, Error> {
    let positions = flags::positional_indices(args, |arg, count| match count {
        0 => takes_next_before_command(arg),
        _ => takes_next_in_any_command(arg),
    });
    let Some(&first) = positions.first() else {
        return flags::parse(args, &[]).map_or_else(
            |error| Err(flag_error(&error, "kubectl")),
            |_| Ok(ResolvedCommand::Help(help::overview(), 0)),
        );
    };
    let positionals: Vec<&str> = positions.iter().map(|&at| args[at].as_str()).collect();
    if positionals[0] == "help" {
        return Ok(ResolvedCommand::Help(help_topic(&positionals[1..]), 0));
    }
    // The longest command path has three components.
    let longest = |count: usize| {
        let path = canonical(positionals.get(..count)?);
        COMMANDS.iter().copied().find(|command| command.path == path)
    };
    let found = longest(3).or_else(|| longest(2)).or_else(|| longest(1));
    let group = group_of(&canonical(&positionals)).map_or(0, |group| group.split(' ').count());
    let is_deeper = |command: &&Subcommand| command.path.split(' ').count() > group;
    let Some(command) = found.filter(is_deeper) else {
        return unknown_command(args, first, &positionals);
    };
    let count = command.path.split(' ').count();
    let is_path = |at: &usize| positions[..count].contains(at);
    let rest: Vec<String> =
        (0..args.len()).filter(|at| !is_path(at)).map(|at| args[at].clone()).collect();
    let path = format!("kubectl {}", command.path);
    let parsed = flags::parse(&rest, command.flags).map_err(|error| flag_error(&error, &path))?;
    if parsed.flags.is_on("help") {
        return Ok(ResolvedCommand::Help(help::of(command), 0));
    }
    let is_missing = |name: &&&str| !parsed.flags.is_given(name);
    let missing: Vec<String> =
        command.required.iter().filter(is_missing).map(|name| quote(name)).collect();
    if !missing.is_empty() {
        let missing = missing.join(", ");
        return Err(Error::plain(format!("required flag(s) {missing} not set")));
    }
    let flags::ParsedArgs { flags, args, args_before_dash } = parsed;
    Ok(ResolvedCommand::Command(Box::new(Invocation { command, flags, args, args_before_dash })))
}

/// Returns the field manager name for a command's writes. Models the commands' fieldManager.
pub fn field_manager(invocation: &Invocation) -> Str {
    let flags = &invocation.flags;
    match flags.text("field-manager") {
        "" => Str::new_static("kubectl"),
        _ if flags.is_on("server-side") && !flags.is_given("field-manager") => {
            Str::new_static("kubectl")
        }
        name => name.into(),
    }
}

/// Returns the output of `kubectl help` for a command path.
fn help_topic(path: &[&str]) -> String {
    if path.is_empty() {
        return help::overview();
    }
    // Components after a valid command path are ignored, as arguments would be.
    let text = (1..=path.len()).rev().find_map(|count| help::about(&path[..count]));
    text.unwrap_or_else(|| {
        let path = path.join(" ");
        format!("Unknown help topic [`{path}`]\n\n\n{}", help::overview())
    })
}

/// Command aliases, as pairs of alias path and canonical path. Only the last component differs.
pub const ALIASES: &[(&str, &str)] = &[
    ("create cj", "create cronjob"),
    ("create cm", "create configmap"),
    ("create deploy", "create deployment"),
    ("create ing", "create ingress"),
    ("create ns", "create namespace"),
    ("create pc", "create priorityclass"),
    ("create pdb", "create poddisruptionbudget"),
    ("create resourcequota", "create quota"),
    ("create sa", "create serviceaccount"),
    ("create svc", "create service"),
    ("config use", "config use-context"),
    ("set sa", "set serviceaccount"),
    ("top no", "top node"),
    ("top nodes", "top node"),
    ("top po", "top pod"),
    ("top pods", "top pod"),
];

/// Joins the components of a command path, resolving aliases.
pub fn canonical(components: &[&str]) -> String {
    let path = components.join(" ");
    let (two, rest) = components.split_at(components.len().min(2));
    let start = two.join(" ");
    match ALIASES.iter().find(|(alias, _)| *alias == start) {
        Some((_, name)) if rest.is_empty() => (*name).to_owned(),
        Some((_, name)) => format!("{name} {}", rest.join(" ")),
        None => path,
    }
}

fn flag_error(error: &str, path: &str) -> Error {
    Error::plain(format!("{error}\nSee '{path} --help' for usage."))
}

/// Returns whether a flag before the command consumes the next argument. Only the global flags are
/// known there, and any other is assumed to have a value.
fn takes_next_before_command(arg: &str) -> bool {
    let is_one_flag = !arg.contains('=') && (arg.starts_with("--") || arg.len() == 2);
    let is_named = |flag: &&flags::Flag| match arg.strip_prefix("--") {
        Some(name) => flag.name == name,
        None => flag.short.is_some_and(|letter| arg.ends_with(letter)),
    };
    is_one_flag && flags::all(&[]).find(is_named).and_then(flags::Flag::without_value).is_none()
}

/// Returns whether any command has a flag `arg` that consumes the next argument.
fn takes_next_in_any_command(arg: &str) -> bool {
    COMMANDS.iter().any(|command| flags::takes_next(command.flags, arg))
}

/// Returns the command group that `path` starts with, if any.
fn group_of(path: &str) -> Option<&'static str> {
    let is_prefix = |name: &&str| {
        path.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    help::GROUPS.iter().map(|(name, _)| *name).find(is_prefix)
}

/// Handles a command line that names no command, or only a command group.
fn unknown_command(
    args: &[String],
    first: usize,
    positionals: &[&str],
) -> Result<ResolvedCommand, Error> {
    let first_arg = args[first].as_str();
    let path = canonical(positionals);
    if let Some(group) = group_of(&path) {
        // A group has no flags of its own, and they are checked before its arguments.
        flags::parse(args, &[]).map_err(|error| flag_error(&error, &format!("kubectl {group}")))?;
        let about = || help::about(&[group]).unwrap_or_default();
        let rest = path[group.len()..].trim_start();
        if args.iter().any(|arg| arg == "-h" || arg == "--help") {
            return Ok(ResolvedCommand::Help(about(), 0));
        }
        return match rest {
            // A group without a subcommand only prints its help.
            "" => Ok(ResolvedCommand::Help(about(), 1)),
            _ if group == "certificate" => Ok(ResolvedCommand::Help(about(), 0)),
            _ => {
                let text = format!("unknown command {}", quote(rest));
                Err(Error::usage(&format!("kubectl {group}"), text))
            }
        };
    }
    // An unknown word may be a plugin's name. It is usually what follows a misplaced `-A get`.
    if let Some(flag) = args[..first].iter().find(|arg| takes_next_before_command(arg)) {
        let text = format!("Error: flags cannot be placed before plugin name: {flag}");
        return Err(Error::Bare(text.into()));
    }
    let mut text = format!("unknown command {} for \"kubectl\"", quote(first_arg));
    let similar = help::suggestions(first_arg);
    if !similar.is_empty() {
        text.push_str("\n\nDid you mean this?\n");
        similar.iter().for_each(|name| text.push_str(&format!("\t{name}\n")));
    }
    Err(Unknown::Command(first_arg.into()).error(text))
}
