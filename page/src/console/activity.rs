//! The activity log: a filterable, virtualized list of everything that happened.

use leptos::html;
use leptos::prelude::*;

use super::ConsoleContext;
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::text::{Message, PlainText, label, t};
use crate::widgets::menu::{Group, Item};
use crate::widgets::{Button, Empty};
use orrery_i18n::{panels, story};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::format::instant;
use orrery_view::story::plain;
use orrery_view::stream::{HOSTS_MAX, RecordKind, StreamFilter, StreamQuery, StreamRow, Viewport};

/// The kinds shown by default; network and Raft messages are too noisy.
const DEFAULT_KINDS: [RecordKind; 3] = [RecordKind::Command, RecordKind::Action, RecordKind::Write];
const ROW_HEIGHT_PX: f64 = 26.0;

/// The activity log. Only its filter lasts while it is hidden.
#[component]
pub fn ActivityLog() -> impl IntoView {
    let is_shown = context::<ConsoleContext>().layout.shows_activity;
    let filter =
        RwSignal::new(StreamFilter { kinds: DEFAULT_KINDS.to_vec(), ..StreamFilter::default() });
    view! { <Show when=move || is_shown.get()><Log filter=filter/></Show> }
}

#[component]
fn Log(filter: RwSignal<StreamFilter>) -> impl IntoView {
    let cx: ConsoleContext = context();
    let viewport =
        RwSignal::new(Viewport { row_px: ROW_HEIGHT_PX, height_px: 0.0, scroll_px: 0.0 });
    let list: NodeRef<html::Div> = NodeRef::new();
    let total = memo(move || cx.store.stream.with(|stream| stream.total));
    let rows = memo(move || viewport.get().rows(total.get().max(1)));
    Effect::new(move || {
        let rows = rows.get();
        let query = StreamQuery { filter: filter.get(), first: rows.start, count: rows.len() };
        cx.send(Intent::Stream(query));
    });
    dom::on_resize(list, move |_, height| {
        viewport.update(|viewport| viewport.height_px = height);
    });
    follow_current_row(cx, list, viewport);
    let on_scroll = move |_| {
        if let Some(list) = list.get_untracked() {
            let scroll_px = f64::from(list.scroll_top());
            viewport.update(|viewport| viewport.scroll_px = scroll_px);
        }
    };
    view! {
        <div class="record">
            <Filters filter=filter/>
            <div
                class="record__list"
                node_ref=list
                tabindex="0"
                role="group"
                aria-label=t(&panels::RECORD)
                on:scroll=dom::while_mounted(on_scroll)
            >
                <Rows total=total filter=filter/>
            </div>
        </div>
    }
}

fn icon_and_name(kind: RecordKind) -> (&'static str, Message) {
    match kind {
        RecordKind::Command => ("kind-command", &panels::KIND_COMMAND),
        RecordKind::Message => ("kind-message", &panels::KIND_MESSAGE),
        RecordKind::Raft => ("kind-raft", &panels::KIND_RAFT),
        RecordKind::Write => ("kind-write", &panels::KIND_WRITE),
        RecordKind::Action => ("kind-action", &panels::KIND_ACTION),
    }
}

/// Keeps the row for the current time scrolled into view.
fn follow_current_row(cx: ConsoleContext, list: NodeRef<html::Div>, viewport: RwSignal<Viewport>) {
    let current = memo(move || cx.store.stream.with(|stream| stream.current));
    let height = memo(move || viewport.with(|viewport| viewport.height_px));
    Effect::new(move || {
        // Reading the memo subscribes this effect to it.
        height.get();
        let Some((row, list)) = current.get().zip(list.get()) else {
            return;
        };
        if let Some(to) = viewport.get_untracked().reveal(row) {
            // The list must first grow to its new number of rows.
            request_animation_frame(move || list.set_scroll_top(to as i32));
        }
    });
}

#[component]
fn Rows(
    /// The number of rows that match the filter.
    total: Memo<usize>,
    filter: RwSignal<StreamFilter>,
) -> impl IntoView {
    let stream = context::<ConsoleContext>().store.stream;
    let height = move || format!("height:{}px", total.get() as f64 * ROW_HEIGHT_PX);
    let current = memo(move || stream.with(|stream| stream.current));
    view! {
        <Show when=move || total.get() == 0>
            <Empty
                icon="record"
                title=label(&panels::RECORD_EMPTY)
                hint=label(&panels::RECORD_EMPTY_HINT)
            >
                <Button on_click=move |_| filter.set(StreamFilter::default())>
                    {t(&panels::RECORD_CLEAR)}
                </Button>
            </Empty>
        </Show>
        <div class="record__sheet" style=height>
            <For
                each=move || stream.with(|it| (it.first..).zip(it.rows.clone()))
                key=|(index, row)| (*index, row.position)
                children=move |(index, row)| view! { <ActivityRow index row current/> }
            />
        </div>
    }
}

#[component]
fn ActivityRow(
    /// The row's index in the filtered list.
    index: usize,
    row: StreamRow,
    /// The index of the row for the current time.
    current: Memo<Option<usize>>,
) -> impl IntoView {
    let cx: ConsoleContext = context();
    let is_current = move || current.get() == Some(index);
    let event = StoredValue::new(row.deed.clone());
    let sentence = move || story::event(&event.get_value(), cx.lang.get());
    let (icon, _) = icon_and_name(row.kind);
    let go = move |_| {
        cx.send(Intent::Seek(SeekTo::Position(row.position)));
        if let Some(subject) = row.subject.clone() {
            cx.select(subject);
        }
    };
    view! {
        <button
            type="button"
            class=format!("record__row record__row--{}", row.kind.slug())
            class:record__row--current=is_current
            aria-current=move || is_current().then_some("true")
            style=format!("top:{}px", index as f64 * ROW_HEIGHT_PX)
            data-tip=move || plain(&sentence())
            on:click=go
        >
            <span class="record__time">{instant(row.at)}</span>
            <Icon name=icon/>
            <span class="record__text">{move || view! { <PlainText sentence=sentence()/> }}</span>
        </button>
    }
}

#[component]
fn Filters(filter: RwSignal<StreamFilter>) -> impl IntoView {
    let cx: ConsoleContext = context();
    let total = move || panels::record_rows(cx.store.stream.with(|s| s.total)).text(cx.lang.get());
    view! {
        <div class="record__filters">
            <label class="record__search">
                <Icon name="search"/>
                <span class="unseen">{t(&panels::RECORD_SEARCH)}</span>
                <input
                    class="record__input"
                    {..crate::dom::no_autocorrect()}
                    type="search"
                    placeholder=t(&panels::RECORD_SEARCH)
                    prop:value=move || filter.with(|filter| filter.text.clone())
                    on:input=move |event| filter.update(|f| f.text = event_target_value(&event))
                />
            </label>
            <HostFilter filter=filter/>
            <div class="record__kinds" role="group" aria-label=t(&panels::RECORD)>
                {RecordKind::ALL
                    .map(|kind| view! { <KindToggle kind=kind filter=filter/> })
                    .collect_view()}
            </div>
            <span class="record__total">{total}</span>
        </div>
    }
}

#[component]
fn KindToggle(kind: RecordKind, filter: RwSignal<StreamFilter>) -> impl IntoView {
    let (_, label) = icon_and_name(kind);
    let on = move || filter.with(|filter| filter.kinds.contains(&kind));
    let toggle = move |_| {
        filter.update(|filter| {
            if filter.kinds.contains(&kind) {
                filter.kinds.retain(|other| *other != kind);
            } else {
                filter.kinds.push(kind);
            }
        });
    };
    view! {
        <button
            type="button"
            class="record__kind"
            aria-pressed=move || on().to_string()
            on:click=toggle
        >
            {t(label)}
        </button>
    }
}

#[component]
fn HostFilter(filter: RwSignal<StreamFilter>) -> impl IntoView {
    let cx: ConsoleContext = context();
    let shown = move || {
        let host = filter.with(|filter| filter.host.clone());
        host.map_or_else(
            || panels::RECORD_ALL_HOSTS[cx.lang.get()].to_string(),
            |host| host.to_string(),
        )
    };
    let open = move |event: web_sys::MouseEvent| {
        let lang = cx.lang.get_untracked();
        let now = filter.with_untracked(|filter| filter.host.clone());
        let hosts = cx.store.stream.with_untracked(|stream| stream.hosts.clone());
        let title = if hosts.len() < HOSTS_MAX { "" } else { panels::RECORD_FIRST_HOSTS[lang] };
        let all = std::iter::once(None).chain(hosts.into_iter().map(Some));
        let items = all.map(|host| {
            let name = host.clone().unwrap_or(panels::RECORD_ALL_HOSTS[lang].into());
            let checked = host == now;
            Item {
                checked,
                ..Item::new(&name, move || filter.update(|f| f.host.clone_from(&host)))
            }
        });
        let group = Group { title: title.to_owned(), items: items.collect() };
        cx.menu.open_below(&event, panels::RECORD[lang].to_string(), vec![group]);
    };
    view! {
        <button
            type="button"
            id="record-host"
            class="button button--quiet record__host"
            aria-haspopup="menu"
            on:click=open
        >
            {shown}
            <Icon name="chevron-down"/>
        </button>
    }
}
