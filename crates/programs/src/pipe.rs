//! Pipes: what some processes have printed and others have not read yet.
//!
//! Models pipe(7). Texts and files that are read from are pipes as well, which nobody writes to.
//! Invariant: a pipe is gone when no process holds it.

use super::BYTES_MAX;
use super::machine::Io;
use orrery_sim::VecMap;

/// How much a pipe holds before whoever writes to it has to wait.
const FULL: usize = 1 << 16;
/// Who writes to a pipe from outside the machine.
pub const OUTSIDE: u32 = 0;

/// All pipes of a machine.
#[derive(Clone, Default, Debug)]
pub struct Pipes {
    all: VecMap<u32, Pipe>,
    last: u32,
}

#[derive(Clone, Default, Debug)]
struct Pipe {
    text: String,
    /// How much of it has been read.
    at: usize,
    writers: Vec<u32>,
    readers: Vec<u32>,
    /// Whether who writes has to wait for who reads.
    is_bounded: bool,
    /// Whether it is closed only for the next program that reads to its end.
    reopens: bool,
}

impl Pipes {
    /// A pipe between processes.
    pub fn open(&mut self, is_bounded: bool) -> u32 {
        self.last += 1;
        self.all.insert(self.last, Pipe { is_bounded, ..Pipe::default() });
        self.last
    }

    /// A text that `reader` reads.
    pub fn of(&mut self, text: String, reader: u32) -> u32 {
        let id = self.open(false);
        self.all.insert(id, Pipe { text, readers: vec![reader], ..Pipe::default() });
        id
    }

    /// A process holds what its streams are.
    pub fn hold(&mut self, process: u32, io: &Io) {
        for id in io.sinks() {
            self.add_writer(id, process);
        }
        if let Some(pipe) = io.source().and_then(|id| self.all.get_mut(&id)) {
            pipe.readers.push(process);
        }
    }

    /// Somebody writes to a pipe.
    pub fn add_writer(&mut self, id: u32, process: u32) {
        if let Some(pipe) = self.all.get_mut(&id) {
            pipe.writers.push(process);
        }
    }

    /// A process is gone.
    pub fn release(&mut self, process: u32) {
        self.all.retain(|_, pipe| {
            pipe.writers.retain(|id| *id != process);
            pipe.readers.retain(|id| *id != process);
            !pipe.writers.is_empty() || !pipe.readers.is_empty()
        });
    }

    /// Nobody writes to a pipe from outside any more; or, as with Ctrl+D on a terminal, not until
    /// a program has [read to its end](Self::pass_end).
    pub fn close(&mut self, id: u32, reopens: bool) {
        if let Some(pipe) = self.all.get_mut(&id) {
            pipe.writers.retain(|writer| *writer != OUTSIDE);
            pipe.reopens = reopens;
        }
    }

    /// A program has read a pipe to its end.
    pub fn pass_end(&mut self, id: Option<u32>) {
        if let Some(id) = id.filter(|id| self.all.get(id).is_some_and(|pipe| pipe.reopens)) {
            self.reopen(id);
        }
    }

    /// Whether somebody outside the machine writes to a pipe.
    pub fn is_typed(&self, id: u32) -> bool {
        self.all.get(&id).is_some_and(|pipe| pipe.writers.contains(&OUTSIDE))
    }

    /// Somebody writes to a pipe from outside again, as at first.
    pub fn reopen(&mut self, id: u32) {
        self.close(id, false);
        self.add_writer(id, OUTSIDE);
    }

    /// Who reads what `old` does is `new` from now on as well.
    pub fn share(&mut self, old: u32, new: u32) {
        for pipe in self.all.values_mut().filter(|pipe| pipe.readers.contains(&old)) {
            pipe.readers.push(new);
        }
    }

    /// A process reads no longer from a text.
    pub fn drop_text(&mut self, id: u32, process: u32) {
        if let Some(pipe) = self.all.get_mut(&id) {
            pipe.readers.retain(|reader| *reader != process);
            if pipe.readers.is_empty() && pipe.writers.is_empty() {
                self.all.remove(&id);
            }
        }
    }

    /// Writes to a pipe. Says whether anybody will ever read it.
    pub fn write(&mut self, id: u32, text: &str) -> bool {
        let Some(pipe) = self.all.get_mut(&id) else { return false };
        if pipe.readers.is_empty() {
            return false;
        }
        if pipe.text.len() + text.len() <= BYTES_MAX {
            pipe.text.push_str(text);
        }
        true
    }

    /// Whether a pipe has room for more.
    pub fn has_room(&self, id: u32) -> bool {
        self.all.get(&id).is_none_or(|pipe| !pipe.is_bounded || pipe.text.len() < FULL)
    }

    /// Whether nothing will be written to a pipe any more.
    pub fn is_closed(&self, id: u32) -> bool {
        self.all.get(&id).is_none_or(|pipe| pipe.writers.is_empty())
    }

    /// Whether there is something to read, or nothing will come any more.
    pub fn is_ready(&self, id: u32) -> bool {
        self.is_closed(id) || self.all.get(&id).is_some_and(|pipe| pipe.at < pipe.text.len())
    }

    /// Whether there is a whole line to read, or nothing will come any more.
    pub fn has_line(&self, id: u32) -> bool {
        let has_line = |pipe: &Pipe| pipe.text[pipe.at..].contains('\n');
        self.is_closed(id) || self.all.get(&id).is_some_and(has_line)
    }

    /// Takes all there is.
    pub fn take(&mut self, id: u32) -> String {
        let Some(pipe) = self.all.get_mut(&id) else { return String::new() };
        let text = std::mem::take(&mut pipe.text);
        let at = std::mem::take(&mut pipe.at);
        if at == 0 { text } else { text[at..].to_owned() }
    }

    /// Takes a line; without its end only if that will never come.
    pub fn take_line(&mut self, id: u32) -> Option<String> {
        let is_closed = self.is_closed(id);
        let pipe = self.all.get_mut(&id)?;
        let rest = &pipe.text[pipe.at..];
        let len = match rest.find('\n') {
            Some(at) => at + 1,
            None if is_closed && !rest.is_empty() => rest.len(),
            None => return None,
        };
        let line = rest[..len].to_owned();
        pipe.at += len;
        if pipe.at == pipe.text.len() {
            (pipe.at, pipe.text) = (0, String::new());
        }
        Some(line)
    }
}
