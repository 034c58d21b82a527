//! Editor files: validation, saving to the terminal's file system, and `kubectl apply`.
//!
//! Invariant: a file on a machine is written only on an explicit save. Programs also change such
//! files, and an open editor must not revert their changes.

use smol_str::SmolStr;

use super::drive::Work;
use super::host::EngineHost;
use super::manuscript;
use orrery_cluster::Command;
use orrery_view::host::{Change, Notice};
use orrery_view::sheet::is_on_machine;

impl EngineHost {
    /// Emits the diagnostics for a file. On a machine, only static pod manifests are checked.
    pub(super) fn check(&mut self, file: SmolStr, text: &str) {
        let is_manifest = !is_on_machine(&file) || file.contains("/manifests/");
        let found =
            if is_manifest { manuscript::check(&mut self.diagnoser, text) } else { Vec::new() };
        self.out.push(Change::Diagnostics(file, found));
    }

    /// Applies a manifest, or saves a file that is on a machine or open in a blocked program.
    pub(super) fn apply(&mut self, file: SmolStr, text: String) {
        if self.is_saved_by_hand(&file) {
            return self.tell_terminal(Command::Write { name: file.into(), text });
        }
        let line = format!("kubectl apply -f {file}");
        self.save(file, text);
        self.tell_terminal(Command::Type { line });
        self.tell_if_held();
    }

    /// Writes a file for the terminal, unless it is unchanged or needs an explicit save.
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

    /// Returns whether autosave must skip `file`. Writing the file of `kubectl edit` ends the edit.
    fn is_saved_by_hand(&self, file: &SmolStr) -> bool {
        is_on_machine(file) || self.session.cluster().terminal().editing() == Some(file)
    }

    /// Notifies the user that the simulation is paused, since an applied manifest has no effect
    /// until it plays. An empty Placement view shows its own hint.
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
