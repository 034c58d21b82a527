//! The large map as a table: its zones, or one zone's nodes a page at a time.

use leptos::prelude::*;

use super::MapState;
use crate::derived::memo;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::{Texts, chrome, overview};
use orrery_ui_model::overview_table::{Table, TableRow};

#[component]
pub(super) fn Tables(map: MapState) -> impl IntoView {
    let cx = map.cx;
    let first = RwSignal::new(0);
    Effect::new(move || {
        map.zone.track();
        first.set(0);
    });
    let table = memo(move || {
        Table::new(&map.overview(), map.zone.get().as_deref(), first.get(), cx.lang.get())
    });
    let row = move |TableRow { key, name, cells }: TableRow| {
        let open = move |_| match untrack(|| map.shows_one_zone()) {
            true => map.open_node(key.clone()),
            false => map.zone.set(Some(key.clone())),
        };
        view! {
            <tr>
                <th scope="row">
                    <button type="button" class="sentence__link" on:click=open>{name}</button>
                </th>
                {cells.into_iter().map(|cell| view! { <td>{cell}</td> }).collect_view()}
            </tr>
        }
    };
    let headers = move || {
        let headers = table.with(|table| table.headers.clone()).into_iter();
        headers.map(|header| view! { <th scope="col">{header}</th> }).collect_view()
    };
    let turn = move |to: fn(&Table) -> Option<usize>, label: &'static Texts| {
        view! {
            <Button
                disabled=Signal::derive(move || table.with(to).is_none())
                on_click=move |_| first.set(table.with_untracked(to).unwrap_or(0))
            >
                {t(label)}
            </Button>
        }
    };
    view! {
        <div class="large__table">
            <table aria-label=t(&chrome::PANEL_MAP)>
                <thead><tr>{headers}</tr></thead>
                <tbody>{move || table.get().rows.into_iter().map(row).collect_view()}</tbody>
            </table>
            <div class="large__pager" hidden=move || table.with(|table| table.range.is_empty())>
                {turn(|table| table.previous, &overview::PREVIOUS_ROWS)}
                <span role="status">{move || table.with(|table| table.range.clone())}</span>
                {turn(|table| table.next, &overview::NEXT_ROWS)}
            </div>
        </div>
    }
}
