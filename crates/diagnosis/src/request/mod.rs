//! Explains a failed request of steady traffic.
//!
//! `timing` replays the moments around it, `explanation` words its cause, and `change` edits the
//! manifest where that fixes it.
//!
//! Invariant: the cause is the one that the request met. The replay only adds times and the pod.

mod change;
mod explanation;
mod timing;

pub use change::Change;
pub use explanation::{Explanation, explain};
pub use timing::{Examination, Findings, Sample, approach_failure, seek_before_failure};
