//! What the person at the terminal sees: what is being done now and how long it took.
//!
//! Invariant: nothing that can last longer than a moment happens without a line before it, and a
//! child's own output is passed on untouched.

use std::process::{Command, Stdio};
use std::time::Instant;

use crate::Result;

/// Says what is being done, does it, and says how long it took.
pub fn step<T>(what: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    println!("-- {what} ...");
    let stopwatch = Stopwatch::start();
    let outcome = work()?;
    println!("-- {what}: {}", stopwatch.read().trim_start());
    Ok(outcome)
}

/// Runs a command with its output shown; its failure is a sentence that names it.
pub fn run(command: &mut Command) -> Result<()> {
    let shown = shown(command);
    // Nothing we call may wait for an answer that nobody is there to type.
    let status = command
        .stdin(Stdio::null())
        .status()
        .map_err(|error| format!("cannot start `{shown}`: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`{shown}` failed ({status})")) }
}

/// What a command prints on its standard output, trimmed; `None` when it is missing or fails.
pub fn output(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::null()).output();
    let output = output.ok().filter(|output| output.status.success())?;
    Some(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Runs a command with its errors shown, and returns its standard output.
pub fn capture(command: &mut Command) -> Result<String> {
    let shown = shown(command);
    let output = command.stdin(Stdio::null()).stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| format!("cannot start `{shown}`: {error}"))?;
    if !output.status.success() {
        return Err(format!("`{shown}` failed ({})", output.status));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Measures wall time, and the CPU time of the child processes that end meanwhile.
pub struct Stopwatch {
    start: Instant,
    cpu_seconds: Option<f64>,
}

impl Stopwatch {
    /// Starts measuring.
    pub fn start() -> Self {
        Self { start: Instant::now(), cpu_seconds: children_cpu_seconds() }
    }

    /// Formats the times since the start. Only Linux reports CPU time.
    pub fn read(&self) -> String {
        let wall = format!("{:7.1} s wall", self.start.elapsed().as_secs_f64());
        match children_cpu_seconds().zip(self.cpu_seconds) {
            Some((now, before)) => format!("{wall} {:7.1} s CPU", now - before),
            None => wall,
        }
    }
}

/// Returns `cutime + cstime` of proc_pid_stat(5), which counts in hundredths of a second.
fn children_cpu_seconds() -> Option<f64> {
    let stat = std::fs::read_to_string("/proc/self/stat").ok()?;
    let fields = stat.rsplit_once(')')?.1.split_whitespace().skip(13).take(2);
    fields.map(|ticks| Some(ticks.parse::<f64>().ok()? / 100.0)).sum()
}

fn shown(command: &Command) -> String {
    let mut words = vec![command.get_program().to_string_lossy().into_owned()];
    words.extend(command.get_args().map(|arg| arg.to_string_lossy().into_owned()));
    words.join(" ")
}
