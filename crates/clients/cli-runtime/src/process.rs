//! The inputs and outputs of a client process such as kubectl: events, messages, timers and steps.

use std::sync::Arc;

use orrery_api::Str;
use orrery_api::rpc::{ToClient, ToServer};
use orrery_sim::Outbox;

use crate::record::Record;
use crate::screen::OutputChunk;

/// The outbox of a client of the API server.
pub type Out = Outbox<ToServer, Timer, Record>;

/// A numbered timer of a program or of the machine. Timers of programs that have exited are
/// ignored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timer(pub u64);

/// An input to a running client of the API server.
#[derive(Clone, Debug)]
pub enum ProcessEvent {
    /// A message from the API server.
    Message(ToClient),
    /// The connection to the API server was lost.
    Disconnected,
    /// A load balancer accepted the connection and closed it.
    Closed,
    /// The user closed the editor with this text.
    Edited(Str),
    /// The editor failed with this message.
    EditorFailed(Str),
    /// The timer with this number fired.
    Timer(u64),
}

/// The result of running a program for one step.
#[derive(Clone, Debug, Default)]
pub struct ProcessStep {
    /// Output to stdout and stderr.
    pub printed: Vec<OutputChunk>,
    /// The exit code; `None` while the program is still running.
    pub exit: Option<i32>,
    /// A command that takes over from this program, as in `kubectl exec`.
    pub exec: Option<Arc<Exec>>,
    /// A file to open in the user's editor: its name and contents.
    pub edits: Option<(Str, Str)>,
}

/// A command to run in a container or on the user's machine.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Exec {
    /// The container's host; `None` for the user's machine.
    pub host: Option<Str>,
    /// The program and its arguments.
    pub args: Vec<String>,
    /// Whether kubectl's stdin is forwarded.
    pub stdin: bool,
}
