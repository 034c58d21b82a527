//! The summary of a test run: the slowest tests, skips, warnings, and the time of each step.

use crate::Result;
use crate::console::Stopwatch;

/// The number of tests in the list of the slowest.
const SLOWEST: usize = 20;

struct TestTime {
    name: String,
    seconds: f64,
}

/// What the steps have found so far.
#[derive(Default)]
pub struct Report {
    tests: Vec<TestTime>,
    skips: Vec<String>,
    warnings: Vec<String>,
    failures: Vec<String>,
    steps: Vec<String>,
}

impl Report {
    /// Runs and times a step, and returns whether it passed.
    pub fn step(&mut self, title: &str, work: impl FnOnce(&mut Self) -> Result<()>) -> bool {
        println!("\n== {title}");
        let stopwatch = Stopwatch::start();
        let result = work(self);
        let mut line = format!("{}  {title}", stopwatch.read());
        if let Err(error) = &result {
            eprintln!("error: {error}");
            line += ": FAILED";
            self.failures.push(format!("{title} failed: {error}"));
        }
        println!("== {line}");
        self.steps.push(line);
        result.is_ok()
    }

    /// Records the wall time of a test.
    pub fn time(&mut self, name: &str, seconds: f64) {
        self.tests.push(TestTime { name: name.to_owned(), seconds });
    }

    /// Records a test that did not run, and what would enable it.
    pub fn skip(&mut self, name: &str, remedy: &str) {
        self.skips.push(format!("{name}: {remedy}"));
    }

    /// Records a problem that fails the run only in CI.
    pub fn warn(&mut self, warning: String) {
        self.warnings.push(warning);
    }

    /// Records the rows that the JavaScript tests write: seconds, name and the remedy of a skip.
    pub fn add_rows(&mut self, rows: &str) -> Result<()> {
        for row in rows.lines() {
            let malformed = || format!("malformed test result: {row}");
            match row.splitn(3, '\t').collect::<Vec<_>>()[..] {
                [seconds, name, ""] => self.time(name, seconds.parse().map_err(|_| malformed())?),
                [_, name, remedy] => self.skip(name, remedy),
                _ => return Err(malformed()),
            }
        }
        Ok(())
    }

    /// Formats the sections that are not empty.
    pub fn summary(&mut self) -> String {
        self.tests.sort_by(|a, b| b.seconds.total_cmp(&a.seconds));
        let row = |test: &TestTime| format!("{:7.1} s wall  {}", test.seconds, test.name);
        let slowest: Vec<String> = self.tests.iter().take(SLOWEST).map(row).collect();
        let sections = [
            section(&format!("the slowest of {} tests", self.tests.len()), &slowest),
            section("skipped, each with what would enable it", &self.skips),
            section("warnings, which are errors in CI", &self.warnings),
            section("steps", &self.steps),
        ];
        sections.concat()
    }

    /// Returns the last line of a run that passed, or why it failed.
    pub fn verdict(&self, forbids_skips: bool) -> Result<String> {
        if !self.failures.is_empty() {
            return Err(self.failures.join("\n"));
        }
        let skips = self.skips.len();
        let warnings = self.warnings.len();
        if skips > 0 && forbids_skips {
            return Err(format!("{skips} skipped, but ORRERY_NO_SKIPS requires every test to run"));
        }
        if skips + warnings > 0 {
            return Ok(format!("nothing failed; skipped: {skips}, warnings: {warnings}"));
        }
        Ok("all passed".to_owned())
    }
}

/// Formats a section of the summary, unless it has no lines.
pub fn section(title: &str, lines: &[String]) -> String {
    if lines.is_empty() { String::new() } else { format!("\n== {title}\n{}\n", lines.join("\n")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skip_is_listed_and_is_never_a_pass() {
        let mut report = Report::default();
        report.add_rows("1\tfast\t\n9.5\tslow\t\n").unwrap();
        assert_eq!(report.verdict(true).unwrap(), "all passed");
        report.add_rows("0\tin Firefox\tinstall Firefox\n").unwrap();
        let summary = report.summary();
        assert!(summary.contains("9.5 s wall  slow\n    1.0 s wall  fast\n"), "{summary}");
        assert!(summary.contains("in Firefox: install Firefox"), "{summary}");
        assert_eq!(report.verdict(false).unwrap(), "nothing failed; skipped: 1, warnings: 0");
        assert!(report.verdict(true).is_err());
    }

    #[test]
    fn a_later_step_does_not_hide_a_failure() {
        let mut report = Report::default();
        assert!(!report.step("first", |_| Err("broken".to_owned())));
        assert!(report.step("second", |_| Ok(())));
        assert_eq!(report.verdict(false).unwrap_err(), "first failed: broken");
    }
}
