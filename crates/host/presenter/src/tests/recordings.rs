//! Holds the recordings of lessons equal to the live engine, and leaves them for it.

use orrery_protocol::pacer::LESSON_STEP_DURATION;
use orrery_protocol::recording::{Recording, Views};
use orrery_protocol::remote::{decode, encode};
use orrery_view::library::RAFT;

use super::*;
use crate::library_tests::bundle;

fn recording(name: &str) -> Recording {
    decode(&encode(&crate::record(&bundle(), name).unwrap()))
}

fn playing(recording: Recording) -> Page<Relay> {
    let mut page = Page::waiting();
    page.log = Some(Vec::new());
    page.host.show_recording(recording);
    page.drain();
    page
}

/// Returns everything that a page has received since it began to log.
fn shown<H>(page: &Page<H>) -> Views {
    let mut views = Views::default();
    for mut change in page.log.clone().unwrap() {
        // The engine counts the ready pods at the end of a branch only once it has been there.
        if let Change::Lanes(lanes) = &mut change {
            let end = lanes.end;
            let lanes = Arc::make_mut(lanes);
            lanes.ready.retain(|point| point.at < end);
            // Likewise the requests that lie ahead.
            let passed = page.clock.time.saturating_sub(lanes.requests.start);
            let periods = passed.as_millis().checked_div(lanes.requests.period.as_millis());
            lanes.requests.counts.truncate(periods.unwrap_or(0) as usize);
            let failing = lanes.requests.counts.iter().filter(|it| it[1] > 0).count();
            lanes.requests.first_failures.truncate(failing);
        }
        views.apply(change);
    }
    views
}

/// Goes to a step, and asks for its views as the page does.
fn go_to<H: Host>(page: &mut Page<H>, recording: &Recording, step: usize) {
    page.perform(Intent::Player(orrery_view::player::PlayerAction::GoTo(step)));
    recording.steps[step].requests.iter().for_each(|it| page.perform(it.clone()));
}

/// Describes how two pages differ, apart from the views that `requests` leave closed.
fn differences(one: &Views, other: &Views, requests: &[Intent]) -> Vec<String> {
    let is_open = |change: &&Change| match change {
        Change::Raft(_) => requests.contains(&Intent::Bench(true)),
        Change::Network(_) => requests.contains(&Intent::Network(true)),
        _ => true,
    };
    let brief = |change: &Change| format!("{change:?}");
    let changes = [one.changes_to(other), other.changes_to(one)].concat();
    changes.iter().filter(is_open).map(brief).collect()
}

#[test]
fn every_step_of_a_recording_is_what_the_engine_shows_in_both_directions() {
    let library = library();
    let groups = library.groups.iter().filter(|group| ["figures", RAFT].contains(&group.id));
    let mut faults = Vec::new();
    let mut compared = 0;
    for lesson in groups.flat_map(|group| &group.examples) {
        let recording = recording(&lesson.id);
        let mut recorded = playing(recording.clone());
        let mut live =
            Page::with_host(Presenter::with_library(Config::teaching(7), library.clone()));
        live.log = Some(Vec::new());
        live.perform(Intent::Open(format!("example={}", lesson.id)));
        assert_eq!(recorded.opened, live.opened, "{}", lesson.id);
        let forward = 0..recording.steps.len();
        for step in forward.clone().chain(forward.rev()) {
            go_to(&mut recorded, &recording, step);
            go_to(&mut live, &recording, step);
            let requests = &recording.steps[step].requests;
            let found = differences(&shown(&recorded), &shown(&live), requests);
            faults.extend(found.iter().take(2).map(|it| format!("{} {step}: {it}", lesson.id)));
            compared += 1;
        }
        assert!(!recorded.host.needs_engine(), "{}", lesson.id);
    }
    assert!(compared > 200, "{compared}");
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn the_engine_takes_over_at_any_step_without_changing_the_page() {
    for name in ["figure-8", "scheduler", "service-types", "deployment-rollout"] {
        let recording = recording(name);
        let last = recording.steps.len() - 1;
        for step in [0, last / 2, last] {
            let mut page = playing(recording.clone());
            go_to(&mut page, &recording, step);
            let before = shown(&page);
            page.opened = None;
            let mut page = page.connect();
            page.work();
            assert!(!page.host.shows_recording() && page.opened.is_none());
            let found = differences(&before, &shown(&page), &recording.steps[step].requests);
            assert_eq!(found, [""; 0], "{name} {step}");
        }
    }
}

#[test]
fn a_command_runs_at_the_step_where_it_was_typed() {
    let recording = recording("scheduler");
    let mut page = playing(recording.clone());
    go_to(&mut page, &recording, 1);
    page.perform(Intent::Type("kubectl get pods -o name".into()));
    assert!(page.host.needs_engine() && page.host.has_left_recording());
    let mut page = page.connect();
    page.work();
    assert!(page.output.ends_with(&["pod/e".into(), "pod/web".into()]), "{:?}", page.output);
}

#[test]
fn the_reader_steps_on_while_a_selection_waits_for_the_engine() {
    let recording = recording("one-heartbeat");
    let master = Subject::Place(Location::part("m1", Part::Etcd));
    for way_back in [Intent::Select(None), Intent::Select(Some(Subject::Script))] {
        let mut page = playing(recording.clone());
        page.perform(Intent::Select(Some(master.clone())));
        assert!(page.host.has_left_recording());
        page.perform(way_back);
        page.perform(Intent::Beat { back: false });
        assert_eq!(page.clock.step, Some(1));
        let mut page = page.connect();
        page.host.run(Duration::ZERO);
        page.send(Intent::Beat { back: false });
        page.work();
        assert!(!page.host.shows_recording());
        assert_eq!((page.clock.step, page.inspector.unwrap().subject), (Some(2), Subject::Script));
    }
}

#[test]
fn autoplay_needs_the_engine_only_after_the_last_step() {
    let recording = recording("one-heartbeat");
    let mut page = playing(recording.clone());
    page.perform(Intent::Play);
    for step in 1..recording.steps.len() {
        assert_eq!((page.clock.step, page.clock.playing), (Some(step), true));
        page.host.run(LESSON_STEP_DURATION);
        page.drain();
    }
    assert!(!page.clock.playing && !page.host.needs_engine());
    page.perform(Intent::Play);
    assert!(page.clock.playing && page.host.needs_engine());
    let mut page = page.connect();
    page.work();
    assert_eq!(page.host.speed(), Some(Speed::REAL));
}

#[test]
fn a_view_or_a_panel_that_was_not_recorded_needs_the_engine() {
    let recording = recording("one-heartbeat");
    let mut page = playing(recording.clone());
    page.host.panel(&Topic::Machine, Lang::En);
    assert!(!page.host.needs_engine());
    page.host.panel(&Topic::Application, Lang::En);
    assert!(page.host.needs_engine());

    let mut page = playing(recording);
    page.perform(Intent::Stream(StreamQuery { count: 5, ..StreamQuery::default() }));
    assert!(page.host.needs_engine());
    let mut page = page.connect();
    page.work();
    assert_eq!(page.stream.rows.len(), 5);
}

#[test]
fn only_a_narrated_lesson_can_be_recorded() {
    for name in ["first-pod", "deployment", "no-such-lesson"] {
        assert!(crate::record(&bundle(), name).is_err(), "{name}");
    }
}

/// Returns a page on which Apply was pressed while the engine downloads.
fn applied_early() -> Page<Relay> {
    let mut page = Page::waiting();
    page.host.show_recording(crate::preview());
    page.host.offer_story(decode(&encode(&crate::record_story(&bundle()).unwrap())));
    let FileView { name, text } = library().first().unwrap();
    page.send(Intent::Motion(true));
    page.send(Intent::Play);
    page.send(Intent::Apply { file: name, text });
    page.send(Intent::Story(orrery_view::story::StoryAction::PlayFirst));
    page
}

fn watch<H: Host>(
    page: &mut Page<H>,
    seconds: u64,
) -> Vec<(String, Option<orrery_view::beat::Beat>)> {
    let mut frames = Vec::new();
    for _ in 0..seconds * 10 {
        page.let_pass(Duration::from_millis(100));
        frames.push((page.sentence(), page.motion.running.clone()));
    }
    frames.dedup();
    frames
}

#[test]
fn the_story_of_the_example_plays_alike_without_the_engine_and_when_it_takes_over() {
    let mut recorded = applied_early();
    let expected = watch(&mut recorded, 70);
    assert!(expected.len() > 20 && recorded.host.shows_recording(), "{expected:#?}");
    assert_eq!(recorded.ready("storefront"), 3);

    let mut page = applied_early();
    let mut frames = watch(&mut page, 8);
    let mut page = page.connect();
    frames.extend(watch(&mut page, 62));
    frames.dedup();
    assert!(!page.host.shows_recording() && page.clock.playing && page.story.is_none());
    assert_eq!(frames[..expected.len()], expected);
    assert_eq!(page.sentence(), "All 3 pods of storefront are ready.");
}

#[test]
fn a_recorded_story_that_is_skipped_leaves_its_apply_for_the_engine() {
    let mut page = applied_early();
    watch(&mut page, 20);
    assert!(page.own_pods().next().is_some());
    page.send(Intent::Story(orrery_view::story::StoryAction::End));
    assert!(page.story.is_none() && page.own_pods().next().is_none());
    let mut page = page.connect();
    page.work();
    watch(&mut page, 10);
    assert!(page.story.is_none() && page.ready("storefront") == 3, "{}", page.sentence());
}
