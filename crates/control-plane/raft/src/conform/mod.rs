//! Conformance tests: replays etcd-io/raft's data-driven test scripts.
//!
//! Models the data-driven tests of etcd-io/raft: `rafttest/` with `testdata/`, `quorum/testdata/`
//! and `confchange/testdata/`. A script is a sequence of commands with expected output, compared
//! byte for byte. Invariant: this crate reads no files; the caller passes in the script text.

mod changes;
mod interaction;
mod output;
mod quorums;
mod script;

use std::fmt;

use script::Directive;

/// A kind of test script. Each kind has its own directory.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Suite {
    /// Nodes exchanging messages.
    Interaction,
    /// Majority and joint quorums.
    Quorum,
    /// Configuration changes.
    ConfChange,
}

/// The result of running one script.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FileResult {
    /// The script's name.
    pub name: String,
    /// The number of commands that passed, or the first failure.
    pub outcome: Result<usize, Difference>,
}

/// A command whose output differed from the expected output.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Difference {
    /// The 1-based line number of the command.
    pub line: usize,
    pub command: String,
    pub expected: String,
    pub actual: String,
}

/// An interpreter that runs the commands of one script in order. An error means that the command is
/// malformed.
trait Runner {
    fn run(&mut self, command: &Directive) -> Result<String, String>;
}

impl Suite {
    pub const ALL: [Self; 3] = [Self::Interaction, Self::Quorum, Self::ConfChange];

    /// Returns the name of the directory that holds this suite's scripts.
    pub const fn dir_name(self) -> &'static str {
        match self {
            Self::Interaction => "interaction",
            Self::Quorum => "quorum",
            Self::ConfChange => "confchange",
        }
    }
}

/// Runs the script `text` and reports the result under `name`.
pub fn run(suite: Suite, name: &str, text: &str) -> FileResult {
    let mut runner: Box<dyn Runner> = match suite {
        Suite::Interaction => Box::new(interaction::InteractionEnv::default()),
        Suite::Quorum => Box::new(quorums::QuorumRunner),
        Suite::ConfChange => Box::new(changes::ConfChangeRunner::default()),
    };
    FileResult { name: name.to_owned(), outcome: run_all(runner.as_mut(), text) }
}

fn run_all(runner: &mut dyn Runner, text: &str) -> Result<usize, Difference> {
    let mut passed = 0;
    for command in script::parse(text) {
        let mut actual = match runner.run(&command) {
            Ok(output) => output,
            Err(error) => format!("invalid command: {error}"),
        };
        if !actual.is_empty() && !actual.ends_with('\n') {
            actual.push('\n');
        }
        if actual != command.expected {
            return Err(Difference {
                line: command.line,
                command: command.text,
                expected: command.expected,
                actual,
            });
        }
        passed += 1;
    }
    Ok(passed)
}

impl FileResult {
    /// Returns whether every command produced its expected output.
    pub const fn is_ok(&self) -> bool {
        self.outcome.is_ok()
    }
}

impl fmt::Display for FileResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.outcome {
            Ok(count) => write!(f, "ok   {} ({count} commands)", self.name),
            Err(difference) => write!(f, "FAIL {}:{difference}", self.name),
        }
    }
}

/// Formats the command and both outputs, starting at the first line that differs.
impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}: {}", self.line, self.command)?;
        let pairs = self.expected.lines().zip(self.actual.lines());
        let same = pairs.take_while(|(expected, actual)| expected == actual).count();
        let mut side = |title, text: &str| {
            writeln!(f, "  {title}, from line {} of the output:", same + 1)?;
            let mut lines = text.lines().skip(same).take(12);
            lines.try_for_each(|line| writeln!(f, "    {line}"))
        };
        side("expected", &self.expected)?;
        side("actual", &self.actual)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_the_first_difference() {
        let text = "simple\nv1\n----\nvoters=(1)\n1: StateProbe match=0 next=1\n\n\
                    # wrong:\nsimple\nv2\n----\nvoters=(1 2)\n1: StateProbe match=0 next=1\n";
        let result = run(Suite::ConfChange, "some.txt", text);
        let difference = result.outcome.clone().unwrap_err();
        assert_eq!((difference.line, difference.command.as_str()), (8, "simple"));
        assert_eq!(
            result.to_string(),
            "FAIL some.txt:8: simple\n  expected, from line 3 of the output:\n  \
             actual, from line 3 of the output:\n    2: StateProbe match=0 next=1\n"
        );
        let ok = run(Suite::ConfChange, "some.txt", &text[..text.find('#').unwrap()]);
        assert_eq!(ok.to_string(), "ok   some.txt (1 commands)");
    }
}
