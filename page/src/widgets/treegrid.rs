//! An ARIA treegrid: a table with expandable rows.

use std::hash::Hash;

use leptos::prelude::*;
use web_sys::{KeyboardEvent, MouseEvent};

use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::text::t;
use orrery_i18n::Lang;
use orrery_view::treegrid::{Motion, Row, on_key};

/// The cells of a row.
pub struct Cells {
    /// The first cell: the row's name and any decoration.
    pub name: AnyView,
    /// The other cells.
    pub rest: Vec<AnyView>,
}

/// The caller's functions for rendering rows and handling their events.
#[derive(Clone)]
pub struct RowDelegate<K: 'static> {
    /// Returns a unique string for the row's element ID.
    pub id: fn(&K) -> String,
    /// Renders the row's cells.
    pub cells: fn(&K) -> Cells,
    /// Returns whether the row is selected.
    pub selected: fn(&K) -> Signal<bool>,
    /// Expands or collapses the row.
    pub on_toggle: Callback<K>,
    /// Selects the row.
    pub on_select: Callback<K>,
    /// Returns whether the row has an action menu.
    pub has_menu: fn(&K) -> bool,
    /// Opens the row's action menu.
    pub on_menu: Callback<(K, MouseEvent)>,
}

impl<K: Clone> Copy for RowDelegate<K> {}

impl<K> RowDelegate<K> {
    fn dom_id(self, key: &K) -> String {
        format!("row-{}", (self.id)(key))
    }
}

#[component]
pub fn TreeGrid<K>(
    /// The accessible name.
    #[prop(into)]
    label: Signal<String>,
    headers: Vec<Signal<String>>,
    /// The visible rows.
    #[prop(into)]
    rows: Signal<Vec<Row<K>>>,
    delegate: RowDelegate<K>,
) -> impl IntoView
where
    K: Clone + Eq + Hash + Send + Sync + 'static,
{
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
            Motion::To(index) => dom::focus(&delegate.dom_id(&rows[index].key)),
            Motion::Select => delegate.on_select.run(key),
            Motion::Toggle => {
                delegate.on_toggle.run(key.clone());
                // Toggling recreates the row, so the focus must be restored.
                request_animation_frame(move || dom::focus(&delegate.dom_id(&key)));
            }
        }
    };
    let header = |header| view! { <th class="treegrid__head" scope="col">{header}</th> };
    let headers = headers.into_iter().map(header);
    view! {
        <table class="treegrid" role="treegrid" aria-label=label on:keydown=keydown>
            <thead><tr>{headers.collect_view()}<td class="treegrid__head"></td></tr></thead>
            <tbody>
                <For
                    each=move || rows.get()
                    key=|row| row.clone()
                    children=move |row| {
                        view! {
                            <GridRow row=row delegate=delegate focused=focused tab_stop=tab_stop/>
                        }
                    }
                />
            </tbody>
        </table>
    }
}

#[component]
fn GridRow<K>(
    row: Row<K>,
    delegate: RowDelegate<K>,
    /// The focused row.
    focused: RwSignal<Option<K>>,
    /// The row that is the grid's tab stop.
    tab_stop: Memo<Option<K>>,
) -> impl IntoView
where
    K: Clone + Eq + Hash + Send + Sync + 'static,
{
    let Cells { name, rest } = (delegate.cells)(&row.key);
    let selected = (delegate.selected)(&row.key);
    let key = StoredValue::new(row.key.clone());
    let tab =
        move || key.with_value(|key| tab_stop.with(|tab_stop| tab_stop.as_ref() == Some(key)));
    let twisty = row.open.map(|_| view! { <Icon name="chevron-right"/> });
    let toggle = move |event: MouseEvent| {
        event.stop_propagation();
        delegate.on_toggle.run(key.get_value());
    };
    // Keyboard users open the menu on the row itself.
    let more = (delegate.has_menu)(&row.key).then(|| {
        view! {
            <button
                type="button"
                class="icon-button icon-button--small treegrid__dots"
                id=format!("more-{}", delegate.dom_id(&row.key))
                tabindex="-1"
                aria-label=t(Lang::more)
                on:click=move |event| delegate.on_menu.run((key.get_value(), event))
            >
                <Icon name="more"/>
            </button>
        }
    });
    view! {
        <tr
            id=delegate.dom_id(&row.key)
            class="treegrid__row"
            tabindex=move || if tab() { "0" } else { "-1" }
            attr:aria-level=row.level
            attr:aria-posinset=row.place.0
            attr:aria-setsize=row.place.1
            aria-expanded=row.open.map(|open| open.to_string())
            aria-selected=move || selected.get().to_string()
            on:focus=move |_| focused.set(Some(key.get_value()))
            on:click=move |_| delegate.on_select.run(key.get_value())
            on:contextmenu=move |event| delegate.on_menu.run((key.get_value(), event))
        >
            <td class="treegrid__cell">
                <span class="treegrid__name" style=format!("--level:{}", row.level)>
                    <span class="treegrid__twisty" on:click=toggle>{twisty}</span>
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
