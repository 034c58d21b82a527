//! Explains a failed request of steady traffic.
//!
//! `timing` replays the moments around it, `hops` names its calls, and `root_cause` finds why one
//! of them failed. `explanation` words that, `repair` offers commands, and `change` edits the
//! manifest where that fixes it.
//!
//! Invariant: the cause is the one that the request met. The replay only adds times and the pod.

mod change;
mod explanation;
mod hops;
mod repair;
mod root_cause;
mod timing;

pub use change::Change;
pub use explanation::{Explanation, explain};
pub use hops::{is_stand_in, result_of};
pub use repair::repairs;
pub use root_cause::RootCause;
pub use timing::{Examination, Findings, Sample, approach_failure, seek_before_failure};
