//! Makes the recordings that the build stores: the first cluster, and the steps of a lesson.

use std::sync::Arc;

use orrery_cluster::Config;
use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host};
use orrery_protocol::recording::{RecordedStep, Recording, Views};
use orrery_protocol::remote::DEFAULT_SEED;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::clock::SeekTo;
use orrery_view::component::Component;
use orrery_view::focus::Part;
use orrery_view::inspector::InspectorView;
use orrery_view::library::Library;
use orrery_view::walkthrough::{LessonText, StepContent};

use crate::Presenter;

/// The panels that the page reads whatever it shows.
const PANELS: [Topic; 2] = [Topic::Drill, Topic::Machine];

/// Records the picture of a first visit's cluster, which the page shows while the engine downloads.
pub fn preview() -> Recording {
    let mut host = Presenter::new(Config::teaching(DEFAULT_SEED));
    while host.run(Duration::ZERO).busy {}
    let mut changes = host.changes();
    changes.retain(|change| matches!(change, Change::Picture(_)));
    Recording { lesson: None, steps: vec![RecordedStep { changes, ..RecordedStep::default() }] }
}

/// Records every step of the narrated lesson `name` in a bundle of examples, in both languages.
///
/// # Errors
///
/// Fails if there is no such lesson, or if it does not open cleanly.
pub fn record(examples: &str, name: &str) -> Result<Recording, String> {
    let library = Library::parse(examples)?;
    let file = library.named(name).ok_or("the library has no such entry")?;
    let document = format!("example={name}\n{}", file.text);
    let host = Presenter::with_library(Config::teaching(DEFAULT_SEED), library);
    let mut recorder = Recorder { host, views: Views::default() };
    let mut opened = None;
    for event in recorder.perform(vec![Intent::Open(document.clone())]) {
        match event {
            Change::Opened(result) if result.error.is_none() => opened = Some(result),
            Change::Examples(_) | Change::Loading(_) => {}
            _ => return Err("it opens with an error; `orrery lesson check` explains it".into()),
        }
    }
    let texts = recorder.texts().ok_or("it is not a narrated lesson")?;
    let mut before = Views::default();
    let mut view = "";
    let mut steps = Vec::new();
    for (number, text) in texts.iter().enumerate() {
        if !text.view.is_empty() {
            view = &text.view;
        }
        let requests = requests(text, view);
        recorder.perform(vec![Intent::Seek(SeekTo::Step(number))]);
        recorder.perform(requests.clone());
        let changes = before.changes_to(&recorder.views);
        steps.push(RecordedStep { changes, requests, empty_panels: recorder.empty_panels() });
        before.clone_from(&recorder.views);
    }
    Ok(Recording { lesson: opened.map(|opened| (document, opened)), steps })
}

/// Returns what the page asks of the engine at a step that shows `view`.
fn requests(text: &LessonText, view: &str) -> Vec<Intent> {
    let mut objects = text.highlighted.iter().filter_map(|subject| subject.object());
    let service = objects.find(|id| id.kind == "Service").cloned();
    vec![
        Intent::Bench(view == "raft"),
        Intent::Network(view == "network"),
        Intent::Service(service),
        Intent::PodDetails(text.focus.asks_for_cards()),
        Intent::PodEnv(text.focus.asks_for(Part::Env)),
        Component::named(&text.focus.zoom).map_or(Intent::Zoom(None), Intent::ZoomComponent),
    ]
}

struct Recorder {
    host: Presenter,
    views: Views,
}

impl Recorder {
    /// Sends the intents and works until the views are complete. Returns the events.
    fn perform(&mut self, intents: Vec<Intent>) -> Vec<Change> {
        intents.into_iter().for_each(|intent| self.host.send(intent));
        let mut events = Vec::new();
        loop {
            let slice = self.host.run(Duration::ZERO);
            if !slice.busy {
                events.extend(self.views.apply_all(self.host.changes()));
            }
            if !slice.has_more_work() {
                return events;
            }
        }
    }

    /// Returns the narration of each step.
    fn texts(&self) -> Option<Vec<LessonText>> {
        let inspector: &Arc<InspectorView> = self.views.whole().iter().find_map(|it| match it {
            Change::Inspector(view) => view.as_ref(),
            _ => None,
        })?;
        let texts = inspector.walkthrough.as_ref()?.steps.iter().map(|step| match &step.content {
            StepContent::Lesson(text) => Some((**text).clone()),
            _ => None,
        });
        texts.collect()
    }

    fn empty_panels(&mut self) -> Vec<Topic> {
        let is_empty = |topic: &Topic| self.host.panel(topic, Lang::En).blocks.is_empty();
        PANELS.into_iter().filter(is_empty).collect()
    }
}
