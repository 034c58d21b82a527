//! The logs panel: container and component logs, newest first.
//!
//! Container lines come from the log store and the nodes; component lines come from the timeline.

use std::cmp::Reverse;

use crate::names::{instant, place_of};
use orrery_cluster::{Component, Record, Search, Session, Time};
use orrery_sim::{Duration, RecordId, SharedSort};
use orrery_view::format;
use orrery_view::intent::{Intent, SeekTo};
use orrery_view::sheet::{Block, Cell, Choice, Filter, Head, Press, Sheet};
use orrery_view::subject::ObjectId;
use orrery_view::words::Lang;

const LINES_MAX: usize = 150;
/// Maximum number of recent records searched for component lines.
const RECORDS_MAX: usize = 200_000;
const COLLECTOR: &str = include_str!("../../../../examples/logging.yaml");

/// A log line: its time, seek target, source and text.
type Found = (Time, SeekTo, Cell, String);

/// Returns the panel with the lines that match `filter`.
pub fn sheet(session: &Session, filter: &Filter, lang: Lang) -> Sheet {
    let (cluster, [source, minutes]) = (session.cluster(), &filter.chosen);
    let period =
        minutes.parse::<u8>().map_or(Duration::MAX, |it| Duration::from_secs(u64::from(it) * 60));
    let (mut search, mut found) = (Search::new(&filter.words), Vec::<Found>::new());
    if source != "components" {
        found.extend(cluster.search_logs(&mut search, LINES_MAX).into_iter().map(|line| {
            let pod = ObjectId::pod(line.pod.namespace(), line.pod.name());
            (
                line.time,
                SeekTo::Time(instant(cluster, line.time)),
                Cell::to(line.pod.name(), pod),
                line.text.into(),
            )
        }));
    }
    if source != "containers" {
        found.extend(of_components(session, &mut search));
    }
    found.retain(|line| cluster.now().since(line.0) <= period);
    found.shared_sort_by_key(|line| Reverse(line.0));
    let head = match cluster.collected_lines() {
        0 => {
            let install = Intent::Apply { file: "logging.yaml".into(), text: COLLECTOR.into() };
            Head {
                text: lang.logs_uncollected().into(),
                buttons: vec![(lang.logs_install().into(), Press::Send(install))],
                ..Head::default()
            }
        }
        count => {
            Head { text: lang.logs_collected(&format::count(count as u64)), ..Head::default() }
        }
    };
    let note = match found.len() {
        0 => Some(lang.sheet_nothing().to_owned()),
        count => (count >= LINES_MAX).then(|| lang.logs_latest(LINES_MAX)),
    };
    let line = |(time, to, who, text): Found| {
        [
            Cell::Link(format::instant(instant(cluster, time)), Press::Send(Intent::Seek(to))),
            who,
            Cell::Text(format!("{text:.1000}")),
        ]
    };
    let lines = Block::Lines(found.into_iter().take(LINES_MAX).map(line).collect());
    Sheet {
        choices: choices(lang),
        blocks: [Block::Head(head), lines].into_iter().chain(note.map(Block::Note)).collect(),
    }
}

fn choices(lang: Lang) -> Vec<Choice> {
    let sources = [
        ("", lang.logs_all()),
        ("containers", lang.machine_containers()),
        ("components", lang.logs_components()),
    ];
    let periods = [1, 5, 30].map(|minutes| (minutes.to_string().into(), lang.logs_last(minutes)));
    vec![
        Choice {
            label: lang.logs_source(),
            options: sources.map(|(value, word)| (value.into(), word.into())).into(),
        },
        Choice {
            label: lang.logs_period(),
            options: [("".into(), lang.logs_ever().into())].into_iter().chain(periods).collect(),
        },
    ]
}

fn of_components(session: &Session, search: &mut Search) -> Vec<Found> {
    let cluster = session.cluster();
    let records =
        session.timeline().back_from(RecordId(cluster.next_record().0 - 1)).take(RECORDS_MAX);
    let lines = records.filter_map(|(_, record)| {
        let (component, text) = match &record.payload {
            Record::Scheduler(at, said) => (Component::Scheduler(*at), said.to_string()),
            Record::Controllers(at, said) => (Component::ControllerManager(*at), said.to_string()),
            Record::Kubelet(host, said) => (Component::Kubelet(*host), said.to_string()),
            Record::Etcd(at, said) if record.payload.is_marker() => {
                (Component::Etcd(*at), said.to_string())
            }
            Record::Apiserver(at, said) if said.is_remarkable() => {
                (Component::Apiserver(*at), said.to_string())
            }
            _ => return None,
        };
        let place = place_of(component, cluster.places());
        let label = place.label()
            + if matches!(component, Component::Kubelet(_)) { "/kubelet" } else { "" };
        search.finds(&[&label, &text]).then(|| {
            (record.time, SeekTo::Position(record.position + 1), Cell::to(label, place), text)
        })
    });
    lines.take(LINES_MAX).collect()
}
