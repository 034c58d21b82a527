//! The `terminal` directive: the machine on which the user types after the script has run.

use orrery_cluster::Command;

use crate::{Action, Step, addons};

/// Returns the steps that move the script's files from the workstation to `host`, and log in.
pub(super) fn closing_steps(host: &str, steps: &[Step]) -> Vec<Step> {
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
    actions.push(Action::Run { line: format!("ssh {host}"), expected: None, lines: String::new() });
    actions.into_iter().map(addons::step).collect()
}

fn file_on(host: &str, name: &str) -> String {
    if name.starts_with('/') { format!("{host}:{name}") } else { format!("{host}:/root/{name}") }
}
