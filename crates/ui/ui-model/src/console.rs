//! The terminal: output lines with linked object names, tab completion and command history.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use orrery_i18n::Lang;
use orrery_view::editor::FileView;
use orrery_view::subject::Subject;

use crate::shells::ShellList;

/// Maximum number of lines of scrollback.
pub const LINES_MAX: usize = 1000;
/// Maximum number of commands in the history.
const HISTORY_MAX: usize = 500;

/// The source of a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum LineKind {
    /// A command that the user typed.
    Prompt,
    /// Standard output.
    Output,
    /// Standard error.
    Error,
    /// A hint of the terminal in this language. Each hint comes once per language.
    Hint(Lang),
}

impl LineKind {
    /// Returns whether a reader of `lang` sees a line of this kind.
    pub fn is_shown_in(self, lang: Lang) -> bool {
        self != Self::Hint(lang.other())
    }
}

/// A span of a line.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Piece {
    pub text: SmolStr,
    /// The subject that a click selects.
    pub link: Option<Subject>,
}

/// A line of terminal output.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Line {
    pub kind: LineKind,
    pub pieces: Vec<Piece>,
}

impl Line {
    /// Creates a line without links.
    pub fn plain(kind: LineKind, text: &str) -> Self {
        Self::linked(kind, text, &[])
    }

    /// Creates a line in which each whole-word occurrence of `names` links to its subject.
    pub fn linked(kind: LineKind, text: &str, names: &[(SmolStr, Subject)]) -> Self {
        let mut pieces = Vec::new();
        let mut rest = text;
        while let Some((at, name, subject)) = first_name(rest, names) {
            push(&mut pieces, &rest[..at], None);
            push(&mut pieces, name, Some(subject.clone()));
            rest = &rest[at + name.len()..];
        }
        push(&mut pieces, rest, None);
        Self { kind, pieces }
    }

    /// Creates a hint with a button that runs a command line.
    pub fn with_button(lang: Lang, text: &str, label: &str, command: &str) -> Self {
        let pieces = [text, label, command].map(|it| Piece { text: it.into(), link: None });
        Self { kind: LineKind::Hint(lang), pieces: pieces.into() }
    }

    /// Returns the label and the command line of a hint's button.
    pub fn button(&self) -> Option<(&str, &str)> {
        match (self.kind, &self.pieces[..]) {
            (LineKind::Hint(_), [_, label, command]) => Some((&label.text, &command.text)),
            _ => None,
        }
    }

    /// Returns the line's plain text.
    pub fn text(&self) -> String {
        let count = if self.button().is_some() { 1 } else { self.pieces.len() };
        self.pieces[..count].iter().map(|piece| piece.text.as_str()).collect()
    }

    /// Returns whether wrapping would destroy the line's layout: it is indented, a row of a drawn
    /// table, or has three columns. A log line has at most one wide gap.
    pub fn has_columns(&self) -> bool {
        let text = self.text();
        let columns = text.split("  ").filter(|cell| !cell.trim().is_empty());
        text.starts_with([' ', '|', '+']) || text.starts_with("- ") || columns.count() > 2
    }
}

fn push(pieces: &mut Vec<Piece>, text: &str, link: Option<Subject>) {
    if !text.is_empty() {
        pieces.push(Piece { text: text.into(), link });
    }
}

/// Finds the first whole-word occurrence of any of `names`. The longer name wins a tie.
fn first_name<'a>(
    text: &str,
    names: &'a [(SmolStr, Subject)],
) -> Option<(usize, &'a str, &'a Subject)> {
    let found = names.iter().filter_map(|(name, subject)| {
        let at = (text.match_indices(name.as_str()))
            .map(|(at, _)| at)
            .find(|&at| !name.is_empty() && is_whole_name(text, at, name.len()))?;
        Some((at, name.as_str(), subject))
    });
    found.min_by_key(|(at, name, _)| (*at, usize::MAX - name.len()))
}

/// Returns whether the `len` bytes at `at` are not part of a longer name.
fn is_whole_name(text: &str, at: usize, len: usize) -> bool {
    let in_name = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.';
    let before = text[..at].chars().next_back();
    let after = text[at + len..].chars().next();
    !before.is_some_and(in_name) && !after.is_some_and(|c| c.is_ascii_alphanumeric() || c == '-')
}

/// The result of tab completion.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Completion {
    /// The line that completion was requested for.
    pub typed: String,
    /// The line, completed as far as it is unambiguous.
    pub line: String,
    /// The candidates for the last argument, if there are several.
    pub options: Vec<String>,
}

/// An update to the terminal.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ConsoleChange {
    /// Lines to append.
    Lines(Vec<Line>),
    /// Whether a command is running, which blocks input.
    Busy(bool),
    /// The prompt of the program in a container that reads the next line, if any.
    InContainer(Option<String>),
    /// The prompt of the machine that the user is logged in to, if any.
    LoggedIn(Option<String>),
    Clear,
    /// The response to a completion request.
    Completion(Completion),
    /// Whether the shell waits for the rest of a command.
    Continued(bool),
    /// The file that a program such as `vi` waits for the user to edit, if any.
    Editing(Option<FileView>),
    /// A change to the shell with this number. Without it, a change concerns the first shell.
    InShell(u8, Box<ConsoleChange>),
    Shells(ShellList),
    /// The output of the `Intent::Exec` with this ID, or the reason why there is none.
    Executed(u64, Result<Vec<Line>, String>),
}

/// The command history and the user's position in it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct History {
    lines: Vec<String>,
    /// The number of entries back from the line being typed.
    back: usize,
    /// The unfinished line, saved when the user starts going back.
    draft: String,
}

impl History {
    /// Restores a history from the output of [`Self::to_text`].
    pub fn from_text(text: &str) -> Self {
        let mut history = Self::default();
        text.lines().for_each(|line| history.push(line));
        history
    }

    /// Returns the commands, one per line.
    pub fn to_text(&self) -> String {
        self.lines.join("\n")
    }

    /// Moves to the next older entry that contains the text typed before the search began.
    pub fn search(&mut self, input: &str) -> Option<String> {
        if self.back == 0 || self.lines[self.lines.len() - self.back] != input {
            (self.back, self.draft) = (0, input.to_string());
        }
        let older = &self.lines[..self.lines.len() - self.back];
        let at = older.iter().rposition(|line| line.contains(&self.draft))?;
        self.back = self.lines.len() - at;
        Some(self.lines[at].clone())
    }

    /// Records a command, unless it is blank or repeats the previous one.
    pub fn push(&mut self, line: &str) {
        self.back = 0;
        if !line.trim().is_empty() && self.lines.last().is_none_or(|last| last != line) {
            self.lines.push(line.to_string());
            self.lines.drain(..self.lines.len().saturating_sub(HISTORY_MAX));
        }
    }

    /// Moves to the previous entry and returns it. `input` is the current input line.
    pub fn older(&mut self, input: &str) -> Option<String> {
        if self.back == 0 {
            self.draft = input.to_string();
        }
        if self.back == self.lines.len() {
            return None;
        }
        self.back += 1;
        Some(self.lines[self.lines.len() - self.back].clone())
    }

    /// Moves to the next entry and returns it, or the draft after the newest.
    pub fn newer(&mut self) -> Option<String> {
        self.back = self.back.checked_sub(1)?;
        if self.back == 0 {
            return Some(self.draft.clone());
        }
        Some(self.lines[self.lines.len() - self.back].clone())
    }
}

/// Applies a readline key to the text before and after the caret, and returns the new texts. `key`
/// is a letter pressed with Ctrl, or `Backspace` pressed with Alt.
pub fn edit_line(key: &str, before: &str, after: &str) -> Option<(String, String)> {
    let (before, after) = match key {
        "a" => return Some((String::new(), [before, after].concat())),
        "e" => return Some(([before, after].concat(), String::new())),
        "u" => ("", after),
        "k" => (before, ""),
        "Backspace" => {
            let word_end = before.trim_end_matches(|c: char| !c.is_alphanumeric());
            (word_end.trim_end_matches(char::is_alphanumeric), after)
        }
        _ => return None,
    };
    Some((before.to_owned(), after.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_names_become_links() {
        let names: Vec<(SmolStr, Subject)> =
            ["web", "web-1"].map(|name| (name.into(), Subject::node(name))).to_vec();
        let check = |text: &str, expected: &str| {
            let line = Line::linked(LineKind::Output, text, &names);
            let rendered: String = (line.pieces.iter())
                .map(|piece| match piece.link {
                    Some(_) => format!("[{}]", piece.text),
                    None => piece.text.to_string(),
                })
                .collect();
            assert_eq!(rendered, expected);
            assert_eq!(line.text(), text);
        };
        check("deployment.apps/web created", "deployment.apps/[web] created");
        check("web-1   1/1   web", "[web-1]   1/1   [web]");
        check("website web-12", "website web-12");
        check("", "");
    }

    #[test]
    fn tables_keep_their_columns_and_logs_do_not() {
        let has_columns = |text| Line::plain(LineKind::Output, text).has_columns();
        assert!(has_columns("web-1   1/1     Running   0          2s"));
        assert!(has_columns("| 8e9e05c52164694d | started | master-1 |"));
        assert!(has_columns("    image: nginx"));
        assert!(!has_columns("I0101 09:00:01.123456       1 server.go:530] \"Version info\""));
        assert!(!has_columns("10.244.1.1 - - [01/Jan/2026:09:00:01 +0000] \"GET /\" 200"));
    }

    #[test]
    fn search_finds_older_and_older_matches() {
        let mut history = History::from_text("get pods\nls\nget nodes");
        assert_eq!(history.search("get").as_deref(), Some("get nodes"));
        assert_eq!(history.search("get nodes").as_deref(), Some("get pods"));
        assert_eq!(history.search("get pods"), None);
        assert_eq!(history.search("l").as_deref(), Some("ls"), "an edited line starts over");
    }

    #[test]
    fn history_goes_back_and_returns_to_the_draft() {
        let mut history = History::default();
        for line in ["a", "b", "b", " "] {
            history.push(line);
        }
        assert_eq!(history.older("dra").as_deref(), Some("b"));
        assert_eq!(history.older("b").as_deref(), Some("a"));
        assert_eq!(history.older("a"), None);
        assert_eq!(history.newer().as_deref(), Some("b"));
        assert_eq!(history.newer().as_deref(), Some("dra"));
        assert_eq!(history.newer(), None);
    }
}
