//! Editor files: saving to the terminal's file system, and `kubectl apply`.
//!
//! Invariant: a file on a machine is written only on an explicit save. Programs also change such
//! files, and an open editor must not revert their changes.

use smol_str::SmolStr;

use orrery_cluster::{Command, Session, Style};
use orrery_diagnosis::applied::apply_line;
use orrery_i18n::{Message, behavior as texts};
use orrery_protocol::host::Change;
use orrery_scenario::user_file;
use orrery_view::editor::{FileView, is_on_machine};

use crate::context::{Context, notice};

/// Returns the commands that save a file and apply its manifests and image profiles.
pub(crate) fn apply(session: &Session, file: FileView, out: &mut Vec<Change>) -> Vec<Command> {
    let FileView { name, text } = &file;
    if let Some(error) = user_file::profile_error(session.cluster().profiles(), name, text) {
        out.push(notice(texts::not_applied(&format!("{name}:{error}"))));
        return Vec::new();
    }
    let commands = user_file::apply_commands(name, text, apply_line(name));
    for command in &commands {
        if let Command::Profile { name, .. } = command {
            out.push(notice(match session.cluster().config().style {
                Style::Bare | Style::Etcd => texts::loaded_without_effect(name),
                _ => texts::loaded(name),
            }));
        }
    }
    save(session, file).into_iter().chain(commands).collect()
}

/// Returns the command that unloads a file of image profiles, unless a lesson depends on it.
pub(crate) fn unload_profile(cx: Context<'_>, name: String) -> Result<Command, Message> {
    if cx.has_player && cx.session.cluster().terminal().file(&name).is_none() {
        return Err(texts::belongs_to_lesson(&name));
    }
    Ok(Command::Profile { name, text: String::new() })
}

/// Returns the command that writes a file, unless it is unchanged or needs an explicit save.
pub(crate) fn save(session: &Session, file: FileView) -> Option<Command> {
    let last = super::applied::last_written(session.done(), &file.name);
    let has_changed = last.map(|it| it.text).unwrap_or_default() != file.text;
    (has_changed && !needs_explicit_save(session, &file.name))
        .then(|| Command::Write { name: file.name.into(), text: file.text })
}

/// Returns whether autosave must skip `file`. Writing the file of `kubectl edit` ends the edit.
pub(crate) fn needs_explicit_save(session: &Session, file: &SmolStr) -> bool {
    is_on_machine(file) || session.cluster().terminal().editing() == Some(file)
}
