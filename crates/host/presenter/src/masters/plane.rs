//! Reads the control plane: etcd's members, the Leases, and the load balancer with its clients.

use orrery_api::types::Lease as StoredLease;
use orrery_api::{Key, Resource};
use orrery_apiserver::Stored;
use orrery_cluster::{Cluster, Component};
use orrery_etcd::raft::Role;
use orrery_etcd::{Disk, Member as EtcdMember, State};
use orrery_sim::{Address, Duration, HostId};
use orrery_view::masters::{
    Cable, ControlPlane, ELECTED, Health, Lease, Master, Member, Program, Quorum, Worker,
};
use orrery_view::node::NodeCondition;

use crate::lookup::stored;
use crate::map::nodes::{condition, node_at, power};
use crate::raft::{is_cut, running_members};

/// The age from which a Lease counts as not renewed. A holder renews every 2 to 2.4 s.
const RENEWAL_MAX: Duration = Duration::from_secs(3);

pub(crate) fn control_plane(cluster: &Cluster) -> ControlPlane {
    let topology = cluster.topology();
    let etcd = Etcd::of(cluster);
    let cuts = topology.master_pairs().filter(|(a, b)| is_cut(cluster, *a, *b));
    let cuts = cuts.map(|(a, b)| (usize::from(a.0.min(b.0)), usize::from(a.0.max(b.0))));
    let leases = [0, 1].map(|program| lease(cluster, program));
    let workers = topology.workers().filter(|it| cluster.is_shown(*it) && !topology.is_master(*it));
    let masters: Vec<Master> =
        (0..topology.masters()).map(|at| master(cluster, &etcd, leases, at)).collect();
    ControlPlane {
        kubectl: kubectl(cluster, &masters),
        masters,
        leader: etcd.leader.map(usize::from),
        quorum: etcd.quorum(),
        cuts: cuts.collect(),
        leases,
        balancer_runs: cluster.is_running(Component::LoadBalancer),
        workers: workers.map(|host| worker(cluster, host)).collect(),
    }
}

/// The etcd cluster that most of the running members belong to.
struct Etcd<'a> {
    cluster: &'a Cluster,
    id: Option<u64>,
    leader: Option<u8>,
    /// The state of the member that knows most.
    state: Option<&'a State<Stored>>,
}

impl<'a> Etcd<'a> {
    fn of(cluster: &'a Cluster) -> Self {
        let masters = || 0..cluster.topology().masters();
        let size = |id: u64| running_members(cluster).filter(|it| it.cluster() == id).count();
        let informed =
            running_members(cluster).max_by_key(|it| (size(it.cluster()), it.state().applied));
        let id = informed.map(EtcdMember::cluster);
        let own = masters().filter_map(|at| Some((at, cluster.etcd(at)?)));
        let own = own.filter(|(_, it)| Some(it.cluster()) == id);
        let leaders = own.filter(|(_, it)| it.node().role() == Role::Leader);
        let leader = leaders.max_by_key(|(_, it)| it.node().term()).map(|(at, _)| at);
        let disks = masters().filter_map(|at| cluster.etcd_disk(at)).map(Disk::state);
        let state = informed.map(EtcdMember::state).or_else(|| disks.max_by_key(|it| it.applied));
        Self { cluster, id, leader, state }
    }

    fn is_voter(&self, at: u8) -> bool {
        let member = self.cluster.etcd(at).filter(|it| Some(it.cluster()) == self.id);
        let info = member
            .filter(|it| !it.is_paused())
            .and_then(|it| self.state?.membership.get(it.node().id()));
        info.is_some_and(|it| !it.is_learner)
    }

    /// Counts the voters around the one that reaches most of them.
    fn quorum(&self) -> Quorum {
        let topology = self.cluster.topology();
        let voting = || {
            (0..topology.masters()).filter(|at| self.is_voter(*at)).map(|at| topology.master(at))
        };
        let reached = |from: HostId| {
            voting().filter(|to| from == *to || !is_cut(self.cluster, from, *to)).count()
        };
        let voters = self.state.map(|it| it.membership.voters().count()).filter(|it| *it > 0);
        let voters = voters.unwrap_or(self.cluster.config().founders().into());
        let led = self.leader.map(|at| Quorum { present: reached(topology.master(at)), voters });
        // Without a leader that reaches a majority, the best placed member counts.
        let best = || Quorum { present: voting().map(reached).max().unwrap_or(0), voters };
        led.filter(|it| it.is_met()).unwrap_or_else(best)
    }

    fn member(&self, at: u8) -> Member {
        let host = self.cluster.topology().master(at);
        let mut members = self.state.into_iter().flat_map(|it| it.membership.iter());
        let listed = members.find(|it| it.address.is_some_and(|it| it.host == host));
        let Some(member) = self.cluster.etcd(at) else {
            let id = self.cluster.etcd_disk(at).map(Disk::id);
            let is_removed =
                self.state.zip(id).is_some_and(|(it, id)| it.membership.is_removed(id));
            return match listed {
                Some(info) if info.is_started() => Member::Down,
                Some(_) if at >= self.cluster.config().founders() || is_removed || id.is_none() => {
                    Member::Joining
                }
                Some(_) => Member::Down,
                None if at < self.cluster.config().founders() || is_removed => Member::Removed,
                None => Member::Absent,
            };
        };
        let is_led = self.leader.is_some_and(|leader| {
            let leads = self.cluster.topology().master(leader);
            !self.cluster.is_paused(Component::Etcd(leader)) && !is_cut(self.cluster, leads, host)
        });
        match member.node().role() {
            _ if Some(member.cluster()) != self.id => Member::Apart,
            _ if member.is_paused() => Member::Paused,
            Role::Leader if self.leader == Some(at) => Member::Leader,
            Role::Leader => Member::OldLeader,
            _ if listed.is_some_and(|it| it.is_learner) => Member::Learner,
            _ if is_led => Member::Follower,
            Role::Candidate | Role::PreCandidate
                if self.quorum().is_met() && self.leader.is_none() =>
            {
                Member::Candidate
            }
            _ => Member::Leaderless,
        }
    }
}

/// Returns whether one of [`ELECTED`] leads on a master; `None` if it does not run.
fn leads(cluster: &Cluster, at: u8, program: usize) -> Option<bool> {
    match program {
        0 => cluster.scheduler(at).map(|it| it.is_leading()),
        _ => cluster.controller_manager(at).map(|it| it.is_leading()),
    }
}

fn lease(cluster: &Cluster, program: usize) -> Option<Lease> {
    let key = Key::new("kube-system", ELECTED[program].program());
    let spec = &stored(cluster.store()?.keys(), Resource::LEASES, &key)?.get::<StoredLease>()?.spec;
    let (name, _) = spec.holder_identity.as_ref()?.rsplit_once('_')?;
    let topology = cluster.topology();
    let holder = (0..topology.masters()).find(|at| topology.name(topology.master(*at)) == name)?;
    let duration = spec.lease_duration_seconds.unwrap_or_default().max(0) as u32;
    let renewed = spec.renew_time?.time().min(cluster.now());
    let age = cluster.now().since(renewed);
    let is_renewed = leads(cluster, holder, program) == Some(true) && age < RENEWAL_MAX;
    let left = (!is_renewed).then(|| duration.saturating_sub(age.as_secs() as u32));
    Some(Lease { holder: holder.into(), left, duration })
}

fn master(cluster: &Cluster, etcd: &Etcd<'_>, leases: [Option<Lease>; 2], at: u8) -> Master {
    let host = cluster.topology().master(at);
    let program = |program: usize| {
        let is_renewed = leases[program].is_some_and(|it| it.left.is_none());
        match leads(cluster, at, program) {
            None => Program::Down,
            Some(true)
                if is_renewed && leases[program].is_some_and(|it| it.holder == usize::from(at)) =>
            {
                Program::Active
            }
            // A member that is a cluster of its own has its own Leases.
            Some(true) if etcd.member(at) == Member::Apart => Program::Active,
            Some(true) => Program::Unrenewed,
            Some(false) if is_renewed || !etcd.member(at).serves() => Program::Standby,
            Some(false) => Program::Waiting,
        }
    };
    let address = cluster.topology().address(Component::Apiserver(at));
    let health = match cluster.balancer().backends().any(|it| it == (address, true)) {
        true if cluster.balancer().is_failing(address) => Health::Failing,
        true => Health::Up,
        false => Health::Dropped,
    };
    let stored_term = || cluster.etcd_disk(at).map_or(0, |it| it.storage().hard_state().term);
    Master {
        name: cluster.topology().name(host).clone(),
        power: power(cluster, host),
        is_ready: is_ready(cluster, host),
        member: etcd.member(at),
        term: cluster.etcd(at).map_or_else(stored_term, |it| it.node().term()),
        has_apiserver: cluster.apiserver(at).is_some(),
        programs: [0, 1].map(program),
        health,
    }
}

fn is_ready(cluster: &Cluster, host: HostId) -> Option<bool> {
    let node = node_at(cluster.store()?.keys(), cluster.topology().name(host))?;
    Some(condition(node) == NodeCondition::Ready)
}

fn worker(cluster: &Cluster, host: HostId) -> Worker {
    let kubelet = cluster.topology().address(Component::Kubelet(host));
    let backend = cluster.balancer().backend_of(kubelet);
    Worker {
        name: cluster.topology().name(host).clone(),
        power: power(cluster, host),
        is_ready: is_ready(cluster, host),
        cable: cluster.kubelet(host).map(|_| cable(cluster, kubelet, backend)),
    }
}

fn kubectl(cluster: &Cluster, masters: &[Master]) -> Option<Cable> {
    let (called, server) = cluster.terminal_connection()?;
    let is_direct = called.host != cluster.topology().balancer();
    let cable = cable(cluster, cluster.topology().address(Component::Terminal), server);
    // It opens a connection for each command, so an old one is never half-open.
    let is_broken = server.is_none_or(|it| !cluster.network().is_open(it));
    let is_dropped = |master: &Master| master.health == Health::Dropped;
    if is_direct || cluster.terminal().busy() {
        return Some(Cable { is_direct, is_broken, ..cable });
    }
    // The next command goes wherever the load balancer then leads it.
    match cable.master {
        _ if masters.iter().all(is_dropped) => {
            Some(Cable { master: None, is_broken: true, ..cable })
        }
        Some(at) if !is_broken && !is_dropped(&masters[at]) => Some(Cable { is_broken, ..cable }),
        _ => None,
    }
}

fn cable(cluster: &Cluster, client: Address, server: Option<Address>) -> Cable {
    let network = cluster.network();
    let works = |server: Address| {
        let through = cluster.topology().between(client, server);
        network.is_open(server)
            && !network.is_half_open(client, server)
            && network.is_reachable(client.host, through, server.host)
            && network.is_reachable(server.host, through, client.host)
    };
    let master = server.filter(|it| cluster.topology().is_master(it.host));
    Cable {
        master: master.map(|it| usize::from(it.host.0)),
        is_broken: !server.is_some_and(works),
        is_direct: false,
    }
}
