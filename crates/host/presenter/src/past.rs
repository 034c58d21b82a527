//! Tries a line that is typed in the past on a copy, to learn whether it needs a branch.

use orrery_api::rpc::Part;
use orrery_cluster::{
    Command, Component, Limit, PayloadSummary, Record, Session, StoreVerb, Writer,
};
use orrery_sim::{Duration, RecordId};
use orrery_terminal::RunState;
use orrery_timeline::StepSize;
use orrery_view::editor::FileView;

use crate::editor::files;
use crate::stored::exchange::is_relayed;
use crate::{console, records};

/// Maximum simulated time, and number of events, that a line may take on the copy.
const TIME_MAX: Duration = Duration::from_secs(5);
const EVENTS_MAX: u64 = 20_000;

/// Runs a line on a copy of a session that is in its past, after saving `files` there. Returns the
/// copy if the line has ended, and has changed no object, no file and no shell.
pub(crate) fn run_if_read_only(
    session: &Session,
    files: &[FileView],
    shell: Option<u8>,
    line: &str,
) -> Option<Session> {
    let is_selected = shell.is_none_or(|it| console::selection(session.cluster(), it).is_none());
    if session.is_at_head() || !is_selected || !session.cluster().terminal().selected().is_free() {
        return None;
    }
    let mut copy = session.clone();
    for file in files {
        files::save(&copy, file.clone()).into_iter().for_each(|write| copy.execute(write));
    }
    let before = copy.cluster().clone();
    copy.execute(Command::Type { line: line.to_owned() });
    let has_ended = |copy: &Session| {
        let run = copy.cluster().terminal().runs().newest_first().next();
        run.is_some_and(|it| matches!(it.state, RunState::Exited(_)))
    };
    for _ in 0..EVENTS_MAX {
        if has_ended(&copy) || copy.cluster().now() > before.now() + TIME_MAX {
            break;
        }
        copy.step(StepSize::Message, Limit { events: 1, time: TIME_MAX });
    }
    let is_read_only = has_ended(&copy)
        && copy.cluster().terminal().is_unchanged_since(before.terminal())
        && !has_acted(&copy, before.next_record());
    is_read_only.then_some(copy)
}

/// Returns whether the terminal has written to etcd since a record, or has reached into a container
/// or a member, whose changes no record shows.
fn has_acted(session: &Session, first: RecordId) -> bool {
    let topology = session.cluster().topology();
    let is_terminal = |address| topology.component(address) == Some(Component::Terminal);
    let writes = session.timeline().writes_before(session.cluster().next_record());
    let mut writers = writes.take_while(|it| it.record >= first).filter_map(|it| it.origin.writer);
    let reaches_in = records::since(session, first).any(|record| match &record.payload {
        Record::Message(message) if is_terminal(message.from) => match &message.said {
            PayloadSummary::Request(request) => {
                is_relayed(request.part) && request.part != Part::Log
            }
            PayloadSummary::Store(verb, _) => !matches!(verb, StoreVerb::Range | StoreVerb::Status),
            _ => false,
        },
        _ => false,
    });
    reaches_in || writers.any(|it| matches!(it, Writer::At(address) if is_terminal(address)))
}
