//! Progress output, timing, and running child processes.
//!
//! Invariant: every slow operation prints a line before it starts, and [`run`] passes a child's
//! output through unchanged.

use std::process::{Command, Stdio};
use std::time::Instant;

use crate::Result;

/// Prints `title`, runs `work`, and prints how long it took.
pub fn step<T>(title: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    println!("-- {title} ...");
    let stopwatch = Stopwatch::start();
    let result = work()?;
    println!("-- {title}: {}", stopwatch.read().split_whitespace().collect::<Vec<_>>().join(" "));
    Ok(result)
}

/// Runs a command with inherited output. The error message names the command.
pub fn run(command: &mut Command) -> Result<()> {
    let command_line = command_line(command);
    // Stdin is closed so that no child blocks on a prompt.
    let status = command
        .stdin(Stdio::null())
        .status()
        .map_err(|error| format!("cannot start `{command_line}`: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`{command_line}` failed ({status})")) }
}

/// Returns a command's trimmed stdout, or `None` if it is missing or fails.
pub fn output(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::null()).output();
    let output = output.ok().filter(|output| output.status.success())?;
    Some(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Runs a command with inherited stderr and returns its stdout.
pub fn capture(command: &mut Command) -> Result<String> {
    let command_line = command_line(command);
    let output = command.stdin(Stdio::null()).stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| format!("cannot start `{command_line}`: {error}"))?;
    if !output.status.success() {
        return Err(format!("`{command_line}` failed ({})", output.status));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// A timer for wall time and, on Linux, two CPU times: that of children that exit meanwhile, and
/// that of the whole machine. Only the latter includes Chromium's renderers, which are never waited
/// for; it also includes background builds.
pub struct Stopwatch {
    start: Instant,
    cpu_seconds: Option<[f64; 2]>,
}

impl Stopwatch {
    pub fn start() -> Self {
        Self { start: Instant::now(), cpu_seconds: cpu_seconds() }
    }

    /// Formats the times since the start.
    pub fn read(&self) -> String {
        let wall = format!("{:7.1} s wall", self.start.elapsed().as_secs_f64());
        let Some((now, before)) = cpu_seconds().zip(self.cpu_seconds) else { return wall };
        let [children, machine] = [0, 1].map(|at| now[at] - before[at]);
        format!("{wall} {children:7.1} s CPU {machine:7.1} s machine CPU")
    }
}

/// Returns `cutime + cstime` of proc_pid_stat(5), and `user + nice + system` of proc_stat(5).
fn cpu_seconds() -> Option<[f64; 2]> {
    let sum = |line: &str, skip: usize, take: usize| -> Option<f64> {
        let ticks = line.split_whitespace().skip(skip).take(take);
        ticks.map(|ticks| Some(ticks.parse::<f64>().ok()? / 100.0)).sum()
    };
    let process = std::fs::read_to_string("/proc/self/stat").ok()?;
    let machine = std::fs::read_to_string("/proc/stat").ok()?;
    Some([sum(process.rsplit_once(')')?.1, 13, 2)?, sum(&machine, 1, 3)?])
}

fn command_line(command: &Command) -> String {
    let mut args = vec![command.get_program().to_string_lossy().into_owned()];
    args.extend(command.get_args().map(|arg| arg.to_string_lossy().into_owned()));
    args.join(" ")
}
