//! The tools that find processes by name: `pidof`, `pgrep`, `pkill` and `killall`.
//!
//! Models the BusyBox versions.

use crate::regex::Regex;
use crate::{ProgramState, Stream};
use orrery_api::Str;
use orrery_sim::{Printout, declined};

fn done(code: i32, text: impl Into<Printout>) -> ProgramState {
    ProgramState::Exited { output: vec![(Stream::Out, text.into())], code }
}

fn failed(text: impl Into<Printout>) -> ProgramState {
    ProgramState::Exited { output: vec![(Stream::Err, text.into())], code: 1 }
}

/// Returns the base name of the program in a command line.
pub fn program_of(command: &str) -> &str {
    let path = command.split([' ', ':']).next().unwrap_or_default();
    path.rsplit('/').next().unwrap_or_default()
}

/// Runs `pidof NAME`, `pgrep [-acflx] PATTERN`, `pkill [-SIGNAL] [-f] PATTERN` or
/// `killall [-SIGNAL] NAME`.
pub fn find(processes: &[(u32, Str)], program: &str, args: &[&str]) -> ProgramState {
    let (flags, patterns): (Vec<&str>, Vec<&str>) = args.iter().partition(|it| it.starts_with('-'));
    let kills = program.contains("kill");
    let is_signal = |flag: &&&str| kills && flag[1..].starts_with(|c: char| !c.is_lowercase());
    let is_known = |flag: &str| match program {
        "pgrep" => flag[1..].chars().all(|c| "acflx".contains(c)),
        _ => flag[1..].chars().all(|c| "fx".contains(c)),
    };
    let has = |letter: char| flags.iter().any(|it| !is_signal(&it) && it.contains(letter));
    if let Some(flag) = flags.iter().find(|it| !is_signal(it) && !is_known(it)) {
        return failed(declined!("{program} {flag}: this is not part of the simulation\n"));
    }
    let is_match = |command: &str, pattern: &str| {
        let text = if has('f') { command } else { program_of(command) };
        match has('x') || !matches!(program, "pgrep" | "pkill") {
            true => text == pattern,
            false => Regex::new(pattern, true, false).is_some_and(|it| it.is_match(text)),
        }
    };
    let others = processes.iter().filter(|(_, it)| program_of(it) != program);
    let found = others.filter(|(_, command)| patterns.iter().any(|it| is_match(command, it)));
    let line = |(pid, command): &(u32, Str)| match (has('a'), has('l')) {
        (true, _) => format!("{pid} {command}"),
        (_, true) => format!("{pid} {}", program_of(command)),
        _ => pid.to_string(),
    };
    let found: Vec<String> = found.map(line).collect();
    match (found.is_empty(), program) {
        (is_empty, _) if has('c') => done(is_empty.into(), format!("{}\n", found.len())),
        (true, "killall") => {
            failed(format!("killall: {}: no process killed\n", patterns.join(" ")))
        }
        (true, _) => done(1, ""),
        (false, "pidof") => done(0, found.join(" ") + "\n"),
        (false, "pgrep") => done(0, found.join("\n") + "\n"),
        (false, _) => {
            let signal = flags.iter().find(is_signal).map_or("-TERM", |it| it);
            let argv = ["kill", signal].into_iter().chain(found.iter().map(String::as_str));
            ProgramState::Exec(argv.map(Into::into).collect())
        }
    }
}
