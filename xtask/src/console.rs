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
    println!("-- {what}: {}", stopwatch.read().split_whitespace().collect::<Vec<_>>().join(" "));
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

/// Measures wall time and, on Linux, two CPU times: that of the child processes which end
/// meanwhile, and that of the whole machine. Only the second counts Chromium's renderers, which
/// nobody waits for; it also counts a build in the background.
pub struct Stopwatch {
    start: Instant,
    cpu_seconds: Option<[f64; 2]>,
}

impl Stopwatch {
    /// Starts measuring.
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
    let own = std::fs::read_to_string("/proc/self/stat").ok()?;
    let machine = std::fs::read_to_string("/proc/stat").ok()?;
    Some([sum(own.rsplit_once(')')?.1, 13, 2)?, sum(&machine, 1, 3)?])
}

fn shown(command: &Command) -> String {
    let mut words = vec![command.get_program().to_string_lossy().into_owned()];
    words.extend(command.get_args().map(|arg| arg.to_string_lossy().into_owned()));
    words.join(" ")
}
