//! The progress of starting a large cluster, opening a long session or downloading a lesson, with a
//! way to cancel.

use std::time::Duration;

use leptos::prelude::*;

use crate::context::{context, feature_context};
use crate::player::button;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::{chrome, overview, player as texts};
use orrery_ui_model::intent::Intent;

feature_context! {
    LoadingContext {
        engine: crate::engine::Engine,
        learn: crate::learn::LearnState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The time after which a lesson's download can be started again.
const PATIENCE: Duration = Duration::from_secs(8);

/// The progress bar. Its stylesheet delays it, so that a short wait shows nothing.
#[component]
pub fn LoadingProgress() -> impl IntoView {
    let cx: LoadingContext = context();
    let percent = cx.store.loading;
    let value = move || percent.get().unwrap_or(0).to_string();
    view! {
        <Show when=move || percent.with(Option::is_some)>
            <div class="loading">
                <label for="loading">{t(&overview::BUILDING_CLUSTER)}</label>
                <progress id="loading" max="100" value=value></progress>
                <Button on_click=move |_| cx.send(Intent::Interrupt)>{t(&chrome::CANCEL)}</Button>
            </div>
        </Show>
        <Show when=move || {
            cx.mode.is_embed() && cx.engine.is_needed.get() && cx.engine.shows_recording.get()
        }>
            <p class="loading-engine" role="status">{t(&texts::LOADING_ENGINE)}</p>
        </Show>
        {move || cx.learn.awaited.get().map(|name| lesson_download(cx, name))}
    }
}

fn lesson_download(cx: LoadingContext, name: String) -> AnyView {
    let lang = cx.lang.get();
    let is_slow = RwSignal::new(false);
    set_timeout(move || _ = is_slow.try_set(true), PATIENCE);
    let text = move || if is_slow.get() { texts::DOWNLOAD_IS_SLOW } else { texts::DOWNLOADING };
    let cancel =
        move || cx.workspace.get_untracked().into_iter().for_each(|it| it.cancel_request());
    let retry = move || {
        let name = name.clone();
        let retry = move || {
            cancel();
            crate::learn::open_lesson(cx.to(), &name);
        };
        is_slow.get().then(|| button(texts::TRY_AGAIN[lang], false, retry))
    };
    view! {
        <div class="loading">
            <label for="lesson-download" role="status">{move || text()[lang]}</label>
            <progress id="lesson-download"></progress>
            <div class="dialog__foot">{retry}{button(chrome::CANCEL[lang], false, cancel)}</div>
        </div>
    }
    .into_any()
}
