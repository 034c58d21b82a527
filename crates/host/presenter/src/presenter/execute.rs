//! The path of a typed line, and of every other command, from the page into the session.
//!
//! The session logs the command, and `orrery_cluster`'s `execute` hands a line to the terminal.

use smol_str::SmolStr;

use orrery_cluster::{Command, DrillAction};
use orrery_protocol::host::{Change, Notice};
use orrery_terminal::ShellAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::clock;
use orrery_view::download::{DownloadFailure, DownloadRequest};
use orrery_view::editor::FileView;
use orrery_view::story::Fault;

use super::Presenter;
use crate::context::context;
use crate::editor::files;
use crate::playhead::playhead;
use crate::raft::steps::is_write;
use crate::work::Work;
use crate::{console, faults, past};

impl Presenter {
    /// Runs a line that the user typed.
    pub(super) fn type_line(&mut self, line: String) {
        self.derived.consent.allow(&line);
        self.send_to_shell(Command::Type { line });
    }

    /// Runs a line that a button sent, in a free shell, and reports its result.
    pub(super) fn run_line(&mut self, line: String) {
        self.derived.consent.forbid(&line);
        self.session.settle();
        let cluster = self.session.cluster();
        let terminal = cluster.terminal();
        let is_queued =
            self.derived.interactive().is_some_and(|it| it.waits_for_shell(cluster, &line));
        if !terminal.is_ready(cluster.now()) && !terminal.quits_editor(&line) && !is_queued {
            self.execute(Command::Shell(ShellAction::Free));
        }
        self.send_to_shell(Command::Type { line });
        self.presses.follow_last(&self.session);
    }

    /// Runs a line of the embed API: in the session that its last line left open, such as `ssh`,
    /// or else in a free shell.
    pub(super) fn exec_line(&mut self, id: u64, line: String) {
        match self.presses.shell_awaiting_exec(context!(self)) {
            Some(number) => {
                self.act_in_shell(number, ShellInput::Send(line));
                self.presses.follow_last(&self.session);
            }
            None => self.run_line(line),
        }
        self.presses.report_last_as(id);
    }

    /// Executes the commands of a button.
    pub(super) fn press(&mut self, commands: Vec<Command>) {
        for command in commands {
            match command {
                Command::Type { line } => self.run_line(line),
                command => self.execute(command),
            }
        }
    }

    /// Applies a file, or saves one that is on a machine or open in a blocked program.
    pub(super) fn apply(&mut self, file: FileView) {
        if files::needs_explicit_save(&self.session, &file.name) {
            return self.send_to_shell(Command::Write { name: file.name.into(), text: file.text });
        }
        let commands = files::apply(&self.session, file, &mut self.out);
        let runs_kubectl = commands.iter().any(|it| matches!(it, Command::Type { .. }));
        self.press(commands);
        if runs_kubectl {
            self.presses.offer_play(context!(self));
        }
    }

    pub(super) fn save_file(&mut self, file: FileView) {
        self.press(Vec::from_iter(files::save(&self.session, file)));
    }

    /// Saves a file of the editor, which the page does before every line. In the past that would
    /// start a branch, so the file waits until a line does.
    pub(super) fn save_edited(&mut self, file: FileView) {
        self.session.settle();
        self.derived.unsaved.retain(|it| it.name != file.name);
        match self.session.is_at_head() {
            true => self.save_file(file),
            false => self.derived.unsaved.push(file),
        }
    }

    /// Tries a line of the past on a copy first. Returns whether it changed nothing there, so that
    /// its output is all that is needed.
    pub(super) fn reads_past(&mut self, intent: &Intent) -> bool {
        let (shell, line) = match intent {
            Intent::Type(line) => (None, Some(line)),
            Intent::Shell(shell, ShellInput::Type(line) | ShellInput::Send(line)) => {
                (Some(*shell), Some(line))
            }
            // The Raft view reads its client's answers from the session.
            Intent::Run(line) if !self.raft.is_open => (None, Some(line)),
            _ if intent.is_command() => (None, None),
            _ => return false,
        };
        let unsaved = std::mem::take(&mut self.derived.unsaved);
        if let Some(line) = line {
            self.session.settle();
            if let Some(copy) = past::run_if_read_only(&self.session, &unsaved, shell, line) {
                self.console.add_aside(&copy);
                return true;
            }
        }
        unsaved.into_iter().for_each(|file| self.save_file(file));
        false
    }

    /// Runs a command line that reads these manifests of the library.
    pub(super) fn install(&mut self, examples: &[SmolStr], line: String) {
        for name in examples {
            if let Some(file) = self.documents.library.named(name) {
                self.save_file(file);
            }
        }
        self.run_line(line);
        self.presses.offer_play(context!(self));
    }

    /// Injects or clears a fault.
    pub(super) fn fault(&mut self, fault: &Fault) {
        self.press(faults::commands(self.session.cluster(), fault));
        if *fault == Fault::HealAll {
            for location in faults::stopped_components(self.session.cluster()) {
                self.fault(&Fault::StartPart(location));
            }
        }
    }

    /// Starts, reveals or ends a drill. Except on reveal, playback starts so that the effect shows.
    pub(super) fn drill(&mut self, name: &str) {
        let Ok(action) = name.parse() else { return };
        if action != DrillAction::Reveal {
            playhead!(self).begin(Work::Play);
        }
        self.execute(Command::Drill { deed: action });
        self.player().follow_drill();
    }

    pub(super) fn wanted_download(&self) -> Option<DownloadRequest> {
        self.derived.consent.wanted(&self.session).filter(|_| self.documents.loader.is_none())
    }

    /// Records the outcome of a download, unless its program has stopped waiting.
    pub(super) fn finish_download(&mut self, url: String, result: Result<String, DownloadFailure>) {
        let Some(wanted) = self.wanted_download().filter(|it| it.url == url) else { return };
        let command = self.derived.consent.finish(wanted, result);
        self.send_to_shell(command);
        // The line may ask for the same address again, which is a new request.
        self.download = None;
        self.out.push(Change::Download(None));
    }

    /// Executes a command at the current position, and notifies the page if that forks a branch.
    pub(crate) fn execute(&mut self, command: Command) {
        // A step that is still searching runs on a copy that lacks this command.
        if self.derived.stepping.speculative.take().is_some() && self.work.is_step() {
            self.work = Work::Idle;
        }
        let before = self.session.active();
        self.session.execute(command);
        let after = self.session.active();
        if before != after {
            self.out.push(Change::Notice(Notice::Branched(clock::BranchId(after as u32))));
        }
    }

    pub(super) fn act_in_shell(&mut self, number: u8, input: ShellInput) {
        self.session.settle();
        let commands = console::shell_commands(number, &input);
        let cluster = self.session.cluster();
        let is_selected = console::selection(cluster, number).is_none();
        match input {
            ShellInput::Type(line) => self.derived.consent.allow(&line),
            ShellInput::Send(line) => self.derived.consent.forbid(&line),
            ShellInput::Complete(line) => {
                let shell = cluster.terminal().shell(number);
                self.out.extend(shell.map(|shell| console::complete(cluster, shell, line)));
            }
            ShellInput::Open | ShellInput::Close | ShellInput::Interrupt => {}
        }
        for command in commands {
            match command {
                Command::Shell(ShellAction::Select(_)) if is_selected => {}
                Command::Shell(_) => self.execute(command),
                _ => self.send_to_shell(command),
            }
        }
    }

    /// Executes the terminal's input, and gives it time to run even while paused.
    pub(super) fn send_to_shell(&mut self, command: Command) {
        let is_in_lesson = self.derived.walkthrough.lesson.is_some();
        // The Raft view is where a write is stepped through, so it stays paused at the proposal.
        let is_stepped = self.raft.is_open
            && !self.has_lesson()
            && matches!(&command, Command::Type { line } if is_write(line));
        self.execute(command);
        self.work.line_typed(self.session.cluster(), is_in_lesson);
        self.derived.stepping.from = None;
        if let (true, Work::Line(until)) = (is_stepped, self.work) {
            self.work = Work::Proposal(until);
        }
    }
}
