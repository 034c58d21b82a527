//! The Objects view: the object tree, tables, resource usage, logs and the cloud.

use leptos::prelude::*;

use super::PanelContext;
use super::{blocks, panel_memo};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::objects::Objects;
use crate::text::{label, t};
use crate::url;
use crate::widgets::Segmented;
use crate::widgets::segmented::Choice;
use orrery_i18n::{Texts, dashboards, panels};
use orrery_ui_model::panel::{Dropdown, Filter, Topic};

/// A dashboard tab: its `tab` query value, its label, and its panel topic (`None` for the tree).
type DashboardTab = (&'static str, &'static Texts, Option<fn(Filter) -> Topic>);

const TABS: [DashboardTab; 5] = [
    ("", &dashboards::TREE, None),
    ("tables", &dashboards::TABLES, Some(Topic::Table)),
    ("usage", &dashboards::USAGE, Some(Topic::Usage)),
    ("logs", &panels::TAB_LOGS, Some(Topic::Logs)),
    ("cloud", &dashboards::CLOUD, Some(|_| Topic::Cloud)),
];

fn index_of(name: &str) -> usize {
    TABS.iter().position(|tab| tab.0 == name).unwrap_or(0)
}

#[component]
pub fn Dashboard() -> impl IntoView {
    let cx: PanelContext = context();
    let tab = RwSignal::new(index_of(&url::param("tab")));
    let of_step = memo(move || cx.store.focus.with(|it| it.tab.clone()));
    Effect::new(move |before: Option<()>| {
        let name = of_step.get();
        // At first, the address chooses unless a lesson's step does.
        if before.is_some() || !name.is_empty() {
            tab.set(index_of(&name));
        }
    });
    let filter = RwSignal::new(Filter::default());
    let topic = move || TABS[tab.get()].2.map(|topic| topic(filter.get()));
    let panel = panel_memo(cx, topic);
    let choices = memo(move || panel.with(|panel| panel.dropdowns.clone()));
    let choice =
        |(value, (_, text, _))| Choice { value, label: label(text), hint: Signal::default() };
    let choose = move |at: usize| {
        filter.set(Filter::default());
        tab.set(at);
        url::write(&[("tab", (at > 0).then_some(TABS[at].0))], false);
    };
    let dropdowns =
        move || (0..).zip(choices.get()).map(|(at, it)| dropdown(at, it, filter)).collect_view();
    view! {
        <div class="dashboard">
            <div class="dashboard__bar">
                <Segmented
                    name="dashboard"
                    label=label(&dashboards::VIEW)
                    choices=TABS.into_iter().enumerate().map(choice).collect()
                    chosen=tab
                    on_choose=choose
                />
                {dropdowns}
                <input
                    type="search"
                    {..dom::no_autocorrect()}
                    hidden=move || matches!(topic(), None | Some(Topic::Cloud))
                    aria-label=t(&dashboards::FILTER)
                    placeholder=t(&dashboards::FILTER)
                    prop:value=move || filter.with(|it| it.search.clone())
                    on:input=move |event| filter.update(|it| it.search = event_target_value(&event))
                />
            </div>
            <Show when=move || tab.get() != 0 fallback=Objects>
                <section
                    class="info-panel dashboard__sheet"
                    tabindex="0"
                    aria-label=move || TABS[tab.get()].1[cx.lang.get()]
                >
                    {move || blocks::all(cx, panel.get().blocks)}
                </section>
            </Show>
        </div>
    }
}

/// Renders the dropdown for the filter value at index `at`.
fn dropdown(
    at: usize,
    Dropdown { label, options }: Dropdown,
    filter: RwSignal<Filter>,
) -> impl IntoView {
    let chosen =
        filter.with_untracked(|it| options.iter().position(|(value, _)| *value == it.selected[at]));
    let options = options.into_iter().enumerate().map(|(n, (value, text))| {
        let is_chosen = n == chosen.unwrap_or(0);
        view! { <option value=value.to_string() prop:selected=is_chosen>{text}</option> }
    });
    let choose =
        move |event| filter.update(|it| it.selected[at] = event_target_value(&event).into());
    view! {
        <select aria-label=label on:change=dom::while_mounted(choose)>
            {options.collect_view()}
        </select>
    }
}
