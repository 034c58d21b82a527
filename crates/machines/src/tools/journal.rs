//! `journalctl`: the logs of a machine's systemd services.
//!
//! Models systemd-journald with klog lines. No lines are stored: pod-related lines are derived from
//! current pod state, so deleted pods leave none.

use super::text::journal_date;
use super::{MachineContext, Service, ServiceFailure, ToolResult, Unit};
use crate::kubelet::{KUBECONFIG, server_address};
use crate::manifest::{self, BadManifest};
use orrery_api::{Str, klog, quote};
use orrery_kubelet::Seen;
use orrery_kubelet::cri;
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_sim::{Duration, SharedSort, Time};

/// The delay from kubelet start until it begins syncing pods.
const POD_SYNC_DELAY: Duration = Duration::from_millis(900);

/// A klog entry that has not been formatted yet.
struct KlogEntry {
    at: Time,
    level: char,
    source: &'static str,
    text: String,
}

/// Runs `journalctl [-u UNIT] [-n COUNT]`.
pub fn journalctl(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let args = Args::parse(args, Syntax::new(Style::Gnu, "u|unit|n|lines"));
    let wanted = args.value("u|unit").map(|name| name.trim_end_matches(".service"));
    let units = ctx.services.iter().map(|service| service.unit);
    let units = units.filter(|unit| wanted.is_none_or(|name| unit.name() == name));
    let lines: Vec<Str> = units.flat_map(|unit| lines(unit, ctx)).collect();
    let count = args.value("n|lines").and_then(|count| count.parse().ok()).unwrap_or(usize::MAX);
    let mut selected = lines[lines.len().saturating_sub(count)..].to_vec();
    if args.has("r|reverse") {
        selected.reverse();
    }
    if selected.is_empty() {
        return ToolResult::stdout("-- No entries --\n");
    }
    ToolResult::stdout(selected.iter().map(|line| format!("{line}\n")).collect::<String>())
}

/// Returns a unit's journal: its own output and systemd's messages about it.
pub fn lines(unit: Unit, ctx: &MachineContext<'_>) -> Vec<Str> {
    let Some(&Service { started, stopped, ref failure, .. }) = ctx.service(unit) else {
        return Vec::new();
    };
    let (name, host) = (unit.name(), ctx.hostname);
    let title = format!("{name}.service - {}", unit.description_and_docs().0);
    let systemd = |at: Time, text: String| {
        Str::from(format!("{} {host} systemd[1]: {text}", journal_date(at)))
    };
    let mut lines = vec![systemd(started, format!("Started {title}."))];
    if unit == Unit::Kubelet {
        let pid = cri::pid(name, started);
        let mut entry = kubelet(ctx, started);
        let end = stopped.unwrap_or(ctx.now);
        entry.retain(|entry| (started..=end).contains(&entry.at));
        entry.shared_sort_by_key(|entry| entry.at);
        lines.extend(entry.iter().map(|entry| line(entry, (host, name, pid))));
    }
    if let Some(failure @ ServiceFailure { reason: error, at, restart_count: count }) = failure {
        let text = format!("\"command failed\" err={}", quote(error));
        let pid = cri::pid(name, *at);
        if *count > 0 {
            let text = format!("Scheduled restart job, restart counter is at {count}.");
            lines.push(systemd(*at, format!("{name}.service: {text}")));
        }
        lines.push(systemd(*at, format!("Started {title}.")));
        let entry = KlogEntry { at: *at, level: 'E', source: "run.go:72", text };
        match unit {
            _ if failure.is_spawn_failure() => {
                lines.push(systemd(*at, format!("{name}.service: {error}")))
            }
            Unit::Kubelet => lines.push(line(&entry, (host, name, pid))),
            _ => {
                lines.extend(error.lines().map(|text| {
                    format!("{} {host} {name}[{pid}]: {text}", journal_date(*at)).into()
                }))
            }
        }
        let exit_messages = [
            &format!("Main process exited, code=exited, status={}", failure.status()),
            "Failed with result 'exit-code'.",
        ];
        lines.extend(exit_messages.map(|text| systemd(*at, format!("{name}.service: {text}"))));
    } else if let Some(at) = stopped {
        lines.push(systemd(at, format!("Stopping {title}...")));
        lines.push(systemd(at, format!("{name}.service: Deactivated successfully.")));
        lines.push(systemd(at, format!("Stopped {title}.")));
    }
    lines
}

/// Formats a klog entry as a journal line with this host, service name and PID.
fn line(
    KlogEntry { at, level, source, text }: &KlogEntry,
    (host, name, pid): (&str, &str, u32),
) -> Str {
    let line = klog::line(*level, *at, pid, source, text);
    format!("{} {host} {name}[{pid}]: {}", journal_date(*at), line.trim_end()).into()
}

/// Appends the kubelet's recurring errors about a missing static pod directory or invalid
/// manifests.
fn manifest_errors(ctx: &MachineContext<'_>, started: Time, entries: &mut Vec<KlogEntry>) {
    /// The interval at which the kubelet rescans the directory.
    const SCAN_INTERVAL: Duration = Duration::from_secs(20);
    /// Maximum number of repetitions; older ones are omitted.
    const LINES_MAX: usize = 50;
    if ctx.files.entry(ctx.static_pod_dir).is_err() && !ctx.static_pod_dir.is_empty() {
        let text = format!(
            "\"Unable to read config path\" err=\"path does not exist, ignoring\" path=\"{}\"",
            ctx.static_pod_dir
        );
        let before =
            |at: &Time| (*at > started + POD_SYNC_DELAY).then(|| *at - Duration::from_secs(1));
        let entry = |at| KlogEntry { at, level: 'E', source: "file.go:98", text: text.clone() };
        entries.extend(std::iter::successors(Some(ctx.now), before).take(LINES_MAX).map(entry));
    }
    for BadManifest { path, reason: error, since } in
        manifest::load_dir(ctx.static_pod_dir, ctx.files).1
    {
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
        let first = since.max(started);
        let before = |at: &Time| (*at > first + SCAN_INTERVAL).then(|| *at - SCAN_INTERVAL);
        let entry = |at| KlogEntry { at, level: 'E', source: "file.go:187", text: text.clone() };
        entries.extend(std::iter::successors(Some(ctx.now), before).take(LINES_MAX).map(entry));
    }
}

/// Returns the kubelet's log entries since `started`.
fn kubelet(ctx: &MachineContext<'_>, started: Time) -> Vec<KlogEntry> {
    let info = |after: u64, source, text: &str| {
        let at = started + Duration::from_millis(after);
        KlogEntry { at, level: 'I', source, text: text.to_owned() }
    };
    let mut entries = vec![
        info(1, "server.go:545", "\"Kubelet version\" kubeletVersion=\"v1.36.2\""),
        info(40, "kubelet.go:496", "\"Attempting to sync node with API server\""),
        info(40, "kubelet.go:397", "\"Adding static pod path\" path=\"/etc/kubernetes/manifests\""),
        info(41, "kubelet.go:408", "\"Adding apiserver pod source\""),
        info(60, "server.go:1291", "\"Started kubelet\""),
        info(70, "server.go:193", "\"Starting to listen\" address=\"0.0.0.0\" port=10250"),
    ];
    let pods = ctx.kubelet.into_iter().flat_map(|kubelet| kubelet.seen());
    pods.for_each(|record| pod_entries(&record, started + POD_SYNC_DELAY, &mut entries));
    manifest_errors(ctx, started, &mut entries);
    connection_errors(ctx, started, &mut entries);
    entries
}

/// Appends the kubelet's recurring errors while no API server responds.
fn connection_errors(ctx: &MachineContext<'_>, started: Time, entries: &mut Vec<KlogEntry>) {
    /// The retry interval.
    const RETRY_INTERVAL: Duration = Duration::from_secs(7);
    /// Maximum number of repetitions; older ones are omitted.
    const TIMES_MAX: usize = 20;
    let Some((kubelet, since)) = ctx.kubelet.and_then(|it| Some((it, it.cut_off()?))) else {
        return;
    };
    let (host, port) =
        server_address(KUBECONFIG, ctx.files).unwrap_or_else(|| (ctx.ip.to_string(), 6443));
    let name = ctx.hostname;
    let request_error = |verb: &str, path: &str| {
        let url = format!("https://{host}:{port}{path}");
        let error = format!("dial tcp {host}:{port}: connect: connection refused");
        quote(&format!("{verb} {}: {error}", quote(&url)))
    };
    let mut texts = vec![(
        "controller.go:145",
        format!(
            "\"Failed to ensure lease exists, will retry\" err={} interval=\"7s\"",
            request_error(
                "Get",
                &format!(
                    "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}?timeout=10s"
                )
            )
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
        let (key, uid) = (record.key(), record.uid_text());
        let path = format!("/api/v1/namespaces/{}/pods/{}", key.namespace(), key.name());
        let error = request_error("Get", &path);
        let text =
            format!("\"Failed to get status for pod\" err={error} podUID=\"{uid}\" pod=\"{key}\"");
        texts.push(("status_manager.go:1164", text));
    }
    let before = |at: &Time| (*at > since + RETRY_INTERVAL).then(|| *at - RETRY_INTERVAL);
    for at in std::iter::successors(Some(ctx.now), before).take(TIMES_MAX) {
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
    let (key, uid) = (record.key(), record.uid_text());
    let (name, since) = (key.name(), record.since().max(earliest));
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
