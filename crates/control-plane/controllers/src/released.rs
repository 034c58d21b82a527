//! Deprecated methods that only released programs call.

use orrery_api::types::ObjectReference;
use orrery_api::{Status, Str};

use crate::controller::{Ctx, Replies};

#[doc(hidden)]
impl Replies {
    #[deprecated(note = "renamed to `first_error`")]
    pub fn refusal(&self, is_failure: impl Fn(&Status) -> bool) -> Option<&Status> {
        self.first_error(is_failure)
    }
}

#[doc(hidden)]
impl<'a, K> Ctx<'a, K> {
    #[deprecated(note = "renamed to `emit_event`")]
    pub fn tell(
        &mut self,
        object: ObjectReference,
        (is_warning, reason): (bool, &'static str),
        message: Str,
    ) {
        self.emit_event(object, (is_warning, reason), message)
    }
}
