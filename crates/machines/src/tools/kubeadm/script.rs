//! What kubeadm does one thing after another: a script for the shell of its machine.
//!
//! Models the workflows of phases in cmd/kubeadm/app/cmd/phases/workflow. What it wants of the API
//! server is asked by `kubectl`, so that it takes its time, needs rights and can fail; what takes
//! time lets others work.

use super::Outcome;
use orrery_sim::Duration;

/// The kubeconfig with which kubeadm works on a master.
pub const ADMIN: &str = "/etc/kubernetes/admin.conf";

/// A script that is being written.
#[derive(Clone, Default, Debug)]
pub struct Script(String);

/// A text as one word of the shell.
pub fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

impl Script {
    /// Prints a text as it is.
    pub fn say(mut self, text: &str) -> Self {
        if !text.is_empty() {
            self.0 += &format!("printf %s {}\n", quoted(text));
        }
        self
    }

    /// Complains.
    pub fn complain(mut self, text: &str) -> Self {
        if !text.is_empty() {
            self.0 += &format!("printf %s {} >&2\n", quoted(text));
        }
        self
    }

    /// Goes on with warnings after checks, or ends with `why` if one of them has failed.
    ///
    /// # Errors
    ///
    /// What comes of a program that ends like this.
    pub fn checked(self, found: Result<String, String>, why: &str) -> Result<Self, Outcome> {
        match found {
            Ok(warnings) => Ok(self.complain(&warnings)),
            Err(said) => Err(self.complain(&said).fail(why).outcome()),
        }
    }

    /// Waits.
    pub fn rest(mut self, time: Duration) -> Self {
        self.0 += &format!("sleep {}.{:03}\n", time.as_secs(), time.as_millis() % 1000);
        self
    }

    /// Does what a line of the shell says.
    pub fn run(mut self, line: &str) -> Self {
        self.0 += line;
        self.0.push('\n');
        self
    }

    /// Goes on with a part of kubeadm itself, and ends if that fails.
    pub fn go_on(self, words: &[&str]) -> Self {
        let words: Vec<String> = words.iter().map(|word| quoted(word)).collect();
        self.run(&format!("kubeadm {} || exit $?", words.join(" ")))
    }

    /// Has `kubectl` do something with a manifest, and says nothing of it.
    pub fn manifest(self, config: &str, verb: &str, manifest: &str) -> Self {
        let manifest = quoted(manifest);
        self.run(&format!(
            "printf %s {manifest} | kubectl --kubeconfig={config} {verb} -f - >/dev/null || exit 1"
        ))
    }

    /// Ends with a complaint, as kubeadm does.
    pub fn fail(self, why: &str) -> Self {
        self.complain(&super::error(why)).run("exit 1")
    }

    /// What comes of a program that goes on like this.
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
