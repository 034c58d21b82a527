//! A session's entry: what the store knows of it without reading its document.
//!
//! ```text
//! orrery-session 1
//! id 1c0ffee5
//! version 9f3a:12 77b0:1
//! saved 1798000000000
//! lesson first-pod
//! command kubectl get pods
//! ```
//!
//! It can also have a `name`, a `title`, and the flags `exam`, `copy` and `stored`.

use crate::Version;

/// The first line of the format.
const HEADER: &str = "orrery-session 1";

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Entry {
    pub id: String,
    pub version: Version,
    /// The Unix time in milliseconds; 0 if it is not known, or the session is new.
    pub saved_at: u64,
    /// The name that the user gave it; may be empty.
    pub name: String,
    /// The name of the library's lesson that this is the user's own attempt at; may be empty.
    pub lesson: String,
    /// The title of its lesson; may be empty.
    pub title: String,
    /// The start of the user's last command; may be empty.
    pub command: String,
    /// Whether it is the attempt that counts for a task of an exam.
    pub is_exam: bool,
    /// Whether it was set aside in a conflict.
    pub is_copy: bool,
    /// Whether the store has held this version.
    pub was_stored: bool,
}

impl Entry {
    /// Maximum number of characters in a name or a command.
    pub const TEXT_MAX: usize = 80;

    /// Records that `writer` has changed the session.
    pub fn note_edit(&mut self, writer: u64) {
        self.version.increment(writer);
        self.was_stored = false;
    }

    /// Parses the stored form; `None` if it is not that. Unknown lines are ignored.
    pub fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        lines.next().filter(|line| *line == HEADER)?;
        let mut entry = Self::default();
        for line in lines {
            let (key, value) = line.split_once(' ').unwrap_or((line, ""));
            match key {
                "id" => entry.id = value.to_owned(),
                "version" => entry.version = Version::parse(value)?,
                "saved" => entry.saved_at = value.parse().ok()?,
                "name" => entry.name = value.to_owned(),
                "lesson" => entry.lesson = value.to_owned(),
                "title" => entry.title = value.to_owned(),
                "command" => entry.command = value.to_owned(),
                "exam" => entry.is_exam = true,
                "copy" => entry.is_copy = true,
                "stored" => entry.was_stored = true,
                _ => {}
            }
        }
        Some(entry).filter(|entry| !entry.id.is_empty())
    }

    /// Returns the stored form.
    pub fn to_text(&self) -> String {
        let fields = [
            ("id", &self.id),
            ("version", &self.version.to_text()),
            ("saved", &self.saved_at.to_string()),
            ("name", &self.name),
            ("lesson", &self.lesson),
            ("title", &self.title),
            ("command", &self.command),
        ];
        let mut text = format!("{HEADER}\n");
        for (key, value) in fields.into_iter().filter(|(_, value)| !value.is_empty()) {
            text += &format!("{key} {}\n", value.replace(char::is_control, " "));
        }
        text.extend(self.is_exam.then_some("exam\n"));
        text.extend(self.is_copy.then_some("copy\n"));
        text.extend(self.was_stored.then_some("stored\n"));
        text
    }
}
