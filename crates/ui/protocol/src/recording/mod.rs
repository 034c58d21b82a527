//! Recordings: the views that the engine showed at each step of a lesson or of the example's story,
//! which the build stores.
//!
//! `views` sums changes up, and `playback` stands in for the engine while the reader only steps.
//!
//! Invariant: a recording shows only what the engine of the same build has shown. It computes
//! nothing about the cluster.

mod playback;
mod views;

use serde::{Deserialize, Serialize};

use crate::host::Change;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::document::OpenResult;
use orrery_view::editor::FileView;

pub(crate) use playback::{Playback, Progress, chooses_step};
pub use views::Views;

/// A narrated lesson, the story of the example, or the first cluster, as the engine showed it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Recording {
    /// The lesson's document, and the result of opening it.
    pub lesson: Option<(String, OpenResult)>,
    /// The file whose Apply the story tells of.
    pub applied: Option<FileView>,
    pub steps: Vec<RecordedStep>,
}

#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RecordedStep {
    /// The changes before each beat, and then before the last frame.
    pub beats: Vec<Vec<Change>>,
    pub changes: Vec<Change>,
    /// The intents that asked for the views of this step, such as its close-up.
    pub requests: Vec<Intent>,
    /// The panels that are known to be empty.
    pub empty_panels: Vec<Topic>,
}

impl Recording {
    /// Returns the views of each step's last frame.
    pub fn views(&self) -> Vec<Views> {
        self.frames().into_iter().filter_map(|mut frames| frames.pop()).collect()
    }

    /// Returns the views of each step: while each beat runs, and then its last frame.
    pub fn frames(&self) -> Vec<Vec<Views>> {
        let mut views = Views::default();
        let mut after = |changes: &Vec<Change>| {
            views.apply_all(changes.clone());
            views.clone()
        };
        let frames =
            |it: &RecordedStep| it.beats.iter().chain([&it.changes]).map(&mut after).collect();
        self.steps.iter().map(frames).collect()
    }
}
