//! Conformance check of manifests: compares the simulated apiserver's responses with those recorded
//! from a real one.
//!
//! Each manifest is applied with a server-side dry run, then created with one that prints the
//! object that would be stored. Neither changes state, so one cluster serves any number of
//! manifests in any order.

use super::{Script, ScriptRunner, first_difference};

/// The recorded results for one manifest.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    /// The exit code of `kubectl apply --dry-run=server`.
    pub exit: i32,
    /// The output of that command.
    pub output: String,
    /// The output of `kubectl create --dry-run=server -o yaml`, if recorded.
    pub defaulted: Option<String>,
}

/// A cluster against which manifests are dry-run.
#[derive(Clone, Debug)]
pub struct Manifests(ScriptRunner);

impl Default for Manifests {
    fn default() -> Self {
        Self(ScriptRunner::new(&Script::parse("nodes 1\n").0))
    }
}

impl Manifests {
    /// Dry-runs the manifest `text` from a file called `name`. Returns the first difference in the
    /// apply result, and the first in the defaulted objects.
    pub fn compare(
        &mut self,
        name: &str,
        text: &str,
        recorded: &Verdict,
    ) -> (Option<String>, Option<String>) {
        self.0.write(name, text);
        let (output, exit) =
            self.0.run(&format!("kubectl apply --dry-run=server -f {name}"), false);
        let verdict = difference(&recorded.output, &output).or_else(|| {
            let expected = recorded.exit;
            let display =
                |exit: Option<i32>| exit.map_or("none".to_owned(), |exit| exit.to_string());
            (exit != Some(expected)).then(|| {
                format!("    expected: exit code {expected}\n    found:    {}", display(exit))
            })
        });
        let defaulted = recorded.defaulted.as_ref().and_then(|expected| {
            let line = format!("kubectl create --dry-run=server -o yaml -f {name}");
            difference(expected, &self.0.run(&line, true).0)
        });
        (verdict, defaulted)
    }
}

fn difference(expected: &str, found: &str) -> Option<String> {
    let (expected, found) = first_difference(expected, found)?;
    let display = |line: Option<String>| line.unwrap_or_else(|| "(nothing)".to_owned());
    Some(format!("    expected: {}\n    found:    {}", display(expected), display(found)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_apply_and_defaulting_differences_separately() {
        let mut manifests = Manifests::default();
        let text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
        let mut recorded = Verdict {
            exit: 0,
            output: "configmap/a created (server dry run)\n".to_owned(),
            defaulted: Some("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: b\n".to_owned()),
        };
        let (verdict, defaulted) = manifests.compare("a.yaml", text, &recorded);
        assert_eq!(verdict, None);
        assert!(defaulted.is_some_and(|text| text.contains("name: b")));
        recorded.exit = 1;
        let (verdict, _) = manifests.compare("a.yaml", text, &recorded);
        assert!(verdict.is_some_and(|text| text.contains("exit code 1")));
    }
}
