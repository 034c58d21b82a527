//! Runs `cargo test`, and reads each test's time and each skip from its output.
//!
//! Stable Rust prints no times. But a harness starts its tests in the order of their names, and
//! starts the next one when one ends: with two threads, the third test starts at the first result.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::time::Instant;

use super::report::Report;
use crate::Result;

/// A line `test NAME ... OUTCOME`.
struct Finished {
    name: String,
    outcome: String,
    /// The seconds since the harness started.
    at: f64,
}

/// Runs `cargo`, a `cargo test`, with these arguments for its harnesses.
pub fn run(cargo: &mut Command, filter: &[String], report: &mut Report) -> Result<()> {
    let chosen = std::env::var("RUST_TEST_THREADS").ok().and_then(|count| count.parse().ok());
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads: usize = chosen.unwrap_or(cores);
    cargo.args(["--no-fail-fast", "--"]).args(filter).stdin(Stdio::null()).stdout(Stdio::piped());
    let mut child = cargo.spawn().map_err(|error| format!("cannot start cargo: {error}"))?;
    let mut start = Instant::now();
    let mut finished = Vec::new();
    for line in BufReader::new(child.stdout.take().expect("it is piped")).split(b'\n') {
        let line = line.map_err(|error| format!("reading cargo's output: {error}"))?;
        let line = String::from_utf8_lossy(&line);
        println!("{line}");
        if line.starts_with("running ") {
            start = Instant::now();
            finished.clear();
        } else if line.starts_with("test result: ") {
            record(std::mem::take(&mut finished), threads, report);
        } else {
            finished.extend(parse(&line, start.elapsed().as_secs_f64()));
        }
    }
    let status = child.wait().map_err(|error| format!("waiting for cargo: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`cargo test` failed ({status})")) }
}

fn parse(line: &str, at: f64) -> Option<Finished> {
    let (name, outcome) = line.strip_prefix("test ")?.split_once(" ... ")?;
    Some(Finished { name: name.trim().to_owned(), outcome: outcome.to_owned(), at })
}

/// Records the results of one harness, which are in the order in which they ended.
fn record(mut finished: Vec<Finished>, threads: usize, report: &mut Report) {
    let mut starts = vec![0.0; threads];
    starts.extend(finished.iter().map(|test| test.at));
    finished.sort_by(|a, b| a.name.cmp(&b.name));
    for (test, start) in finished.iter().zip(starts) {
        match test.outcome.strip_prefix("ignored") {
            Some(reason) => report.skip(&test.name, reason.trim_matches([',', ' ', '(', ')'])),
            None => report.time(&test.name, test.at - start),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_starts_when_a_thread_is_free() {
        let finished = [
            parse("test b ... ok", 1.0),
            parse("test c   ... FAILED", 4.0),
            parse("test d   ... ignored (install kubectl)", 4.0),
            parse("test a has been running for over 60 seconds", 60.0),
            parse("test a ... ok", 70.0),
        ];
        let mut report = Report::default();
        record(finished.into_iter().flatten().collect(), 2, &mut report);
        let summary = report.summary();
        assert!(summary.contains("70.0 s wall  a\n    3.0 s wall  c\n    1.0 s wall  b\n"));
        assert!(summary.contains("\nd: install kubectl\n"), "{summary}");
    }
}
