//! The flags of the Unix tools: checks each command line against `tools.support`.
//!
//! Invariant: a tool starts only if each of its flags is honored or harmless.

use std::sync::LazyLock;

use crate::getopt::{Args, FlagError, Flags, Style};
use orrery_api::Str;
use orrery_sim::support::Table;
use orrery_sim::wrap;

const SUPPORT: &str = include_str!("tools.support");

/// The tools whose arguments are not flags and operands, or that have their own table.
const OWN_SYNTAX: [&str; 13] = [
    "[", "[[", "echo", "test", "true", "false", "printf", "expr", "dd", "find", "jq", "yq", "kill",
];
/// The tools whose flags end at the first operand.
const ORDERED: [&str; 13] = [
    "awk", "basename", "env", "nice", "nohup", "seq", "setsid", "stdbuf", "sudo", "timeout", "tr",
    "watch", "xargs",
];
/// The flags of GNU that the BusyBox version of a tool does not know.
const NOT_IN_BUSYBOX: [(&str, &str); 8] = [
    ("base64", "--decode --wrap"),
    ("cut", "--complement"),
    ("grep", "-P --perl-regexp --include --exclude --exclude-dir --line-buffered"),
    ("ps", "-p --pid --no-headers"),
    ("sed", "-z"),
    ("seq", "-f"),
    ("sha256sum", "--check"),
    ("xargs", "-L -d"),
];

/// Returns the table of a tool.
pub(crate) fn table(name: &str) -> Table {
    find_table(name).unwrap_or_default()
}

fn find_table(name: &str) -> Option<Table> {
    static TABLES: LazyLock<Vec<(&str, Table)>> = LazyLock::new(|| {
        let by_name = |table: Table| table.name.split('|').map(move |name| (name, table));
        Table::all(SUPPORT).flat_map(by_name).collect()
    });
    TABLES.iter().find(|(known, _)| *known == name).map(|(_, table)| *table)
}

/// Rewrites the traditional forms of flags, such as `head -5` and `tar xf`, in getopt's syntax.
pub(crate) fn normalize(name: &str, args: &[Str]) -> Option<Vec<Str>> {
    let is_number = |arg: &str, sign| {
        arg.strip_prefix(sign).is_some_and(|it| it.starts_with(|c: char| c.is_ascii_digit()))
    };
    // A number that follows a flag with a value is that value.
    let count = |sign, valued: &[&str]| {
        let follows_flag = |at: usize| at > 0 && valued.contains(&args[at - 1].as_str());
        let operands = args.iter().position(|arg| arg == "--").unwrap_or(args.len());
        (0..operands).find(|at| is_number(&args[*at], sign) && !follows_flag(*at))
    };
    let splice = |at: usize, new: &[Str]| Some([&args[..at], new, &args[at + 1..]].concat());
    let with_flag = |at: usize, flag: &str| {
        let text = args[at].trim_start_matches('-');
        let (number, rest) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
        let others = (!rest.is_empty()).then(|| format!("-{rest}").into());
        splice(at, &[flag.into(), number.into()].into_iter().chain(others).collect::<Vec<Str>>())
    };
    match name {
        "head" | "tail" => {
            let valued = ["-n", "-c", "-fn", "-qn", "--lines", "--bytes"];
            with_flag(count('-', &valued).or(count('+', &valued).filter(|_| name == "tail"))?, "-n")
        }
        "grep" | "egrep" | "fgrep" => with_flag(count('-', &["-e", "-m"])?, "-C"),
        "fold" => with_flag(count('-', &[])?, "-w"),
        "nice" if is_number(args.first()?, '-') => with_flag(0, "-n"),
        "seq" => {
            let at = args.iter().position(|arg| is_number(arg, '-') || is_number(arg, '+'))?;
            let has_operand = args[..at].last().is_some_and(|it| it.parse::<f64>().is_ok());
            splice(at, &["--".into(), args[at].clone()]).filter(|_| !has_operand)
        }
        "chmod" => {
            let is_mode = |arg: &Str| arg.starts_with('-') && arg[1..].starts_with(['r', 'w', 'x']);
            let at = args.iter().position(is_mode)?;
            splice(at, &["--".into(), args[at].clone()])
        }
        "ps" if !args.first()?.starts_with('-') => splice(0, &[format!("-{}", args[0]).into()]),
        "tar" if !args.first()?.starts_with('-') => {
            let mut rest = args[1..].iter().cloned();
            let mut all = Vec::new();
            for letter in args[0].chars() {
                all.push(format!("-{letter}").into());
                all.extend("fC".contains(letter).then(|| rest.next()).flatten());
            }
            Some(all.into_iter().chain(rest).collect())
        }
        _ => None,
    }
}

/// Parses the [normalized](normalize) arguments of a tool. A program without a table gets no flags.
pub(crate) fn parse<'a>(
    name: &str,
    args: &'a [Str],
    is_busybox: bool,
) -> Result<Args<'a>, FlagError> {
    if OWN_SYNTAX.contains(&name) {
        return Ok(Args::default());
    }
    let args: Vec<&str> = args.iter().map(Str::as_str).collect();
    let has_flags = args.iter().any(|arg| arg.starts_with('-'));
    let Some(own) = has_flags.then(|| find_table(name)).flatten() else {
        return Ok(Args { flags: Vec::new(), operands: args });
    };
    let tables = [own, table("all tools")];
    let stops_at_operand = ORDERED.contains(&name);
    let parsed = Flags { stops_at_operand, ..Flags::new(name, &tables, Style::Gnu) }.parse(&args);
    let parsed = parsed.and_then(|parsed| match is_busybox {
        true => check_busybox(name, &args, &parsed).map(|()| parsed),
        false => Ok(parsed),
    });
    parsed.map_err(|FlagError { message, code }| {
        let reason = message.as_str().lines().next().unwrap_or_default();
        let message = match is_busybox {
            _ if message.is_declined() => message,
            true => format!("{reason}\nBusyBox v1.37.0 multi-call binary.").into(),
            false => wrap!(message, "{message}\nTry '{name} --help' for more information."),
        };
        FlagError { message, code }
    })
}

/// Fails at a flag that only GNU knows.
fn check_busybox(name: &str, args: &[&str], parsed: &Args<'_>) -> Result<(), FlagError> {
    let lacking = NOT_IN_BUSYBOX.iter().filter(|(tool, _)| *tool == name);
    for flag in lacking.flat_map(|(_, flags)| flags.split(' ')) {
        let message = match flag.starts_with("--") {
            true => (args.iter().find(|arg| arg.split('=').next() == Some(flag)))
                .map(|arg| format!("{name}: unrecognized option '{arg}'")),
            false => parsed
                .has(&flag[1..])
                .then(|| format!("{name}: invalid option -- '{}'", &flag[1..])),
        };
        if let Some(message) = message {
            return Err(FlagError { message: message.into(), code: 1 + i32::from(name == "grep") });
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_tool_has_a_table() {
        for name in crate::names().filter(|name| !OWN_SYNTAX.contains(name)) {
            assert!(Table::find(SUPPORT, name).is_some(), "{name}");
        }
    }
}
