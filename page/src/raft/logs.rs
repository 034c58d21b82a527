//! The members' Raft logs, one per row: entries colored by term, with their replication status.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::RaftContext;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::dom;
use crate::text::t;
use orrery_i18n::{Texts, cluster, raft, raft_labels as labels};
use orrery_view::raft::{LogCell, LogColumn, LogEdges, RaftMember, RaftView};

/// The number of colors that terms cycle through.
pub const TERM_COLOURS: u64 = 4;
/// Minimum number of columns, so that a short log keeps its cells in place as it grows.
const COLUMNS_MIN: u64 = 5;
/// The legend: the value of each sample's `data-sample`, and its meaning.
const LEGEND: [(&str, Texts); 6] = [
    ("term", labels::TERM),
    ("volatile", labels::IN_MEMORY),
    ("durable", labels::ON_DISK),
    ("applied", labels::APPLIED),
    ("edge", labels::COMMIT_INDEX),
    ("lost", labels::LOST),
];

#[component]
pub fn Logs() -> impl IntoView {
    let cx: RaftContext = context();
    let raft = cx.store.raft;
    let window = distinct(move || raft.with(|raft| raft.window));
    let shows_startup = RwSignal::new(false);
    let startup = distinct(move || raft.with(|raft| raft.startup));
    let folded = move || if shows_startup.get() { 0 } else { startup.get() };
    let named = distinct(move || {
        raft.with(|raft| raft.columns.iter().map(|it| it.first).collect::<Vec<_>>())
    });
    let has_names = memo(move || !named.with(Vec::is_empty));
    let columns = memo(move || {
        if has_names.get() {
            return named.get();
        }
        let first = window.get().0.max(folded() + 1);
        (first..=window.get().1.max(first + COLUMNS_MIN - 1)).collect::<Vec<_>>()
    });
    let sample = move |(sample, meaning): (&'static str, Texts)| {
        view! { <li data-sample=sample>{move || *cx.lang.get().pick(&meaning)}</li> }
    };
    view! {
        <div
            class="raft__logs"
            class:raft__logs--long=move || {
                !has_names.get() && columns.with(Vec::len) as u64 > COLUMNS_MIN
            }
        >
            <p class="raft__title">
                {t(&labels::MEMBERS_LOGS)}
                <button
                    type="button"
                    class="logs__startup"
                    hidden=move || { has_names.get() || startup.get() < window.get().0.max(1) }
                    aria-expanded=move || shows_startup.get().to_string()
                    on:click=move |_| shows_startup.update(|on| *on = !*on)
                >
                    {move || raft::startup(startup.get()).text(cx.lang.get())}
                </button>
            </p>
            <Table columns=columns/>
            <ul class="logs__legend">
                {LEGEND.map(sample).collect_view()}
                {move || has_names.get().then(|| sample(("routine", labels::ROUTINE)))}
            </ul>
        </div>
    }
}

#[component]
fn Table(
    /// The visible log indexes.
    columns: Memo<Vec<u64>>,
) -> impl IntoView {
    let raft = context::<RaftContext>().store.raft;
    let members = distinct(move || raft.with(|raft| raft.members.len()));
    let header = move |index: u64| {
        let column = memo(move || {
            raft.with(|raft| Some(raft.columns.iter().find(|it| it.first == index)?.is_routine))
        });
        let class = move || {
            let is_minor = column.get().is_none() && index > 999 && index % 2 == 1;
            dom::classes(
                "logs__index",
                &[("minor", is_minor), ("routine", column.get() == Some(true))],
            )
        };
        view! { <th scope="col" class=class>{index}</th> }
    };
    view! {
        <div
            class="logs__port"
            role="group"
            tabindex="0"
            aria-label=t(&raft::LOGS)
            on:keydown=move_focus
        >
            <table class="logs__table">
                <thead>
                    <tr>
                        <td class="logs__name"></td>
                        <For
                            each=move || columns.get()
                            key=|index| *index
                            children=header
                        />
                        <th
                            scope="col"
                            class="logs__known"
                            data-tip=t(&raft::LEADER_KNOWS_HINT)
                        >
                            {t(&raft::LEADER_KNOWS)}
                        </th>
                    </tr>
                </thead>
                <tbody>
                    <For each=move || 0..members.get() key=|at| *at children=move |at| view! {
                        <Row at=at columns=columns/>
                    }/>
                </tbody>
            </table>
        </div>
    }
}

/// The log of one member.
#[component]
fn Row(
    /// The member's index.
    at: usize,
    /// The visible log indexes.
    columns: Memo<Vec<u64>>,
) -> impl IntoView {
    let cx: RaftContext = context();
    let raft = cx.store.raft;
    let name = distinct(move || member(raft, at, |member, _| member.name.to_string()));
    // Most frames change little or nothing here, so classes are rebuilt only on a change, and a
    // cell rerenders only when its own entry changes.
    let snapshot =
        distinct(move || member(raft, at, |member, _| (member.cells.clone(), member.log)));
    let lost = distinct(move || raft.with(|raft| raft.lost_entries()));
    let named = distinct(move || raft.with(|raft| raft.columns.clone()));
    let row = memo(move || {
        let (cells, log) = snapshot.get().unwrap_or_default();
        let lost = lost.get();
        let named = named.get();
        let class = |cell: &LogCell| {
            entry_class(cell, named.iter().find(|it| it.first == cell.index), log, &lost)
        };
        cells.iter().map(|cell| (cell.clone(), class(cell))).collect::<Vec<_>>()
    });
    let progress = distinct(move || {
        member(raft, at, |member, _| member.known.map(|progress| (progress.matched, progress.next)))
    });
    let progress = move || {
        let progress = progress.get().flatten();
        progress.map(|(matched, next)| raft::progress(matched, next).text(cx.lang.get()))
    };
    let behind = distinct(move || {
        let last = member(raft, at, |member, raft| (member.log.last, raft.window.0));
        let (last, _) = last.filter(|(last, first)| (1..*first).contains(last))?;
        Some(raft::log_ends(last).text(cx.lang.get()))
    });
    // The commit index keeps its bar if its entry is folded away.
    let is_edge = move || {
        let committed = snapshot.with(|it| it.as_ref().map(|(_, log)| log.committed + 1));
        committed == columns.with(|all| all.first().copied())
    };
    view! {
        <tr>
            <th scope="row" class="logs__name" class:logs__name--edge=is_edge data-behind=behind>{move || name.get()}</th>
            <For each=move || columns.get() key=|index| *index children=move |index| view! {
                <Cell at=at index=index row=row/>
            }/>
            <td class="logs__known">{progress}</td>
        </tr>
    }
}

fn member<T>(
    raft: RwSignal<std::sync::Arc<RaftView>>,
    at: usize,
    read: impl Fn(&RaftMember, &RaftView) -> T,
) -> Option<T> {
    raft.with(|raft| raft.members.get(at).map(|member| read(member, raft)))
}

/// A log entry and its CSS class.
type Entry = (LogCell, String);

/// Returns the class of a cell. A run of routine entries is in the state of its last.
fn entry_class(
    cell: &LogCell,
    column: Option<&LogColumn>,
    log: LogEdges,
    lost: &[(u64, u64)],
) -> String {
    let last = column.map_or(cell.index, |it| it.last.min(log.last));
    let edge = if (cell.index..=last).contains(&log.committed) { " entry--edge" } else { "" };
    let status = log.entry_state(last).slug();
    let form =
        column.map_or("", |it| if it.is_routine { " entry--routine" } else { " entry--named" });
    let struck = if lost.contains(&(cell.term, cell.index)) { " entry--lost" } else { "" };
    let colour = cell.term % TERM_COLOURS;
    format!("entry entry--{status} entry--term-{colour}{form}{edge}{struck}")
}

/// One log entry of one member.
#[component]
fn Cell(
    /// The member's index.
    at: usize,
    /// The log index.
    index: u64,
    row: Memo<Vec<Entry>>,
) -> impl IntoView {
    let cx: RaftContext = context();
    let entry = memo(move || row.with(|row| row.iter().find(|it| it.0.index == index).cloned()));
    // An entry's status changes several times as it commits, but its element is created once.
    let exists = memo(move || entry.with(Option::is_some));
    let class = move || entry.with(|entry| entry.as_ref().map(|(_, class)| class.clone()));
    let field = move |read: fn(&LogCell) -> String| {
        memo(move || entry.with(|entry| entry.as_ref().map(|(cell, _)| read(cell))))
    };
    let label = field(|cell| cell.label.to_string());
    let term = field(|cell| cell.term.to_string());
    let tip = memo(move || {
        let term = cluster::TERM[cx.lang.get()];
        let describe = |(cell, _): &Entry| format!("{term} {}: {}", cell.term, cell.tells);
        entry.with(|entry| entry.as_ref().map(describe))
    });
    let drawn = move || {
        let id = entry_id(at, index);
        exists.get().then(|| {
            view! {
                <span
                    id=id
                    class=class
                    tabindex="-1"
                    role="img"
                    aria-label=move || tip.get()
                    data-tip=move || tip.get()
                    data-term=move || term.get()
                >
                    {move || label.get()}
                </span>
            }
        })
    };
    view! { <td class="logs__cell">{drawn}</td> }
}

/// Returns the element ID of a member's log entry.
fn entry_id(at: usize, index: u64) -> String {
    format!("entry-{at}-{index}")
}

/// Moves the focus between entries with the arrow keys, which shows each entry's tooltip.
fn move_focus(event: KeyboardEvent) {
    let (down, right) = match event.key().as_str() {
        "ArrowUp" => (-1, 0),
        "ArrowDown" => (1, 0),
        "ArrowLeft" => (0, -1),
        "ArrowRight" => (0, 1),
        _ => return,
    };
    let here = document().active_element().map(|element| element.id()).unwrap_or_default();
    let here = here.strip_prefix("entry-").and_then(|suffix| suffix.split_once('-'));
    let next = match here.map(|(at, index)| (at.parse::<usize>(), index.parse::<u64>())) {
        Some((Ok(at), Ok(index))) => {
            Some(entry_id(at.wrapping_add_signed(down), index.wrapping_add_signed(right)))
        }
        _ => first_entry(),
    };
    if let Some(next) = next.filter(|id| document().get_element_by_id(id).is_some()) {
        event.prevent_default();
        event.stop_propagation();
        dom::focus(&next);
    }
}

/// Returns the ID of the first entry.
fn first_entry() -> Option<String> {
    Some(document().query_selector(".entry").ok()??.id())
}
