//! The editor's text field: a plain text area at first, replaced by CodeMirror once that has
//! loaded.

use leptos::html;
use leptos::prelude::*;
use web_sys::{HtmlElement, KeyboardEvent};

use super::EditorContext;
use super::type_text;
use crate::context::context;
use crate::text::t;
use orrery_i18n::panels;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::latin_key;
use orrery_view::editor::Severity;
use orrery_view::review::Verdict;

use super::codemirror::CodeMirror;
use super::undo::FixHistory;
use super::vi::Vi;

/// CodeMirror, once it has loaded.
type Rich = RwSignal<Option<CodeMirror>, LocalStorage>;

/// The text field for the active file.
#[component]
pub fn Field(vi: Vi, history: FixHistory) -> impl IntoView {
    let cx: EditorContext = context();
    let on_apply = Callback::new(move |()| vi.apply());
    let parent: NodeRef<html::Div> = NodeRef::new();
    let area: NodeRef<html::Textarea> = NodeRef::new();
    let rich = Rich::default();
    let has_rich = move || rich.with(Option::is_some);
    let changed = Callback::new(move |text: String| type_text(cx, text));

    // CodeMirror leaves the bandwidth and the CPU to the engine, unless the user starts to edit.
    let had_focus = RwSignal::new(false);
    let is_wanted = Memo::new(move |was_wanted: Option<&bool>| {
        was_wanted == Some(&true) || had_focus.get() || has_cluster_caught_up(cx)
    });

    Effect::new(move || {
        if let Some(parent) = parent.get().filter(|_| is_wanted.get()) {
            let mount = mount_rich(cx, parent.into(), area, rich, changed, on_apply);
            request_animation_frame(move || leptos::task::spawn_local(mount));
        }
    });
    sync_area(cx, area, rich, had_focus);
    sync_editor(cx, rich);
    reveal_on_request(area, rich);

    let on_paste = reveal_pasted_problem(cx);
    let placeholder = move || {
        let is_empty =
            cx.editor.files.active().is_some_and(|file| file.text.with(String::is_empty));
        (is_empty && !vi.is_active()).then(|| panels::EDITOR_PLACEHOLDER[cx.lang.get()])
    };
    let on_key = move |event: KeyboardEvent| {
        if !event.ctrl_key() && !event.meta_key() {
            return;
        }
        // A text area forgets its own history when a fix sets its text.
        let is_undo = latin_key(event.key(), &event.code()) == "z" && !event.shift_key();
        if event.key() == "Enter" {
            event.prevent_default();
            on_apply.run(());
        } else if is_undo && untrack(|| history.can_undo(cx)) {
            event.prevent_default();
            history.undo(cx);
        }
    };
    view! {
        <div
            class="editor__field"
            data-placeholder=placeholder
            node_ref=parent
            on:keydown:capture=move |event| vi.on_key(&event)
            on:paste:capture=move |event| on_paste(&event)
            on:pointerdown=move |_| vi.start_typing()
        >
            <textarea
                node_ref=area
                class="editor__area"
                class:editor__area--off=has_rich
                aria-label=t(&panels::EDITOR_LABEL)
                {..crate::dom::no_autocorrect()}
                autocomplete="off"
                wrap="off"
                on:input=move |event| changed.run(event_target_value(&event))
                on:keydown=on_key
                on:focus=move |_| had_focus.set(true)
            ></textarea>
        </div>
    }
}

/// Returns a handler for a paste of several lines, after which the first problem comes into view.
fn reveal_pasted_problem(cx: EditorContext) -> impl Fn(&web_sys::Event) {
    let has_pasted = StoredValue::new(false);
    Effect::new(move || {
        cx.store.review.track();
        if !has_pasted.get_value() {
            return;
        }
        let Some(review) = untrack(|| super::current_review(cx)) else { return };
        has_pasted.set_value(review.verdict == Verdict::Pending);
        let first = review.diagnostics.iter().find(|it| it.severity != Severity::Note);
        let line = first.map(|it| it.from.line);
        // The list of problems takes its room from the text first.
        request_animation_frame(move || _ = cx.editor.scroll_to.try_set(line));
    });
    move |event: &web_sys::Event| {
        has_pasted.set_value(crate::dom::pasted_text(event).contains('\n'))
    }
}

/// Returns whether the cluster is up, and has played the time that passed while it loaded.
fn has_cluster_caught_up(cx: EditorContext) -> bool {
    let (booting, speed) = cx.store.clock.with(|clock| (clock.booting, clock.speed));
    // The example's story plays from a recording while the engine is still on its way.
    let is_early = cx.engine.shows_recording.get() && !cx.mode.is_embed();
    !booting && !is_early && cx.engine.with_host(|host| host.speed()) <= Some(speed)
}

/// Loads CodeMirror. On failure the text area stays.
async fn mount_rich(
    cx: EditorContext,
    parent: HtmlElement,
    area: NodeRef<html::Textarea>,
    rich: Rich,
    changed: Callback<String>,
    on_apply: Callback<()>,
) {
    let Ok(module) = crate::dom::import("./lazy/editor.js").await else { return };
    let Some(area) = area.try_get_untracked().flatten() else { return };
    let (_, text) = cx.editor.active_file().unwrap_or_default();
    let lang = cx.lang.get_untracked();
    let suggest = move |text: &str, at| cx.engine.with_host(|host| host.suggest(text, at));
    let editor = CodeMirror::create(&module, &parent, &text, lang, changed, on_apply, suggest);
    // The text area is about to be hidden, and the user may be typing in it.
    if let (Some(editor), Ok(true)) = (&editor, parent.matches(":focus-within")) {
        editor.take_selection(&area);
    }
    rich.set(editor);
}

/// Syncs the text to the text area.
fn sync_area(
    cx: EditorContext,
    area: NodeRef<html::Textarea>,
    rich: Rich,
    had_focus: RwSignal<bool>,
) {
    Effect::new(move || {
        let Some(area) = area.get() else { return };
        // Updating a text area with thousands of lines takes milliseconds, even when it is hidden.
        let file = cx.editor.files.active().filter(|_| rich.with(Option::is_none));
        area.set_value(&file.map(|file| file.text.get()).unwrap_or_default());
        if !had_focus.get_untracked() {
            // A new text puts the caret at its end, so tabbing in would scroll down.
            let _ = area.set_selection_range(0, 0);
        }
    });
}

/// Syncs the language, text and diagnostics to CodeMirror, and requests a check of each new text.
fn sync_editor(cx: EditorContext, rich: Rich) {
    let update = move |change: &dyn Fn(&CodeMirror)| rich.with(|it| it.iter().for_each(change));
    Effect::new(move || update(&|rich| rich.set_language(cx.lang.get())));
    Effect::new(move || {
        let Some(file) = cx.editor.files.active() else { return };
        let text = file.text.get();
        back_up_files(cx);
        update(&|rich| rich.set_file_name(&file.name));
        update(&|rich| rich.set_doc(&text));
        cx.send(Intent::Check { file: file.name.clone(), text });
    });
    Effect::new(move || {
        let review = super::active_review(cx);
        let found = review.as_ref().map_or(&[][..], |it| &it.diagnostics);
        update(&|rich| rich.set_diagnostics(found, cx.lang.get()));
    });
    let marked = crate::story::marked_line(cx.to());
    Effect::new(move || update(&|rich| rich.mark_field(marked.get())));
    Effect::new(move || {
        if let Some(line) = cx.editor.scroll_to.get().filter(|_| rich.with(Option::is_some)) {
            cx.editor.scroll_to.set(None);
            update(&|rich| rich.scroll_to(line));
        }
    });
}

/// Stores all files outside wasm, for the crash page.
fn back_up_files(cx: EditorContext) {
    let files = cx.editor.files.all();
    let files = files.iter().filter(|(_, text)| !text.trim().is_empty());
    let files: Vec<String> = files.map(|(name, text)| format!("# {name}\n{text}")).collect();
    crate::panic::remember("yaml", &files.join("\n---\n"));
}

/// Moves the cursor when `EditorState::reveal` is set.
fn reveal_on_request(area: NodeRef<html::Textarea>, rich: Rich) {
    let target = context::<EditorContext>().editor.reveal;
    Effect::new(move || {
        let Some(at) = target.get() else {
            return;
        };
        target.set(None);
        let done = rich.with_untracked(|rich| rich.as_ref().map(|rich| rich.reveal(at)));
        if let (None, Some(area)) = (done, area.get_untracked()) {
            let offset = orrery_view::editor::offset(&area.value(), at);
            let _ = area.focus();
            // This fails only for elements that have no text selection.
            let _ = area.set_selection_range(offset, offset);
        }
    });
}
