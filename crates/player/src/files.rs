//! Gives the editor the files that the workstation has at the present moment.

use super::{Effect, Player};
use orrery_cluster::{Command, Session};
use orrery_view::editor::{FileView, is_on_machine};

impl Player {
    /// Returns the names of the workstation's files that were written since the step's start.
    pub(super) fn written_files(&self, session: &Session) -> Vec<String> {
        let names = self.changes(session).filter_map(|command| match command {
            Command::Write { name, .. } if !is_on_machine(name) => Some(name.clone()),
            _ => None,
        });
        names.collect()
    }

    /// Returns the names of the files that the steps so far have shown, the latest last.
    pub(super) fn shown_files(&self) -> Vec<String> {
        let shows = self.script.beats[..=self.current].iter().flat_map(|step| &step.show);
        shows.filter_map(|show| show.strip_prefix("files ")).map(str::to_owned).collect()
    }

    /// Opens each of these files that exists, once. The last one ends up in front.
    pub(super) fn open_files(&mut self, session: &Session, names: &[String]) {
        for (at, name) in names.iter().enumerate() {
            if !names[at + 1..].contains(name)
                && let Some(text) = session.cluster().terminal().file(name)
            {
                let file = FileView { name: name.into(), text: text.to_string() };
                self.effects.push(Effect::Open(file));
            }
        }
    }
}
