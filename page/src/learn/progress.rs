//! The learner's progress on this device. The page works the same without any storage.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;

use super::exam_work::ExamState;
use crate::derived::memo;
use crate::dom::{self, call, get};
use crate::page::Page;
use crate::url::UrlParams;
use orrery_view::course::Path;
use orrery_view::glossary::Glossary;
use orrery_view::progress::Progress;

const PROGRESS: &str = "orrery.progress";
/// The name of the last lesson, and below it the link to that attempt.
const ATTEMPT: &str = "orrery.attempt";

/// The course's state. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct Course {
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
}

pub(super) fn read(key: &str) -> Option<String> {
    call(&get(&window(), "localStorage"), "getItem", &[&key.into()])?.as_string()
}

pub(super) fn write(key: &str, text: &str) -> bool {
    call(&get(&window(), "localStorage"), "setItem", &[&key.into(), &text.into()]).is_some()
}

impl Course {
    pub fn new(params: &UrlParams) -> Self {
        let stored =
            read(PROGRESS).filter(|_| !params.embed).and_then(|text| Progress::parse(&text));
        let progress = RwSignal::new(stored.unwrap_or_default());
        let now = RwSignal::new(dom::unix_ms());
        Self {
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

    /// Returns the name of the lesson that was open last, and the document of that attempt.
    pub fn last_attempt() -> Option<(String, String)> {
        let text = read(ATTEMPT)?;
        text.split_once('\n').map(|(name, document)| (name.to_owned(), document.to_owned()))
    }
}

impl Page {
    /// Changes the progress and stores it. A damaged one is first set aside under another key.
    pub fn update_progress(self, change: impl FnOnce(&mut Progress)) {
        let stored = read(PROGRESS);
        let parsed = stored.as_deref().map(Progress::parse);
        let mut progress = self.course.progress.get_untracked();
        // Another tab may have made progress.
        parsed.clone().flatten().into_iter().for_each(|other| progress.merge(other));
        self.course.now.set(dom::unix_ms());
        change(&mut progress);
        let mut is_safe = true;
        if let (Some(damaged), Some(None)) = (stored, parsed) {
            is_safe = write(&format!("{PROGRESS}.damaged.{}", dom::unix_ms()), &damaged);
            self.offer(self.lang.get_untracked().progress_damaged(), None);
        }
        _ = is_safe && write(PROGRESS, &progress.to_text());
        self.course.progress.set(progress);
    }

    /// Records the outcome of each of the library's lessons, and where the learner is.
    pub fn follow_player(self) {
        let state = memo(move || {
            // A hand-in is someone else's work, and an exam keeps its own attempts.
            let view = self.store.player.get().filter(|it| it.learner.is_empty() && !it.is_exam);
            let view = view.filter(|view| !view.id.is_empty() && view.total > 0)?;
            Some((view.id.clone(), view.outcome, view.current, view.step.phase))
        });
        Effect::new(move || {
            let Some((name, outcome, ..)) = state.get() else { return };
            // A link to someone else's attempt is no progress until this learner acts.
            if self.change_count.get_untracked() == 0 {
                return;
            }
            let saved = self.workspace.get_untracked().and_then(|it| it.saveable_document());
            _ = saved.map(|saved| write(ATTEMPT, &format!("{name}\n{}", saved.hash)));
            let Some(outcome) = outcome else { return };
            self.update_progress(|progress| progress.note(&name, outcome));
        });
        self.follow_exam();
    }
}
