//! What a person can ask of the engine: a closed list.
//!
//! The page never changes the cluster. It sends one of these and waits for the changes that come
//! back, so that a remote engine (in a worker, behind an embed) could answer just as well.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::clock::{BranchId, Grain, Speed};
use super::document::Make;
use super::raft::{RaftDeed, Troupe};
use super::story::Fault;
use super::stream::StreamQuery;
use super::subject::Subject;

/// Where to seek.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum SeekTo {
    /// Before the first event.
    Start,
    /// After the last known event.
    Now,
    /// After this many events.
    Position(u64),
    /// After the last event at or before this instant.
    Time(Duration),
    /// After this many events of another branch.
    On(BranchId, u64),
    /// To this step of the story that is told, counted from 0.
    Step(usize),
}

/// Something a person wants.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Intent {
    /// Let time run.
    Play,
    /// Hold it.
    Pause,
    /// Move by one grain, and hold.
    Step {
        /// Over what.
        grain: Grain,
        /// Whether backwards.
        back: bool,
    },
    /// Show another instant of this branch.
    Seek(SeekTo),
    /// Run faster or slower.
    SetSpeed(Speed),
    /// Choose what a step moves over.
    SetGrain(Grain),
    /// Show another branch, at its end.
    Branch(BranchId),
    /// Compare the branch that is shown with another one from now on, or no longer.
    Compare(Option<BranchId>),
    /// Say what is wrong with a text while it is being typed.
    Check {
        /// The file.
        file: SmolStr,
        /// Its text.
        text: String,
    },
    /// `kubectl apply -f FILE` with this text.
    Apply {
        /// The file.
        file: SmolStr,
        /// Its text.
        text: String,
    },
    /// Have the terminal find a file as it is in the editor.
    Save {
        /// The file.
        file: SmolStr,
        /// Its text.
        text: String,
    },
    /// Open a document: a script, or the hash of an address without `#` (`s1.…`, `yaml=…`,
    /// `example=…`).
    Open(String),
    /// Begin with another cluster.
    Begin(Make),
    /// Begin anew with so many masters.
    Masters(u8),
    /// Take over what `kubectl get -o yaml` printed of a real cluster.
    Import(String),
    /// Run a line in the terminal.
    Run(String),
    /// Say what a line being typed in the terminal can become (Tab).
    Complete(String),
    /// Stop what runs in the terminal (Ctrl+C).
    Interrupt,
    /// Break or mend something.
    Fault(Fault),
    /// Begin or end a drill, by its word in scripts: `any`, `reveal` or `undo`.
    Drill(SmolStr),
    /// Select something, or nothing.
    Select(Option<Subject>),
    /// Show a part of the record.
    Stream(StreamQuery),
    /// Look at the Raft bench, or no longer.
    Bench(bool),
    /// Look at the network, or no longer.
    Network(bool),
    /// Read the rules of this node there, or of none.
    Rules(Option<SmolStr>),
    /// Go to the next step of what is told, or back to the one before.
    Beat {
        /// Whether back.
        back: bool,
    },
    /// Whether steps by message pass over heartbeats and ticks.
    Fold(bool),
    /// Put other members on the bench.
    Troupe(Troupe),
    /// Do something on it.
    Raft(RaftDeed),
}

impl Intent {
    /// Whether the cluster may be another afterwards, or be shown otherwise.
    pub const fn concerns_cluster(&self) -> bool {
        !matches!(self, Self::Check { .. })
    }

    /// Whether it does something to the cluster that a report of a failure must tell of.
    pub const fn gives_command(&self) -> bool {
        matches!(
            self,
            Self::Apply { .. } | Self::Run(_) | Self::Fault(_) | Self::Raft(_) | Self::Drill(_)
        )
    }

    /// Whether there is something to keep afterwards: that a person did something, rather than
    /// looked at it or came by an address.
    pub const fn is_kept(&self) -> bool {
        !matches!(
            self,
            Self::Check { .. }
                | Self::Complete(_)
                | Self::Stream(_)
                | Self::Compare(_)
                | Self::Bench(_)
                | Self::Network(_)
                | Self::Rules(_)
                | Self::Fold(_)
                | Self::SetGrain(_)
                | Self::SetSpeed(_)
                | Self::Open(_)
                | Self::Masters(_)
                | Self::Troupe(_)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_person_did_is_kept_and_a_glance_is_not() {
        for done in [Intent::Run("ls".into()), Intent::Pause, Intent::Select(None)] {
            assert!(done.is_kept(), "{done:?}");
        }
        assert!(Intent::Run("ls".into()).gives_command() && !Intent::Pause.gives_command());
        let typed = Intent::Check { file: "a.yaml".into(), text: "a".into() };
        for glance in [typed, Intent::Bench(true), Intent::Open("s1.AA".into())] {
            assert!(!glance.is_kept(), "{glance:?}");
        }
    }
}
