//! The order in which a page gets its recording, its engine and the API's field descriptions.

use leptos::prelude::*;
use leptos::task::spawn_local_scoped_with_cancellation as spawn;

use crate::context::feature_context;
use crate::{bench, engine, learn, url, workspace};
use orrery_protocol::host::Host;
use orrery_protocol::worker::Router;
use orrery_view::library::Library;

feature_context! {
    StartupContext {
        engine: crate::engine::Engine,
        learn: crate::learn::LearnState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// What the engine starts with.
#[derive(Clone)]
pub struct FirstCluster {
    pub seed: u64,
    /// The bundle of examples, without the lessons; empty if the page has started without it.
    pub examples: String,
    /// Whether it is the cluster of a first visit, of which the build has a preview.
    pub is_default: bool,
}

/// Shows a recording if there is one, and connects the engine once it is needed.
pub fn start(cx: StartupContext, first: FirstCluster) {
    Effect::new(move || {
        if cx.engine.awaits_descriptions.get() {
            spawn(provide_descriptions(cx));
        }
    });
    if first.is_default && !cx.mode.is_embed() {
        spawn(async move { _ = show_recording(cx, "preview").await });
        spawn(async move {
            if let Some(story) = engine::recording("story").await {
                cx.update_relay(|relay| relay.offer_story(story));
            }
        });
    }
    spawn(async move {
        if !workspace::may_play_recording(cx.to()) || !show_recording(cx, "recording").await {
            return connect(cx, first).await;
        }
        workspace::start(cx.to(), None);
        // Once needed, the engine stays so.
        Effect::new(move || {
            if cx.engine.is_needed.get() {
                spawn(connect(cx, first.clone()));
            }
        });
    });
}

/// Shows the recording of one of `index.html`'s downloads. Returns whether it is shown.
async fn show_recording(cx: StartupContext, download: &str) -> bool {
    if let Some(recording) = engine::recording(download).await {
        cx.update_relay(|relay| relay.show_recording(recording));
    }
    cx.engine.shows_recording.get_untracked()
}

async fn provide_descriptions(cx: StartupContext) {
    let descriptions = engine::text("descriptions").await.unwrap_or_default();
    if cx.engine.with_relay(|relay| relay.awaits_descriptions()) {
        cx.update_relay(|relay| relay.provide_descriptions(descriptions));
    }
}

/// Connects the engine once it and the lessons' titles have downloaded.
async fn connect(cx: StartupContext, first: FirstCluster) {
    engine::prefetch();
    let has_recorded_lesson = cx.workspace.get_untracked().is_some();
    let manifests = match first.examples.is_empty() {
        true => engine::text("examples").await.unwrap_or_default(),
        false => first.examples,
    };
    let examples = manifests + &engine::text("lessons").await.unwrap_or_default();
    match Library::parse(&examples) {
        Ok(_) if has_recorded_lesson => {}
        // The Learn view and a lesson's summary need no engine.
        Ok(library) => {
            cx.store.examples.set(library.groups);
            let document = url::document().unwrap_or_default();
            learn::preview_lesson(cx.to(), &document);
            cx.learn.download_lesson(&cx.learn.lesson_files(&document)).await;
        }
        Err(error) if !examples.is_empty() => cx.toasts.offer(&error, None),
        Err(_) => {}
    }
    let Some(remote) = engine::start(first.seed, examples.clone()).await else { return };
    bench::start(cx.to(), remote.clone());
    if !has_recorded_lesson {
        workspace::start(cx.to(), workspace::initial_session(cx.to()).await);
    }
    // The default cluster must not boot while a link waits for the descriptions.
    if cx.engine.awaits_descriptions.get_untracked() {
        provide_descriptions(cx).await;
    }
    let router = Router::new(remote, Box::new(engine::start_worker), examples);
    cx.update_relay(|relay| relay.connect(Box::new(router)));
}
