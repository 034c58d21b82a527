//! The path of a typed line, and of every other command, from the page into the session.
//!
//! The session logs the command, and `orrery_cluster`'s `execute` hands a line to the terminal.

use orrery_cluster::{Cluster, Command, DrillAction};
use orrery_protocol::host::{Change, Notice};
use orrery_terminal::ShellAction;
use orrery_ui_model::shells::ShellInput;
use orrery_view::clock;
use orrery_view::download::{DownloadFailure, DownloadRequest};
use orrery_view::story::Fault;
use orrery_view::subject::ObjectId;

use super::context::context;
use super::panel::behavior::override_line;
use super::presenter::Presenter;
use super::raft::steps::is_write;
use super::work::Work;
use super::{console, faults};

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

impl Presenter {
    /// Runs a line that the user typed.
    pub(super) fn type_line(&mut self, line: String) {
        self.derived.consent.allow(&line);
        self.send_to_shell(Command::Type { line });
    }

    /// Runs a line that a button sent.
    pub(super) fn run_line(&mut self, line: String) {
        self.derived.consent.forbid(&line);
        self.send_to_terminal(Command::Type { line });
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

    pub(super) fn set_overrides(&mut self, id: &ObjectId, values: &[(String, String)]) {
        if let Some(line) = override_line(self.session.cluster(), id, values, &mut self.out) {
            self.run_line(line);
        }
    }

    /// Injects or clears a fault.
    pub(super) fn fault(&mut self, fault: &Fault) {
        for command in faults::commands(self.session.cluster(), fault) {
            match command {
                Command::Type { line } => self.run_line(line),
                command => self.execute(command),
            }
        }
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
            self.work = Work::Play;
            self.derived.step_from = None;
        }
        self.execute(Command::Drill { deed: action });
        self.follow_drill();
    }

    pub(super) fn wanted_download(&self) -> Option<DownloadRequest> {
        self.derived.consent.wanted(&self.session).filter(|_| self.loader.is_none())
    }

    /// Records the outcome of a download, unless its program has stopped waiting.
    pub(super) fn finish_download(&mut self, url: String, result: Result<String, DownloadFailure>) {
        let Some(wanted) = self.wanted_download().filter(|it| it.url == url) else { return };
        let command = self.derived.consent.finish(wanted, result);
        self.send_to_terminal(command);
        // The line may ask for the same address again, which is a new request.
        self.download = None;
        self.out.push(Change::Download(None));
    }

    /// Executes a command at the current position, and notifies the page if that forks a branch.
    pub(super) fn execute(&mut self, command: Command) {
        // A step that is still searching runs on a copy that lacks this command.
        if self.derived.speculative.take().is_some() && self.work.is_step() {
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
        let commands = shell_commands(number, &input);
        let cluster = self.session.cluster();
        let is_selected = selection(cluster, number).is_none();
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

    /// Executes a button's command. A line runs in a free shell, and its result is reported.
    pub(super) fn send_to_terminal(&mut self, command: Command) {
        let Command::Type { line } = &command else { return self.send_to_shell(command) };
        self.session.settle();
        let cluster = self.session.cluster();
        if !cluster.terminal().is_ready(cluster.now()) && !cluster.terminal().quits_editor(line) {
            self.execute(Command::Shell(ShellAction::Free));
        }
        self.send_to_shell(command);
        self.presses.follow_last(&self.session);
    }

    /// Executes the terminal's input, and gives it time to run even while paused.
    fn send_to_shell(&mut self, command: Command) {
        let is_in_lesson = self.derived.inspector.is_in_lesson();
        // The Raft view is where a write is stepped through, so it stays paused at the proposal.
        let is_stepped = self.sandbox.open
            && self.derived.player.is_none()
            && !is_in_lesson
            && matches!(&command, Command::Type { line } if is_write(line));
        self.execute(command);
        self.work.line_typed(self.session.cluster(), is_in_lesson);
        self.derived.step_from = None;
        if let (true, Work::Line(until)) = (is_stepped, self.work) {
            self.work = Work::Proposal(until);
        }
    }
}
