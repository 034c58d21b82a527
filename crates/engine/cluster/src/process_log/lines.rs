//! The text of the control plane's log entries: JSON for etcd, and klog for the others.

use super::{Entry, PeerLoss};
use orrery_api::{MicroTime, quote};
use orrery_apiserver::{CompletedRequest, Outage};
use orrery_etcd::MemberInfo;
use orrery_etcd::raft::Level;
use orrery_etcd::raft::log_line::{Line, Request, Sentence};
use orrery_sim::{Duration, Time};
use orrery_telemetry::klog;

/// Maximum number of repetitions of a line; older ones are left out.
const REPETITIONS_MAX: u64 = 30;
/// The time after which a silent peer counts as lost, and the interval of its probes.
const PEER_TIMEOUT: Duration = Duration::from_secs(5);
/// The interval at which an apiserver complains of its etcd.
const OUTAGE_INTERVAL: Duration = Duration::from_secs(10);

type Lines = Vec<(Time, String)>;

/// Returns the lines of a process's entries up to `until`, in no particular order.
pub(super) fn of(process: &str, entries: &[&(Time, Entry)], until: Time) -> Lines {
    let mut lines = Lines::new();
    let mut is_terminating = false;
    for (index, (at, entry)) in entries.iter().enumerate() {
        let at = *at;
        let end = || {
            let next = entries[index + 1..].iter().find(|(_, next)| ends(entry, next));
            next.map_or(until, |(at, _)| *at)
        };
        match entry {
            Entry::Started | Entry::Stopped | Entry::Outage(None) => {}
            Entry::Terminating => {
                is_terminating = true;
                lines.push(terminating(process, at));
            }
            Entry::Raft(line) => lines.extend(raft(line, is_terminating, at)),
            Entry::Peer(peer, None) => lines.push(found_peer(peer, at)),
            Entry::Peer(peer, Some(loss)) => lines.extend(lost_peer(peer, *loss, at, end())),
            Entry::Mismatch(peer, clusters) => lines.extend(mismatch(*peer, *clusters, at)),
            Entry::RemovedPeer(peer) => {
                let text = "rejected stream from remote peer because it was removed";
                let fields = [("remote-peer-id-from", &*format!("{peer:x}"))];
                lines.push(zap("warn", at, "rafthttp/http.go:396", text, &fields));
            }
            Entry::Rejected(error) => {
                let text = "rejected connection on client endpoint";
                lines.push(zap(
                    "warn",
                    at,
                    "embed/config_logging.go:188",
                    text,
                    &[("error", error)],
                ));
            }
            Entry::Outage(Some(outage)) => lines.extend(outage_lines(*outage, at, end())),
            Entry::TimedOut(request) => lines.extend(timed_out(request, at)),
            Entry::Refused(address) => lines.push(refused(process, address, at)),
            Entry::ZoneState(line) => lines.extend(zone_state(line, at)),
        }
    }
    lines.retain(|(at, _)| *at <= until);
    lines
}

/// Returns whether `next` ends the state that `entry` began.
fn ends(entry: &Entry, next: &Entry) -> bool {
    match (entry, next) {
        (Entry::Peer(lost, _), Entry::Peer(peer, _)) => lost.id == peer.id,
        (_, next) => matches!(next, Entry::Stopped | Entry::Outage(_)),
    }
}

/// Returns the latest times before `end` of a line that repeats from `first` on.
fn repetitions(first: Time, interval: Duration, end: Time) -> impl Iterator<Item = Time> {
    let count = end.since(first).as_micros().div_ceil(interval.as_micros()) as u64;
    let numbers = count.saturating_sub(REPETITIONS_MAX)..count;
    numbers.map(move |number| first + Duration::from_secs(number * interval.as_secs()))
}

/// Formats a line of etcd's logger.
pub(crate) fn zap(
    level: &str,
    at: Time,
    caller: &str,
    text: &str,
    fields: &[(&str, &str)],
) -> (Time, String) {
    let logger = if caller == RAFT { "\"logger\":\"raft\"," } else { "" };
    let fields = fields.iter().map(|(name, value)| format!(",\"{name}\":{}", quote(value)));
    let line = format!(
        "{{\"level\":\"{level}\",\"ts\":\"{}\",{logger}\"caller\":\"{caller}\",\"msg\":{}{}}}\n",
        MicroTime::at(at),
        quote(text),
        fields.collect::<String>()
    );
    (at, line)
}

/// The caller of every line of the Raft library.
pub(crate) const RAFT: &str = "v3/raft.go:970";

fn terminating(process: &str, at: Time) -> (Time, String) {
    match process {
        "etcd" => {
            let text = "received signal; shutting down";
            zap("info", at, "osutil/interrupt_unix.go:65", text, &[("signal", "terminated")])
        }
        _ => {
            let text = "Shutting down kubernetes service endpoint reconciler";
            (at, klog::line('I', at, 1, "controller.go:128", text))
        }
    }
}

fn raft(line: &Line, is_terminating: bool, at: Time) -> Lines {
    let level = match line.level() {
        // The member's exit has this line.
        Level::Fatal => return Lines::new(),
        Level::Warn => "warn",
        Level::Error => "error",
        _ => "info",
    };
    let mut lines = Lines::new();
    if let Sentence::Request(Request::TransferStarted { to, .. }) = &line.sentence
        && is_terminating
    {
        let fields = [("transferee-member-id", &*format!("{to:x}"))];
        lines.push(zap(
            "info",
            at,
            "etcdserver/server.go:1246",
            "leadership transfer starting",
            &fields,
        ));
    }
    lines.push(zap(level, at, RAFT, &line.to_string(), &[]));
    lines
}

fn found_peer(peer: &MemberInfo, at: Time) -> (Time, String) {
    let id = format!("{:x}", peer.id);
    match peer.peer_urls.is_empty() {
        true => {
            let fields = [("removed-remote-peer-id", &*id)];
            zap("info", at, "rafthttp/transport.go:354", "removed remote peer", &fields)
        }
        false => {
            zap("info", at, "rafthttp/peer_status.go:53", "peer became active", &[("peer-id", &id)])
        }
    }
}

fn lost_peer(peer: &MemberInfo, loss: PeerLoss, at: Time, end: Time) -> Lines {
    let id = format!("{:x}", peer.id);
    let url = peer.peer_urls.first().map_or("", |url| url.as_str());
    let address = url.rsplit('/').next().unwrap_or_default();
    let (noticed, read_error, reason) = match loss {
        PeerLoss::Refused => (at, "EOF", "connect: connection refused"),
        PeerLoss::TimedOut => (at + PEER_TIMEOUT, "i/o timeout", "i/o timeout"),
    };
    if noticed > end {
        return Lines::new();
    }
    let error = format!("dial tcp {address}: {reason}");
    let lost = "lost TCP streaming connection with remote peer";
    let inactive = "peer became inactive (message send to peer failed)";
    let mut lines = vec![
        zap(
            "warn",
            noticed,
            "rafthttp/stream.go:420",
            lost,
            &[("remote-peer-id", &id), ("error", read_error)],
        ),
        zap(
            "warn",
            noticed,
            "rafthttp/peer_status.go:66",
            inactive,
            &[("peer-id", &id), ("error", &error)],
        ),
    ];
    let version = format!("{url}/version");
    for at in repetitions(noticed + Duration::from_secs(1), PEER_TIMEOUT, end) {
        let fields = [("address", &*version), ("remote-member-id", &id), ("error", &error)];
        lines.push(zap(
            "warn",
            at,
            "etcdserver/cluster_util.go:261",
            "failed to reach the peer URL",
            &fields,
        ));
        let fields = [("remote-peer-id", &*id), ("error", &error)];
        let text = "prober detected unhealthy status";
        lines.push(zap("warn", at, "rafthttp/probing_status.go:68", text, &fields));
    }
    lines
}

fn mismatch(peer: u64, [remote, local]: [u64; 2], at: Time) -> Lines {
    let [peer, remote, local] = [peer, remote, local].map(|id| format!("{id:x}"));
    let fields = [
        ("local-member-cluster-id", &*local),
        ("remote-peer-id", &peer),
        ("remote-peer-cluster-id", &remote),
    ];
    let ignored = "request sent was ignored by remote peer due to cluster ID mismatch";
    vec![
        zap("warn", at, "rafthttp/http.go:502", "request cluster ID mismatch", &fields),
        zap("warn", at, "rafthttp/stream.go:652", ignored, &fields),
    ]
}

/// Returns an apiserver's lines while its etcd fails.
fn outage_lines(outage: Outage, at: Time, end: Time) -> Lines {
    let warning = |at, source, text: &str| (at, klog::line('W', at, 1, source, text));
    let refused =
        "transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused";
    let mut lines = Lines::new();
    if outage == Outage::Unresponsive {
        lines.push(warning(at, "watcher.go:344", "watch chan error: etcdserver: no leader"));
    }
    for at in repetitions(at, OUTAGE_INTERVAL, end) {
        if outage == Outage::Refused {
            let text = format!(
                "[core] [Channel #1 SubChannel #2] grpc: addrConn.createTransport failed to \
                 connect to {{Addr: \"127.0.0.1:2379\", ServerName: \"127.0.0.1:2379\", }}. Err: \
                 connection error: desc = \"{refused}\""
            );
            lines.push(warning(at, "logging.go:55", &text));
        }
        let fields = [
            ("method", "/etcdserverpb.KV/Range"),
            ("error", "rpc error: code = DeadlineExceeded desc = context deadline exceeded"),
        ];
        let text = "retrying of unary invoker failed";
        lines.push(zap("warn", at, "v3/retry_interceptor.go:65", text, &fields));
    }
    lines
}

fn timed_out(request: &CompletedRequest, at: Time) -> Lines {
    let unwritten = "\"Unhandled Error\" err=\"apiserver was unable to write a JSON response: \
                     http: Handler timeout\" logger=\"UnhandledError\"";
    let aborted = format!(
        "\"Post-timeout activity\" logger=\"UnhandledError\" request={}",
        quote(&request.what.to_string())
    );
    vec![
        (at, klog::line('E', at, 1, "writers.go:123", unwritten)),
        (at, klog::line('E', at, 1, "timeout.go:140", &aborted)),
    ]
}

fn zone_state(line: &orrery_controllers::Line, at: Time) -> Option<(Time, String)> {
    let (zone, state) = line.zone_state()?;
    let [message, zone] = [line.message, zone].map(quote);
    let text =
        format!("{message} logger=\"node-lifecycle-controller\" zone={zone} newState=\"{state}\"");
    Some((at, klog::line('I', at, 1, "node_lifecycle_controller.go:1080", &text)))
}

fn refused(process: &str, address: &str, at: Time) -> (Time, String) {
    let path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    let url = quote(&format!("https://{address}{path}/{process}?timeout=5s"));
    let error = quote(&format!("Get {url}: dial tcp {address}: connect: connection refused"));
    let text =
        format!("\"Error retrieving lease lock\" err={error} lock=\"kube-system/{process}\"");
    (at, klog::line('E', at, 1, "leaderelection.go:461", &text))
}
