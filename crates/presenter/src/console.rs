//! The terminal panel: converts the terminal screen into lines for the page.
//!
//! Screen line numbers only grow, which separates new lines from those already sent. A seek may
//! replace the screen, which is then resent from its start.

use std::collections::VecDeque;

use smol_str::SmolStr;

use orrery_cluster::{Cluster, Command, IssuedCommand, Session};
use orrery_i18n::Lang;
use orrery_protocol::host::Change;
use orrery_terminal::{self as terminal, Stream};
use orrery_view::editor::FileView;
use orrery_view::subject::Subject;
use orrery_widgets::console::{Completion, ConsoleChange, LINES_MAX, Line, LineKind, Piece};

use super::hints::korean_hint;
use super::names::object_id;

/// Maximum lines emitted per frame: a full screen at once would block the page for half a second.
const LINES_PER_FRAME: usize = 50;
/// The beginnings of the lines that kubectl writes to standard error while it succeeds.
const NOT_ERRORS: [&str; 6] = [
    "evicting pod",
    "Warning: ",
    "No resources found",
    "Defaulted container",
    "If you don't see",
    "All commands and output",
];

/// Tracks how much of the screen has been read and emitted.
#[derive(Default)]
pub(crate) struct Console {
    /// The number of the first unread line.
    next: u64,
    /// The last line read.
    last: Option<terminal::Line>,
    /// Lines read but not yet emitted.
    pending: VecDeque<Line>,
    /// The number of the first commands, which set a lesson up and are not shown.
    hidden: u64,
    busy: bool,
    in_container: Option<String>,
    prompt: Option<String>,
    /// The prompt of the machine on which the last command was typed, if any.
    typed_at: Option<String>,
    is_continued: bool,
    /// The file that a blocked program such as `kubectl edit` has opened.
    editing: Option<SmolStr>,
}

impl Console {
    /// Returns the changes that start or end an edit. An edit of the past is not offered.
    pub(crate) fn update_editing(&mut self, session: &Session) -> Vec<Change> {
        let terminal = session.cluster().terminal();
        let name = terminal.editing().filter(|_| session.is_at_head() && !session.is_seeking());
        if name == self.editing.as_ref() {
            return Vec::new();
        }
        // The file may not exist yet.
        let text = |name: &str| terminal.file(name).map(ToString::to_string).unwrap_or_default();
        self.editing = name.cloned();
        let file = name.map(|name| FileView { name: name.clone(), text: text(name) });
        let started = Change::Console(ConsoleChange::Editing(file.clone()));
        std::iter::once(started).chain(file.map(Change::Open)).collect()
    }

    /// Hides the screen's lines of the first `count` command lines.
    pub(crate) fn hide(&mut self, count: u64) {
        self.hidden = count;
    }

    /// Makes the next update resend the screen, for a new session.
    pub(crate) fn reset(&mut self) {
        (self.last, self.hidden) = (None, 0);
    }

    /// Returns the changes to the screen since the last call.
    pub(crate) fn update(&mut self, session: &Session) -> Vec<ConsoleChange> {
        let cluster = session.cluster();
        let screen = cluster.terminal().screen();
        let mut out = Vec::new();
        if self.next > 0 && !self.continues(screen) {
            out.push(ConsoleChange::Clear);
            self.pending.clear();
            (self.next, self.typed_at) = (0, None);
        }
        // A partial last line is held back until it is complete.
        let new = screen.lines_since(self.next).take_while(|(at, _)| *at < screen.lines_end());
        let new: Vec<(u64, &terminal::Line)> = new.collect();
        if let Some((at, last)) = new.last() {
            self.next = at + 1;
            self.last = Some((*last).clone());
            if let Some(prompt) = new.iter().rev().find_map(|(_, line)| prompt_of(line, screen)) {
                self.typed_at = prompt;
            }
            let mut typed = typed(session.done());
            let mut lines = Vec::new();
            for (at, line) in new.iter().rev().filter(|(_, line)| line.command >= self.hidden) {
                match cluster.terminal().hint_at(*at) {
                    Some(hint) => lines.extend([
                        Line::plain(LineKind::Hint(Lang::Ko), &korean_hint(hint)),
                        Line::plain(LineKind::Hint(Lang::En), line.text.as_str()),
                    ]),
                    None => lines.push(line_view(line, &mut typed)),
                }
            }
            self.pending.extend(lines.into_iter().rev());
            // The page would discard any older lines immediately.
            self.pending.drain(..self.pending.len().saturating_sub(LINES_MAX));
        }
        if !self.pending.is_empty() {
            let count = self.pending.len().min(LINES_PER_FRAME);
            out.push(ConsoleChange::Lines(self.pending.drain(..count).collect()));
        }
        if self.is_behind() {
            // Status changes must follow the program's output.
            return out;
        }
        let busy = is_busy(cluster);
        if busy != self.busy {
            self.busy = busy;
            out.push(ConsoleChange::Busy(busy));
        }
        let in_container = cluster.terminal().container_prompt().map(ToString::to_string);
        if in_container != self.in_container {
            self.in_container.clone_from(&in_container);
            out.push(ConsoleChange::InContainer(in_container));
        }
        // No shell reads while a program runs, so the prompt is the one it was typed at.
        let prompt = if busy { self.typed_at.clone() } else { cluster.terminal().remote_prompt() };
        if prompt != self.prompt {
            self.prompt.clone_from(&prompt);
            out.push(ConsoleChange::LoggedIn(prompt));
        }
        if cluster.terminal().is_continued() != self.is_continued {
            self.is_continued = !self.is_continued;
            out.push(ConsoleChange::Continued(self.is_continued));
        }
        out
    }

    /// Returns whether lines are waiting to be emitted.
    pub(crate) fn is_behind(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Returns whether `screen` still holds the last line read, at the same number.
    fn continues(&self, screen: &terminal::Screen) -> bool {
        let Some(before) = self.next.checked_sub(1) else { return true };
        let shown = screen.lines_since(before).next();
        self.next <= screen.lines_end()
            && shown.is_some_and(|(at, line)| at == before && Some(line) == self.last.as_ref())
    }
}

/// Returns the prompt of the machine on which a line was typed: `Some(None)` for the workstation,
/// and `None` if the line is no command of either.
fn prompt_of(line: &terminal::Line, screen: &terminal::Screen) -> Option<Option<String>> {
    let command = screen.command(line.command).filter(|_| line.stream == Stream::Typed)?;
    match line.text.as_str().strip_suffix(command.typed.lines().next()?)? {
        terminal::PROMPT => Some(None),
        prompt => prompt.contains('@').then(|| Some(prompt.to_owned())),
    }
}

/// Returns the tab completion of a line.
pub(crate) fn complete(cluster: &Cluster, typed: String) -> Change {
    let objects = |resource| {
        let all = cluster.collection(resource).into_iter().flat_map(|all| all.iter());
        all.map(|object| object.key()).collect()
    };
    let terminal::Completion { line, options } = cluster.terminal().complete(&typed, &objects);
    Change::Console(ConsoleChange::Completion(Completion { typed, line, options }))
}

/// Returns whether a foreground program is running.
pub(crate) fn is_busy(cluster: &Cluster) -> bool {
    cluster.terminal().busy()
}

/// Returns the typed lines with their command numbers, newest first.
fn typed(commands: &[IssuedCommand]) -> impl Iterator<Item = (u32, &str)> + Clone {
    (0..commands.len() as u32).zip(commands).rev().filter_map(|(number, issued)| {
        match &*issued.command {
            Command::Type { line } => Some((number, line.as_str())),
            _ => None,
        }
    })
}

/// Converts a screen line. A typed line links to its command's trace, looked up in `typed`.
fn line_view<'a>(
    line: &terminal::Line,
    typed: &mut (impl Iterator<Item = (u32, &'a str)> + Clone),
) -> Line {
    let kind = match line.stream {
        Stream::Typed if line.text.as_str().starts_with(terminal::PROMPT) => LineKind::Prompt,
        // Input to another shell or program keeps that program's prompt.
        Stream::Typed => LineKind::Output,
        Stream::Out => LineKind::Output,
        Stream::Err if NOT_ERRORS.iter().any(|it| line.text.as_str().starts_with(it)) => {
            LineKind::Output
        }
        Stream::Err => LineKind::Error,
    };
    let text = line.text.as_str();
    if kind == LineKind::Prompt {
        // The page draws its own prompt.
        let line = text.strip_prefix(terminal::PROMPT).unwrap_or(text);
        let mut earlier = typed.clone();
        let command = earlier.find(|(_, typed)| *typed == line).map(|(number, _)| number);
        if command.is_some() {
            *typed = earlier;
        }
        let piece = Piece { text: line.into(), link: command.map(Subject::Command) };
        return Line { kind, pieces: vec![piece] };
    }
    let mut pieces = Vec::new();
    let mut at = 0;
    let mut push = |text: &str, link| {
        if !text.is_empty() {
            pieces.push(Piece { text: SmolStr::from(text), link });
        }
    };
    for link in line.text.links() {
        let (start, end) = (link.start as usize, link.end as usize);
        push(&text[at..start], None);
        // Objects that exist only in a response cannot be inspected.
        let object = || object_id(link.resource, &line.text.linked(link)).into();
        push(&text[start..end], link.resource.is_stored().then(object));
        at = end;
    }
    push(&text[at..], None);
    Line { kind, pieces }
}
