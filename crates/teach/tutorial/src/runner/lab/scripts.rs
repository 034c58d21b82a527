//! Starts the scripts of a lab on its machine.
//!
//! A background script and a check each get a shell that the reader does not use, so their output
//! and their results are their own.

use orrery_cluster::{Command, Session, shell_word};
use orrery_i18n::{Texts, lab as texts};
use orrery_terminal::{SHELLS_MAX, ShellAction, ShellView};

use super::Task;
use super::attempt::Attempt;
use crate::lab::{Lab, Platform};
use crate::runner::entry::Anchor;
use crate::runner::shells::{execute_in, least_needed};
use crate::text::patterns;

/// The folder of the scripts on the machine.
const FOLDER: &str = "/var/lab";

patterns! {
    /// What would end the reader's shell, if the script were typed there.
    ENDS_SHELL = r"\bset +-[a-z]*[eu]|\bexit\b";
    SETS_OPTIONS = r"(?m)^[ \t]*set +-.*$";
}

pub(super) fn start(task: Task, lab: &Lab, is_lenient: bool, session: &mut Session) -> Attempt {
    let home = lab.platform.home;
    let tolerant = |script: &str| match is_lenient {
        true => SETS_OPTIONS.replace_all(script, "$0\nset +e").into_owned(),
        false => script.to_owned(),
    };
    let (name, hidden, typed) = match task {
        Task::Upload => ("upload".to_owned(), upload(lab, session), String::new()),
        Task::Check(part) => return start_check(part, &lab.parts[part].check, home, session),
        Task::Prepare(part) => {
            let scripts = &lab.parts[part];
            (format!("setup-{part}"), tolerant(&scripts.background), tolerant(&scripts.foreground))
        }
    };
    let mut attempt = Attempt::new(task);
    if !hidden.is_empty() {
        let path = save(&name, hidden, home, session);
        attempt.hidden = Some(run_hidden(&path, home, session));
    }
    if !typed.is_empty() {
        let program = if ENDS_SHELL.is_match(&typed) { "bash" } else { "source" };
        let path = save(&format!("{name}-foreground"), typed, home, session);
        attempt.typed = Some(type_for_reader(format!("{program} {path}"), home, session));
    }
    attempt.at = Anchor::latest(session);
    attempt
}

pub(super) fn start_check(part: usize, script: &str, home: &str, session: &mut Session) -> Attempt {
    let path = save(&check_name(part), script.to_owned(), home, session);
    let mut attempt = Attempt::new(Task::Check(part));
    attempt.hidden = Some(run_hidden(&path, home, session));
    attempt.at = Anchor::latest(session);
    attempt
}

fn check_name(part: usize) -> String {
    format!("check-{part}")
}

/// Returns whether a command is the first of those that start the check of a part.
pub(super) fn starts_check(command: &Command, part: usize) -> bool {
    let path = format!("{FOLDER}/{}.sh", check_name(part));
    matches!(command, Command::Write { name, .. } if name.ends_with(&path))
}

/// Returns what a line did, if it starts one of a lab's scripts.
pub(crate) fn purpose_of(line: &str) -> Option<Texts> {
    let hidden = || line.strip_prefix("ssh ")?.split_once(" 'bash ").map(|it| it.1);
    let path = line.strip_prefix("source ").or(line.strip_prefix("bash ")).or_else(hidden)?;
    let name = path.strip_prefix(FOLDER)?;
    Some(if name.starts_with("/check-") { texts::RAN_CHECK } else { texts::RAN_SETUP })
}

/// Saves a script on the machine, and returns its path.
fn save(name: &str, text: String, home: &str, session: &mut Session) -> String {
    let path = format!("{FOLDER}/{name}.sh");
    session.execute(Command::Write { name: format!("{home}:{path}"), text });
    path
}

/// Writes the lab's files, and returns the script that completes them.
fn upload(lab: &Lab, session: &mut Session) -> String {
    let mut lines = vec![Platform::naming()];
    for asset in Platform::files().iter().chain(&lab.assets) {
        let host = if asset.is_on_worker { lab.platform.worker } else { Some(lab.platform.home) };
        // The platforms too leave out the files of a machine that the backend lacks.
        let Some(host) = host else { continue };
        let path = shell_word(&asset.path);
        // An empty text would delete the file.
        let text = if asset.text.is_empty() { "\n" } else { &asset.text };
        session
            .execute(Command::Write { name: format!("{host}:{}", asset.path), text: text.into() });
        let emptying = asset.text.is_empty().then(|| format!(": > {path}"));
        let mode =
            (!asset.mode.is_empty()).then(|| format!("chmod {} {path}", shell_word(&asset.mode)));
        lines.extend(emptying.into_iter().chain(mode).map(|line| match asset.is_on_worker {
            true => format!("ssh {host} {}", shell_word(&line)),
            false => line,
        }));
    }
    lines.join("\n")
}

/// Runs a script in the last shell that is unused, or else in place of the least needed one.
/// Returns the number of its run.
fn run_hidden(path: &str, home: &str, session: &mut Session) -> u64 {
    let terminal = session.cluster().terminal();
    let is_unused = |number: &u8| terminal.shell(*number).is_none();
    let spare = || least_needed(terminal).map(ShellView::number);
    let number = (1..=SHELLS_MAX).rev().find(is_unused).or_else(spare).unwrap_or(SHELLS_MAX);
    if terminal.shell(number).is_some() {
        session.execute(Command::Shell(ShellAction::Close(number)));
    }
    let run = session.cluster().terminal().runs().end();
    let line = format!("ssh {home} 'bash {path} < /dev/null'");
    execute_in(number, Command::Type { line }, session);
    run
}

/// Types a line in the reader's shell on the machine, and returns the number of its run.
fn type_for_reader(line: String, home: &str, session: &mut Session) -> u64 {
    let shell = session.cluster().terminal().selected();
    if shell.is_occupied() || shell.is_in_container() || shell.is_continued() {
        session.execute(Command::Shell(ShellAction::Copy));
    }
    if session.cluster().terminal().selected().login() != Some(home) {
        session.execute(Command::Type { line: format!("ssh {home}") });
    }
    let run = session.cluster().terminal().runs().end();
    session.execute(Command::Type { line });
    run
}
