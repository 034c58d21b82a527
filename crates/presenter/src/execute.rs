//! The path of a typed line, and of every other command, from the page into the session.
//!
//! The session logs the command, and `orrery_cluster`'s `execute` hands a line to the terminal.

use orrery_cluster::Command;
use orrery_protocol::host::{Change, Notice};
use orrery_view::clock;

use super::presenter::Presenter;
use super::raft_steps::is_write;
use super::work::Work;

impl Presenter {
    /// Runs a line that the user typed.
    pub(super) fn type_line(&mut self, line: String) {
        self.derived.consent.allow(&line);
        self.send_to_terminal(Command::Type { line });
    }

    /// Runs a line that a button or the embed API sent.
    pub(super) fn run_line(&mut self, line: String) {
        self.derived.consent.forbid(&line);
        self.send_to_terminal(Command::Type { line });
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

    pub(super) fn send_to_terminal(&mut self, command: Command) {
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
