//! One failed request: its hops, its cause, its time diagram and its fix. Texts are in English and
//! Korean, and backticks enclose names.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::Bilingual;
use crate::pod::PodId;
use crate::source_line::SourceLine;
use crate::story::Fault;
use crate::subject::ObjectId;

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct FailureView {
    /// Its number among the failures of the branch, from 1; 0 for a degraded request.
    pub number: u64,
    /// The request's number in its stream, from 1.
    pub request: u64,
    /// What was requested: `GET shop.example.com/api`.
    pub address: String,
    /// What the client saw.
    pub symptom: Bilingual,
    pub pod: Option<PodId>,
    pub cause: Bilingual,
    /// The request and the calls that it caused, in tree order; empty if it caused none.
    pub hops: Vec<HopView>,
    pub root_cause: Option<RootCauseView>,
    /// The calls on the way to the root cause, each with why it is required or optional.
    pub calls: Vec<CallBasis>,
    pub diagram: Option<Diagram>,
    /// May be empty.
    pub assumption: Bilingual,
    /// The object whose behavior form changes the assumption.
    pub assumed_of: Option<ObjectId>,
    /// May be empty.
    pub fix: Bilingual,
    pub change: Option<ManifestChange>,
    pub repairs: Vec<Repair>,
}

/// One bar of the waterfall. Times count from the start of the user's request.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct HopView {
    pub depth: usize,
    /// What was called.
    pub name: String,
    pub from: Duration,
    pub to: Duration,
    pub result: Bilingual,
    pub state: HopState,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum HopState {
    Answered,
    /// It failed, and is not the root cause.
    Failed,
    RootCause,
}

/// Why the hop that failed first did so.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RootCauseView {
    /// The object that has the fault.
    pub origin: Option<ObjectId>,
    /// Sentences that lead from the fault to the failure.
    pub steps: Vec<Bilingual>,
    /// A verbatim message or log line; may be empty.
    pub evidence: Bilingual,
    pub line: Option<SourceLine>,
    /// The value that the line's field has in the cluster, if that is another.
    pub stored_value: Option<String>,
}

/// A call that the result rests on.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CallBasis {
    pub text: Bilingual,
    /// The workload that makes it.
    pub caller: ObjectId,
    pub line: Option<SourceLine>,
}

/// A button that repairs the cluster.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Repair {
    pub label: Bilingual,
    pub action: RepairAction,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum RepairAction {
    Run(String),
    Restore(Fault),
}

/// A change to a manifest with which the session can be replayed.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ManifestChange {
    pub workload: ObjectId,
    /// The YAML lines that it sets.
    pub lines: Vec<String>,
    /// The label of its button.
    pub action: Bilingual,
}

/// What the parties to a request did, on one clock in milliseconds.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Diagram {
    /// The Service of the hop that failed.
    pub service: String,
    pub from: i32,
    pub to: i32,
    /// Whether zero is the deletion of the pod. Otherwise it is the first change, or the request.
    pub starts_at_deletion: bool,
    pub sent: i32,
    pub lanes: Vec<DiagramLane>,
    /// The time around the request in which the rules led to no server.
    pub gap: Option<[i32; 2]>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct DiagramLane {
    pub party: Party,
    pub starts_on: bool,
    /// The times at which it switches between on and off.
    pub changes: Vec<i32>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Party {
    /// On while the pod responds.
    Pod,
    /// On while the pod is a ready endpoint. For a request without a pod, while any pod is.
    EndpointSlice,
    /// On while the rules of this node send to the pod, or to any pod. The name is empty if the
    /// node only stands in for the users.
    Rules(String),
}

/// A stretch of a lane.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Stretch {
    pub from: i32,
    pub to: i32,
    pub is_on: bool,
}

impl Diagram {
    /// Returns the position of a time, in percent of the width.
    pub fn percent(&self, millis: i32) -> f64 {
        f64::from(millis - self.from) * 100.0 / f64::from((self.to - self.from).max(1))
    }

    pub fn stretches(&self, lane: &DiagramLane) -> Vec<Stretch> {
        let edges: Vec<i32> = [&[self.from], &lane.changes[..], &[self.to]].concat();
        let stretch = |(at, pair): (usize, &[i32])| Stretch {
            from: pair[0],
            to: pair[1],
            is_on: lane.starts_on == at.is_multiple_of(2),
        };
        edges.windows(2).enumerate().map(stretch).collect()
    }
}

/// Formats milliseconds as seconds, without a unit: `0.03`, `48.2`.
pub fn seconds(millis: i32) -> String {
    match millis.abs() {
        0 => "0".to_owned(),
        1..9_995 => format!("{:.2}", f64::from(millis) / 1000.0),
        _ => format!("{:.1}", f64::from(millis) / 1000.0),
    }
}
