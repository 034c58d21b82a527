//! The files of the editor: checked, written for the terminal, applied.
//!
//! Invariant: a file of a machine is written only when the person saves it. Programs change such
//! files too, and an open editor must not undo that.

use smol_str::SmolStr;

use super::drive::Work;
use super::host::EngineHost;
use super::manuscript;
use orrery_cluster::Command;
use orrery_view::host::{Change, Notice};
use orrery_view::sheet::is_on_machine;

impl EngineHost {
    /// Says what is wrong with a text. Of a machine's files only those of static pods are
    /// manifests.
    pub(super) fn check(&mut self, file: SmolStr, text: &str) {
        let is_manifest = !is_on_machine(&file) || file.contains("/manifests/");
        let found =
            if is_manifest { manuscript::check(&mut self.diagnoser, text) } else { Vec::new() };
        self.out.push(Change::Diagnostics(file, found));
    }

    /// Applies a manifest, or saves a file that is on a machine or that a program waits for.
    pub(super) fn apply(&mut self, file: SmolStr, text: String) {
        if self.is_saved_by_hand(&file) {
            return self.tell_terminal(Command::Write { name: file.into(), text });
        }
        let line = format!("kubectl apply -f {file}");
        self.save(file, text);
        self.tell_terminal(Command::Type { line });
        self.tell_if_held();
    }

    /// Writes a file for the terminal, unless that is how it was written last.
    pub(super) fn save(&mut self, file: SmolStr, text: String) {
        let done = self.session.done().iter().rev();
        let last = done.map(|given| &*given.command).find_map(|command| match command {
            Command::Write { name, text } if *name == file => Some(text.as_str()),
            _ => None,
        });
        if last.unwrap_or_default() != text && !self.is_saved_by_hand(&file) {
            self.execute(Command::Write { name: file.into(), text });
        }
    }

    /// Writing what `kubectl edit` waits for would end it.
    fn is_saved_by_hand(&self, file: &SmolStr) -> bool {
        is_on_machine(file) || self.session.cluster().terminal().editing() == Some(file)
    }

    /// Says that time is held, for nothing comes of what was applied until it runs. An empty map
    /// says so itself.
    fn tell_if_held(&mut self) {
        let picture = self.pictures.shown();
        let is_on_worker = |node: &SmolStr| picture.workers.contains_key(node);
        let shown = picture.pods.values().filter(|pod| !pod.is_of_system());
        let mut nodes = shown.map(|pod| pod.node.as_ref());
        if self.work != Work::Play && nodes.any(|node| node.is_none_or(is_on_worker)) {
            self.out.push(Change::Notice(Notice::Held));
        }
    }
}
