//! Container log files on a node.
//!
//! Models /var/log/pods, where the kubelet has containerd write logs, and the symlinks in
//! /var/log/containers. Nothing is stored: a log file is assembled when it is read.

use std::sync::Arc;

use orrery_api::Str;
use orrery_kubelet::cri::Container;
use orrery_kubelet::{Kubelet, Seen};
use orrery_sim::{SharedSort, Time};
use orrery_userland::files::{Entry, FileKind, VirtualFiles};

const POD_LOGS_DIR: &str = "/var/log/pods";
const CONTAINER_LOGS_DIR: &str = "/var/log/containers";

/// A view of a machine's log files at one point in time.
#[derive(Clone, Debug)]
pub struct LogFiles {
    /// The kubelet that started the containers, whether or not it is still running.
    pub kubelet: Option<Arc<Kubelet>>,
    /// The path and lines of the API server's audit log.
    pub audit: Option<(Str, orrery_sim::Log<Str>)>,
    pub now: Time,
}

fn pod_log_dir(record: &Seen<'_>) -> String {
    let key = record.key();
    format!("{}_{}_{}", key.namespace(), key.name(), record.uid_text())
}

fn link(record: &Seen<'_>, run: &Container) -> (String, String) {
    let key = record.key();
    let name = format!("{}_{}_{}-{}.log", key.name(), key.namespace(), run.name, run.id);
    (name, format!("{POD_LOGS_DIR}/{}/{}/{}.log", pod_log_dir(record), run.name, run.attempt))
}

impl LogFiles {
    fn pod_records(&self) -> impl Iterator<Item = Seen<'_>> {
        self.kubelet.iter().flat_map(|kubelet| kubelet.seen())
    }

    /// Returns the audit log if it is in `dir`.
    fn audit_in(&self, dir: &str) -> Option<(Str, Entry)> {
        let (path, lines) = self.audit.as_ref()?;
        let (_, name) = path.rsplit_once('/').filter(|(audit_path, _)| *audit_path == dir)?;
        let text: String = lines.iter().map(Str::as_str).collect();
        Some((name.into(), self.with_mtime(Entry::text(text).with_mode(0o600), self.now)))
    }
    fn with_mtime(&self, entry: Entry, changed: Time) -> Entry {
        Entry { modified: changed, ..entry }
    }

    fn log(&self, record: &Seen<'_>, run: &Container) -> Entry {
        let text = self
            .kubelet
            .as_ref()
            .map(|it| it.log_file(record.uid(), run, self.now))
            .unwrap_or_default();
        let ended = run.times().and_then(|(_, ended)| ended);
        self.with_mtime(Entry::text(text).with_mode(0o640), ended.unwrap_or(self.now).min(self.now))
    }

    fn link(&self, record: &Seen<'_>, run: &Container) -> (Str, Entry) {
        let (name, target) = link(record, run);
        let entry = Entry { kind: FileKind::Link(target.into()), ..Entry::dir() };
        let started = run.times().map_or(self.now, |(started, _)| started);
        (name.into(), self.with_mtime(entry.with_mode(0o777), started))
    }

    /// Lists a directory, given by its path relative to /var/log/pods.
    fn list_pod_logs(&self, path: &str) -> Vec<(Str, Entry)> {
        let dir_at = |time| self.with_mtime(Entry::dir(), time);
        let (pod, container) = path.split_once('/').unwrap_or((path, ""));
        if pod.is_empty() {
            return self
                .pod_records()
                .map(|record| (pod_log_dir(&record).into(), dir_at(record.since())))
                .collect();
        }
        let Some(record) = self.pod_records().find(|record| pod_log_dir(record) == pod) else {
            return Vec::new();
        };
        let runs = record.containers().filter(|run| run.times().is_some());
        match container {
            "" => runs.map(|run| (run.name.clone(), dir_at(record.since()))).collect(),
            name => runs
                .filter(|run| run.name == name)
                .map(|run| (format!("{}.log", run.attempt).into(), self.log(&record, run)))
                .collect(),
        }
    }
}

impl VirtualFiles for LogFiles {
    fn entry(&self, path: &str) -> Option<Entry> {
        let (dir, name) = path.rsplit_once('/')?;
        if !dir.starts_with("/var/log/")
            && self.audit.as_ref().is_none_or(|(audit_path, _)| audit_path != path)
        {
            return None;
        }
        let found = self.list(dir).into_iter().find(|(entry_name, _)| entry_name == name);
        found.map(|(_, entry)| entry)
    }

    fn list(&self, path: &str) -> Vec<(Str, Entry)> {
        let mut all = match path.strip_prefix(POD_LOGS_DIR) {
            Some("") => self.list_pod_logs(""),
            Some(rest) if rest.starts_with('/') => self.list_pod_logs(&rest[1..]),
            _ if path == CONTAINER_LOGS_DIR => {
                let record = self.pod_records();
                let runs = |record: Seen<'_>| {
                    let runs = record.containers().filter(|run| run.times().is_some());
                    runs.map(|run| self.link(&record, run)).collect::<Vec<_>>()
                };
                record.flat_map(runs).collect()
            }
            _ => self.audit_in(path).into_iter().collect(),
        };
        all.shared_sort_by(|a, b| a.0.cmp(&b.0));
        all.dedup_by(|a, b| a.0 == b.0);
        all
    }
}
