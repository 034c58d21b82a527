//! Remote shell sessions, as with `ssh`.
//!
//! Models only the visible effect: the process keeps its streams, and everything else comes from
//! the remote host.

use super::state::Shell;
use super::work::Work;
use crate::machine::Seat;
use crate::process::{Kernel, Process};
use orrery_api::Str;

impl Process {
    /// Continues the process as a shell on another host, which runs `text` or, if `None`, reads
    /// commands from stdin. When that shell exits, the process returns and prints `close_message`.
    pub fn visit(&mut self, place: u16, shell: Shell, (text, farewell): (Option<Str>, Str)) {
        self.job = None;
        let seat = Seat { place, ..self.seat };
        self.work.push(Work::Return(std::mem::replace(&mut self.seat, seat), farewell));
        let here = Shell { id: self.id, ..shell };
        self.work.push(Work::Back(std::mem::replace(&mut self.shell, here).into()));
        self.work.push(match text {
            Some(text) => Work::source(text),
            None => Work::Lines { text: String::new(), has_asked: false },
        });
    }

    /// Aborts the remote session because its host is gone, with `reason` as the close message.
    /// Returns `false` if the process has no session to return from.
    pub fn thrown_out(&mut self, reason: &str, kernel: &mut Kernel<'_>) -> bool {
        self.job = None;
        let is_back = self.unwind(|work| matches!(work, Work::Return(..)), kernel);
        if let Some(Work::Return(_, farewell)) = self.work.last_mut() {
            *farewell = reason.into();
        }
        self.shell.code = 255;
        is_back
    }
}
