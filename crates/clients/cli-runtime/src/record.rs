//! Terminal activity records, other than messages and typed input.
//!
//! Invariant: a record is small and reports a single fact.

use std::fmt;

use orrery_api::{Key, Resource, Str};
use orrery_sim::Fingerprint;

/// A terminal activity record.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Record {
    /// A program started.
    Started {
        /// The program's command line.
        words: Str,
    },
    /// The typed line finished running.
    Ended {
        /// The exit code of its last command.
        code: i32,
    },
}

impl Record {
    /// Feeds the record into `hash`.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        match self {
            Self::Started { words } => hash.str(words),
            Self::Ended { code } => hash.u64(*code as u64),
        }
    }

    /// Returns whether this counts as a controller step. Always false: a user is not a controller.
    pub fn is_action(&self) -> bool {
        false
    }

    /// Returns the object the record refers to. Always `None`.
    pub fn subject(&self) -> Option<(Resource, Key)> {
        None
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Started { words } => write!(f, "started {words}"),
            Self::Ended { code: 0 } => f.write_str("done"),
            Self::Ended { code } => write!(f, "exit status {code}"),
        }
    }
}
