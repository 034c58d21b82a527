//! Raft logging: etcd's log messages as structured values that are formatted only when read.
//!
//! Models the `Logger` calls of etcd-io/raft v3.7, with the same levels and wording. Invariant:
//! logging does not affect the node and does no formatting.

mod election;
mod replication;
mod request;
mod store;

use std::collections::VecDeque;
use std::fmt;

pub use election::{Election, VoteRequest};
pub use replication::Replication;
pub use request::{ChangeRefusal, ChangeRefusalReason, ChangeText, Request};
pub use store::{LogView, Store};

/// Maximum number of buffered lines, beyond which the oldest are dropped. It exceeds the output of
/// any single step, so draining after each step loses nothing, and it bounds memory if the buffer
/// is never drained.
const BUFFER_MAX: usize = 1024;

/// The severity of a log line.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Level {
    Debug,
    #[default]
    Info,
    Warn,
    Error,
    /// An unrecoverable error, on which etcd would exit.
    Fatal,
    /// A threshold that disables logging. No line has this level.
    None,
}

/// A log line from one node.
#[derive(Clone, Debug)]
pub struct Line {
    /// The ID of the node that logged the line.
    pub node: u64,
    /// The log message.
    pub sentence: Sentence,
}

/// A log message, grouped by topic.
#[derive(Clone, Debug)]
pub enum Sentence {
    /// Roles, terms and votes.
    Election(Election),
    /// Replication from the leader to its followers.
    Replication(Replication),
    /// Requests from the application or another node.
    Request(Request),
    /// The log, snapshots and configuration.
    Store(Store),
}

/// A buffer of one node's unread log lines.
#[derive(Clone, Debug)]
pub(super) struct Logger {
    node: u64,
    level: Level,
    buffer: VecDeque<Line>,
}

impl Logger {
    pub(crate) const fn new(node: u64, level: Level) -> Self {
        Self { node, level, buffer: VecDeque::new() }
    }

    pub(crate) fn set_level(&mut self, level: Level) {
        self.level = level;
    }

    pub(crate) fn log(&mut self, message: impl Into<Sentence>) {
        let line = Line { node: self.node, sentence: message.into() };
        if line.level() < self.level {
            return;
        }
        if self.buffer.len() == BUFFER_MAX {
            self.buffer.pop_front();
        }
        self.buffer.push_back(line);
    }

    pub(crate) fn drain(&mut self) -> std::collections::vec_deque::Drain<'_, Line> {
        self.buffer.drain(..)
    }
}

impl Line {
    pub const fn level(&self) -> Level {
        match &self.sentence {
            Sentence::Election(line) => line.level(),
            Sentence::Replication(line) => line.level(),
            Sentence::Request(line) => line.level(),
            Sentence::Store(line) => line.level(),
        }
    }
}

/// Formats the message with etcd's wording, without the level.
impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.sentence {
            Sentence::Election(line) => line.write(self.node, f),
            Sentence::Replication(line) => line.write(self.node, f),
            Sentence::Request(line) => line.write(self.node, f),
            Sentence::Store(line) => line.write(self.node, f),
        }
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Debug => "DEBUG",
            Self::Info => "INFO",
            Self::Warn => "WARN",
            Self::Error => "ERROR",
            Self::Fatal => "FATAL",
            Self::None => "NONE",
        })
    }
}

impl From<Election> for Sentence {
    fn from(line: Election) -> Self {
        Self::Election(line)
    }
}

impl From<Replication> for Sentence {
    fn from(line: Replication) -> Self {
        Self::Replication(line)
    }
}

impl From<Request> for Sentence {
    fn from(line: Request) -> Self {
        Self::Request(line)
    }
}

impl From<Store> for Sentence {
    fn from(line: Store) -> Self {
        Self::Store(line)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_below_the_level_are_dropped() {
        let check = |level, kept: usize| {
            let mut logger = Logger::new(0x1f, level);
            logger.log(Election::AlreadyLeader);
            logger.log(Election::BecameLeader { term: 3 });
            logger.log(Election::Unpromotable);
            let output: Vec<String> =
                logger.drain().map(|line| format!("{} {line}", line.level())).collect();
            let all = [
                "DEBUG 1f ignoring MsgHup because already leader",
                "INFO 1f became leader at term 3",
                "WARN 1f is unpromotable and can not campaign",
            ];
            assert_eq!(output, all[3 - kept..]);
        };
        check(Level::Debug, 3);
        check(Level::Info, 2);
        check(Level::Warn, 1);
        check(Level::None, 0);
    }

    #[test]
    fn buffer_is_bounded() {
        let mut logger = Logger::new(1, Level::Info);
        for term in 0..5000 {
            logger.log(Election::BecameFollower { term });
        }
        let last = logger.drain().next_back().unwrap().to_string();
        assert_eq!(last, "1 became follower at term 4999");
        assert!(logger.buffer.capacity() < 2 * BUFFER_MAX);
    }
}
