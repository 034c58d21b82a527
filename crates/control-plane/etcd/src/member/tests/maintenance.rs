//! Maintenance tests: quota, alarms, defragmentation, hashes and snapshots.

use super::*;
use crate::alarm::{Alarm, AlarmKind};
use crate::rpc::Status;

fn status(cluster: &mut TestCluster, at: usize) -> Status {
    match cluster.call_ok(at, Request::Status) {
        Reply::Status(status) => *status,
        other => panic!("{other:?}"),
    }
}

fn hash(cluster: &mut TestCluster, at: usize, revision: u64) -> u32 {
    match cluster.call_ok(at, Request::HashKv { revision }) {
        Reply::HashKv(hash) => hash.hash,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_full_database_rejects_puts_until_defragmented_and_disarmed() {
    let mut cluster = TestCluster::new(3);
    (0..3).for_each(|at| cluster.stop(at));
    cluster.settings.quota_bytes = 30_000;
    (0..3).for_each(|at| cluster.start(at));
    cluster.run(Duration::from_secs(3));
    let mut error = None;
    for n in 0..200 {
        error = cluster.call(0, put("k", &format!("{n} {}", "v".repeat(100)), 0)).err();
        if error.is_some() {
            break;
        }
    }
    assert_eq!(error.unwrap().to_string(), "etcdserver: mvcc: database space exceeded");
    let alarm = Alarm { member: 1, kind: AlarmKind::NoSpace };
    assert_eq!(status(&mut cluster, 1).errors, ["memberID:1 alarm:NOSPACE "]);
    assert_eq!(cluster.call(2, put("k", "v", 0)).map(drop), Err(Error::NoSpace));
    cluster.call_ok(1, Request::Txn(Txn::of(vec![Op::Delete { range: KeyRange::one("k") }])));
    let revision = cluster.member(0).state().store.revision();
    cluster.call_ok(0, Request::Compact { revision });
    let before = status(&mut cluster, 0);
    assert!(before.db_bytes > before.db_bytes_in_use, "the file does not shrink by itself");
    for at in 0..3 {
        cluster.call_ok(at, Request::Defragment);
        let after = status(&mut cluster, at);
        assert_eq!(after.db_bytes, after.db_bytes_in_use);
    }
    assert_eq!(cluster.call(2, put("k", "v", 0)).map(drop), Err(Error::NoSpace));
    let Reply::Alarms(disarmed) = cluster.call_ok(0, Request::Disarm(vec![alarm])) else {
        panic!()
    };
    assert_eq!(disarmed, [alarm]);
    cluster.call_ok(2, put("k", "v", 0));
}

#[test]
fn a_full_disk_raises_the_same_alarm() {
    let mut cluster = TestCluster::new(1);
    cluster.run(Duration::from_secs(3));
    cluster.push(Duration::ZERO, 0, Input::Fault(Fault::FullDisk(true)));
    assert_eq!(cluster.call(0, put("k", "v", 0)).map(drop), Err(Error::NoSpace));
    let Reply::Alarms(alarms) = cluster.call_ok(0, Request::Alarms) else { panic!() };
    assert_eq!(alarms, [Alarm { member: 1, kind: AlarmKind::NoSpace }]);
}

#[test]
fn hashes_detect_corruption() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(3));
    for n in 0..5 {
        cluster.call_ok(0, put(&format!("k{n}"), "v", 0));
    }
    let hashes: Vec<u32> = (0..3).map(|at| hash(&mut cluster, at, 0)).collect();
    assert!(hashes.iter().all(|hash| *hash == hashes[0]));
    cluster.push(Duration::ZERO, 1, Input::Fault(Fault::CorruptData));
    cluster.call_ok(0, put("other", "v", 0));
    let corrupted: Vec<u32> = (0..3).map(|at| hash(&mut cluster, at, 7)).collect();
    assert_eq!(corrupted[0], corrupted[2]);
    assert_ne!(corrupted[0], corrupted[1], "the corruption does not spread");
    assert_eq!(hash(&mut cluster, 0, 6), hashes[0], "an old revision keeps its hash");
}

#[test]
fn a_cluster_is_restored_from_a_snapshot() {
    let mut cluster = TestCluster::new(3);
    cluster.run(Duration::from_secs(3));
    cluster.call_ok(0, put("k", "saved", 0));
    let Reply::Snapshot(backup) = cluster.call_ok(0, Request::Snapshot) else { panic!() };
    assert_eq!(backup.status().revision, 2);
    cluster.call_ok(0, put("k", "lost", 0));
    assert!(backup.corrupted().restore().is_err());
    (0..3).for_each(|at| cluster.stop(at));
    for at in 0..3 {
        let disk = Disk::restored(at as u64 + 1, &cluster.initial_members, &backup).unwrap();
        cluster.members[at] = Err(Box::new(disk));
        cluster.start(at);
    }
    cluster.run(Duration::from_secs(4));
    let Reply::Ranged(found) = cluster.call_ok(0, range("k", 0, false)) else { panic!() };
    assert_eq!(found.kvs[0].value, "saved");
    cluster.call_ok(0, put("k", "on", 0));
    assert!(cluster.hashes().iter().all(|hash| hash.0 == 3));
}

#[test]
fn an_unreadable_disk_ends_the_process() {
    let mut cluster = TestCluster::new(1);
    cluster.run(Duration::from_secs(3));
    cluster.stop(0);
    if let Err(disk) = &mut cluster.members[0] {
        disk.corrupt();
    }
    cluster.start(0);
    assert_eq!(cluster.member(0).exit(), Some(super::super::Exit::Unreadable));
}

#[test]
fn periodic_check_raises_a_corrupt_alarm() {
    let mut cluster = TestCluster::new(3);
    (0..3).for_each(|at| cluster.stop(at));
    cluster.settings.corrupt_check = Some(Duration::from_secs(5));
    (0..3).for_each(|at| cluster.start(at));
    cluster.run(Duration::from_secs(4));
    cluster.call_ok(0, put("k", "v", 0));
    let corrupted = (cluster.leader().unwrap() + 1) % 3;
    cluster.push(Duration::ZERO, corrupted, Input::Fault(Fault::CorruptData));
    cluster.run(Duration::from_secs(7));
    let alarm = Alarm { member: corrupted as u64 + 1, kind: AlarmKind::Corrupt };
    assert_eq!(status(&mut cluster, 0).errors, [alarm.to_string()]);
    assert_eq!(cluster.call(0, put("k", "v", 0)).map(drop), Err(Error::Corrupt));
    assert_eq!(cluster.call(0, range("k", 0, false)).map(drop), Err(Error::Corrupt));
    cluster.call_ok(0, Request::Disarm(vec![alarm]));
}

#[test]
fn a_corrupt_member_exits_on_the_initial_check() {
    let mut cluster = TestCluster::new(3);
    cluster.settings.initial_corrupt_check = true;
    cluster.run(Duration::from_secs(3));
    cluster.call_ok(0, put("k", "v", 0));
    for (at, expected) in [(1, None), (2, Some(super::super::Exit::Inconsistent))] {
        if expected.is_some() {
            cluster.push(Duration::ZERO, at, Input::Fault(Fault::CorruptData));
            cluster.run(Duration::from_millis(10));
        }
        cluster.stop(at);
        cluster.start(at);
        cluster.run(Duration::from_secs(1));
        assert_eq!(cluster.member(at).exit(), expected);
    }
}
