//! Runs large clusters in a Web Worker, so that their simulation does not delay frames.
//!
//! The page starts with the engine on its own thread. When that engine is asked to open a large
//! cluster, it offers a [`Handover`], and [`Router`] opens the cluster in a worker instead. From
//! then on `client` exchanges [`Batch`]es with the worker, and `queries` caches its responses.
//!
//! Invariant: saving never waits for the worker. The page holds a [`Snapshot`] of the moment that
//! it shows and the intents that the worker has not confirmed, and its own engine saves both.

mod client;
mod queries;
mod router;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::host::{Change, Slice};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::Speed;
use orrery_view::editor::FileView;

pub use router::Router;

/// The page's connection to a worker. Dropping it stops the worker.
pub trait Port {
    /// Sends an encoded request. Responses arrive in the order of the requests.
    fn post(&self, request: &[u8]);

    /// Returns the next response that has arrived.
    fn receive(&self) -> Option<Vec<u8>>;

    /// Returns whether the worker could not be started, or has died.
    fn has_failed(&self) -> bool;
}

/// The state of the exchange with a worker.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct WorkerStatus {
    /// Whether an intent or a query has no response yet.
    pub has_pending: bool,
    /// The number of query results that differed from the cached ones.
    pub updates: u64,
}

/// A large cluster that the page's engine leaves to a worker.
#[derive(Debug, Serialize, Deserialize)]
pub enum Handover {
    /// The engine is not waiting for a worker.
    None,
    /// A new worker must start with this seed and receive these intents.
    Start { seed: u64, intents: Vec<Intent> },
    /// The engine still waits for the worker of the last `Start`.
    Waiting,
}

/// The work for a worker in one message.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Batch {
    /// The intents to handle. A batch without intents simulates instead.
    pub intents: Vec<Intent>,
    /// Encoded requests that only read.
    pub queries: Vec<Vec<u8>>,
}

/// The response to a [`Batch`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct BatchResult {
    pub slice: Slice,
    pub speed: Option<Speed>,
    pub changes: Vec<Change>,
    /// The encoded response to each query.
    pub responses: Vec<Vec<u8>>,
    /// The session at the moment that `changes` show, unless the last snapshot still holds.
    pub snapshot: Option<Snapshot>,
}

/// The engine's part of a saved session, which any engine can complete with the page's workspace.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Snapshot {
    /// The script's lines for the cluster and its commands.
    pub log: String,
    /// The lines that open the script at the current moment and at its start.
    pub positions: [String; 2],
    /// The lines for the lesson and the learner's progress.
    pub lesson: String,
    /// The open lesson's name in the library; empty for any other.
    pub lesson_name: SmolStr,
    /// The script of the open lesson, if it has predictions or tasks.
    pub lesson_source: String,
    /// The script of the cluster that the Raft sandbox has set aside.
    pub stashed: String,
    /// The files as of the current moment.
    pub files: Vec<FileView>,
    /// The other versions of files that the displayed branch writes.
    pub other_versions: Vec<FileView>,
    /// The file that a program in the terminal waits for.
    pub editing: Option<SmolStr>,
    /// The number of commands that are not file writes.
    pub commands: usize,
    /// The intents that the engine has not handled yet.
    pub pending: Vec<Intent>,
}
