//! The dialog in which a learner turns the open lesson into a link or a file with their name.

use leptos::prelude::*;

use super::modal;
use crate::dom;
use crate::share::base_url;
use crate::storage::TAB;
use crate::widgets::{Button, ButtonKind};
use crate::workspace::Workspace;
use orrery_i18n::{chrome, share, teaching as texts, workspace};
use orrery_ui_model::share::SAFE_LINK_CHARS;
use orrery_view::grading::{NAME_MAX, clean_name};

/// The key in the tab's storage for the name that was typed last.
const LAST_NAME: &str = "learner";

pub fn hand_in_dialog(workspace: Workspace) -> AnyView {
    let cx = workspace.cx;
    let lang = cx.lang.get_untracked();
    let name = RwSignal::new(TAB.find(LAST_NAME).unwrap_or_default());
    let is_unnamed = Signal::derive(move || name.with(|name| clean_name(name).is_empty()));
    // A toast would be behind the dialog.
    let status = RwSignal::new(String::new());
    let link = RwSignal::new(String::new());
    let hand_in = move || {
        let name = clean_name(&name.get_untracked());
        TAB.put(LAST_NAME, &name);
        workspace.hand_in(name)
    };
    let copy = move |_| {
        let url = format!("{}#{}", base_url(), hand_in().hash);
        let warning = match url.len() > SAFE_LINK_CHARS {
            true => texts::link_is_long(url.len()).text(lang),
            false => String::new(),
        };
        link.set(url.clone());
        dom::copy(&url, move |is_copied| {
            let result = if is_copied { chrome::COPIED[lang] } else { share::COPY_DENIED[lang] };
            status.try_set(format!("{} {warning}", result.trim_end_matches('.').to_owned() + "."));
        });
    };
    let save = move |_| {
        let stem = name.get_untracked().replace(|c: char| !c.is_alphanumeric(), "-");
        dom::save_text(&format!("hand-in-{stem}.orrery"), &hand_in().script);
    };
    let rename = move |event: web_sys::Event| {
        name.set(event_target_value(&event));
        link.set(String::new());
        status.set(String::new());
    };
    let body = view! {
        <div class="teaching">
            <label class="teaching__field">
                {texts::YOUR_NAME[lang]}
                <input id="learner" autofocus=true autocomplete="name" maxlength=NAME_MAX prop:value=name on:input=rename/>
            </label>
            <p class="keys__note">{texts::HAND_IN_NOTE[lang]}</p>
            <input
                class="teaching__address"
                readonly=true
                aria-label=texts::LINK[lang]
                hidden=move || link.with(String::is_empty)
                prop:value=link
                on:focus=dom::select_text
            />
            <p role="status">{status}</p>
            <div class="dialog__foot">
                <Button disabled=is_unnamed on_click=copy>{share::COPY[lang]}</Button>
                <Button kind=ButtonKind::Primary disabled=is_unnamed on_click=save>
                    {workspace::SAVE_FILE[lang]}
                </Button>
            </div>
        </div>
    };
    modal(texts::HAND_IN[lang].to_owned(), body.into_any())
}
