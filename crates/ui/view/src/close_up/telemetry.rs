//! The way of a pod's logs and metrics to kubectl.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::masters::PodMark;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Telemetry {
    pub pod: PodMark,
    pub node: SmolStr,
    /// Whether the metrics API is served.
    pub has_metrics: bool,
    /// The user's latest request for either.
    pub reading: Option<Reading>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Reading {
    pub signal: Signal,
    pub code: u16,
    /// Up to two of the lines that kubectl printed, if that was the latest command.
    pub output: Vec<SmolStr>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Signal {
    Logs,
    Metrics,
}
