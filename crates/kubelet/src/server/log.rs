//! Container logs: reads and follows a container's output.
//!
//! Models pkg/kubelet/kubelet.go validateContainerLogStatus, pkg/kubelet/kuberuntime/logs/logs.go
//! ReadLogs, and the line format of container runtimes.

use std::sync::Arc;

use super::{Flow, Found, LOOK, Stream, TEXT, Work, answer_with, end, last_run, more};
use crate::Kubelet;
use crate::cri::{Container as Run, PodRuntime};
use crate::host::Out;
use crate::surroundings;
use crate::worker::{PodWorker, nth};
use orrery_api::rpc::NodeRequest;
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpResponse, Key, LogOptions, MicroTime, Str, quote};
use orrery_programs::{Input, Stream as Channel};
use orrery_sim::{Address, Duration, HostId, SharedSort, Time};
use orrery_workload::{self as workload, Inside};

/// The progress of a log request.
#[derive(Clone, Default, Debug)]
pub struct Reading {
    /// The time up to which lines have been sent; `None` before the first poll.
    told: Option<Time>,
    /// The number of bytes sent.
    bytes: usize,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Line {
    /// The time of the line's first write.
    pub time: Time,
    /// True for stderr.
    pub is_error: bool,
    pub text: String,
}

/// Selects the container instance whose log is requested, or fails with an HTTP status code and
/// message.
pub fn run_of<'a>(
    worker: &PodWorker,
    runtime: Option<&'a PodRuntime>,
    name: &str,
    previous: bool,
) -> Result<&'a Run, (u16, String)> {
    let (what, whose) = (quote(name), quote(worker.about.pod.name()));
    let refuse = |text: String| (400, text);
    if previous {
        let (last, before) = (last_run(runtime, name), runtime.and_then(|pod| pod.previous(name)));
        let has_ended = last.is_some_and(|last| last.exited().is_some());
        let text = format!("previous terminated container {what} in pod {whose} not found");
        return match (has_ended, reason(worker, name).is_some(), before) {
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
        let why = match reason(worker, name).unwrap_or_default().as_str() {
            "" => "ContainerCreating".to_owned(),
            "ErrImagePull" => "image can't be pulled".to_owned(),
            "ImagePullBackOff" => "trying and failing to pull image".to_owned(),
            reason => reason.to_owned(),
        };
        refuse(format!("container {what} in pod {whose} is waiting to start: {why}"))
    })
}

/// Returns a container's waiting reason, if it is waiting.
fn reason(worker: &PodWorker, name: &str) -> Option<Str> {
    let status = worker.report.status();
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
        let nobody = (Address::new(HostId(0), 0), 0);
        match self.opened(nobody, &Arc::new(NodeRequest { pod, container, how }), now) {
            Ok(stream) => {
                let lines = self.found(&stream).map(|found| self.lines(&found, &stream, now).0);
                shown(&lines.unwrap_or_default(), &options, now, true)
            }
            Err((_, why)) => why,
        }
    }

    /// Returns the lines that a container instance has printed by `now`.
    pub fn lines_of(&self, pod: Uid, run: &Run, now: Time) -> Vec<Line> {
        let Some(worker) = self.workers.get(&pod) else { return Vec::new() };
        let Some(at) = worker.position(&run.name) else { return Vec::new() };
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
            wakes: now,
            work: Work::Log(Reading::default()),
        };
        self.found(&stream).map(|found| self.lines(&found, &stream, now).0).unwrap_or_default()
    }

    /// Sends the log lines written since the last poll.
    pub(super) fn read_on(&mut self, stream: &mut Stream, out: &mut Out) -> Flow {
        let Connect::Log(options) = &*stream.request.how else { return Flow::Done };
        let Work::Log(reading) = &stream.work else { return Flow::Done };
        let mut reading = reading.clone();
        let now = out.now();
        let is_first = reading.told.is_none();
        self.host.runtime.within(stream.pod, now, |_, _| ());
        let found = self.found(stream);
        let ended = found.as_ref().is_none_or(|found| found.ended.is_some());
        let (mut lines, next) = match &found {
            Some(found) => self.lines(found, stream, now),
            None => (Vec::new(), None),
        };
        if let Some(told) = reading.told {
            lines.retain(|line| line.time > told);
        }
        let mut text = shown(&lines, options, now, is_first);
        if let Some(limit) = options.limit_bytes.and_then(|limit| usize::try_from(limit).ok()) {
            let mut left = limit.saturating_sub(reading.bytes).min(text.len());
            while !text.is_char_boundary(left) {
                left -= 1;
            }
            text.truncate(left);
        }
        reading.bytes += text.len();
        let is_full = options.limit_bytes.is_some_and(|limit| reading.bytes as i64 >= limit);
        let goes_on = options.follow && !ended && !is_full;
        if is_first && !options.follow {
            answer_with(stream.client, HttpResponse::new(200, TEXT, text), out);
        } else {
            if is_first {
                let answer = HttpResponse { streams: true, ..HttpResponse::new(200, TEXT, "") };
                answer_with(stream.client, answer, out);
            }
            if !text.is_empty() {
                more(stream.client, text, out);
            }
        }
        if options.follow && !goes_on {
            end(stream.client, out);
        }
        reading.told = Some(now);
        stream.work = Work::Log(reading);
        if goes_on { Flow::Until(next.unwrap_or(now + LOOK)) } else { Flow::Done }
    }

    /// Returns a copy of the pod's interpreter, advanced to `until`. For a container that is not
    /// interpreted yet, replays it from its start.
    fn around(&self, found: &Found<'_>, stream: &Stream, until: Time) -> Inside {
        let name = &found.run.name;
        let mut disks = self.host.runtime.disks.clone();
        let known = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let mut inside = match known.filter(|it| it.log(name, stream.attempt).is_some()) {
            Some(inside) => inside.clone(),
            None => {
                let (worker, mut inside) = (found.worker, Inside::default());
                let scene =
                    surroundings::scene(worker, stream.at, &self.host, &mut disks, found.started);
                let words = workload::words(nth(&worker.pod.spec, stream.at), &scene.env);
                // A container that could not be started has printed nothing.
                _ = inside.begin(stream.attempt, scene, &words, &Input::Nothing, &mut disks);
                inside
            }
        };
        inside.advance(until, &mut disks);
        inside
    }

    /// Returns a container's log lines up to `now`, and the time at which the next may appear.
    fn lines(&self, found: &Found<'_>, stream: &Stream, now: Time) -> (Vec<Line>, Option<Time>) {
        let until = found.ended.unwrap_or(now).min(now);
        if found.worker.is_process {
            // An external process has a log only if it failed.
            let (name, attempt) = (found.worker.process(), stream.attempt);
            let failure = self.host.runtime.processes.failure(&name, attempt);
            let lines = failure.into_iter().flat_map(|failure| &failure.lines);
            let line = |(after, text): &(Duration, String)| {
                let time = found.started + *after;
                Line { time, is_error: true, text: text.clone() }
            };
            return (lines.map(line).filter(|line| line.time <= until).collect(), None);
        }
        let inside = self.around(found, stream, until);
        let log = inside.log(&found.run.name, stream.attempt);
        let mut lines: Vec<Line> = Vec::new();
        let mut open: [Option<usize>; 2] = [None, None];
        for said in log.into_iter().flat_map(|log| log.iter()).filter(|said| said.at <= until) {
            let channel = usize::from(said.stream == Channel::Err);
            for piece in said.text.split_inclusive('\n') {
                match open[channel] {
                    Some(at) => lines[at].text.push_str(piece),
                    None => {
                        open[channel] = Some(lines.len());
                        let is_error = said.stream == Channel::Err;
                        lines.push(Line { time: said.at, is_error, text: piece.to_owned() });
                    }
                }
                if piece.ends_with('\n') {
                    open[channel] = None;
                }
            }
        }
        if found.ended.is_none() {
            // The runtime writes a line only once it is complete.
            lines.retain(|line| line.text.ends_with('\n'));
        }
        lines.shared_sort_by_key(|line| line.time);
        (lines, inside.next_event())
    }
}

/// Formats lines according to the `since`, `tail` and `timestamps` options.
fn shown(lines: &[Line], options: &LogOptions, now: Time, is_first: bool) -> String {
    let seconds = options.since_seconds.and_then(|secs| u64::try_from(secs).ok());
    let since = match (seconds, options.since_time) {
        (Some(secs), _) => Some(now - Duration::from_secs(secs).min(now.since(Time::default()))),
        (None, Some(time)) => Some(time.time()),
        (None, None) => None,
    };
    let lines: Vec<&Line> =
        lines.iter().filter(|line| since.is_none_or(|since| line.time >= since)).collect();
    let tail = options.tail_lines.filter(|_| is_first).and_then(|n| usize::try_from(n).ok());
    let skipped = lines.len() - tail.unwrap_or(lines.len()).min(lines.len());
    let mut text = String::new();
    for line in &lines[skipped..] {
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
    fn options_choose_lines() {
        let line = |secs: u64| Line {
            time: Time::from_secs(secs),
            is_error: false,
            text: format!("line {secs}\n"),
        };
        let lines = [line(1), line(2), line(3)];
        let check = |options: LogOptions, expected: &str| {
            assert_eq!(shown(&lines, &options, Time::from_secs(4), true), expected, "{options:?}");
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
        assert_eq!(shown(&lines[2..], &none, Time::from_secs(4), false), "line 3\n");
    }
}
