//! The diagrams: what has happened since a command, and how things stand now.
//!
//! `window` chooses that command, and `history` reads the writes since. Each other module fills one
//! diagram, and `changes` words a write for `messages`.
//!
//! Invariant: a challenge's diagram shows nothing of its set-up, and marks no cause.

mod calls;
mod changes;
mod history;
mod machines;
mod messages;
mod objects;
mod timeline;
mod window;

use orrery_cluster::{BranchId, Cluster};
use orrery_sim::RecordId;
use orrery_view::close_up::sequence::{Exchange, Sequence};
use orrery_view::close_up::{Diagram, DiagramKind, Inside};

use self::history::History;
use self::window::Window;
use super::{Contents, Index, Source};
use crate::network::calls::Calls;
use crate::records::cluster_at;

/// Maximum number of exchanges that a sequence has.
const EXCHANGES_MAX: usize = 60;

/// What the open diagram has read so far.
#[derive(Default)]
pub(super) struct DiagramState {
    history: History,
    calls: Calls,
    /// The cluster at the start of the window, with its branch and its position.
    start: Option<(BranchId, u64, Cluster)>,
}

impl DiagramState {
    pub(super) fn inside(
        &mut self,
        source: Source<'_>,
        diagram: &Diagram,
        index: &mut Index,
    ) -> Contents {
        let session = source.cx.session;
        let window = Window::of(source, diagram);
        // These diagrams play nothing again until the window moves.
        let still = |inside: Inside| (window.record, inside);
        match diagram.kind {
            DiagramKind::Timeline => {
                let writes = self.history.since(session, window.record);
                let records = index.read(session, timeline::needs);
                timeline::of(source, diagram, &window, &writes, records)
                    .map(Inside::Timeline)
                    .map(still)
            }
            DiagramKind::Messages => {
                let writes = self.history.since(session, window.record);
                let answers = index.read(session, messages::needs);
                let answers = &answers[answers.partition_point(|id| *id < window.record)..];
                sequence(diagram, messages::of(source, diagram, answers, &writes))
            }
            DiagramKind::Calls => {
                self.calls.update(session);
                let verdicts = index.read(session, calls::needs);
                sequence(diagram, calls::of(source, diagram, &window, &self.calls, verdicts))
            }
            DiagramKind::Objects => {
                let start = self.start(source, &window);
                objects::of(source, diagram, start).map(Inside::Objects).map(still)
            }
            DiagramKind::Machines => {
                let start = self.start(source, &window);
                machines::of(source, diagram, start).map(Inside::Machines).map(still)
            }
        }
    }

    /// Returns the cluster at the start of the window, unless no command has opened one.
    fn start(&mut self, source: Source<'_>, window: &Window<'_>) -> Option<&Cluster> {
        let session = source.cx.session;
        let position = window.commands.first()?.at.position;
        let is_known = |it: &(BranchId, u64, Cluster)| (it.0, it.1) == (session.active(), position);
        if !self.start.as_ref().is_some_and(is_known) {
            self.start = Some((session.active(), position, cluster_at(session, position)));
        }
        self.start.as_ref().map(|(.., cluster)| cluster)
    }
}

fn sequence(diagram: &Diagram, mut exchanges: Vec<Exchange>) -> Contents {
    let earlier = exchanges.len().saturating_sub(EXCHANGES_MAX);
    exchanges.drain(..earlier);
    let record = RecordId(exchanges.last()?.record);
    let is_of_api = diagram.kind == DiagramKind::Messages;
    Some((record, Inside::Sequence(Sequence { is_of_api, exchanges, earlier })))
}
