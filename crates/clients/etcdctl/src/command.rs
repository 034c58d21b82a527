//! The cobra command tree: resolves a command line to a command, its flags and its arguments.
//!
//! Models github.com/spf13/cobra as etcdctl and etcdutl use it. Invariant: a command line is parsed
//! only with its own command's flag table.

use super::replay::{CommandEnv, Endpoint, Flow, Next, StepContext, bad_args, exit};
use super::tls::{Certificates, TlsOptions};
use super::{
    ENDPOINTS, ProcessSpec, alarm, compaction, defrag, del, endpoint, get, help, lease, member,
    move_leader, options, put, snapshot, txn, version, watch,
};
use orrery_api::quote;
use orrery_cli_runtime::flags::{self, FlagTables, Flags};
use orrery_sim::{Printout, declined};

/// An etcdctl or etcdutl subcommand.
#[derive(Debug)]
pub struct Subcommand {
    /// `etcdctl` or `etcdutl`.
    pub program: &'static str,
    /// The subcommand path, such as `lease grant`.
    pub path: &'static str,
    /// The command's flags, excluding global ones.
    pub flags: FlagTables,
    /// The function that runs one step of the command.
    pub step: fn(&mut StepContext<'_>) -> Flow<Next>,
}

/// All commands, in help order.
pub const COMMANDS: &[&Subcommand] = &[
    &get::COMMAND,
    &put::COMMAND,
    &del::COMMAND,
    &txn::COMMAND,
    &compaction::COMMAND,
    &watch::COMMAND,
    &lease::grant::COMMAND,
    &lease::revoke::COMMAND,
    &lease::timetolive::COMMAND,
    &lease::list::COMMAND,
    &lease::keep_alive::COMMAND,
    &member::add::COMMAND,
    &member::remove::COMMAND,
    &member::update::COMMAND,
    &member::list::COMMAND,
    &member::promote::COMMAND,
    &endpoint::health::COMMAND,
    &endpoint::status::COMMAND,
    &endpoint::hashkv::COMMAND,
    &alarm::LIST,
    &alarm::DISARM,
    &defrag::COMMAND,
    &snapshot::save::COMMAND,
    &snapshot::status::COMMAND,
    &snapshot::restore::COMMAND,
    &move_leader::COMMAND,
    &version::CTL,
    &version::UTL,
];

/// Commands that are not simulated; they still make abbreviations ambiguous.
const UNSIMULATED_COMMANDS: [&str; 9] =
    ["auth", "check", "completion", "elect", "help", "lock", "make-mirror", "role", "user"];

/// Maximum number of endpoints tried; more than any cluster has members.
const ENDPOINTS_MAX: usize = 64;

/// The output format (`--write-out`).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Format {
    #[default]
    Simple,
    Fields,
    Json,
    Table,
}

/// A parsed command line.
#[derive(Clone, Debug)]
pub enum Invocation {
    /// A command to run, with its environment.
    Command(&'static Subcommand, Box<CommandEnv>),
    /// Help text to print.
    Help(String),
}

/// Resolves and parses a command line. An error is a message and an exit code.
pub fn parse(start: &ProcessSpec) -> Result<Invocation, (Printout, i32)> {
    let (program, args) = start.args.split_first().expect("a program has a name");
    let program = program.rsplit('/').next().unwrap_or_default();
    let positionals =
        flags::positional_indices(args, |arg, _| !arg.contains('=') && takes_next(arg));
    let typed: Vec<&str> = positionals.iter().map(|&at| args[at].as_str()).collect();
    if typed.is_empty() || typed[0] == "help" {
        let typed = typed.get(1..).unwrap_or_default().join(" ");
        let text = help::render(program, &typed).or_else(|| help::render(program, ""));
        return Ok(Invocation::Help(text.unwrap_or_default()));
    }
    let commands = || COMMANDS.iter().copied().filter(|command| command.program == program);
    let names = commands().map(|command| command.path).chain(UNSIMULATED_COMMANDS);
    let first = match_command(names, typed[0]).unwrap_or(typed[0]);
    let subcommands =
        commands().filter_map(|command| command.path.strip_prefix(first)?.strip_prefix(' '));
    let second = typed.get(1).and_then(|typed| match_command(subcommands, typed));
    let path = second.map_or(first.to_owned(), |second| format!("{first} {second}"));
    let Some(command) = commands().find(|command| command.path == path) else {
        let wants_help = args.iter().any(|arg| arg == "--help" || arg == "-h");
        let words = [&[first], &typed[1..]].concat();
        if let Some(command) = help::real_command(program, &words).filter(|_| !wants_help) {
            return Err((declined!("{command} is not simulated"), exit::ERROR));
        }
        if let Some(text) = help::render(program, first) {
            // cobra reports an unknown flag before an unknown subcommand.
            let all: Vec<&flags::Flag> = options::GLOBALS.iter().collect();
            return match unknown_flag(args, &all) {
                Some(flag) => Err((
                    format!("unknown flag: --{flag}\n{}", text.trim_end()).into(),
                    exit::ERROR,
                )),
                None => Ok(Invocation::Help(text)),
            };
        }
        let unknown = quote(typed[0]);
        let text = format!("unknown command {unknown} for {}", quote(program));
        return Err((text.into(), exit::ERROR));
    };
    let count = command.path.split(' ').count();
    let is_path = |at: &usize| positionals[..count].contains(at);
    let rest: Vec<String> =
        (0..args.len()).filter(|at| !is_path(at)).map(|at| args[at].clone()).collect();
    let usage = || help::render(program, command.path).unwrap_or_default();
    let failed = |error: String| (format!("{error}\n{}", usage().trim_end()).into(), exit::ERROR);
    let parsed = flags::parse_for(&rest, command.flags, options::GLOBALS).map_err(failed)?;
    if parsed.flags.is_on("help") {
        return Ok(Invocation::Help(usage()));
    }
    Ok(Invocation::Command(command, Box::new(env(start, parsed.flags, parsed.args)?)))
}

fn env(
    start: &ProcessSpec,
    flags: Flags,
    args: Vec<String>,
) -> Result<CommandEnv, (Printout, i32)> {
    let variable = start.variables.get(ENDPOINTS).filter(|value| !value.is_empty());
    let endpoint_list = match (flags.is_given("endpoints"), variable) {
        (false, Some(variable)) => variable.to_string(),
        _ => flags.text("endpoints").to_owned(),
    };
    let tls = TlsOptions::new(&flags, &start.variables);
    let is_authenticated = start.certificates != Certificates::Named || tls.names_pair();
    let endpoint = |name: &str| Endpoint {
        name: name.to_owned(),
        address: start
            .host
            .filter(|_| is_authenticated)
            .and_then(|here| start.hosts.resolve(name, Some(here))),
    };
    let format = match flags.text("write-out") {
        "simple" => Format::Simple,
        "fields" => Format::Fields,
        "json" => Format::Json,
        "table" => Format::Table,
        _ => {
            let text = "unsupported output format".to_owned();
            return Err((text.into(), exit::BAD_FEATURE));
        }
    };
    Ok(CommandEnv {
        endpoints: endpoint_list
            .split(',')
            .filter(|name| !name.is_empty())
            .take(ENDPOINTS_MAX)
            .map(endpoint)
            .collect(),
        format,
        timeout: flags.duration("command-timeout"),
        flags,
        args,
        stdin: start.stdin.clone(),
        files: start.files.clone(),
        snapshots: start.snapshots.clone(),
        hosts: start.hosts.clone(),
        tls: (start.certificates == Certificates::Checked).then_some(tls),
        is_lenient: start.is_lenient,
    })
}

/// Returns a command's alias, or its name if it has none.
fn alias(name: &str) -> &str {
    match name {
        "compaction" => "compact",
        name => name,
    }
}

/// Returns the first segment of `paths` that `typed` matches exactly or as a unique prefix. Models
/// findNext with EnablePrefixMatching.
fn match_command(paths: impl Iterator<Item = &'static str>, typed: &str) -> Option<&'static str> {
    let mut names: Vec<&str> = paths.filter_map(|path| path.split(' ').next()).collect();
    names.dedup();
    let is_match = |name: &&&str| **name == typed || alias(name) == typed;
    if let Some(name) = names.iter().find(is_match) {
        return Some(name);
    }
    names.retain(|name| name.starts_with(typed));
    <[&str; 1]>::try_from(names).ok().map(|[name]| name)
}

/// Returns the first long flag in `args` that is not in `known`.
fn unknown_flag<'a>(args: &'a [String], known: &[&flags::Flag]) -> Option<&'a str> {
    let names = args.iter().take_while(|arg| *arg != "--").filter_map(|arg| arg.strip_prefix("--"));
    let mut names = names.map(|name| name.split('=').next().unwrap_or_default());
    names.find(|name| !known.iter().any(|flag| flag.name == *name))
}

/// Returns whether the flag `arg` consumes the next argument, searching all commands.
fn takes_next(arg: &str) -> bool {
    let tables = COMMANDS.iter().flat_map(|command| command.flags.iter());
    let mut all = tables.flat_map(|table| table.iter()).chain(options::GLOBALS);
    let name = arg.trim_start_matches('-');
    let is_match = |flag: &&flags::Flag| {
        flag.name == name || name.len() == 1 && flag.short == name.chars().next()
    };
    all.find(is_match).is_some_and(|flag| flag.kind != flags::FlagKind::Bool)
}

/// Returns the subcommands of `program` that may follow `args`.
pub fn subcommand_names(program: &str, args: &[&str]) -> Vec<String> {
    let prefix = match args.is_empty() {
        true => String::new(),
        false => args.join(" ") + " ",
    };
    let commands = COMMANDS.iter().filter(|command| command.program == program);
    let rest = commands.filter_map(|command| command.path.strip_prefix(prefix.as_str()));
    rest.filter_map(|rest| rest.split(' ').next()).map(str::to_owned).collect()
}

/// Returns the arguments if there are exactly `count`; otherwise fails with `message`.
pub fn exact_args<'a>(ctx: &StepContext<'a>, count: usize, message: &str) -> Flow<&'a [String]> {
    let env = ctx.env;
    if env.args.len() == count { Ok(&env.args) } else { bad_args(message) }
}
