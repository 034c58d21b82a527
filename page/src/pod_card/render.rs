//! Renders the elements of a pod's picture. A new tree updates the DOM of the old one in place.

use std::time::Duration;

use leptos::prelude::*;

use crate::derived::{distinct, memo};
use crate::page::Page;
use orrery_ui_model::pod_card::{Content, Context, Element};

/// The simulated time between two drawings of a countdown during playback.
const TICK_MS: u64 = 250;

/// Draws a piece of a picture.
pub type Draw = Box<dyn Fn(Context) -> Option<Element> + Send + Sync>;

/// Renders what `draw` returns, and again when the language, the focus or what it reads changes.
/// A picture that shows the time also tracks [`ticks`].
pub fn picture(page: Page, draw: Draw) -> AnyView {
    let drawn = memo(move || {
        let lang = page.lang.get();
        let now = page.store.clock.with_untracked(|clock| clock.time);
        page.store.focus.with(|focus| draw(Context { lang, focus, now }))
    });
    (move || drawn.get().map(element)).into_any()
}

/// Returns a signal that changes as time passes, but not in every frame.
pub fn ticks(page: Page, is_needed: Signal<bool>) -> ReadSignal<Option<Duration>> {
    distinct(move || {
        is_needed.get().then(|| {
            page.store.clock.with(|clock| match clock.playing {
                true => Duration::from_millis(clock.time.as_millis() as u64 / TICK_MS * TICK_MS),
                false => clock.time,
            })
        })
    })
}

fn element(Element { class, style, content }: Element) -> AnyView {
    match content {
        Content::Children(children) => {
            let children: Vec<AnyView> = children.into_iter().map(element).collect();
            view! { <span class=class style=style>{children}</span> }.into_any()
        }
        Content::Text(text) => view! { <span class=class style=style>{text}</span> }.into_any(),
        Content::Symbol { href, view_box } => view! {
            <svg class=class viewBox=view_box aria-hidden="true"><use_ href=href></use_></svg>
        }
        .into_any(),
        Content::Path(path) => view! {
            <svg class=class viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                <path d=path></path>
            </svg>
        }
        .into_any(),
    }
}
