//! Exec and attach: runs a command in a container, or connects to the streams of its main process.
//!
//! Models pkg/kubelet/server/server.go getExec and the container runtime's streaming server
//! (k8s.io/kubelet/pkg/cri/streaming/remotecommand): output is sent on the stdout and stderr
//! channels, and the exit status on the error channel.

use super::{Flow, LOOK, Stream, TEXT, Work, answer_with, end, more};
use crate::Kubelet;
use crate::host::Out;
use crate::text::exec_error;
use crate::worker::{PodWorker, nth};
use orrery_api::channel::{CLOSE, END, ERROR, INTERRUPT, STDERR, STDIN, STDOUT};
use orrery_api::{Connect, ExecOptions, HttpResponse, Str, Value};
use orrery_programs::{Input, Stream as Channel};
use orrery_sim::Time;
use orrery_workload::Inside;

/// The maximum number of buffered stdin bytes.
const INPUT_MAX: usize = 1 << 20;
/// The exit code after SIGKILL.
const KILLED: i32 = 137;

/// An exec or attach session.
#[derive(Clone, Debug)]
pub struct Running {
    /// The process's channel in the interpreter, once started. Channel 0 is the main process.
    channel: Option<u32>,
    /// Stdin that has not been passed to the process yet.
    input: String,
    /// True if stdin was closed and the process has yet to see that.
    is_closed: bool,
    has_terminal: bool,
    /// True if the user pressed Ctrl+C.
    is_interrupted: bool,
    /// True if the user pressed Ctrl+D.
    is_ended: bool,
    /// True while the process is blocked on stdin.
    waits: bool,
    /// True if a prompt was sent since the client's last input.
    has_asked: bool,
    /// The position up to which the main process's log has been sent.
    told: u64,
    /// The version of the pod's files at the last poll.
    version: u64,
}

/// A chunk of output and its stream.
type Said = (Channel, Str);

impl Running {
    /// Returns whether there is input or output to handle, now or before `next_poll`.
    pub fn has_news(&self, inside: Option<&Inside>, wakes: Time) -> bool {
        let (Some(inside), Some(channel @ 1..)) = (inside, self.channel) else { return true };
        let is_pressed = self.is_interrupted || self.is_ended;
        let is_quiet = self.input.is_empty() && !self.is_closed && !is_pressed;
        let asks = self.has_terminal && !self.has_asked && inside.awaits("", channel);
        !is_quiet
            || asks
            || inside.has_news(channel)
            || inside.next_event().is_some_and(|at| at < wakes)
    }

    /// Creates a session whose process has not been started or attached yet.
    pub fn new(options: &ExecOptions) -> Self {
        Self {
            channel: None,
            input: options.input.as_ref().map(Str::to_string).unwrap_or_default(),
            is_closed: options.input.is_some() || !options.stdin,
            has_terminal: options.tty,
            is_interrupted: false,
            is_ended: false,
            waits: false,
            has_asked: false,
            told: 0,
            version: 0,
        }
    }

    /// Handles a message from the client, whose first character is the channel.
    pub fn hear(&mut self, text: &str) {
        let mut chars = text.chars();
        match chars.next() {
            Some(STDIN) if self.input.len() + text.len() <= INPUT_MAX => {
                self.input.push_str(chars.as_str());
                if !self.has_terminal {
                    return;
                }
                self.has_asked = false;
                if let Some(at) = self.input.rfind(INTERRUPT) {
                    self.input.drain(..=at);
                    self.is_interrupted = true;
                }
                if let Some(at) = self.input.find(END) {
                    self.input.truncate(at);
                    self.is_ended = true;
                }
            }
            Some(CLOSE) if chars.next() == Some(STDIN) => self.is_closed = true,
            _ => {}
        }
    }

    /// Encodes output as channel messages.
    fn messages(&mut self, mut said: Vec<Said>) -> Vec<String> {
        said.retain(|(_, text)| !text.is_empty());
        if self.has_terminal && self.waits {
            let (channel, last) = said.pop().unwrap_or((Channel::Out, Str::default()));
            let (lines, prompt) = last.split_at(last.rfind('\n').map_or(0, |at| at + 1));
            said.extend((!lines.is_empty()).then(|| (channel, lines.into())));
            if !std::mem::replace(&mut self.has_asked, true) || !prompt.is_empty() {
                said.extend([(channel, Str::default()), (channel, prompt.into())]);
            }
        }
        let message = |(channel, text): Said| match (channel, self.has_terminal) {
            (_, true) => format!("{STDOUT}{}", text.replace('\n', "\r\n")),
            (Channel::Err, false) => format!("{STDERR}{text}"),
            (Channel::Out, false) => format!("{STDOUT}{text}"),
        };
        said.into_iter().map(message).collect()
    }
}

/// Encodes an exit code as the session's final message.
pub fn status(code: i32) -> String {
    if code == 0 {
        return format!("{ERROR}{{\"metadata\":{{}},\"status\":\"Success\"}}");
    }
    let cause = Value::map([("reason", "ExitCode".into()), ("message", code.to_string().into())]);
    let status = Value::map([
        ("metadata", Value::map::<&str, 0>([])),
        ("status", "Failure".into()),
        (
            "message",
            format!(
                "command terminated with non-zero exit code: command terminated with exit code \
                 {code}"
            )
            .into(),
        ),
        ("reason", "NonZeroExitCode".into()),
        ("details", Value::map([("causes", Value::from(vec![cause]))])),
    ]);
    format!("{ERROR}{}", status.to_json())
}

/// Encodes the error for a command that could not be run. The apiserver wraps the runtime's error,
/// so the prefix appears twice.
fn failure(why: &str) -> String {
    let inner = format!("Internal error occurred: error executing command in container: {why}");
    let cause = Value::map([("message", inner.as_str().into())]);
    let status = Value::map([
        ("metadata", Value::map::<&str, 0>([])),
        ("status", "Failure".into()),
        ("message", format!("Internal error occurred: {inner}").into()),
        ("reason", "InternalError".into()),
        ("details", Value::map([("causes", Value::from(vec![cause]))])),
        ("code", 500.into()),
    ]);
    format!("{ERROR}{}", status.to_json())
}

impl Kubelet {
    /// Starts the session if needed, and sends the output since the last poll.
    pub(super) fn run_on(&mut self, stream: &mut Stream, out: &mut Out) -> Flow {
        let Work::Exec(running) = &stream.work else { return Flow::Done };
        let (client, mut running) = (stream.client, running.clone());
        if running.channel.is_none() {
            let answer = HttpResponse { streams: true, ..HttpResponse::new(101, TEXT, "") };
            answer_with(client, answer, out);
            self.enter(stream.pod);
            if let Err(why) = self.begin(stream, &mut running, out) {
                more(client, failure(&exec_error(&why, out.now().as_micros())), out);
                end(client, out);
                return Flow::Done;
            }
        }
        let version = running.version;
        let (said, ended, next) = self.listen(stream, &mut running, out);
        let has_written = running.version != version;
        for message in running.messages(said) {
            more(client, message, out);
        }
        stream.work = Work::Exec(running);
        // Other pods may see the process's writes, and its container may have exited.
        let look = if has_written { PodWorker::on_touched } else { PodWorker::on_wake };
        self.work(stream.pod, out, look);
        let Some(code) = ended else {
            return Flow::Until(next.unwrap_or(out.now() + LOOK));
        };
        more(client, status(code), out);
        end(client, out);
        Flow::Done
    }

    /// Starts the command, or attaches to the container's main process.
    fn begin(&mut self, stream: &Stream, running: &mut Running, out: &Out) -> Result<(), String> {
        let Connect::Exec(options) = &*stream.request.how else {
            running.channel = Some(0);
            running.told = self.unfinished(stream);
            return Ok(());
        };
        let input = match (options.stdin, &options.input) {
            (_, Some(text)) => Input::Text(text.clone()),
            (true, None) => Input::Open,
            (false, None) => Input::Nothing,
        };
        if options.input.is_some() {
            running.input.clear();
        }
        let name = &stream.request.container;
        let begun = self.host.runtime.within(stream.pod, out.now(), |inside, disks| {
            inside.exec(name, &options.command, (&input, options.tty), disks)
        });
        running.channel = Some(begun.unwrap_or_else(|| Err("container not found".to_owned()))?);
        Ok(())
    }

    /// Returns the log position to attach at: the end, or the start of an unterminated last line
    /// such as a prompt.
    fn unfinished(&self, stream: &Stream) -> u64 {
        let inside = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let log = inside.and_then(|it| it.log(&stream.request.container, stream.attempt));
        let Some(log) = log else { return 0 };
        let is_whole = log.last().is_none_or(|said| said.text.ends_with('\n'));
        log.end() - u64::from(!is_whole)
    }

    /// Passes buffered input to the process. Returns its output, its exit code if it exited, and
    /// the time of the next poll.
    fn listen(
        &mut self,
        stream: &Stream,
        running: &mut Running,
        out: &Out,
    ) -> (Vec<Said>, Option<i32>, Option<Time>) {
        let (name, now) = (&stream.request.container, out.now());
        let channel = running.channel.unwrap_or_default();
        let found = self.found(stream);
        let was_over = found.is_none_or(|found| found.ended.is_some_and(|at| at <= now));
        let heard = self.host.runtime.within(stream.pod, now, |inside, disks| {
            if !was_over && std::mem::take(&mut running.is_interrupted) {
                inside.interrupt(name, channel, disks);
            }
            if !was_over && !running.input.is_empty() {
                inside.write(name, channel, &std::mem::take(&mut running.input), disks);
            }
            if !was_over && std::mem::take(&mut running.is_ended) {
                inside.end_input(name, channel, disks);
            }
            if !was_over && std::mem::take(&mut running.is_closed) {
                inside.close(name, channel, disks);
            }
            running.version = inside.files_version(disks);
            running.waits = !was_over && inside.awaits(name, channel);
            if channel > 0 {
                let told = inside.take_told(channel).into_iter();
                let said: Vec<Said> = told.map(|told| (told.stream, told.text)).collect();
                return (said, inside.end_of(channel), inside.next_event());
            }
            let mut said = Vec::new();
            if let Some(log) = inside.log(name, stream.attempt) {
                let new = log.range(running.told.max(log.start())..log.end());
                said.extend(
                    new.take_while(|said| said.at <= now).map(|it| (it.stream, it.text.clone())),
                );
                running.told = running.told.max(log.start()) + said.len() as u64;
            }
            (said, None, inside.next_event())
        });
        let (said, ended, next) = heard.unwrap_or((Vec::new(), Some(KILLED), None));
        // The pod status reports the main process's exit code, so attach just ends.
        let is_over = channel == 0 && self.is_over(stream, now);
        (said, if is_over { Some(0) } else { ended }, next)
    }

    /// Returns whether the container instance that a stream targets has exited.
    fn is_over(&self, stream: &Stream, now: Time) -> bool {
        let Some(found) = self.found(stream) else { return true };
        let inside = self.host.runtime.pod(stream.pod).and_then(|pod| pod.inside());
        let has_next = inside.is_some_and(|inside| inside.is_running(&found.run.name));
        found.ended.is_some_and(|at| at <= now) || !has_next
    }

    /// Handles a client's disconnect: ends an exec'd process, or closes the main process's stdin if
    /// `stdinOnce` is set.
    pub(super) fn on_left(&mut self, stream: &Stream, out: &mut Out) {
        let Work::Exec(Running { channel: Some(channel), .. }) = &stream.work else { return };
        let (name, channel) = (&stream.request.container, *channel);
        let Some(worker) = self.workers.get(&stream.pod) else { return };
        let once = nth(&worker.pod.spec, stream.at).other("stdinOnce").and_then(Value::as_bool);
        self.host.runtime.within(stream.pod, out.now(), |inside, disks| match channel {
            0 if once == Some(true) => inside.close(name, 0, disks),
            0 => {}
            channel => inside.leave(channel),
        });
        self.work(stream.pod, out, PodWorker::on_touched);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_message_tells_how_it_ended() {
        assert_eq!(status(0), "\u{3}{\"metadata\":{},\"status\":\"Success\"}");
        assert!(status(3).contains("\"reason\":\"NonZeroExitCode\""));
        assert!(status(3).contains("command terminated with exit code 3"));
        assert!(failure("x").contains("Internal error occurred: Internal error occurred: error"));
    }

    #[test]
    fn channels_are_told_apart() {
        let mut running = Running::new(&ExecOptions { stdin: true, ..ExecOptions::default() });
        running.hear("\u{0}ab");
        running.hear("\u{4}{\"Width\":80}");
        running.hear("");
        assert_eq!((running.input.as_str(), running.is_closed), ("ab", false));
        running.hear("\u{ff}\u{0}");
        assert!(running.is_closed);
        running.hear(&format!("\u{0}{}", "x".repeat(INPUT_MAX)));
        assert_eq!(running.input, "ab", "the stdin buffer is bounded");
    }
}
