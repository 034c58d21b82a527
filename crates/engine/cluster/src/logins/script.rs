//! Shell scripts that tools such as `kind` and `minikube` continue as, and their other outcomes.

use orrery_machines::tools::ToolResult;
use orrery_terminal::HostResult;
use orrery_userland::Stream;

use super::shell_word;

/// What the process does next, or its failure.
pub(super) type Outcome = Result<HostResult, ToolResult>;

pub(super) fn printed(text: String) -> HostResult {
    HostResult::Done(vec![(Stream::Out, text.into())], 0)
}

/// Succeeds with one line on stderr.
pub(super) fn noted(text: &str) -> HostResult {
    HostResult::Done(vec![(Stream::Err, format!("{text}\n").into())], 0)
}

pub(super) fn exec(command: &[&str], args: &[&str]) -> HostResult {
    HostResult::Exec(command.iter().chain(args).map(|it| (*it).to_owned()).collect())
}

/// Continues as a shell script, which ends at its first failure.
pub(crate) fn run_script(script: &str) -> HostResult {
    exec(&["bash", "-c"], &[&format!("set -e\n{script}")])
}

/// Returns the line of a script that prints a text.
pub(super) fn echo(text: &str) -> String {
    format!("echo {}\n", shell_word(text))
}

/// Returns the line of a script that prints a text on stderr.
pub(super) fn note(text: &str) -> String {
    format!(">&2 {}", echo(text))
}

/// Returns the lines of a script that give a manifest to kubectl.
pub(crate) fn kubectl(verb: &str, manifest: &str) -> String {
    format!("kubectl {verb} -f - >/dev/null <<'MANIFEST'\n{manifest}MANIFEST\n")
}
