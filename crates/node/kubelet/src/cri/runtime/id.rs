//! Container and sandbox IDs.

use std::fmt;

use crate::cri::registry::digest_text;
use orrery_api::types::Uid;
use orrery_sim::Fingerprint;

/// The ID of a container or sandbox, printed as 64 hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ContainerId(u64);

impl ContainerId {
    pub(crate) fn new(pod: Uid, name: &str, attempt: u32) -> Self {
        let mut hash = Fingerprint::new();
        hash.u64(pod.0 as u64);
        hash.u64((pod.0 >> 64) as u64);
        hash.str(name);
        hash.u64(attempt.into());
        Self(hash.finish())
    }
}

impl fmt::Display for ContainerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&digest_text(self.0)["sha256:".len()..])
    }
}
