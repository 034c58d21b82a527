//! The few keys and commands of vi that the page's editor follows while it stands in for `vi`.
//!
//! The editor has no modes, so any key types. `:` and `i` have vi's meaning only before the user
//! starts typing, and after Escape.

/// What the next key means.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ViState {
    /// The file has just opened, or Escape was the last key.
    Normal,
    /// The cursor has moved since. An `i` is text here, because it may begin `image`.
    Moved,
    /// Every key types.
    Insert,
    /// The user types a command after `:`.
    CommandLine,
}

impl ViState {
    /// Returns the state after `key`, and whether the key must not reach the editor.
    pub fn after(self, key: &str) -> (Self, bool) {
        let edits = key.chars().count() == 1 || matches!(key, "Enter" | "Backspace" | "Delete");
        match (self, key) {
            (_, "Escape") => (Self::Normal, false),
            (Self::Normal | Self::Moved, ":") => (Self::CommandLine, true),
            (Self::Normal, "i") => (Self::Insert, true),
            // An input method reports `Process` for the text it composes.
            _ if edits || key == "Process" => (Self::Insert, false),
            (Self::Normal, _) if key != "Shift" => (Self::Moved, false),
            _ => (self, false),
        }
    }
}

/// A command that ends the edit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ViCommand {
    /// `:wq` or `:x`.
    WriteAndQuit,
    /// `:q`, which fails if the text has changed.
    Quit,
    /// `:q!`.
    Discard,
}

impl ViCommand {
    /// Parses the text after `:`, also as a keyboard in Hangul mode types it.
    pub fn parse(line: &str) -> Option<Self> {
        match line.trim() {
            "wq" | "wq!" | "x" | "x!" | "wqa" | "ㅈㅂ" | "ㅈㅂ!" | "ㅌ" => {
                Some(Self::WriteAndQuit)
            }
            "q" | "qa" | "ㅂ" => Some(Self::Quit),
            "q!" | "qa!" | "ㅂ!" => Some(Self::Discard),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the keys that reach the editor, and the last state.
    fn press(keys: &[&str]) -> (String, ViState) {
        keys.iter().fold((String::new(), ViState::Normal), |(typed, state), key| {
            let (state, is_consumed) = state.after(key);
            (if is_consumed || key.len() > 1 { typed } else { typed + key }, state)
        })
    }

    #[test]
    fn a_colon_is_text_unless_it_follows_escape_or_the_start() {
        assert_eq!(press(&["a", "Shift", ":", "i"]), ("a:i".into(), ViState::Insert));
        assert_eq!(press(&["ArrowDown", "Shift", ":"]), (String::new(), ViState::CommandLine));
        assert_eq!(press(&["i", "i", "Escape", ":"]), ("i".into(), ViState::CommandLine));
        assert_eq!(press(&["End", "i"]), ("i".into(), ViState::Insert));
    }

    #[test]
    fn only_commands_that_end_the_edit_are_known() {
        assert_eq!(ViCommand::parse("wq "), Some(ViCommand::WriteAndQuit));
        assert_eq!(ViCommand::parse("ㅂ!"), Some(ViCommand::Discard));
        assert_eq!(ViCommand::parse("%s/a/b/"), None);
    }
}
