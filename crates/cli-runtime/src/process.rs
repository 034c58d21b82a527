//! The input and output of a client process such as kubectl: events, messages, timers and steps.

use std::sync::Arc;

use orrery_api::rpc::{ToClient, ToServer};
use orrery_api::{Stored, Str};
use orrery_etcd::Backup;
use orrery_etcd::rpc::{self as store, Cancelled, Events, Response};
use orrery_sim::{Address, Outbox};

use crate::record::Record;
use crate::screen::Piece;

/// Where effects go.
pub type Out = Outbox<Message, Timer, Record>;

/// What the terminal sends.
#[derive(Clone, Debug)]
pub enum Message {
    /// kubectl, to the API server.
    Server(ToServer),
    /// etcdctl, to a member of etcd.
    Store(u32, Arc<store::Request<Stored>>),
    /// etcdctl wants to hear no more of a request or a watch.
    CancelStore(u32),
}

impl From<ToServer> for Message {
    fn from(message: ToServer) -> Self {
        Self::Server(message)
    }
}

/// A timer of the program with this number, or of the machine; those of programs that
/// have ended mean nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timer(pub u64);

/// What can happen to a program.
#[derive(Clone, Debug)]
pub enum Event {
    /// The API server says something.
    Message(ToClient),
    /// The connection to it is gone.
    Disconnected,
    /// A member of etcd answers.
    Answer(u32, Box<Response<Stored>>),
    /// A member of etcd tells of changes.
    Changes(u32, Result<Events<Stored>, Cancelled>),
    /// The connection to a member of etcd is gone.
    StoreGone(Address),
    /// A person has edited the text they were shown.
    Edited(Str),
    /// This is wrong with the editor.
    EditorFailed(Str),
    /// The timer of this number has gone off.
    Timer(u64),
}

/// A file a program leaves behind: its name, and the copy of etcd's database in it.
pub type Saved = (Str, Arc<Backup<Stored>>);

/// What a program does.
#[derive(Clone, Debug, Default)]
pub struct Step {
    /// What it prints.
    pub printed: Vec<Piece>,
    /// The exit code, if it has ended.
    pub exit: Option<i32>,
    /// What goes on in its place, in a container.
    pub exec: Option<Arc<Exec>>,
    /// A file that a person is to edit, with its text.
    pub edits: Option<(Str, Str)>,
    /// The files it leaves behind.
    pub saved: Vec<Saved>,
}

/// A program to be run in a container.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Exec {
    /// The host of the container; none for the person's own machine.
    pub host: Option<Str>,
    /// The program and its arguments.
    pub words: Vec<String>,
    /// Whether what was piped into kubectl is passed on.
    pub stdin: bool,
}
