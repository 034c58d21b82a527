//! The channels of a connection to a program in a container: with the number of one each of its
//! messages begins, in the simulation as its first character.
//!
//! Models apimachinery/pkg/util/remotecommand/constants.go and client-go
//! tools/remotecommand/websocket.go.

/// What is piped in.
pub const STDIN: char = '\u{0}';
/// What is printed. On a terminal, an empty message says that the next one is a prompt, after
/// which the program waits for a line; to real clients that is no text.
pub const STDOUT: char = '\u{1}';
/// What is complained about.
pub const STDERR: char = '\u{2}';
/// How it ended, as a Status.
pub const ERROR: char = '\u{3}';
/// What a shell with a terminal asks for a line with.
pub const PROMPT: &str = "# ";
/// What it asks with when the line before is not a whole command.
pub const PROMPT_FOR_MORE: &str = "> ";
/// What Ctrl+C is on a terminal.
pub const INTERRUPT: char = '\u{3}';
/// What Ctrl+D is there.
pub const END: char = '\u{4}';
/// The channel that follows is closed.
pub const CLOSE: char = '\u{ff}';
