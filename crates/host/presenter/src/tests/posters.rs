//! Checks that `web/poster/posters.js` has the title and the picture of every entry of the library,
//! and `web/poster/figures.js` the first step of every figure.

use std::fmt::Write;

use orrery_api::Value;
use orrery_ui_model::share::placeholder;
use orrery_view::editor::ExampleView;
use orrery_view::library::{RAFT, SCRIPT};

use super::*;

const COMMAND: &str = "ORRERY_REWRITE=1 cargo test -p orrery-presenter posters";

/// The figures outside the group `figures`.
const RAFT_FIGURES: [&str; 2] = ["one-heartbeat", "first-election"];
const IS_RECORDED: &str = "      isRecorded: true,\n";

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
    let first = page.player.clone().unwrap();
    let steps = if first.is_narrated { first.steps().len() } else { first.total };
    if !first.is_narrated {
        // A later step of the course would give a prediction away.
        page.perform(Intent::Player(PlayerAction::Next));
        let player = page.player.as_ref().unwrap();
        let map = placeholder(&page.picture);
        let view = player.step.shows.first().map_or("", |it| it);
        return format!(
            "{about}      steps: {steps},\n      view: \"{view}\",\n      map: \"{map}\",\n"
        );
    }
    let view = first.step.view();
    let is_telling = |picture: &Picture| match view {
        "raft" => picture.masters.values().any(|master| master.leads()),
        _ => picture.pods.values().any(|pod| !pod.is_system()),
    };
    for step in 0..steps {
        page.seek(SeekTo::Step(step));
        if is_telling(&page.picture) {
            break;
        }
    }
    let map = placeholder(&page.picture);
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

/// Returns the properties of a figure: the text of its first step, and its length with the first
/// value of its control.
fn figure(page: &mut Page, entry: &ExampleView) -> String {
    page.open(entry.text.clone());
    let steps = page.player.as_ref().unwrap().steps().len();
    let (script, _) = orrery_scenario::Script::parse(&entry.text);
    let about = texts("about", &script.beats[0].words.each_ref().map(|it| it.text.as_str().into()));
    format!("{about}      steps: {steps},\n{IS_RECORDED}")
}

/// Compares `web/poster/NAME.js` with these entries and their further properties.
fn assert_current(name: &str, entries: Vec<(&ExampleView, String)>) {
    let mut current =
        format!("// Generated: {COMMAND}\n\nObject.assign(globalThis, {{\n  {name}: {{\n");
    for (entry, more) in entries {
        let title = texts("title", &entry.title);
        for name in [&entry.id].into_iter().chain(&entry.merged) {
            writeln!(current, "    \"{name}\": {{\n{title}{more}    }},").unwrap();
        }
    }
    current += "  },\n});\n";
    let path = orrery_testkit::checkout().join(format!("web/poster/{name}.js"));
    if orrery_testkit::is_rewriting() {
        return std::fs::write(path, current).unwrap();
    }
    let stale = orrery_diff::unified(&std::fs::read_to_string(path).unwrap(), &current);
    assert!(stale.is_empty(), "run `{COMMAND}` to update web/poster/{name}.js:\n{stale}");
}

#[test]
fn posters_are_current() {
    let library = library();
    let mut page = Page::new();
    let mut posters = Vec::new();
    let mut figures = Vec::new();
    for group in &library.groups {
        let recorded = if ["figures", RAFT].contains(&group.id) { IS_RECORDED } else { "" };
        for entry in &group.examples {
            let is_lesson = entry.file.ends_with(SCRIPT);
            let more = if is_lesson { lesson(&mut page, entry) } else { manifest(entry) };
            posters.push((entry, more + recorded));
            if group.id == "figures" || RAFT_FIGURES.contains(&entry.id.as_str()) {
                figures.push((entry, figure(&mut page, entry)));
            }
        }
    }
    assert_current("posters", posters);
    assert_current("figures", figures);
}
