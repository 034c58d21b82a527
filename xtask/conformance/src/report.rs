//! Tests, and how Ginkgo's JSON report says they ended.

use std::path::Path;

use serde_json::Value;

use crate::Result;

/// A set of tests with its own cluster and its own list of results.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Suite {
    /// The tests tagged `[Conformance]`.
    Conformance,
    /// Further tests, which need no feature flag.
    Other,
}

/// One test of `e2e.test`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Test {
    pub suite: Suite,
    pub name: String,
}

/// The result of a test.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outcome {
    Passed,
    Failed,
    /// It was cut off, or has not run.
    DidNotEnd,
    /// It skipped itself.
    Skipped,
    /// The list of results says not to run it.
    Excluded,
}

impl Suite {
    pub const ALL: [Self; 2] = [Self::Conformance, Self::Other];

    pub fn name(self) -> &'static str {
        ["conformance", "other"][self as usize]
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|suite| suite.name() == name)
    }
}

impl Outcome {
    pub const ALL: [Self; 5] =
        [Self::Passed, Self::Failed, Self::DidNotEnd, Self::Skipped, Self::Excluded];

    pub fn name(self) -> &'static str {
        ["passed", "failed", "did not end", "skipped", "excluded"][self as usize]
    }
}

/// Reads the reports of the tests in a file.
pub fn read(path: &Path) -> Result<Vec<Value>> {
    let with_path = |error: &dyn std::fmt::Display| format!("{}: {error}", path.display());
    let bytes = std::fs::read(path).map_err(|error| with_path(&error))?;
    let mut report: Value = serde_json::from_slice(&bytes).map_err(|error| with_path(&error))?;
    let specs = report.pointer_mut("/0/SpecReports").and_then(Value::as_array_mut);
    let specs = specs.map(std::mem::take).unwrap_or_default();
    Ok(specs.into_iter().filter(|spec| spec["LeafNodeType"] == "It").collect())
}

/// Returns a test's full name, with single spaces.
pub fn name_of(spec: &Value) -> String {
    let containers = spec["ContainerHierarchyTexts"].as_array().into_iter().flatten();
    let parts = containers.chain([&spec["LeafNodeText"]]).filter_map(Value::as_str);
    parts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
}

pub fn outcome_of(spec: &Value) -> Outcome {
    match spec["State"].as_str() {
        Some("passed") => Outcome::Passed,
        Some("failed" | "panicked") => Outcome::Failed,
        // A test that was skipped after a timeout gives no reason.
        Some("skipped") if spec["Failure"]["Message"].is_string() => Outcome::Skipped,
        _ => Outcome::DidNotEnd,
    }
}

/// Returns why a test did not pass, and what it logged.
pub fn log_of(spec: &Value) -> String {
    let failure = &spec["Failure"];
    let text = |it: &Value| it.as_str().unwrap_or("").to_owned();
    let location = &failure["Location"];
    format!(
        "{}\n{}:{}\n{}\n\n{}",
        name_of(spec),
        text(&location["FileName"]),
        location["LineNumber"],
        text(&failure["Message"]),
        text(&spec["CapturedGinkgoWriterOutput"])
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_a_test_that_gives_a_reason_has_skipped_itself() {
        let own = json!({"State": "skipped", "Failure": {"Message": "needs three zones"}});
        assert_eq!(outcome_of(&own), Outcome::Skipped);
        assert_eq!(outcome_of(&json!({"State": "skipped"})), Outcome::DidNotEnd);
        assert_eq!(outcome_of(&json!({"State": "timedout"})), Outcome::DidNotEnd);
    }
}
