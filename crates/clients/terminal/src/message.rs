//! The messages that the terminal sends for its clients.

use std::sync::Arc;

use orrery_api::Stored;
use orrery_api::rpc::ToServer;
use orrery_cli_runtime::Timer;
use orrery_cli_runtime::record::Record;
use orrery_etcd::rpc::Request;
use orrery_etcdctl as etcdctl;
use orrery_sim::Outbox;

pub(crate) type Out = Outbox<Message, Timer, Record>;

/// A message sent by the terminal.
#[derive(Clone, Debug)]
pub enum Message {
    /// A message from kubectl to the API server.
    Server(ToServer),
    /// A request from etcdctl to an etcd member, with its ID.
    Store(u32, Arc<Request<Stored>>),
    /// A cancellation of the etcdctl request or watch with this ID.
    CancelStore(u32),
}

impl From<ToServer> for Message {
    fn from(message: ToServer) -> Self {
        Self::Server(message)
    }
}

impl From<etcdctl::Message> for Message {
    fn from(message: etcdctl::Message) -> Self {
        match message {
            etcdctl::Message::Request(id, request) => Self::Store(id, request),
            etcdctl::Message::Cancel(id) => Self::CancelStore(id),
        }
    }
}
