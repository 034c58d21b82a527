//! The player's header: the lesson's title, the cluster's clock, the progress and the way out.

use leptos::prelude::*;

use super::PlayerContext;
use super::{PlayerState, act, part, prose};
use crate::derived::distinct;
use crate::icons::Icon;
use crate::teaching::open_grades;
use crate::text::{Message, label, t};
use crate::widgets::IconButton;
use orrery_i18n::{course, layout, teaching as texts, workspace};
use orrery_view::Bilingual;
use orrery_view::player::PlayerAction;

pub fn head(cx: PlayerContext, state: PlayerState, title: Memo<Bilingual>) -> impl IntoView {
    // Practice of a challenge that the exam has too does not count, so it has no countdown.
    let id = part(cx, |view| if view.is_exam { view.id.clone() } else { Default::default() });
    let progress = move || match (cx.learn.exam_minutes(&id.get()), state.position.get()) {
        (Some(minutes), _) => course::minutes_left(minutes).text(cx.lang.get()),
        (None, (_, 0 | 1)) => String::new(),
        (None, (current, total)) => format!("{} / {total}", current + 1),
    };
    let tenths = distinct(move || cx.store.clock.with(|clock| clock.time.as_millis() / 100));
    let clock = move || match tenths.get() {
        tenths @ ..600 => format!("{}.{} s", tenths / 10, tenths % 10),
        tenths => format!("{}:{:02}", tenths / 600, tenths / 10 % 60),
    };
    let heading = move || match cx.lang.get().pick(&title.get()).as_str() {
        "" => prose::label(course::PLAYER[cx.lang.get()]),
        title => prose::label(title),
    };
    let leave = move |_| {
        if !cx.workspace.get_untracked().is_some_and(|it| it.return_from_lesson()) {
            act(cx, PlayerAction::Leave);
        }
    };
    view! {
        <header class="player__head">
            {(!cx.mode.is_embed()).then(|| tabs(cx))}
            <h2>{heading}</h2>
            <span class="player__clock" data-tip=t(&course::PLAYER_CLOCK)>{clock}</span>
            <span class="player__progress">{progress}</span>
            <IconButton
                icon="close"
                class="player__leave"
                label=label(&workspace::LEAVE_LESSON)
                on_click=leave
            />
        </header>
    }
}

/// Renders the left column's tabs: the lesson, and the editor with the step pinned above it.
fn tabs(cx: PlayerContext) -> impl IntoView {
    let wants_editor = cx.layout.wants_editor;
    let tab = move |id: &'static str, icon: &'static str, text: Message, is_editor: bool| {
        view! {
            <button
                type="button"
                id=id
                class="player__tab"
                aria-current=move || (wants_editor.get() == is_editor).then_some("true")
                on:click=move |_| wants_editor.set(is_editor)
            >
                <Icon name=icon/>
                {t(text)}
            </button>
        }
    };
    view! {
        <div class="player__tabs">
            {tab("lesson-tab", "book", &course::PLAYER, false)}
            {tab("editor-tab", "file", &layout::EDITOR, true)}
        </div>
    }
}

/// Renders whose hand-in this is, with the way back to the table that it was opened from.
pub fn learner(cx: PlayerContext) -> impl IntoView {
    let name = part(cx, |view| view.learner.clone());
    move || {
        let lang = cx.lang.get();
        let name = Some(name.get()).filter(|name| !name.is_empty())?;
        let back = cx.teaching.hand_ins.with(|all| !all.is_empty()).then(|| {
            super::button(texts::BACK_TO_GRADES[lang], false, move || {
                open_grades(cx.to(), Vec::new())
            })
        });
        Some(
            view! { <div class="player__learner"><p>{texts::hand_in_of(&name).text(lang)}</p>{back}</div> },
        )
    }
}
