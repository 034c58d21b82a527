//! Saves a session as a script and link, and lists the files that the session writes.

use smol_str::SmolStr;

use orrery_api::Resource;
use orrery_cluster::{Command, IssuedCommand, Session};
use orrery_scenario::{self as scenario, OpenPosition, link};
use orrery_view::document::{OpenAt, SavedSession, Workspace};
use orrery_view::editor::FileView;
use orrery_view::subject::Subject;

use super::lesson::Lesson;
use super::player::Player;
use orrery_sim::VecSet;

/// Serializes a session with the user's workspace, the script of a stashed session and the
/// session's lesson, if any.
pub fn save_session(
    session: &Session,
    workspace: &Workspace,
    (link_position, stashed): (OpenAt, String),
    (lesson, player): (Option<&Lesson>, Option<&Player>),
) -> SavedSession {
    let session_files = files(session);
    let is_in_session = |draft: &FileView| match link_position {
        // A link to the start replays every write, so any written version counts.
        OpenAt::Start => session.commands().iter().any(|it| written_file(it) == Some(parts(draft))),
        OpenAt::Current | OpenAt::Resume => session_files.contains(draft),
    };
    let draft = |draft: &FileView| {
        let text = (!is_in_session(draft)).then(|| draft.text.clone());
        (draft.name.to_string(), text)
    };
    let own_commands = session.branches().iter().flat_map(|branch| branch.own_commands());
    let commands = own_commands.filter(|issued| written_file(issued).is_none()).count();
    let names = session_files.iter().chain(&workspace.drafts).map(|file| &file.name);
    let mut saved = scenario::Workspace {
        drafts: workspace.drafts.iter().map(draft).collect(),
        typing: workspace.terminal_input.clone(),
        selected: workspace.selected.as_ref().map(Subject::script_name).unwrap_or_default(),
        aside: stashed,
        ..scenario::Workspace::default()
    };
    lesson.into_iter().for_each(|lesson| lesson.write(&mut saved));
    player.into_iter().for_each(|player| player.write(session, &mut saved));
    let position =
        if link_position == OpenAt::Start { OpenPosition::Start } else { OpenPosition::Here };
    let script = scenario::write(session, &saved, position);
    SavedSession {
        hash: link::write(&script),
        commands,
        files: names.collect::<VecSet<_>>().len(),
        has_secrets: script.lines().any(mentions_secret),
        script,
    }
}

/// Returns the files written on the displayed branch, as of the current position. A file not yet
/// written has the text of its first future write.
pub fn files(session: &Session) -> Vec<FileView> {
    let (before, after) = session.commands().split_at(session.done().len());
    let mut files: Vec<FileView> = Vec::new();
    for (issued, is_applied) in
        before.iter().map(|it| (it, true)).chain(after.iter().map(|it| (it, false)))
    {
        let Some((name, text)) = written_file(issued) else { continue };
        match files.iter_mut().find(|file| file.name == name) {
            Some(file) if is_applied => file.text = text.to_owned(),
            Some(_) => {}
            None => files.push(FileView { name: name.into(), text: text.to_owned() }),
        }
    }
    files
}

fn parts(file: &FileView) -> (&str, &str) {
    (&file.name, &file.text)
}

/// Returns the name and text of the file that a command writes.
fn written_file(issued: &IssuedCommand) -> Option<(&str, &str)> {
    match &*issued.command {
        Command::Write { name, text } => Some((name, text)),
        _ => None,
    }
}

/// Parses a selection as it is written in a script.
pub fn parse_subject(text: &str) -> Option<Subject> {
    let kind = |token: &str| {
        let kinds = Resource::all().map(|resource| resource.info().kind);
        kinds.into_iter().find(|kind| kind.eq_ignore_ascii_case(token)).map(SmolStr::from)
    };
    Subject::from_script_name(text, kind)
}

/// Returns whether a script line declares or creates a Secret.
fn mentions_secret(line: &str) -> bool {
    let bare: String = line.chars().filter(|c| !matches!(c, ' ' | '"' | '\'')).collect();
    let ends_kind = |rest: &str| !rest.starts_with(|c: char| c.is_ascii_alphanumeric());
    bare.split("kind:Secret").skip(1).any(ends_kind) || line.contains("create secret ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_detected() {
        for line in
            ["kind: Secret", "{\"kind\": \"Secret\", a: 1}", "$ kubectl create secret generic a"]
        {
            assert!(mentions_secret(line), "{line}");
        }
        for line in ["kind: SecretProviderClass", "kind: SealedSecret", "secretName: a"] {
            assert!(!mentions_secret(line), "{line}");
        }
    }
}
