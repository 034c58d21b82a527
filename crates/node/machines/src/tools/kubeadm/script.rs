//! kubeadm's phase runner: builds a script for the machine's shell.
//!
//! Models cmd/kubeadm/app/cmd/phases/workflow. API requests go through `kubectl`, so they take
//! time, need RBAC permissions and can fail. The rest of the simulation runs while the script
//! waits.

use super::{KubeadmArgs, ToolResult};
use orrery_sim::{Duration, Printout};

/// The kubeconfig that kubeadm uses on a master.
pub(super) const ADMIN_CONF: &str = "/etc/kubernetes/admin.conf";

/// A shell script builder.
#[derive(Clone, Default, Debug)]
pub(super) struct Script(String);

/// Quotes `text` as a single shell word.
pub(crate) fn shell_quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

/// Returns the command line of a phase with the flags of the current command.
pub(super) fn phase_command(words: &[&str], parsed: &KubeadmArgs<'_>) -> String {
    let args = words.iter().map(|it| (*it).to_owned()).chain(parsed.typed_flags());
    args.fold("kubeadm".to_owned(), |line, arg| format!("{line} {}", shell_quote(&arg)))
}

impl Script {
    /// Prints `text` verbatim to stdout.
    pub(super) fn print(mut self, text: &str) -> Self {
        if !text.is_empty() {
            self.0 += &format!("printf %s {}\n", shell_quote(text));
        }
        self
    }

    /// Prints `text` verbatim to stderr.
    pub(super) fn eprint(mut self, text: impl Into<Printout>) -> Self {
        let text: Printout = text.into();
        if !text.is_empty() {
            self.0 += &orrery_userland::shell::eprint_command(&text);
        }
        self
    }

    /// Prints the warnings of preflight checks that passed.
    ///
    /// # Errors
    ///
    /// If a check failed, returns the finished script, which prints the report and fails with
    /// `reason`.
    pub(super) fn after_checks(
        self,
        found: Result<String, String>,
        reason: &str,
    ) -> Result<Self, ToolResult> {
        match found {
            Ok(warnings) => Ok(self.eprint(&warnings)),
            Err(report) => Err(self.eprint(&report).fail(reason).finish()),
        }
    }

    pub(super) fn sleep(mut self, time: Duration) -> Self {
        self.0 += &format!("sleep {}.{:03}\n", time.as_secs(), time.as_millis() % 1000);
        self
    }

    /// Appends a line of shell code.
    pub(super) fn run(mut self, line: &str) -> Self {
        self.0 += line;
        self.0.push('\n');
        self
    }

    /// Runs a kubeadm subcommand, and exits if it fails.
    pub(super) fn kubeadm(self, args: &[&str]) -> Self {
        let args: Vec<String> = args.iter().map(|arg| shell_quote(arg)).collect();
        self.run(&format!("kubeadm {} || exit $?", args.join(" ")))
    }

    /// Runs a phase with the flags of the current command, and exits if it fails.
    pub(super) fn phase(self, words: &[&str], parsed: &KubeadmArgs<'_>) -> Self {
        self.run(&format!("{} || exit $?", phase_command(words, parsed)))
    }

    /// Runs `command` every `pause` seconds until it succeeds, or `failure` after `count` runs.
    pub(super) fn wait_for(
        self,
        command: &str,
        (pause, count): (&str, u32),
        failure: Self,
    ) -> Self {
        self.run(&format!(
            "n=0\nuntil {command}; do\nn=$((n+1))\nif [ $n -ge {count} ]; then\n{}fi\nsleep {pause}\ndone",
            failure.0
        ))
    }

    /// Pipes a manifest to `kubectl VERB -f -`, discarding stdout, and exits if it fails.
    pub(super) fn manifest(self, config: &str, verb: &str, manifest: &str) -> Self {
        let manifest = shell_quote(manifest);
        self.run(&format!(
            "printf %s {manifest} | kubectl --kubeconfig={config} {verb} -f - >/dev/null || exit 1"
        ))
    }

    /// Prints a fatal error in kubeadm's format and exits with 1.
    pub(super) fn fail(self, reason: impl Into<Printout>) -> Self {
        self.eprint(super::format_error(reason.into())).run("exit 1")
    }

    /// Returns a tool result that runs this script.
    pub(super) fn finish(self) -> ToolResult {
        ToolResult { script: Some(self.0.into()), ..ToolResult::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_text_is_shell_quoted() {
        assert_eq!(shell_quote("it's $HOME"), "'it'\\''s $HOME'");
        let script = Script::default().print("a\n").sleep(Duration::from_millis(1_050)).fail("no");
        let text = script.finish().script.unwrap_or_default();
        assert!(text.starts_with("printf %s 'a\n'\nsleep 1.050\nprintf %s 'error: no\n"), "{text}");
    }
}
