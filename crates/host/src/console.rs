//! The terminal's screen as lines of the page.
//!
//! The screen numbers its lines for ever, so that what is new is told apart from what has been
//! shown; after a seek it may be another screen, which is then shown from its start.

use std::collections::VecDeque;

use smol_str::SmolStr;

use orrery_cluster::{Cluster, Command, Given, Session};
use orrery_terminal::{self as terminal, Stream};
use orrery_view::console::{Completion, ConsoleChange, LINES_MAX, Line, LineKind, Piece};
use orrery_view::manuscript::FileView;
use orrery_view::subject::Subject;

use super::names::object_id;

/// Lines told in one frame: a full screen at once would hold up the page for half a second.
const FRAME: usize = 50;

/// What of the screen has been read, and told.
#[derive(Default)]
pub struct Console {
    /// The number of the first line that has not been read.
    next: u64,
    /// The last one that has.
    last: Option<terminal::Line>,
    /// Those that are still to be told.
    waiting: VecDeque<Line>,
    busy: bool,
    in_container: Option<String>,
    prompt: Option<String>,
    /// The file that is being edited for a program that waits.
    editing: Option<SmolStr>,
}

impl Console {
    /// The file that a program wants to be edited, once.
    pub fn opened(&mut self, cluster: &Cluster) -> Option<FileView> {
        let wanted = cluster.terminal().editing().cloned();
        if wanted == self.editing {
            return None;
        }
        self.editing = wanted;
        let name = self.editing.clone()?;
        // An editor may begin a file.
        let text = cluster.terminal().file(&name).map(ToString::to_string).unwrap_or_default();
        Some(FileView { name, text })
    }

    /// Begins with another screen.
    pub fn forget(&mut self) {
        self.last = None;
    }

    /// What is different on the screen.
    pub fn look(&mut self, session: &Session) -> Vec<ConsoleChange> {
        let cluster = session.cluster();
        let screen = cluster.terminal().screen();
        let mut out = Vec::new();
        if self.next > 0 && !self.continues(screen) {
            out.push(ConsoleChange::Clear);
            self.waiting.clear();
            self.next = 0;
        }
        // The line that is still being printed is shown when it has ended.
        let new = screen.lines_since(self.next).take_while(|(at, _)| *at < screen.lines_end());
        let new: Vec<(u64, &terminal::Line)> = new.collect();
        if let Some((at, last)) = new.last() {
            self.next = at + 1;
            self.last = Some((*last).clone());
            let mut typed = typed(session.done());
            let mut view = |line| line_view(line, &mut typed);
            let mut lines: Vec<Line> = new.iter().rev().map(|(_, line)| view(line)).collect();
            lines.reverse();
            self.waiting.extend(lines);
            // The page would let go of the others at once.
            self.waiting.drain(..self.waiting.len().saturating_sub(LINES_MAX));
        }
        if !self.waiting.is_empty() {
            let told = self.waiting.len().min(FRAME);
            out.push(ConsoleChange::Lines(self.waiting.drain(..told).collect()));
        }
        if self.is_behind() {
            // What is said of a program comes after what it printed.
            return out;
        }
        let busy = is_busy(cluster);
        if busy != self.busy {
            self.busy = busy;
            out.push(ConsoleChange::Busy(busy));
        }
        let in_container = cluster.terminal().prompt_inside().map(ToString::to_string);
        if in_container != self.in_container {
            self.in_container.clone_from(&in_container);
            out.push(ConsoleChange::InContainer(in_container));
        }
        // While a program runs, the prompt stays as it was.
        let prompt = (!busy).then(|| cluster.terminal().prompt_away());
        if let Some(prompt) = prompt.filter(|prompt| *prompt != self.prompt) {
            self.prompt.clone_from(&prompt);
            out.push(ConsoleChange::LoggedIn(prompt));
        }
        out
    }

    /// Whether there are lines to be told still.
    pub fn is_behind(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// Whether the screen is the one that was shown, and what was shown is still on it.
    fn continues(&self, screen: &terminal::Screen) -> bool {
        let Some(before) = self.next.checked_sub(1) else { return true };
        let shown = screen.lines_since(before).next();
        self.next <= screen.lines_end()
            && shown.is_some_and(|(at, line)| at == before && Some(line) == self.last.as_ref())
    }
}

/// What Tab makes of a line.
pub fn complete(cluster: &Cluster, typed: String) -> Completion {
    let objects = |resource| {
        let all = cluster.collection(resource).into_iter().flat_map(|all| all.iter());
        all.map(|object| object.key()).collect()
    };
    let terminal::Completion { line, options } = cluster.terminal().complete(&typed, &objects);
    Completion { typed, line, options }
}

/// Whether a program runs.
pub fn is_busy(cluster: &Cluster) -> bool {
    cluster.terminal().busy()
}

/// The lines that were typed, the last one first, each with the number of its command.
fn typed(done: &[Given]) -> impl Iterator<Item = (u32, &str)> + Clone {
    (0..done.len() as u32).zip(done).rev().filter_map(|(number, given)| match &*given.command {
        Command::Type { line } => Some((number, line.as_str())),
        _ => None,
    })
}

/// A line of the screen. One that was typed leads to what came of it, which `typed` knows.
fn line_view<'a>(
    line: &terminal::Line,
    typed: &mut (impl Iterator<Item = (u32, &'a str)> + Clone),
) -> Line {
    let kind = match line.stream {
        Stream::Typed if line.text.as_str().starts_with(terminal::PROMPT) => LineKind::Prompt,
        // What is typed into something else has the sign of that before it.
        Stream::Typed => LineKind::Output,
        Stream::Out => LineKind::Output,
        Stream::Err => LineKind::Error,
    };
    let text = line.text.as_str();
    if kind == LineKind::Prompt {
        // The page has a sign of its own before what was typed.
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
        // What was made up for the answer is nowhere to be looked at.
        let object = || object_id(link.resource, &line.text.linked(link)).into();
        push(&text[start..end], link.resource.is_stored().then(object));
        at = end;
    }
    push(&text[at..], None);
    Line { kind, pieces }
}
