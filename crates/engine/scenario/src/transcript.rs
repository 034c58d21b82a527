//! The result of running a script: its text with the actual outputs, and how many of them matched.
//!
//! Invariant: a transcript whose outputs all match equals its script, apart from values that vary
//! between runs.

use std::fmt;

use super::{Action, Script};

/// A script with the result of each step.
#[derive(Clone, Debug)]
pub struct Transcript {
    pub script: Script,
    /// One result per step, in order.
    pub played: Vec<Played>,
}

/// The result of one step.
#[derive(Clone, PartialEq, Debug)]
pub struct Played {
    /// The output, if the step is a command.
    pub output: Option<String>,
    pub verdict: Verdict,
    /// The number of expected lines that were found, and the number expected.
    pub lines: (usize, usize),
}

/// The outcome of comparing a result with its expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The script has no expectation.
    Unchecked,
    Matches,
    /// A mismatch, with the first differing normalized lines; `None` for a side that has ended.
    Differs {
        expected: Option<String>,
        found: Option<String>,
    },
}

impl Verdict {
    /// Converts the result of `first_difference` to a verdict.
    pub fn of(difference: Option<(Option<String>, Option<String>)>) -> Self {
        match difference {
            None => Self::Matches,
            Some((expected, found)) => Self::Differs { expected, found },
        }
    }
}

impl Transcript {
    /// Counts the commands in the script, including those whose output is not compared.
    pub fn commands(&self) -> usize {
        self.steps()
            .filter(|(step, _)| matches!(step.action, Action::Run { .. } | Action::Output { .. }))
            .count()
    }

    /// Returns the number of commands that matched, and the number that were checked.
    pub fn score(&self) -> (usize, usize) {
        let commands = || {
            self.steps().filter(|(step, _)| {
                matches!(step.action, Action::Run { .. } | Action::Output { .. })
            })
        };
        let count = |wanted: fn(&Verdict) -> bool| {
            commands().filter(|(_, played)| wanted(&played.verdict)).count()
        };
        (
            count(|verdict| *verdict == Verdict::Matches),
            count(|verdict| *verdict != Verdict::Unchecked),
        )
    }

    /// Returns the number of expected lines that were printed, in any order, and the number
    /// expected.
    pub fn lines(&self) -> (usize, usize) {
        self.steps().fold((0, 0), |(matched, all), (_, played)| {
            (matched + played.lines.0, all + played.lines.1)
        })
    }

    /// Returns every mismatch: the 1-based command number (that of the preceding command for other
    /// steps) and a description.
    pub fn differences(&self) -> impl Iterator<Item = (usize, String)> + '_ {
        let mut command = 0;
        self.steps().filter_map(move |(step, played)| {
            command +=
                usize::from(matches!(step.action, Action::Run { .. } | Action::Output { .. }));
            let Verdict::Differs { expected, found } = &played.verdict else { return None };
            let display =
                |line: &Option<String>| line.clone().unwrap_or_else(|| "(nothing)".into());
            let first = step.source.lines().next().unwrap_or_default();
            let text = format!(
                "line {}: {first}\n    expected: {}\n    found:    {}",
                step.line,
                display(expected),
                display(found)
            );
            Some((command, text))
        })
    }

    fn steps(&self) -> impl Iterator<Item = (&super::Step, &Played)> {
        let all = self.script.steps.iter().zip(&self.played);
        // Generated steps are omitted.
        all.filter(|(step, _)| step.line > 0)
    }
}

/// Writes the script with the actual outputs instead of the expected ones.
impl fmt::Display for Transcript {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (step, played) in self.steps() {
            match (&step.action, &played.verdict) {
                (Action::Stand { .. }, Verdict::Differs { found: Some(found), .. }) => {
                    let before = step.source.split("record=").next().unwrap_or_default();
                    writeln!(f, "{before}{found}")?;
                }
                _ => writeln!(f, "{}", step.source)?,
            }
            let Some(output) = &played.output else { continue };
            if output.is_empty() {
                writeln!(f, "|")?;
            }
            for line in output.lines() {
                writeln!(f, "{}", format!("| {line}").trim_end())?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::run;
    use super::*;

    #[test]
    fn transcript_has_the_actual_record_hash() {
        let text = "cluster bare\nat 1s\nhere 0 1s record=1\n";
        let transcript = run(&Script::parse(text).0).to_string();
        let (before, record) = transcript.split_once("record=").expect("a record");
        assert_eq!(before, "cluster bare\nat 1s\nhere 0 1s ");
        assert!(record.trim().len() == 16, "{record}");
        let again = run(&Script::parse(&transcript).0);
        assert_eq!((again.to_string(), again.differences().count()), (transcript.clone(), 0));
    }

    /// Uses a script that needs only an idle cluster.
    #[test]
    fn a_transcript_repeats_its_script() {
        let text = "# nothing happens\nnodes 1\nfile a <<EOF\n# x\nEOF\nwait 1s\nexpect no error\n\
                    expect something\n";
        let (script, errors) = Script::parse(text);
        assert_eq!(errors, []);
        let transcript = run(&script);
        assert_eq!(transcript.to_string(), text);
        assert_eq!(transcript.score(), (0, 0));
        let differences: Vec<_> = transcript.differences().collect();
        assert_eq!(differences.len(), 1);
        assert!(differences[0].1.contains("expected: expect something"), "{differences:?}");
    }
}
