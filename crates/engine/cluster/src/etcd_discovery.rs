//! The first start of an etcd member: founds a cluster or joins one, as its flags say.
//!
//! Models bootstrapNewClusterNoWAL and bootstrapExistingClusterNoWAL of etcd's
//! server/etcdserver/bootstrap.go. Departure: the member reads its peers' member lists directly,
//! and sends no request for them.

use std::sync::Arc;

use super::etcd_hosts::{FirstStart, MemberList};
use super::topology::port;
use super::{Cluster, Installer};
use orrery_apiserver::Stored;
use orrery_etcd::initial_cluster::{DEFAULT_NAME, DEFAULT_PEER_URL, DEFAULT_TOKEN, InitialCluster};
use orrery_etcd::rpc::Text;
use orrery_etcd::{Disk, Member, MemberInfo};
use orrery_machines::components::Flag;
use orrery_machines::etcd::{endpoints, value};
use orrery_sim::Address;

impl Cluster {
    /// Returns what the member on a master starts with if its data directory is empty.
    ///
    /// # Errors
    ///
    /// Returns etcd's message if the flags contradict each other or the running members.
    pub(super) fn start_from_flags(
        &mut self,
        at: u8,
        flags: &[Flag],
    ) -> Result<FirstStart, String> {
        let name = value(flags, "name").unwrap_or(DEFAULT_NAME);
        let advertised = value(flags, "initial-advertise-peer-urls").unwrap_or(DEFAULT_PEER_URL);
        let alone = format!("{name}={advertised}");
        let list = value(flags, "initial-cluster").unwrap_or(&alone);
        let token = value(flags, "initial-cluster-token").unwrap_or(DEFAULT_TOKEN);
        let cluster = InitialCluster::parse(name, list, token)?;
        let peer = self.reachable_peer(at, &cluster);
        if value(flags, "initial-cluster-state") == Some("existing") {
            let peer = peer.ok_or(
                "cannot fetch cluster info from peer urls: could not retrieve cluster information \
                 from the given URLs",
            )?;
            let membership = &peer.state().membership;
            let id = cluster.id_in(peer.cluster(), membership)?;
            let members = membership.iter().cloned().collect();
            return Ok(FirstStart { id, disk: Disk::joining(id, peer.cluster()), members });
        }
        cluster.check_advertised(advertised)?;
        let (id, members) = self.founders_of(&cluster);
        let known = peer.and_then(|peer| peer.state().membership.get(id));
        if known.is_some_and(|member| member.is_started()) {
            return Err(format!("member {id:x} has already been bootstrapped"));
        }
        let is_installing = std::mem::take(&mut self.awaits_installation);
        self.has_blank_store |= !is_installing && !self.is_etcd_lenient();
        Ok(FirstStart { id, disk: Disk::new(), members })
    }

    /// Returns the first other member in the list that a master can ask.
    fn reachable_peer(&self, at: u8, cluster: &InitialCluster) -> Option<&Member<Stored>> {
        let own = self.topology.master(at);
        let others = cluster.members.iter().filter(|(name, _)| *name != cluster.name);
        let addresses = others.filter_map(|(_, urls)| self.peer_address(urls));
        addresses.filter(|address| self.are_linked(own, address.host)).find_map(|address| {
            let member = self.masters.get(usize::from(address.host.0))?.etcd.get()?;
            (address.port == port::ETCD_PEER && !member.is_paused()).then_some(member)
        })
    }

    /// Returns the local member's ID and all members of a new cluster.
    pub(super) fn founders_of(&self, cluster: &InitialCluster) -> (u64, MemberList) {
        let member = |(name, urls): &(Text, Vec<Text>)| {
            Arc::new(MemberInfo {
                id: self.founder_id(cluster, urls),
                name: name.clone(),
                peer_urls: urls.clone(),
                client_urls: Vec::new(),
                address: self.peer_address(urls),
                is_learner: false,
            })
        };
        let own_id = self.founder_id(cluster, cluster.own_urls());
        (own_id, cluster.members.iter().map(member).collect())
    }

    /// Returns the ID of a founding member. The members that founded this cluster had their IDs by
    /// the same rule, so the same flags give them again. kubeadm's other masters joined later.
    fn founder_id(&self, cluster: &InitialCluster, urls: &[Text]) -> u64 {
        let count =
            if self.config.installer == Installer::Manual { self.config.masters } else { 1 };
        let is_same = |at: &u8| *urls == [self.etcd_url(*at, port::ETCD_PEER)];
        let founder = (0..count).find(is_same).filter(|_| cluster.token == DEFAULT_TOKEN);
        founder.map_or_else(|| cluster.member_id(urls), |at| self.member_id(at))
    }

    /// Resolves the first of a member's peer URLs.
    fn peer_address(&self, urls: &[Text]) -> Option<Address> {
        let (_, name, port) = endpoints(urls.first()?).next()?;
        Some(Address::new(self.topology.resolve(name)?, port))
    }
}
