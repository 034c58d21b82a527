//! Seeded lasting faults, under which the masters' picture and its lanes are held against the
//! cluster every half second.

use orrery_api::types::Lease;
use orrery_api::{Key, Resource};
use orrery_cluster::{Cluster, Record, port};
use orrery_etcd::raft::Role;
use orrery_view::masters::duties::Duty;
use orrery_view::masters::{ControlPlane, ELECTED, Program};
use orrery_view::story::StoryAction;

use super::*;

const STRIDE: Duration = Duration::from_millis(500);
/// The strides after a fault within which an election ends, or a leader steps down.
const SETTLING: usize = 16;

fn fault(rng: &mut Rng, masters: u64) -> Fault {
    let mut master = || smol_str::format_smolstr!("master-{}", rng.below(masters) + 1);
    let [one, other] = [master(), master()];
    match rng.below(8) {
        0 | 1 => Fault::StopHost(one),
        2 => Fault::StartHost(one),
        3 => Fault::Isolate(one),
        4 if one != other => Fault::CutLink(one, other),
        5 => Fault::HealAll,
        _ => Fault::StopPart(Location::Part(one, Part::MASTER[rng.below(4) as usize])),
    }
}

/// Returns the masters that hold the three duties, as their programs say.
fn holders(cluster: &Cluster) -> [Option<u8>; 3] {
    let masters = || 0..cluster.topology().masters();
    let leading =
        masters().filter(|at| cluster.etcd(*at).is_some_and(|it| it.node().role() == Role::Leader));
    [
        leading.max_by_key(|at| cluster.etcd(*at).map(|it| it.node().term())),
        masters().find(|at| cluster.scheduler(*at).is_some_and(|it| it.is_leading())),
        masters().find(|at| cluster.controller_manager(*at).is_some_and(|it| it.is_leading())),
    ]
}

fn check_leases(cluster: &Cluster, plane: &ControlPlane) {
    for (program, part) in ELECTED.iter().enumerate() {
        let key = Key::new("kube-system", part.program());
        let stored = crate::lookup::stored(cluster.store().unwrap().keys(), Resource::LEASES, &key);
        let spec = &stored.unwrap().get::<Lease>().unwrap().spec;
        let Some(lease) = plane.leases[program] else {
            assert_eq!(spec.holder_identity.as_deref(), Some(""));
            continue;
        };
        assert!(
            spec.holder_identity.as_ref().unwrap().starts_with(&*plane.masters[lease.holder].name)
        );
        let age = cluster.now().since(spec.renew_time.unwrap().time()).as_secs_f64();
        match lease.left {
            None => assert!(age < 3.0 && holders(cluster)[program + 1] == Some(lease.holder as u8)),
            Some(left) => assert!((f64::from(left) - (15.0 - age).max(0.0)).abs() <= 1.0),
        }
        let active = plane.masters.iter().filter(|it| it.programs[program] == Program::Active);
        assert_eq!(active.count(), usize::from(lease.left.is_none()));
    }
}

/// Checks that a kubelet's messages since a record have arrived where its cable ends.
fn check_cables(
    page: &Page,
    before: &ControlPlane,
    plane: &ControlPlane,
    since: orrery_sim::RecordId,
) {
    let topology = page.host.session.cluster().topology();
    for record in crate::records::since(&page.host.session, since) {
        let Record::Message(message) = &record.payload else { continue };
        let worker =
            plane.workers.iter().position(|it| it.name == *topology.name(message.from.host));
        let Some(at) = worker
            .filter(|_| (message.from.port, message.to.port) == (port::KUBELET, port::APISERVER))
        else {
            continue;
        };
        if before.workers[at].cable == plane.workers[at].cable {
            let cable = plane.workers[at].cable.unwrap();
            assert!(
                cable.master.is_none_or(|it| it == usize::from(message.to.host.0)),
                "{cable:?}"
            );
        }
    }
    for cable in plane.workers.iter().filter_map(|it| it.cable).filter(|it| !it.is_broken) {
        assert!(plane.masters[cable.master.unwrap()].has_apiserver);
    }
}

/// Checks each lane against the holders that were seen at each stride.
fn check_lanes(page: &Page, seen: &[(Duration, [Option<u8>; 3])]) {
    for (at, duty) in [Duty::EtcdLeader, Duty::Scheduler, Duty::Controllers].iter().enumerate() {
        let lane = page.duties.lanes.iter().find(|it| it.duty == *duty).unwrap();
        for span in &lane.spans {
            for (time, holders) in seen.iter().filter(|it| span.from < it.0 && it.0 < span.to) {
                let name = holders[at].map(|it| smol_str::format_smolstr!("master-{}", it + 1));
                assert_eq!(
                    span.holder,
                    name,
                    "{duty:?} at {time:?}: {lane:?} {:?}",
                    page.host
                        .session
                        .commands()
                        .iter()
                        .map(|it| format!("{} {:?}", it.command, it.at.time))
                        .collect::<Vec<_>>()
                );
            }
        }
    }
}

fn run(seed: u64) {
    let masters = if seed.is_multiple_of(2) { 3 } else { 5 };
    let mut rng = Rng::new(seed);
    let mut page = Page::after_script(format!(
        "cluster kubeadm\nmasters {masters}\nnodes 3\nseed {seed}\nwait 30s\n"
    ));
    page.perform(Intent::Duties(true));
    let mut seen = Vec::new();
    for _ in 0..4 {
        page.perform(Intent::Fault(fault(&mut rng, masters)));
        let command = page.host.session.commands().len() as u32 - 1;
        for stride in 0..40 + rng.below(60) as usize {
            let before = page.masters.clone().unwrap();
            let since = page.host.session.cluster().next_record();
            page.send(Intent::Play);
            page.let_pass(STRIDE);
            page.perform(Intent::Pause);
            let cluster = page.host.session.cluster();
            let plane = &page.masters.clone().unwrap().plane;
            assert_eq!(plane.leader, holders(cluster)[0].map(usize::from));
            if stride >= SETTLING && plane.cuts.len() < 2 {
                assert_eq!(plane.quorum.is_met(), plane.leader.is_some(), "{plane:#?}");
            }
            check_leases(cluster, plane);
            check_cables(&page, &before.plane, plane, since);
            seen.push((page.clock.time, holders(cluster)));
        }
        check_lanes(&page, &seen);
        if page.narration.as_ref().is_some_and(|it| it.subject == Subject::Command(command))
            && seed < 2
        {
            let now = page.clock.position;
            page.perform(Intent::Story(StoryAction::Open(Subject::Command(command))));
            story_truth::check_story(&mut page);
            page.perform(Intent::Story(StoryAction::End));
            page.seek(SeekTo::Position(now));
            // A position is that of an event, which is a little before the stride's end.
            seen.retain(|it| it.0 <= page.clock.time);
        }
    }
}

#[test]
fn crown_majority_cables_leases_and_gaps_agree_with_the_cluster() {
    orrery_testkit::seeds("MASTERS", 4).for_each(run);
}
