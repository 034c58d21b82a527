//! A request at the API server's gates.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::Progress;

/// The request that a user's latest command was about.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Request {
    /// Empty if the request is not authenticated.
    pub user: SmolStr,
    pub verb: SmolStr,
    /// Its object, such as `pod web`.
    pub object: SmolStr,
    /// Authentication, authorization, mutating admission, validation and validating admission.
    pub gates: [Progress; 5],
    /// The admission plugins that changed the object.
    pub changed_by: Vec<SmolStr>,
    pub effect: Effect,
    /// The status of the response, once that has arrived.
    pub code: Option<u16>,
    /// The server's message, if it refused.
    pub message: SmolStr,
}

/// What became of a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Effect {
    /// The write has neither been stored nor answered.
    UnderWay,
    Read,
    /// etcd stored it at this revision.
    Stored(u64),
    /// The write was accepted, and etcd stored nothing.
    Unchanged,
    Failed,
    /// The write failed after it was sent to etcd, which may have stored it or may yet do so.
    Uncertain,
}
