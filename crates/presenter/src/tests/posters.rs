//! Checks that `embed/posters.js` has the title and the picture of every entry of the library.

use std::fmt::Write;

use orrery_api::Value;
use orrery_ui_model::share::placeholder;
use orrery_view::editor::ExampleView;
use orrery_view::library::SCRIPT;
use orrery_view::walkthrough::StepContent;

use super::*;

const COMMAND: &str = "ORRERY_REWRITE=1 cargo test -p orrery-presenter posters";

/// Returns a property whose value is a text in both languages.
fn texts(name: &str, texts: &[smol_str::SmolStr; 2]) -> String {
    let [en, ko] = texts.each_ref().map(|text| Value::from(text.as_str()).to_json());
    format!("      {name}: [\n        {en},\n        {ko},\n      ],\n")
}

/// Returns the properties that describe a lesson: its length, its view, and the cluster of its
/// first step that has pods or, in the Raft view, a leader.
fn lesson(page: &mut Page, entry: &ExampleView) -> String {
    let about = texts("about", &entry.about);
    let (script, _) = orrery_scenario::Script::parse(&entry.text);
    if script.config.workers.len() > orrery_view::overview::CARDS_MAX {
        // A poster can draw only cards, so it shows its generic picture.
        return format!("{about}      steps: {},\n", script.beats.len());
    }
    page.open(entry.text.clone());
    if page.player.is_some() {
        // A later step of the course would give a prediction away.
        page.perform(Intent::Player(PlayerAction::Next));
        let player = page.player.as_ref().unwrap();
        let map = placeholder(&page.picture);
        let steps = player.total;
        let view = player.step.shows.first().map_or("", |it| it);
        return format!(
            "{about}      steps: {steps},\n      view: \"{view}\",\n      map: \"{map}\",\n"
        );
    }
    let steps = page.details().steps().to_vec();
    let StepContent::Lesson(first) = &steps[0].content else { panic!("{}", entry.id) };
    let is_telling = |picture: &Picture| match first.view.as_str() {
        "raft" => picture.masters.values().any(|master| master.leads()),
        _ => picture.pods.values().any(|pod| !pod.is_system()),
    };
    for step in 0..steps.len() {
        page.seek(SeekTo::Step(step));
        if is_telling(&page.picture) {
            break;
        }
    }
    let map = placeholder(&page.picture);
    let steps = steps.len();
    let view = &first.view;
    format!("{about}      steps: {steps},\n      view: \"{view}\",\n      map: \"{map}\",\n")
}

/// Returns the property that holds the cluster once a manifest's pods have been placed.
fn manifest(entry: &ExampleView) -> String {
    if !entry.text.contains("containers:") {
        return String::new();
    }
    let mut page = Page::new();
    page.apply(&entry.id);
    page.play(2);
    format!("      map: \"{}\",\n", placeholder(&page.picture))
}

#[test]
fn posters_are_current() {
    let mut page = Page::new();
    let mut current =
        format!("// Generated: {COMMAND}\n\nObject.assign(globalThis, {{\n  posters: {{\n");
    for entry in library().entries() {
        let more =
            if entry.file.ends_with(SCRIPT) { lesson(&mut page, entry) } else { manifest(entry) };
        let title = texts("title", &entry.title);
        writeln!(current, "    \"{}\": {{\n{title}{more}    }},", entry.id).unwrap();
    }
    current += "  },\n});\n";
    let path = orrery_testkit::checkout().join("embed/posters.js");
    if orrery_testkit::is_rewriting() {
        return std::fs::write(path, current).unwrap();
    }
    let stale = orrery_diff::unified(&std::fs::read_to_string(path).unwrap(), &current);
    assert!(stale.is_empty(), "run `{COMMAND}` to update embed/posters.js:\n{stale}");
}
