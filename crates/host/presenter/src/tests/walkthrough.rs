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
