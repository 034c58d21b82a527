//! Tests of stepping through lessons and cause chains.

use super::*;

#[test]
fn causes_stay_while_rewinding_along_them() {
    let mut page = Page::with_storefront();
    let pod = page.picture.pods.values().find(|pod| pod.namespace == "default").unwrap().subject();
    page.send(Intent::Select(Some(pod)));
    let causes = page.inspector.clone().unwrap().causes;
    page.seek(SeekTo::Position(causes[0].position));
    let view = page.details();
    assert!(view.gone, "the pod does not exist yet");
    assert_eq!(view.causes, causes);
}

#[test]
fn lesson_starts_at_its_first_step_and_is_saved() {
    let mut page = Page::opened("example=spread");
    assert_eq!(page.steps().len(), 5);
    assert_eq!(page.clock.position, page.steps()[0].position);
    page.perform(Intent::Beat { back: false });
    assert_eq!(page.clock.position, page.steps()[1].position);
    let workspace = Workspace { selected: Some(Subject::Script), ..Workspace::default() };
    let saved = page.host.save(&workspace, OpenAt::Current);
    let steps = page.steps();
    let position = page.clock.position;
    let other = Page::opened(saved.hash);
    assert_eq!((other.steps(), other.clock.position), (steps, position));
}

#[test]
fn autoplay_is_evenly_paced_and_stops_at_the_last_step() {
    let mut page = Page::opened("example=spread");
    let walkthrough = page.story.clone().unwrap();
    page.send(Intent::Play);
    let mut positions = Vec::new();
    let frame = Duration::from_millis(100);
    for _ in 0..1000 {
        if page.host.speed().is_none() {
            break;
        }
        page.host.run(frame);
        page.drain();
        positions.push(page.clock.position);
    }
    assert!(!page.clock.playing);
    for step in &walkthrough.steps[1..] {
        let frames = positions.iter().filter(|position| **position == step.position).count();
        assert!((69..=72).contains(&frames), "{frames} frames of 0.1 s at {}", step.position);
    }
    // After the last step, Play runs the simulation normally.
    page.play(1);
    assert!(page.clock.position > walkthrough.steps.last().unwrap().position);
}

#[test]
fn deselecting_returns_to_the_lesson() {
    let mut page = Page::opened("example=spread");
    let subject = |page: &Page| page.inspector.as_ref().map(|view| view.subject.clone());
    page.send(Intent::Select(Some(ObjectId::node("node-1").into())));
    assert_eq!(subject(&page), Some(ObjectId::node("node-1").into()));
    page.send(Intent::Select(None));
    assert_eq!(subject(&page), Some(Subject::Script));
    page.send(Intent::Select(None));
    assert_eq!(subject(&page), Some(Subject::Script));
    page.send(Intent::Player(orrery_view::player::PlayerAction::Leave));
    assert_eq!((subject(&page), page.player.is_none()), (None, true));
}

fn stored_lesson(name: &str) -> Page {
    let path = orrery_testkit::recordings("stored").join(format!("0.10.1/{name}.case"));
    Page::opened(std::fs::read_to_string(path).unwrap())
}

#[test]
fn a_stored_lesson_keeps_its_stages_and_choices() {
    let mut page = stored_lesson("choices");
    let mut at = |step: usize| {
        page.seek(SeekTo::Step(step));
        let lesson = page.player.clone().unwrap();
        (lesson.steps(), lesson.step.focus.choice.to_string(), lesson.step.focus.stages.join(" "))
    };
    assert_eq!(at(1), (vec![0, 1, 2], "selector: none".into(), "request filter".into()));
    assert_eq!(at(2), (vec![0, 1, 2], "selector: none".into(), "score bind".into()));
    assert_eq!(at(3), (vec![0, 3], "selector: disk=ssd".into(), String::new()));
}

#[test]
fn a_stored_lesson_stops_at_the_very_write_and_plays_its_beats() {
    let mut page = stored_lesson("beats");
    let stored = |page: &Page, resource| {
        let all = crate::lookup::all_served(page.host.session.cluster(), resource);
        all.filter(|it| it.namespace() == "default").count()
    };
    assert_eq!(stored(&page, orrery_api::Resource::REPLICASETS), 0);
    page.seek(SeekTo::Step(1));
    assert_eq!(stored(&page, orrery_api::Resource::PODS), 0);
    let labels = |step: &Step| step.beats.iter().map(|it| it.label[0].to_string()).collect();
    let labels: Vec<Vec<String>> = page.steps().iter().map(labels).collect();
    assert_eq!(labels[0], ["new Deployment"]);
    assert_eq!(labels[1], ["new Deployment", "needs a ReplicaSet", "new ReplicaSet"]);
}

#[test]
fn a_stored_lesson_leaves_out_the_logs() {
    use orrery_view::focus::Part;
    let focus = stored_lesson("members").player.unwrap().step.focus.clone();
    assert!(focus.asks_for(Part::Etcd) && !focus.shows(Part::Log));
}

#[test]
fn a_lesson_opens_at_the_first_of_the_steps_that_share_a_moment() {
    let page = Page::opened("example=scheduler");
    assert_eq!(page.steps()[0].position, page.steps()[1].position);
    assert_eq!(page.player.unwrap().current, 0);
}
