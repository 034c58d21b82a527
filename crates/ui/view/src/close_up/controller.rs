//! A controller's loop of watching, comparing and acting.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::KeyChange;
use crate::masters::PodMark;
use crate::subject::ObjectId;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ControlLoop {
    /// The object that says what is wanted.
    pub owner: ObjectId,
    pub now: Count,
    /// The latest round in which the controller acted, unless the present needs another.
    pub round: Option<Round>,
    /// The API server's message, if it refuses what is missing.
    pub refusal: SmolStr,
}

/// What is wanted, and what there is: pods, a CronJob's Jobs, or a Service's ready endpoints.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Count {
    pub wanted: u32,
    pub present: u32,
    /// The first of those that are present.
    pub items: Vec<PodMark>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Round {
    /// The counts in etcd just before its first write.
    pub before: Count,
    /// The change that began it. A timer begins the others.
    pub cause: Option<(ObjectId, KeyChange)>,
    /// How many it added, or removed if this is negative.
    pub added: i32,
}
