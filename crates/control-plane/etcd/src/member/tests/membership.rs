//! Membership tests: adding, promoting, updating and removing members.

use super::*;

impl TestCluster {
    /// Adds an idle host and returns its index.
    fn add_host(&mut self) -> usize {
        self.members.push(Err(Box::default()));
        self.incarnations.push(0);
        self.members.len() - 1
    }

    fn add_member(&mut self, at: usize, is_learner: bool) -> Result<u64, Error> {
        let MemberInfo { peer_urls, address, .. } = member_info(at as u16);
        let leader = self.leader().unwrap();
        match self.call(leader, Request::MemberAdd { peer_urls, address, is_learner })? {
            Reply::Members { added: Some(id), .. } => Ok(id),
            other => panic!("{other:?}"),
        }
    }

    /// Starts a process for a member that was added.
    fn join(&mut self, at: usize, id: u64) {
        let leader = self.leader().unwrap();
        let member = self.member(leader).clone();
        self.initial_members = member.state().membership.iter().cloned().collect();
        self.members[at] = Err(Box::new(Disk::joining(id, member.cluster())));
        self.start(at);
    }

    fn names(&self, at: usize) -> Vec<(u64, String)> {
        let membership = &self.member(at).state().membership;
        membership.iter().map(|member| (member.id, member.name.to_string())).collect()
    }
}

#[test]
fn initial_members_publish_their_client_urls() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(3));
    for member in (0..3).map(|at| cluster.member(at)) {
        let urls = member.state().membership.iter().map(|member| member.client_urls[0].to_string());
        assert!(urls.eq((0..3).map(|at| format!("https://10.0.0.{at}:2379"))));
    }
}

#[test]
fn a_learner_catches_up_and_is_promoted() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(9));
    for n in 0..50 {
        cluster.call_ok(0, put(&format!("k{n}"), "v", 0));
    }
    let host = cluster.add_host();
    let id = cluster.add_member(host, true).unwrap();
    assert_eq!(id, 4);
    let promote = Request::MemberPromote { id };
    let early = cluster.call(0, promote.clone());
    assert_eq!(early.map(drop), Err(Error::LearnerNotReady));
    assert_eq!(cluster.add_member(9, true), Err(Error::TooManyLearners));
    cluster.join(host, id);
    cluster.run(Duration::from_secs(2));
    let hashes = cluster.hashes();
    assert_eq!(hashes.len(), 4);
    assert!(hashes.iter().all(|hash| *hash == hashes[0]));
    assert_eq!(cluster.call(host, put("k", "v", 0)).map(drop), Err(Error::LearnerUnsupported));
    assert!(cluster.call(host, range("k0", 0, true)).is_ok());
    assert!(cluster.call(host, Request::Snapshot).is_ok(), "a learner serves snapshots");
    assert_eq!(cluster.call(host, Request::Leases).map(drop), Err(Error::LearnerUnsupported));
    cluster.call_ok(0, promote.clone());
    assert_eq!(cluster.call(0, promote).map(drop), Err(Error::NotLearner));
    cluster.call_ok(host, put("k", "v", 0));
    assert_eq!(cluster.names(0).last(), Some(&(4, "m3".to_owned())), "its name is published");
}

#[test]
fn a_lost_member_is_replaced() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(9));
    let lost = (cluster.leader().unwrap() + 1) % 3;
    let contacted = (lost + 1) % 3;
    cluster.stop(lost);
    cluster.run(Duration::from_secs(2));
    cluster.call_ok(contacted, Request::MemberRemove { id: lost as u64 + 1 });
    let again = cluster.call(contacted, Request::MemberRemove { id: lost as u64 + 1 });
    assert_eq!(again.map(drop), Err(Error::MemberNotFound));
    let id = cluster.add_member(lost, false).unwrap();
    assert_eq!(id, 4, "IDs are not reused");
    cluster.join(lost, id);
    cluster.run(Duration::from_secs(3));
    cluster.call_ok(lost, put("k", "v", 0));
    let hashes = cluster.hashes();
    assert!(hashes.len() == 3 && hashes.iter().all(|hash| *hash == hashes[0]));
}

#[test]
fn a_removed_member_exits() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(9));
    let leader = cluster.leader().unwrap();
    cluster.call_ok(leader, Request::MemberRemove { id: leader as u64 + 1 });
    cluster.run(Duration::from_secs(2));
    assert_eq!(cluster.member(leader).exit(), Some(super::super::Exit::Removed));
    cluster.stop(leader);
    cluster.run(Duration::from_secs(4));
    assert!(cluster.leader().is_some());
    cluster.call_ok((leader + 1) % 3, put("k", "v", 0));
}

#[test]
fn no_change_may_cost_the_quorum() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(9));
    let leader = cluster.leader().unwrap();
    let down = (leader + 1) % 3;
    let up = (leader + 2) % 3;
    cluster.stop(down);
    cluster.run(Duration::from_secs(2));
    assert_eq!(cluster.add_member(7, false), Err(Error::Unhealthy));
    let remove = Request::MemberRemove { id: up as u64 + 1 };
    assert_eq!(cluster.call(leader, remove).map(drop), Err(Error::Unhealthy));
    cluster.start(down);
    cluster.run(Duration::from_secs(7));
    cluster.add_member(7, false).unwrap();
    let late = cluster.add_member(8, false);
    assert_eq!(late, Err(Error::Unhealthy), "an unstarted member is unhealthy");
    let message = Error::NotEnoughStarted.to_string();
    assert!(message.ends_with("re-configuration failed due to not enough started members"));
}

#[test]
fn member_update_changes_peer_urls() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(9));
    let MemberInfo { peer_urls, address, .. } = member_info(1);
    let taken = Request::MemberUpdate { id: 1, peer_urls, address };
    assert_eq!(cluster.call(0, taken).map(drop), Err(Error::PeerUrlExists));
    let peer_urls = vec!["https://elsewhere:2380".into()];
    cluster
        .call_ok(0, Request::MemberUpdate { id: 2, peer_urls: peer_urls.clone(), address: None });
    let stored = cluster.member(0).state().membership.get(2).unwrap().peer_urls.clone();
    assert_eq!(stored, peer_urls);
}

#[test]
fn a_member_removed_while_down_exits_on_restart() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(9));
    let leader = cluster.leader().unwrap();
    let offline = (leader + 1) % 3;
    cluster.stop(offline);
    cluster.run(Duration::from_secs(2));
    cluster.call_ok(leader, Request::MemberRemove { id: offline as u64 + 1 });
    cluster.start(offline);
    cluster.run(Duration::from_secs(4));
    assert_eq!(cluster.member(offline).exit(), Some(super::super::Exit::Removed));
}

#[test]
fn a_member_joining_after_a_snapshot_gets_a_fresh_one() {
    let mut cluster = TestCluster::new(1);
    cluster.stop(0);
    (cluster.settings.snapshot_count, cluster.settings.catch_up_entries) = (10, 2);
    cluster.start(0);
    cluster.run(Duration::from_secs(9));
    for n in 0..30 {
        cluster.call_ok(0, put(&format!("k{n}"), "v", 0));
    }
    let host = cluster.add_host();
    let id = cluster.add_member(host, true).unwrap();
    cluster.join(host, id);
    cluster.run(Duration::from_secs(2));
    assert_eq!(cluster.hashes()[0], cluster.hashes()[1]);
    assert!(cluster.member(host).state().membership.get(id).is_some());
}
