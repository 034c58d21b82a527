//! Tells the records of commands apart that run at the same time, in different shells.

use orrery_cluster::{PayloadSummary, Record, Session, request_for};
use orrery_sim::RecordId;

/// Returns the shell behind a record of the terminal, a request, its response or its write; `None`
/// for any other record, and while the terminal has one shell.
pub(crate) fn shell_behind(id: RecordId, session: &Session) -> Option<u8> {
    let records = session.timeline();
    let record = records.get(id)?;
    let input = match &record.payload {
        Record::Message(message) => match message.said {
            PayloadSummary::Request(_) | PayloadSummary::Store(..) => record.causes.trigger,
            _ => id,
        },
        Record::Etcd(..) => records.get(request_for(record, records)?)?.causes.trigger,
        _ => id,
    };
    session.runs().shell_of(input)
}
