//! Details, which slides over the left column, and the way back from it.

use leptos::prelude::*;

use super::LayoutContext;
use super::left::has_raft_panel;
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::inspector::Inspector;
use crate::page::{Centre, LayoutPanel};
use crate::text::t;
use orrery_i18n::{course, layout as texts, raft};
use orrery_ui_model::intent::Intent;
use orrery_view::subject::Subject;

/// Returns whether Details is in view. It closes once it has nothing to show.
pub fn follow_selection(cx: LayoutContext) -> Memo<bool> {
    let layout = cx.layout;
    let has_content = memo(move || {
        layout.wants_overview.get() || cx.selected.get().is_some_and(|it| it != Subject::Script)
    });
    Effect::new(move || {
        if layout.wants_details.get() && !has_content.get() {
            close(cx);
        }
    });
    // A document opens with the details of its selection, which a worker sends later.
    let awaits_selection = RwSignal::new(false);
    Effect::new(move || {
        close(cx);
        awaits_selection.set(cx.workspace.opened.with(Option::is_some));
    });
    Effect::new(move || {
        let has_arrived = awaits_selection.get()
            && cx.selected.with(Option::is_some)
            && cx.store.inspector.with(Option::is_some);
        if has_arrived {
            awaits_selection.set(false);
            if !cx.mode.is_guided() && cx.centre.get() != Centre::Raft {
                layout.wants_details.set(true);
            }
        }
    });
    memo(move || {
        let has_room = !layout.is_phone.get() || cx.layout.panel.get() == LayoutPanel::Inspector;
        layout.wants_details.get() && has_content.get() && has_room
    })
}

fn close(cx: LayoutContext) {
    cx.layout.close_details();
    if cx.layout.panel.get_untracked() == LayoutPanel::Inspector {
        cx.layout.panel.set(LayoutPanel::Centre);
    }
}

/// Returns the name of what Details covers.
fn covered(cx: LayoutContext) -> String {
    let lang = cx.lang.get();
    if cx.mode.has_lesson() {
        course::PLAYER[lang].to_owned()
    } else if cx.layout.is_phone.get() {
        texts::MAP[lang].to_owned()
    } else if has_raft_panel(cx) {
        raft::VIEW_RAFT[lang].to_owned()
    } else {
        cx.editor.files.active().map(|file| file.name.to_string()).unwrap_or_default()
    }
}

#[component]
pub fn DetailsSheet() -> impl IntoView {
    let cx: LayoutContext = context();
    let opener = document().active_element();
    // The covered column cannot keep the focus.
    if opener.as_ref().is_some_and(|it| it.matches(".page__left *") == Ok(true)) {
        dom::focus_soon("details-back");
    }
    let opener = StoredValue::new(opener.map(|it| it.id()).unwrap_or_default());
    let back = move || {
        let opener = opener.get_value();
        close(cx);
        if cx.selected.get_untracked().is_some() {
            cx.send(Intent::Select(None));
        }
        request_animation_frame(move || {
            dom::focus("centre");
            dom::focus(&opener);
        });
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            back();
        }
    };
    let title = t(&texts::DETAILS);
    view! {
        <section class="page__details" aria-label=title on:keydown=on_key>
            <div class="page__details-bar">
                <button
                    type="button"
                    id="details-back"
                    class="button button--quiet"
                    aria-label=move || texts::back_to(&covered(cx)).text(cx.lang.get())
                    on:click=move |_| back()
                >
                    <Icon name="chevron-right"/>
                    <span>{move || covered(cx)}</span>
                </button>
                <span>{title}</span>
            </div>
            <Inspector/>
        </section>
    }
}
