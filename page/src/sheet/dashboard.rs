//! The Objects view: the object tree, tables, resource usage, logs and the cloud.

use leptos::prelude::*;

use super::{blocks, follow};
use crate::objects::Objects;
use crate::page::page;
use crate::steady::memo;
use crate::text::t;
use crate::url;
use crate::widgets::Segmented;
use crate::widgets::segmented;
use orrery_view::sheet::{Choice, Filter, Topic};
use orrery_view::words::Lang;

/// A dashboard tab: its `tab` query value, its label, and its panel topic (`None` for the tree).
type Part = (&'static str, fn(Lang) -> &'static str, Option<fn(Filter) -> Topic>);

const PARTS: [Part; 5] = [
    ("", Lang::sheet_tree, None),
    ("tables", Lang::sheet_tables, Some(Topic::Table)),
    ("usage", Lang::sheet_usage, Some(Topic::Usage)),
    ("logs", Lang::tab_logs, Some(Topic::Logs)),
    ("cloud", Lang::sheet_cloud, Some(|_| Topic::Cloud)),
];

#[component]
pub fn Dashboard() -> impl IntoView {
    let page = page();
    let asked = url::asked("tab");
    let part = RwSignal::new(PARTS.iter().position(|part| part.0 == asked).unwrap_or(0));
    let filter = RwSignal::new(Filter::default());
    let topic = move || PARTS[part.get()].2.map(|topic| topic(filter.get()));
    let sheet = follow(page, topic);
    let choices = memo(move || sheet.with(|sheet| sheet.choices.clone()));
    let word = move |word: fn(Lang) -> &'static str| {
        Signal::derive(move || word(page.lang.get()).to_string())
    };
    let parts = (0..).zip(PARTS).map(|(value, part)| segmented::Choice {
        value,
        label: word(part.1),
        hint: Signal::stored(String::new()),
    });
    let choose = move |at: usize| {
        filter.set(Filter::default());
        part.set(at);
        url::write(&[("tab", (at > 0).then_some(PARTS[at].0))], false);
    };
    let lists =
        move || (0..).zip(choices.get()).map(|(at, it)| list(at, it, filter)).collect_view();
    view! {
        <div class="dashboard">
            <div class="dashboard__bar">
                <Segmented
                    name="dashboard"
                    label=word(Lang::sheet_choose)
                    choices=parts.collect()
                    chosen=part
                    on_choose=choose
                />
                {lists}
                <input
                    type="search"
                    hidden=move || matches!(topic(), None | Some(Topic::Cloud))
                    aria-label=t(Lang::sheet_search)
                    placeholder=t(Lang::sheet_search)
                    prop:value=move || filter.with(|it| it.words.clone())
                    on:input=move |event| filter.update(|it| it.words = event_target_value(&event))
                />
            </div>
            <Show when=move || part.get() != 0 fallback=Objects>
                <section
                    class="sheet dashboard__sheet"
                    tabindex="0"
                    aria-label=move || PARTS[part.get()].1(page.lang.get())
                >
                    {move || blocks::all(page, sheet.get().blocks)}
                </section>
            </Show>
        </div>
    }
}

/// Renders the dropdown for the filter value at index `at`.
fn list(at: usize, Choice { label, options }: Choice, filter: RwSignal<Filter>) -> impl IntoView {
    let chosen =
        filter.with_untracked(|it| options.iter().position(|(value, _)| *value == it.chosen[at]));
    let options = options.into_iter().enumerate().map(|(n, (value, words))| {
        let is_chosen = n == chosen.unwrap_or(0);
        view! { <option value=value.to_string() prop:selected=is_chosen>{words}</option> }
    });
    let choose = move |event| filter.update(|it| it.chosen[at] = event_target_value(&event).into());
    view! { <select aria-label=label on:change=choose>{options.collect_view()}</select> }
}
