//! Fault injection for etcd members, network links and individual messages.
//!
//! See `MemberAction` and `MessageAction` for the actions. Invariant: a fault affects only future
//! events, never past ones.

use std::sync::Arc;

use super::etcd_actions::{MemberAction, MessageAction};
use super::etcd_hosts::FirstStart;
use super::event::{Event, Payload};
use super::record::Record;
use super::summary::{PayloadSummary, Summary};
use super::topology::Component;
use super::{AnySink, Cluster};
use orrery_etcd::{self as etcd, Disk, Tuning};
use orrery_network::{Action, Ends, Packet, Rule};
use orrery_sim::{Causes, Duration, HostId, RecordId, Time, VecSet};

/// The downtime of a crashed machine.
const CRASH_DOWNTIME: Duration = Duration::from_secs(1);
/// The offset between staggered election timers, in ticks.
const SPREAD_TICKS: u64 = 3;

impl Cluster {
    /// Returns the messages held by the user, with their queue sequence numbers.
    #[doc(hidden)]
    pub fn held(&self) -> impl Iterator<Item = (u64, &Packet<Payload>)> {
        self.held.iter().map(|(number, packet)| (*number, &**packet))
    }

    /// Applies an action to the etcd member on a host.
    pub(super) fn apply_member_action(
        &mut self,
        host: HostId,
        action: MemberAction,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let Some(at) = u8::try_from(host.0).ok().filter(|_| self.topology.is_master(host)) else {
            return;
        };
        let n = usize::from(at);
        let component = Component::Etcd(at);
        let fault = match action {
            MemberAction::Pause => etcd::Fault::Pause,
            MemberAction::Resume => etcd::Fault::Resume,
            MemberAction::TimeOut => etcd::Fault::TimeOut,
            MemberAction::CorruptData => etcd::Fault::CorruptData,
            MemberAction::Manual { is_manual } => etcd::Fault::Manual(is_manual),
            MemberAction::Answer { is_granted } => etcd::Fault::Answer(is_granted),
            MemberAction::SlowDisk { micros } => {
                self.masters[n].etcd_host.extra_sync_latency = Duration::from_micros(micros);
                etcd::Fault::SlowDisk(self.masters[n].etcd_host.extra_sync_latency)
            }
            MemberAction::FullDisk { is_full } => {
                self.masters[n].etcd_host.is_full = is_full;
                etcd::Fault::FullDisk(is_full)
            }
            MemberAction::Crash | MemberAction::CrashStop => {
                if self.is_running(component) {
                    self.masters[n].etcd_host.loses_unsynced = true;
                    self.stop(component, record, sink);
                    if action == MemberAction::Crash {
                        self.sim.queue.push(self.sim.now + CRASH_DOWNTIME, Event::Start(component));
                    }
                }
                return;
            }
            MemberAction::CorruptSnapshot => {
                self.stop(component, record, sink);
                if let Some(disk) = &mut self.masters[n].etcd_disk {
                    disk.corrupt();
                }
                return;
            }
            MemberAction::Wipe => {
                self.stop(component, record, sink);
                self.masters[n].etcd_disk = None;
                self.masters[n].etcd_host.joins_existing = true;
                return self.wipe_data_dir(at);
            }
        };
        if self.is_running(component) {
            self.run_etcd(at, etcd::Input::Fault(fault), record, sink);
        }
    }

    /// Sets the election timers of all members.
    pub(super) fn set_timers(&mut self, aligned: bool, record: RecordId, sink: &mut AnySink) {
        // All members get the same time for their next tick.
        let at = self.sim.now + Duration::from_millis(10);
        let ticks = self.tuning.election_ticks();
        for master in 0..self.topology.masters() {
            let spread = if aligned { 0 } else { SPREAD_TICKS * u64::from(master) };
            let fault = etcd::Fault::Timers(at, ticks + spread);
            if self.is_running(Component::Etcd(master)) {
                self.run_etcd(master, etcd::Input::Fault(fault), record, sink);
            }
        }
    }

    /// Bootstraps a new etcd cluster on all masters from a restored data directory. The control
    /// plane is restarted because its caches belong to the old history.
    pub(super) fn restore_etcd(&mut self, directory: &str, record: RecordId, sink: &mut AnySink) {
        let Some(backup) = self.terminal.backup(directory) else { return };
        let initial_members = self.initial_members();
        let disk =
            |member: &Arc<etcd::MemberInfo>| Disk::restored(member.id, &initial_members, &backup);
        let Ok(disks) = initial_members.iter().map(disk).collect::<Result<Vec<_>, _>>() else {
            return;
        };
        let masters = 0..self.topology.masters();
        let of_master = |at| self.processes_on(self.topology.master(at));
        let is_kubelet = |component: &Component| matches!(component, Component::Kubelet(_));
        let all: Vec<Component> = masters.flat_map(of_master).filter(|c| !is_kubelet(c)).collect();
        for component in &all {
            self.stop(*component, record, sink);
        }
        // Members that were added later belonged to the old cluster.
        for at in usize::from(self.config.founders())..self.masters.len() {
            self.masters[at].etcd_disk = None;
            self.masters[at].etcd_host.joins_existing = true;
        }
        for (at, disk) in (0..).zip(disks) {
            let members = initial_members.clone();
            self.replace_data(at, FirstStart { id: disk.id(), disk, members });
            self.write_data_dir(at);
        }
        self.has_other_history = true;
        for component in all {
            let wait = if matches!(component, Component::Etcd(_)) { 0 } else { 3 };
            self.sim.queue.push(self.sim.now + Duration::from_secs(wait), Event::Start(component));
        }
    }

    /// Adds packet loss and delay to a link.
    pub(super) fn degrade_link(
        &mut self,
        (a, b): (HostId, HostId),
        loss_per_million: u32,
        delay: (Duration, Duration),
    ) {
        let ends = Ends::Between(a, b);
        if loss_per_million > 0 {
            let action = Action::Lose { per_million: loss_per_million };
            self.sim.network.add_rule(Rule { ends, action });
        }
        let (by, jitter) = delay;
        if by + jitter > Duration::ZERO {
            self.sim.network.add_rule(Rule { ends, action: Action::Delay { by, jitter } });
        }
    }

    /// Changes the flags of all members. Invalid flags are ignored.
    pub(super) fn tune(&mut self, tuning: Tuning, record: RecordId, sink: &mut AnySink) {
        if tuning.check().is_err() {
            return;
        }
        self.tuning = tuning;
        for master in 0..self.topology.masters() {
            if self.is_running(Component::Etcd(master)) {
                let fault = etcd::Fault::Tune(tuning);
                self.run_etcd(master, etcd::Input::Fault(fault), record, sink);
            }
        }
    }

    /// Cuts every link between hosts of different groups and restores cut links within a group.
    pub(super) fn partition(&mut self, groups: &[Vec<String>], sink: &mut AnySink) {
        let hosts = |group: &Vec<String>| -> VecSet<HostId> {
            group.iter().filter_map(|name| self.topology.host(name)).collect()
        };
        let groups: Vec<VecSet<HostId>> = groups.iter().map(hosts).collect();
        let within = |rule: &Rule| {
            let mut pairs = groups.iter().flat_map(|group| {
                group.iter().flat_map(move |a| group.iter().map(move |b| (*a, *b)))
            });
            pairs.any(|(a, b)| a != b && rule.ends.covers(a, b))
        };
        self.restore_links(|rule| rule.action == Action::Cut && within(rule), sink);
        for (n, group) in groups.iter().enumerate() {
            for (a, other) in group.iter().flat_map(|a| groups[n + 1..].iter().map(move |g| (a, g)))
            {
                for b in other.iter().filter(|b| *b != a && !group.contains(b)) {
                    let ends = Ends::Between(*a, *b);
                    self.sim.network.add_rule(Rule { ends, action: Action::Cut });
                }
            }
        }
    }

    /// Applies an action to a message between members.
    pub(super) fn apply_message_action(
        &mut self,
        number: u64,
        action: MessageAction,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let Some((at, packet)) = self.take_message(number) else { return };
        match action {
            MessageAction::Deliver => self.requeue_packet(self.sim.now, packet),
            MessageAction::Hold => _ = self.held.insert(number, packet),
            MessageAction::Drop => {
                let content = PayloadSummary::of(&packet.payload);
                let summary = Summary { from: packet.from, to: packet.to, said: content };
                let causes = Causes::with(packet.cause, &[record]);
                self.sim.record(causes, Record::Lost(summary), sink);
            }
            MessageAction::Duplicate => {
                self.requeue_packet(at, packet.clone());
                self.requeue_packet(at, packet);
            }
            MessageAction::Delay { micros } => {
                self.requeue_packet(at + Duration::from_micros(micros), packet);
            }
        }
    }

    fn requeue_packet(&mut self, at: Time, packet: Box<Packet<Payload>>) {
        self.sim.queue.push(at.max(self.sim.now), Event::Packet(packet));
    }

    /// Removes a message between members from the queue or from the held messages.
    fn take_message(&mut self, number: u64) -> Option<(Time, Box<Packet<Payload>>)> {
        if let Some(packet) = self.held.remove(&number) {
            return Some((self.sim.now, packet));
        }
        let is_peer_message = |event: &Event| match event {
            Event::Packet(packet) => matches!(packet.payload, Payload::Peer(_)),
            _ => false,
        };
        self.sim.queue.iter().find(|(_, seq, event)| *seq == number && is_peer_message(event))?;
        match self.sim.queue.take(number)? {
            (at, Event::Packet(packet)) => Some((at, packet)),
            _ => None,
        }
    }
}
