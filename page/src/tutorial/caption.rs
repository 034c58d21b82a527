//! The dock's caption: the latest block's number, what it did, and the count of ready pods.

use leptos::prelude::*;

use super::Tutorial;
use crate::centre::caption::with_names;
use crate::derived::memo;
use crate::text::PlainText;
use orrery_i18n::dock as texts;
use orrery_ui_model::dock;

pub fn caption(tutorial: Tutorial) -> AnyView {
    let current = memo(move || tutorial.current_number().filter(|_| !tutorial.is_opening.get()));
    let sentence = memo(move || sentence(tutorial));
    view! {
        <div class="tutorial__caption">
            {number(tutorial, current)}
            <p>{move || view! { <PlainText sentence=with_names(&sentence.get())/> }}</p>
        </div>
    }
    .into_any()
}

/// Renders a block's number while there is one.
pub fn number(tutorial: Tutorial, number: Memo<Option<usize>>) -> AnyView {
    let badge = move |number: usize| {
        view! {
            <span class="tutorial__number">
                <span class="unseen">{tutorial.text(&texts::BLOCK)}" "</span>
                {number}
            </span>
        }
        .into_any()
    };
    (move || number.get().map(badge)).into_any()
}

fn sentence(tutorial: Tutorial) -> String {
    let page = tutorial.page();
    let lang = page.lang.get();
    if let Some(percent) = page.store.loading.get() {
        return format!("{} ({percent}%)", lang.state_booting());
    }
    if tutorial.is_opening.get() {
        return lang.state_booting().to_owned();
    }
    let Some(block) = tutorial.current.get() else {
        return lang.pick(&texts::INVITATION).to_string();
    };
    let before = tutorial.before_run.get_value().filter(|(index, _)| *index == block.block);
    dock::caption::caption(&block, &before.unwrap_or_default().1).text(lang)
}
