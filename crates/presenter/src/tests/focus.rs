//! What a lesson's steps choose to show of the picture.

use orrery_scenario::Script;
use orrery_view::focus::{Focus, Part};
use orrery_view::player::{PlayerStep, PlayerView};

use crate::lesson::Lesson;

/// Plays a narrated lesson, and returns a function from an index to that step.
fn play(text: &str) -> impl Fn(usize) -> PlayerStep {
    let runner = super::scripts::run(text);
    let lesson = Lesson::of(&Script::parse(text).0, &runner).unwrap().view(runner.session());
    move |at| PlayerView::narrated(&lesson, at).unwrap().step
}

/// Every later version must play this lesson.
#[test]
fn a_step_cites_output_and_asks_for_the_optional_parts() {
    let step = play(
        "cluster bare\nbeat One\nshow only namespace env startup readiness liveness\n\
         show output pod/web created\n$ kubectl run web --image=nginx\nbeat Two\nwait 1s\n",
    );
    assert_eq!(step(0).focus.output, ["pod/web created"]);
    assert!(step(1).focus.output.is_empty());
    let parts = vec![Part::Namespace, Part::Env, Part::Startup, Part::Readiness, Part::Liveness];
    assert_eq!(step(1).focus.parts, Some(parts));
}

#[test]
fn each_step_has_the_picture_that_it_chose() {
    let step = play(include_str!("../../../../tests/scenarios/lesson-with-picture.case"));
    let expected = Focus {
        parts: Some(vec![Part::Containers, Part::Image]),
        nodes: vec!["node-1".into()],
        highlighted: vec![Part::Address, Part::Restarts],
        zoom: "default/web".into(),
        output: Vec::new(),
    };
    assert_eq!(step(0).focus, expected);
    assert_eq!(step(0).shows, ["placement"]);
    assert_eq!(step(1).focus, Focus::default());
}
