//! The journal of a machine's systemd services.
//!
//! Models systemd-journald with klog lines. The entries of the current state are derived from it
//! on demand. The cluster copies them into a [`Journal`] before that state changes, so that a
//! failure outlasts its cause.

use std::fmt;
use std::sync::Arc;

use super::text::journal_date;
use super::{MachineContext, Service, ServiceFailure, Unit};
use crate::kubelet::{KUBECONFIG, server_address};
use crate::manifest;
use orrery_api::{Str, quote};
use orrery_kubelet::cri::{self, Plugins};
use orrery_kubelet::{LeaseError, LeaseFailure, Seen};
use orrery_sim::{Duration, Time};
use orrery_telemetry::klog;

/// Maximum number of entries that a journal keeps.
pub const ENTRIES_MAX: usize = 2000;
/// The syslog priority of a service's output, whatever its klog level.
const INFO: u8 = 6;
/// The delay from kubelet start until it begins syncing pods.
const POD_SYNC_DELAY: Duration = Duration::from_millis(900);

/// A klog entry that has not been formatted yet.
struct KlogEntry {
    at: Time,
    level: char,
    source: &'static str,
    text: String,
}

/// A line of the journal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Entry {
    pub at: Time,
    pub unit: Unit,
    /// The process that wrote it; 1 is systemd.
    pid: u32,
    pub priority: u8,
    pub text: Str,
}

impl Entry {
    /// Returns the name of the program that wrote it.
    pub fn identifier(&self) -> &'static str {
        if self.pid == 1 { "systemd" } else { self.unit.name() }
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}[{}]: {}", self.identifier(), self.pid, self.text)
    }
}

/// The recorded entries of a machine.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// The entries, oldest first.
    entries: Arc<Vec<Entry>>,
    /// The time of each boot but the first.
    pub boots: Vec<Time>,
}

impl Journal {
    /// Adds the entries that it lacks, and drops the oldest beyond [`ENTRIES_MAX`].
    pub fn record(&mut self, entries: Vec<Entry>) {
        for entry in entries {
            let end = self.entries.partition_point(|it| it.at <= entry.at);
            let mut same_time = self.entries[..end].iter().rev().take_while(|it| it.at == entry.at);
            if !same_time.any(|it| *it == entry) {
                Arc::make_mut(&mut self.entries).insert(end, entry);
            }
        }
        if let Some(excess @ 1..) = self.entries.len().checked_sub(ENTRIES_MAX) {
            Arc::make_mut(&mut self.entries).drain(..excess);
        }
    }
}

/// Returns the recorded entries with those of the current state, oldest first.
pub fn entries(ctx: &MachineContext<'_>) -> Vec<Entry> {
    let mut journal = ctx.journal.clone();
    journal.record(current(ctx));
    Arc::unwrap_or_clone(journal.entries)
}

/// Returns a unit's journal as `journalctl` prints it.
pub fn lines(unit: Unit, ctx: &MachineContext<'_>) -> Vec<Str> {
    let line = |it: &Entry| format!("{} {} {it}", journal_date(it.at), ctx.hostname).into();
    entries(ctx).iter().filter(|it| it.unit == unit).map(line).collect()
}

/// Returns the entries that follow from the current state of the services.
pub fn current(ctx: &MachineContext<'_>) -> Vec<Entry> {
    let has_run = |it: &&Service| it.failure.is_some() || it.stopped != Some(it.started);
    ctx.services.iter().filter(has_run).flat_map(|service| service_entries(service, ctx)).collect()
}

/// Returns a service's own output and systemd's messages about it.
fn service_entries(service: &Service, ctx: &MachineContext<'_>) -> Vec<Entry> {
    let Service { unit, started, stopped, ref failure } = *service;
    let name = unit.name();
    let title = format!("{name}.service - {}", unit.description_and_docs().0);
    let systemd =
        |at, priority, text: String| Entry { at, unit, pid: 1, priority, text: text.into() };
    let output = |at, pid, text: &str| Entry { at, unit, pid, priority: INFO, text: text.into() };
    let klog = |pid, KlogEntry { at, level, source, text }: &KlogEntry| {
        output(*at, pid, klog::line(*level, *at, pid, source, text).trim_end())
    };
    let mut all = Vec::new();
    let Some(failure @ ServiceFailure { reason, at, restart_count: count }) = failure else {
        all.push(systemd(started, INFO, format!("Started {title}.")));
        let run = started..=stopped.unwrap_or(ctx.now);
        if unit == Unit::Kubelet {
            let entries = kubelet(&MachineContext { now: *run.end(), ..*ctx }, started);
            let entries = entries.iter().filter(|entry| run.contains(&entry.at));
            all.extend(entries.map(|entry| klog(cri::pid(name, started), entry)));
        }
        if let (Unit::ControlPlane(name), Some(log)) = (unit, ctx.process_log) {
            let lines = log.lines(name, started, *run.end()).into_iter();
            all.extend(
                lines.map(|(at, text)| output(at, cri::pid(name, started), text.trim_end())),
            );
        }
        if let Some(at) = stopped {
            all.push(systemd(at, INFO, format!("Stopping {title}...")));
            all.push(systemd(at, INFO, format!("{name}.service: Deactivated successfully.")));
            all.push(systemd(at, INFO, format!("Stopped {title}.")));
        }
        return all;
    };
    let pid = cri::pid(name, *at);
    let at = *at;
    let about = |priority, text: &str| systemd(at, priority, format!("{name}.service: {text}"));
    if *count > 0 {
        all.push(about(INFO, &format!("Scheduled restart job, restart counter is at {count}.")));
    }
    all.push(systemd(at, INFO, format!("Started {title}.")));
    let text = format!("\"command failed\" err={}", quote(reason));
    match unit {
        _ if failure.is_spawn_failure() => all.push(about(3, reason)),
        Unit::Kubelet => {
            all.push(klog(pid, &KlogEntry { at, level: 'E', source: "run.go:72", text }))
        }
        _ => all.extend(reason.lines().map(|text| output(at, pid, text))),
    }
    all.push(about(5, &format!("Main process exited, code=exited, status={}", failure.status())));
    all.push(about(4, "Failed with result 'exit-code'."));
    all
}

/// Returns the latest times up to `now` of a line that repeats from `first` on.
fn repetitions(first: Time, interval: Duration, now: Time) -> impl Iterator<Item = Time> {
    /// Maximum number of repetitions; older ones are omitted.
    const REPETITIONS_MAX: u64 = 20;
    let last = now.since(first).as_secs() / interval.as_secs();
    let numbers = last.saturating_sub(REPETITIONS_MAX - 1)..=last;
    numbers.map(move |number| first + Duration::from_secs(number * interval.as_secs()))
}

/// Appends the kubelet's recurring errors about a missing static pod directory or invalid
/// manifests.
fn manifest_errors(ctx: &MachineContext<'_>, started: Time, entries: &mut Vec<KlogEntry>) {
    /// The interval at which the kubelet rescans the directory.
    const SCAN_INTERVAL: Duration = Duration::from_secs(20);
    if ctx.files.entry(ctx.static_pod_dir).is_err() && !ctx.static_pod_dir.is_empty() {
        let text = format!(
            "\"Unable to read config path\" err=\"path does not exist, ignoring\" path=\"{}\"",
            ctx.static_pod_dir
        );
        let entry = |at| KlogEntry { at, level: 'E', source: "file.go:98", text: text.clone() };
        let times = repetitions(started + POD_SYNC_DELAY, Duration::from_secs(1), ctx.now);
        entries.extend(times.map(entry));
    }
    for &(ref name, ref text, since) in ctx.manifests {
        let Err(error) = manifest::parse(text) else { continue };
        let path = format!("{}/{name}", ctx.static_pod_dir);
        let error = if error.starts_with("invalid") { error } else { format!("{path}: {error}") };
        let text = format!("can't process config file {}: {error}", quote(&path));
        let text = format!("\"Unable to process watch event\" err={}", quote(&text));
        if since > started {
            entries.push(KlogEntry { at: since, level: 'E', source: "file.go:108", text });
        }
        let text = format!(
            "\"Could not process manifest file\" err={} path={}",
            quote(&error),
            quote(&path)
        );
        let entry = |at| KlogEntry { at, level: 'E', source: "file.go:187", text: text.clone() };
        entries.extend(repetitions(since.max(started), SCAN_INTERVAL, ctx.now).map(entry));
    }
}

/// Returns the kubelet's log entries since `started`.
fn kubelet(ctx: &MachineContext<'_>, started: Time) -> Vec<KlogEntry> {
    let info = |after: u64, source, text: &str| {
        let at = started + Duration::from_millis(after);
        KlogEntry { at, level: 'I', source, text: text.to_owned() }
    };
    let version = ctx.kubelet.map_or(crate::VERSION, |kubelet| &kubelet.settings().version);
    let mut entries = vec![
        info(1, "server.go:545", &format!("\"Kubelet version\" kubeletVersion=\"v{version}\"")),
        info(40, "kubelet.go:496", "\"Attempting to sync node with API server\""),
        info(
            40,
            "kubelet.go:397",
            &format!("\"Adding static pod path\" path=\"{}\"", ctx.static_pod_dir),
        ),
        info(41, "kubelet.go:408", "\"Adding apiserver pod source\""),
        info(60, "server.go:1291", "\"Started kubelet\""),
        info(70, "server.go:193", "\"Starting to listen\" address=\"0.0.0.0\" port=10250"),
    ];
    let ignored = ctx.kubelet_settings.map(|it| it.ignored.clone()).unwrap_or_default();
    if !ignored.unknown.is_empty() {
        let fields: Vec<_> =
            ignored.unknown.iter().map(|it| format!("unknown field \"{it}\"")).collect();
        let error = quote(&format!("strict decoding error: {}", fields.join(", ")));
        let text = format!("\"Using lenient decoding as strict decoding failed\" err={error}");
        entries.push(info(0, "codec.go:102", &text));
    }
    for setting in ignored.unsimulated {
        let text = format!("{setting} is not simulated");
        entries.push(KlogEntry { level: 'W', ..info(0, "orrery", &text) });
    }
    if ctx.kubelet.is_some_and(|kubelet| kubelet.runtime().plugins == Plugins::Missing) {
        let text = "\"Container runtime network not ready\" networkReady=\"NetworkReady=false \
            reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not \
            initialized\"";
        let since = ctx.network_changed.max(started + POD_SYNC_DELAY);
        let entry = |at| KlogEntry { at, level: 'E', source: "kubelet.go:3130", text: text.into() };
        entries.extend(repetitions(since, Duration::from_secs(5), ctx.now).map(entry));
    }
    let pods = ctx.kubelet.into_iter().flat_map(|kubelet| kubelet.seen());
    pods.for_each(|record| pod_entries(&record, started + POD_SYNC_DELAY, &mut entries));
    manifest_errors(ctx, started, &mut entries);
    lease_errors(ctx, &mut entries);
    mirror_errors(ctx, &mut entries);
    missing_node_errors(ctx, &mut entries);
    connection_errors(ctx, started, &mut entries);
    entries
}

/// Returns the host and port that the kubelet calls.
fn server(ctx: &MachineContext<'_>) -> (String, u16) {
    let server = ctx.kubelet_settings.and_then(|it| it.server.clone());
    server
        .or_else(|| server_address(KUBECONFIG, ctx.files))
        .unwrap_or_else(|| (ctx.ip.to_string(), 6443))
}

/// Returns Go's error for a request of the kubelet that found no API server.
fn connection_error(
    verb: &str,
    path: &str,
    error: &LeaseError,
    ctx: &MachineContext<'_>,
) -> String {
    let (host, port) = server(ctx);
    let reason = match error {
        LeaseError::Refused(message) => return quote(message),
        LeaseError::TimedOut => {
            "net/http: request canceled (Client.Timeout exceeded while awaiting headers)".to_owned()
        }
        // A load balancer without a server accepts the connection and closes it.
        LeaseError::Disconnected if ctx.info.balancer_ip == *host && port == 6443 => {
            "EOF".to_owned()
        }
        LeaseError::Disconnected => format!("dial tcp {host}:{port}: connect: connection refused"),
    };
    quote(&format!("{verb} {}: {reason}", quote(&format!("https://{host}:{port}{path}"))))
}

/// Returns the path of the kubelet's requests for its Lease.
fn lease_path(ctx: &MachineContext<'_>) -> String {
    let name = ctx.hostname;
    format!("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}?timeout=10s")
}

/// Appends an error for each renewal of the Lease that failed.
fn lease_errors(ctx: &MachineContext<'_>, entries: &mut Vec<KlogEntry>) {
    /// The updates after which the kubelet reads its Lease anew. Models maxUpdateRetries.
    const UPDATES_MAX: u32 = 5;
    for LeaseFailure { at, error, streak } in ctx.kubelet.iter().flat_map(|it| it.lease_failures())
    {
        let cut_off = ctx.kubelet.and_then(|it| it.cut_off());
        let is_refused = *error == LeaseError::Disconnected && cut_off.is_some_and(|it| it <= *at);
        // `connection_errors` has these retries.
        if is_refused && *streak >= UPDATES_MAX {
            continue;
        }
        let describe = |verb| connection_error(verb, &lease_path(ctx), error, ctx);
        let (source, text) = match *streak < UPDATES_MAX {
            true => {
                ("controller.go:251", format!("\"Failed to update lease\" err={}", describe("Put")))
            }
            false => (
                "controller.go:201",
                format!(
                    "\"Failed to ensure lease exists, will retry\" err={} interval=\"7s\"",
                    describe("Get")
                ),
            ),
        };
        entries.push(KlogEntry { at: *at, level: 'E', source, text });
    }
}

/// Appends an error for each mirror pod that the kubelet failed to delete.
fn mirror_errors(ctx: &MachineContext<'_>, entries: &mut Vec<KlogEntry>) {
    for failure in ctx.kubelet.iter().flat_map(|it| it.mirror_failures()) {
        let pod = &failure.pod;
        let path = format!("/api/v1/namespaces/{}/pods/{}", pod.namespace(), pod.name());
        let cause = failure.error.clone().map_or(LeaseError::Disconnected, LeaseError::Refused);
        let error = connection_error("Delete", &path, &cause, ctx);
        let text =
            format!("\"Failed deleting a mirror pod\" err={error} pod={}", quote(pod.as_str()));
        entries.push(KlogEntry {
            at: failure.at,
            level: 'E',
            source: "mirror_client.go:139",
            text,
        });
    }
}

/// Appends the kubelet's recurring errors after its Node was deleted.
fn missing_node_errors(ctx: &MachineContext<'_>, entries: &mut Vec<KlogEntry>) {
    let Some(since) = ctx.kubelet.and_then(|kubelet| kubelet.node_deleted_at()) else { return };
    let name = quote(ctx.hostname);
    let error = quote(&format!("error getting node {name}: nodes {name} not found"));
    let text = format!("\"Error updating node status, will retry\" err={error}");
    let source = "kubelet_node_status.go:529";
    let entry = |at| KlogEntry { at, level: 'E', source, text: text.clone() };
    entries.extend(repetitions(since, Duration::from_secs(10), ctx.now).map(entry));
}

/// Appends the kubelet's recurring errors while no API server responds.
fn connection_errors(ctx: &MachineContext<'_>, started: Time, entries: &mut Vec<KlogEntry>) {
    /// The retry interval.
    const RETRY_INTERVAL: Duration = Duration::from_secs(7);
    let Some((kubelet, since)) = ctx.kubelet.and_then(|it| Some((it, it.cut_off()?))) else {
        return;
    };
    if kubelet.lease_failures().last().is_none_or(|it| it.error != LeaseError::Disconnected) {
        return;
    }
    let name = ctx.hostname;
    let request_error =
        |verb: &str, path: &str| connection_error(verb, path, &LeaseError::Disconnected, ctx);
    let mut texts = vec![(
        "controller.go:145",
        format!(
            "\"Failed to ensure lease exists, will retry\" err={} interval=\"7s\"",
            request_error("Get", &lease_path(ctx))
        ),
    )];
    if since.since(started) < RETRY_INTERVAL * 2 {
        let error = request_error("Post", "/api/v1/nodes");
        let text =
            format!("\"Unable to register node with API server\" err={error} node=\"{name}\"");
        texts.push(("kubelet_node_status.go:106", text));
        texts.push((
            "kubelet.go:3343",
            format!("\"Error getting node\" err=\"node \\\"{name}\\\" not found\""),
        ));
    } else {
        let error = request_error("Post", "/api/v1/namespaces/default/events");
        let text = format!("\"Unable to write event (may retry after sleeping)\" err={error}");
        texts.push(("event.go:368", text));
    }
    for record in kubelet.seen().filter(|record| record.waiting().next().is_some()) {
        let key = record.key();
        let uid = record.uid_text();
        let path = format!("/api/v1/namespaces/{}/pods/{}", key.namespace(), key.name());
        let error = request_error("Get", &path);
        let text =
            format!("\"Failed to get status for pod\" err={error} podUID=\"{uid}\" pod=\"{key}\"");
        texts.push(("status_manager.go:1164", text));
    }
    for at in repetitions(since, RETRY_INTERVAL, ctx.now) {
        let entry = |(source, text): &(&'static str, String)| KlogEntry {
            at,
            level: 'E',
            source,
            text: text.clone(),
        };
        entries.extend(texts.iter().map(entry));
    }
}

/// Appends the kubelet's log entries about one pod.
fn pod_entries(record: &Seen<'_>, earliest: Time, entries: &mut Vec<KlogEntry>) {
    let key = record.key();
    let uid = record.uid_text();
    let name = key.name();
    let since = record.since().max(earliest);
    for volume in record.pod().spec.volumes.iter() {
        let volume = volume.at("name").text();
        let text = format!(
            "\"operationExecutor.VerifyControllerAttachedVolume started for volume \\\"{volume}\\\" \
             (UniqueName: \\\"{uid}-{volume}\\\") pod \\\"{name}\\\" (UID: \\\"{uid}\\\") \" \
             pod=\"{key}\""
        );
        entries.push(KlogEntry { at: since, level: 'I', source: "reconciler_common.go:251", text });
    }
    for (container, reason, message) in record.waiting() {
        let last = record.containers().filter(|run| run.name == *container).last();
        let ended = last.and_then(|run| run.times()).and_then(|(_, ended)| ended);
        let error = format!(
            "failed to \"StartContainer\" for {} with {reason}: {}",
            quote(container),
            quote(message.as_ref())
        );
        let text = format!(
            "\"Error syncing pod, skipping\" err={} pod=\"{key}\" podUID=\"{uid}\"",
            quote(&error)
        );
        let at = ended.unwrap_or(since);
        entries.push(KlogEntry { at, level: 'E', source: "pod_workers.go:1324", text });
    }
}
