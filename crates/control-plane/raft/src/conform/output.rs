//! RedirectLogger: collects a script's command output, interleaved with the nodes' log lines.
//!
//! Models etcd-io/raft `rafttest/interaction_env_logger.go` RedirectLogger.

use std::fmt;

use crate::{Level, Line};

/// The output of one command.
#[derive(Debug)]
pub(super) struct RedirectLogger {
    text: String,
    /// The minimum level of log lines to print. `Level::None` suppresses all output.
    pub level: Level,
}

impl Default for RedirectLogger {
    fn default() -> Self {
        Self { text: String::new(), level: Level::Debug }
    }
}

impl RedirectLogger {
    /// Returns whether all output is suppressed.
    pub(super) fn is_quiet(&self) -> bool {
        self.level == Level::None
    }

    pub(super) fn print(&mut self, text: impl fmt::Display) {
        if !self.is_quiet() {
            self.text += &text.to_string();
        }
    }

    pub(super) fn println(&mut self, text: impl fmt::Display) {
        self.print(format_args!("{text}\n"));
    }

    /// Prints a node's log line if its level is enabled.
    pub(super) fn line(&mut self, line: &Line) {
        if line.level() >= self.level {
            self.println(format_args!("{} {line}", line.level()));
        }
    }

    /// Returns the current byte offset, for [`RedirectLogger::indent_from`].
    pub(super) const fn position(&self) -> usize {
        self.text.len()
    }

    /// Indents every line from `position` on.
    pub(super) fn indent_from(&mut self, position: usize) {
        let tail = self.text.split_off(position);
        for line in tail.lines() {
            self.text += "  ";
            self.text += line;
            self.text.push('\n');
        }
    }

    /// Returns the output and clears the buffer.
    pub(super) fn take(&mut self) -> String {
        std::mem::take(&mut self.text)
    }
}
