//! The offer to replace pasted characters that only look like YAML's own.

use leptos::prelude::*;

use crate::page::page;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::Lang;

/// The bar below the text, shown while the engine has a correction for the active file.
#[component]
pub fn CorrectionBar() -> impl IntoView {
    let page = page();
    let count = move || {
        let file = page.files.active()?;
        page.store.correction.with(|correction| {
            correction.as_ref().filter(|it| it.file == file.name).map(|it| it.count)
        })
    };
    let replace = move |_| {
        if let Some(correction) = page.store.correction.get_untracked() {
            page.type_text(correction.text);
            // The button disappears, so the focus moves to the text.
            page.reveal.set(Some(correction.first));
        }
    };
    let text = move || count().map(|count| page.lang.get().pasted_characters(count));
    view! {
        <div class="correction" hidden=move || count().is_none()>
            <p role="status">{text}</p>
            <Button on_click=replace>{t(Lang::replace_pasted)}</Button>
        </div>
    }
}
