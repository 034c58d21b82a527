//! How a workload's pods are spread over nodes or zones, what decided it, and its reruns.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::pod::OwnerSlot;
use crate::subject::ObjectId;

/// The number of times that a session is run again.
pub const RERUNS: usize = 20;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Spread {
    pub workload: ObjectId,
    pub domains: Vec<Domain>,
    /// The colors of the present pods, and of those of earlier templates.
    pub colors: [OwnerSlot; 2],
    /// The `maxSkew` of a constraint that no longer holds.
    pub broken: Option<u32>,
    /// Each domain's present and earlier pods when the last one was placed, if some left later.
    pub before: Option<Vec<[u32; 2]>>,
    /// What ruled nodes out, and then what chose among the others.
    pub reasons: Vec<Reason>,
    /// What an engine needs to run the session again; empty unless the explanation is asked for.
    pub recipe: Vec<u8>,
    /// The label of the remedy that reruns can try.
    pub fix: Option<String>,
}

/// A zone or a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Domain {
    pub name: SmolStr,
    pub nodes: Vec<SmolStr>,
    pub pods: u32,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Reason {
    /// The number of pods for which it mattered.
    pub pods: u32,
    pub text: String,
    /// Whether it ruled nodes out. Of the other reasons, each pod has exactly one.
    pub is_filter: bool,
}

/// One run with another seed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Rerun {
    pub recipe: Vec<u8>,
    /// Counts from 0.
    pub number: usize,
    pub has_fix: bool,
    pub wants_script: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Outcome {
    /// Each domain's pods; empty if the workload did not come to rest.
    pub counts: Vec<u32>,
    pub is_uneven: bool,
    pub script: Option<String>,
}

impl Spread {
    /// Returns the fullest and the emptiest domain.
    pub fn extremes(&self) -> Option<[&Domain; 2]> {
        let most = self.domains.iter().rev().max_by_key(|it| it.pods)?;
        Some([most, self.domains.iter().min_by_key(|it| it.pods)?])
    }
}
