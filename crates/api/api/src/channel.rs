//! The remote command protocol: the channels of an exec or attach stream. Each message starts with
//! its channel number, which the simulation encodes as the first character.
//!
//! Models apimachinery/pkg/util/remotecommand/constants.go and client-go
//! tools/remotecommand/websocket.go.

/// The stdin channel.
pub const STDIN: char = '\u{0}';
/// The stdout channel. On a TTY, an empty message signals that the next one is a prompt, after
/// which the program waits for a line. Real clients print nothing for the empty message.
pub const STDOUT: char = '\u{1}';
/// The stderr channel.
pub const STDERR: char = '\u{2}';
/// The channel that carries the result as a Status.
pub const ERROR: char = '\u{3}';
/// The primary prompt of an interactive shell.
pub const PROMPT: &str = "# ";
/// The continuation prompt, shown after an incomplete command.
pub const PROMPT_FOR_MORE: &str = "> ";
/// Ctrl+C on a terminal.
pub const INTERRUPT: char = '\u{3}';
/// Ctrl+D on a terminal.
pub const END: char = '\u{4}';
/// The signal that closes the channel whose number follows.
pub const CLOSE: char = '\u{ff}';
