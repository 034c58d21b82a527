//! When a pod worker has to look at its pod again.
//!
//! Models pkg/kubelet/pod_workers.go (podWorkerLoop, completeWork), pkg/kubelet/pleg/generic.go and
//! pkg/kubelet/container/cache.go.
//!
//! A pass looks at a list of what runs that is newer than the end of the pass before. All pods are
//! listed once a second, and one that has been worked on without a failure is listed at once. What
//! a list finds changed asks for a pass; what is asked for while a pass goes on comes after it. So
//! a container that fails shows how it ended until it is started again, and `CrashLoopBackOff`
//! where another pass happened to be asked for already.

use orrery_sim::{Duration, Time};

/// How long it takes to list one pod.
const LIST: Duration = Duration::from_millis(20);

/// What is known of the pass that goes on or was the last, and of the next.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pass {
    /// When it began: of what has happened since it knows nothing.
    pub began: Time,
    /// When to try again what failed.
    pub retry: Option<Retry>,
    /// Whether another one has been asked for meanwhile.
    pub is_wanted: bool,
    /// Whether it has started or stopped anything.
    pub has_acted: bool,
    /// From when on there is a list that is newer than its end.
    fresh_at: Time,
    /// When a list will tell what has changed since the one before.
    told_at: Option<Time>,
}

/// When to try again what failed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Retry {
    /// At a time that is known.
    At(Time),
    /// After a while.
    Later,
}

impl Pass {
    /// The pass that begins now.
    pub fn next(self, now: Time) -> Self {
        let is_told = self.told_at.is_some_and(|at| at <= now);
        Self {
            began: now,
            // What the list tells that it has waited for asks for yet another one.
            is_wanted: self.is_wanted && is_told,
            told_at: self.told_at.filter(|_| !is_told),
            fresh_at: self.fresh_at,
            ..Self::default()
        }
    }

    /// The pass is over, `next_list` being when all pods are listed next. When the next one begins,
    /// if there has to be one.
    pub fn end(&mut self, now: Time, next_list: Time) -> Option<Time> {
        self.hear(now);
        let is_listed = self.has_acted && self.retry.is_none();
        self.fresh_at = if is_listed { now + LIST } else { next_list };
        if is_listed {
            self.told_at = self.told_at.map(|at| at.min(self.fresh_at));
        }
        if self.is_wanted { Some(self.fresh_at) } else { self.told_at }
    }

    /// Somebody asks for a pass while none goes on: when it begins.
    pub fn ask(&mut self, now: Time) -> Time {
        self.is_wanted = self.fresh_at > now;
        self.fresh_at.max(now)
    }

    /// Something has changed in the runtime: when a list will tell, `next_list` being when all pods
    /// are listed next.
    pub fn note_change(&mut self, now: Time, next_list: Time) -> Time {
        self.hear(now);
        *self.told_at.get_or_insert(next_list)
    }

    /// What lists have told by now, in the middle of a pass.
    fn hear(&mut self, now: Time) {
        if self.told_at.is_some_and(|at| at <= now) {
            (self.is_wanted, self.told_at) = (true, None);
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
    fn what_a_pass_did_is_looked_at_at_once_and_what_failed_with_the_next_list() {
        let mut pass = Pass { has_acted: true, ..Pass::default() };
        pass.note_change(at(400), at(1000));
        assert_eq!(pass.end(at(500), at(1000)), Some(at(520)));
        assert_eq!(pass.next(at(520)).end(at(530), at(1000)), None, "one list, one pass");
        let mut pass = Pass { has_acted: true, retry: Some(Retry::Later), ..Pass::default() };
        pass.note_change(at(400), at(1000));
        assert_eq!(pass.end(at(500), at(1000)), Some(at(1000)));
    }

    #[test]
    fn what_is_told_in_the_middle_of_a_pass_has_another_one_wait_for_each_list() {
        let mut pass = Pass { has_acted: true, ..Pass::default() };
        pass.note_change(at(900), at(1000));
        pass.note_change(at(1100), at(2000));
        assert_eq!(pass.end(at(1200), at(2000)), Some(at(1220)));
        let mut second = pass.next(at(1220));
        assert!(second.is_wanted, "the list that it waited for has told the second change");
        assert_eq!(second.end(at(1230), at(2000)), Some(at(2000)));
        assert_eq!(second.next(at(2000)).end(at(2010), at(3000)), None);
    }

    #[test]
    fn who_asks_waits_for_a_list_that_is_new() {
        let mut pass = Pass::default();
        assert_eq!(pass.end(at(100), at(1000)), None);
        assert_eq!(pass.ask(at(200)), at(1000));
        assert_eq!(pass.ask(at(1500)), at(1500));
    }
}
