//! A lab in the format of Killercoda and Katacoda: a folder with an `index.json`.
//!
//! The [`Loader`] reads the `index` and the files that it names. `markup` finds the blocks of each
//! text, and `platform` chooses the cluster. `runner::lab` runs the scripts.
//!
//! Invariant: no path of a lab leaves its repository.

mod index;
mod loader;
mod markup;
mod platform;

use orrery_view::Bilingual;
use orrery_view::tutorial::TutorialPage;

pub use loader::Loader;
pub use markup::{LabBlock, Markup};
pub(crate) use platform::Platform;

/// A lab with the texts of all its files.
#[derive(Default)]
pub struct Lab {
    pub title: String,
    /// The introduction, the steps and the last page, as far as the lab has them.
    pub parts: Vec<Part>,
    /// What differs from the lab's own platform, and what could not be read.
    pub notes: Vec<Bilingual>,
    /// Whether a text or a script that the index names could not be read.
    pub is_incomplete: bool,
    pub(crate) platform: Platform,
    pub(crate) assets: Vec<Asset>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PartKind {
    Intro,
    Step,
    Finish,
}

/// One page of a lab. A script that it lacks is empty.
pub struct Part {
    pub kind: PartKind,
    pub title: String,
    /// The path of its text, from the top of the repository; empty if it has none.
    pub path: String,
    pub markup: Markup,
    /// The script that runs out of the reader's sight when the part is first shown.
    pub background: String,
    /// The script that runs in the reader's shell at the same time.
    pub foreground: String,
    /// The script whose exit code says whether the step is done.
    pub check: String,
}

/// A file that is on a machine when the lab begins.
pub(crate) struct Asset {
    pub is_on_worker: bool,
    pub path: String,
    /// The argument of `chmod`; may be empty.
    pub mode: String,
    pub text: String,
}

impl Lab {
    /// Returns the script that builds the lab's cluster.
    pub fn setup(&self) -> &str {
        &self.platform.setup
    }

    /// Returns the blocks of a part, as the runner takes them.
    pub(crate) fn page(&self, part: usize) -> TutorialPage {
        let blocks = self.parts.get(part).into_iter().flat_map(|it| &it.markup.blocks);
        TutorialPage {
            id: format!("part {part}"),
            blocks: blocks.map(|it| it.block.clone()).collect(),
            ..TutorialPage::default()
        }
    }
}

#[cfg(test)]
mod tests;
