//! Deprecated methods that only released programs call.

use crate::text::Text;

#[doc(hidden)]
impl Text {
    #[deprecated(note = "renamed to `from_lines`")]
    pub fn of_lines<'a>(lines: impl IntoIterator<Item = &'a Self>) -> Self {
        Self::from_lines(lines)
    }
}
