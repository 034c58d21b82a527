//! The `on` and `terminal` directives: commands on a machine, and the machine on which the user
//! types after the script has run.
//!
//! Each command is a login of its own. A line that ends with `cd` or `export` can only be meant for
//! the later ones, so it saves its directory and variables in a file on the machine.

use orrery_cluster::Command;
use orrery_terminal::last_command_name;

use crate::{Action, Step, addons};

/// The commands that save and restore the exported variables, among which is the directory.
const SAVE: &str = "export >/run/script.env";
const RESTORE: &str = ". /run/script.env 2>/dev/null; cd \"$PWD\"";

/// The names of the machines on which a line has saved its state.
#[derive(Clone, Debug, Default)]
pub(super) struct Logins(Vec<String>);

impl Logins {
    fn has_state(&self, host: &str) -> bool {
        self.0.iter().any(|name| name == host)
    }

    /// Returns the line that runs `command` on `host`.
    pub(super) fn line(&mut self, host: &str, command: &str) -> String {
        let has_state = self.has_state(host);
        let last = last_command_name(command).unwrap_or_default();
        let saves = matches!(last.as_str(), "cd" | "export" | "unset");
        let mut script = command.to_owned();
        if saves {
            // Without `eval`, a comment would hide what follows it.
            script = format!("eval {} && {SAVE}", quoted(command));
            self.0.extend((!has_state).then(|| host.to_owned()));
        }
        if has_state {
            script = format!("{RESTORE}; {script}");
        }
        format!("ssh {host} {}", quoted(&script))
    }
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

/// Returns the steps that move the script's files from the workstation to `host`, and log in.
pub(super) fn closing_steps(host: &str, steps: &[Step], logins: &Logins) -> Vec<Step> {
    let mut actions = Vec::new();
    for step in steps.iter().filter(|step| step.line > 0) {
        if let Action::Do(Command::Write { name, text }) = &step.action
            && !name.contains(":/")
        {
            let write = |name, text| Action::Do(Command::Write { name, text });
            actions.push(write(name.clone(), String::new()));
            actions.push(write(file_on(host, name), text.clone()));
        }
    }
    let run = |line| Action::Run { line, expected: None, lines: String::new() };
    actions.push(run(format!("ssh {host}")));
    if logins.has_state(host) {
        actions.push(run(RESTORE.to_owned()));
    }
    actions.into_iter().map(addons::step).collect()
}

fn file_on(host: &str, name: &str) -> String {
    if name.starts_with('/') { format!("{host}:{name}") } else { format!("{host}:/root/{name}") }
}
