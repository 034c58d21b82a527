//! The dock's header, and the arrangement of its views. The stylesheet hides those that a layout
//! has no room for.

use leptos::prelude::*;

use super::{FOLDED, Tutorial, blocks, caption, prompt, timeline};
use crate::close_up::CloseUp;
use crate::derived::{distinct, memo};
use crate::dialogs::Dialogs;
use crate::editor::Editor;
use crate::embed::{self, chrome::OpenFull};
use crate::header::LOGO;
use crate::icons::IconSprite;
use crate::live::LiveRegion;
use crate::map::ClusterMap;
use crate::page::Page;
use crate::widgets::menu::MenuHost;
use crate::widgets::toast::Toasts;
use crate::widgets::tooltip::TooltipHost;
use crate::widgets::{Button, ButtonKind, IconButton};
use orrery_i18n::dock as texts;
use orrery_ui_model::intent::Intent;
use orrery_view::subject::Subject;

pub fn dock(tutorial: Tutorial) -> AnyView {
    let page = tutorial.page();
    embed::release_focus_on_escape();
    crate::keys::listen(page);
    crate::panel::application::provide(page);
    open_selection(page);
    let is_editing = memo(move || page.store.editing.with(Option::is_some));
    return_focus_after_edit(tutorial, is_editing);
    let is_zoomed = distinct(move || page.store.close_up.with(Option::is_some));
    let picture = move || {
        if is_editing.get() {
            Editor().into_any()
        } else if is_zoomed.get() {
            CloseUp().into_any()
        } else {
            ClusterMap().into_any()
        }
    };
    let error = move || {
        let error = page.lang.get().pick(&page.store.tutorial.error.get()?).clone();
        Some(view! { <p class="tutorial__error" role="alert">{error}</p> }.into_any())
    };
    let parts = vec![
        caption::caption(tutorial),
        error.into_any(),
        view! { <div class="tutorial__picture">{picture}</div> }.into_any(),
        blocks::list(tutorial),
        Toasts().into_any(),
        timeline::timeline(tutorial),
        prompt::prompt(tutorial),
        MenuHost().into_any(),
    ];
    view! {
        <IconSprite/>
        <div
            class="tutorial"
            id="stage"
            tabindex="-1"
            data-dock=move || tutorial.layout.get()
            data-booting=move || tutorial.is_opening.get().then_some("")
            data-edit=move || is_editing.get().then_some("")
            data-terminal=move || tutorial.has_terminal.get().then_some("")
        >
            {header(tutorial)}
            <main class="tutorial__main">{parts}</main>
        </div>
        <Dialogs/>
        <TooltipHost/>
        <LiveRegion/>
    }
    .into_any()
}

fn header(tutorial: Tutorial) -> AnyView {
    let lang = tutorial.page().lang;
    let is_folded = move || tutorial.layout.get() == FOLDED;
    let icon = move || if tutorial.layout.get() == "side" { "panel-right" } else { "chevron-down" };
    let label = move || {
        lang.get().pick(if is_folded() { &texts::UNFOLD } else { &texts::FOLD }).to_string()
    };
    view! {
        <header class="tutorial__head">
            <svg class="tutorial__logo" viewBox="0 0 24 24" aria-hidden="true" inner_html=LOGO>
            </svg>
            <h1>{tutorial.text(&texts::TITLE)}</h1>
            <p class="tutorial__about">{tutorial.text(&texts::SIMULATED_HERE)}</p>
            <p class="tutorial__about tutorial__about--short">{tutorial.text(&texts::SIMULATED)}</p>
            <Button kind=ButtonKind::Quiet on_click=move |_| tutorial.reset()>
                {tutorial.text(&texts::RESET)}
            </Button>
            <OpenFull workspace=tutorial.workspace.get_value()/>
            <IconButton
                icon=Signal::derive(icon)
                class="tutorial__fold"
                label=Signal::derive(label)
                on_click=move |_| tutorial.emit("fold", (!untrack(is_folded)).into())
            />
        </header>
    }
    .into_any()
}

/// Stands in for Details: a selected pod opens its close-up, and the terminal describes any other
/// object whose name was clicked there.
fn open_selection(page: Page) {
    Effect::new(move || {
        let Some(Subject::Object(object)) = page.selected.get() else { return };
        untrack(|| {
            page.send(Intent::Select(None));
            if object.kind == "Pod" {
                page.zoom(object);
            } else {
                let line =
                    format!("kubectl describe {}{}", object.slash(), object.namespace_flag());
                page.run_command(Intent::Run(line));
            }
        });
    });
}

fn return_focus_after_edit(tutorial: Tutorial, is_editing: Memo<bool>) {
    Effect::new(move |was_editing: Option<bool>| {
        let is_editing = is_editing.get();
        if was_editing == Some(true) && !is_editing && document().has_focus() == Ok(true) {
            match tutorial.has_terminal.get_untracked() {
                true => tutorial.page().focus_terminal(),
                false => embed::release_focus(),
            }
        }
        is_editing
    });
}
