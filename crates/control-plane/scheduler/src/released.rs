//! Deprecated methods that only released programs call.

use crate::Scheduler;
use crate::framework::PluginSet;
use crate::node_info::NodeInfo;
use crate::queue::{Queue, Queued, SubQueue};

#[doc(hidden)]
impl Scheduler {
    #[deprecated(note = "renamed to `incarnation`")]
    pub fn life(&self) -> u32 {
        self.incarnation()
    }
}

#[doc(hidden)]
impl NodeInfo {
    #[deprecated(note = "has no effect")]
    pub fn warm(&self) {}
}

#[doc(hidden)]
impl Queue {
    #[deprecated(note = "renamed to `set_in_flight_rejectors`")]
    pub fn foresee(&mut self, rejectors: PluginSet) {
        self.set_in_flight_rejectors(rejectors)
    }
}

#[doc(hidden)]
impl Queued {
    #[deprecated(note = "renamed to `sub_queue`")]
    pub fn place(&self) -> SubQueue {
        self.sub_queue()
    }
}
