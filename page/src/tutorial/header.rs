//! The dock's header: what the cluster is, the menu of blocks, and the way to fold it.

use leptos::prelude::*;

use super::{FOLDED, Tutorial, blocks};
use crate::header::LOGO;
use crate::icons::Icon;
use crate::widgets::{Button, ButtonKind, IconButton};
use orrery_i18n::dock as texts;

pub fn header(tutorial: Tutorial) -> AnyView {
    let lang = tutorial.cx().lang;
    let is_folded = move || tutorial.layout.get() == FOLDED;
    let icon = move || if tutorial.layout.get() == "side" { "panel-right" } else { "chevron-down" };
    let label =
        move || (if is_folded() { texts::UNFOLD } else { texts::FOLD })[lang.get()].to_owned();
    let current = move || match tutorial.current.get() {
        Some(block) => texts::block(block.number).text(lang.get()),
        None => texts::BLOCKS[lang.get()].to_owned(),
    };
    let error = move || {
        let error = tutorial.cx().store.tutorial.error.get()?[lang.get()].clone();
        Some(view! { <p class="tutorial__error" role="alert">{error}</p> })
    };
    view! {
        <header class="tutorial__head">
            <svg class="tutorial__logo" viewBox="0 0 24 24" aria-hidden="true" inner_html=LOGO>
            </svg>
            <h1>{move || texts::TITLE[lang.get()]}</h1>
            <p class="tutorial__about">{move || texts::SIMULATED[lang.get()]}</p>
            <Button
                kind=ButtonKind::Quiet
                id=blocks::MENU_BUTTON
                attr:aria-haspopup="menu"
                on_click=move |_| untrack(|| blocks::open_menu(tutorial))
            >
                {current}
                <Icon name="chevron-down"/>
            </Button>
            <Button kind=ButtonKind::Quiet on_click=move |_| tutorial.reset()>
                {move || texts::RESET[lang.get()]}
            </Button>
            <IconButton
                icon=Signal::derive(icon)
                class="tutorial__fold"
                label=Signal::derive(label)
                on_click=move |_| tutorial.emit("fold", (!untrack(is_folded)).into())
            />
            {error}
        </header>
    }
    .into_any()
}
