//! Deprecated methods that only released programs call.

use crate::ScriptError;
use crate::lesson::LessonStep;
use crate::tokens::Token;

#[doc(hidden)]
impl LessonStep {
    #[deprecated(note = "renamed to `push_line`")]
    pub fn say(&mut self, line: &str) {
        self.push_line(line)
    }

    #[deprecated(note = "renamed to `add_shown`")]
    pub fn look_at(&mut self, token: Token<'_>) -> Result<(), ScriptError> {
        self.add_shown(token)
    }
}
