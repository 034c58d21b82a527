//! The scenes of an animated GIF: each beat and each last frame of a lesson or a story, or else the
//! film of the open close-up.

use leptos::prelude::*;
use wasm_bindgen::JsValue;

use super::ShareContext;
use super::session::{drawn, function, promise};
use crate::close_up::CloseUpContext;
use crate::page::Centre;
use crate::{dom, story};
use orrery_ui_model::intent::Intent;
use orrery_view::story::StoryAction;

/// The most frames for which the engine may work a story out.
const FRAMES_MAX: u32 = 300;

fn has_film(cx: ShareContext) -> bool {
    cx.store.component.with_untracked(Option::is_some)
        || cx.centre.get_untracked() == Centre::Network
}

/// Returns whether there is anything to play beside a lesson.
pub fn has_story(cx: ShareContext) -> bool {
    has_film(cx)
        || cx.store.story.with_untracked(Option::is_some)
        || cx.store.narration.with_untracked(Option::is_some)
}

/// Opens the latest story unless steps are open, and returns the `Scene`s of `web/pictures`.
pub async fn list(cx: ShareContext) -> JsValue {
    let steps = move || cx.store.story.get_untracked().filter(|it| !it.steps.is_empty());
    let lesson = cx.store.lesson.get_untracked().filter(|it| it.is_narrated);
    let close_up: CloseUpContext = cx.to();
    let replay = move || crate::close_up::replay(close_up);
    let all = js_sys::Array::new();
    let add = |is_last: bool, show: Box<dyn Fn()>| {
        let show = move |_| {
            show();
            promise(Box::pin(drawn(cx)))
        };
        all.push(&dom::object(&[("isLast", is_last.into()), ("show", function(Box::new(show)))]));
    };
    if lesson.is_none() && has_film(cx) {
        add(true, Box::new(replay));
        return all.into();
    }
    if let (None, Some(latest)) = (steps(), cx.store.narration.get_untracked()) {
        story::open(cx.to(), latest.subject.clone());
        for _ in (0..FRAMES_MAX).take_while(|_| steps().is_none()) {
            drawn(cx).await;
        }
    }
    let Some(story) = steps() else { return all.into() };
    for step in lesson.map_or_else(|| (0..story.steps.len()).collect(), |it| it.steps()) {
        for beat in (0..story.steps[step].beats.len()).map(Some).chain([None]) {
            let show = move || {
                cx.send(Intent::Story(StoryAction::Show { step, beat }));
                replay();
            };
            add(beat.is_none(), Box::new(show));
        }
    }
    all.into()
}
