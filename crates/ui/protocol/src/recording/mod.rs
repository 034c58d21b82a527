//! Recordings: the views that the engine showed at each step of a lesson, which the build stores.
//!
//! `views` sums changes up, and `playback` stands in for the engine while the reader only steps.
//!
//! Invariant: a recording shows only what the engine of the same build has shown. It computes
//! nothing about the cluster.

mod playback;
mod views;

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::host::Change;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::document::OpenResult;

pub(crate) use playback::{Playback, Progress, chooses_step};
pub use views::Views;

/// Time that autoplay shows each step, at real-time speed.
pub const STEP_DURATION: Duration = Duration::from_secs(4);

/// A narrated lesson, or the first cluster, as the engine showed it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Recording {
    /// The lesson's document, and the result of opening it; `None` for the first cluster.
    pub lesson: Option<(String, OpenResult)>,
    pub steps: Vec<RecordedStep>,
}

#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RecordedStep {
    /// The changes since the step before.
    pub changes: Vec<Change>,
    /// The intents that asked for the views of this step, such as its close-up.
    pub requests: Vec<Intent>,
    /// The panels that are known to be empty.
    pub empty_panels: Vec<Topic>,
}

impl Recording {
    /// Returns the views of each step.
    pub fn views(&self) -> Vec<Views> {
        let mut views = Views::default();
        let after = |step: &RecordedStep| {
            views.apply_all(step.changes.clone());
            views.clone()
        };
        self.steps.iter().map(after).collect()
    }
}
