//! Seeded commands and faults, after which stories and captions are held against the cluster.

use super::*;
use crate::names::address_location;
use crate::narrator::{STEPS_MAX, stored};
use orrery_api::types::Pod;
use orrery_cluster::{PayloadSummary, Record};
use orrery_etcd::raft::MessageType;
use orrery_sim::RecordId;
use orrery_view::beat::{Beat, BeatKind};
use orrery_view::caption::CaptionKind;
use orrery_view::story::StoryAction;

/// Checks that a beat is the record that it names.
pub(super) fn check_beat(page: &Page, beat: &Beat) {
    let session = &page.host.session;
    let record = session.timeline().get(RecordId(beat.record)).expect("the beat has a record");
    let at = |address| address_location(address, session.cluster().topology());
    let is_server =
        |address| matches!(at(address), Location::Balancer | Location::Part(_, Part::Apiserver));
    let goes = |it: &orrery_cluster::Summary, from: &Location, to: &Location| {
        at(it.from) == *from && at(it.to) == *to
    };
    let is_outward = |it| beat.peers.iter().any(|peer| goes(it, &beat.program, peer));
    let is_inward = |it| beat.peers.iter().any(|peer| goes(it, peer, &beat.program));
    let is_raft = |it: &orrery_cluster::Summary, wanted| match it.said {
        PayloadSummary::Raft { kind, .. } => kind == wanted,
        _ => false,
    };
    let holds = match (beat.kind, &record.payload) {
        (BeatKind::Vote, Record::Message(it)) => {
            is_raft(it, MessageType::MsgVote) && is_outward(it)
        }
        (BeatKind::Ballot, Record::Message(it)) => {
            is_raft(it, MessageType::MsgVoteResp) && is_inward(it)
        }
        (BeatKind::Confirm, Record::Message(it)) => {
            is_raft(it, MessageType::MsgAppResp) && is_inward(it)
        }
        (
            BeatKind::Entry | BeatKind::Commit | BeatKind::Connect | BeatKind::Stuck,
            Record::Message(it),
        ) => is_outward(it),
        (BeatKind::Watch, Record::Message(it)) if beat.row.is_none() => {
            matches!(it.said, PayloadSummary::Events(..)) && is_inward(it)
        }
        (BeatKind::Check, Record::LoadBalancer(it)) => beat.peers == [at(it.backend)],
        (BeatKind::Lease, _) => {
            crate::records::written_key(record).is_some_and(|it| it.contains("/leases/"))
        }
        (BeatKind::Refused, Record::Broken { end, .. }) => at(*end) == beat.program,
        (BeatKind::Write | BeatKind::Refused | BeatKind::Request, Record::Message(it)) => {
            matches!(it.said, PayloadSummary::Request(_))
                && at(it.from) == beat.program
                && is_server(it.to)
        }
        (BeatKind::Watch, Record::Message(it)) => {
            let kind = &beat.row.as_ref().unwrap().kind;
            matches!(it.said, PayloadSummary::Events(_, of, ..) if of.info().kind == *kind)
                && at(it.to) == beat.program
                && is_server(it.from)
        }
        (BeatKind::Reply | BeatKind::Timeout, Record::Message(it)) => at(it.to) == beat.program,
        (BeatKind::Call, Record::Kubelet(_, it)) => {
            Location::part(it.node(), Part::Kubelet) == beat.program
        }
        (BeatKind::Missed, it) => crate::records::written_key(record).is_some() && it.is_of_story(),
        (BeatKind::Conclusion | BeatKind::Wait, _) => true,
        _ => false,
    };
    assert!(holds, "{beat:?} is not {:?}", record.payload);
}

/// Checks what a step's label claims, in the cluster of its last frame.
fn check_step(page: &Page, step: &Step) {
    let Some(story) = step.story() else { return };
    let text = plain(&story.text[0]);
    assert_eq!(page.sentence(), text);
    assert_eq!(page.clock.position, step.position, "{text}");
    let cluster = page.host.session.cluster();
    if let Some(census) = &story.census {
        let own = page.picture.pods.values().filter(|it| it.owner.id == census.workload);
        let ready = own.filter(|it| it.look == PodDisplayState::Ready).count();
        assert_eq!(census.ready as usize, ready, "{text}");
    }
    let Some(id) = story.objects.first() else { return };
    let object = stored(cluster, id);
    let pod = object.and_then(|it| it.get::<Pod>());
    let is_leaving = object.is_none_or(|it| it.meta().deletion_timestamp.is_some());
    let actor = step.locations.first();
    let is_on_actor =
        |pod: &Pod| actor == Some(&Location::part(&pod.spec.node_name, Part::Kubelet));
    let holds = match (story.label[0].as_str(), id.kind.as_str()) {
        ("Pods", _) => {
            pod.is_some()
                && actor.is_some_and(|it| it.is_like(&Location::part("", Part::Controllers)))
        }
        ("Schedule", _) => {
            pod.is_some_and(|it| story.chosen_node.as_deref().unwrap_or("") == it.spec.node_name)
        }
        ("Start" | "Restart" | "Pull image" | "Exit" | "Probe", _) => pod.is_some_and(is_on_actor),
        ("Ready", "Pod") => pod.is_some_and(|it| it.is_ready() && is_on_actor(it)),
        ("Not ready", "Pod") => pod.is_some_and(|it| !it.is_ready()),
        ("Complete", "Pod") => pod.is_some_and(|it| it.status.phase == "Succeeded"),
        ("Delete" | "Evict" | "Stop", _) => is_leaving,
        _ => true,
    };
    assert!(holds, "{text}: {object:?}");
}

/// Checks the open story: every frame forward, and then every last frame backward.
pub(super) fn check_story(page: &mut Page) {
    let steps = page.steps();
    assert!((1..=STEPS_MAX).contains(&steps.len()), "{}", steps.len());
    let mut shown = 0;
    for (at, step) in steps.iter().enumerate() {
        assert!(step.beats.is_sorted_by_key(|beat| beat.record), "{step:#?}");
        for beat in (0..step.beats.len()).map(Some).chain([None]) {
            page.perform(Intent::Story(StoryAction::Show { step: at, beat }));
            assert_eq!(page.motion.running.as_ref(), beat.map(|it| &step.beats[it]));
            assert!(page.clock.position >= shown, "a story never goes back: {step:#?}");
            shown = page.clock.position;
        }
        step.beats.iter().for_each(|beat| check_beat(page, beat));
        check_step(page, step);
    }
    for (at, step) in steps.iter().enumerate().rev().step_by(3) {
        page.perform(Intent::Story(StoryAction::Show { step: at, beat: None }));
        check_step(page, step);
    }
}

/// Checks that a calm caption has no fault beneath it.
fn check_caption(page: &mut Page) {
    let text = page.sentence();
    assert!(!text.is_empty());
    if page.headline.kind == CaptionKind::Fault {
        return;
    }
    let problems = page.panel(&Topic::Application);
    assert_eq!(problems.problems().next(), None, "{text}");
    let cluster = page.host.session.cluster();
    let topology = cluster.topology();
    let machines = topology.hosts().take_while(|host| *host < topology.balancer());
    assert!(machines.into_iter().all(|host| cluster.is_powered(host)), "{text}");
    assert!(cluster.stopped().next().is_none() && page.picture.cuts.is_empty(), "{text}");
    if let Some(count) = text.strip_prefix("All ").and_then(|it| it.split(' ').next()) {
        let ready = page.own_pods().filter(|it| it.look == PodDisplayState::Ready);
        assert_eq!(ready.count().to_string(), count, "{text}");
    }
}

fn act(page: &mut Page, rng: &mut Rng) {
    let mut pick = |all: &[&'static str]| all[rng.below(all.len() as u64) as usize];
    let name = pick(&["web", "api"]);
    let node = pick(&["node-1", "node-2", "node-3"]);
    let master = pick(&["master-1", "master-2", "master-3"]);
    let image = pick(&["nginx:1.27", "nginx:1.28", "nginx:no-such-tag", "busybox"]);
    let count = pick(&["0", "1", "4", "9"]);
    let line = match rng.below(20) {
        0 => return page.perform(Intent::Fault(Fault::StopHost(node.into()))),
        1 => return page.perform(Intent::Fault(Fault::StopHost(master.into()))),
        2 => return page.perform(Intent::Fault(Fault::Isolate(node.into()))),
        3 => {
            return page
                .perform(Intent::Fault(Fault::StopPart(Location::part(master, Part::Scheduler))));
        }
        4 => {
            return page
                .perform(Intent::Fault(Fault::StopPart(Location::part(node, Part::Kubelet))));
        }
        5..=8 => return page.perform(Intent::Fault(Fault::HealAll)),
        9 => format!("kubectl create deployment {name} --image={image} --replicas=2"),
        10 | 11 => format!("kubectl scale deployment {name} --replicas={count}"),
        12 => format!("kubectl set image deployment/{name} '*={image}'"),
        13 => format!("kubectl rollout undo deployment/{name}"),
        14 => "kubectl delete --wait=false $(kubectl get pods -o name | head -1)".to_owned(),
        15 => format!(
            "kubectl drain {node} --ignore-daemonsets --timeout=20s; kubectl uncordon {node}"
        ),
        16 => format!("kubectl expose deployment {name} --port=80"),
        17 => format!("kubectl create job once-{count} --image=busybox -- sleep {count}"),
        18 => format!("kubectl delete deployment {name}"),
        _ => "kubectl get pods".to_owned(),
    };
    page.run(&line);
}

#[test]
fn stories_and_captions_hold_after_random_commands_and_faults() {
    for seed in orrery_testkit::seeds("STORIES", 4) {
        let mut rng = Rng::new(seed);
        let mut page = Page::of(Config::teaching(seed));
        page.run_for("kubectl create deployment web --image=nginx:1.27 --replicas=3", 12);
        for _ in 0..10 {
            act(&mut page, &mut rng);
            for seconds in [1, 1 + rng.below(30)] {
                page.play(seconds);
                check_caption(&mut page);
            }
            let Some(subject) = page.narration.as_ref().map(|it| it.subject.clone()) else {
                continue;
            };
            println!("seed {seed}: {subject:?} {}", page.sentence());
            let branches = page.host.session.branches().len();
            page.perform(Intent::Story(StoryAction::Open(subject)));
            check_story(&mut page);
            page.perform(Intent::Story(StoryAction::End));
            assert!(
                page.host.session.is_at_head() && page.host.session.branches().len() == branches
            );
        }
    }
}
