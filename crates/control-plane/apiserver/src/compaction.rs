//! Periodic etcd compaction: each round compacts up to the revision seen in the previous round.
//!
//! Models staging/src/k8s.io/apiserver/pkg/storage/etcd3/compact.go: the apiserver that wins a
//! compare-and-swap on a key compacts.

use super::storage::Stored;
use super::{Apiserver, COMPACT, Out, Timer};
use orrery_etcd::mvcc::{Compare, CompareOp, CompareTarget, KeyRange, Op, OpResult, Txn};
use orrery_etcd::rpc as etcd;
use orrery_sim::Duration;

/// The key whose version counts the compactions and whose value is the compacted revision.
const KEY: &str = "compact_rev_key";

/// An apiserver's compaction state.
#[derive(Clone, Debug, Default)]
pub(crate) struct Compactor {
    /// The last observed version of the key.
    version: u64,
    /// The etcd revision at that time, which the next round compacts to.
    revision: u64,
}

impl Apiserver {
    /// Competes for this compaction round.
    pub(super) fn compact(&mut self, out: &mut Out) {
        let target = CompareTarget::Version(self.compactor.version);
        let text = self.compactor.revision.to_string();
        let txn = Txn {
            compare: vec![Compare { key: KEY.into(), op: CompareOp::Equal, target }],
            success: vec![Op::Put { key: KEY.into(), value: Stored::Text(text.into()), lease: 0 }],
            failure: vec![Op::Range { range: KeyRange::one(KEY), revision: 0, limit: 0 }],
        };
        self.send_to_etcd(COMPACT, etcd::Request::Txn(txn), Duration::ZERO, out);
        out.timer(self.settings.compaction_interval, Timer::Compact);
    }

    pub(super) fn on_compacted(&mut self, response: &etcd::Response<Stored>, out: &mut Out) {
        let Ok(etcd::Reply::Txn(result)) = &response.result else { return };
        let previous = self.compactor.revision;
        self.compactor.revision = response.revision;
        if !result.succeeded {
            // Another apiserver won; the next round compares against the version it wrote.
            if let Some(OpResult::Ranged(found)) = result.results.first() {
                self.compactor.version = found.kvs.first().map_or(0, |kv| kv.version);
            }
            return;
        }
        self.compactor.version += 1;
        if previous > 1 {
            let request = etcd::Request::Compact { revision: previous };
            self.send_to_etcd(COMPACT, request, Duration::ZERO, out);
        }
    }
}
