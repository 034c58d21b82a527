//! The user's writes in the Raft view: their list, and what a step has done to them.

use smol_str::SmolStr;

use orrery_apiserver::Stored;
use orrery_cluster::{Cluster, EtcdWrite, WriteState};
use orrery_etcd::mvcc::Op;
use orrery_etcd::rpc::Request;
use orrery_i18n::{Message, Texts, raft_labels as labels, raft_steps as texts, shorten};
use orrery_view::raft::{RaftWrite, WriteOutcome};

/// Maximum number of characters shown of a key, and of a value.
const CHARS_MAX: usize = 20;

pub(crate) fn list(cluster: &Cluster) -> Vec<RaftWrite> {
    cluster.etcd_writes().iter().map(view).collect()
}

fn view(write: &EtcdWrite) -> RaftWrite {
    let outcome = match write.state {
        WriteState::Pending => WriteOutcome::Pending,
        WriteState::Committed => WriteOutcome::Committed,
        WriteState::Refused(_) => WriteOutcome::Refused,
        WriteState::Lost => WriteOutcome::Lost,
    };
    let fixed = |texts: Texts| texts.map(SmolStr::new_static);
    let text = match write.state {
        WriteState::Pending if write.has_timed_out => fixed(labels::TIMED_OUT_PENDING),
        WriteState::Pending => fixed(labels::PENDING),
        WriteState::Committed if write.has_timed_out => fixed(labels::TIMED_OUT_COMMITTED),
        WriteState::Committed => fixed(labels::COMMITTED),
        WriteState::Refused(error) => labels::refused(&error.to_string()).brief_in_both(),
        WriteState::Lost => fixed(labels::LOST),
    };
    let entry = write.entry.map(|id| (id.term, id.index));
    RaftWrite { label: label(write).into(), outcome, text, entry }
}

pub(crate) fn label(write: &EtcdWrite) -> String {
    let operations = match &*write.request {
        Request::Txn(txn) if txn.compare.is_empty() => &txn.success[..],
        _ => &[],
    };
    match operations {
        [Op::Put { key, value: Stored::Text(value), .. }] => {
            format!("{}={}", shorten(key, CHARS_MAX), shorten(value, CHARS_MAX))
        }
        [Op::Rewrite { key, .. }] => format!("put {}", shorten(key, CHARS_MAX)),
        [Op::Delete { range }] => format!("del {}", shorten(&range.start, CHARS_MAX)),
        _ => "txn".to_owned(),
    }
}

/// Returns a sentence for each write that one event has lost, refused, committed after its timeout
/// or removed from a log.
pub(crate) fn news(before: &Cluster, after: &Cluster) -> Vec<Message> {
    let sentence = |write: &EtcdWrite| {
        let earlier = before.etcd_writes().iter().find(|it| it.id == write.id);
        let has_changed = earlier.is_none_or(|it| it.state != write.state);
        let text = match write.state {
            WriteState::Refused(error) if has_changed => {
                return Some(texts::refuses_write(&label(write), &error.to_string()));
            }
            WriteState::Committed if has_changed && write.has_timed_out => texts::commits_late,
            WriteState::Lost if has_changed => texts::loses_write,
            WriteState::Lost if is_removed(write, before, after) => texts::removes_lost_write,
            WriteState::Pending if is_removed(write, before, after) => texts::removes_copy,
            _ => return None,
        };
        Some(text(&label(write)))
    };
    after.etcd_writes().iter().filter_map(sentence).collect()
}

/// Returns whether a running member has dropped the entry of a write from its log.
fn is_removed(write: &EtcdWrite, before: &Cluster, after: &Cluster) -> bool {
    let has_entry = |cluster: &Cluster, at: u8| {
        let id = write.entry?;
        Some(cluster.etcd(at)?.node().term_at(id.index) == Some(id.term))
    };
    (0..after.topology().masters())
        .any(|at| has_entry(before, at) == Some(true) && has_entry(after, at) == Some(false))
}
