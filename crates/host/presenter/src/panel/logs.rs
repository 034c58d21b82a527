//! The logs panel: container and component logs, newest first.
//!
//! Container lines come from the log store and the nodes; component lines come from the timeline.

use std::cmp::Reverse;

use crate::lookup::served;
use crate::names::{component_location, instant};
use crate::records;
use orrery_api::types::Pod;
use orrery_cluster::{Cluster, Component, Record, Search, Session, Time};
use orrery_i18n::{Lang, dashboards, panels};
use orrery_sim::{Duration, SharedSort};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Cell, Dropdown, Filter, Headline, Panel};
use orrery_view::clock::SeekTo;
use orrery_view::format;
use orrery_view::subject::{ObjectId, Subject};

const LINES_MAX: usize = 150;
/// Maximum number of recent records searched for component lines.
const RECORDS_MAX: usize = 200_000;
const COLLECTOR: &str = include_str!("../../../../../examples/logging.yaml");

/// A log line: its time, seek target, source and text.
type LogMatch = (Time, SeekTo, Cell, String);

/// Returns the panel with the lines that match `filter`.
pub(super) fn panel(session: &Session, filter: &Filter, lang: Lang) -> Panel {
    let cluster = session.cluster();
    let [source, minutes] = &filter.selected;
    let period =
        minutes.parse::<u8>().map_or(Duration::MAX, |it| Duration::from_secs(u64::from(it) * 60));
    let mut search = Search::new(&filter.search);
    let mut found = Vec::<LogMatch>::new();
    if source != "components" {
        found.extend(cluster.search_logs(&mut search, LINES_MAX).into_iter().map(|line| {
            let pod = ObjectId::pod(line.pod.namespace(), line.pod.name());
            let to = SeekTo::Time(instant(cluster, line.time));
            (line.time, to, Cell::link(line.pod.name(), pod), line.text.into())
        }));
    }
    if source != "containers" {
        found.extend(component_lines(session, &mut search));
    }
    found.retain(|line| cluster.now().since(line.0) <= period);
    found.shared_sort_by_key(|line| Reverse(line.0));
    let head = match cluster.collected_lines() {
        0 => {
            let install = Intent::Apply { file: "logging.yaml".into(), text: COLLECTOR.into() };
            Headline {
                text: dashboards::LOGS_UNCOLLECTED[lang].into(),
                buttons: vec![(dashboards::LOGS_INSTALL[lang].into(), ButtonAction::Send(install))],
                ..Headline::default()
            }
        }
        count => Headline {
            text: dashboards::logs_collected(&format::count(count as u64)).plain(lang),
            ..Headline::default()
        },
    };
    let note = match found.len() {
        0 => Some(dashboards::NO_MATCHES[lang].to_owned()),
        count => (count >= LINES_MAX).then(|| dashboards::logs_latest(LINES_MAX).text(lang)),
    };
    let line = |(time, to, origin, text): LogMatch| {
        let seek = ButtonAction::Send(Intent::Seek(to));
        let time = Cell::Link(format::instant(instant(cluster, time)), seek);
        [time, origin, Cell::Text(orrery_i18n::shorten(&text, 1000))]
    };
    let lines = Block::Lines(found.into_iter().take(LINES_MAX).map(line).collect());
    Panel {
        is_incomplete: false,
        dropdowns: choices(lang),
        blocks: [Block::Headline(head), lines].into_iter().chain(note.map(Block::Note)).collect(),
    }
}

/// Returns a note on why `subject` has no log lines.
pub(super) fn reason_for_none(cluster: &Cluster, subject: &Subject, lang: Lang) -> Block {
    let pod = match subject {
        Subject::Place(_) => return Block::Note(panels::LOGS_OF_COMPONENT[lang].into()),
        Subject::Object(id) => served(cluster, id),
        _ => None,
    };
    let Some(pod) = pod.and_then(|pod| pod.typed::<Pod>()) else {
        return Block::Note(panels::LOGS_OF_PODS_ONLY[lang].into());
    };
    let is_component = pod.meta().labels.get("tier").is_some_and(|tier| tier == "control-plane");
    Block::Note(match cluster.topology().host(&pod.spec.node_name) {
        None => panels::NO_LOGS[lang].into(),
        Some(host) if !cluster.has_kubelet(host) => panels::LOGS_NOT_SIMULATED[lang].into(),
        Some(host) if cluster.kubelet(host).is_none() => {
            panels::logs_unreachable(&pod.spec.node_name).plain(lang)
        }
        Some(_) if is_component => panels::LOGS_OF_COMPONENT[lang].into(),
        Some(_) => panels::LOGS_EMPTY[lang].into(),
    })
}

fn choices(lang: Lang) -> Vec<Dropdown> {
    let sources = [
        ("", dashboards::LOGS_ALL[lang]),
        ("containers", dashboards::MACHINE_CONTAINERS[lang]),
        ("components", dashboards::LOGS_COMPONENTS[lang]),
    ];
    let periods = [1, 5, 30]
        .map(|minutes| (minutes.to_string().into(), dashboards::logs_last(minutes).text(lang)));
    let sources = sources.map(|(value, label)| (value.into(), label.into()));
    let periods = [("".into(), dashboards::LOGS_ANY_TIME[lang].into())].into_iter().chain(periods);
    vec![
        Dropdown { label: dashboards::LOGS_SOURCE[lang], options: sources.into() },
        Dropdown { label: dashboards::LOGS_PERIOD[lang], options: periods.collect() },
    ]
}

fn component_lines(session: &Session, search: &mut Search) -> Vec<LogMatch> {
    let cluster = session.cluster();
    let records = records::newest_first(session).take(RECORDS_MAX);
    let lines = records.filter_map(|(_, record)| {
        let (component, text) = match &record.payload {
            Record::Scheduler(at, payload) => (Component::Scheduler(*at), payload.to_string()),
            Record::Controllers(at, payload) => {
                (Component::ControllerManager(*at), payload.to_string())
            }
            Record::Kubelet(host, payload) => (Component::Kubelet(*host), payload.to_string()),
            Record::Etcd(at, payload) if record.payload.is_marker() => {
                (Component::Etcd(*at), payload.to_string())
            }
            Record::Apiserver(at, payload) if payload.is_remarkable() => {
                (Component::Apiserver(*at), payload.to_string())
            }
            _ => return None,
        };
        let location = component_location(component, cluster.topology());
        let label = location.label()
            + if matches!(component, Component::Kubelet(_)) { "/kubelet" } else { "" };
        search.finds(&[&label, &text]).then(|| {
            (record.time, SeekTo::Position(record.position + 1), Cell::link(label, location), text)
        })
    });
    lines.take(LINES_MAX).collect()
}
