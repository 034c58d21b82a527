//! Messages in flight, and the effects of the last step.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::story::ActivityEvent;
use super::subject::{Location, MessageId, Part, Subject};

/// The time for which a message stays visible during playback.
pub const SEEN: Duration = Duration::from_millis(600);

/// The category of a message, which sets its color on the map.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum FlightKind {
    /// A Raft message.
    Raft,
    /// A Raft election message: a vote or a pre-vote.
    Vote,
    /// A request to an apiserver or to etcd.
    Request,
    /// A response or a watch event.
    Response,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Flight {
    /// The message's identity, stable for as long as it is drawn.
    pub id: MessageId,
    pub from: Location,
    pub to: Location,
    /// At most about 14 characters: `heartbeat`, `bind c9v2m`.
    pub label: SmolStr,
    pub kind: FlightKind,
    /// The fraction of the route traveled, from 0 to 1.
    pub fraction: f64,
    /// Whether the message will be dropped: its link is cut or its receiver is off.
    pub lost: bool,
}

/// The effects of the last step.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct StepView {
    /// The event for the caption above the picture; `None` before the first event.
    pub deed: Option<ActivityEvent>,
    /// The components involved, which are tinted.
    pub parts: Vec<Location>,
    /// The subjects that changed, which are outlined.
    pub changed: Vec<Subject>,
}

impl StepView {
    /// Returns the first component of `host` that was involved.
    pub fn part_of(&self, host: &str) -> Option<Part> {
        self.parts.iter().find_map(|location| match location {
            Location::Part(at, part) if at == host => Some(*part),
            _ => None,
        })
    }
}
