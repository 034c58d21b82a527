//! The stored results: one file for each suite, with a test's name, outcome and note on each line.
//!
//! They also say which tests to run. Notes and the outcome `excluded` are edited in the files.
//! A test loses its note when it passes.

use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::Result;
use crate::report::{Outcome, Suite, Test};

/// The outcome and note of every test.
pub struct Results(BTreeMap<Test, (Outcome, String)>);

fn path(suite: Suite) -> PathBuf {
    format!("tests/upstream/{}.tsv", suite.name()).into()
}

impl Results {
    pub fn load() -> Result<Self> {
        let mut all = BTreeMap::new();
        for suite in Suite::ALL {
            let path = path(suite);
            let text = std::fs::read_to_string(&path);
            let text = text.map_err(|error| format!("{}: {error}", path.display()))?;
            for line in text.lines().skip(1) {
                let mut fields = line.split('\t');
                let mut next = || fields.next().unwrap_or_default();
                let test = Test { suite, name: next().to_owned() };
                let outcome = next();
                let outcome = Outcome::ALL.into_iter().find(|it| it.name() == outcome);
                let outcome = outcome.ok_or(format!("{}: no result: {line}", path.display()))?;
                all.insert(test, (outcome, next().to_owned()));
            }
        }
        Ok(Self(all))
    }

    pub fn tests(&self) -> Vec<Test> {
        self.0.keys().cloned().collect()
    }

    pub fn outcome(&self, test: &Test) -> Outcome {
        self.0[test].0
    }

    pub fn set(&mut self, test: &Test, outcome: Outcome) {
        let (_, note) = self.0.remove(test).filter(|_| outcome != Outcome::Passed).unzip();
        self.0.insert(test.clone(), (outcome, note.unwrap_or_default()));
    }

    pub fn save(&self) -> Result<()> {
        for suite in Suite::ALL {
            let mut text = "test\tresult\tnote\n".to_owned();
            for (test, (outcome, note)) in self.0.iter().filter(|(it, _)| it.suite == suite) {
                text += format!("{}\t{}\t{note}", test.name, outcome.name()).trim_end();
                text.push('\n');
            }
            let path = path(suite);
            std::fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
        }
        Ok(())
    }

    /// Returns a line of counts for each suite.
    pub fn summary(&self) -> String {
        let line = |suite: Suite| {
            let counts = Outcome::ALL.map(|outcome| {
                let all = self.0.iter().filter(|(test, it)| test.suite == suite && it.0 == outcome);
                format!("{} {}", all.count(), outcome.name())
            });
            format!("{}: {}\n", path(suite).display(), counts.join(", "))
        };
        Suite::ALL.map(line).concat()
    }
}
