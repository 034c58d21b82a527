//! Pipes: buffers between processes.
//!
//! Models pipe(7). Here-documents and files redirected to stdin are pipes without writers.
//!
//! Invariant: a pipe is dropped when no process holds it.

use super::BYTES_MAX;
use super::device::Device;
use super::machine::Io;
use orrery_sim::VecMap;

/// Buffered bytes at which the writers of a bounded pipe block.
const CAPACITY: usize = 1 << 16;
/// The bytes that one read takes from a device.
const DEVICE_BYTES: usize = 8 << 10;
/// The end of a record that is a line.
const LINE: (char, usize) = ('\n', usize::MAX);
/// Pseudo-PID of a writer outside the machine.
pub(crate) const EXTERNAL_WRITER: u32 = 0;

/// The pipe table of a machine.
#[derive(Clone, Default, Debug)]
pub(crate) struct Pipes {
    all: VecMap<u32, Pipe>,
    last_id: u32,
    reads: u32,
}

#[derive(Clone, Default, Debug)]
struct Pipe {
    text: String,
    /// The read offset in bytes.
    at: usize,
    writers: Vec<u32>,
    readers: Vec<u32>,
    /// Whether writers block when the pipe is full.
    is_bounded: bool,
    /// Whether the pipe reopens once a program has consumed the EOF.
    reopens: bool,
    /// The device that refills the pipe.
    device: Option<Device>,
}

impl Pipes {
    /// Creates an empty pipe and returns its ID.
    pub(crate) fn open(&mut self, is_bounded: bool) -> u32 {
        self.last_id += 1;
        self.all.insert(self.last_id, Pipe { is_bounded, ..Pipe::default() });
        self.last_id
    }

    /// Creates a pipe that contains `text` and is read by `reader`.
    pub(crate) fn open_with_text(&mut self, text: String, reader: u32) -> u32 {
        let id = self.open(false);
        self.all.insert(id, Pipe { text, readers: vec![reader], ..Pipe::default() });
        id
    }

    /// Creates a pipe that `device` keeps full, and that is read by `reader`.
    pub(crate) fn open_device(&mut self, mut device: Device, reader: u32) -> u32 {
        let id = self.open(false);
        let text = device.read(DEVICE_BYTES);
        let pipe = Pipe { text, readers: vec![reader], device: Some(device), ..Pipe::default() };
        self.all.insert(id, pipe);
        id
    }

    /// Returns the ID of the newest pipe.
    pub(crate) fn last_id(&self) -> u32 {
        self.last_id
    }

    /// Returns a number that changes whenever a pipe is opened or read.
    pub(crate) fn activity(&self) -> u32 {
        self.last_id.wrapping_add(self.reads)
    }

    /// Registers a process as reader and writer of the pipes in `io`.
    pub(crate) fn hold(&mut self, process: u32, io: &Io) {
        for id in io.output_pipes() {
            self.add_writer(id, process);
        }
        if let Some(pipe) = io.stdin_pipe().and_then(|id| self.all.get_mut(&id)) {
            pipe.readers.push(process);
        }
    }

    pub(crate) fn add_writer(&mut self, id: u32, process: u32) {
        if let Some(pipe) = self.all.get_mut(&id) {
            pipe.writers.push(process);
        }
    }

    /// Closes all pipe ends of a process.
    pub(crate) fn release(&mut self, process: u32) {
        self.all.retain(|_, pipe| {
            pipe.writers.retain(|id| *id != process);
            pipe.readers.retain(|id| *id != process);
            !pipe.writers.is_empty() || !pipe.readers.is_empty()
        });
    }

    /// Closes the external write end. With `reopens` (Ctrl+D on a terminal), it stays closed only
    /// until a program [consumes the EOF](Self::consume_eof).
    pub(crate) fn close(&mut self, id: u32, reopens: bool) {
        if let Some(pipe) = self.all.get_mut(&id) {
            pipe.writers.retain(|writer| *writer != EXTERNAL_WRITER);
            pipe.reopens = reopens;
        }
    }

    /// Records that a program has read EOF, which reopens a pipe closed by Ctrl+D.
    pub(crate) fn consume_eof(&mut self, id: Option<u32>) {
        if let Some(id) = id.filter(|id| self.all.get(id).is_some_and(|pipe| pipe.reopens)) {
            self.reopen(id);
        }
    }

    /// Returns whether the pipe has an external writer.
    pub(crate) fn is_interactive(&self, id: u32) -> bool {
        self.all.get(&id).is_some_and(|pipe| pipe.writers.contains(&EXTERNAL_WRITER))
    }

    /// Reopens the external write end.
    pub(crate) fn reopen(&mut self, id: u32) {
        self.close(id, false);
        self.add_writer(id, EXTERNAL_WRITER);
    }

    /// Adds process `new` as a reader of every pipe that `old` reads.
    pub(crate) fn inherit_readers(&mut self, old: u32, new: u32) {
        for pipe in self.all.values_mut().filter(|pipe| pipe.readers.contains(&old)) {
            pipe.readers.push(new);
        }
    }

    /// Closes the read end of a process, and drops the pipe if it is then unused.
    pub(crate) fn close_reader(&mut self, id: u32, process: u32) {
        if let Some(pipe) = self.all.get_mut(&id) {
            pipe.readers.retain(|reader| *reader != process);
            if pipe.readers.is_empty() && pipe.writers.is_empty() {
                self.all.remove(&id);
            }
        }
    }

    /// Writes to a pipe. Returns `false` if it has no readers or has overflowed.
    pub(crate) fn write(&mut self, id: u32, text: &str) -> bool {
        let Some(pipe) = self.all.get_mut(&id) else { return false };
        if pipe.readers.is_empty() || pipe.text.len() > BYTES_MAX {
            return false;
        }
        pipe.text.push_str(text);
        true
    }

    /// Returns whether the pipe holds more than [`BYTES_MAX`], so that writes fail.
    pub(crate) fn has_overflowed(&self, id: u32) -> bool {
        self.all.get(&id).is_some_and(|pipe| pipe.text.len() > BYTES_MAX)
    }

    /// Returns whether a writer can proceed without blocking.
    pub(crate) fn has_capacity(&self, id: u32) -> bool {
        self.all.get(&id).is_none_or(|pipe| {
            !pipe.is_bounded || pipe.text.len() - pipe.at < CAPACITY || pipe.readers.is_empty()
        })
    }

    /// Returns whether the pipe has no writers.
    pub(crate) fn is_closed(&self, id: u32) -> bool {
        self.all.get(&id).is_none_or(|pipe| pipe.writers.is_empty() && pipe.device.is_none())
    }

    /// Returns whether the pipe is closed, and all of it has been read.
    pub(crate) fn is_drained(&self, id: u32) -> bool {
        self.is_closed(id) && self.all.get(&id).is_none_or(|pipe| pipe.at >= pipe.text.len())
    }

    /// Returns whether the pipe has unread data or is closed.
    pub(crate) fn is_ready(&self, id: u32) -> bool {
        self.is_closed(id) || self.all.get(&id).is_some_and(|pipe| pipe.at < pipe.text.len())
    }

    /// Returns whether the pipe has a complete line or is closed.
    pub(crate) fn has_line(&self, id: u32) -> bool {
        self.has_record(id, LINE)
    }

    /// Returns whether the pipe has a complete [record](Self::take_record) or is closed.
    pub(crate) fn has_record(&self, id: u32, end: (char, usize)) -> bool {
        self.is_closed(id) || self.all.get(&id).is_some_and(|pipe| pipe.record_len(end).is_some())
    }

    /// Takes all unread data.
    pub(crate) fn take(&mut self, id: u32) -> String {
        self.reads = self.reads.wrapping_add(1);
        let Some(pipe) = self.all.get_mut(&id) else { return String::new() };
        let next = pipe.device.as_mut().map(|device| device.read(DEVICE_BYTES));
        let text = std::mem::replace(&mut pipe.text, next.unwrap_or_default());
        let at = std::mem::take(&mut pipe.at);
        if at == 0 { text } else { text[at..].to_owned() }
    }

    /// Takes the next line. An unterminated line is returned only if the pipe is closed.
    pub(crate) fn take_line(&mut self, id: u32) -> Option<String> {
        self.take_record(id, LINE)
    }

    /// Takes the text up to a delimiter or a number of characters, or the rest of a closed pipe.
    pub(crate) fn take_record(&mut self, id: u32, end: (char, usize)) -> Option<String> {
        self.reads = self.reads.wrapping_add(1);
        let is_closed = self.is_closed(id);
        let pipe = self.all.get_mut(&id)?;
        let rest = &pipe.text[pipe.at..];
        let len = pipe.record_len(end).or((is_closed && !rest.is_empty()).then_some(rest.len()))?;
        let record = rest[..len].to_owned();
        pipe.at += len;
        if 2 * pipe.at >= pipe.text.len() {
            (pipe.at, pipe.text) = (0, pipe.text[pipe.at..].to_owned());
            pipe.text.extend(pipe.device.as_mut().map(|device| device.read(DEVICE_BYTES)));
        }
        Some(record)
    }
}

impl Pipe {
    fn record_len(&self, (delimiter, count): (char, usize)) -> Option<usize> {
        let rest = &self.text[self.at..];
        if count == usize::MAX {
            return rest.find(delimiter).map(|at| at + delimiter.len_utf8());
        }
        let last = rest.char_indices().zip(1..).find(|((_, c), n)| *c == delimiter || *n >= count);
        last.map(|((at, c), _)| at + c.len_utf8())
    }
}
