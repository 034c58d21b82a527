//! `journalctl`: the logs of a machine's systemd services.
//!
//! Models systemd-journald with klog lines. No lines are stored: pod-related lines are derived from
//! current pod state, so deleted pods leave none.

use super::text::journal_date;
use super::{Look, Outcome, Service, Trouble, Unit};
use crate::kubelet::{KUBECONFIG, server};
use crate::manifest::{self, Unreadable};
use orrery_api::{Str, klog, quote};
use orrery_kubelet::Seen;
use orrery_kubelet::cri;
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_sim::{Duration, SharedSort, Time};

/// The delay from kubelet start until it begins syncing pods.
const BEGIN: Duration = Duration::from_millis(900);

/// A klog entry that has not been formatted yet.
struct Said {
    at: Time,
    level: char,
    from: &'static str,
    text: String,
}

/// Runs `journalctl [-u UNIT] [-n COUNT]`.
pub fn journalctl(args: &[&str], look: &Look<'_>) -> Outcome {
    let args = Args::parse(args, Syntax::new(Style::Gnu, "u|unit|n|lines"));
    let wanted = args.value("u|unit").map(|name| name.trim_end_matches(".service"));
    let units = look.services.iter().map(|service| service.unit);
    let units = units.filter(|unit| wanted.is_none_or(|name| unit.name() == name));
    let lines: Vec<Str> = units.flat_map(|unit| lines(unit, look)).collect();
    let count = args.value("n|lines").and_then(|count| count.parse().ok()).unwrap_or(usize::MAX);
    let mut shown = lines[lines.len().saturating_sub(count)..].to_vec();
    if args.has("r|reverse") {
        shown.reverse();
    }
    if shown.is_empty() {
        return Outcome::said("-- No entries --\n");
    }
    Outcome::said(shown.iter().map(|line| format!("{line}\n")).collect::<String>())
}

/// Returns a unit's journal: its own output and systemd's messages about it.
pub fn lines(unit: Unit, look: &Look<'_>) -> Vec<Str> {
    let Some(&Service { started, stopped, ref trouble, .. }) = look.service(unit) else {
        return Vec::new();
    };
    let (name, host) = (unit.name(), look.hostname);
    let what = format!("{name}.service - {}", unit.about().0);
    let systemd = |at: Time, text: String| {
        Str::from(format!("{} {host} systemd[1]: {text}", journal_date(at)))
    };
    let mut lines = vec![systemd(started, format!("Started {what}."))];
    if unit == Unit::Kubelet {
        let pid = cri::pid(name, started);
        let mut said = kubelet(look, started);
        let end = stopped.unwrap_or(look.now);
        said.retain(|said| (started..=end).contains(&said.at));
        said.shared_sort_by_key(|said| said.at);
        lines.extend(said.iter().map(|said| line(said, (host, name, pid))));
    }
    if let Some(trouble @ Trouble { why, at, count }) = trouble {
        let text = format!("\"command failed\" err={}", quote(why));
        let pid = cri::pid(name, *at);
        if *count > 0 {
            let text = format!("Scheduled restart job, restart counter is at {count}.");
            lines.push(systemd(*at, format!("{name}.service: {text}")));
        }
        lines.push(systemd(*at, format!("Started {what}.")));
        let said = Said { at: *at, level: 'E', from: "run.go:72", text };
        match unit {
            _ if trouble.is_of_systemd() => {
                lines.push(systemd(*at, format!("{name}.service: {why}")))
            }
            Unit::Kubelet => lines.push(line(&said, (host, name, pid))),
            _ => {
                lines.extend(why.lines().map(|text| {
                    format!("{} {host} {name}[{pid}]: {text}", journal_date(*at)).into()
                }))
            }
        }
        let ends = [
            &format!("Main process exited, code=exited, status={}", trouble.status()),
            "Failed with result 'exit-code'.",
        ];
        lines.extend(ends.map(|text| systemd(*at, format!("{name}.service: {text}"))));
    } else if let Some(at) = stopped {
        lines.push(systemd(at, format!("Stopping {what}...")));
        lines.push(systemd(at, format!("{name}.service: Deactivated successfully.")));
        lines.push(systemd(at, format!("Stopped {what}.")));
    }
    lines
}

/// Formats a klog entry as a journal line with this host, service name and PID.
fn line(Said { at, level, from, text }: &Said, (host, name, pid): (&str, &str, u32)) -> Str {
    let line = klog::line(*level, *at, pid, from, text);
    format!("{} {host} {name}[{pid}]: {}", journal_date(*at), line.trim_end()).into()
}

/// Appends the kubelet's recurring errors about a missing static pod directory or invalid
/// manifests.
fn unreadable(look: &Look<'_>, started: Time, all: &mut Vec<Said>) {
    /// The interval at which the kubelet rescans the directory.
    const SCAN: Duration = Duration::from_secs(20);
    /// Maximum number of repetitions; older ones are omitted.
    const LINES_MAX: usize = 50;
    if look.files.entry(look.folder).is_err() && !look.folder.is_empty() {
        let text = format!(
            "\"Unable to read config path\" err=\"path does not exist, ignoring\" path=\"{}\"",
            look.folder
        );
        let before = |at: &Time| (*at > started + BEGIN).then(|| *at - Duration::from_secs(1));
        let said = |at| Said { at, level: 'E', from: "file.go:98", text: text.clone() };
        all.extend(std::iter::successors(Some(look.now), before).take(LINES_MAX).map(said));
    }
    for Unreadable { path, why, since } in manifest::in_folder(look.folder, look.files).1 {
        let why = if why.starts_with("invalid") { why } else { format!("{path}: {why}") };
        let text = format!("can't process config file {}: {why}", quote(&path));
        let text = format!("\"Unable to process watch event\" err={}", quote(&text));
        if since > started {
            all.push(Said { at: since, level: 'E', from: "file.go:108", text });
        }
        let text = format!(
            "\"Could not process manifest file\" err={} path={}",
            quote(&why),
            quote(&path)
        );
        let first = since.max(started);
        let before = |at: &Time| (*at > first + SCAN).then(|| *at - SCAN);
        let said = |at| Said { at, level: 'E', from: "file.go:187", text: text.clone() };
        all.extend(std::iter::successors(Some(look.now), before).take(LINES_MAX).map(said));
    }
}

/// Returns the kubelet's log entries since `started`.
fn kubelet(look: &Look<'_>, started: Time) -> Vec<Said> {
    let info = |after: u64, from, text: &str| {
        let at = started + Duration::from_millis(after);
        Said { at, level: 'I', from, text: text.to_owned() }
    };
    let mut all = vec![
        info(1, "server.go:545", "\"Kubelet version\" kubeletVersion=\"v1.36.2\""),
        info(40, "kubelet.go:496", "\"Attempting to sync node with API server\""),
        info(40, "kubelet.go:397", "\"Adding static pod path\" path=\"/etc/kubernetes/manifests\""),
        info(41, "kubelet.go:408", "\"Adding apiserver pod source\""),
        info(60, "server.go:1291", "\"Started kubelet\""),
        info(70, "server.go:193", "\"Starting to listen\" address=\"0.0.0.0\" port=10250"),
    ];
    let pods = look.kubelet.into_iter().flat_map(|kubelet| kubelet.seen());
    pods.for_each(|seen| pod(&seen, started + BEGIN, &mut all));
    unreadable(look, started, &mut all);
    cut_off(look, started, &mut all);
    all
}

/// Appends the kubelet's recurring errors while no API server responds.
fn cut_off(look: &Look<'_>, started: Time, all: &mut Vec<Said>) {
    /// The retry interval.
    const AGAIN: Duration = Duration::from_secs(7);
    /// Maximum number of repetitions; older ones are omitted.
    const TIMES_MAX: usize = 20;
    let Some((kubelet, since)) = look.kubelet.and_then(|it| Some((it, it.cut_off()?))) else {
        return;
    };
    let (host, port) =
        server(KUBECONFIG, look.files).unwrap_or_else(|| (look.ip.to_string(), 6443));
    let name = look.hostname;
    let failed = |verb: &str, path: &str| {
        let url = format!("https://{host}:{port}{path}");
        let why = format!("dial tcp {host}:{port}: connect: connection refused");
        quote(&format!("{verb} {}: {why}", quote(&url)))
    };
    let mut texts = vec![(
        "controller.go:145",
        format!(
            "\"Failed to ensure lease exists, will retry\" err={} interval=\"7s\"",
            failed(
                "Get",
                &format!(
                    "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}?timeout=10s"
                )
            )
        ),
    )];
    if since.since(started) < AGAIN * 2 {
        let why = failed("Post", "/api/v1/nodes");
        let text = format!("\"Unable to register node with API server\" err={why} node=\"{name}\"");
        texts.push(("kubelet_node_status.go:106", text));
        texts.push((
            "kubelet.go:3343",
            format!("\"Error getting node\" err=\"node \\\"{name}\\\" not found\""),
        ));
    } else {
        let why = failed("Post", "/api/v1/namespaces/default/events");
        let text = format!("\"Unable to write event (may retry after sleeping)\" err={why}");
        texts.push(("event.go:368", text));
    }
    for seen in kubelet.seen().filter(|seen| seen.waiting().next().is_some()) {
        let (key, uid) = (seen.key(), seen.uid_text());
        let path = format!("/api/v1/namespaces/{}/pods/{}", key.namespace(), key.name());
        let why = failed("Get", &path);
        let text =
            format!("\"Failed to get status for pod\" err={why} podUID=\"{uid}\" pod=\"{key}\"");
        texts.push(("status_manager.go:1164", text));
    }
    let before = |at: &Time| (*at > since + AGAIN).then(|| *at - AGAIN);
    for at in std::iter::successors(Some(look.now), before).take(TIMES_MAX) {
        let said = |(from, text): &(&'static str, String)| Said {
            at,
            level: 'E',
            from,
            text: text.clone(),
        };
        all.extend(texts.iter().map(said));
    }
}

/// Appends the kubelet's log entries about one pod.
fn pod(seen: &Seen<'_>, from: Time, all: &mut Vec<Said>) {
    let (key, uid) = (seen.key(), seen.uid_text());
    let (name, since) = (key.name(), seen.since().max(from));
    for volume in seen.pod().spec.volumes.iter() {
        let volume = volume.at("name").text();
        let text = format!(
            "\"operationExecutor.VerifyControllerAttachedVolume started for volume \\\"{volume}\\\" \
             (UniqueName: \\\"{uid}-{volume}\\\") pod \\\"{name}\\\" (UID: \\\"{uid}\\\") \" \
             pod=\"{key}\""
        );
        all.push(Said { at: since, level: 'I', from: "reconciler_common.go:251", text });
    }
    for (container, reason, message) in seen.waiting() {
        let last = seen.containers().filter(|run| run.name == *container).last();
        let ended = last.and_then(|run| run.times()).and_then(|(_, ended)| ended);
        let why = format!(
            "failed to \"StartContainer\" for {} with {reason}: {}",
            quote(container),
            quote(message.as_ref())
        );
        let text = format!(
            "\"Error syncing pod, skipping\" err={} pod=\"{key}\" podUID=\"{uid}\"",
            quote(&why)
        );
        let at = ended.unwrap_or(since);
        all.push(Said { at, level: 'E', from: "pod_workers.go:1324", text });
    }
}
