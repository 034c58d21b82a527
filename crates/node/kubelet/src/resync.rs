//! Pod resync scheduling: decides when a pod worker syncs next, based on PLEG relists.
//!
//! Models pkg/kubelet/pod_workers.go (podWorkerLoop, completeWork), pkg/kubelet/pleg/generic.go and
//! pkg/kubelet/container/cache.go.
//!
//! A sync needs a runtime status that is newer than the end of the previous sync. All pods are
//! relisted once a second, and a pod whose sync acted without a failure is relisted immediately. A
//! change found by a relist requests a sync, and a request made during a sync waits for its end. As
//! a result, a failing container shows its terminated state until it restarts, and shows
//! `CrashLoopBackOff` only if another sync was already requested.

use orrery_sim::{Duration, Time};

/// The time it takes to relist one pod.
const RELIST_DURATION: Duration = Duration::from_millis(20);

/// The state of the current or last sync, and of the request for the next.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SyncState {
    /// The start of the sync, which does not see later changes.
    pub began: Time,
    /// The retry time, if the sync had a failure.
    pub retry: Option<Retry>,
    /// True if another sync has been requested.
    pub is_requested: bool,
    /// True if the sync started or stopped anything.
    pub has_acted: bool,
    /// The time of the first relist after the sync's end.
    fresh_at: Time,
    /// The time of the relist that will report a pending runtime change.
    reported_at: Option<Time>,
}

/// The time at which to retry a failed sync.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Retry {
    At(Time),
    /// After the default back-off period.
    Later,
}

impl SyncState {
    /// Returns the state for a sync that begins at `now`.
    pub(crate) fn next(self, now: Time) -> Self {
        let is_reported = self.reported_at.is_some_and(|at| at <= now);
        Self {
            began: now,
            // If the relist that this sync waited for reported a change, that requests one more
            // sync.
            is_requested: self.is_requested && is_reported,
            reported_at: self.reported_at.filter(|_| !is_reported),
            fresh_at: self.fresh_at,
            ..Self::default()
        }
    }

    /// Ends the sync and returns the start of the next one, if one is needed. `next_relist` is the
    /// next periodic relist.
    pub(crate) fn end(&mut self, now: Time, next_relist: Time) -> Option<Time> {
        self.apply_relist(now);
        let relists_now = self.has_acted && self.retry.is_none();
        self.fresh_at = if relists_now { now + RELIST_DURATION } else { next_relist };
        if relists_now {
            self.reported_at = self.reported_at.map(|at| at.min(self.fresh_at));
        }
        if self.is_requested { Some(self.fresh_at) } else { self.reported_at }
    }

    /// Requests a sync while none is in progress, and returns its start time.
    pub(crate) fn request(&mut self, now: Time) -> Time {
        self.is_requested = self.fresh_at > now;
        self.fresh_at.max(now)
    }

    /// Records a runtime change and returns the time of the relist that will report it.
    /// `next_relist` is the next periodic relist.
    pub(crate) fn record_change(&mut self, now: Time, next_relist: Time) -> Time {
        self.apply_relist(now);
        *self.reported_at.get_or_insert(next_relist)
    }

    /// Turns a change that a relist has reported by `now` into a sync request.
    fn apply_relist(&mut self, now: Time) {
        if self.reported_at.is_some_and(|at| at <= now) {
            (self.is_requested, self.reported_at) = (true, None);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> Time {
        Time::from_secs(1000) + Duration::from_millis(millis)
    }

    #[test]
    fn a_successful_sync_relists_at_once_and_a_failed_one_waits() {
        let mut sync = SyncState { has_acted: true, ..SyncState::default() };
        sync.record_change(at(400), at(1000));
        assert_eq!(sync.end(at(500), at(1000)), Some(at(520)));
        assert_eq!(sync.next(at(520)).end(at(530), at(1000)), None, "one sync per relist");
        let mut sync =
            SyncState { has_acted: true, retry: Some(Retry::Later), ..SyncState::default() };
        sync.record_change(at(400), at(1000));
        assert_eq!(sync.end(at(500), at(1000)), Some(at(1000)));
    }

    #[test]
    fn changes_reported_during_a_sync_cause_one_sync_per_relist() {
        let mut sync = SyncState { has_acted: true, ..SyncState::default() };
        sync.record_change(at(900), at(1000));
        sync.record_change(at(1100), at(2000));
        assert_eq!(sync.end(at(1200), at(2000)), Some(at(1220)));
        let mut second = sync.next(at(1220));
        assert!(second.is_requested, "the awaited relist reported the second change");
        assert_eq!(second.end(at(1230), at(2000)), Some(at(2000)));
        assert_eq!(second.next(at(2000)).end(at(2010), at(3000)), None);
    }

    #[test]
    fn a_requested_sync_waits_for_a_fresh_relist() {
        let mut sync = SyncState::default();
        assert_eq!(sync.end(at(100), at(1000)), None);
        assert_eq!(sync.request(at(200)), at(1000));
        assert_eq!(sync.request(at(1500)), at(1500));
    }
}
