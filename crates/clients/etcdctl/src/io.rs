//! The inputs and outputs of an etcdctl process.

use std::sync::Arc;

use crate::snapshot::registry::Database;
use orrery_api::{Stored, Str};
use orrery_cli_runtime::Timer;
use orrery_cli_runtime::record::Record;
use orrery_etcd::rpc::{Cancelled, Events, Request, Response};
use orrery_sim::{Address, Outbox};

pub type Out = Outbox<Message, Timer, Record>;

/// A file that a process has written: its absolute path, and its database unless it is empty.
pub type SavedFile = (Str, Option<Database>);

/// A message to an etcd member.
#[derive(Clone, Debug)]
pub enum Message {
    /// A request, with its ID.
    Request(u32, Arc<Request<Stored>>),
    /// A cancellation of the request or watch with this ID.
    Cancel(u32),
}

/// An input to a running process.
#[derive(Clone, Debug)]
pub enum Event {
    /// A member's response to the request with this ID.
    Response(u32, Box<Response<Stored>>),
    /// Events or a cancellation for the watch with this ID.
    Watch(u32, Result<Events<Stored>, Cancelled>),
    /// The connection to a member was lost.
    Disconnected(Address),
    /// The timer with this number fired.
    Timer(u64),
}
