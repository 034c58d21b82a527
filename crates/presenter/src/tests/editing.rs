//! Tests of what the page learns about the terminal's editor and prompt.

use orrery_view::clock::SeekTo;
use orrery_view::document::{OpenAt, Workspace};

use super::*;

/// Sends an intent, runs until idle, and returns the terminal's changes other than its lines.
fn send(host: &mut Presenter, intent: Intent) -> Vec<ConsoleChange> {
    host.send(intent);
    let mut changes = host.changes();
    while host.run(Duration::ZERO).has_more_work() {
        changes.extend(host.changes());
    }
    let console = |change| match change {
        Change::Console(ConsoleChange::Lines(_)) => None,
        Change::Console(change) => Some(change),
        _ => None,
    };
    changes.into_iter().chain(host.changes()).filter_map(console).collect()
}

fn run(host: &mut Presenter, line: &str) -> Vec<ConsoleChange> {
    send(host, Intent::Type(line.into()))
}

fn edits(changes: &[ConsoleChange]) -> bool {
    changes.iter().any(|change| matches!(change, ConsoleChange::Editing(Some(_))))
}

#[test]
fn quitting_the_editor_creates_no_file() {
    let mut host = Page::new().host;
    assert!(edits(&run(&mut host, "vi new.yaml && touch after")));
    assert!(run(&mut host, ":q!").contains(&ConsoleChange::Editing(None)));
    let terminal = host.session.cluster().terminal();
    assert!(terminal.file("new.yaml").is_none() && terminal.file("after").is_some());
}

#[test]
fn an_edit_of_the_past_is_not_offered() {
    let mut host = Page::new().host;
    run(&mut host, "vi a");
    let during = host.session.cluster().moment().position - 1;
    run(&mut host, ":q");
    run(&mut host, "kubectl get nodes");
    assert!(!edits(&send(&mut host, Intent::Seek(SeekTo::Position(during)))));
    assert!(host.session.cluster().terminal().editing().is_some());
}

#[test]
fn a_session_saved_in_vi_on_a_machine_opens_with_its_prompt() {
    let mut host = Page::new().host;
    run(&mut host, "ssh node-1");
    run(&mut host, "vi /etc/hosts");
    let link = host.save(&Workspace::default(), OpenAt::Resume).hash;
    let changes = send(&mut Page::new().host, Intent::Open(link));
    assert!(edits(&changes));
    assert!(changes.contains(&ConsoleChange::LoggedIn(Some("root@node-1:~# ".into()))));
}

#[test]
fn a_here_document_is_reported_until_it_ends() {
    let mut host = Page::new().host;
    assert!(run(&mut host, "cat <<END").contains(&ConsoleChange::Continued(true)));
    assert!(run(&mut host, "END").contains(&ConsoleChange::Continued(false)));
}
