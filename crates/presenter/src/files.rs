//! Editor files: saving to the terminal's file system, and `kubectl apply`.
//!
//! Invariant: a file on a machine is written only on an explicit save. Programs also change such
//! files, and an open editor must not revert their changes.

use smol_str::SmolStr;

use super::presenter::Presenter;
use super::work::Work;
use orrery_cluster::{Command, Style};
use orrery_diagnosis::applied::apply_line;
use orrery_i18n::{Message, behavior as texts};
use orrery_scenario::user_file;
use orrery_view::editor::is_on_machine;

impl Presenter {
    /// Applies manifests and image profiles, or saves a file that is on a machine or open in a
    /// blocked program.
    pub(super) fn apply(&mut self, file: SmolStr, text: String) {
        if self.needs_explicit_save(&file) {
            return self.send_to_terminal(Command::Write { name: file.into(), text });
        }
        let loaded = self.session.cluster().profiles();
        if let Some(error) = user_file::profile_error(loaded, &file, &text) {
            return self.notify(texts::not_applied(&format!("{file}:{error}")));
        }
        let commands = user_file::apply_commands(&file, &text, apply_line(&file));
        self.save_file(file, text);
        for command in commands {
            if let Command::Profile { name, .. } = &command {
                self.notify(match self.session.cluster().config().style {
                    Style::Bare | Style::Etcd => texts::loaded_without_effect(name),
                    _ => texts::loaded(name),
                });
                self.execute(command);
            } else {
                self.send_to_terminal(command);
                self.notify_if_paused();
            }
        }
    }

    /// Unloads a file of image profiles, unless a lesson depends on it.
    pub(super) fn unload_profile(&mut self, name: String) {
        let is_own = self.session.cluster().terminal().file(&name).is_some();
        if self.derived.player.is_some() && !is_own {
            return self.notify(texts::belongs_to_lesson(&name));
        }
        self.execute(Command::Profile { name, text: String::new() });
    }

    /// Shows a message in a toast.
    pub(super) fn notify(&mut self, message: Message) {
        self.out.push(crate::context::notice(message));
    }

    /// Runs a command line that reads these manifests of the library.
    pub(super) fn install(&mut self, examples: &[SmolStr], line: String) {
        for name in examples {
            if let Some(file) = self.library.named(name) {
                self.save_file(file.name, file.text);
            }
        }
        self.run_line(line);
        self.notify_if_paused();
    }

    /// Writes a file for the terminal, unless it is unchanged or needs an explicit save.
    pub(super) fn save_file(&mut self, file: SmolStr, text: String) {
        let commands = self.session.done().iter().rev();
        let last = commands.map(|issued| &*issued.command).find_map(|command| match command {
            Command::Write { name, text } if *name == file => Some(text.as_str()),
            _ => None,
        });
        if last.unwrap_or_default() != text && !self.needs_explicit_save(&file) {
            self.execute(Command::Write { name: file.into(), text });
        }
    }

    /// Returns whether autosave must skip `file`. Writing the file of `kubectl edit` ends the edit.
    fn needs_explicit_save(&self, file: &SmolStr) -> bool {
        is_on_machine(file) || self.session.cluster().terminal().editing() == Some(file)
    }

    /// Notifies the user that the simulation is paused, since an applied manifest has no effect
    /// until it plays. An empty Placement view shows its own hint.
    fn notify_if_paused(&mut self) {
        let picture = self.pictures.current();
        let is_on_worker = |node: &SmolStr| picture.workers.contains_key(node);
        let shown = picture.pods.values().filter(|pod| !pod.is_system());
        let mut nodes = shown.map(|pod| pod.node.as_ref());
        let is_large = self.pictures.loads().is_some();
        if self.work != Work::Play && (is_large || nodes.any(|it| it.is_none_or(is_on_worker))) {
            self.presses.offer_play();
        }
    }
}
