//! The inputs and outputs of a client process such as kubectl: events, messages, timers and steps.

use std::sync::Arc;

use orrery_api::rpc::{ToClient, ToServer};
use orrery_api::{Stored, Str};
use orrery_etcd::Backup;
use orrery_etcd::rpc::{self as store, Cancelled, Events, Response};
use orrery_sim::{Address, Outbox};

use crate::record::Record;
use crate::screen::OutputChunk;

/// The outbox for a client process's messages, timers and records.
pub type Out = Outbox<Message, Timer, Record>;

/// A message sent by the terminal.
#[derive(Clone, Debug)]
pub enum Message {
    /// A message from kubectl to the API server.
    Server(ToServer),
    /// A request from etcdctl to an etcd member, with its ID.
    Store(u32, Arc<store::Request<Stored>>),
    /// A cancellation of the etcdctl request or watch with this ID.
    CancelStore(u32),
}

impl From<ToServer> for Message {
    fn from(message: ToServer) -> Self {
        Self::Server(message)
    }
}

/// A numbered timer of a program or of the machine. Timers of programs that have exited are
/// ignored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timer(pub u64);

/// An input to a running program.
#[derive(Clone, Debug)]
pub enum ProcessEvent {
    /// A message from the API server.
    Message(ToClient),
    /// The connection to the API server was lost.
    Disconnected,
    /// An etcd member's response to the request with this ID.
    StoreResponse(u32, Box<Response<Stored>>),
    /// Events or a cancellation for the etcd watch with this ID.
    StoreWatch(u32, Result<Events<Stored>, Cancelled>),
    /// The connection to an etcd member was lost.
    StoreDisconnected(Address),
    /// The user closed the editor with this text.
    Edited(Str),
    /// The editor failed with this message.
    EditorFailed(Str),
    /// The timer with this number fired.
    Timer(u64),
}

/// An etcd snapshot file written by a program: its name and contents.
pub type SnapshotFile = (Str, Arc<Backup<Stored>>);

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
    /// The etcd snapshot files written.
    pub saved: Vec<SnapshotFile>,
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
