//! `kill`, `pgrep`, `pidof`, `pkill` and `killall` for the processes that `ps` shows.
//!
//! A signal to a pod's container reaches its program, and systemd restarts a service that one ends.

use super::processes::{self, Owner};
use super::{Effect, MachineContext, ToolResult, Unit};
use orrery_api::Str;
use orrery_sim::declined;
use orrery_userland::{ProgramState, Stream, pgrep};

/// Runs `kill SIGNAL PID...`, where the shell has resolved the signal to its name.
pub(super) fn kill(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let Some((signal, pids)) = args.split_first() else { return ToolResult::default() };
    let all = processes::all(ctx);
    let mut result = ToolResult::default();
    for pid in pids {
        let process = all.iter().find(|process| process.pid.to_string() == *pid);
        let refusal = || declined!("kill: SIG{signal} to {pid} is not simulated");
        let effect = match (process.map(|process| &process.owner), *signal) {
            (None, _) => Err(format!("bash: kill: ({pid}) - No such process").into()),
            // Signal 0 only tests whether the process exists.
            (Some(_), "EXIT") => continue,
            (Some(Owner::Pod(pod, name)), "KILL") => Ok(Effect::StopContainer(*pod, name.clone())),
            (Some(Owner::Pod(pod, name)), "TERM" | "INT") => {
                Ok(Effect::TerminateContainer(*pod, name.clone()))
            }
            // These units restart only after a failure.
            (Some(Owner::Service(unit @ Unit::ControlPlane(_))), "TERM" | "INT") => {
                Ok(Effect::Stop(*unit))
            }
            (Some(Owner::Service(Unit::Nfs)), _) | (Some(Owner::Other), _) => Err(refusal()),
            (Some(Owner::Service(unit)), "KILL" | "TERM" | "INT") => Ok(Effect::Kill(*unit)),
            (Some(_), _) => Err(refusal()),
        };
        match effect {
            Ok(effect) => result.effects.push(effect),
            Err(text) => {
                result.output.push((Stream::Err, text + "\n"));
                result.code = 1;
            }
        }
    }
    result
}

/// Runs `pgrep`, `pidof`, `pkill` or `killall`.
pub(super) fn find(program: &str, args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let all = processes::all(ctx).into_iter();
    let commands: Vec<(u32, Str)> = all.map(|it| (it.pid, it.command.into())).collect();
    match pgrep::find(&commands, program, args) {
        ProgramState::Exited { output, code } => ToolResult { output, code, ..Default::default() },
        ProgramState::Exec(kill) => {
            let script = kill.iter().map(|word| format!("'{}' ", word.replace('\'', "")));
            ToolResult { script: Some(script.collect::<String>().into()), ..Default::default() }
        }
        _ => ToolResult::not_simulated(program),
    }
}
