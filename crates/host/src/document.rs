//! Saves a session as a script and link, and lists the files that the session writes.

use smol_str::SmolStr;

use orrery_api::Resource;
use orrery_cluster::{Command, Given, Session};
use orrery_scenario::{self as scenario, Place, link};
use orrery_view::document::{Desk, Kept, Stand};
use orrery_view::manuscript::FileView;
use orrery_view::subject::Subject;

use super::tale::Tale;
use orrery_sim::VecSet;

/// Serializes a session with the user's workspace, the script of a stashed session and the
/// session's `lesson`, if any.
pub fn keep(
    session: &Session,
    desk: &Desk,
    (stand, aside): (Stand, String),
    tale: Option<&Tale>,
) -> Kept {
    let known = files(session);
    let is_known = |draft: &FileView| match stand {
        // A link to the start replays every write, so any written version counts.
        Stand::Start => session.commands().iter().any(|it| written(it) == Some(parts(draft))),
        Stand::Here | Stand::Back => known.contains(draft),
    };
    let draft = |draft: &FileView| {
        let text = (!is_known(draft)).then(|| draft.text.clone());
        (draft.name.to_string(), text)
    };
    let own = session.branches().iter().flat_map(|branch| branch.own_commands());
    let commands = own.filter(|given| written(given).is_none()).count();
    let names = known.iter().chain(&desk.drafts).map(|file| &file.name);
    let mut written = scenario::Desk {
        drafts: desk.drafts.iter().map(draft).collect(),
        typing: desk.typing.clone(),
        selected: desk.selected.as_ref().map(Subject::words).unwrap_or_default(),
        aside,
        ..scenario::Desk::default()
    };
    tale.into_iter().for_each(|tale| tale.write(&mut written));
    let place = if stand == Stand::Start { Place::Start } else { Place::Here };
    let script = scenario::write(session, &written, place);
    Kept {
        hash: link::write(&script),
        commands,
        files: names.collect::<VecSet<_>>().len(),
        secrets: script.lines().any(tells_secret),
        script,
    }
}

/// Returns the files written on the displayed branch, as of the current position. A file not yet
/// written has the text of its first future write.
pub fn files(session: &Session) -> Vec<FileView> {
    let (before, behind) = session.commands().split_at(session.done().len());
    let mut files: Vec<FileView> = Vec::new();
    for (given, is_done) in
        before.iter().map(|it| (it, true)).chain(behind.iter().map(|it| (it, false)))
    {
        let Some((name, text)) = written(given) else { continue };
        match files.iter_mut().find(|file| file.name == name) {
            Some(file) if is_done => file.text = text.to_owned(),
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
fn written(given: &Given) -> Option<(&str, &str)> {
    match &*given.command {
        Command::Write { name, text } => Some((name, text)),
        _ => None,
    }
}

/// Parses a selection as it is written in a script.
pub fn subject(words: &str) -> Option<Subject> {
    let kind = |word: &str| {
        let kinds = Resource::all().map(|resource| resource.info().kind);
        kinds.into_iter().find(|kind| kind.eq_ignore_ascii_case(word)).map(SmolStr::from)
    };
    Subject::from_words(words, kind)
}

/// Returns whether a script line declares or creates a Secret.
fn tells_secret(line: &str) -> bool {
    let bare: String = line.chars().filter(|c| !matches!(c, ' ' | '"' | '\'')).collect();
    let follows = |rest: &str| !rest.starts_with(|c: char| c.is_ascii_alphanumeric());
    bare.split("kind:Secret").skip(1).any(follows) || line.contains("create secret ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_noticed() {
        for line in
            ["kind: Secret", "{\"kind\": \"Secret\", a: 1}", "$ kubectl create secret generic a"]
        {
            assert!(tells_secret(line), "{line}");
        }
        for line in ["kind: SecretProviderClass", "kind: SealedSecret", "secretName: a"] {
            assert!(!tells_secret(line), "{line}");
        }
    }
}
