//! The Share dialog. The link is ready when the dialog opens and updates as options change.

use std::time::Duration;

use leptos::html;
use leptos::prelude::*;

use super::ShareContext;
use crate::context::context;
use crate::dom;
use crate::embed::pane_of;
use crate::icons::Icon;
use crate::text::{Message, label, t};
use crate::widgets::segmented::titled;
use crate::widgets::tabs::{panel_id, tab_id};
use crate::widgets::{Button, Modal, Tab, Tabs};
use crate::workspace::{Workspace, save_script};
use orrery_i18n::{Lang, chrome, share, workspace};
use orrery_ui_model::embed;
use orrery_ui_model::share::{DisplayOptions, EmbedTarget, SAFE_LINK_CHARS, placeholder};
use orrery_view::document::{OpenAt, SavedSession};
use orrery_view::embed::Pane;
use orrery_view::format::instant;
use orrery_view::picture::Picture;

use super::base_url;
use super::image_buttons::ImageButtons;
use super::qr::QrImage;

/// The time a button shows "Copied" for.
const COPIED_TIMEOUT: Duration = Duration::from_secs(2);
/// The element ID prefix of the tabs.
const NAME: &str = "share";

/// The dialog's options. Each number is an index into a row of buttons; for language and theme, 0
/// is Auto.
#[derive(Clone, Copy)]
struct ShareOptions {
    from_start: RwSignal<usize>,
    lang: RwSignal<usize>,
    theme: RwSignal<usize>,
    panes: RwSignal<Vec<Pane>>,
    /// The session at the current time and at the start, captured when the dialog opened.
    saved: StoredValue<[SavedSession; 2]>,
    /// The link's fragment for the current time, without an object that is selected.
    unselected: StoredValue<String>,
    sketch: StoredValue<String>,
    pins_cluster: bool,
    /// The query parameters that choose the picture.
    picture: StoredValue<Vec<(&'static str, String)>>,
    lesson: StoredValue<Option<(String, usize)>>,
}

impl ShareOptions {
    fn new(workspace: Workspace) -> Self {
        let cx = workspace.cx;
        let view = pane_of(cx.centre.get_untracked());
        // An open story is what the link is for.
        let walkthrough = cx.store.story.with_untracked(|it| Some(it.as_ref()?.subject.clone()));
        let selected = walkthrough.clone().or(cx.selected.get_untracked());
        // An open drill has a player too, but it belongs to the user's cluster and its fault.
        let lesson = cx.store.lesson.get_untracked();
        let lesson = lesson.filter(|it| !(it.hides_causes && it.id.is_empty()));
        Self {
            // Whoever gets a lesson wants to take it from its first step.
            from_start: RwSignal::new(usize::from(lesson.is_some())),
            unselected: StoredValue::new(workspace.document_at(OpenAt::Current, walkthrough).hash),
            lang: RwSignal::new(0),
            theme: RwSignal::new(0),
            pins_cluster: crate::url::pins_cluster(*cx),
            picture: StoredValue::new(crate::picture_choice::params(cx.to())),
            panes: RwSignal::new(vec![view, Pane::Time]),
            saved: StoredValue::new(
                [OpenAt::Current, OpenAt::Start]
                    .map(|start_at| workspace.document_at(start_at, selected.clone())),
            ),
            lesson: StoredValue::new(lesson.map(|it| {
                let title = cx.lang.get_untracked().pick(&it.title);
                (js_sys::encode_uri_component(title).into(), it.total)
            })),
            sketch: StoredValue::new(match cx.store.is_large.get_untracked() {
                true => placeholder(&Picture::default()),
                false => cx.store.picture.with_value(placeholder),
            }),
        }
    }

    fn with_saved<T>(self, with: impl FnOnce(&SavedSession) -> T) -> T {
        let which = self.from_start.get();
        self.saved.with_value(|saved| with(&saved[which]))
    }

    fn appearance(self) -> DisplayOptions {
        DisplayOptions {
            lang: [None, Some(Lang::Ko), Some(Lang::En)][self.lang.get()],
            dark: [None, Some(false), Some(true)][self.theme.get()],
            panes: self.panes.get(),
            pins_cluster: self.pins_cluster,
            placeholder: self.sketch.get_value(),
            lesson: self.lesson.get_value(),
            tab: crate::url::view_params(&self.panes.get(), self.picture.get_value()),
        }
    }

    /// Returns the fragment of an embed. Details open over its picture only if they are a pane.
    fn embedded(self) -> String {
        match self.from_start.get() == 0 && !self.panes.with(|it| it.contains(&Pane::Inspector)) {
            true => self.unselected.get_value(),
            false => self.with_saved(|saved| saved.hash.clone()),
        }
    }

    fn link(self) -> String {
        self.with_saved(|saved| self.appearance().link(&base_url(), &saved.hash))
    }
}

#[component]
pub fn ShareDialog(workspace: Workspace) -> impl IntoView {
    let options = ShareOptions::new(workspace);
    let is_lesson = options.lesson.with_value(Option::is_some);
    let title = label(if is_lesson { &share::LESSON_TITLE } else { &share::TITLE });
    let link = Memo::new(move |_| options.link());
    let large = RwSignal::new(false);
    view! {
        <Modal title=title>
            <div class="share">
                <Link link=link options=options/>
                <div class="share__row">
                    <Choices options=options/>
                    <QrCode link=link large=large/>
                </div>
                {super::tutorial::links(workspace)}
                <Embed options=options/>
                <ImageButtons workspace=workspace/>
            </div>
            <Show when=move || large.get()><EnlargedQrCode link=link large=large/></Show>
        </Modal>
    }
}

/// Copies a text, and sets `copied` to whether the browser allowed it. A success fades.
pub(super) fn copy(text: &str, copied: RwSignal<Option<bool>>) {
    dom::copy(text, move |is_done| {
        copied.try_set(Some(is_done));
        if is_done {
            // A refusal that came in between stays, because it tells the user what to do.
            let fade = |state: &mut Option<bool>| *state = state.filter(|is_done| !is_done);
            set_timeout(move || _ = copied.try_update(fade), COPIED_TIMEOUT);
        }
    });
}

/// The link field and its copy button.
#[component]
fn Link(link: Memo<String>, options: ShareOptions) -> impl IntoView {
    let cx: ShareContext = context();
    let field: NodeRef<html::Input> = NodeRef::new();
    let copied = RwSignal::new(None);
    let is_copied = move || copied.get() == Some(true);
    let copy_failed = Signal::derive(move || copied.get() == Some(false));
    let select = move || {
        if let Some(field) = field.get_untracked() {
            let _ = field.focus();
            field.select();
        }
    };
    Effect::new(move || _ = copy_failed.get().then(select));
    let on_copy = move |_| copy(&link.get_untracked(), copied);
    let label = move || {
        let lang = cx.lang.get();
        if is_copied() { chrome::COPIED[lang] } else { share::COPY[lang] }
    };
    view! {
        <div class="share__link">
            <input
                node_ref=field
                class="share__address"
                readonly=true
                aria-label=t(&share::LINK)
                prop:value=move || link.get()
                on:click=move |_| select()
            />
            <button
                type="button"
                id="share-copy"
                class="button button--primary"
                autofocus=true
                on:click=on_copy
            >
                <Icon name=Signal::derive(move || if is_copied() { "check" } else { "copy" })/>
                {label}
            </button>
        </div>
        <Note link=link options=options copy_failed=copy_failed/>
    }
}

/// A summary of the link's contents, with warnings about its length and Secrets.
#[component]
fn Note(
    link: Memo<String>,
    options: ShareOptions,
    /// Whether the browser denied clipboard access.
    copy_failed: Signal<bool>,
) -> impl IntoView {
    let cx: ShareContext = context();
    let is_long = move || link.with(|link| link.len() > SAFE_LINK_CHARS);
    let message = move || {
        let lang = cx.lang.get();
        let length = link.with(String::len);
        match (copy_failed.get(), is_long()) {
            (true, _) => share::COPY_DENIED[lang].to_string(),
            (_, true) => share::long(length).text(lang),
            _ if options.from_start.get() == 1 && options.lesson.with_value(Option::is_some) => {
                share::LESSON_START[lang].to_string()
            }
            _ => options
                .with_saved(|saved| share::contents(length, saved.commands, saved.files, lang)),
        }
    };
    let on_save = move |_| {
        untrack(|| options.with_saved(|saved| save_script(&saved.script)));
    };
    let secrets = move || options.with_saved(|saved| saved.has_secrets);
    view! {
        <p class="share__note" role="status">
            {message}
            <Show when=is_long>
                <Button on_click=on_save>{t(&workspace::SAVE_FILE)}</Button>
            </Show>
        </p>
        <Show when=secrets>
            <p class="share__warning">{t(&share::SECRETS)}</p>
        </Show>
    }
}

/// The controls for the link's start time, language and theme.
#[component]
fn Choices(options: ShareOptions) -> impl IntoView {
    let cx: ShareContext = context();
    let moment = cx.store.clock.with_untracked(|clock| instant(clock.time));
    let here = Signal::derive(move || share::moment(&moment).plain(cx.lang.get()));
    let row = |name: &'static str, title: Message, labels: Vec<Signal<String>>, chosen| {
        titled(name, title, labels.into_iter().enumerate().collect(), chosen)
    };
    let auto = label(&share::AUTO);
    let literal = |text: &str| Signal::stored(text.to_string());
    let languages = vec![auto, literal("한국어"), literal("English")];
    let themes = vec![auto, label(&share::LIGHT), label(&share::DARK)];
    let moments = vec![here, label(&share::START)];
    view! {
        <div class="share__choices">
            {row("share-from", &share::OPENS_AT, moments, options.from_start)}
            {row("share-lang", &share::LANGUAGE, languages, options.lang)}
            {row("share-theme", &share::THEME, themes, options.theme)}
        </div>
    }
}

/// The link's QR code as a thumbnail, with the button that makes it `large`.
#[component]
fn QrCode(link: Memo<String>, large: RwSignal<bool>) -> impl IntoView {
    let cx: ShareContext = context();
    let code = Memo::new(move |_| link.with(|link| QrImage::new(link)));
    view! {
        <div class="share__qr">
            {move || match code.get() {
                Some(code) => view! {
                    {code.view(share::CODE[cx.lang.get()].to_string())}
                    <Button on_click=move |_| large.set(true)>{t(&share::LARGE)}</Button>
                }
                .into_any(),
                None => view! { <p class="share__note">{t(&share::NO_CODE)}</p> }.into_any(),
            }}
        </div>
    }
}

/// The QR code at full window size, for a classroom. A click or Escape closes it.
#[component]
fn EnlargedQrCode(link: Memo<String>, large: RwSignal<bool>) -> impl IntoView {
    let cx: ShareContext = context();
    dom::focus_soon("share-large");
    let on_key = dom::on_escape(move || large.set(false));
    let code = link.with_untracked(|link| QrImage::new(link));
    let label = share::CODE[cx.lang.get_untracked()].to_string();
    view! {
        <button
            type="button"
            class="share__large"
            id="share-large"
            on:keydown=on_key
            on:click=move |_| large.set(false)
        >
            {code.map(|code| code.view(label))}
            <span class="share__spelt">{move || {
                link.with(|link| link.split('#').next().unwrap_or_default().to_string())
            }}</span>
        </button>
    }
}

/// The embed's panes, and a snippet for each supported platform.
#[component]
fn Embed(options: ShareOptions) -> impl IntoView {
    let cx: ShareContext = context();
    let host = RwSignal::new(EmbedTarget::Html.slug());
    let snippet = Memo::new(move |_| {
        let chosen = EmbedTarget::ALL.into_iter().find(|it| it.slug() == host.get());
        let host = chosen.unwrap_or(EmbedTarget::Html);
        let appearance = options.appearance();
        let lang = appearance.lang.unwrap_or(cx.lang.get());
        host.snippet(&base_url(), &appearance, &options.embedded(), lang)
    });
    let copied = RwSignal::new(None);
    let on_copy = move |_| copy(&snippet.get_untracked(), copied);
    view! {
        <section class="share__part">
            <h3 class="share__title">{t(&share::EMBED)}</h3>
            <Panes options=options/>
            <div class="share__bar">
                <Tabs
                    name=NAME
                    label=label(&share::EMBED)
                    tabs=EmbedTarget::ALL.map(tab).into()
                    chosen=host
                    on_choose=move |id| host.set(id)
                />
                <Button icon="copy" on_click=on_copy>
                    {move || {
                        let lang = cx.lang.get();
                        let is_copied = copied.get() == Some(true);
                        if is_copied { chrome::COPIED[lang] } else { chrome::COPY[lang] }
                    }}
                </Button>
            </div>
            <pre
                class="share__line"
                tabindex="0"
                role="tabpanel"
                id=move || panel_id(NAME, host.get())
                aria-labelledby=move || tab_id(NAME, host.get())
            >
                {move || snippet.get()}
            </pre>
            <Show when=move || copied.get() == Some(false)>
                <p class="share__note" role="status">{t(&chrome::COPY_DENIED)}</p>
            </Show>
        </section>
    }
}

/// Returns the tab of a platform's snippet.
fn tab(host: EmbedTarget) -> Tab {
    let name = move |lang: Lang| match host {
        EmbedTarget::Slides => share::SLIDES[lang],
        EmbedTarget::Html => "HTML",
        EmbedTarget::Markdown => "Markdown",
        EmbedTarget::Docusaurus => "Docusaurus",
        EmbedTarget::MkDocs => "MkDocs",
        EmbedTarget::Jekyll => "Jekyll",
        EmbedTarget::Notion => "Notion",
    };
    let lang = context::<ShareContext>().lang;
    Tab::new(host.slug(), Signal::derive(move || name(lang.get()).to_string()))
}

/// Checkboxes for the embed's panes, which appear in the order they were checked.
#[component]
fn Panes(options: ShareOptions) -> impl IntoView {
    let item = move |pane: Pane| {
        let message = embed::title(pane);
        let toggle = move |_| {
            options.panes.update(|panes| match panes.iter().position(|other| *other == pane) {
                Some(at) => drop(panes.remove(at)),
                None => panes.push(pane),
            });
        };
        view! {
            <label class="share__pane">
                <input
                    type="checkbox"
                    prop:checked=move || options.panes.with(|panes| panes.contains(&pane))
                    on:change=dom::while_mounted(toggle)
                />
                {t(message)}
            </label>
        }
    };
    view! {
        <div class="share__panes" role="group" aria-labelledby="share-shows">
            <span class="share__label" id="share-shows">{t(&share::PANELS)}</span>
            {Pane::ALL.map(item).into_iter().collect_view()}
        </div>
    }
}
