//! The logs of containers across the cluster: what collectors have stored, and what nodes still
//! have.
//!
//! Invariant: the store gets a line only through the collector on its node; the lines of a pod that
//! went while none ran are lost. It holds [`LINES_MAX`] lines and [`BYTES_MAX`] bytes at most.

use std::cmp::Reverse;

use super::Cluster;
use crate::api::{Key, Str};
use crate::kubelet::Kubelet;
use crate::sim::{HostId, Log, Map, Time};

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
    lines: Log<LogLine>,
    bytes: usize,
    /// Up to when the logs of each host have been read.
    read: Map<HostId, Time>,
}

/// Words that must all be in a text, in capitals or not.
#[derive(Clone, Debug)]
pub struct Search {
    words: Vec<Word>,
}

/// A word that is looked for by Horspool's method, which passes over most bytes of a text.
#[derive(Clone, Debug)]
struct Word {
    text: String,
    /// By the last byte of a place where the word is not: how far on it can be at the earliest.
    skips: [u8; 256],
}

impl Word {
    fn new(text: &str) -> Self {
        let skip = |bytes: usize| u8::try_from(bytes).unwrap_or(u8::MAX);
        let mut skips = [skip(text.len()); 256];
        for (byte, behind) in text.bytes().zip((1..text.len()).rev()) {
            skips[usize::from(byte.to_ascii_lowercase())] = skip(behind);
            skips[usize::from(byte.to_ascii_uppercase())] = skip(behind);
        }
        Self { text: text.to_owned(), skips }
    }

    fn is_in(&self, text: &str) -> bool {
        let (word, text, mut at) = (self.text.as_bytes(), text.as_bytes(), 0);
        while let Some(place @ [.., last]) = text.get(at..at + word.len()) {
            if place.iter().zip(word).all(|(a, b)| a.eq_ignore_ascii_case(b)) {
                return true;
            }
            at += usize::from(self.skips[usize::from(*last)]);
        }
        false
    }
}

impl Search {
    /// A search for the words of a text.
    pub fn new(text: &str) -> Self {
        Self { words: text.split_whitespace().map(Word::new).collect() }
    }

    /// Whether it finds everything.
    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    /// Whether each word is in one of these parts.
    pub fn finds(&self, parts: &[&str]) -> bool {
        self.words.iter().all(|word| parts.iter().any(|part| word.is_in(part)))
    }
}

impl LogStore {
    /// Takes a line in, and lets the oldest go if there is no room.
    pub fn push(&mut self, time: Time, pod: &str, text: &str) {
        self.bytes += text.len();
        self.lines.push(LogLine { time, pod: Key::parse(pod), text: text.into() });
        while self.lines.len() > LINES_MAX || self.bytes > BYTES_MAX {
            let first = self.lines.start();
            self.bytes -= self.lines.get(first).map_or(0, |line| line.text.len());
            self.lines.cut_front(first + 1);
        }
    }

    /// The latest lines that a search finds, so many at most.
    pub fn search(&self, search: &Search, most: usize) -> Vec<LogLine> {
        let found =
            self.lines.iter().rev().filter(|line| search.finds(&[line.pod.as_str(), &line.text]));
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
    pub fn search_logs(&self, search: &Search, most: usize) -> Vec<LogLine> {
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
        found.sort_by_key(|line| Reverse(line.time));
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
        lines.sort_by_key(|line| line.time);
        lines.iter().for_each(|line| self.logs.push(line.time, line.pod.as_str(), &line.text));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_found_wherever_a_plain_search_finds_them() {
        let text = format!("GET /aAab/ababc 오류 {}!", "x".repeat(300));
        let long = format!("{}!", "x".repeat(280));
        for word in ["get", "G", "aab", "ABC", "abab", "abcd", "오류", "!", "?", "x!x", &long] {
            let expected = text.to_ascii_lowercase().contains(&word.to_ascii_lowercase());
            assert_eq!(Search::new(word).finds(&[&text]), expected, "{word}");
        }
        assert!(Search::new("web get").finds(&["web-0", &text]));
        assert!(!Search::new("db get").finds(&["web-0", &text]));
    }
}
