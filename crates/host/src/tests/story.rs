//! Tests of stepping through command traces, lessons and cause chains.

use super::Page;
use orrery_sim::Duration;
use orrery_view::clock::Grain;
use orrery_view::document::{Desk, Stand};
use orrery_view::host::Host;
use orrery_view::intent::{Intent, SeekTo};
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::telling::present;

#[test]
fn a_command_is_followed_step_by_step() {
    let mut page = Page::new();
    page.send(Intent::Run("kubectl create deployment web --image=nginx".into()));
    page.work();
    page.send(Intent::Select(Some(Subject::Command(0))));
    assert_eq!(page.clock.grain, Grain::Beat);
    // Three steps have happened so far; the host plays until each of the others does.
    for expected in 4..=8 {
        page.send(Intent::Beat { back: false });
        for _ in 0..10_000 {
            if !page.host.run(Duration::from_millis(10)).busy && page.host.speed().is_none() {
                break;
            }
        }
        page.drain();
        let story = page.inspector.as_ref().and_then(|view| view.story.clone()).unwrap();
        let here = present(&story.steps, page.clock.stand());
        let at: Vec<u64> = story.steps.iter().map(|step| step.position).collect();
        assert!(here.is_some(), "{expected}: {} of {at:?}", page.clock.position);
        assert_eq!(page.clock.position, story.steps[here.unwrap()].position);
        assert!(page.flights.len() <= 6, "{:?}", page.flights);
    }
    let story = page.inspector.as_ref().and_then(|view| view.story.clone()).unwrap();
    assert_eq!(story.steps.len(), 8, "{story:#?}");
    assert_eq!(page.clock.position, story.steps[7].position);
    page.send(Intent::Step { grain: Grain::Beat, back: true });
    page.work();
    assert_eq!(page.clock.position, story.steps[6].position);
    page.send(Intent::Select(None));
    assert_eq!(page.clock.grain, Grain::Message);
}

#[test]
fn causes_stay_while_one_goes_back_along_them() {
    let mut page = Page::new();
    page.apply("deployment");
    page.play(10);
    let pod = page.picture.pods.values().find(|pod| pod.namespace == "default").unwrap().subject();
    page.send(Intent::Select(Some(pod)));
    let causes = page.inspector.clone().unwrap().causes;
    page.send(Intent::Seek(SeekTo::Position(causes[0].position)));
    page.work();
    let view = page.inspector.as_ref().unwrap();
    assert!(view.gone, "the pod does not exist yet");
    assert_eq!(view.causes, causes);
}

#[test]
fn a_script_that_tells_begins_with_its_first_beat_and_is_kept() {
    let mut page = Page::new();
    page.send(Intent::Open("example=spread".into()));
    page.work();
    let story = |page: &Page| page.inspector.as_ref().and_then(|view| view.story.clone()).unwrap();
    assert_eq!(story(&page).steps.len(), 5);
    assert_eq!(page.clock.position, story(&page).steps[0].position);
    page.send(Intent::Beat { back: false });
    page.work();
    assert_eq!(page.clock.position, story(&page).steps[1].position);
    let desk = Desk { selected: Some(Subject::Script), ..Desk::default() };
    let kept = page.host.keep(&desk, Stand::Here);
    let (steps, position) = (story(&page).steps, page.clock.position);
    let mut other = Page::new();
    other.send(Intent::Open(kept.hash));
    other.work();
    assert_eq!((story(&other).steps, other.clock.position), (steps, position));
}

#[test]
fn a_story_plays_at_an_even_pace_and_ends_with_its_last_step() {
    let mut page = Page::new();
    page.send(Intent::Open("example=spread".into()));
    page.work();
    let story = page.inspector.as_ref().and_then(|view| view.story.clone()).unwrap();
    page.send(Intent::Play);
    let mut told = Vec::new();
    let frame = Duration::from_millis(100);
    for _ in 0..1000 {
        if page.host.speed().is_none() {
            break;
        }
        page.host.run(frame);
        page.drain();
        told.push(page.clock.position);
    }
    assert!(!page.clock.playing);
    for step in &story.steps[1..] {
        let frames = told.iter().filter(|position| **position == step.position).count();
        assert!((39..=42).contains(&frames), "{frames} frames of 0.1 s at {}", step.position);
    }
    // After the last step, Play runs the simulation normally.
    page.play(1);
    assert!(page.clock.position > story.steps.last().unwrap().position);
}

#[test]
fn whoever_looks_at_something_in_a_lesson_comes_back_to_it() {
    let mut page = Page::new();
    page.send(Intent::Open("example=spread".into()));
    page.work();
    let subject = |page: &Page| page.inspector.as_ref().map(|view| view.subject.clone());
    page.send(Intent::Select(Some(ObjectId::node("node-1").into())));
    assert_eq!(subject(&page), Some(ObjectId::node("node-1").into()));
    page.send(Intent::Select(None));
    assert_eq!(subject(&page), Some(Subject::Script));
    page.send(Intent::Select(None));
    assert_eq!(subject(&page), None);
}
