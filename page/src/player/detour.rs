//! A detour: the reader breaks something in a figure, time runs, and a button leads back.

use leptos::prelude::*;

use super::act;
use crate::context::feature_context;
use crate::learn::open_lesson;
use crate::widgets::Button;
use orrery_i18n::masters::BACK_TO_FIGURE;
use orrery_ui_model::intent::Intent;
use orrery_view::player::PlayerAction;

feature_context! {
    DetourContext {
        detour: Detour,
    }
}

/// The ID of the narrated lesson that the reader has left.
#[derive(Clone, Copy, Default)]
pub struct Detour(RwSignal<Option<String>>);

impl Detour {
    pub fn end(self) {
        self.0.set(None);
    }
}

/// Leaves a narrated lesson at the moment shown, if one is open, and lets time run.
pub fn begin(cx: DetourContext) {
    let Some(lesson) = cx.store.lesson.get_untracked().filter(|it| it.is_narrated) else { return };
    cx.detour.0.set(Some(lesson.id.to_string()));
    act(cx.to(), PlayerAction::Detour);
    cx.send(Intent::Play);
}

pub fn is_under_way(cx: DetourContext) -> bool {
    cx.detour.0.with(Option::is_some) && !cx.mode.has_lesson()
}

/// Renders the button that opens the lesson again.
pub fn way_back(cx: DetourContext) -> AnyView {
    let has_way = move || is_under_way(cx) && cx.detour.0.get().is_some_and(|id| !id.is_empty());
    let go_back = move |_| {
        cx.detour.0.get_untracked().into_iter().for_each(|id| open_lesson(cx.to(), &id));
    };
    view! {
        <Show when=has_way>
            <Button id="back-to-figure" icon="return" on_click=go_back>
                <span class="caption__label">{move || BACK_TO_FIGURE[cx.lang.get()]}</span>
            </Button>
        </Show>
    }
    .into_any()
}
