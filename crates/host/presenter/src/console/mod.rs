//! The terminal panel: converts each shell's screen into lines for the page.
//!
//! Screen line numbers only grow, which separates new lines from those already sent. A seek may
//! replace the screen, which is then resent from its start.

pub(crate) mod hints;
pub(crate) mod presses;

use std::collections::VecDeque;

use smol_str::SmolStr;

use orrery_cluster::{BranchId, Cluster, Command, IssuedCommand, Session};
use orrery_diagnosis::hints::{HintKind, RunHint, of_node_tool, unprinted};
use orrery_i18n::{Lang, in_each};
use orrery_protocol::host::Change;
use orrery_terminal::{
    self as terminal, Run, RunStart, RunState, ShellAction, ShellView, Stream, Terminal,
};
use orrery_tutorial::runner::CODE_QUERY;
use orrery_ui_model::console::{Completion, ConsoleChange, LINES_MAX, Line, LineKind, Piece};
use orrery_ui_model::shells::{
    ApplyResult, FIRST_SHELL, SHELL_COUNT, ShellInput, ShellList, ShellTab,
};
use orrery_view::editor::FileView;
use orrery_view::escapes::without_escapes;
use orrery_view::subject::Subject;

use super::activity;
use super::command_events::brief_line;
use super::lookup::all_served;
use super::names::object_id;
use hints::korean_hint;

/// Maximum lines emitted per frame: a full screen at once would block the page for half a second.
const LINES_PER_FRAME: usize = 50;

/// The number of the latest lines that are listed while they wait.
const WAITING_SHOWN: usize = 3;

const _: () = assert!(SHELL_COUNT == terminal::SHELLS_MAX);

/// The hints that follow a command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Hints {
    None,
    /// Only those that correct the command. Any other could give a lesson's answer away.
    Slips,
    /// Only those that the list of problems does not cover.
    Unlisted,
    All,
}

/// Tracks what the page has of the terminal.
#[derive(Default)]
pub(crate) struct Console {
    screens: [ShellScreen; SHELL_COUNT as usize],
    list: ShellList,
    /// The file that a blocked program such as `kubectl edit` has opened.
    editing: Option<SmolStr>,
    /// The number of commands that had been given when it was opened.
    opened_after: usize,
}

impl Console {
    /// Returns the changes that start or end an edit. An edit of the past is not offered.
    pub(crate) fn update_editing(&mut self, session: &Session) -> Vec<Change> {
        let terminal = session.cluster().terminal();
        let name = terminal.editing().filter(|_| session.is_at_head() && !session.is_seeking());
        // After a syntax error, `kubectl edit` opens its file again before the next frame.
        let saves = |issued: &IssuedCommand| match &*issued.command {
            Command::Write { name: saved, .. } => name.is_some_and(|it| it == saved),
            _ => false,
        };
        let mut later = session.done().iter().skip(self.opened_after);
        if name == self.editing.as_ref() && (name.is_none() || !later.any(saves)) {
            return Vec::new();
        }
        self.opened_after = session.done().len();
        // The file may not exist yet.
        let text = |name: &str| terminal.file(name).map(ToString::to_string).unwrap_or_default();
        self.editing = name.cloned();
        let file = name.map(|name| FileView { name: name.clone(), text: text(name) });
        let started = Change::Console(ConsoleChange::Editing(file.clone()));
        std::iter::once(started).chain(file.map(Change::Open)).collect()
    }

    /// Hides the lines of a command, and of those before it in its shell.
    pub(crate) fn hide_through(&mut self, start: RunStart) {
        self.screens[usize::from(start.shell - FIRST_SHELL)].hidden = start.command + 1;
    }

    /// Shows the last line of a copy of the session with its output, until the screen is sent anew.
    pub(crate) fn add_aside(&mut self, copy: &Session) {
        let terminal = copy.cluster().terminal();
        let Some(run) = terminal.runs().newest_first().next() else { return };
        let Some(start) = run.start else { return };
        let pending = &mut self.screens[usize::from(start.shell - FIRST_SHELL)].pending;
        pending.push_back(Line::plain(LineKind::Prompt, &run.line));
        pending.extend(output_of(terminal, run));
        pending.drain(..pending.len().saturating_sub(LINES_MAX));
    }

    /// Returns whether a command belongs to a lesson's hidden set-up.
    pub(crate) fn hides(&self, start: RunStart) -> bool {
        start.command < self.screens[usize::from(start.shell - FIRST_SHELL)].hidden
    }

    /// Makes the next update resend the screens, for a new session.
    pub(crate) fn reset(&mut self) {
        for screen in &mut self.screens {
            screen.last = None;
            screen.hidden = 0;
        }
    }

    /// Returns the changes to the shells since the last call.
    pub(crate) fn update(&mut self, session: &Session, wanted: Hints) -> Vec<ConsoleChange> {
        let terminal = session.cluster().terminal();
        let mut out = Vec::new();
        for (screen, number) in self.screens.iter_mut().zip(FIRST_SHELL..) {
            if let Some(shell) = terminal.shell(number) {
                let changes = screen.update(shell, session, wanted);
                out.extend(changes.into_iter().map(|it| in_shell(number, it)));
            } else if self.list.tab(number).is_some() {
                *screen = ShellScreen { hidden: screen.hidden, ..ShellScreen::default() };
                out.extend(emptied(number));
            }
        }
        let list = ShellList { applied: self.last_apply(terminal), ..shell_list(terminal) };
        if list != self.list {
            self.list = list.clone();
            out.push(ConsoleChange::Shells(list));
        }
        out
    }

    /// Returns the result of the latest shell's last command, if that applied a file.
    fn last_apply(&self, terminal: &Terminal) -> Option<ApplyResult> {
        let run = terminal.latest().last_run()?;
        let start = run.start.filter(|it| !self.hides(*it))?;
        let RunState::Exited(code) = run.state else { return None };
        if !run.line.starts_with("kubectl apply -f ") {
            return None;
        }
        let errors: Vec<&str> = run.results.failures().iter().map(|it| it.text.as_str()).collect();
        let refusal = match errors[..] {
            [] => (code != 0).then(|| terminal.output_of(run)),
            _ => Some(errors.join("\n")),
        };
        Some(ApplyResult { command: start.command, refusal })
    }

    /// Returns whether lines are waiting to be emitted.
    pub(crate) fn is_behind(&self) -> bool {
        self.screens.iter().any(ShellScreen::is_behind)
    }

    /// Returns the changes that leave the page with one empty shell.
    pub(crate) fn removals(&self) -> Vec<ConsoleChange> {
        let rest = [ConsoleChange::Editing(None), ConsoleChange::Shells(ShellList::default())];
        self.list.tabs.iter().flat_map(|tab| emptied(tab.number)).chain(rest).collect()
    }
}

fn in_shell(number: u8, change: ConsoleChange) -> ConsoleChange {
    if number == FIRST_SHELL { change } else { ConsoleChange::InShell(number, change.into()) }
}

/// Returns the changes that empty a shell in the page.
fn emptied(number: u8) -> [ConsoleChange; 5] {
    let changes = [
        ConsoleChange::Clear,
        ConsoleChange::Busy(false),
        ConsoleChange::LoggedIn(None),
        ConsoleChange::InContainer(None),
        ConsoleChange::Continued(false),
    ];
    changes.map(|change| in_shell(number, change))
}

fn shell_list(terminal: &Terminal) -> ShellList {
    let tab = |shell: ShellView<'_>| {
        let command = || brief_line(shell.running().map_or("…", SmolStr::as_str));
        ShellTab { number: shell.number(), command: (!shell.is_free()).then(command) }
    };
    let latest = terminal.runs().newest_first().take(WAITING_SHOWN);
    let waiting = latest.filter(|run| run.state == RunState::Waiting);
    let mut waiting: Vec<String> = waiting.map(|run| brief_line(&run.line)).collect();
    waiting.reverse();
    ShellList {
        tabs: terminal.shells().map(tab).collect(),
        selected: terminal.selected().number(),
        latest: terminal.latest().number(),
        commands: terminal.latest().screen().commands_end(),
        waiting,
        applied: None,
    }
}

/// Tracks how much of a shell's screen has been read and emitted.
#[derive(Default)]
struct ShellScreen {
    /// The number of the first unread line.
    next: u64,
    /// The last line read.
    last: Option<terminal::Line>,
    /// The branch on which it was read, and the number of branches then.
    branch: (BranchId, usize),
    /// Lines read but not yet emitted.
    pending: VecDeque<Line>,
    /// The number of the first commands, which set a lesson up and are not shown.
    hidden: u64,
    /// The number of the last command that was examined for hints.
    examined: Option<u64>,
    busy: bool,
    in_container: Option<String>,
    prompt: Option<String>,
    /// The prompt of the machine on which the last command was typed, if any.
    typed_at: Option<String>,
    is_continued: bool,
}

impl ShellScreen {
    /// Returns the changes to the screen since the last call.
    fn update(
        &mut self,
        shell: ShellView<'_>,
        session: &Session,
        wanted: Hints,
    ) -> Vec<ConsoleChange> {
        let screen = shell.screen();
        let mut out = Vec::new();
        // Another branch may end in the same line after other commands. A new one goes on here.
        let branch = (session.active(), session.branches().len());
        let has_switched = branch.0 != self.branch.0 && branch.1 == self.branch.1;
        self.branch = branch;
        if self.next > 0 && (has_switched || !self.continues(screen)) {
            out.push(ConsoleChange::Clear);
            self.pending.clear();
            self.examined = None;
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
            let kept = &new[new.len().saturating_sub(LINES_MAX)..];
            // A tutorial asks a container's shell for exit codes, which is not the reader's work.
            let is_query = |number| screen.command(number).is_some_and(|it| it.typed == CODE_QUERY);
            let is_shown = |number: u64| number >= self.hidden && !is_query(number);
            for (at, line) in kept.iter().filter(|(_, line)| is_shown(line.command)) {
                let command = || command_number(session, shell.number(), line.command);
                self.pending.extend(line_views(shell, *at, line, &command));
            }
            // The page would discard any older lines immediately.
            self.pending.drain(..self.pending.len().saturating_sub(LINES_MAX));
        }
        if wanted != Hints::None {
            self.add_hints(shell, session, wanted);
        }
        if !self.pending.is_empty() {
            let count = self.pending.len().min(LINES_PER_FRAME);
            out.push(ConsoleChange::Lines(self.pending.drain(..count).collect()));
        }
        if self.is_behind() {
            // Status changes must follow the program's output.
            return out;
        }
        let busy = shell.is_busy();
        if busy != self.busy {
            self.busy = busy;
            out.push(ConsoleChange::Busy(busy));
        }
        let in_container = shell.container_prompt().map(ToString::to_string);
        if in_container != self.in_container {
            self.in_container.clone_from(&in_container);
            out.push(ConsoleChange::InContainer(in_container));
        }
        // No shell reads while a program runs, so the prompt is the one it was typed at.
        let prompt = if busy { self.typed_at.clone() } else { shell.remote_prompt() };
        if prompt != self.prompt {
            self.prompt.clone_from(&prompt);
            out.push(ConsoleChange::LoggedIn(prompt));
        }
        if shell.is_continued() != self.is_continued {
            self.is_continued = !self.is_continued;
            out.push(ConsoleChange::Continued(self.is_continued));
        }
        out
    }

    /// Returns whether lines are waiting to be emitted.
    fn is_behind(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Adds the hints for the last command, once it has ended.
    fn add_hints(&mut self, shell: ShellView<'_>, session: &Session, wanted: Hints) {
        let Some(command) = shell.screen().commands_end().checked_sub(1) else { return };
        if command >= self.hidden && self.examined != Some(command) && !shell.is_busy() {
            self.examined = Some(command);
            let Some(run) = shell.last_run() else { return };
            let mut hints = unprinted(session.cluster(), run);
            hints.extend(of_node_tool(run));
            hints.retain(|hint| match hint.kind {
                HintKind::Slip => true,
                HintKind::Assumption | HintKind::Elsewhere => wanted != Hints::Slips,
                // The list is about to show what an applied file needs.
                HintKind::Need => wanted == Hints::All && run.applied_file().is_none(),
            });
            self.pending.extend(hints.iter().flat_map(hint_lines));
        }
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
pub(crate) fn complete(cluster: &Cluster, shell: ShellView<'_>, typed: String) -> Change {
    let objects = |resource| all_served(cluster, resource).map(|it| it.key()).collect();
    let terminal::Completion { line, options } = shell.complete(&typed, &objects);
    let change = ConsoleChange::Completion(Completion { typed, line, options });
    Change::Console(in_shell(shell.number(), change))
}

/// Returns what a run has printed.
pub(crate) fn output_of(terminal: &Terminal, run: &Run) -> Vec<Line> {
    let Some(start) = run.start else { return Vec::new() };
    let Some(shell) = terminal.shell(start.shell) else { return Vec::new() };
    let lines = shell.screen().lines();
    let own = lines.filter(|(_, it)| it.command == start.command && it.stream != Stream::Typed);
    own.flat_map(|(at, line)| line_views(shell, at, line, &|| None)).collect()
}

/// Returns the session's number for a command of a shell's screen.
fn command_number(session: &Session, shell: u8, command: u64) -> Option<u32> {
    let mut runs = session.cluster().terminal().runs().newest_first();
    let run =
        runs.find(|run| run.start.is_some_and(|it| it.shell == shell && it.command == command))?;
    activity::command(session.timeline().get(run.entered)?, session)
}

/// Converts the screen line with number `at`. A hint gives one line for each language.
fn line_views(
    shell: ShellView<'_>,
    at: u64,
    line: &terminal::Line,
    command: &dyn Fn() -> Option<u32>,
) -> Vec<Line> {
    match shell.hint_at(at) {
        Some(terminal::Hint::Detour(detour)) => hint_lines(&RunHint::of_detour(detour)).into(),
        Some(hint) => vec![
            Line::plain(LineKind::Hint(Lang::En), line.text.as_str()),
            Line::plain(LineKind::Hint(Lang::Ko), &korean_hint(hint)),
        ],
        None => vec![line_view(line, command)],
    }
}

/// Returns a hint with its button, if it has one, in each language.
fn hint_lines(hint: &RunHint) -> [Line; 2] {
    in_each(|lang| {
        let text = [orrery_i18n::hints::PREFIX[lang], &hint.text[lang]].concat();
        match &hint.button {
            Some(button) => Line::with_button(lang, &text, &button.label[lang], &button.line),
            None => Line::plain(LineKind::Hint(lang), &text),
        }
    })
}

/// Converts a screen line. A typed line links to the trace of its `command`.
fn line_view(line: &terminal::Line, command: &dyn Fn() -> Option<u32>) -> Line {
    let kind = match line.stream {
        Stream::Typed if line.text.as_str().starts_with(terminal::PROMPT) => LineKind::Prompt,
        // Input to another shell or program keeps that program's prompt.
        Stream::Typed => LineKind::Output,
        Stream::Out => LineKind::Output,
        Stream::Err if line.text.is_notice() => LineKind::Output,
        Stream::Err => LineKind::Error,
    };
    let text = line.text.as_str();
    if kind == LineKind::Prompt {
        // The page draws its own prompt.
        let line = text.strip_prefix(terminal::PROMPT).unwrap_or(text);
        let piece = Piece { text: line.into(), link: command().map(Subject::Command) };
        return Line { kind, pieces: vec![piece] };
    }
    let mut pieces = Vec::new();
    let mut at = 0;
    let mut push = |text: &str, link| {
        if !text.is_empty() {
            pieces.push(Piece { text: SmolStr::from(without_escapes(text)), link });
        }
    };
    for link in line.text.links() {
        let start = link.start as usize;
        let end = link.end as usize;
        push(&text[at..start], None);
        // Objects that exist only in a response cannot be inspected.
        let object = || object_id(link.resource, &line.text.linked(link)).into();
        push(&text[start..end], link.resource.is_stored().then(object));
        at = end;
    }
    push(&text[at..], None);
    Line { kind, pieces }
}

/// Returns the command that sends input to a shell, unless it goes there already.
pub(crate) fn selection(cluster: &Cluster, number: u8) -> Option<Command> {
    let terminal = cluster.terminal();
    let is_needed = terminal.selected().number() != number || terminal.seeks_free_shell();
    is_needed.then_some(Command::Shell(ShellAction::Select(number)))
}

/// Returns the commands for what the user does in a shell, whichever is selected.
pub(crate) fn shell_commands(number: u8, input: &ShellInput) -> Vec<Command> {
    let select = Command::Shell(ShellAction::Select(number));
    match input {
        ShellInput::Open => vec![select],
        ShellInput::Close => vec![Command::Shell(ShellAction::Close(number))],
        ShellInput::Type(line) | ShellInput::Send(line) => {
            vec![select, Command::Type { line: line.clone() }]
        }
        ShellInput::Interrupt => vec![select, Command::Interrupt],
        ShellInput::Complete(_) => Vec::new(),
    }
}
