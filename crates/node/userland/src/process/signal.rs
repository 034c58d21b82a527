//! Signals: their names, and their effect on a process.
//!
//! Models signal(7) on x86-64.

use super::{Kernel, Process, Task};
use crate::machine::ExitStatus;
use crate::shell::work::Work;
use orrery_sim::Duration;

/// The names of the signals, by number. `trap` calls 0 `EXIT`.
pub(crate) const SIGNALS: &str = "EXIT HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM \
    TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS";

/// Returns the number of a signal name, defaulting to that of `TERM`.
pub(crate) fn signal_number(signal: &str) -> i32 {
    SIGNALS.split(' ').position(|name| name == signal).unwrap_or(15) as i32
}

/// Returns the name of a signal given as `9`, `KILL` or `sigkill`.
pub(crate) fn signal_name(text: &str) -> Option<&'static str> {
    let mut names = SIGNALS.split(' ');
    let text = text.to_uppercase();
    match text.parse() {
        Ok(number) => names.nth(number),
        Err(_) => names.find(|name| *name == text.trim_start_matches("SIG")),
    }
}

/// Returns whether a signal stops a process that has no handler for it.
pub(crate) fn stops(signal: &str) -> bool {
    matches!(signal, "STOP" | "TSTP" | "TTIN" | "TTOU")
}

impl Process {
    /// Delivers a signal such as `TERM`. PID 1 of a container ignores signals for which it has no
    /// handler, except `KILL`.
    pub(crate) fn handle_signal(&mut self, signal: &str, is_pid1: bool) {
        let killed = ExitStatus { code: 128 + signal_number(signal), is_oom_killed: false };
        // A terminal's shell shares its ID with its foreground program, for which this is meant.
        let is_terminal =
            self.attachment.env_id == 0 && matches!(self.work.first(), Some(Work::AwaitScript));
        let ends = matches!(signal, "HUP" | "INT" | "KILL" | "QUIT" | "TERM");
        if ends && is_terminal && !is_pid1 && self.task == Some(Task::External) {
            return self.finish(killed.code);
        }
        if signal == "KILL" {
            self.exit_status = Some(killed);
            return;
        }
        self.is_stopped &= signal != "CONT";
        if let Some(handler) = self.shell.traps.get(signal).filter(|_| signal != "STOP") {
            if !handler.is_empty() {
                self.pending_signals.push(signal.into());
            }
            return;
        }
        match &self.task {
            _ if matches!(signal, "CHLD" | "CONT" | "URG" | "WINCH") => {}
            _ if stops(signal) => self.is_stopped |= !is_pid1,
            Some(Task::Forever(Some((after, code)))) if self.is_last_command() => {
                let after = *after;
                let code = *code;
                self.work.push(Work::ExitAfter(after, code));
                (self.task, self.is_stopped) = (None, false);
            }
            _ if is_pid1 => {}
            _ => self.exit_status = Some(killed),
        }
    }

    /// Runs a program's handler for a signal that normally ends it.
    pub(crate) fn exit_after(&mut self, after: Duration, code: i32, kernel: &mut Kernel<'_>) {
        self.task = Some(match kernel.world.on_termination(self.id, after, code) {
            Some(after) => {
                self.work.clear();
                Task::SleepUntil(kernel.world.now() + after, code)
            }
            None => Task::Forever(Some((after, code))),
        });
    }

    /// Returns the foreground children if the process has been killed.
    pub(crate) fn children_to_signal(&self) -> Vec<u32> {
        match (&self.exit_status, &self.task) {
            (Some(_), Some(Task::WaitChildren(ids))) => ids.clone(),
            _ => Vec::new(),
        }
    }
}
