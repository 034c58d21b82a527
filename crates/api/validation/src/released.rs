//! Deprecated methods that only released programs call.

use crate::errors::{Errors, Shown};

#[doc(hidden)]
impl Errors {
    #[deprecated(note = "renamed to `invalid_without_path`")]
    pub fn unplaced(&mut self, value: impl Shown, detail: &str) {
        self.invalid_without_path(value, detail)
    }
}
