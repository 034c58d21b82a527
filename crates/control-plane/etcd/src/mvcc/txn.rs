//! etcd transactions: compare, then run the success or failure operations in one revision.
//!
//! Models etcd's server/etcdserver/txn.

use std::sync::Arc;

use super::{Event, EventList, Key, KeyRange, KeyValue, RangeError, Ranged, Store, StoredValue};

#[derive(Clone, PartialEq, Debug)]
pub struct Txn<V> {
    /// The conditions, which must all hold.
    pub compare: Vec<Compare<V>>,
    /// The operations run if every condition holds.
    pub success: Vec<Op<V>>,
    /// The operations run otherwise.
    pub failure: Vec<Op<V>>,
}

/// A condition on one key.
#[derive(Clone, PartialEq, Debug)]
pub struct Compare<V> {
    pub key: Key,
    pub op: CompareOp,
    /// The compared attribute and its operand. A missing key has revisions and version 0.
    pub target: CompareTarget<V>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CompareOp {
    Equal,
    NotEqual,
    Greater,
    Less,
}

/// The key attribute to compare, with the operand.
#[derive(Clone, PartialEq, Debug)]
pub enum CompareTarget<V> {
    ModRevision(u64),
    CreateRevision(u64),
    Version(u64),
    Value(V),
    Lease(i64),
}

/// An operation in a transaction.
#[derive(Clone, PartialEq, Debug)]
pub enum Op<V> {
    /// Reads keys.
    Range {
        range: KeyRange,
        /// The revision to read at; 0 for the latest.
        revision: u64,
        /// Maximum number of keys; 0 for no limit.
        limit: usize,
    },
    /// Writes a key.
    Put {
        key: Key,
        value: V,
        /// The lease to attach; 0 for none.
        lease: i64,
    },
    /// Writes an existing key, keeping its value or its lease (`ignore_value`, `ignore_lease`).
    Rewrite {
        key: Key,
        /// The new value; `None` keeps the current one.
        value: Option<V>,
        /// The new lease; `None` keeps the current one.
        lease: Option<i64>,
    },
    /// Deletes keys.
    Delete { range: KeyRange },
}

/// The result of one operation.
#[derive(Clone, PartialEq, Debug)]
pub enum OpResult<V> {
    /// The keys read.
    Ranged(Ranged<V>),
    /// The previous key-value, if any.
    Put(Option<Arc<KeyValue<V>>>),
    /// The deleted key-values.
    Deleted(Vec<Arc<KeyValue<V>>>),
}

#[derive(Clone, PartialEq, Debug)]
pub struct TxnResult<V> {
    /// True if every condition held.
    pub succeeded: bool,
    /// The results of the executed operations, in order.
    pub results: Vec<OpResult<V>>,
}

/// The reason a transaction is rejected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TxnError {
    /// A key is written twice.
    DuplicateKey,
    /// The transaction exceeds --max-txn-ops.
    TooManyOps,
    /// An [`Op::Rewrite`] names a key that does not exist.
    KeyNotFound,
    /// A read names a compacted or future revision.
    Range(RangeError),
}

/// Maximum number of comparisons, and of operations per branch. Models etcd's --max-txn-ops.
const OPS_MAX: usize = 128;

impl std::fmt::Display for TxnError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::DuplicateKey => f.write_str("etcdserver: duplicate key given in txn request"),
            Self::TooManyOps => f.write_str("etcdserver: too many operations in txn request"),
            Self::KeyNotFound => f.write_str("etcdserver: key not found"),
            Self::Range(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for TxnError {}

impl<V> Op<V> {
    /// Returns the key that the operation puts, if any.
    pub const fn put_key(&self) -> Option<&Key> {
        match self {
            Self::Put { key, .. } | Self::Rewrite { key, .. } => Some(key),
            Self::Range { .. } | Self::Delete { .. } => None,
        }
    }

    /// Returns the lease that the operation attaches, or 0 for none.
    pub fn lease(&self) -> i64 {
        match self {
            Self::Put { lease, .. } => *lease,
            Self::Rewrite { lease, .. } => lease.unwrap_or(0),
            Self::Range { .. } | Self::Delete { .. } => 0,
        }
    }

    /// Returns whether the operation puts the empty key, which is invalid.
    pub fn puts_empty_key(&self) -> bool {
        self.put_key().is_some_and(|key| key.is_empty())
    }
}

impl<V> Txn<V> {
    /// Creates an unconditional transaction.
    pub fn of(success: Vec<Op<V>>) -> Self {
        Self { compare: Vec::new(), success, failure: Vec::new() }
    }

    /// Returns whether either branch writes.
    pub fn is_write(&self) -> bool {
        self.success.iter().chain(&self.failure).any(|op| !matches!(op, Op::Range { .. }))
    }

    /// Returns whether either branch may grow the store.
    pub fn has_puts(&self) -> bool {
        self.success.iter().chain(&self.failure).any(|op| op.put_key().is_some())
    }

    /// Rejects too many operations and duplicate keys.
    pub fn check(&self) -> Result<(), TxnError> {
        let counts = [self.compare.len(), self.success.len(), self.failure.len()];
        if counts.iter().any(|&count| count > OPS_MAX) {
            return Err(TxnError::TooManyOps);
        }
        for ops in [&self.success, &self.failure] {
            for (at, op) in ops.iter().enumerate() {
                let Some(key) = op.put_key() else { continue };
                let clash = ops.iter().enumerate().any(|(other, op)| match op {
                    Op::Delete { range } => range.contains(key),
                    _ => other < at && op.put_key() == Some(key),
                });
                if clash {
                    return Err(TxnError::DuplicateKey);
                }
            }
        }
        Ok(())
    }
}

impl<V: StoredValue> Txn<V> {
    /// Returns the approximate encoded size in bytes.
    pub fn encoded_len(&self) -> usize {
        let op = |op: &Op<V>| match op {
            Op::Put { key, value, .. } => key.len() + value.encoded_len() + 8,
            Op::Rewrite { key, value, .. } => {
                key.len() + value.as_ref().map_or(0, StoredValue::encoded_len) + 8
            }
            Op::Range { range, .. } | Op::Delete { range } => range.start.len() + 8,
        };
        let compare: usize = self.compare.iter().map(|compare| compare.key.len() + 8).sum();
        compare + self.success.iter().chain(&self.failure).map(op).sum::<usize>()
    }
}

/// A transaction's result and its events, which are empty if it wrote nothing.
pub(super) type TxnOutcome<V> = (TxnResult<V>, EventList<V>);

impl<V: StoredValue> Store<V> {
    /// Executes a transaction. All its writes share one revision.
    pub fn apply(&mut self, txn: &Txn<V>) -> Result<TxnOutcome<V>, TxnError> {
        txn.check()?;
        if let Some(outcome) = self.apply_guarded_put(txn) {
            return Ok(outcome);
        }
        let succeeded = txn.compare.iter().all(|compare| compare.holds(self.get(&compare.key)));
        let ops = if succeeded { &txn.success } else { &txn.failure };
        let revision = self.revision() + 1;
        let mut results = Vec::with_capacity(ops.len());
        let mut events = Vec::with_capacity(ops.len());
        // Validation precedes all writes so that the transaction is atomic.
        for op in ops {
            match op {
                Op::Range { range, revision: at, .. } => {
                    self.range(range, *at, 1).map_err(TxnError::Range)?;
                }
                Op::Rewrite { key, .. } if self.get(key).is_none() => {
                    return Err(TxnError::KeyNotFound);
                }
                _ => {}
            }
        }
        for op in ops {
            results.push(self.apply_op(op, revision, &mut events)?);
        }
        Ok((TxnResult { succeeded, results }, self.commit_revision(events.into())))
    }

    /// Executes the apiserver's usual transaction, a put under a condition on the same key, with
    /// one search. Returns `None`, and changes nothing, for any other or if the condition fails.
    fn apply_guarded_put(&mut self, txn: &Txn<V>) -> Option<TxnOutcome<V>> {
        let ([compare], [Op::Put { key, value, lease }]) = (&txn.compare[..], &txn.success[..])
        else {
            return None;
        };
        let (position, current) = self.keys().position(key.as_str()).unzip();
        if compare.key != *key || !compare.holds(current) {
            return None;
        }
        let event = self.put_at(self.revision() + 1, (key, position), value.clone(), *lease);
        let results = vec![OpResult::Put(event.before.clone())];
        Some((TxnResult { succeeded: true, results }, self.commit_revision(EventList::One(event))))
    }

    fn apply_op(
        &mut self,
        op: &Op<V>,
        revision: u64,
        events: &mut Vec<Arc<Event<V>>>,
    ) -> Result<OpResult<V>, TxnError> {
        Ok(match op {
            Op::Range { range, revision, limit } => {
                OpResult::Ranged(self.range(range, *revision, *limit).map_err(TxnError::Range)?)
            }
            Op::Put { key, value, lease } => {
                let event = self.put(revision, key, value.clone(), *lease);
                let before = event.before.clone();
                events.push(event);
                OpResult::Put(before)
            }
            Op::Rewrite { key, value, lease } => {
                let before = self.get(key).cloned().expect("existence was checked");
                let value = value.as_ref().unwrap_or(&before.value).clone();
                events.push(self.put(revision, key, value, lease.unwrap_or(before.lease)));
                OpResult::Put(Some(before))
            }
            Op::Delete { range } => {
                let found = self.range(range, 0, 0).map_err(TxnError::Range)?.kvs;
                events.extend(found.iter().filter_map(|kv| self.delete(revision, &kv.key)));
                OpResult::Deleted(found)
            }
        })
    }
}

impl<V: StoredValue> Compare<V> {
    /// Returns whether the condition holds for `kv`, the current state of its key.
    fn holds(&self, kv: Option<&Arc<KeyValue<V>>>) -> bool {
        let number = |of: fn(&KeyValue<V>) -> u64| kv.map_or(0, |kv| of(kv));
        match &self.target {
            CompareTarget::ModRevision(to) => self.op.evaluate(number(|kv| kv.mod_revision), *to),
            CompareTarget::CreateRevision(to) => {
                self.op.evaluate(number(|kv| kv.create_revision), *to)
            }
            CompareTarget::Version(to) => self.op.evaluate(number(|kv| kv.version), *to),
            CompareTarget::Lease(to) => self.op.evaluate(kv.map_or(0, |kv| kv.lease), *to),
            // Every value comparison fails for a missing key.
            CompareTarget::Value(to) => kv.is_some_and(|kv| match self.op {
                CompareOp::Equal => kv.value == *to,
                CompareOp::NotEqual => kv.value != *to,
                op => op.evaluate(kv.value.text(), to.text()),
            }),
        }
    }
}

impl CompareOp {
    fn evaluate<T: Ord>(self, left: T, right: T) -> bool {
        match self {
            Self::Equal => left == right,
            Self::NotEqual => left != right,
            Self::Greater => left > right,
            Self::Less => left < right,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn put(key: &str, value: &str) -> Op<String> {
        Op::Put { key: key.into(), value: value.into(), lease: 0 }
    }

    fn delete(key: &str) -> Op<String> {
        Op::Delete { range: KeyRange::one(key) }
    }

    /// A repeated condition means the same, but takes the general path.
    #[test]
    fn a_guarded_put_does_what_any_transaction_does() {
        let mut short = Store::new();
        let mut general = Store::new();
        let mut rng = orrery_sim::Rng::new(1);
        let mut successes = 0;
        for n in 0..2000 {
            let mut key = || ["a", "b", "c"][rng.below(3) as usize];
            let guarded = key();
            let written = key();
            let op = CompareOp::Equal;
            let target = CompareTarget::Version(rng.below(3));
            let compare = vec![Compare { key: guarded.into(), op, target }];
            let success = vec![put(written, &n.to_string())];
            let mut txn = Txn { compare, success, failure: vec![delete(written)] };
            let (result, events) = short.apply(&txn).unwrap();
            txn.compare.push(txn.compare[0].clone());
            let (expected, expected_events) = general.apply(&txn).unwrap();
            assert_eq!((&result, events.len()), (&expected, expected_events.len()));
            assert_eq!((short.keys(), short.bytes()), (general.keys(), general.bytes()));
            successes += u32::from(result.succeeded);
        }
        assert!((300..1700).contains(&successes), "{successes}");
    }

    fn run(store: &mut Store<String>, ops: Vec<Op<String>>) -> Vec<OpResult<String>> {
        store.apply(&Txn::of(ops)).unwrap().0.results
    }

    fn read(store: &Store<String>, revision: u64) -> Result<Vec<String>, RangeError> {
        let found = store.range(&KeyRange::prefix(""), revision, 0)?;
        Ok(found.kvs.iter().map(|kv| format!("{}={}", kv.key, kv.value)).collect())
    }

    #[test]
    fn counts_revisions_versions_and_generations() {
        let mut store = Store::new();
        assert_eq!(store.revision(), 1);
        run(&mut store, vec![put("a", "1")]);
        run(&mut store, vec![put("a", "2"), put("b", "3")]);
        let a = store.get("a").unwrap();
        assert_eq!((a.create_revision, a.mod_revision, a.version), (2, 3, 2));
        run(&mut store, vec![delete("a")]);
        run(&mut store, vec![delete("none")]);
        assert_eq!(store.revision(), 4, "a delete that removes nothing has no revision");
        run(&mut store, vec![put("a", "4")]);
        let a = store.get("a").unwrap();
        assert_eq!((a.create_revision, a.mod_revision, a.version), (5, 5, 1));
    }

    #[test]
    fn reads_the_past_until_it_is_compacted() {
        let mut store = Store::new();
        run(&mut store, vec![put("a", "1"), put("b", "1")]);
        run(&mut store, vec![put("a", "2")]);
        run(&mut store, vec![delete("b"), put("c", "3")]);
        assert_eq!(read(&store, 2).unwrap(), ["a=1", "b=1"]);
        assert_eq!(read(&store, 3).unwrap(), ["a=2", "b=1"]);
        assert_eq!(read(&store, 0).unwrap(), ["a=2", "c=3"]);
        assert_eq!(read(&store, 5), Err(RangeError::Future));
        store.compact(3).unwrap();
        assert_eq!(read(&store, 3).unwrap(), ["a=2", "b=1"], "the compacted revision itself stays");
        assert_eq!(read(&store, 2), Err(RangeError::Compacted));
        assert_eq!(store.compact(3), Err(RangeError::Compacted));
        assert_eq!(store.compact(9), Err(RangeError::Future));
        assert!(store.since(2).is_err());
        assert_eq!(store.since(3).unwrap().count(), 1);
    }

    #[test]
    fn transactions_are_atomic() {
        let mut store = Store::new();
        run(&mut store, vec![put("a", "1")]);
        let guarded = |revision| Txn {
            compare: vec![Compare {
                key: "a".into(),
                op: CompareOp::Equal,
                target: CompareTarget::ModRevision(revision),
            }],
            success: vec![put("a", "2")],
            failure: vec![Op::Range { range: KeyRange::one("a"), revision: 0, limit: 0 }],
        };
        assert!(store.apply(&guarded(2)).unwrap().0.succeeded);
        let (result, events) = store.apply(&guarded(2)).unwrap();
        assert!(!result.succeeded && events.is_empty());
        assert!(matches!(&result.results[..], [OpResult::Ranged(found)] if found.count == 1));
        let twice = Txn::of(vec![put("x", "1"), put("x", "2")]);
        assert_eq!(store.apply(&twice).unwrap_err(), TxnError::DuplicateKey);
        let future = Op::Range { range: KeyRange::one("a"), revision: 99, limit: 0 };
        let before = store.hash();
        assert!(store.apply(&Txn::of(vec![put("y", "1"), future])).is_err());
        assert_eq!((store.hash(), store.get("y")), (before, None));
    }

    #[test]
    fn equal_contents_hash_alike() {
        let mut one = Store::new();
        let mut other = Store::new();
        for store in [&mut one, &mut other] {
            run(store, vec![put("a", "1")]);
        }
        run(&mut one, vec![put("b", "1")]);
        assert_ne!(one.hash(), other.hash());
        run(&mut other, vec![put("b", "1")]);
        assert_eq!((one.hash(), one.bytes()), (other.hash(), other.bytes()));
        run(&mut one, vec![put("b", "1")]);
        let full = one.bytes();
        one.compact(4).unwrap();
        assert!(one.bytes() < full);
    }
}
