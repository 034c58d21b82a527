//! Beats: the things that travel in a step of a story, one after another.
//!
//! Invariant: every beat stands for one record of the timeline, and goes between the API server and
//! one program. No beat goes from one watcher to another.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::Bilingual;
use crate::subject::{Location, ObjectId, Part};

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum BeatKind {
    /// A write goes from the program through the API server into etcd.
    Write,
    /// A write goes from the program to the API server, which refuses it.
    Refused,
    /// A watch event goes from the changed row through the API server to the program.
    Watch,
    /// A change leaves its row, and the program that should watch it is not there.
    Missed,
    /// A read goes from the program to the API server.
    Request,
    Reply,
    /// A kubelet calls its container runtime.
    Call,
    /// The program shows what it concludes.
    Conclusion,
    /// Time passes until the program acts.
    Wait,
}

impl BeatKind {
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Write => "write",
            Self::Refused => "refused",
            Self::Watch => "watch",
            Self::Missed => "missed",
            Self::Request => "request",
            Self::Reply => "reply",
            Self::Call => "call",
            Self::Conclusion => "conclusion",
            Self::Wait => "wait",
        }
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Beat {
    pub kind: BeatKind,
    /// The end that is not the API server.
    pub program: Location,
    /// The object whose row in etcd is the other end.
    pub row: Option<ObjectId>,
    /// A few words, such as `new ReplicaSet`.
    pub label: Bilingual<SmolStr>,
    /// The number of alike messages that it carries.
    pub count: u32,
    pub record: u64,
    /// The position in the history that is shown while it runs.
    pub position: u64,
    /// Whether it repeats an earlier beat, and so is shorter.
    pub is_repeat: bool,
}

impl Beat {
    /// Returns how long the beat runs. A trip takes about 0.4 s, plus 1 s for each 300 px that it
    /// has on a laptop.
    pub fn duration(&self) -> Duration {
        let is_on_node =
            matches!(self.program, Location::Part(_, Part::Kubelet | Part::Proxy | Part::Host));
        let millis = match self.kind {
            BeatKind::Write | BeatKind::Watch if is_on_node => 2000,
            BeatKind::Write | BeatKind::Watch | BeatKind::Missed | BeatKind::Wait => 1700,
            BeatKind::Refused | BeatKind::Request | BeatKind::Reply | BeatKind::Call => 1000,
            BeatKind::Conclusion => 900,
        };
        Duration::from_millis(if self.is_repeat { millis * 6 / 10 } else { millis })
    }
}

/// What the map draws of a story now.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Motion {
    /// The beats that are over, and keep their trails.
    pub done: Vec<Beat>,
    pub running: Option<Beat>,
    /// While time runs on, the writes of what just happened, each with its step's number.
    pub path: Vec<(usize, Beat)>,
    /// The number of the step in `path` that the caption tells.
    pub key: Option<usize>,
    /// The controller that acts, which is a part of the controller manager.
    pub controller: Option<Bilingual<SmolStr>>,
    /// Whether a story is open, so that the map shows each watcher's second lane.
    pub has_lanes: bool,
}
