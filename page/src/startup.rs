//! The order in which a page gets its recording, its engine and the API's field descriptions.

use leptos::prelude::*;
use leptos::task::spawn_local_scoped_with_cancellation as spawn;

use crate::page::Page;
use crate::{bench, engine, learn, url, workspace};
use orrery_protocol::host::Host;
use orrery_protocol::worker::Router;
use orrery_view::library::Library;

/// What the engine starts with.
#[derive(Clone)]
pub struct FirstCluster {
    pub seed: u64,
    /// The bundle of examples, without the lessons.
    pub examples: String,
    /// Whether it is the cluster of a first visit, of which the build has a preview.
    pub is_default: bool,
}

/// Shows a recording if there is one, and connects the engine once it is needed.
pub fn start(page: Page, first: FirstCluster) {
    Effect::new(move || {
        if page.engine.awaits_descriptions.get() {
            spawn(provide_descriptions(page));
        }
    });
    if first.is_default && !page.mode.is_embed() {
        spawn(async move { _ = show_recording(page, "preview").await });
        spawn(async move {
            if let Some(story) = engine::recording("story").await {
                page.update_relay(|relay| relay.offer_story(story));
            }
        });
    }
    spawn(async move {
        if !workspace::may_play_recording(page) || !show_recording(page, "recording").await {
            return connect(page, first).await;
        }
        workspace::start(page, None);
        // Once needed, the engine stays so.
        Effect::new(move || {
            if page.engine.is_needed.get() {
                spawn(connect(page, first.clone()));
            }
        });
    });
}

/// Shows the recording of one of `index.html`'s downloads. Returns whether it is shown.
async fn show_recording(page: Page, download: &str) -> bool {
    if let Some(recording) = engine::recording(download).await {
        page.update_relay(|relay| relay.show_recording(recording));
    }
    page.engine.shows_recording.get_untracked()
}

async fn provide_descriptions(page: Page) {
    let descriptions = engine::text("descriptions").await.unwrap_or_default();
    if page.engine.with_relay(|relay| relay.awaits_descriptions()) {
        page.update_relay(|relay| relay.provide_descriptions(descriptions));
    }
}

/// Connects the engine once it and the lessons' titles have downloaded.
async fn connect(page: Page, first: FirstCluster) {
    engine::prefetch();
    let has_recorded_lesson = page.workspace.get_untracked().is_some();
    let examples = first.examples + &engine::text("lessons").await.unwrap_or_default();
    match Library::parse(&examples) {
        Ok(_) if has_recorded_lesson => {}
        // The Learn view and a lesson's summary need no engine.
        Ok(library) => {
            page.store.examples.set(library.groups);
            let document = url::document().unwrap_or_default();
            learn::preview_lesson(page, &document);
            page.learn.download_lesson(&page.learn.lesson_files(&document)).await;
        }
        Err(error) if !examples.is_empty() => page.toasts.offer(&error, None),
        Err(_) => {}
    }
    let Some(remote) = engine::start(first.seed, examples.clone()).await else { return };
    bench::start(page, remote.clone());
    if !has_recorded_lesson {
        workspace::start(page, workspace::initial_session(page).await);
    }
    // The default cluster must not boot while a link waits for the descriptions.
    if page.engine.awaits_descriptions.get_untracked() {
        provide_descriptions(page).await;
    }
    let router = Router::new(remote, Box::new(engine::start_worker), examples);
    page.update_relay(|relay| relay.connect(Box::new(router)));
}
