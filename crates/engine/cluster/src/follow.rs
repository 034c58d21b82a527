//! The consequences of the control plane's own records: its logs, its health and its exits.
//!
//! The simulator sets the few records aside that matter here, and the cluster follows them at the
//! end of the event. So a healthy control plane costs nothing.

use super::command::Command;
use super::process_log::Entry;
use super::record::Record;
use super::stand_ins::changes_links;
use super::topology::{Component, port};
use super::{AnySink, Cluster};
use orrery_apiserver as apiserver;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_sim::{HostId, RecordId};

impl Record {
    /// Returns whether the cluster has to follow the record.
    #[inline]
    pub(crate) fn is_followed(&self) -> bool {
        match self {
            Self::Etcd(_, record) => !matches!(record, etcd::Record::Written { .. }),
            Self::Apiserver(_, apiserver::Record::Answered(request)) => request.code == 504,
            Self::Apiserver(..) | Self::Power(..) => true,
            Self::Controllers(_, controllers::Record::Line(line)) => line.zone_state().is_some(),
            Self::Started(it) | Self::Stopped(it) => {
                it.static_pod().is_some() || matches!(it, Component::Kubelet(_))
            }
            Self::Broken { end, .. } => {
                [port::SCHEDULER, port::CONTROLLER_MANAGER].contains(&end.port)
            }
            Self::Command(command) => {
                changes_links(command) || matches!(**command, Command::Member { .. })
            }
            _ => false,
        }
    }
}

impl Cluster {
    /// Follows the records of the current event, and those that this causes.
    #[cold]
    pub(super) fn follow_records(&mut self, sink: &mut AnySink) {
        while !self.sim.followed.is_empty() {
            let mut cause = None;
            for (id, record) in std::mem::take(&mut self.sim.followed) {
                if self.follow(&record, id, sink) {
                    cause = Some(id);
                }
            }
            let Some(cause) = cause else { continue };
            for at in 0..self.topology.masters() {
                self.log_peers(at);
                self.sync_health(at, cause, sink);
            }
        }
    }

    /// Follows one record. Returns whether it may have changed a master's health or its peers.
    fn follow(&mut self, record: &Record, id: RecordId, sink: &mut AnySink) -> bool {
        match record {
            Record::Etcd(at, record) => return self.follow_etcd(*at, record),
            Record::Apiserver(at, record) => return self.follow_apiserver(*at, record, id, sink),
            Record::Started(Component::Kubelet(host)) => {
                self.share_process_log(*host);
                return self.topology.is_master(*host);
            }
            Record::Controllers(at, controllers::Record::Line(line)) => {
                self.log(Component::ControllerManager(*at), Entry::ZoneState(line.clone()));
                return false;
            }
            Record::Stopped(Component::Kubelet(_)) => return false,
            Record::Started(component) => self.log(*component, Entry::Started),
            Record::Stopped(component) => self.log(*component, Entry::Stopped),
            Record::Power(host, _) => return self.topology.is_master(*host),
            Record::Broken { end, peer } => {
                self.log_refused_connection(*end, *peer);
                return false;
            }
            _ => {}
        }
        true
    }

    fn follow_etcd(&mut self, at: u8, record: &etcd::Record) -> bool {
        match record {
            etcd::Record::Said(line) => {
                self.log(Component::Etcd(at), Entry::Raft(line.clone()));
                return false;
            }
            etcd::Record::ClusterMismatch { from, cluster } => {
                self.log_mismatch(at, *from, *cluster);
                return false;
            }
            etcd::Record::Exited { member, why: etcd::Exit::Removed } => self.log_removal(*member),
            etcd::Record::Role { leader: 1.., .. } => self.open_client_port(at),
            _ => {}
        }
        true
    }

    /// Lets a member serve clients that has been waiting for its cluster. Models ReadyNotify.
    fn open_client_port(&mut self, at: u8) {
        let was_waiting =
            std::mem::take(&mut self.masters[usize::from(at)].etcd_host.awaits_leader);
        if was_waiting && self.etcd(at).is_some_and(|member| !member.is_terminating()) {
            self.sim.network.open(self.topology.address(Component::Etcd(at)));
        }
    }

    fn follow_apiserver(
        &mut self,
        at: u8,
        record: &apiserver::Record,
        id: RecordId,
        sink: &mut AnySink,
    ) -> bool {
        let component = Component::Apiserver(at);
        match record {
            apiserver::Record::Answered(request) => {
                self.log(component, Entry::TimedOut(request.clone()));
                return false;
            }
            apiserver::Record::Outage(outage) => {
                self.log(component, Entry::Outage(*outage));
                self.watch_liveness(at, outage.is_some());
            }
            apiserver::Record::Exited(exit) => self.exit_apiserver(at, *exit, id, sink),
            _ => {}
        }
        true
    }

    /// Returns whether packets pass between two hosts, in both directions.
    pub(super) fn are_linked(&self, a: HostId, b: HostId) -> bool {
        self.sim.network.is_reachable(a, None, b) && self.sim.network.is_reachable(b, None, a)
    }
}
