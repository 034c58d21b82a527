//! Remote shell sessions, as with `ssh`.
//!
//! Models only the visible effect: the process keeps its streams, and everything else comes from
//! the remote host.

use super::state::Shell;
use super::work::Work;
use crate::machine::Attachment;
use crate::process::{Kernel, Process};
use orrery_api::Str;

impl Process {
    /// Continues the process as a shell on another host, which runs `text` or, if `None`, reads
    /// commands from stdin. When that shell exits, the process returns and prints `close_message`.
    pub(crate) fn enter_remote(
        &mut self,
        env_id: u16,
        shell: Shell,
        (text, close_message): (Option<Str>, Str),
    ) {
        self.task = None;
        let attachment = Attachment { env_id, ..self.attachment };
        self.work.push(Work::LeaveRemote(
            std::mem::replace(&mut self.attachment, attachment),
            close_message,
        ));
        let remote = Shell { id: self.id, ..shell };
        self.work.push(Work::RestoreShell(std::mem::replace(&mut self.shell, remote).into()));
        self.work.push(match text {
            Some(text) => Work::source(text),
            None => Work::ReadLines { text: String::new(), has_prompted: false },
        });
    }

    /// Takes on the state that `original` has at its innermost prompt, and the way out of that.
    pub(crate) fn copy_prompt(&mut self, mut original: Self) {
        while let Some(work) = original.work.pop_if(|work| !work.is_prompt()) {
            match work {
                Work::RestoreShell(shell) => original.shell = *shell,
                Work::LeaveRemote(attachment, _) => original.attachment = attachment,
                _ => {}
            }
        }
        self.shell = Shell { id: self.id, ..original.shell };
        self.attachment.env_id = original.attachment.env_id;
        for work in original.work {
            self.work.push(match work {
                Work::ReadLines { .. } => {
                    Work::ReadLines { text: String::new(), has_prompted: false }
                }
                Work::RestoreShell(shell) => {
                    Work::RestoreShell(Shell { id: self.id, ..*shell }.into())
                }
                Work::LeaveRemote(Attachment { env_id, .. }, message) => {
                    Work::LeaveRemote(Attachment { env_id, ..self.attachment }, message)
                }
                _ => continue,
            });
        }
    }

    /// Aborts the remote session because its host is gone, with `reason` as the close message.
    /// Returns `false` if the process has no session to return from.
    pub(crate) fn disconnect(&mut self, reason: &str, kernel: &mut Kernel<'_>) -> bool {
        self.task = None;
        let has_returned = self.unwind(|work| matches!(work, Work::LeaveRemote(..)), kernel);
        if let Some(Work::LeaveRemote(_, close_message)) = self.work.last_mut() {
            *close_message = reason.into();
        }
        self.shell.code = 255;
        has_returned
    }
}
