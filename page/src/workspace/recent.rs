//! The Recent dialog: the sessions on this device, to open, rename and delete.

use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsValue;

use super::Workspace;
use super::WorkspaceContext;
use crate::derived::memo;
use crate::dom::{self, call};
use crate::player::button;
use crate::storage::StorageError;
use crate::widgets::Modal;
use crate::{learn, url};
use orrery_i18n::{Lang, Texts, chrome, sessions as texts};
use orrery_sessions::Entry;

/// The `id` of the element that takes the focus when a question appears.
const ANSWER: &str = "recent-answer";
const CLEAR: &str = "recent-clear";
const LIST: &str = "recent-list";

/// What the dialog is asking the user. The first two hold a session's ID.
#[derive(Clone, PartialEq, Eq)]
enum Question {
    Rename(String),
    Delete(String),
    Clear,
}

#[derive(Clone, Copy)]
struct Recent {
    workspace: Workspace,
    lang: Lang,
    question: RwSignal<Option<Question>>,
    /// Whether the last change could not be stored.
    has_failed: RwSignal<bool>,
}

pub fn recent_dialog(workspace: Workspace) -> AnyView {
    let cx = workspace.cx;
    let lang = cx.lang.get_untracked();
    let recent =
        Recent { workspace, lang, question: RwSignal::default(), has_failed: RwSignal::default() };
    untrack(|| workspace.store());
    workspace.sync();
    let ids = Memo::new(move |shown: Option<&Vec<String>>| {
        cx.sessions.entries.with(|entries| listed_ids(entries, shown.map_or(&[], Vec::as_slice)))
    });
    let warning = move || match cx.sessions.error.get() {
        _ if recent.has_failed.get() => texts::CHANGE_FAILED[lang],
        Some(StorageError::Blocked) => texts::BLOCKED[lang],
        Some(StorageError::Failed) => texts::WRITE_FAILED[lang],
        None => "",
    };
    let note = move || match ids.with(Vec::is_empty) {
        _ if cx.sessions.error.get() == Some(StorageError::Blocked) => "",
        true => texts::EMPTY[lang],
        false => texts::NOTE[lang],
    };
    view! {
        <Modal title=texts::RECENT[lang].to_owned()>
            <p class="dialog__error" role="alert">{warning}</p>
            <p class="recent__note">{note}</p>
            <ul class="recent" id=LIST tabindex="-1">
                <For each=move || ids.get() key=String::clone children=move |id| recent.row(id)/>
            </ul>
            {move || recent.footer()}
        </Modal>
    }
    .into_any()
}

impl Recent {
    fn ask(self, question: Question) {
        self.question.set(Some(question));
        dom::focus_soon(ANSWER);
    }

    /// Ends the question, and moves the focus to the element with the ID `next`.
    fn close_question(self, next: String) {
        self.question.set(None);
        request_animation_frame(move || dom::focus(&next));
    }

    fn row(self, id: String) -> AnyView {
        let sessions = self.workspace.cx.sessions;
        let entry = memo(move || sessions.entry(&id).unwrap_or_default());
        // Autosave changes the entry, which must not rebuild the element that has the focus.
        let content = move || match (self.question.get(), entry.get_untracked()) {
            (Some(Question::Rename(id)), entry) if id == entry.id => self.rename_form(entry),
            (Some(Question::Delete(id)), entry) if id == entry.id => self.delete_question(entry),
            _ => self.summary(entry),
        };
        view! { <li class="recent__row">{content}</li> }.into_any()
    }

    fn summary(self, entry: Memo<Entry>) -> AnyView {
        let cx = self.workspace.cx;
        let lang = self.lang;
        let id = move || entry.get_untracked().id;
        let open = move |_| {
            let id = id();
            cx.dialog.set(None);
            learn::open_stored(cx.to(), id);
        };
        let action = move |text: Texts, question: fn(String) -> Question| {
            view! {
                <button
                    type="button"
                    class="button button--quiet"
                    aria-describedby=row_id(&id())
                    on:click=move |_| self.ask(question(id()))
                >
                    {text[lang]}
                </button>
            }
        };
        view! {
            <button type="button" class="recent__open" id=row_id(&id()) on:click=open>
                <strong>{move || title(cx, &entry.get())}</strong>
                <code lang="en">{move || entry.get().command}</code>
                <small>{move || self.details(&entry.get())}</small>
            </button>
            {action(texts::RENAME, Question::Rename)}
            {action(texts::DELETE, Question::Delete)}
        }
        .into_any()
    }

    fn details(self, entry: &Entry) -> String {
        let has_error = self.workspace.cx.sessions.error.with(Option::is_some);
        let marks = [
            (entry.is_exam, texts::EXAM_TASK),
            (entry.is_copy, texts::COPY),
            (entry.id == self.workspace.id(), texts::IN_THIS_TAB),
            (has_error && !entry.was_stored, texts::NOT_SAVED),
        ];
        let marks = marks.into_iter().filter(|(applies, _)| *applies);
        let marks = marks.map(|(_, text)| text[self.lang].to_owned());
        date(entry.saved_at, self.lang).into_iter().chain(marks).collect::<Vec<_>>().join(" · ")
    }

    fn rename_form(self, entry: Entry) -> AnyView {
        let cx = self.workspace.cx;
        let lang = self.lang;
        let name = RwSignal::new(title(cx, &entry));
        let row = row_id(&entry.id);
        let cancel = move || self.close_question(row.clone());
        let submit = move |event: web_sys::SubmitEvent| {
            event.prevent_default();
            let id = entry.id.clone();
            let name = name.get_untracked().trim().to_owned();
            self.close_question(row_id(&id));
            spawn_local(async move { self.report(cx.sessions.rename(&id, name).await) });
        };
        view! {
            <form class="recent__question" on:submit=submit>
                <input
                    id=ANSWER
                    aria-label=texts::NAME[lang]
                    autocomplete="off"
                    maxlength=Entry::TEXT_MAX
                    prop:value=name
                    on:input=move |event| name.set(event_target_value(&event))
                    on:focus=dom::select_text
                />
                {button(chrome::CANCEL[lang], false, cancel)}
                <button type="submit" class="button button--primary">{texts::RENAME[lang]}</button>
            </form>
        }
        .into_any()
    }

    fn delete_question(self, entry: Entry) -> AnyView {
        let cx = self.workspace.cx;
        let text = texts::delete_question(&title(cx, &entry)).text(self.lang);
        let row = row_id(&entry.id);
        let delete = move || {
            let entry = entry.clone();
            self.close_question(LIST.to_owned());
            spawn_local(async move { self.report(cx.sessions.delete(&entry).await) });
        };
        self.confirmation(text, row, texts::DELETE, Box::new(delete))
    }

    fn footer(self) -> AnyView {
        if self.question.get() != Some(Question::Clear) {
            return view! {
                <div class="dialog__foot">
                    <button type="button" class="button" id=CLEAR on:click=move |_| self.ask(Question::Clear)>
                        {texts::CLEAR_MENU[self.lang]}
                    </button>
                </div>
            }
            .into_any();
        }
        let text = texts::CLEAR_QUESTION[self.lang].to_owned();
        let clear = Box::new(move || spawn_local(self.clear()));
        self.confirmation(text, CLEAR.to_owned(), texts::CLEAR, clear)
    }

    async fn clear(self) {
        let result = self.workspace.cx.sessions.clear().await;
        if result == Err(StorageError::Failed) {
            return self.report(result);
        }
        // The page's memory and its address hold the user's work too.
        url::set(&format!("?lang={}", self.lang.tag()), &JsValue::NULL, false);
        url::write(&[(super::alerts::UNCLEARED, result.is_err().then_some("1"))], false);
        _ = window().location().reload();
    }

    /// Renders the question before a deletion. Cancel returns the focus to `opener`.
    fn confirmation(
        self,
        text: String,
        opener: String,
        verb: Texts,
        on_confirm: Box<dyn Fn()>,
    ) -> AnyView {
        view! {
            <div class="recent__question" role="group" aria-labelledby="recent-question">
                <p id="recent-question">{text}</p>
                <button type="button" class="button" id=ANSWER on:click=move |_| self.close_question(opener.clone())>
                    {chrome::CANCEL[self.lang]}
                </button>
                <button type="button" class="button button--danger" on:click=move |_| on_confirm()>
                    {verb[self.lang]}
                </button>
            </div>
        }
        .into_any()
    }

    fn report(self, result: Result<(), StorageError>) {
        self.has_failed.try_set(result.is_err());
    }
}

/// Returns the IDs of the sessions with edits. Those already `shown` keep their order, because a
/// row that moves loses the focus.
fn listed_ids(entries: &[Entry], shown: &[String]) -> Vec<String> {
    let edited = entries.iter().filter(|entry| entry.version.has_edits());
    let ids: Vec<&String> = edited.map(|entry| &entry.id).collect();
    let added = ids.iter().copied().filter(|id| !shown.contains(id));
    let kept = shown.iter().filter(|id| ids.contains(id));
    added.chain(kept).cloned().collect()
}

fn row_id(session: &str) -> String {
    format!("recent-{session}")
}

/// Returns the name that the user gave a session, or else the title of its lesson.
pub(super) fn title(cx: WorkspaceContext, entry: &Entry) -> String {
    let lang = cx.lang.get_untracked();
    if !entry.name.is_empty() {
        return entry.name.clone();
    }
    let of_library = cx.store.example(&entry.lesson).map(|it| it.title[lang].to_string());
    match of_library.as_ref().unwrap_or(&entry.title).as_str() {
        "" => texts::PLAYGROUND[lang].to_owned(),
        title => title.replace('`', ""),
    }
}

/// Formats a Unix time in milliseconds; `None` if it is not known.
fn date(time: u64, lang: Lang) -> Option<String> {
    let date = (time > 0).then(|| js_sys::Date::new(&(time as f64).into()))?;
    let styles = dom::object(&[("dateStyle", "medium".into()), ("timeStyle", "short".into())]);
    call(&date, "toLocaleString", &[&lang.tag().into(), &styles])?.as_string()
}
