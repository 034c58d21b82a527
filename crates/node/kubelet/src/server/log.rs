//! Container logs: reads and follows a container's output.
//!
//! Models pkg/kubelet/kubelet.go validateContainerLogStatus, pkg/kubelet/kuberuntime/logs/logs.go
//! ReadLogs, and the line format of container runtimes.

use std::sync::Arc;

use super::{
    POLL_INTERVAL, Stream, StreamKind, StreamPoll, StreamTarget, TEXT_PLAIN, end_stream, last_run,
    respond, send_chunk,
};
use crate::Kubelet;
use crate::container_env;
use crate::cri::{Container as Run, PodRuntime};
use crate::node_context::Out;
use crate::worker::{PodWorker, container_at};
use orrery_api::rpc::NodeRequest;
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpResponse, Key, LogOptions, MicroTime, Str, bytes, quote};
use orrery_images::{self as images, Decline, PodProcesses};
use orrery_sim::{Address, Duration, HostId, Printout, SharedSort, Time};
use orrery_userland::{Input, Stream as Channel};

/// The progress of a log request.
#[derive(Clone, Default, Debug)]
pub(super) struct LogCursor {
    /// The time up to which lines have been sent; `None` before the first poll.
    sent_until: Option<Time>,
    /// The number of bytes sent.
    bytes: usize,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogLine {
    /// The time of the line's first write.
    pub time: Time,
    /// True for stderr.
    pub is_error: bool,
    pub text: String,
    /// What the line, or a message that went elsewhere just before it, declines.
    pub decline: Option<Decline>,
    /// The cause of the failure that the line is part of, if the program has stated one.
    pub cause: Option<orrery_images::Cause>,
}

/// Selects the container instance whose log is requested, or fails with an HTTP status code and
/// message.
pub(super) fn select_instance<'a>(
    worker: &PodWorker,
    runtime: Option<&'a PodRuntime>,
    name: &str,
    previous: bool,
) -> Result<&'a Run, (u16, String)> {
    let container_name = quote(name);
    let pod_name = quote(worker.about.pod.name());
    let refuse = |text: String| (400, text);
    if previous {
        let last = last_run(runtime, name);
        let before = runtime.and_then(|pod| pod.previous(name));
        let has_ended = last.is_some_and(|last| last.exited().is_some());
        let text =
            format!("previous terminated container {container_name} in pod {pod_name} not found");
        return match (has_ended, waiting_reason(worker, name).is_some(), before) {
            // While the container waits to restart, its last instance counts as the previous one.
            (true, true, _) => last.ok_or_else(|| refuse(text)),
            // Only the log of the newest exited instance is kept.
            (true, false, Some(before)) => {
                Err((200, format!("unable to retrieve container logs for {}", before.url)))
            }
            (_, _, before) => before.ok_or_else(|| refuse(text)),
        };
    }
    last_run(runtime, name).ok_or_else(|| {
        let message = match waiting_reason(worker, name).unwrap_or_default().as_str() {
            "" => "ContainerCreating".to_owned(),
            "ErrImagePull" => "image can't be pulled".to_owned(),
            "ImagePullBackOff" => "trying and failing to pull image".to_owned(),
            reason => reason.to_owned(),
        };
        refuse(format!(
            "container {container_name} in pod {pod_name} is waiting to start: {message}"
        ))
    })
}

/// Returns a container's waiting reason, if it is waiting.
fn waiting_reason(worker: &PodWorker, name: &str) -> Option<Str> {
    let status = worker.status_tracker.status();
    let mut all = status.container_statuses.iter().chain(status.init_container_statuses.iter());
    let found = all.find(|status| status.name == name)?;
    found.state.waiting.as_ref().map(|waiting| waiting.reason.clone())
}

impl Kubelet {
    /// Returns a container's last `tail` log lines, or an error message. For observers: nothing is
    /// sent over the network.
    pub fn glance(&self, (pod, container): (Key, Str), tail: i64, now: Time) -> String {
        let options = LogOptions { tail_lines: Some(tail), ..LogOptions::default() };
        let how = Arc::new(Connect::Log(options.clone()));
        let no_client = (Address::new(HostId(0), 0), 0);
        match self.open_stream(no_client, &Arc::new(NodeRequest { pod, container, how }), now) {
            Ok(stream) => {
                let lines =
                    self.stream_target(&stream).map(|found| self.log_lines(&found, &stream, now).0);
                let lines = lines.unwrap_or_default();
                format_lines(&select_lines(&lines, &options, now, true), &options)
            }
            Err((_, message)) => message,
        }
    }

    /// Returns the lines that a container instance has printed by `now`.
    pub fn lines_of(&self, pod: Uid, run: &Run, now: Time) -> Vec<LogLine> {
        let Some(worker) = self.workers.get(&pod) else { return Vec::new() };
        let Some(at) = worker.container_index(&run.name) else { return Vec::new() };
        let how = Arc::new(Connect::Log(LogOptions::default()));
        let request =
            NodeRequest { pod: worker.about.pod.clone(), container: run.name.clone(), how };
        let stream = Stream {
            client: (Address::new(HostId(0), 0), 0),
            request: Arc::new(request),
            pod,
            at,
            attempt: run.attempt,
            since: now,
            next_poll: now,
            kind: StreamKind::Log(LogCursor::default()),
        };
        self.stream_target(&stream)
            .map(|found| self.log_lines(&found, &stream, now).0)
            .unwrap_or_default()
    }

    /// Sends the log lines written since the last poll.
    pub(super) fn poll_log(&mut self, stream: &mut Stream, out: &mut Out) -> StreamPoll {
        let Connect::Log(options) = &*stream.request.how else { return StreamPoll::Done };
        let StreamKind::Log(cursor) = &stream.kind else { return StreamPoll::Done };
        let mut cursor = cursor.clone();
        let now = out.now();
        let is_first = cursor.sent_until.is_none();
        self.host.runtime.with_interpreter(stream.pod, now, |_, _| ());
        let found = self.stream_target(stream);
        let ended = found.as_ref().is_none_or(|found| found.ended.is_some());
        let (mut lines, next) = match &found {
            Some(found) => self.log_lines(found, stream, now),
            None => (Vec::new(), None),
        };
        if let Some(sent_until) = cursor.sent_until {
            lines.retain(|line| line.time > sent_until);
        }
        let lines = select_lines(&lines, options, now, is_first);
        let is_declined = lines.iter().any(|line| line.decline.is_some());
        let mut text = format_lines(&lines, options);
        if let Some(limit) = options.limit_bytes.and_then(|limit| usize::try_from(limit).ok()) {
            let bytes = bytes::from_text(&text);
            text = bytes::to_text(&bytes[..limit.saturating_sub(cursor.bytes).min(bytes.len())]);
        }
        cursor.bytes += bytes::len(&text);
        let is_full = options.limit_bytes.is_some_and(|limit| cursor.bytes as i64 >= limit);
        let keeps_following = options.follow && !ended && !is_full;
        if is_first && !options.follow {
            let response = HttpResponse { is_declined, ..HttpResponse::new(200, TEXT_PLAIN, text) };
            respond(stream.client, response, out);
        } else {
            if is_first {
                let response =
                    HttpResponse { streams: true, ..HttpResponse::new(200, TEXT_PLAIN, "") };
                respond(stream.client, response, out);
            }
            if !text.is_empty() {
                let chunk = if is_declined { Printout::declined(text) } else { text.into() };
                send_chunk(stream.client, chunk, out);
            }
        }
        if options.follow && !keeps_following {
            end_stream(stream.client, out);
        }
        cursor.sent_until = Some(now);
        stream.kind = StreamKind::Log(cursor);
        if keeps_following {
            StreamPoll::Until(next.unwrap_or(now + POLL_INTERVAL))
        } else {
            StreamPoll::Done
        }
    }

    /// Returns a copy of the pod's interpreter, advanced to `until`. For a container that is not
    /// interpreted yet, replays it from its start.
    fn interpreter_snapshot(
        &self,
        found: &StreamTarget<'_>,
        stream: &Stream,
        until: Time,
    ) -> PodProcesses {
        let name = &found.run.name;
        let mut disks = self.host.runtime.disks.clone();
        let existing = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let mut inside = match existing.filter(|it| it.log(name, stream.attempt).is_some()) {
            Some(inside) => inside.clone(),
            None => {
                let worker = found.worker;
                let mut inside = PodProcesses::default();
                let process_env = container_env::build_process_env(
                    worker,
                    stream.at,
                    &self.host,
                    &mut disks,
                    found.started,
                );
                let args =
                    images::argv(container_at(&worker.pod.spec, stream.at), &process_env.env);
                // A container that could not be started has printed nothing.
                _ = inside.begin(stream.attempt, process_env, &args, &Input::Null, &mut disks);
                inside
            }
        };
        inside.advance(until, &mut disks);
        inside
    }

    /// Returns a container's log lines up to `now`, and the time at which the next may appear.
    fn log_lines(
        &self,
        found: &StreamTarget<'_>,
        stream: &Stream,
        now: Time,
    ) -> (Vec<LogLine>, Option<Time>) {
        let until = found.ended.unwrap_or(now).min(now);
        if let Some(lines) = self.component_log(found, until) {
            return (lines, None);
        }
        let inside = self.interpreter_snapshot(found, stream, until);
        let log = inside.log(&found.run.name, stream.attempt);
        let mut log_lines: Vec<LogLine> = Vec::new();
        let mut open: [Option<usize>; 2] = [None, None];
        for entry in log.into_iter().flat_map(|log| log.iter()).filter(|entry| entry.at <= until) {
            let channel = usize::from(entry.stream == Channel::Err);
            for piece in entry.text.split_inclusive('\n') {
                match open[channel] {
                    Some(at) => {
                        let line = &mut log_lines[at];
                        line.text.push_str(piece);
                        line.decline = line.decline.or(entry.decline);
                    }
                    None => {
                        open[channel] = Some(log_lines.len());
                        let is_error = entry.stream == Channel::Err;
                        log_lines.push(LogLine {
                            time: entry.at,
                            is_error,
                            text: piece.to_owned(),
                            decline: entry.decline,
                            cause: entry.cause.as_deref().cloned(),
                        });
                    }
                }
                if piece.ends_with('\n') {
                    open[channel] = None;
                }
            }
        }
        if found.ended.is_none() {
            // The runtime writes a line only once it is complete.
            log_lines.retain(|line| line.text.ends_with('\n'));
        }
        log_lines.shared_sort_by_key(|line| line.time);
        (log_lines, inside.next_event())
    }
}

/// Returns the lines that the `since` and `tail` options select.
fn select_lines<'a>(
    lines: &'a [LogLine],
    options: &LogOptions,
    now: Time,
    is_first: bool,
) -> Vec<&'a LogLine> {
    let seconds = options.since_seconds.and_then(|secs| u64::try_from(secs).ok());
    let since = match (seconds, options.since_time) {
        (Some(secs), _) => Some(now - Duration::from_secs(secs).min(now.since(Time::default()))),
        (None, Some(time)) => Some(time.time()),
        (None, None) => None,
    };
    let lines: Vec<&LogLine> =
        lines.iter().filter(|line| since.is_none_or(|since| line.time >= since)).collect();
    let tail = options.tail_lines.filter(|_| is_first).and_then(|n| usize::try_from(n).ok());
    let skipped = lines.len() - tail.unwrap_or(lines.len()).min(lines.len());
    lines[skipped..].to_vec()
}

/// Joins lines, with their timestamps if the options ask for them.
fn format_lines(lines: &[&LogLine], options: &LogOptions) -> String {
    let mut text = String::new();
    for line in lines {
        if options.timestamps {
            let time = MicroTime::at(line.time).to_string();
            text += &format!("{}000Z ", time.trim_end_matches('Z'));
        }
        text += &line.text;
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Timestamp;

    #[test]
    fn options_select_lines() {
        let line = |secs: u64| LogLine {
            decline: None,
            cause: None,
            time: Time::from_secs(secs),
            is_error: false,
            text: format!("line {secs}\n"),
        };
        let lines = [line(1), line(2), line(3)];
        let check = |options: LogOptions, expected: &str| {
            assert_eq!(
                format_lines(&select_lines(&lines, &options, Time::from_secs(4), true), &options),
                expected,
                "{options:?}"
            );
        };
        let options = LogOptions::default;
        check(options(), "line 1\nline 2\nline 3\n");
        check(LogOptions { tail_lines: Some(1), ..options() }, "line 3\n");
        check(LogOptions { tail_lines: Some(0), ..options() }, "");
        check(LogOptions { tail_lines: Some(9), ..options() }, "line 1\nline 2\nline 3\n");
        check(LogOptions { since_seconds: Some(2), ..options() }, "line 2\nline 3\n");
        check(LogOptions { since_seconds: Some(99), ..options() }, "line 1\nline 2\nline 3\n");
        check(LogOptions { since_time: Some(Timestamp(3)), ..options() }, "line 3\n");
        check(LogOptions { tail_lines: Some(1), timestamps: true, ..options() }, {
            "1970-01-01T00:00:03.000000000Z line 3\n"
        });
        // `tail_lines` does not limit lines that arrive later.
        let none = LogOptions { tail_lines: Some(0), ..options() };
        assert_eq!(select_lines(&lines[2..], &none, Time::from_secs(4), false), [&lines[2]]);
    }
}
