//! Tests of stepping through command traces, lessons and cause chains.

use super::*;
use orrery_view::walkthrough::current_step;

#[test]
fn command_is_traced_step_by_step() {
    let mut page = Page::new();
    page.run("kubectl create deployment web --image=nginx");
    page.send(Intent::Select(Some(Subject::Command(0))));
    assert_eq!(page.clock.grain, StepSize::Walkthrough);
    // Three steps have happened so far; the host plays until each of the others does.
    for expected in 4..=8 {
        page.send(Intent::Beat { back: false });
        for _ in 0..10_000 {
            if !page.host.run(Duration::from_millis(10)).busy && page.host.speed().is_none() {
                break;
            }
        }
        page.drain();
        let walkthrough = page.details().walkthrough.clone().unwrap();
        let here = current_step(&walkthrough.steps, page.clock.cursor());
        let at: Vec<u64> = walkthrough.steps.iter().map(|step| step.position).collect();
        assert!(here.is_some(), "{expected}: {} of {at:?}", page.clock.position);
        assert_eq!(page.clock.position, walkthrough.steps[here.unwrap()].position);
        assert!(page.flights.len() <= 6, "{:?}", page.flights);
    }
    let walkthrough = page.details().walkthrough.clone().unwrap();
    assert_eq!(walkthrough.steps.len(), 8, "{walkthrough:#?}");
    assert_eq!(page.clock.position, walkthrough.steps[7].position);
    page.perform(Intent::Step { grain: StepSize::Walkthrough, back: true });
    assert_eq!(page.clock.position, walkthrough.steps[6].position);
    page.send(Intent::Select(None));
    assert_eq!(page.clock.grain, StepSize::Message);
}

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
    let walkthrough = |page: &Page| page.details().walkthrough.clone().unwrap();
    assert_eq!(walkthrough(&page).steps.len(), 5);
    assert_eq!(page.clock.position, walkthrough(&page).steps[0].position);
    page.perform(Intent::Beat { back: false });
    assert_eq!(page.clock.position, walkthrough(&page).steps[1].position);
    let workspace = Workspace { selected: Some(Subject::Script), ..Workspace::default() };
    let saved = page.host.save(&workspace, OpenAt::Current);
    let steps = walkthrough(&page).steps;
    let position = page.clock.position;
    let other = Page::opened(saved.hash);
    assert_eq!((walkthrough(&other).steps, other.clock.position), (steps, position));
}

#[test]
fn autoplay_is_evenly_paced_and_stops_at_the_last_step() {
    let mut page = Page::opened("example=spread");
    let walkthrough = page.details().walkthrough.clone().unwrap();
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
        assert!((39..=42).contains(&frames), "{frames} frames of 0.1 s at {}", step.position);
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
