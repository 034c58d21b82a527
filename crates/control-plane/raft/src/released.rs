//! Deprecated methods that only released programs call.

use crate::conform::Suite;

#[doc(hidden)]
impl Suite {
    #[deprecated(note = "renamed to `dir_name`")]
    pub const fn folder(self) -> &'static str {
        self.dir_name()
    }
}
