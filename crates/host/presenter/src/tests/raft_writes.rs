//! The outcomes in the Raft view's list of writes, held against what etcd stores.

use orrery_view::raft::WriteOutcome;

use super::raft_sandbox::{sandbox, split};
use super::*;

fn listed(page: &Page) -> Vec<String> {
    page.raft.writes.iter().map(|write| format!("{} {}", write.label, write.text[0])).collect()
}

fn wait(page: &mut Page, micros: u64) {
    page.perform(Intent::SkipAhead(Duration::from_micros(micros)));
}

#[test]
fn a_write_to_the_minority_is_named_as_lost_and_rewinds() {
    let mut page = sandbox(1, 3);
    split(&mut page);
    page.perform(Intent::Raft(RaftAction::Write));
    let proposed = page.clock.position;
    page.step_until("The write x=1 is lost");
    assert_eq!(page.raft.lost_entries().len(), 1);
    page.perform(Intent::Raft(RaftAction::Write));
    page.step_until("Response");
    page.send(Intent::Fault(Fault::HealAll));
    page.step_until("That removes the lost write x=1.");
    assert_eq!(listed(&page), ["x=1 lost", "x=2 committed"]);
    page.seek(SeekTo::Position(proposed));
    assert_eq!(listed(&page), ["x=1 pending"]);
}

#[test]
fn a_write_that_has_timed_out_can_still_commit() {
    let mut page = sandbox(1, 3);
    for follower in ["m1", "m2"] {
        page.send(Intent::Raft(RaftAction::Member(follower.into(), MemberAction::Crash)));
    }
    page.perform(Intent::Raft(RaftAction::Write));
    page.play(6);
    assert_eq!(listed(&page), ["x=1 timed out, may still commit"]);
    page.send(Intent::Raft(RaftAction::Member("m1".into(), MemberAction::Start)));
    page.step_until("x=1 takes effect although it has timed out");
    assert_eq!(listed(&page), ["x=1 timed out, but committed"]);
}

#[test]
fn a_write_is_refused_before_its_proposal_or_when_it_is_applied() {
    let mut page = sandbox(1, 3);
    page.run("etcdctl put '' 1");
    assert_eq!(page.caption(), "etcd refuses the write =1 (etcdserver: key is not provided).");
    page.play(1);
    page.run_for("etcdctl put a 1 --lease=1f", 1);
    assert_eq!(listed(&page)[1], "a=1 refused (etcdserver: requested lease not found)");
}

fn random_fault(page: &Page, rng: &mut Rng) -> Intent {
    let members = &page.raft.members;
    let member = members[rng.below(members.len() as u64) as usize].name.clone();
    let leader = page.raft.leader().map_or(member.clone(), |it| it.name.clone());
    Intent::Raft(match rng.below(8) {
        0 => RaftAction::Member(leader, MemberAction::Crash),
        1 => RaftAction::Member(member, MemberAction::Pause),
        2 => RaftAction::Member(member, MemberAction::SlowDisk(100)),
        3 | 4 => RaftAction::Groups(page.raft.split().into()),
        _ => return Intent::Fault(Fault::HealAll),
    })
}

#[test]
fn etcd_finally_holds_exactly_the_writes_that_were_called_committed() {
    let mut seen = BTreeSet::new();
    for seed in orrery_testkit::seeds("RAFT_WRITES", 12) {
        let members = [3, 5][seed as usize % 2];
        let mut page = sandbox(seed, members);
        let mut rng = Rng::new(seed);
        // The first outcome other than pending that the page showed for each write.
        let mut decided = BTreeMap::new();
        for key in 0..20 {
            let member = 1 + rng.below(members.into());
            page.run(&format!("etcdctl put k{key} v --endpoints=m{member}:2379"));
            for micros_max in [4_000, 3_000_000] {
                wait(&mut page, rng.below(micros_max));
                page.send(random_fault(&page, &mut rng));
                for write in
                    page.raft.writes.iter().filter(|it| it.outcome != WriteOutcome::Pending)
                {
                    decided.entry(write.label.clone()).or_insert(write.outcome);
                }
            }
            wait(&mut page, 5_500_000);
        }
        page.send(Intent::Fault(Fault::HealAll));
        wait(&mut page, 30_000_000);
        let store = page.host.session.cluster().store().unwrap();
        let committed = page.raft.writes.iter().filter(|it| it.outcome == WriteOutcome::Committed);
        assert_eq!(committed.count(), store.len(), "seed {seed}: {:?}", listed(&page));
        for write in &page.raft.writes {
            let is_stored = store.get(write.label.trim_end_matches("=v")).is_some();
            let expected = if is_stored { WriteOutcome::Committed } else { WriteOutcome::Lost };
            assert_eq!(write.outcome, expected, "seed {seed}: {write:?}");
            let first = decided.get(&write.label);
            assert!(first.is_none_or(|it| *it == expected), "seed {seed}: {write:?} was {first:?}");
            seen.insert(expected);
        }
    }
    assert_eq!(seen, [WriteOutcome::Committed, WriteOutcome::Lost].into());
}
