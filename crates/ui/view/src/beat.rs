//! Beats: the things that travel in a step of a story, one after another.
//!
//! Invariant: every beat stands for one record of the timeline. Apart from etcd's own, it goes
//! between the API server and one program, and never from one watcher to another.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::Bilingual;
use crate::subject::{Location, ObjectId, Part};

/// Maximum number of a queue's earlier beats that keep their trails and words.
const TRAILS_MAX: usize = 2;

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
    /// A request goes through the API server, and hangs at its etcd.
    Stuck,
    /// The API server ends such a request with an error.
    Timeout,
    /// A client opens a connection to an API server.
    Connect,
    /// The load balancer checks an API server's health.
    Check,
    /// The program writes its own name into a Lease.
    Lease,
    /// A member asks its peers for their votes, and gets them.
    Vote,
    Ballot,
    /// A member sends a log entry to its peers, which confirm it, and hear of its commit.
    Entry,
    Confirm,
    Commit,
    Heartbeat,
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
            Self::Stuck => "stuck",
            Self::Timeout => "timeout",
            Self::Connect => "connect",
            Self::Check => "check",
            Self::Lease => "lease",
            Self::Vote => "vote",
            Self::Ballot => "ballot",
            Self::Entry => "entry",
            Self::Confirm => "confirm",
            Self::Commit => "commit",
            Self::Heartbeat => "heartbeat",
        }
    }

    /// Returns whether its way ends short of its goal.
    pub const fn is_stopped(self) -> bool {
        matches!(self, Self::Refused | Self::Missed | Self::Stuck)
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Beat {
    pub kind: BeatKind,
    /// The end that is not the API server.
    pub program: Location,
    /// The other ends, where the masters are drawn: one API server, or some members.
    pub peers: Vec<Location>,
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
            BeatKind::Stuck | BeatKind::Entry => 2000,
            BeatKind::Connect | BeatKind::Lease | BeatKind::Timeout => 1500,
            BeatKind::Check | BeatKind::Vote | BeatKind::Ballot => 1100,
            BeatKind::Confirm | BeatKind::Commit | BeatKind::Heartbeat => 1100,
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
    /// The beats of a lesson's step, which the page plays once before it draws the rest.
    pub queue: Vec<Beat>,
}

impl Motion {
    /// Returns what is drawn while the beat with this index in the queue runs.
    pub fn playing(&self, at: usize) -> Option<Self> {
        let running = Some(self.queue.get(at)?.clone());
        let done = self.queue[at.saturating_sub(TRAILS_MAX)..at].to_vec();
        Some(Self { done, running, has_lanes: true, ..Self::default() })
    }
}
