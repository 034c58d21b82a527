//! The learner's progress on this device. The page works the same without any storage.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;

use super::LearnContext;
use super::exam_work::{ExamState, follow_exam};
use crate::derived::memo;
use crate::dom::{self, get};
use crate::storage::{DEVICE, web};
use crate::toasts::ToastState;
use crate::url::UrlParams;
use orrery_i18n::{Lang, course, sessions, workspace};
use orrery_view::course::Path;
use orrery_view::editor::ExampleGroup;
use orrery_view::glossary::Glossary;
use orrery_view::progress::Progress;

const PROGRESS: &str = "progress";

/// The course's state. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct LearnState {
    /// Whether the Learn view covers the cluster.
    pub is_open: RwSignal<bool>,
    pub progress: RwSignal<Progress>,
    /// The Unix time in milliseconds, updated every few seconds during an exam.
    pub now: RwSignal<u64>,
    /// The path that the Learn view shows.
    pub path: RwSignal<Path>,
    /// The lessons' files that have been downloaded, by name.
    pub downloaded: StoredValue<BTreeMap<String, String>>,
    /// The name of the lesson that opens once it has been downloaded.
    pub awaited: RwSignal<Option<String>>,
    /// The glossary in English and in Korean; empty until it has been downloaded.
    pub glossaries: [RwSignal<Arc<Glossary>>; 2],
    pub exam: ExamState,
    pub(super) examples: RwSignal<Vec<ExampleGroup>>,
    pub(super) lang: RwSignal<Lang>,
    pub(super) toasts: ToastState,
}

impl LearnState {
    pub fn new(
        params: &UrlParams,
        examples: RwSignal<Vec<ExampleGroup>>,
        lang: RwSignal<Lang>,
        toasts: ToastState,
    ) -> Self {
        let stored =
            DEVICE.find(PROGRESS).filter(|_| !params.embed).and_then(|text| Progress::parse(&text));
        let progress = RwSignal::new(stored.unwrap_or_default());
        let now = RwSignal::new(dom::unix_ms());
        Self {
            is_open: RwSignal::new(params.learn.is_some()),
            examples,
            lang,
            toasts,
            progress,
            now,
            awaited: RwSignal::new(None),
            glossaries: Default::default(),
            exam: ExamState::new(progress, now),
            path: RwSignal::new(params.learn.unwrap_or_default()),
            downloaded: StoredValue::default(),
        }
    }

    /// Returns the minutes left if `name` is a challenge of the running exam.
    pub fn exam_minutes(self, name: &str) -> Option<u64> {
        let ends = self.exam.running.with(|exam| Some(exam.as_ref()?.ends))?;
        self.exam.has_task(name).then(|| ends.saturating_sub(self.now.get()).div_ceil(60_000))
    }

    /// Downloads the progress as a file.
    pub fn save_progress(self) {
        dom::save_text("orrery-progress.txt", &self.progress.get_untracked().to_text());
    }

    /// Changes the progress and stores it. A damaged one is first set aside under another key.
    pub fn update_progress(self, change: impl FnOnce(&mut Progress)) {
        let stored = DEVICE.find(PROGRESS);
        let parsed = stored.as_deref().map(Progress::parse);
        let mut progress = self.progress.get_untracked();
        // Another tab may have made progress.
        parsed.clone().flatten().into_iter().for_each(|other| progress.merge(other));
        self.now.set(dom::unix_ms());
        let before = progress.clone();
        change(&mut progress);
        let mut is_safe = true;
        if let (Some(damaged), Some(None)) = (stored, parsed) {
            is_safe = DEVICE.put(&format!("{PROGRESS}.damaged.{}", dom::unix_ms()), &damaged);
            self.toasts.offer(course::PROGRESS_DAMAGED[self.lang.get_untracked()], None);
        }
        let is_stored = is_safe && DEVICE.put(PROGRESS, &progress.to_text());
        if !is_stored && progress != before {
            let text = sessions::PROGRESS_FAILED[self.lang.get_untracked()];
            self.toasts
                .warn(text, Some((&workspace::SAVE_FILE, Arc::new(move || self.save_progress()))));
        }
        self.progress.set(progress);
    }
}

/// Records the outcome of each of the library's lessons.
pub fn follow_player(cx: LearnContext) {
    let state = memo(move || {
        // A hand-in is someone else's work, and an exam keeps its own attempts.
        let view = cx.store.interactive.get().filter(|it| it.learner.is_empty() && !it.is_exam);
        let view = view.filter(|view| !view.id.is_empty() && view.total > 0)?;
        Some((view.id.clone(), view.outcome, view.current, view.step.phase))
    });
    Effect::new(move || {
        let Some((name, outcome, ..)) = state.get() else { return };
        // A link to someone else's attempt is no progress until this learner acts.
        if cx.workspace.change_count.get_untracked() == 0 {
            return;
        }
        let Some(outcome) = outcome else { return };
        cx.learn.update_progress(|progress| progress.note(&name, outcome));
    });
    // After Clear all in another tab, this one must not store the old progress again.
    dom::listen("storage", move |event: web_sys::Event| {
        if get(&event, "key") == web::key(PROGRESS) && get(&event, "newValue").is_null() {
            cx.learn.progress.set(Progress::default());
        }
    });
    follow_exam(cx);
}
