//! The signals of a tutorial.

use std::sync::Arc;

use leptos::prelude::*;

use orrery_view::Bilingual;
use orrery_view::focus::Part;
use orrery_view::tutorial::{BlockView, Source, TutorialChange};

#[derive(Clone, Copy, Default)]
pub struct TutorialStore {
    /// The blocks that have a button, in the page's order.
    pub blocks: RwSignal<Vec<Arc<BlockView>>>,
    /// What is wrong with the set-up.
    pub error: RwSignal<Option<Bilingual>>,
    /// The lab and its part shown, as JSON.
    pub lab: RwSignal<Option<String>>,
    /// The program whose name the reader points at in the text.
    pub named: RwSignal<Option<Part>>,
    /// The page in the left column.
    pub source: RwSignal<Option<Source>>,
    /// The number of sessions with such a page that have opened.
    pub openings: RwSignal<u32>,
    /// The author's files that have yet to be asked for.
    pub wanted: RwSignal<Vec<String>>,
}

impl TutorialStore {
    /// Returns whether the left column has a tutorial's text.
    pub fn is_reading(self) -> bool {
        self.source.with(Option::is_some)
    }

    pub(super) fn apply(self, change: TutorialChange) {
        match change {
            TutorialChange::Block(view) => self.blocks.update(|blocks| {
                match blocks.binary_search_by_key(&view.block, |it| it.block) {
                    Ok(at) => blocks[at] = view.into(),
                    Err(at) => blocks.insert(at, view.into()),
                }
            }),
            TutorialChange::Cleared => self.blocks.set(Vec::new()),
            TutorialChange::Lab(json) => self.lab.set(Some(json)),
            TutorialChange::Error(error) => self.error.set(Some(error)),
            TutorialChange::Wanted(paths) => self.wanted.update(|all| all.extend(paths)),
            TutorialChange::Source(source) => {
                self.openings.update(|count| *count += u32::from(source.is_some()));
                self.source.set(source);
                self.lab.set(None);
                self.named.set(None);
            }
        }
    }
}
