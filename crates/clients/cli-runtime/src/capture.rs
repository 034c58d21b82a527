//! What one command wrote to each stream, byte for byte. The screen joins both streams into lines,
//! and keeps only the last ones.

use orrery_api::Str;
use orrery_sim::Log;

use super::screen::Stream;

/// Maximum size of a command's output.
pub const BYTES_MAX: usize = 4 << 20;

#[derive(Clone, Debug, Default)]
pub struct Capture {
    /// Empty once the output is too large.
    chunks: Log<(Stream, Str)>,
    bytes: usize,
}

impl Capture {
    pub(crate) fn push(&mut self, stream: Stream, text: &str) {
        if text.is_empty() || self.bytes > BYTES_MAX {
            return;
        }
        self.bytes += text.len();
        if self.bytes > BYTES_MAX {
            self.chunks = Log::default();
        } else {
            self.chunks.push((stream, text.into()));
        }
    }

    /// Returns the text of a stream; `None` if the output exceeds [`BYTES_MAX`].
    pub fn text(&self, stream: Stream) -> Option<String> {
        let own = self.chunks.iter().filter(|(other, _)| *other == stream);
        (self.bytes <= BYTES_MAX).then(|| own.map(|(_, text)| text.as_str()).collect())
    }
}
