//! Makes the recordings that the build stores: the first cluster, the story of the example, and the
//! steps of a lesson.

use orrery_cluster::Config;
use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host};
use orrery_protocol::recording::{RecordedStep, Recording, Views};
use orrery_protocol::remote::DEFAULT_SEED;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::clock::SeekTo;
use orrery_view::close_up::Component;
use orrery_view::focus::Part;
use orrery_view::library::Library;
use orrery_view::player::PlayerView;
use orrery_view::story::StoryAction;

use crate::Presenter;

/// The panels that the page reads whatever it shows.
const PANELS: [Topic; 2] = [Topic::Drill, Topic::Machine];

/// Records the picture of a first visit's cluster, which the page shows while the engine downloads.
pub fn preview() -> Recording {
    let mut host = Presenter::new(Config::teaching(DEFAULT_SEED));
    while host.run(Duration::ZERO).busy {}
    let mut changes = host.changes();
    changes.retain(|change| matches!(change, Change::Picture(_)));
    let steps = vec![RecordedStep { changes, ..RecordedStep::default() }];
    Recording { steps, ..Recording::default() }
}

/// Records every frame of the story that a first visit's Apply plays.
///
/// # Errors
///
/// Fails if the bundle of examples has no first manifest, or if that makes no pod.
pub fn record_story(examples: &str) -> Result<Recording, String> {
    let library = Library::parse(examples)?;
    let file = library.first().ok_or("the library has no manifest")?;
    let host = Presenter::with_library(Config::teaching(DEFAULT_SEED), library);
    let mut recorder = Recorder { host, views: Views::default(), recorded: Views::default() };
    while recorder.host.run(Duration::ZERO).busy {}
    let apply = Intent::Apply { file: file.name.clone(), text: file.text.clone() };
    recorder.perform(vec![Intent::Play, apply, Intent::Story(StoryAction::PlayFirst)]);
    let story = recorder.story().ok_or("the first manifest has no story")?;
    let mut steps = Vec::new();
    for (step, told) in story.steps.iter().enumerate() {
        let beats = (0..told.beats.len()).map(|beat| recorder.frame(step, Some(beat))).collect();
        steps.push(RecordedStep {
            beats,
            changes: recorder.frame(step, None),
            ..RecordedStep::default()
        });
    }
    Ok(Recording { lesson: None, applied: Some(file), steps })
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
    let mut recorder = Recorder { host, views: Views::default(), recorded: Views::default() };
    let mut opened = None;
    for event in recorder.perform(vec![Intent::Open(document.clone())]) {
        match event {
            Change::Opened(result) if result.error.is_none() => opened = Some(result),
            Change::Examples(_) | Change::Loading(_) => {}
            _ => return Err("it opens with an error; `orrery lesson check` explains it".into()),
        }
    }
    let lesson = recorder.lesson().filter(|it| it.is_narrated);
    let total = lesson.ok_or("it is not a narrated lesson")?.total;
    let mut steps = Vec::new();
    for number in 0..total {
        recorder.perform(vec![Intent::Seek(SeekTo::Step(number))]);
        let requests = recorder.requests().ok_or("the lesson has closed")?;
        recorder.perform(requests.clone());
        let count = recorder.story().and_then(|it| Some(it.steps.get(number)?.beats.len()));
        let beats: Vec<_> =
            (0..count.unwrap_or(0)).map(|beat| recorder.frame(number, Some(beat))).collect();
        if !beats.is_empty() {
            recorder.perform(vec![Intent::Seek(SeekTo::Step(number))]);
        }
        let changes = recorder.take_changes();
        let empty_panels = recorder.empty_panels();
        steps.push(RecordedStep { beats, changes, requests, empty_panels });
    }
    Ok(Recording { lesson: opened.map(|opened| (document, opened)), applied: None, steps })
}

struct Recorder {
    host: Presenter,
    views: Views,
    /// The views of the frame that was recorded last.
    recorded: Views,
}

impl Recorder {
    /// Returns the changes since the frame that was recorded last.
    fn take_changes(&mut self) -> Vec<Change> {
        let changes = self.recorded.changes_to(&self.views);
        self.recorded.clone_from(&self.views);
        changes
    }

    /// Shows a step while a beat runs, or its last frame. Returns the changes.
    fn frame(&mut self, step: usize, beat: Option<usize>) -> Vec<Change> {
        self.perform(vec![Intent::Story(StoryAction::Show { step, beat })]);
        self.take_changes()
    }

    fn story(&self) -> Option<std::sync::Arc<orrery_view::story::StoryView>> {
        self.views.whole().iter().find_map(|change| match change {
            Change::Story(story) => story.clone(),
            _ => None,
        })
    }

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

    fn lesson(&self) -> Option<&PlayerView> {
        self.views.whole().iter().find_map(|change| match change {
            Change::Player(lesson) => lesson.as_deref(),
            _ => None,
        })
    }

    /// Returns what the page asks of the engine at the present step.
    fn requests(&self) -> Option<Vec<Intent>> {
        let step = &self.lesson()?.step;
        let highlighted = self.views.whole().iter().flat_map(|change| match change {
            Change::Step(view) => view.changed.as_slice(),
            _ => &[],
        });
        let service = highlighted.filter_map(|it| it.object()).find(|id| id.kind == "Service");
        let view = step.view();
        Some(vec![
            Intent::Bench(view == "raft"),
            Intent::Network(view == "network"),
            Intent::Service(service.cloned()),
            Intent::Rules(Some(step.focus.rules.clone()).filter(|node| !node.is_empty())),
            Intent::PodCards(step.focus.asks_for_cards()),
            Intent::PodEnv(step.focus.asks_for(Part::Env)),
            Component::named(&step.focus.zoom).map_or(Intent::Zoom(None), Intent::ZoomComponent),
        ])
    }

    fn empty_panels(&mut self) -> Vec<Topic> {
        let is_empty = |topic: &Topic| self.host.panel(topic, Lang::En).blocks.is_empty();
        PANELS.into_iter().filter(is_empty).collect()
    }
}
