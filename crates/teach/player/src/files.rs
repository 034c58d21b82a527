//! Gives the editor the files that the workstation has at the present moment.

use super::{Effect, Player, Position};
use orrery_cluster::{Command, Session};
use orrery_scenario::Action;
use orrery_view::editor::{FileView, is_on_machine};

/// The shown files as the workstation had them at a position.
#[derive(Clone, Debug)]
pub(crate) struct Snapshot {
    at: Position,
    files: Vec<FileView>,
}

fn read(session: &Session, name: &str) -> Option<FileView> {
    let text = session.cluster().terminal().file(name)?;
    Some(FileView { name: name.into(), text: text.to_string() })
}

/// Returns the text that a command writes to a file.
fn written<'a>(command: &'a Command, file: &str) -> Option<&'a str> {
    match command {
        Command::Write { name, text } if name == file => Some(text),
        _ => None,
    }
}

impl Player {
    /// Opens each shown file that a program has rewritten, as with `> shop.yaml`. What the editor
    /// saved is left alone, because the learner may have typed more since.
    pub(super) fn follow_files(&mut self, session: &Session) {
        let files: Vec<FileView> =
            self.shown_files().iter().filter_map(|name| read(session, name)).collect();
        if let Some(last) = self.files.take().filter(|it| it.at.leads_to(session)) {
            let is_saved = |file: &FileView| {
                session
                    .done()
                    .iter()
                    .skip(last.at.commands)
                    .any(|it| written(&it.command, &file.name) == Some(&file.text))
            };
            let rewritten = files.iter().filter(|it| !last.files.contains(it) && !is_saved(it));
            self.effects.extend(rewritten.cloned().map(Effect::Open));
        }
        self.files = Some(Snapshot { at: Position::of(session), files });
    }

    /// Returns the first line of a file that the present step changes, or else that the step before
    /// it has changed. A challenge does not give that away.
    pub(super) fn line_to_edit(&self, session: &Session, file: &FileView) -> Option<u32> {
        if self.origin.is_challenge {
            return None;
        }
        let written_in = |step: usize| {
            self.actions_of(step).find_map(|action| match action {
                Action::Do(command) => written(command, &file.name),
                _ => None,
            })
        };
        let other = written_in(self.current).or_else(|| {
            written_in(self.current.checked_sub(1)?)?;
            let versions = session.done().iter().filter_map(|it| written(&it.command, &file.name));
            versions.rev().nth(1)
        })?;
        let same = file.text.lines().zip(other.lines()).take_while(|(old, new)| old == new);
        Some(same.count() as u32 + 1)
    }

    /// Returns the names of the workstation's files that were written since the step's start.
    pub(super) fn written_files(&self, session: &Session) -> Vec<String> {
        let names = self.changes(session).filter_map(|command| match command {
            Command::Write { name, .. } if !is_on_machine(name) => Some(name.clone()),
            _ => None,
        });
        names.collect()
    }

    /// Returns the names of the files that the steps so far have shown, the latest last.
    pub fn shown_files(&self) -> Vec<String> {
        let shows = self.script.beats[..=self.current].iter().flat_map(|step| &step.show);
        shows.filter_map(|show| show.strip_prefix("files ")).map(str::to_owned).collect()
    }

    /// Opens each of these files that exists, once. The last one ends up in front.
    pub(super) fn open_files(&mut self, session: &Session, names: &[String]) {
        for (at, name) in names.iter().enumerate() {
            if !names[at + 1..].contains(name)
                && let Some(file) = read(session, name)
            {
                self.effects.push(Effect::Open(file));
            }
        }
    }
}
