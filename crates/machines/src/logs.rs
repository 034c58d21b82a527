//! Container log files on a node.
//!
//! Models /var/log/pods, where the kubelet has containerd write logs, and the symlinks in
//! /var/log/containers. Nothing is stored: a log file is assembled when it is read.

use std::sync::Arc;

use orrery_api::Str;
use orrery_kubelet::cri::Container;
use orrery_kubelet::{Kubelet, Seen};
use orrery_programs::files::{Entry, Kind, Shown};
use orrery_sim::{SharedSort, Time};

const PODS: &str = "/var/log/pods";
const LINKS: &str = "/var/log/containers";

/// A view of a machine's log files at one point in time.
#[derive(Clone, Debug)]
pub struct Logs {
    /// The kubelet that started the containers, whether or not it is still running.
    pub kubelet: Option<Arc<Kubelet>>,
    /// The path and lines of the API server's audit log.
    pub audit: Option<(Str, orrery_sim::Log<Str>)>,
    pub now: Time,
}

fn folder(seen: &Seen<'_>) -> String {
    let key = seen.key();
    format!("{}_{}_{}", key.namespace(), key.name(), seen.uid_text())
}

fn link(seen: &Seen<'_>, run: &Container) -> (String, String) {
    let key = seen.key();
    let name = format!("{}_{}_{}-{}.log", key.name(), key.namespace(), run.name, run.id);
    (name, format!("{PODS}/{}/{}/{}.log", folder(seen), run.name, run.attempt))
}

impl Logs {
    fn seen(&self) -> impl Iterator<Item = Seen<'_>> {
        self.kubelet.iter().flat_map(|kubelet| kubelet.seen())
    }

    /// Returns the audit log if it is in `dir`.
    fn audit_in(&self, folder: &str) -> Option<(Str, Entry)> {
        let (path, lines) = self.audit.as_ref()?;
        let (_, name) = path.rsplit_once('/').filter(|(own, _)| *own == folder)?;
        let text: String = lines.iter().map(Str::as_str).collect();
        Some((name.into(), self.at(Entry::text(text).with_mode(0o600), self.now)))
    }
    fn at(&self, entry: Entry, changed: Time) -> Entry {
        Entry { changed, ..entry }
    }

    fn log(&self, seen: &Seen<'_>, run: &Container) -> Entry {
        let text = self
            .kubelet
            .as_ref()
            .map(|it| it.log_file(seen.uid(), run, self.now))
            .unwrap_or_default();
        let ended = run.times().and_then(|(_, ended)| ended);
        self.at(Entry::text(text).with_mode(0o640), ended.unwrap_or(self.now).min(self.now))
    }

    fn link(&self, seen: &Seen<'_>, run: &Container) -> (Str, Entry) {
        let (name, target) = link(seen, run);
        let entry = Entry { kind: Kind::Link(target.into()), ..Entry::folder() };
        let started = run.times().map_or(self.now, |(started, _)| started);
        (name.into(), self.at(entry.with_mode(0o777), started))
    }

    /// Lists a directory, given by its path relative to /var/log/pods.
    fn below(&self, path: &str) -> Vec<(Str, Entry)> {
        let folder_at = |time| self.at(Entry::folder(), time);
        let (pod, container) = path.split_once('/').unwrap_or((path, ""));
        if pod.is_empty() {
            return self
                .seen()
                .map(|seen| (folder(&seen).into(), folder_at(seen.since())))
                .collect();
        }
        let Some(seen) = self.seen().find(|seen| folder(seen) == pod) else {
            return Vec::new();
        };
        let runs = seen.containers().filter(|run| run.times().is_some());
        match container {
            "" => runs.map(|run| (run.name.clone(), folder_at(seen.since()))).collect(),
            name => runs
                .filter(|run| run.name == name)
                .map(|run| (format!("{}.log", run.attempt).into(), self.log(&seen, run)))
                .collect(),
        }
    }
}

impl Shown for Logs {
    fn entry(&self, path: &str) -> Option<Entry> {
        let (folder, name) = path.rsplit_once('/')?;
        if !folder.starts_with("/var/log/")
            && self.audit.as_ref().is_none_or(|(own, _)| own != path)
        {
            return None;
        }
        let found = self.list(folder).into_iter().find(|(known, _)| known == name);
        found.map(|(_, entry)| entry)
    }

    fn list(&self, path: &str) -> Vec<(Str, Entry)> {
        let mut all = match path.strip_prefix(PODS) {
            Some("") => self.below(""),
            Some(rest) if rest.starts_with('/') => self.below(&rest[1..]),
            _ if path == LINKS => {
                let seen = self.seen();
                let runs = |seen: Seen<'_>| {
                    let runs = seen.containers().filter(|run| run.times().is_some());
                    runs.map(|run| self.link(&seen, run)).collect::<Vec<_>>()
                };
                seen.flat_map(runs).collect()
            }
            _ => self.audit_in(path).into_iter().collect(),
        };
        all.shared_sort_by(|a, b| a.0.cmp(&b.0));
        all.dedup_by(|a, b| a.0 == b.0);
        all
    }
}
