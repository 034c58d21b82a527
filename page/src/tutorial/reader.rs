//! The tutorial in the left column. `web/reader` fetches and renders its text, and sends the
//! same requests as the script on an author's site.

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, MessageChannel};

use super::TutorialContext;
use super::{Tutorial, blocks};
use crate::dom::{self, call, get, object};
use crate::icons::Icon;
use crate::page::LayoutPanel;
use crate::text::{label, t};
use crate::widgets::{Button, ButtonKind, IconButton};
use crate::workspace::Workspace;
use orrery_i18n::{dock, layout, manual as texts};
use orrery_ui_model::intent::Intent;
use orrery_view::layout::{LEFT_WIDTH, READING_WIDTH};
use orrery_view::library::is_tutorial;
use orrery_view::tutorial::{Source, TEXT_BYTES_MAX, TutorialAction};

const MODULE: &str = "./docs/reader.js";

/// Returns the tutorial that an editor's file is, or whose address it holds.
pub fn source_of(name: &str, text: &str) -> Option<Source> {
    let pasted =
        || is_tutorial(name, text).then(|| Source { text: text.to_owned(), ..Source::default() });
    Source::of_pasted_address(text).or_else(pasted)
}

/// Opens the editor's active file as a tutorial, in a new session.
pub fn open_active_file(cx: TutorialContext) {
    let source = cx.editor.active_file().and_then(|(name, text)| source_of(&name, &text));
    let Some((source, workspace)) = source.zip(cx.workspace.get_untracked()) else { return };
    if source.text.len() > TEXT_BYTES_MAX {
        return cx.toasts.offer(texts::TOO_LARGE[cx.lang.get_untracked()], None);
    }
    workspace.open_lesson(source.script());
}

#[component]
pub fn Reader(workspace: Workspace) -> impl IntoView {
    let cx = workspace.cx;
    let tutorial = Tutorial::new(workspace);
    let host: NodeRef<Div> = NodeRef::new();
    let has_failed = RwSignal::new(false);
    start_script(tutorial, host, has_failed);
    follow_editing(cx.to());
    widen_column(cx.to());
    // The items of the menu of blocks read `tutorial`, which is disposed with the reader.
    on_cleanup(move || cx.menu.close());
    let shows_editor = cx.layout.wants_editor;
    let tab = move |name, is_editor: bool| {
        view! {
            <button
                type="button"
                class="reader__tab"
                aria-pressed=move || (shows_editor.get() == is_editor).to_string()
                on:click=move |_| shows_editor.set(is_editor)
            >
                {t(name)}
            </button>
        }
    };
    let close = move |_| cx.send(Intent::Tutorial(TutorialAction::Close));
    view! {
        <div class="reader__bar">
            {tab(&texts::TUTORIAL, false)}
            {tab(&layout::EDITOR, true)}
            <Button
                kind=ButtonKind::Quiet
                id=blocks::MENU_BUTTON
                attr:aria-haspopup="menu"
                on_click=move |_| untrack(|| blocks::open_menu(tutorial))
            >
                {t(&dock::BLOCKS)}
                <Icon name="chevron-down"/>
            </Button>
            <Button kind=ButtonKind::Quiet on_click=move |_| tutorial.reset()>
                {t(&dock::RESET)}
            </Button>
            <IconButton icon="close" label=label(&texts::CLOSE_TUTORIAL) on_click=close/>
        </div>
        <Show when=move || has_failed.get()>
            <p class="reader__notice" role="alert">{t(&texts::NO_READER)}</p>
        </Show>
        <div class="reader" node_ref=host tabindex="0" role="region" aria-label=t(&texts::TUTORIAL)></div>
    }
}

/// Loads the script, and gives it the page of each session that opens.
fn start_script(tutorial: Tutorial, host: NodeRef<Div>, has_failed: RwSignal<bool>) {
    let cx = tutorial.cx();
    let Ok(channel) = MessageChannel::new() else { return };
    let port = channel.port1();
    let listener = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        if let Err(error) = tutorial.handle(&get(&event, "data")) {
            tutorial.emit("error", error.into());
        }
    });
    port.set_onmessage(Some(listener.into_js_value().unchecked_ref()));
    tutorial.connect_blocks(port.clone());
    let port = StoredValue::new_local(port);
    on_cleanup(move || _ = port.try_with_value(|port| port.close()));
    Effect::new(move || {
        cx.store.tutorial.openings.track();
        let Some(Source { address, text, .. }) = cx.store.tutorial.source.get_untracked() else {
            return;
        };
        cx.layout.wants_editor.set(false);
        if cx.layout.is_phone.get_untracked() {
            cx.layout.panel.set(LayoutPanel::Editor);
        }
        tutorial.emit("open", object(&[("address", address.into()), ("text", text.into())]));
    });
    leptos::task::spawn_local(async move {
        let module = dom::import(MODULE).await.ok();
        let element = host.try_get_untracked().flatten().map(JsValue::from);
        let started = module
            .zip(element)
            .and_then(|(it, element)| call(&it, "start", &[&element, &channel.port2()]));
        has_failed.try_set(started.is_none());
    });
}

/// Gives the column the width for reading, unless the user has chosen one.
fn widen_column(cx: TutorialContext) {
    let width = cx.layout.left_width;
    let replace = move |old: f64, new: f64| {
        if width.try_get_untracked() == Some(old) {
            width.set(new);
        }
    };
    replace(LEFT_WIDTH, READING_WIDTH);
    on_cleanup(move || replace(READING_WIDTH, LEFT_WIDTH));
}

/// Shows the editor while a command waits for it, and the text again afterwards.
fn follow_editing(cx: TutorialContext) {
    Effect::new(move |was_editing: Option<bool>| {
        let is_editing = cx.store.editing.with(Option::is_some);
        if was_editing.is_some_and(|it| it != is_editing) {
            cx.layout.wants_editor.set(is_editing);
        }
        is_editing
    });
}
