//! The signals of a tutorial.

use std::sync::Arc;

use leptos::prelude::*;

use orrery_view::Bilingual;
use orrery_view::tutorial::{BlockView, TutorialChange};

#[derive(Clone, Copy, Default)]
pub struct TutorialStore {
    /// The blocks that have a button, in the page's order.
    pub blocks: RwSignal<Vec<Arc<BlockView>>>,
    /// What is wrong with the set-up.
    pub error: RwSignal<Option<Bilingual>>,
}

impl TutorialStore {
    pub(super) fn apply(self, change: TutorialChange) {
        match change {
            TutorialChange::Block(view) => self.blocks.update(|blocks| {
                match blocks.binary_search_by_key(&view.block, |it| it.block) {
                    Ok(at) => blocks[at] = view.into(),
                    Err(at) => blocks.insert(at, view.into()),
                }
            }),
            TutorialChange::Cleared => self.blocks.set(Vec::new()),
            TutorialChange::Error(error) => self.error.set(Some(error)),
        }
    }
}
