//! Deprecated methods that only released programs call.

use orrery_sim::RecordId;

use crate::Timeline;
use crate::record::{Payload, Record};

#[doc(hidden)]
impl<P: Payload> Timeline<P> {
    #[deprecated(note = "renamed to `push_replayed`")]
    pub fn push_again(&mut self, id: RecordId, record: Record<P>) {
        self.push_replayed(id, record)
    }

    #[deprecated(note = "renamed to `first_unevicted`")]
    pub fn first_whole(&self) -> RecordId {
        self.first_unevicted()
    }

    #[deprecated(note = "renamed to `retained_from`")]
    pub fn lasting(&self, from: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        self.retained_from(from)
    }
}
