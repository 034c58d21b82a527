//! Downloads a lesson of the library when it is opened, in the page's language.
//!
//! The other language follows only if the reader switches to it.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::LearnContext;
use super::{LearnState, entries};
use crate::derived::memo;
use crate::engine;
use orrery_protocol::teaching::{FROZEN_FILE, frozen_copies};
use orrery_ui_model::intent::Intent;
use orrery_view::editor::ExampleView;
use orrery_view::library::{LANGUAGES, SCRIPT, current_name, example_name, with_translations};

/// Returns the files of the lesson `name` in these languages, beginning with its script.
fn files_of(name: &str, languages: &[&str]) -> Vec<String> {
    let texts = languages.iter().map(|language| format!("{name}.{language}.md"));
    [format!("{name}{SCRIPT}")].into_iter().chain(texts).collect()
}

impl LearnState {
    /// Returns the files that opening `document` needs; none unless it names a library's lesson.
    pub fn lesson_files(self, document: &str) -> Vec<String> {
        let is_lesson = |name: &String| {
            let is_it = |entry: &ExampleView| entry.id == name && entry.file.ends_with(SCRIPT);
            self.examples.with_untracked(|all| all.iter().flat_map(|it| &it.examples).any(is_it))
        };
        let language = LANGUAGES[self.lang.get_untracked()];
        let name = example_name(document).map(|name| self.current_name(&name)).filter(is_lesson);
        name.map_or_else(Vec::new, |name| files_of(&name, &[language]))
    }

    /// Returns the name of the lesson that `name` was merged into, or else `name`.
    pub fn current_name(self, name: &str) -> String {
        self.examples.with_untracked(|groups| current_name(groups, name).to_owned())
    }

    /// Returns the script that these files make up; `None` until all have been downloaded.
    pub fn lesson_script(self, files: &[String]) -> Option<String> {
        self.downloaded.try_with_value(|downloaded| {
            let read =
                |file: &str| downloaded.get(file).filter(|_| files.iter().any(|it| it == file));
            let script = files.first().filter(|_| files.iter().all(|it| read(it).is_some()))?;
            Some(with_translations(script, read(script)?, |file| read(file).cloned()))
        })?
    }

    /// Returns the script of a lesson of the library, with both its texts. That of a merged
    /// lesson is its last frozen copy.
    pub async fn library_script(self, name: &str) -> Option<String> {
        if self.current_name(name) != name {
            return self.frozen_scripts(name).await.pop();
        }
        // A stored exam may name a challenge that this library lacks.
        untrack(|| self.path_of(name))?;
        let files = files_of(name, &LANGUAGES);
        self.download_lesson(&files).await;
        self.lesson_script(&files)
    }

    /// Returns the earlier scripts of a lesson of the library, oldest first.
    pub async fn frozen_scripts(self, name: &str) -> Vec<String> {
        self.download_lesson(&[FROZEN_FILE.to_owned()]).await;
        let copies =
            self.downloaded.try_with_value(|all| Some(frozen_copies(all.get(FROZEN_FILE)?, name)));
        copies.flatten().unwrap_or_default()
    }

    /// Downloads those of the files that are missing, side by side.
    pub async fn download_lesson(self, files: &[String]) {
        let downloaded = self.downloaded;
        let missing =
            files.iter().filter(|file| downloaded.with_value(|it| !it.contains_key(*file)));
        let started: Vec<_> =
            missing.map(|file| (file.clone(), engine::lesson_file(file))).collect();
        for (file, text) in started {
            let Some(text) = text.await else { return };
            downloaded.try_update_value(|downloaded| downloaded.insert(file, text));
        }
    }
}

/// Translates an open lesson of the library that has only the other language.
pub fn follow_language(cx: LearnContext) {
    let only_title = memo(move || {
        let lesson = cx.store.lesson.get().filter(|it| it.total > 0)?;
        (lesson.title[0] == lesson.title[1]).then(|| lesson.title[0].clone())
    });
    Effect::new(move || {
        let (lang, Some(title)) = (cx.lang.get(), only_title.get()) else { return };
        let is_open = |entry: &ExampleView| {
            entry.file.ends_with(SCRIPT) && entry.title.iter().any(|it| *it == title)
        };
        let open = entries(cx, "").into_iter().find(is_open);
        let Some(entry) = open.filter(|entry| entry.title[lang] != title) else {
            return;
        };
        let files = files_of(&entry.id, &LANGUAGES);
        spawn_local(async move {
            cx.learn.download_lesson(&files).await;
            let script = cx.learn.lesson_script(&files);
            script.into_iter().for_each(|script| cx.send(Intent::Translate(script)));
        });
    });
}
