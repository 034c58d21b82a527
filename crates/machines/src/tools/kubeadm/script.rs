//! kubeadm's phase runner: builds a script for the machine's shell.
//!
//! Models cmd/kubeadm/app/cmd/phases/workflow. API requests go through `kubectl`, so they take
//! time, need RBAC permissions and can fail. The rest of the simulation runs while the script
//! waits.

use super::Outcome;
use orrery_sim::Duration;

/// The kubeconfig that kubeadm uses on a master.
pub const ADMIN: &str = "/etc/kubernetes/admin.conf";

/// A shell script builder.
#[derive(Clone, Default, Debug)]
pub struct Script(String);

/// Quotes `text` as a single shell word.
pub fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

impl Script {
    /// Prints `text` verbatim to stdout.
    pub fn say(mut self, text: &str) -> Self {
        if !text.is_empty() {
            self.0 += &format!("printf %s {}\n", quoted(text));
        }
        self
    }

    /// Prints `text` verbatim to stderr.
    pub fn complain(mut self, text: &str) -> Self {
        if !text.is_empty() {
            self.0 += &format!("printf %s {} >&2\n", quoted(text));
        }
        self
    }

    /// Prints the warnings of preflight checks that passed.
    ///
    /// # Errors
    ///
    /// If a check failed, returns the finished script, which prints the report and fails with
    /// `reason`.
    pub fn checked(self, found: Result<String, String>, why: &str) -> Result<Self, Outcome> {
        match found {
            Ok(warnings) => Ok(self.complain(&warnings)),
            Err(said) => Err(self.complain(&said).fail(why).outcome()),
        }
    }

    pub fn rest(mut self, time: Duration) -> Self {
        self.0 += &format!("sleep {}.{:03}\n", time.as_secs(), time.as_millis() % 1000);
        self
    }

    /// Appends a line of shell code.
    pub fn run(mut self, line: &str) -> Self {
        self.0 += line;
        self.0.push('\n');
        self
    }

    /// Runs a kubeadm subcommand, and exits if it fails.
    pub fn go_on(self, words: &[&str]) -> Self {
        let words: Vec<String> = words.iter().map(|word| quoted(word)).collect();
        self.run(&format!("kubeadm {} || exit $?", words.join(" ")))
    }

    /// Pipes a manifest to `kubectl VERB -f -`, discarding stdout, and exits if it fails.
    pub fn manifest(self, config: &str, verb: &str, manifest: &str) -> Self {
        let manifest = quoted(manifest);
        self.run(&format!(
            "printf %s {manifest} | kubectl --kubeconfig={config} {verb} -f - >/dev/null || exit 1"
        ))
    }

    /// Prints a fatal error in kubeadm's format and exits with 1.
    pub fn fail(self, why: &str) -> Self {
        self.complain(&super::error(why)).run("exit 1")
    }

    /// Returns a tool result that runs this script.
    pub fn outcome(self) -> Outcome {
        Outcome { script: Some(self.0.into()), ..Outcome::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whatever_is_said_is_one_word() {
        assert_eq!(quoted("it's $HOME"), "'it'\\''s $HOME'");
        let script = Script::default().say("a\n").rest(Duration::from_millis(1_050)).fail("no");
        let text = script.outcome().script.unwrap_or_default();
        assert!(text.starts_with("printf %s 'a\n'\nsleep 1.050\nprintf %s 'error: no\n"), "{text}");
    }
}
