//! Linearizability checker for the operations on one key.
//!
//! Models the Wing and Gong algorithm with Lowe's memoization, as implemented by porcupine.
//!
//! Invariant: an operation takes effect at one instant between its call and its response. An
//! operation without a response takes effect at any time after its call, or never.

use std::collections::BTreeSet;

use orrery_sim::Time;

/// An operation on a key, with its result. Values are numbers; 0 means that the key is absent.
#[derive(Clone, Copy, Debug)]
pub(super) enum OpKind {
    Put(u64),
    Get(u64),
    /// The expected value, the new value, and whether the comparison succeeded.
    CompareAndSwap(u64, u64, bool),
}

/// An operation with its call and response times; `end` is `None` if no response arrived.
#[derive(Clone, Copy, Debug)]
pub(super) struct Operation {
    pub start: Time,
    pub end: Option<Time>,
    pub kind: OpKind,
}

/// Maximum number of operations per key; the checker keeps them in a `u128` bit set.
pub(super) const OPERATIONS_MAX: usize = 128;

/// Returns whether some sequential order explains all results.
pub(super) fn is_linearizable(operations: &[Operation]) -> bool {
    assert!(operations.len() <= OPERATIONS_MAX);
    let is_completed = |n: usize| operations[n].end.is_some();
    let all: u128 = (0..operations.len()).filter(|&n| is_completed(n)).map(|n| 1 << n).sum();
    let mut visited = BTreeSet::new();
    let mut stack = vec![(0_u128, 0_u64)];
    while let Some((done, value)) = stack.pop() {
        if done & all == all {
            return true;
        }
        if !visited.insert((done, value)) {
            continue;
        }
        let remaining = || (0..operations.len()).filter(|n| done >> n & 1 == 0);
        // An operation can go next only if it started no later than the earliest remaining
        // response.
        let first_end = remaining().filter_map(|n| operations[n].end).min();
        for n in remaining().filter(|&n| first_end.is_none_or(|end| operations[n].start <= end)) {
            if let Some(value) = apply(operations[n], value) {
                stack.push((done | 1 << n, value));
            }
        }
    }
    false
}

/// Returns the value after `operation`, or `None` if its result is impossible given `value`.
fn apply(operation: Operation, value: u64) -> Option<u64> {
    let is_completed = operation.end.is_some();
    match operation.kind {
        OpKind::Put(new) => Some(new),
        OpKind::Get(seen) => (!is_completed || seen == value).then_some(value),
        OpKind::CompareAndSwap(from, to, succeeded) => {
            let matches = from == value;
            (!is_completed || succeeded == matches).then_some(if matches { to } else { value })
        }
    }
}

#[test]
fn stale_reads_and_lost_writes_are_detected() {
    let operation = |start, end, kind| Operation {
        start: Time::from_secs(start),
        end: Some(Time::from_secs(end)),
        kind,
    };
    let put = |start, end, value| operation(start, end, OpKind::Put(value));
    let get = |start, end, value| operation(start, end, OpKind::Get(value));
    assert!(is_linearizable(&[put(1, 5, 1), get(2, 3, 0), get(4, 6, 1)]));
    assert!(!is_linearizable(&[put(1, 2, 1), get(3, 4, 0)]), "a stale read");
    assert!(!is_linearizable(&[put(1, 9, 1), get(2, 3, 1), get(4, 5, 0)]), "a value reverts");
    let lost = Operation { end: None, ..put(1, 2, 1) };
    assert!(is_linearizable(&[lost, get(3, 4, 0), get(5, 6, 1)]));
    let replace = |start, done| operation(start, start + 1, OpKind::CompareAndSwap(1, 2, done));
    assert!(is_linearizable(&[put(1, 2, 1), replace(3, true), replace(5, false)]));
    assert!(!is_linearizable(&[put(1, 2, 1), replace(3, true), replace(5, true)]));
}
