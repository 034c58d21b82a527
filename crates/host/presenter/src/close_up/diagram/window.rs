//! The stretch of the session that a diagram tells.

use orrery_cluster::{Command, IssuedCommand};
use orrery_sim::{RecordId, Time};
use orrery_view::close_up::{Diagram, DiagramKind};
use orrery_view::player::is_reading;

use crate::close_up::Source;

/// It begins with the step's first command. In a step without one, and outside a lesson, it begins
/// with the latest command.
pub(super) struct Window<'a> {
    /// The commands from the first one on. Without any, the window begins where the lesson does.
    pub commands: &'a [IssuedCommand],
    pub time: Time,
    /// Its first record.
    pub record: RecordId,
}

impl<'a> Window<'a> {
    pub(super) fn of(source: Source<'a>, diagram: &Diagram) -> Self {
        let kind = diagram.kind;
        let session = source.cx.session;
        let done = session.done();
        let [of_lesson, of_step] = source.commands_before.unwrap_or([0, done.len()]);
        let counts = |at: &usize| match kind {
            DiagramKind::Messages | DiagramKind::Calls => is_action(&done[*at]),
            DiagramKind::Timeline => is_change(&done[*at]),
            _ => is_change(&done[*at]) && !is_traffic(&done[*at]),
        };
        // The first steps of a lesson may tell of its set-up, unless that has planted a fault.
        let earliest = match kind {
            DiagramKind::Timeline if !source.cx.hides_causes => 0,
            DiagramKind::Calls => 0,
            _ => of_lesson,
        };
        let own = (of_step..done.len()).find(counts);
        let before = (earliest..of_step.min(done.len())).rfind(counts);
        let first = if diagram.has("earlier") { before.or(own) } else { own.or(before) };
        let start = match first {
            Some(at) => done[at].at,
            None if kind == DiagramKind::Timeline => {
                done.last().map_or(session.cluster().moment(), |it| it.at)
            }
            None => session.cluster().moment(),
        };
        Self {
            commands: first.map_or(&[], |at| &done[at..]),
            time: start.time,
            record: session.timeline().first_at(start.position),
        }
    }
}

fn is_action(issued: &IssuedCommand) -> bool {
    !matches!(*issued.command, Command::Write { .. } | Command::Interrupt | Command::Shell(_))
}

pub(super) fn is_traffic(issued: &IssuedCommand) -> bool {
    matches!(&*issued.command, Command::Type { line } if line.starts_with("traffic "))
}

/// Returns whether a command may have changed the cluster or its load.
pub(super) fn is_change(issued: &IssuedCommand) -> bool {
    match &*issued.command {
        Command::Type { line } => {
            !is_reading(line) && (!is_traffic(issued) || line.starts_with("traffic start"))
        }
        _ => is_action(issued),
    }
}
