//! The overview of the application, which Details shows with nothing selected, and the ways to it.

use leptos::prelude::*;

use super::{blocks, panel_memo, prose};
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Centre, LayoutPanel, Page, page};
use crate::text::label;
use crate::widgets::IconButton;
use orrery_i18n::{Lang, application as texts};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Panel, Topic};

/// The element ID of the overview.
const ID: &str = "application";

/// The engine's panel, which is read once for all who show a part of it.
#[derive(Clone, Copy)]
pub struct Application {
    panel: Memo<Panel>,
    pub exists: Memo<bool>,
    /// The number of problems in words; empty if there is none.
    pub count: Memo<String>,
}

/// Returns the context that [`provide`] has made.
pub fn application() -> Application {
    expect_context()
}

pub fn provide(page: Page) {
    let panel = panel_memo(page, move || {
        let is_wanted = page.centre.get() != Centre::Raft
            && !page.store.has_lesson()
            && !page.store.clock.with(|clock| clock.booting);
        is_wanted.then_some(Topic::Application)
    });
    let exists = memo(move || panel.with(|it| !it.blocks.is_empty()));
    let count = memo(move || match panel.with(|it| it.problems().count()) {
        0 => String::new(),
        count => texts::count(count, page.lang.get()),
    });
    provide_context(Application { panel, exists, count });
    Effect::new(move || {
        // An embed gives the room back to its picture once the problems are gone.
        if page.selected.with(Option::is_some) || page.embed && count.with(String::is_empty) {
            page.layout.wants_overview.set(false);
        }
    });
}

fn open(page: Page) {
    page.send(Intent::Select(None));
    page.show_details();
    dom::focus_soon(ID);
}

pub fn overview() -> AnyView {
    let page = page();
    let panel = application().panel;
    let is_wanted = page.layout.wants_overview;
    let can_close = move || is_wanted.get() && page.embed;
    let close = move |_| {
        is_wanted.set(false);
        page.panel.set(LayoutPanel::Stage);
        dom::focus_soon("stage");
    };
    view! {
        <div class="inspector application" id=ID tabindex="-1">
            <div class="application__close" hidden=move || !can_close()>
                <IconButton icon="close" label=label(Lang::close) on_click=close/>
            </div>
            <div class="info-panel">{move || blocks::all(page, panel.get().blocks)}</div>
        </div>
    }
    .into_any()
}

/// The button above a selection's details that leads back to the overview.
pub fn back_button() -> AnyView {
    let page = page();
    let Application { exists, count, .. } = application();
    view! {
        <button
            type="button"
            class="application-line application-line--back"
            hidden=move || page.embed || !exists.get()
            on:click=move |_| open(page)
        >
            <Icon name="left"/>
            <span>{move || texts::OVERVIEW[page.lang.get()]}</span>
            <strong>{count}</strong>
        </button>
    }
    .into_any()
}

/// One line that counts the problems and opens them. While `is_redundant`, it only announces them.
pub fn problem_line(is_redundant: Memo<bool>) -> AnyView {
    let page = page();
    let Application { panel, count, .. } = application();
    let worst = memo(move || {
        panel.with(|it| it.problems().next().map(|head| head.title.clone()).unwrap_or_default())
    });
    let is_shown = memo(move || !is_redundant.get() && !count.with(String::is_empty));
    let click = move |_| open(page);
    let line = move || {
        is_shown.get().then(|| {
            view! {
                <button type="button" id="problem-line" class="application-line" on:click=click>
                    <Icon name="warning"/>
                    <strong>{count}</strong>
                    <span>{move || prose(&worst.get())}</span>
                    <Icon name="chevron-right"/>
                </button>
            }
        })
    };
    view! { {line}<span class="unseen" aria-live="polite">{count}</span> }.into_any()
}
