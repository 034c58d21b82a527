//! The header and the sentence, which the close-ups of the components and of a Service share.

use leptos::prelude::*;
use web_sys::MouseEvent;

use super::CloseUpContext;
use crate::icons::Icon;
use crate::map::glyph;
use crate::text::{RichText, label};
use crate::widgets::IconButton;
use orrery_i18n::close_up as texts;
use orrery_ui_model::caption::emphasized;

pub struct Header {
    pub symbol: Signal<&'static str>,
    pub title: Signal<String>,
    /// The close-up's own controls.
    pub tools: AnyView,
    pub back: AnyView,
}

pub fn header(cx: CloseUpContext, Header { symbol, title, tools, back }: Header) -> AnyView {
    view! {
        <header class="inside__head">
            <span class="map__disc inside__disc">{move || glyph(symbol.get())}</span>
            <h2>{title}</h2>
            {tools}
            <IconButton
                icon="replay"
                id="close-up-replay"
                label=label(&texts::REPLAY)
                on_click=move |_| super::replay(cx)
            />
            {back}
        </header>
    }
    .into_any()
}

/// Renders the button that leaves a close-up.
pub fn back_button(
    id: &'static str,
    text: Signal<&'static str>,
    leave: Callback<MouseEvent>,
) -> AnyView {
    view! {
        <button type="button" id=id class="button button--quiet" on:click=move |event| leave.run(event)>
            <Icon name="zoom-out"/><span class="inside__back">{text}</span>
        </button>
    }
    .into_any()
}

/// Renders a sentence in which backticks enclose names.
pub fn sentence(text: Memo<String>) -> AnyView {
    view! {
        <p class="inside__sentence" title=move || text.get().replace('`', "")>
            {move || view! { <RichText sentence=emphasized(&text.get())/> }}
        </p>
    }
    .into_any()
}
