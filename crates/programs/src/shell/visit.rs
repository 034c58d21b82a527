//! A shell that goes to another machine and comes back, as with `ssh`.
//!
//! Models what is seen of it here: the streams of the process stay, everything else is that
//! machine's.

use super::state::Shell;
use super::work::Work;
use crate::machine::Seat;
use crate::process::{Kernel, Process};
use orrery_api::Str;

impl Process {
    /// Goes on at another machine, as a shell there that runs `text`, or reads lines where there is
    /// none. When that ends it is back where it was, and prints `farewell`.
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

    /// The machine that it has gone to is gone, which `reason` tells. Says whether it had come from
    /// another.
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
