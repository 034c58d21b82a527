//! Deprecated methods that only released programs call.

use orrery_sim::HostId;

use crate::Network;

#[doc(hidden)]
impl<P> Network<P> {
    #[deprecated(note = "renamed to `is_reachable`")]
    pub fn is_open_way(&self, from: HostId, through: Option<HostId>, to: HostId) -> bool {
        self.is_reachable(from, through, to)
    }
}
