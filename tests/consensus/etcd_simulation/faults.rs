//! Fault injection for members and messages, and the Raft invariant check.

use std::time::Duration;

use orrery_etcd::Fault;
use orrery_etcd::raft::invariants::{Scope, View, check};
use orrery_sim::{HostId, Time};

use super::world::{CheckResult, Event, Input, World};

impl World {
    pub(super) fn inject_fault(&mut self, at: usize, fault: Fault) {
        self.log.push(format!("{:?} {at} {fault:?}", self.now));
        self.input_at(self.now, HostId(at as u16), Input::Fault(fault));
    }

    pub(super) fn inject_random_fault(&mut self) {
        let at = self.rng.below(self.hosts.len() as u64) as usize;
        let other = self.rng.below(self.hosts.len() as u64) as usize;
        match self.rng.below(15) {
            0..3 => {
                let loses_unsynced = self.rng.chance(500_000);
                self.stop(at, loses_unsynced);
                let downtime = 100 + self.rng.below(3000);
                self.schedule(downtime, Event::Start(at));
            }
            3 => self.inject_fault(at, Fault::Pause),
            4 | 5 => self.inject_fault(at, Fault::Resume),
            6 => self.inject_fault(at, Fault::TimeOut),
            7 => {
                let delay = Duration::from_millis(self.rng.below(80));
                self.inject_fault(at, Fault::SlowDisk(delay));
            }
            8 => {
                let ticks = 1 + self.rng.below(12);
                let when = self.now + Duration::from_millis(20);
                (0..self.hosts.len())
                    .for_each(|at| self.inject_fault(at, Fault::Timers(when, ticks)));
            }
            9 | 10 => {
                _ = self.cut.insert((at as u16, other as u16));
                if self.rng.chance(600_000) {
                    self.cut.insert((other as u16, at as u16));
                }
            }
            11 => self.cut.clear(),
            12 => self.inject_fault(at, Fault::FullDisk(true)),
            _ => self.send_random_admin_request(),
        }
    }

    /// Returns how many copies of a peer message to deliver: 0 (dropped), 1, or 2 (duplicated).
    pub(super) fn copies(&mut self, from: u16, to: u16) -> u32 {
        match self.rng.below(100) {
            _ if self.cut.contains(&(from, to)) => 0,
            0 if self.is_faulty => 0,
            1 if self.is_faulty => 2,
            _ => 1,
        }
    }

    pub(super) fn latency(&mut self, may_be_late: bool) -> Duration {
        let is_late = may_be_late && self.is_faulty && self.rng.chance(20_000);
        let micros = if is_late { 400_000 } else { 1_000 };
        Duration::from_micros(200 + self.rng.below(micros))
    }

    pub(super) fn ordered_arrival(&mut self, from: u16, to: u16, sent: Time) -> Time {
        let at = sent + self.latency(false);
        let last = self.streams.entry((from, to)).or_default();
        *last = at.max(*last);
        *last
    }

    /// Checks the Raft invariants if any member's state has changed.
    pub(super) fn check_raft(&mut self) -> CheckResult {
        let removed =
            self.removed_disks.iter().map(|disk| View::stopped(disk.id(), disk.storage()));
        let views: Vec<View<'_, _>> = self
            .hosts
            .iter()
            .filter_map(|host| match &host.state {
                Ok(member) => Some(View::running(member.node())),
                Err(disk) if disk.id() != 0 => Some(View::stopped(disk.id(), disk.storage())),
                Err(_) => None,
            })
            .chain(removed)
            .collect();
        let bootstrapped = views.iter().filter(|view| view.storage().last_index() > 0).count();
        if bootstrapped < self.initial_cluster.len().min(views.len())
            && self.canonical_events.is_empty()
        {
            return Ok(());
        }
        let states: Vec<_> = views
            .iter()
            .map(|view| {
                let node = view.node();
                let term = node.map_or(0, |node| node.term());
                (view.id(), node.is_some(), term, view.commit(), view.last().index)
            })
            .collect();
        if states == self.raft_states {
            return Ok(());
        }
        self.raft_states = states;
        let scope = Scope { depth: 12, leaders_store_first: false };
        match check(&mut self.history, &views, scope).first() {
            Some(violation) => Err(violation.to_string()),
            None => Ok(()),
        }
    }
}
