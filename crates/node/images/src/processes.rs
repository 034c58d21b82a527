//! `top` in a container.
//!
//! Models the BusyBox version. Departure: `top` prints its list once, without resource usage.

use super::launch::done;
use super::view::View;
use orrery_sim::Duration;
use orrery_userland::{ProgramState, Stream, World};

/// Runs `top [-b] [-n COUNT]`. Without a count it runs until it is stopped.
pub(crate) fn top(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    let mut out = "  PID USER     COMMAND\n".to_owned();
    for (pid, command) in view.processes() {
        let user = match view.status_of(pid).owner.unwrap_or_default().0 {
            0 => "root".to_owned(),
            number => number.to_string(),
        };
        out += &format!("{pid:>5} {user:<8} {command}\n");
    }
    if args.iter().any(|arg| arg.starts_with('-') && arg.contains('n')) {
        return done(0, out);
    }
    view.print(Stream::Out, &out);
    ProgramState::Running { end: None, on_term: Some((Duration::ZERO, 143)) }
}
