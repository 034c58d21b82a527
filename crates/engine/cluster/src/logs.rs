//! Cluster-level logging: searches the container logs that collectors have stored and those still
//! on the nodes.
//!
//! Invariant: a line reaches the store only through the collector on its node, so the lines of a
//! pod deleted while no collector ran are lost. The store holds at most [`LINES_MAX`] lines and
//! [`BYTES_MAX`] bytes.

use std::cmp::Reverse;

use super::Cluster;
use orrery_api::{Key, Str};
use orrery_kubelet::Kubelet;
use orrery_sim::{HostId, Log, Map, SharedSort, Time};

const LINES_MAX: usize = 1_000_000;
const BYTES_MAX: usize = 96 << 20;
/// Maximum number of containers whose logs one search reads from the nodes.
const CONTAINERS_MAX: usize = 200;

/// A line of container output.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogLine {
    pub time: Time,
    pub pod: Key,
    pub text: Str,
}

/// The collected log lines.
#[derive(Clone, Debug, Default)]
pub struct LogStore {
    /// Each line with its [`trigram_mask`].
    lines: Log<(u128, LogLine)>,
    bytes: usize,
    /// The time up to which each host's logs have been collected.
    collected_until: Map<HostId, Time>,
}

/// A case-insensitive query whose terms must all match.
#[derive(Clone, Debug)]
pub struct Search {
    terms: Vec<String>,
    scratch: String,
}

/// Returns a bitmask with one hashed bit per trigram of `texts`. A line that lacks a bit of the
/// query's mask cannot match, so a search skips most lines without reading them.
fn trigram_mask<'a>(texts: impl IntoIterator<Item = &'a str>) -> u128 {
    let trigrams = texts.into_iter().flat_map(|text| text.as_bytes().windows(3));
    trigrams.fold(0, |trigram_mask, trigram| {
        let bytes = trigram.iter().fold(0, |all, it| all << 8 | u32::from(it.to_ascii_lowercase()));
        trigram_mask | 1 << (bytes.wrapping_mul(0x9e37_79b1) >> 25)
    })
}

impl Search {
    /// Creates a query from whitespace-separated terms.
    pub fn new(text: &str) -> Self {
        Self {
            terms: text.split_whitespace().map(str::to_ascii_lowercase).collect(),
            scratch: String::new(),
        }
    }

    /// Returns whether the query has no terms and so matches everything.
    pub fn is_empty(&self) -> bool {
        self.terms.is_empty()
    }

    /// Returns whether every term occurs in one of `parts`.
    pub fn finds(&mut self, parts: &[&str]) -> bool {
        self.scratch.clear();
        parts.iter().for_each(|part| self.scratch.extend([part, " "]));
        self.scratch.make_ascii_lowercase();
        self.terms.iter().all(|term| self.scratch.contains(term.as_str()))
    }
}

impl LogStore {
    /// Appends a line and evicts the oldest lines if over capacity.
    pub fn push(&mut self, time: Time, pod: &str, text: &str) {
        self.bytes += text.len();
        let line = LogLine { time, pod: Key::parse(pod), text: text.into() };
        self.lines.push((trigram_mask([pod, text]), line));
        while self.lines.len() > LINES_MAX || self.bytes > BYTES_MAX {
            let first = self.lines.start();
            self.bytes -= self.lines.get(first).map_or(0, |(_, line)| line.text.len());
            self.lines.cut_front(first + 1);
        }
    }

    /// Returns up to `limit` matching lines, newest first.
    pub fn search(&self, search: &mut Search, limit: usize) -> Vec<LogLine> {
        let wanted = trigram_mask(search.terms.iter().map(String::as_str));
        let candidates = self.lines.iter().rev().filter(|(mask, _)| mask & wanted == wanted);
        let found = candidates
            .map(|(_, line)| line)
            .filter(|line| search.finds(&[line.pod.as_str(), &line.text]));
        found.take(limit).cloned().collect()
    }
}

/// Returns the lines that a node's containers logged after `since`, one list per container.
fn lines_since(kubelet: &Kubelet, since: Time, now: Time) -> impl Iterator<Item = Vec<LogLine>> {
    let runs = kubelet
        .containers_called("")
        .filter(move |(_, run)| run.exited().is_none_or(|end| end.at > since));
    runs.map(move |(pod, run)| {
        let new =
            kubelet.lines_of(pod.uid(), run, now).into_iter().filter(|line| line.time > since);
        new.map(|line| LogLine {
            time: line.time,
            pod: pod.key().clone(),
            text: line.text.trim_end().into(),
        })
        .collect()
    })
}

impl Cluster {
    /// Returns the number of lines in the store.
    #[doc(hidden)]
    pub fn collected_lines(&self) -> usize {
        self.logs.lines.len()
    }

    /// Returns up to `limit` matching lines from the store and the nodes, newest first.
    #[doc(hidden)]
    pub fn search_logs(&self, search: &mut Search, limit: usize) -> Vec<LogLine> {
        let mut found = self.logs.search(search, limit);
        let on_node = |host| {
            Some(lines_since(
                self.kubelet(host)?,
                self.logs.collected_until.get(&host).copied().unwrap_or_default(),
                self.sim.now,
            ))
        };
        for lines in self.topology.hosts().filter_map(on_node).flatten().take(CONTAINERS_MAX) {
            found.extend(
                lines
                    .into_iter()
                    .rev()
                    .filter(|line| search.finds(&[line.pod.as_str(), &line.text]))
                    .take(limit),
            );
        }
        found.shared_sort_by_key(|line| Reverse(line.time));
        found.truncate(limit);
        found
    }

    /// Ships a host's new log lines to the store on node `store`, if that node is reachable.
    pub(super) fn collect_logs(&mut self, host: HostId, store: &str) {
        let is_reachable = |store: HostId| {
            self.sim.network.is_up(store)
                && (store == host || self.sim.network.is_reachable(host, None, store))
        };
        if !self.topology.host(store).is_some_and(is_reachable) {
            return;
        }
        let Some(kubelet) = self.hosts[host].kubelet.get_mut() else { return };
        kubelet.catch_up(self.sim.now);
        let since = self.logs.collected_until.insert(host, self.sim.now).unwrap_or_default();
        let mut lines: Vec<LogLine> = lines_since(kubelet, since, self.sim.now).flatten().collect();
        lines.shared_sort_by_key(|line| line.time);
        lines.iter().for_each(|line| self.logs.push(line.time, line.pod.as_str(), &line.text));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_matches_pod_and_text_case_insensitively() {
        let mut store = LogStore::default();
        store.push(Time::default(), "default/web-0", "GET /Items 오류");
        store.push(Time::default(), "default/db-0", "get ready");
        for (terms, expected) in
            [("", 2), ("G", 2), ("gEt", 2), ("WEB items", 1), ("오류", 1), ("db items", 0)]
        {
            assert_eq!(store.search(&mut Search::new(terms), 9).len(), expected, "{terms}");
        }
    }
}
