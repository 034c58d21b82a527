//! The logs of containers across the cluster: what collectors have stored, and what nodes still
//! have.
//!
//! Invariant: the store gets a line only through the collector on its node; the lines of a pod that
//! went while none ran are lost. It holds [`LINES_MAX`] lines and [`BYTES_MAX`] bytes at most.

use std::cmp::Reverse;

use super::Cluster;
use orrery_api::{Key, Str};
use orrery_kubelet::Kubelet;
use orrery_sim::{HostId, Log, Map, SharedSort, Time};

const LINES_MAX: usize = 1_000_000;
const BYTES_MAX: usize = 96 << 20;
/// The logs of so many containers are read from their nodes for one search.
const CONTAINERS_MAX: usize = 200;

/// A line that a container has printed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogLine {
    /// When.
    pub time: Time,
    /// In which pod.
    pub pod: Key,
    /// What.
    pub text: Str,
}

/// What has been collected.
#[derive(Clone, Debug, Default)]
pub struct LogStore {
    /// Each with its [`marks`].
    lines: Log<(u128, LogLine)>,
    bytes: usize,
    /// Up to when the logs of each host have been read.
    read: Map<HostId, Time>,
}

/// Words that must all be in a text, in capitals or not.
#[derive(Clone, Debug)]
pub struct Search {
    words: Vec<String>,
    scratch: String,
}

/// A bit for every three bytes in a row of some texts. A line that lacks a bit of a search cannot
/// have its words, so a search passes over most lines without reading them.
fn marks<'a>(texts: impl IntoIterator<Item = &'a str>) -> u128 {
    let triples = texts.into_iter().flat_map(|text| text.as_bytes().windows(3));
    triples.fold(0, |marks, triple| {
        let bytes = triple.iter().fold(0, |all, it| all << 8 | u32::from(it.to_ascii_lowercase()));
        marks | 1 << (bytes.wrapping_mul(0x9e37_79b1) >> 25)
    })
}

impl Search {
    /// A search for the words of a text.
    pub fn new(text: &str) -> Self {
        Self {
            words: text.split_whitespace().map(str::to_ascii_lowercase).collect(),
            scratch: String::new(),
        }
    }

    /// Whether it finds everything.
    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    /// Whether each word is in one of these parts.
    pub fn finds(&mut self, parts: &[&str]) -> bool {
        self.scratch.clear();
        parts.iter().for_each(|part| self.scratch.extend([part, " "]));
        self.scratch.make_ascii_lowercase();
        self.words.iter().all(|word| self.scratch.contains(word.as_str()))
    }
}

impl LogStore {
    /// Takes a line in, and lets the oldest go if there is no room.
    pub fn push(&mut self, time: Time, pod: &str, text: &str) {
        self.bytes += text.len();
        let line = LogLine { time, pod: Key::parse(pod), text: text.into() };
        self.lines.push((marks([pod, text]), line));
        while self.lines.len() > LINES_MAX || self.bytes > BYTES_MAX {
            let first = self.lines.start();
            self.bytes -= self.lines.get(first).map_or(0, |(_, line)| line.text.len());
            self.lines.cut_front(first + 1);
        }
    }

    /// The latest lines that a search finds, so many at most.
    pub fn search(&self, search: &mut Search, most: usize) -> Vec<LogLine> {
        let wanted = marks(search.words.iter().map(String::as_str));
        let likely = self.lines.iter().rev().filter(|(marks, _)| marks & wanted == wanted);
        let found = likely
            .map(|(_, line)| line)
            .filter(|line| search.finds(&[line.pod.as_str(), &line.text]));
        found.take(most).cloned().collect()
    }
}

/// What the containers of a node have printed after `read`, one list a container.
fn printed(kubelet: &Kubelet, read: Time, now: Time) -> impl Iterator<Item = Vec<LogLine>> {
    let runs = kubelet
        .containers_called("")
        .filter(move |(_, run)| run.exited().is_none_or(|end| end.at > read));
    runs.map(move |(seen, run)| {
        let new =
            kubelet.lines_of(seen.uid(), run, now).into_iter().filter(|line| line.time > read);
        new.map(|line| LogLine {
            time: line.time,
            pod: seen.key().clone(),
            text: line.text.trim_end().into(),
        })
        .collect()
    })
}

impl Cluster {
    /// How many lines the store holds.
    pub fn collected_lines(&self) -> usize {
        self.logs.lines.len()
    }

    /// The latest lines of containers that a search finds, in the store and on the nodes.
    pub fn search_logs(&self, search: &mut Search, most: usize) -> Vec<LogLine> {
        let mut found = self.logs.search(search, most);
        let on_node = |host| {
            Some(printed(
                self.kubelet(host)?,
                self.logs.read.get(&host).copied().unwrap_or_default(),
                self.now,
            ))
        };
        for lines in self.places.hosts().filter_map(on_node).flatten().take(CONTAINERS_MAX) {
            found.extend(
                lines
                    .into_iter()
                    .rev()
                    .filter(|line| search.finds(&[line.pod.as_str(), &line.text]))
                    .take(most),
            );
        }
        found.shared_sort_by_key(|line| Reverse(line.time));
        found.truncate(most);
        found
    }

    /// The collector of a host sends what is new to the store on a node, if a cable leads there.
    pub(super) fn collect_logs(&mut self, host: HostId, store: &str) {
        let is_reached = |store: HostId| {
            self.network.is_up(store)
                && (store == host || self.network.is_open_way(host, None, store))
        };
        if !self.places.host(store).is_some_and(is_reached) {
            return;
        }
        let Some(kubelet) = self.kubelets[usize::from(host.0)].get_mut() else { return };
        kubelet.catch_up(self.now);
        let read = self.logs.read.insert(host, self.now).unwrap_or_default();
        let mut lines: Vec<LogLine> = printed(kubelet, read, self.now).flatten().collect();
        lines.shared_sort_by_key(|line| line.time);
        lines.iter().for_each(|line| self.logs.push(line.time, line.pod.as_str(), &line.text));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_found_in_pods_and_texts_in_capitals_or_not() {
        let mut store = LogStore::default();
        store.push(Time::default(), "default/web-0", "GET /Items 오류");
        store.push(Time::default(), "default/db-0", "get ready");
        for (words, expected) in
            [("", 2), ("G", 2), ("gEt", 2), ("WEB items", 1), ("오류", 1), ("db items", 0)]
        {
            assert_eq!(store.search(&mut Search::new(words), 9).len(), expected, "{words}");
        }
    }
}
