//! Lease tests: TTLs, attached keys and expiry by the leader.

use super::*;

fn grant(cluster: &mut TestCluster, at: usize, ttl_secs: u64) -> i64 {
    match cluster.call_ok(at, Request::LeaseGrant { ttl_secs }) {
        Reply::Granted { id, .. } => id,
        other => panic!("{other:?}"),
    }
}

/// Returns the remaining seconds and the number of attached keys; `None` if the lease is gone.
fn remaining(cluster: &mut TestCluster, at: usize, id: i64) -> Option<(u64, usize)> {
    match cluster.call_ok(at, Request::LeaseTimeToLive { id, keys: true }) {
        Reply::TimeToLive(lease) => lease.map(|lease| (lease.left_secs, lease.keys.len())),
        other => panic!("{other:?}"),
    }
}

fn key_exists(cluster: &TestCluster, key: &str) -> bool {
    let mut running = cluster.members.iter().flatten();
    running.all(|member| member.state().store.get(key).is_some())
}

#[test]
fn expired_lease_deletes_its_keys() {
    let mut cluster = TestCluster::new(1);
    cluster.run(Duration::from_secs(3));
    cluster.send(0, 1, Request::LeaseGrant { ttl_secs: 5 });
    cluster.run(Duration::from_secs(1));
    let Some(Ok(Reply::Granted { id, .. })) = cluster.result(1).cloned() else { panic!() };
    let put = Op::Put { key: "k".into(), value: "v".into(), lease: id };
    cluster.send(0, 2, Request::Txn(Txn::of(vec![put.clone()])));
    cluster.run(Duration::from_secs(1));
    let exists = |cluster: &TestCluster| {
        cluster.members[0].as_ref().unwrap().state().store.get("k").is_some()
    };
    assert!(exists(&cluster));
    cluster.run(Duration::from_secs(5));
    assert!(!exists(&cluster));
    cluster.send(0, 3, Request::Txn(Txn::of(vec![put])));
    cluster.run(Duration::from_secs(1));
    assert!(matches!(cluster.result(3), Some(Err(Error::LeaseNotFound))));
}

#[test]
fn keep_alive_renews_a_lease() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(3));
    let follower = (cluster.leader().unwrap() + 1) % 3;
    let id = grant(&mut cluster, follower, 5);
    cluster.call_ok(follower, put("k", "v", id));
    for _ in 0..4 {
        cluster.run(Duration::from_secs(3));
        let kept = cluster.call_ok(follower, Request::LeaseKeepAlive { id });
        assert!(matches!(kept, Reply::KeptAlive(Some(5))), "{kept:?}");
    }
    assert_eq!(remaining(&mut cluster, follower, id), Some((4, 1)));
    cluster.run(Duration::from_secs(6));
    assert_eq!(remaining(&mut cluster, follower, id), None);
    let kept = cluster.call_ok(follower, Request::LeaseKeepAlive { id });
    assert!(matches!(kept, Reply::KeptAlive(None)), "{kept:?}");
    assert!(!key_exists(&cluster, "k"));
}

#[test]
fn a_new_leader_extends_leases() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(3));
    let old = cluster.leader().unwrap();
    let id = grant(&mut cluster, old, 10);
    cluster.call_ok(old, put("k", "v", id));
    cluster.run(Duration::from_secs(8));
    cluster.stop(old);
    cluster.run(Duration::from_secs(4));
    assert!(key_exists(&cluster, "k"), "the new leader restarted the TTL");
    let new = cluster.leader().unwrap();
    assert!(remaining(&mut cluster, new, id).unwrap().0 > 6);
    cluster.run(Duration::from_secs(12));
    assert!(!key_exists(&cluster, "k"));
}

#[test]
fn leases_do_not_expire_without_a_leader() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(3));
    let id = grant(&mut cluster, 0, 3);
    cluster.call_ok(0, put("k", "v", id));
    cluster.stop(1);
    cluster.stop(2);
    cluster.run(Duration::from_secs(20));
    assert!(key_exists(&cluster, "k"));
    cluster.send(0, 1, Request::LeaseKeepAlive { id });
    cluster.run(Duration::from_secs(8));
    assert!(matches!(cluster.result(1), Some(Err(Error::Timeout))));
    cluster.start(1);
    cluster.run(Duration::from_secs(12));
    assert!(!key_exists(&cluster, "k"));
}

#[test]
fn leases_are_listed_and_bounded() {
    let mut cluster = TestCluster::new(1);
    cluster.run(Duration::from_secs(3));
    let one = grant(&mut cluster, 0, 60);
    let other = grant(&mut cluster, 0, 0);
    assert_eq!(
        remaining(&mut cluster, 0, other).map(|(remaining, _)| remaining),
        Some(1),
        "no less than 2 s"
    );
    let Reply::Leases(listed) = cluster.call_ok(0, Request::Leases) else { panic!() };
    assert!(listed.contains(&one) && listed.contains(&other) && listed.len() == 2);
    cluster.call_ok(0, Request::LeaseRevoke { id: one });
    let again = cluster.call(0, Request::LeaseRevoke { id: one });
    assert_eq!(again.map(drop), Err(Error::LeaseNotFound));
    let long = cluster.call(0, Request::LeaseGrant { ttl_secs: 9_000_000_001 });
    assert_eq!(long.map(drop), Err(Error::LeaseTtlTooLarge));
}

/// The lease expires even though it cannot be revoked without a quorum.
#[test]
fn an_expired_lease_cannot_be_renewed() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(3));
    let leader = cluster.leader().unwrap();
    let id = grant(&mut cluster, leader, 2);
    let later = grant(&mut cluster, leader, 60);
    let sooner = grant(&mut cluster, leader, 30);
    let listed = cluster.call_ok(leader, Request::Leases);
    assert!(matches!(&listed, Reply::Leases(ids) if *ids == [id, sooner, later]), "{listed:?}");
    cluster.run(Duration::from_millis(1100));
    (0..3).filter(|at| *at != leader).for_each(|at| cluster.stop(at));
    cluster.run(Duration::from_millis(150));
    assert!(cluster.member(leader).state().lessor.exists(id));
    let kept = cluster.call_ok(leader, Request::LeaseKeepAlive { id });
    assert!(matches!(kept, Reply::KeptAlive(None)), "{kept:?}");
    assert_eq!(remaining(&mut cluster, leader, id), None);
    assert!(remaining(&mut cluster, leader, later).is_some());
}
