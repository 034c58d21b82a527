//! Aliases for the names of earlier releases.

use crate::serve::{ControlHandle, Server};

#[deprecated(note = "renamed to `ControlHandle`")]
pub type Hands = ControlHandle;

#[doc(hidden)]
impl ControlHandle {
    #[deprecated(note = "renamed to `execute`")]
    pub fn give(&self, line: &str) -> Result<(), String> {
        self.execute(line)
    }
}

#[doc(hidden)]
impl Server {
    #[deprecated(note = "renamed to `control`")]
    pub fn hands(&self) -> ControlHandle {
        self.control()
    }
}
