//! Process tools in a container: `top`, `pidof` and `pgrep`.
//!
//! Models the BusyBox versions. Departure: `top` prints its list once, without resource usage.

use super::interfaces::program_of;
use super::launch::done;
use super::view::View;
use orrery_sim::Duration;
use orrery_userland::{ProgramState, Stream, World};

/// Runs `top [-b] [-n COUNT]`. Without a count it runs until it is stopped.
pub(crate) fn top(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    let user = match view.process_env().uid {
        0 => "root".to_owned(),
        number => number.to_string(),
    };
    let mut out = "  PID USER     COMMAND\n".to_owned();
    for (pid, command) in view.processes() {
        out += &format!("{pid:>5} {user:<8} {command}\n");
    }
    if args.iter().any(|arg| arg.starts_with('-') && arg.contains('n')) {
        return done(0, out);
    }
    view.print(Stream::Out, &out);
    ProgramState::Running { end: None, on_term: Some((Duration::ZERO, 143)) }
}

/// Runs `pidof NAME` or `pgrep [-f] PATTERN`.
pub(crate) fn find(view: &View<'_>, program: &str, args: &[&str]) -> ProgramState {
    let Some(pattern) = args.iter().find(|arg| !arg.starts_with('-')) else { return done(1, "") };
    let is_match = |command: &str| match program {
        "pidof" => program_of(command) == *pattern,
        _ if args.contains(&"-f") => command.contains(pattern) && !command.contains("pgrep"),
        _ => program_of(command).contains(pattern),
    };
    let found = view.processes().into_iter().filter(|(_, command)| is_match(command));
    let found: Vec<String> = found.map(|(pid, _)| pid.to_string()).collect();
    match found.is_empty() {
        true => done(1, ""),
        false => done(0, found.join(if program == "pidof" { " " } else { "\n" }) + "\n"),
    }
}
