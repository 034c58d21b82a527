//! An ARIA treegrid: a table with expandable rows.

use std::collections::BTreeSet;
use std::hash::Hash;

use leptos::prelude::*;
use web_sys::{KeyboardEvent, MouseEvent};

use crate::actions::open_context_menu;
use crate::context::{Context, context};
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::text::{Message, t};
use orrery_i18n::chrome;
use orrery_view::subject::Subject;
use orrery_view::treegrid::{Motion, Row, on_key};

/// The cells of a row.
pub struct Cells {
    /// The first cell: the row's name and any decoration.
    pub name: AnyView,
    /// The other cells.
    pub rest: Vec<AnyView>,
}

/// The identity of a row.
pub trait RowKey: Clone + Ord + Hash + Send + Sync + 'static {
    /// Returns a unique string for the row's element ID.
    fn id(&self) -> String;

    /// Returns what the row selects, and its name. A row without a subject only groups others.
    fn subject(&self, cx: Context) -> Option<(Subject, String)>;

    fn cells(&self, cx: Context) -> Cells;
}

fn dom_id(key: &impl RowKey) -> String {
    format!("row-{}", key.id())
}

fn toggle<K: RowKey>(closed: RwSignal<BTreeSet<K>>, key: K) {
    closed.update(|closed| {
        if !closed.remove(&key) {
            closed.insert(key);
        }
    });
}

fn select<K: RowKey>(cx: Context, closed: RwSignal<BTreeSet<K>>, key: K) {
    match key.subject(cx) {
        Some((subject, _)) => cx.select(subject),
        None => toggle(closed, key),
    }
}

#[component]
pub fn TreeGrid<K: RowKey>(
    /// The accessible name.
    label: Message,
    headers: &'static [Message],
    /// The visible rows.
    rows: Memo<Vec<Row<K>>>,
    /// The rows that are collapsed.
    closed: RwSignal<BTreeSet<K>>,
) -> impl IntoView {
    let cx: Context = context();
    let focused = RwSignal::new(None::<K>);
    let at = move |rows: &[Row<K>]| {
        let key = focused.get();
        rows.iter().position(|row| Some(&row.key) == key.as_ref()).unwrap_or(0)
    };
    // The tab stop is the focused row, or the first row if none has been focused.
    let tab_stop = memo(move || rows.with(|rows| rows.get(at(rows)).map(|row| row.key.clone())));
    let keydown = move |event: KeyboardEvent| {
        let rows = rows.get_untracked();
        let now = untrack(|| at(&rows));
        let Some(motion) = on_key(&rows, now, &event.key()) else {
            return;
        };
        event.prevent_default();
        event.stop_propagation();
        let key = rows[now].key.clone();
        match motion {
            Motion::To(index) => dom::focus(&dom_id(&rows[index].key)),
            Motion::Select => select(cx, closed, key),
            Motion::Toggle => {
                toggle(closed, key.clone());
                // Toggling recreates the row, so the focus must be restored.
                request_animation_frame(move || dom::focus(&dom_id(&key)));
            }
        }
    };
    let header = |text: &Message| view! { <th class="treegrid__head" scope="col">{t(text)}</th> };
    let headers = headers.iter().map(header);
    let row = move |row| view! { <GridRow row closed focused tab_stop/> };
    view! {
        <table class="treegrid" role="treegrid" aria-label=t(label) on:keydown=keydown>
            <thead><tr>{headers.collect_view()}<td class="treegrid__head"></td></tr></thead>
            <tbody><For each=move || rows.get() key=|row| row.clone() children=row/></tbody>
        </table>
    }
}

#[component]
fn GridRow<K: RowKey>(
    row: Row<K>,
    closed: RwSignal<BTreeSet<K>>,
    /// The focused row.
    focused: RwSignal<Option<K>>,
    /// The row that is the grid's tab stop.
    tab_stop: Memo<Option<K>>,
) -> impl IntoView {
    let cx: Context = context();
    let Cells { name, rest } = row.key.cells(cx);
    let subject = row.key.subject(cx).map(|(subject, _)| subject);
    let has_menu = subject.is_some();
    let selected = memo(move || subject.is_some() && cx.selected.with(|it| *it == subject));
    let key = StoredValue::new(row.key.clone());
    let tab =
        move || key.with_value(|key| tab_stop.with(|tab_stop| tab_stop.as_ref() == Some(key)));
    let twisty = row.open.map(|_| view! { <Icon name="chevron-right"/> });
    let on_twisty = move |event: MouseEvent| {
        event.stop_propagation();
        toggle(closed, key.get_value());
    };
    let open_menu = move |event: MouseEvent| {
        if let Some((subject, name)) = key.get_value().subject(cx) {
            open_context_menu(cx, &event, &subject, &name);
        }
    };
    // Keyboard users open the menu on the row itself.
    let more = has_menu.then(|| {
        view! {
            <button
                type="button"
                class="icon-button icon-button--small treegrid__dots"
                id=format!("more-{}", dom_id(&row.key))
                tabindex="-1"
                aria-label=t(&chrome::MORE)
                on:click=open_menu
            >
                <Icon name="more"/>
            </button>
        }
    });
    view! {
        <tr
            id=dom_id(&row.key)
            class="treegrid__row"
            tabindex=move || if tab() { "0" } else { "-1" }
            attr:aria-level=row.level
            attr:aria-posinset=row.place.0
            attr:aria-setsize=row.place.1
            aria-expanded=row.open.map(|open| open.to_string())
            aria-selected=move || selected.get().to_string()
            on:focus=move |_| focused.set(Some(key.get_value()))
            on:click=move |_| select(cx, closed, key.get_value())
            on:contextmenu=open_menu
        >
            <td class="treegrid__cell">
                <span class="treegrid__name" style=format!("--level:{}", row.level)>
                    <span class="treegrid__twisty" on:click=on_twisty>{twisty}</span>
                    {name}
                </span>
            </td>
            {rest
                .into_iter()
                .map(|cell| view! { <td class="treegrid__cell">{cell}</td> })
                .collect_view()}
            <td class="treegrid__cell treegrid__more">{more}</td>
        </tr>
    }
}
