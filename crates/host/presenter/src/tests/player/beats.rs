//! A step of a lesson with tasks plays what travelled in it, also from a learner in a program's
//! place, and an etcd member's request waits for the learner.

use orrery_view::beat::BeatKind;
use orrery_view::raft::{MemberAction, RaftAction};
use orrery_view::subject::{Location, Part};

use super::*;

const BINDING: &str = r#"echo '{"apiVersion":"v1","kind":"Binding","metadata":{"name":"web"},"target":{"name":"node-1"}}' | kubectl create -f -"#;

/// Returns the kind of each queued beat that travels, with the program at its end.
fn travelled(page: &Page) -> Vec<(BeatKind, Option<Part>)> {
    let beats = page.motion.queue.iter().filter(|it| it.row.is_some());
    let part = |it: &Location| if let Location::Part(_, part) = it { Some(*part) } else { None };
    beats.map(|it| (it.kind, part(&it.program))).collect()
}

#[test]
fn a_step_plays_its_own_beats_and_a_question_none() {
    let mut page = Page::opened(LESSON);
    page.watch();
    page.act(PlayerAction::Next);
    page.work();
    assert_eq!(travelled(&page), []);
    page.act(PlayerAction::Predict("2".into()));
    page.work();
    let scaled = travelled(&page);
    let controllers = Some(Part::Controllers);
    let start =
        [(BeatKind::Write, None), (BeatKind::Watch, controllers), (BeatKind::Write, controllers)];
    assert!(scaled.starts_with(&start), "{scaled:?}");
    assert!(scaled.contains(&(BeatKind::Write, Some(Part::Scheduler))), "{scaled:?}");
    page.act(PlayerAction::Next);
    page.work();
    assert_eq!(travelled(&page), []);
    page.act(PlayerAction::GoTo(1));
    page.work();
    assert_eq!(travelled(&page), scaled);
}

#[test]
fn the_learner_s_watch_and_binding_are_at_the_scheduler_s_place() {
    let lesson = format!(
        "cluster kubelets\nnodes 1\nstop kube-scheduler master\nwait 1s\naction\nshow you scheduler\n\
         $ kubectl run web --image=nginx\n$ {BINDING}\ngoal pod/default/web status.phase is Running\n"
    );
    let mut page = Page::opened(lesson);
    page.send(Intent::Run("kubectl get pods --watch".into()));
    page.play(1);
    for line in ["kubectl run web --image=nginx", BINDING] {
        page.send(Intent::Run(line.into()));
        page.play(10);
    }
    page.work();
    let you = Some(Part::Scheduler);
    let beats = travelled(&page);
    let start = [(BeatKind::Write, None), (BeatKind::Watch, you), (BeatKind::Write, you)];
    assert!(beats.starts_with(&start), "{beats:?}");
    assert!(beats.contains(&(BeatKind::Watch, Some(Part::Kubelet))), "{beats:?}");
}

#[test]
fn a_challenge_plays_nothing() {
    let mut page = Page::opened("example=image-pull");
    assert!(page.player.as_ref().unwrap().hides_causes);
    page.enter("kubectl create deployment extra --image=nginx");
    assert_eq!(travelled(&page), []);
}

#[test]
fn time_stands_still_until_the_learner_has_answered_a_request() {
    let lesson = "cluster etcd\nmasters 3\n$ etcdctl move-leader 3\nuntil 3 etcd leader is m3\n\
        etcd-flags election=2s spread=50s pre-vote=false check-quorum=false\netcd m3 crash-stop\n\
        wait 100ms\netcd m2 manual\netcd m1 timeout\nuntil etcd/m2 unanswered is m1\n\
        action\nshow raft\netcd m2 grant\ngoal etcd/m1 role is leader\n";
    let mut page = Page::opened(lesson);
    page.perform(Intent::Bench(true));
    let before = page.host.session.cluster().now();
    let run = |page: &mut Page| {
        page.send(Intent::Play);
        for _ in 0..200 {
            page.host.run(Duration::from_millis(100));
        }
        page.drain();
    };
    run(&mut page);
    assert_eq!(page.host.session.cluster().now(), before);
    let request = page.raft.manual.clone().unwrap().request.unwrap();
    assert_eq!(request.title[0], "m1 asks for your vote");
    assert_eq!(request.facts[2][0][1..], ["m1", "none"]);
    page.send(Intent::Raft(RaftAction::Member("m2".into(), MemberAction::Answer(true))));
    run(&mut page);
    assert_eq!(page.step().outcome, Some(Outcome::Solved));
    assert!(!page.raft.manual.clone().unwrap().request.unwrap().is_vote);
}

#[test]
fn a_second_command_of_the_solution_waits_for_the_first() {
    let lesson = "cluster bare\naction\n$ sleep 5\n$ kubectl create ns a\ngoal namespace/a\n";
    for (line, shells) in [("kubectl create ns a", 1), ("kubectl create ns b", 2)] {
        let mut page = Page::opened(lesson);
        for line in ["sleep 5", line] {
            page.send(Intent::Run(line.into()));
            page.play(1);
        }
        assert_eq!(page.host.session.cluster().terminal().shells().count(), shells, "{line}");
    }
}
